import { expect } from '@tranca/messages'
import type { RequestOf } from '@tranca/protocol'
import { checkNames } from '../capacity/room.ts'
import type { Owner, Session } from '../graph.ts'
import { PERMITS_MAX, WAIT_MS_MAX } from '../limits.ts'
import { isName, isOwner, NAME_EXPECTED, nameKey, nameOf, OWNER_EXPECTED } from '../names.ts'
import type { OperationResult, SessionCommand } from '../operation.ts'
import { type Found, invalid, type Refusal, refuse } from '../result.ts'
import { refusalHolders } from '../shown.ts'
import type { ClaimsRow } from '../wait/claims.ts'
import { Waiter, type WaiterFields } from '../waiter.ts'
import { PermitClaim, type PermitHold, type Semaphore } from './semaphore.ts'
import type { Semaphores } from './semaphores.ts'

// `semaphore.acquire` grants permits strictly first come, first served. No request overtakes a large request that
// waits, not even that of a holder that asks for more. The permits of one owner add up, and each grant has a new token.

interface Looked extends Found {
  readonly key: string
  /** The existing semaphore, or undefined if the request will create it. */
  readonly semaphore: Semaphore | undefined
  readonly total: number
  readonly isFree: boolean
}

export const semaphoreAcquire: SessionCommand<'semaphore.acquire', Looked> = {
  look({ semaphores }, session, request) {
    const bad = check(request)
    if (bad !== undefined) return bad
    const { core, table } = semaphores
    const { name, permits, waitMs } = request
    const key = nameKey(session.namespace, name)
    const semaphore = table.get(key)
    const total = semaphore?.total ?? request.total
    if (total === undefined) return refuse('unknownSemaphore', { name })
    if (permits > total) return refuse('permitsExceedTotal', { name, permits, total })
    const full = checkNames(core, table, session.namespace, 'semaphores', semaphore === undefined ? 1 : 0)
    if (full !== undefined) return full
    if (semaphore === undefined) return { ok: true, key, semaphore, total, isFree: true }
    const isFree = semaphore.firstClaim === undefined && semaphore.used + permits <= total
    if (!isFree) {
      if (waitMs === 0) return refuse('noPermits', usage(semaphores, semaphore))
      const { queueLengthMax } = core.limits
      if (semaphore.claimCount >= queueLengthMax) return refuse('queueFull', { name, max: queueLengthMax })
    }
    return { ok: true, key, semaphore, total, isFree }
  },

  take({ semaphores }, session, request, { key, semaphore, total, isFree }, id) {
    if (!isFree) return wait(semaphores, session, id, request)
    const owner = session.owner(request.owner)
    return granted(semaphores.hold(semaphore ?? semaphores.create(key, total), owner, request.permits))
  },
}

function wait(
  semaphores: Semaphores,
  session: Session,
  id: number,
  { owner, name, permits, waitMs }: RequestOf<'semaphore.acquire'>,
): undefined {
  const { core } = semaphores
  const waiter = new PermitWaiter(semaphores, session.owner(owner), {
    order: core.nextOrder(),
    id,
    waitMs,
    priority: 0,
    deadlineMs: waitMs < 0 ? Number.POSITIVE_INFINITY : core.timeMs + waitMs,
    sinceMs: core.wallMs,
  })
  waiter.addClaims([[name, permits]])
  semaphores.waiters.start(waiter)
}

function granted(hold: PermitHold): OperationResult<'semaphore.acquire'> {
  return { ok: true, value: { token: hold.token, held: hold.permits } }
}

function usage(semaphores: Semaphores, semaphore: Semaphore) {
  return {
    name: nameOf(semaphore.key),
    total: semaphore.total,
    used: semaphore.used,
    ...refusalHolders(semaphore, semaphores.core),
    queued: semaphore.claimCount,
  }
}

/** A `semaphore.acquire` request that waits for its permits. */
export class PermitWaiter extends Waiter {
  declare readonly claims: PermitClaim[]
  readonly #semaphores: Semaphores

  constructor(semaphores: Semaphores, owner: Owner, fields: WaiterFields) {
    super(owner, fields)
    this.#semaphores = semaphores
  }

  addClaims(wanted: readonly (readonly [name: string, permits: number])[]): void {
    const { namespace } = this.owner.session
    for (const [name, permits] of wanted) {
      const semaphore = this.#semaphores.table.get(nameKey(namespace, name))!
      this.claims.push(new PermitClaim(this, semaphore, permits))
    }
  }

  take(): OperationResult<'semaphore.acquire'> {
    const { resource, permits } = this.claims[0]!
    return granted(this.#semaphores.hold(resource, this.owner, permits))
  }

  timeout(): Refusal {
    const detail = usage(this.#semaphores, this.claims[0]!.resource)
    return refuse('timeout', { ...detail, queued: detail.queued - 1 })
  }

  rowClaims(): ClaimsRow {
    return { semaphores: this.claims.map((claim) => [nameOf(claim.resource.key), claim.permits]) }
  }
}

function check({ owner, name, permits, total, waitMs }: RequestOf<'semaphore.acquire'>): Refusal | undefined {
  if (!isOwner(owner)) return invalid('owner', owner, OWNER_EXPECTED)
  if (!isName(name)) return invalid('name', name, NAME_EXPECTED)
  if (!isPermits(permits)) return invalid('permits', permits, expect('range', { min: 1, max: PERMITS_MAX }))
  if (total !== undefined && !isPermits(total))
    return invalid('total', total, expect('range', { min: 1, max: PERMITS_MAX }))
  if (!Number.isSafeInteger(waitMs) || waitMs < -1 || waitMs > WAIT_MS_MAX) {
    return invalid('waitMs', waitMs, expect('range', { min: -1, max: WAIT_MS_MAX }))
  }
  return undefined
}

export function isPermits(count: number): boolean {
  return Number.isSafeInteger(count) && count >= 1 && count <= PERMITS_MAX
}
