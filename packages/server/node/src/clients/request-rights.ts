import type { DecodedRequest, OperationName } from '@tranca/protocol'
import { type Forbidden, forbiddenIn } from '../security/forbidden.ts'
import { ALL } from '../security/rights.ts'
import { missingRole } from '../security/roles.ts'
import type { Connection, ConnectionHost } from './connection.ts'

/**
 * Returns the reason why the client's role or rights forbid an operation, or undefined if the operation is allowed.
 *
 * @param session the target session, if the operation is the command inside a `session.call`
 */
export function forbiddenFor(
  connection: Connection,
  host: ConnectionHost,
  operation: DecodedRequest['operation'],
  session?: number,
): Forbidden | undefined {
  const needs = connection.principal && missingRole(connection.principal.role, operation.op)
  if (needs !== undefined) return { needs }
  const { restriction } = connection
  if (restriction === undefined) return undefined
  const ledger = host.ownerships()
  if (session === undefined) return forbiddenIn(operation, restriction, connection, ledger)
  const namespace = ledger?.sessions.namespaceOf(session)
  // If the target session does not exist, there is no namespace to check the client's rights against. Allowing the
  // request here is safe, because it is refused later for the unknown session, before it reaches the Raft log.
  return namespace === undefined
    ? undefined
    : forbiddenIn(operation, restriction, { session, namespace }, ledger)
}

/**
 * Refuses a request because the client lacks the required role or rights, and reports the refusal to the audit trail.
 */
export function forbid(
  connection: Connection,
  host: ConnectionHost,
  id: number,
  op: OperationName,
  forbidden: Forbidden,
): void {
  const { role } = connection.principal!
  connection.refuse(id, 'denied', {
    role,
    needs: role,
    ...forbidden,
    ...('isHidden' in forbidden && { namespace: ALL }),
  })
  host.forbade(connection, op, forbidden)
}
