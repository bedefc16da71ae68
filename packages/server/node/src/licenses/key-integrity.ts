import { canonicalize, type KeyFile, pemOfPublicKey, verifyKey } from '@tranca/license-key'
import { trustedKeysOf } from '@tranca/license-key/internal'
import type { ResultOf } from '@tranca/protocol'
import type { Vendor } from './vendor-key.ts'

/**
 * The problem with the license key that the cluster has stored, or '' if there is none:
 * - `damaged`: the stored content differs from the signed content;
 * - `unsigned`: the license key was stored without its signature;
 * - `otherVendor`: the license key is signed, but not by the vendor key that this member is configured with;
 * - `otherInstallation`: the configuration names another installation than the license key does.
 */
export type KeyComplaint = '' | 'damaged' | 'unsigned' | 'otherVendor' | 'otherInstallation'

export type StoredKey = Pick<ResultOf<'key.show'>, 'body' | 'signature' | 'keyId'>

/**
 * Verifies the stored license key again, and returns its problem, or '' if there is none. The key was verified before
 * it was stored, so this detects later changes.
 */
export function keyComplaint(
  { body, signature, keyId }: StoredKey,
  { publicKeyPem, installationId, successions }: Vendor,
): KeyComplaint {
  if (signature === '') return 'unsigned'
  // The cast does not need a check of the JSON's shape, because `verifyKey` validates the shape later.
  const file = { body: JSON.parse(body), signature, keyId } as KeyFile
  // Accept the vendor's retired signing keys too. A license key that was installed before its signing key was retired
  // stays valid.
  const { current, retired } = trustedKeysOf(publicKeyPem, successions)
  const verified = verifyKey(file, [...current, ...retired].map(pemOfPublicKey).join(''))
  if (!verified.ok) return verified.cause === 'otherVendor' ? 'otherVendor' : 'damaged'
  if (canonicalize(verified.key.body) !== body) return 'damaged'
  const isElsewhere = installationId !== undefined && verified.key.body.installationId !== installationId
  return isElsewhere ? 'otherInstallation' : ''
}
