import { fitsRight } from '@tranca/protocol/internal'
import { CHARACTER_BYTES, type Kind, type Namespace, rowBytes } from './capacity/namespace.ts'
import type { Holder, Installation, LockMode, QueueEntry } from './contract.ts'
import { HashTable } from './hash-table.ts'
import { BLOCK_SIZE, IdMap } from './id-map.ts'
import { FEW_LOCKS_MAX } from './limits.ts'
import { nameOf } from './names.ts'
import { type Refusal, type Result, refuse } from './result.ts'
import type { Row, RowKey } from './rows.ts'
import type { StoredAnswer } from './session/answer.ts'
import type { OwnerLease } from './session/owner-lease.ts'
import type { Timed } from './timers.ts'
import type { ClaimsRow } from './wait/claims.ts'

// This file has the classes that record which owner holds or waits for which resource. Each held item (a `Holding`) and
// each waiting request (a `Waiter`) is in a linked list of its owner, sorted by a replicated order number. So the cost
// of releasing an owner or a session depends only on what it holds, and every member releases in the same order.
//
// A `Resource` is a name that requests can wait for: a lock or a semaphore. A `Waiter` has a `Claim` (a place in the
// queue) on each resource that it asks for, and is granted when all its claims are free. So a request for resources of
// different kinds is no special case.

/**
 * The prefixes of the keys of the sessions that the ledger has opened itself. The keys of clients are hexadecimal, so no
 * client can name such a session by its key.
 */
export const SEATS_KEY_PREFIX = 'seats/'
export const LEASES_KEY_PREFIX = 'leases/'

/**
 * The kinds of lock call that are a holder of their own. A `block` ends with a piece of code, and a `handle` may be kept
 * anywhere in the program. Rows store the index.
 */
export const callKinds = ['block', 'handle'] as const
export type CallKind = (typeof callKinds)[number]

/** The session of one client process. It is stored as the row `s/<id>`. */
export class Session implements Row {
  readonly id: number
  /** The random key that the client chose when it opened the session, in hexadecimal. */
  readonly key: string
  readonly namespace: string
  readonly client: string
  /**
   * The installation type of the session: production, homologation (test) or development. The license key decides it if
   * the key assigns types to namespaces. Otherwise the client states it.
   */
  installation: Installation
  readonly ttlMs: number
  readonly lockDelayMs: number
  readonly codesMax: number
  /** The wall clock time at which the session was opened, in ms since the epoch. */
  readonly openedMs: number
  /**
   * True if the session belongs to no connection, as for HTTP callers. Its commands are then identified by idempotency
   * keys that the callers choose.
   */
  readonly detached: boolean
  /**
   * True if the ledger has opened this session itself, to hold what users keep for a fixed time. See
   * `session/keepers.ts`.
   */
  readonly isKeeper: boolean
  /** True if this session is a keeper of seats (licenses), and false if it keeps leases (locks) or is no keeper. */
  readonly keepsSeats: boolean
  /**
   * True if the client asked for production, and got the type development because the license key has no other units. The
   * session returns to production with a key that has such units.
   */
  isDiverted: boolean
  /** The cluster time before which the session does not expire. 0 if the session has no minimum life. */
  livesUntilMs = 0
  generation = 1
  /**
   * The identity under which the session acts: its certificate or token, its client and its address. It is '' until the
   * session first sends a command that needs the identity, such as an administrator's command.
   */
  by = ''
  /**
   * The certificate or token with which the session was last used. Undefined for the session of a signed-in person, and
   * in rows that earlier releases wrote.
   */
  credential: { readonly name: string; readonly serial: string; readonly keyId: string } | undefined =
    undefined
  /** The largest request id that the ledger has executed for this session. */
  lastId = 0
  /**
   * False from the moment at which the session begins to end. Nothing may be granted to the session after that
   * (invariant O3).
   */
  alive = true
  /**
   * The namespace object to which the session's memory use is charged. Undefined for a temporary session that a preview
   * of a license change creates.
   */
  account: Namespace | undefined = undefined
  /** True if the session has ended, and a background job is still releasing what it holds. */
  isEnding = false
  readonly owners = new HashTable<Owner>()
  readonly answers = new IdMap<StoredAnswer>((sign) =>
    this.#chargeAnswers(sign * BLOCK_SIZE * rowBytes.answer),
  )
  /**
   * The head of the list of stored answers that no client acknowledges, oldest first. Only a session without a
   * connection has such answers: see `kept-answers.ts`.
   */
  firstKept: StoredAnswer | undefined = undefined
  lastKept: StoredAnswer | undefined = undefined
  keptCount = 0
  /** Maps the idempotency key of each waiting or answered request to the id of that request. */
  readonly requests = new Map<string, number>()
  /** The leases of the session's owners, by owner name. */
  readonly leases = new Map<string, OwnerLease>()
  /**
   * The value of the ledger's ordering counter (`Core.order`) at the session's last `owner.keep` call, which lists its
   * active owners. Anything with a larger `order` was taken or requested after that call, so its owner may be too new
   * to be in the list.
   */
  keptOrder = 0
  /**
   * The name patterns of the namespaces to which the session's credential is limited, or undefined if no limit is
   * known. The leader writes them to the log before a command that needs them.
   */
  rights: readonly string[] | undefined = undefined
  readonly waiting = new Map<number, Waiter>()
  lockCount = 0
  codeCount = 0
  permitCount = 0
  reservationCount = 0
  grantCount = 0
  dirtyAt = -1
  stored = false
  gone = false

