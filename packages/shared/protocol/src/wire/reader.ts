import { isUtf8 } from 'node:buffer'
import { limits } from '../limits.ts'
import { Malformed, quote } from './malformed.ts'

const two32 = 4_294_967_296
const cacheSlots = 4_096
const cacheTextMax = 40

/**
 * A cache of recently decoded short strings, indexed by a hash of their bytes. The same owners and names occur in many
 * requests: a cache hit needs no allocation, and all users of a name share one string. The number of slots is fixed, so
 * the cache cannot grow.
 */
const textCache: (string | undefined)[] = new Array(cacheSlots).fill(undefined)

/**
 * Decodes MessagePack from one frame. Every length in the input is compared with the remaining bytes before anything is
 * allocated, and deeply nested input causes no deep recursion.
 *
 * All methods throw {@link Malformed} for invalid input.
 */
export class Reader {
  buffer: Buffer
  pos = 0
  end = 0
  /** The number of items not yet read in the array whose fields are being decoded. */
  left = 0
  /**
   * How many fields of the current array the decoder has started to read. After an error, this count identifies the
   * invalid field.
   */
  asked = 0
  /**
   * The smallest byte in the string that was decoded last. A value below 0x20 means that the string has control
   * characters.
   */
  lowest = 0xff
  /** The size in bytes of the string that was decoded last. */
  textSize = 0

  constructor(view: Uint8Array) {
    this.buffer = asBuffer(view)
    this.end = view.length
  }

  reset(view: Uint8Array): void {
    this.buffer = asBuffer(view)
    this.pos = 0
    this.end = view.length
    this.left = 0
    this.asked = 0
  }

