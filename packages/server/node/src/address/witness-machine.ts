import type { AddressMachine } from '@tranca/virtual-address'

/**
 * Wraps the operations on the virtual IP address, so that `probe` and `renew` are refused while this member is a
 * witness (a member that votes but should not lead).
 *
 * A witness still confirms the leader's lease on the address, because the lease needs a majority. But a witness neither
 * takes nor probes the address, because its machine may be in another network.
 */
export function unlessWitness(machine: AddressMachine, isWitness: () => boolean): AddressMachine {
  const refusal = { obstacle: 'noPermission', reason: 'this member is a witness' } as const
  return {
    probe: () => (isWitness() ? Promise.resolve({ kind: 'probe', ...refusal }) : machine.probe()),
    renew: (...times) =>
      isWitness() ? Promise.resolve({ kind: 'renew', ...refusal }) : machine.renew(...times),
    drop: () => machine.drop(),
    close: () => machine.close(),
  }
}
