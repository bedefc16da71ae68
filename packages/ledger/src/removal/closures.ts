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
  /** Records that were read before this order number say nothing about it. */
  order: count,
  /** The periods that end before this one are closed. It only grows. */
  before: optional(text),
  isRemoved: optional(flag),
  /** Only while a removal is unfinished: how many counters it has removed. */
  removed: optional(count),
  /** The key of a counter that has lost some of its gap records to that removal. */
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

/** The name of a closure for people, such as `nf/c*` or `nf/01/till-*`. */
export function labelOf(key: string): string {
  return nameOf(key)
    .replace(/\0\*$/, '')
    .replaceAll('\0', '/')
    .slice(0, NAME_LENGTH_MAX / 4)
}

/** Whether it is more than one name. Each draw looks at all of these. */
function isWide(name: string): boolean {
  return name.endsWith('*') || name.includes('\0')
}

/** What has ended of a sequence, or of all that begin alike. Row `X/<namespace>\0<pattern>`, perhaps with `\0<company>\0<branch>`. */
export class Closure implements Row {
  readonly key: string
  readonly pattern: string
  /** Only the counters that fit these two patterns have ended. */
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

/** Removed names and closed periods. They outlive their counters, so that none of those begins again. */
export class Closures {
  readonly table: NamespaceTable<Closure>
  /** Their removals have begun, and are not finished. It is not stored. */
  readonly unfinished = new Set<Closure>()
  readonly #patterns: NamespaceTable<Closure>
  readonly #core: Core

  constructor(core: Core) {
    this.#core = core
    this.table = new NamespaceTable(core.namespaces, 'reports', rowBytes.closure)
    this.#patterns = new NamespaceTable(core.namespaces)
  }

  /** Refuses a removed name. */
  checkName(sequenceKey: string): Refusal | undefined {
    if (this.table.size === 0) return undefined
    const [pattern] = this.#of(sequenceKey)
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
    return this.#of(sequenceKey)
      .flatMap(({ value }) => value.before ?? [])
      .sort(byCodeUnits)
      .at(-1)
  }

  /** What a program must refuse while it issues numbers without the cluster. */
  endedOf(sequenceKey: string): { closedBefore?: string; removed?: ScopePattern[] } {
    const closedBefore = this.closedBefore(sequenceKey)
    const removed = this.#of(sequenceKey)
      .filter(({ value }) => value.isRemoved)
      .sort((a, b) => byCodeUnits(a.key, b.key))
      .map(({ scope }) => ({ company: '*', branch: '*', ...scope }))
    return { ...(closedBefore && { closedBefore }), ...(removed.length > 0 && { removed }) }
  }

  /**
   * Refuses new numbers. A counter goes on until its period ends in its own time zone. One that is absent never begins, whatever
   * becomes of clocks and time zones.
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
    const [closure] = this.#of(sequenceKey)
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

  /** Refuses only if the counter is gone, or half gone. Until then, it can be read and settled. */
  checkGone(sequenceKey: string, scopeKey: string, counter: Counter | undefined): Refusal | undefined {
    if (this.table.size === 0) return undefined
    const isGone =
      counter === undefined || this.#of(sequenceKey).some(({ value }) => value.cut === counter.key)
    return isGone ? this.check(sequenceKey, scopeKey, undefined) : undefined
  }

  /** Whether a key of `tranca_numbers` is certainly that of a closed counter. Its `_` may stand for other characters. */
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

  /** Memory is not asked: a removal is the way out of a full namespace. */
  checkRoom(namespace: string, patterns: readonly string[]): Refusal | undefined {
    const added = patterns.filter((pattern) => !this.table.has(nameKey(namespace, pattern)))
    if (this.table.in(namespace).size + added.length > CLOSURES_MAX)
      return refuse('namesExceeded', { max: CLOSURES_MAX })
    const wide = this.#patterns.in(namespace).size + added.filter(isWide).length
    return wide > PATTERNS_MAX ? refuse('namesExceeded', { max: PATTERNS_MAX }) : undefined
  }

  /** Adds to what is closed already. Returns whether that is more than before. */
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

  /** `undefined` removes a field. A closure that closes nothing goes. */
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
    if (isWide(nameOf(key))) this.#patterns.set(key, closure)
    if (value.removed !== undefined) this.unfinished.add(closure)
    return closure
  }

  /** In the order of their keys. */
  in(namespace: string): Closure[] {
    return [...this.table.in(namespace).values()].sort((a, b) => byCodeUnits(a.key, b.key))
  }

  /** In no meaningful order. */
  #of(sequenceKey: string): readonly Closure[] {
    if (this.table.size === 0) return NONE
    const namespace = namespaceOf(sequenceKey)
    if (this.table.in(namespace).size === 0) return NONE
    const name = nameOf(sequenceKey)
    const own = this.table.get(sequenceKey)
    const found = own === undefined || isWide(name) ? [] : [own]
    for (const one of this.#patterns.in(namespace).values())
      if (fitsPattern(name, one.pattern)) found.push(one)
    return found
  }
}
