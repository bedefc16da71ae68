import { isShortage } from '@tranca/license-key'
import type { ResultOf } from '@tranca/protocol'
import type { DenialView, LicenseTried, MayUse } from '../contract.ts'
import type { Session } from '../graph.ts'
import type { Asked } from './asked.ts'
import { askedBy } from './consumer.ts'
import { explain } from './explain.ts'
import type { Licenses } from './licenses.ts'
import type { LicenseCaller } from './pool.ts'

type Blocked = NonNullable<ResultOf<'license.denials'>['blocked']>[number]
type Group = { -readonly [field in keyof Blocked]: Blocked[field] }

/** Somebody who has not tried for this time has gone on to other work. */
const RECENT_MS = 15 * 60_000
/** So many requests of one queue, and so many refusals, are decided again. */
const DECIDED_MAX = 500
const GROUPS_MAX = 100

/** The requests that wait, and the users who were refused a short time ago and would be refused again. */
export function blockedNow(licenses: Licenses, nowMs: number, mayUse: MayUse = () => true): Blocked[] {
  const groups = new Map<string, Group>()
  const groupOf = (asked: Asked, product: number, self?: LicenseCaller): Group => {
    const fresh = newGroup(licenses, asked, product, self)
    const key = `${fresh.product} ${fresh.installation} ${fresh.cause} ${self === undefined ? 'refused' : 'waiting'}`
    if (!groups.has(key)) groups.set(key, fresh)
    return groups.get(key)!
  }
  for (const pool of licenses.catalog.poolList) {
    let group: Group | undefined
    let seen = 0
    for (const { caller } of pool.queue.places()) {
      // A request is in the queue of each product of its list.
      if (caller.asked.pools[0] !== pool || !mayUse(caller.asked.session.namespace)) continue
      seen += 1
      if (group === undefined || seen <= DECIDED_MAX) group = groupOf(caller.asked, pool.product, caller)
      group.waiting += 1
      group.waitedMs = Math.max(group.waitedMs, Math.floor(nowMs - caller.sinceMs))
    }
  }
  const people = new Map<Group, Set<string>>()
  for (const denial of lastAttempts(licenses, nowMs - RECENT_MS, mayUse)) {
    const asked = askedAgain(licenses, denial)
    if (asked === undefined || licenses.canGive(asked, undefined)) continue
    const group = groupOf(asked, denial.product)
    // A refused lease or loan lacks fields that a check-out needs.
    if (group.cause === 'invalid' && denial.cause !== 'invalid') continue
    people.set(group, (people.get(group) ?? new Set<string>()).add(denial.user || denial.host))
  }
  for (const [group, { size }] of people) group.refused = size
  return [...groups.values()].filter(({ waiting, refused }) => waiting + refused > 0).slice(0, GROUPS_MAX)
}

/** Where a user of production found no unit a short time ago, and would find none now. */
export function shortNamespaces(licenses: Licenses, nowMs: number): ReadonlySet<string> {
  const short = new Set<string>()
  for (const denial of lastAttempts(licenses, nowMs - RECENT_MS, () => true)) {
    const { cause, installation, namespace = '', product } = denial
    if (short.has(namespace) || installation !== 'production' || !isShortage(cause)) continue
    const asked = licenses.catalog.pool(product, installation) && askedAgain(licenses, denial)
    if (asked !== undefined && !licenses.canGive(asked, undefined)) short.add(namespace)
  }
  return short
}

function newGroup(licenses: Licenses, asked: Asked, wanted: number, self: LicenseCaller | undefined): Group {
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

/** A full product has its own finding. It must not hide the rule that closes another product of the feature. */
function closedByRule(tried: readonly LicenseTried[], isWaiting: boolean): LicenseTried | undefined {
  return (
    tried.find(({ outcome }) => outcome === 'reservedForOthers' || outcome === 'overMax') ??
    tried.find(({ outcome }) => outcome === 'exhausted' || (outcome === 'excluded' && !isWaiting))
  )
}

/** The latest refusal of each user for each thing that was asked for. */
function lastAttempts({ denials }: Licenses, fromMs: number, mayUse: MayUse): Iterable<DenialView> {
  const attempts = new Map<string, DenialView>()
  for (const denial of denials.list(undefined, denials.size, mayUse).denials) {
    const { atMs, user, host, feature, product, module, installation } = denial
    if (atMs < fromMs || attempts.size === DECIDED_MAX) break
    const key = [user || host, module, feature || product, installation].join('\0')
    if (!attempts.has(key)) attempts.set(key, denial)
  }
  return attempts.values()
}

function askedAgain(licenses: Licenses, denial: DenialView): Asked | undefined {
  const { session: id, installation, feature, product, group, callerGroup = group, priority = 0 } = denial
  const request = { ...denial, product: feature === '' ? product : 0, group: callerGroup, priority }
  const asked = askedBy(licenses, { id, installation, namespace: denial.namespace ?? '' } as Session, request)
  return asked.ok ? asked : undefined
}
