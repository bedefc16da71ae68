import type { Cancel, Clock } from '../environment/clock.ts'
import { limits } from '../limits.ts'

interface Frame {
  size: number
  readonly sinceMs: number
}

/**
 * Limits the memory for request frames that have arrived only in part. All partial frames share one size limit, and
 * each must be completed within a time limit. When the size limit is exceeded, the connection with the oldest partial
 * frame is closed, which spares the clients that complete their frames quickly.
 */
export class PartialFrames<C extends object> {
  readonly #clock: Clock
  readonly #end: (connection: C, field: string) => void
  /** The partial frame of each connection, ordered by the time at which the frame began to arrive. */
  readonly #frames = new Map<C, Frame>()
  #cancelLook: Cancel | undefined
  size = 0

  /** @param end sends a refusal and closes a connection; its `field` argument names the limit that was exceeded */
  constructor(clock: Clock, end: (connection: C, field: string) => void) {
    this.#clock = clock
    this.#end = end
  }

  /**
   * Records the `size` in bytes of the partial frame that is buffered for a connection. `isAnother` is true if the
   * previous frame was completed, so that these bytes belong to a new frame.
   */
  note(connection: C, { size, isAnother }: { readonly size: number; readonly isAnother: boolean }): void {
    const before = this.#frames.get(connection)
    if (size === 0 && before === undefined) return
    if (before !== undefined && !isAnother && size > 0) {
      this.size += size - before.size
      before.size = size
    } else {
      this.forget(connection)
      if (size === 0) return
      this.#frames.set(connection, { size, sinceMs: this.#clock.nowMs() })
      this.size += size
      this.#cancelLook ??= this.#clock.after(limits.frameLookMs, () => this.#closeExpired())
    }
    while (this.size > limits.unfinishedSizeMax) this.#endOldest('unfinished frames')
  }

  forget(connection: C): void {
    const frame = this.#frames.get(connection)
    if (frame === undefined) return
    this.#frames.delete(connection)
    this.size -= frame.size
    if (this.#frames.size > 0) return
    this.#cancelLook?.()
    this.#cancelLook = undefined
  }

  #closeExpired(): void {
    this.#cancelLook = undefined
    const untilMs = this.#clock.nowMs() - limits.frameTimeoutMs
    for (const { sinceMs } of [...this.#frames.values()]) {
      if (sinceMs > untilMs) break
      this.#endOldest('time of a frame')
    }
    if (this.#frames.size > 0)
      this.#cancelLook ??= this.#clock.after(limits.frameLookMs, () => this.#closeExpired())
  }

  #endOldest(field: string): void {
    const [oldest] = this.#frames.keys()
    if (oldest === undefined) return
    this.forget(oldest)
    this.#end(oldest, field)
  }
}
