import { expect } from '@tranca/messages'
import type { RequestOf } from '@tranca/protocol'
import { CHARACTER_BYTES, rowBytes } from '../capacity/namespace.ts'
import { checkNames } from '../capacity/room.ts'
import type { CallKind, Owner, Session } from '../graph.ts'
import { CALL_LOCKS_LEVEL } from '../levels.ts'
import { WAIT_MS_MAX } from '../limits.ts'
import { isName, isOwner, NAME_EXPECTED, nameKey, nameOf, OWNER_EXPECTED } from '../names.ts'
import type { OperationResult, SessionCommand } from '../operation.ts'
import { type Found, invalid, type Refusal, refuse } from '../result.ts'
import { refusalHolders } from '../shown.ts'
import type { ClaimsRow } from '../wait/claims.ts'
import { type Hinting, hintsAt } from '../wait/keeps.ts'
import { planCheck } from '../wait/older-libraries/checks.ts'
import { mayHoldUnlistedLock, OVERDUE_MS } from '../wait/older-libraries/overdue.ts'
import { Waiter, type WaiterFields } from '../waiter.ts'
import { reportRefused, reportWaitEnded } from './contention.ts'
import { checkLineCount, countsOfLines, type LockLine, type Merged, mergeLines } from './lines.ts'
import { type Lock, LockClaim } from './lock.ts'
import type { Belonging, Locks } from './locks.ts'
import { Passing } from './passing.ts'
import { lookAtSave } from './user-leases.ts'

// `lock.acquire` takes all requested locks or none. Each lock has a first come, first served queue.
//
// - A request with `call` is a holder of its own. It always gets a new token, and no lock of its owner helps it.
// - For any other request, a lock that the owner itself holds in a sufficient mode is granted again (re-entrance).
// - Any other lock is free if no holder, waiting request or lock-delay (the pause after a holder's session expires)
//   blocks it. To avoid a deadlock, a request may overtake waiting requests: see `passing.ts`.
// - A shared holder that asks for exclusive mode is upgraded if it is the only holder. It goes ahead of the queue,
//   which waits for it anyway. An upgrade never waits, because two upgrades would wait for each other.
// - If all requested locks are re-entered, the answer has the largest of their tokens. Otherwise all get one new token.
// - A request that must wait takes none of its locks. It joins the queue of every lock, including the free ones.
// - A request with `lease` holds its locks beside a user's lease, or is refused at once: see `user-leases.ts`.

const SINGLE_GRANT_COUNTS: readonly number[] = Object.freeze([1])

interface Looked extends Found, Merged {
  /** For each requested name, the existing lock, or its table key if no such lock exists yet. */
  readonly locks: readonly (Lock | string)[]
  /**
   * The largest fencing token of the requested locks, if the owner already holds all of them in a sufficient mode.
   * Otherwise 0.
   */
  readonly heldToken: number
  /**
   * The requesting owner, if the request gets ahead of waiting requests: it upgrades a shared lock, or overtakes a
   * queue. Otherwise undefined.
   */
  readonly overtaking: Owner | undefined
  readonly isBlocked: boolean
}

export const lockAcquire: SessionCommand<'lock.acquire', Looked> = {
  look(state, session, request) {
    const { locks } = state
    const { waitMs } = request
    const bad = check(locks, request)
    if (bad !== undefined) return bad
    const { wanted, places } = mergeLines(request.locks)

    if (request.lease !== undefined) {
      if (waitMs !== 0) return invalid('waitMs', waitMs, expect('range', { min: 0, max: 0 }))
      const leased = lookAtSave(state, session, wanted, request.lease)
      if (!leased.ok) return leased
      return { ...leased, wanted, places, heldToken: 0, overtaking: undefined, isBlocked: false }
    }

    const { table } = locks
    const { namespace } = session
    const asking = callOf(locks, request) === undefined ? session.owners.get(request.owner) : undefined
    const found: (Lock | string)[] = []
    let heldToken = 0
    let isReentrance = true
    let isUpgrade = false
    let blocked: Lock | undefined
    let blockedExclusive = false
    let passing: Passing | undefined
    for (const { name, mode } of wanted) {
      const key = nameKey(namespace, name)
      const lock = table.get(key)
      found.push(lock ?? key)
      if (lock === undefined) {
        isReentrance = false
        continue
      }
      const exclusive = mode === 'exclusive'
      const hold = asking === undefined ? undefined : lock.holdOf(asking)
      if (hold !== undefined) {
        if (hold.token > heldToken) heldToken = hold.token
        if (hold.exclusive || !exclusive) continue
        if (lock.holdCount > 1) {
          return refuse('upgrade', { name, ...refusalHolders(lock, locks.core) })
        }
        isUpgrade = true
        isReentrance = false
        if (lock.delay === undefined) continue
      } else {
        isReentrance = false
        if (lock.admits(exclusive)) {
          if (lock.firstClaim === undefined) continue
          passing ??= asking && new Passing(locks.core, asking, request.within)
          if (passing?.allows(lock)) continue
        }
      }
      if (blocked === undefined) {
        blocked = lock
        blockedExclusive = exclusive
      }
    }
    if (blocked !== undefined) {
      if (waitMs === 0 || isUpgrade) {
        reportRefused(locks.core, blocked, session, request.owner, blockedExclusive)
        const owner = session.owners.get(request.owner) ?? { session }
        return refuseBlocked(locks, asking, blocked, blockedExclusive, { owner, hints: request.hints })
      }
      const full = fullQueue(locks, found)
      if (full !== undefined) return full
    }
    // Check the limits on names and memory, unless the owner already holds every requested lock and so needs no more
    // memory.
    const full = isReentrance ? undefined : checkNames(locks.core, table, namespace, 'locks', wanted.length)
    if (full !== undefined) return full
    return {
      ok: true,
      wanted,
      places,
      locks: found,
      heldToken: isReentrance ? heldToken : 0,
      overtaking: isUpgrade || passing !== undefined ? asking : undefined,
      isBlocked: blocked !== undefined,
    }
  },

  take({ locks }, session, request, found, id) {
    if (found.isBlocked) return wait(locks, session, id, request, found)
    const { overtaking, heldToken } = found
    const result = grant(locks, session, request, found, heldToken || locks.core.nextToken())
    // Schedule a deadlock search if the owner got ahead of a queue, because it may now block waiting requests that it
    // did not block before.
    if (overtaking !== undefined) locks.waiters.suspect(overtaking)
    return result
  },
}

