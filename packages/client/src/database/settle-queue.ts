import { limits } from '@tranca/protocol'
import { TrancaError } from '../errors.ts'
import type { Reservation, Sequence } from '../numbers/sequence.ts'
import type { Clock, Timer } from '../runtime/clock.ts'
import { beforeClose } from '../session/before-close.ts'
import type { Caller } from '../session/caller.ts'
import { committedNumbers } from './committed-numbers.ts'
import { isWriteRefused, violationOf } from './driver-errors.ts'
import type { Lease } from './drivers.ts'
import type { IntactEpoch } from './epoch.ts'
import { type Observation, ReportedCommit } from './reported-commit.ts'
import { causeOf, isSuspect, type RollbackCause } from './rollback-cause.ts'
import { mustBeWritable } from './server.ts'
import { type Result, report, rowOf, type Settlement } from './settle.ts'
import type { Source } from './source.ts'
import type { Connection } from './sql.ts'
import type { NumberRow, NumberTable, RowOutcome } from './table.ts'
import type { TableCheck } from './table-check.ts'

/**
 * The time limit for one batch in which the background queue looks up numbers in the database, to confirm or return
 * them. After it, the connection returns to its pool, so that the application can use it.
 */
const BATCH_MS = 200
/**
 * The time at the start of each background batch that is reserved for numbers that crashed or disconnected clients have
 * left unresolved. Without this priority, a busy application's own numbers would use up every batch.
 */
const DOUBTS_MS = 50
const DOUBTS_MAX = 64
/**
 * The time after which a caller stops waiting for a number to be settled, if the background queue makes no progress.
 * The caller itself may hold the database connection that the queue is waiting for.
 */
const STALL_MS = 1_000
const SETTLE_WAIT_MS = 5_000
/**
 * The longest time that a caller waits for the background queue to get a database connection, if the caller already has
 * a fallback result for its number.
 */
const LEASE_MS = 100
/**
 * The longest time that a draw waits for the numbers that this process has just rolled back, so that it can reuse them.
 */
const DRAW_WAIT_MS = 500
/**
 * The count of rollbacks of one number, for a key violation or an unknown cause, after which draws stop waiting to
 * reuse that number. A stored document may already have it.
 */
const SUSPICIOUS_MAX = 3
/**
 * The delay before the client reads the row of a number whose COMMIT the application has reported. The reports of this
 * time are collected, so that one query can read the rows of many numbers.
 */
const GATHER_MS = 100
/**
 * The timeout for one database step of the background queue that confirms and returns numbers. After the timeout, the
 * connection is discarded. The timeout applies only if the queue has borrowed a connection, and not if a framework or
 * callback chooses one for each statement.
 */
const STATEMENT_MS = 15_000
/**
 * The limit on queued numbers that wait to be confirmed or returned, for each queue. A number that does not fit is
 * found later by the periodic background task, which asks the cluster for unresolved numbers.
 */
const QUEUE_MAX = 10_000
/**
 * The timeout for each query that checks whether a stored document has a rolled-back number. After the timeout, the
 * number is returned to the cluster without the result of that check.
 */
const CAUSE_LOOKUP_MS = 2_000
/**
 * A dummy connection on which every statement fails, used when the database pool does not respond. The cause of a
 * rollback is then derived from the transaction's error alone.
 */
const NO_CONNECTION: Connection = { run: () => Promise.reject(new Error('the pool does not answer')) }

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

interface Parts {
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
  readonly #parts: Parts
  readonly #fromCallers: Job[] = []
  readonly #doubts: Job[] = []
  /**
   * The numbers of this process that could not be settled because the database query failed. They are retried in the
   * next background round.
   */
  readonly #jobsToRetry: Job[] = []
  /**
   * The delayed reads for numbers whose COMMIT the application has reported. They are collected so that one query can
   * read many rows. Each entry is a function that adds one number to the queue.
   */
  readonly #delayedCommitReads: (() => void)[] = []
  #gatherTimer: Timer | undefined
  /**
   * The numbers that the application has rolled back and that are still being returned to the cluster. A new draw from
   * the same counter waits for them until `endMs`.
   */
  readonly #returns = new Map<Reservation, { readonly result: Promise<Settlement>; readonly endMs: number }>()
  /** The count of rollbacks of each number for a key violation or an unknown cause, keyed by counter and value. */
  readonly #suspiciousRollbackCounts = new Map<string, number>()
  readonly #errors = new WeakMap<Reservation, unknown>()
  /** The pending requests for a check of the table for lost rows. The next batch runs one check for all of them. */
  readonly #checks: Check[] = []
  #mustGuard = false
  #hasLease = false
  #stepSinceMs: number | undefined
  #wake: () => void = () => undefined

