import { AsyncLocalStorage } from 'node:async_hooks'
import { SHOW_WARNINGS } from './dialects.ts'
import { isRolledBack, violationOf } from './driver-errors.ts'
import { wasIncomplete } from './incomplete-rollback.ts'
import { transactionEnded, transactionFailed, workEndedEarly } from './mistakes.ts'
import type { DrawnNumber } from './numbers.ts'
import { closeConnection } from './rollback.ts'
import type { Foreign } from './shape.ts'
import { connectionOf, type Query } from './sql.ts'

// This file tracks a TypeORM transaction from its first draw of a number to its end.
//
// It wraps `query`, `startTransaction` and `release` of the `QueryRunner` that has drawn the number. TypeORM's event
// subscribers would not be enough: they are not notified of a release or of a failed COMMIT, and cannot tell in advance
// whether a commit ends the transaction or only a savepoint.

interface QueryRunner {
  readonly isTransactionActive: boolean
  readonly isReleased: boolean
  connect(): Promise<unknown>
  query(sql: string, ...rest: unknown[]): Promise<Foreign>
  startTransaction(...options: unknown[]): Promise<void>
  release(...rest: unknown[]): Promise<void>
}

type Drawn = Pick<DrawnNumber, 'verify' | 'settle' | 'settleLater'>
type Warn = (message: string) => void

const followed = new WeakMap<QueryRunner, () => TypeOrmTransaction>()
/**
 * Identifies the turn (the slot in a transaction's queue of statements) in which the current async task runs. A
 * statement that a TypeORM subscriber sends runs in the turn of the statement that triggered the subscriber, and does
 * not queue behind it.
 */
const turns = new AsyncLocalStorage<object>()

/**
 * Returns the object that tracks the current transaction of a TypeORM `QueryRunner`, and creates it on first use. The
 * runner must be in a transaction.
 */
export function transactionOf(runner: QueryRunner, isMysql: boolean, warn: Warn): TypeOrmTransaction {
  if (!followed.has(runner)) followed.set(runner, follow(runner, isMysql, warn))
  return followed.get(runner)!()
}

function follow(runner: QueryRunner, isMysql: boolean, warn: Warn): () => TypeOrmTransaction {
  const query = runner.query.bind(runner)
  const startTransaction = runner.startTransaction.bind(runner)
  const release = runner.release.bind(runner)
  let last: TypeOrmTransaction | undefined
  runner.query = (...args) => (last && runner.isTransactionActive ? last.query(...args) : query(...args))
  runner.startTransaction = (...args) => {
    if (!runner.isTransactionActive) last = undefined
    return startTransaction(...args)
  }
  runner.release = async (...args) => {
    // Roll back if the `QueryRunner` is released while its transaction is open. TypeORM would return the connection to
    // the pool as it is, and any later user could commit the transaction.
    if (last?.isOpen) {
      await last.query('ROLLBACK').catch(() => undefined)
      warn('Tranca has rolled back a transaction with numbers: its QueryRunner was released before its end')
    }
    await release(...args)
    await last?.returned
  }
  return () => {
    last ??= new TypeOrmTransaction(runner, query, isMysql)
    return last
  }
}

/**
 * Tracks one TypeORM transaction that has drawn numbers, and runs its statements one at a time, for two reasons. No
 * statement may run between the verification of the numbers and the COMMIT. And no statement may wait in the driver
 * when the transaction fails, because it would commit by itself, with a number that is then given to another document.
 */
export class TypeOrmTransaction {
  /**
   * Set after the transaction has failed. Resolves when the drawn numbers are free for the next attempt, or when the
   * wait for that has timed out. Never rejects.
   */
  returned: Promise<unknown> | undefined
  readonly #runner: QueryRunner
  readonly #send: QueryRunner['query']
  /** True for MariaDB too. */
  readonly #isMysql: boolean
  readonly #drawn: Drawn[] = []
  /**
   * The draws to verify before the COMMIT. Draws that a rollback to a savepoint has undone are left out, because MySQL
   * cannot always distinguish an undone draw from a transaction that ended early.
   */
  readonly #drawsToVerify: Drawn[] = []
  /**
   * For each savepoint that was set since the first draw, by name, how many draws `#drawsToVerify` held at that moment. A
   * rollback to the savepoint cuts the list to that length.
   */
  readonly #savepoints = new Map<string, number>()
  /**
   * The draws of numbers that have been requested and have not finished. Any rollback cancels them, including a
   * rollback to a savepoint.
   */
  readonly #pending = new Set<object>()
  #drawing: object | undefined
  #lastDraw: Promise<unknown> = Promise.resolve()
  #turn: object | undefined
  #lastTurn: Promise<unknown> = Promise.resolve()
  #status: 'open' | 'committed' | 'failed' = 'open'
  #failure: unknown
  /**
   * The error of the transaction's first failed statement, or of its latest unique key violation. Other errors do not
   * replace it, because PostgreSQL also fails every statement after the first failure.
   */
  #queryError: unknown

  constructor(runner: QueryRunner, send: QueryRunner['query'], isMysql: boolean) {
    this.#isMysql = isMysql
    this.#runner = runner
    this.#send = send
  }

  get isOpen(): boolean {
    return this.#status === 'open'
  }