  constructor(fields: SessionFields) {
    this.id = fields.id
    this.key = fields.key
    this.namespace = fields.namespace
    this.client = fields.client
    this.installation = fields.installation
    this.ttlMs = fields.ttlMs
    this.lockDelayMs = fields.lockDelayMs
    this.codesMax = fields.codesMax
    this.openedMs = fields.openedMs
    this.detached = fields.detached ?? false
    this.isDiverted = fields.isDiverted ?? false
    this.keepsSeats = fields.key.startsWith(SEATS_KEY_PREFIX)
    this.isKeeper = this.keepsSeats || fields.key.startsWith(LEASES_KEY_PREFIX)
  }

  owner(name: string): Owner {
    let owner = this.owners.get(name)
    if (owner === undefined) {
      owner = new Owner(this, name)
      this.owners.set(name, owner)
    }
    return owner
  }

  /** Updates the namespace's memory count when a stored answer is added (`sign` 1) or deleted (`sign` -1). */
  countAnswer({ bytes, extraBytes }: StoredAnswer, sign: 1 | -1): void {
    this.account?.report(sign * bytes)
    if (extraBytes > 0) this.#chargeAnswers(sign * extraBytes)
  }

  /**
   * Adds a fixed estimate for the memory of stored answers to the session's namespace. That estimate decides whether
   * requests are refused, so its formula must never change. For a session without a connection, memory reports already
   * count the size of each answer. So the estimate is subtracted from the reports, to avoid counting twice.
   */
  #chargeAnswers(bytes: number): void {
    this.account?.charge('requests', bytes)
    if (this.detached) this.account?.report(-bytes)
  }

  rowKey(): RowKey<'s'> {
    return `s/${this.id}`
  }

  mayUse(namespace: string): boolean {
    return this.rights?.some((pattern) => fitsRight(pattern, namespace)) ?? true
  }

  /**
   * The name that the audit history and messages show for this session: its authenticated identity if known, otherwise
   * the client's name.
   */
  get who(): string {
    return this.by === '' ? this.client : this.by
  }

  rowValue() {
    return {
      id: this.id,
      key: this.key,
      namespace: this.namespace,
      client: this.client,
      installation: this.installation,
      ttlMs: this.ttlMs,
      lockDelayMs: this.lockDelayMs,
      codesMax: this.codesMax,
      openedMs: this.openedMs,
      generation: this.generation,
      lastId: this.lastId,
      ...(this.by !== '' && { by: this.by }),
      ...(this.rights && { rights: this.rights }),
      ...(this.credential && { credential: this.credential }),
      ...(this.detached && { detached: true }),
      ...(this.isDiverted && { isDiverted: true }),
      ...(this.livesUntilMs > 0 && { livesUntilMs: this.livesUntilMs }),
      ...(this.keptOrder > 0 && { keptOrder: this.keptOrder }),
      ...(this.isEnding && { isEnding: true }),
    }
  }
}

