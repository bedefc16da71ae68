import { setTimeout as pause } from 'node:timers/promises'
import type { Office } from './office.ts'

const USERS_PER_OFFICE = 2
const WORK_MS_MAX = 400
const FAILING_SHARE = 0.2
const PAUSE_AFTER_FAILURE_MS = 200

/** Users who save one sales order after another. Some orders fail after their draw. */
export class Users {
  /** The orders of which a server has said that they are saved. */
  readonly posted: number[] = []
  lastFailure = ''
  #isStopped = false
  readonly #working: Promise<void>[]

  constructor(offices: readonly Office[]) {
    this.#working = offices.flatMap((office) =>
      Array.from({ length: USERS_PER_OFFICE }, () => this.#work(office)),
    )
  }

  /** Resolves when the requests that have begun are answered. */
  async stop(): Promise<void> {
    this.#isStopped = true
    await Promise.all(this.#working)
  }

  async #work(office: Office): Promise<void> {
    while (!this.#isStopped) {
      const fails = Math.random() < FAILING_SHARE
      try {
        this.posted.push(await office.order({ workMs: Math.random() * WORK_MS_MAX, fails }))
      } catch (error) {
        if (!fails) this.lastFailure = (error as Error).message
        await pause(PAUSE_AFTER_FAILURE_MS)
      }
    }
  }
}
