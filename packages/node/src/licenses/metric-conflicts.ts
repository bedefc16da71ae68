import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'

/** Programs report at least with each monthly close. An older report is of a namespace that was renamed or given up. */
const AGE_MAX_MS = 35 * 86_400_000
const SHOWN_MAX = 10

/** Finds the companies for which two namespaces report different values of a metric. */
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
      .metricConflicts()
      .filter(({ other }) => other.atMs >= fromMs)
    return found.length === 0 ? {} : { metricConflicts: found.slice(0, SHOWN_MAX) }
  }
}
