import { rowBytes } from './capacity/namespace.ts'
import type { LockMode } from './contract.ts'
import type { CallKind, Owner, Resource, ResourceHold } from './graph.ts'
import { callKinds } from './graph.ts'
import { FEW_LOCKS_MAX } from './limits.ts'
import { type Refusal, type Result, refuse } from './result.ts'
import type { Row, RowKey } from './rows.ts'
import type { Timed } from './timers.ts'
import type { ClaimsRow } from './wait/claims.ts'

// A `Resource` is a name that requests can wait for: a lock or a semaphore. A `Waiter` has a `Claim` (a place in the
// queue) on each resource that it asks for, and is granted when all its claims are free. So a request for resources of
// different kinds is no special case.

/** A waiting request's place in the queue of one lock or semaphore. */
export abstract class Claim {
  readonly resource: Resource
  readonly waiter: Waiter
  /** The claim (a waiting request's place) directly ahead of this one in the queue of the lock or semaphore. */
  previous: Claim | undefined = undefined
  next: Claim | undefined = undefined

  constructor(waiter: Waiter, resource: Resource) {
    this.waiter = waiter
    this.resource = resource
  }

  abstract readonly mode: LockMode
  /**
   * Returns whether the waiting request can get this lock or semaphore now, given the current holders and the request's
   * position in the queue.
   */
  abstract isFree(): boolean
  /** Returns whether the waiting request must let the requests ahead of it in this queue go first. */
  abstract queues(): boolean
  /**
   * Returns whether the given hold on a lock or semaphore must be released, partly or completely, before the waiting
   * request can get that resource.
   */
  abstract isBlockedBy(hold: ResourceHold): boolean

  /** The request waits for the requests in this queue whose `order` is below this number. */
  get place(): number {
    return this.queues() ? this.waiter.order : this.waiter.passesFrom
  }

  /**
   * Yields the claims (places of waiting requests) ahead of this one in the queue that must be granted first, nearest
   * first. It stops after the first claim that itself waits for all claims ahead of it.
   */
  *ahead(): Generator<Claim> {
    const { place } = this
    if (place === 0) return
    for (let claim = this.previous; claim !== undefined; claim = claim.previous) {
      if (claim.waiter.order >= place) continue
      yield claim
      if (claim.queues()) return
    }
  }
}

/**
 * A queue with its own ordering rule, such as the queue for license units. The queue itself chooses which of its
 * waiting requests is tried next.
 */
export interface WaitQueue {
  /** True while this queue is in the list of queues that must be checked for a request that can be granted. */
  touched: boolean
  /** True if no request waits in this queue. */
  readonly isEmpty: boolean
  nominate(): Waiter | undefined
}

/**
 * A request that waits. It is stored as the row `w/<order>`, where `order` is the ordinal that gives its position in
 * every queue.
 */
