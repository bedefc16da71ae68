import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import { LATE_REPORT_MS } from './outages.ts'

const CHECK_INTERVAL_MS = 1_000
const HOUR_MS = 3_600_000
/**
 * The time for which an incident stays open after its fault has ended, by kind of fault. A repetition within this time
 * belongs to the same incident.
 */
const SAME_INCIDENT_MS: Readonly<Record<string, number>> = {
  'sessions.lost': 60_000,
  'sessions.silent': 60_000,
  'users.refused': 60_000,
  'users.unserved': 600_000,
  'service.interrupted': LATE_REPORT_MS,
}
/**
 * A fault is considered flapping if it has had `count` incidents within `withinMs`. The next incident of that fault
 * then stays open and collects all repetitions, until an hour passes without the fault.
 */
const FLAPPING = { count: 5, withinMs: 6 * HOUR_MS }
const LINES_MAX = 1_000

/**
 * On the leader, decides when a shortage of licenses has ended, and when an incident whose fault has ended is closed.
 * Closing writes the incident's last line to the history (audit trail).
 */
export class IncidentCloser implements Part {
  readonly #context: Pick<NodeContext, 'environment' | 'ledger' | 'replica'>
  #checkedMs = Number.NEGATIVE_INFINITY

  constructor(context: Pick<NodeContext, 'environment' | 'ledger' | 'replica'>) {
    this.#context = context
  }

  tick(): void {
    const replica = this.#context.replica()
    const nowMs = this.#context.environment.clock.nowMs()
    if (!replica?.isServing || nowMs - this.#checkedMs < CHECK_INTERVAL_MS) return
    this.#checkedMs = nowMs
    this.#endShortages()
    const { history, incidents } = this.#context.ledger()
    let lines: ReturnType<typeof history.after> | undefined
    for (const {
      about: { incident, kind },
      sinceMs,
      end,
      hit,
      awaited = [],
    } of incidents.open()) {
      if (end === undefined) continue
      const calmMs = replica.clusterClock.nowMs() - end.timeMs
      if (calmMs < HOUR_MS && !(hit && end.wallMs - sinceMs >= HOUR_MS)) {
        if (awaited.length > 0 || calmMs < (SAME_INCIDENT_MS[kind] ?? 0)) continue
        lines ??= history.list(undefined, LINES_MAX).lines
        const earlier = lines.filter(
          (line) =>
            line.incident === incident && line.kind === kind && sinceMs - line.atMs < FLAPPING.withinMs,
        )
        if (earlier.length >= FLAPPING.count) continue
      }
      replica.proposeDuty({ op: 'incident.changed', step: 'closed', incident })
    }
  }

  #endShortages(): void {
    const { environment, ledger, replica } = this.#context
    const lasting = ledger()
      .incidents.open()
      .filter(({ about, end }) => about.kind === 'users.unserved' && !end)
    if (lasting.length === 0) return
    const wallMs = environment.clock.wallMs()
    const short = ledger().licenses.shortNamespaces(wallMs)
    for (const { about, sinceMs } of lasting) {
      const isShort = about.namespace === undefined ? short.size > 0 : short.has(about.namespace)
      // End the incident when the shortage of licenses is over, or after one hour. A shortage may never end, and the
      // history (audit trail) should still get a line about the affected users every hour.
      if (!isShort || wallMs - sinceMs >= HOUR_MS)
        replica()!.proposeDuty({ op: 'incident.changed', step: 'ended', incident: about.incident })
    }
  }
}
