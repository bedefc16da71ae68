import type { Verifier } from '@tranca/license-key'
import type { Core } from '../core.ts'
import { NO_HASH_ESCROW_LEVEL } from '../levels.ts'
import type { Row, RowKey } from '../rows.ts'

/**
 * The limit on the stored verifiers (challenges with which voters check a candidate's USB or TPM key). Only a member
 * far behind the log would need an older one, and such a member can neither be elected nor check a candidate.
 */
const ESCROWS_MAX = 4
/**
 * The limit on the hardlock devices in each stored list. Beyond it, the oldest is dropped. A license key cannot list
 * more devices than this.
 */
const DEVICES_MAX = 128
/**
 * The time that the current leader has to prove its hardlock (USB or TPM key), if that requirement begins during its
 * term.
 */
const EXCUSED_MS = 15_000

/**
 * The content of the duty `hardlock.escrow`. Nothing reads it. It is stored below `NO_HASH_ESCROW_LEVEL`, because all
 * members must write the same rows.
 */
interface HashEscrow {
  readonly challenge: string
  readonly term: number
  readonly members: readonly number[]
  readonly hashes: string
}
const SPENT_MAX = 4_096

/**
 * The replicated state about the members' hardlocks (the USB or TPM keys that a leader needs to grant licenses). It is
 * stored as row `y/hardlocks` from its first change on.
 */
export class Hardlocks implements Row {
  readonly #core: Core
  /**
   * The verifiers (challenge and public key) with which voters check the hardlock of the next candidate, the newest
   * last. They work for all hardlocks of the installation, because these share one secret.
   */
  escrows: readonly Verifier[] = []
  /** The id of the member that has each hardlock (USB or TPM key), by the device's serial number. */
  readonly enrolled = new Map<string, number>()
  /**
   * The serial numbers of the hardlocks (USB or TPM keys) that an administrator has declared lost. They are invalid
   * even if the license key lists them.
   */
  readonly struck = new Set<string>()
  /**
   * The cluster time since which the leader has had no hardlock (USB or TPM key). At `missingEndsMs`, the grace period
   * ends, and the cluster stops granting locks, codes, permits and numbers. Both are 0 while the hardlock is not
   * missing.
   */
  missingSinceMs = 0
  missingEndsMs = 0
  /** The last Raft term whose leader has proved to all members that it has a hardlock (USB or TPM key). */
  provedTerm = 0
  /** Until this cluster time, the leader may grant licenses without having proved its hardlock (USB or TPM key). */
  excusedMs = 0
  hashEscrows: readonly HashEscrow[] = []
  /** The challenges that the duty `hardlock.escrow` has listed as used. */
  readonly spent = new Set<string>()
  exists = false
  dirtyAt = -1
  stored = false
  gone = false

  constructor(core: Core) {
    this.#core = core
  }

  addEscrow(escrow: Verifier): void {
    this.escrows = [...this.escrows, escrow].slice(-ESCROWS_MAX)
    this.#changed()
  }

  /**
   * Records that a member has the hardlock with this serial number. A device belongs to one member, but a member may
   * have several devices.
   */
  enroll(serial: string, member: number): void {
    this.enrolled.delete(serial)
    this.enrolled.set(serial, member)
    dropOldest(this.enrolled, DEVICES_MAX)
    this.#changed()
  }

  /** True if the cluster's feature level stores `hashEscrows` and `spent`. */
  get hasHashEscrows(): boolean {
    return this.#core.level < NO_HASH_ESCROW_LEVEL
  }

  addHashEscrow(escrow: HashEscrow, spent: readonly string[]): void {
    this.hashEscrows = [...this.hashEscrows, escrow].slice(-ESCROWS_MAX)
    for (const challenge of spent) this.spent.add(challenge)
    dropOldest(this.spent, SPENT_MAX)
    this.#changed()
  }

