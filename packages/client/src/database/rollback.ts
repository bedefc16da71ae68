import { delay, performance, setImmediate } from '../runtime/real-time.ts'
import { isRolledBack } from './driver-errors.ts'
import { transactionEnded } from './mistakes.ts'
import { type Foreign, has } from './shape.ts'

// This file has workarounds for database drivers. They ensure that a failed transaction really ends, and that none of
// its statements commits.

/**
 * The longest wait for a running `mssql` request before a rollback. It equals the default request timeout of `mssql`.
 */
const REQUEST_MS = 15_000
const ROLLBACK_RETRY_MS = 20

/**
 * Closes a `mysql2` or `pg` connection whose ROLLBACK has failed. The pools of both drivers discard a closed
 * connection.
 */
export function closeConnection(connection: Foreign): void {
  if (has(connection, 'destroy')) connection.destroy()
  else connection?.end?.(() => undefined)
}

/**
 * Watches a `mysql2` connection, and after a deadlock begins a new transaction ahead of the queued statements. InnoDB
 * rolls back the victim of a deadlock, so those statements would otherwise commit by themselves. Returns a function
 * that stops watching; call it when the transaction's callback has ended.
 */
export function chainAfterDeadlock(connection: Foreign): () => void {
  if (!has(connection, 'addCommand')) return () => undefined
  const { addCommand } = connection
  const watching = (command: Foreign): unknown => {
    const { onResult } = command
    command.onResult &&= (error: unknown, ...results: unknown[]) => {
      if (isRolledBack(error)) {
        const chain = connection.query('ROLLBACK AND CHAIN', () => undefined)
        if (connection._commands.peekBack() === chain)
          connection._commands.unshift(connection._commands.pop())
      }
      onResult.call(command, error, ...results)
    }
    return addCommand.call(connection, command)
  }
  connection.addCommand = watching
  return () => {
    // Restore `addCommand` only if it is still this wrapper, because mysql2 replaces the method when the connection
    // closes.
    if (connection.addCommand === watching) connection.addCommand = addCommand
  }
}

/**
 * Rolls back an `mssql` transaction. While a request is running, `mssql` refuses a ROLLBACK and keeps the connection,
 * so this function retries, and finally closes the connection. Never rejects.
 */
export async function rollBackMssql(pool: Foreign, transaction: Foreign): Promise<void> {
  const { acquire } = transaction
  for (
    const endMs = performance.now() + REQUEST_MS;
    performance.now() < endMs;
    await delay(ROLLBACK_RETRY_MS)
  ) {
    const error = await transaction.rollback().catch((error: unknown) => error)
    if (error?.code !== 'EREQINPROG') break
    transaction.acquire = (request: unknown, callback: (error: Error) => void) =>
      request === transaction._operation?.request
        ? acquire.call(transaction, request, callback)
        : setImmediate(callback, transactionEnded('query'))
  }
  const connection = transaction._acquiredConnection
  if (!connection) return
  connection.hasError = true
  connection.close(() => undefined)
  pool.release(connection)
}
