import { TrancaError } from '../errors.ts'
import { OTHER_TRANSACTION } from './dialects.ts'
import type { Lease } from './drivers.ts'
import { guarded } from './guarded-connection.ts'
import {
  nestedTransaction,
  sharedConnection,
  transactionEnded,
  transactionFailed,
  transactionLost,
  workEndedEarly,
} from './mistakes.ts'
import type { Source } from './source.ts'
import { type Connection, messageOf, type Query, selectNumber } from './sql.ts'
import type { NumberRow, NumberTable, Written } from './table.ts'

/** How a transaction has ended. */
export interface End {
  /** Outside of the transaction; undefined if it has failed. */
  readonly connection: Connection | undefined
  readonly isCommitted: boolean
  /** No COMMIT has succeeded, and none can be on its way. */
  readonly isAborted: boolean
  /** Why it has failed. */
  readonly error?: unknown
  /** It ended before its time, so its documents may have been committed without their rows. */
  readonly isLost: boolean
  /** The form with a callback returns only after the cluster has confirmed its numbers. */
  readonly waitsForCluster: boolean
  /** The reservations whose rows are known to be committed. For the others, only the table knows it. */
  readonly committed: ReadonlySet<number>
  /** The transaction waits for this after its connection is back in the pool. It must not reject. */
  later(work: Promise<unknown>): void
}

/** PostgreSQL's `invalid_text_representation` and `in_failed_sql_transaction`. */
const [BAD_TEXT, FAILED_TRANSACTION] = ['22P02', '25P02']

/** The transactions of this process that have drawn, by database and id. */
const open = new Set<string>()

/** A transaction of the application that the library begins and ends. */
export class Transaction {
  readonly table: NumberTable
  readonly connection: Connection
  readonly #pooled: object | undefined
  readonly #handlers: ((end: End) => Promise<unknown>)[] = []
  readonly #outermost = new Set<number>()
  readonly #rows: NumberRow[] = []
  #committed: ReadonlySet<number> = new Set()
  #last: Promise<unknown> = Promise.resolve()
  #isOpen = true
  /** The first call that was refused because the work had ended. */
  #refused: string | undefined
  #hasSteps = false
  #id: string | undefined
  #key: string | undefined
  #lost: TrancaError | undefined

  /** @param pooled see {@link NumberTable.use} */
  constructor(table: NumberTable, connection: Connection, pooled: object | undefined) {
    this.#pooled = pooled
    this.table = table
    this.connection = connection
  }

