import { FieldError, shownValue } from './field-error.ts'

/**
 * Why a key file is not accepted:
 * - `damaged`: not exactly the bytes that the vendor wrote;
 * - `unknownFormat`: written by a newer version of the vendor's tools;
 * - `invalid`: readable, but a field breaks a rule;
 * - `otherVendor`: signed with another key than the configured one.
 */
export type KeyCause = 'damaged' | 'unknownFormat' | 'invalid' | 'otherVendor'

/**
 * Why a borrow token is not accepted. The causes are those of key files, and:
 * - `otherInstallation`: signed with the key of another installation;
 * - `expired`: the loan has ended.
 */
export type BorrowTokenCause = Exclude<KeyCause, 'otherVendor'> | 'otherInstallation' | 'expired'

export interface KeyDetail {
  /** Path such as `body.products[2].quantity`; `file` for the whole. */
  readonly field: string
  /** The value found, shortened, as JSON. */
  readonly value: string
  readonly expected: string
  /** For `otherVendor`. `retired`: the key that signed has a successor. `rival`: it is a second successor of a retired key. */
  readonly succession?: 'retired' | 'rival'
}

export interface Refusal<C extends string> {
  readonly ok: false
  readonly cause: C
  readonly detail: KeyDetail
}

export type KeyRefusal = Refusal<KeyCause>

export function refuse<const C extends string>(
  cause: C,
  field: string,
  value: unknown,
  expected: string,
): Refusal<C> {
  return { ok: false, cause, detail: { field, value: shownValue(value), expected } }
}

/** Converts a failed check into a refusal; any other error is thrown further. */
export function refuseFor<const C extends string>(cause: C, error: unknown): Refusal<C> {
  if (!(error instanceof FieldError)) throw error
  const { field, value, expected } = error
  return { ok: false, cause, detail: { field: field === '' ? 'file' : field, value, expected } }
}
