import { TrancaError } from '../errors.ts'
import type { Adapter } from './adapter.ts'
import { SHOW_WARNINGS } from './dialects.ts'
import { isRolledBack, isUnpreparable } from './driver-errors.ts'
import { warningsFromTables } from './incomplete-rollback.ts'
import { transactionEnded } from './mistakes.ts'
import { prisma8 } from './prisma-8.ts'
import { orderTransactions, runSavepoint } from './prisma-transactions.ts'
import { chainAfterDeadlock, closeConnection } from './rollback.ts'
import { type Foreign, has } from './shape.ts'
import { givesRows } from './sql.ts'

// This file has the adapters for Prisma 7, Drizzle, Kysely and TypeORM. It recognizes each framework by its methods and
// fields, because none of them is a dependency.
//
// A task that a transaction's callback has started may outlive the callback, as the other tasks in a `Promise.all` do
// when one fails. That task's INSERT would run after the ROLLBACK, and store a document whose number is issued again.
// Each adapter refuses such a late statement, unless its framework already does.

/** The functions that recognize and adapt one database framework, such as Prisma or TypeORM. */
export interface Framework {
  /** Returns true if `given` is the framework's main object, which owns the connection pool. */
  isPool(given: Foreign): boolean
  isTransaction(given: Foreign): boolean
  /**
   * Returns true if the framework's object has a single connection instead of a pool. The application's transactions
   * and the library's own statements would then share that connection.
   */
  hasOneConnection(pool: Foreign): boolean
  adapterOf(pool: Foreign): Adapter<Foreign>
  /**
   * Returns true if the framework's object for a transaction that has ended still holds its connection, so that the
   * library can read on it. Most frameworks release the connection at the COMMIT.
   */
  isFree?(transaction: Foreign): boolean
}

/**
 * The type of the transaction object that a framework or an `Adapter` passes to a transaction's callback. For any other
 * kind of pool, the type is `Otherwise`.
 */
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
    const beganMs = new WeakMap<object, number>()
    const run = async (sql: string, on = client): Promise<unknown> => {
      if (sql === SHOW_WARNINGS && !preparesSavepoints)
        return warningsFromTables((one) => run(one, on), performance.now() - (beganMs.get(on) ?? 0))
      if (givesRows(sql)) return on.$queryRawUnsafe(sql)
      const isSavepoint = /^(RELEASE |ROLLBACK TO )?SAVEPOINT/.test(sql)
      if (isSavepoint && !preparesSavepoints) return runSavepoint(on, sql)
      try {
        return { rowCount: await on.$executeRawUnsafe(sql) }
      } catch (error) {
        if (!isSavepoint || !isUnpreparable(error)) throw error
        preparesSavepoints = false
        return runSavepoint(on, sql)
      }
    }
    const transaction: Adapter<Foreign>['transaction'] = (work, options) =>
      client.$transaction((handle: object) => {
        beganMs.set(handle, performance.now())
        return work(handle)
      }, options)
    return { run, transaction }
  },
}

const drizzle: Framework = {
  isPool: (given) => has(given, 'execute', 'transaction', 'selectDistinct') && !has(given, 'rollback'),
  isTransaction: (given) => has(given, 'execute', 'selectDistinct', 'rollback'),
  hasOneConnection: ({ $client }) => has($client, 'escapeLiteral') || has($client, 'beginTransaction'),
  adapterOf: (db) => ({
    async run(sql, on = db) {
      // Outside a transaction, throw the driver's error, because Drizzle's wrapping error shows only the SQL statement.
      // Inside a transaction, keep Drizzle's error, which the application expects.
      const result = await on.execute(sql).catch((error: Error) => {
        throw on === db ? (error.cause ?? error) : error
      })
      // Normalize the result of Drizzle's underlying driver. pg returns an object, postgres.js an array with `count`,
      // and mysql2 an array whose first element is the result.
      if (!Array.isArray(result)) return result
      return 'count' in result ? { rows: result, rowCount: result.count } : result[0]
    },
    async transaction(work, options) {
      // Track the end of the transaction, to refuse later statements. When its connection breaks, postgres.js fails the
      // transaction at once, and would run the callback's remaining statements on a new connection.
      let hasEnded = false
      const guardedWork = async (transaction: Foreign) => {
        const { execute, session } = transaction
        const unwatch = chainAfterDeadlock(session.client?.connection)
        try {
          return await withGuard(work, () => !hasEnded)(transaction)
        } catch (error) {
          // The transaction's callback has failed, so the next statement that Drizzle sends is its ROLLBACK. Wrap
          // `execute` to close the connection if that ROLLBACK fails.
          transaction.execute = (sql: unknown) =>
            execute.call(transaction, sql).catch(() => closeConnection(session.client))
          throw error
        } finally {
          unwatch()
        }
      }
      try {
        // Pass undefined instead of empty options. For an empty object, Drizzle would send a SET TRANSACTION without a
        // mode.
        return await db.transaction(guardedWork, Object.keys(options).length > 0 ? options : undefined)
      } finally {
        hasEnded = true
      }
    },
  }),
}

/**
 * Wraps a Drizzle transaction callback so that it gets a view of the transaction that refuses statements after the
 * callback has ended. The transaction object itself must stay usable, because Drizzle sends its COMMIT through it. The
 * callback of a nested transaction gets such a view too.
 */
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
              // Wait for the queued statements of the failed transaction by running one more after them. Kysely's
              // ROLLBACK would otherwise overtake them.
              await run('SELECT 1', transaction).catch(() => undefined)
              throw error
            })
            .finally(unwatch)
        })
      },
    }
  },
}

/**
 * Makes a Kysely connection refuse all statements after a deadlock has rolled back its transaction, so that they do not
 * commit by themselves. Returns a function that undoes this. `chainAfterDeadlock` cannot be used, because Kysely hides
 * the driver's connection. Refusing is enough, because Kysely sends one statement at a time.
 */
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

/**
 * Runs `work` in a TypeORM transaction, and refuses statements that arrive after a failure or during the COMMIT. The
 * COMMIT or ROLLBACK waits for the statements that have already begun, because a TypeORM subscriber can delay a
 * statement.
 */
async function withGuardedRunner<T>(runner: Foreign, work: () => Promise<T>): Promise<T> {
  const query = runner.query.bind(runner)
  const running = new Set<Promise<unknown>>()
  let isOpen = true
  runner.query = async (sql: string, ...rest: unknown[]) => {
    if (!isOpen) {
      if (sql !== 'ROLLBACK' && !sql.startsWith('ROLLBACK TO')) throw transactionEnded('query')
      await Promise.allSettled(running)
      // Always send a full ROLLBACK, and close the connection if it fails. If a nested transaction is still open,
      // TypeORM would roll back only to that transaction's savepoint.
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
    // Fail if a nested transaction is still open. Instead of committing, TypeORM would only release the nested
    // transaction's savepoint, and return the connection to the pool with the transaction open.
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

/**
 * Extracts `isolationLevel` from the options of a transaction, and throws for any other option. Kysely and TypeORM take
 * only an isolation level, and no options object.
 */
function isolationOf(options: object): { isolationLevel?: string } {
  const { isolationLevel, ...others } = options as { isolationLevel?: string }
  const [other] = Object.keys(others)
  if (other !== undefined)
    throw new TrancaError('invalid', `transaction: the option ${other}: expected only isolationLevel`)
  return isolationLevel === undefined ? {} : { isolationLevel }
}

export const frameworks: readonly Framework[] = [prisma, prisma8, drizzle, kysely, typeorm]
