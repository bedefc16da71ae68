import { limits } from '@tranca/protocol'
import type { Reservation } from '../numbers/sequence.ts'
import type { Clock } from '../runtime/clock.ts'
import type { Caller } from '../session/caller.ts'
import { isWriteRefused } from './driver-errors.ts'
import type { Lease } from './drivers.ts'
import type { IntactEpoch } from './epoch.ts'
import { NumberReports } from './number-reports.ts'
import type { ReportedCommit } from './reported-commit.ts'
import { mustBeWritable } from './server.ts'
import { type Result, rowOf, type Settlement } from './settle.ts'
import type { Source } from './source.ts'
import type { Connection } from './sql.ts'
import type { NumberRow, NumberTable, RowOutcome } from './table.ts'
import type { TableCheck } from './table-check.ts'
import { tuning } from './tuning.ts'

/**
 * The time at the start of each background batch that is reserved for numbers that crashed or disconnected clients have
 * left unresolved. Without this priority, a busy application's own numbers would use up every batch.
 */
const DOUBTS_MS = 50
const DOUBTS_MAX = 64
/**
 * The timeout for one database step of the background queue that confirms and returns numbers. After the timeout, the
 * connection is discarded. The timeout applies only if the queue has borrowed a connection, and not if a framework or
 * callback chooses one for each statement.
 */
const STATEMENT_MS = 15_000

interface Job {
  readonly number: Reservation
  /** True if this process holds the number, and the number's transaction has ended without a successful COMMIT. */
  readonly isUncommitted: boolean
  /**
   * Set if the application has reported a COMMIT for the number. The result from the table is then passed to this
   * object, and not directly to the cluster.
   */
  readonly commit?: ReportedCommit
  isDue(): boolean
  onError(error: unknown): void
  resolve(result: Settlement): void
}

interface Check {
  /**
   * True if the only reason for this check of the table for lost rows is the cluster's periodic request. The check can
   * then be skipped if another client has already done it.
   */
  readonly isTurn: boolean
  resolve(): void
}

export interface SettleParts {
  readonly caller: Caller
  readonly clock: Clock
  readonly table: NumberTable
  readonly check: TableCheck
  readonly source: Source
  readonly onError: (error: unknown) => void
}

/**
 * The background queue that settles (confirms or returns) numbers. It checks in the database whether each number was
 * committed, one number at a time and on one connection, and reports the results to the cluster.
 */
export class SettleQueue {
  readonly reports: NumberReports
  readonly #parts: SettleParts
  readonly #fromCallers: Job[] = []
  readonly #doubts: Job[] = []
  /**
   * The numbers of this process that could not be settled because the database query failed. They are retried in the
   * next background round.
   */
  readonly #jobsToRetry: Job[] = []
  /** The pending requests for a check of the table for lost rows. The next batch runs one check for all of them. */
  readonly #checks: Check[] = []
  #mustGuard = false
  #hasLease = false
  #stepSinceMs: number | undefined
  #wake: () => void = () => undefined

  constructor(parts: SettleParts) {
    this.#parts = parts
    this.reports = new NumberReports(parts)
    // Start the worker loop in the constructor, because the loop keeps the async context in which it starts. In the
    // context of a later caller, a framework would run the loop's statements in that caller's transaction.
    void this.#work()
  }

  /** When the queue began its current database step. Undefined while it is idle. */
  get stepSinceMs(): number | undefined {
    return this.#stepSinceMs
  }

  /**
   * Queues a number of this process, to be confirmed or returned according to its row in the table. `isUncommitted` is
   * true if the number's transaction has ended without a successful COMMIT. Never rejects.
   */
  add(number: Reservation, isUncommitted: boolean): Promise<Settlement> {
    const { check, table, onError } = this.#parts
    // Report to the cluster at once that these reservations were not committed. This process may end while the queue is
    // still waiting for the database or for a table check.
    if (isUncommitted)
      check.reportUncommitted(
        table,
        [number, ...number.companions].map(({ id }) => id),
      )
    return this.#push(this.#fromCallers, { number, isUncommitted, isDue: () => true, onError })
  }

