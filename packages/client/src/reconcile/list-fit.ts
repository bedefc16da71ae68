import type { Spec } from './cells.ts'
import type { Compared, Range } from './compare.ts'
import { type Pile, positionOf } from './pile.ts'

/**
 * How well the ERP's document list matches the cluster's counters, and what reconciling them would change. If the file
 * parser had to guess something, such as the meaning of a column, these facts decide whether the guess matters.
 */
export interface ListFit {
  /**
   * True if the ERP's document list ends at the last number of each of its counters, apart from numbers that are too
   * new to be listed. Another company's invoices would end at other numbers.
   */
  readonly endsWithCounters: boolean
  /**
   * True if the ERP's document list differs from a counter, and the reconciliation would change numbers in the cluster.
   */
  readonly changesNumbers: boolean
  /**
   * True if the document list differs from a counter, and the reconciliation would change a number whose invoice status
   * was not recognized, and so was guessed.
   */
  readonly changesGuessedState: boolean
}

type ComparedList = Pile & Partial<Pick<Compared, 'range' | 'faults'>>

/**
 * Returns true if the ERP's document list ends at the last number of each of its counters. Later numbers may be absent
 * if they were issued too recently to be in the list.
 */
export function endsWithCounters(counters: readonly ComparedList[], { kind }: Pick<Spec, 'kind'>): boolean {
  const listed = counters.filter(({ values }) => values.length > 0)
  const endsWithCounter = ({ values, range, faults = [] }: ComparedList) => {
    const last = values.at(-1)!
    if (range === undefined || last < range.from || last > range.to) return false
    // In a sequence of the kind `fast`, a comparison never reports numbers as lost, so having no lost numbers proves
    // nothing. The document list must then end exactly at the counter's last number.
    return kind === 'fast' ? last === range.to : !faults.some((one) => one.kind === 'lost' && one.to > last)
  }
  return listed.length > 0 && listed.every(endsWithCounter)
}

/** Returns true if `range` has a number whose status in the document list is unknown. */
export function hasGuessedState({ guessed = [] }: Pile, { from, to }: Range): boolean {
  const first = guessed[positionOf(guessed, from)]
  return first !== undefined && first <= to
}