export abstract class Waiter implements Row, Timed {
  readonly timer = 'wait'
  readonly owner: Owner
  readonly order: number
  /** The id of the waiting request within its session. */
  readonly id: number
  readonly waitMs: number
  readonly priority: number
  /**
   * The cluster time at which this waiting request's timer fires, or Infinity if it has no timer. Normally the request
   * then times out. There are two exceptions:
   * - While `laterMs` is set, the timer only starts a periodic check for deadlocks.
   * - A request without a time limit keeps waiting, and is checked for deadlocks with stricter assumptions (see
   *   `wait/older-libraries/overdue.ts`).
   */
  deadlineMs: number
  /**
   * The waiting request's own deadline, which is saved here while `deadlineMs` is borrowed for the time of the next
   * periodic deadlock check. Undefined at other times. See `wait/older-libraries/checks.ts`.
   */
  laterMs: number | undefined = undefined
  /**
   * True if this lock request has no time limit and has waited for long. The deadlock search then assumes that the
   * owner cannot release its older locks until this request ends, except locks whose task the client tracks exactly.
   * See `wait/older-libraries/overdue.ts`.
   */
  isOverdue = false
  /**
   * True if this request may overtake the lock queues to avoid a deadlock, and so waits only for the holders. See
   * `wait/passers.ts`.
   */
  isPassing = false
  /** For a call that overtakes: the `order` of the oldest request that it overtakes. 0 means all requests. */
  passesFrom = 0
  /** The wall clock time at which the request began to wait, in ms since the epoch. */
  readonly sinceMs: number
  /** The kind of the call that will hold the locks, or undefined if the owner itself will be the holder. */
  readonly call: CallKind | undefined
  /** The fencing tokens of the session's locks that certainly stay held while this request waits. */
  readonly proofs: readonly number[]
  /**
   * The fencing tokens of the session's locks that may stay held while this request waits. Undefined if the request
   * follows no hints, not even to its owner's handles.
   */
  readonly hints: readonly number[] | undefined
  /** The value of `ResourceHold.passes` for the locks that this request will get. */
  passes = 0
  /** The timer that is set while this request may be in a cycle with a hint. */
  check: Timed | undefined = undefined
  /** The fencing tokens of the locks that the requesting task holds while this request waits. */
  readonly within: readonly number[]
  /** The names of the locks that the requesting task holds while this request waits, or undefined if they are unknown. */
  readonly inside: ReadonlySet<string> | undefined
  /**
   * True if the client cannot be sure that `inside` names all locks that stay held while this request waits. For
   * example, a thread holds lock A and waits for a worker thread, which requests lock B without knowing about A. See
   * `wait/older-libraries/overdue.ts`.
   */
  readonly isUnsure: boolean
  readonly claims: Claim[] = []
  previousOfOwner: Waiter | undefined = undefined
  nextOfOwner: Waiter | undefined = undefined
  heapAt = -1
  /**
   * The hash of the request, which distinguishes a retry from another request with the same id. See
   * `ClientCommand.body`.
   */
  body: number
  /**
   * The idempotency key that the caller chose for the request. It is '' if the request has none, as in a session with a
   * connection.
   */
  request: string
  /** True while this request is in the heap of waiting requests that must be checked for a grant. */
  isCandidate = false
  /**
   * The id of the last deadlock search that visited this waiting request. `cameFrom` is the edge through which the
   * search reached the request. Neither field is replicated.
   */
  seenBy = 0
  cameFrom: Claim | undefined = undefined
  dirtyAt = -1
  stored = false
  gone = false

  constructor(owner: Owner, fields: WaiterFields) {
    this.owner = owner
    this.order = fields.order
    this.id = fields.id
    this.waitMs = fields.waitMs
    this.priority = fields.priority
    this.deadlineMs = fields.deadlineMs
    this.sinceMs = fields.sinceMs
    this.call = fields.call
    this.proofs = fields.proofs ?? NO_TOKENS
    this.hints = fields.hints
    this.within = fields.within ?? NO_TOKENS
    this.inside = fields.inside && (fields.inside.length === 0 ? NO_NAMES : new Set(fields.inside))
    this.isUnsure = fields.unsure === true
    this.body = fields.body ?? 0
    this.request = fields.request ?? ''
  }

  get isForLocks(): boolean {
    return false
  }

  /** True if the request's field `inside` is a complete list of the locks that stay held while the request waits. */
  get knowsItsLocks(): boolean {
    return this.inside !== undefined && !this.isUnsure
  }

  /**
   * Grants the waiting request and returns its result. Call it when all resources that the request needs are free, and
   * it has been removed from their queues.
   */
  abstract take(): Result
  /** Returns the refusal for a wait that has timed out. For a lock or semaphore, the refusal names the holders. */
  abstract timeout(): Refusal
  /** Returns what the request waits for, in the form that its stored row has. */
  abstract rowClaims(): ClaimsRow

  /** The estimated memory of this waiting request. The value must not change while the request waits. */
  get bytes(): number {
    return rowBytes.waiter + rowBytes.claim * this.claims.length
  }

