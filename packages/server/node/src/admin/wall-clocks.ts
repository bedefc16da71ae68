import type { Sentence } from '@tranca/tool/sentences'
import { limits } from '../limits.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import { FrameKind } from '../peers/frames.ts'
import { say } from '../texts/reports.ts'

/**
 * The interval, in heartbeats, at which a member sends its wall clock time to the other members. The receivers keep the
 * last `KEPT` values. The interval is shorter than the default election timeout, so a starting member receives the
 * others' clocks before it can become the leader.
 */
const SEND_INTERVAL_TICKS = 5
const KEPT = 8
/**
 * The interval at which the error about this member's wrong wall clock is logged again, until the clock is corrected.
 */
const LOG_INTERVAL_MS = 60_000

interface ClockSamples {
  /**
   * The recent wall clock times received from another member, each minus this member's monotonic clock on arrival. So a
   * jump of this member's own wall clock does not affect them.
   */
  readonly offsetsMs: readonly number[]
  /** The monotonic time at which the other member's last wall clock message arrived. */
  readonly atMs: number
}

/**
 * Exchanges wall clock times between the members.
 *
 * License validity and the dates in the ledger rely on the median of the voters' clocks. So with three or more voters,
 * a single wrong clock does not expire a license, or give an invoice a number from another month.
 *
 * Differences between the clocks also cause warnings, because each machine checks certificates with its own clock, and
 * people rarely notice a wrong clock before it is off by hours.
 */
export class WallClocks implements Part {
  readonly messages = new Map([
    [FrameKind.clock, (from: number, bytes: Buffer) => this.#receiveClock(from, bytes)],
  ])
  readonly #context: NodeContext
  readonly #sendClock: (member: number, words: Uint8Array) => void
  readonly #samples = new Map<number, ClockSamples>()
  #ticks = 0
  #loggedMs = Number.NEGATIVE_INFINITY

  constructor(context: NodeContext, tell: (member: number, words: Uint8Array) => void) {
    this.#context = context
    this.#sendClock = tell
    context.metrics.gaugeBy(
      'tranca_clock_offset_seconds',
      'Wall clock of each other member minus the wall clock of this node',
      ['member'],
      () => this.#offsets().map(({ name, aheadMs }) => [{ member: name }, aheadMs / 1_000]),
    )
  }

  tick(): void {
    if (this.#ticks++ % SEND_INTERVAL_TICKS !== 0) return
    const { config, environment, members } = this.#context
    const words = Buffer.alloc(8)
    words.writeDoubleBE(environment.clock.wallMs())
    for (const { id } of members.all()) if (id !== config.id) this.#sendClock(id, words)
    this.#logIfClockWrong()
  }

  #logIfClockWrong(): void {
    const { environment, logger } = this.#context
    const aheadMs = Math.round(this.#ownAheadMs())
    const nowMs = environment.clock.nowMs()
    if (Math.abs(aheadMs) <= limits.clockOffsetMs || nowMs - this.#loggedMs < LOG_INTERVAL_MS) return
    this.#loggedMs = nowMs
    logger.error(
      { aheadMs },
      'the clock of this node is wrong: dates and licenses go by the clocks of the others',
    )
  }

  /**
   * Returns this member's wall clock minus the median of the voters' clocks, or 0 if fewer than three clocks are known.
   */
  #ownAheadMs(): number {
    const clocks = this.#clocksOf(this.#context.replica()?.confState.voters ?? [])
    // At least three clocks are needed, because two clocks that differ do not show which one is wrong.
    return clocks.length > 2 ? this.#context.environment.clock.wallMs() - medianOf(clocks) : 0
  }

  /**
   * Returns the median of the voters' wall clocks; for an even count, the earlier of the two middle values. Returns
   * undefined unless recent clock values from a majority of the voters are available.
   */
  medianMs(voters: readonly number[]): number | undefined {
    const clocks = this.#clocksOf(voters)
    return clocks.length > voters.length / 2 ? medianOf(clocks) : undefined
  }

  /**
   * Returns the wall clock time that this leader writes into Raft entries: its own clock, or the median of the voters'
   * clocks if that shows its own to be wrong. Without this check, a clock that is a year ahead would start new periods
   * of the number sequences, and the records of license usage would be deleted as too old.
   */
  dateMs(voters: readonly number[]): number {
    return this.#checkedWallMs(voters) + (this.#context.environment.dateShiftMs?.() ?? 0)
  }

  #checkedWallMs(voters: readonly number[]): number {
    const ownMs = this.#context.environment.clock.wallMs()
    // Include the clocks of members that are down, however old their last message is. Their current time can still be
    // estimated from that message and the time that has passed since.
    const clocks = this.#clocksOf(voters, Number.POSITIVE_INFINITY)
    // At least three clocks are needed, because two clocks that differ do not show which one is wrong.
    if (clocks.length < 3) return ownMs
    const medianMs = medianOf(clocks)
    return Math.abs(ownMs - medianMs) > limits.clockOffsetMs ? medianMs : ownMs
  }

  /**
   * Returns the current wall clock time of each voter: this member's own clock, and an estimate for each other voter
   * that has sent its time within `withinMs`.
   */
  #clocksOf(voters: readonly number[], withinMs: number = limits.clockHeardMs): number[] {
    const { config, environment } = this.#context
    const nowMs = environment.clock.nowMs()
    const clocks: number[] = []
    for (const id of voters) {
      const heard = this.#samples.get(id)
      if (id === config.id) clocks.push(environment.clock.wallMs())
      else if (heard !== undefined && nowMs - heard.atMs <= withinMs) {
        clocks.push(nowMs + Math.max(...heard.offsetsMs))
      }
    }
    return clocks
  }

