/**
 * The state of the address at one member.
 *
 * - `none`: the member does not lead, and does not need the address.
 * - `probing`: it leads, and checks whether the address is free.
 * - `held`: the address is at this machine.
 * - `leaving`: it drops the address in order, before another member leads.
 * - `lost`: it had the address but could not renew it, because no majority confirmed that it leads.
 * - `taken`: a machine that is not a member answers at the address.
 * - `noPermission`: this process may not set addresses.
 * - `interfaceDown`: the interface does not exist, or has no link.
 * - `failed`: the system refused for another reason.
 */
export const addressStates = [
  'none',
  'probing',
  'held',
  'leaving',
  'lost',
  'taken',
  'noPermission',
  'interfaceDown',
  'failed',
] as const

export type AddressState = (typeof addressStates)[number]

/** The problems that only a person can solve. */
export type Obstacle = Extract<AddressState, 'noPermission' | 'interfaceDown' | 'failed'>
