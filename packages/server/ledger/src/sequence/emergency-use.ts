import type { RequestOf } from '@tranca/protocol'
import { isHeld } from '../database/held-doubts.ts'
import type { Session } from '../graph.ts'
import { byCodeUnits, nameKey } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import type { Found } from '../result.ts'
import type { State } from '../state.ts'
import { isValue, reaches, successor } from './digits.ts'
import { Doubt } from './doubts.ts'
import {
  EMERGENCY,
  type EmergencyNumberVerdict,
  isUsedOnlyInEmergency,
  type Run,
  recordRun,
} from './emergency-records.ts'
import { RECONCILE } from './filing.ts'
import type { CounterLookup } from './locate.ts'
import { checkCounterRoom, locateCounter } from './locate.ts'
import { nextNew } from './next-value.ts'
import { endReservation } from './reservations.ts'
import type { Counter, Gap, Reservation } from './sequence.ts'
import { recordSettlement } from './settle.ts'

// The operation `sequence.emergencyUse` reports numbers that programs have issued without the cluster, so that the
// cluster never issues them. Each machine reports its own numbers, in any order and any number of times. A skipped
// number that no machine has reported yet counts as used, because an overlooked gap does less harm than declaring the
// number of a real document as unused.

type Request = RequestOf<'sequence.emergencyUse'>

interface Looked extends Found {
  /**
   * The sequence and counter that the emergency report is about; undefined if the sequence does not exist or the
   * counter was removed.
   */
  readonly place: CounterLookup | undefined
  /** The first reported value that is not a valid number of the sequence; undefined if all values are valid. */
  readonly misfit: string | undefined
  /** True if the counter that the emergency report is about has been removed. */
  readonly isGone?: true
}

/**
 * The context for processing one report of emergency numbers: the counter that it is about, and the session that sent
 * it.
 */
interface Report {
  readonly state: State
  readonly session: Session
  readonly counter: Counter
  readonly isRecorded: boolean
}

/** The filing states in which a gap may already have been declared to the tax authority as unused numbers. */
const declaredFilingStates: ReadonlySet<string | undefined> = new Set(['exported', 'filed', 'accepted'])

export const sequenceEmergencyUse: SessionCommand<'sequence.emergencyUse', Looked> = {
  look({ sequences, emergencies }, session, request) {
    // The numbers of a report are on documents already, so an offset that nobody has stated must not refuse it.
    const spec = request.spec && { ...request.spec, lacksOffset: false }
    const found = locateCounter(sequences, session, spec ? { ...request, spec } : request)
    if (!found.ok && (found.cause === 'periodClosed' || found.cause === 'sequenceRemoved'))
      return (
        emergencies.checkRoom(session.namespace) ?? {
          ok: true,
          place: undefined,
          misfit: undefined,
          isGone: true,
        }
      )
    if (!found.ok && found.cause !== 'unknownSequence') return found
    const place = found.ok ? found : undefined
    const misfit = valuesOf(request).find((value) => !isValidValue(value, place))
    const bad =
      (place && checkCounterRoom(sequences, place)) ??
      (misfit === undefined ? undefined : emergencies.checkRoom(session.namespace))
    return bad ?? { ok: true, place, misfit }
  },

  take(state, session, request, { place, misfit, isGone }) {
    const sequenceKey = nameKey(session.namespace, request.name)
    if (isGone) state.emergencies.noteAfterEnd(sequenceKey, request.scope, valuesOf(request))
    const isSettled = misfit === undefined || !state.emergencies.stop(sequenceKey, request.scope, misfit)
    const twice = place === undefined ? [] : applyEmergencyReport(state, session, request, place)
    return { ok: true, value: { twice, isSettled } }
  },
}

/**
 * Applies a report of emergency numbers to its counter: moves the counter past them, and records which are used and
 * which are unused. Returns the numbers that were issued twice.
 */
