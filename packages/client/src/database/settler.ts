import { limits } from '@tranca/protocol'
import { NumberInDoubt, Sequence } from '../numbers/sequence.ts'
import type { ResultOf } from '../operations.ts'
import type { Timer } from '../runtime/clock.ts'
import { mustBeWritable } from './server.ts'
import { rowOf } from './settle.ts'
import type { SettleParts, SettleQueue } from './settle-queue.ts'
import { tuning } from './tuning.ts'

/**
 * The time limit for the database work in one background round of settling numbers. After it, the round reports that
 * the database does not respond.
 */
const ROUND_MAX_MS = 60_000
/**
 * The longest time that `Numbers.open` waits for the first background round, which confirms or returns the numbers that
 * lost processes have left unresolved. The round continues after this time.
 */
const FIRST_ROUND_MS = 2_000
/** The owner name under which the background work settles numbers, as shown in the cluster's lists. */
const OWNER = 'settler'

type Doubt = ResultOf<'sequence.inDoubt'>['numbers'][number]

export interface SettlerParts extends SettleParts {
  readonly queue: SettleQueue
}

/**
 * The periodic background task for one database. It confirms or returns the numbers whose holders were lost, checks the
 * table `tranca_numbers` for lost rows, and deletes old rows. Each `Numbers` object runs one such task.
 */
export class Settler {
  readonly #parts: SettlerParts
  /**
   * For each unresolved number, by reservation id, the last background round in which the attempt to resolve it failed.
   * The numbers with the oldest failure, or none, are tried first.
   */
  #lastFailedRound = new Map<number, number>()
  #rounds = 0
  #timer: Timer | undefined
  #isStopped = false
  #pruneAtMs: number

  constructor(parts: SettlerParts) {
    this.#parts = parts
    this.#pruneAtMs = parts.clock.now() + tuning.firstPruneMs
  }

  /**
   * Starts the periodic rounds that confirm or return the numbers of lost holders, until the session ends. Resolves
   * after the first round or after a timeout, and never rejects. `Numbers.open` waits for this, because a short-lived
   * program would otherwise never resolve the numbers of an earlier run.
   */
  async start(): Promise<void> {
    const { caller } = this.#parts
    const { signal } = caller
    if (signal.aborted) return
    signal.addEventListener('abort', this.stop, { once: true })
    await caller.within(this.#run(), 'the first round', { deadlineMs: FIRST_ROUND_MS }).catch(() => undefined)
  }

  readonly stop = (): void => {
    this.#isStopped = true
    this.#parts.caller.signal.removeEventListener('abort', this.stop)
    if (this.#timer !== undefined) this.#parts.clock.clearTimer(this.#timer)
  }

  /**
   * Runs one background round. It fetches this database's numbers in doubt (reserved numbers with an unknown outcome)
   * from the cluster, and confirms or returns those that the table can decide now. Returns how many numbers stay in
   * doubt.
   */
  async round(): Promise<number> {
    const { caller, clock, table, check, source, queue } = this.#parts
    const doubts: Doubt[] = []
    let page: ResultOf<'sequence.inDoubt'> | undefined
    do {
      const after = page?.next === undefined ? {} : { after: page.next }
      const asked = { namespace: caller.namespace, limit: limits.pageMax, database: table.id, ...after }
      page = await caller.call({ op: 'sequence.inDoubt', ...asked }, {})
      doubts.push(...page.numbers)
    } while (page.next !== undefined)
    const limit = { deadlineMs: ROUND_MAX_MS, signal: caller.signal }
    queue.retry()
    const isDue = (await check.note(table, page)) || table.hasMoved
    const work = Promise.all([
      this.#settle(doubts),
      isDue && queue.check(!table.hasMoved),
      this.#confirmUnproven(page.unproven ?? []),
    ])
    const [left] = await caller.within(work, 'the database, for numbers in doubt,', limit)
    if (page.settledBeforeMs !== undefined && clock.now() >= this.#pruneAtMs) {
      this.#pruneAtMs = clock.now() + tuning.pruneMs
      await source.background((lease) => table.guard(lease).then(() => mustBeWritable(lease, table.dialect)))
      await table.prune(source.statements, page.settledBeforeMs - tuning.rowRetentionMs)
    }
    return left
  }

  async #settle(doubts: Doubt[]): Promise<number> {
    const { queue } = this.#parts
    const round = ++this.#rounds
    const tried = new Map(doubts.map(({ id }) => [id, this.#lastFailedRound.get(id) ?? 0]))
    this.#lastFailedRound = tried
    doubts.sort((one, other) => tried.get(one.id)! - tried.get(other.id)!)
    const blocked = new Map<string, number>()
    const settle = (found: Doubt) => {
      const holder = `${found.session} ${found.owner}`
      return queue.addDoubt(this.#numberOf(found), {
        isDue: () => (blocked.get(holder) ?? 0) < tuning.blockedMax,
        onError: (error) => {
          tried.set(found.id, round)
          // Of the errors in settling numbers in doubt, report only the first of each background round to the
          // application.
          if (blocked.size === 0) this.#fail(error)
          blocked.set(holder, (blocked.get(holder) ?? 0) + 1)
        },
      })
    }
    return (await Promise.all(doubts.map(settle))).filter((result) => result === 'pending').length
  }

  /**
   * Confirms each number that the cluster lists as `commitUnproven` (its COMMIT was reported, but not proven), if the
   * number's row is in `tranca_numbers`. The numbers without a row stay unresolved until a person decides.
   */
  async #confirmUnproven(doubts: readonly Doubt[]): Promise<void> {
    const { table, source, queue } = this.#parts
    for (const counter of new Set(doubts.map(({ row }) => row!.counter))) {
      const numbers = doubts.filter(({ row }) => row!.counter === counter).map((one) => this.#numberOf(one))
      const rows = numbers.map(rowOf)
      const present = await table.presentOf(source.statements, rows)
      await Promise.all(
        numbers.map((number, at) => present.includes(rows[at]!) && queue.reports.report(number, 'used')),
      )
    }
  }

  #numberOf(found: Doubt): NumberInDoubt {
    const { caller } = this.#parts
    return new NumberInDoubt(caller, new Sequence(caller, OWNER, found.name, found.scope), found)
  }

  async #run(): Promise<void> {
    await this.round().catch((error: unknown) => this.#fail(error))
    if (!this.#isStopped) this.#timer = this.#parts.clock.setTimer(() => void this.#run(), tuning.roundMs)
  }

  #fail(error: unknown): void {
    if (!this.#isStopped) this.#parts.onError(error)
  }
}
