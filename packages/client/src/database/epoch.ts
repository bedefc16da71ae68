// A row that is missing after a COMMIT was undone by a savepoint, or the database has lost it. The epoch tells the two apart.

/** What a draw learns of its server and its transaction. `Dialect.epoch` explains each part. */
export interface Epoch {
  readonly server: string
  readonly clockUs: number
  readonly rollbacks: string
  /** No savepoint can undo the row, so it commits if its transaction does. */
  readonly isOutermost: boolean
}

/** The table has every COMMIT that this server has taken after `recoveredUs`. */
export interface IntactEpoch {
  readonly server: string
  readonly recoveredUs: number
}

/** The epoch follows the four columns of the place. */
const EPOCH_COLUMN = 4

/** @param columns a row of `Dialect.epoch` */
export function epochOf(columns: readonly string[]): Epoch {
  const [server = '', clockUs, rollbacks = '-', isOutermost] = columns[EPOCH_COLUMN]!.split(' ')
  return { server, clockUs: Number(clockUs), rollbacks, isOutermost: isOutermost === '1' }
}

/** Whether the database cannot have lost a COMMIT since the draw. */
export function hasLostNothing(draw: Epoch | undefined, now: IntactEpoch | undefined): boolean {
  return draw !== undefined && now?.server === draw.server && now.recoveredUs <= draw.clockUs
}
