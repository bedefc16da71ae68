import { fitsRight } from '@tranca/protocol/internal'
import { CHARACTER_BYTES, type Kind, type Namespace, rowBytes } from './capacity/namespace.ts'
import type { Holder, Installation, LockMode, QueueEntry } from './contract.ts'
import { HashTable } from './hash-table.ts'
import { BLOCK_SIZE, IdMap } from './id-map.ts'
import { FEW_LOCKS_MAX } from './limits.ts'
import { type Refusal, type Result, refuse } from './result.ts'
import type { Row, RowKey } from './rows.ts'
import type { Answer } from './session/answer.ts'
import type { OwnerLease } from './session/owner-lease.ts'
import type { Timed } from './timers.ts'
import type { ClaimsRow } from './wait/claims.ts'

// Who holds and who waits for what. Everything held (a Holding) and everything waited for (a Waiter)
// hangs in a list of its owner, in the order of replicated numbers, so that giving up an owner or a
// session costs what it holds and happens in the same order on every node.
//
// A Resource is a name that can be waited for (a lock, a semaphore). A Waiter is one request; it has a
// Claim on each resource it asks for and is granted when all its claims are free, so a request over
// resources of different kinds is no special case.

/** A client process. Lives in the row `s/<id>`. */
export class Session implements Row {
  readonly id: number
  /** Hexadecimal. */
  readonly key: string
  readonly namespace: string
  readonly client: string
  /** As the key says, if it says so for namespaces; else as the client says. */
  installation: Installation
  readonly ttlMs: number
  readonly lockDelayMs: number
  readonly codesMax: number
  /** Wall clock, epoch ms. */
  readonly openedMs: number
  /** It belongs to no connection, and its commands are known by the callers' keys. */
  readonly detached: boolean
  /** Cluster time before which it does not expire; 0: it has no minimum life. */
  livesUntilMs = 0
  generation = 1
  /** Which certificate or token speaks for it; '' until it does what only administrators may do. */
  by = ''
  /** The certificate or token with which it was used last; undefined below the level of revocations, and for people. */
  credential: { readonly name: string; readonly serial: string; readonly keyId: string } | undefined =
    undefined
  /** Largest request id executed. */
  lastId = 0
  /** False from the step in which it ends: nothing may be granted to it any more (O3). */
  alive = true
  /** Where its memory is counted. A session that a preview makes up has none. */
  account: Namespace | undefined = undefined
  /** It has ended, and a job gives back what it still holds. */
  isEnding = false
  readonly owners = new HashTable<Owner>()
  readonly answers = new IdMap<Answer>((sign) => this.#chargeAnswers(sign * BLOCK_SIZE * rowBytes.answer))
  /** The answers that nobody acknowledges, in the order of their times: see `kept-answers.ts`. */
  firstKept: Answer | undefined = undefined
  lastKept: Answer | undefined = undefined
  keptCount = 0
  /** Ids of waiting and answered requests, by the callers' keys. */
  readonly requests = new Map<string, number>()
  /** By owner. */
  readonly leases = new Map<string, OwnerLease>()
  /** Last order number at the last `owner.keep`. */
  keptOrder = 0
  /** The patterns of namespaces to which its credential is limited. The leader says them before a command that needs them. */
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
  }

  owner(name: string): Owner {
    let owner = this.owners.get(name)
    if (owner === undefined) {
      owner = new Owner(this, name)
      this.owners.set(name, owner)
    }
    return owner
  }

  /** Counts the memory of an answer that comes or goes. */
  countAnswer({ bytes, extraBytes }: Answer, sign: 1 | -1): void {
    this.account?.report(sign * bytes)
    if (extraBytes > 0) this.#chargeAnswers(sign * extraBytes)
  }

  /** The frozen estimate. For a session without a connection, reports have the size of each answer in its place. */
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

  /** For the history and for people. */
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
      ...(this.livesUntilMs > 0 && { livesUntilMs: this.livesUntilMs }),
      ...(this.keptOrder > 0 && { keptOrder: this.keptOrder }),
      ...(this.isEnding && { isEnding: true }),
    }
  }
}

