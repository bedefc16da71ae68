import type { Cancel, Clock } from '../environment/clock.ts'
import { limits } from '../limits.ts'
import { FrameKind, peerFrame } from './frames.ts'

/**
 * Detects that the other end of a stream has disappeared without a message. TCP does not report a machine
 * that lost its power. After a cut, it waits about as long again as the cut took. So both ends of a stream
 * send heartbeats, and each says how long its silence may last. A stream that is silent for longer is closed.
 * Silence is counted in heartbeats of this end, so a paused process does not think that the others are late.
 */
export class Lifeline {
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
    /** What silence is allowed until the other end says how much it needs. */
    silenceMs: number
    beat: () => void
    /** Called once: nothing came for too long. */
    silent: () => void
    /** This end does not read at the moment, so it cannot hear. */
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

  /** Something came. */
  heard(): void {
    this.#rounds = 0
  }

  /** @throws RangeError on a body that is not a beat's */
  beaten(body: Buffer): void {
    this.#silenceMs = decodeBeat(body)
  }

  stop(): void {
    this.#cancel?.()
    this.#cancel = undefined
  }

  /** Beats now, because other frames leave. While that happens once in `beatMs`, the timer never fires. */
  beatNow(): void {
    if (this.#cancel === undefined) return
    const isDue = this.#clock.nowMs() - this.#roundMs >= (1 - limits.beatSlack) * this.#beatMs
    this.postpone()
    if (isDue) this.#round()
    else this.#beat()
  }

  /** The owner has sent a beat itself, and will send the next one after so many intervals. */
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

/** How often this node beats, and the silence that it asks the others to bear. */
export interface Rhythm {
  readonly beatMs: number
  readonly silenceMs: number
}

/**
 * Four election time-outs of silence mean that a process is gone. A connection must outlast the election that replaces a stalled
 * leader: that one then reports over it that it has dropped the virtual address, and on a busy machine a new one takes seconds.
 *
 * @param hasPaths members are reached by more than one path: beats must tell in time which of them works
 */
export function rhythmOf(electionMs: number, hasPaths = false): Rhythm {
  const usualBeatMs = Math.max(electionMs / 2, limits.beatMsMin)
  const silenceMs = Math.min(limits.beatsPerSilence * usualBeatMs, limits.silenceMsMax)
  return { beatMs: hasPaths ? electionMs / limits.beatsPerElection : usualBeatMs, silenceMs }
}

/** beat = silence in ms(4) */
export function beatFrame({ silenceMs }: Rhythm): Buffer {
  const body = Buffer.alloc(4)
  body.writeUInt32BE(Math.ceil(silenceMs))
  return peerFrame(FrameKind.beat, body)
}

/** echo = number(4), sent back as it came */
export function echoFrame(number: number): Buffer {
  const body = Buffer.alloc(4)
  body.writeUInt32BE(number)
  return peerFrame(FrameKind.echo, body)
}

/** @throws RangeError on a body that is not an echo's */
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
