import { FrameKind, frameHeadSize, messageTypes } from '@tranca/node'
import type { Random } from '@tranca/tool'

// message = type(1) flags(1) from(4) to(4) term(6) index(6) logTerm(6) commit(6) ..., see node/src/peers/raft-codec.ts.
const place = { type: 0, flags: 1, from: 2, to: 6, term: 10, index: 16, commit: 28 } as const
const huge = 2 ** 45

/** Each is something that no member can ever say: what could be true would have to be believed. */
const lies: readonly ((body: Buffer) => void)[] = [
  (body) => void body.writeUInt8(200, place.type),
  (body) => void body.writeUInt32BE(77, place.from),
  (body) => void body.writeUInt32BE(77, place.to),
  (body) => void body.writeUIntBE(2 ** 47, place.term, 6),
  (body) => void body.writeUIntBE(body.readUIntBE(place.term, 6) + 5_000_000, place.term, 6),
]

/** Changes one frame between members into a lie, if it is a message of Raft. */
export function lie(bytes: Buffer, random: Random): Buffer {
  if (bytes.length <= frameHeadSize || bytes[frameHeadSize - 1] !== FrameKind.raft) return bytes
  const falsified = Buffer.from(bytes)
  const body = falsified.subarray(frameHeadSize)
  const type = messageTypes[body[place.type]!]
  // It holds more than there is, or knows of more that is committed.
  if (type === 'appendResponse' && random.chance(0.7)) {
    body[place.flags] = 0
    body.writeUIntBE(huge, place.index, 6)
  } else if (type === 'heartbeat' && random.chance(0.7)) {
    body.writeUIntBE(huge, place.commit, 6)
  } else random.pick(lies)(body)
  return falsified
}
