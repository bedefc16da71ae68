import type { RequestOf } from '@tranca/protocol'
import type { MayUse } from '../contract.ts'
import type { Core } from '../core.ts'
import type { Session } from '../graph.ts'
import { TENANT_LEVEL } from '../levels.ts'
import { namespaceOf } from '../names.ts'
import { isAt } from '../sequence/hand-over.ts'
import type { Sequences } from '../sequence/sequences.ts'
import { borrowedAs } from './lend.ts'
import type { Licenses } from './licenses.ts'
import { namespacesOfSeat } from './seat.ts'
import type { Site } from './sites.ts'

// To which namespaces the parts of licenses belong. Units are counted for the whole cluster.

interface State {
  readonly licenses: Licenses
  readonly sequences: Sequences
}

/** The field that says whose a row is. */
export function namespaceField({ level }: Core, { namespace }: Session): { readonly namespace?: string } {
  return level >= TENANT_LEVEL ? { namespace } : {}
}

/** Those of its ranges of numbers. Without ranges, the one in which a limited credential reports for it. */
function namespacesOfSite({ sequences }: State, site: Site | undefined): readonly string[] {
  if (site === undefined) return []
  const all = new Set<string>()
  for (const { key, ranges } of sequences.authorized.values())
    if (ranges.some((range) => isAt(range, site.name))) all.add(namespaceOf(key))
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

/** The namespaces of the grant, loan, named unit or site that a request names. `''` stands for all namespaces. */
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
      return listOf(borrowedAs(licenses, request.borrow)?.namespace)
    case 'license.unassign': {
      const installation = licenses.sessions.table.get(session)?.installation ?? 'production'
      const seat = licenses.catalog
        .pool(request.product, installation)
        ?.seats.get(licenses.userOf(request.user))
      // Nothing says whose user this is.
      return seat?.assigned && namespacesOfSeat(seat).length === 0 ? [''] : []
    }
    default:
      return []
  }
}

function listOf(namespace: string | undefined): readonly string[] {
  return namespace === undefined ? [] : [namespace]
}
