import type { Stream } from '../environment/transport.ts'

/**
 * Holds back the frames for one member that are not urgent, and sends them in order with the next write, or at the end
 * of the event loop turn. Each separate write would cost a packet, its acknowledgment, and a wake-up of the other
 * process.
 */
export class Outbox {
  readonly #stream: Pick<Stream, 'write'>
  readonly #afterRaftTurn: (callback: () => void) => void
  readonly #onWrite: () => void
  readonly #waiting: Buffer[] = []

  /** @param onWrite called just before the queued frames are written to the connection */
  constructor(
    stream: Pick<Stream, 'write'>,
    afterRaftTurn: (callback: () => void) => void,
    onWrite: () => void,
  ) {
    this.#stream = stream
    this.#afterRaftTurn = afterRaftTurn
    this.#onWrite = onWrite
  }

  get isEmpty(): boolean {
    return this.#waiting.length === 0
  }

  /** Queues frames. They are sent with the next write, or at the latest at the end of this event loop turn. */
  add(frames: Buffer): void {
    if (this.#waiting.push(frames) === 1) this.#afterRaftTurn(() => this.flush())
  }

  write(frames: Buffer): void {
    if (this.isEmpty) return this.#stream.write(frames)
    this.#waiting.push(frames)
    this.flush()
  }

  flush(): void {
    if (this.isEmpty) return
    this.#onWrite()
    this.#stream.write(Buffer.concat(this.#waiting.splice(0)))
  }
}
