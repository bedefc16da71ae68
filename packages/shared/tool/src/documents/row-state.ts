/** What the tax authority has for a row's number. `NumberState` in the client library explains each value. */
export type RowState = 'document' | 'voided' | 'rejected' | 'unanswered' | 'offline' | 'signed'
