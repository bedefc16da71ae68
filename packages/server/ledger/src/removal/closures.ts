import { counterKey } from '@tranca/protocol'
import { endsBefore, fitsPattern } from '@tranca/protocol/internal'
import { rowBytes } from '../capacity/namespace.ts'
import { NamespaceTable } from '../capacity/namespace-table.ts'
import type { Core } from '../core.ts'
import { limitTable, NAME_LENGTH_MAX } from '../limits.ts'
import { byCodeUnits, nameKey, nameOf, namespaceOf, withoutBlankEnds } from '../names.ts'
import { type Refusal, refuse } from '../result.ts'
import { count, flag, optional, rowOf, type TypeOf, text } from '../row-shape.ts'
import type { Row, RowKey } from '../rows.ts'
import { endOfPeriodMs } from '../sequence/period.ts'
import type { Counter } from '../sequence/sequence.ts'

const CLOSURES_MAX = limitTable.closuresMax.max
const PATTERNS_MAX = limitTable.patternsMax.max

export const closureShape = rowOf({
  /**
   * The ledger's order number (a value that only grows) at the time when these sequences or periods were last closed. A
   * removal is refused if its records were exported for the auditor before that time, because they are out of date.
   */
  order: count,
  /**
   * The boundary of the closed periods: all periods that end before this period begins are closed. The boundary only
   * moves forward.
   */
  before: optional(text),
  isRemoved: optional(flag),
  /** How many counters the removal has deleted so far. It is set only while the removal is unfinished. */
  removed: optional(count),
  /**
   * The key of a partly removed counter: the removal has deleted some of its gap records, but not yet the counter
   * itself.
   */
  cut: optional(text),
})
export type ClosureRow = TypeOf<typeof closureShape>

export interface ScopePattern {
  readonly company: string
  readonly branch: string
}

export function fitsScope({ company, branch }: ScopePattern, pattern: ScopePattern): boolean {
  return (
    fitsPattern(withoutBlankEnds(company), pattern.company) &&
    fitsPattern(withoutBlankEnds(branch), pattern.branch)
  )
}

/** Returns a readable label for a closure (a set of closed or removed counters), such as `nf/c*` or `nf/01/till-*`. */
export function labelOf(key: string): string {
  return nameOf(key)
    .replace(/\0\*$/, '')
    .replaceAll('\0', '/')
    .slice(0, NAME_LENGTH_MAX / 4)
}

/**
 * Returns true if the name of a closure (the record of a removal) is a pattern, and not one exact sequence name: it
 * ends with `*`, or selects companies and branches. Each request for a number must check all patterns of its namespace.
 */
function isPatternName(name: string): boolean {
  return name.endsWith('*') || name.includes('\0')
}

/**
 * A closure: the record that a sequence, or all sequences that match a pattern, were removed or have closed periods.
 * The row key is `X/<namespace>\0<pattern>`, followed by `\0<company>\0<branch>` if only some counters were removed.
 */
export class Closure implements Row {
  readonly key: string
  readonly pattern: string
  /**
   * The patterns for the company and branch of the removed counters; undefined if the removal applies to all companies
   * and branches.
   */
  readonly scope: ScopePattern | undefined
  value: ClosureRow
  dirtyAt = -1
  stored = false
  gone = false

  constructor(key: string, value: ClosureRow) {
    this.key = key
    const [pattern = '', company, branch = ''] = nameOf(key).split('\0')
    this.pattern = pattern
    this.scope = company === undefined ? undefined : { company, branch }
    this.value = value
  }

  rowKey(): RowKey<'X'> {
    return `X/${this.key}`
  }

  rowValue(): ClosureRow {
    return this.value
  }
}

type Change = { readonly [K in keyof ClosureRow]?: ClosureRow[K] | undefined }

const NONE: readonly Closure[] = []

/**
 * The table of removed sequence names and closed periods. Its rows outlive the deleted counters, so that none of these
 * counters can begin again and repeat numbers.
 */
