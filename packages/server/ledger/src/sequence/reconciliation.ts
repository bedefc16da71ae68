import type { Row, RowKey } from '../rows.ts'

/** A span of a sequence's numbers that may cross periods. Both ends have the form `period/value`. */
export interface ReconciledSpan {
  readonly from: string
  readonly to: string
}

export interface ReconciliationRow {
  /** The creation order of this comparison result. */
  readonly order: number
  readonly documents: number
  readonly differences: number
  /**
   * The span from the first to the last number that differs from the ERP's documents. It is absent if there is no
   * difference, or if the positions of the differences are unknown.
   */
  readonly span?: ReconciledSpan
  /** The differing numbers that are on documents, in ascending order. A span may also cover numbers between them. */
  readonly onDocuments?: readonly ReconciledSpan[]
  readonly inFlight: number
  readonly client: string
  readonly wallMs: number
  /**
   * The position of the latest counter of this company and branch at the time of the comparison, as
   * `<period>\0<last number>`. It is empty if there was no counter.
   */
  readonly position: string
}

/**
 * The result of the last comparison between a sequence's numbers and the ERP's documents, for one company and branch.
 * The row key is `C/<sequence>\0<company>\0<branch>`.
 */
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
