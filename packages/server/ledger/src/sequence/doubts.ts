import { rowBytes } from '../capacity/namespace.ts'
import { NamespaceTable, SortedTable } from '../capacity/namespace-table.ts'
import type { Core } from '../core.ts'
import { NUMBER_GUARDS_LEVEL } from '../levels.ts'
import { nameKey } from '../names.ts'
import type { Row, RowKey } from '../rows.ts'
import { Bindings } from './bindings.ts'
import type { Binding, Counter, Reservation } from './sequence.ts'

/** The `document` of a number whose reservation has ended before its program has confirmed it or rolled it back. */
export const HOLDER_LOST = 'holderLost'

/**
 * A number in doubt: a number that may be on a document, because the document was sent out or the holder of the
 * reservation was lost. The number has no holder, so it outlives its owner, its session and every TTL. The doubt ends
 * when a client or an administrator reports what happened to the document. The row key is `D/<id>`.
 */
export class Doubt implements Row {
  readonly counter: Counter
  readonly value: string
  /**
   * The id of this number in doubt. It is the id of the original reservation, or a new id if the number was set aside
   * (taken out of use because a document seems to have it already).
   */
  readonly id: number
  /** The id of the session that reserved the number before it went into doubt. The session may have ended. */
  readonly session: number
  readonly client: string
  readonly owner: string
  document: string
  /** The wall-clock time at which the number went into doubt, in milliseconds since the epoch. */
  readonly sinceMs: number
  /**
   * True if the number was in doubt when its counter was put on hold because the cluster had lost log entries, as in a
   * restore. These entries may have settled the number and issued it again, so the number must never become free.
   */
  isRestored = false
  readonly prefix: string | undefined
  /**
   * The application database whose table shows whether this number was committed. It is undefined if no database can
   * settle the number, for example because the number was reserved without one or its document was sent out.
   */
  binding: Binding | undefined
  /**
   * True if the number was taken out of use because a stored document seems to have it already, so that issuing it
   * again would block its counter. See `Suspect`.
   */
  readonly isSetAside: boolean
  /**
   * How many later holders failed to use this number after an earlier holder was lost; undefined if that does not
   * apply. The count is kept while the number is in doubt and waits for its database's answer, so that counting
   * continues if the number becomes free again.
   */
  readonly failures: number | undefined
  dirtyAt = -1
  stored = false
  gone = false

  constructor(counter: Counter, row: DoubtFields, id: number) {
    this.counter = counter
    this.value = row.value
    this.id = id
    this.session = row.session
    this.client = row.client
    this.owner = row.owner
    this.document = row.document
    this.sinceMs = row.sinceMs
    this.isRestored = row.isRestored
    this.prefix = row.prefix
    this.binding = row.binding
    this.isSetAside = row.isSetAside ?? false
    this.failures = row.failures
  }

  rowKey(): RowKey<'D'> {
    return `D/${this.id}`
  }

  rowValue() {
    const { counter, value, id, session, client, owner, document, sinceMs, isRestored } = this
    const { prefix, binding, isSetAside, failures } = this
    return {
      counter: counter.key,
      value,
      id,
      session,
      client,
      owner,
      document,
      sinceMs,
      isRestored,
      ...(prefix !== undefined && { prefix }),
      ...(binding !== undefined && { binding }),
      ...(isSetAside && { isSetAside: true as boolean }),
      ...(failures !== undefined && { failures }),
    }
  }
}

export function isOfLostHolder({ level }: Core, { document }: Doubt): boolean {
  return document === HOLDER_LOST && level >= NUMBER_GUARDS_LEVEL
}

interface DoubtFields
  extends Pick<Doubt, 'value' | 'session' | 'client' | 'owner' | 'document' | 'sinceMs' | 'isRestored'> {
  readonly prefix?: string | undefined
  readonly binding?: Binding | undefined
  readonly isSetAside?: boolean | undefined
  readonly failures?: number | undefined
}

/**
 * The reason why a reserved number goes into doubt: its document was sent out, its database must show whether it was
 * committed, or it is set aside because a document seems to have it.
 */
export type DoubtCause =
  | { readonly document: string }
  | { readonly binding: Binding; readonly failures: number | undefined }
  | { readonly binding: Binding; readonly failures: number | undefined; readonly document: string }
  | { readonly isSetAside: true }

/** The table of all numbers in doubt (numbers that may or may not be on a document). */
export class Doubts {
  readonly #core: Core
  /** The numbers in doubt, sorted by counter key and then by value. */
  readonly #table: SortedTable<Doubt>
  readonly #setAside: NamespaceTable<Doubt>
  /** The numbers in doubt that wait for their application database to show whether they were committed. */
  readonly bound = new Bindings<Doubt>()

