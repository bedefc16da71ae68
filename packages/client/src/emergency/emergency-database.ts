import { Numbers, type NumbersPorts } from '../database/numbers.ts'
import { openTable } from '../database/open-table.ts'
import { mustBeWritable } from '../database/server.ts'
import { Source } from '../database/source.ts'
import type { Connection, Query } from '../database/sql.ts'
import { NumberTable, randomId } from '../database/table.ts'
import { TableCheck } from '../database/table-check.ts'
import type { Transaction } from '../database/transaction.ts'
import { RefusedError, TrancaError } from '../errors.ts'
import type { Session } from '../session/session.ts'
import { prepareSequence, settleDatabase, unbindSequence } from './database-numbers.ts'
import { createTables } from './database-tables.ts'

export interface EmergencyDatabaseOptions {
  /** The connection pool of the application's database. It may be of any kind that `session.numbers` accepts. */
  readonly pool?: object
  /** An alternative to `pool`: a function that runs one statement outside any transaction, and commits it. */
  readonly query?: Query
  /**
   * The names of the gapless sequences that keep issuing numbers in an emergency. The cluster binds them to this
   * database: it then refuses every draw from them that is not in a transaction of this database.
   */
  readonly sequences: readonly string[]
}

/** The interval at which the cluster's last numbers are copied into the application's database. */
const REFRESH_MS = 60_000
/**
 * The longest time that the application's requests wait for the library's own maintenance of the emergency tables.
 * After that time, the maintenance continues in the background.
 */
const WAIT_MS = 5_000

/**
 * Keeps the application's database ready to issue numbers while the cluster is unreachable (an emergency). Afterwards,
 * reports those numbers to the cluster.
 */
export class EmergencyDatabase {
  readonly source: Source
  readonly #ports: Omit<NumbersPorts, 'caller'>
  readonly #onError: (error: unknown) => void
  /**
   * For each sequence name, the time at which its counters are next copied from the cluster into the database. The time
   * is undefined until this process has made the first copy.
   */
  readonly #dueMs: Map<string, number | undefined>
  readonly #numbers = new WeakMap<Session, Numbers>()
  #table: NumberTable | undefined
  #maintenance: { readonly session: Session; readonly done: Promise<void> } | undefined

  /**
   * @throws TrancaError `invalid` if the options have no usable `pool` or `query`, or if `sequences` is not a list of
   *   names
   */
  constructor(
    options: EmergencyDatabaseOptions,
    ports: Omit<NumbersPorts, 'caller'>,
    onError: (error: unknown) => void,
  ) {
    const { pool, query, sequences } = options
    this.source = new Source(pool ?? { query }, `emergency.database.${pool === undefined ? 'query' : 'pool'}`)
    if (!Array.isArray(sequences) || sequences.some((name) => typeof name !== 'string')) {
      throw new TrancaError(
        'invalid',
        `emergency.database.sequences: ${typeof sequences}: expected a list of names`,
      )
    }
    this.#ports = ports
    this.#onError = onError
    this.#dueMs = new Map(sequences.map((name) => [name, undefined]))
  }

  /**
   * Opens the table `tranca_numbers`, creates the tables of emergency mode, and caches the result. Each caller uses the
   * connection that it already has, so that no caller waits for a second connection from the pool.
   */
  async open(connection: Connection, caller?: Session): Promise<NumberTable> {
    if (this.#table !== undefined) return this.#table
    const { clock, random } = this.#ports
    const table = await (caller === undefined
      ? NumberTable.open(connection, random)
      : openTable(connection, { check: new TableCheck({ caller, clock }), random, onError: this.#onError }))
    await createTables(connection)
    this.#table ??= table
    return this.#table
  }

  numbersOf(session: Session, table: NumberTable): Numbers {
    const numbers =
      this.#numbers.get(session) ??
      new Numbers({ ...this.#ports, caller: session }, table, this.source, this.#onError)
    this.#numbers.set(session, numbers)
    return numbers
  }

  newId(): number {
    return randomId(this.#ports.random)
  }

  /**
   * Reports the emergency numbers to the cluster and refreshes the database's copy of the counters, but waits at most
   * `WAIT_MS` for that. A slow or unreachable database must not delay licenses and locks, and the unique key of
   * `tranca_numbers` prevents duplicate numbers in any case.
   */
  async takeOver(session: Session): Promise<void> {
    await this.#waitBriefly(session, this.maintain(session))
  }

  maintain(session: Session): Promise<void> {
    if (this.#maintenance?.session === session) return this.#maintenance.done
    const done = this.#maintain(session).finally(() => {
      if (this.#maintenance?.done === done) this.#maintenance = undefined
    })
    this.#maintenance = { session, done }
    return done
  }

  /**
   * Binds a sequence to the application's database for emergency mode, once the given transaction has ended. Does
   * nothing if the option `sequences` does not list the sequence, or if this process has already bound it. A sequence
   * can be bound only when it exists, and this transaction may have just created it by drawing its first number.
   */
  afterDraw(session: Session, transaction: Transaction, name: string): void {
    const { table } = transaction
    transaction.afterEnd(async (end) => end.connection && this.#bind(session, table, end.connection, name))
  }

  async #bind(session: Session, table: NumberTable, connection: Connection, name: string): Promise<void> {
    if (!this.#dueMs.has(name) || this.#dueMs.get(name) !== undefined) return
    // True while the statements that prepare the sequence for emergency mode may use the application's connection. The
    // application gets its connection back after a limited wait, so later statements must use the pool instead.
    let isLent = true
    const lent: Connection = {
      run: (sql, values) => (isLent ? connection : this.source.statements).run(sql, values),
    }
    await this.#waitBriefly(
      session,
      table.guard(lent).then(() => this.#prepare(session, table, lent, name)),
    )
    isLent = false
  }

  async unbind(session: Session, name: string): Promise<void> {
    this.#dueMs.delete(name)
    await this.#openCheckedTable(session)
    await unbindSequence(session, this.source.statements, name)
  }

  async #maintain(session: Session): Promise<void> {
    const { statements } = this.source
    const table = await this.#openCheckedTable(session)
    const { firstRound } = this.numbersOf(session, table)
    await settleDatabase(session, table, statements, this.#onError)
    for (const [name, dueMs] of this.#dueMs) {
      if (dueMs === undefined || this.#ports.clock.now() >= dueMs)
        await this.#prepare(session, table, statements, name)
    }
    await firstRound
  }

  #openCheckedTable(session: Session): Promise<NumberTable> {
    return this.source.background(async (lease) => {
      const table = await this.open(lease, session)
      await table.guard(lease)
      await mustBeWritable(lease, table.dialect)
      return table
    })
  }

  async #prepare(session: Session, table: NumberTable, connection: Connection, name: string): Promise<void> {
    try {
      if (!(await prepareSequence(session, connection, { name, database: table.id }))) return
    } catch (error) {
      if (!(error instanceof RefusedError)) throw error
      this.#onError(error)
    }
    if (this.#dueMs.has(name)) this.#dueMs.set(name, this.#ports.clock.now() + REFRESH_MS)
  }

  async #waitBriefly(session: Session, work: Promise<void>): Promise<void> {
    await session.within(work, 'emergency.database', { deadlineMs: WAIT_MS }).catch(this.#onError)
  }
}
