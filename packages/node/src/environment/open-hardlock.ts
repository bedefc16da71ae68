import {
  type Driver,
  type Hardlock,
  HardlockError,
  openTpmHardlock,
  softDriver,
  yubikeyDriver,
} from '@tranca/hardlock'
import { say } from '@tranca/hardlock/texts'

/** A device as the configuration names it. */
type DeviceConfig = { readonly serial?: string | undefined } & (
  | { readonly driver: 'yubikey-hmac' }
  | {
      readonly driver: 'tpm'
      readonly path: string
      readonly cloneFile?: string | undefined
      readonly ownerPasswordFile?: string | undefined
    }
  | { readonly driver: 'soft'; readonly folder: string }
)

/** What the license key in force says of devices. */
interface Consent {
  readonly allowsSoft: () => boolean
  /** Also false for one that cannot be what the license key lists. */
  readonly lists: (serial: string) => boolean
  /** The clone that it carries for a TPM. */
  readonly tpmClone?: (serial: string) => string | undefined
}

/** Opens the device that the configuration means. @throws HardlockError */
export type OpenHardlock = (device: DeviceConfig, consent: Consent) => Promise<Hardlock>

/**
 * Of several devices of one kind without a serial in the configuration, the first that the license key lists and that
 * can be opened is taken.
 */
export const openHardlock: OpenHardlock = async (device, consent) => {
  if (device.driver === 'tpm') return openTpmHardlock({ ...device, licensedClone: consent.tpmClone })
  const driver = driverFor(device, consent)
  if (device.serial !== undefined) return driver.open(device.serial)
  const found = await driver.enumerate()
  const listed = found.filter(({ serial }) => consent.lists(serial))
  let reason: unknown
  for (const { serial } of listed.length > 0 ? listed : found.slice(0, 1)) {
    try {
      return await driver.open(serial)
    } catch (error) {
      reason ??= error
    }
  }
  throw reason ?? new HardlockError('NOT_FOUND', say('noneOfType', { name: driver.name }))
}

function driverFor(device: Exclude<DeviceConfig, { driver: 'tpm' }>, { allowsSoft }: Consent): Driver {
  switch (device.driver) {
    case 'yubikey-hmac':
      return yubikeyDriver()
    case 'soft':
      return softDriver({ folder: device.folder, permission: () => ({ allowed: allowsSoft() }) })
    default:
      return device satisfies never
  }
}
