import { TrancaError } from '../errors.ts'
import type { Adapter } from './adapter.ts'
import { isRolledBack, isUnpreparable } from './driver-errors.ts'
import { transactionEnded } from './mistakes.ts'
import { orderTransactions, runSavepoint } from './prisma-transactions.ts'
import { chainAfterDeadlock, closeConnection } from './rollback.ts'
import { type Foreign, has } from './shape.ts'
import { givesRows } from './sql.ts'

// The adapters of Prisma, Drizzle, Kysely and TypeORM, known by their shapes. None of them is a dependency.
//
// A task of the work may outlive it, as the others in a `Promise.all` do when one fails. Its INSERT would come after the ROLLBACK,
// and store a document whose number returns. Each adapter refuses such a statement, unless its framework does.

/** One framework. */
export interface Framework {
  /** Knows the object that has the pool. */
  isPool(given: Foreign): boolean
  isTransaction(given: Foreign): boolean
  /** Its transactions and the library's own statements would share one connection. */
  hasOneConnection(pool: Foreign): boolean
  adapterOf(pool: Foreign): Adapter<Foreign>
  /** Whether the object of an ended transaction still has its connection. Most frameworks release it with the COMMIT. */
  isFree?(transaction: Foreign): boolean
}

/** What the work of a transaction gets from a framework or an adapter; `Otherwise` for any other pool. */
export type TransactionOf<Pool, Otherwise> = Pool extends {
  $transaction(work: (handle: infer Handle) => never): unknown
}
  ? Handle
  : Pool extends { createQueryRunner: unknown; manager: infer Handle }
    ? Handle
    : Pool extends { transaction(): { execute(work: (handle: infer Handle) => never): unknown } }
      ? Handle
      : Pool extends ({ execute: unknown } | { run: unknown }) & {
            transaction(work: (handle: infer Handle) => never, options: never): unknown
          }
        ? Handle
        : Otherwise

const prisma: Framework = {
  isPool: (given) => has(given, '$queryRawUnsafe', '$transaction', '$connect'),
  isTransaction: (given) => has(given, '$queryRawUnsafe') && !has(given, '$connect'),
  hasOneConnection: (client) => client._activeProvider === 'sqlite',
  adapterOf(client) {
    orderTransactions(client)
    let preparesSavepoints = true
    const run = async (sql: string, on = client): Promise<unknown> => {
      if (givesRows(sql)) return on.$queryRawUnsafe(sql)
      const isSavepoint = /^(RELEASE )?SAVEPOINT/.test(sql)
      if (isSavepoint && !preparesSavepoints) return runSavepoint(on, sql)
      try {
        return { rowCount: await on.$executeRawUnsafe(sql) }
      } catch (error) {
        if (!isSavepoint || !isUnpreparable(error)) throw error
        preparesSavepoints = false
        return runSavepoint(on, sql)
      }
    }
    return { run, transaction: (work, options) => client.$transaction(work, options) }
  },
}

const drizzle: Framework = {
  isPool: (given) => has(given, 'execute', 'transaction', 'selectDistinct') && !has(given, 'rollback'),
  isTransaction: (given) => has(given, 'execute', 'selectDistinct', 'rollback'),
  hasOneConnection: ({ $client }) => has($client, 'escapeLiteral') || has($client, 'beginTransaction'),
  adapterOf: (db) => ({
    async run(sql, on = db) {
      // Drizzle's own error has only the statement. Inside a transaction, the application expects that error.
      const result = await on.execute(sql).catch((error: Error) => {
        throw on === db ? (error.cause ?? error) : error
      })
      // These are the results of pg, postgres.js and mysql2.
      if (!Array.isArray(result)) return result
      return 'count' in result ? { rows: result, rowCount: result.count } : result[0]
    },
    async transaction(work, options) {
      // When its connection breaks, postgres.js fails at once, and would run the rest of the work on a new connection.
      let hasEnded = false
      const guardedWork = async (transaction: Foreign) => {
        const { execute, session } = transaction
        const unwatch = chainAfterDeadlock(session.client?.connection)
        try {
          return await withGuard(work, () => !hasEnded)(transaction)
        } catch (error) {
          // Drizzle's next statement is its ROLLBACK.
          transaction.execute = (sql: unknown) =>
            execute.call(transaction, sql).catch(() => closeConnection(session.client))
          throw error
        } finally {
          unwatch()
        }
      }
      try {
        // Drizzle takes empty options for a SET TRANSACTION without a mode.
        return await db.transaction(guardedWork, Object.keys(options).length > 0 ? options : undefined)
      } finally {
        hasEnded = true
      }
    },
  }),
}

/** Drizzle sends its own COMMIT through the transaction, so the work gets a guarded view of it. So does a nested work. */
function withGuard<T>(work: (handle: unknown) => Promise<T>, isOuterOpen: () => boolean) {
  return async (transaction: Foreign): Promise<T> => {
    let hasEnded = false
    const isOpen = () => !hasEnded && isOuterOpen()
    const session = Object.create(transaction.session)
    session.prepareQuery = (...args: unknown[]) => {
      const prepared = transaction.session.prepareQuery(...args)
      const execute = prepared.execute.bind(prepared)
      prepared.execute = async (...values: unknown[]) => {
        if (!isOpen()) throw transactionEnded('execute')
        return execute(...values)
      }
      return prepared
    }
    const view = Object.assign(Object.create(transaction), { session, execute: transaction.execute })
    view.transaction = async (inner: typeof work) => {
      if (!isOpen()) throw transactionEnded('transaction')
      return transaction.transaction.call(view, withGuard(inner, isOpen))
    }
    try {
      return await work(view)
    } finally {
      hasEnded = true
    }
  }
}

