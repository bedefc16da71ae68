import type { Namespace } from '../capacity/namespace.ts'
import { LEASES_APART_LEVEL } from '../levels.ts'

/** Returns true for the session of a lock lease. Every client library opens such a session under the name `lease`. */
export function isLeaseSession({
  detached,
  client,
}: {
  readonly detached: boolean
  readonly client: string
}): boolean {
  return detached && client === 'lease'
}

/**
 * Returns the two counts of a namespace to which the limit `sessionsMax` applies: the sessions of programs, and those
 * of lock leases and seats. Below feature level 9, both counts are the number of all its sessions.
 */
export function sessionCountsOf(
  level: number,
  { sessionCount = 0, leaseCount = 0 }: Partial<Pick<Namespace, 'sessionCount' | 'leaseCount'>> = {},
): { readonly programs: number; readonly leases: number } {
  if (level < LEASES_APART_LEVEL) return { programs: sessionCount, leases: sessionCount }
  return { programs: sessionCount - leaseCount, leases: leaseCount }
}
