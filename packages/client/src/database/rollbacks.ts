import type { Reservation, Sequence } from '../numbers/sequence.ts'
import { beforeClose } from '../session/before-close.ts'
import { violationOf } from './driver-errors.ts'
import { isSuspect } from './rollback-cause.ts'
import { rowOf, type Settlement } from './settle.ts'
import type { SettleParts, SettleQueue } from './settle-queue.ts'
import type { Connection } from './sql.ts'
import { tuning } from './tuning.ts'

/**
 * A dummy connection on which every statement fails, used when the database pool does not respond. The cause of a
 * rollback is then derived from the transaction's error alone.
 */
const NO_CONNECTION: Connection = { run: () => Promise.reject(new Error('the pool does not answer')) }

/** Returns the numbers that the application has rolled back, and lets the next draws wait to reuse them. */
export class Rollbacks {
  readonly #parts: SettleParts
  readonly #queue: SettleQueue
  /**
   * The numbers that the application has rolled back and that are still being returned to the cluster. A new draw from
   * the same counter waits for them until `endMs`.
   */
  readonly #returns = new Map<Reservation, { readonly result: Promise<Settlement>; readonly endMs: number }>()
  /** The count of rollbacks of each number for a key violation or an unknown cause, keyed by counter and value. */
  readonly #suspiciousRollbackCounts = new Map<string, number>()

  constructor(parts: SettleParts, queue: SettleQueue) {
    this.#parts = parts
    this.#queue = queue
  }

  /**
   * Returns a number to the cluster after the application has reported a rollback. The next draw from the same counter
   * waits briefly for that, to reuse the number, unless the number has failed repeatedly. Never rejects.
   *
   * @param isRowGone checks on the application's own connection that the number's row is missing. It must never reject,
   *   and is called either at once or not at all.
   */
  add(number: Reservation, isRowGone: () => Promise<boolean> | undefined): Promise<Settlement> {
    const { caller, table, onError } = this.#parts
    const error = this.#queue.reports.errorOf(number)
    const mayBeStored = [number, ...number.companions].some((one) => isSuspect(error, one, table.dialect))
    // A stored document may already have this number, so check at once, on the application's connection, that the
    // rollback has removed the number's row. With that result, this process can report the duplicate to the cluster
    // even after the program has closed its database pool. No other client has the error that shows the duplicate.
    const isGone = mayBeStored ? isRowGone() : undefined
    let lastResort: Promise<Settlement> | undefined
    const reportIfPending = async (settlement: Settlement): Promise<Settlement> => {
      if (settlement !== 'pending' || !(await isGone)) return settlement
      lastResort ??= this.#queue.reports.report(number, 'notCommitted', onError, NO_CONNECTION)
      return lastResort
    }
    const queued = this.#keepsFailing(number)
      ? this.#queue.add(number, true)
      : this.#returnSoon(number, mayBeStored, isRowGone)
    const wait = async (): Promise<Settlement> => {
      // First wait for the query that checks whether the rollback has removed the drawn number's row from the database.
      // That query may hold the last connection of the pool, and the wait below would then wrongly take the pool for
      // exhausted.
      await isGone
      return reportIfPending(await this.#queue.waitUnlessStalled(queued, () => 'pending'))
    }
    return queued.then(reportIfPending).finally(beforeClose(caller, { wait, abandon: () => undefined }))
  }

  #returnSoon(
    number: Reservation,
    mayBeStored: boolean,
    isRowGone: () => Promise<boolean> | undefined,
  ): Promise<Settlement> {
    const { source, clock } = this.#parts
    // True if the library must search for a stored document with this rolled-back number. That search needs a
    // connection from the pool, so checking the number's row on the application's own connection would not avoid the
    // wait for the pool.
    const needsPool = mayBeStored || number.sequence.hasDocument !== undefined
    const asked = source.isFull && !needsPool ? isRowGone() : undefined
    const result =
      asked?.then((isGone) =>
        isGone ? this.#queue.reports.report(number, 'notCommitted') : this.#queue.add(number, true),
      ) ?? this.#queue.add(number, true)
    this.#returns.set(number, { result, endMs: clock.now() + tuning.drawWaitMs })
    return result.finally(() => this.#returns.delete(number))
  }

  /**
   * Counts a rollback of the number, and returns true if the number has failed so often that a stored document may
   * already have it. Draws then stop waiting to reuse this number. Otherwise every draw from the counter would get the
   * same number, and fail.
   */
  #keepsFailing(number: Reservation): boolean {
    const error = this.#queue.reports.errorOf(number)
    if (error !== undefined && violationOf(error) === undefined) return false
    const key = `${rowOf(number).counter} ${number.value}`
    const count = (this.#suspiciousRollbackCounts.get(key) ?? 0) + 1
    if (this.#suspiciousRollbackCounts.size >= tuning.queueMax) this.#suspiciousRollbackCounts.clear()
    this.#suspiciousRollbackCounts.set(key, count)
    return count >= tuning.suspiciousMax
  }

  /**
   * Waits briefly until the numbers of this counter that this process has just rolled back can be drawn again. Returns
   * undefined if there are no such numbers.
   */
  whenReturned(sequence: Sequence): Promise<unknown> | undefined {
    if (this.#returns.size === 0) return undefined
    const own = [...this.#returns].filter(([number]) => isSameCounter(number.sequence, sequence))
    if (own.length === 0) return undefined
    const returned = Promise.all(own.map(([, { result }]) => result)).then((): Settlement => 'returned')
    return this.#queue.waitUnlessStalled(returned, () => 'pending', own.at(-1)![1].endMs)
  }
}

function isSameCounter(one: Sequence, other: Sequence): boolean {
  return (
    one.name === other?.name &&
    one.scope.company === other.scope?.company &&
    one.scope.branch === other.scope.branch
  )
}
