import type { Core } from '../core.ts'
import { HOUR_MS } from './hours.ts'
import type { ValidityRow } from './row-shapes.ts'

const JUMP_MS_MAX = 25 * HOUR_MS
/**
 * The tolerance for confirming a large forward jump of the wall clocks, which takes two clock reports one hour apart.
 * The second report may deviate from the expected time by this much, and may arrive this much too early.
 */
const CONFIRM_TOLERANCE_MS = 10 * 60_000

type CalendarValue = Pick<ValidityRow, 'calendarMs' | 'calendarAtMs' | 'pending' | 'told'>
type ClockReport = NonNullable<CalendarValue['pending']>

/**
 * The ledger's calendar: the date and time that decide whether license keys are valid. It is the latest wall-clock time
 * that a leader has reported, plus the cluster time since that report. The calendar never goes back by itself, so
 * setting a clock back does not extend a license. A forward jump of more than 25 hours is accepted only when a second
 * report, one hour of cluster time later, confirms it (rule O11 in docs/internals/invariants.md).
 *
 * Only data that the vendor has signed can correct a calendar that ran ahead: the time in an online validation, or a
 * newer license key. Before the first license key there is nothing to protect, so the calendar follows the clocks in
 * both directions.
 */
export class Calendar {
  readonly #core: Core
  #ms = 0
  #atMs = 0
  #pending: ClockReport | undefined = undefined
  /**
   * The latest wall-clock time that the members reported, with the cluster time of the report. It is stored even if the
   * calendar did not accept it.
   */
  #lastReport: ClockReport | undefined = undefined

  constructor(core: Core) {
    this.#core = core
  }

  get exists(): boolean {
    return this.#ms !== 0
  }

  nowMs(): number {
    return this.exists ? this.#ms + (this.#core.timeMs - this.#atMs) : this.#core.wallMs
  }

  /**
   * Returns the current time according to the members' clocks, even if the calendar has not accepted that time. Use it
   * for periods whose start was measured by the same clocks.
   */
  clocksMs(): number {
    const { timeMs, wallMs } = this.#core
    return this.#lastReport === undefined
      ? wallMs
      : this.#lastReport.wallMs + (timeMs - this.#lastReport.timeMs)
  }

  /**
   * Returns the time of the members' clocks while their forward jump is not yet confirmed by a second report. Returns
   * undefined if no jump is pending.
   */
  unconfirmedMs(): number | undefined {
    return this.#pending && this.clocksMs()
  }

  /**
   * Updates the calendar with the wall-clock time that the members report. Once a license key is installed, an earlier
   * time does not move the calendar back.
   *
   * @returns false if the time is a large forward jump that is not confirmed yet, and true in all other cases
   */
  tell(wallMs: number, hasKey: boolean): boolean {
    const { timeMs } = this.#core
    this.#lastReport = { wallMs, timeMs }
    const now = this.nowMs()
    if (!this.exists || !hasKey) return this.set(wallMs)
    if (wallMs <= now + JUMP_MS_MAX) return this.set(Math.max(now, wallMs))
    const first = this.#pending
    const between = first === undefined ? 0 : timeMs - first.timeMs
    const agrees = first !== undefined && Math.abs(wallMs - first.wallMs - between) <= CONFIRM_TOLERANCE_MS
    if (agrees && between >= HOUR_MS - CONFIRM_TOLERANCE_MS) return this.set(wallMs)
    if (!agrees) this.#pending = { wallMs, timeMs }
    return false
  }

  set(ms: number): true {
    this.#ms = ms
    this.#atMs = this.#core.timeMs
    this.#pending = undefined
    return true
  }

  /**
   * Sets the ledger's calendar (the time that decides license validity) when a license key is installed. A forward jump
   * of the clocks that awaits confirmation stays pending. The key may be months old, so its date does not show that the
   * clocks are wrong.
   */
  setByLicense(ms: number): void {
    const pending = this.#pending
    this.set(ms)
    this.#pending = pending
  }

  /**
   * Returns the time that the calendar should have after the vendor has signed `signedMs` as the current time. A
   * difference of up to 25 hours is ignored, because clocks never agree exactly.
   */
  afterSigned(signedMs: number): number {
    const now = this.nowMs()
    return Math.abs(signedMs - now) > JUMP_MS_MAX ? signedMs : now
  }

  /**
   * Returns the time that the calendar should have once a newer license key, signed at `issuedMs`, is installed. The
   * result is never before `issuedMs`. A calendar that is more than 25 hours ahead of the members' clocks goes back to
   * these clocks.
   */
  afterIssue(issuedMs: number): number {
    const clocksMs = this.clocksMs()
    const now = this.nowMs()
    return Math.max(now > clocksMs + JUMP_MS_MAX ? clocksMs : now, issuedMs)
  }

  value(): CalendarValue {
    return {
      calendarMs: this.#ms,
      calendarAtMs: this.#atMs,
      pending: this.#pending ?? null,
      ...(this.#lastReport !== undefined && { told: this.#lastReport }),
    }
  }

  restore({ calendarMs, calendarAtMs, pending, told: lastReport }: CalendarValue): void {
    this.#ms = calendarMs
    this.#atMs = calendarAtMs
    this.#pending = pending ?? undefined
    this.#lastReport = lastReport
  }
}
