import { CRC_RESIDUE, crc16 } from './crc.ts'

/*
 * The keyboard interface of a YubiKey speaks in feature reports of 8 bytes, without a report id: 7 bytes and flags.
 * A request is a frame of 70 bytes, sent as ten such parts; an answer comes back the same way.
 *
 *     frame  = payload[64] command(1) crc16(2, little-endian, over the payload) 0[3]
 */
export const REPORT_SIZE = 8
const PART_SIZE = 7
const FRAME_SIZE = 70
export const PAYLOAD_SIZE = 64

export const Flag = {
  /** Set by the sender, cleared by the key when it has taken the part. */
  write: 0x80,
  /** An answer is there; the low five bits number its part. */
  response: 0x40,
  /** The key waits for a finger. */
  touch: 0x20,
} as const

const PART_MASK = 0x1f

export const Command = {
  configureSlot1: 0x01,
  configureSlot2: 0x03,
  serial: 0x10,
  hmacSlot1: 0x30,
  hmacSlot2: 0x38,
} as const

export type Command = (typeof Command)[keyof typeof Command]

/** The parts that must be sent, in order: parts of zeros are left out, except the first and the last. */
export function requestReports(command: Command, payload: Uint8Array): Buffer[] {
  if (payload.length > PAYLOAD_SIZE) {
    throw new RangeError(`payload of ${payload.length} bytes, expected at most ${PAYLOAD_SIZE}`)
  }
  const frame = Buffer.alloc(FRAME_SIZE)
  frame.set(payload)
  frame[PAYLOAD_SIZE] = command
  frame.writeUInt16LE(crc16(frame.subarray(0, PAYLOAD_SIZE)), PAYLOAD_SIZE + 1)
  const reports: Buffer[] = []
  const last = FRAME_SIZE / PART_SIZE - 1
  for (let part = 0; part <= last; part++) {
    const bytes = frame.subarray(part * PART_SIZE, (part + 1) * PART_SIZE)
    if (part > 0 && part < last && bytes.every((byte) => byte === 0)) continue
    reports.push(Buffer.from([...bytes, Flag.write | part]))
  }
  return reports
}

/** Ends an answer that was read, or one that is not wanted any more. */
export function resetReport(): Buffer {
  return Buffer.from([0, 0, 0, 0, 0, 0, 0, 0x8f])
}

export function flagsOf(report: Uint8Array): number {
  return report[REPORT_SIZE - 1]!
}

/** Collects the parts of an answer. */
export class ResponseParts {
  readonly #parts: Buffer[] = []

  get isEmpty(): boolean {
    return this.#parts.length === 0
  }

  /** Takes a report with `Flag.response`. True: the answer is complete. */
  take(report: Buffer): boolean {
    const number = flagsOf(report) & PART_MASK
    if (number === 0 && this.#parts.length > 0) return true
    if (number === this.#parts.length) this.#parts.push(report.subarray(0, PART_SIZE))
    return false
  }

  /** The answer of `size` bytes; undefined if its checksum does not fit. */
  bytes(size: number): Buffer | undefined {
    const whole = Buffer.concat(this.#parts)
    if (whole.length < size + 2 || crc16(whole.subarray(0, size + 2)) !== CRC_RESIDUE) return undefined
    return whole.subarray(0, size)
  }
}

/** The report of an idle key. */
export interface Status {
  readonly version: string
  /** Raised by each change of its configuration. */
  readonly programSequence: number
  readonly isProgrammed: { readonly slot1: boolean; readonly slot2: boolean }
}

/** Report: 0, major, minor, build, sequence, touch level (2, little-endian), flags. */
export function statusOf(report: Buffer): Status {
  const touch = report.readUInt16LE(5)
  return {
    version: `${report[1]}.${report[2]}.${report[3]}`,
    programSequence: report[4]!,
    isProgrammed: { slot1: (touch & 1) !== 0, slot2: (touch & 2) !== 0 },
  }
}