export type SessionFields = {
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

/** A user or thread inside a session. Exists while it holds or waits for something. */
export class Owner {
  readonly session: Session
  readonly name: string
  firstHolding: Holding | undefined = undefined
  lastHolding: Holding | undefined = undefined
  /** It stores when the owner last worked: see `license/activity.ts`. */
  oldestGrant: Holding | undefined = undefined
  firstWaiter: Waiter | undefined = undefined
  lastWaiter: Waiter | undefined = undefined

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
    this.session.account?.charge('requests', -waiter.bytes)
    this.vanishIfIdle()
  }

  /** An owner without anything leaves nothing behind (O24). */
  vanishIfIdle(): void {
    if (this.firstHolding !== undefined || this.firstWaiter !== undefined) return
    if (this.session.owners.get(this.name) === this) this.session.owners.delete(this.name)
  }
}

/** Oldest first. */
export function waitersOf(owner: Owner | undefined): Waiter[] {
  const waiters: Waiter[] = []
  for (let each = owner?.firstWaiter; each !== undefined; each = each.nextOfOwner) waiters.push(each)
  return waiters
}

/** Something that an owner holds. */
export abstract class Holding {
  abstract readonly kind: 'lock' | 'permits' | 'code' | 'reservation' | 'grant'
  readonly owner: Owner
  /** Replicated: the order in which things were taken. */
  readonly order: number
  previousOfOwner: Holding | undefined = undefined
  nextOfOwner: Holding | undefined = undefined

  constructor(owner: Owner, order: number) {
    this.owner = owner
    this.order = order
  }

  /** Someone waits for things like this one. */
  get isWaitedFor(): boolean {
    return false
  }
}

/** A name that can be held by several and waited for. */
export abstract class Resource implements Row {
  abstract readonly kind: 'lock' | 'semaphore'
  /** `namespace \0 name`. */
  readonly key: string
  firstHold: ResourceHold | undefined = undefined
  lastHold: ResourceHold | undefined = undefined
  holdCount = 0
  firstClaim: Claim | undefined = undefined
  lastClaim: Claim | undefined = undefined
  claimCount = 0
  /** In the list of resources whose waiters must be looked at. */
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

