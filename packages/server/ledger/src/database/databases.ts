import { CHARACTER_BYTES, rowBytes } from '../capacity/namespace.ts'
import { NamespaceTable, type SortedTable } from '../capacity/namespace-table.ts'
import type { Core } from '../core.ts'
import type { Session } from '../graph.ts'
import type { DatabaseWork, WorkOf } from '../job/jobs.ts'
import { SECOND_DATABASE_LEVEL } from '../levels.ts'
import { byCodeUnits, nameKey } from '../names.ts'
import type { Binding, Counter } from '../sequence/sequence.ts'
import { Confirmed, confirmedKey, Database, type DatabaseChange, type DatabaseRow } from './database.ts'
import type { Range } from './ranges.ts'

/**
 * The length of a generation, the period by which confirmed numbers are grouped. The ledger keeps the current and the
 * previous generation. Together they must be shorter than the 90 days for which the table `tranca_numbers` keeps its
 * rows.
 */
const GENERATION_MS = 30 * 86_400_000
/**
 * The limit on the ranges in one list of confirmed numbers. It is high, because databases that draw alternately from
 * one counter need a new range for each turn.
 */
const RANGES_MAX = 20_000

/**
 * The application databases that record issued numbers in a table `tranca_numbers`, and the numbers that each database
 * has confirmed.
 */
export class Databases {
  readonly #core: Core
  /** All databases, by namespace and database id. */
  readonly #table: NamespaceTable<Database>
  /** The records of each database id. An id has several records if several namespaces use the same database. */
  readonly #byId = new Map<number, Set<Database>>()
  readonly #byCounter = new Map<Counter, Confirmed[]>()
  /**
   * The records of confirmed numbers, grouped by sequence, company and branch: the map's key is the counter's key
   * without the period.
   */
  readonly #byScope = new Map<string, Set<Confirmed>>()

  constructor(core: Core) {
    this.#core = core
    this.#table = new NamespaceTable(core.namespaces, 'checks', rowBytes.database)
  }

  all(): Iterable<Database> {
    return this.#table.values()
  }

