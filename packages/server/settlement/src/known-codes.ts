import type { Requester } from '@tranca/client/internal'
import { passing } from '@tranca/client/internal'
import { listCountersOf } from './counter-keys.ts'

/** Returns the companies and branches of a namespace's counters, or none if the caller may not list them. */
export async function codesIn(session: Requester): Promise<Set<string>> {
  const counters = await listCountersOf(session, [session.namespace]).catch(passing('denied'))
  return new Set(
    counters instanceof Error
      ? []
      : counters.flatMap(({ scope }) => [scope.company.trim(), scope.branch.trim()]),
  )
}
