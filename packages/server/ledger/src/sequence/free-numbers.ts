import { strict as assert } from 'node:assert'
import { rowBytes } from '../capacity/namespace.ts'
import type { Digits } from '../contract.ts'
import type { Core } from '../core.ts'
import { namespaceOf } from '../names.ts'
import type { Row, RowKey } from '../rows.ts'
import { advance, countBetween, reaches, successor } from './digits.ts'

const RANGES_PER_BLOCK_MAX = 128

/**
 * The free numbers of one counter: numbers that were given back and wait to be issued again. They are kept as sorted
 * ranges, in blocks of limited size. Each block is a separate row, so a change of one number rewrites only a small row.
 * Invariant: the ranges are in ascending order and never adjacent, and no block is empty.
 */
export class FreeNumbers {
  /** The count of free numbers in all ranges. */
  size = 0
  readonly #core: Core
  readonly #counterKey: string
  readonly #digits: Digits
  readonly #blocks: Block[] = []

  constructor(core: Core, counterKey: string, digits: Digits) {
    this.#core = core
    this.#counterKey = counterKey
    this.#digits = digits
  }

  get digits(): Digits {
    return this.#digits
  }

  get rangeCount(): number {
    return this.#blocks.reduce((count, { from }) => count + from.length, 0)
  }

  first(): string | undefined {
    return this.#blocks[0]?.from[0]
  }

  /** Returns the smallest free number in `from`..`to`; undefined if there is none. */
  firstIn(from: string, to: string): string | undefined {
    for (const [first, last] of this.ranges()) {
      if (last < from) continue
      const value = first < from ? from : first
      return value <= to ? value : undefined
    }
    return undefined
  }

