import { RefusedError, SessionLostError } from '../errors.ts'
import type { SessionOptions } from '../options.ts'
import { type Clock, systemClock, type Timer } from '../runtime/clock.ts'
import { unrefClock } from '../runtime/unref.ts'
import type { CallOptions } from './caller.ts'
import { Session } from './session.ts'

/**
 * The initial delay before a new attempt, after the cluster has refused to open a session. The delay doubles with each
 * refusal, up to `PAUSE_MAX_MS`.
 */
const PAUSE_MIN_MS = 100
const PAUSE_MAX_MS = 5_000

/**
 * Keeps a session open by replacing each session that ends. Each session searches for the leader until it finds one. A
 * lost session is replaced immediately, and a refused session after a delay. The new session opens only after the
 * cluster has ended the lost one.
 */
export class SessionSeries {
  readonly #options: SessionOptions
  readonly #clock: Clock
  readonly #onSession: (session: Session) => void
  #latest: Session
  #pauseMs = PAUSE_MIN_MS
  #timer: Timer | undefined
  #isStopped = false

  /** @param onSession called with each new session, before that session is open */
  constructor(options: SessionOptions, onSession: (session: Session) => void) {
    const { clock = systemClock } = options
    this.#options = options
    this.#clock = options.unref ? unrefClock(clock) : clock
    this.#onSession = onSession
    this.#latest = this.#open()
  }

  /** The most recently created session. A lost session is still returned until it has emitted its `lost` event. */
  get latest(): Session {
    return this.#latest
  }

  /** Returns the most recent session. Unlike {@link latest}, this method first replaces that session if it is lost. */
  current(): Session {
    if (this.#latest.signal.reason instanceof SessionLostError) this.#replace(this.#latest)
    return this.#latest
  }

  /** Stops the creation of new sessions. The current session is not closed. */
  stop(): void {
    this.#isStopped = true
    if (this.#timer !== undefined) this.#clock.clearTimer(this.#timer)
  }

  async close(options: CallOptions): Promise<void> {
    this.stop()
    await this.#latest.close(options)
  }

  #open(before?: Session): Session {
    const session = new Session(this.#options, before)
    session.on('lost', () => this.#replace(session))
    session.opened().then(
      () => {
        this.#pauseMs = PAUSE_MIN_MS
      },
      (error: unknown) => {
        if (this.#isStopped || !(error instanceof RefusedError)) return
        this.#timer = this.#clock.setTimer(() => this.#replace(session), this.#pauseMs)
        this.#pauseMs = Math.min(2 * this.#pauseMs, PAUSE_MAX_MS)
      },
    )
    this.#onSession(session)
    return session
  }

  #replace(ended: Session): void {
    if (this.#isStopped || ended !== this.#latest) return
    this.#latest = this.#open(ended)
  }
}
