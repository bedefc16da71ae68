import { existsSync } from 'node:fs'
import { type AddressMachine, CommandMachine, Helper } from '@tranca/virtual-address'
import { addressPlace, type VirtualAddressConfig } from '../config/virtual-address.ts'

/**
 * The Unix socket of the helper service that sets the virtual IP address. The systemd unit `tranca-address.socket` from
 * the installation packages listens there.
 */
const SERVICE = '/run/tranca/address.sock'

/**
 * Returns the object that adds and removes the virtual IP address on this machine, through a helper process or through
 * the administrator's programs.
 *
 * @param user the system user that runs the helper process; the default is the user of this process
 */
export function openAddressMachine(config: VirtualAddressConfig, user?: string): AddressMachine {
  const place = addressPlace(config)
  if (config.mode === 'kernel') {
    const isRoot = process.getuid?.() === 0
    return new Helper(place, { user, socket: !isRoot && existsSync(SERVICE) ? SERVICE : undefined })
  }
  const { onTake = [], onDrop, commandSeconds } = config
  return new CommandMachine(place, { onTake, onDrop, mostMs: commandSeconds * 1_000 })
}
