import { Numbers, type NumbersPorts } from '../database/numbers.ts'
import { openTable } from '../database/open-table.ts'
import { mustBeWritable } from '../database/server.ts'
import { Source } from '../database/source.ts'
import type { Connection, Query } from '../database/sql.ts'
import { NumberTable, randomId } from '../database/table.ts'
import { TableCheck } from '../database/table-check.ts'
import type { Transaction } from '../database/transaction.ts'
import { RefusedError, TrancaError } from '../errors.ts'
import type { Session } from '../session.ts'
import { prepareSequence, settleDatabase, unbindSequence } from './database-numbers.ts'
import { createTables } from './database-tables.ts'

export interface EmergencyDatabaseOptions {
  /** As for `session.numbers`. */
  readonly pool?: object
  /** In place of `pool`: runs a statement on a connection that is in no transaction, and commits it. */
  readonly query?: Query
  /**
   * The gapless sequences that go on in an emergency. The cluster binds them to this database: it refuses every program that
   * draws from them outside of a transaction of this database.
   */
  readonly sequences: readonly string[]
}

/** Time between two copies of the counters. */
const REFRESH_MS = 60_000
/** Requests wait this long for the work of the library in the database. The work goes on after that. */
const WAIT_MS = 5_000

/** Keeps the application's database ready for an emergency, and settles the numbers that were drawn from it. */
export class EmergencyDatabase {
  readonly source: Source
  readonly #ports: Omit<NumbersPorts, 'caller'>
  readonly #onError: (error: unknown) => void
  /** When each sequence is copied next; undefined: this process has not done it yet. */
  readonly #dueMs: Map<string, number | undefined>
  readonly #numbers = new WeakMap<Session, Numbers>()
  #table: NumberTable | undefined
  #maintenance: { readonly session: Session; readonly done: Promise<void> } | undefined

  /** @throws TrancaError `invalid` */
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

  /** Each caller opens the tables on the connection that it has, so that nobody waits for a second one. */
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

  /** The table keeps numbers safe in any case. So a database that is slow or away does not hold up licenses and locks. */
  async takeOver(session: Session): Promise<void> {
    await this.#briefly(session, this.maintain(session))
  }

  maintain(session: Session): Promise<void> {
    if (this.#maintenance?.session === session) return this.#maintenance.done
    const done = this.#maintain(session).finally(() => {
      if (this.#maintenance?.done === done) this.#maintenance = undefined
    })
    this.#maintenance = { session, done }
    return done
  }

  /** The draw may have defined the sequence, so it is bound when the transaction has ended. */
  afterDraw(session: Session, transaction: Transaction, name: string): void {
    const { table } = transaction
    transaction.afterEnd(async (end) => end.connection && this.#bind(session, table, end.connection, name))
  }

  async #bind(session: Session, table: NumberTable, connection: Connection, name: string): Promise<void> {
    if (!this.#dueMs.has(name) || this.#dueMs.get(name) !== undefined) return
    // The caller gets its connection back after the wait, so nothing may run on it later.
    let isLent = true
    const lent: Connection = {
      run: (sql, values) => (isLent ? connection : this.source.statements).run(sql, values),
    }
    await this.#briefly(
      session,
      table.guard(lent).then(() => this.#prepare(session, table, lent, name)),
    )
    isLent = false
  }

  async unbind(session: Session, name: string): Promise<void> {
    this.#dueMs.delete(name)
    await this.#guarded(session)
    await unbindSequence(session, this.source.statements, name)
  }

  async #maintain(session: Session): Promise<void> {
    const { statements } = this.source
    const table = await this.#guarded(session)
    const { firstRound } = this.numbersOf(session, table)
    await settleDatabase(session, table, statements, this.#onError)
    for (const [name, dueMs] of this.#dueMs) {
      if (dueMs === undefined || this.#ports.clock.now() >= dueMs)
        await this.#prepare(session, table, statements, name)
    }
    await firstRound
  }

  #guarded(session: Session): Promise<NumberTable> {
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

  async #briefly(session: Session, work: Promise<void>): Promise<void> {
    await session.within(work, 'emergency.database', { deadlineMs: WAIT_MS }).catch(this.#onError)
  }
}