  /** Returns the databases of a namespace, sorted by id. */
  in(namespace: string): Database[] {
    return [...this.#table.in(namespace).values()].sort((a, b) => a.value.id - b.value.id)
  }

  namespaces(): string[] {
    return this.#table.namespaces()
  }

  withId(id: number): Database[] {
    return [...(this.#byId.get(id) ?? [])]
  }

  /** Returns the given database id, and every other id that refers to the same table in some namespace. */
  idsLike(id: number): number[] {
    const others = this.withId(id).flatMap(({ value: { namespace } }) =>
      this.in(namespace).filter(({ value }) => this.isSame(namespace, value.id, id)),
    )
    return [...new Set([id, ...others.map(({ value }) => value.id)])]
  }

  /**
   * Returns the database with this id. If the id is a former id of a table, returns the database with the table's
   * current id.
   */
  get(namespace: string, id: number): Database | undefined {
    const found = this.#table.get(nameKey(namespace, String(id)))
    const aliasOf = found?.value.aliasOf
    return aliasOf === undefined ? found : this.#table.get(nameKey(namespace, String(aliasOf)))
  }

  /** Returns true if two database ids refer to the same table: they are equal, or are linked as aliases. */
  isSame(namespace: string, id: number | undefined, other: number): boolean {
    if (id === undefined || id === other) return id === other
    const database = this.get(namespace, id)
    return database !== undefined && database === this.get(namespace, other)
  }

  /**
   * Merges the records of two database ids, after a check has shown that the programs of both write to the same table.
   * The id of `former` becomes an alias of `present`.
   */
  merge(former: Database, present: Database): void {
    for (const confirmed of [...former.confirmed.values()]) {
      const { counter, generation, unchecked, found, lost, emptied } = confirmed
      this.#remove(confirmed)
      const known = present.confirmed.get(confirmedKey(counter.tableKey, generation))
      const target = known ?? new Confirmed(present, counter, generation)
      if (known === undefined) this.linkConfirmed(target)
      for (const range of [...unchecked.list, ...found.list]) target.unchecked.add(range)
      for (const range of lost.list) target.lost.add(range)
      for (const range of emptied.list) target.emptied.add(range)
      this.changed(target)
    }
    const [from, to] = [former.value, present.value]
    const isSuccessor = this.isSame(from.namespace, to.first, from.id)
    // The new id may share the counters that the former id could share.
    const inherits = this.#core.level >= SECOND_DATABASE_LEVEL && to.first === undefined && !to.isAccepted
    this.change(present, {
      order: from.order,
      emptied: to.emptied ?? from.emptied,
      heldUpTo: Math.max(from.heldUpTo, to.heldUpTo),
      missingSinceMs: to.missingSinceMs ?? from.missingSinceMs,
      uncommitted: [...(from.uncommitted ?? []), ...(to.uncommitted ?? [])],
      ...((isSuccessor || inherits) && { first: from.first, isAccepted: from.isAccepted }),
    })
    for (const alias of [former, ...this.#aliasesOf(former)]) this.change(alias, { aliasOf: to.id })
  }

  /**
   * Clears the warnings that a database shares a counter, was emptied, or has marker rows of unknown origin, because an
   * administrator has read and accepted them. The database may then draw from the counters of other databases.
   */
  accept(database: Database): void {
    const { first, emptied } = database.value
    this.change(database, {
      isAccepted: first !== undefined || this.#core.level >= SECOND_DATABASE_LEVEL,
      isEmptied: false,
      twinMs: undefined,
      aheadMs: undefined,
      foreignMarkMs: undefined,
      emptied: emptied && { ...emptied, isAccepted: true },
    })
  }

  #aliasesOf({ value: { namespace, id } }: Database): Database[] {
    return this.in(namespace).filter(({ value }) => value.aliasOf === id)
  }

  /**
   * Returns the database with this id, and adds it if it is new. Also deletes its expired records of confirmed numbers.
   * Returns undefined if a limit allows no further database.
   */
  open({ namespace, client }: Session, id: number): Database | undefined {
    const core = this.#core
    const generation = generationOf(core.wallMs)
    const known = this.get(namespace, id)
    if (known !== undefined) {
      this.#expire(known, generation)
      return known
    }
    for (const other of this.in(namespace)) this.#removeIfUnused(other, generation)
    if (this.isFull(namespace)) return undefined
    const database = this.link({
      namespace,
      id,
      order: core.order,
      client,
      sinceMs: core.wallMs,
      generation,
      issued: 0,
      isAsked: false,
      timelines: [],
      heldUpTo: 0,
      isEmptied: false,
      isAccepted: false,
    })
    core.rows.mark(database)
    return database
  }

  /**
   * Returns true if the namespace has reached the limit on records for table checks. The numbers of further counters
   * and databases are then not checked for lost rows.
   */
  isFull(namespace: string): boolean {
    return this.#core.namespaces.check(namespace, 'checks') !== undefined
  }

  /** Removes a database from the ledger, together with its alias ids and the records of its confirmed numbers. */
  remove(database: Database): void {
    for (const confirmed of [...database.confirmed.values()]) this.#remove(confirmed)
    for (const one of [database, ...this.#aliasesOf(database)]) {
      const { namespace, id } = one.value
      this.#table.delete(nameKey(namespace, String(id)))
      const sameId = this.#byId.get(id)!
      if (sameId.delete(one) && sameId.size === 0) this.#byId.delete(id)
      this.#core.rows.remove(one)
    }
  }

  link(row: DatabaseRow): Database {
    const database = new Database(row)
    this.#table.set(nameKey(row.namespace, String(row.id)), database)
    this.#byId.set(row.id, (this.#byId.get(row.id) ?? new Set<Database>()).add(database))
    return database
  }

  /**
   * Changes fields of a database's stored row. The fields are then sorted by name, so that the row does not depend on
   * the order in which they were set.
   */
  change(database: Database, change: DatabaseChange): void {
    const fields = Object.entries({ ...database.value, ...change }).filter(([, value]) => value !== undefined)
    database.value = Object.fromEntries(fields.sort(([a], [b]) => (a < b ? -1 : 1))) as unknown as DatabaseRow
    this.#core.rows.mark(database)
  }

  /**
   * Records a confirmed number, so that later checks expect its row in the table of the database for which it was
   * reserved.
   */
  noteConfirmed(session: Session, counter: Counter, value: string, binding: Binding): void {
    const generation = generationOf(binding.reservedMs)
    if (isExpired(generation, this.#core.wallMs)) return
    const confirmed =
      this.#byCounter
        .get(counter)
        ?.find((one) => one.generation === generation && one.database.value.id === binding.database) ??
      this.#openConfirmed(session, counter, binding.database, generation)
    if (confirmed === undefined) return
    confirmed.unchecked.add({ from: value, to: value })
    const { database } = confirmed
    const { reservedMs } = binding
    // A number that was reserved before the table was found empty may have lost its row before this confirmation
    // arrived. Its missing row must not count as a loss.
    if (reservedMs < (database.value.emptied?.checkedBy.seenMs ?? 0))
      confirmed.emptied.add({ from: value, to: value })
    else if (reservedMs >= (database.latest?.reservedMs ?? 0)) {
      database.latest = { counter: counter.tableKey, value, session: session.id, reservedMs, isNew: true }
      this.#core.rows.mark(database)
    }
    this.changed(confirmed)
  }

  /**
   * Applies the size limit to a record of confirmed numbers, updates its indexes, and marks it for the next checkpoint.
   * Call this method after each change of the record's ranges.
   */
  changed(confirmed: Confirmed): void {
    const { database, unchecked, found, lost } = confirmed
    for (const ranges of [unchecked, found, lost]) if (ranges.limit(RANGES_MAX)) confirmed.isIncomplete = true
    if (confirmed.emptied.list.length > RANGES_MAX) confirmed.emptied.limit(RANGES_MAX)
    database.pending.set(confirmed, unchecked.list.length > 0)
    if (lost.list.length > 0 || database.lacking.size > 0)
      database.lacking.set(confirmed, lost.list.length > 0)
    this.#core.rows.mark(confirmed)
  }

  confirmedOf(counter: Counter): readonly Confirmed[] {
    return this.#byCounter.get(counter) ?? []
  }

  /**
   * Returns the databases that have confirmed numbers of the counter with this key, or of another period of that counter.
   * The oldest database comes first.
   */
  usersOf(key: string): Database[] {
    const users = new Set([...(this.#byScope.get(scopeKeyOf({ key })) ?? [])].map((one) => one.database))
    return [...users].sort(({ value: a }, { value: b }) => a.order - b.order || a.id - b.id)
  }

  /**
   * Returns the confirmed numbers of a counter whose rows are missing from a database's table, and that no
   * administrator has declared as a gap or accepted.
   */
  lostOf(counter: Counter): (Range & { readonly database: number })[] {
    return (this.#byCounter.get(counter) ?? []).flatMap(({ lost, database }) =>
      lost.list.map((range) => ({ ...range, database: database.value.id })),
    )
  }

  /** Returns the confirmed numbers of a counter whose rows were deleted when a database's table was emptied. */
  emptiedOf(counter: Counter): Range[] {
    return (this.#byCounter.get(counter) ?? []).flatMap(({ emptied }) => emptied.list)
  }

  /**
   * Returns the counters that this database shares with another database, sorted by key. If both have drawn for the
   * same sequence, company and branch, the counters of all periods are included.
   */
  sharedCounters(database: Database): Counter[] {
    const scopes = new Set([...database.confirmed.values()].map(({ counter }) => scopeKeyOf(counter)))
    const shared = [...scopes]
      .map((scope) => [...this.#byScope.get(scope)!])
      .filter((all) => all.some((one) => one.database !== database))
    return [...new Set(shared.flat().map(({ counter }) => counter))].sort((a, b) => byCodeUnits(a.key, b.key))
  }

  /**
   * Stops expecting rows for these numbers in any database's table, because a gap record or a comparison with the
   * documents accounts for them.
   */
  forget(counter: Counter, range: Range): void {
    for (const confirmed of this.#byCounter.get(counter) ?? []) {
      const taken = [confirmed.unchecked, confirmed.found, confirmed.lost, confirmed.emptied].flatMap((one) =>
        one.take(range),
      )
      if (taken.length > 0) this.changed(confirmed)
    }
  }

  /** Deletes the records of a counter's confirmed numbers. Call this method when the counter is removed. */
  forgetCounter(counter: Counter): void {
    for (const confirmed of this.#byCounter.get(counter) ?? []) this.#remove(confirmed)
  }

  linkConfirmed(confirmed: Confirmed): void {
    const { database, counter, generation } = confirmed
    database.confirmed.set(confirmedKey(counter.tableKey, generation), confirmed)
    database.pending.set(confirmed, confirmed.unchecked.list.length > 0)
    database.lacking.set(confirmed, confirmed.lost.list.length > 0)
    this.#byCounter.set(counter, [...(this.#byCounter.get(counter) ?? []), confirmed])
    const scope = scopeKeyOf(counter)
    this.#byScope.set(scope, (this.#byScope.get(scope) ?? new Set<Confirmed>()).add(confirmed))
    this.#count(confirmed, 1)
  }

  #count({ database, counter }: Confirmed, sign: 1 | -1): void {
    const bytes = rowBytes.confirmed + CHARACTER_BYTES * counter.key.length
    this.#core.namespaces.open(database.value.namespace).charge('checks', sign * bytes)
  }

  #openConfirmed(session: Session, counter: Counter, id: number, generation: number): Confirmed | undefined {
    const database = this.open(session, id)
    // If the requested id is an alias (a former id of the table), the record may already exist under the current id.
    const known =
      database?.value.id === id
        ? undefined
        : database?.confirmed.get(confirmedKey(counter.tableKey, generation))
    if (known !== undefined) return known
    if (database === undefined || this.isFull(session.namespace)) return undefined
    const confirmed = new Confirmed(database, counter, generation)
    this.linkConfirmed(confirmed)
    const [first, ...later] = this.usersOf(counter.key)
    for (const second of later) {
      if (second.value.first === undefined) this.change(second, { first: first!.value.id })
    }
    return confirmed
  }

  #expire(database: Database, generation: number): void {
    if (database.value.generation >= generation) return
    this.change(database, { generation })
    const { limits, jobs } = this.#core
    const { namespace, id } = database.value
    if (database.confirmed.size > limits.stepMax)
      jobs.add({ kind: 'expire', namespace, after: '', database: id })
    else for (const confirmed of [...database.confirmed.values()]) this.#forgetIfExpired(confirmed)
  }

  expireStep(counters: SortedTable<Counter>, work: WorkOf<'expire'>): WorkOf<'expire'> | undefined {
    return this.visitSome(counters, work, (confirmed) => this.#forgetIfExpired(confirmed))
  }

  /**
   * Runs one step of a background job: calls `visit` for one database's records of confirmed numbers, over the next
   * `stepMax` counters. Returns the remaining work, or undefined at the end.
   */
  visitSome<W extends DatabaseWork>(
    counters: SortedTable<Counter>,
    work: W,
    visit: (confirmed: Confirmed) => void,
  ): W | undefined {
    const { stepMax } = this.#core.limits
    const database = this.get(work.namespace, work.database)
    const visited = counters.take(nameKey(work.namespace, ''), work.after, stepMax)
    for (const confirmed of visited.flatMap((counter) => this.confirmedOf(counter))) {
      if (confirmed.database === database) visit(confirmed)
    }
    return visited.length < stepMax ? undefined : { ...work, after: visited.at(-1)!.key }
  }

  #forgetIfExpired(confirmed: Confirmed): void {
    if (!isExpired(confirmed.generation, this.#core.wallMs)) return
    if (confirmed.lost.list.length === 0) {
      this.#remove(confirmed)
      return
    }
    confirmed.unchecked.takeAll()
    confirmed.found.takeAll()
    this.changed(confirmed)
  }

  #removeIfUnused(database: Database, generation: number): void {
    if (database.value.aliasOf !== undefined) return
    this.#expire(database, generation)
    const { issued, sinceMs } = database.value
    const lastUse = generationOf(Math.max(issued, sinceMs))
    if (database.confirmed.size === 0 && isExpired(lastUse, this.#core.wallMs)) this.remove(database)
  }

  #remove(confirmed: Confirmed): void {
    const { database, counter, generation } = confirmed
    database.confirmed.delete(confirmedKey(counter.tableKey, generation))
    database.pending.set(confirmed, false)
    database.lacking.set(confirmed, false)
    const others = this.#byCounter.get(counter)!.filter((one) => one !== confirmed)
    if (others.length > 0) this.#byCounter.set(counter, others)
    else this.#byCounter.delete(counter)
    const scope = scopeKeyOf(counter)
    this.#byScope.get(scope)!.delete(confirmed)
    if (this.#byScope.get(scope)!.size === 0) this.#byScope.delete(scope)
    this.#count(confirmed, -1)
    this.#core.rows.remove(confirmed)
  }
}

/**
 * Returns true if a generation (30-day period) is older than the previous one. Clients may soon delete the rows of its
 * numbers, so checks must not expect them.
 */
export function isExpired(generation: number, wallMs: number): boolean {
  return generation < generationOf(wallMs) - 1
}

function generationOf(wallMs: number): number {
  return Math.max(0, Math.floor(wallMs / GENERATION_MS))
}

function scopeKeyOf({ key }: Pick<Counter, 'key'>): string {
  return key.slice(0, key.lastIndexOf('\0'))
}
