import { randomBytes } from 'node:crypto'
import { expectedAnswer } from '../challenge.ts'
import { HardlockError } from '../errors.ts'
import { holdDevice } from '../exclusive.ts'
import type { FoundDevice, Secret } from '../hardlock.ts'
import { limits } from '../limits.ts'
import { say } from '../texts.ts'
import { hardlockConfiguration } from './configuration.ts'
import { yubikeyDriver } from './driver.ts'
import { Key } from './key.ts'
import { hidBus } from './node-hid-bus.ts'
import type { KeyBus } from './transport.ts'

/**
 * Writes both secrets into a key, and lets it answer with them: what leaves the desk works. Done by the vendor.
 *
 * A new key has the factory's Yubico OTP credential in slot 1, which is overwritten. So slot 2 tells whether a key is in use.
 *
 * @param options.overwrite also a key with a secret in slot 2, which is lost then
 * @throws {HardlockError} ALREADY_PROGRAMMED, REFUSED: it is protected against changes
 */
export async function programKey(
  device: FoundDevice,
  secrets: Readonly<Record<Secret, Uint8Array>>,
  { overwrite = false, bus = hidBus() }: { overwrite?: boolean; bus?: KeyBus } = {},
): Promise<void> {
  const name = `${device.model} ${device.serial}`
  const hold = await holdDevice(device.place)
  try {
    const transport = await bus.open(device.place)
    try {
      const key = new Key(transport, name)
      const { isProgrammed } = await key.status()
      if (!overwrite && isProgrammed.slot2) {
        throw new HardlockError('ALREADY_PROGRAMMED', say('hasSecret', { name }))
      }
      await key.configure(1, hardlockConfiguration(secrets.device))
      await key.configure(2, hardlockConfiguration(secrets.family))
    } finally {
      await transport.close()
    }
  } finally {
    await hold.release()
  }
  const hardlock = await yubikeyDriver(bus).open(device.serial)
  try {
    for (const secret of ['device', 'family'] as const) {
      const challenge = randomBytes(limits.challengeSize)
      if ((await hardlock.challenge(challenge, secret)).equals(expectedAnswer(secrets[secret], challenge)))
        continue
      throw new HardlockError('HALF_PROGRAMMED', say('secretNotTaken', { name, secret }))
    }
  } finally {
    await hardlock.close()
  }
}
