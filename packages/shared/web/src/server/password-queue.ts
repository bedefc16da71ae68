import { HttpError } from '@tranca/http'

/** Runs one task at a time. Argon2 uses Node's thread pool, which must keep threads free for the disk. */
export class PasswordQueue {
  readonly #waitingMax: number
  #last: Promise<unknown> = Promise.resolve()
  #waiting = 0

  constructor(waitingMax: number) {
    this.#waitingMax = waitingMax
  }

  /** @throws HttpError `busy` if too many tasks wait */
  async run<T>(task: () => Promise<T>): Promise<T> {
    const max = this.#waitingMax
    if (this.#waiting >= max)
      throw new HttpError(503, 'busy', 'too many people sign in at the same time', { field: 'sign-ins', max })
    this.#waiting++
    const done = this.#last.then(task).finally(() => this.#waiting--)
    this.#last = done.catch(() => undefined)
    return done
  }
}