function applyEmergencyReport(
  state: State,
  session: Session,
  request: Request,
  place: CounterLookup,
): string[] {
  const sorted = (values: readonly string[]) =>
    [...new Set(values)].filter((value) => isValidValue(value, place)).sort(byCodeUnits)
  const largest = sorted(valuesOf(request)).at(-1)
  if (largest === undefined) return []
  const { isRecorded } = request
  const unsure =
    isRecorded || place.counter === undefined ? [] : trailingOpenRanges(state, place.counter, largest)
  const counter = advanceToLargest(state, session, place, largest)
  const report = { state, session, counter, isRecorded }
  const used = sorted(request.used)
  const twice = recordAll(report, used, (value, gap) => judgeUsed(report, value, gap))
  for (const [from, to] of unsure) recordOpenAsUsed(report, from, to)
  const isUsed = new Set(used)
  const unused = sorted(request.unused).filter((value) => !isUsed.has(value))
  recordAll(report, unused, (_value, gap) =>
    gap !== undefined && isUsedOnlyInEmergency(gap) ? 'unused' : undefined,
  )
  return twice
}

/**
 * Moves the counter forward to the largest number that was issued in emergency mode. All numbers that the counter skips
 * are recorded as used.
 */
function advanceToLargest(state: State, session: Session, place: CounterLookup, largest: string): Counter {
  const before = place.counter?.last
  if (before !== undefined && before >= largest) return place.counter!
  const next = nextNew(place.counter, place.spec)!
  const counter = state.sequences.moveTo(place, largest, session, EMERGENCY)
  recordRun(state, session, counter, { from: next < largest ? next : largest, to: largest, verdict: 'used' })
  // A bug in a program's emergency numbering could move the counter to its last possible number. So remember the
  // previous position: an administrator can then reopen the gap record and undo the jump.
  if (before !== undefined && counter.heldFrom === 0) counter.jumpedFrom = before
  return counter
}

/**
 * Returns the free, reserved and in-doubt numbers at the end of the counter, up to `largest`. In emergency mode
 * (without the cluster), a program continues after the last stored document, so it may have issued these numbers
 * without having reported them yet. The result is a list of ranges, in which each reserved or in-doubt number is a
 * separate range.
 */
function trailingOpenRanges(
  { sequences }: State,
  counter: Counter,
  largest: string,
): (readonly [string, string])[] {
  const top = largest < counter.last ? largest : counter.last
  const doubts = sequences.doubts.of(counter)
  const singles = [...counter.reserved.values(), ...doubts].map(({ value }) => [value, value] as const)
  const ranges = [...counter.free.ranges(), ...singles].filter(([from]) => from <= top)
  const found: (readonly [string, string])[] = []
  for (const [from, to] of ranges.sort(([a], [b]) => byCodeUnits(b, a))) {
    const above = found.at(-1)?.[0]
    if (above === undefined ? to < top : successor(to, counter.sequence.spec.digits) !== above) break
    found.push([from, to < top ? to : top])
  }
  return found
}

/**
 * Records the numbers of the range that are still free, reserved or in doubt as used in emergency mode. A number whose
 * document was sent out stays in doubt, because the sender of the document must settle it.
 */
function recordOpenAsUsed({ state, session, counter }: Report, from: string, to: string): void {
  const open = openOf(state, counter, from)
  if (open !== undefined) {
    if (isSent(open)) return
    endReservationOrDoubt(state, open)
    recordSettlement(state.sequences, open, 'confirmed', session, EMERGENCY, '')
    recordRun(state, session, counter, { from, to: from, verdict: 'used' })
    return
  }
  for (const [begin, last] of [...counter.free.ranges()]) {
    const run = { from: begin > from ? begin : from, to: last < to ? last : to, verdict: 'used' } as const
    if (run.from > run.to || !counter.free.hasAll(run.from, run.to)) continue
    counter.free.remove(run.from, run.to)
    recordRun(state, session, counter, run)
  }
}

/**
 * Handles one number that a program reports as used in emergency mode: removes it from the free numbers, or ends its
 * reservation or doubt. Returns `used`, or `twice` if the number conflicts with the cluster's records, or undefined if
 * it needs no new gap record.
 */
