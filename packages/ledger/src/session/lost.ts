import type { Session } from '../graph.ts'
import type { Grant } from '../license/grant.ts'
import type { State } from '../state.ts'

/** Records whom the loss of a session hits. Call it while the session still has its licenses. */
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

/** A script may end without closing its session, and one without a connection may leave its lock to the TTL. */
export function isInUse({ detached, grantCount, owners }: Session): boolean {
  return detached ? grantCount > 0 : owners.size > 0
}