export class Closures {
  readonly table: NamespaceTable<Closure>
  /**
   * The closures (closed sequences or periods) whose removal has begun and is not finished. The set is kept only in
   * memory.
   */
  readonly unfinished = new Set<Closure>()
  readonly #patterns: NamespaceTable<Closure>
  readonly #core: Core

  constructor(core: Core) {
    this.#core = core
    this.table = new NamespaceTable(core.namespaces, 'reports', rowBytes.closure)
    this.#patterns = new NamespaceTable(core.namespaces)
  }

  /** Returns the refusal `sequenceRemoved` if the sequence's name matches a removed name or pattern. */
  checkName(sequenceKey: string): Refusal | undefined {
    if (this.table.size === 0) return undefined
    const [pattern] = this.#matchingClosures(sequenceKey)
      .filter(({ value, scope }) => value.isRemoved && scope === undefined)
      .map((one) => one.pattern)
      .sort(byCodeUnits)
    if (pattern === undefined) return undefined
    return refuse('sequenceRemoved', {
      namespace: namespaceOf(sequenceKey),
      name: nameOf(sequenceKey),
      pattern,
    })
  }

  closedBefore(sequenceKey: string): string | undefined {
    return this.#matchingClosures(sequenceKey)
      .flatMap(({ value }) => value.before ?? [])
      .sort(byCodeUnits)
      .at(-1)
  }

  /**
   * Returns the closed periods and the removed companies and branches of a sequence. A program in emergency mode
   * (without the cluster) must refuse to issue numbers for them.
   */
  endedOf(sequenceKey: string): { closedBefore?: string; removed?: ScopePattern[] } {
    const closedBefore = this.closedBefore(sequenceKey)
    const removed = this.#matchingClosures(sequenceKey)
      .filter(({ value }) => value.isRemoved)
      .sort((a, b) => byCodeUnits(a.key, b.key))
      .map(({ scope }) => ({ company: '*', branch: '*', ...scope }))
    return { ...(closedBefore && { closedBefore }), ...(removed.length > 0 && { removed }) }
  }

  /**
   * Refuses new numbers for a counter that is removed or whose period is closed. An existing counter of a closed period
   * keeps working until the period ends in the sequence's time zone. A missing counter of a closed period is always
   * refused, whatever happens to clocks and time zones.
   */
  check(sequenceKey: string, scopeKey: string, counter: Counter | undefined): Refusal | undefined {
    if (this.table.size === 0) return undefined
    const [company = '', branch = '', period = ''] = scopeKey.split('\0')
    const removed = this.checkName(sequenceKey) ?? this.#checkScope(sequenceKey, { company, branch })
    if (removed !== undefined) return removed
    const before = this.closedBefore(sequenceKey)
    if (!endsBefore(period, before)) return undefined
    if (counter && endOfPeriodMs(period, counter.sequence.spec.utcOffsetMinutes) >= this.#core.wallMs)
      return undefined
    return refuse('periodClosed', {
      namespace: namespaceOf(sequenceKey),
      name: nameOf(sequenceKey),
      period,
      before,
    })
  }

  #checkScope(sequenceKey: string, asked: ScopePattern): Refusal | undefined {
    const [closure] = this.#matchingClosures(sequenceKey)
      .filter(({ scope }) => scope !== undefined && fitsScope(asked, scope))
      .sort((a, b) => byCodeUnits(a.key, b.key))
    if (closure === undefined) return undefined
    const { pattern, scope } = closure
    return refuse('sequenceRemoved', {
      namespace: namespaceOf(sequenceKey),
      name: nameOf(sequenceKey),
      pattern,
      ...scope,
    })
  }

  /**
   * Refuses a closed counter only if it is deleted or partly deleted. Until then, the counter can still be read, and
   * its numbers can be settled.
   */
  checkGone(sequenceKey: string, scopeKey: string, counter: Counter | undefined): Refusal | undefined {
    if (this.table.size === 0) return undefined
    const isGone =
      counter === undefined ||
      this.#matchingClosures(sequenceKey).some(({ value }) => value.cut === counter.key)
    return isGone ? this.check(sequenceKey, scopeKey, undefined) : undefined
  }