  /** Deletes the fields of the row that the cluster's feature level does not store. Call it when the level has risen. */
  followLevel(): void {
    if (!this.exists || this.hasHashEscrows) return
    this.hashEscrows = []
    this.spent.clear()
    this.#changed()
  }

  /**
   * Deletes the stored verifiers (challenges for checking hardlocks) when the license key changes. The new key may list
   * devices with other secrets, which could not answer the old challenges.
   */
  dropEscrows(): void {
    if (this.escrows.length === 0) return
    this.escrows = []
    this.#changed()
  }

  /** Records that the leader of the current term has proved its hardlock (USB or TPM key). */
  prove(): void {
    this.provedTerm = this.#term
    this.#changed()
  }

  /**
   * Gives the current leader a short time to prove its hardlock (USB or TPM key), because the requirement has begun or
   * changed during its term.
   */
  excuse(): void {
    this.excusedMs = this.#core.timeMs + EXCUSED_MS
    this.#changed()
  }

  /**
   * True if the leader of the current term has not proved its hardlock (USB or TPM key) yet. That matters only if the
   * license key requires one.
   */
  get isUnproved(): boolean {
    return this.provedTerm !== this.#term
  }

  get isExcused(): boolean {
    return this.#core.timeMs < this.excusedMs
  }

  /**
   * The Raft term of the entry that is being applied. Right after a restore there is no such entry, and the ledger's
   * stored term is used.
   */
  get #term(): number {
    return Math.max(this.#core.term, this.#core.stampTerm)
  }

  strike(serial: string, isStruck: boolean): void {
    if (isStruck) this.struck.add(serial)
    else this.struck.delete(serial)
    dropOldest(this.struck, DEVICES_MAX)
    this.#changed()
  }

  /**
   * Records whether the leader has a hardlock (USB or TPM key).
   *
   * @param graceMs undefined if the leader has one. Otherwise, the time for which locks, numbers and everything else
   *   except licenses are still granted.
   */
  lead(graceMs: number | undefined): void {
    const { timeMs } = this.#core
    // If the hardlock (USB or TPM key) is already missing, a change of leader does not restart the grace period.
    if (graceMs !== undefined && this.missingSinceMs > 0) return
    this.missingSinceMs = graceMs === undefined ? 0 : Math.max(1, timeMs)
    this.missingEndsMs = graceMs === undefined ? 0 : this.missingSinceMs + graceMs
    this.#changed()
  }

  /** True while the leader has no hardlock (USB or TPM key). Consumers that have no license unit yet then get none. */
  get isMissing(): boolean {
    return this.missingSinceMs > 0
  }

  /**
   * True if the hardlock (USB or TPM key) has been missing for the whole grace period. The cluster then also refuses
   * new requests for locks, codes, permits and numbers. Waiting requests keep their places in the queues until a leader
   * has a hardlock.
   */
  get isOver(): boolean {
    return this.isMissing && this.#core.timeMs >= this.missingEndsMs
  }

  #changed(): void {
    this.exists = true
    this.#core.rows.mark(this)
  }

  rowKey(): RowKey<'y'> {
    return 'y/hardlocks'
  }

  rowValue() {
    const { escrows, hasHashEscrows, missingSinceMs, missingEndsMs, provedTerm, excusedMs } = this
    return {
      ...(hasHashEscrows && { escrows: this.hashEscrows }),
      enrolled: [...this.enrolled],
      ...(hasHashEscrows && { spent: [...this.spent] }),
      missingSinceMs,
      missingEndsMs,
      ...(this.struck.size > 0 && { struck: [...this.struck] }),
      ...(escrows.length > 0 && { verifiers: escrows }),
      ...(provedTerm > 0 && { provedTerm }),
      ...(excusedMs > 0 && { excusedMs }),
    }
  }
}

function dropOldest(table: Map<string, unknown> | Set<string>, max: number): void {
  for (const key of table.keys()) {
    if (table.size <= max) return
    table.delete(key)
  }
}
