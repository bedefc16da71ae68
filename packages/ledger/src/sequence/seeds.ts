import { isNearEnd } from '@tranca/protocol/internal'
import type { Scope } from '../contract.ts'
import type { Session } from '../graph.ts'
import { SEED_LEVEL } from '../levels.ts'
import { advance, countBetween, isValue, reaches, successor } from './digits.ts'
import { periodOf } from './period.ts'
import type { Counter } from './sequence.ts'
import { type Place, placeOf, type Sequences, scopeOf } from './sequences.ts'

// Programs send their seed with every draw, and each period is a new counter. A seed that the branch knows from an earlier period
// begins no counter. Any other one may be on a document of the new period, so it counts, and the administrator is warned.

const SEEDS_MAX = 16

interface Seeded {
  readonly scope: Scope
  readonly seedIfAbsent?: string | undefined
}

/** The seed that counts for a counter that does not exist yet. */
export function seedOf(
  sequences: Sequences,
  place: Place,
  { scope, seedIfAbsent: seed }: Seeded,
): string | undefined {
  return seed !== undefined && !scope.period && isOfEarlierPeriod(sequences, place, seed) ? undefined : seed
}

/** Whether an earlier counter of the branch began after the value, got it as a seed, or ended with it. */
export function isOfEarlierPeriod(sequences: Sequences, place: Place, value: string): boolean {
  const { level, loss } = sequences.core
  const { digits, width, utcOffsetMinutes, reset } = place.spec
  const earlier = level < SEED_LEVEL ? [] : earlierCounters(sequences, place)
  if (earlier.length === 0) return false
  const seeds = earlier.flatMap((counter) => counter.seeds ?? []).map((seed) => seed.value)
  // Nobody has checked the program's seeds while its counter existed. And a period without documents has no largest number.
  if (!isValue(value, digits, width))
    return /^0*$/.test(value) || seeds.some((seed) => !isValue(seed, digits, width))
  const next = successor(value, digits)
  if (next !== undefined && earlier.some(({ first }) => first === next)) return true
  // A restore may have lost this period's counter. Then a value from the program's table is all that is left of it.
  if (
    place.counter === undefined &&
    loss !== undefined &&
    place.period <= periodOf(loss.wallMs, utcOffsetMinutes, reset)
  )
    return false
  const longest = earlier.reduce((found, counter) => (counter.last > found.last ? counter : found))
  return seeds.includes(value) || endsWith(earlier.at(-1)!, value) || endsWith(longest, value)
}

/** Call it after `noteFirst`, with the same place. */
export function noteSeed(
  sequences: Sequences,
  session: Session,
  place: Place,
  counter: Counter,
  request: Seeded,
): void {
  const { core } = sequences
  const { seedIfAbsent: value } = request
  if (value === undefined || place.period === '' || core.level < SEED_LEVEL) return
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

/** The numbers that a seed may have left out by mistake. */
export function lateStartOf(counter: Counter): { from: string; to: string } | undefined {
  return counter.isStartSuspect ? numbersBefore(counter) : undefined
}

/** Lower feature levels let a seed begin every period. Call it once, when the level has risen. */
export function findLateStart(sequences: Sequences, counter: Counter): void {
  // A counter that was only imported has issued nothing.
  if (counter.period === '' || counter.jumpedFrom === '' || counter.isStartSuspect) return
  if (numbersBefore(counter) === undefined) return
  // Those levels remember no seeds, so it is enough that the branch has drawn in an earlier period, or began alike there.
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

/** Of the same company and branch, the oldest first. */
function earlierCounters(sequences: Sequences, place: Place): Counter[] {
  const { sequence } = place
  if (sequence === undefined) return []
  const scope = scopeOf(place)
  return [...sequence.periods.keys()]
    .filter((period) => period < place.period)
    .sort()
    .flatMap((period) => sequence.counters.get(sequences.scopeKeyOf(sequence, scope, period)) ?? [])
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
