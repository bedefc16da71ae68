import { type Driver, HardlockError, softDriver, tpmDriver, yubikeyDriver } from '@tranca/hardlock'
import type { Config, Source } from '@tranca/node'
import type { Context } from '../context.ts'

/** Prints which hardlocks a new member has, or that it is a witness. */
export function tellDevices(
  { out }: Context,
  name: string,
  { hardlock, id, license, members }: Config,
): void {
  if (members.some((member) => member.id === id && member.witness))
    return out.say('say.declaredWitness', { name })
  const kinds = hardlock.devices.map(({ driver }) => (driver === 'tpm' ? 'TPM' : 'YubiKey'))
  if (license === undefined) return
  out.say(kinds.length === 0 ? 'say.isWitness' : 'say.hasHardlock', { name, kinds: kinds.join(', ') })
}

/** Says before a restore whether this machine has the hardlock that it needs to grant licenses. */
export async function foretellLicenses(
  { out }: Context,
  { hardlocks, keySerial }: Source,
  config: Config,
): Promise<void> {
  if (hardlocks === undefined) {
    if (keySerial > 0) out.say('say.restoreKeyFree', { serial: keySerial })
    return
  }
  const serial = await listedHere(hardlocks, config)
  if (serial === undefined) out.warn('say.restoreNoHardlock', { serials: hardlocks.join(', ') })
  else out.say('say.restoreHardlock', { serial })
}

/** Says after a restore whether this machine has a hardlock that the license key lists, and what to do if not. */
export async function tellHardlocks({ out }: Context, { hardlocks }: Source, config: Config): Promise<void> {
  if (hardlocks === undefined) return
  const serial = await listedHere(hardlocks, config)
  if (serial !== undefined) return out.say('say.restoredHardlock', { serial })
  out.warn('say.restoredNoHardlock', {
    serials: hardlocks.join(', '),
    minutes: config.hardlock.withoutMinutes,
  })
}

async function listedHere(listed: readonly string[], config: Config): Promise<string | undefined> {
  const here: string[] = []
  for (const device of config.hardlock.devices) here.push(...(await serialsOf(driverOf(device))))
  return here.find((each) => listed.includes(each))
}

function driverOf(device: Config['hardlock']['devices'][number]): Driver {
  if (device.driver === 'tpm') return tpmDriver(device)
  if (device.driver === 'yubikey-hmac') return yubikeyDriver()
  return softDriver({ folder: device.folder, permission: () => ({ allowed: true }) })
}

/** Returns the serials of the hardlocks that a driver finds. Missing libraries or rights give an empty list. */
async function serialsOf(driver: Driver): Promise<string[]> {
  try {
    return (await driver.enumerate()).map(({ serial }) => serial)
  } catch (error) {
    if (error instanceof HardlockError) return []
    throw error
  }
}
