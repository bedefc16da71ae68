// If a number's row is missing after a COMMIT, either a savepoint has undone the row or the database has lost it. The
// client distinguishes the two cases by the epoch, a value that changes when the database server restarts, crashes or
// fails over.

/**
 * The state of the database server and of the transaction at the moment when a number was drawn. It is used to detect a
 * restart, a failover or a rollback later. `Dialect.epoch` explains each part.
 */
export interface Epoch {
  readonly server: string
  readonly clockUs: number
  readonly rollbacks: string
  /** True if no savepoint can undo the drawn number's row, so that the row commits if its transaction commits. */
  readonly isOutermost: boolean
}

/**
 * The period in which the database is known to have lost nothing: the table has every COMMIT that `server` has accepted
 * since `recoveredUs`, the time of its last crash recovery.
 */
export interface IntactEpoch {
  readonly server: string
  readonly recoveredUs: number
}

/**
 * The index of the epoch string in a result row of the query `Dialect.epoch`. It follows the four columns for server,
 * catalog, schema and transaction.
 */
const EPOCH_COLUMN = 4

/**
 * Parses the epoch (the state of the database server and of the transaction) from a query result.
 *
 * @param columns a result row of the query `Dialect.epoch`
 */
export function epochOf(columns: readonly string[]): Epoch {
  const [server = '', clockUs, rollbacks = '-', isOutermost] = columns[EPOCH_COLUMN]!.split(' ')
  return { server, clockUs: Number(clockUs), rollbacks, isOutermost: isOutermost === '1' }
}

/**
 * Returns true if the database cannot have lost a COMMIT since a number was drawn: the same server is still running,
 * and has not recovered from a crash since then.
 */
export function hasLostNothing(draw: Epoch | undefined, now: IntactEpoch | undefined): boolean {
  return draw !== undefined && now?.server === draw.server && now.recoveredUs <= draw.clockUs
}
