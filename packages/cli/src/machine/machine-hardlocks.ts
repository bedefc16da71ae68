import { resolve } from 'node:path'
import { HardlockError, MACHINE_TPM, tpmDriver, yubikeyDriver } from '@tranca/hardlock'
import { say } from '@tranca/hardlock/texts'
import { refused } from '../hardlock-refusal.ts'
import type { WrittenDevice } from './written-devices.ts'

/**
 * Returns the entries of `hardlock.devices` for this machine's hardlocks. They name no serial and no clone file, so the
 * license key decides which devices count, and the configuration never has to change.
 * @param options.tpm the path of a TPM that must work. The default is the machine's own, if it has one.
 * @throws CliError
 */
export async function hardlocksOfMachine({
  tpm,
}: {
  tpm?: string | undefined
} = {}): Promise<WrittenDevice[]> {
  const dongles = await yubikeyDriver()
    .enumerate()
    .catch((error: unknown) => (error instanceof HardlockError ? [] : refused(error)))
  const devices: WrittenDevice[] = dongles.length > 0 ? [{ driver: 'yubikey-hmac' }] : []
  if (tpm !== undefined) return [...devices, await tpmEntry(tpm)]
  // A TPM that refuses access still counts as present. The member later says what it needs, such as a password.
  const isThere = await tpmDriver({ path: MACHINE_TPM })
    .enumerate()
    .then(
      (found) => found.length > 0,
      (error: unknown) => (error instanceof HardlockError ? error.code !== 'NO_LIBRARY' : refused(error)),
    )
  return isThere ? [...devices, { driver: 'tpm' }] : devices
}

/** Returns the node.yml entry for a TPM that takes its clone from the license key. Throws if the TPM does not work. */
export async function tpmEntry(path: string, ownerPasswordFile?: string): Promise<WrittenDevice> {
  const found = await tpmDriver({ path, ownerPasswordFile }).enumerate().catch(refused)
  if (found.length === 0) refused(new HardlockError('NOT_FOUND', say('noTpm', { path })))
  return { driver: 'tpm', ...(path !== MACHINE_TPM && { path: resolve(path) }) }
}
