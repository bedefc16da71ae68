import { rowBytes } from '../capacity/namespace.ts'
import { NamespaceTable } from '../capacity/namespace-table.ts'
import type { Core } from '../core.ts'
import { CAPACITY_LEVEL } from '../levels.ts'
import { byCodeUnits, nameKey, namespaceOf } from '../names.ts'
import { count, flag, list, record, rowOf, type TypeOf, text } from '../row-shape.ts'
import type { Row, RowKey } from '../rows.ts'
import type { Counter } from '../sequence/sequence.ts'
import type { Databases } from './databases.ts'

/** A counter keeps its largest claims. The smaller ones count when an administrator has dismissed a larger one. */
const CLAIMS_MAX = 16
/** Below feature level 7. */
const COUNTERS_MAX = 100_000

export const claimedShape = rowOf({
  /** The largest value comes first. */
  claims: list(record({ value: text, database: count, client: text, isDismissed: flag })),
})
export type ClaimedRow = TypeOf<typeof claimedShape>

/** A client has seen the COMMIT of a number that the cluster does not remember having issued. */
export type Claim = ClaimedRow['claims'][number]

/** The claims on one counter, which may not exist. Row `M/<namespace>\0<its key in the table>`. */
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

  /** The largest claim that counts. */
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

/** What clients remember of the time that a restore has lost. A claim stays until an administrator has answered it. */
export class Claims {
  readonly table: NamespaceTable<Claimed>
  readonly #core: Core
  readonly #databases: Databases

  constructor(core: Core, databases: Databases) {
    this.#databases = databases
    this.#core = core
    this.table = new NamespaceTable(core.namespaces, 'reports', rowBytes.claims)
  }

  /** The largest number that a client has claimed for a counter. */
  largestOf(namespace: string, tableKey: string): string | undefined {
    return this.table.get(nameKey(namespace, tableKey))?.largest?.value
  }

  /** Returns false if the claim is known already, or if there is no room for it. */
  add(namespace: string, tableKey: string, claim: Omit<Claim, 'isDismissed'>): boolean {
    const key = nameKey(namespace, tableKey)
    if (!this.table.has(key) && this.table.size >= COUNTERS_MAX && this.#core.level < CAPACITY_LEVEL)
      return false
    const claimed = this.table.get(key) ?? new Claimed(key, [])
    if (claimed.claims.some(({ value }) => value === claim.value)) return false
    const claims = [...claimed.claims, { ...claim, isDismissed: false }]
    this.#set(claimed, claims.sort((a, b) => byCodeUnits(b.value, a.value)).slice(0, CLAIMS_MAX))
    return true
  }

  /** Call it when an administrator has set or released a counter. */
  answer(counter: Counter): void {
    if (this.table.in(namespaceOf(counter.key)).size === 0) return
    const claimed = this.table.get(nameKey(namespaceOf(counter.key), counter.tableKey))
    if (claimed === undefined) return
    const isOpen = ({ value, isDismissed }: Claim) => isDismissed && value > counter.last
    this.#set(claimed, claimed.claims.filter(isOpen))
  }

  /** The largest claim of each counter, if it is about this database. In the order of the counters. */
  of(namespace: string, database: number): Claimed[] {
    return [...this.table.in(namespace).values()]
      .filter(({ largest }) => this.#databases.isSame(namespace, largest?.database, database))
      .sort((a, b) => byCodeUnits(a.key, b.key))
  }

  /** This claim was wrong. It stays known, because its client repeats it. */
  dismiss(claimed: Claimed, claim: Claim): void {
    const changed = claimed.claims.map((one) => (one === claim ? { ...one, isDismissed: true } : one))
    this.#set(claimed, changed)
  }

  /** Its counter is removed. */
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
