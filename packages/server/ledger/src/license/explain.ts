import { isShortage } from '@tranca/license-key'
import { expect, expecting } from '@tranca/messages'
import type { LedgerCause } from '@tranca/protocol'
import type { DenialView, LicenseHolder, LicenseRule, LicenseTried } from '../contract.ts'
import { SEAT_ENDS_LEVEL, TRUE_REFUSALS_LEVEL } from '../levels.ts'
import { LICENSE_HOLDERS_SHOWN_MAX } from '../limits.ts'
import { type Detail, type Refusal, refuse } from '../result.ts'
import type { LicenseRequest } from './asked.ts'
import { blockingRuleOf, decidingRule, judge } from './judge.ts'
import type { Licenses } from './licenses.ts'
import type { Pool } from './pool.ts'
import { poolId } from './pool.ts'
import { requestFieldsOf, type Subject } from './rules.ts'
import type { Seat } from './seat.ts'
import { noteShortage } from './site-demand.ts'
import { hasLeaseEnded } from './site-leases.ts'
import { endField } from './timed-grant-ends.ts'
import { noteUnmet } from './unmet-demand.ts'
import type { PoolVerdict } from './verdict.ts'

// This file explains why a license check-out is refused: which products were tried, who holds their units, which rule
// decided, and when a unit may become free. The cost depends on the number of products tried, and not on the number of
// units in use.

/**
 * The causes of a refusal, most useful first. If several products refuse a request, the earliest cause in this list is
 * reported, because it best shows whether the user should wait or ask the administrator.
 */
const CAUSES_BY_USEFULNESS: readonly LedgerCause[] = [
  'exhausted',
  'reservedForOthers',
  'overMax',
  'metricExceeded',
  'coolDown',
  'notAssigned',
  'excluded',
  'invalid',
  'notDistributed',
  'notInContract',
]
const WAITABLE: readonly LedgerCause[] = ['exhausted', 'reservedForOthers', 'overMax']
/** The limit on the names of current unit holders that are stored with a refused check-out. */
const HOLDERS_KEPT_MAX = 3
/**
 * The limits on the seats (units of one consumer) that are scanned in one pool to list the holders in a refusal.
 * `SEATS_SEEN_MAX` is the normal limit. `SEATS_COMPARED_MAX` applies when only the holders under a `max` limit are
 * listed.
 */
const SEATS_SEEN_MAX = 64
const SEATS_COMPARED_MAX = 2_048

/** The details that the refusal of a license check-out returns to the client. */
type RefusalDetail = {
  readonly cause: LedgerCause
  readonly feature: string
  readonly tried: readonly LicenseTried[]
  readonly rule?: LicenseRule
  readonly holders: readonly LicenseHolder[]
  /**
   * Only for the cause `invalid`: the required request field that is empty. `expected` then names the product that
   * counts by this field.
   */
  readonly field?: string
  readonly value?: string
  readonly expected?: string
  readonly queued: number
  /** The position that the request has in the pool's queue, or would have if it waited. The first position is 1. */
  readonly place?: number
  /** The time from now, in cluster time, until the earliest timeout that may free a unit. */
  readonly earliestFreeMs?: number
  /** True if the product has too few units because this cluster's lease of units from the central cluster has ended. */
  readonly leaseEnded?: true
}

/** A pool that has refused the request now, but may grant it if the request waits. */
interface WaitablePool {
  readonly pool: Pool
  /**
   * Only if a `max` limit caused the refusal: the consumers whose units count toward that limit, and the sum of these
   * units.
   */
  readonly limited: ReachedLimit | undefined
}

interface ReachedLimit {
  readonly counts: (subject: Subject) => boolean
  readonly units: number
}

interface Explained {
  readonly detail: RefusalDetail
  /** The product whose refusal is reported as the cause. */
  readonly product: number
}

/**
 * Explains why a license check-out cannot be granted now. If the check-out has been waiting and is still in the queues,
 * pass it as `self`.
 */