  /**
   * Runs a draw in this transaction. Draws run in the order of their calls, so the entities of one TypeORM `save` get
   * their numbers in order.
   */
  draw<T extends Drawn>(draw: (query: Query) => Promise<T>): Promise<T> {
    this.#pending.add(draw)
    const result = this.#lastDraw.then(async () => {
      this.#drawing = draw
      try {
        this.#mustBeDrawing()
        const drawn = await draw(this.#ownQuery)
        if (this.isOpen) this.#drawn.push(drawn)
        else drawn.settleLater({ committed: false })
        this.#mustBeDrawing()
        this.#drawsToVerify.push(drawn)
        return drawn
      } finally {
        this.#pending.delete(draw)
      }
    })
    this.#lastDraw = result.catch(() => undefined)
    return result
  }

  /**
   * Runs a statement from TypeORM or from the application, after the transaction's earlier statements. Before a COMMIT,
   * verifies the drawn numbers.
   */
  query(sql: string, ...rest: unknown[]): Promise<Foreign> {
    const send = () => this.#send(sql, ...rest)
    if (this.#hasTurn()) return send()
    if (/^ROLLBACK/i.test(sql)) this.#pending.clear()
    return this.#inTurn(async () => {
      if (this.#status === 'committed') return send()
      if (sql === 'ROLLBACK') return this.#rollBack(send)
      // Skip a rollback to a savepoint if the whole transaction is already rolled back. If this statement threw an
      // error, TypeORM would never finish the outer transaction.
      if (!this.isOpen && sql.startsWith('ROLLBACK TO')) return undefined
      if (!this.isOpen) throw this.#refusal('query')
      if (sql === 'COMMIT') return this.#commit(send)
      const result = await send()
      this.#noteSavepoint(sql)
      return result
    })
  }

  #noteSavepoint(sql: string): void {
    const [, isRollback, name] = /^(ROLLBACK TO )?SAVEPOINT (\w+)$/.exec(sql) ?? []
    if (name === undefined) return
    if (isRollback) this.#drawsToVerify.splice(this.#savepoints.get(name) ?? 0)
    else this.#savepoints.set(name, this.#drawsToVerify.length)
  }

  /**
   * Runs the library's own statements in the TypeORM transaction. A draw's statement queues behind the earlier
   * statements. A statement of `verify` runs at once, because the COMMIT that triggered it is already at the head of
   * the queue.
   */
  readonly #ownQuery: Query = async (sql) => {
    const send = () => this.#send(sql, undefined, true)
    const sendForDraw = () => {
      this.#mustBeDrawing()
      return send()
    }
    const { records, affected } = await (this.#hasTurn() ? send() : this.#inTurn(sendForDraw))
    return { rows: records, rowCount: affected }
  }

  #mustBeDrawing(): void {
    if (!this.isOpen || !this.#pending.has(this.#drawing!)) throw this.#refusal('draw')
  }

  #refusal(what: string): Error {
    return this.#failure === undefined ? transactionEnded(what) : transactionFailed(this.#failure)
  }

  #hasTurn(): boolean {
    return this.#turn !== undefined && turns.getStore() === this.#turn
  }

  #inTurn<T>(statements: () => Promise<T>): Promise<T> {
    const run = async (): Promise<T> => {
      this.#turn = statements
      try {
        return await statements()
      } catch (error) {
        if (this.#queryError === undefined || violationOf(error) !== undefined) this.#queryError = error
        if (this.isOpen && isRolledBack(error)) await this.#fail(error)
        throw error
      } finally {
        this.#turn = undefined
      }
    }
    const result = this.#lastTurn.then(() => turns.run(statements, run))
    this.#lastTurn = result.catch(() => undefined)
    return result
  }

  async #commit(send: () => Promise<unknown>): Promise<unknown> {
    try {
      if (this.#pending.size > 0) throw workEndedEarly('draw')
      // Verify every draw even after one has failed, and collect the errors. If the transaction ended early, `verify`
      // must put each of its numbers in doubt.
      const errors: unknown[] = []
      for (const drawn of this.#drawsToVerify)
        await drawn.verify().catch((error: unknown) => errors.push(error))
      if (errors.length > 0) throw errors[0]
      const result = await send()
      this.#status = 'committed'
      for (const drawn of this.#drawn.splice(0)) drawn.settleLater({ committed: true })
      return result
    } catch (error) {
      await this.#fail(error)
      throw error
    }
  }

  /**
   * Records the error that made the transaction fail, and rolls back at once, because the application might never roll
   * back by itself. A failure of the ROLLBACK is ignored, so that the application gets the original error.
   */
  async #fail(error: unknown): Promise<void> {
    this.#failure = error
    await this.#rollBack(() => this.#send('ROLLBACK')).catch(() => undefined)
  }

  async #rollBack(send: () => Promise<unknown>): Promise<unknown> {
    this.#status = 'failed'
    try {
      const result = await send()
      await this.#checkRollback()
      return result
    } catch (error) {
      if (!this.#runner.isReleased) closeConnection(await this.#runner.connect())
      throw error
    } finally {
      const seen = { committed: false, error: this.#queryError ?? this.#failure }
      this.returned ??= Promise.all(this.#drawn.splice(0).map((drawn) => drawn.settle(seen)))
    }
  }

  /** Keeps the drawn numbers in doubt if the ROLLBACK that has just run was incomplete. Never rejects. */
  async #checkRollback(): Promise<void> {
    if (this.#drawn.length === 0 || !this.#isMysql) return
    if (!(await wasIncomplete(connectionOf(this.#ownQuery), { warnings: SHOW_WARNINGS }))) return
    // `verify` finds that the transaction of the draw has ended, and so puts the number in doubt.
    for (const drawn of this.#drawn) await drawn.verify().catch(() => undefined)
  }
}
