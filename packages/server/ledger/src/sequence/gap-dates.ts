import type { Core } from '../core.ts'
import { GAP_RULES_LEVEL } from '../levels.ts'
import { type Authorization, withLocalRanges } from './authorized.ts'
import { successor } from './digits.ts'
import { endOfPeriodMs, periodOf } from './period.ts'
import type { MonthEnds } from './period-rows.ts'
import type { Counter } from './sequence.ts'

// The month in which a number was skipped decides the deadline for declaring its gap to the tax authority, and the year
// of the declaration. So each counter stores the last number that it reached in each month, and later operations cannot
// change the date of a gap.

/** The number of months for which a counter stores its last number. It covers this year and the previous year. */
const MONTHS_MAX = 24
const MINUTE_MS = 60_000

/**
 * Records the time at which a counter advances. If a new month has begun since its previous advance, also stores the
 * last number of that earlier month. Call it before `counter.last` changes.
 */
export function noteMove(counter: Counter, wallMs: number): void {
  const { movedMs, last, monthEnds } = counter
  counter.movedMs = wallMs
  if (movedMs === undefined || Math.floor(wallMs / MINUTE_MS) <= Math.floor(movedMs / MINUTE_MS)) return
  const { utcOffsetMinutes } = counter.sequence.spec
  if (periodOf(wallMs, utcOffsetMinutes, 'month') === periodOf(movedMs, utcOffsetMinutes, 'month')) return
  counter.monthEnds = [...(monthEnds ?? []), { last, wallMs: movedMs }].slice(-MONTHS_MAX)
}

/**
 * Completes the row of a counter that an earlier release wrote. If the counter has holes (free numbers below its last
 * number), the time at which its free numbers last changed is stored in `monthEnds` as their date, so that later
 * changes cannot move that date. Call it once for each counter.
 */
export function dateHole(core: Core, counter: Counter): void {
  const { free, last, freeChangedMs: wallMs, monthEnds, sequence } = counter
  if (free.size === 0 || wallMs === undefined || monthEnds !== undefined) return
  const hole = [...free.ranges()].findLast(([, to]) => to < last)
  if (hole === undefined) return
  counter.monthEnds = [{ last: successor(hole[1], sequence.spec.digits)!, wallMs }]
  core.rows.mark(counter)
}

/**
 * Returns the time by which an unused number had become a gap: a larger number had been issued, or the number's period
 * or authorized range had ended. Returns Infinity if none of these times is known.
 */
export function leftOutMs(counter: Counter, value: string, authorization: Authorization | undefined): number {
  const { utcOffsetMinutes } = counter.sequence.spec
  const range = withLocalRanges(authorization?.ranges ?? []).find(
    ({ from, to }) => from <= value && value <= to,
  )
  return Math.min(
    progressOf(counter).find(({ last }) => value < last)?.wallMs ?? Number.POSITIVE_INFINITY,
    endOfPeriodMs(counter.period, utcOffsetMinutes),
    endOfPeriodMs(range?.validUntil ?? '', utcOffsetMinutes),
  )
}

/**
 * Returns the date for a gap among the numbers that a restore has lost. Nobody knows when they were issued, so it is the
 * earliest possible time, and the gap's deadline is never too late.
 *
 * @param movedMs when the counter last advanced, which stands in for the time of a backup from an earlier feature level
 */
export function lostMs(
  { loss, level }: Core,
  heldFrom: number,
  movedMs: number | undefined,
): number | undefined {
  if (loss === undefined || heldFrom > loss.index) return undefined
  if (level < GAP_RULES_LEVEL) return heldFrom === loss.index ? loss.wallMs : undefined
  return loss.sinceMs ?? Math.min(loss.wallMs, movedMs ?? loss.wallMs)
}

/** Returns a wall-clock time by which the counter had already issued `value`; undefined if no such time is stored. */
export function issuedMs(counter: Counter, value: string): number | undefined {
  return progressOf(counter).find(({ last }) => value <= last)?.wallMs
}

/**
 * Splits the range `from`..`to` by the months in which its numbers were issued, because a gap record has only one date.
 */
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
