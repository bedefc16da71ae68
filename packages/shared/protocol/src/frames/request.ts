import type {
  AdminRequest,
  CommandRequest,
  DutyRequest,
  FieldsOf,
  LocalRequest,
  ReadRequest,
} from '../contract.ts'
import { readFormat1Duty } from '../duties/format1.ts'
import { duties, dutyByCode } from '../duties/index.ts'
import { ProtocolError } from '../errors.ts'
import { limits } from '../limits.ts'
import type { Message, OperationKind } from '../operation.ts'
import { type OperationName, operationByCode, operations } from '../operations/index.ts'
import { list } from '../schema/containers.ts'
import { count } from '../schema/scalars.ts'
import { bodyHash } from '../wire/body-hash.ts'
import { Malformed } from '../wire/malformed.ts'
import { Reader } from '../wire/reader.ts'
import { Writer } from '../wire/writer.ts'
import { tags } from './tags.ts'

interface RequestHead<K extends OperationKind, O> {
  readonly kind: K
  readonly id: number
  /** The ids of earlier requests whose responses the client has received. */
  readonly acks: readonly number[]
  readonly operation: O
}

export interface DecodedCommand extends RequestHead<'command', CommandRequest> {
  /** The hash of the request's operation code and encoded fields: see `bodyHash`. */
  readonly body: number
}

/** A successfully decoded request. `kind` says which part of the cluster executes it. */
export type DecodedRequest =
  | DecodedCommand
  | RequestHead<'read', ReadRequest>
  | RequestHead<'admin', AdminRequest>
  | RequestHead<'local', LocalRequest>

/**
 * A request that could not be decoded. It has the refusal to send back, and its `id` shows whether the connection can
 * stay open.
 */
export interface UnreadableRequest {
  readonly kind: 'unreadable'
  /**
   * The id of the request, or 0 if not even the id could be read. With 0, the client cannot match the response to a
   * request, so the connection should be closed.
   */
  readonly id: number
  readonly cause: 'malformed' | 'unknownOperation'
  readonly detail: { readonly [field: string]: string | number }
}

export interface KeepAlive {
  readonly kind: 'ping' | 'pong'
  readonly nonce: number
}

/** A duty (a command that the leader itself proposed), decoded from the Raft log. */
export interface DecodedDuty {
  readonly kind: 'duty'
  readonly operation: DutyRequest
}

/**
 * The number of items before the fields in a request frame: the operation code, the request id and the list of acks.
 */
const HEAD_COUNT = 3
const noAcks: readonly number[] = Object.freeze([])
const acksList = list(count, { max: limits.acksMax })
const reader = new Reader(new Uint8Array(0))

/**
 * Decodes one frame from a client. The function has no side effects, and invalid bytes never make it throw.
 *
 * @param view the body of one frame; exactly these bytes may be stored in the log and decoded again by
 *   {@link decodeOperation}
 */
export function decodeRequest(view: Uint8Array): DecodedRequest | KeepAlive | UnreadableRequest {
  let id = 0
  let field = 'op'
  try {
    reader.reset(view)
    reader.left = reader.arrayHeader('a request: an array')
    const code = readUnsignedItem(reader, 'an operation code')
    if (code === tags.ping || code === tags.pong) {
      field = 'nonce'
      const nonce = readUnsignedItem(reader, 'a nonce')
      return { kind: code === tags.ping ? 'ping' : 'pong', nonce }
    }
    field = 'id'
    id = readUnsignedItem(reader, 'a request id')
    field = 'acks'
    const acks = readAcks(reader)
    const operation = operationByCode(code)
    if (operation === undefined) {
      return { kind: 'unreadable', id, cause: 'unknownOperation', detail: { op: code } }
    }
    field = ''
    const from = reader.pos
    const request = operation.request.read(reader)
    reader.finish()
    if (operation.kind !== 'command') {
      return { kind: operation.kind, id, acks, operation: request } as DecodedRequest
    }
    const body = bodyHash(code, view, from, view.length)
    return { kind: 'command', id, acks, body, operation: request as CommandRequest }
  } catch (error) {
    return unreadable(id, malformed(error, field))
  }
}

/**
 * Decodes a command that a leader stored in the Raft log: either a client's request that {@link decodeRequest}
 * accepted, or the leader's own command from {@link encodeDuty}. The result is the same on every node.
 *
 * @throws ProtocolError `STORED_REQUEST_UNREADABLE` if the entry is damaged, or has content that this version does not
 *   support
 */
export function decodeOperation(bytes: Uint8Array): DecodedRequest | DecodedDuty {
  // The frequent client requests have a one-byte operation code, and the leader's own commands (duties) never do.
  // Checking the code first avoids decoding the header of such a request twice.
  const hasShortCode = bytes[0]! >> 4 === 0x9 && bytes[1]! < 0x80
  const duty = hasShortCode ? undefined : decodeDuty(bytes)
  if (duty !== undefined) return duty
  const request = decodeRequest(bytes)
  switch (request.kind) {
    case 'ping':
    case 'pong':
      throw unreadableStored('op', request.kind, 'a request')
    case 'unreadable': {
      const { field = 'op', value = request.detail.op, expected = 'a known operation' } = request.detail
      throw unreadableStored(String(field), String(value), String(expected))
    }
    default:
      return request
  }
}

