import type { Row, RowKey } from '../rows.ts'
import type { Deadline } from './deadline.ts'
import type { BorrowRow } from './row-shapes.ts'
import type { Seat } from './seat.ts'

/** A unit that went with its user. Row `b/<id>`. */
export class Borrow implements Row {
  /** Everybody may know it. */
  readonly id: string
  readonly order: number
  seat: Seat
  /** Nobody can guess it: who has the ticket has borrowed the unit. Empty for units lent below the level that knows it. */
  readonly secret: string
  /** Of the session that borrowed it. Undefined below feature level 8. */
  readonly namespace: string | undefined
  /** The calendar of the ledger at both ends: tokens are made from them, the same by whoever leads. */
  readonly sinceMs: number
  readonly untilWallMs: number
  /** The same end in cluster time. It follows the calendar. */
  deadlineMs: number
  /** A token was handed out: whoever has a copy can use the unit until the end, and nobody can call it back. */
  isOut: boolean
  /** It was given back, and counts until its end. */
  isReturned: boolean
  deadline: Deadline | undefined = undefined
  dirtyAt = -1
  stored = false
  gone = false

  constructor(seat: Seat, order: number, fields: Omit<BorrowRow, 'seat' | 'order'>) {
    const { sinceMs, untilWallMs, deadlineMs, secret = '', out = false, returned = false } = fields
    this.id = `B${order}`
    this.seat = seat
    this.order = order
    this.secret = secret
    this.namespace = fields.namespace
    this.sinceMs = sinceMs
    this.untilWallMs = untilWallMs
    this.deadlineMs = deadlineMs
    this.isOut = out
    this.isReturned = returned
  }

  get ticket(): string {
    return this.secret === '' ? this.id : `${this.id}-${this.secret}`
  }

  rowKey(): RowKey<'b'> {
    return `b/${this.id}`
  }

  rowValue(): BorrowRow {
    const { order, sinceMs, untilWallMs, deadlineMs, secret, isOut, isReturned } = this
    return {
      seat: this.seat.id,
      order,
      sinceMs,
      untilWallMs,
      deadlineMs,
      ...(secret !== '' && { secret }),
      ...(isOut && { out: true }),
      ...(isReturned && { returned: true }),
      ...(this.namespace !== undefined && { namespace: this.namespace }),
    }
  }
}
