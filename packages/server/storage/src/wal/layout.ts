import { crc32 } from 'node:zlib'

/*
 * The layout of the write-ahead log. A segment is a file of fixed size, filled with zeros before its first use:
 *
 *   sector 0      segment header
 *   sector 1..    frames, one per write
 *
 * Each sector of 512 bytes begins with a marker of four bytes, none of them zero. So the reader can distinguish a
 * sector that was never written, because of a crash, from one that was damaged after the write. An unwritten sector is
 * all zeros where a marker (or a frame's header) must be, and one changed byte cannot have that effect. This decides
 * whether a bad last frame is an unacknowledged write, which is dropped, or a loss of acknowledged data.
 *
 *   frame   := header item* ; begins at a multiple of 4, its header lies within one sector
 *   header  := magic u32, header crc u32, body crc u32, length u32, record u48, items u16,
 *              segment u32, chain u32
 *   item    := hard state | mark (snapshot position) | entries ; fixed parts lie within one sector, gaps are zero
 *
 * `record` numbers the frames from 1 without a gap, across segments. `chain` is the body crc of the previous frame, so
 * that a leftover, swapped or restored old frame is not accepted as valid. The body crc covers the bytes as they are on
 * disk, markers included, and uses `chain` as its initial value.
 */
export const sectorSize = 512
export const markerSize = 4
export const marker = 0xa5c396e7
export const frameMagic = 0x5472616e
export const frameHeaderSize = 32
export const segmentMagic = 0x54724c6f
export const walVersion = 1
export const segmentHeaderSize = 72
/** The offset of the first frame in a log segment: after the header sector and the marker of the second sector. */
export const firstFrameOffset = sectorSize + markerSize

export const itemKind = { hardState: 1, mark: 2, entries: 3 } as const
/**
 * The size in bytes of the fixed part of an item in a log frame. It is the same for all kinds of items, so that the
 * reader can locate an item before it has read the kind.
 */
export const itemSize = 24
/**
 * The sizes in bytes of a segment header and of a log item in directory format 1. Both are smaller than in format 2,
 * because they lack the last field, the running checksum.
 */
export const format1Sizes = { segmentHeader: 68, item: 20 } as const
export const entryHeaderSize = 12

export const indexMax = 2 ** 48 - 1

export function writeU48(buffer: Buffer, value: number, offset: number): void {
  buffer.writeUInt16BE(Math.floor(value / 0x1_0000_0000), offset)
  buffer.writeUInt32BE(value >>> 0, offset + 2)
}

export function readU48(buffer: Buffer, offset: number): number {
  return buffer.readUInt16BE(offset) * 0x1_0000_0000 + buffer.readUInt32BE(offset + 2)
}

/**
 * Returns the checksum of the cluster id and node id that each segment header stores, so that a log segment of another
 * node or cluster is detected.
 */
export function ownerOf(clusterId: string, nodeId: string): number {
  return crc32(Buffer.from(`${clusterId}\0${nodeId}`))
}

const zeros = Buffer.alloc(64 * 1024)

export function isZero(bytes: Buffer): boolean {
  for (let at = 0; at < bytes.length; at += zeros.length) {
    const part = bytes.subarray(at, at + zeros.length)
    if (!part.equals(part.length === zeros.length ? zeros : zeros.subarray(0, part.length))) return false
  }
  return true
}

/**
 * Returns the first offset at or after `offset` at which a frame may begin in a log segment. A frame begins at a
 * multiple of 4, after the sector's marker, and its header must fit into one sector.
 */
export function frameStart(offset: number): number {
  const aligned = (offset + 3) & ~3
  const within = aligned % sectorSize
  if (within === 0) return aligned + markerSize
  return sectorSize - within < frameHeaderSize ? aligned - within + sectorSize + markerSize : aligned
}
