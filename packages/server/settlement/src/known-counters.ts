import type { Requester } from '@tranca/client/internal'
import { passing } from '@tranca/client/internal'
import { listCountersOf } from './counter-keys.ts'

/** Returns the sequence, company and branch of a namespace's counters, or none if the caller may not list them. */
export async function knownCounters(
  session: Requester,
): Promise<Record<'name' | 'company' | 'branch', string>[]> {
  const counters = await listCountersOf(session, [session.namespace]).catch(passing('denied'))
  if (counters instanceof Error) return []
  return counters.map(({ name, scope }) => ({
    name,
    company: scope.company.trim(),
    branch: scope.branch.trim(),
  }))
}
