import type { Clock } from '../clock.ts'
import type { Numbers } from '../database/numbers.ts'
import type { Query } from '../database/table.ts'
import { RefusedError, TrancaError } from '../errors.ts'
import type { Session } from '../session.ts'
import { prepareSequence, settleDatabase, unbindSequence } from './database-numbers.ts'
import { createTables } from './database-tables.ts'

export interface EmergencyDatabaseOptions {
  /** Runs a statement on a connection that is in no transaction, and commits it: the `query` of a pool. */
  readonly query: Query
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
  readonly #query: Query
  readonly #clock: Clock
  readonly #onError: (error: unknown) => void
  /** When each sequence is copied next; undefined: this process has not done it yet. */
  readonly #dueMs: Map<string, number | undefined>
  readonly #numbers = new WeakMap<Session, Promise<Numbers>>()
  #hasTables = false

  /** @throws TrancaError `invalid` */
  constructor(options: EmergencyDatabaseOptions, clock: Clock, onError: (error: unknown) => void) {
    const { query, sequences } = options
    if (typeof query !== 'function') throw invalid('query', query, 'a function that runs one SQL statement')
    if (!Array.isArray(sequences) || sequences.some((name) => typeof name !== 'string')) {
      throw invalid('sequences', sequences, 'a list of names')
    }
    this.#query = query
    this.#clock = clock
    this.#onError = onError
    this.#dueMs = new Map(sequences.map((name) => [name, undefined]))
  }

  /** Before a transaction begins on the connection of `query`. */
  async open(query: Query): Promise<void> {
    if (typeof query !== 'function' || query === this.#query) {
      const expected =
        "a function that runs on the transaction's own connection, and not that of emergency.database"
      throw new TrancaError('invalid', `query: ${typeof query}: expected ${expected}`)
    }
    await this.#createTables(query)
  }

  numbersOf(session: Session): Promise<Numbers> {
    const opened =
      this.#numbers.get(session) ?? session.numbers({ query: this.#query, onError: this.#onError })
    this.#numbers.set(session, opened)
    opened.catch(() => this.#numbers.delete(session))
    return opened
  }

  /** The table keeps numbers safe in any case. So a database that is slow or away does not hold up licenses and locks. */
  async takeOver(session: Session): Promise<void> {
    await this.#briefly(session, this.maintain(session))
  }

  async maintain(session: Session): Promise<void> {
    await this.numbersOf(session)
    await this.#createTables(this.#query)
    await settleDatabase(session, this.#query, this.#onError)
    for (const [name, dueMs] of this.#dueMs) {
      if (dueMs === undefined || this.#clock.now() >= dueMs) await this.#prepare(session, this.#query, name)
    }
  }

  /** A transaction on the connection of `query` has ended. Its draw may have defined the sequence. */
  async afterDraw(session: Session, query: Query, name: string): Promise<void> {
    if (!this.#dueMs.has(name) || this.#dueMs.get(name) !== undefined) return
    // The caller gets its connection back after the wait, so nothing may run on it later.
    let isLent = true
    await this.#briefly(
      session,
      this.#prepare(session, (sql) => (isLent ? query : this.#query)(sql), name),
    )
    isLent = false
  }

  async unbind(session: Session, name: string): Promise<void> {
    this.#dueMs.delete(name)
    await this.#createTables(this.#query)
    await unbindSequence(session, this.#query, name)
  }

  async #prepare(session: Session, query: Query, name: string): Promise<void> {
    const { database } = await this.numbersOf(session)
    try {
      if (!(await prepareSequence(session, query, { name, database }))) return
    } catch (error) {
      if (!(error instanceof RefusedError)) throw error
      this.#onError(error)
    }
    if (this.#dueMs.has(name)) this.#dueMs.set(name, this.#clock.now() + REFRESH_MS)
  }

  async #createTables(query: Query): Promise<void> {
    if (!this.#hasTables) await createTables(query)
    this.#hasTables = true
  }

  async #briefly(session: Session, work: Promise<void>): Promise<void> {
    await session.within(work, 'emergency.database', { deadlineMs: WAIT_MS }).catch(this.#onError)
  }
}

function invalid(field: string, value: unknown, expected: string): TrancaError {
  return new TrancaError('invalid', `emergency.database.${field}: ${typeof value}: expected ${expected}`)
}
