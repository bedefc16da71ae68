import type { Clock } from '../environment/clock.ts'

export interface LiveSession {
  readonly session: number
  readonly generation: number
  readonly ttlMs: number
  /**
   * The remaining minimum lifetime of the session. During this time the session does not expire, even if its client is
   * silent.
   */
  readonly minLifeMs?: number | undefined
}

interface TrackedSession {
  generation: number
  ttlMs: number
  heardMs: number
  livesUntilMs: number
  /** True if the expiry of this session has been proposed but not yet applied. */
  proposed: boolean
}

/**
 * Tracks, in the leader's memory, when the client of each session last sent something (docs/internals/requests.md,
 * "Time"). These times are not replicated. A new leader treats every session as just active, which gives each session
 * its full TTL (rule O2 in docs/internals/invariants.md).
 */
export class SessionKeeper {
  readonly #clock: Clock
  readonly #sessions = new Map<number, TrackedSession>()
  /**
   * The earliest time at which any session can expire, so no scan is needed before then. Activity of a client only
   * moves its expiry later.
   */
  #dueMs = Number.POSITIVE_INFINITY
  #livesUntilMs = Number.NEGATIVE_INFINITY

  constructor(clock: Clock) {
    this.#clock = clock
  }

  get count(): number {
    return this.#sessions.size
  }

  /**
   * True if the minimum lifetime of some session (a period in which the session cannot expire) may still be running.
   */
  get hasMinLife(): boolean {
    return this.#clock.nowMs() < this.#livesUntilMs
  }

  /**
   * Starts to track all sessions of the ledger at the beginning of a leader's term. Each session is treated as if its
   * client had just sent a message.
   */
  start(sessions: Iterable<LiveSession>): void {
    this.stop()
    for (const one of sessions) this.opened(one)
  }

  stop(): void {
    this.#sessions.clear()
    this.#livesUntilMs = Number.NEGATIVE_INFINITY
    this.#dueMs = Number.POSITIVE_INFINITY
  }

  /**
   * Starts the expiry timer of a session that was just opened or resumed, and stores the session's generation (its
   * resume counter).
   */
  opened(one: LiveSession): void {
    const heardMs = this.#clock.nowMs()
    const livesUntilMs = heardMs + (one.minLifeMs ?? 0)
    this.#livesUntilMs = Math.max(this.#livesUntilMs, livesUntilMs)
    this.#sessions.set(one.session, {
      generation: one.generation,
      ttlMs: one.ttlMs,
      heardMs,
      livesUntilMs,
      proposed: false,
    })
    this.#dueMs = Math.min(this.#dueMs, heardMs + one.ttlMs)
  }

  heard(session: number): void {
    const kept = this.#sessions.get(session)
    if (kept) kept.heardMs = this.#clock.nowMs()
  }

  closed(session: number): void {
    this.#sessions.delete(session)
  }

  /**
   * Gives every session up to `ms` more time before its TTL runs out, because this process was paused for that long.
   * The clients are not responsible for that silence (rule O1 in docs/internals/invariants.md).
   */
  forgive(ms: number): void {
    const nowMs = this.#clock.nowMs()
    // Move each session's last activity forward by the length of the pause, but not past the current time. A client
    // that has sent something since the pause needs less extra time.
    for (const kept of this.#sessions.values()) kept.heardMs = Math.min(nowMs, kept.heardMs + ms)
  }

  /**
   * Returns the sessions whose clients have been silent for longer than the TTL, and whose minimum lifetime is over.
   * Each session is returned only once, unless it is resumed or renewed through `opened`.
   */
  expired(): { session: number; generation: number }[] {
    const now = this.#clock.nowMs()
    const silent: { session: number; generation: number }[] = []
    if (now <= this.#dueMs) return silent
    this.#dueMs = Number.POSITIVE_INFINITY
    for (const [session, kept] of this.#sessions) {
      if (kept.proposed) continue
      const dueMs = Math.max(kept.heardMs + kept.ttlMs, kept.livesUntilMs)
      if (now <= dueMs) {
        this.#dueMs = Math.min(this.#dueMs, dueMs)
        continue
      }
      kept.proposed = true
      silent.push({ session, generation: kept.generation })
    }
    return silent
  }
}
