import { existsSync } from 'node:fs'
import { type AddressMachine, CommandMachine, Helper } from '@tranca/virtual-address'
import { addressPlace, type VirtualAddressConfig } from '../config/virtual-address.ts'

/** Here the packages' unit `tranca-address.socket` listens. */
const SERVICE = '/run/tranca/address.sock'

/** @param user whom the helper runs as; default: as this process */
export function openAddressMachine(config: VirtualAddressConfig, user?: string): AddressMachine {
  const place = addressPlace(config)
  if (config.mode === 'kernel') {
    const isRoot = process.getuid?.() === 0
    return new Helper(place, { user, socket: !isRoot && existsSync(SERVICE) ? SERVICE : undefined })
  }
  const { onTake = [], onDrop, commandSeconds } = config
  return new CommandMachine(place, { onTake, onDrop, mostMs: commandSeconds * 1_000 })
}
