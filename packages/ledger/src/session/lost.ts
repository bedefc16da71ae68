import type { Session } from '../graph.ts'
import type { Period } from '../history/incidents.ts'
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
  const period = isSilent ? undefined : lossByOutage(state, session)
  const kind = isSilent ? 'sessions.silent' : period ? 'sessions.interrupted' : 'sessions.lost'
  state.incidents.hit(kind, session, session.client, [...users], period)
}

/** A client gives up its session within one TTL without service. The ledger learns of that up to a TTL after the outage. */
function lossByOutage({ core, incidents }: State, { openedMs, ttlMs }: Session): Period | undefined {
  for (const { sinceMs, untilMs } of incidents.outages(core.wallMs - 1.5 * ttlMs)) {
    const fromMs = Math.max(sinceMs, Math.floor(openedMs))
    if (untilMs - fromMs >= ttlMs / 2) return { sinceMs: Math.min(fromMs + ttlMs, untilMs), untilMs }
  }
  return undefined
}

/** A script may end without closing its session, and one without a connection may leave its lock to the TTL. */
export function isInUse({ detached, grantCount, owners }: Session): boolean {
  return detached ? grantCount > 0 : owners.size > 0
}
