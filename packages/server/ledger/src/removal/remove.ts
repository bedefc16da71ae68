import { expect } from '@tranca/messages'
import type { RequestOf } from '@tranca/protocol'
import { page } from '../capacity/page.ts'
import type { NewCounter } from '../core.ts'
import { nameKey, withNext } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import { changeLoss } from '../recovery/new-counters.ts'
import { type Found, invalid, type Refusal } from '../result.ts'
import type { Counter, Sequence } from '../sequence/sequence.ts'
import type { Sequences } from '../sequence/sequences.ts'
import type { State } from '../state.ts'
import { type Closure, labelOf } from './closures.ts'
import { checkItem, checkSessions, obstacleAt } from './obstacles.ts'
import {
  checkSelection,
  closureName,
  cursorAt,
  END,
  type Item,
  itemsOf,
  readCursor,
  sizeOf,
  willBeRemoved,
} from './selection.ts'

// The operation `sequence.remove` deletes one batch of rows of closed sequences. A batch has at most `stepMax` rows or
// records, unless a single row is larger. Each row is checked for obstacles again, because unsettled numbers and gaps
// may have changed while the records were exported.

type Request = RequestOf<'sequence.remove'>

interface Batch extends Found {
  readonly closure: Closure
  /** The rows that this batch deletes. They are all of the same kind, such as counters or sequences. */
  readonly items: readonly Item[]
  /**
   * A counter that has too many gap records for one batch. This batch deletes only some of its gap records, and keeps
   * the counter.
   */
  readonly cut?: Counter
  readonly next: string | undefined
}

export const sequenceRemove: SessionCommand<'sequence.remove', Batch> = {
  look(state, { namespace, id }, request) {
    const { before, isTenant, digest } = request
    const bad =
      checkSelection(request, state.core.wallMs) ??
      (isTenant ? checkSessions(state, namespace, id) : undefined)
    if (bad !== undefined) return bad
    if (!/^[0-9a-f]{64}$/.test(digest)) return invalid('digest', digest, expect('recordsDigest'))
    const key = nameKey(namespace, closureName(request))
    const closure = state.sequences.closures.table.get(key)
    if (closure === undefined || closure.value.order > request.revision) return obstacleAt(key, 'changed')
    const isClosed = before === undefined ? closure.value.isRemoved : before <= (closure.value.before ?? '')
    const isEarly = isTenant && request.after === END && state.sequences.table.in(namespace).size > 0
    return isClosed && !isEarly ? batchOf(state, namespace, request, closure) : obstacleAt(key, 'changed')
  },

  take(state, session, { before, scope, isTenant, digest, after }, { closure, items, cut, next: rest }) {
    const { sequences, core, history } = state
    const { namespace } = session
    const name = labelOf(closure.key)
    sequences.attested.add(digest, name, session, true)
    const counters = items.flatMap(({ kind, row }) => (kind === 'counter' ? [row] : []))
    forgetEvidence(sequences, namespace, counters)
    for (const item of items) removeItem(state, item)
    if (cut !== undefined) sequences.gaps.removeLast(cut, core.limits.stepMax)
    const next =
      rest ?? (isTenant && (after !== END || removeOtherTenantData(state, namespace)) ? END : undefined)
    const isUnfinished = closure.value.removed !== undefined || items.length > 0
    const removed = (closure.value.removed ?? 0) + counters.length
    const earlierCut = closure.value.cut
    sequences.closures.change(closure, {
      removed: next === undefined ? undefined : removed,
      cut:
        cut?.key ?? (earlierCut !== undefined && sequences.counters.has(earlierCut) ? earlierCut : undefined),
    })
    if (next === undefined && isUnfinished) {
      dropClosedMissingCounters(sequences)
      const reason = isTenant ? 'tenant' : scope ? 'counters' : before === undefined ? 'sequences' : 'periods'
      history.record('sequence.removed', session, { name, value: String(removed), reason, namespace })
    }
    return { ok: true, value: withNext({ counters: counters.length }, next) }
  },
}

