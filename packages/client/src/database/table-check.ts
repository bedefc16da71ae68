import { limits } from '@tranca/protocol'
import type { Caller } from '../caller.ts'
import type { Clock } from '../clock.ts'
import type { RequestOf, ResultOf } from '../operations.ts'
import { committedNumbers } from './committed-numbers.ts'
import { type Dialect, isFile } from './dialects.ts'
import { mistake } from './mistakes.ts'
import { mustBeWritable } from './server.ts'
import { type Connection, messageOf, select } from './sql.ts'

/** How long a check waits for each answer of the cluster. */
const ANSWER = { deadlineMs: 2_000 }
/** The cluster hears of a failed check at most this often. */
const FAILURE_MS = 10_000
const TEXT_BYTES_MAX = 200
/** A check that writes no mark looks for this row instead. */
const ID_ROW = { counter: '#database', mark: '#' }

type Request = RequestOf<'sequence.checkTable'>
type Task = NonNullable<ResultOf<'sequence.checkTable'>['task']>

/** The table that is checked. */
export interface CheckedTable {
  readonly id: number
  readonly dialect: Dialect
}

/** `notOffered`: the feature level of the cluster is too low, or another client has taken the turn. */
export type CheckResult = 'checked' | 'copy' | 'notOffered'

/** Lets the cluster compare a table with what it remembers. The cluster says which rows to count, and it alone decides. */
export class TableCheck {
  readonly #caller: Caller
  readonly #clock: Clock
  /** Whether the last list of doubts had `checkDue`. */
  #isOffered: boolean | undefined
  /** Whether it had `checkLevel`. */
  #takesDetails = false
  #hasPassed = false
  #hidesTimeline = false
  #failedMs = Number.NEGATIVE_INFINITY
  /** The last restore after which the cluster was told the committed numbers. */
  #restoredMs: number | undefined

  constructor({ caller, clock }: { readonly caller: Caller; readonly clock: Clock }) {
    this.#caller = caller
    this.#clock = clock
  }

  /** Takes note of an answer to `sequence.inDoubt`, and returns whether it asks for a check. */
  async note({ id, dialect }: CheckedTable, page: ResultOf<'sequence.inDoubt'>): Promise<boolean> {
    const { checkDue, restoredMs } = page
    this.#isOffered = checkDue !== undefined
    this.#takesDetails = page.checkLevel !== undefined
    if (restoredMs !== undefined && restoredMs !== this.#restoredMs) await this.#sendCommitted(id)
    this.#restoredMs = restoredMs
    return checkDue === true && !this.#isFinal(dialect) && !this.#wouldLock(dialect)
  }

  /** Lets `tranca doctor` name the error. */
  reportFailure({ id: database }: CheckedTable, error: unknown): void {
    if (this.#clock.now() < this.#failedMs + FAILURE_MS) return
    this.#failedMs = this.#clock.now()
    // A framework puts the statement before the driver's message.
    const message = messageOf((error as Error)?.cause ?? error)
      .split(' - ')
      .at(-1)!
    this.#tell({
      database,
      failure: cut(
        message
          .replace(/\/\/\S*@/g, '//')
          .replace(/\s+/g, ' ')
          .trim(),
      ),
    })
  }

  /** Lets other clients return these reservations after a failover, if this process has ended by then. */
  reportUncommitted({ id: database, dialect }: CheckedTable, ids: readonly number[]): void {
    if (isFile(dialect)) return
    for (let at = 0; at < ids.length; at += limits.numbersPerRequestMax)
      this.#tell({ database, uncommitted: ids.slice(at, at + limits.numbersPerRequestMax) })
  }

  /** The cluster is safe without these reports, and the application has already heard of the error. */
  #tell(fields: Omit<Request, 'op'>): void {
    if (this.#takesDetails) this.#ask(fields).catch(() => undefined)
  }