export function explain(
  licenses: Licenses,
  asked: LicenseRequest,
  products: readonly number[],
  self?: Parameters<Licenses['decide']>[1],
): Explained {
  const { installation } = asked.session
  const tried: LicenseTried[] = []
  const looked: WaitablePool[] = []
  let best = -1
  let bestRank = CAUSES_BY_USEFULNESS.length
  for (const product of products) {
    const pool = licenses.catalog.pool(product, installation)
    if (pool === undefined) {
      tried.push(unknown(product))
    } else {
      const verdict = judge(pool, asked)
      const isBehind =
        (verdict === 'free' || verdict === 'reused') && pool.queue.isBehind(pool, asked.priority, self)
      const isDropped = !pool.listed && licenses.core.level >= TRUE_REFUSALS_LEVEL
      tried.push({
        ...triedOf(pool, isBehind ? 'exhausted' : verdict),
        ...(isDropped && { total: 0, overdraft: 0 }),
      })
      if (WAITABLE.includes(tried[tried.length - 1]!.outcome as LedgerCause)) {
        looked.push({ pool, limited: verdict === 'overMax' ? limitedBy(pool, asked) : undefined })
      }
    }
    const rank = CAUSES_BY_USEFULNESS.indexOf(tried[tried.length - 1]!.outcome as LedgerCause)
    if (rank >= 0 && rank < bestRank) {
      bestRank = rank
      best = tried.length - 1
    }
    // Stop explaining at an on-demand product whose metric (such as the number of employees) is over its limit. The
    // later products of the requested feature are only for customers who do not have this product.
    if (asked.isStrict && pool?.isOverMetric === true) break
  }
  const decider = tried[best]
  const cause = licenses.validity.refusal() ?? (decider?.outcome as LedgerCause | undefined) ?? 'exhausted'
  const product = decider?.product ?? products[0] ?? 0
  const pool = licenses.catalog.pool(product, installation)
  const rule = pool === undefined ? undefined : decidingRule(pool, asked, cause as PoolVerdict)
  const queuing = looked[0]?.pool
  const earliest = earliestFreeMs(licenses, asked, cause, pool, looked)
  const isLeaseEnded =
    (cause === 'notDistributed' || cause === 'exhausted') &&
    tried.some(
      (one) =>
        one.outcome === cause && hasLeaseEnded(licenses, licenses.catalog.pool(one.product, installation)),
    )
  return {
    product,
    detail: {
      cause,
      feature: asked.feature,
      tried,
      ...(rule === undefined ? {} : { rule }),
      holders: holdersOf(licenses, looked),
      ...(cause === 'invalid' && pool !== undefined ? missingPart(asked, pool) : {}),
      queued: (queuing ?? pool)?.queue.size ?? 0,
      ...(queuing === undefined ? {} : { place: queuing.queue.placeOf(asked.priority, self) }),
      ...(earliest === undefined ? {} : { earliestFreeMs: earliest }),
      ...(isLeaseEnded && { leaseEnded: true }),
    },
  }
}

/**
 * Returns a filter for the consumers whose units count toward the limit that the request has reached, and the sum of
 * these units. The limit is a `max` rule, or else the product's limit for one host.
 */
function limitedBy(pool: Pool, asked: LicenseRequest): ReachedLimit {
  const bound = blockingRuleOf(pool, asked, 'overMax')?.bound
  if (bound !== undefined)
    return { counts: (subject) => pool.rules!.isAbout(bound, subject), units: bound.used }
  const { host } = asked.subject
  return { counts: (subject) => subject.host === host, units: pool.hosts.get(host) ?? 0 }
}

function missingPart(asked: LicenseRequest, pool: Pool): Pick<RefusalDetail, 'field' | 'value' | 'expected'> {
  const part = asked.missingIn(pool)
  const { id, name } = pool.spec
  // If the license key derives the business group from the module, report `module` as the missing field, because the
  // application cannot set the group directly.
  const isFromKey = part === 'group' && asked.isGroupFromKey
  const field = isFromKey ? 'module' : part === 'callerGroup' ? 'group' : (part ?? '')
  return { field, value: '', ...expecting(expect('countedValue', { product: id, name })) }
}

/** Builds the refusal of a license request, and records it in the log of denials and in the usage statistics. */
export function deny(
  licenses: Licenses,
  asked: LicenseRequest,
  products: readonly number[],
  { as, self }: { readonly as?: LedgerCause; readonly self?: Parameters<Licenses['decide']>[1] } = {},
): Refusal {
  const { detail, product } = explain(licenses, asked, products, self)
  const cause = as ?? detail.cause
  const { session, subject, owner, units, feature } = asked
  const { installation } = session
  const pool = licenses.catalog.pool(product, installation)
  const machine = pool?.spec.nature === 'processing' ? subject.host : ''
  const lacked = isShortage(cause) ? { machine, units } : undefined
  licenses.usage.denied(
    pool,
    product,
    { subject, feature, poolId: poolId(product, installation), lacked },
    cause,
  )
  // A request to borrow a unit takes its host and company from the user's sign-in, which may be in another namespace.
  // In that case the refusal is stored without a namespace, so that the requester's namespace cannot read those values.
  const isOwn =
    asked.seat === undefined || asked.seat.firstGrant?.owner.session.namespace === session.namespace
  const ticket = licenses.denials.add(session, {
    cause,
    feature,
    product,
    installation,
    session: session.id,
    client: session.client,
    owner,
    user: subject.user,
    group: subject.group,
    company: subject.company,
    host: subject.host,
    units,
    ...circumstancesOf(detail, self && licenses.core.wallMs - self.sinceMs),
    ...restOfRequest(asked),
    ...requestFieldsOf(subject),
    ...(isOwn && { namespace: session.namespace }),
  })
  if (self === undefined) noteUnmet(licenses, asked)
  noteShortage(licenses, pool, cause)
  const user = subject.user || owner || session.client
  if (pool && isShortage(cause)) licenses.denials.onShortage(session, `${pool.spec.name} (${product})`, user)
  else licenses.denials.onRefusal(session, cause, user)
  const { publicUrl } = licenses.users.policy.value
  return refuse(cause, {
    ...detail,
    ...(installation === 'homologation' && { installation }),
    ...(ticket !== undefined && { ticket }),
    ...(ticket !== undefined && publicUrl !== '' && { url: `${publicUrl}/t/${ticket}` }),
  } as Detail)
}

