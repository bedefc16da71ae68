import { AsyncLocalStorage } from 'node:async_hooks'
import { TrancaError } from '../errors.ts'
import { type Dialect, sessionSqlOf } from './dialects.ts'
import { callbackDriver, type Driver, driverOf, type Lease } from './drivers.ts'
import { nestedTransaction, notInTransaction, poolAsConnection } from './mistakes.ts'
import { type Connection, connectionOf, type Query, selectNumber } from './sql.ts'

/**
 * The sleep times, in seconds, for the test that detects whether a query callback uses a pool. A pool may need some
 * time to open a second connection, so a longer sleep is tried if a shorter one gives no clear result.
 */
const PAUSES_S = ['0.02', '0.2', '1']
const PROOFS_MAX = 100

/**
 * The database pools from which the current async task holds a connection for a transaction. It is used to detect
 * nested transactions.
 */
let heldPools: AsyncLocalStorage<readonly { pool: unknown }[]> | undefined

/** Provides connections to the application's database, from a driver's pool or from a query callback. */
export class Source {
  readonly #pool: unknown
  readonly #driver: Driver
  /**
   * The cached results of the test that a query callback uses a single connection. The key is the callback's source
   * text, because a program creates a new function object for each transaction.
   */
  readonly #singleConnectionChecks = new Map<string, Promise<void>>()
  /**
   * The transaction objects of the driver that are functions. They are recorded so that they are not mistaken for query
   * callbacks.
   */
  readonly #handles = new WeakSet<object>()
  #background: Promise<unknown> = Promise.resolve()

  /**
   * @param given the pool of a database driver, or an object whose `query` function commits each statement
   * @throws TrancaError `invalid` if `given` is neither of these
   */
  constructor(given: unknown, field: string) {
    const { query, connect, execute, transaction, $queryRaw } = (given ?? {}) as Record<string, unknown>
    const isCallback =
      typeof given !== 'function' &&
      [connect, execute, transaction, $queryRaw].every((one) => one === undefined)
    if (isCallback && typeof query !== 'function') {
      throw new TrancaError(
        'invalid',
        `${field}: ${typeof query}: expected a pool, or a function that runs one SQL statement`,
      )
    }
    this.#pool = isCallback ? query : given
    this.#driver = isCallback ? callbackDriver(query as Query) : driverOf(given, field)
  }

  /**
   * Runs background work of the library on a connection from the pool, after all earlier background work has finished.
   * So the background work uses at most one connection at a time.
   */
  background<T>(work: (lease: Lease) => Promise<T>): Promise<T> {
    const result = this.#background.then(() => this.#leased(work))
    this.#background = result.catch(() => undefined)
    return result
  }

  /**
   * A `Connection` that runs each statement as a separate piece of background work, which borrows a connection from the
   * pool only for that statement.
   */
  readonly statements: Connection = {
    run: (sql, values) => this.background((lease) => lease.run(sql, values)),
  }

