/**
 * What the tax authority is known to have for a number:
 * - `document`: an authorized or canceled document, or one that was denied with a protocol.
 * - `voided`: an accepted declaration that the number will never be used (*inutilização*).
 * - `rejected`: nothing, because it has rejected the invoice.
 * - `unanswered`: unknown, because the invoice is signed but has no answer.
 * - `offline`: nothing yet. The invoice was issued offline, and its time for sending has not ended.
 * - `signed`: unknown, because the ERP keeps signed invoices without any answers.
 */
export type NumberState = 'document' | 'voided' | 'rejected' | 'unanswered' | 'offline' | 'signed'