function grant(
  locks: Locks,
  session: Session,
  request: RequestOf<'lock.acquire'>,
  { locks: found, wanted, places }: Looked,
  token: number,
): OperationResult<'lock.acquire'> {
  const owner = session.owner(request.owner)
  const call = callOf(locks, request)
  const holdAt = (at: number): number => {
    const lock = locks.open(found[at]!)
    const exclusive = wanted[at]!.mode === 'exclusive'
    return call === undefined
      ? locks.hold(lock, owner, exclusive, token, belongingOf(request))
      : locks.holdForCall(lock, owner, exclusive, token, call)
  }
  if (request.locks.length === 1) {
    const count = holdAt(0)
    return { ok: true, value: { token, counts: count === 1 ? SINGLE_GRANT_COUNTS : [count] } }
  }
  const counts = wanted.map((_, at) => holdAt(at))
  return { ok: true, value: { token, counts: countsOfLines(counts, places) } }
}

/** Returns the kind of call that a request is, or undefined if its owner will be the holder. */
export function callOf(
  { core }: Locks,
  { call, ownerless, lease }: Pick<RequestOf<'lock.acquire'>, 'call' | 'ownerless' | 'lease'>,
): CallKind | undefined {
  if (lease !== undefined) return 'block'
  return call ?? (ownerless === true && core.level >= CALL_LOCKS_LEVEL ? 'block' : undefined)
}

function belongingOf({ ofTask, scoped }: RequestOf<'lock.acquire'>): Belonging {
  if (ofTask !== true) return scoped === true ? 'scopes' : 'owner'
  return scoped === true ? 'scope' : 'task'
}

/**
 * Returns the refusal for a lock request that cannot be granted. It names the first blocked lock, and says whether a
 * lock-delay or other owners block it.
 */
function refuseBlocked(
  locks: Locks,
  asking: Owner | undefined,
  lock: Lock,
  exclusive: boolean,
  hinting: Hinting,
): Refusal {
  const name = nameOf(lock.key)
  const first = lock.firstHold
  const isHeld =
    first !== undefined &&
    (first.owner !== asking || first.call !== undefined) &&
    (exclusive || first.exclusive)
  if (!isHeld && lock.delay !== undefined) {
    return refuse('lockDelay', { name, remainingMs: lock.delay.deadlineMs - locks.core.timeMs })
  }
  return refuse('held', heldDetail(locks, lock, hinting))
}

function heldDetail(locks: Locks, lock: Lock, hinting: Hinting) {
  const isHinted = hinting.hints !== undefined && lock.someHold((hold) => hintsAt(hold, hinting))
  return {
    name: nameOf(lock.key),
    ...refusalHolders(lock, locks.core),
    queued: lock.claimCount,
    ...(isHinted && { hinted: true }),
  }
}

function fullQueue(locks: Locks, found: readonly (Lock | string)[]): Refusal | undefined {
  const { queueLengthMax } = locks.core.limits
  for (const lock of found) {
    if (typeof lock !== 'string' && lock.claimCount >= queueLengthMax) {
      return refuse('queueFull', { name: nameOf(lock.key), max: queueLengthMax })
    }
  }
  return undefined
}

