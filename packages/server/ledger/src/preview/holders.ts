import type { RequestOf } from '@tranca/protocol'
import type { SessionFields } from '../graph.ts'
import type { Borrow } from '../license/borrowed.ts'
import type { CheckoutWaiter } from '../license/checkout.ts'
import type { Grant } from '../license/grant.ts'
import type { Licenses } from '../license/licenses.ts'
import type { Pool } from '../license/pool.ts'
import type { SeatRow } from '../license/row-shapes.ts'
import { requestFieldsOf, type Subject } from '../license/rules.ts'
import type { Seat } from '../license/seat.ts'
import { waitingFor } from '../license/waiting.ts'
import { NO_SESSION } from './scratch.ts'
import type { Steps } from './types.ts'

/** A user or site that holds or waits for license units, and that a change of keys, rules or site shares may affect. */
export interface UnitHolder {
  readonly kind: 'grant' | 'lease' | 'loan' | 'site' | 'named' | 'waiter'
  /** The id by which affected holders are counted. Holders that share a license unit have the same id. */
  readonly id: number | string
  readonly subject: Subject
  readonly session: SessionFields
}

/** A license holder, together with the request that it would send to get its units again. */
export interface SignIn extends UnitHolder {
  readonly request: RequestOf<'license.checkout'> | RequestOf<'license.lease'>
  /** The pool of the real ledger in which the holder currently has its unit. Set only for an existing check-out. */
  readonly held?: Pool
  /** The holder's grant in the real ledger, if it is a timed grant (a seat, in the API). */
  readonly timed?: Grant
}

/**
 * A seat (the license units of one consumer) that stays in use while its user is signed out: it is borrowed, assigned
 * to a named user, or lingering after its release.
 */
export interface KeptSeat {
  readonly seat: Seat
  readonly row: SeatRow
  readonly loans: readonly Borrow[]
}

/** The holders of license units and the waiting requests in the real ledger. The preview only reads these objects. */
export interface Holders {
  readonly grants: readonly Grant[]
  readonly waiters: readonly CheckoutWaiter[]
  readonly kept: readonly KeptSeat[]
  /** The seats (license units) that are assigned to named users who are not signed in. */
  readonly named: readonly Seat[]
  readonly count: number
}

/**
 * Collects the license holders and waiting requests of the real ledger. The first step copies all references at once,
 * so they are from one moment even though the ledger applies entries between steps.
 */
export function* holdersOf(licenses: Licenses): Steps<Holders> {
  const grants = [...licenses.grants.table]
  const waiters = waitingFor(licenses)
  const borrows = [...licenses.borrows.values()]
  const seats: Seat[] = []
  for (const pool of licenses.catalog.poolList) {
    if (pool.assigned + pool.borrowed + pool.lingering === 0) continue
    for (let seat = pool.firstSeat; seat !== undefined; seat = seat.next) {
      if (seat.assigned || seat.borrows > 0 || seat.state === 'lingering') seats.push(seat)
    }
  }
  const loans = new Map<Seat, Borrow[]>()
  for (const loan of borrows) {
    yield
    loans.set(loan.seat, [...(loans.get(loan.seat) ?? []), loan])
  }
  const kept: KeptSeat[] = []
  const named: Seat[] = []
  for (const seat of seats) {
    yield
    kept.push({ seat, row: seat.rowValue(), loans: loans.get(seat) ?? [] })
    if (seat.assigned && seat.grantCount === 0) named.push(seat)
  }
  return { grants, waiters, kept, named, count: grants.length + waiters.length + loans.size + named.length }
}

export function signInOfGrant(grant: Grant): SignIn {
  const { seat, subject, pool, module, feature, units } = grant
  const { session, name: owner } = grant.owner
  const { user, company, host } = subject
  const id = seat?.id ?? grant.order
  if (seat?.isLease) {
    const request = { op: 'license.lease', owner, product: pool.product, max: units, host } as const
    return { kind: 'lease', id, subject, session, request }
  }
  // If the product counts by `callerGroup` (the business group that the application named in its check-out), read that
  // group from the key that identifies the consumer. The grant itself does not store it.
  const at = pool.spec.consumerKey.indexOf('callerGroup')
  const group = (at < 0 ? undefined : seat?.key?.split('\0')[at]) ?? subject.group
  const request: RequestOf<'license.checkout'> = {
    op: 'license.checkout',
    owner,
    feature: module === undefined ? feature : '',
    product: feature === '' ? pool.product : 0,
    user,
    group,
    company,
    host,
    units,
    mode: seat === undefined ? 'query' : 'use',
    waitMs: 0,
    priority: 0,
    ...(module !== undefined && { module }),
    ...requestFieldsOf(subject),
  }
  return {
    kind: 'grant',
    id,
    subject,
    session,
    request,
    held: pool,
    ...(session.keepsSeats && { timed: grant }),
  }
}

export function signInOfWaiter({ asked, operation, order }: CheckoutWaiter): SignIn {
  const { pools, subject, session } = asked
  const id = (pools[0] && asked.keyIn(pools[0])) ?? order
  return { kind: 'waiter', id, subject, session, request: { ...operation, waitMs: 0 } }
}

export function signInOfNamed({ id, subject, pool, feature }: Seat): SignIn {
  const request: RequestOf<'license.checkout'> = {
    op: 'license.checkout',
    owner: 'preview',
    feature,
    product: feature === '' ? pool.product : 0,
    ...subject,
    units: 1,
    mode: 'query',
    waitMs: 0,
    priority: 0,
  }
  return { kind: 'named', id, subject, session: { ...NO_SESSION, installation: pool.installation }, request }
}
