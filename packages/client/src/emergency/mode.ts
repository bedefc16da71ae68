import { setMaxListeners } from 'node:events'
import { statSync } from 'node:fs'
import type { Clock, Timer } from '../clock.ts'
import { type FoundEmergency, findEmergency } from './emergency-file.ts'
import type { Memory } from './memory.ts'

/**
 * `searching`: nobody answers, and there is no emergency. `returning`: the cluster answers, and does not know yet what was done
 * without it.
 */
export type EmergencyPhase = 'cluster' | 'searching' | 'emergency' | 'returning'

export interface ModeSettings {
  readonly clock: Clock
  readonly wallMs: () => number
  readonly memory: Memory
  readonly file: string
  readonly vendorPublicKey: string
  /** Default: the one that the memory has from the cluster. */
  readonly installationId: string | undefined
  /** The emergency begins after this silence. */
  readonly afterMs: number
  /** Time between two looks for the key, and between two attempts of what failed. */
  readonly lookMs: number
  /**
   * Numbers come from a source that does not know what the cluster issues. Then a silence that may have begun an emergency
   * elsewhere counts as a loss, and a key file is good for one outage.
   */
  readonly hasFallback: boolean
}

/** What differs between a program and a gateway. */
export interface ModeHandlers {
  /**
   * Tells the cluster what was done without it. It never runs twice at a time, and is repeated until it succeeds.
   *
   * @param wasAway this process, or another one, may have had an emergency
   */
  takeOver(wasAway: boolean): Promise<void>
  /** Work that holds up nothing. It runs at each look while the cluster is there. */
  maintain(): Promise<void>
  onBegan(until: Date): void
  onEnded(reason: 'cluster' | 'midnight'): void
  onNoKey(problem: string): void
  onError(error: unknown): void
}

/** Half of the default silence before an emergency. */
const AWAY_MS = 30_000
const PAUSE_MIN_MS = 10

/**
 * When an emergency begins and ends, for the client library and the gateway alike.
 *
 * ```
 * cluster --lost--> searching --silence and a key--> emergency --midnight--> searching
 * searching, emergency --answered--> returning --takeOver--> cluster
 * ```
 *
 * Every way back to `cluster` leads through `takeOver`.
 */
export class EmergencyMode {
  readonly #settings: ModeSettings
  readonly #handlers: ModeHandlers
  #phase: EmergencyPhase = 'searching'
  #moved = new AbortController()
  #silentSinceMs: number | undefined
  #endMs = 0
  /** The begin of an emergency was reported, and its end was not. */
  #isReported = false
  #wasAway = false
  #hasArrived = false
  /** The key was looked for in this silence. */
  #wasLookedFor = false
  #isTakingOver = false
  #isMaintaining = false
  #isClosed = false
  #timer: Timer | undefined
  /** @internal Why the last look of this silence found no key. */
  problem: string | undefined

  constructor(settings: ModeSettings, handlers: ModeHandlers) {
    this.#settings = settings
    this.#handlers = handlers
  }

  get phase(): EmergencyPhase {
    return this.#phase
  }

