import { setMaxListeners } from 'node:events'
import type { Clock, Timer } from '../runtime/clock.ts'
import { STALL_MS } from '../runtime/countdown.ts'
import { type FoundEmergency, findEmergency } from './emergency-file.ts'
import type { Memory } from './memory.ts'

/**
 * The phase of a client with emergency mode.
 * - `cluster`: the cluster serves the requests.
 * - `searching`: the cluster does not respond, and no emergency is active.
 * - `emergency`: the client serves requests without the cluster.
 * - `returning`: the cluster responds again, but the client has not yet reported what it granted without the cluster.
 */
export type EmergencyPhase = 'cluster' | 'searching' | 'emergency' | 'returning'

export interface ModeSettings {
  readonly clock: Clock
  readonly wallMs: () => number
  readonly memory: Memory
  readonly file: string
  readonly vendorPublicKey: string
  /**
   * The installation whose emergency keys are accepted. If undefined, the id that was cached from the cluster is used.
   */
  readonly installationId: string | undefined
  /** The time without a response from the cluster after which emergency mode begins. */
  readonly afterMs: number
  /** The interval between two checks for the emergency key file, and between two attempts of failed background work. */
  readonly lookMs: number
}

/** The callbacks of `EmergencyMode`. The client library and the HTTP gateway implement them differently. */
export interface ModeHandlers {
  /**
   * Reports to the cluster the numbers and licenses that were granted while it was unreachable. Calls never overlap,
   * and a failed call is retried until it succeeds.
   *
   * @param wasAway true if this process was in emergency mode
   */
  takeOver(wasAway: boolean): Promise<void>
  /** Does background work that no request waits for. It is called every `lookMs` while the cluster is available. */
  maintain(): Promise<void>
  onBegan(until: Date): void
  onEnded(reason: 'cluster' | 'midnight'): void
  onNoKey(problem: string): void
  onError(error: unknown): void
}

const PAUSE_MIN_MS = 10

/**
 * The state machine that decides when an emergency (work without the cluster) begins and ends. The client library and
 * the HTTP gateway both use it.
 *
 * ```
 * cluster --session lost--> searching --no response, and a valid key--> emergency --midnight--> searching
 * searching, emergency --leader responds--> returning --takeOver--> cluster
 * ```
 *
 * Every transition back to `cluster` calls `takeOver`, which reports to the cluster what was granted without it.
 */
export class EmergencyMode {
  readonly #settings: ModeSettings
  readonly #handlers: ModeHandlers
  #phase: EmergencyPhase = 'searching'
  #phaseChanged = new AbortController()
  #silentSinceMs: number | undefined
  #endMs = 0
  /** True after the handler `onBegan` was called for an emergency, until `onEnded` is called. */
  #isReported = false
  #wasAway = false
  /** True if the emergency key file has already been checked during the current outage of the cluster. */
  #wasKeyChecked = false
  #isTakingOver = false
  #isMaintaining = false
  #isClosed = false
  #timer: Timer | undefined
  /** @internal The reason why the last check during the current outage found no valid emergency key. */
  problem: string | undefined

  constructor(settings: ModeSettings, handlers: ModeHandlers) {
    this.#settings = settings
    this.#handlers = handlers
  }

  get phase(): EmergencyPhase {
    return this.#phase
  }

