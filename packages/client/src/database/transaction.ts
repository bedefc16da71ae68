import { TrancaError } from '../errors.ts'
import { type Query, run } from './table.ts'

/** A transaction of the application that the library begins and ends. */
export interface Transaction {
  readonly query: Query
  /** Runs statements of the library, after those of the steps before. `what` names the step in an error. */
  step<T>(what: string, statements: () => Promise<T>): Promise<T>
  /**
   * The handler runs after COMMIT or ROLLBACK, and must not reject. Its `query` is undefined if the connection has failed: then
   * nobody knows whether the transaction has ended.
   */
  afterEnd(handler: (query: Query | undefined) => Promise<unknown>): void
}

/**
 * Runs `work` between BEGIN and COMMIT, or ROLLBACK if it throws. No step runs after the end, where its statements would commit
 * alone, even if `work` did not wait for it.
 */
export async function inTransaction<T>(
  query: Query,
  work: (transaction: Transaction) => Promise<T>,
): Promise<T> {
  const handlers: Parameters<Transaction['afterEnd']>[0][] = []
  let last: Promise<unknown> = Promise.resolve()
  let isOpen = true
  let isEnded = false
  /** A connection runs one statement at a time. */
  const enqueue = <R>(statements: () => Promise<R>): Promise<R> => {
    const result = last.then(statements)
    last = result.catch(() => undefined)
    return result
  }
  const inTurn: Query = (sql) => enqueue(() => run(query, sql))
  const end = async (sql: string): Promise<void> => {
    isOpen = false
    await inTurn(sql)
    isEnded = true
  }
  const step: Transaction['step'] = async (what, statements) => {
    if (isOpen) return enqueue(statements)
    throw new TrancaError('invalid', `${what}: its transaction has ended: expected a call inside \`work\``)
  }
  await run(query, 'BEGIN')
  try {
    const result = await work({ query, step, afterEnd: (handler) => void handlers.push(handler) })
    await end('COMMIT')
    return result
  } catch (error) {
    // The caller must see the first error.
    await end('ROLLBACK').catch(() => undefined)
    throw error
  } finally {
    await Promise.all(handlers.map((handler) => handler(isEnded ? inTurn : undefined)))
  }
}
