import { limits } from '../limits.ts'

/**
 * The kinds of frames between members. The connecting member sends `hello`. The other end at once identifies itself
 * with `who`, checks that the caller really is the member it claims to be, and responds with `accepted` or `refused`.
 * The query `ask` gets only a `who`. After `accepted`, both ends send `beat` as a keep-alive. The connecting member
 * also sends `echo`, a ping that measures the network path.
 */
export const FrameKind = {
  hello: 1,
  who: 2,
  raft: 3,
  digest: 4,
  snapshotHello: 5,
  snapshotBegin: 6,
  snapshotChunk: 7,
  snapshotEnd: 8,
  snapshotResult: 9,
  accepted: 10,
  refused: 11,
  ask: 12,
  beat: 13,
  clock: 14,
  address: 15,
  hardlock: 16,
  hardlockMeeting: 17,
  relayHello: 18,
  relayBegin: 19,
  relayData: 20,
  echo: 21,
  notes: 22,
  diskHangs: 23,
  leaderHeard: 24,
  heap: 25,
  outage: 27,
  handOver: 28,
  logTail: 30,
} as const

export type FrameKind = (typeof FrameKind)[keyof typeof FrameKind]

/** The size in bytes of the header before the body of a frame. */
export const frameHeadSize = 5

/**
 * Encodes several frames of one kind into one buffer, so that they are sent in one write. Each body is given as a list
 * of byte arrays. A frame has this layout, with sizes in bytes:
 *
 *     frame = length(4, of what follows) kind(1) body
 */
export function peerFrames(kind: FrameKind, bodies: readonly (readonly Uint8Array[])[]): Buffer {
  const sizes = bodies.map((parts) => parts.reduce((sum, part) => sum + part.length, 0))
  const out = Buffer.allocUnsafe(sizes.reduce((sum, size) => sum + frameHeadSize + size, 0))
  let offset = 0
  for (let at = 0; at < bodies.length; at++) {
    out.writeUInt32BE(1 + sizes[at]!, offset)
    out[offset + 4] = kind
    offset += frameHeadSize
    for (const part of bodies[at]!) {
      out.set(part, offset)
      offset += part.length
    }
  }
  return out
}

export function peerFrame(kind: FrameKind, body: Uint8Array): Buffer {
  return peerFrames(kind, [[body]])
}

/**
 * Splits the chunks of a byte stream into frames. If a frame arrived within one chunk, its body is a view of that chunk
 * and not a copy.
 */
export class PeerFrameReader {
  /** The received chunks of a frame that is not complete yet. */
  #held: Buffer[] = []
  #heldSize = 0
  /** The number of buffered bytes that are needed before the next frame can be extracted. */
  #wanted = frameHeadSize
  /** The maximum size of a frame. A longer frame is rejected as soon as its length prefix has arrived. */
  sizeMax: number

  constructor(sizeMax: number = limits.peerFrameSizeMax) {
    this.sizeMax = sizeMax
  }

  /**
   * Adds a received chunk, and calls `onFrame` for each frame that is complete.
   *
   * @throws RangeError if the length prefix of a frame is 0 or above the limit
   */
  read(chunk: Buffer, onFrame: (kind: FrameKind, body: Buffer) => void): void {
    if (this.#heldSize > 0 && this.#heldSize + chunk.length < this.#wanted) {
      this.#held.push(chunk)
      this.#heldSize += chunk.length
      return
    }
    let view = chunk
    if (this.#heldSize > 0) {
      this.#held.push(chunk)
      view = Buffer.concat(this.#held, this.#heldSize + chunk.length)
      this.#held = []
      this.#heldSize = 0
    }
    this.#wanted = frameHeadSize
    let offset = 0
    while (view.length - offset >= frameHeadSize) {
      const length = view.readUInt32BE(offset)
      if (length < 1 || length > this.sizeMax) {
        throw new RangeError(`frame of ${length} bytes, expected 1 to ${this.sizeMax}`)
      }
      const end = offset + 4 + length
      if (end > view.length) {
        this.#wanted = 4 + length
        break
      }
      const kind = view[offset + 4] as FrameKind
      const body = view.subarray(offset + frameHeadSize, end)
      offset = end
      onFrame(kind, body)
    }
    if (offset < view.length) {
      const rest = view.subarray(offset)
      this.#held.push(rest)
      this.#heldSize = rest.length
    }
  }
}
