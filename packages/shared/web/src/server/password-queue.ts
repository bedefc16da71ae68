import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import { HttpError } from '@tranca/http'
import type { PasswordTask } from './password-worker.ts'

interface Limits {
  readonly waitingMax: number
  /** After this time without a task the thread ends, and gives its memory back. */
  readonly idleMs: number
}

/** Runs tasks one after the other in a worker thread: a hash takes a tenth of a second, and a member must not stall. */
export class PasswordQueue {
  readonly #limits: Limits
  #worker: Worker | undefined
  #idle: NodeJS.Timeout | undefined
  #last: Promise<unknown> = Promise.resolve()
  #waiting = 0

  constructor(limits: Limits) {
    this.#limits = limits
  }

  get hasThread(): boolean {
    return this.#worker !== undefined
  }

  /** @throws HttpError `busy` if too many tasks wait */
  async run<T extends string | boolean>(task: PasswordTask): Promise<T> {
    const max = this.#limits.waitingMax
    if (this.#waiting >= max)
      throw new HttpError(503, 'busy', 'too many people sign in at the same time', { field: 'sign-ins', max })
    this.#waiting++
    clearTimeout(this.#idle)
    const done = this.#last.then(() => this.#compute<T>(task))
    this.#last = done.catch(() => undefined)
    try {
      return await done
    } finally {
      if (--this.#waiting === 0) this.#rest()
    }
  }

  async #compute<T>(task: PasswordTask): Promise<T> {
    this.#worker ??= this.#start()
    this.#worker.ref()
    this.#worker.postMessage(task)
    // This also rejects if the thread fails.
    const [answer] = (await once(this.#worker, 'message')) as [{ value: T } | { error: Error }]
    if ('error' in answer) throw new Error(`Argon2: ${answer.error.message}`, { cause: answer.error })
    return answer.value
  }

  #start(): Worker {
    // Options of the main program, such as --input-type, would keep the thread from loading its file.
    const worker = new Worker(new URL('./password-worker.js', import.meta.url), { execArgv: [] })
    return worker.on('error', () => {
      if (this.#worker === worker) this.#worker = undefined
    })
  }

  /** An idle thread does not keep the process alive. */
  #rest(): void {
    this.#worker?.unref()
    this.#idle = setTimeout(() => {
      void this.#worker?.terminate()
      this.#worker = undefined
    }, this.#limits.idleMs).unref()
  }
}
