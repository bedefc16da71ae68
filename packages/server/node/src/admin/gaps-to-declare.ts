import type { Unfiled } from '@tranca/ledger'
import type { Sentence } from '@tranca/tool/sentences'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import { say } from '../texts/reports.ts'
import { cachedWhenSlow } from './rested.ts'

/**
 * Reports the gaps in invoice numbering that must still be declared to the tax authority. The deadline is the 10th of
 * the next month, and a late declaration costs a fine.
 */
export class GapsToDeclare implements Part {
  readonly #unfiled: () => Unfiled

  constructor(context: NodeContext) {
    const { environment, ledger, metrics } = context
    this.#unfiled = cachedWhenSlow(environment.clock, () =>
      ledger().numbers.unfiledGaps(environment.clock.wallMs()),
    )
    metrics.gauge('tranca_gaps_to_declare', 'Gap records that must be declared and are not yet', () => {
      return this.#unfiled().count
    })
    metrics.gauge('tranca_gaps_overdue', 'Gap records that should have been declared by now', () => {
      return this.#unfiled().overdue
    })
  }

  warnings(): Sentence[] {
    const { overdue } = this.#unfiled()
    if (overdue === 0) return []
    return [say('gapsOverdue', { overdue })]
  }
}
