import { createHash } from 'node:crypto'
import { type CommandRequest, encodeRequest, type RequestOf, Writer } from '@tranca/protocol'
import { limits } from '../limits.ts'
import type { Principal } from './access.ts'

type KeyedRequest = Extract<
  CommandRequest,
  { readonly op: 'session.open' | 'session.resume' | 'session.begin' }
>

const HEADER_SIZE = 4

/**
 * Binds a session to the principal (authenticated client) that opens it. The session key in the request is replaced
 * with a hash of that key and the principal's name. So a client with another name that uses the same key finds another
 * session, or none. The keys in logs and snapshots are useless to a client. Only the name is hashed, because the role
 * and the kind of credential may change while sessions are open.
 *
 * If the configuration assigns an installation type to the principal, that type replaces the one in a request that
 * opens a session.
 */
export function bindSessionKey<R extends KeyedRequest>(
  request: { readonly id: number; readonly acks: readonly number[]; readonly operation: R },
  bytes: Buffer,
  principal: Principal,
): { readonly operation: R; readonly bytes: Buffer } {
  const { id, acks, operation } = request
  if (principal.name === '') return { operation, bytes }
  const key = boundKey(operation.key, principal)
  const { installation } = principal
  const opens = operation.op !== 'session.resume' && installation !== undefined
  const bound = { ...operation, key, ...(opens && { installation }) }
  const writer = new Writer()
  encodeRequest(writer, operation.op, id, acks, bound as never)
  return { operation: bound, bytes: writer.take().subarray(HEADER_SIZE) }
}

/**
 * Returns the session key that the ledger stores: a hash of the client's key and its authenticated name. If the cluster
 * requires no credentials, the name is empty and the key is returned unchanged.
 */
export function boundKey(key: Uint8Array, { name }: Principal): Uint8Array {
  if (name === '') return key
  const hash = createHash('sha256').update(`tranca session\0${name}\0`).update(key).digest()
  return hash.subarray(0, limits.sessionKeySize)
}

/**
 * Encodes a `session.call` request for the Raft log, without its session key. The leader has already checked the key,
 * and the other members do not need it.
 */
export function withoutKey(request: RequestOf<'session.call'>): Buffer {
  const writer = new Writer()
  encodeRequest(writer, 'session.call', 0, [], { ...request, key: new Uint8Array(0) })
  return writer.take().subarray(HEADER_SIZE)
}
