import type { Call } from '@tranca/ledger'
import {
  type CommandRequest,
  type DecodedRequest,
  decodeRequest,
  type OperationName,
  operations,
  type RequestOf,
} from '@tranca/protocol'

/** The command that was nested in a `session.call` request, decoded for the ledger. */
export interface OpenedCall {
  readonly call: Call
  readonly body: number
  readonly operation: CommandRequest
}

/**
 * The operations that a `session.call` request must not contain. Only connections open and resume sessions, and calls
 * cannot be nested.
 */
const forbiddenInCall: ReadonlySet<string> = new Set<OperationName>([
  'session.open',
  'session.resume',
  'session.begin',
  'session.call',
])

type Detail = { readonly field: string; readonly value: unknown; readonly expected: string }

/**
 * Decodes the command that is nested in a `session.call` request, or returns the reason why it is invalid. Every member
 * gets the same result from the same bytes.
 */
export function openCall({ command, leaseMs, request }: RequestOf<'session.call'>): OpenedCall | Detail {
  const decoded = decodeRequest(command)
  if (decoded.kind === 'unreadable') {
    const { field = 'op', value = decoded.detail.op, expected = 'a known operation' } = decoded.detail
    return { field: `command.${field}`, value, expected: String(expected) }
  }
  if (decoded.kind !== 'command' || forbiddenInCall.has(decoded.operation.op)) {
    return { field: 'command', value: nameOf(decoded), expected: 'a command of a session' }
  }
  if (request === undefined && operations[decoded.operation.op].waits) {
    return { field: 'request', value: 'nothing', expected: 'a key, because the command may wait' }
  }
  const key = request === undefined ? '' : Buffer.from(request).toString('hex')
  return { call: { request: key, leaseMs }, body: decoded.body, operation: decoded.operation }
}

function nameOf(decoded: DecodedRequest | { readonly kind: string }): string {
  return 'operation' in decoded ? decoded.operation.op : decoded.kind
}
