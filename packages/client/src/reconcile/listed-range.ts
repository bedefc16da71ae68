import type { Spec } from './cells.ts'
import type { Range } from './compare.ts'
import type { Pile } from './pile.ts'
import { END, joined, sizeOf } from './ranges.ts'
import type { Span } from './record.ts'
import { scopeKey } from './sorter.ts'
import type { ListPart, Scope } from './types.ts'

// This file finds the numbers that a partial list of documents covers, such as the invoices of one month.

type CounterPile = Pile & { readonly scope: Scope }

/** Finds the range of numbers that a partial document list, such as one month's invoices, covers in each counter. */
export class ListedRanges {
  /**
   * For each company and branch, the first and last number in the document list, each with its period (such as the
   * year).
   */
  readonly #ends = new Map<string, Record<'first' | 'last', { period: string; value: string }>>()

  /**
   * @param given the first and last number to compare, if the user gave them. They are used instead of the smallest and
   *   largest number in the document list.
   */
  constructor(counters: readonly CounterPile[], given: Partial<Record<keyof Range, string | undefined>>) {
    for (const counter of counters) {
      const own = endsOf(counter)
      if (own === undefined) continue
      const { period } = counter.scope
      const first = { period, value: given.from ?? own.from }
      const last = { period, value: given.to ?? own.to }
      const known = this.#ends.get(branchOf(counter.scope)) ?? { first, last }
      if (period < known.first.period) known.first = first
      if (period > known.last.period) known.last = last
      this.#ends.set(branchOf(counter.scope), known)
    }
  }

  /**
   * Returns the range of a counter's numbers that the document list covers, or undefined if it covers none. If the list
   * also has documents of an earlier period, the range has no lower limit. With a later period, it has no upper limit.
   */
  rangeOf(scope: Scope): Range | undefined {
    const { first, last } = this.#ends.get(branchOf(scope)) ?? {}
    const { period } = scope
    if (first === undefined || last === undefined || period < first.period || period > last.period)
      return undefined
    return { from: period === first.period ? first.value : '', to: period === last.period ? last.value : END }
  }

  /** Returns the periods and numbers that the list covers for a counter's company and branch. */
  spanOf(scope: Scope): Span | undefined {
    const ends = this.#ends.get(branchOf(scope))
    return (
      ends && {
        from: `${ends.first.period}/${ends.first.value}`,
        to: `${ends.last.period}/${ends.last.value}`,
      }
    )
  }

  /**
   * Returns the range of a counter's numbers that the ERP's document list covers, and the ranges outside it.
   *
   * @param absent the counter's numbers that are in use, but are not in the list
   */
  partsOf(counter: CounterPile, absent: readonly Range[], digits: Spec['digits']): ListPart[] {
    const { scope } = counter
    const range = this.rangeOf(scope)
    const ends = endsOf(counter)
    const summary = (code: ListPart['code'], ranges: readonly Range[]): ListPart[] => {
      const all = joined(ranges, digits)
      const count = all.reduce((sum, one) => sum + sizeOf(one, digits), 0)
      return count === 0 ? [] : [{ code, scope, from: all[0]!.from, to: all.at(-1)!.to, count }]
    }
    if (range === undefined) return summary('notListed', absent)
    const before = absent.filter(({ to }) => to < range.from)
    const after = absent.filter(({ from }) => from > range.to)
    return [
      ...summary('listed', ends === undefined ? [] : [ends]),
      ...summary('beforeList', before),
      ...summary('afterList', after),
    ]
  }
}

export const branchOf = (scope: Scope): string => scopeKey({ ...scope, period: '' })

/**
 * Returns a counter's smallest and largest number in the document list. Numbers that the tax authority has voided do
 * not count, because numbers are often voided a month after their use.
 */
export function endsOf({ values, statuses }: Pile): Range | undefined {
  const counts = (value: string) => statuses?.get(value)?.state !== 'voided'
  const from = values.find(counts)
  return from === undefined ? undefined : { from, to: values.findLast(counts)! }
}