export type SessionFields = {
  readonly isDiverted?: boolean | undefined
  readonly id: number
  readonly key: string
  readonly namespace: string
  readonly client: string
  readonly installation: Installation
  readonly ttlMs: number
  readonly lockDelayMs: number
  readonly codesMax: number
  readonly openedMs: number
  readonly detached?: boolean
}

const holdingCosts: { readonly [K in Holding['kind']]: { readonly kind: Kind; readonly bytes: number } } = {
  lock: { kind: 'locks', bytes: rowBytes.holding },
  permits: { kind: 'semaphores', bytes: rowBytes.holding },
  code: { kind: 'codes', bytes: rowBytes.holding },
  reservation: { kind: 'numbers', bytes: rowBytes.reservation },
  grant: { kind: 'licenses', bytes: rowBytes.grant },
}

/** A user or thread inside a session. The object exists only while the owner holds or waits for something. */
export class Owner {
  readonly session: Session
  readonly name: string
  firstHolding: Holding | undefined = undefined
  lastHolding: Holding | undefined = undefined
  /**
   * The oldest license grant of this owner. That grant stores when the owner was last active: see
   * `license/activity.ts`.
   */
  oldestGrant: Holding | undefined = undefined
  firstWaiter: Waiter | undefined = undefined
  lastWaiter: Waiter | undefined = undefined
  /** The number of this owner's waiting requests that ask for something other than locks. */
  otherWaitCount = 0

  constructor(session: Session, name: string) {
    this.session = session
    this.name = name
  }

  addHolding(holding: Holding): void {
    const last = this.lastHolding
    holding.previousOfOwner = last
    if (last === undefined) this.firstHolding = holding
    else last.nextOfOwner = holding
    this.lastHolding = holding
    const { kind, bytes } = holdingCosts[holding.kind]
    this.session.account?.charge(kind, bytes + CHARACTER_BYTES * this.name.length)
  }

  removeHolding(holding: Holding): void {
    const { previousOfOwner: previous, nextOfOwner: next } = holding
    if (previous === undefined) this.firstHolding = next
    else previous.nextOfOwner = next
    if (next === undefined) this.lastHolding = previous
    else next.previousOfOwner = previous
    holding.previousOfOwner = undefined
    holding.nextOfOwner = undefined
    const { kind, bytes } = holdingCosts[holding.kind]
    this.session.account?.charge(kind, -bytes - CHARACTER_BYTES * this.name.length)
    this.vanishIfIdle()
  }

  addWaiter(waiter: Waiter): void {
    const last = this.lastWaiter
    waiter.previousOfOwner = last
    if (last === undefined) this.firstWaiter = waiter
    else last.nextOfOwner = waiter
    this.lastWaiter = waiter
    if (!waiter.isForLocks) this.otherWaitCount += 1
    this.session.account?.charge('requests', waiter.bytes)
  }

  removeWaiter(waiter: Waiter): void {
    const { previousOfOwner: previous, nextOfOwner: next } = waiter
    if (previous === undefined) this.firstWaiter = next
    else previous.nextOfOwner = next
    if (next === undefined) this.lastWaiter = previous
    else next.previousOfOwner = previous
    waiter.previousOfOwner = undefined
    waiter.nextOfOwner = undefined
    if (!waiter.isForLocks) this.otherWaitCount -= 1
    this.session.account?.charge('requests', -waiter.bytes)
    this.vanishIfIdle()
  }

