import { endsBefore } from '@tranca/protocol/internal'
import { nameKey, withoutBlankEnds } from '../names.ts'
import { type Detail, type Refusal, refuse } from '../result.ts'
import type { Authorization } from '../sequence/authorized.ts'
import { type EmergencyEntry, TWICE } from '../sequence/emergencies.ts'
import { isUnfiled } from '../sequence/filing.ts'
import { isHeldOrClaimed } from '../sequence/holds.ts'
import { endOfPeriodMs, periodOf } from '../sequence/period.ts'
import type { Reconciliation } from '../sequence/reconciliation.ts'
import type { Counter, Sequence } from '../sequence/sequence.ts'
import type { State } from '../state.ts'
import { type Item, partsOf, type Selection, willBeRemoved } from './selection.ts'

// This file finds the obstacles that prevent the removal of a sequence or counter: it is still in use, or it has open
// work such as an undeclared gap.

type Obstacle =
  | 'reserved'
  | 'inDoubt'
  | 'held'
  | 'unsettled'
  | 'missing'
  | 'differs'
  | 'twice'
  | 'unfiled'
  | 'hole'
  | 'range'
  | 'site'
  | 'periodOpen'
  | 'changed'
  | 'unfinished'

export function obstacleAt(key: string, obstacle: Obstacle, more: Detail = {}): Refusal {
  return refuse('removalRefused', { obstacle, ...partsOf(key), ...more })
}

export function checkItem(
  state: State,
  selection: Selection,
  item: Item,
  wallMs: number,
): Refusal | undefined {
  if (item.kind === 'sequence') return checkCurrentPeriodStaysOpen(item.row, selection, wallMs)
  if (item.kind === 'result' && selection.scope === undefined) return checkResult(item.row, selection)
  if (!willBeRemoved(selection, item)) return undefined
  if (item.kind === 'result') return checkResult(item.row, selection)
  if (item.kind === 'ranges') return checkRanges(state, item.row, wallMs)
  if (item.kind === 'emergency') return checkEmergency(item.row)
  const { sequences, emergencies } = state
  const counter = item.row
  const { company, branch, period } = partsOf(counter.key)
  if (
    selection.before !== undefined &&
    endOfPeriodMs(period, counter.sequence.spec.utcOffsetMinutes) >= wallMs
  )
    return obstacleAt(counter.key, 'periodOpen')
  const branchKey = `${counter.sequence.key}\0${withoutBlankEnds(company)}\0${withoutBlankEnds(branch)}`
  return (
    checkOpenNumbers(state, counter) ??
    checkEmergency(emergencies.entries.get(branchKey)) ??
    checkResult(sequences.reconciliations.get(branchKey), selection) ??
    checkGaps(counter) ??
    checkRanges(state, sequences.authorized.get(counter.key), wallMs)
  )
}

/**
 * Refuses to remove a tenant's namespace while the namespace has other open sessions.
 *
 * @param own the id of the session that performs the removal, which is not an obstacle
 */
export function checkSessions(
  { core, sessions }: State,
  namespace: string,
  own: number | undefined,
): Refusal | undefined {
  const ownCount = own !== undefined && sessions.table.get(own)?.namespace === namespace ? 1 : 0
  if ((core.namespaces.byName.get(namespace)?.sessionCount ?? 0) <= ownCount) return undefined
  const { id: session, client } = [...sessions.table.values()]
    .filter((one) => one.namespace === namespace && one.id !== own)
    .reduce((first, one) => (one.id < first.id ? one : first))
  return refuse('removalRefused', { obstacle: 'session', namespace, session, client })
}

function checkOpenNumbers({ sequences }: State, counter: Counter): Refusal | undefined {
  const { key, reserved } = counter
  if (reserved.size > 0) {
    const { value, owner } = [...reserved.values()].reduce((first, one) =>
      one.order < first.order ? one : first,
    )
    // The session that reserved this number has ended, and the number may be about to go into doubt. So report the
    // obstacle as `inDoubt`.
    if (owner.session.isEnding) return obstacleAt(key, 'inDoubt')
    return obstacleAt(key, 'reserved', {
      from: value,
      session: owner.session.id,
      client: owner.session.client,
    })
  }
  if (counter.inDoubt > 0) return obstacleAt(key, 'inDoubt')
  if (isHeldOrClaimed(sequences, counter)) return obstacleAt(key, 'held')
  return sequences.databases.lostOf(counter).length > 0 ? obstacleAt(key, 'missing') : undefined
}

function checkGaps({ key, gaps, free, last, sequence: { mustFile } }: Counter): Refusal | undefined {
  for (const gap of gaps) {
    const { from, to, filing } = gap.record
    if (filing?.code === TWICE) return obstacleAt(key, 'twice', { gap: gap.id, from, to })
    if (mustFile && isUnfiled(gap)) return obstacleAt(key, 'unfiled', { gap: gap.id, from, to })
  }
  // If gaps must be declared, a range of free numbers below the counter's last number blocks the removal. Free numbers
  // at the very end of the counter do not, because they leave no hole in the numbering.
  const [first] = mustFile ? free.ranges() : []
  return first !== undefined && first[1] < last
    ? obstacleAt(key, 'hole', { from: first[0], to: first[1] })
    : undefined
}

function checkEmergency(entry: EmergencyEntry | undefined): Refusal | undefined {
  if (entry?.row.value === undefined || entry.row.isResolved === true) return undefined
  return obstacleAt(entry.key, 'unsettled', { from: entry.row.value })
}

/**
 * Refuses a removal if the last comparison with the ERP's documents found differences. Differences that lie only in
 * periods that are not removed are allowed.
 */
function checkResult(one: Reconciliation | undefined, { before }: Selection): Refusal | undefined {
  if (one === undefined || one.result.differences === 0) return undefined
  const first = one.result.span?.from.split('/', 1)[0]
  const isElsewhere = before !== undefined && first !== undefined && !endsBefore(first, before)
  return isElsewhere ? undefined : obstacleAt(one.key, 'differs')
}

function checkRanges(
  { licenses, sequences }: State,
  authorization: Authorization | undefined,
  wallMs: number,
): Refusal | undefined {
  if (authorization === undefined) return undefined
  const { key, ranges } = authorization
  const { namespace, name } = partsOf(key)
  const offset = sequences.table.get(nameKey(namespace, name))?.spec.utcOffsetMinutes ?? 0
  const today = periodOf(wallMs, offset, 'day')
  for (const { from, to, site, validUntil } of ranges) {
    if (validUntil < today) continue
    if (site !== undefined && licenses.sites.find(site) === undefined) continue
    return site === undefined
      ? obstacleAt(key, 'range', { from, to })
      : obstacleAt(key, 'site', { from, to, site })
  }
  return undefined
}

/** Refuses a removal that would close the sequence's current period, even if that period has no counter yet. */
function checkCurrentPeriodStaysOpen(
  { key, spec }: Sequence,
  { before }: Selection,
  wallMs: number,
): Refusal | undefined {
  const period = periodOf(wallMs, spec.utcOffsetMinutes, spec.reset)
  return endsBefore(period, before) ? obstacleAt(key, 'periodOpen', { period }) : undefined
}
