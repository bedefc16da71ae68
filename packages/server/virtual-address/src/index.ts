/**
 * The one address that ERP servers know. It is at the machine of the member that leads, and never at two machines. A
 * pure state machine (`AddressKeeper`) decides, and a helper process with two capabilities changes the address. If both
 * are frozen, the kernel removes it.
 *
 * @example
 * const machine = new Helper({ address: '10.0.0.10', prefix: 24, interface: 'eth0' })
 * const address = new VirtualAddress({ self: 1, lifetimeMs: 3000, machine, clock, send, ... })
 * address.lead(term)        // this member leads, and has committed an entry of its term
 * await address.leave()     // before it hands leadership over
 */
export { checkAddress, type Finding } from './check.ts'
export { CommandMachine } from './command-machine.ts'
export { Helper, helperCommand } from './helper/helper.ts'
export { canonical } from './linux/interface.ts'
export type { AddressMachine } from './machine.ts'
export type { AddressMessage } from './messages.ts'
export { type AddressState, addressStates } from './state.ts'
export { type AddressStatus, VirtualAddress } from './virtual-address.ts'
