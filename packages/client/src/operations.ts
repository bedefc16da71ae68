import {
  encodeRequest,
  type FieldsOf,
  limits,
  type Operation,
  type OperationName,
  operations,
  ProtocolError,
  type ResultOf,
  Writer,
} from '@tranca/protocol'
import { InvalidRequestError } from './errors.ts'

/**
 * A request as a caller writes it: `op` and the fields of that operation. Fields that have a default may be omitted.
 */
export type RequestOf<N extends OperationName> = { readonly op: N } & FieldsOf<N>

/** The union of all request types, discriminated by `op`. */
export type AnyRequest = { [N in OperationName]: RequestOf<N> }[OperationName]

export type AnyOperation = Operation

export type { OperationName, ResultOf }

/**
 * Returns the definition of the operation with this name, or undefined if this version of the protocol has no such
 * operation.
 */
export function operationNamed(name: string): AnyOperation | undefined {
  return Object.hasOwn(operations, name) ? operations[name as OperationName] : undefined
}

/**
 * Encodes the request as a frame and appends it to the writer.
 *
 * @throws InvalidRequestError, in which case nothing was appended
 */
export function writeRequest(writer: Writer, id: number, acks: readonly number[], request: AnyRequest): void {
  try {
    encodeRequest(writer, request.op, id, acks, request)
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error
    throw new InvalidRequestError(request.op, error.message, { detail: { ...error.detail }, cause: error })
  }
}

const scratch = new Writer()

/**
 * Encodes a command as the bytes for the `command` field of a `session.call` request.
 *
 * @throws InvalidRequestError
 */
export function commandBytes(request: AnyRequest): Uint8Array {
  writeRequest(scratch, 0, [], request)
  return scratch.take().subarray(limits.frameHeaderSize)
}

/**
 * The property under which a `session.call` request stores the command that it wraps. That command is needed to
 * decode the response, which is that of the wrapped command.
 */
const carried = Symbol('carried')

/**
 * Wraps a command of a detached session (a session without a connection) in a `session.call` request, which can be sent
 * over the connection of another session.
 *
 * @throws InvalidRequestError
 */
export function detachedCall(
  to: Pick<RequestOf<'session.call'>, 'session' | 'key' | 'request'>,
  command: AnyRequest,
): RequestOf<'session.call'> {
  const call = { op: 'session.call', ...to, command: commandBytes(command), [carried]: command } as const
  return call
}

/**
 * Returns the name of the operation whose response format applies to the request. For a `session.call` request, this is
 * the wrapped command.
 */
export function answeredAs(request: AnyRequest): string {
  return commandIn(request).op
}

/** Returns the command that a `session.call` request wraps. Any other request is returned as it is. */
export function commandIn(request: AnyRequest): AnyRequest {
  return request.op === 'session.call' && carried in request ? (request[carried] as AnyRequest) : request
}

/**
 * Validates a request by encoding it, and throws if it is invalid. This lets a caller get the error immediately, even
 * if the request cannot be sent yet.
 */
export function checkEncodable(request: AnyRequest): void {
  try {
    writeRequest(scratch, Number.MAX_SAFE_INTEGER, [], request)
  } finally {
    scratch.clear()
  }
}
