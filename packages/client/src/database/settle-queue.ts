import { limits } from '@tranca/protocol'
import { beforeClose } from '../before-close.ts'
import type { Caller } from '../caller.ts'
import type { Clock, Timer } from '../clock.ts'
import { TrancaError } from '../errors.ts'
import type { Reservation, Sequence } from '../sequence.ts'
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
import type { NumberRow, NumberTable, Outcome } from './table.ts'
import type { TableCheck } from './table-check.ts'

/** After this time the connection goes back to its pool, so that the application gets its turn. */
const BATCH_MS = 200
/** The first part of a batch belongs to the doubts. The numbers of busy callers would otherwise leave them no time. */
const DOUBTS_MS = 50
const DOUBTS_MAX = 64
/** A caller may hold the connection for which the queue waits. So it gives up when one step takes this long. */
const STALL_MS = 1_000
const WAIT_MS = 5_000
/** A caller that knows its result waits only this long for the queue to get a connection. */
const LEASE_MS = 100
/** A draw waits at most this long for the numbers that its process has just rolled back. */
const RETURN_MS = 500
/** After so many suspicious rollbacks of one number, draws no longer wait for it. A stored document may have it. */
const SUSPICIOUS_MAX = 3
/** Reported commits wait this long for others, so that one statement finds the rows of many. */
const GATHER_MS = 100
/** A connection that does not answer for this time is given up. */
const STATEMENT_MS = 15_000
/** The rounds of the settler find what does not fit. */
const QUEUE_MAX = 10_000
/** A number returns without its cause if a look for its document takes longer. */
const LOOK_MS = 2_000
/** Stands in for a pool that does not answer. The cause of a rollback is then taken from its error alone. */
const NO_CONNECTION: Connection = { run: () => Promise.reject(new Error('the pool does not answer')) }

interface Job {
  readonly number: Reservation
  /** This process holds the number, and knows that no COMMIT of it has succeeded. */
  readonly isUncommitted: boolean
  /** It gets the table's answer, in place of the cluster. */
  readonly commit?: ReportedCommit
  isDue(): boolean
  onError(error: unknown): void
  resolve(result: Settlement): void
}

interface Check {
  /** Only the cluster has asked for it, and any one client may do it. */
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

/** Asks the database about numbers, one at a time and on one connection, and reports its answers to the cluster. */
export class SettleQueue {
  readonly #parts: Parts
  readonly #fromCallers: Job[] = []
  readonly #doubts: Job[] = []
  /** Numbers of this process for which the database has not answered. */
  readonly #unanswered: Job[] = []
  /** For each reported commit that is held back for a common read of the rows, a function that queues it. */
  readonly #gathered: (() => void)[] = []
  #gatherTimer: Timer | undefined
  /** Numbers that callers have rolled back, until the cluster has them again. A draw waits for them until `endMs`. */
  readonly #returns = new Map<Reservation, { readonly result: Promise<Settlement>; readonly endMs: number }>()
  /** How often each number was rolled back for a violated key or an unknown cause, by counter and value. */
  readonly #suspicious = new Map<string, number>()
  readonly #errors = new WeakMap<Reservation, unknown>()
  /** Those who wait for the next check of the table. */
  readonly #checks: Check[] = []
  #mustGuard = false
  #hasLease = false
  #stepSinceMs: number | undefined
  #wake: () => void = () => undefined

  constructor(parts: Parts) {
    this.#parts = parts
    // The loop keeps the context of this call. In that of a caller, a framework would put it into the caller's transaction.
    void this.#work()
  }

  /** Never rejects. */
  add(number: Reservation, isUncommitted: boolean): Promise<Settlement> {
    const { check, table, onError } = this.#parts
    // The queue may wait for a check or for the database longer than this process lives.
    if (isUncommitted)
      check.reportUncommitted(
        table,
        [number, ...number.companions].map(({ id }) => id),
      )
    return this.#push(this.#fromCallers, { number, isUncommitted, isDue: () => true, onError })
  }