  constructor(core: Core) {
    this.#core = core
    this.#table = new SortedTable(core.namespaces, 'numbers', rowBytes.doubt)
    this.#setAside = new NamespaceTable(core.namespaces)
  }

  get size(): number {
    return this.#table.size
  }

  /**
   * The wall-clock time at which the oldest number in doubt went into doubt, in milliseconds since the epoch; undefined
   * if there is none. The getter scans all numbers in doubt.
   */
  get oldestMs(): number | undefined {
    let oldest: Doubt | undefined
    this.#forEach((doubt) => {
      if (oldest === undefined || doubt.sinceMs < oldest.sinceMs) oldest = doubt
    })
    return oldest?.sinceMs
  }

  get setAside(): number {
    return this.#setAside.size
  }

  /**
   * The count of numbers that a client library has put in doubt because their database transactions ended early. The
   * getter scans all numbers in doubt.
   */
  get ofLostTransactions(): number {
    let count = 0
    this.#forEach(({ document }) => {
      if (document === 'transactionLost') count += 1
    })
    return count
  }

  #forEach(visit: (doubt: Doubt) => void): void {
    if (this.size > 0) for (const name of this.#table.namespaces()) this.#table.in(name).forEach(visit)
  }

  /**
   * Returns the numbers of a namespace that were set aside because a document seems to have them already, in no
   * particular order.
   */
  setAsideIn(namespace: string): Iterable<Doubt> {
    return this.#setAside.in(namespace).values()
  }

  all(): Iterable<Doubt> {
    return this.#table.values()
  }

  /**
   * Returns a namespace's numbers in doubt whose sequence name begins with `namePrefix`, sorted by counter and then by
   * value.
   */
  in(namespace: string, namePrefix = ''): Doubt[] {
    return this.#table.take(nameKey(namespace, namePrefix))
  }

  countIn(namespace: string): number {
    return this.#table.in(namespace).size
  }

  /** Returns a counter's numbers in doubt, in ascending order. */
  of(counter: Counter): Doubt[] {
    return counter.inDoubt === 0 ? [] : this.#table.take(`${counter.key}\0`)
  }

  /** Returns a counter's first `max` numbers in doubt whose values are above `after`. */
  take({ key, inDoubt }: Counter, after: string, max: number): Doubt[] {
    return inDoubt === 0 ? [] : this.#table.take(`${key}\0`, `${key}\0${after}`, max)
  }

  /**
   * Detaches a number in doubt from its application database, so that the database's table cannot settle the number any
   * more.
   */
  unbind(doubt: Doubt): void {
    if (doubt.binding === undefined) return
    this.bound.delete(doubt, doubt.binding)
    doubt.binding = undefined
    this.#core.rows.mark(doubt)
  }

  get(counter: Counter, value: string): Doubt | undefined {
    return counter.inDoubt === 0 ? undefined : this.#table.get(keyOf(counter, value))
  }

  /** Puts the number of a reservation in doubt. The caller must have ended the reservation already. */
  add({ counter, value, order, owner, prefix }: Reservation, cause: DoubtCause): void {
    const { session } = owner
    const who = { session: session.id, client: session.client, owner: owner.name }
    const row = {
      ...who,
      value,
      prefix,
      document: '',
      sinceMs: this.#core.wallMs,
      isRestored: false,
      ...cause,
    }
    // A number that is set aside (taken out of use) gets a new id. Its reservation has ended, so a repeated rollback
    // with the old reservation id must not match this doubt and free the number.
    const doubt = new Doubt(counter, row, 'isSetAside' in cause ? this.#core.nextOrder() : order)
    this.link(doubt)
    this.#core.rows.mark(doubt)
  }

  link(doubt: Doubt): void {
    this.#table.set(keyOf(doubt.counter, doubt.value), doubt)
    if (doubt.isSetAside) this.#setAside.set(keyOf(doubt.counter, doubt.value), doubt)
    doubt.counter.inDoubt += 1
    if (doubt.binding !== undefined) this.bound.add(doubt, doubt.binding)
  }

  remove(doubt: Doubt): void {
    if (doubt.isSetAside) this.#setAside.delete(keyOf(doubt.counter, doubt.value))
    this.#table.delete(keyOf(doubt.counter, doubt.value))
    doubt.counter.inDoubt -= 1
    if (doubt.binding !== undefined) this.bound.delete(doubt, doubt.binding)
    this.#core.rows.remove(doubt)
  }
}

function keyOf(counter: Counter, value: string): string {
  return `${counter.key}\0${value}`
}
