import type { Owner } from './graph.ts'
import type { Shape } from './row-shape.ts'
import type { Prefix, Row } from './rows.ts'
import type { State } from './state.ts'

/**
 * The definition of one kind of stored rows: how they are validated, listed and restored. Each folder defines its
 * tables in its `tables.ts`, and the top-level `tables.ts` lists all of them. The row keys are `P/...`, or only `P` if
 * the table has one row.
 */
export interface Table<P extends Prefix, R> {
  /** The validator for a stored row of this table. The TypeScript type of the rows is inferred from it. */
  readonly shape: Shape<R>
  /**
   * Returns the number by which the rows are sorted before they are restored. A table without this method gets its rows
   * in any order.
   */
  order?(row: Stored<R>): number
  /** Returns all rows that this table has in the current state. */
  rows(state: State): Iterable<Row<P, R>>
  /**
   * Loads the stored rows of this table into the state. The tables that are listed before this one have already been
   * restored.
   */
  restore(state: State, rows: Iterable<Stored<R>>, restoring: Restoring): void
}

/** Returns a row's key as a number, to sort the rows of a table whose keys are numbers. */
export function byKey({ key }: Stored<unknown>): number {
  return Number(key)
}

/** A row that was read from storage and has passed validation. */
export interface Stored<R> {
  /** The key of the row, without the prefix of its table. */
  readonly key: string
  readonly value: R
}

/** Helper functions for restoring the tables whose rows belong to an owner. */
export interface Restoring {
  readonly ownerOf: (session: number, name: string) => Owner
  /**
   * Registers a callback that links a restored holding to its owner. These callbacks run after all tables are loaded,
   * sorted by `order`.
   */
  link(order: number, link: () => void): void
  /** Registers a callback that runs at the end of the restore, after all holdings are linked to their owners. */
  atEnd(finish: () => void): void
}