  /** What `owner` holds here. Walks the shorter of both lists, so neither a popular lock nor a busy owner is slow. */
  holdOf(owner: Owner): ResourceHold | undefined {
    let here = this.firstHold
    let there = owner.firstHolding
    while (here !== undefined && there !== undefined) {
      if (here.owner === owner) return here
      if (there instanceof ResourceHold && there.resource === this) return there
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

  /** The first holders, for refusals and reads. */
  holders(max: number): Holder[] {
    const holders: Holder[] = []
    for (let hold = this.firstHold; hold !== undefined && holders.length < max; hold = hold.nextOfResource) {
      holders.push(hold.view())
    }
    return holders
  }

  /** The first of those who wait, for reads. */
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

  /** Ends the resource if it has no holder, waiter, delay or definition (O24). */
  abstract vanishIfIdle(): void
  abstract rowKey(): RowKey
  abstract rowValue(): unknown
}

/** An owner's hold on a resource. Part of the resource's row. */
export abstract class ResourceHold extends Holding {
  readonly resource: Resource
  /** Fencing token of the latest grant. */
  token: number
  /** Of a lock: the oldest token that still stands for this hold. */
  firstToken: number
  /** Wall clock, epoch ms. */
  readonly sinceMs: number
  /** It belongs to one task of the owner, which gives it back whatever the other tasks wait for. */
  isOfTask = false
  /** The client follows that task, and names the hold in each of its requests. */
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

  /** Whether it stays held for as long as this request waits. */
  isKeptBy(waiter: Waiter): boolean {
    if (waiter.owner !== this.owner) return false
    if (!this.isOfTask || this.isNamedIn(waiter.within)) return true
    return waiter.isOverdue && !this.isScoped && this.order < waiter.order
  }

  isNamedIn(tokens: readonly number[]): boolean {
    return tokens.includes(this.token) || tokens.includes(this.firstToken)
  }

  abstract view(): Holder
}

/** A waiting request's place in the queue of one resource. */
export abstract class Claim {
  readonly resource: Resource
  readonly waiter: Waiter
  /** Ahead in the queue. */
  previous: Claim | undefined = undefined
  next: Claim | undefined = undefined

  constructor(waiter: Waiter, resource: Resource) {
    this.waiter = waiter
    this.resource = resource
  }

  abstract readonly mode: LockMode
  /** May be granted now, by holders and place in the queue. */
  abstract isFree(): boolean
  /** Whether those ahead in the queue must go first. */
  abstract queues(): boolean
  /** Whether this hold must be given up, in part or whole, before the claim can be granted. */
  abstract isBlockedBy(hold: ResourceHold): boolean

  /** Those that must go first: back to one that waits for all ahead of it too. */
  *ahead(): Generator<Claim> {
    if (!this.queues()) return
    for (let claim = this.previous; claim !== undefined; claim = claim.previous) {
      yield claim
      if (claim.queues()) return
    }
  }
}

/** A queue with its own order. It decides which of its waiters may go on now. */
export interface Line {
  /** In the list of lines that must be looked at. */
  touched: boolean
  /** Nobody waits in it. */
  readonly isEmpty: boolean
  nominate(): Waiter | undefined
}

/** A request that waits. Row `w/<order>`; the order is its place in every queue. */
export abstract class Waiter implements Row, Timed {
  readonly timer = 'wait'
  readonly owner: Owner
  readonly order: number
  /** The request's id. */
  readonly id: number
  readonly waitMs: number
  readonly priority: number
  /** Cluster time at which it ends, or becomes overdue if it has no limit; Infinity = never. */
  deadlineMs: number
  /** See `wait/overdue.ts`. */
  isOverdue = false
  /** It waits only for holders: see `wait/passers.ts`. */
  isPassing = false
  /** Wall clock, epoch ms. */
  readonly sinceMs: number
  /** Tokens of the locks that its task holds meanwhile. */
  readonly within: readonly number[]
  readonly claims: Claim[] = []
  previousOfOwner: Waiter | undefined = undefined
  nextOfOwner: Waiter | undefined = undefined
  heapAt = -1
  /** The request's hash, see `ClientCommand.body`. */
  body: number
  /** The caller's key of the request; '' where a connection carries the session. */
  request: string
  /** In the heap of those that may be grantable. */
  isCandidate = false
  /** The search for a deadlock that saw it last, and from where it came. Not replicated. */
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
    this.within = fields.within ?? NO_TOKENS
    this.body = fields.body ?? 0
    this.request = fields.request ?? ''
  }

  /** All claims are free and out of their queues: take them. */
  abstract take(): Result
  /** Why it ended without a grant, with the holders of what blocked it. */
  abstract timeout(): Refusal
  /** Names claimed, for its row. */
  abstract rowClaims(): ClaimsRow

  /** The memory that it takes. It must not change while it waits. */
  get bytes(): number {
    return rowBytes.waiter + rowBytes.claim * this.claims.length
  }

  /**
   * What each of its edges costs the search for a deadlock. A long request costs no more than one for 64 names, or a few
   * of them would end every search.
   */
  get stepWeight(): number {
    return this.claims.length > FEW_LOCKS_MAX ? FEW_LOCKS_MAX / this.claims.length : 1
  }

  isFree(): boolean {
    for (const claim of this.claims) if (!claim.isFree()) return false
    return true
  }

  /** Content with what any of several can give: a place in lines in place of claims. */
  get hasChoice(): boolean {
    return false
  }

  /**
   * Those of the stuck owners who have what it lacks, if all the others could not give enough. Empty: they
   * could, or it lacks nothing beside its claims.
   */
  lackBecauseOf(_isStuck: (owner: Owner) => boolean): readonly Lack[] {
    return NO_LACK
  }

  /** The refusal of the victim of a deadlock. */
  deadlock(cycle: unknown): Refusal {
    return refuse('deadlock', { cycle })
  }

  /** Takes its places in lines, which are not queues of resources. */
  join(): void {}

  /** Leaves its lines. */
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
      ...(this.isOverdue && { overdue: true }),
      ...(this.isPassing && { passing: true }),
      claims: this.rowClaims(),
    }
  }
}

/** The owners that have the units that a waiter needs, and the product of these units. */
export interface Lack {
  readonly owner: Owner
  readonly name: string
  readonly product: number
}

const NO_LACK: readonly Lack[] = []
const NO_TOKENS: readonly number[] = []

export type WaiterFields = {
  readonly order: number
  readonly id: number
  readonly waitMs: number
  readonly priority: number
  readonly deadlineMs: number
  readonly sinceMs: number
  readonly within?: readonly number[] | undefined
  /** From its row; a new one gets it when it is clear that it waits. */
  readonly body?: number
  readonly request?: string
}
