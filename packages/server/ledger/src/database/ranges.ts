import type { SequenceSpec } from '../contract.ts'
import { advance, countBetween, reaches, successor } from '../sequence/digits.ts'

/** Consecutive values of a counter. Both ends are included. */
export interface Range {
  readonly from: string
  readonly to: string
}

type Digits = SequenceSpec['digits']

/** A set of values of one counter, stored as sorted ranges. Ranges that overlap or are adjacent are merged. */
export class Ranges {
  readonly #digits: Digits
  readonly #list: Range[] = []

  /** @param stored the initial ranges as a flat list: from, to, from, to, and so on */
  constructor(digits: Digits, stored: readonly string[] = []) {
    this.#digits = digits
    for (let at = 0; at < stored.length; at += 2) this.#list.push({ from: stored[at]!, to: stored[at + 1]! })
  }

  get list(): readonly Range[] {
    return this.#list
  }

  stored(): string[] {
    return this.#list.flatMap(({ from, to }) => [from, to])
  }

  add(range: Range): void {
    const list = this.#list
    let { from, to } = range
    let [begin, end] = this.#overlap(range)
    if (begin > 0 && successor(list[begin - 1]!.to, this.#digits) === from) begin -= 1
    if (end < list.length && successor(to, this.#digits) === list[end]!.from) end += 1
    if (begin < end) {
      if (list[begin]!.from < from) from = list[begin]!.from
      if (list[end - 1]!.to > to) to = list[end - 1]!.to
    }
    list.splice(begin, end - begin, { from, to })
  }

  /** Removes the values of the range from the set, and returns the ranges that were actually removed. */
  take(range: Range): Range[] {
    const digits = this.#digits
    const [begin, end] = this.#overlap(range)
    const kept: Range[] = []
    const taken: Range[] = []
    for (const { from, to } of this.#list.slice(begin, end)) {
      const size = countBetween(from, to, digits)
      const isBorder = reaches(from, range.from, digits)
      const before = countBetween(from, range.from, digits) - (isBorder ? 1n : 0n)
      const through = range.to < to ? countBetween(from, range.to, digits) : size
      if (before > 0n) kept.push(slice(from, 0n, before, digits))
      if (through > before) taken.push(slice(from, before, through, digits))
      if (through < size) kept.push(slice(from, through, size, digits))
    }
    this.#list.splice(begin, end - begin, ...kept)
    return taken
  }

  covers(range: Range): boolean {
    const found = this.#list[this.#overlap(range)[0]]
    return found !== undefined && found.from <= range.from && range.to <= found.to
  }

  takeAll(): Range[] {
    return this.#list.splice(0)
  }

  /**
   * Drops the ranges with the lowest values until at most `max` ranges remain. Returns true if any range was dropped.
   */
  limit(max: number): boolean {
    return this.#list.length > max && this.#list.splice(0, this.#list.length - max).length > 0
  }

  /** Returns the start index and the exclusive end index of the stored ranges that overlap the given range. */
  #overlap({ from, to }: Range): [begin: number, end: number] {
    const list = this.#list
    let begin = 0
    for (let high = list.length; begin < high;) {
      const middle = (begin + high) >>> 1
      if (list[middle]!.to < from) begin = middle + 1
      else high = middle
    }
    let end = begin
    while (end < list.length && list[end]!.from <= to) end += 1
    return [begin, end]
  }
}

/** Splits a range into at most `parts` ranges of about the same size. */
export function divide({ from, to }: Range, parts: number, digits: Digits): Range[] {
  const size = countBetween(from, to, digits)
  const step = (size + BigInt(parts) - 1n) / BigInt(parts)
  const pieces: Range[] = []
  for (let at = 0n; at < size; at += step)
    pieces.push(slice(from, at, at + step < size ? at + step : size, digits))
  return pieces
}

/** Returns the range of the values that are at least `begin` and less than `end` steps after `first`. */
function slice(first: string, begin: bigint, end: bigint, digits: Digits): Range {
  return { from: advance(first, begin, digits)!, to: advance(first, end - 1n, digits)! }
}
