import type { Result } from '@tranca/ledger'
import { type DutyRequest, levelOf } from '@tranca/protocol'
import type { Clock } from '../environment/clock.ts'
import { refuse } from '../parts/refusal.ts'
import type { Replica } from '../replica/replica.ts'

export { type Refusal, refuse } from '../parts/refusal.ts'

export const DONE: Result = { ok: true, value: {} }

interface Waiter {
  /** Returns the result, or undefined to keep waiting. Called again whenever the node's state may have changed. */
  readonly check: () => Result | undefined
  readonly resolve: (result: Result) => void
  readonly giveUp: () => void
}

/** Waits for the outcome of a Raft proposal, such as a command or a membership change. */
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
    /** The time limit for a proposed change. After it, the outcome of the change is reported as uncertain. */
    timeoutMs: number
  }) {
    this.#replica = options.replica
    this.#clock = options.clock
    this.#timeoutMs = options.timeoutMs
  }

  /** Ends all pending waits with the refusal `uncertain`, because the node is stopping. */
  stop(): void {
    this.#isStopped = true
    for (const waiter of this.#waiters) waiter.giveUp()
  }

  applied(command: DutyRequest, result: Result): void {
    this.#results.set(command, result)
    this.look()
  }

  /** Returns the result of a command, or undefined if the command has not been applied yet. */
  of(command: DutyRequest): Result | undefined {
    return this.#results.get(command)
  }

  /** Checks the condition of each pending wait, and resolves the waits that have a result. */
  look(): void {
    for (const waiter of this.#waiters) {
      const result = waiter.check()
      if (result) {
        this.#waiters.delete(waiter)
        waiter.resolve(result)
      }
    }
  }

  /**
   * Proposes a command to the Raft log, and resolves with its result when the command has been applied. Resolves with
   * the refusal `uncertain` after a timeout or a loss of leadership.
   */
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

  /**
   * Calls `check` whenever the node's state may have changed, until it returns a result. Resolves with the refusal
   * `uncertain` after the time limit, or, with `leaderOnly`, when this node stops leading.
   */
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
