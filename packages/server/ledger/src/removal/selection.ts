import { expect } from '@tranca/messages'
import { endsBefore, fitsPattern } from '@tranca/protocol/internal'
import type { SortedTable } from '../capacity/namespace-table.ts'
import { UTC_OFFSET_MINUTES_MAX } from '../limits.ts'
import { isName, nameKey, nameOf } from '../names.ts'
import { invalid, type Refusal } from '../result.ts'
import type { Authorization } from '../sequence/authorized.ts'
import type { EmergencyEntry } from '../sequence/emergencies.ts'
import { isPeriod, periodOf } from '../sequence/period.ts'
import type { Reconciliation } from '../sequence/reconciliation.ts'
import type { Counter, Sequence } from '../sequence/sequence.ts'
import type { State } from '../state.ts'
import { fitsScope, type ScopePattern } from './closures.ts'

// This file selects the rows that a removal of sequences covers. The preview, the export of records and the deletion
// all visit these rows in the same order.

export interface Selection {
  readonly name: string
  readonly before?: string | undefined
  readonly scope?: ScopePattern | undefined
  readonly isTenant: boolean
}

/**
 * Returns the key, without the namespace, of the closure (the record of a removed name or closed periods) for this
 * selection.
 */
export function closureName({ name, scope }: Selection): string {
  return scope === undefined ? name : `${name}\0${scope.company}\0${scope.branch}`
}

/**
 * The kinds of rows, in the order of their removal. A counter is removed before the rows that restrict it, such as
 * authorized ranges. A sequence is removed after all rows that depend on it.
 */
const kinds = ['counter', 'ranges', 'result', 'emergency', 'sequence'] as const

export type Item =
  | { readonly kind: 'counter'; readonly row: Counter }
  | { readonly kind: 'ranges'; readonly row: Authorization }
  | { readonly kind: 'result'; readonly row: Reconciliation }
  | { readonly kind: 'emergency'; readonly row: EmergencyEntry }
  | { readonly kind: 'sequence'; readonly row: Sequence }

/**
 * The position at which the next page of a removal begins: the kind (`stage`) and key of a row, and how many of that
 * row's records the previous pages contained (`offset`).
 */
export interface Cursor {
  readonly stage: number
  readonly offset: number
  /** The key of the row at which the page begins, without the namespace. */
  readonly key: string
}

/** The page cursor that points past the last row of a removal. */
export const END = `${kinds.length} 0 `

export function cursorAt({ kind, row }: Item, offset = 0): string {
  return `${kinds.indexOf(kind)} ${offset} ${nameOf(row.key)}`
}

export function readCursor(after = '0 0 '): Cursor | Refusal {
  const [, stage, offset, key] = /^([0-5]) (\d{1,15}) (.*)$/s.exec(after) ?? []
  if (key === undefined) return invalid('after', after, expect('pageCursor'))
  return { stage: Number(stage), offset: Number(offset), key }
}

export function checkSelection(
  { name, before, scope, isTenant }: Selection,
  wallMs: number,
): Refusal | undefined {
  if (!isName(name) || name.includes('\0')) return invalid('name', name, expect('noNul'))
  if (isTenant && (name !== '*' || (before ?? scope) !== undefined))
    return invalid('name', name, expect('wholeTenant'))
  if (scope !== undefined && (scope.company + scope.branch).includes('\0'))
    return invalid('scope', `${scope.company}/${scope.branch}`, expect('scopeWithoutNul'))
  if (before === undefined) return undefined
  if (scope !== undefined) return invalid('before', before, expect('withoutScope'))
  const isWritten = (['year', 'month', 'day'] as const).some((reset) => isPeriod(before, reset))
  const today = periodOf(wallMs, UTC_OFFSET_MINUTES_MAX, 'day')
  return isWritten && before <= today ? undefined : invalid('before', before, expect('begunPeriod'))
}

/**
 * Yields, from `cursor` on, all rows whose sequence name matches the selection, including rows that will not be
 * removed. No table may change during the iteration.
 */
export function* itemsOf(
  { sequences, emergencies }: State,
  namespace: string,
  { name }: Selection,
  cursor: Cursor,
): Generator<Item> {
  const tables: Record<Item['kind'], SortedTable<Item['row']>> = {
    counter: sequences.counters,
    ranges: sequences.authorized,
    result: sequences.reconciliations,
    emergency: emergencies.entries,
    sequence: sequences.table,
  }
  const prefix = nameKey(namespace, name.endsWith('*') ? name.slice(0, -1) : name)
  const fits = ({ key }: Item['row']) => fitsPattern(partsOf(key).name, name)
  for (const [stage, kind] of kinds.entries()) {
    if (stage < cursor.stage) continue
    const begin = stage === cursor.stage ? nameKey(namespace, cursor.key) : ''
    const first = begin === '' ? undefined : tables[kind].get(begin)
    if (first !== undefined && fits(first)) yield { kind, row: first } as Item
    for (const row of tables[kind].from(prefix, begin)) {
      // Stop at the first row whose sequence name does not match. All rows of one name sort before the rows of longer
      // names, so no match can follow.
      if (!fits(row)) break
      yield { kind, row } as Item
    }
  }
}

export function willBeRemoved({ before, scope }: Selection, item: Item): boolean {
  if (scope !== undefined) {
    // The row of a sequence and the row of its database binding have no company in their key, so a removal by company
    // and branch never deletes them.
    const [, , company, branch = ''] = item.row.key.split('\0')
    return company !== undefined && fitsScope({ company, branch }, scope)
  }
  return before === undefined || (item.kind === 'counter' && endsBefore(item.row.period, before))
}

/**
 * Returns how many export records a row has. The count is used as the measure of the work to export or remove the row.
 */
export function sizeOf(item: Item): number {
  if (item.kind === 'counter') return 1 + item.row.free.rangeCount + item.row.gaps.length
  return item.kind === 'ranges' ? item.row.ranges.length : 1
}

/**
 * Splits a row key into namespace, sequence name, company, branch and period. Parts that the key does not have are
 * empty strings.
 */
export function partsOf(key: string) {
  const [namespace = '', name = '', company = '', branch = '', period = ''] = key.split('\0')
  return { namespace, name, company, branch, period }
}
