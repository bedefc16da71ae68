import sortedBtree from 'sorted-btree'
import { nameKey, namespaceOf } from '../names.ts'
import { CHARACTER_BYTES, type Kind } from './namespace.ts'
import type { Namespaces } from './namespaces.ts'

/** The rows that one namespace has in a table, by their full keys, which include the namespace. */
export interface NamespaceIndex<V> {
  readonly size: number
  get(key: string): V | undefined
  set(key: string, value: V): unknown
  delete(key: string): boolean
  keys(): Iterable<string>
  values(): Iterable<V>
  forEach(visit: (value: V, key: string) => void): unknown
}

/** The estimated memory of one row, not counting its key, and the kind of data to which it is charged. */
interface Cost {
  readonly kind: Kind
  readonly bytes: number
}

const NO_ROWS: NamespaceIndex<never> = new Map<string, never>()

/**
 * A table whose keys begin with a namespace and `\0`. The rows of each namespace are stored separately, so a read of
 * one namespace never visits the rows of another.
 */
export class NamespaceTable<V> {
  size = 0
  readonly #namespaces: Namespaces
  readonly #number: number
  readonly #cost: Cost | undefined

  /**
   * If `kind` is absent, the rows are not charged to the namespace's memory estimate. The table is then only an index
   * of rows that another table charges.
   */
  constructor(namespaces: Namespaces, kind?: Kind, bytes = 0) {
    this.#namespaces = namespaces
    this.#number = namespaces.nextTable()
    this.#cost = kind && { kind, bytes }
  }

  get(key: string): V | undefined {
    const namespace = this.#namespaces.byName.get(key.slice(0, key.indexOf('\0')))
    return (namespace?.parts[this.#number] as NamespaceIndex<V> | undefined)?.get(key)
  }

  has(key: string): boolean {
    return this.get(key) !== undefined
  }

  set(key: string, value: V): void {
    const name = key.slice(0, key.indexOf('\0'))
    const namespace = this.#namespaces.byName.get(name) ?? this.#namespaces.open(name)
    namespace.parts[this.#number] ??= this.newPart()
    const part = namespace.parts[this.#number] as NamespaceIndex<V>
    const { size } = part
    part.set(key, value)
    if (part.size === size) return
    this.size += 1
    if (this.#cost) namespace.charge(this.#cost.kind, this.#cost.bytes + CHARACTER_BYTES * key.length)
  }

  delete(key: string): void {
    const namespace = this.#namespaces.byName.get(key.slice(0, key.indexOf('\0')))
    if (!(namespace?.parts[this.#number] as NamespaceIndex<V> | undefined)?.delete(key)) return
    this.size -= 1
    if (this.#cost) namespace!.charge(this.#cost.kind, -this.#cost.bytes - CHARACTER_BYTES * key.length)
  }

  in(namespace: string): NamespaceIndex<V> {
    return (
      (this.#namespaces.byName.get(namespace)?.parts[this.#number] as NamespaceIndex<V> | undefined) ??
      NO_ROWS
    )
  }

  /**
   * Returns the namespaces that have a row in this table. They are sorted by name, because their insertion order
   * differs among members.
   */
  namespaces(): string[] {
    return [...this.#namespaces.byName.keys()].filter((name) => this.in(name).size > 0).sort()
  }

  /**
   * Yields all rows, one namespace after another. Within a namespace, only a {@link SortedTable} has the same order on
   * every member.
   */
  *values(): Generator<V> {
    if (this.size === 0) return
    for (const name of this.namespaces()) yield* this.in(name).values()
  }

  protected newPart(): NamespaceIndex<V> {
    return new Map()
  }
}

type Tree<V> = InstanceType<typeof sortedBtree.default<string, V>>

const STOP = { break: true } as const

/**
 * A table that keeps the rows of each namespace sorted by key, so their order is the same on every member. The table
 * must not be changed during an iteration.
 */
export class SortedTable<V> extends NamespaceTable<V> {
  /**
   * Yields the rows whose keys begin with `prefix` and sort after `after`. The prefix must contain at least the
   * namespace and its `\0`.
   */
  *from(prefix: string, after = ''): Generator<V> {
    const part = this.in(namespaceOf(prefix))
    if (part.size === 0) return
    for (const [key, value] of (part as Tree<V>).entries(after > prefix ? after : prefix)) {
      if (!key.startsWith(prefix)) return
      if (key !== after) yield value
    }
  }

  /**
   * Returns the first `max` rows whose keys begin with `prefix` and sort after `after`, like {@link from}. It allocates
   * no temporary object per row, because during a full garbage collection each megabyte of garbage costs the member
   * about 80 ms.
   */
  take(prefix: string, after = '', max = Number.POSITIVE_INFINITY): V[] {
    const rows: V[] = []
    const part = this.in(namespaceOf(prefix)) as Tree<V>
    if (part.size === 0) return rows
    const visit = (key: string, row: V): typeof STOP | undefined =>
      !key.startsWith(prefix) || (key !== after && rows.push(row) >= max) ? STOP : undefined
    part.forRange(after > prefix ? after : prefix, part.maxKey()!, true, visit)
    return rows
  }

  /**
   * Returns the first `max` rows after the key `after`, across all namespaces. An empty `after` starts at the first
   * row.
   */
  takeOfAll(after: string, max: number): V[] {
    const first = after === '' ? '' : namespaceOf(after)
    const rows: V[] = []
    for (const name of this.namespaces().filter((one) => one >= first)) {
      if (rows.length === max) break
      rows.push(...this.take(nameKey(name, ''), name === first ? after : '', max - rows.length))
    }
    return rows
  }

  /** Returns the last row whose key begins with `parent` followed by `\0`. */
  lastBelow(parent: string): V | undefined {
    const part = this.in(namespaceOf(`${parent}\0`))
    const [key, value] = (part.size > 0 && (part as Tree<V>).nextLowerPair(`${parent}\x01`)) || []
    return key?.startsWith(`${parent}\0`) ? value : undefined
  }

  /** Returns the number of keys that begin with `parent` followed by `\0`. */
  countBelow(parent: string): number {
    const part = this.in(namespaceOf(`${parent}\0`))
    return part.size === 0 ? 0 : (part as Tree<V>).forRange(`${parent}\0`, `${parent}\x01`, false)
  }

  protected override newPart(): NamespaceIndex<V> {
    return new sortedBtree.default<string, V>(undefined, sortedBtree.simpleComparator)
  }
}
