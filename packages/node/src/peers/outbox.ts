import type { Stream } from '../environment/transport.ts'

/**
 * Joins the frames of one turn for one member, in their order. Each write costs a packet, its acknowledgment, and a wake-up
 * of the other process.
 */
export class Outbox {
  readonly #stream: Pick<Stream, 'write'>
  readonly #afterRaftTurn: (callback: () => void) => void
  readonly #onWrite: () => void
  readonly #waiting: Buffer[] = []

  /** @param onWrite frames that have waited leave now */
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

  /** They leave with the next write, at the latest at the end of this turn. */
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
