import type { Append, Entry, EntryType, Message } from '@tranca/raft-ts'
import { limits } from '../limits.ts'
import { allocateEntryData } from '../replica/entry-memory.ts'

/**
 * The types of Raft messages between members. A message has a custom binary format: a fixed header, and then the data
 * that its type needs. The numbers in parentheses are sizes in bytes.
 *
 *     message = type(1) flags(1) from(4) to(4) term(6) index(6) logTerm(6) commit(6) contextLength(2) context
 *     append  = message sum(4) entry*              sum: the checksum of the sender's log up to the header's index
 *     entry   = type(1) term(6) length(4) data     the indexes of the entries follow the header's index
 *
 * A snapshot uses a separate connection (snapshot-transfer.ts). Proposals and reads are never forwarded, because
 * clients find the leader themselves.
 *
 * In a vote request, `context` is the candidate's proof that it has a hardlock (USB or TPM key). In a vote response,
 * `context` is the proof that the voter demands. An empty context means none. In a vote response, `index` and `logTerm`
 * identify the last committed entry, and 0 means none.
 */
export const messageTypes = [
  'vote',
  'preVote',
  'voteResponse',
  'preVoteResponse',
  'append',
  'appendResponse',
  'heartbeat',
  'heartbeatResponse',
  'timeoutNow',
] as const

/**
 * A Raft append message as it is sent over the network. `sum` is the running checksum of the sender's log up to the
 * entry before the first appended entry.
 */
type PeerAppend = Append & { readonly sum: number }

export type PeerMessage =
  Exclude<Extract<Message, { type: (typeof messageTypes)[number] }>, Append> | PeerAppend

const ENTRY_TYPES: readonly EntryType[] = ['normal', 'confChange', 'confChangeV2']
const HEAD_SIZE = 36
const SUM_SIZE = 4
const ENTRY_HEAD_SIZE = 11
const FLAG = 1

/**
 * Returns whether a Raft message is of a type that is sent over the normal connection between members. An append is of
 * such a type, but needs its log checksum added first.
 */
export function isPeerMessage(message: Message): message is Exclude<PeerMessage, PeerAppend> | Append {
  return (messageTypes as readonly string[]).includes(message.type)
}

/**
 * Encodes a Raft message as a list of buffers. The headers are newly allocated, while the data of entries is shared
 * with the log and not copied.
 */
export function encodePeerMessage(message: PeerMessage): Uint8Array[] {
  const context = contextOf(message)
  const head = Buffer.allocUnsafe(message.type === 'append' ? HEAD_SIZE + SUM_SIZE : HEAD_SIZE)
  head[0] = messageTypes.indexOf(message.type)
  head[1] = flagOf(message) ? FLAG : 0
  head.writeUInt32BE(message.from, 2)
  head.writeUInt32BE(message.to, 6)
  head.writeUIntBE(message.term, 10, 6)
  let index = 0
  let logTerm = 0
  let commit = 0
  switch (message.type) {
    case 'vote':
    case 'preVote':
      index = message.index
      logTerm = message.logTerm
      break
    case 'voteResponse':
    case 'preVoteResponse':
      index = message.committed?.index ?? 0
      logTerm = message.committed?.term ?? 0
      break
    case 'append':
      index = message.index
      logTerm = message.logTerm
      commit = message.commit
      break
    case 'appendResponse':
      index = message.index
      logTerm = message.logTerm
      commit = message.rejectHint
      break
    case 'heartbeat':
      commit = message.commit
      break
    default:
  }
  head.writeUIntBE(index, 16, 6)
  head.writeUIntBE(logTerm, 22, 6)
  head.writeUIntBE(commit, 28, 6)
  head.writeUInt16BE(context?.length ?? 0, 34)
  const parts: Uint8Array[] = [head]
  if (context) parts.push(context)
  if (message.type === 'append') {
    head.writeUInt32BE(message.sum, HEAD_SIZE)
    for (const entry of message.entries) pushEntry(parts, entry)
  }
  return parts
}

function contextOf(message: PeerMessage): Uint8Array | undefined {
  switch (message.type) {
    case 'heartbeat':
    case 'heartbeatResponse':
      return Buffer.from(message.context, 'utf8')
    case 'vote':
    case 'preVote':
      return message.proof
    case 'voteResponse':
    case 'preVoteResponse':
      return message.demand
    default:
      return undefined
  }
}

