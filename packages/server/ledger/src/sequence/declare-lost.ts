import { expect } from '@tranca/messages'
import { type Range, Ranges } from '../database/ranges.ts'
import { GAP_RULES_LEVEL } from '../levels.ts'
import type { SessionCommand } from '../operation.ts'
import { type Found, invalid } from '../result.ts'
import type { State } from '../state.ts'
import { recordCounter } from './changes.ts'
import { advance, countBetween, reaches, successor } from './digits.ts'
import type { Doubt } from './doubts.ts'
import { cutOut } from './emergency-records.ts'
import { lookAtGap } from './gap.ts'
import { byMonth, issuedMs } from './gap-dates.ts'
import { recordGap, toSafeCount } from './record-gap.ts'
import { type Counter, Gap } from './sequence.ts'

// The operation `sequence.declareLost`. A database was set back to an earlier state, and has lost the documents with a
// range of numbers. These numbers become gap records, which can be declared to the tax authority. Repeating the
// operation for the same range changes nothing.

interface Looked extends Found {
  readonly counter: Counter
  readonly doubts: readonly Doubt[]
}

export const sequenceDeclareLost: SessionCommand<'sequence.declareLost', Looked> = {
  look({ sequences }, session, request) {
    const place = lookAtGap(sequences, session, request)
    if (!place.ok) return place
    const { counter, spec } = place
    const { name, from, to } = request
    if (counter === undefined) return invalid('scope', name, expect('usedCounter'))
    const { first = spec.start, last } = counter
    const issued = expect('issuedNumber', { first, last })
    if (from < first || !reaches(from, last, spec.digits)) return invalid('from', from, issued)
    if (to > last || !reaches(from, to, spec.digits)) return invalid('to', to, issued)
    const isInRange = ({ value }: { readonly value: string }) => from <= value && value <= to
    const doubts = sequences.doubts.of(counter).filter(isInRange)
    const [open] = [
      ...[...counter.reserved.values()].filter(isInRange),
      ...doubts.filter(({ document }) => document !== 'databaseBehind'),
    ]
      .map(({ value }) => value)
      .sort()
    if (open !== undefined) return invalid('from', from, expect('settledRange', { open }))
    return { ok: true, counter, doubts }
  },

  take(state, session, { owner, from, to, reason, replace }, { counter, doubts }) {
    const { sequences } = state
    const { digits } = counter.sequence.spec
    for (const doubt of doubts) sequences.doubts.remove(doubt)
    for (const [first, last] of [...counter.free.ranges()]) {
      if (first <= to && from <= last) counter.free.remove(first > from ? first : from, last < to ? last : to)
    }
    let count = replace
      ? redeclare(state, counter, { from, to }, { client: session.client, owner, reason })
      : 0
    for (const run of withoutGaps(counter, from, to).flatMap((one) => byMonth(counter, one.from, one.to))) {
      const numbers = countBetween(run.from, run.to, digits)
      const sinceMs =
        doubts.find(({ value }) => value === run.from)?.sinceMs ??
        sequences.settlements.find(counter.key, run.from)?.wallMs ??
        issuedMs(counter, run.from)
      const gap = { ...run, numbers, sinceMs, kind: 'declared', reason, wasConfirmed: true } as const
      count += recordGap(sequences, counter, gap, session, owner)
    }
    if (count > 0)
      recordCounter(state, 'sequence.gap', session, counter, { change: `${from}..${to}`, reason })
    return { ok: true, value: { count } }
  },
}

/**
 * Declares the numbers of `range` as unused if they are in a gap record that left their use open (kind `lost` or `jump`,
 * not filed) or marked them as used (filing state `used`). They get new gap records of the kind `declared`, with the date
 * of the old ones. Returns how many numbers were changed.
 */
function redeclare(
  state: State,
  counter: Counter,
  range: Range,
  author: Pick<Gap['record'], 'client' | 'owner' | 'reason'>,
): number {
  const { digits } = counter.sequence.spec
  let total = 0
  for (const gap of [...counter.gaps]) {
    const { filing, ...record } = gap.record
    const isOpen = record.kind === 'lost' || (record.kind === 'jump' && state.core.level >= GAP_RULES_LEVEL)
    if (filing === undefined ? !isOpen : filing.state !== 'used') continue
    const [part] = new Ranges(digits, [record.from, record.to]).take(range)
    if (part === undefined) continue
    cutOut(state, counter, gap, part)
    const count = toSafeCount(countBetween(part.from, part.to, digits))
    // Keep the protocol (receipt) number of an earlier declaration, so that an auditor can still find the tax
    // authority's answer.
    const kept = filing?.protocol ? { filing: { ...filing, state: 'reopened' as const } } : {}
    const declared = { ...record, ...part, ...author, count, kind: 'declared' as const, ...kept }
    state.sequences.gaps.add(counter, new Gap(counter.key, state.core.nextOrder(), declared))
    counter.jumpedFrom = undefined
    state.core.rows.mark(counter)
    total += count
  }
  return total
}

/** Returns the parts of the range `from`..`to` that no gap record of the counter covers. */
function withoutGaps({ gaps, sequence }: Counter, from: string, to: string): { from: string; to: string }[] {
  const { digits } = sequence.spec
  const covered = gaps
    .map(({ record }) => record)
    .filter((gap) => gap.from <= to && from <= gap.to)
    .sort((a, b) => (a.from < b.from ? -1 : 1))
  const runs: { from: string; to: string }[] = []
  let at = from
  for (const gap of covered) {
    if (at < gap.from)
      runs.push({ from: at, to: advance(at, countBetween(at, gap.from, digits) - 2n, digits)! })
    if (gap.to >= to) return runs
    if (gap.to >= at) at = successor(gap.to, digits)!
  }
  return [...runs, { from: at, to }]
}