function judgeUsed(report: Report, value: string, gap: Gap | undefined): EmergencyNumberVerdict | undefined {
  const { state, session, counter, isRecorded } = report
  if (gap !== undefined) {
    const { owner, kind, filing } = gap.record
    // After a restore, a comparison with the documents (`reconcile`) may have marked this number as used before the
    // emergency report arrived. Both refer to the same document, so the number was not issued twice.
    const isFound = kind === 'lost' && filing?.owner === RECONCILE
    if (filing?.state === 'used') return owner === EMERGENCY || isFound ? undefined : 'twice'
    return declaredFilingStates.has(filing?.state) || kind === 'unauthorized' ? 'twice' : 'used'
  }
  if (counter.free.has(value)) {
    counter.free.remove(value, value)
    return 'used'
  }
  const open = openOf(state, counter, value)
  // A program has issued this number in emergency mode (without the cluster), and the cluster already has it as
  // confirmed. If the program recorded it in the database's table of numbers (`isRecorded`), both are the same use,
  // because programs confirm the numbers that they find in that table. Without the table, the number was issued twice.
  if (open === undefined) return isRecorded ? undefined : 'twice'
  endReservationOrDoubt(state, open)
  // A number that was used in emergency mode was also reserved in the cluster. Record that reservation as confirmed
  // only if the database's table of numbers prevents duplicates (`isRecorded`). Without the table, the holder may be
  // about to store a second document with the number, so the holder's confirmation must fail.
  if (isRecorded) recordSettlement(state.sequences, open, 'confirmed', session, EMERGENCY, '')
  return !isRecorded && isSent(open) ? 'twice' : 'used'
}

/**
 * Calls `judge` for each of the ascending `values`, and writes one gap record for each run of consecutive values with
 * the same verdict. Returns the values that were issued twice.
 */
function recordAll(
  { state, session, counter }: Report,
  values: readonly string[],
  judge: (value: string, gap: Gap | undefined) => EmergencyNumberVerdict | undefined,
): string[] {
  const { digits } = counter.sequence.spec
  const [first = '', last = ''] = [values[0], values.at(-1)]
  const near = counter.gaps.filter(({ record }) => record.from <= last && first <= record.to)
  const runs: Run[] = []
  const twice: string[] = []
  const follows = ({ to }: Run, value: string): boolean =>
    successor(to, digits) === value && !near.some(({ record }) => to < record.from && record.from < value)
  for (const value of values) {
    const gap = near.find(({ record }) => record.from <= value && value <= record.to)
    // Ignore a value that sorts within a gap record but that counting never reaches, because the cluster has never
    // issued it. That can happen in a sequence that counts with letters, which skips some values.
    if (gap !== undefined && !reaches(gap.record.from, value, digits)) continue
    const verdict = judge(value, gap)
    if (verdict === undefined) continue
    if (verdict === 'twice') twice.push(value)
    const run = runs.at(-1)
    if (run?.verdict === verdict && run.gap === gap && follows(run, value)) run.to = value
    else runs.push({ from: value, to: value, verdict, gap })
  }
  for (const run of runs) recordRun(state, session, counter, run)
  return twice
}

function openOf({ sequences }: State, counter: Counter, value: string): Reservation | Doubt | undefined {
  return counter.reserved.get(value) ?? sequences.doubts.get(counter, value)
}

/** Returns true if the number is in doubt because a document with it was sent out, or probably exists. */
function isSent(open: Reservation | Doubt): boolean {
  return open instanceof Doubt && (open.binding === undefined || isHeld(open))
}

function endReservationOrDoubt({ sequences }: State, open: Reservation | Doubt): void {
  if (open instanceof Doubt) sequences.doubts.remove(open)
  else endReservation(sequences, open)
}

function valuesOf({ last, used, unused }: Request): readonly string[] {
  return [...(last === undefined ? [] : [last]), ...used, ...unused]
}

function isValidValue(value: string, place: CounterLookup | undefined): boolean {
  return place !== undefined && isValue(value, place.spec.digits, place.spec.width)
}
