import type { DutyRequest } from '@tranca/protocol'
import type { Clock } from '../environment/clock.ts'
import type { Replica } from '../replica/replica.ts'

/**
 * The interval at which the leader reports the date and time to the ledger. The ledger accepts a large jump of the
 * clock only after two reports that are an hour apart.
 */
const REPORT_INTERVAL_MS = 3_600_000
/**
 * If the members' clocks have been changed by more than this amount, the leader reports the new time to the ledger
 * without waiting for the hourly report.
 */
const CLOCK_CHANGE_MIN_MS = 600_000
const PAUSE_MS = 10_000

/**
 * Reports the date to the ledger, at the start of each term and then hourly. The date is the median of the voters'
 * clocks, so a leader with a wrong clock has no effect. The ledger uses the date for the validity of license keys, and
 * decides whether the date is plausible (rule O11 in docs/internals/invariants.md).
 */
export class LicenseCalendar {
  readonly #replica: Pick<Replica, 'isServing' | 'leadership' | 'proposeDuty'>
  readonly #clock: Clock
  readonly #medianMs: () => number | undefined
  #term = -1
  #reportedMs = 0
  #reportedWallMs = 0
  #appliedTerm = -1

  constructor(options: {
    replica: Pick<Replica, 'isServing' | 'leadership' | 'proposeDuty'>
    clock: Clock
    /** Returns the median of the voters' wall clocks, or undefined while the clocks of too few voters are known. */
    medianMs: () => number | undefined
  }) {
    this.#replica = options.replica
    this.#clock = options.clock
    this.#medianMs = options.medianMs
  }

  /** True once the ledger has applied a date report from this leader in the current term. */
  get isReported(): boolean {
    return this.#appliedTerm === this.#replica.leadership.term
  }

  applied(): void {
    this.#appliedTerm = this.#term
  }

  /**
   * Returns the date report that a new leader commits before it serves any client. After an outage of the whole
   * cluster, the ledger still has the old date. With that date, license units borrowed from another cluster would seem
   * valid although their loan has ended.
   */
  firstDuties(): readonly DutyRequest[] {
    const duty = this.#due()
    return duty ? [duty] : []
  }

  tick(): void {
    const duty = this.#replica.isServing ? this.#due() : undefined
    if (duty) this.#replica.proposeDuty(duty)
  }

  #due(): DutyRequest | undefined {
    const { term } = this.#replica.leadership
    const now = this.#clock.nowMs()
    const sinceMs = now - this.#reportedMs
    if (term === this.#term && sinceMs < PAUSE_MS) return undefined
    const wallMs = this.#medianMs()
    if (wallMs === undefined) return undefined
    const isCorrected = Math.abs(wallMs - this.#reportedWallMs - sinceMs) > CLOCK_CHANGE_MIN_MS
    if (this.isReported && sinceMs < REPORT_INTERVAL_MS && !isCorrected) return undefined
    this.#term = term
    this.#reportedMs = now
    this.#reportedWallMs = wallMs
    return { op: 'license.calendar', wallMs }
  }
}
