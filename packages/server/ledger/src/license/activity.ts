import type { Core } from '../core.ts'
import type { Session } from '../graph.ts'
import type { Grant } from './grant.ts'

// When an owner uses locks, semaphores, codes or numbers, all its license grants count as active, so they do not reach
// their idle timeout. Only the owner's oldest grant stores the time of this activity, and an idle timer reads that time
// when it fires. So the cost of a command does not depend on the number of grants.

/**
 * Returns true for the operations that count as activity for all license grants of their owner: those on locks,
 * semaphores, codes and sequences, and bundles. A license operation keeps only the grant that it names active, because
 * one owner may hold the grants of many users.
 */
export function isWork(op: string): boolean {
  return ['lock', 'semaphore', 'code', 'sequence', 'bundle'].includes(op.split('.')[0]!)
}

export function noteWork(core: Core, session: Session, owner: string): void {
  const grant = session.owners.get(owner)?.oldestGrant as Grant | undefined
  if (grant === undefined || grant.worked?.timeMs === core.timeMs) return
  grant.worked = { timeMs: core.timeMs, wallMs: core.wallMs }
  core.rows.mark(grant)
}

/**
 * Moves the time of the owner's last activity to the owner's next grant, if the grant that is ending is the oldest one.
 * Only the oldest grant of an owner stores this time.
 */
export function passOnWork(core: Core, grant: Grant): void {
  const { owner, worked } = grant
  if (owner.oldestGrant !== grant) return
  let holding = grant.nextOfOwner
  while (holding !== undefined && holding.kind !== 'grant') holding = holding.nextOfOwner
  const next = holding as Grant | undefined
  owner.oldestGrant = next
  if (next === undefined || worked === undefined) return
  next.worked = worked
  core.rows.mark(next)
}
