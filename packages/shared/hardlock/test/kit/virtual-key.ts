import { createHmac, randomBytes } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import { HardlockError } from '../../src/errors.ts'
import { crc16 } from '../../src/yubikey/crc.ts'
import { Command, Flag, PAYLOAD_SIZE, REPORT_SIZE } from '../../src/yubikey/reports.ts'
import type { KeyBus, KeyTransport } from '../../src/yubikey/transport.ts'

const FRAME_SIZE = 70
const PART_SIZE = 7
const VERSION = [5, 4, 3]
/** What other programs ask first; ours does not need it. */
const CAPABILITIES = 0x13

/** What one slot was configured as. */
interface Slot {
  readonly secret: Buffer
  /** Takes challenges of fewer than 64 bytes. */
  readonly short: boolean
  readonly touch: boolean
}

/** What slot 1 of a new key holds: a Yubico OTP credential, which answers no challenge. */
const FACTORY_OTP = 'yubico-otp'

/** How a key misbehaves. */
export interface Trouble {
  /** Time for an answer, during which it shows that it works. */
  slowMs?: number
  /** Reads and writes never come back. */
  hangs?: boolean
  /** One bit of each answer arrives wrong. */
  garbles?: boolean
  /** Answers nothing. */
  refuses?: boolean
  /** Cannot be opened. */
  forbidden?: boolean
}

/**
 * A key as it behaves on its wire: the reports of 8 bytes, both ways. Written from the description of the wire, and not
 * with the code that it tests: only names of commands and flags are shared.
 */
export class VirtualKey {
  readonly serial: number
  trouble: Trouble = {}
  readonly #slots: [Slot | typeof FACTORY_OTP | undefined, Slot | undefined] = [FACTORY_OTP, undefined]
  #sequence = 1
  #frame = Buffer.alloc(FRAME_SIZE)
  #answer: Buffer | undefined
  #part = 0
  #busyUntilMs = 0
  #waitsForTouch = false

  constructor(serial: number) {
    this.serial = serial
  }

  program(slot: 1 | 2, secret: Buffer, options: { short?: boolean; touch?: boolean } = {}): void {
    this.#slots[slot - 1] = { secret, short: options.short ?? true, touch: options.touch ?? false }
    this.#sequence = (this.#sequence + 1) & 0xff
  }

  erase(): void {
    this.#slots.fill(undefined)
  }