  #consume(count: number): number {
    const at = this.pos
    if (count > this.end - at) throw truncated(this.end)
    this.pos = at + count
    return at
  }

  #head(): number {
    if (this.pos >= this.end) throw truncated(this.end)
    return this.buffer[this.pos++]!
  }

  /**
   * Consumes the next value and returns true if it is a MessagePack nil. For any other value, consumes nothing and
   * returns false.
   */
  maybeNil(): boolean {
    if (this.pos < this.end && this.buffer[this.pos] === 0xc0) {
      this.pos++
      return true
    }
    return false
  }

  boolean(): boolean {
    const at = this.pos
    const head = this.#head()
    if (head === 0xc3) return true
    if (head === 0xc2) return false
    throw this.unexpected(at, 'true or false')
  }

  /**
   * Decodes an integer from any MessagePack number type. A float64 without a fraction is accepted too, because some
   * libraries write integers in that form.
   */
  integer(expected = 'an integer'): number {
    const at = this.pos
    if (at < this.end && this.buffer[at]! < 0x80) return this.buffer[this.pos++]!
    const value = this.#number(this.#head())
    if (value === undefined || !Number.isSafeInteger(value)) throw this.unexpected(at, expected)
    return value === 0 ? 0 : value
  }

  float(expected = 'a number'): number {
    const at = this.pos
    const value = this.#number(this.#head())
    if (value === undefined || !Number.isFinite(value)) throw this.unexpected(at, expected)
    return value
  }

  /**
   * Decodes the MessagePack number whose type byte is `head`, or returns undefined if that type is not a number.
   * Integers beyond 2^53 are rounded, so callers must check the result.
   */
  #number(head: number): number | undefined {
    const buffer = this.buffer
    if (head < 0x80) return head
    if (head >= 0xe0) return head - 256
    switch (head) {
      case 0xcc:
        return buffer[this.#consume(1)]!
      case 0xcd:
        return buffer.readUInt16BE(this.#consume(2))
      case 0xce:
        return buffer.readUInt32BE(this.#consume(4))
      case 0xcf: {
        const at = this.#consume(8)
        return buffer.readUInt32BE(at) * two32 + buffer.readUInt32BE(at + 4)
      }
      case 0xd0:
        return buffer.readInt8(this.#consume(1))
      case 0xd1:
        return buffer.readInt16BE(this.#consume(2))
      case 0xd2:
        return buffer.readInt32BE(this.#consume(4))
      case 0xd3: {
        const at = this.#consume(8)
        return buffer.readInt32BE(at) * two32 + buffer.readUInt32BE(at + 4)
      }
      case 0xca:
        return buffer.readFloatBE(this.#consume(4))
      case 0xcb:
        return buffer.readDoubleBE(this.#consume(8))
      default:
        return undefined
    }
  }

  text(expected = 'text'): string {
    const at = this.pos
    const head = this.#head()
    let size: number
    if (head >= 0xa0 && head < 0xc0) size = head & 0x1f
    else if (head === 0xd9) size = this.buffer[this.#consume(1)]!
    else if (head === 0xda) size = this.buffer.readUInt16BE(this.#consume(2))
    else if (head === 0xdb) size = this.buffer.readUInt32BE(this.#consume(4))
    else throw this.unexpected(at, expected)
    const from = this.#consume(size)
    this.textSize = size
    if (size <= cacheTextMax) {
      const buffer = this.buffer
      let all = 0
      let lowest = 0xff
      let hash = size
      for (let i = from; i < this.pos; i++) {
        const byte = buffer[i]!
        all |= byte
        if (byte < lowest) lowest = byte
        hash = (Math.imul(hash, 31) + byte) | 0
      }
      this.lowest = lowest
      if (all < 0x80) return this.#cached(from, size, hash)
    }
    return this.#longText(at, from)
  }

  #cached(from: number, size: number, hash: number): string {
    const slot = (hash ^ (hash >>> 15)) & (cacheSlots - 1)
    const known = textCache[slot]
    if (known !== undefined && known.length === size) {
      let i = 0
      while (i < size && known.charCodeAt(i) === this.buffer[from + i]) i++
      if (i === size) return known
    }
    const text = this.buffer.toString('latin1', from, from + size)
    textCache[slot] = text
    return text
  }

  #longText(at: number, from: number): string {
    const bytes = this.buffer.subarray(from, this.pos)
    if (!isUtf8(bytes)) {
      this.pos = at
      throw new Malformed('', `${bytes.length} bytes`, 'text in valid UTF-8')
    }
    let lowest = 0xff
    for (let i = 0; i < bytes.length; i++) if (bytes[i]! < lowest) lowest = bytes[i]!
    this.lowest = lowest
    return bytes.toString('utf8')
  }

  /** Decodes a binary value. Returns a copy, so the result stays valid after the frame's buffer is released. */
  bytes(expected = 'bytes'): Uint8Array {
    const at = this.pos
    const head = this.#head()
    let size: number
    if (head === 0xc4) size = this.buffer[this.#consume(1)]!
    else if (head === 0xc5) size = this.buffer.readUInt16BE(this.#consume(2))
    else if (head === 0xc6) size = this.buffer.readUInt32BE(this.#consume(4))
    else throw this.unexpected(at, expected)
    const from = this.#consume(size)
    return new Uint8Array(this.buffer.subarray(from, this.pos))
  }

  arrayHeader(expected = 'an array'): number {
    const at = this.pos
    const short = this.buffer[at]! ^ 0x90
    if (short < 16 && short < this.end - at) {
      this.pos++
      return short
    }
    const head = this.#head()
    if (short < 16) throw truncated(this.end)
    if (head === 0xdc) return this.#checkedCount(this.buffer.readUInt16BE(this.#consume(2)), 1)
    if (head === 0xdd) return this.#checkedCount(this.buffer.readUInt32BE(this.#consume(4)), 1)
    throw this.unexpected(at, expected)
  }

  mapHeader(expected = 'a map'): number {
    const at = this.pos
    const head = this.#head()
    if (head >= 0x80 && head < 0x90) return this.#checkedCount(head & 0x0f, 2)
    if (head === 0xde) return this.#checkedCount(this.buffer.readUInt16BE(this.#consume(2)), 2)
    if (head === 0xdf) return this.#checkedCount(this.buffer.readUInt32BE(this.#consume(4)), 2)
    throw this.unexpected(at, expected)
  }

  /**
   * Checks the announced item count of an array or map against the remaining bytes, and returns the count. Each item
   * needs at least one byte, so an impossible count is rejected before anything is allocated.
   */
  #checkedCount(count: number, bytesEach: number): number {
    if (count * bytesEach > this.end - this.pos) throw truncated(this.end)
    return count
  }

  /**
   * Skips one MessagePack value of any type except extensions, such as an unknown field from a newer client. It uses a
   * loop instead of recursion, so deep nesting needs no stack.
   */
  skip(): void {
    let left = 1
    while (left > 0) {
      left--
      const at = this.pos
      const head = this.#head()
      if (head < 0x80 || head >= 0xe0) continue
      if (head < 0x90) left += this.#checkedCount(head & 0x0f, 2) * 2
      else if (head < 0xa0) left += this.#checkedCount(head & 0x0f, 1)
      else if (head < 0xc0) this.#consume(head & 0x1f)
      else {
        this.pos = at
        left += this.#skipLong(at, head)
      }
      if (left > this.end - this.pos) throw truncated(this.end)
    }
  }

  #skipLong(at: number, head: number): number {
    this.pos = at + 1
    switch (head) {
      case 0xc0:
      case 0xc2:
      case 0xc3:
        return 0
      case 0xc4:
      case 0xd9:
        this.#consume(this.buffer[this.#consume(1)]!)
        return 0
      case 0xc5:
      case 0xda:
        this.#consume(this.buffer.readUInt16BE(this.#consume(2)))
        return 0
      case 0xc6:
      case 0xdb:
        this.#consume(this.buffer.readUInt32BE(this.#consume(4)))
        return 0
      case 0xdc:
      case 0xdd:
        this.pos = at
        return this.arrayHeader()
      case 0xde:
      case 0xdf:
        this.pos = at
        return this.mapHeader() * 2
      default: {
        this.pos = at
        const value = this.#number(this.#head())
        if (value === undefined) throw this.unexpected(at, 'a value without extension types')
        return 0
      }
    }
  }

  /**
   * Creates the error for an unexpected value at the byte offset `at`. The error quotes the value as far as it can be
   * decoded.
   */
  unexpected(at: number, expected: string): Malformed {
    this.pos = at
    return new Malformed('', this.#describe(at), expected)
  }

  #describe(at: number): string {
    if (at >= this.end) return 'nothing'
    const head = this.buffer[at]!
    try {
      if (head === 0xc0) return 'nil'
      if (head === 0xc1) return 'a byte 0xc1'
      if (head === 0xc2 || head === 0xc3) return String(head === 0xc3)
      if ((head >= 0xa0 && head < 0xc0) || (head >= 0xd9 && head <= 0xdb)) return quote(this.text())
      if ((head >= 0x90 && head < 0xa0) || head === 0xdc || head === 0xdd)
        return `an array of ${this.arrayHeader()}`
      if ((head >= 0x80 && head < 0x90) || head === 0xde || head === 0xdf)
        return `a map of ${this.mapHeader()}`
      if (head >= 0xc4 && head <= 0xc6) return quote(this.bytes())
      const value = this.#number(this.#head())
      return value === undefined ? 'an extension type' : quote(value)
    } catch (error) {
      if (error instanceof Malformed) return 'a value that is cut off'
      throw error
    } finally {
      this.pos = at
    }
  }

  /** Checks that the whole frame has been read, and throws if bytes remain. */
  finish(): void {
    if (this.pos !== this.end) {
      throw new Malformed('frame', `${this.end - this.pos} bytes more`, 'one MessagePack value')
    }
  }
}

function truncated(size: number): Malformed {
  return new Malformed('', `the end of ${quoteSize(size)}`, 'a complete value')
}

function quoteSize(size: number): string {
  return size > limits.frameSizeMax ? 'an oversize frame' : `${size} bytes`
}

function asBuffer(view: Uint8Array): Buffer {
  return Buffer.isBuffer(view) ? view : Buffer.from(view.buffer, view.byteOffset, view.byteLength)
}
