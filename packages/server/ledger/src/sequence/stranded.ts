import type { ResultOf } from '@tranca/protocol'
import { withLocalRanges } from './authorized.ts'
import { countBetween } from './digits.ts'
import { leftOutMs } from './gap-dates.ts'
import { scopeOf } from './locate.ts'
import { endOfPeriodMs } from './period.ts'
import { toSafeCount } from './record-gap.ts'
import type { Counter } from './sequence.ts'
import type { Sequences } from './sequences.ts'

export type Stranded = NonNullable<ResultOf<'sequence.gaps'>['stranded']>[number]

/**
 * The time (one week) after which a counter with unchanged free numbers counts as idle. An active counter issues its
 * free numbers first, so they would not wait that long.
 */
const IDLE_MS = 7 * 86_400_000

/**
 * Returns a counter's stranded numbers: free numbers that no document will get, and that can be declared as a gap.
 * Numbers that are skipped because they keep failing are excluded. A document may have them, and only a comparison with
 * the documents can decide that.
 */
export function strandedOf(sequences: Sequences, counter: Counter, wallMs: number): Stranded[] {
  return holesOf(sequences, counter, wallMs).filter(
    ({ from, to }) => !counter.failures?.passedOver.has(from, to),
  )
}

/**
 * Returns a counter's holes: free numbers below its last number that no document will get, because the period or
 * authorized range has ended or the counter is idle. Holes have no gap record and stay free, because a backdated
 * document may still take one. Free numbers at the very end of the counter are not holes.
 */
export function holesOf({ authorized }: Sequences, counter: Counter, wallMs: number): Stranded[] {
  const { free, last, freeChangedMs = Number.POSITIVE_INFINITY } = counter
  if (free.size === 0) return []
  const { digits, utcOffsetMinutes } = counter.sequence.spec
  const scope = scopeOf(counter)
  const holes = [...free.ranges()].filter(([, to]) => to < last)
  const run = (from: string, to: string, cause: Stranded['cause'], endMs: number): Stranded => {
    const count = toSafeCount(countBetween(from, to, digits))
    const sinceMs = Math.min(endMs, freeChangedMs, leftOutMs(counter, from, authorized.get(counter.key)))
    return { scope, from, to, count, cause, wallMs: Math.max(0, sinceMs) }
  }
  const periodEndMs = endOfPeriodMs(scope.period, utcOffsetMinutes)
  if (periodEndMs < wallMs) return holes.map(([from, to]) => run(from, to, 'periodEnded', periodEndMs))
  if (freeChangedMs + IDLE_MS <= wallMs) return holes.map(([from, to]) => run(from, to, 'idle', wallMs))
  return withLocalRanges(authorized.get(counter.key)?.ranges ?? []).flatMap((range) => {
    const endMs = endOfPeriodMs(range.validUntil, utcOffsetMinutes)
    if (endMs >= wallMs) return []
    return holes
      .filter(([from, to]) => from <= range.to && range.from <= to)
      .map(([from, to]) =>
        run(from > range.from ? from : range.from, to < range.to ? to : range.to, 'rangeEnded', endMs),
      )
  })
}