  warnings(): Sentence[] {
    const ownMs = this.#ownAheadMs()
    if (Math.abs(ownMs) > limits.clockOffsetMs) {
      return [say(ownMs > 0 ? 'ownClockAhead' : 'ownClockBehind', { seconds: secondsOf(ownMs) })]
    }
    return this.#offsets()
      .filter(({ aheadMs }) => Math.abs(aheadMs) > limits.clockOffsetMs)
      .map(({ name, aheadMs }) =>
        say(aheadMs > 0 ? 'clockAhead' : 'clockBehind', { name, seconds: secondsOf(aheadMs) }),
      )
  }

  status(): object {
    return {
      clocks: this.#offsets().map(({ id, aheadMs }) => ({ member: id, aheadMs: Math.round(aheadMs) })),
    }
  }

  /**
   * Records the wall clock time that another member has sent.
   *
   * @throws RangeError if the bytes are not a valid time
   */
  #receiveClock(from: number, bytes: Buffer): void {
    const wallMs = bytes.length === 8 ? bytes.readDoubleBE(0) : Number.NaN
    if (!(wallMs >= 0 && wallMs <= limits.wallMsMax)) throw new RangeError(`a clock that shows ${wallMs}`)
    const atMs = this.#context.environment.clock.nowMs()
    const before = this.#samples.get(from)?.offsetsMs ?? []
    this.#samples.set(from, { offsetsMs: [...before, wallMs - atMs].slice(-KEPT), atMs })
  }

  /**
   * Returns how far each other member's wall clock is ahead of this member's. Network delay makes the other clock seem
   * late, so the largest recent offset (that of the fastest message) is used.
   */
  #offsets(): { readonly id: number; readonly name: string; readonly aheadMs: number }[] {
    const { environment, members } = this.#context
    const ownMs = environment.clock.wallMs() - environment.clock.nowMs()
    return members.all().flatMap(({ id, name }) => {
      const heard = this.#samples.get(id)
      return heard === undefined ? [] : [{ id, name, aheadMs: Math.max(...heard.offsetsMs) - ownMs }]
    })
  }
}

/** Returns the median of the clock values; for an even count, the earlier of the two middle values. */
function medianOf(clocks: readonly number[]): number {
  const sorted = [...clocks].sort((a, b) => a - b)
  return Math.floor(sorted[Math.floor((sorted.length - 1) / 2)]!)
}

function secondsOf(ms: number): number {
  return Math.round(Math.abs(ms) / 1_000)
}
