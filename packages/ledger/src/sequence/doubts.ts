import { rowBytes } from '../capacity/namespace.ts'
import { NamespaceTable, SortedTable } from '../capacity/namespace-table.ts'
import type { Core } from '../core.ts'
import { nameKey } from '../names.ts'
import type { Row, RowKey } from '../rows.ts'
import { Bindings } from './bindings.ts'
import type { Binding, Counter, Reservation } from './sequence.ts'

/**
 * A number that may be on a document: the document was sent, or the holder was lost. Nobody holds it: it outlives its owner, its session and every TTL, and
 * ends when somebody says what became of the document. Row `D/<id>`.
 */
export class Doubt implements Row {
  readonly counter: Counter
  readonly value: string
  /** That of the reservation; a new one if the number was set aside. */
  readonly id: number
  /** Who sent the document. The session may have ended. */
  readonly session: number
  readonly client: string
  readonly owner: string
  document: string
  /** Wall clock, epoch ms. */
  readonly sinceMs: number
  /**
   * It comes from a restored state. A lost entry may have settled it and issued the number again, so the number never
   * becomes free.
   */
  isRestored = false
  readonly prefix: string | undefined
  /** The database that knows what became of it. A document that was sent needs other evidence, so it has none. */
  binding: Binding | undefined
  /** It stalled its counter: see `Suspect`. */
  readonly isSetAside: boolean
  /** Of a suspect number that waits for its database. It stays suspect if it comes back. */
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

interface DoubtFields
  extends Pick<Doubt, 'value' | 'session' | 'client' | 'owner' | 'document' | 'sinceMs' | 'isRestored'> {
  readonly prefix?: string | undefined
  readonly binding?: Binding | undefined
  readonly isSetAside?: boolean | undefined
  readonly failures?: number | undefined
}

/** Why a reservation goes into doubt. */
export type DoubtCause =
  | { readonly document: string }
  | { readonly binding: Binding; readonly failures: number | undefined }
  | { readonly binding: Binding; readonly failures: number | undefined; readonly document: string }
  | { readonly isSetAside: true }

/** All numbers in doubt. */
export class Doubts {
  readonly #core: Core
  /** By counter and value. */
  readonly #table: SortedTable<Doubt>
  readonly #setAside: NamespaceTable<Doubt>
  /** Those that wait for a database. */
  readonly bound = new Bindings<Doubt>()

  constructor(core: Core) {
    this.#core = core
    this.#table = new SortedTable(core.namespaces, 'numbers', rowBytes.doubt)
    this.#setAside = new NamespaceTable(core.namespaces)
  }

  get size(): number {
    return this.#table.size
  }

  /** Wall clock of the oldest one, epoch ms. Looks at all of them. */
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

  /** Those that a client library has put in doubt because their transactions ended early. Looks at all of them. */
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

  /** In no meaningful order. */
  setAsideIn(namespace: string): Iterable<Doubt> {
    return this.#setAside.in(namespace).values()
  }

  all(): Iterable<Doubt> {
    return this.#table.values()
  }

  /** By counter and value. */
  in(namespace: string, namePrefix = ''): Doubt[] {
    return this.#table.take(nameKey(namespace, namePrefix))
  }

  countIn(namespace: string): number {
    return this.#table.in(namespace).size
  }

  /** By value. */
  of(counter: Counter): Doubt[] {
    return counter.inDoubt === 0 ? [] : this.#table.take(`${counter.key}\0`)
  }

  /** The first `max` of them whose values are above `after`. */
  take({ key, inDoubt }: Counter, after: string, max: number): Doubt[] {
    return inDoubt === 0 ? [] : this.#table.take(`${key}\0`, `${key}\0${after}`, max)
  }

  /** Its database no longer decides about it. */
  unbind(doubt: Doubt): void {
    if (doubt.binding === undefined) return
    this.bound.delete(doubt, doubt.binding)
    doubt.binding = undefined
    this.#core.rows.mark(doubt)
  }

  get(counter: Counter, value: string): Doubt | undefined {
    return counter.inDoubt === 0 ? undefined : this.#table.get(keyOf(counter, value))
  }

  /** The reservation has ended already. */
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
    // The reservation of a number that is set aside has ended, so a repeated rollback of it must not find the doubt.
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
