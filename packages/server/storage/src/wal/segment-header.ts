import { crc32 } from 'node:zlib'
import { currentFormat, type Format } from '../format.ts'
import type { HardState, LogPoint } from '../types.ts'
import {
  format1Sizes,
  isZero,
  marker,
  readU48,
  sectorSize,
  segmentHeaderSize,
  segmentMagic,
  walVersion,
  writeU48,
} from './layout.ts'

/** The content of the first sector of a log segment: the state of the log at the time when the segment was started. */
export interface SegmentHeader {
  readonly segment: number
  readonly size: number
  /** The record number of the segment's first frame. Frames (one per write) are numbered across all segments. */
  readonly firstRecord: number
  /** The position of the log's last entry before this segment. */
  readonly base: LogPoint
  /** The body CRC of the last frame before this segment. The segment's first frame must refer to this CRC. */
  readonly chain: number
  readonly owner: number
  readonly hardState: HardState
}

export type SegmentHeaderFinding =
  | { readonly kind: 'header'; readonly header: SegmentHeader }
  /**
   * The segment header is all zeros: the segment was preallocated but never used, or a crash interrupted its first
   * write.
   */
  | { readonly kind: 'unused' }
  | { readonly kind: 'damaged'; readonly text: string }
  | { readonly kind: 'unknownVersion'; readonly version: number }

export function encodeSegmentHeader(header: SegmentHeader): Buffer {
  const sector = Buffer.alloc(sectorSize)
  sector.writeUInt32BE(marker, 0)
  sector.writeUInt32BE(segmentMagic, 4)
  sector.writeUInt32BE(walVersion, 12)
  sector.writeUInt32BE(header.segment, 16)
  sector.writeUInt32BE(header.size, 20)
  writeU48(sector, header.firstRecord, 24)
  writeU48(sector, header.base.index, 30)
  writeU48(sector, header.base.term, 36)
  sector.writeUInt32BE(header.chain, 42)
  sector.writeUInt32BE(header.owner, 46)
  writeU48(sector, header.hardState.term, 50)
  writeU48(sector, header.hardState.vote, 56)
  writeU48(sector, header.hardState.commit, 62)
  sector.writeUInt32BE(header.base.sum, 68)
  sector.writeUInt32BE(crc32(sector.subarray(12, segmentHeaderSize)), 8)
  return sector
}

export function decodeSegmentHeader(bytes: Buffer, format: Format = currentFormat): SegmentHeaderFinding {
  const size = format === 1 ? format1Sizes.segmentHeader : segmentHeaderSize
  const sector = bytes.subarray(0, size)
  if (isZero(sector)) return { kind: 'unused' }
  if (sector.length < size) return { kind: 'damaged', text: `only ${sector.length} bytes` }
  if (sector.readUInt32BE(4) !== segmentMagic || sector.readUInt32BE(8) !== crc32(sector.subarray(12))) {
    return { kind: 'damaged', text: 'the header of the segment does not match its checksum' }
  }
  const version = sector.readUInt32BE(12)
  if (version !== walVersion) return { kind: 'unknownVersion', version }
  return {
    kind: 'header',
    header: {
      segment: sector.readUInt32BE(16),
      size: sector.readUInt32BE(20),
      firstRecord: readU48(sector, 24),
      base: {
        index: readU48(sector, 30),
        term: readU48(sector, 36),
        sum: format === 1 ? 0 : sector.readUInt32BE(68),
      },
      chain: sector.readUInt32BE(42),
      owner: sector.readUInt32BE(46),
      hardState: { term: readU48(sector, 50), vote: readU48(sector, 56), commit: readU48(sector, 62) },
    },
  }
}

export function segmentName(segment: number): string {
  return `${String(segment).padStart(10, '0')}.seg`
}

export function segmentOf(name: string): number | undefined {
  return /^\d{10}\.seg$/.test(name) ? Number(name.slice(0, 10)) : undefined
}
