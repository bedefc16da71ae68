import type { Clock } from '../runtime/clock.ts'

const batchSize = 16
const batchMs = 25
const failoverMs = 1_000
/** The limit on sockets that wait to be destroyed. Each of them keeps a file descriptor open. */
const waitingMax = 1_024

interface EndedSocket {
  destroy(): void
}

/**
 * Destroys sockets that the peer has closed. When a leader dies, all sessions of a process lose their sockets at once,
 * and destroying these takes longer than finding the next leader. So only the first few sockets are destroyed
 * immediately, and the rest in batches after the failover.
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
