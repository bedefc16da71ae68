import type { DocumentNumber, ReconcileOptions } from '@tranca/client/internal'
import {
  documentsMax,
  meanings,
  OPEN_AT_START_MAX,
  SeriesFilter,
  scopeKey,
  taxStatusOf,
  textOf,
} from '@tranca/client/internal'
import { limits } from '@tranca/protocol'
import type { Floor, ListedFloor, Selection } from './types.ts'

const COUNTERS_MAX = 100
const PLAIN = /^(\D*)(\d+)$/

type FloorOptions = Selection & Pick<ReconcileOptions, 'series' | 'from' | 'to'>

/** The numbers of one counter in the document list. `smallest` and `largest` count the numbers of every state. */
interface ListedCounter {
  readonly scope: Floor['scope']
  smallest: bigint
  largest: string
  /** The numbers that are on a document. A number may be repeated. */
  readonly documents: bigint[]
}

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
  /** The number of documents that were skipped because the options do not select their series. */
  others = 0
  readonly #name: string
  readonly #options: FloorOptions
  readonly #series: SeriesFilter<string> | undefined
  readonly #counters = new Map<string, ListedCounter>()
  readonly #documentsMax = documentsMax()
  #position = 0
  #documents = 0
  #prefix: string | undefined
  #isUnclear = false

  /**
   * @param isRestored true if the cluster was restored from a backup, and so may have lost this sequence. Only then
   * are the series of the documents checked.
   */
  constructor(name: string, options: FloorOptions, isRestored: boolean) {
    this.#name = name
    this.#options = options
    this.#series = isRestored ? new SeriesFilter(options.series) : undefined
  }

  get isEmpty(): boolean {
    return this.#counters.size === 0
  }

  /**
   * The largest document number of each counter. If the documents cannot be interpreted without the sequence's
   * definition, the result is one entry with an empty value.
   */
  get floors(): ListedFloor[] {
    const name = this.#name
    // If the cluster has lost this sequence's definition and the user compares only up to the number `to`, return a
    // placeholder instead of each counter's largest number. The cluster must record that nobody knows whether the
    // numbers after `to` were used, and it can do that only after the sequence is defined again.
    if (this.#isUnclear || (this.#options.to !== undefined && !this.isEmpty))
      return [{ name, scope: { company: '', branch: '', period: '' }, value: '', absent: 0 }]
    return [...this.#counters.values()].map((counter) => {
      const { scope, largest: value } = counter
      return { name, scope, value, absent: this.#absentIn(counter) }
    })
  }

  /**
   * Returns true if some counter (company, branch and period) has the same smallest document number in this sequence
   * and in `other`.
   */
  beginsLike(other: FloorFinder): boolean {
    return [...this.#counters].some(([key, { smallest }]) => other.#counters.get(key)?.smallest === smallest)
  }

  /** @throws ReconcileError if a counter has documents of two series, or the state of a number is unknown */
  add(document: DocumentNumber): void {
    this.#position += 1
    const line = document.line ?? this.#position
    const value = String(document.number ?? '').trim()
    if (value === '' || this.#isUnclear) return
    const series = textOf(document.series)
    if (this.#series?.selects(series, line) === false) {
      this.others += 1
      return
    }
    const part = (field: keyof Floor['scope']) => String(document[field] ?? this.#options[field] ?? '').trim()
    const scope = { company: part('company'), branch: part('branch'), period: part('period') }
    const prefix = PLAIN.exec(value)?.[1]
    this.#prefix ??= prefix
    const key = scopeKey(scope)
    this.#series?.checkUnmixed(key, series, line)
    const magnitude = magnitudeOf(value)
    const counter = this.#counters.getOrInsert(key, {
      scope,
      smallest: magnitude,
      largest: value,
      documents: [],
    })
    if (magnitude < counter.smallest) counter.smallest = magnitude
    if (magnitude > magnitudeOf(counter.largest)) counter.largest = value
    if (meanings[taxStatusOf(document, line).state].isDocument) {
      counter.documents.push(magnitude)
      this.#documents += 1
    }
    const fits = [value, ...Object.values(scope)].every(
      (text) => /^\P{Cc}*$/u.test(text) && Buffer.byteLength(text) <= limits.valueSizeMax,
    )
    const isTooLarge = this.#counters.size > COUNTERS_MAX || this.#documents > this.#documentsMax
    this.#isUnclear = prefix === undefined || prefix !== this.#prefix || !fits || isTooLarge
  }

  /** Counts the numbers up to a counter's largest one that are on no document. */
  #absentIn({ smallest, largest, documents }: ListedCounter): number {
    // The option `from` names a number of one counter, so it does not apply to a list with several counters.
    const from = this.#counters.size === 1 ? magnitudeOf(this.#options.from?.trim() ?? '') : -1n
    const first = from > 0n ? from : smallest > 0n && smallest <= OPEN_AT_START_MAX ? 1n : smallest
    documents.sort((a, b) => Number(a - b))
    const present = documents.filter((one, at) => one >= first && one !== documents[at - 1]).length
    return Math.max(0, Number(magnitudeOf(largest) - first + 1n) - present)
  }
}
