/** The way to one TPM: a command in, its answer out. Calls must not overlap. */
export interface TpmTransport {
  /** The system frees what was loaded through this transport when it closes. Other keys must be left alone. */
  readonly freesKeys?: boolean
  /** @throws HardlockError LOST */
  exchange(command: Buffer): Promise<Buffer>
  close(): Promise<void>
}

/** Numbers and strings as a TPM has them: big-endian, strings with their length in two bytes (TPM 2.0, part 2). */
export const u8 = (value: number): Buffer => Buffer.from([value])

export function u16(value: number): Buffer {
  const out = Buffer.alloc(2)
  out.writeUInt16BE(value)
  return out
}

export function u32(value: number): Buffer {
  const out = Buffer.alloc(4)
  out.writeUInt32BE(value)
  return out
}

/** TPM2B: a string and its length. */
export function sized(bytes: Uint8Array): Buffer {
  return Buffer.concat([u16(bytes.length), bytes])
}

/** Reads what a TPM answered. @throws RangeError past its end */
export class Reader {
  readonly #bytes: Buffer
  #offset: number

  constructor(bytes: Buffer, offset = 0) {
    this.#bytes = bytes
    this.#offset = offset
  }

  u16(): number {
    return this.take(2).readUInt16BE(0)
  }

  u32(): number {
    return this.take(4).readUInt32BE(0)
  }

  /** TPM2B. */
  sized(): Buffer {
    return this.take(this.u16())
  }

  take(size: number): Buffer {
    const end = this.#offset + size
    if (end > this.#bytes.length) {
      throw new RangeError(`${size} bytes at offset ${this.#offset} of ${this.#bytes.length}`)
    }
    const out = this.#bytes.subarray(this.#offset, end)
    this.#offset = end
    return out
  }
}
