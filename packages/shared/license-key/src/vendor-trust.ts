import { checkKeyFile, type KeyFile, type ReadKey } from './key-file.ts'
import { pemOfPublicKey } from './public-key.ts'
import { type KeyRefusal, refuse, refuseFor } from './refusal.ts'
import { keyIdsOf, publicKeysOf, verifySigned } from './signature.ts'
import { brokenLinkOf, isGenuine, keyIdOfLine } from './succession.ts'
import { checkVendorSigned, type Succession, type VendorSigned } from './succession-shape.ts'
import { checkValidation, type ReadValidation, type ValidationFile } from './validation.ts'

/** The vendor's keys for one reader: each the line inside of a PEM file. */
export interface TrustedKeys {
  /** They may sign. */
  readonly current: readonly string[]
  /** They have named a successor. What they signed before stays good. */
  readonly retired: readonly string[]
}

/**
 * Where the successions lead from the keys that somebody has configured. A succession that begins at no such key gives no
 * trust, so the configuration always decides.
 */
export function trustedKeysOf(publicKeyPem: string, followed: readonly Succession[] = []): TrustedKeys {
  const successors = new Map(followed.filter(isGenuine).map((each) => [each.predecessor, each.successor]))
  const reached = new Set(publicKeysOf(publicKeyPem))
  // The loop also visits what it adds, and each key once.
  for (const key of reached) reached.add(successors.get(key) ?? key)
  return {
    current: [...reached].filter((key) => !successors.has(key)),
    retired: [...reached].filter((key) => successors.has(key)),
  }
}

/** Those of `offered` that are new. A key has one successor: the first that the reader has followed. */
export function newSuccessions(
  followed: readonly Succession[],
  offered: readonly Succession[] = [],
): readonly Succession[] {
  return offered.filter(({ predecessor }) => !followed.some((each) => each.predecessor === predecessor))
}

/**
 * Whether this vendor signed exactly this body, with one of these public keys or with a successor that the file proves.
 *
 * @param followed successions that the reader has accepted before: their predecessors sign no more
 */
export function verifyKey(
  file: KeyFile,
  publicKeyPem: string,
  followed: readonly Succession[] = [],
): ReadKey {
  let key: KeyFile
  try {
    key = checkKeyFile(file, '')
  } catch (error) {
    keyIdsOf(publicKeyPem)
    return refuseFor('invalid', error)
  }
  return vendorRefusal(key, publicKeyPem, followed) ?? { ok: true, key }
}

/** Whether this vendor signed exactly this answer. The caller must compare the installation and the nonce. */
export function verifyValidation(
  value: unknown,
  publicKeyPem: string,
  followed: readonly Succession[] = [],
): ReadValidation {
  let file: ValidationFile
  try {
    file = checkValidationFile(value, '')
  } catch (error) {
    return refuseFor('invalid', error)
  }
  const { body, successions } = file
  return (
    vendorRefusal(file, publicKeyPem, followed) ?? { ok: true, body, ...(successions && { successions }) }
  )
}

const checkValidationFile = checkVendorSigned(checkValidation)

/** Why this is not the word of the vendor; undefined: it is. */
export function vendorRefusal(
  signed: VendorSigned<unknown>,
  publicKeyPem: string,
  followed: readonly Succession[],
): KeyRefusal | undefined {
  const { keyId, signature, successions = [] } = signed
  const broken = brokenLinkOf(successions, keyId)
  if (broken >= 0) {
    const expected = `a succession that both keys have signed, on the way to ${keyId}`
    return refuse('damaged', `successions[${broken}]`, successions[broken]!.successor, expected)
  }
  const { current, retired } = trustedKeysOf(publicKeyPem, [
    ...followed,
    ...newSuccessions(followed, successions),
  ])
  const signer = current.find((key) => keyIdOfLine(key) === keyId)
  if (signer !== undefined) {
    if (verifySigned(signed, pemOfPublicKey(signer)).state === 'good') return undefined
    return refuse('damaged', 'signature', signature, `the signature of ${keyId} over this body`)
  }
  const expected = trustedKeysOf(publicKeyPem, followed).current.map(keyIdOfLine).join(', ')
  const refusal = refuse('otherVendor', 'keyId', keyId, `${expected}, the vendor's key of this configuration`)
  const isRetired = retired.some((key) => keyIdOfLine(key) === keyId)
  const isRival = successions.some(({ predecessor }) => retired.includes(predecessor))
  if (!isRetired && !isRival) return refusal
  return { ...refusal, detail: { ...refusal.detail, expected, succession: isRetired ? 'retired' : 'rival' } }
}
