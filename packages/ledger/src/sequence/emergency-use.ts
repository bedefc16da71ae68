import type { RequestOf } from '@tranca/protocol'
import { isHeld } from '../database/held-doubts.ts'
import type { Session } from '../graph.ts'
import { EMERGENCY_CLOSURE_LEVEL, EVIDENCE_LEVEL, LEFT_OUT_LEVEL } from '../levels.ts'
import { byCodeUnits, nameKey } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import type { Found } from '../result.ts'
import type { State } from '../state.ts'
import { isValue, reaches, successor } from './digits.ts'
import { Doubt } from './doubts.ts'
import { EMERGENCY, isPlainlyUsed, type Run, recordRun, type Verdict } from './emergency-records.ts'
import { RECONCILE } from './filing.ts'
import type { Counter, Gap, Reservation } from './sequence.ts'
import { nextNew, type Place } from './sequences.ts'
import { remember } from './settle.ts'

// sequence.emergencyUse: programs issued numbers without the cluster, and the cluster must never issue them. Each machine
// reports what it knows, in any order and any number of times. A number about which nobody has reported yet counts as used:
// a gap that is overlooked does less harm than a document whose number is declared as unused.

type Request = RequestOf<'sequence.emergencyUse'>

interface Looked extends Found {
  /** Undefined: the sequence is unknown. */
  readonly place: Place | undefined
  /** The first value that is no number of the sequence. */
  readonly misfit: string | undefined
  /** The counter was removed. */
  readonly isGone?: true
}

/** The counter that a report is about, and who reports. */
interface Report {
  readonly state: State
  readonly session: Session
  readonly counter: Counter
  readonly isRecorded: boolean
}

/** In these states of a gap, the authority may have its numbers as unused. */
const declared: ReadonlySet<string | undefined> = new Set(['exported', 'filed', 'accepted'])

export const sequenceEmergencyUse: SessionCommand<'sequence.emergencyUse', Looked> = {
  look({ core, sequences, emergencies }, session, request) {
    // The numbers are on documents, whether or not their counter was closed meanwhile.
    const takesClosed = core.level >= EMERGENCY_CLOSURE_LEVEL
    const found = takesClosed ? sequences.locate(session, request) : sequences.locateOpen(session, request)
    if (takesClosed && !found.ok && (found.cause === 'periodClosed' || found.cause === 'sequenceRemoved'))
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
    const misfit = valuesOf(request).find((value) => !fits(value, place))
    const bad =
      (place && sequences.checkRoom(place)) ??
      (misfit === undefined ? undefined : emergencies.checkRoom(session.namespace))
    return bad ?? { ok: true, place, misfit }
  },

  take(state, session, request, { place, misfit, isGone }) {
    const sequenceKey = nameKey(session.namespace, request.name)
    if (isGone) state.emergencies.noteAfterEnd(sequenceKey, request.scope, valuesOf(request))
    const isSettled = misfit === undefined || !state.emergencies.stop(sequenceKey, request.scope, misfit)
    const twice = place === undefined ? [] : settle(state, session, request, place)
    return { ok: true, value: { twice, isSettled } }
  },
}

/** Returns the numbers that were issued twice. */
function settle(state: State, session: Session, request: Request, place: Place): string[] {
  const sorted = (values: readonly string[]) =>
    [...new Set(values)].filter((value) => fits(value, place)).sort(byCodeUnits)
  const largest = sorted(valuesOf(request)).at(-1)
  if (largest === undefined) return []
  const { isRecorded } = request
  const unsure = isRecorded || place.counter === undefined ? [] : openEnd(state, place.counter, largest)
  const counter = moveOn(state, session, place, largest)
  const report = { state, session, counter, isRecorded }
  const used = sorted(request.used)
  const twice = recordAll(report, used, (value, gap) => judgeUsed(report, value, gap))
  for (const [from, to] of unsure) retire(report, from, to)
  const isUsed = new Set(used)
  const unused = sorted(request.unused).filter((value) => !isUsed.has(value))
  recordAll(report, unused, (_value, gap) => (gap !== undefined && isPlainlyUsed(gap) ? 'unused' : undefined))
  return twice
}

