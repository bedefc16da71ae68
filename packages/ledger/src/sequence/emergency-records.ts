import type { GapRecord } from '../contract.ts'
import { gapReasons } from '../frozen-texts.ts'
import type { Session } from '../graph.ts'
import type { State } from '../state.ts'
import { advance, countBetween, successor } from './digits.ts'
import { TWICE } from './emergencies.ts'
import { type Counter, Gap } from './sequence.ts'
import { cap } from './sequences.ts'

/** The owner of the records that an emergency leaves in the gap ledger. */
export const EMERGENCY = 'emergency'

export type Verdict = 'used' | 'unused' | 'twice'

const reasons: Readonly<Record<Verdict, string>> = gapReasons.emergency

/** Neighboring numbers with the same verdict. */
export interface Run {
  readonly from: string
  to: string
  readonly verdict: Verdict
  /** The record that has these numbers so far. */
  readonly gap?: Gap | undefined
}

/** An emergency has used the numbers of the record, and nobody else has. */
export function isPlainlyUsed({ record }: Gap): boolean {
  return record.owner === EMERGENCY && record.reason === reasons.used
}

/** Writes a run into the gap ledger. Runs out of one record must come in ascending order. */
export function recordRun(state: State, session: Session, counter: Counter, run: Run): void {
  const { sequences, emergencies, core } = state
  const { from, to, verdict, gap } = run
  if (gap !== undefined) cutOut(state, counter, gap, run)
  const numbers = countBetween(from, to, counter.sequence.spec.digits)
  const kind = verdict === 'unused' ? 'declared' : 'jump'
  const dated = { sinceMs: gap?.record.wallMs, isUsed: verdict !== 'unused' }
  sequences.recordGap(
    counter,
    { from, to, kind, reason: reasons[verdict], numbers, ...dated },
    session,
    EMERGENCY,
  )
  // An undo takes back one record, and that is no longer the whole jump.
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

/** The numbers before the run get a new record. The old record keeps those after it, so later runs still find it. */
export function cutOut(
  { core, sequences }: State,
  counter: Counter,
  gap: Gap,
  run: Pick<Run, 'from' | 'to'>,
): void {
  const { digits } = counter.sequence.spec
  const { record } = gap
  const part = (from: string, to: string): GapRecord => {
    return { ...record, from, to, count: cap(countBetween(from, to, digits)) }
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
