import { RefusedError } from '../errors.ts'
import type { RequestOf, ResultOf } from '../operations.ts'
import { systemClock } from '../runtime/clock.ts'
import { notModeled } from './not-modeled.ts'

/** The interval at which waiting lock requests check whether their wait is over. */
const TICK_MS = 10
/** A member refuses a request after this wait if its cycle is only assumed. */
const ASSUMED_CYCLE_MS = 5_000

/** One holder of one name. For a user's lease, `client` is the application, and `owner` is the user. */
export interface Hold {
  readonly name: string
  readonly kind: 'call' | 'userLease' | 'keyLease'
  /** Tells the leases of different keys apart. It is 0 for other holders. */
  readonly session: number
  readonly client: string
  readonly owner: string
  readonly mode: 'exclusive' | 'shared'
  readonly token: number
  readonly sinceMs: number
  untilMs?: number
}

type Asked = RequestOf<'lock.acquire'>

interface Waiter extends PromiseWithResolvers<ResultOf<'lock.acquire'>> {
  readonly request: Asked
  readonly session: number
  readonly sinceMs: number
}

/** The locks of a `MemoryConnector`. A waiting request is granted as soon as all its names are free, oldest first. */
export class MemoryLocks {
  readonly now: () => number
  #holds: Hold[] = []
  readonly #waiters = new Set<Waiter>()
  readonly #newTokens = new WeakMap<Asked, number>()
  #lastToken = 0
  #isTicking = false

  constructor(now: () => number) {
    this.now = now
  }

  nextToken(): number {
    return ++this.#lastToken
  }

  holdsOf(name: string): Hold[] {
    return this.#holds.filter((hold) => hold.name === name)
  }

  add(hold: Omit<Hold, 'sinceMs'>): Hold {
    const added = { ...hold, sinceMs: this.now() }
    this.#holds.push(added)
    return added
  }

  /** Removes holds. Call {@link serve} afterwards. */
  drop(isMeant: (hold: Hold) => boolean): void {
    this.#holds = this.#holds.filter((hold) => !isMeant(hold))
  }

  /** @param session the session of a lease with a key, or 0 for `withLock` */
  acquire(request: Asked, session = 0): Promise<ResultOf<'lock.acquire'>> {
    if (request.priority) throw notModeled(request.op, 'priorities')
    const waiter: Waiter = { request, session, sinceMs: this.now(), ...Promise.withResolvers() }
    this.#waiters.add(waiter)
    this.serve()
    return waiter.promise
  }

  /** Ends the wait of a request whose caller has given up, and takes back a grant that came too late. */
  cancel(request: Asked): void {
    for (const waiter of this.#waiters) if (waiter.request === request) this.#waiters.delete(waiter)
    this.drop(({ token }) => token === this.#newTokens.get(request))
  }

  cancelWaits(): void {
    for (const { request, reject } of this.#waiters) reject(new RefusedError(request.op, 'canceled', {}))
    this.#waiters.clear()
  }

  /** Ends the leases whose time is over, and answers the waiting requests that can be answered now. */
  serve(): void {
    this.drop(({ untilMs }) => untilMs !== undefined && untilMs <= this.now())
    // The newest request of a cycle is refused, so look at that one first.
    for (const waiter of [...this.#waiters].reverse())
      if (this.#isInCycle(waiter)) this.#refuse(waiter, 'deadlock')
    for (const waiter of this.#waiters) {
      const { waitMs = 0 } = waiter.request
      if (this.#blockersOf(waiter).length === 0) this.#grant(waiter)
      else if (waitMs === 0) this.#refuse(waiter, 'held')
      else if (waitMs > 0 && this.now() >= waiter.sinceMs + waitMs) this.#refuse(waiter, 'timeout')
    }
    if (this.#waiters.size === 0 || this.#isTicking) return
    this.#isTicking = true
    systemClock.setTimer(() => {
      this.#isTicking = false
      this.serve()
    }, TICK_MS)
  }

  /** Returns the holders of a name as `lock.get` shows them. */
  holdersOf(name: string): ResultOf<'lock.get'>['holders'] {
    return this.holdsOf(name).map(({ name: _, kind, untilMs, ...holder }) => ({
      ...holder,
      count: 1,
      ...(kind === 'userLease' && { untilMs: untilMs! }),
    }))
  }

  refusal(operation: string, cause: string, name: string, more = {}): RefusedError {
    const [first, second] = this.holdsOf(name)
    const lease = first?.kind === 'userLease' && {
      ...{ user: first.owner, application: first.client, sinceMs: first.sinceMs, untilMs: first.untilMs },
      ...(second !== undefined && { isSaving: true }),
    }
    const queued = [...this.#waiters].filter(({ request }) => request.locks.some((one) => one.name === name))
    const detail = { name, holders: this.holdersOf(name), queued: queued.length, ...lease, ...more }
    return new RefusedError(operation, cause, detail)
  }

  #blockersOf({ request, session }: Waiter): Hold[] {
    const isOwn = (hold: Hold) =>
      request.lease === undefined ? session !== 0 && hold.session === session : hold.kind === 'userLease'
    return request.locks.flatMap(({ name, mode }) =>
      this.holdsOf(name).filter((hold) => !isOwn(hold) && (mode !== 'shared' || hold.mode !== 'shared')),
    )
  }

  /** Returns true for a deadlock: the request waits, through other requests, for a lock that its own caller holds. */
  #isInCycle(start: Waiter): boolean {
    if (!start.request.waitMs) return false
    const hasWaitedLong = this.now() >= start.sinceMs + ASSUMED_CYCLE_MS
    const isInside = ({ request: { proofs = [], hints = [] } }: Waiter, { token }: Hold) =>
      proofs.includes(token) || (hasWaitedLong && hints.includes(token))
    const reached = new Set(this.#blockersOf(start))
    for (const hold of reached) {
      if (isInside(start, hold)) return true
      for (const other of this.#waiters)
        if (isInside(other, hold)) for (const next of this.#blockersOf(other)) reached.add(next)
    }
    return false
  }

  #grant(waiter: Waiter): void {
    const { request, session } = waiter
    const kind = session === 0 ? 'call' : 'keyLease'
    const own = this.#holds.find((hold) => kind === 'keyLease' && hold.session === session)
    const token = own?.token ?? this.nextToken()
    if (own === undefined) {
      this.#newTokens.set(request, token)
      for (const { name, mode = 'exclusive' } of request.locks)
        this.add({ name, kind, session, client: 'memory', owner: request.owner, mode, token })
    }
    this.#waiters.delete(waiter)
    waiter.resolve({ token, counts: request.locks.map(() => 1) })
  }

  #refuse(waiter: Waiter, cause: 'held' | 'timeout' | 'deadlock'): void {
    const { op, hints = [] } = waiter.request
    const blockers = this.#blockersOf(waiter)
    const more = {
      ...(blockers.some(({ token }) => hints.includes(token)) && { hinted: true }),
      ...(cause === 'deadlock' && {
        cycle: blockers.map(({ session, owner, name }) => ({ session, owner, name })),
      }),
    }
    this.#waiters.delete(waiter)
    waiter.reject(this.refusal(op, cause, blockers[0]!.name, more))
  }
}