  read(): Buffer {
    const report = Buffer.alloc(REPORT_SIZE)
    if (performance.now() < this.#busyUntilMs) {
      report[7] = Flag.write
      return report
    }
    if (this.#waitsForTouch) {
      report[7] = Flag.touch
      return report
    }
    if (this.#answer) {
      const from = this.#part * PART_SIZE
      if (from >= this.#answer.length) {
        // The end: part 0 again, until the reset.
        report[7] = Flag.response
        return report
      }
      report.set(this.#answer.subarray(from, from + PART_SIZE))
      report[7] = Flag.response | this.#part++
      return report
    }
    report.set([0, ...VERSION, this.#sequence])
    report[5] = (this.#slots[0] ? 1 : 0) | (this.#slots[1] ? 2 : 0)
    return report
  }

  write(report: Buffer): void {
    const flags = report[7]!
    // A part that no frame has ends whatever is under way; programs differ in which one they take.
    if ((flags & Flag.write) !== 0 && (flags & 0x1f) >= FRAME_SIZE / PART_SIZE) {
      this.#answer = undefined
      this.#waitsForTouch = false
      return
    }
    if ((flags & Flag.write) === 0) return
    const part = flags & 0x1f
    if (part === 0) this.#frame = Buffer.alloc(FRAME_SIZE)
    this.#frame.set(report.subarray(0, PART_SIZE), part * PART_SIZE)
    if (part === FRAME_SIZE / PART_SIZE - 1) this.#execute()
  }

  #execute(): void {
    const payload = this.#frame.subarray(0, PAYLOAD_SIZE)
    if (this.#frame.readUInt16LE(PAYLOAD_SIZE + 1) !== crc16(payload) || this.trouble.refuses) return
    this.#busyUntilMs = performance.now() + (this.trouble.slowMs ?? 0)
    switch (this.#frame[PAYLOAD_SIZE]) {
      case Command.serial: {
        const serial = Buffer.alloc(4)
        serial.writeUInt32BE(this.serial)
        return this.#reply(serial)
      }
      case CAPABILITIES: {
        // A YubiKey 5 of which only the keyboard is switched on; each entry: its tag, its size, its bytes.
        const serial = Buffer.alloc(4)
        serial.writeUInt32BE(this.serial)
        const entries = Buffer.from([1, 1, 1, 3, 1, 1, 4, 1, 1, 5, 3, ...VERSION, 2, 4, ...serial])
        return this.#reply(Buffer.from([entries.length, ...entries]))
      }
      case Command.hmacSlot1:
        return this.#hmac(this.#slots[0], payload)
      case Command.hmacSlot2:
        return this.#hmac(this.#slots[1], payload)
      case Command.configureSlot1:
        return this.#configure(1, payload)
      case Command.configureSlot2:
        return this.#configure(2, payload)
      default:
    }
  }

  #hmac(slot: Slot | typeof FACTORY_OTP | undefined, payload: Buffer): void {
    if (!slot || slot === FACTORY_OTP) return
    if (slot.touch) {
      this.#waitsForTouch = true
      return
    }
    let size = PAYLOAD_SIZE
    if (slot.short) while (size > 0 && payload[size - 1] === payload[PAYLOAD_SIZE - 1]) size--
    this.#reply(createHmac('sha1', slot.secret).update(payload.subarray(0, size)).digest())
  }

  #configure(slot: 1 | 2, payload: Buffer): void {
    // The checksum's own two bytes are its complement, so the whole leaves a constant.
    if (crc16(payload.subarray(0, 52)) !== 0xf0b8) return
    const secret = Buffer.concat([payload.subarray(22, 38), payload.subarray(16, 20)])
    const config = payload[47]!
    this.program(slot, secret, { short: (config & 0x04) !== 0, touch: (config & 0x08) !== 0 })
  }

  #reply(data: Buffer): void {
    const crc = Buffer.alloc(2)
    crc.writeUInt16LE(0xffff & ~crc16(data))
    this.#answer = Buffer.concat([data, crc])
    if (this.trouble.garbles) this.#answer[0]! ^= 1
    this.#part = 0
  }
}

/** A machine's USB with virtual keys in it. */
export class VirtualBus implements KeyBus {
  readonly #plugged = new Map<string, VirtualKey>()
  /** Devices are held machine-wide by their place, so each bus has places of its own. */
  readonly #root = `/virtual/${randomBytes(6).toString('hex')}`
  #plugs = 0

  plug(key: VirtualKey): void {
    this.#plugged.set(`${this.#root}/hidraw${this.#plugs++}`, key)
  }

  unplug(key: VirtualKey): void {
    for (const [path, one] of this.#plugged) if (one === key) this.#plugged.delete(path)
  }

  async places(): Promise<{ path: string; model: string }[]> {
    return [...this.#plugged.keys()].map((path) => ({ path, model: 'YubiKey' }))
  }

  async open(path: string): Promise<KeyTransport> {
    const at = async () => {
      const key = this.#plugged.get(path)
      if (!key) throw new HardlockError('LOST', `${path} is gone`)
      // Longer than any bound, and yet it ends with the test.
      if (key.trouble.hangs) await pause(60_000, undefined, { ref: false })
      return key
    }
    const { trouble } = await at()
    if (trouble.forbidden) throw new HardlockError('NO_PERMISSION', `${path} cannot be opened`)
    return {
      read: async () => (await at()).read(),
      write: async (report) => (await at()).write(report),
      close: async () => undefined,
    }
  }
}
