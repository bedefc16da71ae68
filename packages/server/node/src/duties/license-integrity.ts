import type { Ledger } from '@tranca/ledger'
import type { ResultOf } from '@tranca/protocol'
import type { Logger } from 'pino'
import type { Clock } from '../environment/clock.ts'
import { type KeyComplaint, keyComplaint, type StoredKey } from '../licenses/key-integrity.ts'
import { type Vendor, vendorInForce } from '../licenses/vendor-key.ts'
import type { Replica } from '../replica/replica.ts'

const CHECK_MS = 24 * 3_600_000

/**
 * Verifies the vendor's signature on the stored license key: when a leader begins to serve, when another key takes
 * effect, and daily. A failed check restricts the licenses until a valid key is installed, or until a later check
 * passes (after a configuration mistake was fixed, for example).
 */
export class LicenseIntegrity {
  readonly #replica: Pick<Replica, 'isServing' | 'leadership' | 'proposeDuty'>
  readonly #ledger: () => Pick<Ledger, 'licenses' | 'query'>
  readonly #vendor: Vendor | undefined
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #hardlockFile: (() => StoredKey | undefined) | undefined
  #term = -1
  #checkedMs = 0
  /** The cached result of the last license key check. `checked` is the cache key, made of all inputs of the check. */
  #last: { readonly checked: string; readonly complaint: KeyComplaint } | undefined

  constructor(options: {
    replica: Pick<Replica, 'isServing' | 'leadership' | 'proposeDuty'>
    ledger: () => Pick<Ledger, 'licenses' | 'query'>
    /** The vendor's data from the configuration, including the public key that verifies license keys. */
    vendor: Vendor | undefined
    clock: Clock
    logger: Logger
    /**
     * Returns a newer license key whose list of hardlocks (USB or TPM keys) replaces the list in the current key, if
     * there is one.
     */
    hardlockFile?: () => StoredKey | undefined
  }) {
    this.#hardlockFile = options.hardlockFile
    this.#replica = options.replica
    this.#ledger = options.ledger
    this.#vendor = options.vendor
    this.#clock = options.clock
    this.#logger = options.logger
  }

  tick(): void {
    if (!this.#replica.isServing) return
    const { term } = this.#replica.leadership
    const now = this.#clock.nowMs()
    if (term === this.#term && now - this.#checkedMs < CHECK_MS) return
    this.#term = term
    this.#checkedMs = now
    this.#check()
  }

  /**
   * Forces a new signature check because another license key has taken effect. That key may have been stored on disk
   * for months.
   */
  keyChanged(): void {
    this.#term = -1
    this.prepare()
  }

  /**
   * Verifies the license key in advance and caches the result, so that the first clients of a new leader do not wait
   * for the check.
   */
  prepare(): void {
    const ledger = this.#ledger()
    const vendor = vendorInForce(this.#vendor, ledger)
    const answer = ledger.query({ op: 'key.show' })
    if (vendor !== undefined && answer.ok && answer.value.serial !== 0)
      this.#complaintOf(answer.value, vendor)
  }

  #complaintOf(key: ResultOf<'key.show'>, vendor: Vendor): KeyComplaint {
    const hardlockFile = this.#hardlockFile?.()
    const checked = JSON.stringify([
      hardlockFile,
      key.body,
      key.signature,
      key.keyId,
      vendor.publicKeyPem,
      vendor.installationId,
      vendor.successions,
    ])
    if (this.#last?.checked !== checked) {
      const complaint = keyComplaint(key, vendor) || (hardlockFile ? keyComplaint(hardlockFile, vendor) : '')
      this.#last = { checked, complaint }
    }
    return this.#last.complaint
  }

  #check(): void {
    const ledger = this.#ledger()
    const vendor = vendorInForce(this.#vendor, ledger)
    if (vendor === undefined) return
    const answer = ledger.query({ op: 'key.show' })
    if (!answer.ok) throw new Error(`a read of the ledger was refused: ${answer.cause}`)
    const { serial, validity } = answer.value
    if (serial === 0) return
    const { binding } = ledger.licenses.identity ?? {}
    const isReleased = binding?.end === 'released' && binding.installationId === validity.installationId
    const reason = isReleased ? 'released' : this.#complaintOf(answer.value, vendor)
    if (reason !== '') this.#logger.error({ serial, reason }, 'the stored license key fails its check')
    if (reason !== ledger.licenses.restriction) this.#replica.proposeDuty({ op: 'license.restrict', reason })
  }
}
