import type { Core } from '../core.ts'
import type { Row, RowKey } from '../rows.ts'

const PER_BLOCK = 64

/**
 * The record of a settled reservation: whether its number was confirmed or rolled back, and by which session and owner.
 */
export interface Settlement {
  /** The id of the settled reservation. */
  readonly id: number
  readonly counter: string
  readonly value: string
  readonly end: 'confirmed' | 'rolledBack'
  readonly session: number
  readonly client: string
  readonly owner: string
  /** The wall-clock time at which the reservation was settled, in milliseconds since the epoch. */
  readonly wallMs: number
  /**
   * The evidence given with a rollback, such as the reason why a number in doubt is on no document. It is empty if none
   * was given.
   */
  readonly evidence: string
  /**
   * All reservations with this id or a larger one were made after this settlement. It is undefined in rows that earlier
   * releases wrote.
   */
  readonly laterId: number | undefined
}

/**
 * The records of the most recently settled reservations. With them, a confirmation that another session repeats gets
 * the same response, and administrators can see who confirmed a number. They are stored in blocks, because one row for
 * each number would make checkpoints more expensive than issuing the numbers.
 */
export class Settlements {
  readonly #core: Core
  readonly #blocks: Block[] = []

  constructor(core: Core) {
    this.#core = core
  }

  /**
   * Returns the settlement of the reservation with this id, by scanning the blocks whose id range contains it. Only
   * retried requests need this lookup, so there is no index by id, which would have to be updated for every number.
   */
  get(id: number): Settlement | undefined {
    for (let at = this.#blocks.length - 1; at >= 0; at -= 1) {
      const { minId, maxId, list } = this.#blocks[at]!
      const found = id < minId || id > maxId ? undefined : list.find((one) => one.id === id)
      if (found !== undefined) return found
    }
    return undefined
  }

  /**
   * Returns the most recent settlement (confirmation or rollback) of one number of a counter. It may scan all stored
   * settlements.
   */
  find(counter: string, value: string): Settlement | undefined {
    for (let at = this.#blocks.length - 1; at >= 0; at -= 1) {
      const found = this.#blocks[at]!.list.findLast((one) => one.value === value && one.counter === counter)
      if (found !== undefined) return found
    }
    return undefined
  }

  add(settlement: Settlement): void {
    let block = this.#blocks.at(-1)
    if (block === undefined || block.list.length === PER_BLOCK) {
      block = new Block(block === undefined ? 1 : block.id + 1)
      this.#blocks.push(block)
      if (this.#blocks.length * PER_BLOCK > this.#core.limits.settlementsMax + PER_BLOCK) this.#forgetFirst()
    }
    block.add(settlement)
    this.#core.rows.mark(block)
  }

  /**
   * The wall-clock time up to which records of settled reservations may have been deleted; undefined if none has been
   * deleted.
   */
  get forgottenMs(): number | undefined {
    const [first] = this.#blocks
    return first === undefined || first.id === 1 ? undefined : first.list[0]?.wallMs
  }

  blocks(): readonly Block[] {
    return this.#blocks
  }

  /** Loads one stored block of settlements. The blocks must be loaded in ascending order of their ids. */
  restore(id: number, row: BlockRow): void {
    const block = new Block(id)
    block.stored = true
    for (const [
      order,
      counter,
      text,
      isConfirmed,
      session,
      client,
      owner,
      wallMs,
      evidence,
      laterId,
    ] of row) {
      const end = isConfirmed ? 'confirmed' : 'rolledBack'
      block.add({ id: order, counter, value: text, end, session, client, owner, wallMs, evidence, laterId })
    }
    this.#blocks.push(block)
  }

  #forgetFirst(): void {
    const first = this.#blocks.shift()!
    this.#core.rows.remove(first)
  }
}

/**
 * The stored form of a block of settlements. Each tuple is
 * `[id, counter, value, isConfirmed, session, client, owner, wallMs, evidence, laterId]`.
 */
export type BlockRow = readonly (readonly [
  number,
  string,
  string,
  boolean,
  number,
  string,
  string,
  number,
  string,
  (number | undefined)?,
])[]

/** One stored block of records of settled reservations. The row key is `z/<id>`. */
class Block implements Row {
  readonly id: number
  readonly list: Settlement[] = []
  /** The smallest reservation id in this block. `maxId` is the largest. */
  minId = Number.POSITIVE_INFINITY
  maxId = 0
  dirtyAt = -1
  stored = false
  gone = false

  constructor(id: number) {
    this.id = id
  }

  add(settlement: Settlement): void {
    const { id } = settlement
    this.list.push(settlement)
    if (id < this.minId) this.minId = id
    if (id > this.maxId) this.maxId = id
  }

  rowKey(): RowKey<'z'> {
    return `z/${this.id}`
  }

  rowValue(): BlockRow {
    return this.list.map(({ id, counter, value, end, session, client, owner, wallMs, evidence, laterId }) => {
      const row = [id, counter, value, end === 'confirmed', session, client, owner, wallMs, evidence] as const
      return laterId === undefined ? row : [...row, laterId]
    })
  }
}
