import type { Core } from '../core.ts'
import type { Timed, Timers } from '../timers.ts'

/** A timer for a license timeout. It runs the callback `fire` at the cluster time `deadlineMs`. */
export class Deadline implements Timed {
  readonly timer = 'license'
  readonly deadlineMs: number
  readonly order: number
  readonly fire: () => void
  /** A copy of this timer in `pool.dues`, the list from which a refusal reports when a license unit may become free. */
  twin: Deadline | undefined = undefined
  heapAt = -1

  constructor(deadlineMs: number, order: number, fire: () => void) {
    this.deadlineMs = deadlineMs
    this.order = order
    this.fire = fire
  }
}

/** The part of a pool that timers need: its list of the timers that may free license units. */
interface DuePool {
  readonly dues: Timers
}

/**
 * Sets a timer that may free license units of the pool. The timer is also added to the pool's own list, so that a
 * refusal can say when a unit may become free.
 */
export function arm(
  core: Core,
  pool: DuePool,
  deadlineMs: number,
  order: number,
  fire: () => void,
): Deadline {
  const deadline: Deadline = new Deadline(deadlineMs, order, () => {
    disarm(core, pool, deadline)
    fire()
  })
  deadline.twin = new Deadline(deadlineMs, order, fire)
  core.timers.set(deadline)
  pool.dues.set(deadline.twin)
  return deadline
}

export function disarm(core: Core, pool: DuePool, deadline: Deadline): void {
  core.timers.clear(deadline)
  if (deadline.twin !== undefined) pool.dues.clear(deadline.twin)
}
