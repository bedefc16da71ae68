// This file re-exports the protocol's refusal causes, roles and limits. Web pages import only this file of the client,
// so it must not load anything that needs Node.js.
export type { Cause } from '@tranca/protocol'
export { limits as wireLimits } from '@tranca/protocol/limits'
export { personRoles, type Role, roles } from '@tranca/protocol/roles'
