import { TrancaError } from '../errors.ts'
import { enclosing, runInside } from '../locks/enclosing.ts'
import type { Lock } from '../locks/lock.ts'
import { OTHER_TRANSACTION } from './dialects.ts'
import type { Lease } from './drivers.ts'
import { guarded } from './guarded-connection.ts'
import { wasIncomplete, willBeIncomplete } from './incomplete-rollback.ts'
import {
  nestedTransaction,
  sharedConnection,
  throwIfLockLost,
  transactionEnded,
  transactionFailed,
  transactionLost,
  workEndedEarly,
} from './mistakes.ts'
import type { Source } from './source.ts'
import { type Connection, messageOf, type Query, selectNumber } from './sql.ts'
import type { NumberRow, NumberTable, Written } from './table.ts'

/** The outcome of a database transaction, as passed to the handlers that confirm or return the numbers that it drew. */
export interface TransactionOutcome {
  /** The transaction's connection, which is now outside the transaction. Undefined if the connection is broken. */
  readonly connection: Connection | undefined
  readonly isCommitted: boolean
  /**
   * True if the transaction can be treated as rolled back: no COMMIT has succeeded, and no failed COMMIT can still be
   * running on one of the pool's connections.
   */
  readonly isAborted: boolean
  /** The error that made the transaction fail. */
  readonly error?: unknown
  /**
   * True if the transaction ended while the application was still using it, for example by a deadlock. Later statements
   * may then have committed documents without the rows that record their numbers. Also true after a rollback that was
   * incomplete, because it may have left such documents too.
   */
  readonly isLost: boolean
  /**
   * True for the overload `transaction(query, work)`, which waits, with a timeout, for the cluster to confirm the drawn
   * numbers.
   */
  readonly waitsForCluster: boolean
  /**
   * The ids of the reservations whose rows are known to be committed. For any other reservation, the table must be
   * read.
   */
  readonly committed: ReadonlySet<number>
  /**
   * Registers a promise that the `transaction` call awaits after its connection is back in the pool. The promise must
   * not reject.
   */
  later(work: Promise<unknown>): void
}

/** PostgreSQL's error codes `invalid_text_representation` and `in_failed_sql_transaction`. */
const [BAD_TEXT, FAILED_TRANSACTION] = ['22P02', '25P02']

/**
 * The open transactions of this process that have drawn a number, keyed by database id and transaction id. A duplicate
 * key shows that two transactions share one connection.
 */
const openTransactionKeys = new Set<string>()

/** The state of an application's database transaction that the library begins and ends, in `Numbers.transaction`. */
export class Transaction {
  readonly table: NumberTable
  readonly connection: Connection
  readonly #pooled: object | undefined
  readonly #handlers: ((end: TransactionOutcome) => Promise<unknown>)[] = []
  readonly #outermost = new Set<number>()
  readonly #rows: NumberRow[] = []
  #committed: ReadonlySet<number> = new Set()
  #last: Promise<unknown> = Promise.resolve()
  #isOpen = true
  /** The name of the first call that was refused because the transaction's callback had already ended. */
  #firstRefusedCall: string | undefined
  #hasSteps = false
  #id: string | undefined
  #key: string | undefined
  #lost: TrancaError | undefined
  #isIncomplete = false

  /**
   * @param pooled the driver's object for the physical connection, if the driver has a stable one; see
   *   {@link NumberTable.use}
   */
  constructor(table: NumberTable, connection: Connection, pooled: object | undefined) {
    this.#pooled = pooled
    this.table = table
    this.connection = connection
  }

  /** True while the application's transaction callback is running. */
  get isOpen(): boolean {
    return this.#isOpen
  }

