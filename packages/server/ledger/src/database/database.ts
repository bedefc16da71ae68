import { count, flag, list, ms, optional, record, rowOf, type TypeOf, text } from '../row-shape.ts'
import type { Row, RowKey } from '../rows.ts'
import type { Counter } from '../sequence/sequence.ts'
import { ConfirmedSet } from './confirmed-set.ts'
import { type Range, Ranges } from './ranges.ts'

/**
 * A client that has checked a table `tranca_numbers`, and the database server and catalog in which it found the table.
 * A field that the client has not reported is `-`.
 */
const observer = record({
  session: count,
  client: text,
  timeline: text,
  address: text,
  catalog: text,
  seenMs: ms,
})
export type Observer = TypeOf<typeof observer>

/**
 * Returns true if two clients have reported different values for one of the given parts of a table's location. A part
 * that either client has not reported is ignored.
 */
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
  /**
   * The ledger's order number (a value that only grows) when this database was first seen. It shows which of two
   * databases came first.
   */
  order: count,
  client: text,
  sinceMs: ms,
  /**
   * The generation (30-day period) in which the expired records of this database's confirmed numbers were last deleted.
   */
  generation: count,
  /**
   * The last mark (marker row) that a client was asked to insert into the table. A mark is a wall-clock time in
   * milliseconds, and is always larger than the previous one.
   */
  issued: count,
  /**
   * The mark (marker row) that a client inserted into the ERP's table in the last accepted check for lost rows. A table
   * that has this row also has every number that checks have found so far.
   */
  mark: optional(count),
  /**
   * The abandoned mark: the most recent marker row that a check expected in the ERP's table and did not find. If a
   * later check finds this row, the checked table is the one that counted as the real database before another table
   * replaced it.
   */
  abandoned: optional(count),
  /**
   * True if the ERP's table is due for a check at once. Either a starting client waits to see whether other clients use
   * another table with the same id, or a count of rows is unfinished.
   */
  isAsked: flag,
  timelines: list(record({ name: text, seenMs: ms })),
  /**
   * Reservations up to this id were made before the ERP's database was last seen to lose rows or to change its server.
   * For these reservations, a missing row does not prove a rollback, so their numbers stay in doubt.
   */
  heldUpTo: count,
  /**
   * True if a check of release 0.3.0 found the table empty. The next accepted check then records the table as `emptied`,
   * and its missing rows do not count as lost.
   */
  isEmptied: flag,
  /** When a check of release 0.3.0 last saw two tables in use. The next accepted check removes the field. */
  twinMs: optional(ms),
  aheadMs: optional(ms),
  /**
   * The id of an earlier database that has drawn numbers for the same sequence, company and branch as this database.
   */
  first: optional(count),
  isAccepted: flag,

  /**
   * True if the last mark (marker row that a check inserts into the ERP's table) is stored under a name that includes
   * the database id. Tables may also have marks that release 0.3.0 wrote, whose name includes only the namespace.
   * `sharedMark` is the last of those.
   */
  hasOwnMark: optional(flag),
  sharedMark: optional(count),
  /**
   * The client that made the last accepted check of the ERP's table `tranca_numbers`, and the database server on which
   * it found the table.
   */
  checkedBy: optional(observer),
  /**
   * The timelines (texts that identify a database server, and change at a failover) reported by accepted checks of the
   * table, the most recent last.
   */
  servers: optional(list(text)),
  /** The last time at which checks showed that two database servers replicate this table to each other. */
  replicatedMs: optional(ms),
  /**
   * The most recently reserved number among those that this database has confirmed. `isNew` is true until an accepted
   * check of the table has looked for its row.
   */
  latest: optional(record({ counter: text, value: text, session: count, reservedMs: ms, isNew: flag })),
  /**
   * A sample of the oldest numbers that checks have found in the table. A database that loses its latest commits loses
   * these rows last.
   */
  oldest: optional(record({ counter: text, from: text, to: text, generation: count })),
  /**
   * A second table with the same database id, such as a copy, whose checks are not accepted. `mark` is the last marker
   * row that was inserted there.
   */
  other: optional(record({ checkedBy: observer, mark: count, sinceMs: ms })),
  /**
   * Set when a check has found that the table's rows were deleted. `marks` names the marker rows that were deleted too:
   * if they reappear, the old rows were loaded again.
   */
  emptied: optional(
    record({
      checkedBy: observer,
      isAccepted: flag,
      marks: optional(record({ counter: text, upTo: count })),
    }),
  ),
  /** The time since which the table has lacked a confirmed number. Absent while no number is missing. */
  missingSinceMs: optional(ms),
  /**
   * Until this time every client is asked to check its table, so that the cluster finds all tables with this database
   * id.
   */
  askedUntilMs: optional(ms),
  /**
   * The table checks that have begun or failed since the last one that finished: their number, their times, and the
   * last reported error.
   */
  failing: optional(record({ client: text, failure: text, tries: count, sinceMs: ms, seenMs: ms })),
  /**
   * The number of old marks (marker rows) in the table, and the number of consecutive checks in which it has grown.
   * Constant growth shows that clients do not delete old marks.
   */
  olderMarks: optional(record({ count, growths: count })),
  foreignMarkMs: optional(ms),
  /** The ids of open reservations whose holders have reported that they did not commit them. */
  uncommitted: optional(list(count)),
  /**
   * The new id of this database's table, if the table was emptied and got another id. Programs that still use the old
   * id write to that same table.
   */
  aliasOf: optional(count),
  /**
   * The survey: which numbers of the held counters (stopped after a restore of the cluster) have rows in this
   * database's table. `timeline` identifies the database server according to the restored state.
   */
  survey: optional(record({ timeline: text, counters: list(surveyed) })),

  /**
   * The locations (server and catalog) that the database has left, each with the last check made there, the most recent
   * last.
   */
  formerPlaces: optional(list(observer)),
  /**
   * The last check of a table with the same database id in another catalog. That table may have documents that this
   * database lacks.
   */
  otherCatalog: optional(observer),
  /** Some of the sessions that have checked the table. While one of them lives, a program of this database runs. */
  sessions: optional(list(count)),
})
export type DatabaseRow = TypeOf<typeof databaseShape>

