import { isProductGroup, type Module } from '@tranca/license-key'
import type { RequestOf } from '@tranca/protocol'
import type { Session } from '../graph.ts'
import { withoutBlankEnds } from '../names.ts'
import { type Refusal, refuse } from '../result.ts'
import { LicenseRequest } from './asked.ts'
import type { Licenses } from './licenses.ts'
import { requestFieldsOf } from './rules.ts'

// This file determines which consumer a check-out counts for, and which pools can serve it. If the license key defines
// the business groups, they take precedence over the group that the application sends. So the application cannot save
// license units by omitting or altering the group.

type CheckoutFields = Omit<RequestOf<'license.checkout'>, 'op' | 'mode' | 'waitMs'>

/**
 * Resolves a check-out request against the license key, into its consumer and its pools. Returns a refusal if the
 * request names a feature or module that no license key in force has. A request for an unknown product gets an empty
 * list of pools.
 */
export function resolveRequest(
  licenses: Licenses,
  session: Session,
  request: CheckoutFields,
  isTimed = session.isKeeper,
  catalog = licenses.catalog,
): LicenseRequest | Refusal {
  const module = request.module === undefined ? undefined : catalog.modules.get(request.module)
  if (request.module !== undefined && module === undefined) {
    const hasNoKey = licenses.validity.refusal() === 'notLicensed'
    const detail = { feature: `module ${request.module}`, module: request.module }
    return refuse(hasNoKey ? 'notLicensed' : 'unknownFeature', detail)
  }
  const feature = module?.feature ?? request.feature
  const pools = catalog.poolsOf(session.installation, feature, request.product)
  if (pools === undefined) {
    const closed = licenses.validity.refusal()
    return closed === 'notLicensed' ? refuse(closed, { feature }) : refuse('unknownFeature', { feature })
  }
  const { user, company, host, units, priority, owner, about } = request
  const isGroupFromKey = catalog.hasGroups
  const group = isGroupFromKey ? groupOf(licenses, module, feature, request.product) : request.group
  const ofRequest = requestFieldsOf(request)
  // Decide whether the request may share a unit that its user has of another product in the same business group. Only a
  // person's request for a feature may do so. A request that names a product gets only that product.
  const mayShare = isGroupFromKey && feature !== '' && ofRequest === undefined
  return new LicenseRequest(session, owner, pools, {
    subject: licenses.subjectOf({ user, group, company, host, ...ofRequest }),
    callerGroup: withoutBlankEnds(request.group),
    units,
    priority,
    feature,
    isStrict: true,
    isTimed,
    isAssignedOnly: catalog.features.get(feature)?.assignedOnly === true,
    isGroupFromKey,
    ...(mayShare && { groupPools: catalog.poolsOfGroup(session.installation, group) }),
    ...(module !== undefined && { module: module.id }),
    ...(about !== undefined && { about }),
  })
}

/** Returns the business groups for which the license key offers this product. */
export function groupsOf({ catalog }: Licenses, product: number): string[] {
  const groups = new Set<string>()
  for (const { group, products } of catalog.features.values()) {
    if (group !== undefined && products.includes(product)) groups.add(group)
  }
  for (const { group, feature } of catalog.modules.values()) {
    if (catalog.features.get(feature)?.products.includes(product)) groups.add(group)
  }
  return [...groups]
}

/**
 * Returns the business group for a loan (a borrowed unit) whose request names no group. If the license key offers the
 * product in only one group, the result is that group. If not, it is the group that a check-out of the product would
 * get.
 */
export function defaultGroupOf(licenses: Licenses, product: number): string {
  if (!licenses.catalog.hasGroups) return ''
  const groups = groupsOf(licenses, product)
  return groups.length === 1 ? groups[0]! : groupOf(licenses, undefined, '', product)
}

function groupOf(
  { catalog }: Licenses,
  module: Module | undefined,
  feature: string,
  product: number,
): string {
  if (feature !== '') return module?.group ?? catalog.features.get(feature)?.group ?? ''
  for (const each of catalog.features.values()) {
    if (isProductGroup(each) && each.products.includes(product)) return each.group ?? ''
  }
  return ''
}
