import { readFileSync, statSync } from 'node:fs'
import { KEY_FILE_SIZE_MAX, parseKeyFile, validityAt, verifyKey } from '@tranca/license-key'

/**
 * The result of the search for today's emergency key (the vendor's permission to work without the cluster): the key's
 * serial number and end time, or the reason why there is no valid key.
 */
export type FoundEmergency =
  | { readonly ok: true; readonly serial: number; readonly endMs: number }
  | { readonly ok: false; readonly problem: string }

/**
 * Reads and checks the emergency key file (the vendor's permission to work without the cluster), which an administrator
 * has put on this machine. The key is valid only on its day, and only with the vendor's signature.
 */
export function findEmergency(options: {
  readonly file: string
  readonly vendorPublicKey: string
  readonly installationId: string | undefined
  readonly wallMs: number
}): FoundEmergency {
  const { file, installationId, vendorPublicKey, wallMs } = options
  if (file === '') return noKey('no key file is named: set emergency.file or TRANCA_EMERGENCY')
  let text: Buffer
  try {
    if (statSync(file).size > KEY_FILE_SIZE_MAX) return noKey(`${file} is too large for a key`)
    text = readFileSync(file)
  } catch (error) {
    return noKey(`${file}: ${(error as NodeJS.ErrnoException).code ?? 'cannot be read'}`)
  }
  const read = parseKeyFile(text)
  const verified = read.ok ? verifyKey(read.key, vendorPublicKey) : read
  if (!verified.ok) return noKey(`${file}: ${verified.cause}: ${verified.detail.field}`)
  const { body } = verified.key
  if (body.kind !== 'emergency') return noKey(`${file} is a license and no emergency key`)
  if (installationId !== undefined && body.installationId !== installationId) {
    return noKey(`${file} is for installation ${body.installationId}, and not for ${installationId}`)
  }
  const { state, endMs } = validityAt(body, wallMs)
  return state === 'valid'
    ? { ok: true, serial: body.serial, endMs }
    : noKey(`${file} is only for ${body.day}`)
}

function noKey(problem: string): FoundEmergency {
  return { ok: false, problem }
}