  /**
   * The cost of following one edge of this request, counted against the step limit of the deadlock search. It is 1, or
   * less for a request with more than 64 locks, so that the request costs no more than one with 64. Otherwise a few
   * large requests would use up the limit of every search.
   */
  get stepWeight(): number {
    return this.claims.length > FEW_LOCKS_MAX ? FEW_LOCKS_MAX / this.claims.length : 1
  }

  isFree(): boolean {
    for (const claim of this.claims) if (!claim.isFree()) return false
    return true
  }

  /**
   * True if any of several license units can satisfy this request. Such a request waits in license queues (`WaitQueue`), not
   * in the queues of locks or semaphores.
   */
  get hasChoice(): boolean {
    return false
  }

  /**
   * For the deadlock search: returns the stuck owners whose license units this waiting request needs. The list is empty
   * if the owners that are not stuck could release enough units, or if the request waits only for locks or permits.
   */
  lackBecauseOf(_isStuck: (owner: Owner) => boolean): readonly Lack[] {
    return NO_LACK
  }

  /** Returns the refusal that this request gets when it is chosen as the victim of a deadlock. */
  deadlock(cycle: unknown): Refusal {
    return refuse('deadlock', { cycle })
  }

  /**
   * Adds the request to the queues that do not belong to a lock or semaphore, such as license queues. Subclasses
   * override it.
   */
  join(): void {}

  /** Runs when the wait ends. Subclasses override it, for example to remove the request from its license queues. */
  leave(): void {}

  rowKey(): RowKey<'w'> {
    return `w/${this.order}`
  }

  rowValue() {
    return {
      session: this.owner.session.id,
      owner: this.owner.name,
      order: this.order,
      id: this.id,
      waitMs: this.waitMs,
      priority: this.priority,
      deadlineMs: Number.isFinite(this.deadlineMs) ? this.deadlineMs : -1,
      sinceMs: this.sinceMs,
      body: this.body,
      ...(this.request !== '' && { request: this.request }),
      ...(this.within.length > 0 && { within: this.within }),
      ...(this.inside && { inside: [...this.inside] }),
      ...(this.isUnsure && { unsure: true }),
      ...(this.laterMs !== undefined && { laterMs: Number.isFinite(this.laterMs) ? this.laterMs : -1 }),
      ...(this.isOverdue && { overdue: true }),
      ...(this.isPassing && { passing: true }),
      ...(this.call && { call: callKinds.indexOf(this.call) }),
      ...(this.proofs.length > 0 && { proofs: this.proofs }),
      ...(this.hints && { hints: this.hints }),
      ...(this.passesFrom > 0 && { passesFrom: this.passesFrom }),
      ...(this.passes > 0 && { passes: this.passes }),
      ...(this.check && { check: [this.check.deadlineMs, this.check.order] as const }),
      claims: this.rowClaims(),
    }
  }
}

/** An owner that holds license units which a waiting request needs, and the product of these units. */
export interface Lack {
  readonly owner: Owner
  readonly name: string
  readonly product: number
}

const NO_LACK: readonly Lack[] = []
const NO_TOKENS: readonly number[] = []
const NO_NAMES: ReadonlySet<string> = new Set()

export type WaiterFields = {
  readonly order: number
  readonly id: number
  readonly waitMs: number
  readonly priority: number
  readonly deadlineMs: number
  readonly sinceMs: number
  readonly call?: CallKind | undefined
  readonly proofs?: readonly number[] | undefined
  readonly hints?: readonly number[] | undefined
  readonly within?: readonly number[] | undefined
  readonly inside?: readonly string[] | undefined
  readonly unsure?: boolean | undefined
  /**
   * The hash of the request, given when a waiting request is restored from its row. A new request gets its hash later,
   * once it is certain that the request waits.
   */
  readonly body?: number
  readonly request?: string
}
