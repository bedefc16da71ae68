import { limits } from '@tranca/protocol'
import { OPEN_AT_START_MAX } from '../ranges.ts'
import { scopeKey } from '../sorter.ts'
import { markOf, meanings } from '../states.ts'
import type { DocumentNumber } from '../types.ts'
import type { Floor, ListedFloor, Selection } from './types.ts'

const COUNTERS_MAX = 100
const PLAIN = /^(\D*)(\d+)$/

/**
 * Returns the numeric value of a document number that consists of an optional prefix and decimal digits, or -1 for any
 * other text.
 */
export const magnitudeOf = (text: string): bigint => BigInt(PLAIN.exec(text)?.[2] ?? -1)

/**
 * Finds the largest document number (the floor) of each counter of a sequence whose definition the cluster does not
 * have. This works only for decimal numbers that all have the same prefix.
 */
export class FloorFinder {
  readonly #name: string
  readonly #selection: Selection
  readonly #floors = new Map<string, Floor>()
  readonly #seen = new Map<string, { readonly smallest: bigint; readonly count: bigint }>()
  #prefix: string | undefined
  #isUnclear = false

  constructor(name: string, selection: Selection) {
    this.#name = name
    this.#selection = selection
  }

  /**
   * The largest document number of each counter. If the documents cannot be interpreted without the sequence's
   * definition, the result is one entry with an empty value.
   */
  get floors(): ListedFloor[] {
    const scope = { company: '', branch: '', period: '' }
    if (this.#isUnclear) return [{ name: this.#name, scope, value: '', absent: 0 }]
    return [...this.#floors].map(([key, floor]) => {
      const { smallest, count } = this.#seen.get(key)!
      const first = smallest > 0n && smallest <= OPEN_AT_START_MAX ? 1n : smallest
      return { ...floor, absent: Math.max(0, Number(magnitudeOf(floor.value) - first + 1n - count)) }
    })
  }

  /**
   * Returns true if some counter (company, branch and period) has the same smallest document number in this sequence
   * and in `other`.
   */
  beginsLike(other: FloorFinder): boolean {
    return [...this.#seen].some(([key, { smallest }]) => other.#seen.get(key)?.smallest === smallest)
  }

  add(document: DocumentNumber): void {
    const value = String(document.number ?? '').trim()
    if (value === '' || this.#isUnclear) return
    const part = (field: keyof Floor['scope']) =>
      String(document[field] ?? this.#selection[field] ?? '').trim()
    const scope = { company: part('company'), branch: part('branch'), period: part('period') }
    const prefix = PLAIN.exec(value)?.[1]
    this.#prefix ??= prefix
    const key = scopeKey(scope)
    const magnitude = magnitudeOf(value)
    const { smallest = magnitude, count = 0n } = this.#seen.get(key) ?? {}
    const { isDocument } = meanings[markOf(document, document.line ?? 0).state]
    this.#seen.set(key, {
      smallest: magnitude < smallest ? magnitude : smallest,
      count: count + BigInt(isDocument),
    })
    if (magnitude > magnitudeOf(this.#floors.get(key)?.value ?? ''))
      this.#floors.set(key, { name: this.#name, scope, value })
    const fits = [value, ...Object.values(scope)].every(
      (text) => /^\P{Cc}*$/u.test(text) && Buffer.byteLength(text) <= limits.valueSizeMax,
    )
    this.#isUnclear =
      prefix === undefined || prefix !== this.#prefix || !fits || this.#floors.size > COUNTERS_MAX
  }
}
