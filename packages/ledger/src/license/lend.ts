import type { ResultOf } from '@tranca/protocol'
import type { Borrow } from './borrowed.ts'
import { arm, disarm } from './deadline.ts'
import type { Licenses } from './licenses.ts'

/** Also for restore. */
export function lend(licenses: Licenses, entry: Borrow): void {
  entry.seat.borrows += 1
  entry.seat.pool.borrowed += 1
  licenses.borrows.set(entry.id, entry)
  licenses.loans.add(entry)
  armEnd(licenses, entry)
}

function armEnd(licenses: Licenses, entry: Borrow): void {
  const { core } = licenses
  const end = () => endBorrow(licenses, entry, 'over')
  entry.deadline = arm(core, entry.seat.pool, entry.deadlineMs, entry.order, end)
}

/** The calendar was told anew: a unit counts as long as its token is good, by the same calendar. */
export function followCalendar(licenses: Licenses): void {
  licenses.delegated.follow()
  if (!licenses.isStrict) return
  const { core, validity } = licenses
  const nowMs = validity.nowMs()
  for (const entry of [...licenses.borrows.values()]) {
    const leftMs = entry.untilWallMs - nowMs
    if (leftMs <= 0) {
      endBorrow(licenses, entry, 'over')
      continue
    }
    const deadlineMs = core.timeMs + leftMs
    if (deadlineMs === entry.deadlineMs) continue
    if (entry.deadline !== undefined) disarm(core, entry.seat.pool, entry.deadline)
    entry.deadlineMs = deadlineMs
    armEnd(licenses, entry)
    core.rows.mark(entry)
  }
}

/** By its ticket. */
export function borrowedBy(licenses: Licenses, ticket: string): Borrow | undefined {
  const entry = borrowedAs(licenses, ticket)
  return entry?.ticket === ticket ? entry : undefined
}

/** By its id, or a ticket that is not checked. One that was given back is nobody's any more. */
export function borrowedAs({ borrows }: Licenses, id: string): Borrow | undefined {
  const entry = borrows.get(id.split('-', 1)[0]!)
  return entry?.isReturned === true ? undefined : entry
}

/**
 * Before its time is over. A token cannot be called back, so its unit counts until the end, whoever says that all copies are
 * gone: else borrowing and giving back in turns would make any number of good tokens from one unit.
 */
export function giveBack(licenses: Licenses, entry: Borrow): ResultOf<'license.returnBorrowed'> {
  const { pool, subject } = entry.seat
  const value = { product: pool.product, user: subject.user }
  if (!entry.isOut) {
    endBorrow(licenses, entry, 'returned')
    return value
  }
  entry.isReturned = true
  licenses.core.rows.mark(entry)
  // If the user has given back another one, the one that ends last is enough to keep the unit.
  const isOther = (each: Borrow) => each !== entry && each.seat === entry.seat && each.isReturned
  const other = [...licenses.borrows.values()].find(isOther)
  if (other === undefined) return { ...value, countsUntilMs: entry.untilWallMs }
  const [sooner, later] = other.untilWallMs < entry.untilWallMs ? [other, entry] : [entry, other]
  endBorrow(licenses, sooner, 'returned')
  return { ...value, countsUntilMs: later.untilWallMs }
}

export function endBorrow(licenses: Licenses, entry: Borrow, reason: string): void {
  const { core } = licenses
  const { seat, deadline } = entry
  const { pool } = seat
  if (deadline !== undefined) disarm(core, pool, deadline)
  licenses.borrows.delete(entry.id)
  licenses.loans.remove(entry)
  seat.borrows -= 1
  pool.borrowed -= 1
  core.rows.remove(entry)
  core.rows.mark(seat)
  if (entry.isOut) licenses.seats.noteUse(seat)
  licenses.seats.leave(seat)
  core.emitReason('license.returned', '', pool.label, 0, '', seat.subject.user, `${entry.id} ${reason}`)
}
