import { nameKey, withNext } from '../names.ts'
import type { Read } from '../operation.ts'
import type { State } from '../state.ts'
import { checkItem, checkSessions } from './obstacles.ts'
import { recordsOf } from './records.ts'
import {
  checkSelection,
  closureName,
  cursorAt,
  itemsOf,
  partsOf,
  readCursor,
  type Selection,
  sizeOf,
  willBeRemoved,
} from './selection.ts'

// The read `sequence.removal` shows what a removal would delete, and exports the records of it, page by page. A page
// ends at the latest when it has covered `stepMax` or more rows or records.

const NAMES_MAX = 5
/**
 * The length of exported records, in characters, at which a page ends. The page still fits into one protocol frame with
 * one more record and three bytes for each character.
 */
const RECORDS_LENGTH_MAX = 150_000

export const sequenceRemoval: Read<'sequence.removal'> = (state, request, namespace, wallMs) => {
  const { isTenant, withRecords } = request
  const cursor = readCursor(request.after)
  if ('ok' in cursor) return cursor
  const bad =
    checkSelection(request, wallMs) ??
    (isTenant ? checkSessions(state, namespace, request.session) : undefined)
  if (bad !== undefined) return bad
  const counts = { sequences: 0, counters: 0, gaps: 0 }
  const names = new Set<string>()
  let [records, drawnMs, left] = ['', 0, state.core.limits.stepMax]
  const isFull = () => left <= 0 || records.length >= RECORDS_LENGTH_MAX
  const page = (next?: string) => {
    const value = {
      ...counts,
      ...otherTenantCounts(state, namespace, isTenant && request.after === undefined),
      names: [...names],
      ...(drawnMs > 0 && { drawnMs: Math.floor(drawnMs) }),
      state: stateOf(state, namespace, request),
      records,
    }
    return { ok: true, value: withNext(value, next) } as const
  }
  for (const item of itemsOf(state, namespace, request, cursor)) {
    if (isFull()) return page(cursorAt(item))
    const goes = willBeRemoved(request, item)
    let offset = cursorAt(item, cursor.offset) === request.after ? cursor.offset : 0
    if (offset === 0) {
      const obstacle = checkItem(state, request, item, wallMs)
      if (obstacle !== undefined) return obstacle
      if (item.kind === 'sequence' && (request.before === undefined || item.row.spec.reset !== 'never'))
        counts.sequences += 1
      if (goes && names.size < NAMES_MAX) names.add(partsOf(item.row.key).name)
      if (goes && item.kind === 'counter') {
        counts.counters += 1
        counts.gaps += item.row.gaps.length
        drawnMs = Math.max(drawnMs, item.row.movedMs ?? 0)
      }
    }
    const leftBefore = left
    // Export the definition of a sequence even if the sequence itself is not removed, because the records of its
    // counters are hard to interpret without it.
    for (const record of withRecords && (goes || item.kind === 'sequence') ? recordsOf(item, offset) : []) {
      if (isFull()) return page(cursorAt(item, offset))
      records += `${JSON.stringify(record)}\n`
      offset += 1
      left -= 1
    }
    if (left === leftBefore) left -= goes ? sizeOf(item) : 1
  }
  return page()
}

function otherTenantCounts({ semaphores, sequences }: State, namespace: string, isCounted: boolean) {
  if (!isCounted) return { semaphores: 0, databases: 0 }
  return {
    semaphores: semaphores.table.in(namespace).size,
    databases: sequences.databases.in(namespace).length,
  }
}

function stateOf({ sequences }: State, namespace: string, selection: Selection): string {
  const { before } = selection
  const closed = sequences.closures.table.get(nameKey(namespace, closureName(selection)))?.value
  const isCovered = before === undefined ? closed?.isRemoved === true : before <= (closed?.before ?? '')
  return !isCovered ? 'open' : closed?.removed === undefined ? 'removed' : 'closed'
}
