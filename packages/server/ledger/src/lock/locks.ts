import { rowBytes } from '../capacity/namespace.ts'
import { NamespaceTable } from '../capacity/namespace-table.ts'
import type { Core } from '../core.ts'
import type { CallKind, Owner } from '../graph.ts'
import { nameOf } from '../names.ts'
import type { Waiters } from '../wait/waiters.ts'
import { Lock, LockDelay, LockHold, UserLease } from './lock.ts'

/**
 * Says who holds a lock that is not a call's, so that the deadlock search knows which waiting requests delay its release. An owner (a user
 * or thread of a session) may run several concurrent tasks. Only the libraries of 0.6.0 state more than `owner`.
 * - `owner`: the owner as a whole.
 * - `task`: one task, whose later requests may fail to mention the lock.
 * - `scope`: one task, whose later requests always mention the lock.
 * - `scopes`: one or more tasks that share a re-entrant lock, and whose later requests always mention it.
 */
export type Belonging = 'owner' | 'task' | 'scope' | 'scopes'

/** The table of all locks, and the basic changes to a lock. The rules of each operation are in a separate file. */
export class Locks {
  readonly core: Core
  readonly waiters: Waiters
  readonly table: NamespaceTable<Lock>

  constructor(core: Core, waiters: Waiters) {
    this.core = core
    this.table = new NamespaceTable(core.namespaces, 'locks', rowBytes.lock)
    this.waiters = waiters
  }

  /**
   * Returns `found` if it is an existing lock. If `found` is a key that was not in the table, creates a lock with that
   * key.
   */
  open(found: Lock | string): Lock {
    if (typeof found !== 'string') return found
    const lock = new Lock(found, this)
    this.table.set(found, lock)
    this.core.rows.mark(lock)
    return lock
  }

  vanish(lock: Lock): void {
    this.table.delete(lock.key)
    this.core.rows.remove(lock)
  }

  /**
   * Grants the lock to `owner`, or counts one more grant if the owner already holds it. Returns the re-entrance count.
   */
  hold(lock: Lock, owner: Owner, exclusive: boolean, token: number, belonging: Belonging): number {
    const { core } = this
    core.rows.mark(lock)
    const hold = lock.firstHold === undefined ? undefined : lock.holdOf(owner)
    if (hold !== undefined) {
      if (belonging === 'owner' && hold.isScoped && !hold.isOfTask) {
        // The owner takes its re-entrant lock again, and this time the client does not know which of the owner's
        // concurrent tasks holds it. From now on, any waiting request of the owner may delay the lock's release, so
        // search for a deadlock again.
        hold.isScoped = false
        this.waiters.suspect(owner)
      }
      if (hold.exclusive && !exclusive) hold.sharedCount += 1
      else if (exclusive && !hold.exclusive) {
        hold.sharedCount = hold.count
        hold.upgradeToken = token
      }
      hold.token = token
      hold.count += 1
      if (!exclusive || hold.exclusive) return hold.count
      hold.exclusive = true
      this.#emitGranted(lock, owner, token)
      return hold.count
    }
    const first = new LockHold(owner, core.nextOrder(), lock, token, core.wallMs, exclusive)
    first.isOfTask = belonging === 'task' || belonging === 'scope'
    first.isScoped = belonging === 'scope' || belonging === 'scopes'
    this.add(first)
    this.#emitGranted(lock, owner, token)
    return 1
  }

  /** Grants the lock to one call, which is a holder of its own. Returns the count of that hold, which is always 1. */
  holdForCall(
    lock: Lock,
    owner: Owner,
    exclusive: boolean,
    token: number,
    call: CallKind,
    passes = 0,
  ): number {
    const { core } = this
    core.rows.mark(lock)
    const hold = new LockHold(owner, core.nextOrder(), lock, token, core.wallMs, exclusive)
    hold.call = call
    hold.passes = passes
    this.add(hold)
    this.#emitGranted(lock, owner, token)
    return 1
  }

  /** Links a new or restored hold to its lock and its owner. */
  add(hold: LockHold): void {
    hold.resource.addHold(hold)
    hold.owner.session.lockCount += 1
    if (hold.call !== undefined) this.waiters.calls.addHold(hold)
  }

  /** Makes a hold a user's lease, or moves the end of that lease. */
  setLease(hold: LockHold, deadlineMs: number, untilMs: number): void {
    const { timers } = this.core
    if (hold.lease !== undefined) timers.clear(hold.lease)
    hold.lease = new UserLease(hold, deadlineMs, untilMs)
    timers.set(hold.lease)
  }

  /** Returns the hold on a lock of the owner's call that got this token. */
  holdOfCall(lock: Lock, owner: Owner, token: number): LockHold | undefined {
    const hold = this.waiters.calls.holdOf(token, lock)
    return hold?.owner === owner ? (hold as LockHold) : undefined
  }

  #emitGranted(lock: Lock, owner: Owner, token: number): void {
    const { session } = owner
    this.core.emitToken('lock.granted', session.namespace, nameOf(lock.key), session.id, owner.name, token)
  }

  /** Turns an exclusive hold on a lock into a shared one. */
  share(hold: LockHold): void {
    const { core } = this
    const { resource: lock, owner, token } = hold
    const { session } = owner
    hold.exclusive = false
    hold.sharedCount = 0
    hold.upgradeToken = 0
    core.rows.mark(lock)
    core.emitToken('lock.downgraded', session.namespace, nameOf(lock.key), session.id, owner.name, token)
    this.waiters.touch(lock)
    // Schedule a deadlock search for the owner, because its lock has become shared and other owners can get it too. If
    // another thread of the owner waits for exclusive access, it must then also wait for these owners.
    if (lock.firstClaim !== undefined && hold.call === undefined) this.waiters.suspect(owner)
  }

  /**
   * Releases a hold on a lock completely, whatever its re-entrance count. If `delayMs` is above 0, the lock stays
   * blocked for that long.
   */
  drop(hold: LockHold, delayMs: number): void {
    const { core } = this
    const { resource: lock, owner } = hold
    const { session } = owner
    lock.removeHold(hold)
    session.lockCount -= 1
    if (hold.call !== undefined) this.waiters.calls.removeHold(hold)
    if (hold.lease !== undefined) core.timers.clear(hold.lease)
    core.emitToken('lock.released', session.namespace, nameOf(lock.key), session.id, owner.name, hold.token)
    if (delayMs > 0) this.#startLockDelay(lock, delayMs)
    if (lock.firstHold === undefined && lock.firstClaim === undefined && lock.delay === undefined) {
      this.vanish(lock)
      return
    }
    core.rows.mark(lock)
    this.waiters.touch(lock)
  }

  #startLockDelay(lock: Lock, delayMs: number): void {
    const { core } = this
    const deadlineMs = core.timeMs + delayMs
    if (lock.delay !== undefined) {
      if (lock.delay.deadlineMs >= deadlineMs) return
      core.timers.clear(lock.delay)
    }
    lock.delay = new LockDelay(lock, deadlineMs, core.nextOrder())
    core.timers.set(lock.delay)
  }

  /** Ends a lock-delay (the pause after a holder's session has expired), so that waiting requests can get the lock. */
  delayOver(delay: LockDelay): void {
    const { lock } = delay
    lock.delay = undefined
    this.core.rows.mark(lock)
    this.waiters.touch(lock)
    lock.vanishIfIdle()
  }
}
