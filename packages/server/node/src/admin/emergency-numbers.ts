import type { Ledger } from '@tranca/ledger'
import { Sentence } from '@tranca/tool/sentences'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import type { Restriction } from '../security/rights.ts'
import { say } from '../texts/reports.ts'

type EmergencyAlarm = ReturnType<Ledger['numbers']['emergencyAlarms']>[number]

/**
 * The duration of the warning that a client has issued numbers in emergency mode (without the cluster) for a counter
 * that has been removed. An administrator can correct nothing for a removed counter, so the warning expires by itself.
 */
const AFTER_END_MS = 7 * 86_400_000

/**
 * Reports the problems that remain after clients have issued numbers in emergency mode (without the cluster): counters
 * that are stopped until an administrator settles them, and numbers that were issued twice.
 */
export class EmergencyNumbers implements Part {
  readonly #context: NodeContext

  constructor(context: NodeContext) {
    this.#context = context
    const { ledger, metrics } = context
    metrics.gauge('tranca_counters_unsettled', 'Counters that issue nothing since an emergency', () => {
      return ledger().counts().unsettled
    })
    metrics.gauge('tranca_numbers_issued_twice', 'Numbers that an emergency may have doubled', () => {
      return ledger().counts().issuedTwice
    })
  }

  warnings(restriction?: Restriction): Sentence[] {
    const alarms = this.#context.ledger().numbers.emergencyAlarms()
    if (alarms.length === 0) return []
    const { unsettled, issuedTwice } = this.#context.ledger().counts()
    const own = alarms.filter(
      ({ namespace, name }) => restriction?.maySee({ namespace, kind: 'sequence', name }) ?? true,
    )
    const stopped = own.find(({ twice, afterEnd }) => twice === undefined && afterEnd === undefined)
    const doubled = own.find(({ twice }) => twice !== undefined)
    const sinceMs = this.#context.environment.clock.wallMs() - AFTER_END_MS
    const ended = own.filter(({ afterEnd }) => afterEnd !== undefined && afterEnd.reportedMs > sinceMs)
    return [
      stopped
        ? say('unsettled', {
            count: unsettled,
            counter: counterOf(stopped),
            value: JSON.stringify(stopped.value),
          })
        : countOnly('unsettled', unsettled),
      doubled
        ? say('issuedTwice', {
            count: issuedTwice,
            value: doubled.value,
            counter: counterOf(doubled),
            gap: doubled.twice?.gap,
          })
        : countOnly('issuedTwice', issuedTwice),
      ended[0] &&
        say('issuedAfterEnd', {
          count: ended.length,
          counter: counterOf(ended[0]),
          from: ended[0].value,
          to: ended[0].afterEnd?.to,
        }),
    ].filter((warning) => warning !== undefined)
  }
}

/**
 * Builds a warning that has only the count and names no counter, for a caller that may see none of the affected
 * counters. It has the same warning code as the detailed version.
 */
function countOnly(code: 'unsettled' | 'issuedTwice', count: number): Sentence | undefined {
  return count === 0 ? undefined : new Sentence(code, { count }, say(`${code}Count`, { count }).in)
}

function counterOf({ namespace, name, company, branch, afterEnd }: EmergencyAlarm): Sentence {
  return say('counter', {
    name: [name, company, branch, afterEnd?.period ?? ''].filter((part) => part !== '').join('/'),
    namespace,
  })
}
