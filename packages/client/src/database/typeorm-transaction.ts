import { AsyncLocalStorage } from 'node:async_hooks'
import { isRolledBack, violationOf } from './driver-errors.ts'
import { transactionEnded, transactionFailed, workEndedEarly } from './mistakes.ts'
import type { DrawnNumber } from './numbers.ts'
import { closeConnection } from './rollback.ts'
import type { Foreign } from './shape.ts'
import type { Query } from './sql.ts'

// Follows a transaction of TypeORM from its first draw to its end.
//
// TypeORM's subscribers hear neither of a release nor of a failed COMMIT, and cannot tell a COMMIT from the end of a savepoint
// before it is sent. So three public methods are wrapped, on the one runner that has drawn.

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
/** The turn in which a task runs. A subscriber's statement belongs to the turn of the statement that it has heard of. */
const turns = new AsyncLocalStorage<object>()

/** The runner must be in a transaction. */
export function transactionOf(runner: QueryRunner, warn: Warn): TypeOrmTransaction {
  if (!followed.has(runner)) followed.set(runner, follow(runner, warn))
  return followed.get(runner)!()
}

function follow(runner: QueryRunner, warn: Warn): () => TypeOrmTransaction {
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
    // TypeORM would put the open transaction into its pool, and any later user could commit it.
    if (last?.isOpen) {
      await last.query('ROLLBACK').catch(() => undefined)
      warn('Tranca has rolled back a transaction with numbers: its QueryRunner was released before its end')
    }
    await release(...args)
    await last?.returned
  }
  return () => {
    last ??= new TypeOrmTransaction(runner, query)
    return last
  }
}

/**
 * Its statements run in turn. So none comes between the verification and the COMMIT, and none waits in the driver when the
 * transaction fails: there it would commit alone, with a number that goes to another document.
 */
export class TypeOrmTransaction {
  /** After a failure: its numbers are free for the next try, or the wait for that is over. It never rejects. */
  returned: Promise<unknown> | undefined
  readonly #runner: QueryRunner
  readonly #send: QueryRunner['query']
  readonly #drawn: Drawn[] = []
  /** The draws to verify. MySQL cannot always tell an undone draw from a lost transaction, so those are left out. */
  readonly #kept: Drawn[] = []
  /** The length of `#kept` at each savepoint since the first draw. */
  readonly #savepoints = new Map<string, number>()
  /** The draws that are under way. A rollback cancels them, also one to a savepoint. */
  readonly #pending = new Set<object>()
  #drawing: object | undefined
  #lastDraw: Promise<unknown> = Promise.resolve()
  #turn: object | undefined
  #lastTurn: Promise<unknown> = Promise.resolve()
  #status: 'open' | 'committed' | 'failed' = 'open'
  #failure: unknown
  /** Of a failed statement. A violated key stays, because PostgreSQL also fails each statement after it. */
  #queryError: unknown

  constructor(runner: QueryRunner, send: QueryRunner['query']) {
    this.#runner = runner
    this.#send = send
  }

  get isOpen(): boolean {
    return this.#status === 'open'
  }

  /** Draws run in the order of their calls, so the entities of one `save` get their numbers in order. */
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
        this.#kept.push(drawn)
        return drawn
      } finally {
        this.#pending.delete(draw)
      }
    })
    this.#lastDraw = result.catch(() => undefined)
    return result
  }

  /** Runs a statement of TypeORM or of the application. */
  query(sql: string, ...rest: unknown[]): Promise<Foreign> {
    const send = () => this.#send(sql, ...rest)
    if (this.#hasTurn()) return send()
    if (/^ROLLBACK/i.test(sql)) this.#pending.clear()
    return this.#inTurn(async () => {
      if (this.#status === 'committed') return send()
      if (sql === 'ROLLBACK') return this.#rollBack(send)
      // The savepoint is undone already. After an error, TypeORM would never reach the end of the outer transaction.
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
    if (isRollback) this.#kept.splice(this.#savepoints.get(name) ?? 0)
    else this.#savepoints.set(name, this.#kept.length)
  }

  /** Runs the statements of draws, and those of `verify` in the turn of the COMMIT. */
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
      // Each number of a lost transaction must stay in doubt, so a failure does not end the loop.
      const errors: unknown[] = []
      for (const drawn of this.#kept) await drawn.verify().catch((error: unknown) => errors.push(error))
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

  /** The application gets the first error, and may never roll back by itself. */
  async #fail(error: unknown): Promise<void> {
    this.#failure = error
    await this.#rollBack(() => this.#send('ROLLBACK')).catch(() => undefined)
  }

  async #rollBack(send: () => Promise<unknown>): Promise<unknown> {
    this.#status = 'failed'
    try {
      return await send()
    } catch (error) {
      if (!this.#runner.isReleased) closeConnection(await this.#runner.connect())
      throw error
    } finally {
      const seen = { committed: false, error: this.#queryError ?? this.#failure }
      this.returned ??= Promise.all(this.#drawn.splice(0).map((drawn) => drawn.settle(seen)))
    }
  }
}
