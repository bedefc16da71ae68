import { RefusedError } from '../errors.ts'
import { type OperationName, operationNamed } from '../operations.ts'

/**
 * Returns true if the error is a refusal because the client's role is too low. Returns false for other denials, such as
 * unknown credentials or a missing right to a namespace or name.
 */
export function isRoleTooLow(error: unknown): error is RefusedError {
  if (!(error instanceof RefusedError) || error.code !== 'denied') return false
  const { needs, role } = error.detail
  return needs !== undefined && needs !== role
}

/**
 * Rewrites a refusal for too low a role, so that it names the role that the operation `op` needs. Other errors are
 * returned unchanged. A client that may not even open a session is refused before its actual request is checked. If the
 * error named only the role for opening a session, the user would get that role and then be refused again.
 */
export function needing<E>(op: OperationName, error: E): E | RefusedError {
  const needs = operationNamed(op)?.role
  if (needs === undefined || !isRoleTooLow(error)) return error
  return new RefusedError(op, error.code, { ...error.detail, needs })
}