  /**
   * Borrows a connection from the pool for a transaction of the application, and releases it when `work` has finished.
   */
  async hold<T>(work: (lease: Lease) => Promise<T>): Promise<T> {
    heldPools ??= new AsyncLocalStorage()
    const outer = (heldPools.getStore() ?? []).filter(({ pool }) => pool !== undefined)
    // Refuse a transaction inside another transaction on the same pool. If the pool is full, the inner transaction
    // would wait forever for the outer one's connection.
    if (outer.some(({ pool }) => pool === this.#pool)) throw nestedTransaction()
    const held = { pool: this.#pool }
    try {
      return await heldPools.run([...outer, held], () => this.#leased(work))
    } finally {
      held.pool = undefined
    }
  }

  /**
   * Wraps the application's connection in the library's `Connection` interface.
   *
   * @param handle a query callback, or the driver's object for a connection or a transaction
   */
  connectionOf(handle: unknown): Connection {
    if (handle === this.#pool) {
      const expected = "one that runs on the transaction's own connection"
      throw new TrancaError('invalid', `query: it is the one that session.numbers got: expected ${expected}`)
    }
    return this.#isCallback(handle) ? connectionOf(handle) : this.#driver.connectionOf(handle)
  }

  /**
   * Returns true if `handle` is a query callback. Some transaction objects are functions too, and are excluded: that of
   * Knex has `client`, and that of postgres.js has `unsafe`.
   */
  #isCallback(handle: unknown): handle is Query {
    return (
      typeof handle === 'function' && !('client' in handle || 'unsafe' in handle || this.#handles.has(handle))
    )
  }

  get hasOneConnection(): boolean {
    return this.#driver.size === 1
  }

  /** True if the driver reports that all connections of the database pool are in use. */
  get isFull(): boolean {
    return this.#driver.isFull?.() === true
  }

  /** True if the driver reports that a caller is waiting for a connection of the database pool. */
  get hasWaiters(): boolean {
    return this.#driver.hasWaiters?.() === true
  }

  /**
   * Returns the `Connection` for a draw in a transaction that the application has begun. It includes the methods that
   * observe the connection's state, where the driver supports them.
   */
  connectionOfDraw(handle: unknown): Connection {
    if (handle === this.#pool) throw notInTransaction()
    const connection = this.connectionOf(handle)
    if (!this.#isCallback(handle)) return { ...connection, ...this.#driver.watch?.(handle) }
    // Watch the whole pool, to learn later whether the application still holds the connection of this draw. A query
    // callback does not reveal its connection. But if the pool is full and no connection has been released since the
    // draw, the application must still hold it.
    const hasKeptAll = this.#driver.watchPool?.()
    return { ...connection, isFree: () => this.isFull && hasKeptAll?.() === true }
  }

  /**
   * Checks that a query callback runs all statements on a single connection, and rejects if it uses a pool. The check
   * comes before the BEGIN, which would otherwise leave a transaction open on one of the pool's connections.
   */
  proveSingle(query: Query, dialect: Dialect): Promise<void> {
    const text = String(query)
    let proof = this.#singleConnectionChecks.get(text)
    if (proof === undefined) {
      if (this.#singleConnectionChecks.size >= PROOFS_MAX) this.#singleConnectionChecks.clear()
      proof = proveSingle(connectionOf(query), dialect)
      this.#singleConnectionChecks.set(text, proof)
      proof.catch(() => this.#singleConnectionChecks.delete(text))
    }
    return proof
  }

  async #leased<T>(work: (lease: Lease) => Promise<T>): Promise<T> {
    const lease = await this.#driver.lease()
    let released: Promise<unknown> | undefined
    const release = (isBroken: boolean) => {
      // Release the connection only once, and ignore an error of the release, because it must not change the result of
      // `work`.
      released ??= (async () => lease.release(isBroken))().catch(() => undefined)
      return released
    }
    const leased = { ...lease, release }
    if (lease.transaction !== undefined) {
      leased.transaction = (inside, options) =>
        lease.transaction!((handle) => {
          if (typeof handle === 'function') this.#handles.add(handle)
          return inside(handle)
        }, options)
    }
    try {
      return await work(leased)
    } finally {
      await release(false)
    }
  }
}

/**
 * Throws if the statements of `connection` really run on a pool. The test sends a slow query and then a fast one; a
 * single connection responds in order. Different connection ids alone prove nothing, because the id of one connection
 * changes behind PgBouncer.
 */
async function proveSingle(connection: Connection, dialect: Dialect): Promise<void> {
  const sql = sessionSqlOf(dialect)?.connectionAfter
  if (sql === undefined) return
  for (const pause of PAUSES_S) {
    const answers: { readonly value: string; readonly id: number }[] = []
    const ask = async (value: string) => {
      const id = await selectNumber(connection, sql, { value })
      answers.push({ value, id })
    }
    // Send a slow and a fast query at the same time, and tolerate errors. A single connection may refuse a second
    // statement while it is busy.
    await Promise.allSettled([ask(pause), ask('0')])
    const [first, second] = answers
    if (first === undefined || second === undefined || first.id === second.id) return
    if (first.value !== pause) throw poolAsConnection()
  }
}
