import type { RequestOf } from '@tranca/protocol'
import type { Holder } from './contract.ts'
import type { Core } from './core.ts'
import type { Resource } from './graph.ts'
import type { Limits } from './limits.ts'
import type { LockHold } from './lock/lock.ts'

// Returns the holders of a lock or semaphore for a read. If the list reaches its length limit, the result also has the
// total count of holders.

export function holdersOf(resource: Resource, { holdersShownMax }: Limits) {
  const holders = resource.holders(holdersShownMax)
  if (holders.length < holdersShownMax) return { holders }
  let holderCount = 0
  for (let hold = resource.firstHold; hold !== undefined; hold = hold.nextOfResource) holderCount += 1
  return { holders, holderCount }
}

/** Returns the holders of a lock or semaphore for a refusal. A resource that does not exist has none. */
export function refusalHolders(resource: Resource | undefined, { limits }: Core) {
  return resource === undefined ? { holders: [] } : { ...holdersOf(resource, limits), ...leaseOf(resource) }
}

/** Returns the fields of a refusal that describe the user's lease of a lock, or undefined if it has none. */
function leaseOf({ kind, firstHold, holdCount }: Resource) {
  const lease = kind === 'lock' ? (firstHold as LockHold | undefined)?.lease : undefined
  if (lease === undefined) return undefined
  const { owner, sinceMs } = lease.hold
  const { untilMs } = lease
  return {
    user: owner.name,
    application: owner.session.client,
    sinceMs,
    untilMs,
    ...(holdCount > 1 && { isSaving: true }),
  }
}

/**
 * Returns the holders of a lock or semaphore for a read that may filter them by `owner`, or page through them with
 * `holdersFrom`.
 */
export function filteredHolders(resource: Resource, limits: Limits, { holdersFrom, owner }: HoldersAsked) {
  if (holdersFrom === undefined && owner === undefined) return holdersOf(resource, limits)
  const holders: Holder[] = []
  let holderCount = 0
  for (let hold = resource.firstHold; hold !== undefined; hold = hold.nextOfResource) {
    if (owner !== undefined && hold.owner.name !== owner) continue
    if (holderCount++ >= (holdersFrom ?? 0) && holders.length < limits.entriesShownMax)
      holders.push(hold.view())
  }
  return { holders, holderCount, holdersFrom: holdersFrom ?? 0 }
}

type HoldersAsked = Pick<RequestOf<'lock.get'>, 'holdersFrom' | 'owner'>

export function queueOf(resource: Resource, { entriesShownMax }: Limits) {
  const queue = resource.queue(entriesShownMax)
  return queue.length < entriesShownMax ? { queue } : { queue, queueLength: resource.claimCount }
}
