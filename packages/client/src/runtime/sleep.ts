import type { Clock } from './clock.ts'

/**
 * The threshold above which a forward jump of a clock is treated as a sleep of the machine. Smaller jumps are treated
 * as corrections of the wall clock.
 */
const jumpMinMs = 1_000

/**
 * Detects that the machine has slept. During a sleep the monotonic clock stops, but the wall clock and the time since
 * boot continue.
 */
export class Sleep {
  readonly #clock: Clock
  #wallLeadMs: number
  #bootLeadMs: number

  constructor(clock: Clock) {
    this.#clock = clock
    this.#wallLeadMs = this.#leadOf(clock.wallNow?.())
    this.#bootLeadMs = this.#leadOf(clock.bootNow?.())
  }

  /**
   * Returns how much more the wall clock has advanced than the monotonic clock since the last call. Returns 0 if the
   * difference is too small to indicate a sleep of the machine.
   */
  byWallClock(): number {
    const before = this.#wallLeadMs
    this.#wallLeadMs = this.#leadOf(this.#clock.wallNow?.())
    return jumpOf(this.#wallLeadMs - before)
  }

  /**
   * Returns how long the machine has slept since the last call, according to the wall clock or the time since boot,
   * whichever shows more. Reading the time since boot costs a system call.
   */
  byAnyClock(): number {
    const before = this.#bootLeadMs
    this.#bootLeadMs = this.#leadOf(this.#clock.bootNow?.())
    return Math.max(this.byWallClock(), jumpOf(this.#bootLeadMs - before))
  }

  #leadOf(otherMs: number | undefined): number {
    return otherMs === undefined ? 0 : otherMs - this.#clock.now()
  }
}

function jumpOf(aheadMs: number): number {
  return aheadMs > jumpMinMs ? aheadMs : 0
}
