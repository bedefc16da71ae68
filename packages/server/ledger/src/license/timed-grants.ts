import { expect } from '@tranca/messages'
import type { RequestOf } from '@tranca/protocol'
import type { Session } from '../graph.ts'
import { NAME_LENGTH_MAX, SEAT_MS_MAX, SEAT_MS_MIN } from '../limits.ts'
import type { SessionCommand } from '../operation.ts'
import { type Found, invalid, type Refusal } from '../result.ts'
import { closeKeeperIfEmpty, keepersFor, openSeatKeeper } from '../session/keepers.ts'
import { endLease } from '../session/leases.ts'
import type { State } from '../state.ts'
import type { LicenseRequest } from './asked.ts'
import { checkCheckout, giveTo, grantedFields, isWhole, lookAtCheckout } from './checkout.ts'
import { deny } from './explain.ts'
import type { Grant } from './grant.ts'
import { type Lapse, lapseOf } from './lapses.ts'
import { ownSeat } from './own-seat.ts'
import type { Seat } from './seat.ts'
import { endOf, setEnd } from './timed-grant-ends.ts'

// `seat.acquire` and `seat.release` take and end a seat: a license that a user keeps for a fixed time, whether or not a
// program runs. The ledger calls it a timed grant, and stores it as an ordinary license grant in a session that the
// ledger opens itself. The grant's owner is named after the user, and is released by a timer (`OwnerLease`).

type SeatFields = Omit<RequestOf<'seat.release'>, 'op'>

/**
 * The result of looking up the seat (a timed license grant) that a request names: the owner name under which the seat
 * is or would be stored, with its session and its grant if they exist.
 */
interface Located extends Found {
  readonly owner: string
  /**
   * The ledger's internal session that holds this user's seat (a license for a fixed time). Undefined if the user has
   * no seat, or its time is over.
   */
  readonly keeper: Session | undefined
  /**
   * The user's current license grant. It may be undefined even before the fixed time for which the user took the
   * license is over, because an administrator or a rule may have ended the grant early.
   */
  readonly grant: Grant | undefined
}

interface Acquirable extends Located {
  /** The request for a license, which has passed all checks. Undefined if the user already holds the license. */
  readonly asked?: LicenseRequest
  readonly lapse: Lapse | undefined
}

export const seatAcquire: SessionCommand<'seat.acquire', Acquirable> = {
  look(state, session, request) {
    const { durationMs } = request
    if (!isWhole(durationMs, SEAT_MS_MIN, SEAT_MS_MAX))
      return invalid('durationMs', durationMs, expect('range', { min: SEAT_MS_MIN, max: SEAT_MS_MAX }))
    const found = locate(state, session, request)
    if (!found.ok) return found
    const { licenses, core } = state
    const { grant } = found
    if (grant !== undefined)
      return { ...found, lapse: notBefore(lapseOf(licenses, grant.pool, grant.seat, grant), endOf(grant)!) }
    // Evaluate the license check-out in the caller's session, and not in the internal session that will hold the seat.
    // The record of a refusal then names the program that asked.
    const asked = lookAtCheckout(licenses, session, checkoutOfSeat(request, found.owner), true)
    if (!asked.ok) return asked
    // A new seat that shares its user's unit is granted even above the total. It must not outlast the limit of that unit's
    // other seats, or a user could keep the unit for ever by taking two seats in turn.
    const pool = asked.chosen!
    const shared = ownSeat(pool, asked)
    let lapse = lapseOf(licenses, pool, shared)
    if (lapse !== undefined) lapse = notBefore(lapse, latestEndOf(shared))
    if (lapse === undefined || lapse.untilMs > core.timeMs) return { ...found, asked, lapse }
    return deny(licenses, asked, [pool.product], { as: lapse.cause })
  },

  take({ core, licenses, sessions }, session, { durationMs }, found) {
    const { lapse } = found
    const keeper = found.keeper ?? keepersFor(sessions, session)[0] ?? openSeatKeeper(sessions, session)
    const grant = found.grant ?? giveTo(licenses, found.asked!, keeper.owner(found.owner))
    if (found.grant !== undefined) licenses.grants.renew(grant)
    const endMs = Math.min(core.timeMs + durationMs, lapse?.untilMs ?? Number.POSITIVE_INFINITY)
    setEnd(licenses, grant, endMs - core.timeMs, endMs)
    const limit = lapse && { limitedBy: lapse.cause, latestEndMs: core.wallMs + lapse.untilMs - core.timeMs }
    return { ok: true, value: { ...grantedFields(grant), isNew: found.grant === undefined, ...limit } }
  },
}

