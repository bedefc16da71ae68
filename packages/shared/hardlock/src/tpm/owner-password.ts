import { readSecret } from '@tranca/tool/saved-file'
import { HardlockError } from '../errors.ts'
import { limits } from '../limits.ts'
import { say } from '../texts.ts'

/**
 * The password in a file: one line of text, or `hex:` and its bytes, as tpm2-tools takes it.
 *
 * @throws {HardlockError} OWNER_PASSWORD
 */
export function readOwnerPassword(file: string): Buffer {
  let line: string
  try {
    line = readSecret(file, { sizeMax: limits.fileSizeMax })
  } catch (cause) {
    throw new HardlockError('OWNER_PASSWORD', say('unreadable', { file }), { cause })
  }
  const digits = /^hex:((?:[0-9a-f]{2})+)$/i.exec(line)?.[1]
  const password = digits === undefined ? Buffer.from(line) : Buffer.from(digits, 'hex')
  if (password.length <= limits.tpmPasswordSizeMax) return password
  const text = say('tooLarge', { file, size: password.length, max: limits.tpmPasswordSizeMax })
  throw new HardlockError('OWNER_PASSWORD', text)
}
