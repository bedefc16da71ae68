import { ProtocolError } from '../errors.ts'
import { limits } from '../limits.ts'

/**
 * Splits a stream of byte chunks into length-prefixed frames. A frame within one chunk is returned as a view of that
 * chunk, without a copy. A frame that spans chunks is collected in a buffer, which grows with the bytes that have
 * arrived and not with the announced length.
 *
 * ```ts
 * frames.feed(chunk)
 * for (let body = frames.next(); body !== undefined; body = frames.next()) handle(body)
 * ```
 */
export class FrameReader {
  #sizeMax: number
  #chunk: Buffer = empty
  #pos = 0
  /** The buffer for an incomplete frame that began in an earlier chunk, including the frame's length prefix. */
  #partial: Buffer = empty
  #partialSize = 0
  #dead = false

  constructor(options: { readonly frameSizeMax?: number } = {}) {
    this.#sizeMax = options.frameSizeMax ?? limits.frameSizeMax
  }

  /** Changes the maximum frame size, in bytes. The new limit applies to the frames that follow. */
  set frameSizeMax(sizeMax: number) {
    this.#sizeMax = sizeMax
  }

  /** The number of received bytes that have not been returned as a complete frame yet. */
  get pendingSize(): number {
    return this.#partialSize + (this.#chunk.length - this.#pos)
  }

  /**
   * Adds a chunk of received bytes. The caller must not modify the chunk while its frames are in use. Call `next()`
   * until it returns undefined before you feed the next chunk.
   */
  feed(chunk: Buffer): void {
    const isRead = this.#pos === this.#chunk.length
    this.#chunk = isRead ? chunk : Buffer.concat([this.#chunk.subarray(this.#pos), chunk])
    this.#pos = 0
  }

  /**
   * Returns the body of the next complete frame, or undefined if more bytes are needed.
   *
   * @throws ProtocolError `FRAME_TOO_LARGE` as soon as a length prefix exceeds the limit; the rest of the stream cannot
   *   be read then
   */
  next(): Buffer | undefined {
    if (this.#dead) throw new ProtocolError('FRAME_READER_DEAD', 'the stream had an oversize frame before')
    if (this.#partialSize > 0) return this.#finishPartial()
    const rest = this.#chunk.length - this.#pos
    if (rest < limits.frameHeaderSize) return this.#bufferRest(rest)
    const size = this.#checkedSize(this.#chunk.readUInt32BE(this.#pos))
    if (rest - limits.frameHeaderSize < size) return this.#bufferRest(rest)
    const from = this.#pos + limits.frameHeaderSize
    this.#pos = from + size
    return this.#chunk.subarray(from, this.#pos)
  }

  #finishPartial(): Buffer | undefined {
    const header = limits.frameHeaderSize
    if (this.#partialSize < header) {
      this.#appendToPartial(Math.min(header - this.#partialSize, this.#chunk.length - this.#pos))
      if (this.#partialSize < header) return undefined
    }
    const size = this.#checkedSize(this.#partial.readUInt32BE(0))
    const missing = header + size - this.#partialSize
    this.#appendToPartial(Math.min(missing, this.#chunk.length - this.#pos))
    if (this.#partialSize < header + size) return undefined
    const body = this.#partial.subarray(header, header + size)
    this.#partial = empty
    this.#partialSize = 0
    return body
  }

  #bufferRest(rest: number): undefined {
    if (rest > 0) this.#appendToPartial(rest)
    this.#chunk = empty
    this.#pos = 0
    return undefined
  }

  #appendToPartial(count: number): void {
    const size = this.#partialSize + count
    if (size > this.#partial.length) {
      const grown = Buffer.allocUnsafe(
        Math.min(Math.max(size, this.#partialSize * 2, 64), Math.max(size, this.#sizeMax + 4)),
      )
      this.#partial.copy(grown, 0, 0, this.#partialSize)
      this.#partial = grown
    }
    this.#chunk.copy(this.#partial, this.#partialSize, this.#pos, this.#pos + count)
    this.#partialSize = size
    this.#pos += count
  }

  #checkedSize(size: number): number {
    if (size <= this.#sizeMax) return size
    this.#dead = true
    this.#chunk = empty
    this.#pos = 0
    this.#partial = empty
    this.#partialSize = 0
    throw new ProtocolError(
      'FRAME_TOO_LARGE',
      `a frame of ${size} bytes was announced, larger than the limit of ${this.#sizeMax}`,
      { field: 'frame', value: `${size} bytes`, expected: `at most ${this.#sizeMax} bytes` },
    )
  }
}

const empty = Buffer.alloc(0)
