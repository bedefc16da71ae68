import type { ResultOf } from '@tranca/protocol'
import type { Borrow } from './borrowed.ts'
import { arm, disarm } from './deadline.ts'
import type { Licenses } from './licenses.ts'

/**
 * Registers a loan (a unit borrowed for offline use), and sets the timer for its end. It is also used when the ledger
 * is restored.
 */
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

/**
 * Recomputes the ends of offline loans and of units leased from the central cluster, after the ledger's calendar has
 * changed. A borrowed unit must count as used for as long as its token is valid by that calendar.
 */
export function followCalendar(licenses: Licenses): void {
  licenses.delegated.follow()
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

/**
 * Returns the loan that has exactly this ticket, including the ticket's secret part. Returns undefined if there is
 * none, or if it was returned.
 */
export function loanByTicket(licenses: Licenses, ticket: string): Borrow | undefined {
  const entry = loanById(licenses, ticket)
  return entry?.ticket === ticket ? entry : undefined
}

/**
 * Returns the loan with this id. A full ticket is also accepted, but its secret part is not checked. Returns undefined
 * for a loan that was already returned.
 */
export function loanById({ borrows }: Licenses, id: string): Borrow | undefined {
  const entry = borrows.get(id.split('-', 1)[0]!)
  return entry?.isReturned === true ? undefined : entry
}

/**
 * Handles the early return of a borrowed unit. An offline token cannot be revoked, so if one was issued, the unit
 * counts as used until the loan's end, even if the user claims to have deleted all copies. Without this rule, repeated
 * borrowing and returning would make any number of valid tokens from one unit.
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
  // Find another returned loan on the same unit. If there is one, only the loan that ends last is kept, because that is
  // enough to keep the unit counted.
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
