import { isShortage } from '@tranca/license-key'
import type { ResultOf } from '@tranca/protocol'
import type { DenialView, LicenseTried, MayUse } from '../contract.ts'
import type { Session } from '../graph.ts'
import type { LicenseRequest } from './asked.ts'
import { resolveRequest } from './consumer.ts'
import { explain } from './explain.ts'
import type { Licenses } from './licenses.ts'
import type { LicenseWaiter } from './pool.ts'

type Blocked = NonNullable<ResultOf<'license.denials'>['blocked']>[number]
type Group = { -readonly [field in keyof Blocked]: Blocked[field] }

/**
 * The time for which a refused user is reported as blocked. A user who has not retried within this time is assumed to
 * have given up.
 */
export const RECENT_MS = 15 * 60_000
/**
 * The limit on license requests that are evaluated again to report who is blocked. It applies to the waiting requests
 * of each queue, and separately to the recent refusals.
 */
const REEVALUATED_MAX = 500
const GROUPS_MAX = 100

/**
 * Returns the license requests that are blocked now, grouped by product and cause. These are the waiting requests, and
 * the users who were refused recently and would be refused again.
 */
export function blockedNow(licenses: Licenses, nowMs: number, mayUse: MayUse = () => true): Blocked[] {
  const groups = new Map<string, Group>()
  const groupOf = (asked: LicenseRequest, product: number, self?: LicenseWaiter): Group => {
    const fresh = newGroup(licenses, asked, product, self)
    const key = `${fresh.product} ${fresh.installation} ${fresh.cause} ${self === undefined ? 'refused' : 'waiting'}`
    if (!groups.has(key)) groups.set(key, fresh)
    return groups.get(key)!
  }
  for (const pool of licenses.catalog.poolList) {
    let group: Group | undefined
    let seen = 0
    for (const { caller } of pool.queue.places()) {
      // A request waits in the queue of every product that could serve it. Count the request only for its first
      // product, and only if the caller may see its namespace.
      if (caller.asked.pools[0] !== pool || !mayUse(caller.asked.session.namespace)) continue
      seen += 1
      if (group === undefined || seen <= REEVALUATED_MAX) group = groupOf(caller.asked, pool.product, caller)
      group.waiting += 1
      group.waitedMs = Math.max(group.waitedMs, Math.floor(nowMs - caller.sinceMs))
    }
  }
  const people = new Map<Group, Set<string>>()
  for (const denial of lastAttempts(licenses, nowMs - RECENT_MS, mayUse)) {
    const asked = requestOfDenial(licenses, denial)
    if (asked === undefined || licenses.canGive(asked, undefined)) continue
    const group = groupOf(asked, denial.product)
    // The report of blocked users evaluates each stored refusal again, as a check-out. Skip a refusal that is `invalid`
    // only in this evaluation: it was for a lease or a loan, which lacks fields that a check-out needs.
    if (group.cause === 'invalid' && denial.cause !== 'invalid') continue
    people.set(group, (people.get(group) ?? new Set<string>()).add(denial.user || denial.host))
  }
  for (const [group, { size }] of people) group.refused = size
  return [...groups.values()].filter(({ waiting, refused }) => waiting + refused > 0).slice(0, GROUPS_MAX)
}

/**
 * Returns the namespaces in which a production user was recently refused for lack of license units, and would still be
 * refused now.
 */
export function shortNamespaces(licenses: Licenses, nowMs: number): ReadonlySet<string> {
  const short = new Set<string>()
  for (const denial of lastAttempts(licenses, nowMs - RECENT_MS, () => true)) {
    const { cause, installation, namespace = '', product } = denial
    if (short.has(namespace) || installation !== 'production' || !isShortage(cause)) continue
    const asked = licenses.catalog.pool(product, installation) && requestOfDenial(licenses, denial)
    if (asked !== undefined && !licenses.canGive(asked, undefined)) short.add(namespace)
  }
  return short
}

function newGroup(
  licenses: Licenses,
  asked: LicenseRequest,
  wanted: number,
  self: LicenseWaiter | undefined,
): Group {
  const { catalog } = licenses
  const {
    feature,
    module,
    units,
    subject,
    callerGroup,
    session: { installation },
  } = asked
  const { product: decider, detail } = explain(
    licenses,
    asked,
    catalog.features.get(feature)?.products ?? [wanted],
    self,
  )
  const closed = detail.cause === 'exhausted' ? closedByRule(detail.tried, self !== undefined) : undefined
  const product = closed?.product ?? decider
  const cause = closed?.outcome ?? detail.cause
  const name = catalog.pool(product, installation)?.spec.name ?? ''
  const { user, company, host } = subject
  const example = {
    user,
    group: callerGroup,
    company,
    host,
    feature,
    units,
    ...(module !== undefined && { module }),
  }
  return { product, name, installation, cause, waiting: 0, waitedMs: 0, refused: 0, example }
}

/**
 * Chooses the product to report as the cause of a blocked license request. A product that a `reserve` or `max` rule
 * blocks is preferred to one without free units, because a lack of units already has a separate health warning.
 */
function closedByRule(tried: readonly LicenseTried[], isWaiting: boolean): LicenseTried | undefined {
  return (
    tried.find(({ outcome }) => outcome === 'reservedForOthers' || outcome === 'overMax') ??
    tried.find(({ outcome }) => outcome === 'exhausted' || (outcome === 'excluded' && !isWaiting))
  )
}

/**
 * Returns the latest refusal since `fromMs` for each combination of user and requested module, feature or product,
 * unless the user has got that license since. The result has at most `REEVALUATED_MAX` refusals.
 */
function lastAttempts({ denials }: Licenses, fromMs: number, mayUse: MayUse): Iterable<DenialView> {
  const attempts = new Map<string, DenialView>()
  for (const denial of denials.list(undefined, denials.size, mayUse).denials) {
    const { atMs, user, host, feature, product, module, installation } = denial
    if (atMs < fromMs || attempts.size === REEVALUATED_MAX) break
    const key = [user || host, module, feature || product, installation].join('\0')
    if (!denial.isServed && !attempts.has(key)) attempts.set(key, denial)
  }
  return attempts.values()
}

/**
 * Returns the check-out that a stored refusal was for, or undefined if the key no longer has its feature or module.
 *
 * @param catalog the catalog whose pools the request gets
 */
export function requestOfDenial(
  licenses: Licenses,
  denial: DenialView,
  catalog = licenses.catalog,
): LicenseRequest | undefined {
  const { session: id, installation, feature, product, group, callerGroup = group, priority = 0 } = denial
  const request = { ...denial, product: feature === '' ? product : 0, group: callerGroup, priority }
  const session = { id, installation, namespace: denial.namespace ?? '' } as Session
  const asked = resolveRequest(licenses, session, request, false, catalog)
  return asked.ok ? asked : undefined
}
