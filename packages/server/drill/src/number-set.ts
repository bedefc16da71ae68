/** A set of integers, stored as ranges. Its memory use grows with the number of gaps, not with the number of elements. */
export class NumberSet {
  /** Ranges in ascending order, with at least one missing number between two of them. */
  readonly #ranges: { from: number; to: number }[] = []

  /** The largest number, or 0 if the set is empty. */
  get highest(): number {
    return this.#ranges.at(-1)?.to ?? 0
  }

  get rangeCount(): number {
    return this.#ranges.length
  }

  /** Adds a number. Returns false if the set had the number already. */
  add(number: number): boolean {
    const at = this.#ranges.findLastIndex(({ from }) => from <= number)
    const [before, after] = [this.#ranges[at], this.#ranges[at + 1]]
    if (before !== undefined && number <= before.to) return false
    if (before?.to === number - 1 && after?.from === number + 1) {
      before.to = after.to
      this.#ranges.splice(at + 1, 1)
    } else if (before?.to === number - 1) before.to = number
    else if (after?.from === number + 1) after.from = number
    else this.#ranges.splice(at + 1, 0, { from: number, to: number })
    return true
  }

  has(number: number): boolean {
    return number <= (this.#ranges.findLast(({ from }) => from <= number)?.to ?? Number.NEGATIVE_INFINITY)
  }

  *above(floor: number): Generator<number> {
    for (const { from, to } of this.#ranges)
      for (let number = Math.max(from, floor + 1); number <= to; number++) yield number
  }
}
