import type { Result } from '@tranca/ledger'
import { type DutyRequest, levelOf } from '@tranca/protocol'
import type { Clock } from '../environment/clock.ts'
import { refuse } from '../parts/refusal.ts'
import type { Replica } from '../replica/replica.ts'

export { type Refusal, refuse } from '../parts/refusal.ts'

export const DONE: Result = { ok: true, value: {} }

interface Waiter {
  /** Answers, or keeps waiting (undefined). Asked again whenever something has happened. */
  readonly check: () => Result | undefined
  readonly resolve: (result: Result) => void
  readonly giveUp: () => void
}

/** Waits for the outcome of what was proposed, such as a command in the log or a change of members. */
export class Outcomes {
  readonly #replica: () => Replica | undefined
  readonly #clock: Clock
  readonly #timeoutMs: number
  readonly #waiters = new Set<Waiter>()
  readonly #results = new WeakMap<DutyRequest, Result>()
  #isStopped = false

  constructor(options: {
    replica: () => Replica | undefined
    clock: Clock
    /** How long a change may take before its outcome is called unknown. */
    timeoutMs: number
  }) {
    this.#replica = options.replica
    this.#clock = options.clock
    this.#timeoutMs = options.timeoutMs
  }

  /** Nothing that somebody waits for will happen here. */
  stop(): void {
    this.#isStopped = true
    for (const waiter of this.#waiters) waiter.giveUp()
  }

  applied(command: DutyRequest, result: Result): void {
    this.#results.set(command, result)
    this.look()
  }

  /** The result of a command, once it is applied. */
  of(command: DutyRequest): Result | undefined {
    return this.#results.get(command)
  }

  /** Whether somebody has waited for what has happened. */
  look(): void {
    for (const waiter of this.#waiters) {
      const result = waiter.check()
      if (result) {
        this.#waiters.delete(waiter)
        waiter.resolve(result)
      }
    }
  }

  /** Writes to the log; the answer comes when it is applied. */
  async propose(command: DutyRequest): Promise<Result> {
    const replica = this.#replica()
    if (replica?.isServing !== true) return refuse('uncertain')
    if (!replica.proposeDuty(command)) {
      const { level } = replica.ledger
      const needs = levelOf(command)
      return needs > level ? refuse('levelTooLow', { needs, level }) : refuse('internal')
    }
    return this.until(() => this.#results.get(command))
  }

  /** Asks `check` whenever something has happened, until it has an answer or the time is over. */
  until(check: () => Result | undefined, options = { leaderOnly: true }): Promise<Result> {
    const first = check()
    if (first) return Promise.resolve(first)
    if (this.#isStopped) return Promise.resolve(refuse('uncertain'))
    return new Promise((resolve) => {
      const cancel = this.#clock.after(this.#timeoutMs, () => waiter.giveUp())
      const waiter: Waiter = {
        check: () => {
          const result = check()
          if (result) return result
          return options.leaderOnly && !this.#replica()!.isServing ? refuse('uncertain') : undefined
        },
        resolve: (result) => {
          cancel()
          resolve(result)
        },
        giveUp: () => {
          cancel()
          this.#waiters.delete(waiter)
          resolve(refuse('uncertain'))
        },
      }
      this.#waiters.add(waiter)
    })
  }
}
