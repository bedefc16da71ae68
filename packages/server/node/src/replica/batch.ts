import { format1Mark } from '@tranca/storage'
import { NodeError } from '../errors.ts'
import { allocateEntryData } from './entry-memory.ts'

/**
 * The version of the binary format of a Raft log entry. An entry carries a batch of commands, each with the bytes that
 * its client sent (docs/internals/requests.md, "How a request flows"). The numbers in parentheses are sizes in bytes. A
 * duty is a command that the leader itself proposes.
 *
 *     entry    = version(1) timeMs(8) wallMs(8) item*
 *     item     = 0x01 session(6) generation(4) length(4) request-bytes
 *              | 0x02 length(4) duty-bytes
 *
 * All integers are unsigned and big-endian, and both times are float64. An entry that was converted from a data
 * directory of format 1 has `format1Mark` in place of the version.
 */
const VERSION = 1
const HEAD_SIZE = 17
const CLIENT = 1
const DUTY = 2
const CLIENT_HEAD_SIZE = 15
const DUTY_HEAD_SIZE = 5

export interface ClientItem {
  readonly kind: 'client'
  readonly session: number
  readonly generation: number
  /** The client's request exactly as it was received, without the length prefix of its frame. */
  readonly bytes: Uint8Array
}

export interface DutyItem {
  readonly kind: 'duty'
  readonly bytes: Uint8Array
}

export type BatchItem = ClientItem | DutyItem

/** Returns the number of bytes that a command adds to a Raft log entry. */
export function itemSize(item: BatchItem): number {
  return (item.kind === 'client' ? CLIENT_HEAD_SIZE : DUTY_HEAD_SIZE) + item.bytes.length
}

/** Encodes the commands `items[from..to)` as the data of one Raft log entry. */
export function encodeBatch(
  items: readonly BatchItem[],
  range: { from: number; to: number },
  time: { timeMs: number; wallMs: number },
): Buffer {
  let size = HEAD_SIZE
  for (let at = range.from; at < range.to; at++) size += itemSize(items[at]!)
  const out = allocateEntryData(size)
  out[0] = VERSION
  out.writeDoubleBE(time.timeMs, 1)
  out.writeDoubleBE(time.wallMs, 9)
  let offset = HEAD_SIZE
  for (let at = range.from; at < range.to; at++) {
    const item = items[at]!
    if (item.kind === 'client') {
      out[offset] = CLIENT
      out.writeUIntBE(item.session, offset + 1, 6)
      out.writeUInt32BE(item.generation, offset + 7)
      out.writeUInt32BE(item.bytes.length, offset + 11)
      offset += CLIENT_HEAD_SIZE
    } else {
      out[offset] = DUTY
      out.writeUInt32BE(item.bytes.length, offset + 1)
      offset += DUTY_HEAD_SIZE
    }
    out.set(item.bytes, offset)
    offset += item.bytes.length
  }
  return out
}

export interface Batch {
  readonly timeMs: number
  readonly wallMs: number
  readonly items: readonly BatchItem[]
}

/** Returns the cluster time and the wall-clock time of a Raft log entry, without decoding its commands. */
export function batchTime(data: Uint8Array, index: number): { timeMs: number; wallMs: number } {
  if (data.length < HEAD_SIZE) throw unreadable(index, `${data.length} bytes, expected at least ${HEAD_SIZE}`)
  const view = new DataView(data.buffer, data.byteOffset, HEAD_SIZE)
  const [timeMs, wallMs] = [view.getFloat64(1), view.getFloat64(9)]
  // Reject times that are NaN or infinite, because a deadline computed from such a time would never expire.
  if (!Number.isFinite(timeMs) || !Number.isFinite(wallMs)) {
    throw unreadable(index, `times ${timeMs} and ${wallMs}, expected two finite numbers`)
  }
  return { timeMs, wallMs }
}

/**
 * Decodes the data of a Raft log entry. Every entry was validated before it was proposed, so an unreadable entry is
 * damaged or was written by another version. The member must then stop rather than skip the entry.
 *
 * @throws {NodeError} ENTRY_UNREADABLE
 */
export function decodeBatch(data: Uint8Array, index: number): Batch {
  const view = Buffer.from(data.buffer, data.byteOffset, data.length)
  if (view.length < HEAD_SIZE || (view[0] !== VERSION && view[0] !== format1Mark)) {
    throw unreadable(index, `version ${view[0]} in ${view.length} bytes, expected version ${VERSION}`)
  }
  const time = batchTime(data, index)
  const items: BatchItem[] = []
  let offset = HEAD_SIZE
  while (offset < view.length) {
    const kind = view[offset]
    const headSize = kind === CLIENT ? CLIENT_HEAD_SIZE : DUTY_HEAD_SIZE
    if ((kind !== CLIENT && kind !== DUTY) || offset + headSize > view.length) {
      throw unreadable(index, `item kind ${kind} at offset ${offset}, expected ${CLIENT} or ${DUTY}`)
    }
    const length = view.readUInt32BE(offset + headSize - 4)
    const start = offset + headSize
    const end = start + length
    if (end > view.length)
      throw unreadable(index, `item of ${length} bytes at offset ${offset} passes the end`)
    const bytes = view.subarray(start, end)
    items.push(
      kind === CLIENT
        ? {
            kind: 'client',
            session: view.readUIntBE(offset + 1, 6),
            generation: view.readUInt32BE(offset + 7),
            bytes,
          }
        : { kind: 'duty', bytes },
    )
    offset = end
  }
  return { ...time, items }
}

function unreadable(index: number, what: string): NodeError {
  return new NodeError('ENTRY_UNREADABLE', `log entry ${index}: ${what}`)
}
