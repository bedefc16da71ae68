import type { RequestOf } from '@tranca/protocol'
import type { MayUse } from '../contract.ts'
import { namespaceOf } from '../names.ts'
import { isAssignedToSite } from '../sequence/hand-over.ts'
import type { Sequences } from '../sequence/sequences.ts'
import { loanById } from './lend.ts'
import type { Licenses } from './licenses.ts'
import { namespacesOfSeat } from './seat.ts'
import type { Site } from './sites.ts'

// This file determines to which namespaces the grants, loans, named-user units and sites belong, for access control.
// License units themselves are counted for the whole cluster.

interface State {
  readonly licenses: Licenses
  readonly sequences: Sequences
}

/**
 * Returns the namespaces to which a site (a remote cluster) belongs: those in which it has number ranges. A site
 * without ranges belongs to the namespace in which it reports, if its credential is limited to namespaces.
 */
function namespacesOfSite({ sequences }: State, site: Site | undefined): readonly string[] {
  if (site === undefined) return []
  const all = new Set<string>()
  for (const { key, ranges } of sequences.authorized.values())
    if (ranges.some((range) => isAssignedToSite(range, site.name))) all.add(namespaceOf(key))
  return all.size === 0 && site.namespace !== undefined ? [site.namespace] : [...all]
}

export function sitesOf(state: State, mayUse: MayUse): readonly Site[] {
  return state.licenses.sites
    .list()
    .filter((site) => mayUse('') || namespacesOfSite(state, site).some(mayUse))
}

type Naming = RequestOf<
  'site.report' | 'license.borrow' | 'license.returnBorrowed' | 'license.borrowToken' | 'license.unassign'
>

/**
 * Returns the namespaces that the caller must be allowed to use, because its request refers to a license grant, loan,
 * named-user unit or site of these namespaces. `''` stands for all namespaces.
 */
export function namespacesOfLicense(
  state: State,
  asked: { readonly op: string },
  session: number,
): readonly string[] {
  const { licenses } = state
  if ('grant' in asked)
    return listOf(licenses.grants.table.get(asked.grant as number)?.owner.session.namespace)
  const request = asked as Naming
  switch (request.op) {
    case 'site.report':
      return namespacesOfSite(state, licenses.sites.find(request.site))
    case 'license.borrow':
      return namespacesOfSite(
        state,
        licenses.sites.share(licenses.userOf(request.user), request.product)?.site,
      )
    case 'license.returnBorrowed':
    case 'license.borrowToken':
      return listOf(loanById(licenses, request.borrow)?.namespace)
    case 'license.unassign': {
      const installation = licenses.sessions.table.get(session)?.installation ?? 'production'
      const seat = licenses.catalog
        .pool(request.product, installation)
        ?.seats.get(licenses.userOf(request.user))
      // If an assigned unit has no recorded namespace, its user could belong to any. Return `''`, so that unassigning
      // it requires access to all namespaces.
      return seat?.assigned && namespacesOfSeat(seat).length === 0 ? [''] : []
    }
    default:
      return []
  }
}

function listOf(namespace: string | undefined): readonly string[] {
  return namespace === undefined ? [] : [namespace]
}
