import { Buffer } from 'node:buffer'
import { hash } from 'node:crypto'
import { crc32 } from 'node:zlib'
import { StorageRefusal } from './errors.ts'
import { packer } from './packer.ts'

/*
 * In the store:  'm'         -> the checkpoint's meta
 *                'r' + key   -> a row
 *   value := version u8, crc u32 (of key bytes, then value bytes), value (msgpack)
 */
export const metaKey = 'm'
export const rowPrefix = 'r'
/** First key after all rows. */
export const rowsEnd = 's'
const rowVersion = 1
const headerSize = 5

/**
 * Puts a version and a checksum around a value. It throws nothing, because the values were checked when they were
 * created.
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
 * The value of the row that describes a checkpoint, or what is wrong with it. Each checkpoint writes this row anew, so it
 * has the format of the whole checkpoint.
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

/** The value, or a description of its error. */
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
/** A `Map` grows by copying all its entries at once, which stops a member with a million rows for half a second. */
const slotMaps = 256

/**
 * A hash over all rows that does not depend on their order: the sum of each row's hash (SHA-256 cut to 128 bits, added
 * in four lanes). So a changed row costs only the work for that row. It remembers 16 bytes per row to subtract the old
 * hash.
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

  /** 32 hexadecimal digits. */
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

/** SHA-256 over the key's length, key and value; one character a byte, which is twice as fast as a buffer. */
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