  /** Removes the owner from its session if the owner holds nothing and waits for nothing (invariant O24). */
  vanishIfIdle(): void {
    if (this.firstHolding !== undefined || this.firstWaiter !== undefined) return
    if (this.session.owners.get(this.name) === this) this.session.owners.delete(this.name)
  }
}

/** Returns the waiting requests of an owner, oldest first. */
export function waitersOf(owner: Owner | undefined): Waiter[] {
  const waiters: Waiter[] = []
  for (let each = owner?.firstWaiter; each !== undefined; each = each.nextOfOwner) waiters.push(each)
  return waiters
}

/**
 * The base class of everything that an owner can hold: a lock, permits, a code, a reserved number or a license grant.
 */
export abstract class Holding {
  abstract readonly kind: 'lock' | 'permits' | 'code' | 'reservation' | 'grant'
  readonly owner: Owner
  /** An ordinal that sorts holdings by when they were taken. It is equal on all members. */
  readonly order: number
  previousOfOwner: Holding | undefined = undefined
  nextOfOwner: Holding | undefined = undefined

  constructor(owner: Owner, order: number) {
    this.owner = owner
    this.order = order
  }

  /** True if a request waits for the lock, semaphore or license product to which this holding belongs. */
  get isWaitedFor(): boolean {
    return false
  }
}

/** The base class of locks and semaphores: a name that several owners can hold, and that requests can wait for. */
export abstract class Resource implements Row {
  abstract readonly kind: 'lock' | 'semaphore'
  /** The key of the lock or semaphore: its namespace and its name, separated by `\0`. */
  readonly key: string
  firstHold: ResourceHold | undefined = undefined
  lastHold: ResourceHold | undefined = undefined
  holdCount = 0
  firstClaim: Claim | undefined = undefined
  lastClaim: Claim | undefined = undefined
  claimCount = 0
  /** True while this resource is in the list of resources whose waiting requests must be checked for a grant. */
  touched = false
  dirtyAt = -1
  stored = false
  gone = false

  constructor(key: string) {
    this.key = key
  }

  addHold(hold: ResourceHold): void {
    const last = this.lastHold
    hold.previousOfResource = last
    if (last === undefined) this.firstHold = hold
    else last.nextOfResource = hold
    this.lastHold = hold
    this.holdCount += 1
    hold.owner.addHolding(hold)
  }

  removeHold(hold: ResourceHold): void {
    const { previousOfResource: previous, nextOfResource: next } = hold
    if (previous === undefined) this.firstHold = next
    else previous.nextOfResource = next
    if (next === undefined) this.lastHold = previous
    else next.previousOfResource = previous
    this.holdCount -= 1
    hold.owner.removeHolding(hold)
  }

  /**
   * Returns the hold that `owner` itself has on this resource, and never that of one of its calls. It walks the resource's holds and the owner's holdings
   * together and stops with the shorter list, so neither a popular lock nor a busy owner makes it slow.
   */
  holdOf(owner: Owner): ResourceHold | undefined {
    let here = this.firstHold
    let there = owner.firstHolding
    while (here !== undefined && there !== undefined) {
      if (here.owner === owner && here.call === undefined) return here
      if (there instanceof ResourceHold && there.resource === this && there.call === undefined) return there
      here = here.nextOfResource
      there = there.nextOfOwner
    }
    return undefined
  }

  addClaim(claim: Claim): void {
    const last = this.lastClaim
    claim.previous = last
    if (last === undefined) this.firstClaim = claim
    else last.next = claim
    this.lastClaim = claim
    this.claimCount += 1
  }

  removeClaim(claim: Claim): void {
    const { previous, next } = claim
    if (previous === undefined) this.firstClaim = next
    else previous.next = next
    if (next === undefined) this.lastClaim = previous
    else next.previous = previous
    claim.previous = undefined
    claim.next = undefined
    this.claimCount -= 1
  }

