/** The state of an invoice number at the tax authority. `NumberState` in the client library explains each value. */
export type RowState =
  'document' | 'voided' | 'rejected' | 'unanswered' | 'offline' | 'contingency' | 'signed'
