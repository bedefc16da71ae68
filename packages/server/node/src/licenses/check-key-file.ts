import { canonicalize, KEY_BODY_SIZE_MAX, type KeyCause, parseKeyFile, verifyKey } from '@tranca/license-key'
import { newSuccessions } from '@tranca/license-key/internal'
import { expect, expecting } from '@tranca/messages'
import type { Cause, DutyRequest } from '@tranca/protocol'
import type { Vendor } from './vendor-key.ts'

export type KeyInstallCommand = Extract<DutyRequest, { op: 'key.installed' }>

export type CheckedKey =
  | { readonly ok: true; readonly command: KeyInstallCommand }
  | { readonly ok: false; readonly cause: Cause; readonly detail: object }

const causeOf: Readonly<Record<KeyCause, Cause>> = {
  damaged: 'keyDamaged',
  unknownFormat: 'keyUnknownFormat',
  invalid: 'keyInvalid',
  otherVendor: 'keyOtherVendor',
}

/**
 * Checks that the vendor signed exactly this license key file, and that the file names the configured installation id,
 * if there is one. The check does not use the ledger. Only the ledger can decide whether the new key is compatible with
 * the installed key.
 *
 * @param pause yields to the event loop. With thousands of products the check takes long, and the other members must
 *   still get the leader's heartbeats meanwhile.
 */
export async function checkKeyFile(
  file: string,
  vendor: Vendor | undefined,
  pause: () => Promise<void> = async () => {},
): Promise<CheckedKey> {
  if (vendor === undefined) return { ok: false, cause: 'noVendorKey', detail: {} }
  const read = parseKeyFile(file)
  await pause()
  const verified = read.ok ? verifyKey(read.key, vendor.publicKeyPem, vendor.successions) : read
  if (!verified.ok) return { ok: false, cause: causeOf[verified.cause], detail: verified.detail }
  await pause()
  const { body, signature, keyId } = verified.key
  const { installationId } = vendor
  if (installationId !== undefined && body.installationId !== installationId) {
    const detail = { installationId: body.installationId, expected: installationId }
    return { ok: false, cause: 'keyForOther', detail }
  }
  const text = canonicalize(body)
  const value = Buffer.byteLength(text)
  if (value > KEY_BODY_SIZE_MAX) {
    const detail = { field: 'body', value, ...expecting(expect('bytesMax', { max: KEY_BODY_SIZE_MAX })) }
    return { ok: false, cause: 'keyInvalid', detail }
  }
  const command = { op: 'key.installed', body: text, signature, keyId } as const
  const successions = newSuccessions(vendor.successions ?? [], verified.key.successions)
  return { ok: true, command: successions.length === 0 ? command : { ...command, successions } }
}
