import type { Counter } from './sequence.ts'

// This file has set operations on ranges of decimal numbers. The numbers are compared by numeric value, because two
// clusters may write the same number with different widths.

export interface Span {
  readonly from: string
  readonly to: string
}

/**
 * A set of numbers, written as the first and last number of each run. The runs are in ascending order, and neither
 * overlap nor touch.
 */
export type Runs = readonly (readonly [bigint, bigint])[]

export function isDecimal(value: string): boolean {
  return /^\d+$/.test(value)
}

/**
 * Converts spans of numbers to sorted, merged runs. Spans that are not decimal are dropped, because only decimal
 * sequences have authorized ranges.
 */
export function runsOf(spans: readonly Span[]): Runs {
  const sorted = spans
    .filter(({ from, to }) => isDecimal(from) && isDecimal(to))
    .map(({ from, to }): [bigint, bigint] => [BigInt(from), BigInt(to)])
    .filter(([from, to]) => from <= to)
    .sort(([a], [b]) => Number(a - b))
  const runs: [bigint, bigint][] = []
  for (const run of sorted) {
    const last = runs.at(-1)
    if (last === undefined || run[0] > last[1] + 1n) runs.push(run)
    else if (run[1] > last[1]) last[1] = run[1]
  }
  return runs
}

export function spanOf([from, to]: Runs[number], width: number): Span {
  return { from: String(from).padStart(width, '0'), to: String(to).padStart(width, '0') }
}

export function without(runs: Runs, holes: Runs): Runs {
  const left: [bigint, bigint][] = []
  for (const [first, last] of runs) {
    let next = first
    for (const [from, to] of holes) {
      if (from > last) break
      if (from > next) left.push([next, from - 1n])
      if (to >= next) next = to + 1n
    }
    if (next <= last) left.push([next, last])
  }
  return left
}

export function common(one: Runs, other: Runs): Runs {
  return without(one, without(one, other))
}

/** Returns the numbers that a counter has issued and that are confirmed or in doubt. */
export function issuedBy(
  { first, last, free, gaps, reserved, sequence }: Counter,
  begin = sequence.spec.start,
): Runs {
  const unused = [
    ...gaps.map(({ record }) => record),
    ...[...free.ranges()].map(([from, to]) => ({ from, to })),
    ...[...reserved.values()].map(({ value }) => ({ from: value, to: value })),
  ]
  return without(runsOf([{ from: first ?? begin, to: last }]), runsOf(unused))
}
