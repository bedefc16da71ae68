import { isNearEnd } from '@tranca/protocol/internal'
import type { Scope } from '../contract.ts'
import type { Session } from '../graph.ts'
import { advance, countBetween, isValue, reaches, successor } from './digits.ts'
import { type CounterLookup, placeOf, scopeKeyOf, scopeOf } from './locate.ts'
import { periodOf } from './period.ts'
import type { Counter } from './sequence.ts'
import type { Sequences } from './sequences.ts'

// A seed is a program's last used number, after which a new counter begins. A program may send its seed with every
// request, and each period has a new counter. So a seed that is known from an earlier period of the same company and
// branch is ignored, unless the request names the period. Any other seed may be on a document of the new period, so it
// is applied. The administrator is warned if an applied seed may come from an earlier period.

const SEEDS_MAX = 16

interface Seeded {
  readonly scope: Scope
  readonly seedIfAbsent?: string | undefined
}

/**
 * Returns the request's seed (the last used number, after which a new counter begins). Returns undefined if the request
 * names no period and the seed belongs to an earlier period.
 */
export function seedOf(
  sequences: Sequences,
  place: CounterLookup,
  { scope, seedIfAbsent: seed }: Seeded,
): string | undefined {
  return seed !== undefined && !scope.period && isOfEarlierPeriod(sequences, place, seed) ? undefined : seed
}

/**
 * Returns true if `value` seems to be a number of an earlier period: an earlier counter of the same company and branch
 * began just after the value, received it as a seed (initial value), or ended at it.
 */
export function isOfEarlierPeriod(sequences: Sequences, place: CounterLookup, value: string): boolean {
  const { loss } = sequences.core
  const { digits, width, utcOffsetMinutes, reset } = place.spec
  const earlier = earlierCounters(sequences, place)
  if (earlier.length === 0) return false
  const seeds = earlier.flatMap((counter) => counter.seeds ?? []).map((seed) => seed.value)
  // A malformed seed (a program's last used number) is treated as left over from an earlier period in two cases. First,
  // if the seed is empty or all zeros, because a period without documents has no largest number. Second, if an earlier
  // counter also received a malformed seed, because seeds are not validated while a counter exists.
  if (!isValue(value, digits, width))
    return /^0*$/.test(value) || seeds.some((seed) => !isValue(seed, digits, width))
  const next = successor(value, digits)
  if (next !== undefined && earlier.some(({ first }) => first === next)) return true
  // If the counter of this period is missing and a restore may have lost it, do not treat the program's value as a
  // number of an earlier period. That value, read from the program's own table, is the only trace of the lost counter.
  if (
    place.counter === undefined &&
    loss !== undefined &&
    place.period <= periodOf(loss.wallMs, utcOffsetMinutes, reset)
  )
    return false
  const longest = earlier.reduce((found, counter) => (counter.last > found.last ? counter : found))
  return seeds.includes(value) || endsWith(earlier.at(-1)!, value) || endsWith(longest, value)
}

/**
 * Stores the request's seed (initial value) in the counter of a period, and flags a new counter whose seed may come
 * from an earlier period. Call it after `noteFirst`, with the same `place`.
 */
export function noteSeed(
  sequences: Sequences,
  session: Session,
  place: CounterLookup,
  counter: Counter,
  request: Seeded,
): void {
  const { core } = sequences
  const { seedIfAbsent: value } = request
  if (value === undefined || place.period === '') return
  if (place.counter === undefined && numbersBefore(counter) !== undefined) {
    counter.isStartSuspect = request.scope.period
      ? isOfEarlierPeriod(sequences, place, value)
      : [...counter.sequence.periods.keys()].some((period) => period < place.period) ||
        sequences.closures.closedBefore(place.sequenceKey) !== undefined
  }
  if (hasSeed(counter, value)) return
  const others = (counter.seeds ?? []).filter((seed) => seed.session !== session.id)
  counter.seeds = [...others, { value, session: session.id }].slice(-SEEDS_MAX)
  core.rows.mark(counter)
}

export function hasSeed({ seeds = [] }: Counter, value: string): boolean {
  return seeds.some((seed) => seed.value === value)
}

/**
 * Returns the range of numbers before the counter's first number, if a wrong seed (initial value) may have skipped
 * them; otherwise undefined.
 */
export function lateStartOf(counter: Counter): { from: string; to: string } | undefined {
  return counter.isStartSuspect ? numbersBefore(counter) : undefined
}

/**
 * Flags a counter that may have begun at a seed (initial value) from an earlier period, because the release that wrote
 * its row applied a seed in every period. The job `upgrade` calls it once for each counter.
 */
export function flagSuspectStart(sequences: Sequences, counter: Counter): void {
  // Skip counters that have no period or are already flagged. Also skip a counter that was only imported (`jumpedFrom`
  // is empty), because it has issued no number.
  if (counter.period === '' || counter.jumpedFrom === '' || counter.isStartSuspect) return
  if (numbersBefore(counter) === undefined) return
  // The row has no seeds (initial values). So the counter's start is suspect if the same company and branch issued a
  // number in an earlier period, or began at the same number in an earlier period.
  counter.isStartSuspect = earlierCounters(sequences, placeOf(counter)).some(
    ({ first = '', last }) => first <= last || first === counter.first,
  )
  if (counter.isStartSuspect) sequences.core.rows.mark(counter)
}

function numbersBefore({ first, sequence }: Counter): { from: string; to: string } | undefined {
  const { start, digits } = sequence.spec
  if (first === undefined || first <= start) return undefined
  const steps = countBetween(start, first, digits) - (reaches(start, first, digits) ? 2n : 1n)
  return { from: start, to: advance(start, steps, digits)! }
}

/** Returns the counters of earlier periods for the same sequence, company and branch, the oldest first. */
function earlierCounters(sequences: Sequences, place: CounterLookup): Counter[] {
  const { sequence } = place
  if (sequence === undefined) return []
  const scope = scopeOf(place)
  return [...sequence.periods.keys()]
    .filter((period) => period < place.period)
    .sort()
    .flatMap((period) => sequence.counters.get(scopeKeyOf(sequences, sequence, scope, period)) ?? [])
}

function endsWith({ last, free, reserved, inDoubt, gaps, sequence }: Counter, value: string): boolean {
  if (value > last) return false
  const declared = gaps.filter(({ record }) => record.kind === 'declared' && record.from > value)
  const open = free.countIn(value, last) + reserved.size + inDoubt
  return isNearEnd(
    value,
    last,
    sequence.spec.digits,
    declared.reduce((sum, { record }) => sum + record.count, open),
  )
}
