import { limits } from '@tranca/protocol'
import type { Caller } from '../caller.ts'
import type { Clock, Timer } from '../clock.ts'
import type { ResultOf } from '../operations.ts'
import { NumberInDoubt, Sequence } from '../sequence.ts'
import { report, rowOf } from './settle.ts'
import type { NumberTable, Query } from './table.ts'

const ROUND_MS = 2_000
/** One statement of a round may take this long. */
const STATEMENT_MS = 60_000
const HOUR_MS = 3_600_000
const DAY_MS = 24 * HOUR_MS
/** A cluster that is restored from a backup asks again about reservations of that time. */
const KEPT_MS = 90 * DAY_MS
/** Who settles, as the cluster's lists show it. */
const OWNER = 'settler'

export interface SettlerParts {
  readonly caller: Caller
  readonly clock: Clock
  readonly table: NumberTable
  readonly query: Query
  readonly onError: (error: unknown) => void
}

/** Settles the numbers of one database whose holders were lost, and prunes its table. Every living client runs one. */
export class Settler {
  readonly #parts: SettlerParts
  readonly #query: Query
  #timer: Timer | undefined
  #isStopped = false
  #pruneAtMs: number

  constructor(parts: SettlerParts) {
    const { caller, clock, query } = parts
    this.#parts = parts
    this.#query = (sql) => caller.within(Promise.resolve(query(sql)), 'query', { deadlineMs: STATEMENT_MS })
    this.#pruneAtMs = clock.now() + HOUR_MS
  }

  /** Begins with a round, and goes on until the session ends. */
  start(): void {
    const { signal } = this.#parts.caller
    if (signal.aborted) return
    signal.addEventListener('abort', this.stop, { once: true })
    this.#schedule(0)
  }

  readonly stop = (): void => {
    this.#isStopped = true
    this.#parts.caller.signal.removeEventListener('abort', this.stop)
    if (this.#timer !== undefined) this.#parts.clock.clearTimer(this.#timer)
  }

  /** Settles all that can be settled now. Returns how many numbers stay in doubt. */
  async round(): Promise<number> {
    const { caller, clock, table } = this.#parts
    let left = 0
    let page: ResultOf<'sequence.inDoubt'> | undefined
    do {
      const after = page?.next === undefined ? {} : { after: page.next }
      const asked = { namespace: caller.namespace, limit: limits.pageMax, database: table.id, ...after }
      page = await caller.call({ op: 'sequence.inDoubt', ...asked }, {})
      for (const found of page.numbers) {
        // A cluster before level 4 ignores the filter.
        if (found.database === table.id && !(await this.#settle(found))) left += 1
      }
    } while (page.next !== undefined)
    if (page.settledBeforeMs !== undefined && clock.now() >= this.#pruneAtMs) {
      this.#pruneAtMs = clock.now() + DAY_MS
      await table.prune(this.#query, page.settledBeforeMs - KEPT_MS)
    }
    return left
  }

  async #settle(found: ResultOf<'sequence.inDoubt'>['numbers'][number]): Promise<boolean> {
    const { caller, table } = this.#parts
    const number = new NumberInDoubt(caller, new Sequence(caller, OWNER, found.name, found.scope), found)
    try {
      await report(caller, number, await table.decide(this.#query, rowOf(number)), table.id)
      return true
    } catch (error) {
      this.#fail(error)
      return false
    }
  }

  #schedule(delayMs: number): void {
    if (this.#isStopped) return
    this.#timer = this.#parts.clock.setTimer(() => {
      void this.round()
        .catch((error: unknown) => this.#fail(error))
        .finally(() => this.#schedule(ROUND_MS))
    }, delayMs)
  }

  #fail(error: unknown): void {
    if (!this.#isStopped) this.#parts.onError(error)
  }
}
