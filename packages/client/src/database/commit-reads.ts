import type { Reservation } from '../numbers/sequence.ts'
import type { Timer } from '../runtime/clock.ts'
import { beforeClose } from '../session/before-close.ts'
import { type Observation, ReportedCommit } from './reported-commit.ts'
import type { Settlement } from './settle.ts'
import type { SettleParts, SettleQueue } from './settle-queue.ts'
import { tuning } from './tuning.ts'

/** Decides when the rows are read of the numbers whose COMMIT the application has reported. */
export class CommitReads {
  readonly #parts: SettleParts
  readonly #queue: SettleQueue
  /**
   * The delayed reads for numbers whose COMMIT the application has reported. They are collected so that one query can
   * read many rows. Each entry is a function that adds one number to the queue.
   */
  readonly #delayedCommitReads: (() => void)[] = []
  #gatherTimer: Timer | undefined

  constructor(parts: SettleParts, queue: SettleQueue) {
    this.#parts = parts
    this.#queue = queue
  }

  /**
   * Queues a number for which the application has reported a COMMIT, so that the number's row is read before the number
   * is confirmed.
   */
  add(number: Reservation, seen: Observation): ReportedCommit {
    const { caller, clock, onError } = this.#parts
    const commit = new ReportedCommit(number, seen, {
      caller,
      onError,
      report: (result) => this.#queue.reports.report(number, result),
    })
    const abandon = () => commit.reportUnproven()
    const watch = (): void => {
      if (clock.now() >= (this.#queue.stepSinceMs ?? clock.now()) + tuning.settleWaitMs) abandon()
      else timer = clock.setTimer(watch, tuning.stallMs)
    }
    let timer = clock.setTimer(watch, tuning.settleWaitMs)
    const wait = (): Promise<Settlement> => {
      this.lookNow()
      return this.#queue.waitUnlessStalled(commit.result)
    }
    const forget = beforeClose(caller, { wait, abandon })
    void commit.result.finally(() => {
      clock.clearTimer(timer)
      forget()
    })
    // Add a delayed job that reads the row of a number whose COMMIT the application has reported. The promise of
    // `addCommitted` resolves only if that read gives no result. In that case, `abandon` confirms the number or puts it in
    // doubt, without the table.
    this.#delayedCommitReads.push(
      () => void (commit.isReported || this.#queue.addCommitted(number, commit).then(abandon)),
    )
    // Delay the read of the number's row, to combine it with other reads, only if the application's report of the
    // COMMIT would be enough to confirm the number. Otherwise read at once, because the number would stay in doubt if
    // the program closed its database pool first.
    if (commit.isCredible) this.#gatherTimer ??= clock.setTimer(() => this.lookNow(), tuning.gatherMs)
    else this.lookNow()
    return commit
  }

  /**
   * Ends the delay in which commits reported by the application are collected, and queues their numbers so that their
   * rows are read at once.
   */
  lookNow(): void {
    if (this.#gatherTimer !== undefined) this.#parts.clock.clearTimer(this.#gatherTimer)
    this.#gatherTimer = undefined
    for (const push of this.#delayedCommitReads.splice(0)) push()
  }
}