function decodeDuty(bytes: Uint8Array): DecodedDuty | undefined {
  try {
    reader.reset(bytes)
    reader.left = reader.arrayHeader()
    const operation = dutyByCode(readUnsignedItem(reader, 'an operation code'))
    if (operation === undefined) return undefined
    const command = readFormat1Duty(operation.code, reader) ?? operation.request.read(reader)
    reader.finish()
    return { kind: 'duty', operation: command as DutyRequest }
  } catch (error) {
    const { field, value, expected } = malformed(error, 'op')
    throw unreadableStored(field, value, expected)
  }
}

function unreadableStored(field: string, value: string, expected: string): ProtocolError {
  return new ProtocolError(
    'STORED_REQUEST_UNREADABLE',
    `a stored request cannot be read: ${field} is ${value}, expected ${expected}`,
    { field, value, expected },
  )
}

function readUnsignedItem(from: Reader, expected: string): number {
  if (from.left <= 0) throw new Malformed('', 'nothing', expected)
  from.left--
  const at = from.pos
  const value = from.integer(expected)
  if (value < 0) throw from.unexpected(at, expected)
  return value
}

function readAcks(from: Reader): readonly number[] {
  if (from.left <= 0) return noAcks
  from.left--
  if (from.maybeNil()) return noAcks
  if (from.buffer[from.pos] === 0x90 && from.pos < from.end) {
    from.pos++
    return noAcks
  }
  return acksList.read(from)
}

function malformed(error: unknown, field: string): Malformed {
  if (!(error instanceof Malformed)) throw error
  return field === '' ? error : error.within(field)
}

function unreadable(id: number, { field, value, expected }: Malformed): UnreadableRequest {
  return { kind: 'unreadable', id, cause: 'malformed', detail: { field: field || 'frame', value, expected } }
}

/**
 * Writes one request as a frame.
 *
 * @throws ProtocolError `INVALID_VALUE` (with field, value, expected) or `FRAME_TOO_LARGE`; in both cases nothing is
 *   written
 */
export function encodeRequest<N extends OperationName>(
  writer: Writer,
  name: N,
  id: number,
  acks: readonly number[],
  fields: FieldsOf<N>,
): void {
  const operation: Message = operations[name]
  writer.beginFrame()
  try {
    const size = operation.request.size(fields)
    writer.arrayHeader(HEAD_COUNT + size)
    writer.integer(operation.code)
    writer.integer(id)
    writer.arrayHeader(acks.length)
    for (let i = 0; i < acks.length; i++) writer.integer(acks[i]!)
    operation.request.write(writer, fields, size)
    writer.endFrame()
  } catch (error) {
    writer.abortFrame()
    throw invalidValue(error, name)
  }
}

/**
 * Returns a copy of an encoded request with another list of acks (the ids of received responses). The request's fields
 * are copied byte for byte, so their hash stays the same.
 *
 * @param view a frame body that {@link decodeRequest} accepted
 */
export function withAcks(view: Uint8Array, acks: readonly number[]): Buffer {
  reader.reset(view)
  const count = reader.arrayHeader()
  reader.left = count
  const code = readUnsignedItem(reader, 'an operation code')
  const id = readUnsignedItem(reader, 'a request id')
  readAcks(reader)
  const writer = new Writer()
  writer.arrayHeader(Math.max(count, HEAD_COUNT))
  writer.integer(code)
  writer.integer(id)
  writer.arrayHeader(acks.length)
  for (const ack of acks) writer.integer(ack)
  writer.raw(view.subarray(reader.pos))
  return writer.take()
}

/**
 * Encodes a duty (a command that the leader itself proposes) for the Raft log. Unlike a frame, it has no length prefix.
 */
export function encodeDuty<C extends DutyRequest>(writer: Writer, command: C): void {
  writeDuty(writer, duties[command.op], command)
}

function writeDuty(writer: Writer, duty: Message, command: { readonly op: string }): void {
  const size = duty.request.size(command)
  try {
    writer.arrayHeader(1 + size)
    writer.integer(duty.code)
    duty.request.write(writer, command, size)
  } catch (error) {
    throw invalidValue(error, command.op)
  }
}

export function encodePing(writer: Writer, nonce: number): void {
  writeKeepAlive(writer, tags.ping, nonce)
}

/** Writes a pong, the response to a ping. `nonce` must be the nonce of that ping. */
export function encodePong(writer: Writer, nonce: number): void {
  writeKeepAlive(writer, tags.pong, nonce)
}

function writeKeepAlive(writer: Writer, tag: number, nonce: number): void {
  writer.beginFrame()
  writer.arrayHeader(2)
  writer.integer(tag)
  writer.integer(nonce)
  writer.endFrame()
}

/**
 * Converts a `Malformed` from the encoder into the `ProtocolError` for a caller whose value does not fit the schema.
 * Returns any other error unchanged.
 */
export function invalidValue(error: unknown, name: string): unknown {
  if (!(error instanceof Malformed)) return error
  const { field, value, expected } = error
  return new ProtocolError(
    'INVALID_VALUE',
    `${name}: ${field || 'value'} is ${value}, expected ${expected}`,
    {
      field,
      value,
      expected,
    },
  )
}