  /**
   * Returns true while the application's transaction callback is still running. After that, the call named `what` must
   * fail, and this method records the refusal so that no COMMIT is sent afterwards.
   */
  admits(what: string): boolean {
    if (!this.#isOpen) this.#firstRefusedCall ??= what
    return this.#isOpen
  }

  /**
   * Runs statements of the library in the transaction, after all earlier steps have finished. `what` is the step's name
   * for error messages.
   */
  async step<T>(what: string, statements: () => Promise<T>): Promise<T> {
    if (!this.admits(what)) throw transactionEnded(what)
    throwIfLockLost()
    this.#hasSteps = true
    const result = this.#last.then(statements)
    this.#last = result.catch(() => undefined)
    const value = await result
    // Fail if the transaction's callback has ended while this step was running. A number returned to the caller now
    // would either be issued again, or be committed without its document.
    if (!this.admits(what)) throw transactionEnded(what)
    return value
  }

  /**
   * Records a number as used in this transaction. Returns false if a document already has the number, or if another
   * client has already recorded this reservation as not committed.
   */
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
    // Remember only the last row. The numbers that one statement has inserted are settled as a group, and the last one
    // represents the group.
    this.#rows.push(written.rows.at(-1)!)
    return written
  }

  /** Registers a handler that runs after the COMMIT or ROLLBACK. The handler must not reject. */
  afterEnd(handler: (end: TransactionOutcome) => Promise<unknown>): void {
    this.#handlers.push(handler)
  }