  async #sendCommitted(database: number): Promise<void> {
    const all = committedNumbers.of(database)
    for (let at = 0; at < all.length; at += limits.committedMax)
      await this.#ask({ database, committed: all.slice(at, at + limits.committedMax) })
  }

  async #ask(fields: Omit<Request, 'op'>): Promise<ResultOf<'sequence.checkTable'>> {
    const request = { op: 'sequence.checkTable', ...fields } as const
    return this.#caller.within(this.#caller.call(request, ANSWER), request.op, ANSWER)
  }

  /**
   * @param connection is in no transaction
   * @param cause `turn`: only the cluster's `checkDue` asks for it, so the check of another client does as well
   * @throws what the database or the cluster says: nothing was checked then
   */
  async run(
    table: CheckedTable,
    connection: Connection,
    cause?: Request['start'] | 'turn',
  ): Promise<CheckResult> {
    const start = cause === 'turn' ? undefined : cause
    const { id: database, dialect } = table
    const caller = this.#caller
    if (this.#isFinal(dialect)) return 'checked'
    if (this.#isOffered === undefined) {
      const { namespace } = caller
      await this.note(
        table,
        await caller.call({ op: 'sequence.inDoubt', namespace, database, limit: 1 }, ANSWER),
      )
    }
    if (!this.#isOffered) return 'notOffered'
    if (start !== undefined && this.#wouldLock(dialect)) return 'notOffered'
    const readsOnly = this.#takesDetails && isFile(dialect)
    const { address, catalog } = await mustBeWritable(connection, dialect)
    const details = this.#takesDetails && { address: cut(address), catalog: cut(catalog), readsOnly }
    const ask = (report: Pick<Request, 'task' | 'counts' | 'timeline' | 'ifDue'>) =>
      this.#ask({ database, ...(start && { start }), ...details, ...report })
    const ifDue = cause === 'turn' && this.#takesDetails
    let answer = await ask(ifDue ? { ifDue } : {})
    if (ifDue && answer.task === undefined && answer.verdict === undefined) return 'notOffered'
    for (let inserted = ''; answer.task !== undefined; ) {
      const { task } = answer
      if (task.waitMs > 0) await new Promise<void>((resolve) => this.#clock.setTimer(resolve, task.waitMs))
      const row = { counter: task.counter, value: task.mark, reservation: 0, reservedMs: 0 }
      if (task.mark !== inserted && !readsOnly) await connection.run(dialect.tombstone, row)
      inserted = task.mark
      const counts = await countSpans(connection, dialect, readsOnly ? { ...task, ...ID_ROW } : task)
      answer = await ask({ task, counts, timeline: await this.#timelineOf(connection, dialect) })
    }
    const { verdict, prune } = answer
    if (verdict === 'copy') return verdict
    if (verdict !== 'checked') throw mistake('unreadRow')
    this.#hasPassed = true
    if (prune !== undefined)
      await connection.run(dialect.deleteMarks, { marks: prune.counter, mark: prune.mark })
    return verdict
  }

  /** A server that cannot be named fails the check, because it may be another one. */
  async #timelineOf(connection: Connection, { timeline, started }: Dialect): Promise<string> {
    if (timeline === '') return '-'
    const read = async (sql: string) => (await select(connection, sql))[0]?.[0] ?? '-'
    try {
      if (!this.#hidesTimeline) return await read(timeline)
    } catch (error) {
      if (started === '') throw error
    }
    const name = await read(started)
    this.#hidesTimeline = true
    return name
  }

  /** A file does not go back while it is open. */
  #isFinal(dialect: Dialect): boolean {
    return isFile(dialect) && this.#hasPassed
  }

  /** Below feature level 7 each check writes a mark. So a file is checked only before a number in doubt returns. */
  #wouldLock(dialect: Dialect): boolean {
    return isFile(dialect) && !this.#takesDetails
  }
}

function cut(text: string): string {
  return text.slice(0, new TextEncoder().encodeInto(text, new Uint8Array(TEXT_BYTES_MAX)).read)
}

async function countSpans(connection: Connection, dialect: Dialect, task: Task): Promise<number[]> {
  const counts: number[] = []
  for (const { counter, from, to } of task.spans) {
    const values = { counter, value: from, last: to, marks: task.counter, mark: task.mark }
    const [row] = await select(connection, dialect.countSpan, values)
    if (row === undefined) break
    counts.push(Number(row[0]))
  }
  return counts
}
