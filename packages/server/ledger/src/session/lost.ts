import type { Session } from '../graph.ts'
import type { Grant } from '../license/grant.ts'
import type { State } from '../state.ts'

/**
 * Records the loss of a session as an incident, with the users who lose a license through it. Call it while the session
 * still has its licenses.
 */
export function recordLoss(state: State, session: Session, isSilent = false): void {
  const users = new Set<string>()
  for (const owner of session.grantCount > 0 ? session.owners.values() : []) {
    for (let each = owner.firstHolding; each !== undefined; each = each.nextOfOwner) {
      const grant = each.kind === 'grant' ? (each as Grant) : undefined
      if (grant?.seat !== undefined) users.add(grant.subject.user || owner.name || session.client)
    }
  }
  state.incidents.hit(isSilent ? 'sessions.silent' : 'sessions.lost', session, session.client, [...users])
}

/**
 * Returns whether the expiry of this session counts as a loss. A session that holds nothing does not count, because a
 * script may exit without closing it. A session without a connection counts only if it has licenses, because it may
 * leave its locks to expire on purpose.
 */
export function isExpiryALoss({ detached, grantCount, owners }: Session): boolean {
  return detached ? grantCount > 0 : owners.size > 0
}
