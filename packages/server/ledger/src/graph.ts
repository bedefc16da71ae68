import { fitsRight } from '@tranca/protocol/internal'
import { CHARACTER_BYTES, type Kind, type Namespace, rowBytes } from './capacity/namespace.ts'
import type { Holder, Installation, QueueEntry } from './contract.ts'
import { HashTable } from './hash-table.ts'
import { BLOCK_SIZE, IdMap } from './id-map.ts'
import { nameOf } from './names.ts'
import type { Row, RowKey } from './rows.ts'
import type { StoredAnswer } from './session/answer.ts'
import type { OwnerLease } from './session/owner-lease.ts'
import type { Claim, Waiter } from './waiter.ts'

// This file has the classes that record which owner holds which resource. Each held item (a `Holding`) and
// each waiting request (a `Waiter`, in `waiter.ts`) is in a linked list of its owner, sorted by a replicated order
// number. So the cost of releasing an owner or a session depends only on what it holds, and every member releases in the
// same order.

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
