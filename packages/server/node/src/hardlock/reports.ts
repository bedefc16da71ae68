import { decodeProof, encode, type Proof } from '@tranca/hardlock'
import type { ConsentedDevice } from '@tranca/license-key'
import type { Clock } from '../environment/clock.ts'
import { limits } from '../limits.ts'

/** The last report that a member has sent about its hardlocks (USB or TPM keys). */
export interface Report {
  readonly proof: Proof
  /**
   * The serial numbers of all hardlocks (USB or TPM keys) that the reporting member has open, whether or not they are
   * valid.
   */
  readonly present: readonly string[]
  /**
   * The serial numbers of the reporting member's TPMs that work, but lack a usable clone (the customer's hardlock
   * secrets).
   */
  readonly waitingTpms?: readonly string[]
  readonly atMs: number
  /**
   * True if the reported hardlock proof passed the same verification that this member applies to a candidate in an
   * election.
   */
  readonly isProved: boolean
}

/** The fields that a member sends in a report about its hardlocks (USB or TPM keys). */
export type Shown = Pick<Report, 'proof' | 'present' | 'waitingTpms'>

const TERM_SIZE = 6

/**
 * Stores the members' reports about their hardlocks (USB or TPM keys). Each report has the sender's proof for the next
 * Raft term, so every member can determine which members could become the leader at once.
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

  /**
   * Decodes another member's report about its hardlocks (USB or TPM keys).
   *
   * @throws RangeError if the bytes are not a valid report
   */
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

  /** Returns a member's last hardlock report, or undefined if the member has sent none recently. */
  of(member: number): Report | undefined {
    const report = this.#by.get(member)
    return report && this.#clock.nowMs() - report.atMs <= limits.hardlockReportAgeMs ? report : undefined
  }

  /**
   * Returns the members that currently have one of the given hardlocks (USB or TPM keys). A TPM that still lacks the
   * customer's secrets is counted if its entry in `devices` supplies them (in `tpmClone`).
   */
  having(devices: readonly Pick<ConsentedDevice, 'serial' | 'tpmClone'>[]): number[] {
    return [...this.#by.keys()].filter((member) => {
      const { present = [], waitingTpms = [] } = this.of(member) ?? {}
      return devices.some(
        ({ serial, tpmClone }) =>
          present.includes(serial) || (tpmClone !== undefined && waitingTpms.includes(serial)),
      )
    })
  }

  /** Returns the other members whose recent report has a proof from a hardlock (USB or TPM key). */
  withDevice(self: number): number[] {
    return [...this.#by.keys()].filter(
      (other) => other !== self && (this.of(other)?.proof.serial ?? '') !== '',
    )
  }

  /**
   * Returns the members, other than `member`, that claim to have the hardlock (USB or TPM key) with this serial number.
   * A claim without a valid proof counts only if it comes from `owner`, the member that the ledger records for this
   * device.
   */
  rivals(member: number, serial: string, owner: number | undefined): number[] {
    return [...this.#by.keys()].filter((other) => {
      const report = other === member ? undefined : this.of(other)
      return report?.proof.serial === serial && (report.isProved || other === owner)
    })
  }
}

/**
 * Extracts the serial numbers from a field of a received hardlock report. Returns an empty list if the field is
 * no list.
 */
function serialsIn(list: unknown): readonly string[] {
  return Array.isArray(list)
    ? list.filter((serial) => typeof serial === 'string').slice(0, limits.hardlocksMax)
    : []
}