function batchOf(state: State, namespace: string, request: Request, closure: Closure): Batch | Refusal {
  const cursor = readCursor(request.after)
  if ('ok' in cursor) return cursor
  const { wallMs, limits } = state.core
  const items: Item[] = []
  let left = limits.stepMax
  for (const item of itemsOf(state, namespace, request, cursor)) {
    const goes = willBeRemoved(request, item)
    const size = goes ? sizeOf(item) : 1
    const isFull = size > left && left < limits.stepMax
    if (isFull || item.kind !== (items[0] ?? item).kind)
      return { ok: true, closure, items, next: cursorAt(item) }
    left -= size
    if (!goes) continue
    const bad = checkItem(state, request, item, wallMs) ?? checkRecorded(state, request, item)
    if (bad !== undefined) return bad
    if (item.kind === 'counter' && item.row.gaps.length > limits.stepMax)
      return { ok: true, closure, items, cut: item.row, next: cursorAt(item) }
    items.push(item)
  }
  return { ok: true, closure, items, next: undefined }
}

/**
 * Refuses to remove a counter whose gap records have changed since it was closed, because the exported records may lack
 * that change. Also refuses to remove a sequence that other rows still refer to.
 */
function checkRecorded(state: State, { revision, closedMs }: Request, item: Item): Refusal | undefined {
  const isNewer =
    item.kind === 'counter' &&
    item.row.gaps.some(({ id, record }) => id > revision || Math.floor(record.filing?.wallMs ?? 0) > closedMs)
  const isNeeded = item.kind === 'sequence' && hasParts(state, item.row)
  return isNewer || isNeeded ? obstacleAt(item.row.key, 'changed') : undefined
}

function hasParts({ sequences, emergencies }: State, { key, counters }: Sequence): boolean {
  const below = [sequences.authorized, sequences.reconciliations, emergencies.entries]
  return counters.size > 0 || emergencies.entries.has(key) || below.some((table) => table.lastBelow(key))
}

function removeItem({ sequences, emergencies, core }: State, item: Item): void {
  if (item.kind === 'counter') {
    sequences.removeCounter(item.row)
    return
  }
  const { authorized: ranges, reconciliations: result, table: sequence } = sequences
  const tables = { ranges, result, sequence, emergency: emergencies.entries }
  tables[item.kind].delete(item.row.key)
  core.rows.remove(item.row)
}

/**
 * Deletes the references to removed counters from the state of the table checks, and from clients' reports of committed
 * numbers. The application may delete the rows of these counters from its table of numbers, so no check may search for
 * them.
 */
function forgetEvidence(
  { databases, claims, core }: Sequences,
  namespace: string,
  counters: readonly Counter[],
): void {
  const all = databases.in(namespace)
  if (all.length + claims.table.in(namespace).size === 0) return
  const keys = new Set(counters.map(({ tableKey }) => tableKey))
  for (const key of keys) claims.forget(nameKey(namespace, key))
  for (const database of all) {
    if (keys.has(database.value.oldest?.counter ?? '')) databases.change(database, { oldest: undefined })
    if (!keys.has(database.latest?.counter ?? '')) continue
    database.latest = undefined
    core.rows.mark(database)
  }
}

/**
 * Drops closed counters from the lists of missing counters that the cluster has kept since a restore, because closed
 * counters can never be created again.
 */
function dropClosedMissingCounters({ core, closures }: Sequences): void {
  const { refused, floors } = core.loss ?? {}
  const isOpen = (one: NewCounter) => closures.check(one.sequenceKey, one.scopeKey, undefined) === undefined
  if (refused !== undefined) changeLoss(core, { refused: refused.filter(isOpen) })
  if (floors !== undefined) changeLoss(core, { floors: floors.filter(isOpen) })
}

/**
 * Removes one batch of a tenant's other data: clients' reports of committed numbers, databases, or semaphore
 * definitions. Returns true if there was anything to remove.
 */
function removeOtherTenantData(
  { sequences: { claims, databases }, semaphores, core }: State,
  namespace: string,
): boolean {
  const { stepMax } = core.limits
  const asked = { prefix: '', limit: stepMax }
  const claimed = page(claims.table, namespace, asked, stepMax).keys
  for (const key of claimed) claims.forget(key)
  if (claimed.length > 0) return true
  const known = databases.in(namespace).sort((a, b) => a.value.id - b.value.id)
  // Removing a database also removes its aliases, so skip the entries that are already deleted.
  for (const database of known.slice(0, stepMax)) if (!database.gone) databases.remove(database)
  if (known.length > 0) return true
  const defined = page(semaphores.table, namespace, asked, stepMax, ({ explicit }) => explicit).keys
  for (const key of defined) {
    const semaphore = semaphores.table.get(key)!
    semaphore.explicit = false
    core.rows.mark(semaphore)
    semaphore.vanishIfIdle()
  }
  return defined.length > 0
}
