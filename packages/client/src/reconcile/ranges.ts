import { isValue, successor } from '@tranca/protocol'
import { advance, countBetween } from '@tranca/protocol/internal'
import type { Spec } from './cells.ts'
import type { Range } from './compare.ts'

type Digits = Spec['digits']

/** So many numbers can be open at once. A new counter whose first document is further from the start began with a seed. */
export const OPEN_AT_START_MAX = 100n

export const single = (value: string): Range => ({ from: value, to: value })

export const sizeOf = ({ from, to }: Range, digits: Digits): number => Number(countBetween(from, to, digits))

export function largest(...values: readonly (string | undefined)[]): string | undefined {
  return values.reduce(
    (most, value) => (value !== undefined && value > (most ?? '') ? value : most),
    undefined,
  )
}

/** The number before `value`, counting from a smaller one. */
export function valueBefore(value: string, from: string, digits: Digits): string {
  return advance(from, countBetween(from, value, digits) - 2n, digits)!
}

/** Where a counter that the cluster has lost began, given its smallest number in use. */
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

/** The same numbers as ascending ranges that do not touch. */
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

/** Ascending numbers as ranges. There may be millions, so it makes no object for each. */
export function rangesOf(values: readonly string[], digits: Digits): Range[] {
  const all: { from: string; to: string }[] = []
  for (const value of values) {
    const before = all.at(-1)
    if (before && (value === before.to || value === successor(before.to, digits))) before.to = value
    else all.push(single(value))
  }
  return all
}

/** The numbers of `ranges` that are in none of `others`. */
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

export function overlap(ranges: readonly Range[], others: readonly Range[], digits: Digits): Range[] {
  return without(ranges, without(ranges, others, digits), digits)
}
