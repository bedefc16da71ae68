import { rowBytes } from '../capacity/namespace.ts'
import { NamespaceTable } from '../capacity/namespace-table.ts'
import type { Core } from '../core.ts'
import { byCodeUnits, nameKey, namespaceOf } from '../names.ts'
import { count, flag, list, record, rowOf, type TypeOf, text } from '../row-shape.ts'
import type { Row, RowKey } from '../rows.ts'
import type { Counter } from '../sequence/sequence.ts'
import type { Databases } from './databases.ts'

/**
 * The limit on the claims (numbers that clients saw committed, but that a restore has lost) kept for one counter. The
 * largest ones are kept. A smaller one takes effect when an administrator has dismissed the larger ones.
 */
const CLAIMS_MAX = 16

export const claimedShape = rowOf({
  /** The numbers of this counter that clients have reported as committed, the largest first. */
  claims: list(record({ value: text, database: count, client: text, isDismissed: flag })),
})
export type ClaimedRow = TypeOf<typeof claimedShape>

/** A client's report that it has seen the COMMIT of a number of which the restored cluster has no record. */
export type Claim = ClaimedRow['claims'][number]

/**
 * The claims (numbers that clients saw committed, but that a restore has lost) for one counter. The counter may not
 * exist in the ledger. Stored as row `M/<namespace>\0<the counter's key in tranca_numbers>`.
 */
export class Claimed implements Row {
  readonly key: string
  claims: readonly Claim[]
  dirtyAt = -1
  stored = false
  gone = false

  constructor(key: string, claims: readonly Claim[]) {
    this.key = key
    this.claims = claims
  }

  /**
   * The largest of this counter's claims (numbers that clients reported as committed) that no administrator has
   * dismissed, or undefined if there is none.
   */
  get largest(): Claim | undefined {
    return this.claims.find(({ isDismissed }) => !isDismissed)
  }

  rowKey(): RowKey<'M'> {
    return `M/${this.key}`
  }

  rowValue(): ClaimedRow {
    return { claims: this.claims }
  }
}

/**
 * All claims: numbers that clients saw committed, but that a restore of the cluster has lost. A claim stays until an
 * administrator sets, releases or removes its counter, or dismisses the claim.
 */
export class Claims {
  readonly table: NamespaceTable<Claimed>
  readonly #core: Core
  readonly #databases: Databases

  constructor(core: Core, databases: Databases) {
    this.#databases = databases
    this.#core = core
    this.table = new NamespaceTable(core.namespaces, 'reports', rowBytes.claims)
  }

  /**
   * Returns the largest number of a counter that a client has reported as committed, and that no administrator has
   * dismissed.
   */
  largestOf(namespace: string, tableKey: string): string | undefined {
    return this.table.get(nameKey(namespace, tableKey))?.largest?.value
  }

  /** Stores a client's report of a committed number. Returns false if that number is already stored. */
  add(namespace: string, tableKey: string, claim: Omit<Claim, 'isDismissed'>): boolean {
    const key = nameKey(namespace, tableKey)
    const claimed = this.table.get(key) ?? new Claimed(key, [])
    if (claimed.claims.some(({ value }) => value === claim.value)) return false
    const claims = [...claimed.claims, { ...claim, isDismissed: false }]
    this.#set(claimed, claims.sort((a, b) => byCodeUnits(b.value, a.value)).slice(0, CLAIMS_MAX))
    return true
  }

  /**
   * Deletes a counter's claims (numbers that clients reported as committed), except dismissed ones above the counter's
   * last number. Call this method when an administrator has set or released the counter.
   */
  answer(counter: Counter): void {
    if (this.table.in(namespaceOf(counter.key)).size === 0) return
    const claimed = this.table.get(nameKey(namespaceOf(counter.key), counter.tableKey))
    if (claimed === undefined) return
    const isOpen = ({ value, isDismissed }: Claim) => isDismissed && value > counter.last
    this.#set(claimed, claimed.claims.filter(isOpen))
  }

  /**
   * Returns the claims (numbers that clients reported as committed) of each counter whose largest undismissed claim
   * comes from the given database, sorted by key.
   */
  of(namespace: string, database: number): Claimed[] {
    return [...this.table.in(namespace).values()]
      .filter(({ largest }) => this.#databases.isSame(namespace, largest?.database, database))
      .sort((a, b) => byCodeUnits(a.key, b.key))
  }

  /**
   * Marks a claim (a number that a client reported as committed) as wrong. The claim stays stored, so that it is
   * ignored when the client repeats it.
   */
  dismiss(claimed: Claimed, claim: Claim): void {
    const changed = claimed.claims.map((one) => (one === claim ? { ...one, isDismissed: true } : one))
    this.#set(claimed, changed)
  }

  /** Deletes all claims (numbers that clients reported as committed) of a counter that is being removed. */
  forget(key: string): void {
    const claimed = this.table.get(key)
    if (claimed !== undefined) this.#set(claimed, [])
  }

  #set(claimed: Claimed, claims: readonly Claim[]): void {
    claimed.claims = claims
    if (claims.length > 0) {
      this.table.set(claimed.key, claimed)
      this.#core.rows.mark(claimed)
    } else {
      this.table.delete(claimed.key)
      this.#core.rows.remove(claimed)
    }
  }
}
