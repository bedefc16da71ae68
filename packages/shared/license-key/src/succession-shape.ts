import { checkPublicKey } from './public-key.ts'
import { type Check, list, optional, record } from './shape.ts'
import { checkKeyId, checkSignature, type Signed } from './signed-text.ts'

/** Changes of the vendor's key in one file. They fit into the frame of a key file. */
export const SUCCESSIONS_MAX = 16

/** A key of the vendor hands over to the next one. Both are public keys: each the line inside of a PEM file. */
export interface Succession {
  readonly predecessor: string
  readonly successor: string
  /** By the predecessor. */
  readonly signature: string
  /** By the successor, so that nobody else can give it a predecessor. */
  readonly countersignature: string
}

/** What the vendor has signed. Its successions prove themselves, so the signature does not cover them. */
export interface VendorSigned<B> extends Signed<B> {
  /** From an earlier key of the vendor to the one that signed, the oldest first. */
  readonly successions?: readonly Succession[]
}

export const checkSuccessions: Check<readonly Succession[]> = list(
  record<Succession>({
    predecessor: checkPublicKey,
    successor: checkPublicKey,
    signature: checkSignature,
    countersignature: checkSignature,
  }),
  { min: 1, max: SUCCESSIONS_MAX, unique: ({ predecessor }) => predecessor, of: 'predecessor' },
)

/** Shape of something that the vendor has signed; throws a `FieldError`. */
export function checkVendorSigned<B>(checkBody: Check<B>): Check<VendorSigned<B>> {
  return record<VendorSigned<unknown>>({
    body: checkBody,
    signature: checkSignature,
    keyId: checkKeyId,
    successions: optional(checkSuccessions),
  }) as Check<VendorSigned<B>>
}
