import { isValue, successor } from '@tranca/protocol'
import { advance, countBetween } from '@tranca/protocol/internal'
import type { Spec } from './cells.ts'
import type { Range } from './compare.ts'

type Digits = Spec['digits']

/**
 * The largest distance from the sequence's start at which a counter's first document still shows that the counter began
 * at the start. That many numbers may have been reserved at the same time, and left unused. At a larger distance, the
 * application is assumed to have given the counter a seed (a last used number to continue from).
 */
export const OPEN_AT_START_MAX = 100n

/** An upper bound for text comparisons: it sorts after every period and every number. */
export const END = '~'

export const ALL: Range = { from: '', to: END }

export const single = (value: string): Range => ({ from: value, to: value })

export const sizeOf = ({ from, to }: Range, digits: Digits): number => Number(countBetween(from, to, digits))

export function largest(...values: readonly (string | undefined)[]): string | undefined {
  return values.reduce(
    (most, value) => (value !== undefined && value > (most ?? '') ? value : most),
    undefined,
  )
}

/**
 * Returns the number just before `value`. It is computed by counting up from `from`, which must be a smaller number.
 */
export function valueBefore(value: string, from: string, digits: Digits): string {
  return advance(from, countBetween(from, value, digits) - 2n, digits)!
}

/**
 * Estimates the first number of a counter that the cluster has lost. Returns the sequence's start if `smallest`, the
 * smallest number in use, is close to the start. Otherwise returns `smallest`.
 */
export function beginningOf(
  smallest: string,
  { start, digits, width }: Pick<Spec, 'start' | 'digits' | 'width'>,
): string {
  const isFromStart =
    isValue(smallest, digits, width) &&
    start <= smallest &&
    countBetween(start, smallest, digits) <= OPEN_AT_START_MAX
  return isFromStart ? start : smallest
}

/** Sorts the ranges, and merges those that overlap or are adjacent. */
export function joined(ranges: readonly Range[], digits: Digits): Range[] {
  const all: { from: string; to: string }[] = []
  for (const { from, to } of ranges.toSorted((a, b) => (a.from < b.from ? -1 : 1))) {
    const before = all.at(-1)
    if (before === undefined || (from > before.to && from !== successor(before.to, digits)))
      all.push({ from, to })
    else if (to > before.to) before.to = to
  }
  return all
}

/**
 * Converts ascending numbers into ranges of consecutive numbers. It creates no object for each number, because there
 * may be millions.
 */
export function rangesOf(values: readonly string[], digits: Digits): Range[] {
  const all: { from: string; to: string }[] = []
  for (const value of values) {
    const before = all.at(-1)
    if (before && (value === before.to || value === successor(before.to, digits))) before.to = value
    else all.push(single(value))
  }
  return all
}

/** Returns the numbers of `ranges` that are in none of `others`, as ascending ranges. */
export function without(ranges: readonly Range[], others: readonly Range[], digits: Digits): Range[] {
  const cuts = joined(others, digits)
  const rest: Range[] = []
  let at = 0
  for (const { from, to } of joined(ranges, digits)) {
    let next: string | undefined = from
    while (next !== undefined && next <= to) {
      while (at < cuts.length && cuts[at]!.to < next) at += 1
      const cut = cuts[at]
      if (cut === undefined || cut.from > to) {
        rest.push({ from: next, to })
        break
      }
      if (next < cut.from) rest.push({ from: next, to: valueBefore(cut.from, next, digits) })
      next = successor(cut.to, digits)
    }
  }
  return rest
}

/**
 * Returns the parts of `ranges` that lie within `bounds`. A bound may be `''` or `END`, which means no limit at that
 * end. Returns an empty array if `bounds` is undefined.
 */
export function clipped(ranges: readonly Range[], bounds: Range | undefined): Range[] {
  if (bounds === undefined) return []
  return ranges
    .map(({ from, to }) => ({
      from: from > bounds.from ? from : bounds.from,
      to: to < bounds.to ? to : bounds.to,
    }))
    .filter(({ from, to }) => from <= to)
}

export function overlap(ranges: readonly Range[], others: readonly Range[], digits: Digits): Range[] {
  return without(ranges, without(ranges, others, digits), digits)
}
