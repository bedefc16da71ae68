import type { Clock } from './clock.ts'

const batchSize = 16
const batchMs = 25
const failoverMs = 1_000
/** Each keeps a file descriptor. */
const waitingMax = 1_024

interface EndedSocket {
  destroy(): void
}

/**
 * Frees sockets that the other side has ended. When a leader dies, all sessions of a process lose theirs at once, and freeing
 * them costs more than finding the next leader. So only a few are freed at once, and the others in batches after the failover.
 */
export class EndedSockets {
  readonly #clock: Pick<Clock, 'setTimer'>
  readonly #waiting: EndedSocket[] = []
  #burstSize = 0

  constructor(clock: Pick<Clock, 'setTimer'>) {
    this.#clock = clock
  }

  add(socket: EndedSocket): void {
    if (this.#burstSize++ === 0) this.#clock.setTimer(this.#freeBatch, failoverMs)
    if (this.#burstSize <= batchSize || this.#waiting.length >= waitingMax) socket.destroy()
    else this.#waiting.push(socket)
  }

  readonly #freeBatch = (): void => {
    for (const socket of this.#waiting.splice(0, batchSize)) socket.destroy()
    if (this.#waiting.length > 0) this.#clock.setTimer(this.#freeBatch, batchMs)
    else this.#burstSize = 0
  }
}