/** A change of some fields of a database's stored row. The value `undefined` removes a field. */
export type DatabaseChange = {
  readonly [K in Exclude<keyof DatabaseRow, 'latest'>]?: DatabaseRow[K] | undefined
}

/** The ledger's record of an application's database, within one namespace. Stored as row `B/<namespace>\0<id>`. */
export class Database implements Row {
  value: Omit<DatabaseRow, 'latest'>
  /**
   * The database's latest confirmed number. It is kept outside `value`, which is copied at each change, because every
   * document changes this number.
   */
  latest: DatabaseRow['latest']
  /**
   * The records of the numbers that this database has confirmed, one for each counter and generation (30-day period).
   * The map's key is {@link confirmedKey}.
   */
  readonly confirmed = new Map<string, Confirmed>()
  /** The records of confirmed numbers in which some numbers still wait for a check of the database's table. */
  readonly pending = new ConfirmedSet<Confirmed>()
  /** The records of confirmed numbers in which some numbers are lost: the database's table has no row for them. */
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
 * The confirmed numbers of one counter that were reserved for one database in one generation (30-day period). They are
 * grouped by whether a check has found their rows. A lost number is also in `unchecked` while it is counted again.
 * Stored as row `W/<counter>\0<database>\0<generation>`.
 */
export class Confirmed implements Row {
  readonly database: Database
  readonly counter: Counter
  readonly generation: number
  readonly unchecked: Ranges
  readonly found: Ranges
  readonly lost: Ranges
  /**
   * The numbers that were confirmed before the database's table was emptied, and whose rows no check has found since.
   */
  readonly emptied: Ranges
  /** True if this record of confirmed numbers exceeded its limit on ranges, and has dropped some of them. */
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

  /**
   * Records that the database's table has no rows for these numbers. They count as lost, except those whose rows were
   * deleted when the table was emptied.
   */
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

/**
 * Returns the map key of a record of confirmed numbers. The key contains the counter's name as the table
 * `tranca_numbers` stores it, because clients use that name in their checks.
 */
export function confirmedKey(tableKey: string, generation: number): string {
  return `${tableKey} ${generation}`
}