const kysely: Framework = {
  isPool: (given) => has(given, 'executeQuery', 'withPlugin') && given.isTransaction === false,
  isTransaction: (given) => has(given, 'executeQuery', 'withPlugin') && given.isTransaction === true,
  hasOneConnection: () => false,
  adapterOf(db) {
    const run = async (sql: string, on = db) => {
      const query = { kind: 'RawNode', sqlFragments: [sql], parameters: [] }
      const result = await on
        .withoutPlugins()
        .executeQuery({ sql, parameters: [], query, queryId: { queryId: 'tranca' } })
      return { rows: result.rows, rowCount: Number(result.numAffectedRows ?? -1) }
    }
    return {
      run,
      transaction(work, options) {
        const { isolationLevel } = isolationOf(options)
        const builder = isolationLevel ? db.transaction().setIsolationLevel(isolationLevel) : db.transaction()
        return builder.execute(async (transaction: Foreign) => {
          let hasFailed = false
          const guard = {
            transformQuery({ node }: Foreign) {
              if (hasFailed) throw transactionEnded('execute')
              return node
            },
            transformResult: async ({ result }: Foreign) => result,
          }
          const unwatch = await transaction.getExecutor().provideConnection(refuseAfterDeadlock)
          return work(transaction.withPlugin(guard))
            .catch(async (error: unknown) => {
              hasFailed = true
              // Statements wait in a queue, and Kysely's ROLLBACK would pass them.
              await run('SELECT 1', transaction).catch(() => undefined)
              throw error
            })
            .finally(unwatch)
        })
      },
    }
  },
}

/** As `chainAfterDeadlock`. Kysely hides the driver's connection, but sends one statement at a time. */
async function refuseAfterDeadlock(connection: Foreign): Promise<() => void> {
  const { executeQuery } = connection
  connection.executeQuery = (...args: unknown[]) =>
    executeQuery.apply(connection, args).catch((error: unknown) => {
      if (isRolledBack(error)) connection.executeQuery = () => Promise.reject(error)
      throw error
    })
  return () => {
    connection.executeQuery = executeQuery
  }
}

const typeorm: Framework = {
  isPool: (given) => has(given, 'createQueryRunner', 'transaction'),
  isTransaction: (given) => has(given, 'getRepository') && has(given.queryRunner, 'query'),
  isFree: ({ queryRunner }) => !queryRunner.isReleased && !queryRunner.isTransactionActive,
  hasOneConnection: ({ options }) => /sqlite|sqljs/.test(options.type),
  adapterOf: (source) => ({
    async run(sql, manager) {
      if (source.isInitialized === false)
        throw new TrancaError(
          'invalid',
          'DataSource: it is not initialized: expected await initialize() first',
        )
      const runner = manager?.queryRunner ?? source.createQueryRunner('master')
      try {
        const { records, affected } = await runner.query(sql, undefined, true)
        return { rows: records, rowCount: affected }
      } finally {
        if (manager === undefined) await runner.release()
      }
    },
    transaction: (work, options) =>
      source.transaction(...Object.values(isolationOf(options)), (manager: Foreign) =>
        withGuardedRunner(manager.queryRunner, () => work(manager)),
      ),
  }),
}

/** A subscriber of TypeORM can delay a statement, so the end of the transaction waits for those that have begun. */
async function withGuardedRunner<T>(runner: Foreign, work: () => Promise<T>): Promise<T> {
  const query = runner.query.bind(runner)
  const running = new Set<Promise<unknown>>()
  let isOpen = true
  runner.query = async (sql: string, ...rest: unknown[]) => {
    if (!isOpen) {
      if (sql !== 'ROLLBACK' && !sql.startsWith('ROLLBACK TO')) throw transactionEnded('query')
      await Promise.allSettled(running)
      // A nested transaction that is still open makes TypeORM roll back only to its savepoint.
      return query('ROLLBACK').catch(() => runner.isReleased || closeConnection(runner.databaseConnection))
    }
    if (sql === 'COMMIT') {
      isOpen = false
      await Promise.allSettled(running)
      const committed = await query(sql, ...rest)
      isOpen = true
      return committed
    }
    const result = query(sql, ...rest)
    running.add(result)
    return result.finally(() => running.delete(result))
  }
  const unwatch = chainAfterDeadlock(runner.databaseConnection)
  try {
    const result = await work()
    // TypeORM would only release that savepoint, and put the open transaction into the pool.
    if (runner.transactionDepth > 1)
      throw new TrancaError('invalid', 'transaction: a nested one is still open: expected await before it')
    return result
  } catch (error) {
    isOpen = false
    await Promise.allSettled(running)
    throw error
  } finally {
    unwatch()
  }
}

/** Kysely and TypeORM have no object of options. */
function isolationOf(options: object): { isolationLevel?: string } {
  const { isolationLevel, ...others } = options as { isolationLevel?: string }
  const [other] = Object.keys(others)
  if (other !== undefined)
    throw new TrancaError('invalid', `transaction: the option ${other}: expected only isolationLevel`)
  return isolationLevel === undefined ? {} : { isolationLevel }
}

export const frameworks: readonly Framework[] = [prisma, drizzle, kysely, typeorm]
