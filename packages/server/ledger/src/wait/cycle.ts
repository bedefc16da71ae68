import type { Waiter } from '../graph.ts'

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

export type Cycle = {
  readonly victim: Waiter
  readonly members: readonly CycleMember[]
  /**
   * A request that can break the deadlock cycle by overtaking a lock queue, if there is one. It holds something that
   * another request waits for, and itself waits only because of its position in that queue.
   */
  readonly passer: Waiter | undefined
}

/**
 * Builds the description of a deadlock cycle, and chooses its victim: the waiting request with the lowest priority, or
 * the youngest among equals.
 *
 * @param isBehind for each request, whether it waits for the next one only because of their positions in a queue
 */
export function cycleOf(
  waiters: readonly Waiter[],
  members: readonly CycleMember[],
  isBehind: readonly boolean[],
): Cycle {
  let victim = waiters[0]!
  for (const waiter of waiters) if (isBetterVictim(waiter, victim)) victim = waiter
  const passer = waiters.find(
    ({ claims }, at) => isBehind[at] && !isBehind.at(at - 1) && claims[0]?.resource.kind === 'lock',
  )
  return { victim, members, passer }
}

function isBetterVictim(a: Waiter, b: Waiter): boolean {
  return a.priority < b.priority || (a.priority === b.priority && a.order > b.order)
}
