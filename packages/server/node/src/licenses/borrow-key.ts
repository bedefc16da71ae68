import { keyIdOf, publicKeyOf } from '@tranca/license-key'
import { readPem } from '@tranca/tool/saved-file'
import { refuseFile } from '../config/refuse-file.ts'
import type { Config } from '../config/schema.ts'

/**
 * The private key of the customer's installation. It signs the tokens for license units that are borrowed for offline
 * use.
 */
export interface BorrowKey {
  readonly privateKeyPem: string
  readonly keyId: string
}

/**
 * Reads the private key that signs the tokens for borrowed license units. Returns undefined if the configuration names
 * no such key.
 *
 * @throws {NodeError} CONFIG_INVALID if the file is unusable, or is open to users other than its owner and the groups
 *   of this process
 */
export function readBorrowKey(license: Config['license']): BorrowKey | undefined {
  const file = license?.borrowKey
  if (file === undefined) return undefined
  try {
    const privateKeyPem = readPem(file, { ownerOnly: true })
    return { privateKeyPem, keyId: keyIdOf(publicKeyOf(privateKeyPem)) }
  } catch (cause) {
    // The error message never quotes the content of the file, which is a private key.
    throw refuseFile('license.borrowKey', file, cause)
  }
}
