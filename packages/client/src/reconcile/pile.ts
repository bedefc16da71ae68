import { type Mark, meanings, type NumberState, numberStates } from './states.ts'

/** The numbers of one counter in the ERP's document list. */
export interface Pile {
  /** The sorted numbers of all states. A number is repeated only if several documents have it. */
  readonly values: readonly string[]
  /** The state of each number in `values` whose state is not `document`. */
  readonly marks?: ReadonlyMap<string, Mark>
  /** The sorted numbers that are on a document and also voided. */
  readonly conflicts?: readonly string[]
}

/** Collects the rows of one counter whose state is not `document`, and keeps the winning state of each number. */
export class MarkedRows {
  readonly #marks = new Map<string, Mark>()
  /** The numbers that are on more than one signed invoice. */
  readonly #repeated = new Set<string>()

  add(value: string, mark: Mark): void {
    const before = this.#marks.get(value)
    if (before?.state === mark.state && meanings[mark.state].isDocument) this.#repeated.add(value)
    const wins =
      before === undefined ||
      numberStates.indexOf(mark.state) < numberStates.indexOf(before.state) ||
      (mark.protocol !== undefined && before.protocol === undefined)
    if (wins) this.#marks.set(value, mark)
  }

  /** Adds the collected numbers to the sorted numbers of the counter's documents, and returns the resulting pile. */
  mergeInto(values: string[]): Pile {
    const marks = this.#marks
    const conflicts: string[] = []
    for (const [value, { state }] of marks) {
      if (!includes(values, value)) continue
      if (state === 'voided') conflicts.push(value)
      marks.delete(value)
    }
    for (const [value, { state }] of marks) {
      values.push(value)
      if (meanings[state].isDocument && this.#repeated.has(value)) values.push(value)
    }
    return { values: values.sort(), marks, conflicts: conflicts.sort() }
  }
}

/** Returns the state of a number, or undefined if the pile does not have the number. */
export function stateOf({ values, marks }: Pile, value: string): NumberState | undefined {
  return marks?.get(value)?.state ?? (includes(values, value) ? 'document' : undefined)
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
