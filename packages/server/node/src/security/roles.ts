import { type OperationName, operations, type Role, roles } from '@tranca/protocol'

/** Returns the role that the operation requires if `role` is too low, or undefined if `role` may run the operation. */
export function missingRole(role: Role, operation: OperationName): Role | undefined {
  const least = operations[operation].role
  return roles.indexOf(role) >= roles.indexOf(least) ? undefined : least
}
