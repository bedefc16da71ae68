import {
  type Driver,
  type Hardlock,
  HardlockError,
  openTpmHardlock,
  softDriver,
  yubikeyDriver,
} from '@tranca/hardlock'
import { say } from '@tranca/hardlock/texts'

/** The configuration of one hardlock (USB or TPM key). */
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

/** The rules of the current license key about which hardlocks (USB or TPM keys) are valid. */
interface Consent {
  readonly allowsSoft: () => boolean
  /**
   * Returns true if the license key lists the hardlock (USB or TPM key) with this serial number. Returns false for a
   * device that has a listed serial number but has answered with the wrong secret.
   */
  readonly lists: (serial: string) => boolean
  /**
   * Returns the clone (the customer's hardlock secrets, wrapped for one TPM) that the license key contains for this
   * TPM.
   */
  readonly tpmClone?: (serial: string) => string | undefined
}

/**
 * A function that opens the hardlock (USB or TPM key) that one entry of the configuration describes.
 *
 * @throws HardlockError
 */
export type OpenHardlock = (device: DeviceConfig, consent: Consent) => Promise<Hardlock>

/**
 * Opens a configured hardlock (USB or TPM key). For a device other than a TPM whose serial number is not configured, it
 * opens the first one that the license key lists and that can be opened. If the key lists none of those present, it
 * opens the first one found.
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