  /**
   * Returns true if a key from the application's table `tranca_numbers` certainly belongs to a closed counter. In these
   * keys, `_` stands for special characters of the original names, so the method tries the most likely characters to
   * rebuild the names.
   */
  hasTableKey(namespace: string, tableKey: string): boolean {
    if (this.table.in(namespace).size === 0) return false
    const shown = tableKey.slice(0, tableKey.lastIndexOf('#')).split('/')
    return ['_', ' ', '/', ':'].some((character) => {
      const [name = '', company = '', branch = '', period = ''] = shown.map((part) =>
        part.replaceAll('_', character),
      )
      const isClosed =
        this.check(nameKey(namespace, name), `${company}\0${branch}\0${period}`, undefined) !== undefined
      return isClosed && counterKey(namespace, name, { company, branch, period }) === tableKey
    })
  }

  /**
   * Refuses new closures (removed names or closed periods) if the namespace would have too many. The memory limit is
   * not checked, because a removal is the way to free memory in a full namespace.
   */
  checkRoom(namespace: string, patterns: readonly string[]): Refusal | undefined {
    const added = patterns.filter((pattern) => !this.table.has(nameKey(namespace, pattern)))
    if (this.table.in(namespace).size + added.length > CLOSURES_MAX)
      return refuse('namesExceeded', { max: CLOSURES_MAX })
    const wide = this.#patterns.in(namespace).size + added.filter(isPatternName).length
    return wide > PATTERNS_MAX ? refuse('namesExceeded', { max: PATTERNS_MAX }) : undefined
  }

  /**
   * Records that the sequences with this key are removed, or that more of their periods are closed. Returns true if
   * anything was closed that was not closed before.
   */
  close(key: string, { before, isRemoved }: Change): boolean {
    const known = this.table.get(key)?.value
    const more = {
      ...(before !== undefined && before > (known?.before ?? '') && { before }),
      ...(isRemoved === true && known?.isRemoved !== true && { isRemoved }),
    }
    if (Object.keys(more).length === 0) return false
    const order = this.#core.nextOrder()
    this.change(this.table.get(key) ?? this.link(key, { order }), { ...more, order })
    return true
  }

  /**
   * Changes fields of a closure (the record of a removed name or closed periods). The value `undefined` deletes a
   * field. A closure that then closes nothing is deleted.
   */
  change(closure: Closure, change: Change): void {
    const { order, before, isRemoved, removed, cut } = { ...closure.value, ...change }
    closure.value = {
      order: order!,
      ...(before !== undefined && { before }),
      ...(isRemoved && { isRemoved }),
      ...(removed !== undefined && { removed }),
      ...(cut !== undefined && { cut }),
    }
    if (removed === undefined) this.unfinished.delete(closure)
    else this.unfinished.add(closure)
    if (before !== undefined || isRemoved) {
      this.#core.rows.mark(closure)
      return
    }
    this.#patterns.delete(closure.key)
    this.table.delete(closure.key)
    this.#core.rows.remove(closure)
  }

  link(key: string, value: ClosureRow): Closure {
    const closure = new Closure(key, value)
    this.table.set(key, closure)
    if (isPatternName(nameOf(key))) this.#patterns.set(key, closure)
    if (value.removed !== undefined) this.unfinished.add(closure)
    return closure
  }

  /** Returns the closures (removed names and closed periods) of a namespace, sorted by key. */
  in(namespace: string): Closure[] {
    return [...this.table.in(namespace).values()].sort((a, b) => byCodeUnits(a.key, b.key))
  }

  /**
   * Returns the closures (removed names and closed periods) whose name or pattern matches the sequence, in no
   * particular order.
   */
  #matchingClosures(sequenceKey: string): readonly Closure[] {
    if (this.table.size === 0) return NONE
    const namespace = namespaceOf(sequenceKey)
    if (this.table.in(namespace).size === 0) return NONE
    const name = nameOf(sequenceKey)
    const own = this.table.get(sequenceKey)
    const found = own === undefined || isPatternName(name) ? [] : [own]
    for (const one of this.#patterns.in(namespace).values())
      if (fitsPattern(name, one.pattern)) found.push(one)
    return found
  }
}