  /**
   * For a number whose caller reports a rollback. The next draw of its counter waits for it. Never rejects.
   *
   * @param isRowGone asks the caller's own connection, and never rejects. It is called at once or not at all.
   */
  addRolledBack(number: Reservation, isRowGone: () => Promise<boolean> | undefined): Promise<Settlement> {
    const { caller, table, onError } = this.#parts
    const error = this.#errors.get(number)
    const mayBeStored = [number, ...number.companions].some((one) => isSuspect(error, one, table.dialect))
    // Only this process knows why the number failed. It must be able to report that after the program has closed its pool.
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
    const wait = () => this.briefly(queued, () => 'pending').then(reportIfPending)
    return queued.then(reportIfPending).finally(beforeClose(caller, { wait, abandon: () => undefined }))
  }

  #returnSoon(
    number: Reservation,
    mayBeStored: boolean,
    isRowGone: () => Promise<boolean> | undefined,
  ): Promise<Settlement> {
    const { source, clock } = this.#parts
    // A look for a stored document needs the pool anyway.
    const needsPool = mayBeStored || number.sequence.hasDocument !== undefined
    const asked = source.isFull && !needsPool ? isRowGone() : undefined
    const result =
      asked?.then((isGone) => (isGone ? this.report(number, 'notCommitted') : this.add(number, true))) ??
      this.add(number, true)
    this.#returns.set(number, { result, endMs: clock.now() + RETURN_MS })
    return result.finally(() => this.#returns.delete(number))
  }

  /**
   * Counts a rollback, and returns whether this number has failed so often that a stored document may have it. Draws must then
   * take other numbers without a wait, or the counter would stand still.
   */
  #keepsFailing(number: Reservation): boolean {
    if (this.#errors.has(number) && violationOf(this.#errors.get(number)) === undefined) return false
    const key = `${rowOf(number).counter} ${number.value}`
    const count = (this.#suspicious.get(key) ?? 0) + 1
    if (this.#suspicious.size >= QUEUE_MAX) this.#suspicious.clear()
    this.#suspicious.set(key, count)
    return count >= SUSPICIOUS_MAX
  }

  /** Waits until the numbers that this process has just rolled back are free for its next draw. Undefined: there are none. */
  whenReturned(sequence: Sequence): Promise<unknown> | undefined {
    if (this.#returns.size === 0) return undefined
    const own = [...this.#returns].filter(([number]) => isSameCounter(number.sequence, sequence))
    if (own.length === 0) return undefined
    const returned = Promise.all(own.map(([, { result }]) => result)).then((): Settlement => 'returned')
    return this.briefly(returned, () => 'pending', own.at(-1)![1].endMs)
  }

  /** Confirms a committed number. `confirmed` in place of a promise: the session's next request will carry the confirmation. */
  confirmSoon(number: Reservation): Promise<Settlement> | 'confirmed' {
    const report = () => this.report(number, 'used')
    committedNumbers.note(this.#parts.table.id, rowOf(number))
    return number.companions.length === 0 && number.confirmSoon(report) ? 'confirmed' : report()
  }

  /** For a number whose caller reports a COMMIT. */
  addCommitted(number: Reservation, seen: Observation): ReportedCommit {
    const { caller, clock, onError } = this.#parts
    const commit = new ReportedCommit(number, seen, {
      caller,
      onError,
      report: (result) => this.report(number, result),
    })
    const abandon = () => commit.reportUnproven()
    const watch = (): void => {
      if (clock.now() >= (this.#stepSinceMs ?? clock.now()) + WAIT_MS) abandon()
      else timer = clock.setTimer(watch, STALL_MS)
    }
    let timer = clock.setTimer(watch, WAIT_MS)
    const wait = (): Promise<Settlement> => {
      this.lookNow()
      return this.briefly(commit.result)
    }
    const forget = beforeClose(caller, { wait, abandon })
    void commit.result.finally(() => {
      clock.clearTimer(timer)
      forget()
    })
    const job = { number, commit, isUncommitted: false, isDue: () => !commit.isReported, onError }
    // A job with a commit resolves only if the table gives it no answer.
    this.#gathered.push(() => void (job.isDue() && this.#push(this.#fromCallers, job).then(abandon)))
    // The program may soon close its pool. Any other number would then stay in doubt, so it must not wait.
    if (commit.isCredible) this.#gatherTimer ??= clock.setTimer(() => this.lookNow(), GATHER_MS)
    else this.lookNow()
    return commit
  }

  /** Queues the reported commits that were held back for a common read of their rows. */
  lookNow(): void {
    if (this.#gatherTimer !== undefined) this.#parts.clock.clearTimer(this.#gatherTimer)
    this.#gatherTimer = undefined
    for (const push of this.#gathered.splice(0)) push()
  }

  addDoubt(number: Reservation, hooks: Pick<Job, 'isDue' | 'onError'>): Promise<Settlement> {
    return this.#push(this.#doubts, { number, isUncommitted: false, ...hooks })
  }

  /** Asks again about the numbers of this process. Their errors were reported at the first try. */
  retry(): void {
    for (const job of this.#unanswered.splice(0))
      void this.#push(this.#doubts, { ...job, onError: () => undefined })
  }

  /** Checks the table at the end of the next batch. Never rejects. */
  check(isTurn: boolean): Promise<void> {
    return new Promise((resolve) => {
      this.#checks.push({ isTurn, resolve })
      this.guardSoon()
    })
  }

  /** Looks whether the database was declared as moved. */
  guardSoon(): void {
    this.#mustGuard = true
    this.#wake()
  }

  /**
   * Waits for a result while the queue moves.
   *
   * @param fallback gives an answer that is better than a wait for the pool, whose last connection the caller may hold
   */
  briefly(
    result: Promise<Settlement>,
    fallback: () => Settlement | undefined = () => undefined,
    endMs = this.#parts.clock.now() + WAIT_MS,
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
   * Reports what became of a number. Never rejects.
   *
   * @param statements for a look at the cause of a rollback, if the caller lends its connection until the result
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

  /** Takes note of the error that has ended the number's transaction. */
  noteError(number: Reservation, error: unknown): void {
    if (error !== undefined) this.#errors.set(number, error)
  }

  async #causeOf(number: Reservation, statements: Connection): Promise<RollbackCause | undefined> {
    const { caller, table, onError } = this.#parts
    const { value, text, period, companions, sequence } = number
    const briefly = <T>(what: string, answer: Promise<T>): Promise<T> =>
      caller.within(answer, what, { deadlineMs: LOOK_MS })
    if (sequence.hasDocument !== undefined && companions.length === 0) {
      try {
        const answer: unknown = await briefly(
          'hasDocument',
          Promise.resolve(sequence.hasDocument({ value, text, period })),
        )
        if (typeof answer === 'boolean') return answer ? 'numberStored' : 'other'
        // An empty list of rows would otherwise count as a yes.
        throw new TrancaError(
          'invalid',
          `hasDocument: its result is of the type ${typeof answer}: expected true or false`,
        )
      } catch (error) {
        onError(error)
      }
    }
    if (!this.#errors.has(number)) return undefined
    const connection: Connection = { run: (sql) => briefly('query', statements.run(sql)) }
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
    // The lease of a framework has no connection until its first statement runs.
    this.#hasLease = !lease.isPool
    await this.#confirmPresent(lease)
    // Later numbers may belong to a transaction that has begun on this connection since the guard.
    let guarded = this.#fromCallers.length
    if (!mustGuard && guarded + this.#doubts.length === 0) return
    await this.#step(lease, () => table.guard(lease))
    this.#hasLease = true
    let writable: Promise<unknown> | undefined
    const decide = async ({ number, isUncommitted }: Job): Promise<Outcome> => {
      // The holder of an uncommitted number has just written on this server itself.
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

  /** Most reported commits have their rows, so one statement for each counter settles them. */
  async #confirmPresent(lease: Lease): Promise<void> {
    const counters = new Map<string, Map<NumberRow, ReportedCommit>>()
    for (const { number, commit } of this.#fromCallers.slice(0, limits.numbersPerRequestMax)) {
      const row = rowOf(number)
      if (commit?.isReported === false)
        counters.set(row.counter, (counters.get(row.counter) ?? new Map()).set(row, commit))
    }
    for (const commits of counters.values()) {
      const read = this.#step(lease, () => this.#parts.table.presentOf(lease, [...commits.keys()]))
      // The error comes again when a number is settled alone.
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
   * A missing row may have been lost in a failover. So such a job goes to `missing`, and waits for a check of the table.
   * False: the connection was given up.
   */
  async #decide(job: Job, ask: () => Promise<Outcome>, missing: Job[]): Promise<boolean> {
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
      if ((isUncommitted || commit?.isReported === false) && this.#unanswered.length < QUEUE_MAX)
        this.#unanswered.push(job)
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
