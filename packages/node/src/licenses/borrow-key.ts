import { keyIdOf, publicKeyOf } from '@tranca/license-key'
import { readPem } from '@tranca/tool/saved-file'
import { refuseFile } from '../config/refuse-file.ts'
import type { Config } from '../config/schema.ts'

/** The key of the installation. It signs the tokens of borrowed units. */
export interface BorrowKey {
  readonly privateKeyPem: string
  readonly keyId: string
}

/**
 * Reads the private key that the configuration names; undefined if it names none.
 *
 * @throws {NodeError} CONFIG_INVALID, also if others than its owner may read the file
 */
export function readBorrowKey(license: Config['license']): BorrowKey | undefined {
  const file = license?.borrowKey
  if (file === undefined) return undefined
  try {
    const privateKeyPem = readPem(file, { ownerOnly: true })
    return { privateKeyPem, keyId: keyIdOf(publicKeyOf(privateKeyPem)) }
  } catch (cause) {
    // The message never quotes the file.
    throw refuseFile('license.borrowKey', file, cause)
  }
}
