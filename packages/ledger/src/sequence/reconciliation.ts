import type { Row, RowKey } from '../rows.ts'

/** Positions of the form `period/value`. */
export interface Span {
  readonly from: string
  readonly to: string
}

export interface ReconciliationRow {
  /** Below feature level 7, the oldest one goes first when there are too many. */
  readonly order: number
  readonly documents: number
  readonly differences: number
  /** From the first difference to the last. Absent: there is none, or they may be anywhere. */
  readonly span?: Span
  readonly inFlight: number
  readonly client: string
  readonly wallMs: number
  /** `period \0 last` of the latest counter of its company and branch at that time; '' without a counter. */
  readonly position: string
}

/** The last comparison with the documents of one company and branch. Row `C/<sequence>\0<company>\0<branch>`. */
export class Reconciliation implements Row {
  readonly key: string
  result: ReconciliationRow
  dirtyAt = -1
  stored = false
  gone = false

  constructor(key: string, result: ReconciliationRow) {
    this.key = key
    this.result = result
  }

  rowKey(): RowKey<'C'> {
    return `C/${this.key}`
  }

  rowValue(): ReconciliationRow {
    return this.result
  }
}