/**
 * Returns the additional request fields that are stored with a refused check-out, so that `license.explain` can repeat
 * the request.
 */
function restOfRequest(asked: LicenseRequest): Pick<DenialView, 'module' | 'callerGroup' | 'priority'> {
  const { module, callerGroup, priority, subject } = asked
  return {
    ...(module !== undefined && { module }),
    ...(callerGroup !== subject.group && { callerGroup }),
    ...(priority !== 0 && { priority }),
  }
}

/**
 * Returns the circumstances that are stored with a refused check-out: the deciding rule, some holders of the units, and
 * the time waited. An administrator needs them later, when other users have the units.
 */
function circumstancesOf(
  { rule, holders }: RefusalDetail,
  waitedMs: number | undefined,
): Pick<DenialView, 'rule' | 'holders' | 'waitedMs'> {
  const users = new Set(holders.map(({ user, owner }) => user || owner))
  return {
    ...(waitedMs !== undefined && { waitedMs: Math.max(0, waitedMs) }),
    ...(rule && { rule }),
    ...(users.size > 0 && { holders: [...users].slice(0, HOLDERS_KEPT_MAX) }),
  }
}

function triedOf(pool: Pool, outcome: PoolVerdict): LicenseTried {
  return {
    product: pool.product,
    name: pool.spec.name,
    total: pool.total,
    used: pool.consumption,
    reserved: pool.rules?.unfilled ?? 0,
    overdraft: pool.overdraft,
    queued: pool.queue.size,
    outcome,
  }
}

function unknown(product: number): LicenseTried {
  return {
    product,
    name: '',
    total: 0,
    used: 0,
    reserved: 0,
    overdraft: 0,
    queued: 0,
    outcome: 'notInContract',
  }
}

function holdersOf(licenses: Licenses, looked: readonly WaitablePool[]): LicenseHolder[] {
  const holders: LicenseHolder[] = []
  for (const { pool, limited } of looked) {
    const seenMax = limited === undefined ? SEATS_SEEN_MAX : SEATS_COMPARED_MAX
    let left = limited?.units ?? Number.POSITIVE_INFINITY
    let seen = 0
    for (let seat = pool.firstSeat; seat !== undefined && seen < seenMax && left > 0; seat = seat.next) {
      if (holders.length === LICENSE_HOLDERS_SHOWN_MAX) return holders
      seen += 1
      if (seat.state === 'resting' || limited?.counts(seat.subject) === false) continue
      left -= seat.units
      holders.push(holderOf(licenses, pool, seat))
    }
  }
  return holders
}

/**
 * Describes the holder of a seat (the units of one consumer). If the seat has no grant, because it is only kept,
 * assigned or borrowed, the session, client and owner are empty.
 */
function holderOf(licenses: Licenses, pool: Pool, seat: Seat): LicenseHolder {
  const grant = seat.firstGrant
  const session = grant?.owner.session
  const { user, group, host } = grant?.subject ?? seat.subject
  return {
    session: session?.id ?? 0,
    client: session?.client ?? '',
    owner: grant?.owner.name ?? '',
    user,
    group,
    host,
    sinceMs: grant?.sinceMs ?? seat.sinceMs,
    product: pool.product,
    ...(grant && licenses.core.level >= SEAT_ENDS_LEVEL && endField(licenses, grant)),
  }
}

function earliestFreeMs(
  { core }: Licenses,
  asked: LicenseRequest,
  cause: LedgerCause,
  pool: Pool | undefined,
  looked: readonly WaitablePool[],
): number | undefined {
  let earliest: number | undefined
  if (cause === 'coolDown' && pool !== undefined) earliest = asked.coolDownEndIn(pool)
  for (const { pool } of looked) {
    if (pool.used > pool.inForce && core.level >= TRUE_REFUSALS_LEVEL) continue
    // The end of a named user's timed grant frees no unit, because the unit stays assigned.
    const timedMs =
      pool.hasUnits && core.level >= SEAT_ENDS_LEVEL ? pool.timedEnds.nextDeadlineMs() : undefined
    for (const next of [pool.dues.nextDeadlineMs(), timedMs])
      if (next !== undefined && (earliest === undefined || next < earliest)) earliest = next
  }
  return earliest === undefined ? undefined : earliest - core.timeMs
}

/** Returns true if a check-out that is refused with this cause may wait in the queue for a unit. */
export function isWaitable(cause: LedgerCause): boolean {
  return WAITABLE.includes(cause)
}
