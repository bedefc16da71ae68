import type { Core } from '../core.ts'
import { COUNTING_LEVEL, SCHEDULE_LEVEL } from '../levels.ts'
import { HOUR_MS } from './hours.ts'
import type { ValidityRow } from './row-shapes.ts'

const JUMP_MS_MAX = 25 * HOUR_MS
/** How far two looks may differ, and how early the second may come. */
const AGREE_MS = 10 * 60_000

type CalendarValue = Pick<ValidityRow, 'calendarMs' | 'calendarAtMs' | 'pending' | 'told'>
type Look = NonNullable<CalendarValue['pending']>

/**
 * The date by which keys are valid: the largest time that leaders have told, and cluster time since then. It never goes
 * back by itself, so that a clock that is set back prolongs nothing. A jump ahead by more than a day and an hour is not
 * believed until a second look, an hour of cluster time later, agrees with it (O11).
 *
 * A calendar that ran ahead is mended only by something that the vendor has signed: the time in an online validation, or a
 * newer license. Before the first license there is nothing to protect, so the calendar follows the clocks both ways.
 */
export class Calendar {
  readonly #core: Core
  #ms = 0
  #atMs = 0
  #pending: Look | undefined = undefined
  /** What the clocks of the members said last, believed or not. */
  #told: Look | undefined = undefined

  constructor(core: Core) {
    this.#core = core
  }

  get exists(): boolean {
    return this.#ms !== 0
  }

  nowMs(): number {
    return this.exists ? this.#ms + (this.#core.timeMs - this.#atMs) : this.#core.wallMs
  }

  /** What the clocks of the members say, believed or not: for times that began by the same clocks. */
  clocksMs(): number {
    const { timeMs, wallMs } = this.#core
    return this.#told === undefined ? wallMs : this.#told.wallMs + (timeMs - this.#told.timeMs)
  }

  /** The time by clocks that jumped ahead, while the second look is still to come. */
  unconfirmedMs(): number | undefined {
    return this.#pending && this.clocksMs()
  }

  /** @returns whether it is believed */
  tell(wallMs: number, hasKey: boolean): boolean {
    const { level, timeMs } = this.#core
    if (level >= COUNTING_LEVEL) this.#told = { wallMs, timeMs }
    const now = this.nowMs()
    if (!this.exists || (level >= COUNTING_LEVEL && !hasKey)) return this.set(wallMs)
    if (wallMs <= now + JUMP_MS_MAX) return this.set(Math.max(now, wallMs))
    const first = this.#pending
    const between = first === undefined ? 0 : timeMs - first.timeMs
    const agrees = first !== undefined && Math.abs(wallMs - first.wallMs - between) <= AGREE_MS
    if (agrees && between >= HOUR_MS - AGREE_MS) return this.set(wallMs)
    if (!agrees) this.#pending = { wallMs, timeMs }
    return false
  }

  set(ms: number): true {
    this.#ms = ms
    this.#atMs = this.#core.timeMs
    this.#pending = undefined
    return true
  }

  /** A license may be months old, so from `SCHEDULE_LEVEL` on it does not refute a jump of the clocks. */
  setByLicense(ms: number): void {
    const pending = this.#pending
    this.set(ms)
    if (this.#core.level >= SCHEDULE_LEVEL) this.#pending = pending
  }

  /** The time now, if the vendor has just signed this one. Small differences are none: clocks are never quite the same. */
  afterSigned(signedMs: number): number {
    const now = this.nowMs()
    return Math.abs(signedMs - now) > JUMP_MS_MAX ? signedMs : now
  }

  /**
   * The time from a newer license on. It is not before the vendor signed the license. If the calendar ran ahead of the
   * clocks, it follows them again.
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
      ...(this.#told !== undefined && { told: this.#told }),
    }
  }

  restore({ calendarMs, calendarAtMs, pending, told }: CalendarValue): void {
    this.#ms = calendarMs
    this.#atMs = calendarAtMs
    this.#pending = pending ?? undefined
    this.#told = told
  }
}
