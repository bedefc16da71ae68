import { blocksNewCounters, type Core, type Loss } from '../core.ts'
import { resetSurveys } from '../database/survey.ts'
import type { WorkOf } from '../job/jobs.ts'
import type { Step } from '../job/step.ts'
import { GAP_RULES_LEVEL } from '../levels.ts'
import { byCodeUnits, nameKey, namespaceOf } from '../names.ts'
import type { Duty } from '../operation.ts'
import { DONE } from '../result.ts'
import type { Doubt } from '../sequence/doubts.ts'
import { gapReasons } from '../sequence/gap-reasons.ts'
import { setHeldFrom } from '../sequence/holds.ts'
import { lostReason } from '../sequence/jump.ts'
import { recordGap } from '../sequence/record-gap.ts'
import { endReservation, putInDoubt } from '../sequence/reservations.ts'
import type { Counter } from '../sequence/sequence.ts'
import type { Sequences } from '../sequence/sequences.ts'
import type { State } from '../state.ts'

// The leader's command `sequences.held`. Members from before the restore have served clients again, and may have issued
// any number. So all sequences are held (stopped until an administrator releases them), as after the restore. Sessions,
// locks and licenses continue.

export const sequencesHeld: Duty<'sequences.held'> = (state, { servedMs }) => {
  const { core, history, sequences } = state
  const { loss } = core
  // Members from before the restore have served clients until `servedMs`. Do nothing if the counters were stopped after
  // that time, because the administrator was then already asked for all numbers that these members have issued.
  if (loss === undefined || servedMs <= loss.wallMs) return DONE
  if (loss.accepted.length > 0 || sequences.held < sequences.counters.size)
    history.write('sequences.held', {})
  holdNumbers(state, { index: loss.index, wallMs: Math.max(core.wallMs, servedMs), by: loss.by })
  return DONE
}

/**
 * Holds all counters, because log entries that this ledger has lost may have issued any number. A held counter issues
 * nothing until an administrator releases it, and that includes counters that do not exist yet. Free numbers that were
 * rolled back become gaps of kind `lost`, and numbers in doubt never become free.
 */
export function holdNumbers(state: State, { index, wallMs, by, setBack }: Omit<Loss, 'accepted'>): void {
  const { sequences, core } = state
  const since = core.level >= GAP_RULES_LEVEL && { sinceMs: lostSinceMs(state, index) }
  core.loss = { index, wallMs, ...since, by, accepted: [], ...(setBack && { setBack }) }
  resetSurveys(sequences, sequences.databases.all())
  const work: WorkOf<'hold'> = { kind: 'hold', namespace: '', after: '', marked: '', index, by }
  // If other jobs are queued, queue the whole work of holding (stopping) the counters behind them, because an earlier
  // job may still free numbers or release counters.
  const rest = core.jobs.queue.length > 0 ? work : holdStep(state, work)
  if (rest !== undefined) core.jobs.add(rest)
}

/**
 * Returns the time at which the log entries after `index` began to be lost: when the cluster last stopped serving. An
 * earlier loss counts too if it is the same one, or if counters are still held because of it.
 */
function lostSinceMs({ core, sequences }: State, index: number): number {
  const { loss, lineage, wallMsBefore } = core
  const earlierMs = loss?.index === index || sequences.held > 0 ? loss?.sinceMs : undefined
  const stopMs = lineage?.service.interruptions.at(-1)?.stopMs
  return Math.min(wallMsBefore, stopMs ?? wallMsBefore, earlierMs ?? wallMsBefore)
}

export const holdStep: Step<'hold'> = (state, work) => {
  const { sequences, core } = state
  let left = core.limits.stepMax
  let { after, marked } = work
  for (const namespace of sequences.counters.namespaces()) {
    if (namespace < work.namespace) continue
    for (const counter of sequences.counters.take(nameKey(namespace, ''), after, left)) {
      endReservations(state, counter)
      const doubts = sequences.doubts.take(counter, marked, left)
      markRestored(core, doubts)
      if (doubts.length === left) return { ...work, namespace, after, marked: doubts.at(-1)!.value }
      let count = sequences.suspects.forgetSome(counter.key, left)
      if (count < left) count += holdSince(sequences, counter, work.index, work.by, left - count)
      if (count === left) return { ...work, namespace, after, marked }
      after = counter.key
      marked = ''
      left -= doubts.length + count + 1
      if (left <= 0) return { ...work, namespace, after, marked }
    }
  }
  return undefined
}

/**
 * Holds one counter, so that it issues no numbers until an administrator releases it. Its reservations end and its free
 * numbers are recorded as lost, but the sessions continue.
 */
export function holdCounter(state: State, counter: Counter): void {
  const { sequences, core } = state
  endReservations(state, counter)
  markRestored(core, sequences.doubts.of(counter))
  holdSince(sequences, counter, core.index, '')
  resetSurveys(sequences, sequences.databases.in(namespaceOf(counter.key)))
}

function markRestored(core: Core, doubts: Iterable<Doubt>): void {
  for (const doubt of doubts) {
    doubt.isRestored = true
    core.rows.mark(doubt)
  }
}

/**
 * Ends the open reservations of a counter that is being held, because a later rollback would let their numbers be
 * issued again.
 */
function endReservations({ sequences }: State, counter: Counter): void {
  if (counter.reserved.size === 0) return
  // Sort the reservations, because the iteration order of `counter.reserved` differs among members.
  const reservations = [...counter.reserved.values()].sort((a, b) => a.order - b.order)
  for (const reservation of reservations) {
    const { binding, failures, owner, value } = reservation
    if (binding !== undefined) {
      // A number that was reserved for a database transaction becomes a number in doubt, because the transaction may
      // still commit and confirm it.
      putInDoubt(sequences, reservation, { binding, failures }, owner)
      continue
    }
    endReservation(sequences, reservation)
    sequences.addFree(counter, value)
  }
}

/**
 * Holds (stops) a counter, and records at most `max` ranges of its free numbers as lost. Returns the number of ranges
 * recorded.
 */
function holdSince(
  sequences: Sequences,
  counter: Counter,
  index: number,
  by: string,
  max = Number.POSITIVE_INFINITY,
): number {
  // A counter that is still held from an earlier restore keeps its earlier log index, because all numbers since that
  // index are still unknown.
  if (counter.heldFrom === 0) setHeldFrom(sequences, counter, index)
  const namespace = namespaceOf(counter.key)
  const { loss } = sequences.core
  const sinceMs = index === loss?.index ? loss.sinceMs : undefined
  let count = 0
  for (const [from, to, numbers] of counter.free.takeAll()) {
    const reason = lostReason(counter.heldFrom, gapReasons.openBefore)
    const gap = { from, to, numbers, kind: 'lost' as const, reason, sinceMs }
    recordGap(sequences, counter, gap, { id: 0, client: by, namespace }, 'restore')
    count += 1
    if (count === max) break
  }
  return count
}

/**
 * Returns the sorted names of the namespaces in use in which no new counter may begin, because no administrator has
 * accepted them since the last restore.
 */
export function closedNamespaces({ sequences, core: { loss } }: State): string[] {
  if (loss === undefined) return []
  const used = new Set([...sequences.table.namespaces(), ...sequences.databases.namespaces()])
  return [...used].filter((namespace) => blocksNewCounters(loss, namespace)).sort(byCodeUnits)
}
