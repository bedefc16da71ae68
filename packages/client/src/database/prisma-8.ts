import { AsyncLocalStorage } from 'node:async_hooks'
import type { Adapter } from './adapter.ts'
import type { Framework } from './frameworks.ts'
import { type Foreign, has } from './shape.ts'
import { givesRows } from './sql.ts'

// This file has the adapter for the client of `@prisma/orm-postgres`. Prisma 8 itself refuses a statement that comes
// after the end of its transaction.

const hasQueries = (given: Foreign) => has(given, 'query', 'execute', 'transaction') && has(given.raw, 'sql')

export const prisma8: Framework = {
  isPool: (given) => hasQueries(given) && has(given, 'connect') && given.contract?.target === 'postgres',
  isTransaction: (given) => hasQueries(given) && 'invalidated' in given,
  hasOneConnection: () => false,
  adapterOf,
}

function adapterOf(db: Foreign): Adapter<Foreign> {
  /** The savepoint that encloses the current task. While it is open, Prisma refuses queries on the outer transaction. */
  const savepoint = new AsyncLocalStorage<{ readonly outermost: Foreign; readonly inner: Foreign }>()

  function followSavepoints(tx: Foreign, outermost = tx): Foreign {
    const begin = tx.transaction
    tx.transaction = (work: (inner: Foreign) => unknown) =>
      begin((inner: Foreign) => savepoint.run({ outermost, inner }, work, followSavepoints(inner, outermost)))
    return tx
  }

  async function runOn(on: Foreign, sql: string): Promise<unknown> {
    // A plan that declares no columns returns the rows as the driver has read them.
    const plan = db.raw.sql([sql]).affectedCount().build()
    return givesRows(sql) ? await on.query(plan) : { rowCount: (await on.execute(plan)).affectedRows }
  }

  return {
    async run(sql, tx) {
      const open = savepoint.getStore()
      if (tx !== undefined) return runOn(open !== undefined && open.outermost === tx ? open.inner : tx, sql)
      // Borrow the connection. If the client has only one, `db.query` would run inside another task's transaction.
      const connection = await db.runtime().connection()
      return runOn(connection, sql).finally(() => connection.release())
    },
    async transaction(work, options) {
      let running: Promise<unknown> | undefined
      try {
        return await db.transaction((tx: Foreign) => {
          running = work(followSavepoints(tx))
          return running
        }, options)
      } catch (error) {
        // At its `timeout`, Prisma rejects while `work` still runs. Wait for `work`, because it may still get a number.
        await running?.catch(() => undefined)
        // After a failed ROLLBACK, Prisma has closed the connection. The caller needs the error of its own work.
        const { code, cause } = Object(error)
        throw code === 'RUNTIME.TRANSACTION_ROLLBACK_FAILED' ? cause : error
      }
    },
  }
}
