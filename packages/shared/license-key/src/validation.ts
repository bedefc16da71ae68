import { FieldError } from './field-error.ts'
import { PRODUCT_ID_MAX, SERIAL_MAX, USAGE_CAUSES_MAX, USAGE_FEATURES_MAX, USAGE_ROWS_MAX } from './limits.ts'
import type { KeyRefusal } from './refusal.ts'
import { type Check, day, id, instant, integer, list, mapOf, oneOf, optional, record } from './shape.ts'
import type { Succession } from './succession-shape.ts'

/** The use of a product on one day (UTC), without sessions of homologation beside others; no user is named. */
export interface UsageDay {
  readonly day: string
  readonly product: number
  /** Units x milliseconds in use. */
  readonly unitMs: number
  readonly checkouts: number
  readonly peak: number
  /** Users who were refused on that day. */
  readonly denied: number
  /** These users by cause, such as `exhausted`; only installations with an identity send them. */
  readonly causes?: Readonly<Record<string, number>>
  /** The hours of the day (UTC), 24 numbers each; `denied` has the units that refused users lacked. Only installations with an identity send them. */
  readonly hours?: { readonly peaks: readonly number[]; readonly denied: readonly number[] }
  /** The same use by the id of the feature. Only for a service that has said whether it needs usage. */
  readonly features?: Readonly<Record<string, Pick<UsageDay, 'unitMs' | 'checkouts' | 'peak' | 'denied'>>>
}

/** The request that a node sends to the vendor once a day. */
export interface ValidationRequest {
  readonly installationId: string
  /** Of the installed license key. */
  readonly serial: number
  /** Name of the cluster that sends the request. */
  readonly cluster: string
  /** A new random value for each request; 16 to 64 letters and digits. */
  readonly nonce: string
  /** Whole days since the last validation, if the installation sends them; at most 1 000 rows. */
  readonly usage?: readonly UsageDay[]
  /** With `usage`: that the request comes from the owner of the key. See `request-proof.ts`. */
  readonly proof?: string
}

/** The vendor signs this if the key is valid. `kind` distinguishes it from the bodies of keys. */
export interface Validation {
  readonly format: 1
  readonly kind: 'validation'
  readonly installationId: string
  readonly serial: number
  /** The nonce of the request, so that an answer cannot be used twice. */
  readonly nonce: string
  readonly validatedAt: string
}

export interface ValidationFile {
  readonly body: Validation
  /** Ed25519 over the canonical form of the body, in base64. */
  readonly signature: string
  readonly keyId: string
  /** As in a key file. */
  readonly successions?: readonly Succession[]
}

export type ReadValidation =
  { readonly ok: true; readonly body: Validation; readonly successions?: readonly Succession[] } | KeyRefusal

/** A random value that is used once. */
export const checkNonce: Check<string> = (value, field) => {
  if (typeof value !== 'string' || !/^[A-Za-z0-9]{16,64}$/.test(value)) {
    throw new FieldError(field, value, '16 to 64 letters and digits')
  }
  return value
}

const HOURS = 24
const amount = integer({ min: 0, max: Number.MAX_SAFE_INTEGER })
const byHour: Check<readonly number[]> = (value, field) => {
  const all = list(amount, { max: HOURS })(value, field)
  if (all.length !== HOURS) throw new FieldError(field, value, `${HOURS} numbers, one for each hour`)
  return all
}
const amounts = { unitMs: amount, checkouts: amount, peak: amount, denied: amount }
const checkUsageDay = record<UsageDay>({
  day,
  product: integer({ min: 1, max: PRODUCT_ID_MAX }),
  ...amounts,
  causes: optional(mapOf(amount, { max: USAGE_CAUSES_MAX })),
  hours: optional(record<NonNullable<UsageDay['hours']>>({ peaks: byHour, denied: byHour })),
  features: optional(
    mapOf(record<Pick<UsageDay, keyof typeof amounts>>(amounts), { max: USAGE_FEATURES_MAX }),
  ),
})
/** The rows of one request. */
export const checkUsage: Check<readonly UsageDay[]> = list(checkUsageDay, { max: USAGE_ROWS_MAX })

const checkProof: Check<string> = (value, field) => {
  if (typeof value === 'string' && /^[0-9a-f]{64}$/.test(value)) return value
  throw new FieldError(field, value, '64 hexadecimal digits')
}

const serial = integer({ min: 1, max: SERIAL_MAX })

/** Shape of a request; throws a `FieldError`. */
export const checkValidationRequest = record<ValidationRequest>({
  installationId: id,
  serial,
  cluster: id,
  nonce: checkNonce,
  usage: optional(checkUsage),
  proof: optional(checkProof),
})

/** Shape of the signed answer; throws a `FieldError`. */
export const checkValidation = record<Validation>({
  format: oneOf([1]),
  kind: oneOf(['validation']),
  installationId: id,
  serial,
  nonce: checkNonce,
  validatedAt: instant,
})
