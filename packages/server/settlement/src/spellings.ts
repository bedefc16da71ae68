import { looseCode, ReconcileError } from '@tranca/client/internal'
import type { FloorFinder } from './floors.ts'

/**
 * Normalizes a sequence name for comparison. Names that a spreadsheet or another system may have changed into each
 * other, such as `nf` and `Nf`, give the same result.
 */
export function looseName(text: string): string {
  return looseCode(text.normalize('NFKC').replace(/\.$/, ''))
}

/**
 * Detects two spellings of one sequence name among the sequences that a restore has lost, whose names are known only
 * from the document list. With two spellings, each would have only a part of the numbers, and it is unknown which
 * spelling the ERP will request.
 */
export class NewSpellings {
  readonly #byLooseName = new Map<string, Map<string, FloorFinder>>()

  /**
   * Registers the name of a sequence that the cluster does not have.
   *
   * @throws ReconcileError if an earlier name differs only in the Unicode encoding of an accent
   */
  add(name: string, finder: FloorFinder, line: number): void {
    const alike = this.#byLooseName.get(looseName(name)) ?? new Map<string, FloorFinder>()
    if ([...alike.keys()].some((other) => other.normalize() === name.normalize()))
      throw new ReconcileError('accents', { line, value: name })
    this.#byLooseName.set(looseName(name), alike.set(name, finder))
  }

  /**
   * Checks the sequences with similar names, such as `NF` and `nf`. They count as separate sequences only if their
   * documents begin with the same number, because a single sequence would not issue that number twice.
   *
   * @throws ReconcileError if they may be one sequence with two spellings
   */
  check(): void {
    for (const alike of this.#byLooseName.values()) {
      const [first, ...others] = [...alike].filter(([, finder]) => !finder.isEmpty)
      const twin = others.find(([, finder]) => !finder.beginsLike(first![1]))
      if (twin !== undefined) throw new ReconcileError('spellings', { value: twin[0], expected: first![0] })
    }
  }
}
