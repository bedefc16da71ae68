import { FieldError, memberField } from './field-error.ts'
import { CLONES_MAX, FAMILY_VERIFIERS_MAX, TPM_CLONE_SIZE_MAX, VERIFIERS_MAX } from './limits.ts'
import { type Check, day, id, list, oneOf, optional, record, text } from './shape.ts'

/**
 * A random challenge, and the public key (Ed25519) of the private key that follows from the device's answer to it. Both
 * have 32 bytes, in base64. So a device signs, though it can only answer; and a member without a device can check the
 * signature, but it learns nothing that helps to sign.
 */
export interface Verifier {
  readonly challenge: string
  readonly publicKey: string
}

/** A device that the vendor has approved. */
export interface ConsentedDevice {
  readonly serial: string
  /** A spare device in reserve: it may be enrolled after another device was struck off. */
  readonly use: 'member' | 'spare'
  /** For the secret that only this device has. The first one is used; any of them is believed. */
  readonly verifiers: readonly Verifier[]
  /** For a TPM: its secrets, wrapped so that only this TPM can open them. Absent: the member has them in a clone file. */
  readonly tpmClone?: string
}

/** The devices of the customer's hardlock, whose members may lead. A license without this needs no hardlock. */
export interface HardlockConsent {
  /** Serial of the first device. Every other device is a clone, with its term of responsibility in `clones`. */
  readonly original: string
  readonly devices: readonly ConsentedDevice[]
  /** For the secret that all clones share. */
  readonly family: readonly Verifier[]
  /** The last day on which soft hardlocks (`soft-...`) are accepted; by default, never. */
  readonly softUntil?: string
  /** Lost or stolen devices: they are never accepted again. */
  readonly struck?: readonly string[]
}

const BYTES = 32

const bytes: Check<string> = (value, field) => {
  const decoded = typeof value === 'string' ? Buffer.from(value, 'base64') : Buffer.alloc(0)
  if (decoded.length === BYTES && decoded.toString('base64') === value) return value
  throw new FieldError(field, value, `${BYTES} bytes in base64`)
}

const checkVerifier = record<Verifier>({ challenge: bytes, publicKey: bytes })
const unique = ({ challenge }: Verifier) => challenge

export const checkConsent = record<HardlockConsent>({
  original: id,
  devices: list(
    record<ConsentedDevice>({
      serial: id,
      use: oneOf(['member', 'spare']),
      verifiers: list(checkVerifier, { min: 1, max: VERIFIERS_MAX, unique, of: 'challenge' }),
      tpmClone: optional(text({ bytesMax: TPM_CLONE_SIZE_MAX })),
    }),
    { min: 1, max: CLONES_MAX, unique: (device) => device.serial, of: 'serial' },
  ),
  family: list(checkVerifier, {
    min: 1,
    max: FAMILY_VERIFIERS_MAX,
    unique,
    of: 'challenge',
  }),
  softUntil: optional(day),
  struck: optional(list(id, { max: CLONES_MAX, unique: (serial) => serial })),
})

export function isSoftSerial(serial: string): boolean {
  return serial.startsWith('soft-')
}

export function isTpmSerial(serial: string): boolean {
  return serial.startsWith('tpm-')
}

/** The clones in the consent and those in the license must match. */
export function checkConsentRules(
  { original, devices, softUntil, struck }: HardlockConsent,
  field: string,
  clones: readonly { readonly serial: string }[],
): void {
  for (const [at, { serial }] of devices.entries()) {
    const member = memberField(memberField(memberField(field, 'devices'), at), 'serial')
    if (struck?.includes(serial)) throw new FieldError(member, serial, 'a device that is not struck')
    if (isSoftSerial(serial)) {
      if (softUntil !== undefined) continue
      const expected = `a day, for ${serial} is a soft hardlock`
      throw new FieldError(memberField(field, 'softUntil'), undefined, expected)
    }
    if (serial === original || clones.some((clone) => clone.serial === serial)) continue
    throw new FieldError(member, serial, 'the original, or a clone with its term of responsibility in clones')
  }
}
