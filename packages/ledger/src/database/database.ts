import { count, flag, list, ms, optional, record, rowOf, type TypeOf, text } from '../row-shape.ts'
import type { Row, RowKey } from '../rows.ts'
import type { Counter } from '../sequence/sequence.ts'
import { Ranges } from './ranges.ts'

export const databaseShape = rowOf({
  namespace: text,
  id: count,
  /** Tells which of two databases is the earlier one. */
  order: count,
  client: text,
  sinceMs: ms,
  /** The generation in which its old numbers were last forgotten. */
  generation: count,
  /** The last mark that was given out. A mark is a time of the wall clock that only grows. */
  issued: count,
  /** The mark of the last check that counted. A table with it has every number that was found so far. */
  mark: optional(count),
  /** The last mark that a check did not find. */
  abandoned: optional(count),
  /** A starting client waits to see whether another one checks. */
  isAsked: flag,
  timelines: list(record({ name: text, seenMs: ms })),
  /** Reservations up to this id were made before the table was last seen to go back, or to change its server. */
  heldUpTo: count,
  isEmptied: flag,
  twinMs: optional(ms),
  aheadMs: optional(ms),
  /** An earlier database with which it shares a counter. */
  first: optional(count),
  isAccepted: flag,
})
export type DatabaseRow = TypeOf<typeof databaseShape>

/** Changes of a database's row. `undefined` removes a field. */
export type DatabaseChange = { readonly [K in keyof DatabaseRow]?: DatabaseRow[K] | undefined }

/** An application's database, as one namespace knows it. Row `B/<namespace>\0<id>`. */
export class Database implements Row {
  value: DatabaseRow
  /** By {@link confirmedKey}. */
  readonly confirmed = new Map<string, Confirmed>()
  /** Those of them with numbers that no check has counted. */
  readonly pending = new Set<Confirmed>()
  dirtyAt = -1
  stored = false
  gone = false

  constructor(value: DatabaseRow) {
    this.value = value
  }

  rowKey(): RowKey<'B'> {
    return `B/${this.value.namespace}\0${this.value.id}`
  }

  rowValue(): DatabaseRow {
    return this.value
  }
}

export const confirmedShape = rowOf({
  database: count,
  counter: text,
  generation: count,
  unchecked: list(text),
  found: list(text),
  lost: list(text),
  isIncomplete: flag,
})
export type ConfirmedRow = TypeOf<typeof confirmedShape>

/**
 * The numbers of one counter that a database has reserved in one generation, and confirmed. A lost number is also unchecked
 * while it is counted again. Row `W/<counter>\0<database>\0<generation>`.
 */
export class Confirmed implements Row {
  readonly database: Database
  readonly counter: Counter
  readonly generation: number
  readonly unchecked: Ranges
  readonly found: Ranges
  readonly lost: Ranges
  /** It had too many ranges, and has forgotten some. */
  isIncomplete: boolean
  dirtyAt = -1
  stored = false
  gone = false

  constructor(database: Database, counter: Counter, generation: number, row?: ConfirmedRow) {
    const { digits } = counter.sequence.spec
    this.database = database
    this.counter = counter
    this.generation = generation
    this.unchecked = new Ranges(digits, row?.unchecked)
    this.found = new Ranges(digits, row?.found)
    this.lost = new Ranges(digits, row?.lost)
    this.isIncomplete = row?.isIncomplete ?? false
  }

  rowKey(): RowKey<'W'> {
    return `W/${this.counter.key}\0${this.database.value.id}\0${this.generation}`
  }

  rowValue(): ConfirmedRow {
    return {
      database: this.database.value.id,
      counter: this.counter.key,
      generation: this.generation,
      unchecked: this.unchecked.stored(),
      found: this.found.stored(),
      lost: this.lost.stored(),
      isIncomplete: this.isIncomplete,
    }
  }
}

/** A check names a counter as the table does. */
export function confirmedKey(tableKey: string, generation: number): string {
  return `${tableKey} ${generation}`
}