  /** A signal that fires at the next change of the emergency mode's phase. */
  get moved(): AbortSignal {
    // Allow any number of listeners on the signal, because each waiting call adds one.
    setMaxListeners(Number.POSITIVE_INFINITY, this.#phaseChanged.signal)
    return this.#phaseChanged.signal
  }

  /** True while emergency mode is on and the day of the emergency key is not over. */
  get isActive(): boolean {
    return this.#phase === 'emergency' && this.#settings.wallMs() < this.#endMs
  }

  /**
   * Records that the cluster has not responded since `sinceMs`, a time of the monotonic clock. Does nothing if an
   * outage is already recorded.
   */
  silent(sinceMs = this.#settings.clock.now()): void {
    if (this.#silentSinceMs !== undefined) return
    this.#silentSinceMs = sinceMs
    this.#wasKeyChecked = false
    this.problem = undefined
    this.#schedule()
  }

  /** Records that the session with the cluster is lost, together with everything that it held. */
  lost(): void {
    this.silent()
    if (this.#phase !== 'emergency') this.#setPhase('searching')
  }

  /**
   * @internal Records that the cluster has refused this program's session. A refusal shows that the cluster is
   *   reachable, so any emergency ends and none begins.
   */
  refused(): void {
    this.#silentSinceMs = undefined
    this.#setPhase('searching')
    this.#reportEnd('cluster')
  }

  /**
   * Records that a leader has responded. After a lost session or an emergency, this starts the return to the cluster.
   */
  answered(): void {
    const wasSilent = this.#silentSinceMs !== undefined
    this.#silentSinceMs = undefined
    if (this.#phase === 'searching' || this.#phase === 'emergency') {
      this.#setPhase('returning')
      void this.#takeOver()
    }
    if (wasSilent || this.#timer === undefined) this.#schedule()
  }

  close(): void {
    this.#isClosed = true
    if (this.#timer !== undefined) this.#settings.clock.clearTimer(this.#timer)
  }

  #schedule(): void {
    const { afterMs, clock, lookMs } = this.#settings
    if (this.#timer !== undefined) clock.clearTimer(this.#timer)
    if (this.#isClosed) return
    const pauseMs = this.#wasKeyChecked ? lookMs : Math.min(lookMs, afterMs - this.silenceMs)
    const delayMs = Math.max(PAUSE_MIN_MS, pauseMs)
    const sinceMs = clock.now()
    this.#timer = clock.setTimer(() => {
      // A late timer shows a stall of this process, which says nothing about the cluster.
      const passedMs = clock.now() - sinceMs
      if (passedMs > delayMs + STALL_MS && this.#silentSinceMs !== undefined && !this.#wasKeyChecked)
        this.#silentSinceMs += passedMs
      this.#onTimer()
    }, delayMs)
  }

  #onTimer(): void {
    const isDue = this.silenceMs >= this.#settings.afterMs
    this.#wasKeyChecked = isDue
    this.#schedule()
    if (isDue) this.#maybeBegin()
    if (this.#silentSinceMs !== undefined) return
    if (this.#phase === 'returning') void this.#takeOver()
    else void this.#maintain()
  }

  #maybeBegin(): void {
    if (this.isActive) return
    const isOver = this.#phase === 'emergency'
    const found = this.#findKey()
    if (found.ok) {
      this.#endMs = found.endMs
      if (isOver) return
      this.#isReported = true
      this.#wasAway = true
      this.#setPhase('emergency')
      this.#handlers.onBegan(new Date(found.endMs))
      return
    }
    if (isOver) {
      this.#setPhase('searching')
      this.#reportEnd('midnight')
    }
    this.problem = found.problem
    this.#handlers.onNoKey(found.problem)
  }

  async #takeOver(): Promise<void> {
    if (this.#isTakingOver || this.#isClosed) return
    this.#isTakingOver = true
    const { moved } = this
    let isDone = false
    try {
      await this.#handlers.takeOver(this.#wasAway)
      isDone = true
    } catch (error) {
      if (!moved.aborted && !this.#isClosed) this.#handlers.onError(error)
    }
    this.#isTakingOver = false
    if (isDone && !moved.aborted && !this.#isClosed) this.#finishReturn()
    // The cluster disappeared and came back while the handler `takeOver` ran, so run the handler again.
    else if (moved.aborted && this.#phase === 'returning') await this.#takeOver()
  }

  #finishReturn(): void {
    this.#wasAway = false
    this.#setPhase('cluster')
    this.#reportEnd('cluster')
    void this.#maintain()
  }

  async #maintain(): Promise<void> {
    if (this.#isMaintaining || this.#phase !== 'cluster' || this.#isClosed) return
    this.#isMaintaining = true
    const { moved } = this
    try {
      await this.#handlers.maintain()
    } catch (error) {
      if (!moved.aborted && !this.#isClosed) this.#handlers.onError(error)
    } finally {
      this.#isMaintaining = false
    }
  }

  #findKey(): FoundEmergency {
    const { file, memory, vendorPublicKey, wallMs } = this.#settings
    const installationId = this.#settings.installationId ?? memory.installationId
    return findEmergency({ file, vendorPublicKey, installationId, wallMs: wallMs() })
  }

  #reportEnd(reason: 'cluster' | 'midnight'): void {
    if (!this.#isReported) return
    this.#isReported = false
    this.#handlers.onEnded(reason)
  }

  /** @internal The time for which the cluster has not responded, or negative infinity while it responds. */
  get silenceMs(): number {
    if (this.#silentSinceMs === undefined) return Number.NEGATIVE_INFINITY
    return this.#settings.clock.now() - this.#silentSinceMs
  }

  #setPhase(phase: EmergencyPhase): void {
    if (phase === this.#phase) return
    this.#phase = phase
    const before = this.#phaseChanged
    this.#phaseChanged = new AbortController()
    before.abort()
  }
}