  /**
   * Runs the application's callback `work`, checks that the transaction in which it drew numbers is still the open one,
   * and commits. After `work` has ended, no further step of the library runs, even if `work` did not await it, because
   * that step's statements would commit by themselves.
   *
   * @param commits false if a framework sends the COMMIT instead of this method
   * @param locks the locks inside which the transaction has begun. It does not commit if one of them is lost.
   */
  async run<T>(work: () => Promise<T>, commits: boolean, locks: readonly Lock[] = []): Promise<T> {
    const { mark } = this.table.dialect
    let result: T
    try {
      if (mark !== '') await this.connection.run(mark)
      result = await runInside({ locks, transaction: this }, work)
    } finally {
      this.#isOpen = false
      await this.#last
    }
    if (this.#lost !== undefined) throw this.#lost
    throwIfLockLost(locks)
    const takesScript = commits && this.#firstRefusedCall === undefined && this.connection.takesScripts?.()
    if (takesScript && this.connection.controlCommands?.() === 1) {
      await this.#commitPlainly()
      return result
    }
    const script = takesScript && this.#id !== undefined && this.table.commitOf(this.#id)
    if (script) await this.#verifyAndCommit(script)
    else {
      // Verify that the transaction is still open before checking whether the callback has sent statements after its
      // end. The verifying query is answered after any statements that the callback did not await, so the calls that
      // follow those statements have been detected by then.
      if (this.#hasSteps) await this.#verify()
      if (this.#firstRefusedCall !== undefined) throw workEndedEarly(this.#firstRefusedCall)
      if (!commits && this.#pooled === undefined) this.#committed = await this.#keptRows()
      throwIfLockLost(locks)
      if (commits) await this.connection.run('COMMIT')
    }
    return result
  }

  /** Asks the database with `isIncomplete` whether the rollback leaves rows behind, if a number was drawn. */
  async checkRollback(isIncomplete: typeof willBeIncomplete): Promise<void> {
    if (this.#rows.length > 0) this.#isIncomplete ||= await isIncomplete(this.connection, this.table.dialect)
  }

  async finish(end: Omit<TransactionOutcome, 'isLost' | 'committed'>): Promise<void> {
    if (this.#key !== undefined) openTransactionKeys.delete(this.#key)
    const committed = end.isCommitted ? this.#committed : new Set<number>()
    for (const handler of this.#handlers)
      await handler({ isLost: this.#lost !== undefined || this.#isIncomplete, committed, ...end })
  }

  /**
   * Returns the ids of the reservations whose rows no savepoint has undone. The rows are read before the COMMIT,
   * because the library cannot use the framework's connection afterwards, and another connection may reach a server
   * that has lost the rows.
   */
  async #keptRows(): Promise<Set<number>> {
    const kept = new Set<number>()
    for (const row of this.#rows)
      if ((await selectNumber(this.connection, this.table.dialect.keepsRow, row)) > 0)
        kept.add(row.reservation)
    return kept
  }

  /**
   * Commits without a query that verifies the transaction. This is safe when, since the BEGIN, PostgreSQL has reported
   * no error or command that could end the transaction or undo a row.
   */
  async #commitPlainly(): Promise<void> {
    await this.connection.run('COMMIT')
    // Check that BEGIN and COMMIT were the only commands that could affect the transaction. A wrapper around the driver
    // may have delayed a statement of the application until just before the COMMIT.
    if (this.#hasSteps && this.connection.controlCommands?.() !== 2) this.#lose()
    this.#committed = new Set(this.#rows.map(({ reservation }) => reservation))
  }

  /**
   * Runs one SQL script that verifies the transaction id and then commits. No statement of the application can run
   * between these two steps, so a success proves that this transaction has committed.
   */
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
        // The savepoint that was set at the start of the transaction could not be released. That usually means that the
        // program has ended the transaction early. But a broken connection gives an error too, so test the connection
        // before reporting a mistake of the program.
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
    if (openTransactionKeys.has(key)) throw sharedConnection('transaction')
    this.#key = key
    openTransactionKeys.add(key)
  }

  #lose(cause?: unknown): never {
    this.#lost ??= transactionLost(cause)
    throw this.#lost
  }
}

/** The dependencies of {@link inTransaction}. */
interface TransactionParts {
  readonly source: Source
  /**
   * Returns the `tranca_numbers` table. It is called with the transaction's connection, before the transaction begins.
   */
  tableOf(connection: Connection): Promise<NumberTable>
  /** Returns the extra arguments, such as `draw`, that are passed last to the application's transaction callback. */
  toolsOf(transaction: Transaction): readonly unknown[]
}

interface Plan<T> extends TransactionParts {
  /**
   * The application's callback that runs statements on one connection. Undefined if the connection is borrowed from the
   * pool instead.
   */
  readonly query: Query | undefined
  /** The transaction options that are passed to the framework that begins the transaction. */
  readonly options: object
  /** The enclosing locks, read before a pool's callback can change the async context. */
  readonly locks: readonly Lock[]
  work(handle: unknown, transaction: Transaction): Promise<T>
}

/**
 * Runs the application's callback between BEGIN and COMMIT, or ROLLBACK if the callback throws. `first` and `second`
 * are the arguments that the application has passed: either `work, options`, or `query, work`.
 */
export async function inTransaction<T>(first: unknown, second: object, parts: TransactionParts): Promise<T> {
  if (typeof first !== 'function')
    throw new TrancaError('invalid', `transaction: ${typeof first}: expected a function`)
  const { source, tableOf, toolsOf } = parts
  const query = typeof second === 'function' ? (first as Query) : undefined
  const work: Plan<T>['work'] = async (handle, transaction) =>
    typeof second === 'function' ? second(...toolsOf(transaction)) : first(handle, ...toolsOf(transaction))
  const plan = { source, tableOf, toolsOf, query, options: second, work, locks: enclosing().locks }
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
    // If a clean-up statement fails, mark the connection as broken instead of throwing, because the caller must get the
    // transaction's own result or error.
    if (!isBroken)
      isBroken = await lease.run(sql).then(
        () => false,
        () => true,
      )
  }
  const run = async (handle: unknown, connection: Connection): Promise<T> => {
    const begun = new Transaction(table, connection, lease.pooled)
    transaction = begun
    const result = await begun.run(
      () => plan.work(handle, begun),
      lease.transaction === undefined,
      plan.locks,
    )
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
        (handle) =>
          run(handle, plan.source.connectionOf(handle)).catch(async (error: unknown) => {
            // The framework sends the ROLLBACK, and gives the connection to its next user.
            await transaction?.checkRollback(willBeIncomplete)
            throw error
          }),
        plan.options,
      )
    isCommitted = true
    return result
  } catch (error) {
    failure = error
    // Send ROLLBACK if the library began the transaction. Send it for a framework's transaction too if the library has
    // switched autocommit off, because switching it back on would commit a transaction that the framework has left
    // open.
    if (lease.transaction === undefined || switchesAutocommit) await cleanUp('ROLLBACK')
    // Treat the connection as broken if it is still inside a transaction, because the framework does not report whether
    // its ROLLBACK has succeeded.
    else if (!lease.isPool)
      isBroken = await table.state(lease).then(
        ({ isInside }) => isInside === true,
        () => true,
      )
    if (lease.transaction === undefined && !isBroken) await transaction?.checkRollback(wasIncomplete)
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
