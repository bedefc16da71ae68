import { MACHINE_TPM as TPM } from '@tranca/hardlock'

/** A hardlock as it is in the configuration of a member. */
export interface WrittenDevice {
  readonly driver: string
  readonly serial?: string | undefined
  readonly path?: string
  readonly cloneFile?: string
  readonly ownerPasswordFile?: string | undefined
  readonly folder?: string
}

/** Returns true if a hardlock's entry in node.yml already matches `entry`. */
export function isSame(written: WrittenDevice, entry: WrittenDevice): boolean {
  const { driver, serial, path = TPM, ownerPasswordFile = written.ownerPasswordFile } = entry
  if (ownerPasswordFile !== written.ownerPasswordFile) return false
  return serial === undefined
    ? driver === written.driver && path === (written.path ?? TPM)
    : serial === written.serial
}

/**
 * Adds a hardlock to the list in node.yml, whose order is the order of use.
 * It replaces the entries of the same driver whose device is gone, or that have no serial.
 * @param present the serials that this driver finds on this machine
 */
export function withDevice(
  before: readonly WrittenDevice[],
  entry: WrittenDevice,
  present: readonly string[],
): { devices: WrittenDevice[]; gone: string[] } {
  const isReplaced = ({ driver, path = TPM, serial }: WrittenDevice) => {
    if (driver !== entry.driver) return false
    if (serial === undefined || serial === entry.serial) return true
    // A soft hardlock, or a TPM at another path, was not searched for, and so does not count as gone.
    return driver !== 'soft' && path === (entry.path ?? TPM) && !present.includes(serial)
  }
  const replaced = before.filter(isReplaced)
  const at = before.findIndex(isReplaced)
  // If the new entry only adds the owner's password to a TPM, the old entry keeps its clone file.
  const kept =
    entry.driver === 'tpm' && entry.serial === undefined
      ? before.findIndex((each) => isSame(each, { ...entry, ownerPasswordFile: each.ownerPasswordFile }))
      : -1
  if (kept !== -1) return { devices: before.with(kept, { ...before[kept]!, ...entry }), gone: [] }
  const devices =
    at === -1
      ? [...before, entry]
      : before.flatMap((each, index) => (index === at ? [entry] : isReplaced(each) ? [] : [each]))
  return { devices, gone: replaced.flatMap(({ serial }) => (serial === entry.serial ? [] : (serial ?? []))) }
}
