import { Buffer } from 'node:buffer'
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { StorageError } from './errors.ts'

/**
 * The size in bytes of the footer of a LevelDB table file: two block handles, padding, and a magic number of 8 bytes.
 */
const footerSize = 48
const magic = Buffer.from('57fb808b247547db', 'hex')
/** The size in bytes of the trailer after each block of a LevelDB table: the compression type and the checksum. */
const trailerSize = 5

interface Block {
  readonly offset: number
  readonly length: number
}

/**
 * Verifies the block checksums of all LevelDB table files in `location`, and throws LEDGER_DAMAGED if one is wrong.
 * LevelDB itself does not verify them, and aborts the process if a key in a block is too short. The administrator would
 * then see no reason, and systemd would restart the node again and again. The check is cheap compared with reading all
 * rows, which every start does.
 */
export async function refuseDamagedTables(location: string): Promise<void> {
  const names = await readdir(location).catch((): string[] => [])
  for (const name of names) {
    if (!/\.(ldb|sst)$/.test(name)) continue
    const path = join(location, name)
    const found = problemOf(await readFile(path))
    if (found !== undefined) throw new StorageError('LEDGER_DAMAGED', `${path}: ${found}`)
  }
}

function problemOf(bytes: Buffer): string | undefined {
  const end = bytes.length - footerSize
  if (end < 0 || !bytes.subarray(bytes.length - magic.length).equals(magic)) return 'the table has no end'
  const [filters, afterFilters] = readBlockHandle(bytes, end)
  const [index] = readBlockHandle(bytes, afterFilters)
  for (const block of [filters, index]) if (!hasValidChecksum(bytes, block)) return checksumProblem(block)
  for (const block of [...blocksIn(bytes, filters), ...blocksIn(bytes, index)]) {
    if (!hasValidChecksum(bytes, block)) return checksumProblem(block)
  }
  return undefined
}

function checksumProblem({ offset }: Block): string {
  return `the block at ${offset} does not match its checksum`
}

function hasValidChecksum(bytes: Buffer, { offset, length }: Block): boolean {
  const end = offset + length + 1
  if (end + trailerSize - 1 > bytes.length - footerSize) return false
  return masked(crc32c(bytes.subarray(offset, end))) === bytes.readUInt32LE(end)
}

/**
 * Returns the positions of the blocks that an index block of a LevelDB table lists. Each index entry has a key, which
 * shares a prefix with the previous key, and a block handle (offset and length) as its value.
 */
function blocksIn(bytes: Buffer, { offset, length }: Block): Block[] {
  const stored = bytes.subarray(offset, offset + length)
  const entries = bytes[offset + length] === snappy ? unpack(stored) : stored
  const end = entries.length - 4 - 4 * entries.readUInt32LE(entries.length - 4)
  const blocks: Block[] = []
  for (let at = 0; at < end;) {
    const [, afterShared] = varint(entries, at)
    const [keySize, afterKeySize] = varint(entries, afterShared)
    const [valueSize, start] = varint(entries, afterKeySize)
    blocks.push(readBlockHandle(entries, start + keySize)[0])
    at = start + keySize + valueSize
  }
  return blocks
}

/** The compression type of a LevelDB block that is compressed with Snappy. Type 0 means no compression. */
const snappy = 1

/** Decompresses a Snappy block. The input is not validated, so pass only a block whose checksum is correct. */
function unpack(packed: Buffer): Buffer {
  const [size, start] = varint(packed, 0)
  const out = Buffer.alloc(size)
  let to = 0
  for (let at = start; at < packed.length;) {
    const tag = packed[at++]!
    const kind = tag & 3
    let count = (tag >> 2) + 1
    if (kind === 0) {
      const more = count - 60
      if (more > 0) {
        count = packed.readUIntLE(at, more) + 1
        at += more
      }
      packed.copy(out, to, at, at + count)
      at += count
      to += count
      continue
    }
    let back: number
    if (kind === 1) {
      count = ((tag >> 2) & 7) + 4
      back = ((tag >> 5) << 8) | packed[at++]!
    } else {
      const size = kind === 2 ? 2 : 4
      back = packed.readUIntLE(at, size)
      at += size
    }
    // Copy byte by byte, because the source range of a Snappy back-reference may overlap the bytes that it produces.
    for (let i = 0; i < count; i++, to++) out[to] = out[to - back]!
  }
  return out
}

function readBlockHandle(bytes: Buffer, from: number): [block: Block, next: number] {
  const [offset, afterOffset] = varint(bytes, from)
  const [length, next] = varint(bytes, afterOffset)
  return [{ offset, length }, next]
}

/**
 * Decodes the LevelDB varint at offset `from`. Returns the value and the offset of the next byte. The value is
 * `Number.MAX_SAFE_INTEGER` if the varint is malformed.
 */
function varint(bytes: Buffer, from: number): [value: number, next: number] {
  let value = 0
  for (let at = from, factor = 1; at < from + 10 && at < bytes.length; at++, factor *= 128) {
    const byte = bytes[at]!
    value += (byte & 0x7f) * factor
    if (byte < 0x80) return [value, at + 1]
  }
  return [Number.MAX_SAFE_INTEGER, bytes.length]
}

/** Returns a CRC in the masked form in which LevelDB stores it: rotated right by 15 bits, plus a constant. */
function masked(crc: number): number {
  return (((crc >>> 15) | (crc << 17)) + 0xa282ead8) >>> 0
}

const table = Uint32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte
  for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ 0x82f63b78 : crc >>> 1
  return crc >>> 0
})

function crc32c(bytes: Buffer): number {
  let crc = 0xffffffff
  for (const byte of bytes) crc = table[(crc ^ byte) & 0xff]! ^ (crc >>> 8)
  return (crc ^ 0xffffffff) >>> 0
}