function flagOf(message: PeerMessage): boolean {
  switch (message.type) {
    case 'vote':
    case 'preVote':
      return message.transfer
    case 'voteResponse':
    case 'preVoteResponse':
    case 'appendResponse':
      return message.reject
    default:
      return false
  }
}

function pushEntry(parts: Uint8Array[], entry: Entry): void {
  const head = Buffer.allocUnsafe(ENTRY_HEAD_SIZE)
  head[0] = ENTRY_TYPES.indexOf(entry.type)
  head.writeUIntBE(entry.term, 1, 6)
  head.writeUInt32BE(entry.data.length, 7)
  parts.push(head, entry.data)
}

/**
 * Decodes a Raft message from another member.
 *
 * @throws RangeError unless the bytes are exactly one valid message
 */
export function decodePeerMessage(bytes: Buffer): PeerMessage {
  if (bytes.length < HEAD_SIZE)
    throw new RangeError(`message of ${bytes.length} bytes, expected ${HEAD_SIZE}`)
  const type = messageTypes[bytes[0]!]
  const flag = bytes[1] === FLAG
  const envelope = {
    from: bytes.readUInt32BE(2),
    to: bytes.readUInt32BE(6),
    term: termIn(bytes, 10),
  }
  const index = indexIn(bytes, 16)
  const logTerm = termIn(bytes, 22)
  const commit = indexIn(bytes, 28)
  const end = HEAD_SIZE + bytes.readUInt16BE(34)
  if (end > bytes.length) throw new RangeError(`context of ${end - HEAD_SIZE} bytes passes the end`)
  if (type !== 'append' && end !== bytes.length) {
    throw new RangeError(`${bytes.length - end} bytes after a message of type '${type}'`)
  }
  const context = bytes.subarray(HEAD_SIZE, end)
  switch (type) {
    case 'vote':
    case 'preVote':
      return {
        type,
        ...envelope,
        index,
        logTerm,
        transfer: flag,
        ...(context.length > 0 && { proof: Buffer.from(context) }),
      }
    case 'voteResponse':
    case 'preVoteResponse':
      return {
        type,
        ...envelope,
        reject: flag,
        ...(index > 0 && { committed: { index, term: logTerm } }),
        ...(context.length > 0 && { demand: Buffer.from(context) }),
      }
    case 'append': {
      if (end + SUM_SIZE > bytes.length) throw new RangeError(`an append of ${bytes.length} bytes has no sum`)
      const entries = decodeEntries(bytes, end + SUM_SIZE, index)
      return { type, ...envelope, index, logTerm, sum: bytes.readUInt32BE(end), commit, entries }
    }
    case 'appendResponse':
      return { type, ...envelope, index, reject: flag, rejectHint: commit, logTerm }
    case 'heartbeat':
      return { type, ...envelope, commit, context: context.toString('utf8') }
    case 'heartbeatResponse':
      return { type, ...envelope, context: context.toString('utf8') }
    case 'timeoutNow':
      return { type, ...envelope }
    default:
      throw new RangeError(`unknown message type ${bytes[0]}`)
  }
}

function decodeEntries(bytes: Buffer, start: number, previous: number): Append['entries'] {
  const entries: Entry[] = []
  let offset = start
  while (offset < bytes.length) {
    const dataStart = offset + ENTRY_HEAD_SIZE
    const type = ENTRY_TYPES[bytes[offset]!]
    if (type === undefined || dataStart > bytes.length) throw new RangeError(`bad entry at offset ${offset}`)
    const dataEnd = dataStart + bytes.readUInt32BE(offset + 7)
    if (dataEnd > bytes.length) throw new RangeError(`entry data at offset ${offset} passes the end`)
    const data = allocateEntryData(dataEnd - dataStart)
    bytes.copy(data, 0, dataStart, dataEnd)
    entries.push({ index: previous + entries.length + 1, term: termIn(bytes, offset + 1), type, data })
    offset = dataEnd
  }
  return entries
}

/**
 * Reads a Raft term, and throws if it exceeds `termMax`. A larger term would be stored, and the terms after it might
 * not fit into a message.
 */
function termIn(bytes: Buffer, offset: number): number {
  const term = bytes.readUIntBE(offset, 6)
  if (term > limits.termMax) throw new RangeError(`term ${term}, expected at most ${limits.termMax}`)
  return term
}

function indexIn(bytes: Buffer, offset: number): number {
  const index = bytes.readUIntBE(offset, 6)
  if (index > limits.indexMax) throw new RangeError(`index ${index}, expected at most ${limits.indexMax}`)
  return index
}
