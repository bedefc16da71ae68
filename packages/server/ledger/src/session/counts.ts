import type { Namespace } from '../capacity/namespace.ts'

/**
 * Returns true if the session exists only for a lock lease: a lock that is held for a fixed time, even if its process
 * ends. Every client library opens such a session with the client name `lease`.
 */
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
 * Returns the two session counts of a namespace. The limit `sessionsMax` applies to each count separately. `programs`
 * counts ordinary sessions, and `leases` counts those that only hold a lock or licenses for a fixed time.
 */
export function sessionCountsOf({
  sessionCount = 0,
  leaseCount = 0,
}: Partial<Pick<Namespace, 'sessionCount' | 'leaseCount'>> = {}): {
  readonly programs: number
  readonly leases: number
} {
  return { programs: sessionCount - leaseCount, leases: leaseCount }
}
