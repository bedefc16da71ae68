import { expect } from '@tranca/messages'
import type { RequestOf, ResultOf } from '@tranca/protocol'
import type { Owner, Session } from '../graph.ts'
import {
  IDLE_MS_MAX,
  LINGER_MS_MAX,
  NAME_LENGTH_MAX,
  PRIORITY_MAX,
  UNITS_MAX,
  WAIT_MS_MAX,
} from '../limits.ts'
import { isOwner, OWNER_EXPECTED } from '../names.ts'
import type { OperationResult, SessionCommand } from '../operation.ts'
import { invalid, type Refusal, refuse } from '../result.ts'
import type { ClaimsRow, LicenseClaim } from '../wait/claims.ts'
import { type Lack, Waiter, type WaiterFields } from '../waiter.ts'
import { LicenseRequest } from './asked.ts'
import { resolveRequest } from './consumer.ts'
import { deny, explain, isWaitable } from './explain.ts'
import type { Grant } from './grant.ts'
import type { GrantTerms } from './grants.ts'
import { isOutOfReach, isTooSmall, lackOf } from './lack.ts'
import type { Licenses } from './licenses.ts'
import { PoolQueueEntry } from './place.ts'
import type { LicenseWaiter, Pool } from './pool.ts'
import { requestFieldsOf, subjectIn } from './rules.ts'
import { noteShortage } from './site-demand.ts'
import { noteServed, noteUnmet, noteWaitEnded } from './unmet-demand.ts'

// `license.checkout` requests license units. It does one look-up for each requested product that the customer has. A
// refusal is explained in full detail; a successful response has few fields, so that it is fast.

type Checkout = RequestOf<'license.checkout'>

/**
 * The handler of `license.checkout`. Its method `look` decides the request without changing state: it refuses the
 * request, chooses a pool, or leaves the pool undefined if the request must wait. `take` then grants the units or
 * queues the request.
 */
export const licenseCheckout: SessionCommand<'license.checkout', LicenseRequest> = {
  look: ({ licenses }, session, request) => lookAtCheckout(licenses, session, request, session.isKeeper),

  take({ licenses }, session, request, asked, id) {
    if (asked.chosen === undefined) return wait(licenses, session, id, asked, request)
    return granted(give(licenses, asked, asked.chosen, request))
  },
}

/**
 * Decides whether a license check-out would be accepted, without granting anything.
 *
 * @param isTimed true if the grant will be a timed grant (a seat), which belongs to a user's name and not to `session`
 */
export function lookAtCheckout(
  licenses: Licenses,
  session: Session,
  request: Checkout,
  isTimed: boolean,
): LicenseRequest | Refusal {
  const malformed = checkCheckout(request)
  if (malformed !== undefined) return malformed
  const asked = resolveRequest(licenses, session, request, isTimed)
  if (!asked.ok) return noteRefusal(licenses, session, request, asked)
  const full = licenses.core.namespaces.check(session.namespace, 'licenses')
  if (full !== undefined) return noteRefusal(licenses, session, request, full)
  if (licenses.canGive(asked, undefined)) return asked
  const isUsable = licenses.validity.refusal() === undefined
  const { product, waitMs, mode } = request
  const products = licenses.catalog.productsOf(asked.feature, product)!
  if (waitMs === 0 || mode === 'query' || !isUsable) return refusal(licenses, asked, products, request)
  const { detail } = explain(licenses, asked, products)
  if (!isWaitable(detail.cause) || isOutOfReach(licenses, asked))
    return refusal(licenses, asked, products, request)
  const { queueLengthMax } = licenses.core.limits
  for (const { queue, product } of asked.pools) {
    if (queue.size >= queueLengthMax)
      return noteRefusal(licenses, session, request, refuse('queueFull', { product, max: queueLengthMax }))
  }
  return asked
}

/**
 * Builds the refusal of a check-out. A check-out in mode `query` only asks whether a unit is available, so its refusal
 * is not recorded in the log of denials.
 */
function refusal(
  licenses: Licenses,
  asked: LicenseRequest,
  products: readonly number[],
  { mode }: Checkout,
): Refusal {
  if (mode === 'use') return deny(licenses, asked, products)
  const { detail } = explain(licenses, asked, products)
  return refuse(detail.cause, detail)
}

/**
 * Records the user of a refused license check-out in the history, and returns the refusal. Do not call this for a
 * refusal from `deny`, because that function records its users itself.
 */
export function noteRefusal(
  licenses: Licenses,
  session: Session,
  request: Checkout,
  refused: Refusal,
): Refusal {
  const user = licenses.subjectOf(request).user || request.owner || session.client
  if (request.mode === 'use') licenses.denials.onRefusal(session, refused.cause, user)
  return refused
}

