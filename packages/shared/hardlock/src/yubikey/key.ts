import { setTimeout as pause } from 'node:timers/promises'
import { HardlockError } from '../errors.ts'
import { limits } from '../limits.ts'
import { say } from '../texts.ts'
import {
  Command,
  Flag,
  flagsOf,
  PAYLOAD_SIZE,
  ResponseParts,
  requestReports,
  resetReport,
  type Status,
  statusOf,
} from './reports.ts'
import type { KeyTransport } from './transport.ts'

const HMAC_SIZE = 20
const SERIAL_SIZE = 4
/** Between two looks at a key that seems to do nothing. */
const IDLE_MS = 20

/** The commands of one key. Calls must not overlap. */
export class Key {
  readonly #transport: KeyTransport
  readonly #name: string

  constructor(transport: KeyTransport, name: string) {
    this.#transport = transport
    this.#name = name
  }

  /** What it shows while it is idle; an answer that somebody left unread is dropped first. */
  async status(): Promise<Status> {
    const report = await this.#transport.read()
    if ((flagsOf(report) & (Flag.response | Flag.write)) === 0) return statusOf(report)
    await this.#transport.write(resetReport())
    return statusOf(await this.#transport.read())
  }

  async serial(): Promise<number> {
    return (await this.#ask(Command.serial, new Uint8Array(0), SERIAL_SIZE)).readUInt32BE(0)
  }

  /**
   * HMAC-SHA-1 with the slot's secret. The key takes off the bytes at the end of the payload that are equal to the last
   * one, so the padding must differ from the challenge's own end.
   *
   * @param padding must not be the challenge's last byte
   */
  hmac(slot: 1 | 2, challenge: Uint8Array, padding: number): Promise<Buffer> {
    const payload = Buffer.alloc(PAYLOAD_SIZE, padding)
    payload.set(challenge)
    return this.#ask(slot === 1 ? Command.hmacSlot1 : Command.hmacSlot2, payload, HMAC_SIZE)
  }

  /** Writes a slot's configuration; the key confirms it by its sequence. */
  async configure(slot: 1 | 2, configuration: Uint8Array): Promise<void> {
    const before = (await this.status()).programSequence
    await this.#send(slot === 1 ? Command.configureSlot1 : Command.configureSlot2, configuration)
    for (let look = 0; look < limits.partLooksMax; look++) {
      const status = await this.status()
      if (status.programSequence === ((before + 1) & 0xff)) return
      await pause(limits.pollMs)
    }
    throw new HardlockError('REFUSED', say('slotNotTaken', { name: this.#name, slot }))
  }

  async #ask(command: Command, payload: Uint8Array, size: number): Promise<Buffer> {
    await this.#send(command, payload)
    return this.#receive(size)
  }

  async #send(command: Command, payload: Uint8Array): Promise<void> {
    for (const report of requestReports(command, payload)) {
      await this.#untilTaken()
      await this.#transport.write(report)
    }
  }

  /** Looks before each part and not after the last one: that look would take the first part of the answer away. */
  async #untilTaken(): Promise<void> {
    for (let look = 0; look < limits.partLooksMax; look++) {
      const flags = flagsOf(await this.#transport.read())
      // An answer that somebody left unread.
      if ((flags & Flag.response) !== 0) await this.#transport.write(resetReport())
      else if ((flags & Flag.write) === 0) return
      await pause(limits.pollMs)
    }
    throw new HardlockError('TIMED_OUT', say('takesNoRequest', { name: this.#name }))
  }

  async #receive(size: number): Promise<Buffer> {
    const parts = new ResponseParts()
    let idle = 0
    // Whoever waits gives up by itself; this ends the questions to a key that works for ever.
    for (let look = 0; look < limits.answerLooksMax; look++) {
      const report = await this.#transport.read()
      const flags = flagsOf(report)
      if ((flags & Flag.response) !== 0) {
        if (!parts.take(report)) continue
        await this.#transport.write(resetReport())
        const bytes = parts.bytes(size)
        if (bytes) return bytes
        throw new HardlockError('GARBLED', say('badChecksum', { name: this.#name }))
      }
      if ((flags & Flag.touch) !== 0) {
        await this.#transport.write(resetReport())
        throw new HardlockError('TOUCH_NEEDED', say('needsTouch', { name: this.#name }))
      }
      if (!parts.isEmpty) throw new HardlockError('GARBLED', say('answerCut', { name: this.#name }))
      // A key that works shows it in its flags; one that was idle twice has refused.
      if (flags === 0 && ++idle > 1) throw new HardlockError('REFUSED', say('noAnswer', { name: this.#name }))
      await pause(flags === 0 ? IDLE_MS : limits.pollMs)
    }
    throw new HardlockError('TIMED_OUT', say('endless', { name: this.#name }))
  }
}
