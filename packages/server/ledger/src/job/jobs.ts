import { namespaceOf } from '../names.ts'
import type { Row, RowKey, Rows } from '../rows.ts'

/**
 * The remaining work of a background job: a task that is too long for one log entry. In the kinds that iterate over
 * counters, `after` is the key of the last finished counter.
 */
export type Work =
  | {
      readonly kind: 'endSession'
      readonly session: number
      readonly delayMs: number
      readonly reason: string
    }
  /**
   * A job that releases the holdings of the sessions with ids up to `upTo`. They were all ended because the cluster
   * detected that it had started from old data.
   */
  | { readonly kind: 'endSessions'; readonly upTo: number }
  /**
   * A job that releases the reserved numbers of a released owner. It covers only the reservations made before the
   * release: those whose `order` is at most `upTo`.
   */
  | {
      readonly kind: 'releaseNumbers'
      readonly session: number
      readonly owner: string
      readonly upTo: number
      /** True if the owner has ended without its program asking for that. */
      readonly isGone?: boolean
    }
  | { readonly kind: 'upgrade'; readonly after: string }
  | { readonly kind: 'gapReasons'; readonly after: string }
  /**
   * A job that blocks all counters after a restore, namespace by namespace. The namespaces that sort before `namespace`
   * are finished.
   */
  | {
      readonly kind: 'hold'
      readonly namespace: string
      readonly after: string
      /**
       * The position at which the job continues within a partly processed counter. The job flags each number in doubt
       * (possibly on a document) as older than the restore, and has done so up to this number.
       */
      readonly marked: string
      readonly index: number
      readonly by: string
    }
  | { readonly kind: 'accept'; readonly prefix: string; readonly after: string; readonly index: number }
  /**
   * A job that first resets the counters of the test namespace `namespace`, and then copies the counters of the
   * namespace `from` into it. `after` is the key of the last counter that was reset or copied.
   */
  | {
      readonly kind: 'copy'
      readonly namespace: string
      readonly after: string
      readonly from: string
      readonly database: number
    }
  | ({ readonly kind: 'expire' } & DatabaseWork)
  | ({ readonly kind: 'recount' } & DatabaseWork)

/** The remaining work of a job that iterates over the counters for which one ERP database has confirmed numbers. */
export interface DatabaseWork {
  readonly namespace: string
  readonly after: string
  readonly database: number
}

export type WorkOf<K extends Work['kind']> = Extract<Work, { readonly kind: K }>

export type JobRow = Work & { readonly dueMs: number }

/** A background job: work that continues in steps over several log entries. Its row is `Y/<id>`. */
export class Job implements Row {
  readonly id: number
  work: Work
  /** The cluster time before which no job, this one or any other, may run its next step. */
  dueMs: number
  dirtyAt = -1
  stored = false
  gone = false

  constructor(id: number, { dueMs, ...work }: JobRow) {
    this.id = id
    this.work = work
    this.dueMs = dueMs
  }

  rowKey(): RowKey<'Y'> {
    return `Y/${this.id}`
  }

  rowValue(): JobRow {
    return { ...this.work, dueMs: this.dueMs }
  }
}

/**
 * Returns the namespaces whose counters a job works on, or undefined for all namespaces. The list is empty for a job
 * that may run at any time, such as one that releases the holdings of a session or owner.
 */
function namespacesOf(work: Work): readonly string[] | undefined {
  switch (work.kind) {
    case 'endSession':
    case 'releaseNumbers':
    case 'gapReasons':
      return []
    case 'copy':
      return [work.namespace, work.from]
    case 'accept':
      return [namespaceOf(work.prefix)]
    case 'expire':
    case 'recount':
      return [work.namespace]
    case 'endSessions':
    case 'upgrade':
    case 'hold':
      return undefined
  }
}

/**
 * The queue of background jobs: work that continues in later log entries. Jobs that work on the same namespace take
 * effect in the order in which they were added.
 */
export class Jobs {
  readonly queue: Job[] = []
  readonly #rows: Rows

  constructor(rows: Rows) {
    this.#rows = rows
  }

  add(work: Work): void {
    const job = new Job((this.queue.at(-1)?.id ?? 0) + 1, { ...work, dueMs: 0 })
    this.queue.push(job)
    this.#rows.mark(job)
  }

  /** The cluster time at which the next step of a job is due. */
  get dueMs(): number {
    let latestMs = 0
    for (const { dueMs } of this.queue) latestMs = Math.max(latestMs, dueMs)
    return latestMs
  }

  /**
   * Returns the job that runs the next step: the one that has waited longest, among those that need not wait for an
   * earlier job on the same namespace. The queue must not be empty.
   */
  nextInTurn(): Job {
    let next = this.queue[0]!
    const taken = new Set<string>()
    let areAllTaken = false
    for (const job of this.queue) {
      const namespaces = namespacesOf(job.work)
      const isFree = namespaces?.every((namespace) => !areAllTaken && !taken.has(namespace))
      if (isFree && job.dueMs < next.dueMs) next = job
      if (namespaces === undefined) areAllTaken = true
      else for (const namespace of namespaces) taken.add(namespace)
    }
    return next
  }

  /**
   * Records that a job has run a step, and when the next step of any job is due. A finished job is removed, so the due
   * time is then stored in the first job of the queue.
   *
   * @param rest the remaining work, or undefined if the job is finished
   */
  noteStep(job: Job, rest: Work | undefined, dueMs: number): void {
    if (rest === undefined) {
      this.queue.splice(this.queue.indexOf(job), 1)
      this.#rows.remove(job)
    } else job.work = rest
    const resting = rest === undefined ? this.queue[0] : job
    if (resting === undefined) return
    resting.dueMs = dueMs
    this.#rows.mark(resting)
  }

  /** Returns whether a job is unblocking counters of this namespace that were blocked after a restore. */
  isAccepting(namespace: string): boolean {
    return this.queue.some(({ work }) => work.kind === 'accept' && namespaceOf(work.prefix) === namespace)
  }

  /** Returns whether a job is still releasing the holdings of a session that its client has closed. */
  isClosing(session: number): boolean {
    return this.queue.some(
      ({ work }) => work.kind === 'endSession' && work.session === session && work.reason === 'sessionClosed',
    )
  }

  /**
   * Returns whether a job has not yet finished blocking the namespace's counters after a restore, or copying counters
   * into the namespace. No request may use or read these counters meanwhile.
   */
  isBusy(namespace: string): boolean {
    return this.queue.some(
      ({ work }) =>
        (work.kind === 'hold' && namespace >= work.namespace) ||
        (work.kind === 'copy' && namespace === work.namespace),
    )
  }
}