  /** Queues the read of a number's row, for a COMMIT that the application has reported. */
  addCommitted(number: Reservation, commit: ReportedCommit): Promise<Settlement> {
    const { onError } = this.#parts
    return this.#push(this.#fromCallers, {
      number,
      commit,
      isUncommitted: false,
      isDue: () => !commit.isReported,
      onError,
    })
  }

  addDoubt(number: Reservation, hooks: Pick<Job, 'isDue' | 'onError'>): Promise<Settlement> {
    return this.#push(this.#doubts, { number, isUncommitted: false, ...hooks })
  }

  /**
   * Queues again the numbers of this process whose database query has failed. New errors are not passed to `onError`,
   * because the first attempt has already reported one.
   */
  retry(): void {
    for (const job of this.#jobsToRetry.splice(0))
      void this.#push(this.#doubts, { ...job, onError: () => undefined })
  }

  /**
   * Schedules a check of the table for lost rows at the end of the next batch, and resolves when that batch has ended.
   * Never rejects.
   */
  check(isTurn: boolean): Promise<void> {
    return new Promise((resolve) => {
      this.#checks.push({ isTurn, resolve })
      this.guardSoon()
    })
  }

  /**
   * Makes the next batch check the connection's server, catalog and schema even if no number is queued. That detects a
   * database that an administrator has declared as moved.
   */
  guardSoon(): void {
    this.#mustGuard = true
    this.#wake()
  }

  /**
   * Waits for the result of settling (confirming or returning) a number, but only until `endMs`, and only while the
   * background queue makes progress. After that, returns the value of `fallback`, or `pending`.
   *
   * @param fallback returns a substitute result, or undefined if there is none. With a substitute, the call hardly
   *   waits for the queue to get a database connection, because the caller may hold the pool's last one.
   */
  waitUnlessStalled(
    result: Promise<Settlement>,
    fallback: () => Settlement | undefined = () => undefined,
    endMs = this.#parts.clock.now() + tuning.settleWaitMs,
  ): Promise<Settlement> {
    const { clock, source } = this.#parts
    return new Promise((resolve) => {
      const look = (): void => {
        const known = fallback()
        const leaseMs = source.hasWaiters ? 0 : tuning.leaseMs
        const stallMs = known === undefined || this.#hasLease ? tuning.stallMs : leaseMs
        const leftMs = Math.min(endMs, (this.#stepSinceMs ?? clock.now()) + stallMs) - clock.now()
        if (leftMs <= 0) return resolve(known ?? 'pending')
        timer = clock.setTimer(look, leftMs)
      }
      let timer = clock.setTimer(look, 0)
      void result.then((settlement) => {
        clock.clearTimer(timer)
        resolve(settlement)
      })
    })
  }

  #push(jobs: Job[], job: Omit<Job, 'resolve'>): Promise<Settlement> {
    return new Promise((resolve) => {
      if (jobs.length >= tuning.queueMax) return resolve('pending')
      jobs.push({ ...job, resolve })
      this.#wake()
    })
  }

  async #work(): Promise<never> {
    for (;;) {
      while (!this.#mustGuard && this.#fromCallers.length + this.#doubts.length === 0) {
        this.#stepSinceMs = undefined
        await new Promise<void>((resolve) => {
          this.#wake = resolve
        })
      }
      const mustGuard = this.#mustGuard
      this.#mustGuard = false
      this.#stepSinceMs = this.#parts.clock.now()
      const checks = this.#checks.splice(0)
      await this.#parts.source
        .background((lease) => this.#batch(lease, checks, mustGuard))
        .catch((error: unknown) => {
          if (checks.length > 0) this.#parts.check.reportFailure(this.#parts.table, error)
          this.#fail([...this.#fromCallers.splice(0), ...this.#doubts.splice(0)], error)
        })
      this.#hasLease = false
      for (const { resolve } of checks) resolve()
    }
  }

  async #batch(lease: Lease, checks: readonly Check[], mustGuard: boolean): Promise<void> {
    const { clock, table, check } = this.#parts
    // Record whether the queue has a real database connection yet. With a framework's pool, it gets one only when its
    // first statement runs.
    this.#hasLease = !lease.isPool
    await this.#confirmPresent(lease)
    // The count of the application's numbers that this batch may process: only those that are already queued. The batch
    // checks just once, in `table.guard`, that its connection is in no transaction. A number that is queued later may
    // belong to a transaction that has begun on this connection after that check.
    let guarded = this.#fromCallers.length
    if (!mustGuard && guarded + this.#doubts.length === 0) return
    await this.#step(lease, () => table.guard(lease))
    this.#hasLease = true
    let writable: Promise<unknown> | undefined
    const decide = async ({ number, isUncommitted }: Job): Promise<RowOutcome> => {
      // Check that the database server is writable, because deciding about a number may insert a row. Skip the check
      // for a number that this process has rolled back, because the process has just written on this server.
      if (!isUncommitted) {
        writable ??= mustBeWritable(lease, table.dialect)
        await writable
      }
      return table.decide(lease, rowOf(number), isUncommitted)
    }
    const missing: Job[] = []
    const sinceMs = clock.now()
    for (let count = 0; clock.now() < sinceMs + tuning.batchMs; count += 1) {
      const hasShare = count < DOUBTS_MAX && clock.now() < sinceMs + DOUBTS_MS
      const isForDoubt = this.#doubts.length > 0 && (hasShare || this.#fromCallers.length === 0)
      if (!isForDoubt && guarded === 0) break
      if (!isForDoubt) guarded -= 1
      const job = (isForDoubt ? this.#doubts : this.#fromCallers).shift()!
      if (!job.isDue()) job.resolve('pending')
      else if (!(await this.#decide(job, () => this.#step(lease, () => decide(job)), missing))) {
        for (const { resolve } of missing) resolve('pending')
        return
      }
    }
    if (missing.length === 0 && checks.length === 0) return
    const isTurn = missing.length === 0 && checks.every(({ isTurn }) => isTurn)
    const connection: Connection = { run: (sql, values) => this.#step(lease, () => lease.run(sql, values)) }
    let epoch: IntactEpoch | undefined
    try {
      await table.refresh(connection)
      await check.run(table, connection, isTurn ? 'turn' : undefined)
      if (missing.some(({ commit }) => commit)) epoch = await table.intactEpoch(connection)
    } catch (error) {
      check.reportFailure(table, error)
      return this.#fail(missing, error)
    }
    for (const job of missing) {
      if (job.commit) job.commit.reportMissing(epoch)
      else this.#finish(job, 'aborted')
    }
  }

  /**
   * Reads the rows of the queued numbers whose COMMIT the application has reported, with one query for each counter,
   * and confirms the numbers whose rows are there. That settles most such numbers.
   */
  async #confirmPresent(lease: Lease): Promise<void> {
    const counters = new Map<string, Map<NumberRow, ReportedCommit>>()
    for (const { number, commit } of this.#fromCallers.slice(0, limits.numbersPerRequestMax)) {
      const row = rowOf(number)
      if (commit?.isReported === false)
        counters.set(row.counter, (counters.get(row.counter) ?? new Map()).set(row, commit))
    }
    for (const commits of counters.values()) {
      const read = this.#step(lease, () => this.#parts.table.presentOf(lease, [...commits.keys()]))
      // Ignore an error of the query that reads the rows of many numbers at once. Each number is then looked up with
      // its own query, and that code handles the error if it occurs again.
      const present = await read.catch(() => undefined)
      if (present) for (const [row, commit] of commits) commit.noteRow(present.includes(row))
    }
    const open = this.#fromCallers.splice(0).filter(({ commit }) => !commit?.isReported)
    this.#fromCallers.push(...open)
  }

  #finish({ number, commit, onError, resolve }: Job, result: Result): void {
    if (commit) commit.report(result)
    else void this.reports.report(number, result, onError).then(resolve)
  }

  /**
   * Queries the table about one number, and reports the outcome. If the number's row is missing and the transaction is
   * not known to have failed, the job is added to `missing` and waits for a table check, because a failover may have
   * lost the row. Returns false if the query took so long that the connection was discarded.
   */
  async #decide(job: Job, ask: () => Promise<RowOutcome>, missing: Job[]): Promise<boolean> {
    const { clock } = this.#parts
    const sinceMs = clock.now()
    try {
      const outcome = await ask()
      if (outcome === 'aborted' && !job.isUncommitted) missing.push(job)
      else this.#finish(job, outcome === 'aborted' ? 'notCommitted' : outcome)
    } catch (error) {
      this.#fail([job], error)
    }
    return clock.now() - sinceMs < STATEMENT_MS
  }

  async #step<T>(lease: Lease, statements: () => Promise<T>): Promise<T> {
    const { clock } = this.#parts
    this.#stepSinceMs = clock.now()
    const timer = lease.isPool ? undefined : clock.setTimer(() => void lease.release(true), STATEMENT_MS)
    try {
      return await statements()
    } finally {
      if (timer !== undefined) clock.clearTimer(timer)
    }
  }

  #fail(jobs: readonly Job[], error: unknown): void {
    ;(jobs[0] ?? this.#parts).onError(error)
    for (const job of jobs) {
      const { isUncommitted, commit, resolve } = job
      if (isUncommitted && isWriteRefused(error)) {
        this.#finish(job, 'writeRefused')
        continue
      }
      if ((isUncommitted || commit?.isReported === false) && this.#jobsToRetry.length < tuning.queueMax)
        this.#jobsToRetry.push(job)
      resolve('pending')
    }
  }
}
