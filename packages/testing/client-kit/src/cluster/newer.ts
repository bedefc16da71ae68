import { Writer } from '@tranca/protocol'

// What a newer node might say: a client passes over all of it.

/** A map with one key, and a number. */
const moreFields = Buffer.from('81a36e657701', 'hex')
/** The pair `new: [1]` of a map. */
const moreKeys = Buffer.from('a36e65779101', 'hex')

/** The same answer with one more field at its end, or one more key where its last field is a map of few keys. */
export function withMore(frame: Buffer): Buffer {
  const body = Buffer.from(frame.subarray(4))
  const mapAt = welcomeAt(body)
  if (mapAt !== undefined) {
    body[mapAt]!++
    return framed(body, moreKeys)
  }
  body[0]!++
  return framed(body, moreFields)
}

/** Hello's answer is `[1, 0, map]`. */
function welcomeAt(body: Buffer): number | undefined {
  const isHello = body[0] === 0x93 && body[1] === 1 && body[2] === 0
  return isHello && (body[3]! & 0xf0) === 0x80 && body[3]! < 0x8f ? 3 : undefined
}

function framed(...parts: readonly Uint8Array[]): Buffer {
  const body = Buffer.concat(parts)
  const head = Buffer.alloc(4)
  head.writeUInt32BE(body.length)
  return Buffer.concat([head, body])
}

/** Frames of tags, events and answers that no client of today knows. */
export function strangeFrames(): Buffer {
  const writer = new Writer()
  for (const values of [
    [9, 1, 2],
    [3, 99, 7],
    [1, 999_999, 1],
  ]) {
    writer.beginFrame()
    writer.arrayHeader(values.length)
    for (const value of values) writer.integer(value)
    writer.endFrame()
  }
  return writer.take()
}