function wait(
  locks: Locks,
  session: Session,
  id: number,
  request: RequestOf<'lock.acquire'>,
  { wanted, places }: Merged,
): undefined {
  const { core } = locks
  const { waitMs } = request
  const owner = session.owner(request.owner)
  const call = callOf(locks, request)
  const getsOverdue = call === undefined && waitMs < 0 && mayHoldUnlistedLock(owner, request.within)
  const timerMs = getsOverdue ? OVERDUE_MS : waitMs
  const fields = {
    order: core.nextOrder(),
    id,
    waitMs,
    priority: request.priority,
    deadlineMs: timerMs < 0 ? Number.POSITIVE_INFINITY : core.timeMs + timerMs,
    sinceMs: core.wallMs,
    call,
    proofs: request.proofs,
    hints: request.hints,
    within: request.within,
    inside: request.inside,
    unsure: request.unsure,
  }
  const waiter = new LockWaiter(locks, owner, fields, { belonging: belongingOf(request), places })
  waiter.addClaims(wanted)
  planCheck(waiter, core.timeMs)
  core.emit('lock.queued', session.namespace, wanted[0]!.name, session.id, request.owner)
  locks.waiters.start(waiter)
}

/** A `lock.acquire` request that waits for its locks. */
export class LockWaiter extends Waiter {
  declare readonly claims: LockClaim[]
  readonly #locks: Locks
  readonly #belonging: Belonging
  readonly #places: Merged['places']

  constructor(
    locks: Locks,
    owner: Owner,
    fields: WaiterFields,
    { belonging, places }: Pick<Merged, 'places'> & { readonly belonging: Belonging },
  ) {
    super(owner, fields)
    this.#locks = locks
    this.#belonging = belonging
    this.#places = places
  }

  override get isForLocks(): boolean {
    return true
  }

  override get bytes(): number {
    let bytes = super.bytes + rowBytes.line * (this.#places?.length ?? 0)
    bytes += rowBytes.namedToken * (this.proofs.length + (this.hints?.length ?? 0))
    for (const name of this.inside ?? []) bytes += rowBytes.heldName + CHARACTER_BYTES * name.length
    return bytes
  }

  addClaims(wanted: readonly LockLine[]): void {
    const { namespace } = this.owner.session
    for (const { name, mode } of wanted) {
      const key = nameKey(namespace, name)
      const lock = this.#locks.open(this.#locks.table.get(key) ?? key)
      this.claims.push(new LockClaim(this, lock, mode === 'exclusive'))
    }
  }

  take(): OperationResult<'lock.acquire'> {
    const { owner, call } = this
    let token = 0
    let isReentrance = true
    for (const { reentered: hold, exclusive } of this.claims) {
      if (hold === undefined || (exclusive && !hold.exclusive)) isReentrance = false
      else if (hold.token > token) token = hold.token
    }
    if (!isReentrance) token = this.#locks.core.nextToken()
    const counts: number[] = []
    for (const { resource, exclusive } of this.claims) {
      counts.push(
        call === undefined
          ? this.#locks.hold(resource, owner, exclusive, token, this.#belonging)
          : this.#locks.holdForCall(resource, owner, exclusive, token, call, this.passes),
      )
    }
    return { ok: true, value: { token, counts: countsOfLines(counts, this.#places) } }
  }

  timeout(): Refusal {
    const blocked = this.claims.find((claim) => !claim.isFree()) ?? this.claims[0]!
    const detail = heldDetail(this.#locks, blocked.resource, this)
    return refuse('timeout', { ...detail, queued: detail.queued - 1 })
  }

  override leave(): void {
    reportWaitEnded(this.#locks.core, this)
  }

  override rowValue() {
    return {
      ...super.rowValue(),
      ...((this.#belonging === 'task' || this.#belonging === 'scope') && { ofTask: true }),
      ...((this.#belonging === 'scope' || this.#belonging === 'scopes') && { scoped: true }),
      ...(this.#places && { places: this.#places }),
    }
  }

  rowClaims(): ClaimsRow {
    return { locks: this.claims.map((claim) => [nameOf(claim.resource.key), claim.exclusive]) }
  }
}

function check(
  locks: Locks,
  { owner, locks: wanted, waitMs, priority }: RequestOf<'lock.acquire'>,
): Refusal | undefined {
  const count = wanted.length
  const badCount = checkLineCount(locks.core, 'locks', count)
  if (badCount !== undefined) return badCount
  if (!isOwner(owner)) return invalid('owner', owner, OWNER_EXPECTED)
  if (!Number.isSafeInteger(waitMs) || waitMs < -1 || waitMs > WAIT_MS_MAX) {
    return invalid('waitMs', waitMs, expect('range', { min: -1, max: WAIT_MS_MAX }))
  }
  if (!Number.isSafeInteger(priority)) return invalid('priority', priority, expect('wholeNumber'))
  for (let at = 0; at < count; at += 1) {
    const { name, mode } = wanted[at]!
    if (!isName(name)) return invalid('locks.name', name, NAME_EXPECTED)
    if (mode !== 'exclusive' && mode !== 'shared')
      return invalid('locks.mode', mode, expect('either', { one: 'exclusive', other: 'shared' }))
  }
  return undefined
}
