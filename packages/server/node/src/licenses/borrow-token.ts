import type { Ledger, Result } from '@tranca/ledger'
import { FieldError, signBorrowToken } from '@tranca/license-key'
import type { ResultOf } from '@tranca/protocol'
import type { BorrowKey } from './borrow-key.ts'

/**
 * Returns the signed token for a loan of license units for offline use. Only data from the ledger is signed, so that
 * every leader returns the same token. `borrow` is the ticket (id) of the loan.
 */
export function borrowToken(ledger: Ledger, borrow: string, { privateKeyPem }: BorrowKey): Result {
  const found = ledger.query({ op: 'license.borrowed', borrow, limit: 1 })
  if (!found.ok) return found
  const one = (found.value as ResultOf<'license.borrowed'>).borrows[0]!
  const validity = ledger.query({ op: 'license.validity' })
  if (!validity.ok) return validity
  const { installationId } = validity.value as ResultOf<'license.validity'>
  const { product, user, units, sinceMs, untilMs } = one
  try {
    const token = signBorrowToken(
      {
        format: 1,
        kind: 'borrow',
        installationId,
        product,
        user,
        units,
        borrow,
        until: new Date(untilMs).toISOString(),
        issuedAt: new Date(sinceMs).toISOString(),
      },
      privateKeyPem,
    )
    return { ok: true, value: { token } }
  } catch (error) {
    // A `FieldError` means that a value that the ledger accepted, such as a user name, is not allowed in a signed
    // token. Report that as an invalid request, and rethrow all other errors.
    if (!(error instanceof FieldError)) throw error
    const { field, value, expected } = error
    return { ok: false, cause: 'invalid', detail: { field, value, expected } }
  }
}
