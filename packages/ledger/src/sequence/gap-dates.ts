import type { Core } from '../core.ts'
import { type Authorization, withOwn } from './authorized.ts'
import { successor } from './digits.ts'
import { endOfPeriodMs, periodOf } from './period.ts'
import type { MonthEnds } from './period-rows.ts'
import type { Counter } from './sequence.ts'

// The month in which a number was left out decides when its gap is due, and the year of its declaration. A counter remembers
// how far it came in each month, so that no later step moves that date.

/** This year and the last one. */
const MONTHS_MAX = 24
const MINUTE_MS = 60_000

/** Call it before a counter moves. */
export function noteMove(counter: Counter, wallMs: number): void {
  const { movedMs, last, monthEnds } = counter
  counter.movedMs = wallMs
  if (movedMs === undefined || Math.floor(wallMs / MINUTE_MS) <= Math.floor(movedMs / MINUTE_MS)) return
  const { utcOffsetMinutes } = counter.sequence.spec
  if (periodOf(wallMs, utcOffsetMinutes, 'month') === periodOf(movedMs, utcOffsetMinutes, 'month')) return
  counter.monthEnds = [...(monthEnds ?? []), { last, wallMs: movedMs }].slice(-MONTHS_MAX)
}

/** Holes from a lower feature level keep the date that they had. Call it once, when the level has risen. */
export function dateHole(core: Core, counter: Counter): void {
  const { free, last, freeChangedMs: wallMs, monthEnds, sequence } = counter
  if (free.size === 0 || wallMs === undefined || monthEnds !== undefined) return
  const hole = [...free.ranges()].findLast(([, to]) => to < last)
  if (hole === undefined) return
  counter.monthEnds = [{ last: successor(hole[1], sequence.spec.digits)!, wallMs }]
  core.rows.mark(counter)
}

/** By this time a larger number was issued, or the number's period or range was over. Infinity: that is not known. */
export function leftOutMs(counter: Counter, value: string, authorization: Authorization | undefined): number {
  const { utcOffsetMinutes } = counter.sequence.spec
  const range = withOwn(authorization?.ranges ?? []).find(({ from, to }) => from <= value && value <= to)
  return Math.min(
    progressOf(counter).find(({ last }) => value < last)?.wallMs ?? Number.POSITIVE_INFINITY,
    endOfPeriodMs(counter.period, utcOffsetMinutes),
    endOfPeriodMs(range?.validUntil ?? '', utcOffsetMinutes),
  )
}

/** By this time the counter had issued the number. */
export function issuedMs(counter: Counter, value: string): number | undefined {
  return progressOf(counter).find(({ last }) => value <= last)?.wallMs
}

/** Divides issued numbers by their months, because a gap record has one date. */
export function byMonth(
  { monthEnds = [], sequence }: Counter,
  from: string,
  to: string,
): { from: string; to: string }[] {
  const runs = [{ from, to }]
  for (const { last } of monthEnds) {
    const run = runs.at(-1)!
    if (last < run.from || last >= to) continue
    run.to = last
    runs.push({ from: successor(last, sequence.spec.digits)!, to })
  }
  return runs
}

function progressOf({ monthEnds = [], last, movedMs }: Counter): MonthEnds {
  return movedMs === undefined ? monthEnds : [...monthEnds, { last, wallMs: movedMs }]
}
