import { limits } from '@tranca/protocol'
import { quoted, ReconcileError } from './error.ts'
import { copyOf } from './memory.ts'

/**
 * What the tax authority is known to have for a number:
 * - `document`: an authorized or canceled document, or one that was denied with a protocol.
 * - `voided`: an accepted declaration that the number will never be used (*inutilização*).
 * - `rejected`: nothing, because it has rejected the invoice.
 * - `unanswered`: unknown, because the invoice is signed but has no answer.
 * - `offline`: nothing yet. The invoice was issued offline, and its time for sending has not ended.
 * - `contingency`: no authorization, although the invoice was issued offline or with an EPEC. It is rejected or overdue.
 * - `signed`: unknown, because the ERP keeps signed invoices without any answers.
 */
export type NumberState =
  'document' | 'voided' | 'rejected' | 'unanswered' | 'offline' | 'contingency' | 'signed'

/**
 * How a comparison treats a number that has a certain state at the tax authority, such as `voided`. In every state,
 * the number counts when the counter's last number is determined.
 */
export interface Meaning {
  /**
   * True if a number in this state counts as used when the cluster does not know whether it was: after a restore, or
   * because its reservation ended in doubt.
   */
  readonly isDocument: boolean
  /** True if a number in this state is certainly used, so that a record of it as unused (a gap record) is wrong. */
  readonly takesGapBack: boolean
  /**
   * What a correction does if the ERP lists the number, but the cluster would issue it again: mark it as `used`, record
   * it as a `gap`, or let it be `reissued`. After a restore, `reissued` is treated like `gap`.
   */
  readonly ifFree: 'used' | 'gap' | 'reissued'
  /**
   * The kind of difference that a comparison reports for a number in this state, until the cluster has recorded the
   * number as a gap (an unused number).
   */
  readonly finding?: 'voided' | 'unanswered' | 'rejected'
}

/** The meaning of each state. If several rows have the same number, the state that comes first here wins. */
export const meanings: Readonly<Record<NumberState, Meaning>> = {
  document: { isDocument: true, takesGapBack: true, ifFree: 'used' },
  // An invoice from contingency has left the company, and the law forbids voiding its number.
  contingency: { isDocument: true, takesGapBack: true, ifFree: 'used' },
  offline: { isDocument: true, takesGapBack: true, ifFree: 'used' },
  voided: { isDocument: false, takesGapBack: false, ifFree: 'gap', finding: 'voided' },
  signed: { isDocument: true, takesGapBack: false, ifFree: 'used' },
  unanswered: { isDocument: false, takesGapBack: false, ifFree: 'gap', finding: 'unanswered' },
  rejected: { isDocument: false, takesGapBack: false, ifFree: 'reissued', finding: 'rejected' },
}

export const numberStates = Object.keys(meanings) as readonly NumberState[]

/** The state of one number, with the authority's protocol number if the number is voided. */
export interface TaxStatus {
  readonly state: NumberState
  readonly protocol?: string
}

/**
 * Returns the state and protocol of a row of the ERP's document list.
 *
 * @throws ReconcileError if the state is unknown, or the protocol is not a short printable text
 */
export function taxStatusOf(
  row: { readonly taxState?: unknown; readonly taxProtocol?: unknown },
  line: number,
): TaxStatus {
  const state = numberStates.find((one) => one === (row.taxState ?? 'document'))
  if (state === undefined)
    throw new ReconcileError('state', {
      line,
      value: quoted(row.taxState),
      expected: numberStates.join(', '),
    })
  if (state !== 'voided') return { state }
  const given = row.taxProtocol ?? ''
  if (typeof given !== 'string' || /\p{Cc}/u.test(given) || Buffer.byteLength(given) > limits.nameSizeMax)
    throw new ReconcileError('code', {
      line,
      field: 'taxProtocol',
      value: quoted(given),
      expected: limits.nameSizeMax,
    })
  const protocol = copyOf(given.trim())
  return protocol === '' ? { state } : { state, protocol }
}
