import { limits } from '@tranca/protocol'
import type { RequestOf, ResultOf } from '../operations.ts'
import type { Hold, MemoryLocks } from './memory-locks.ts'

type User = { readonly application: string; readonly user: string }

const isOfApplication = (hold: Hold, { application }: User) =>
  hold.kind === 'userLease' && hold.client === application

/** The leases of a `MemoryConnector`: those of a user, and those of a key. */
export class MemoryLeases {
  readonly #locks: MemoryLocks
  readonly #keys: string[] = []

  constructor(locks: MemoryLocks) {
    this.#locks = locks
  }

  acquire(
    request: RequestOf<'lock.leaseAcquire'> | RequestOf<'lock.leaseTakeOver'>,
  ): ResultOf<'lock.leaseAcquire'> {
    const { op, names, application: client, user: owner } = request
    const locks = this.#locks
    const missing = names.filter((name) => this.#holdOf(request, name) === undefined)
    for (const name of missing) {
      if (op === 'lock.leaseAcquire' && request.renewOnly) throw locks.refusal(op, 'notHolder', name)
      const mayTake = (hold: Hold) => op === 'lock.leaseTakeOver' && isOfApplication(hold, request)
      if (!locks.holdsOf(name).every(mayTake)) throw locks.refusal(op, 'held', name)
    }
    const token = locks.nextToken()
    locks.drop(({ name }) => missing.includes(name))
    for (const name of missing)
      locks.add({ name, kind: 'userLease', session: 0, client, owner, mode: 'exclusive', token })
    return this.#prolong(
      names.map((name) => this.#holdOf(request, name)!),
      request.durationMs,
    )
  }

  release(request: RequestOf<'lock.leaseRelease'>): ResultOf<'lock.leaseRelease'> {
    const holds = request.names.map((name) => this.#holdOf(request, name))
    this.#locks.drop((hold) => holds.includes(hold))
    return { wasHeld: !holds.includes(undefined) }
  }

  /** Refuses a save under an edit lock if the user has lost one of the lock's names since the form got its token. */
  checkSave({ op, locks, lease }: RequestOf<'lock.acquire'>): void {
    if (lease === undefined) return
    const tokens = locks.map(({ name }) => this.#holdOf(lease, name)?.token ?? 0)
    if (tokens.includes(0) || Math.max(...tokens) !== lease.token)
      throw this.#locks.refusal(op, 'notHolder', locks[Math.max(0, tokens.indexOf(0))]!.name)
  }

  /** Returns the number of the session that holds the lease of a key. */
  sessionOf(key: Uint8Array): number {
    if (!this.#keys.includes(key.join())) this.#keys.push(key.join())
    return this.#keys.indexOf(key.join()) + 1
  }

  /** Sets the end of the lease of a key. */
  renew(session: number, { op, names, durationMs }: RequestOf<'lock.lease'>): { token: number } {
    const holds = names.flatMap((name) =>
      this.#locks.holdsOf(name).filter((hold) => hold.session === session),
    )
    if (holds.length < names.length) throw this.#locks.refusal(op, 'notHolder', names[0]!)
    return this.#prolong(holds, durationMs)
  }

  #holdOf(user: User, name: string): Hold | undefined {
    return this.#locks.holdsOf(name).find((hold) => isOfApplication(hold, user) && hold.owner === user.user)
  }

  #prolong(holds: readonly Hold[], durationMs: number): ResultOf<'lock.leaseAcquire'> {
    const untilMs = this.#locks.now() + Math.max(limits.ttlMinMs, durationMs)
    for (const hold of holds) hold.untilMs = untilMs
    const largest = (field: 'token' | 'sinceMs') => Math.max(...holds.map((hold) => hold[field]))
    return { token: largest('token'), sinceMs: largest('sinceMs'), untilMs }
  }
}