/** Moves the limit of a lapse to `grantedMs`, an end that was granted earlier, if that is later. */
function notBefore(lapse: Lapse | undefined, grantedMs: number): Lapse | undefined {
  return lapse && { cause: lapse.cause, untilMs: Math.max(lapse.untilMs, grantedMs) }
}

/** Returns the cluster time at which the last timed grant on these counted units ends, or 0 if they have none. */
function latestEndOf(units: Seat | undefined): number {
  let latestMs = 0
  for (let grant = units?.firstGrant; grant !== undefined; grant = grant.nextOfSeat)
    latestMs = Math.max(latestMs, endOf(grant) ?? 0)
  return latestMs
}

export const seatRelease: SessionCommand<'seat.release', Located> = {
  look: locate,

  take({ core, licenses, sessions }, _session, _request, { owner, keeper, grant }) {
    if (grant !== undefined) licenses.grants.end(grant, 'checkin')
    if (keeper !== undefined) {
      endLease(core, keeper, keeper.leases.get(owner)!)
      closeKeeperIfEmpty(sessions, keeper)
    }
    return { ok: true, value: { wasHeld: grant !== undefined } }
  },
}

/** Converts a request for a seat to the equivalent license check-out, which asks for one unit and does not wait. */
export function checkoutOfSeat(
  { feature, product, module, user, group, company, host, about }: SeatFields & Pick<Checkout, 'about'>,
  owner = 'seat',
): Checkout {
  return {
    op: 'license.checkout',
    ...{ owner, feature, product, user, group, company, host },
    ...{ units: 1, mode: 'use', waitMs: 0, priority: 0 },
    ...(module !== undefined && { module }),
    ...(about !== undefined && { about }),
  }
}

type Checkout = RequestOf<'license.checkout'>

function locate({ licenses, sessions }: State, session: Session, request: SeatFields): Located | Refusal {
  const bad = checkCheckout(checkoutOfSeat(request))
  if (bad !== undefined) return bad
  const { user, group, company, host } = licenses.subjectOf(request)
  const owner = ownerNameOf([wantedOf(request), user, group, company, host])
  if (user === '' || owner.length > NAME_LENGTH_MAX) {
    const max = Math.max(1, NAME_LENGTH_MAX - owner.length + user.length)
    return invalid('user', request.user, expect('plainText', { min: 1, max }))
  }
  const keeper = keepersFor(sessions, session).find(({ leases }) => leases.has(owner))
  return { ok: true, owner, keeper, grant: keeper?.owners.get(owner)?.oldestGrant as Grant | undefined }
}

function wantedOf({ feature, product, module }: SeatFields): string {
  if (module !== undefined) return `module ${module}`
  return feature === '' ? String(product) : `feature ${feature}`
}

/**
 * Joins the fields that identify a timed grant into an owner name, such as `4000/ana/sales`. Slashes inside a field are
 * escaped, so different fields never give the same name.
 */
function ownerNameOf(fields: readonly string[]): string {
  return fields
    .slice(0, fields.findLastIndex((field) => field !== '') + 1)
    .map((field) => field.replace(/[%/]/g, encodeURIComponent))
    .join('/')
}
