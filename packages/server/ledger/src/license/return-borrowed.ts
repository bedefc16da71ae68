import type { SessionCommand } from '../operation.ts'
import { type Found, refuse } from '../result.ts'
import type { Borrow } from './borrowed.ts'
import { giveBack, loanByTicket } from './lend.ts'

// `license.returnBorrowed` returns a borrowed license unit before the loan ends. The client must have the loan's
// ticket, but need not be the one that borrowed the unit.

interface Looked extends Found {
  readonly entry: Borrow
}

export const licenseReturnBorrowed: SessionCommand<'license.returnBorrowed', Looked> = {
  look({ licenses }, _session, { borrow }) {
    const entry = loanByTicket(licenses, borrow)
    return entry === undefined ? refuse('unknownBorrow', { borrow }) : { ok: true, entry }
  },

  take: ({ licenses }, _session, _request, { entry }) => ({ ok: true, value: giveBack(licenses, entry) }),
}
