import type { Row, RowKey } from '../rows.ts'
import type { Timed } from '../timers.ts'

/**
 * The lease of one owner in a session without a connection. When the lease runs out, the owner is released, so that a
 * dead thread does not keep its locks for as long as its application server runs. Its row is `L/<session>/<owner>`.
 */
export class OwnerLease implements Row, Timed {
  readonly timer = 'lease'
  readonly session: number
  readonly owner: string
  readonly order: number
  leaseMs: number
  deadlineMs: number
  heapAt = -1
  dirtyAt = -1
  stored = false
  gone = false

  constructor(session: number, owner: string, { leaseMs, deadlineMs, order }: OwnerLeaseRow) {
    this.session = session
    this.owner = owner
    this.leaseMs = leaseMs
    this.deadlineMs = deadlineMs
    this.order = order
  }

  rowKey(): RowKey<'L'> {
    return `L/${this.session}/${this.owner}`
  }

  rowValue(): OwnerLeaseRow {
    const { leaseMs, deadlineMs, order } = this
    return { leaseMs, deadlineMs, order }
  }
}

export type OwnerLeaseRow = {
  readonly leaseMs: number
  readonly deadlineMs: number
  readonly order: number
}
