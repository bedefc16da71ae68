import { canonicalize, type KeyFile, pemOfPublicKey, verifyKey } from '@tranca/license-key'
import { trustedKeysOf } from '@tranca/license-key/internal'
import type { ResultOf } from '@tranca/protocol'
import type { Vendor } from './vendor-key.ts'

/**
 * What is wrong with the key that the cluster has stored; '' if nothing is:
 * - `damaged`: it is not what was signed;
 * - `unsigned`: it was stored without its signature;
 * - `otherVendor`: signed, but not with the key that this node is configured with;
 * - `otherInstallation`: the configuration names another installation.
 */
export type KeyComplaint = '' | 'damaged' | 'unsigned' | 'otherVendor' | 'otherInstallation'

export type StoredKey = Pick<ResultOf<'key.show'>, 'body' | 'signature' | 'keyId'>

/** A key was checked before it was stored. This function checks whether the stored key is still the same. */
export function keyComplaint(
  { body, signature, keyId }: StoredKey,
  { publicKeyPem, installationId, successions }: Vendor,
): KeyComplaint {
  if (signature === '') return 'unsigned'
  // Of the right shape or not: that is the check's to say.
  const file = { body: JSON.parse(body), signature, keyId } as KeyFile
  // What was installed before its signer retired stays in force.
  const { current, retired } = trustedKeysOf(publicKeyPem, successions)
  const verified = verifyKey(file, [...current, ...retired].map(pemOfPublicKey).join(''))
  if (!verified.ok) return verified.cause === 'otherVendor' ? 'otherVendor' : 'damaged'
  if (canonicalize(verified.key.body) !== body) return 'damaged'
  const isElsewhere = installationId !== undefined && verified.key.body.installationId !== installationId
  return isElsewhere ? 'otherInstallation' : ''
}
