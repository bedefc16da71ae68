// A mark (the signed record of the cluster's progress) is sent with nearly every response to a command. So this file
// has a fast path for the mark's frame, which bypasses `encodeEvent` and `decodeServerFrame`.
import type { Writer } from '../wire/writer.ts'
import { eventByName } from './events.ts'
import { tags } from './tags.ts'

const ARRAY_OF_THREE = 0x93
const BIN_8 = 0xc4
const HEAD = Uint8Array.of(ARRAY_OF_THREE, tags.event, eventByName('mark')!.code)
/**
 * The offset of the mark's bytes in the frame body. Two bytes lie between `HEAD` and the mark: the MessagePack type and
 * the length.
 */
const MARK_AT = HEAD.length + 2

/**
 * Writes the event frame with a mark (the signed record of the cluster's progress). The bytes are the same as those of
 * `encodeEvent`, but the size of the mark is not checked: the caller must guarantee it.
 */
export function encodeMark(writer: Writer, mark: Uint8Array): void {
  writer.beginFrame()
  writer.raw(HEAD)
  writer.bytes(mark)
  writer.endFrame()
}

/**
 * Returns a copy of the mark (the signed record of the cluster's progress) in a frame body. Returns undefined for any
 * other frame, and for a mark in an encoding that only `decodeServerFrame` can read.
 */
export function markIn(body: Uint8Array): Uint8Array | undefined {
  const isMark = body[0] === HEAD[0] && body[1] === HEAD[1] && body[2] === HEAD[2] && body[3] === BIN_8
  const size = body.length - MARK_AT
  return isMark && size > 0 && body[4] === size ? new Uint8Array(body.subarray(MARK_AT)) : undefined
}
