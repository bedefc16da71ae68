import { StorageError } from './errors.ts'
import { sumAfter } from './log-sum.ts'
import type { Entry, IndexTerm, LogPoint } from './types.ts'

/**
 * The bytes that are counted for each log entry in addition to its data, for the memory size of the log and for the
 * limit `tailBytesMax`.
 */
const entryOverhead = 64

/**
 * The Raft log in memory, from the first entry that is not compacted to the last entry.
 *
 * Invariants: the i-th kept entry has the index `base.index + 1 + i`; `bytes` is the total size of the kept entries;
 * `#sums[i]` is the running checksum of the log up to and including `#entries[i]`.
 */
export class EntryTail {
  #entries: (Entry | undefined)[] = []
  #sums: number[] = []
  /**
   * The number of empty slots that compacted entries have left at the start of the array. They are removed in bulk
   * later, so that the cost of a compaction depends only on the number of entries that it drops.
   */
  #head = 0
  #base: LogPoint
  #bytes = 0

  readonly #sumAfter: typeof sumAfter

  constructor(base: LogPoint = { index: 0, term: 0, sum: 0 }, nextSum = sumAfter) {
    this.#sumAfter = nextSum
    this.#base = base
  }

  get base(): LogPoint {
    return this.#base
  }

  get last(): IndexTerm {
    const entry = this.#entries[this.#entries.length - 1]
    return entry === undefined || this.count === 0 ? this.#base : entry
  }

  get lastPoint(): LogPoint {
    const { index, term } = this.last
    return { index, term, sum: this.sum(index)! }
  }

  get count(): number {
    return this.#entries.length - this.#head
  }

  get bytes(): number {
    return this.#bytes
  }

  term(index: number): number | undefined {
    if (index === this.#base.index) return this.#base.term
    if (index < this.#base.index || index > this.#base.index + this.count) return undefined
    return this.#entries[this.#head + index - this.#base.index - 1]!.term
  }

  /**
   * Returns the running checksum of the log up to `index`, or undefined if the log in memory does not cover that index.
   */
  sum(index: number): number | undefined {
    if (index === this.#base.index) return this.#base.sum
    if (index < this.#base.index || index > this.#base.index + this.count) return undefined
    return this.#sums[this.#head + index - this.#base.index - 1]
  }

  at(index: number): Entry | undefined {
    return index <= this.#base.index ? undefined : this.#entries[this.#head + index - this.#base.index - 1]
  }

  /** Returns the entries from index `from` to `to - 1`. The caller must make sure that all of them are in memory. */
  slice(from: number, to: number): Entry[] {
    const offset = this.#head - this.#base.index - 1
    return this.#entries.slice(from + offset, to + offset) as Entry[]
  }

  /**
   * Appends entries, and drops any existing entries from the first new index on. `before` is the log position just
   * before the first new entry. If the new entries also replace the entry at `base` (the position before the first kept
   * entry), the log in memory is emptied and `base` moves back to `before`.
   */
  append(entries: readonly Entry[], before?: LogPoint): void {
    const first = entries[0]
    if (first === undefined) return
    if (first.index > this.last.index + 1) {
      throw new StorageError('LOG_FAILED', `entry ${first.index} after ${this.last.index} would leave a hole`)
    }
    if (first.index <= this.#base.index) {
      this.reset(before ?? { index: first.index - 1, term: 0, sum: 0 })
    } else {
      const keep = this.#head + first.index - this.#base.index - 1
      for (let i = keep; i < this.#entries.length; i++) this.#bytes -= sizeOf(this.#entries[i]!)
      this.#entries.length = keep
      this.#sums.length = keep
    }
    let sum = this.sum(first.index - 1)!
    for (let i = 0; i < entries.length; i++) {
      sum = this.#sumAfter(sum, entries[i]!)
      this.#entries.push(entries[i]!)
      this.#sums.push(sum)
      this.#bytes += sizeOf(entries[i]!)
    }
  }

  reset(base: LogPoint): void {
    this.#entries = []
    this.#sums = []
    this.#head = 0
    this.#bytes = 0
    this.#base = { index: base.index, term: base.term, sum: base.sum }
  }

  /**
   * Drops entries up to `index`, oldest first. Stops early when at most `keep.entries` entries remain and dropping one
   * more would leave less than `keep.bytes`.
   */
  compact(index: number, keep: { bytes: number; entries: number }): void {
    let { index: at, term, sum } = this.#base
    while (at < index && this.count > 0) {
      const entry = this.#entries[this.#head]!
      const size = sizeOf(entry)
      if (this.#bytes - size < keep.bytes && this.count <= keep.entries) break
      sum = this.#sums[this.#head]!
      this.#entries[this.#head++] = undefined
      this.#bytes -= size
      at = entry.index
      term = entry.term
    }
    this.#base = { index: at, term, sum }
    if (this.#head > 1024 && this.#head * 2 > this.#entries.length) {
      this.#entries.splice(0, this.#head)
      this.#sums.splice(0, this.#head)
      this.#head = 0
    } else if (this.count === 0) {
      this.#entries = []
      this.#sums = []
      this.#head = 0
    }
  }
}

function sizeOf(entry: Entry): number {
  return entry.data.length + entryOverhead
}