function give(licenses: Licenses, asked: LicenseRequest, pool: Pool, request: Checkout): Grant {
  const { mode, lingerMs = 0, idleMs = 0 } = request
  const owner = asked.session.owner(asked.owner)
  const terms = { lingerMs, idleMs }
  return mode === 'query'
    ? licenses.grants.note(asked, owner, pool, terms)
    : giveTo(licenses, asked, owner, terms)
}

/**
 * Creates the license grant for a check-out that has passed all checks, and gives it to `owner`. The license units come
 * from the pool `asked.chosen`.
 */
export function giveTo(
  licenses: Licenses,
  asked: LicenseRequest,
  owner: Owner,
  terms: GrantTerms = { lingerMs: 0, idleMs: 0 },
): Grant {
  const pool = asked.chosen!
  noteServed(licenses, asked)
  return licenses.grants.give(asked, owner, pool, asked.verdict, terms)
}

function granted(grant: Grant): OperationResult<'license.checkout'> {
  return { ok: true, value: grantedFields(grant) }
}

export function grantedFields({ order, pool, seat, status, token }: Grant): ResultOf<'license.checkout'> {
  const isCounted = seat !== undefined && pool.isCounted
  return {
    grant: order,
    product: pool.product,
    status,
    units: isCounted ? seat.units : 0,
    unit: seat === undefined ? 0 : seat.unit,
    token,
  }
}

function wait(
  licenses: Licenses,
  session: Session,
  id: number,
  asked: LicenseRequest,
  request: Checkout,
): undefined {
  const { core } = licenses
  const { waitMs, priority, owner } = request
  // Store `isRequest` and `hostAddress` as the request was resolved with them, and not as the client sent them.
  const { isRequest: _, hostAddress: __, ...rest } = request
  const operation = { ...rest, ...requestFieldsOf(asked.subject) }
  const waiter = new CheckoutWaiter(licenses, session.owner(owner), asked, operation, {
    order: core.nextOrder(),
    id,
    waitMs,
    priority,
    deadlineMs: waitMs < 0 ? Number.POSITIVE_INFINITY : core.timeMs + waitMs,
    sinceMs: core.wallMs,
  })
  const { label } = asked.pools[0]!
  core.emitValue('license.queued', session.namespace, label, session.id, owner, request.feature)
  noteShortage(licenses, asked.pools[0], 'exhausted')
  noteUnmet(licenses, asked, waiter)
  licenses.waiters.start(waiter)
}

/**
 * A `license.checkout` request that waits for units. It is in the queue of every product that can serve it, and accepts
 * units from any of them.
 */
export class CheckoutWaiter extends Waiter implements LicenseWaiter {
  readonly #licenses: Licenses
  readonly operation: Checkout
  asked: LicenseRequest
  readonly #places: PoolQueueEntry[] = []

  constructor(
    licenses: Licenses,
    owner: Owner,
    asked: LicenseRequest,
    operation: Checkout,
    fields: WaiterFields,
  ) {
    super(owner, fields)
    this.#licenses = licenses
    this.asked = asked
    this.operation = operation
  }

  static restore(
    licenses: Licenses,
    owner: Owner,
    license: LicenseClaim,
    fields: WaiterFields,
  ): CheckoutWaiter {
    const { waitMs, priority } = fields
    const operation: Checkout = {
      op: 'license.checkout',
      owner: owner.name,
      waitMs,
      priority,
      ...license,
    }
    const asked = resolveRequest(licenses, owner.session, operation)
    const known = asked.ok ? asked : requestWithoutPools(owner, operation)
    return new CheckoutWaiter(licenses, owner, known, operation, fields)
  }

  override join(): void {
    for (const pool of this.asked.pools) {
      const place = new PoolQueueEntry(this, pool)
      this.#places.push(place)
      pool.queue.add(place)
    }
    this.#licenses.sharers.add(this)
  }

