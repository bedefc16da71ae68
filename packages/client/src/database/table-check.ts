import { limits } from '@tranca/protocol'
import type { RequestOf, ResultOf } from '../operations.ts'
import type { Clock } from '../runtime/clock.ts'
import type { Caller } from '../session/caller.ts'
import { committedNumbers } from './committed-numbers.ts'
import { type Dialect, isSqlite } from './dialects.ts'
import { mistake } from './mistakes.ts'
import { mustBeWritable } from './server.ts'
import { type Connection, messageOf, select } from './sql.ts'
import { tuning } from './tuning.ts'

/** The timeout for each response of the cluster during a check of the table for lost rows. */
const ANSWER = { deadlineMs: 2_000 }
/**
 * The key of the row in `tranca_numbers` that holds the database id. When a client checks that table for lost rows, its
 * counting queries must find a marker row that the client has just inserted. On SQLite, no marker is inserted, because
 * a write would make the application's transactions fail. There the queries look for the row of the database id instead.
 */
const ID_ROW = { counter: '#database', mark: '#' }

type Request = RequestOf<'sequence.checkTable'>
type Task = NonNullable<ResultOf<'sequence.checkTable'>['task']>

/** The database id and the SQL dialect of the `tranca_numbers` table that is checked for lost rows. */
export interface CheckedTable {
  readonly id: number
  readonly dialect: Dialect
}

/**
 * The result of a table check. `copy` means that the table belongs to a copy of the database. `notOffered` means that
 * no check ran, because another client has already taken this periodic check.
 */
export type CheckResult = 'checked' | 'copy' | 'notOffered'

/**
 * Checks the table `tranca_numbers` for lost rows, by letting the cluster compare it with the cluster's record of
 * confirmed numbers. The cluster specifies which rows to count, and only the cluster decides the result.
 */
export class TableCheck {
  readonly #caller: Caller
  readonly #clock: Clock
  /** True once the cluster has answered `sequence.inDoubt`, which tells the client about a restore. */
  #hasNoted = false
  #hasPassed = false
  #hidesTimeline = false
  #failedMs = Number.NEGATIVE_INFINITY
  /**
   * The time of the cluster's last restore for which this client has already reported its largest committed numbers.
   */
  #restoredMs: number | undefined

  constructor({ caller, clock }: { readonly caller: Caller; readonly clock: Clock }) {
    this.#caller = caller
    this.#clock = clock
  }

  /**
   * Processes the cluster's response to `sequence.inDoubt`, and returns true if this client should now check the table
   * for lost rows. If the response shows a new restore of the cluster, first reports the largest committed numbers.
   */
  async note({ id, dialect }: CheckedTable, page: ResultOf<'sequence.inDoubt'>): Promise<boolean> {
    const { checkDue, restoredMs } = page
    this.#hasNoted = true
    if (restoredMs !== undefined && restoredMs !== this.#restoredMs) await this.#sendCommitted(id)
    this.#restoredMs = restoredMs
    return checkDue === true && !this.#isCheckedSqlite(dialect)
  }

  /** Reports the error of a failed table check to the cluster, so that `tranca doctor` can show it. */
  reportFailure({ id: database }: CheckedTable, error: unknown): void {
    if (this.#clock.now() < this.#failedMs + tuning.failureReportMs) return
    this.#failedMs = this.#clock.now()
    // Keep only the last part of the error message, because a framework puts the SQL statement before the driver's
    // message.
    const message = messageOf((error as Error)?.cause ?? error)
      .split(' - ')
      .at(-1)!
    this.#sendOptionalReport({
      database,
      failure: cut(
        message
          .replace(/\/\/\S*@/g, '//')
          .replace(/\s+/g, ' ')
          .trim(),
      ),
    })
  }

  /**
   * Reports to the cluster that these reservations were not committed. Other clients can then return the numbers even
   * after a database failover, if this process has ended by then.
   */
  reportUncommitted({ id: database, dialect }: CheckedTable, ids: readonly number[]): void {
    if (isSqlite(dialect)) return
    for (let at = 0; at < ids.length; at += limits.numbersPerRequestMax)
      this.#sendOptionalReport({ database, uncommitted: ids.slice(at, at + limits.numbersPerRequestMax) })
  }

  /**
   * Sends an optional report to the cluster, and ignores a failure. The cluster is safe without these reports, and the
   * application has already been notified of the underlying error.
   */
  #sendOptionalReport(fields: Omit<Request, 'op'>): void {
    this.#ask(fields).catch(() => undefined)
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
   * Checks the table for lost rows: inserts a marker row, counts the rows that the cluster asks for, and returns the
   * cluster's decision.
   *
   * @param connection a connection that is in no transaction
   * @param cause `turn` if the only reason for the check is the cluster's `checkDue`, so that a check by another client
   *   is enough
   * @throws the error of the database or the cluster; the table was not checked in that case
   */
  async run(
    table: CheckedTable,
    connection: Connection,
    cause?: Request['start'] | 'turn',
  ): Promise<CheckResult> {
    const start = cause === 'turn' ? undefined : cause
    const { id: database, dialect } = table
    const caller = this.#caller
    if (this.#isCheckedSqlite(dialect)) return 'checked'
    if (!this.#hasNoted) {
      const { namespace } = caller
      await this.note(
        table,
        await caller.call({ op: 'sequence.inDoubt', namespace, database, limit: 1 }, ANSWER),
      )
    }
    const readsOnly = isSqlite(dialect)
    const { address, catalog } = await mustBeWritable(connection, dialect)
    const details = { address: cut(address), catalog: cut(catalog), readsOnly }
    const ask = (report: Pick<Request, 'task' | 'counts' | 'timeline' | 'ifDue'>) =>
      this.#ask({ database, ...(start && { start }), ...details, ...report })
    const ifDue = cause === 'turn'
    let answer = await ask(ifDue ? { ifDue } : {})
    if (ifDue && answer.task === undefined && answer.verdict === undefined) return 'notOffered'
    for (let inserted = ''; answer.task !== undefined;) {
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

  /**
   * Returns a string that changes when another database server takes over. If the queries for that string fail, the
   * error makes the table check fail, because the server may have changed.
   */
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

  /**
   * Returns true if the database is an SQLite file that has already passed a table check. It needs no further check,
   * because a file cannot be reset to older data while it is open.
   */
  #isCheckedSqlite(dialect: Dialect): boolean {
    return isSqlite(dialect) && this.#hasPassed
  }
}

function cut(text: string): string {
  return text.slice(0, new TextEncoder().encodeInto(text, new Uint8Array(tuning.failureTextBytesMax)).read)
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
