import type { Waiter } from '../graph.ts'

/** One who waits in a circle, and the name (or for licenses the product) at which it waits for the next. */
export type CycleMember = {
  readonly session: number
  readonly owner: string
  readonly name: string
  readonly product?: number
}

export type Cycle = {
  readonly victim: Waiter
  readonly members: readonly CycleMember[]
  /** A request that keeps what another waits for, and is itself in the cycle only by its place in the queue of a lock. */
  readonly passer: Waiter | undefined
}

/**
 * The victim is the waiter with the lowest priority. With equal priorities, it is the youngest one.
 *
 * @param isBehind for each waiter, whether it waits for the next one only because of their places in a queue
 */
export function cycleOf(
  waiters: readonly Waiter[],
  members: readonly CycleMember[],
  isBehind: readonly boolean[],
): Cycle {
  let victim = waiters[0]!
  for (const waiter of waiters) if (isRatherVictim(waiter, victim)) victim = waiter
  const passer = waiters.find(
    ({ claims }, at) => isBehind[at] && !isBehind.at(at - 1) && claims[0]?.resource.kind === 'lock',
  )
  return { victim, members, passer }
}

function isRatherVictim(a: Waiter, b: Waiter): boolean {
  return a.priority < b.priority || (a.priority === b.priority && a.order > b.order)
}
