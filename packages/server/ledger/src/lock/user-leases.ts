import { expect } from '@tranca/messages'
import type { RequestOf } from '@tranca/protocol'
import { checkNames } from '../capacity/room.ts'
import type { Session } from '../graph.ts'
import { LEASE_MS_MAX, REASON_LENGTH_MAX, TTL_MS_MIN } from '../limits.ts'
import { isName, NAME_EXPECTED, nameKey, nameOf } from '../names.ts'
import type { OperationResult, SessionCommand } from '../operation.ts'
import { type Found, invalid, READY, type Refusal, refuse } from '../result.ts'
import { closeKeeperIfEmpty, leaseKeeperOf, openLeaseKeeper } from '../session/keepers.ts'
import { refusalHolders } from '../shown.ts'
import type { State } from '../state.ts'
import { checkLineCount } from './lines.ts'
import type { Lock, LockHold } from './lock.ts'

// A user's lease is an exclusive hold with a timer. Its owner is the user, in a session that the ledger keeps for the
// application (`session/keepers.ts`). Each name is leased by itself, and no request for a lease waits.
//
// A save is a `lock.acquire` with `lease`. It adds a second hold to the lock, in the caller's session. That hold keeps out
// a second save and a take-over, and keeps the lock if the lease ends first.

type Asked = Omit<RequestOf<'lock.leaseRelease'>, 'op'>
type Terms = Asked & { readonly durationMs: number }

export const leaseAcquire: SessionCommand<'lock.leaseAcquire'> = {
  look: (state, session, request) => look(state, session, request, request.renewOnly ? 'renew' : 'acquire'),
  take: (state, session, request) => grant(state, session, request, ''),
}

export const leaseTakeOver: SessionCommand<'lock.leaseTakeOver'> = {
  look(state, session, request) {
    if (request.reason.length > REASON_LENGTH_MAX)
      return invalid('reason', request.reason, expect('length', { min: 0, max: REASON_LENGTH_MAX }))
    return look(state, session, request, 'takeOver')
  },
  take: (state, session, request) => grant(state, session, request, request.reason),
}

export const leaseRelease: SessionCommand<'lock.leaseRelease'> = {
  look: (state, _session, request) => check(state, request) ?? READY,

  take(state, session, request) {
    let wasHeld = true
    for (const name of new Set(request.names)) {
      const { own } = find(state, session, request, name)
      if (own === undefined) wasHeld = false
      else endUserLease(state, own)
    }
    return { ok: true, value: { wasHeld } }
  },
}

export function endUserLease({ locks, sessions }: State, hold: LockHold): void {
  locks.drop(hold, 0)
  closeKeeperIfEmpty(sessions, hold.owner.session)
}

/** Checks that a request may hold these locks under a user's lease, and returns the locks. */
export function lookAtSave(
  state: State,
  session: Session,
  wanted: readonly { readonly name: string }[],
  lease: NonNullable<RequestOf<'lock.acquire'>['lease']>,
): (Found & { readonly locks: readonly Lock[] }) | Refusal {
  const holds: LockHold[] = []
  for (const { name } of wanted) {
    const { lock, own } = find(state, session, lease, name)
    if (own === undefined) return notHolder(state, name, lock)
    holds.push(own)
  }
  // A name that the user has lost and got again has a larger token than the one that the saving page knows.
  const latest = holds.reduce((one, other) => (other.token > one.token ? other : one))
  if (latest.token !== lease.token) return notHolder(state, nameOf(latest.resource.key), latest.resource)
  const locks = holds.map(({ resource }) => resource)
  const busy = locks.find(isInUseUnderLease)
  if (busy !== undefined) return blocked(state, busy)
  return state.core.namespaces.check(session.namespace, 'locks') ?? { ok: true, locks }
}

