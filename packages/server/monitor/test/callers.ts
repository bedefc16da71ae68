import type { Caller, Rights } from '@tranca/gateway'

/** A caller for a route that is asked without a gateway. */
export function callerWith(admin: object, name = 'ana', rights: Rights = { isLimited: false }): Caller {
  const principal = async () => ({ name, role: 'monitor' })
  return { admin, principal, rights: async () => rights } as unknown as Caller
}
