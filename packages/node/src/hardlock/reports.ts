import { decodeProof, encode, type Proof } from '@tranca/hardlock'
import type { ConsentedDevice } from '@tranca/license-key'
import type { Clock } from '../environment/clock.ts'
import { limits } from '../limits.ts'

/** The last report of a member about its hardlock. */
export interface Report {
  readonly proof: Proof
  /** Serials of all devices that are plugged in there, whatever they are. */
  readonly present: readonly string[]
  /** Serials of its TPMs that lack only a clone. */
  readonly waitingTpms?: readonly string[]
  readonly atMs: number
  /** Its proof convinced this member, as it would in an election. */
  readonly isProved: boolean
}

/** What a member says of its devices. */
export type Shown = Pick<Report, 'proof' | 'present' | 'waitingTpms'>

const TERM_SIZE = 6

/**
 * Members show each other the proof for their next term. So each member knows which members could take over
 * now.
 */
export class Reports {
  readonly #clock: Clock
  readonly #by = new Map<number, Report>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  static encode(
    term: number,
    proof: Proof,
    present: readonly string[],
    waitingTpms: readonly string[] = [],
  ): Uint8Array[] {
    const head = Buffer.alloc(TERM_SIZE)
    head.writeUIntBE(term, 0, TERM_SIZE)
    const body = { ...proof, present, ...(waitingTpms.length > 0 && { waitingTpms }) }
    return [head, encode(body)]
  }

  /** @throws RangeError on anything that no member sends */
  static decode(bytes: Buffer): Shown & { term: number } {
    const body = bytes.subarray(TERM_SIZE)
    const proof = bytes.length > TERM_SIZE ? decodeProof(body) : undefined
    if (proof === undefined) throw new RangeError(`a report of ${bytes.length} bytes that tells no hardlock`)
    const { present, waitingTpms } = JSON.parse(body.toString('utf8')) as Record<string, unknown>
    return {
      term: bytes.readUIntBE(0, TERM_SIZE),
      proof,
      present: serialsIn(present),
      ...(waitingTpms !== undefined && { waitingTpms: serialsIn(waitingTpms) }),
    }
  }

  heard(member: number, proof: Proof, said: Omit<Report, 'proof' | 'atMs'>): void {
    this.#by.set(member, { ...said, proof, atMs: this.#clock.nowMs() })
  }

  forget(member: number): void {
    this.#by.delete(member)
  }

  /** Undefined: it said nothing lately. */
  of(member: number): Report | undefined {
    const report = this.#by.get(member)
    return report && this.#clock.nowMs() - report.atMs <= limits.hardlockReportAgeMs ? report : undefined
  }

  /** Members that have one of these devices now. A TPM without a clone counts if the clone comes with it. */
  having(devices: readonly Pick<ConsentedDevice, 'serial' | 'tpmClone'>[]): number[] {
    return [...this.#by.keys()].filter((member) => {
      const { present = [], waitingTpms = [] } = this.of(member) ?? {}
      return devices.some(
        ({ serial, tpmClone }) =>
          present.includes(serial) || (tpmClone !== undefined && waitingTpms.includes(serial)),
      )
    })
  }

  /** Other members that show a device now. */
  withDevice(self: number): number[] {
    return [...this.#by.keys()].filter(
      (other) => other !== self && (this.of(other)?.proof.serial ?? '') !== '',
    )
  }

  /** Others that show the same device. Whoever only claims to have it is none, unless it is the `owner`. */
  rivals(member: number, serial: string, owner: number | undefined): number[] {
    return [...this.#by.keys()].filter((other) => {
      const report = other === member ? undefined : this.of(other)
      return report?.proof.serial === serial && (report.isProved || other === owner)
    })
  }
}

/** Members of an older version do not say it. */
function serialsIn(list: unknown): readonly string[] {
  return Array.isArray(list)
    ? list.filter((serial) => typeof serial === 'string').slice(0, limits.hardlocksMax)
    : []
}