  override leave(): void {
    for (const place of this.#places) {
      place.pool.queue.remove(place)
      this.#licenses.waiters.touchLine(place.pool)
    }
    this.#places.length = 0
    this.#licenses.sharers.remove(this)
    noteWaitEnded(this.#licenses, this)
  }

  /**
   * Resolves the pools of the waiting request again, because a new license key may have changed them. Returns a refusal
   * if the key no longer has the requested feature or module.
   */
  lookAgain(): Refusal | undefined {
    const asked = resolveRequest(this.#licenses, this.owner.session, this.operation)
    this.asked = asked.ok ? asked : requestWithoutPools(this.owner, this.operation)
    return asked.ok ? undefined : asked
  }

  isTooLargeFor(pool: Pool): boolean {
    return isTooSmall(this.#licenses, pool, this.asked)
  }

  override isFree(): boolean {
    return this.#licenses.canGive(this.asked, this)
  }

  /**
   * Grants the units to the waiting request. Call it directly after `isFree`: it uses the pool that `isFree` chose, and
   * that choice stays valid although the request has left the queues.
   */
  take(): OperationResult<'license.checkout'> {
    return granted(give(this.#licenses, this.asked, this.asked.chosen!, this.operation))
  }

  timeout(): Refusal {
    return this.#deny('timeout')
  }

  #deny(as: 'timeout' | 'deadlock'): Refusal {
    const products = this.#licenses.catalog.productsOf(this.asked.feature, this.operation.product) ?? []
    return deny(this.#licenses, this.asked, products, { as, self: this })
  }

  override get hasChoice(): boolean {
    return true
  }

  override lackBecauseOf(isStuck: (owner: Owner) => boolean): readonly Lack[] {
    return lackOf(this.asked, this.owner, isStuck)
  }

  override deadlock(cycle: unknown): Refusal {
    const { cause, detail } = this.#deny('deadlock')
    return refuse(cause, { ...detail, cycle })
  }

  rowClaims(): ClaimsRow {
    const { feature, product, user, group, company, host, units, mode } = this.operation
    const { lingerMs, idleMs, module, about } = this.operation
    const license = { feature, product, user, group, company, host, units, mode }
    return {
      license: {
        ...license,
        ...(lingerMs === undefined ? {} : { lingerMs }),
        ...(idleMs === undefined ? {} : { idleMs }),
        ...(module === undefined ? {} : { module }),
        ...(about === undefined ? {} : { about }),
        ...requestFieldsOf(this.operation),
      },
    }
  }
}

/**
 * Builds a request without any pool, for a waiting check-out whose feature or module is not in the current license key.
 * No pool can grant such a request.
 */
function requestWithoutPools({ session, name }: Owner, operation: Checkout): LicenseRequest {
  const { units, priority, feature } = operation
  return new LicenseRequest(session, name, [], { subject: subjectIn(operation), units, priority, feature })
}

export function checkCheckout(operation: Checkout): Refusal | undefined {
  const { owner, feature, product, units, mode, waitMs, priority, lingerMs, idleMs, module } = operation
  if (!isOwner(owner)) return invalid('owner', owner, OWNER_EXPECTED)
  if (!isText(feature)) return invalid('feature', typeof feature, TEXT_EXPECTED)
  if (!Number.isSafeInteger(product) || product < 0)
    return invalid('product', product, expect('productOrZero'))
  if (Number(feature !== '') + Number(product !== 0) + Number(module !== undefined) !== 1)
    return invalid('product', product, expect('oneWanted'))
  if (!isText(operation.user)) return invalid('user', typeof operation.user, TEXT_EXPECTED)
  if (!isText(operation.group)) return invalid('group', typeof operation.group, TEXT_EXPECTED)
  if (!isText(operation.company)) return invalid('company', typeof operation.company, TEXT_EXPECTED)
  if (!isText(operation.host)) return invalid('host', typeof operation.host, TEXT_EXPECTED)
  if (mode !== 'use' && mode !== 'query')
    return invalid('mode', mode, expect('either', { one: 'use', other: 'query' }))
  if (!isWhole(units, 1, UNITS_MAX))
    return invalid('units', units, expect('range', { min: 1, max: UNITS_MAX }))
  if (!isWhole(waitMs, -1, WAIT_MS_MAX))
    return invalid('waitMs', waitMs, expect('range', { min: -1, max: WAIT_MS_MAX }))
  if (!isWhole(priority, -PRIORITY_MAX, PRIORITY_MAX)) {
    return invalid('priority', priority, expect('range', { min: -PRIORITY_MAX, max: PRIORITY_MAX }))
  }
  if (lingerMs !== undefined && !isWhole(lingerMs, 0, LINGER_MS_MAX)) {
    return invalid('lingerMs', lingerMs, expect('range', { min: 0, max: LINGER_MS_MAX }))
  }
  if (idleMs !== undefined && !isWhole(idleMs, 0, IDLE_MS_MAX))
    return invalid('idleMs', idleMs, expect('range', { min: 0, max: IDLE_MS_MAX }))
  return undefined
}

export const TEXT_EXPECTED = expect('plainText', { min: 0, max: NAME_LENGTH_MAX })

/**
 * Returns true if the value is a string within the length limit for names, and has no NUL. NUL is forbidden because it
 * separates the fields in the key that identifies a consumer.
 */
export function isText(text: unknown): text is string {
  return typeof text === 'string' && text.length <= NAME_LENGTH_MAX && !text.includes('\0')
}

export function isWhole(value: unknown, min: number, max: number): value is number {
  return Number.isSafeInteger(value) && (value as number) >= min && (value as number) <= max
}
