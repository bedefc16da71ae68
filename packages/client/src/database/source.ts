import { AsyncLocalStorage } from 'node:async_hooks'
import { TrancaError } from '../errors.ts'
import { type Dialect, sessionSqlOf } from './dialects.ts'
import { callbackDriver, type Driver, driverOf, type Lease } from './drivers.ts'
import { nestedTransaction, notInTransaction, poolAsConnection } from './mistakes.ts'
import { type Connection, connectionOf, type Query, selectNumber } from './sql.ts'

/** A pool may need some time for a second connection. A longer pause is tried only if a shorter one proves nothing. */
const PAUSES_S = ['0.02', '0.2', '1']
const PROOFS_MAX = 100

/** The pools of which the running task holds a connection. */
let holding: AsyncLocalStorage<readonly { pool: unknown }[]> | undefined

/** Where the connections to the application's database come from. */
export class Source {
  readonly #pool: unknown
  readonly #driver: Driver
  /** By the text of the callback: a program makes a new one for each transaction. */
  readonly #proofs = new Map<string, Promise<void>>()
  /** The handles from the driver's transactions that are functions, and so look like callbacks. */
  readonly #handles = new WeakSet<object>()
  #background: Promise<unknown> = Promise.resolve()

  /**
   * @param given the pool of a driver, or an object whose `query` commits each statement
   * @throws TrancaError `invalid`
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

  /** Runs work of the library on a connection, after all such work before it. So the library takes one connection at most. */
  background<T>(work: (lease: Lease) => Promise<T>): Promise<T> {
    const result = this.#background.then(() => this.#leased(work))
    this.#background = result.catch(() => undefined)
    return result
  }

  /** The same for each statement alone. */
  readonly statements: Connection = {
    run: (sql, values) => this.background((lease) => lease.run(sql, values)),
  }

  /** Takes a connection for a transaction of the application. */
  async hold<T>(work: (lease: Lease) => Promise<T>): Promise<T> {
    holding ??= new AsyncLocalStorage()
    const outer = (holding.getStore() ?? []).filter(({ pool }) => pool !== undefined)
    // With a full pool, the inner one would wait for the outer one.
    if (outer.some(({ pool }) => pool === this.#pool)) throw nestedTransaction()
    const held = { pool: this.#pool }
    try {
      return await holding.run([...outer, held], () => this.#leased(work))
    } finally {
      held.pool = undefined
    }
  }

  /** @param handle a callback, or the driver's object for a connection or a transaction */
  connectionOf(handle: unknown): Connection {
    if (handle === this.#pool) {
      const expected = "one that runs on the transaction's own connection"
      throw new TrancaError('invalid', `query: it is the one that session.numbers got: expected ${expected}`)
    }
    return this.#isCallback(handle) ? connectionOf(handle) : this.#driver.connectionOf(handle)
  }

  /** A transaction of Knex is a function with `client`, and one of postgres.js is a function with `unsafe`. */
  #isCallback(handle: unknown): handle is Query {
    return (
      typeof handle === 'function' && !('client' in handle || 'unsafe' in handle || this.#handles.has(handle))
    )
  }

  get hasOneConnection(): boolean {
    return this.#driver.size === 1
  }

  /** Whether all connections of the pool are known to be taken. */
  get isFull(): boolean {
    return this.#driver.isFull?.() === true
  }

  /** Whether somebody is known to wait for a connection of the pool. */
  get hasWaiters(): boolean {
    return this.#driver.hasWaiters?.() === true
  }

  /** The same for a draw in a transaction of the application. */
  connectionOfDraw(handle: unknown): Connection {
    if (handle === this.#pool) throw notInTransaction()
    const connection = this.connectionOf(handle)
    if (!this.#isCallback(handle)) return { ...connection, ...this.#driver.watch?.(handle) }
    // A callback hides its connection. While the full pool has got none back, the caller still has it.
    const hasKeptAll = this.#driver.watchPool?.()
    return { ...connection, isFree: () => this.isFull && hasKeptAll?.() === true }
  }

  /** Refuses the callback of a pool, before a BEGIN would stay behind on one of its connections. */
  proveSingle(query: Query, dialect: Dialect): Promise<void> {
    const text = String(query)
    let proof = this.#proofs.get(text)
    if (proof === undefined) {
      if (this.#proofs.size >= PROOFS_MAX) this.#proofs.clear()
      proof = proveSingle(connectionOf(query), dialect)
      this.#proofs.set(text, proof)
      proof.catch(() => this.#proofs.delete(text))
    }
    return proof
  }

  async #leased<T>(work: (lease: Lease) => Promise<T>): Promise<T> {
    const lease = await this.#driver.lease()
    let released: Promise<unknown> | undefined
    const release = (isBroken: boolean) => {
      // The result of the work stands, whatever becomes of its connection.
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

/** One connection answers in order. Behind PgBouncer its id changes, so other ids alone prove nothing. */
async function proveSingle(connection: Connection, dialect: Dialect): Promise<void> {
  const sql = sessionSqlOf(dialect)?.connectionAfter
  if (sql === undefined) return
  for (const pause of PAUSES_S) {
    const answers: { readonly value: string; readonly id: number }[] = []
    const ask = async (value: string) => {
      const id = await selectNumber(connection, sql, { value })
      answers.push({ value, id })
    }
    // A connection may refuse a second statement while it is busy.
    await Promise.allSettled([ask(pause), ask('0')])
    const [first, second] = answers
    if (first === undefined || second === undefined || first.id === second.id) return
    if (first.value !== pause) throw poolAsConnection()
  }
}
