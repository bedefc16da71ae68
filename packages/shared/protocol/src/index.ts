/**
 * The wire protocol that clients and nodes share: frames, operations, causes of refusals, and limits. This package
 * opens no sockets.
 *
 * ```ts
 * // client
 * encodeRequest(writer, 'lock.acquire', 1, [], { owner: 'u1', locks: [{ name: 'SA1000001' }], waitMs: 5_000 })
 * socket.write(writer.take())
 *
 * // node
 * frames.feed(chunk)
 * for (let body = frames.next(); body !== undefined; body = frames.next()) {
 *   const request = decodeRequest(body)
 *   if (request.kind === 'unreadable') encodeRefused(writer, request.id, request.cause, request.detail)
 *   else if (request.kind === 'command') propose(body, request.operation)
 * }
 * encodeOk(writer, 'lock.acquire', 1, { token: 42, counts: [1] })
 *
 * // client again
 * decodeServerFrame(body, (id) => waiting.get(id)?.operation) // { kind: 'ok', id: 1, value: { token: 42, counts: [1] } }
 * ```
 *
 * docs/protocol.md describes the format of all messages.
 */

export {
  type Address,
  type AddressUse,
  isHost,
  isLoopback,
  isWildcard,
  parseAddress,
  readAddress,
} from './address.ts'
export {
  type Cause,
  type ClientCause,
  causes,
  clientCauses,
  gatewayCauses,
  type LedgerCause,
  ledgerCauses,
  type NodeCause,
  nodeCauses,
} from './causes.ts'
export type {
  AdminName,
  AdminRequest,
  CommandName,
  CommandRequest,
  DutyRequest,
  FieldsOf,
  LocalName,
  LocalRequest,
  ReadName,
  ReadRequest,
  RequestOf,
  ResultInputOf,
  ResultOf,
  WaitingName,
} from './contract.ts'
export { type CounterScope, counterKey, withoutBlankEnds } from './counter-key.ts'
export { isAllDigits, isValue, successor } from './digits.ts'
export { type Duties, type DutyName, duties } from './duties/index.ts'
export {
  ProtocolError,
  type ProtocolErrorCode,
  type ProtocolErrorDetail,
  protocolErrorCodes,
} from './errors.ts'
export { featureLevel, levelOf } from './feature-level.ts'
export { decodeServerFrame, encodeEvent, encodeOk, encodeRefused, type ServerFrame } from './frames/answer.ts'
export { type EventContents, type EventKind, eventContents } from './frames/event-kinds.ts'
export { type Change, eventList, type ServerEvent, type ServerEventInput } from './frames/events.ts'
export {
  type DecodedDuty,
  type DecodedRequest,
  decodeOperation,
  decodeRequest,
  encodeDuty,
  encodePing,
  encodePong,
  encodeRequest,
  type KeepAlive,
  type UnreadableRequest,
  withAcks,
} from './frames/request.ts'
export { type HistoryContents, type HistoryKind, historyContents } from './history-kinds.ts'
export { levelMin } from './level-min.ts'
export { limits } from './limits.ts'
export type { Message, Operation, OperationKind, Scope } from './operation.ts'
export {
  type OperationName,
  type Operations,
  operationByCode,
  operationList,
  operations,
} from './operations/index.ts'
export { type Behalf, personRoles, type Role, roles } from './roles.ts'
export type { FieldNode, SchemaNode } from './schema/schema.ts'
export { type Detail, markErrorClasses, TrancaError } from './tranca-error.ts'
export { agreeVersion, features, isOutdatedLibrary, versions } from './versions.ts'
export { FrameReader } from './wire/frame-reader.ts'
export type { Value, ValueMap } from './wire/value.ts'
export { Writer } from './wire/writer.ts'