  /** Returns the descriptions of the first `max` holders of this resource, for refusals and reads. */
  holders(max: number): Holder[] {
    const holders: Holder[] = []
    for (let hold = this.firstHold; hold !== undefined && holders.length < max; hold = hold.nextOfResource) {
      holders.push(hold.view())
    }
    return holders
  }

  /** Returns the descriptions of the first `max` requests in this resource's queue, for reads. */
  queue(max: number): QueueEntry[] {
    const queue: QueueEntry[] = []
    for (let claim = this.firstClaim; claim !== undefined && queue.length < max; claim = claim.next) {
      const { waiter } = claim
      queue.push({
        session: waiter.owner.session.id,
        client: waiter.owner.session.client,
        owner: waiter.owner.name,
        mode: claim.mode,
        id: waiter.id,
        sinceMs: waiter.sinceMs,
        waitMs: waiter.waitMs,
      })
    }
    return queue
  }

  /**
   * Deletes the resource if it has no holder, no waiting request, no lock-delay and no explicit definition (invariant
   * O24).
   */
  abstract vanishIfIdle(): void
  abstract rowKey(): RowKey
  abstract rowValue(): unknown
}

/** An owner's hold on a lock or semaphore. It is stored as a part of that resource's row. */
export abstract class ResourceHold extends Holding {
  readonly resource: Resource
  /** The fencing token of the owner's latest grant of this lock or semaphore. */
  token: number
  /**
   * The oldest fencing token that is still valid for this owner's hold on a lock. An owner that takes a lock several
   * times can have several tokens.
   */
  firstToken: number
  /** The wall clock time at which the owner got the lock or the first permits, in ms since the epoch. */
  readonly sinceMs: number
  /** The kind of the call that holds this lock, or undefined if the owner itself is the holder. */
  call: CallKind | undefined = undefined
  /**
   * 0, unless this lock has overtaken a queue on a hint to another lock. It is then 1 more than the value of that lock.
   * See `wait/hinted-cycles.ts`.
   */
  passes = 0
  /**
   * True if the held lock belongs to one task (a concurrent flow of work) of the owner, not to the whole owner. That
   * task can release the lock even while the owner's other tasks wait.
   */
  isOfTask = false
  /**
   * True if the client knows exactly which of its tasks (concurrent flows of work) hold this lock, and says so in every
   * further lock request of these tasks. The request names the lock by its fencing token if `isOfTask` is set, and by
   * its name if the lock is re-entrant. Several tasks may hold a re-entrant lock, and the client must know all of them.
   */
  isScoped = false
  previousOfResource: ResourceHold | undefined = undefined
  nextOfResource: ResourceHold | undefined = undefined

  constructor(owner: Owner, order: number, resource: Resource, token: number, sinceMs: number) {
    super(owner, order)
    this.resource = resource
    this.token = token
    this.firstToken = token
    this.sinceMs = sinceMs
  }

  override get isWaitedFor(): boolean {
    return this.resource.firstClaim !== undefined
  }

  /**
   * Returns whether the lock or permits certainly stay held for as long as the given request waits. That is so if the
   * request proves it, or if the owner itself is the holder and waits. A call does not speak for its owner's locks.
   */
  isKeptBy(waiter: Waiter): boolean {
    if (this.kind === 'lock') {
      if (waiter.owner.session === this.owner.session && this.isNamedIn(waiter.proofs)) return true
      if ((this.call ?? waiter.call) !== undefined) return false
    }
    if (waiter.owner !== this.owner) return false
    if (!this.isOfTask) return !this.isScoped || (waiter.inside?.has(nameOf(this.resource.key)) ?? true)
    if (this.isNamedIn(waiter.within)) return true
    return waiter.isOverdue && !this.isScoped && this.order < waiter.order
  }

  isNamedIn(tokens: readonly number[]): boolean {
    return tokens.includes(this.token) || tokens.includes(this.firstToken)
  }

  abstract view(): Holder
}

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
