import type { Session } from '../graph.ts'
import { type Found, type Refusal, refuse } from '../result.ts'
import type { Grant } from './grant.ts'
import type { Licenses } from './licenses.ts'

export interface OwnGrant extends Found {
  readonly grant: Grant
}

/**
 * Returns the license grant with the given id. Returns a refusal if the grant does not exist, or does not belong to the
 * requesting session and owner.
 */
export function ownGrant(
  licenses: Licenses,
  session: Session,
  { owner, grant: id }: { readonly owner: string; readonly grant: number },
): OwnGrant | Refusal {
  const grant = licenses.grants.table.get(id)
  if (grant === undefined) return refuse('unknownGrant', { grant: id })
  if (grant.owner.session === session && grant.owner.name === owner) return { ok: true, grant }
  return refuse('notHolder', { grant: id, session: grant.owner.session.id, owner: grant.owner.name })
}