  /**
   * Returns the smallest free number that is above `value` and not above `to`; undefined if there is none. `value` must
   * be a number that the counter has issued.
   */
  firstAfter(value: string, to: string): string | undefined {
    const [blockAt, at] = this.#locate(value)
    const [nextBlockAt, nextAt] = this.#after(blockAt, at)
    const isInside = at >= 0 && value < this.#blocks[blockAt]!.to[at]!
    const next = isInside ? successor(value, this.#digits) : this.#blocks[nextBlockAt]?.from[nextAt]
    return next !== undefined && next <= to ? next : undefined
  }

  countIn(from: string, to: string): number {
    let count = 0n
    for (const [first, last] of this.ranges()) {
      if (first <= to && from <= last)
        count += countBetween(first > from ? first : from, last < to ? last : to, this.#digits)
    }
    return Number(count)
  }

  takeFirst(): string | undefined {
    const block = this.#blocks[0]
    const value = block?.from[0]
    if (block === undefined || value === undefined) return undefined
    if (value === block.to[0]) this.#removeRange(0, 0)
    else block.from[0] = successor(value, this.#digits)!
    if (!block.gone) this.#core.rows.mark(block)
    this.size -= 1
    return value
  }

  /** Removes one number from the free numbers. It is nearly always the smallest one, which has a fast path. */
  take(value: string): void {
    if (this.first() === value) this.takeFirst()
    else this.remove(value, value)
  }

  has(value: string): boolean {
    return this.hasAll(value, value)
  }

  /** Returns true if every number from `from` to `to`, including both ends, is free. */
  hasAll(from: string, to: string): boolean {
    const [blockAt, at] = this.#locate(from)
    const block = this.#blocks[blockAt]
    if (block === undefined || at < 0) return false
    const start = block.from[at]!
    return to <= block.to[at]! && reaches(start, from, this.#digits) && reaches(start, to, this.#digits)
  }

  add(value: string): void {
    const [blockAt, at] = this.#locate(value)
    const block = this.#blocks[blockAt]
    const joinsBefore = block !== undefined && at >= 0 && successor(block.to[at]!, this.#digits) === value
    const [nextBlockAt, nextAt] = this.#after(blockAt, at)
    const nextBlock = this.#blocks[nextBlockAt]
    const joinsNext = nextBlock !== undefined && successor(value, this.#digits) === nextBlock.from[nextAt]
    this.size += 1
    if (joinsBefore && joinsNext) {
      block.to[at] = nextBlock.to[nextAt]!
      this.#core.rows.mark(block)
      this.#removeRange(nextBlockAt, nextAt)
    } else if (joinsBefore) {
      block.to[at] = value
      this.#core.rows.mark(block)
    } else if (joinsNext) {
      nextBlock.from[nextAt] = value
      this.#core.rows.mark(nextBlock)
    } else {
      this.#insert(blockAt, at + 1, value, value)
    }
  }

  /**
   * Removes the range `from`..`to` from the free numbers, and returns how many numbers it has. All of them must be
   * free.
   */
  remove(from: string, to: string): bigint {
    assert(this.hasAll(from, to), `${from} to ${to} are not all free in ${this.#counterKey}`)
    const [blockAt, at] = this.#locate(from)
    const block = this.#blocks[blockAt]!
    const start = block.from[at]!
    const end = block.to[at]!
    const count = countBetween(from, to, this.#digits)
    this.size -= Number(count)
    this.#core.rows.mark(block)
    if (start === from && end === to) {
      this.#removeRange(blockAt, at)
    } else if (start === from) {
      block.from[at] = successor(to, this.#digits)!
    } else {
      const before = countBetween(start, from, this.#digits) - 1n
      block.to[at] = advance(start, before - 1n, this.#digits)!
      if (end !== to) this.#insert(blockAt, at + 1, successor(to, this.#digits)!, end)
    }
    return count
  }

  /**
   * Removes the free numbers range by range. Yields the first number, the last number and the size of each removed
   * range.
   */
  *takeAll(): Generator<readonly [string, string, bigint]> {
    for (const [from, to] of [...this.ranges()]) yield [from, to, this.remove(from, to)]
  }

  /** Returns the blocks of free numbers, each of which is one stored row. */
  blocks(): readonly Row<'f', readonly string[]>[] {
    return this.#blocks
  }

  *ranges(): Generator<readonly [string, string]> {
    for (const block of this.#blocks) {
      for (let at = 0; at < block.from.length; at += 1) yield [block.from[at]!, block.to[at]!]
    }
  }

  /** Loads one stored block of free numbers, and inserts it so that the blocks stay sorted by their first number. */
  restore(id: number, ranges: readonly string[]): void {
    const block = new Block(this.#counterKey, id)
    for (let at = 0; at < ranges.length; at += 2) {
      block.from.push(ranges[at]!)
      block.to.push(ranges[at + 1]!)
      this.size += Number(countBetween(ranges[at]!, ranges[at + 1]!, this.#digits))
    }
    block.stored = true
    this.#charge(rowBytes.freeBlock + block.from.length * rowBytes.freeRange)
    const before = this.#blocks.findIndex((other) => other.from[0]! > block.from[0]!)
    this.#blocks.splice(before < 0 ? this.#blocks.length : before, 0, block)
  }

  /**
   * Finds the last range that begins at or before `value`. Returns the index of its block and its index within the
   * block; the second index is -1 if there is no such range.
   */
  #locate(value: string): [number, number] {
    let low = 0
    let high = this.#blocks.length - 1
    while (low < high) {
      const middle = (low + high + 1) >> 1
      if (this.#blocks[middle]!.from[0]! <= value) low = middle
      else high = middle - 1
    }
    const block = this.#blocks[low]
    if (block === undefined) return [0, -1]
    let first = -1
    let last = block.from.length - 1
    while (first < last) {
      const middle = (first + last + 1) >> 1
      if (block.from[middle]! <= value) first = middle
      else last = middle - 1
    }
    return [low, first]
  }

  #after(blockAt: number, at: number): [number, number] {
    const block = this.#blocks[blockAt]
    return block !== undefined && at + 1 >= block.from.length ? [blockAt + 1, 0] : [blockAt, at + 1]
  }

  #insert(blockAt: number, at: number, from: string, to: string): void {
    let block = this.#blocks[blockAt]
    if (block === undefined) {
      block = new Block(this.#counterKey, this.#core.nextOrder())
      this.#blocks.push(block)
      this.#charge(rowBytes.freeBlock)
    }
    this.#charge(rowBytes.freeRange)
    block.from.splice(at, 0, from)
    block.to.splice(at, 0, to)
    this.#core.rows.mark(block)
    if (block.from.length <= RANGES_PER_BLOCK_MAX) return
    const half = block.from.length >> 1
    const right = new Block(this.#counterKey, this.#core.nextOrder())
    right.from.push(...block.from.splice(half))
    right.to.push(...block.to.splice(half))
    this.#blocks.splice(blockAt + 1, 0, right)
    this.#charge(rowBytes.freeBlock)
    this.#core.rows.mark(right)
  }

  #removeRange(blockAt: number, at: number): void {
    const block = this.#blocks[blockAt]!
    block.from.splice(at, 1)
    block.to.splice(at, 1)
    this.#charge(-rowBytes.freeRange)
    if (block.from.length > 0) {
      this.#core.rows.mark(block)
      return
    }
    this.#blocks.splice(blockAt, 1)
    this.#charge(-rowBytes.freeBlock)
    this.#core.rows.remove(block)
  }

  #charge(bytes: number): void {
    this.#core.namespaces.open(namespaceOf(this.#counterKey)).charge('counters', bytes)
  }
}

/** One stored block of a counter's ranges of free numbers. The row key is `f/<counter>\0<id>`. */
class Block implements Row {
  readonly counterKey: string
  readonly id: number
  readonly from: string[] = []
  readonly to: string[] = []
  dirtyAt = -1
  stored = false
  gone = false

  constructor(counterKey: string, id: number) {
    this.counterKey = counterKey
    this.id = id
  }

  rowKey(): RowKey<'f'> {
    return `f/${this.counterKey}\0${this.id}`
  }

  /** Returns the block's ranges as a flat list for storage: `[from, to, from, to, ...]`. */
  rowValue() {
    return this.from.flatMap((from, at) => [from, this.to[at]!])
  }
}
