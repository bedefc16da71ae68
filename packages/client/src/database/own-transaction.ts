import type { Caller } from '../caller.ts'
import type { Reservation } from '../sequence.ts'
import type { Block } from './draw-many.ts'
import { isTableTooNew } from './driver-errors.ts'
import { transactionFailed, transactionLost } from './mistakes.ts'
import type { ReportedCommit } from './reported-commit.ts'
import { keepInDoubt, rowOf, type Settlement } from './settle.ts'
import type { SettleQueue } from './settle-queue.ts'
import type { Connection } from './sql.ts'
import type { NumberTable } from './table.ts'

/** What the application saw of its transaction. */
export interface SettleOptions {
  /**
   * Whether the outermost COMMIT has succeeded, whatever savepoints did. With true, the number returns only if the table proves
   * that its row was undone. With false, it returns even if the database may have lost a COMMIT.
   */
  readonly committed?: boolean | undefined
  /** The error that has ended the transaction. With it, the library can find a stored document that has the number. */
  readonly error?: unknown
}

interface Parts {
  readonly caller: Caller
  readonly table: NumberTable
  readonly queue: SettleQueue
  /** The pool has only one connection. */
  readonly hasOneConnection: boolean
  readonly onError: (error: unknown) => void
}

/** The time limit of a read on the caller's connection. After it, the pool is asked. */
const READ_MS = 1_000

/** The read that is under way, for each of the application's connections. Several numbers of one transaction take turns. */
const reads = new WeakMap<object, Promise<unknown>>()

/** {@link NumberTable.verify}, with the errors that the application gets. */
export function verifyRow(
  table: NumberTable,
  ...asked: Parameters<NumberTable['verify']>
): ReturnType<NumberTable['verify']> {
  return table
    .verify(...asked)
    .catch((error: unknown) => (isTableTooNew(error) ? 'kept' : Promise.reject(transactionFailed(error))))
}

/** The numbers of one draw in a transaction that the application, or its framework, begins and ends. */
export class OwnTransaction {
  readonly #parts: Parts
  readonly #handle: object
  readonly #connection: Connection
  readonly #blocks: readonly Block[]
  readonly #verified = new Map<Reservation, 'kept' | 'undone'>()
  /** The reservations whose COMMIT the caller has reported, and whose rows must still be read from `tranca_numbers`. */
  readonly #commits = new Map<Reservation, ReportedCommit>()
  /** The result for each reservation that was verified outside any savepoint, and so is confirmed without a read of its row. */
  readonly #confirmed = new Map<Reservation, Promise<Settlement>>()
  #isLost = false

  /** @param handle the application's object for the connection */
  constructor(parts: Parts, handle: object, connection: Connection, blocks: readonly Block[]) {
    this.#parts = parts
    this.#handle = handle
    this.#connection = connection
    this.#blocks = blocks
  }

  async verify(): Promise<void> {
    const { caller, table, onError } = this.#parts
    const connection = this.#connection
    // Since the draw, the server has reported nothing that could end this transaction or take a row back.
    const isUntouched = connection.controlCommands?.() === 0 && connection.takesScripts?.()
    this.#verified.clear()
    for (const { number, id, epoch } of this.#blocks) {
      const found = isUntouched ? 'kept' : await verifyRow(table, connection, rowOf(number), id, epoch)
      if (found === 'lost') {
        this.#isLost = true
        await Promise.all(this.#blocks.map((block) => keepInDoubt(caller, block.number).catch(onError)))
        throw transactionLost()
      }
      this.#verified.set(number, found)
    }
  }

  async settle(seen: SettleOptions): Promise<Settlement> {
    const { queue, hasOneConnection } = this.#parts
    if (this.#isLost) return 'pending'
    const result = this.#handOver(seen, (number) => queue.report(number, 'used'))
    const hasRead = await this.#confirmPresent()
    const open = this.#blocks.filter(
      ({ number }) => !this.#confirmed.has(number) && !this.#commits.get(number)?.isReported,
    )
    if (open.length === 0) return result
    queue.lookNow()
    const isCredible = () => open.every(({ number }) => this.#commits.get(number)?.isCredible)
    // The queue needs the caller's connection to decide about a missing row, so a wait would be in vain.
    const otherwise = hasRead && hasOneConnection ? 'pending' : undefined
    return queue.briefly(result, () => (isCredible() ? 'confirmed' : otherwise))
  }

  settleLater(seen: SettleOptions): void {
    if (!this.#isLost) void this.#handOver(seen, async (number) => this.#parts.queue.confirmSoon(number))
  }

  /** Begins to settle each reservation of this draw. The result is `pending` unless all of them end in the same way. */
  async #handOver(
    { committed, error }: SettleOptions,
    confirm: (number: Reservation) => Promise<Settlement>,
  ): Promise<Settlement> {
    const { queue } = this.#parts
    const settleBlock = ({ number, epoch }: Block): Promise<Settlement> => {
      const earlier = this.#confirmed.get(number) ?? this.#commits.get(number)?.result
      if (earlier !== undefined) return earlier
      const found = this.#verified.get(number)
      queue.noteError(number, error)
      if (committed === false || found === 'undone')
        return queue.addRolledBack(number, () =>
          this.#presentOf([number])?.then((found) => found?.length === 0),
        )
      if (committed !== true) return queue.add(number, false)
      if (found === 'kept' && epoch?.isOutermost) {
        this.#confirmed.set(number, confirm(number))
        return this.#confirmed.get(number)!
      }
      // Even after `verify`, the program may have rolled back to a savepoint that it set before the draw.
      const commit = queue.addCommitted(number, { epoch, isVerified: found === 'kept' })
      this.#commits.set(number, commit)
      return commit.result
    }
    const [first = committed ? 'confirmed' : 'returned', ...others] = await Promise.all(
      this.#blocks.map(settleBlock),
    )
    return others.every((other) => other === first) ? first : 'pending'
  }

  /** Looks for the rows of a reported COMMIT on the caller's own connection. Returns whether it could. It never rejects. */
  async #confirmPresent(): Promise<boolean> {
    const open = [...this.#commits].filter(([, commit]) => !commit.isReported)
    const present = open.length > 0 && (await this.#presentOf(open.map(([number]) => number)))
    if (present) for (const [number, commit] of open) commit.noteRow(present.includes(number))
    return Boolean(present)
  }

  /**
   * Those of the numbers whose rows the caller's own connection sees. That may be the last connection of the pool. The statement
   * leaves at once, because the caller may release it next. Undefined: it cannot be asked, and the queue must ask the pool.
   */
  #presentOf(numbers: readonly Reservation[]): Promise<Reservation[] | undefined> | undefined {
    const { caller, table } = this.#parts
    const [connection, rows] = [this.#connection, numbers.map(rowOf)]
    const read = async (): Promise<Reservation[] | undefined> => {
      if (!connection.isFree!()) return undefined
      const present = await table.presentOf(connection, rows)
      return numbers.filter((_, at) => present.includes(rows[at]!))
    }
    const earlier = reads.get(this.#handle)
    if (connection.isFree === undefined || !(earlier ?? connection.isFree())) return undefined
    const result: Promise<Reservation[] | undefined> = (earlier?.then(read) ?? read())
      .catch(() => undefined)
      .finally(() => reads.get(this.#handle) === result && reads.delete(this.#handle))
    reads.set(this.#handle, result)
    const limited = caller.within(result, 'query', { deadlineMs: READ_MS }).catch(() => undefined)
    connection.keepUntil?.(limited)
    return limited
  }
}
