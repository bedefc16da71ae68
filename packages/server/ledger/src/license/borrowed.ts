import type { Row, RowKey } from '../rows.ts'
import type { Deadline } from './deadline.ts'
import type { BorrowRow } from './row-shapes.ts'
import type { Seat } from './seat.ts'

/** A loan: a license unit that a user has borrowed for offline use. Stored as row `b/<id>`. */
export class Borrow implements Row {
  /** The public id of the loan. It is not a secret. */
  readonly id: string
  readonly order: number
  seat: Seat
  /**
   * The unguessable part of the loan's ticket, so that the ticket proves who borrowed the unit. Empty for loans that
   * earlier releases stored without one.
   */
  readonly secret: string
  /** The namespace of the session that borrowed the unit. Undefined in rows that earlier releases wrote. */
  readonly namespace: string | undefined
  /**
   * The start (`sinceMs`) and the end (`untilWallMs`) of the loan, on the ledger's calendar. The loan's signed token is
   * built from these times, so every leader builds the same token.
   */
  readonly sinceMs: number
  readonly untilWallMs: number
  /** The end of the loan in cluster time. It is recomputed when the ledger's calendar changes. */
  deadlineMs: number
  /**
   * True once a signed offline token has been issued for the loan. Anyone with a copy of the token can use the unit
   * until the loan ends, and the token cannot be revoked.
   */
  isOut: boolean
  /** True if the loan was returned early. Its unit still counts as used until the original end of the loan. */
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