  constructor(parts: Parts) {
    this.#parts = parts
    // Start the worker loop in the constructor, because the loop keeps the async context in which it starts. In the
    // context of a later caller, a framework would run the loop's statements in that caller's transaction.
    void this.#work()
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

  /**
   * Returns a number to the cluster after the application has reported a rollback. The next draw from the same counter
   * waits briefly for that, to reuse the number, unless the number has failed repeatedly. Never rejects.
   *
   * @param isRowGone checks on the application's own connection that the number's row is missing. It must never reject,
   *   and is called either at once or not at all.
   */
  addRolledBack(number: Reservation, isRowGone: () => Promise<boolean> | undefined): Promise<Settlement> {
    const { caller, table, onError } = this.#parts
    const error = this.#errors.get(number)
    const mayBeStored = [number, ...number.companions].some((one) => isSuspect(error, one, table.dialect))
    // A stored document may already have this number, so check at once, on the application's connection, that the
    // rollback has removed the number's row. With that result, this process can report the duplicate to the cluster
    // even after the program has closed its database pool. No other client has the error that shows the duplicate.
    const isGone = mayBeStored ? isRowGone() : undefined
    let lastResort: Promise<Settlement> | undefined
    const reportIfPending = async (settlement: Settlement): Promise<Settlement> => {
      if (settlement !== 'pending' || !(await isGone)) return settlement
      lastResort ??= this.report(number, 'notCommitted', onError, NO_CONNECTION)
      return lastResort
    }
    const queued = this.#keepsFailing(number)
      ? this.add(number, true)
      : this.#returnSoon(number, mayBeStored, isRowGone)
    const wait = async (): Promise<Settlement> => {
      // First wait for the query that checks whether the rollback has removed the drawn number's row from the database.
      // That query may hold the last connection of the pool, and the wait below would then wrongly take the pool for
      // exhausted.
      await isGone
      return reportIfPending(await this.waitUnlessStalled(queued, () => 'pending'))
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
      asked?.then((isGone) => (isGone ? this.report(number, 'notCommitted') : this.add(number, true))) ??
      this.add(number, true)
    this.#returns.set(number, { result, endMs: clock.now() + DRAW_WAIT_MS })
    return result.finally(() => this.#returns.delete(number))
  }

  /**
   * Counts a rollback of the number, and returns true if the number has failed so often that a stored document may
   * already have it. Draws then stop waiting to reuse this number. Otherwise every draw from the counter would get the
   * same number, and fail.
   */
  #keepsFailing(number: Reservation): boolean {
    if (this.#errors.has(number) && violationOf(this.#errors.get(number)) === undefined) return false
    const key = `${rowOf(number).counter} ${number.value}`
    const count = (this.#suspiciousRollbackCounts.get(key) ?? 0) + 1
    if (this.#suspiciousRollbackCounts.size >= QUEUE_MAX) this.#suspiciousRollbackCounts.clear()
    this.#suspiciousRollbackCounts.set(key, count)
    return count >= SUSPICIOUS_MAX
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
    return this.waitUnlessStalled(returned, () => 'pending', own.at(-1)![1].endMs)
  }

  /**
   * Confirms a committed number to the cluster. Returns the string `confirmed` instead of a promise if the session has
   * queued the confirmation, to send it in the background.
   */
  confirmSoon(number: Reservation): Promise<Settlement> | 'confirmed' {
    const report = () => this.report(number, 'used')
    committedNumbers.note(this.#parts.table.id, rowOf(number))
    return number.companions.length === 0 && number.confirmSoon(report) ? 'confirmed' : report()
  }

  /**
   * Queues a number for which the application has reported a COMMIT, so that the number's row is read before the number
   * is confirmed.
   */
  addCommitted(number: Reservation, seen: Observation): ReportedCommit {
    const { caller, clock, onError } = this.#parts
    const commit = new ReportedCommit(number, seen, {
      caller,
      onError,
      report: (result) => this.report(number, result),
    })
    const abandon = () => commit.reportUnproven()
    const watch = (): void => {
      if (clock.now() >= (this.#stepSinceMs ?? clock.now()) + SETTLE_WAIT_MS) abandon()
      else timer = clock.setTimer(watch, STALL_MS)
    }
    let timer = clock.setTimer(watch, SETTLE_WAIT_MS)
    const wait = (): Promise<Settlement> => {
      this.lookNow()
      return this.waitUnlessStalled(commit.result)
    }
    const forget = beforeClose(caller, { wait, abandon })
    void commit.result.finally(() => {
      clock.clearTimer(timer)
      forget()
    })
    const job = { number, commit, isUncommitted: false, isDue: () => !commit.isReported, onError }
    // Add a delayed job that reads the row of a number whose COMMIT the application has reported. The promise of
    // `#push` resolves only if that read gives no result. In that case, `abandon` confirms the number or puts it in
    // doubt, without the table.
    this.#delayedCommitReads.push(
      () => void (job.isDue() && this.#push(this.#fromCallers, job).then(abandon)),
    )
    // Delay the read of the number's row, to combine it with other reads, only if the application's report of the
    // COMMIT would be enough to confirm the number. Otherwise read at once, because the number would stay in doubt if
    // the program closed its database pool first.
    if (commit.isCredible) this.#gatherTimer ??= clock.setTimer(() => this.lookNow(), GATHER_MS)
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
    endMs = this.#parts.clock.now() + SETTLE_WAIT_MS,
  ): Promise<Settlement> {
    const { clock, source } = this.#parts
    return new Promise((resolve) => {
      const look = (): void => {
        const known = fallback()
        const leaseMs = source.hasWaiters ? 0 : LEASE_MS
        const stallMs = known === undefined || this.#hasLease ? STALL_MS : leaseMs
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

  /**
   * Reports the outcome of a number to the cluster, which confirms the number or takes it back. Never rejects.
   *
   * @param statements the connection for the queries that find the cause of a rollback. A caller passes its own
   *   connection if it can lend it until the report has finished.
   */
  async report(
    number: Reservation,
    result: Result,
    onError = this.#parts.onError,
    statements = this.#parts.source.statements,
  ): Promise<Settlement> {
    try {
      const canLook =
        (result === 'aborted' || result === 'notCommitted') &&
        (this.#errors.has(number) || number.sequence.hasDocument)
      const cause = canLook ? await this.#causeOf(number, statements) : undefined
      return await report(this.#parts.caller, number, result, this.#parts.table.id, cause)
    } catch (error) {
      onError(error)
      return 'pending'
    }
  }

  /**
   * Stores the error that ended the number's transaction, so that the cause of the rollback can be determined later.
   */
  noteError(number: Reservation, error: unknown): void {
    if (error !== undefined) this.#errors.set(number, error)
  }

  async #causeOf(number: Reservation, statements: Connection): Promise<RollbackCause | undefined> {
    const { caller, table, onError } = this.#parts
    const { value, text, period, companions, sequence } = number
    const withinLookupLimit = <T>(what: string, answer: Promise<T>): Promise<T> =>
      caller.within(answer, what, { deadlineMs: CAUSE_LOOKUP_MS })
    if (sequence.hasDocument !== undefined && companions.length === 0) {
      try {
        const answer: unknown = await withinLookupLimit(
          'hasDocument',
          Promise.resolve(sequence.hasDocument({ value, text, period })),
        )
        if (typeof answer === 'boolean') return answer ? 'numberStored' : 'other'
        // Reject a result of the application's `hasDocument` callback that is not a boolean. An empty list of rows is
        // truthy, and would otherwise mean that the document exists.
        throw new TrancaError(
          'invalid',
          `hasDocument: its result is of the type ${typeof answer}: expected true or false`,
        )
      } catch (error) {
        onError(error)
      }
    }
    if (!this.#errors.has(number)) return undefined
    const connection: Connection = { run: (sql) => withinLookupLimit('query', statements.run(sql)) }
    return causeOf(this.#errors.get(number), number, table.dialect, connection)
  }

  #push(jobs: Job[], job: Omit<Job, 'resolve'>): Promise<Settlement> {
    return new Promise((resolve) => {
      if (jobs.length >= QUEUE_MAX) return resolve('pending')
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
    for (let count = 0; clock.now() < sinceMs + BATCH_MS; count += 1) {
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
    else void this.report(number, result, onError).then(resolve)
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
      if ((isUncommitted || commit?.isReported === false) && this.#jobsToRetry.length < QUEUE_MAX)
        this.#jobsToRetry.push(job)
      resolve('pending')
    }
  }
}

function isSameCounter(one: Sequence, other: Sequence): boolean {
  return (
    one.name === other?.name &&
    one.scope.company === other.scope?.company &&
    one.scope.branch === other.scope.branch
  )
}
