import type { Clock, Timer } from '../runtime/clock.ts'
import { Sleep } from '../runtime/sleep.ts'

const sleepCheckMs = 250
/**
 * The grace period after the machine wakes from a sleep that was longer than the session's remaining time. Within this
 * period, a response from the cluster can still show that the session is alive.
 */
const wakeGraceMs = 2_000

export interface DeadlineOptions {
  readonly clock: Clock
  readonly ttlMs: number
  /** The safety margin: the client treats the session as lost this long before the session's TTL ends. */
  readonly marginMs: number
  /** The threshold for the warning `atRisk`, which is raised when the session has less than this time left. */
  readonly riskMs: number
  /**
   * Called when no response of a leader has proved the session alive for about a third of the TTL. The callback should
   * send a request to get a new proof.
   */
  readonly onStale: () => void
  readonly onRisk: (remainingMs: number) => void
  readonly onLost: () => void
  readonly onSlept: (sleptMs: number) => void
}

/**
 * The client's conservative estimate of when its session expires. An answer proves that the session is alive only if
 * its sender was certainly still the leader when it answered. The deadline is the time at which the client **sent** the
 * last request with such an answer, plus the TTL, minus a margin. The cluster counts the TTL from the time when it
 * received that request, or from when a later leader took over. So the client's deadline always passes first, whatever
 * the network does (rule O6 in docs/internals/invariants.md). Clocks of different machines are never compared.
 *
 * After the client's machine was suspended, the session may have expired, until a newer answer proves that it is alive.
 * The session is not given up immediately, because a wall clock that was set forward cannot be distinguished from a
 * suspension.
 */
export class Deadline {
  readonly #options: DeadlineOptions
  /**
   * Three ascending times, counted from the last proof that the session is alive. At the first, a new proof is
   * requested. At the second, the session is at risk. At the third, the session is lost.
   */
  readonly #stagesMs: readonly [number, number, number]
  #provenMs: number
  /**
   * The time of the last proof that the session is alive, as the timer last read it. `#stagesPassed` counts the stages
   * (stale, at risk, lost) that have passed since this time.
   */
  #watchedMs: number
  #stagesPassed = 0
  #timer: Timer | undefined
  readonly #sleep: Sleep
  #sleepTimer: Timer | undefined
  /**
   * Set when the client detects that the machine has slept, and cleared when a request sent after that is answered.
   * Holds the time of the detection, and the time at which the session is lost without such an answer.
   */
  #woke: { readonly atMs: number; readonly lostMs: number } | undefined

  constructor(provenMs: number, options: DeadlineOptions) {
    const { ttlMs, marginMs, riskMs } = options
    const lostMs = ttlMs - marginMs
    const riskyMs = lostMs - riskMs
    this.#stagesMs = [Math.min(ttlMs / 3, (riskyMs * 2) / 3), riskyMs, lostMs]
    this.#options = options
    this.#provenMs = provenMs
    this.#watchedMs = provenMs
    this.#sleep = new Sleep(options.clock)
    this.#arm()
    if (options.clock.wallNow !== undefined || options.clock.bootNow !== undefined) this.#armForSleep()
  }

  get remainingMs(): number {
    this.#slept(this.#sleep.byWallClock())
    return this.#woke === undefined ? Math.max(0, this.#lostMs - this.#options.clock.now()) : 0
  }

  /** True if the machine has slept, and the leader has not yet answered any request that was sent after the sleep. */
  get hasSlept(): boolean {
    return this.#woke !== undefined
  }

  isOverAt(nowMs: number): boolean {
    return nowMs >= this.#lostMs
  }

  /** Records that a leader has answered a request that was sent at `sentMs`. This extends the session's deadline. */
  prove(sentMs: number): void {
    if (sentMs > this.#provenMs) this.#provenMs = sentMs
    if (this.#woke !== undefined && sentMs >= this.#woke.atMs) this.#woke = undefined
  }

  stop(): void {
    if (this.#timer !== undefined) this.#options.clock.clearTimer(this.#timer)
    if (this.#sleepTimer !== undefined) this.#options.clock.clearTimer(this.#sleepTimer)
    this.#timer = undefined
    this.#sleepTimer = undefined
  }

  get #lostMs(): number {
    return Math.min(this.#provenMs + this.#stagesMs[2], this.#woke?.lostMs ?? Number.POSITIVE_INFINITY)
  }

  #slept(sleptMs: number): void {
    if (sleptMs === 0) return
    const { clock, onSlept, onStale, onRisk } = this.#options
    const atMs = clock.now()
    this.#woke = {
      atMs,
      lostMs: Math.min(this.#lostMs, Math.max(this.#lostMs - sleptMs, atMs + wakeGraceMs)),
    }
    onSlept(sleptMs)
    onStale()
    onRisk(0)
  }

  #armForSleep(): void {
    const { clock, onStale, onLost } = this.#options
    this.#sleepTimer = clock.setTimer(() => {
      this.#armForSleep()
      this.#slept(this.#sleep.byAnyClock())
      if (this.#woke === undefined) return
      if (this.isOverAt(clock.now())) onLost()
      else onStale()
    }, sleepCheckMs)
  }

  #arm(): void {
    const { clock } = this.#options
    const dueMs = this.#watchedMs + (this.#stagesMs[this.#stagesPassed] ?? 0)
    this.#timer = clock.setTimer(() => this.#checkStages(), Math.max(1, Math.ceil(dueMs - clock.now())))
  }

  #checkStages(): void {
    this.#timer = undefined
    const { clock, onStale, onRisk, onLost } = this.#options
    if (this.#watchedMs !== this.#provenMs) {
      this.#watchedMs = this.#provenMs
      this.#stagesPassed = 0
    }
    const ageMs = clock.now() - this.#provenMs
    const before = this.#stagesPassed
    while (this.#stagesPassed < 3 && ageMs >= this.#stagesMs[this.#stagesPassed]!) this.#stagesPassed++
    if (this.#stagesPassed === 3) {
      onLost()
      return
    }
    this.#arm()
    if (before < 1 && this.#stagesPassed >= 1) onStale()
    if (before < 2 && this.#stagesPassed >= 2) onRisk(this.remainingMs)
  }
}