/** Returns the lock of a name, its lease if the application has it, and the same lease as `own` if the user has it. */
function find({ locks, sessions }: State, { namespace }: Session, asked: Omit<Asked, 'names'>, name: string) {
  const lock = locks.table.get(nameKey(namespace, name))
  const first = lock?.firstHold
  const keeper = leaseKeeperOf(sessions, namespace, asked.application)
  const leased = first?.owner.session === keeper ? first : undefined
  return { lock, leased, own: leased?.owner.name === asked.user ? leased : undefined }
}

function look(
  state: State,
  session: Session,
  request: Terms,
  wish: 'acquire' | 'renew' | 'takeOver',
): Found | Refusal {
  const { durationMs } = request
  const bad = check(state, request)
  if (bad !== undefined) return bad
  if (!Number.isSafeInteger(durationMs) || durationMs < 1 || durationMs > LEASE_MS_MAX)
    return invalid('durationMs', durationMs, expect('range', { min: 1, max: LEASE_MS_MAX }))
  let newCount = 0
  for (const name of new Set(request.names)) {
    const { lock, leased, own } = find(state, session, request, name)
    if (own !== undefined) continue
    if (wish === 'renew') return notHolder(state, name, lock)
    // A lock exists only while it has a holder, a queue or a lock-delay.
    if (lock === undefined) newCount += 1
    else if (wish === 'acquire' || leased === undefined || isInUseUnderLease(lock))
      return blocked(state, lock)
  }
  if (newCount === 0) return READY
  return checkNames(state.core, state.locks.table, session.namespace, 'locks', newCount) ?? READY
}

function grant(
  state: State,
  session: Session,
  request: Terms,
  reason: string,
): OperationResult<'lock.leaseAcquire'> {
  const { core, history, locks, sessions } = state
  const { namespace } = session
  const { application, user } = request
  const keeper =
    leaseKeeperOf(sessions, namespace, application) ?? openLeaseKeeper(sessions, session, application)
  const durationMs = Math.max(TTL_MS_MIN, request.durationMs)
  const value = { token: 0, sinceMs: 0, untilMs: core.wallMs + durationMs }
  let newToken = 0
  for (const name of new Set(request.names)) {
    const { leased, own } = find(state, session, request, name)
    if (leased !== undefined && own === undefined) {
      const users = `${JSON.stringify(leased.owner.name)} -> ${JSON.stringify(user)}`
      history.record('lock.takenOver', session, { name, value: users, reason, namespace })
      locks.drop(leased, 0)
    }
    const key = nameKey(namespace, name)
    const lock = locks.open(locks.table.get(key) ?? key)
    if (own === undefined) {
      newToken ||= core.nextToken()
      locks.hold(lock, keeper.owner(user), true, newToken, 'owner')
    }
    const hold = lock.firstHold!
    locks.setLease(hold, core.timeMs + durationMs, value.untilMs)
    core.rows.mark(lock)
    value.token = Math.max(value.token, hold.token)
    value.sinceMs = Math.max(value.sinceMs, hold.sinceMs)
  }
  return { ok: true, value }
}

/** Returns whether a save holds a leased lock, or the lock-delay of a crashed save still blocks it. */
function isInUseUnderLease(lock: Lock): boolean {
  return lock.holdCount > 1 || lock.delay !== undefined
}

function blocked({ core }: State, lock: Lock): Refusal {
  const name = nameOf(lock.key)
  const detail = { name, ...refusalHolders(lock, core) }
  if (lock.delay === undefined) return refuse('held', { ...detail, queued: lock.claimCount })
  return refuse('lockDelay', { ...detail, remainingMs: lock.delay.deadlineMs - core.timeMs })
}

function notHolder({ core }: State, name: string, lock: Lock | undefined): Refusal {
  return refuse('notHolder', { name, ...refusalHolders(lock, core) })
}

function check({ core }: State, { names, application, user }: Asked): Refusal | undefined {
  if (!isName(application)) return invalid('application', application, NAME_EXPECTED)
  if (!isName(user)) return invalid('user', user, NAME_EXPECTED)
  for (const name of names) if (!isName(name)) return invalid('names', name, NAME_EXPECTED)
  return checkLineCount(core, 'names', names.length)
}