/** Moves the counter to the largest number. All new numbers up to it count as used. */
function moveOn(state: State, session: Session, place: Place, largest: string): Counter {
  const before = place.counter?.last
  if (before !== undefined && before >= largest) return place.counter!
  const next = nextNew(place.counter, place.spec)!
  const counter = state.sequences.moveTo(place, largest, session, EMERGENCY)
  recordRun(state, session, counter, { from: next < largest ? next : largest, to: largest, verdict: 'used' })
  // A fallback with a bug can end a sequence. An administrator reopens the record and takes the jump back.
  if (before !== undefined && counter.heldFrom === 0) counter.jumpedFrom = before
  return counter
}

/**
 * A fallback counts on from the last document. So it may have issued the numbers at the end of the counter that the cluster has
 * as free or reserved, on a machine that has not reported yet. Returns them as ranges, none with more than one reservation.
 */
function openEnd({ sequences }: State, counter: Counter, largest: string): (readonly [string, string])[] {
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

/** What is still free or open of the range counts as used. The sender of a document settles its number in doubt. */
function retire({ state, session, counter }: Report, from: string, to: string): void {
  const open = openOf(state, counter, from)
  if (open !== undefined) {
    if (isSent(open)) return
    end(state, open)
    remember(state.sequences, open, 'confirmed', session, EMERGENCY, '')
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

/** Takes a used number away from whoever has it. Undefined: it needs no new record. */
function judgeUsed(report: Report, value: string, gap: Gap | undefined): Verdict | undefined {
  const { state, session, counter, isRecorded } = report
  if (gap !== undefined) {
    const { owner, kind, filing } = gap.record
    // After a restore, the document of this very emergency may have been found before its report came.
    const isFound = kind === 'lost' && filing?.owner === RECONCILE && state.core.level >= EVIDENCE_LEVEL
    if (filing?.state === 'used') return owner === EMERGENCY || isFound ? undefined : 'twice'
    return declared.has(filing?.state) || kind === 'unauthorized' ? 'twice' : 'used'
  }
  if (counter.free.has(value)) {
    counter.free.remove(value, value)
    return 'used'
  }
  const open = openOf(state, counter, value)
  // A program that draws through the table confirms each number that it finds there.
  if (open === undefined) return isRecorded ? undefined : 'twice'
  end(state, open)
  // Without the table, the holder may be about to store a second document: its confirmation must fail.
  if (isRecorded) remember(state.sequences, open, 'confirmed', session, EMERGENCY, '')
  return !isRecorded && isSent(open) ? 'twice' : 'used'
}

/** Records the verdicts about ascending values, one record for each run. Returns those that were issued twice. */
function recordAll(
  { state, session, counter }: Report,
  values: readonly string[],
  judge: (value: string, gap: Gap | undefined) => Verdict | undefined,
): string[] {
  const { digits } = counter.sequence.spec
  const [first = '', last = ''] = [values[0], values.at(-1)]
  const near = counter.gaps.filter(({ record }) => record.from <= last && first <= record.to)
  const runs: Run[] = []
  const twice: string[] = []
  const follows = ({ to }: Run, value: string): boolean =>
    successor(to, digits) === value &&
    (state.core.level < LEFT_OUT_LEVEL || !near.some(({ record }) => to < record.from && record.from < value))
  for (const value of values) {
    const gap = near.find(({ record }) => record.from <= value && value <= record.to)
    // Counting with letters leaves some values out. The cluster has not issued those.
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

/** A document with the number has left, or probably exists. */
function isSent(open: Reservation | Doubt): boolean {
  return open instanceof Doubt && (open.binding === undefined || isHeld(open))
}

function end({ sequences }: State, open: Reservation | Doubt): void {
  if (open instanceof Doubt) sequences.doubts.remove(open)
  else sequences.endReservation(open)
}

function valuesOf({ last, used, unused }: Request): readonly string[] {
  return [...(last === undefined ? [] : [last]), ...used, ...unused]
}

function fits(value: string, place: Place | undefined): boolean {
  return place !== undefined && isValue(value, place.spec.digits, place.spec.width)
}
