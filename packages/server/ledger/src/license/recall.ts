import type { SessionCommand } from '../operation.ts'
import { type Found, refuse } from '../result.ts'
import type { Borrow } from './borrowed.ts'
import { giveBack, loanById } from './lend.ts'

// `license.recall` lets an administrator return a borrowed unit by the loan's id, without the borrower's secret ticket.

interface Looked extends Found {
  readonly entry: Borrow
}

export const licenseRecall: SessionCommand<'license.recall', Looked> = {
  look({ licenses }, _session, { borrow }) {
    const entry = loanById(licenses, borrow)
    return entry === undefined ? refuse('unknownBorrow', { borrow }) : { ok: true, entry }
  },

  take({ licenses, history }, session, _request, { entry }) {
    const value = giveBack(licenses, entry)
    history.record('license.recalled', session, {
      name: String(value.product),
      value: value.user,
      ...(entry.namespace !== undefined && { namespace: entry.namespace }),
    })
    return { ok: true, value }
  },
}
