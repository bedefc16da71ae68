import { meanings, type NumberState, numberStates, type TaxStatus } from './states.ts'

/** The numbers of one counter in the ERP's document list. */
export interface Pile {
  /**
   * All listed numbers in order, including voided and rejected ones. A number is repeated only if several documents
   * have it.
   */
  readonly values: readonly string[]
  /** The state of each number in `values` whose state is not `document`. */
  readonly statuses?: ReadonlyMap<string, TaxStatus>
  /** The sorted numbers that are on a document and also voided. */
  readonly conflicts?: readonly string[]
}

/**
 * Collects a counter's listed numbers that are not authorized documents, such as voided or rejected ones. If a number
 * has several rows, it keeps the state that comes first in `meanings`.
 */
export class StatusRows {
  readonly #statuses = new Map<string, TaxStatus>()
  /**
   * The numbers that are on more than one invoice in the state `signed` (the ERP keeps no answer of the tax authority).
   */
  readonly #repeated = new Set<string>()

  add(value: string, status: TaxStatus): void {
    const before = this.#statuses.get(value)
    if (before?.state === 'signed' && status.state === 'signed') this.#repeated.add(value)
    const wins =
      before === undefined ||
      numberStates.indexOf(status.state) < numberStates.indexOf(before.state) ||
      (status.protocol !== undefined && before.protocol === undefined)
    if (wins) this.#statuses.set(value, status)
  }

  /**
   * Adds this object's voided, rejected and other unauthorized numbers to `values`, the sorted numbers of a counter's
   * authorized documents. Returns all numbers in order, with their states.
   */
  mergeInto(values: string[]): Pile {
    const statuses = this.#statuses
    const conflicts: string[] = []
    for (const [value, { state }] of statuses) {
      if (!includes(values, value)) continue
      if (state === 'voided') conflicts.push(value)
      statuses.delete(value)
    }
    for (const [value, { state }] of statuses) {
      values.push(value)
      if (state === 'signed' && this.#repeated.has(value)) values.push(value)
    }
    return { values: values.sort(), statuses, conflicts: conflicts.sort() }
  }
}

/** Returns a number's state at the tax authority, or undefined if the ERP's document list does not have the number. */
export function stateOf({ values, statuses }: Pile, value: string): NumberState | undefined {
  return statuses?.get(value)?.state ?? (includes(values, value) ? 'document' : undefined)
}

export function hasDocument(pile: Pile, value: string): boolean {
  const state = stateOf(pile, value)
  return state !== undefined && meanings[state].isDocument
}

/** Returns the index of the first of the sorted `values` that is not smaller than `value`, by binary search. */
export function positionOf(values: readonly string[], value: string): number {
  let [low, high] = [0, values.length]
  while (low < high) {
    const middle = (low + high) >>> 1
    if (values[middle]! < value) low = middle + 1
    else high = middle
  }
  return low
}

const includes = (values: readonly string[], value: string): boolean =>
  values[positionOf(values, value)] === value
