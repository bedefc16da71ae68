import { createPrivateKey, createPublicKey } from 'node:crypto'
import { temporaryFile } from './temporary-file.ts'
import { privateKeyOf } from './vendor.ts'

const privatePem = privateKeyOf('an installation that lends units')

/** The key that verifies its tokens. */
export const borrowPublicKey = createPublicKey(createPrivateKey(privatePem))
  .export({ type: 'spki', format: 'pem' })
  .toString()

let file: string | undefined

/**
 * The key of the installation, in the form for the configuration of nodes. Only its owner may read the file.
 */
export function borrowKeyFile(): string {
  file ??= temporaryFile('borrow.pem', privatePem)
  return file
}
