import { type CommandRequest, isAllDigits } from '@tranca/protocol'
import { checkNames } from '../capacity/room.ts'
import type { Core, Floor, Loss, NewCounter } from '../core.ts'
import { askForSurveys } from '../database/survey.ts'
import type { Session } from '../graph.ts'
import { limitTable, REASON_LENGTH_MAX } from '../limits.ts'
import { nameKey, namespaceOf } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import { READY, refuse } from '../result.ts'
import { isValue, successor } from '../sequence/digits.ts'
import { checkHeld, claimAt, setHeldFrom } from '../sequence/holds.ts'
import { type CounterLookup, locateOpenCounter, prefixAt, scopeKeyOf, scopeOf } from '../sequence/locate.ts'
import { isPeriod } from '../sequence/period.ts'
import type { Sequences } from '../sequence/sequences.ts'

// Recovers counters that a restored backup lacks, because they began after it was made. A program supplies the
// definition of such a counter when it draws a number. An administrator supplies its floor, the last number on the
// documents. The two may arrive in either order.

/**
 * The limits, for one namespace and for all together, on each of two lists kept after a restore: new counters whose
 * draws were refused, and floors (last numbers on the documents) of new counters.
 */
const REMEMBERED_MAX = limitTable.floorsMax.max
const ALL_REMEMBERED_MAX = limitTable.allFloorsMax.max

function roomIn(list: readonly NewCounter[], namespace: string): number {
  const own = list.filter(({ sequenceKey }) => namespaceOf(sequenceKey) === namespace)
  return Math.min(REMEMBERED_MAX - own.length, ALL_REMEMBERED_MAX - list.length)
}

export const sequenceExpect: SessionCommand<'sequence.expect'> = {
  look({ core, sequences }, { namespace }, { name, floors, reason }) {
    const removed = sequences.closures.checkName(nameKey(namespace, name))
    if (removed !== undefined) return removed
    if (reason.length < 1 || reason.length > REASON_LENGTH_MAX)
      return refuse('badReason', { length: reason.length, min: 1, max: REASON_LENGTH_MAX })
    const isFull = floors.length > roomIn(core.loss?.floors ?? [], namespace)
    return isFull ? refuse('namesExceeded', { max: REMEMBERED_MAX }) : READY
  },

  take({ core, sequences, history }, session, { name, floors, reason }) {
    if (core.loss === undefined) return { ok: true, value: { count: 0 } }
    const { namespace } = session
    const sequenceKey = nameKey(namespace, name)
    let all = core.loss.floors ?? []
    for (const { scope, value } of floors) {
      const scopeKey = scopeKeyOf(sequences, undefined, scope, scope.period ?? '')
      const others = all.filter((one) => one.sequenceKey !== sequenceKey || one.scopeKey !== scopeKey)
      all = [...others, { sequenceKey, scopeKey, value }]
      const change = `${scopeKey.replaceAll('\0', '/')}: - -> ${value}`
      history.record('sequence.set', session, { name, value: change, reason, namespace })
    }
    changeLoss(core, { floors: all })
    return { ok: true, value: { count: floors.length } }
  },
}

/**
 * Handles a request that was refused because numbers are held after a restore. Each counter in the request that does
 * not exist yet begins after its floor (the last number on the documents), if an administrator has given one. Otherwise
 * the counter and its definition are recorded. Returns true if a counter has begun.
 */
export function noteHeldDraws(sequences: Sequences, session: Session, request: CommandRequest): boolean {
  let hasBegun = false
  for (const part of 'parts' in request ? request.parts : [request]) {
    if (part.op !== 'sequence.reserve' && part.op !== 'sequence.next') continue
    const place = locateOpenCounter(sequences, session, part)
    if (!place.ok || place.counter !== undefined || checkHeld(sequences, part.name, place) === undefined)
      continue
    if (noteNewCounter(sequences, session, place)) hasBegun = true
  }
  return hasBegun
}

function noteNewCounter(sequences: Sequences, session: Session, place: CounterLookup): boolean {
  const { core, table } = sequences
  const { sequenceKey, scopeKey, spec } = place
  if (place.sequence === undefined && checkNames(core, table, session.namespace, 'sequences')) return false
  const sequence = place.sequence ?? sequences.define(sequenceKey, spec)
  if (beginAtFloors(sequences, session, { ...place, sequence })) return true
  const { refused = [] } = core.loss!
  const isKnown = refused.some((one) => one.sequenceKey === sequenceKey && one.scopeKey === scopeKey)
  if (isKnown || roomIn(refused, session.namespace) < 1) return false
  changeLoss(core, { refused: [...refused, { sequenceKey, scopeKey }] })
  askForSurveys(sequences, session.namespace)
  return false
}

/**
 * Creates the counters of a sequence from their floors (the last numbers on the documents), and returns true on
 * success. It creates all or none, because one floor that does not fit shows that the documents were read with another
 * format or period than the program uses.
 */
function beginAtFloors(sequences: Sequences, session: Session, asked: CounterLookup): boolean {
  const { core, counters, claims } = sequences
  const { floors = [] } = core.loss!
  const own = floors.filter(({ sequenceKey }) => sequenceKey === asked.sequenceKey)
  if (asked.sequence!.counters.size > 0 || !own.some(({ scopeKey }) => scopeKey === asked.scopeKey))
    return false
  const open = own.filter((one) => !sequences.closures.check(one.sequenceKey, one.scopeKey, undefined))
  const starts = open.flatMap((floor) => {
    const place = { ...asked, scopeKey: floor.scopeKey, period: scopeOf(floor).period }
    const value = lastNumberOf(floor, place)
    return value === undefined || value < (claimAt(sequences, place) ?? '') ? [] : [{ place, value }]
  })
  if (starts.length < open.length || checkNames(core, counters, session.namespace, 'counters', own.length))
    return false
  changeLoss(core, { floors: floors.filter((one) => !own.includes(one)) })
  for (const { place, value } of starts) {
    const counter = sequences.moveTo(place, value, session, '')
    sequences.noteFirst(place, counter, successor(value, place.spec.digits))
    setHeldFrom(sequences, counter, 0)
    claims.answer(counter)
  }
  return true
}

function lastNumberOf({ value: text }: Floor, place: CounterLookup): string | undefined {
  const { spec, period } = place
  if (spec.reset === 'never' ? period !== '' : !isPeriod(period, spec.reset)) return undefined
  const prefix = prefixAt(place)
  const digits = !isAllDigits(text) && text.startsWith(prefix) ? text.slice(prefix.length) : text
  const value = digits.padStart(spec.width, '0')
  return isAllDigits(value) && isValue(value, spec.digits, spec.width) ? value : undefined
}

/**
 * Deletes the records of a namespace's missing counters, after an administrator has accepted the namespace following a
 * restore. A floor (the last number on the documents) is kept if its sequence has no counter yet.
 */
export function forgetNewCounters({ core, table }: Sequences, namespace: string): void {
  const { refused, floors } = core.loss ?? {}
  const isOther = ({ sequenceKey }: Pick<Floor, 'sequenceKey'>) => namespaceOf(sequenceKey) !== namespace
  if (refused !== undefined) changeLoss(core, { refused: refused.filter(isOther) })
  if (floors !== undefined)
    changeLoss(core, {
      floors: floors.filter((one) => isOther(one) || !table.get(one.sequenceKey)?.counters.size),
    })
}

export function changeLoss(core: Core, change: Partial<Loss>): void {
  core.loss = { ...core.loss!, ...change }
  core.rows.mark(core)
}