  /** Whether the application's work still runs. If not, the call must fail, and no COMMIT is sent any more. */
  admits(what: string): boolean {
    if (!this.#isOpen) this.#refused ??= what
    return this.#isOpen
  }

  /** Runs statements of the library, after those of the steps before. `what` names the step in an error. */
  async step<T>(what: string, statements: () => Promise<T>): Promise<T> {
    if (!this.admits(what)) throw transactionEnded(what)
    this.#hasSteps = true
    const result = this.#last.then(statements)
    this.#last = result.catch(() => undefined)
    const value = await result
    // The work has ended meanwhile. A number that the caller got now would be issued again, or commit without its document.
    if (!this.admits(what)) throw transactionEnded(what)
    return value
  }

  /** Records a number as used. False: a document has it, or its reservation has a tombstone. */
  async use(row: NumberRow): Promise<boolean> {
    const used = await this.table.use(this.connection, row, this.#pooled).catch(this.#failUse)
    if (used === undefined) return false
    const { id, isOutermost } = used
    this.#drewIn(id)
    if (isOutermost) this.#outermost.add(row.reservation)
    this.#rows.push(row)
    return true
  }

  async useMany(rows: readonly NumberRow[]): Promise<Written> {
    const written = await this.table.useMany(this.connection, rows).catch(this.#failUse)
    if (written.id === undefined) return written
    this.#drewIn(written.id)
    // The last row stands for its block.
    this.#rows.push(written.rows.at(-1)!)
    return written
  }

  /** The handler runs after COMMIT or ROLLBACK, and must not reject. */
  afterEnd(handler: (end: End) => Promise<unknown>): void {
    this.#handlers.push(handler)
  }

  /**
   * Runs the application's work, and fails unless a COMMIT now would commit the transaction of its draws. No step runs after
   * that, where its statements would commit alone, even if the work did not wait for it.
   *
   * @param commits false: a framework sends the COMMIT
   */
  async run<T>(work: () => Promise<T>, commits: boolean): Promise<T> {
    const { mark } = this.table.dialect
    let result: T
    try {
      if (mark !== '') await this.connection.run(mark)
      result = await work()
    } finally {
      this.#isOpen = false
      await this.#last
    }
    if (this.#lost !== undefined) throw this.#lost
    const takesScript = commits && this.#refused === undefined && this.connection.takesScripts?.()
    if (takesScript && this.connection.controlCommands?.() === 1) {
      await this.#commitPlainly()
      return result
    }
    const script = takesScript && this.#id !== undefined && this.table.commitOf(this.#id)
    if (script) await this.#verifyAndCommit(script)
    else {
      // Its answer comes after those of the statements that the work did not wait for.
      if (this.#hasSteps) await this.#verify()
      if (this.#refused !== undefined) throw workEndedEarly(this.#refused)
      if (commits) await this.connection.run('COMMIT')
      else if (this.#pooled === undefined) this.#committed = await this.#keptRows()
    }
    return result
  }

  async finish(end: Omit<End, 'isLost' | 'committed'>): Promise<void> {
    if (this.#key !== undefined) open.delete(this.#key)
    const committed = end.isCommitted ? this.#committed : new Set<number>()
    for (const handler of this.#handlers)
      await handler({ isLost: this.#lost !== undefined, committed, ...end })
  }

  /**
   * The reservations that no savepoint has taken back. After its COMMIT a framework keeps the connection, and another one may lead
   * to a server that has lost the rows.
   */
  async #keptRows(): Promise<Set<number>> {
    const kept = new Set<number>()
    for (const row of this.#rows)
      if ((await selectNumber(this.connection, this.table.dialect.keepsRow, row)) > 0)
        kept.add(row.reservation)
    return kept
  }

  /** Since its BEGIN, the server has reported nothing that could end this transaction or take a row back. */
  async #commitPlainly(): Promise<void> {
    await this.connection.run('COMMIT')
    // A wrapper around the driver may have held a statement of the application back until now.
    if (this.#hasSteps && this.connection.controlCommands?.() !== 2) this.#lose()
    this.#committed = new Set(this.#rows.map(({ reservation }) => reservation))
  }

  /** No statement of the application can come between the two. So a success proves that this transaction has committed. */
  async #verifyAndCommit(script: string): Promise<void> {
    try {
      await this.connection.run(script)
    } catch (error) {
      const { code } = error as { code?: string }
      if (code === BAD_TEXT && messageOf(error).includes(OTHER_TRANSACTION)) this.#lose()
      throw code === FAILED_TRANSACTION ? transactionFailed(error) : error
    }
    this.#committed = this.#outermost
  }

  async #verify(): Promise<void> {
    const { verify } = this.table.dialect
    if (verify !== '')
      return void (await this.connection.run(verify).catch(async (error: unknown) => {
        // A connection that broke has lost its savepoint too, but that is no mistake of the program.
        await this.table.state(this.connection).catch(() => Promise.reject(transactionFailed(error)))
        this.#lose(error)
      }))
    const transaction = await this.table.transactionId(this.connection).catch((error: unknown) => {
      throw transactionFailed(error)
    })
    if (this.#id !== undefined && transaction !== this.#id) this.#lose()
  }

  readonly #failUse = (error: unknown): never => {
    if (this.#id !== undefined && (error as TrancaError).code === 'notInTransaction') this.#lose(error)
    throw error
  }

  #drewIn(id: string): void {
    if (this.#id === undefined) this.#register(id)
    else if (id !== this.#id) this.#lose()
  }

  #register(id: string): void {
    this.#id = id
    if (this.table.dialect.verify !== '' || id === 'unknown') return
    const key = `${this.table.id} ${id}`
    if (open.has(key)) throw sharedConnection('transaction')
    this.#key = key
    open.add(key)
  }

  #lose(cause?: unknown): never {
    this.#lost ??= transactionLost(cause)
    throw this.#lost
  }
}

/** What {@link inTransaction} needs. */
interface TransactionParts {
  readonly source: Source
  /** Gets the connection before the transaction begins. */
  tableOf(connection: Connection): Promise<NumberTable>
  /** The last arguments of the work, such as `draw`. */
  toolsOf(transaction: Transaction): readonly unknown[]
}

interface Plan<T> extends TransactionParts {
  /** Runs on one connection; undefined: the connection comes from the source. */
  readonly query: Query | undefined
  /** For the framework that begins the transaction. */
  readonly options: object
  work(handle: unknown, transaction: Transaction): Promise<T>
}

/**
 * Runs the work between BEGIN and COMMIT, or ROLLBACK if it throws. The first two arguments are the application's:
 * `work, options`, or `query, work`.
 */
export async function inTransaction<T>(first: unknown, second: object, parts: TransactionParts): Promise<T> {
  if (typeof first !== 'function')
    throw new TrancaError('invalid', `transaction: ${typeof first}: expected a function`)
  const { source, tableOf, toolsOf } = parts
  const query = typeof second === 'function' ? (first as Query) : undefined
  const work: Plan<T>['work'] = async (handle, transaction) =>
    typeof second === 'function' ? second(...toolsOf(transaction)) : first(handle, ...toolsOf(transaction))
  const plan = { source, tableOf, toolsOf, query, options: second, work }
  const waits: Promise<unknown>[] = []
  try {
    if (query === undefined) {
      return await source.hold(async (lease) => {
        if (lease.handle === undefined && lease.transaction === undefined) {
          throw new TrancaError(
            'invalid',
            'transaction: session.numbers got no pool: expected transaction(query, work)',
          )
        }
        return transact(plan, await plan.tableOf(lease), lease, waits)
      })
    }
    const connection = source.connectionOf(query)
    const table = await plan.tableOf(connection)
    await source.proveSingle(query, table.dialect)
    if ((await table.state(connection)).isInside) throw nestedTransaction()
    return await transact(plan, table, { ...connection, release: () => undefined }, waits)
  } finally {
    if (waits.length > 0) await Promise.all(waits)
  }
}

async function transact<T>(
  plan: Plan<T>,
  table: NumberTable,
  lease: Lease,
  waits: Promise<unknown>[],
): Promise<T> {
  const { begin, readAutocommit, autocommitOff, autocommitOn } = table.dialect
  const switchesAutocommit = autocommitOff !== '' && !lease.isPool
  const wasOff =
    switchesAutocommit && plan.query !== undefined && (await selectNumber(lease, readAutocommit)) === 0
  let transaction: Transaction | undefined
  let isCommitted = false
  let isBroken = false
  let hasWorked = false
  let failure: unknown
  const cleanUp = async (sql: string): Promise<void> => {
    // The caller must see the result of the transaction.
    if (!isBroken)
      isBroken = await lease.run(sql).then(
        () => false,
        () => true,
      )
  }
  const run = async (handle: unknown, connection: Connection): Promise<T> => {
    const begun = new Transaction(table, connection, lease.pooled)
    transaction = begun
    const result = await begun.run(() => plan.work(handle, begun), lease.transaction === undefined)
    hasWorked = true
    return result
  }
  try {
    if (switchesAutocommit) await lease.run(autocommitOff)
    let result: T
    if (lease.transaction === undefined) {
      if (begin !== '') await lease.run(begin)
      result = await run(
        lease.handle && guarded(lease.handle, (what) => transaction?.admits(what) === true),
        lease,
      )
    } else
      result = await lease.transaction(
        (handle) => run(handle, plan.source.connectionOf(handle)),
        plan.options,
      )
    isCommitted = true
    return result
  } catch (error) {
    failure = error
    // Switching autocommit on would commit what a framework has left open.
    if (lease.transaction === undefined || switchesAutocommit) await cleanUp('ROLLBACK')
    // The framework does not say whether its ROLLBACK has succeeded.
    else if (!lease.isPool)
      isBroken = await table.state(lease).then(
        ({ isInside }) => isInside === true,
        () => true,
      )
    throw error
  } finally {
    if (switchesAutocommit) await cleanUp(autocommitOn)
    if (isBroken) await lease.release(true)
    await transaction?.finish({
      connection: isBroken ? undefined : lease,
      isCommitted,
      isAborted: !isCommitted && !(lease.isPool && hasWorked),
      error: failure,
      waitsForCluster: plan.query !== undefined,
      later: (work) => void waits.push(work),
    })
    if (wasOff) await cleanUp(autocommitOff)
  }
}
