import type { Holder, QueueEntry } from '../contract.ts'
import type { Core } from '../core.ts'
import type { Owner, Session } from '../graph.ts'
import { nameKey, nameOf } from '../names.ts'
import type { State } from '../state.ts'
import type { Claim, Waiter } from '../waiter.ts'
import { Lock, type LockHold } from './lock.ts'

// This file collects facts about locks that one owner holds and others want. It changes no state. The member uses the
// facts to decide whether a lock is stuck.

/** The maximum number of waiting requests that the description of one contended lock lists. */
const WAITERS_SHOWN_MAX = 5

/** The description of a lock's oldest hold, and of the requests that it blocks. All times are wall clock times. */
export interface LockContention {
  readonly namespace: string
  /**
   * The ordinal (`order`) of the lock's oldest hold. It serves as the id of the hold, because no other hold ever gets
   * the same value.
   */
  readonly hold: number
  /** The id of the session that holds the lock. */
  readonly session: number
  readonly owner: string
  readonly heldSinceMs: number
  /**
   * The time until which the holder has asked to keep the lock, through a lease or its session's lifetime. Only a
   * session without a connection can ask for that. For any other session, this is the time at which it took the lock.
   */
  readonly leasedUntilMs: number
  /**
   * The time at which the oldest request that this hold blocks began to wait. Undefined if the hold blocks no request.
   */
  readonly waitingSinceMs: number | undefined
  /**
   * Returns the lock's name, holder and waiting requests. It iterates over the queue, so call it only for the locks
   * that are shown, and before the next log entry is applied.
   */
  names(): LockNames
}

interface LockNames {
  readonly name: string
  readonly holder: Holder
  readonly holderCount: number
  readonly queued: number
  /** The first few requests in the lock's queue (at most `WAITERS_SHOWN_MAX`). */
  readonly waiters: readonly QueueEntry[]
}

/**
 * Yields the locks whose oldest hold blocks a waiting request. It iterates over sessions and their waiting requests, so
 * a lock without a queue costs nothing.
 */
export function* contendedLocks({ core, sessions }: State): Generator<LockContention> {
  for (const session of sessions.table.values()) {
    for (const { claims } of session.waiting.values()) {
      for (const claim of claims) {
        const { resource } = claim
        if (resource.firstClaim !== claim || !(resource instanceof Lock) || !resource.firstHold) continue
        const found = contentionOf(core, resource.firstHold)
        if (found.waitingSinceMs !== undefined) yield found
      }
    }
  }
}

/** Returns the description of a lock's oldest hold and its queue, or undefined if the lock has no holder. */
export function lockContention(
  { core, locks }: State,
  namespace: string,
  name: string,
): LockContention | undefined {
  const hold = locks.table.get(nameKey(namespace, name))?.firstHold
  return hold && contentionOf(core, hold)
}

/**
 * Calls the callback `lockMissed` for a lock request that is refused without waiting, if the oldest hold of the lock is
 * the reason.
 */
export function reportRefused(
  core: Core,
  lock: Lock,
  session: Session,
  owner: string,
  exclusive: boolean,
): void {
  const hold = lock.firstHold
  if (hold === undefined || !(exclusive || hold.exclusive)) return
  if (hold.owner.session !== session || hold.owner.name !== owner)
    report(core, hold, session, owner, undefined)
}

/**
 * Calls the callback `lockMissed` when a wait ends, once for each lock whose oldest hold still blocks the request. A
 * request that is granted has no such lock, and so is not reported.
 */
export function reportWaitEnded(core: Core, { claims, owner, sinceMs }: Waiter): void {
  for (const claim of claims) {
    const hold = (claim.resource as Lock).firstHold
    if (hold !== undefined && isBlockedByHold(claim, hold))
      report(core, hold, owner.session, owner.name, sinceMs)
  }
}

function report(
  core: Core,
  { order, resource }: LockHold,
  { client, namespace }: Session,
  owner: string,
  waitedSinceMs: number | undefined,
): void {
  const { wallMs } = core
  core.sink.lockMissed?.({
    namespace,
    name: nameOf(resource.key),
    hold: order,
    client,
    owner,
    waitedSinceMs,
    wallMs,
  })
}

function contentionOf(core: Core, hold: LockHold): LockContention {
  let first = hold.resource.firstClaim
  while (first !== undefined && !isBlockedByHold(first, hold)) first = first.next
  return {
    namespace: hold.owner.session.namespace,
    hold: hold.order,
    session: hold.owner.session.id,
    owner: hold.owner.name,
    heldSinceMs: hold.sinceMs,
    leasedUntilMs: leasedUntilMs(core, hold),
    waitingSinceMs: first?.waiter.sinceMs,
    names: () => namesOf(hold),
  }
}

function namesOf(hold: LockHold): LockNames {
  const { resource: lock, owner } = hold
  const waiters: QueueEntry[] = []
  let queued = 0
  for (let claim = lock.firstClaim; claim !== undefined; claim = claim.next) {
    const { id, owner: other, sinceMs, waitMs } = claim.waiter
    if (isMinimumTimeKeeper(other, owner)) continue
    queued += 1
    if (queued > WAITERS_SHOWN_MAX) continue
    const { id: session, client } = other.session
    waiters.push({ session, client, owner: other.name, mode: claim.mode, id, sinceMs, waitMs })
  }
  return { name: nameOf(lock.key), holder: hold.view(), holderCount: lock.holdCount, queued, waiters }
}

function isBlockedByHold(claim: Claim, hold: LockHold): boolean {
  return claim.isBlockedBy(hold) && !isMinimumTimeKeeper(claim.waiter.owner, hold.owner)
}

/**
 * Returns whether a waiting owner is only a placeholder of the command `lock run --at-least`. To keep a lock for a
 * minimum time, that command queues a second request for its own lock. The request has the same client and owner names,
 * in a session without a connection. No real work waits for it, so it does not count as contention.
 */
function isMinimumTimeKeeper({ name, session }: Owner, holder: Owner): boolean {
  return (
    session.detached &&
    !holder.session.detached &&
    name === holder.name &&
    session.client === holder.session.client
  )
}

function leasedUntilMs({ timeMs, wallMs }: Core, { lease, owner, sinceMs }: LockHold): number {
  if (lease !== undefined) return lease.untilMs
  const { detached, leases, livesUntilMs, openedMs, ttlMs } = owner.session
  if (!detached) return sinceMs
  const livesUntilWallMs = livesUntilMs === 0 ? 0 : wallMs - timeMs + livesUntilMs
  return Math.max(sinceMs + (leases.get(owner.name)?.leaseMs ?? 0), openedMs + ttlMs, livesUntilWallMs)
}
