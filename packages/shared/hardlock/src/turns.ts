import { within } from './deadline.ts'
import { HardlockError } from './errors.ts'
import { say } from './texts.ts'

/**
 * Lets only one call at a time reach a device. After a call without an answer in time, the device is unusable
 * for all later calls, because its late answer would be taken for theirs.
 */
export class Turns {
  readonly #name: string
  #last: Promise<unknown> = Promise.resolve()
  #spoiled: HardlockError | undefined
  #closed = false
  #ending: Promise<void> | undefined

  /** @param name of the device, for messages */
  constructor(name: string) {
    this.#name = name
  }

  take<T>(ms: number, work: () => Promise<T>): Promise<T> {
    if (this.#closed) return Promise.reject(new HardlockError('CLOSED', say('closed', { name: this.#name })))
    const turn = this.#last.then(async () => {
      if (this.#spoiled) throw this.#spoiled
      try {
        return await within(ms, this.#name, work())
      } catch (error) {
        if (error instanceof HardlockError && error.code === 'TIMED_OUT') this.#spoiled = error
        throw error
      }
    })
    this.#last = turn.catch(() => undefined)
    return turn
  }

  /**
   * The last turn: after those that were asked for, and before none. It may fail. Idempotent. A spoiled device has it too:
   * otherwise nobody could open the device again.
   */
  end(ms: number, work: () => Promise<unknown>): Promise<void> {
    this.#closed = true
    this.#ending ??= this.#last
      .then(() => within(ms, this.#name, work()))
      .then(
        () => undefined,
        () => undefined,
      )
    return this.#ending
  }
}
