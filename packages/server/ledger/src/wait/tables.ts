import { callKinds } from '../graph.ts'
import { JobWaiter } from '../job/waits.ts'
import { CheckoutWaiter } from '../license/checkout.ts'
import { LockWaiter } from '../lock/acquire.ts'
import { count, flag, list, ms, optional, rowOf, type TypeOf, text, tuple, whole } from '../row-shape.ts'
import { PermitWaiter } from '../semaphore/acquire.ts'
import type { State } from '../state.ts'
import { byKey, type Table } from '../table.ts'
import type { Waiter } from '../waiter.ts'
import { oneClaim } from './claims.ts'
import { CycleCheck } from './hinted-cycles.ts'

const shape = rowOf({
  session: count,
  owner: text,
  order: count,
  id: count,
  waitMs: ms,
  priority: whole,
  /** The cluster time at which the waiting request's timer is due, or -1 if the request has no timer. */
  deadlineMs: ms,
  sinceMs: ms,
  body: count,
  request: optional(text),
  within: optional(list(count)),
  inside: optional(list(text)),
  unsure: optional(flag),
  /**
   * The waiting request's own deadline, or -1 if it has no deadline. The field is present only while `deadlineMs` holds
   * the time of a periodic deadlock check instead.
   */
  laterMs: optional(ms),
  overdue: optional(flag),
  passing: optional(flag),
  claims: oneClaim,
  ofTask: optional(flag),
  scoped: optional(flag),
  /**
   * Present if a lock request repeats names. For each item in the request's list of locks, it has the index in the list
   * without duplicates.
   */
  places: optional(list(count)),
  /** The kind of call, as an index into `callKinds`. Absent if the owner itself will be the holder. */
  call: optional(count),
  proofs: optional(list(count)),
  hints: optional(list(count)),
  passes: optional(count),
  passesFrom: optional(count),
  /** The timer of a cycle with a hint: [its end in cluster time (ms), its `order`]. */
  check: optional(tuple(ms, count)),
})
export type WaiterRow = TypeOf<typeof shape>

/**
 * The stored table of waiting requests. They refer to the locks, semaphores and licenses that they wait for, so this
 * table is restored after those.
 */
export const waiterTable: Table<'w', WaiterRow> = {
  shape,
  order: byKey,
  *rows({ sessions }) {
    for (const session of sessions.table.values()) yield* session.waiting.values()
  },
  restore(state, rows, { atEnd }) {
    for (const { value } of rows) {
      const waiter = restoreWaiter(state, value)
      waiter.stored = true
      waiter.isOverdue = value.overdue === true
      waiter.laterMs = value.laterMs === -1 ? Number.POSITIVE_INFINITY : value.laterMs
      waiter.isPassing = value.passing === true
      waiter.passesFrom = value.passesFrom ?? 0
      waiter.passes = value.passes ?? 0
      waiter.check = value.check && new CycleCheck(waiter, ...value.check)
      atEnd(() => state.waiters.enqueue(waiter))
    }
  },
}

function restoreWaiter({ sessions, locks, semaphores, licenses, jobWaits }: State, row: WaiterRow): Waiter {
  const deadlineMs = row.deadlineMs < 0 ? Number.POSITIVE_INFINITY : row.deadlineMs
  const fields = { ...row, deadlineMs, call: row.call === undefined ? undefined : callKinds[row.call] }
  const owner = sessions.get(row.session).owner(row.owner)
  const { claims } = row
  if ('license' in claims) return CheckoutWaiter.restore(licenses, owner, claims.license, fields)
  if ('command' in claims) return new JobWaiter(jobWaits, owner, fields, claims.command)
  if ('locks' in claims) {
    const ifScoped = row.ofTask ? 'scope' : 'scopes'
    const belonging = row.scoped ? ifScoped : row.ofTask ? 'task' : 'owner'
    const waiter = new LockWaiter(locks, owner, fields, { belonging, places: row.places })
    waiter.addClaims(
      claims.locks.map(([name, exclusive]) => ({ name, mode: exclusive ? 'exclusive' : 'shared' })),
    )
    return waiter
  }
  const waiter = new PermitWaiter(semaphores, owner, fields)
  waiter.addClaims(claims.semaphores)
  return waiter
}
