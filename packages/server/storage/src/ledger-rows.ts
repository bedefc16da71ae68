import { Buffer } from 'node:buffer'
import { hash } from 'node:crypto'
import { crc32 } from 'node:zlib'
import { StorageRefusal } from './errors.ts'
import { packer } from './packer.ts'

/*
 * The layout of the ledger in the key-value store:
 *
 *   'm'         -> the metadata of the checkpoint
 *   'r' + key   -> one row of the ledger
 *
 *   value := version u8, crc u32 (of the key bytes, then the value bytes), value (msgpack)
 */
export const metaKey = 'm'
export const rowPrefix = 'r'
/** The exclusive upper bound for a scan of all row keys, which begin with 'r'. */
export const rowsEnd = 's'
const rowVersion = 1
const headerSize = 5

/**
 * Encodes a row's value as MessagePack, with a version byte and a checksum in front. The function does not throw,
 * because the values were validated when they were created.
 */
export function encodeRow(storeKey: string, value: unknown): Buffer {
  const body = packer.pack(value)
  const bytes = Buffer.allocUnsafe(headerSize + body.length)
  bytes[0] = rowVersion
  body.copy(bytes, headerSize)
  bytes.writeUInt32BE(crc32(bytes.subarray(headerSize), crc32(storeKey)), 1)
  return bytes
}

/**
 * Decodes the row that holds a checkpoint's metadata. Returns its value, or a text that describes the damage. Every
 * checkpoint rewrites this row, so the row's version byte gives the format of the whole checkpoint.
 *
 * @throws StorageRefusal UNKNOWN_VERSION
 */
export function decodeMeta(bytes: Buffer, file: string): { value: unknown } | string {
  const format = bytes[0]
  if (bytes.length >= headerSize && format !== rowVersion && hasChecksum(metaKey, bytes)) {
    const text = `the checkpoint is of format ${format}, this version knows format ${rowVersion}`
    throw new StorageRefusal('UNKNOWN_VERSION', text, { file })
  }
  return decodeRow(metaKey, bytes)
}

/** Decodes a stored row. Returns its value, or a text that describes why the bytes are invalid. */
export function decodeRow(storeKey: string, bytes: Buffer): { value: unknown } | string {
  if (bytes.length < headerSize) return `only ${bytes.length} bytes`
  if (bytes[0] !== rowVersion) return `of format ${bytes[0]}, this version knows format ${rowVersion}`
  if (!hasChecksum(storeKey, bytes)) return 'does not match its checksum'
  try {
    return { value: packer.unpack(bytes.subarray(headerSize)) }
  } catch (error) {
    return `cannot be decoded: ${error instanceof Error ? error.message : String(error)}`
  }
}

function hasChecksum(storeKey: string, bytes: Buffer): boolean {
  return bytes.readUInt32BE(1) === crc32(bytes.subarray(headerSize), crc32(storeKey))
}

const lanes = 4
/**
 * The number of `Map`s over which the row keys are spread. A single `Map` grows by copying all its entries at once,
 * which blocks a member with a million rows for half a second.
 */
const slotMaps = 256

/**
 * A hash over all rows of the ledger that does not depend on their order. It is the sum of the hashes of the rows
 * (SHA-256 cut to 128 bits, added as four 32-bit lanes). So changing a row needs work only for that row. The class
 * keeps each row's hash (16 bytes), to subtract it when the row changes.
 */
export class RowHashes {
  readonly #slots: Map<string, number>[] = []
  #values = new Uint32Array(lanes * 1024)
  #free: number[] = []
  #used = 0
  readonly #sum = new Uint32Array(lanes)

  get rows(): number {
    return this.#used - this.#free.length
  }

  /** The hash over all rows, as 32 hexadecimal digits. */
  get digest(): string {
    return [...this.#sum].map((lane) => lane.toString(16).padStart(8, '0')).join('')
  }

  set(storeKey: string, bytes: Buffer): void {
    const slots = this.#slotsOf(storeKey)
    let slot = slots.get(storeKey)
    if (slot === undefined) {
      slot = this.#free.pop() ?? this.#used++
      slots.set(storeKey, slot)
      if ((slot + 1) * lanes > this.#values.length) this.#grow()
    } else {
      this.#subtract(slot)
    }
    const digest = hashOf(storeKey, bytes)
    for (let lane = 0; lane < lanes; lane++) {
      const value = laneOf(digest, lane * 4)
      this.#values[slot * lanes + lane] = value
      this.#sum[lane] = this.#sum[lane]! + value
    }
  }

  delete(storeKey: string): void {
    const slots = this.#slotsOf(storeKey)
    const slot = slots.get(storeKey)
    if (slot === undefined) return
    this.#subtract(slot)
    slots.delete(storeKey)
    this.#free.push(slot)
  }

  #slotsOf(storeKey: string): Map<string, number> {
    const at = crc32(storeKey) % slotMaps
    this.#slots[at] ??= new Map()
    return this.#slots[at]
  }

  #subtract(slot: number): void {
    for (let lane = 0; lane < lanes; lane++) {
      this.#sum[lane] = this.#sum[lane]! - this.#values[slot * lanes + lane]!
    }
  }

  #grow(): void {
    const larger = new Uint32Array(this.#values.length * 2)
    larger.set(this.#values)
    this.#values = larger
  }
}

let scratch = Buffer.allocUnsafe(64 * 1024)

/**
 * Returns the SHA-256 of the key's length, the key and the value. The result is a string with one character per byte,
 * which is twice as fast as returning a buffer.
 */
function hashOf(storeKey: string, bytes: Buffer): string {
  const most = 4 + storeKey.length * 3 + bytes.length
  if (most > scratch.length) scratch = Buffer.allocUnsafe(most * 2)
  const keySize = scratch.write(storeKey, 4)
  scratch.writeUInt32BE(keySize, 0)
  scratch.set(bytes, 4 + keySize)
  return hash('sha256', scratch.subarray(0, 4 + keySize + bytes.length), 'binary')
}

function laneOf(digest: string, at: number): number {
  const high = (digest.charCodeAt(at) << 8) | digest.charCodeAt(at + 1)
  return high * 0x10000 + ((digest.charCodeAt(at + 2) << 8) | digest.charCodeAt(at + 3))
}