  /** Fires when the phase changes. */
  get moved(): AbortSignal {
    // Each waiting call listens.
    setMaxListeners(Number.POSITIVE_INFINITY, this.#moved.signal)
    return this.#moved.signal
  }

  /** There is an emergency, and the day of its key is not over. */
  get isActive(): boolean {
    return this.#phase === 'emergency' && this.#settings.wallMs() < this.#endMs
  }

  /** Nobody has answered since this time of the clock. */
  silent(sinceMs = this.#settings.clock.now()): void {
    if (this.#silentSinceMs !== undefined) return
    this.#silentSinceMs = sinceMs
    this.#wasLookedFor = false
    this.problem = undefined
    this.#schedule()
  }

  /** The session is gone, with all that it held. */
  lost(): void {
    this.silent()
    this.#wasAway = true
    if (this.#phase !== 'emergency') this.#move('searching')
  }

  /** @internal The cluster refuses this program. So it is there, and this is no emergency. */
  refused(): void {
    this.#silentSinceMs = undefined
    this.#move('searching')
    this.#reportEnd('cluster')
  }

  /** A leader answers. */
  answered(): void {
    const wasSilent = this.#silentSinceMs !== undefined
    // A process that stood still has missed its looks.
    if (this.silenceMs >= this.#awayMs()) this.lost()
    this.#silentSinceMs = undefined
    if (this.#phase === 'searching' || this.#phase === 'emergency') {
      this.#move('returning')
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
    const silenceMs = this.silenceMs
    const untilLossMs = this.#awayMs() - silenceMs
    const untilBeginMs = this.#wasLookedFor ? lookMs : afterMs - silenceMs
    const pauseMs = Math.min(lookMs, untilBeginMs, untilLossMs > 0 ? untilLossMs : lookMs)
    this.#timer = clock.setTimer(() => this.#look(), Math.max(PAUSE_MIN_MS, pauseMs))
  }

  #look(): void {
    const silenceMs = this.silenceMs
    const isDue = silenceMs >= this.#settings.afterMs
    this.#wasLookedFor = isDue
    this.#schedule()
    if (silenceMs >= this.#awayMs()) this.lost()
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
      this.#move('emergency')
      this.#handlers.onBegan(new Date(found.endMs))
      return
    }
    if (isOver) {
      this.#move('searching')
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
      // A process that starts beside today's key may start at the end of an emergency.
      await this.#handlers.takeOver(this.#wasAway || (!this.#hasArrived && this.#findKey().ok))
      isDone = true
    } catch (error) {
      if (!moved.aborted && !this.#isClosed) this.#handlers.onError(error)
    }
    this.#isTakingOver = false
    if (isDone && !moved.aborted && !this.#isClosed) this.#arrive()
    // The cluster went and came again meanwhile.
    else if (moved.aborted && this.#phase === 'returning') await this.#takeOver()
  }

  #arrive(): void {
    const { hasFallback, memory } = this.#settings
    const stamp = hasFallback && this.#wasAway ? this.#stamp() : undefined
    if (stamp !== undefined) memory.write(['settled key'], stamp)
    this.#wasAway = false
    this.#hasArrived = true
    this.#move('cluster')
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
    const { file, hasFallback, memory, vendorPublicKey, wallMs } = this.#settings
    const installationId = this.#settings.installationId ?? memory.installationId
    const found = findEmergency({ file, vendorPublicKey, installationId, wallMs: wallMs() })
    if (!found.ok || !hasFallback || memory.read(['settled key']) !== this.#stamp()) return found
    const advice = 'if the whole cluster is down again, write the file again (touch)'
    return { ok: false, problem: `${file} is of an outage that is settled: ${advice}` }
  }

  /** Changes whenever somebody writes the key file. */
  #stamp(): string | undefined {
    try {
      return String(statSync(this.#settings.file, { bigint: true }).mtimeNs)
    } catch {
      return undefined
    }
  }

  #reportEnd(reason: 'cluster' | 'midnight'): void {
    if (!this.#isReported) return
    this.#isReported = false
    this.#handlers.onEnded(reason)
  }

  /** @internal How long nobody has answered; negative while somebody does. */
  get silenceMs(): number {
    if (this.#silentSinceMs === undefined) return Number.NEGATIVE_INFINITY
    return this.#settings.clock.now() - this.#silentSinceMs
  }

  /** After this silence, another process may be near its emergency. */
  #awayMs(): number {
    const { afterMs, hasFallback } = this.#settings
    return hasFallback ? Math.min(afterMs / 2, AWAY_MS) : Number.POSITIVE_INFINITY
  }

  #move(phase: EmergencyPhase): void {
    if (phase === this.#phase) return
    this.#phase = phase
    const before = this.#moved
    this.#moved = new AbortController()
    before.abort()
  }
}
