import type { Ledger } from '@tranca/ledger'
import type { ResultOf } from '@tranca/protocol'
import type { Logger } from 'pino'
import type { Clock } from '../environment/clock.ts'
import { type KeyComplaint, keyComplaint, type StoredKey } from '../licenses/key-integrity.ts'
import { type Vendor, vendorInForce } from '../licenses/vendor-key.ts'
import type { Replica } from '../replica/replica.ts'

const CHECK_MS = 24 * 3_600_000

/**
 * Checks the stored license key against the vendor's signature when a leader begins to serve, when another key takes
 * over, and daily. What fails restricts the licenses until a good key is installed; a check that passes again, as after
 * a mistake in the configuration was put right, lifts it.
 */
export class LicenseIntegrity {
  readonly #replica: Pick<Replica, 'isServing' | 'leadership' | 'proposeDuty'>
  readonly #ledger: () => Pick<Ledger, 'identity' | 'query' | 'restriction' | 'successions'>
  readonly #vendor: Vendor | undefined
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #hardlockFile: (() => StoredKey | undefined) | undefined
  #term = -1
  #checkedMs = 0
  /** The last check, with all that its result depends on. */
  #last: { readonly checked: string; readonly complaint: KeyComplaint } | undefined

  constructor(options: {
    replica: Pick<Replica, 'isServing' | 'leadership' | 'proposeDuty'>
    ledger: () => Pick<Ledger, 'identity' | 'query' | 'restriction' | 'successions'>
    /** That of the configuration. */
    vendor: Vendor | undefined
    clock: Clock
    logger: Logger
    /** A newer key whose list of hardlocks counts. */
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

  /** Another key is in force. It may have waited on disk for months. */
  keyChanged(): void {
    this.#term = -1
    this.prepare()
  }

  /** Checks in advance: a new leader's first clients would wait for it. */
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
    const { binding } = ledger.identity ?? {}
    const isReleased = binding?.end === 'released' && binding.installationId === validity.installationId
    const reason = isReleased ? 'released' : this.#complaintOf(answer.value, vendor)
    if (reason !== '') this.#logger.error({ serial, reason }, 'the stored license key fails its check')
    if (reason !== ledger.restriction) this.#replica.proposeDuty({ op: 'license.restrict', reason })
  }
}
