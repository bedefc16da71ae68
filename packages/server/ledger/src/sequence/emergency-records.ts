import { codedGapReason } from '@tranca/protocol/internal'
import type { GapRecord } from '../contract.ts'
import type { Session } from '../graph.ts'
import type { State } from '../state.ts'
import { advance, countBetween, successor } from './digits.ts'
import { TWICE } from './emergencies.ts'
import { gapReasons } from './gap-reasons.ts'
import { recordGap, toSafeCount } from './record-gap.ts'
import { type Counter, Gap } from './sequence.ts'

/** The owner name on the gap records that are written for numbers issued in emergency mode (without the cluster). */
export const EMERGENCY = 'emergency'

export type EmergencyNumberVerdict = 'used' | 'unused' | 'twice'

const reasons: Readonly<Record<EmergencyNumberVerdict, string>> = gapReasons.emergency

/**
 * A run of consecutive numbers that were issued in emergency mode (without the cluster) and have the same outcome:
 * used, unused or issued twice.
 */
export interface Run {
  readonly from: string
  to: string
  readonly verdict: EmergencyNumberVerdict
  /** The existing gap record that contains this run of numbers; undefined if there is none. */
  readonly gap?: Gap | undefined
}

/**
 * Returns true if the gap record says that its numbers were used in emergency mode, and were not also issued by the
 * cluster.
 */
export function isUsedOnlyInEmergency({ record }: Gap): boolean {
  return record.owner === EMERGENCY && codedGapReason(record) === 'usedInEmergency'
}

/**
 * Writes a gap record for a run of numbers that were issued in emergency mode. Runs that are cut out of the same
 * existing record must be passed in ascending order.
 */
export function recordRun(state: State, session: Session, counter: Counter, run: Run): void {
  const { sequences, emergencies, core } = state
  const { from, to, verdict, gap } = run
  if (gap !== undefined) cutOut(state, counter, gap, run)
  const numbers = countBetween(from, to, counter.sequence.spec.digits)
  const kind = verdict === 'unused' ? 'declared' : 'jump'
  const dated = { sinceMs: gap?.record.wallMs, isUsed: verdict !== 'unused' }
  recordGap(
    sequences,
    counter,
    { from, to, kind, reason: reasons[verdict], numbers, ...dated },
    session,
    EMERGENCY,
  )
  // Disable `sequence.undo` for the counter's last jump. An undo deletes the single gap record that covers the jump,
  // and recording numbers from emergency mode may have split that record.
  counter.jumpedFrom = undefined
  core.rows.mark(counter)
  if (verdict === 'unused') return
  const made = counter.gaps.at(-1)!
  const code = verdict === 'twice' ? TWICE : ''
  const protocol = gap?.record.filing?.protocol ?? ''
  const by = { client: session.client, owner: EMERGENCY, wallMs: core.wallMs }
  made.record = { ...made.record, filing: { state: 'used', protocol, code, ...by } }
  if (verdict === 'twice') emergencies.twice.add(made)
}

/**
 * Removes a run of numbers from a gap record. The numbers before the run get a new record. The old record keeps the
 * numbers after the run, so that later runs can be cut out of the same record.
 */
export function cutOut(
  { core, sequences }: State,
  counter: Counter,
  gap: Gap,
  run: Pick<Run, 'from' | 'to'>,
): void {
  const { digits } = counter.sequence.spec
  const { record } = gap
  const part = (from: string, to: string): GapRecord => {
    return { ...record, from, to, count: toSafeCount(countBetween(from, to, digits)) }
  }
  const before = countBetween(record.from, run.from, digits) - 1n
  if (before > 0n) {
    const to = advance(record.from, before - 1n, digits)!
    const first = new Gap(counter.key, core.nextOrder(), part(record.from, to))
    sequences.gaps.add(counter, first)
  }
  const next = successor(run.to, digits)
  if (next !== undefined && next <= record.to) {
    gap.record = part(next, record.to)
    core.rows.mark(gap)
  } else {
    sequences.gaps.remove(counter, gap)
  }
}
