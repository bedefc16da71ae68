import type { Cancel, Clock } from '../environment/clock.ts'
import { limits } from '../limits.ts'
import { FrameKind, peerFrame } from './frames.ts'

/**
 * A keep-alive monitor that detects when the other end of a connection has disappeared without closing it. TCP does not
 * report a machine that lost power, and after a network outage it may wait about as long again as the outage lasted. So
 * both ends send keep-alive frames (beats), and each beat states how long its sender may be silent. A connection that
 * is silent for longer is closed. Silence is counted in beats of the local end, so a paused process does not blame the
 * other end.
 */
export class KeepAlive {
  readonly #clock: Clock
  readonly #beatMs: number
  readonly #beat: () => void
  readonly #silent: () => void
  readonly #isBusy: () => boolean
  #silenceMs: number
  #rounds = 0
  #roundMs: number
  #cancel: Cancel | undefined

  constructor(options: {
    clock: Clock
    beatMs: number
    /** The idle timeout that applies until the other end has requested its own timeout. */
    silenceMs: number
    beat: () => void
    /** Called once, when nothing was received within the idle timeout. */
    silent: () => void
    /**
     * Returns true while the local end is not reading from the connection. That time does not count as silence of the
     * other end.
     */
    isBusy?: () => boolean
  }) {
    this.#clock = options.clock
    this.#roundMs = options.clock.nowMs()
    this.#beatMs = options.beatMs
    this.#silenceMs = options.silenceMs
    this.#beat = options.beat
    this.#silent = options.silent
    this.#isBusy = options.isBusy ?? (() => false)
    this.#next()
  }

  /** Resets the idle timeout, because data was received. */
  heard(): void {
    this.#rounds = 0
  }

  /**
   * Handles a received keep-alive frame (beat) by adopting the idle timeout that it requests.
   *
   * @throws RangeError if the body is not a valid beat
   */
  beaten(body: Buffer): void {
    this.#silenceMs = decodeBeat(body)
  }

  stop(): void {
    this.#cancel?.()
    this.#cancel = undefined
  }

  /**
   * Sends a keep-alive frame (beat) now, so that it shares a packet with other frames. While this is called once per
   * `beatMs`, the keep-alive timer never fires.
   */
  beatNow(): void {
    if (this.#cancel === undefined) return
    const isDue = this.#clock.nowMs() - this.#roundMs >= (1 - limits.beatSlack) * this.#beatMs
    this.postpone()
    if (isDue) this.#round()
    else this.#beat()
  }

  /**
   * Delays the keep-alive timer. The caller has sent a keep-alive frame itself, and will send the next one after the
   * given number of intervals.
   */
  postpone(intervals = 1): void {
    if (this.#cancel === undefined) return
    this.#cancel()
    this.#next((intervals + limits.beatSlack) * this.#beatMs)
  }

  #next(ms: number = this.#beatMs): void {
    this.#cancel = this.#clock.after(ms, () => {
      this.#next()
      this.#round()
    })
  }

  #round(): void {
    this.#roundMs = this.#clock.nowMs()
    this.#rounds = this.#isBusy() ? 0 : this.#rounds + 1
    if (this.#rounds * this.#beatMs <= this.#silenceMs) return this.#beat()
    this.stop()
    this.#silent()
  }
}

/**
 * The keep-alive settings of this member: the interval between its keep-alive frames (beats), and the idle timeout that
 * it asks other members to apply.
 */
export interface KeepAliveTiming {
  readonly beatMs: number
  readonly silenceMs: number
}

/**
 * Computes the keep-alive interval and the idle timeout of connections between members. The idle timeout is normally
 * four election timeouts, so that a connection outlasts the election that replaces a stalled leader. That leader needs
 * the connection to report that it has released the virtual IP address, and a new connection takes seconds on a busy
 * machine.
 *
 * @param hasPaths true if members have several network paths; keep-alives are then more frequent, to detect in time
 *   which path works
 */
export function keepAliveTimingOf(electionMs: number, hasPaths = false): KeepAliveTiming {
  const usualBeatMs = Math.max(electionMs / 2, limits.beatMsMin)
  const silenceMs = Math.min(limits.beatsPerSilence * usualBeatMs, limits.silenceMsMax)
  return { beatMs: hasPaths ? electionMs / limits.beatsPerElection : usualBeatMs, silenceMs }
}

/** Encodes a keep-alive frame (beat). Its body has 4 bytes: the requested idle timeout in milliseconds. */
export function beatFrame({ silenceMs }: KeepAliveTiming): Buffer {
  const body = Buffer.alloc(4)
  body.writeUInt32BE(Math.ceil(silenceMs))
  return peerFrame(FrameKind.beat, body)
}

/** Encodes an echo (ping) frame. Its body is a number of 4 bytes, which the receiver sends back unchanged. */
export function echoFrame(number: number): Buffer {
  const body = Buffer.alloc(4)
  body.writeUInt32BE(number)
  return peerFrame(FrameKind.echo, body)
}

/**
 * Returns the number in the body of an echo (ping) frame.
 *
 * @throws RangeError if the body does not have 4 bytes
 */
export function decodeEcho(body: Buffer): number {
  if (body.length !== 4) throw new RangeError(`an echo of ${body.length} bytes, expected 4`)
  return body.readUInt32BE(0)
}

function decodeBeat(body: Buffer): number {
  const silenceMs = body.length === 4 ? body.readUInt32BE(0) : 0
  if (silenceMs < limits.silenceMsMin || silenceMs > limits.silenceMsMax) {
    throw new RangeError(
      `a beat that asks for ${silenceMs} ms of silence, expected ${limits.silenceMsMin} to ${limits.silenceMsMax}`,
    )
  }
  return silenceMs
}
