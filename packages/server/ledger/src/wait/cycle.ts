import type { ResourceHold } from '../graph.ts'
import type { Waiter } from '../waiter.ts'

/**
 * One owner in a deadlock cycle, with the name of the resource (for licenses, also the product) for which it waits on
 * the next owner.
 */
export type CycleMember = {
  readonly session: number
  readonly owner: string
  readonly name: string
  readonly product?: number
}

/** One waiting request in a cycle. */
export type Link = {
  readonly waiter: Waiter
  /** The hold that this request keeps, and that the previous request waits for. Undefined if that one waits for something else. */
  readonly kept: ResourceHold | undefined
}

export type Cycle = {
  readonly links: readonly Link[]
  readonly victim: Waiter
  readonly members: readonly CycleMember[]
  /**
   * A request that can break the deadlock cycle by overtaking a lock queue, if there is one. It holds something that
   * another request waits for, and itself waits only because of its position in that queue.
   */
  readonly passer: Waiter | undefined
}

/**
 * Builds the description of a deadlock cycle.
 *
 * @param isBehind for each request, whether it waits for the next one only because of their positions in a queue
 * @param holds for each request, the hold of the next one that it waits for, if any
 */
export function cycleOf(
  waiters: readonly Waiter[],
  members: readonly CycleMember[],
  isBehind: readonly boolean[],
  holds: readonly (ResourceHold | undefined)[],
): Cycle {
  const passer = waiters.find(
    ({ claims }, at) => isBehind[at] && !isBehind.at(at - 1) && claims[0]?.resource.kind === 'lock',
  )
  const links = waiters.map((waiter, at) => ({ waiter, kept: holds.at(at - 1) }))
  return { victim: victimOf(waiters), members, passer, links }
}

/** Returns `passes` of the lock on whose account the cycle's passer overtakes. */
export function passesOf({ passer, links }: Cycle): number {
  return links.find(({ waiter }) => waiter === passer)?.kept?.passes ?? 0
}

/** Chooses the request to refuse: the one with the lowest priority, or the youngest among equals. */
export function victimOf(waiters: readonly Waiter[]): Waiter {
  return waiters.reduce((victim, waiter) => (isBetterVictim(waiter, victim) ? waiter : victim))
}

/**
 * Returns the `order` of the oldest request that the cycle's passer must overtake. The requests before that one are in no
 * such cycle, and keep their turn.
 */
export function oldestPassedIn({ passer, links }: Cycle): number {
  const from = links.findIndex(({ waiter }) => waiter === passer)
  const next = [...links.slice(from + 1), ...links.slice(0, from + 1)]
  // The requests up to the next link with a hold are those behind which the passer stands. The last of them waits for that hold.
  const end = next.findIndex(({ kept }) => kept !== undefined)
  if (end < 1) return 0
  const hold = next[end]!.kept!
  let oldest = next[end - 1]!.waiter.order
  // Older requests for the same hold would each close a further cycle, so they are overtaken in the same step.
  const queues = new Set(passer!.claims.map(({ resource }) => resource))
  for (let claim = hold.resource.firstClaim!; claim.waiter.order < oldest; claim = claim.next!) {
    if (claim.isBlockedBy(hold) && claim.waiter.claims.some(({ resource }) => queues.has(resource)))
      oldest = claim.waiter.order
  }
  return oldest
}

function isBetterVictim(a: Waiter, b: Waiter): boolean {
  return a.priority < b.priority || (a.priority === b.priority && a.order > b.order)
}
