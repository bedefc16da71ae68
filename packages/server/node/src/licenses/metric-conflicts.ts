import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'

/**
 * The age after which a reported license metric (such as a company's number of employees) is ignored in the search for
 * conflicting reports. Programs report at least at each monthly accounting close, so an older value comes from a
 * namespace that was renamed or abandoned.
 */
const AGE_MAX_MS = 35 * 86_400_000
const SHOWN_MAX = 10

/**
 * Finds the companies for which two namespaces report different values of the same license metric, such as the number
 * of employees. The leader lists these conflicts in its diagnostic report.
 */
export class MetricConflicts implements Part {
  readonly #context: NodeContext

  constructor(context: NodeContext) {
    this.#context = context
  }

  examine(): object {
    const { environment, ledger, replica } = this.#context
    if (!replica()?.isServing) return {}
    const fromMs = environment.clock.wallMs() - AGE_MAX_MS
    const found = ledger()
      .licenses.metricConflicts()
      .filter(({ other }) => other.atMs >= fromMs)
    return found.length === 0 ? {} : { metricConflicts: found.slice(0, SHOWN_MAX) }
  }
}
