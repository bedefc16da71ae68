import { count, flag, list, ms, optional, record, rowOf, type TypeOf, text } from '../row-shape.ts'
import type { Row, RowKey } from '../rows.ts'
import type { Counter } from '../sequence/sequence.ts'
import { ConfirmedSet } from './confirmed-set.ts'
import { type Range, Ranges } from './ranges.ts'

/** A client that has checked a table, and where. A part that it has not named is `-`. */
const observer = record({
  session: count,
  client: text,
  timeline: text,
  address: text,
  catalog: text,
  seenMs: ms,
})
export type Observer = TypeOf<typeof observer>

/** Whether both have named one of these parts, and differently. */
export function differ(
  one: Observer,
  other: Observer,
  ...parts: ('timeline' | 'address' | 'catalog')[]
): boolean {
  return parts.some((part) => one[part] !== '-' && other[part] !== '-' && one[part] !== other[part])
}

const spans = list(record({ from: text, to: text }))
const surveyed = record({
  counter: text,
  from: text,
  todo: spans,
  used: spans,
  countedMs: ms,
  anchor: optional(text),
})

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

  // The fields below begin with feature level 7.

  /** `mark` is named by the id. Marks of level 6 are named only by the namespace, and the last of those is `sharedMark`. */
  hasOwnMark: optional(flag),
  sharedMark: optional(count),
  /** The client of the last check that counted. */
  checkedBy: optional(observer),
  /** The timelines from which checks have counted, the latest one last. */
  servers: optional(list(text)),
  /** When two servers last showed that each gets the other's rows. */
  replicatedMs: optional(ms),
  /** The confirmed number that was reserved last. `isNew`: no check that counted has looked for it. */
  latest: optional(record({ counter: text, value: text, session: count, reservedMs: ms, isNew: flag })),
  /** Some of the oldest numbers that were found. A database that goes back in time loses them last. */
  oldest: optional(record({ counter: text, from: text, to: text, generation: count })),
  /** A table with this id whose checks do not count, and the last mark that was written there. */
  other: optional(record({ checkedBy: observer, mark: count, sinceMs: ms })),
  /** The rows were deleted. `marks` were deleted with them, and come back if the rows do. */
  emptied: optional(
    record({
      checkedBy: observer,
      isAccepted: flag,
      marks: optional(record({ counter: text, upTo: count })),
    }),
  ),
  /** Since then some number is missing. */
  missingSinceMs: optional(ms),
  /** Until then each client checks, so that all tables with this id show themselves. */
  askedUntilMs: optional(ms),
  /** Checks that have begun or failed since the last one that finished. */
  failing: optional(record({ client: text, failure: text, tries: count, sinceMs: ms, seenMs: ms })),
  /** How many older marks the table has, and in how many checks in a row they have become more. */
  olderMarks: optional(record({ count, growths: count })),
  foreignMarkMs: optional(ms),
  /** Open reservations whose holders have said that they did not commit. */
  uncommitted: optional(list(count)),
  /** The programs of this id write to a table that has that id now. */
  aliasOf: optional(count),
  /** What its table has of the held counters. `timeline` is its server in the restored state. */
  survey: optional(record({ timeline: text, counters: list(surveyed) })),

  // The fields below begin with feature level 9.

  /** The last check in each place that the database has left, the latest one last. */
  formerPlaces: optional(list(observer)),
  /** A table with this id in another catalog, which may have documents that the database lacks. */
  otherCatalog: optional(observer),
})
export type DatabaseRow = TypeOf<typeof databaseShape>

/** Changes of a database's row. `undefined` removes a field. */
export type DatabaseChange = {
  readonly [K in Exclude<keyof DatabaseRow, 'latest'>]?: DatabaseRow[K] | undefined
}

/** An application's database, as one namespace knows it. Row `B/<namespace>\0<id>`. */
export class Database implements Row {
  value: Omit<DatabaseRow, 'latest'>
  /** It is no part of `value`, because each document changes it. */
  latest: DatabaseRow['latest']
  /** By {@link confirmedKey}. */
  readonly confirmed = new Map<string, Confirmed>()
  /** Those of them with numbers that no check has counted. */
  readonly pending = new ConfirmedSet<Confirmed>()
  /** Those of them with lost numbers. */
  readonly lacking = new ConfirmedSet<Confirmed>()
  dirtyAt = -1
  stored = false
  gone = false

  constructor({ latest, ...value }: DatabaseRow) {
    this.latest = latest
    this.value = value
  }

  rowKey(): RowKey<'B'> {
    return `B/${this.value.namespace}\0${this.value.id}`
  }

  rowValue(): DatabaseRow {
    return this.latest === undefined ? this.value : { ...this.value, latest: this.latest }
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
  emptied: optional(list(text)),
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
  /** Numbers from before the table was emptied, unless they were found since. */
  readonly emptied: Ranges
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
    this.emptied = new Ranges(digits, row?.emptied)
    this.isIncomplete = row?.isIncomplete ?? false
  }

  /** The table lacks these numbers. That is a loss, unless their rows were deleted when it was emptied. */
  noteMissing(range: Range): void {
    this.lost.add(range)
    for (const deleted of this.emptied.take(range)) {
      this.emptied.add(deleted)
      this.lost.take(deleted)
    }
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
      ...(this.emptied.list.length > 0 && { emptied: this.emptied.stored() }),
    }
  }
}

/** A check names a counter as the table does. */
export function confirmedKey(tableKey: string, generation: number): string {
  return `${tableKey} ${generation}`
}
