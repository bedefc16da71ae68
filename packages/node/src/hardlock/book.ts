import type { HardlockBook } from '@tranca/hardlock'
import type { Ledger } from '@tranca/ledger'
import { consentTo, dayOf, type LicenseKey } from '@tranca/license-key'

/** Reads the facts for the judgment of hardlocks from the ledger. */
export class BookKeeper {
  readonly #ledger: () => Ledger
  #body = ''
  #hardlockFile: object | undefined
  #key: LicenseKey | undefined

  constructor(ledger: () => Ledger) {
    this.#ledger = ledger
  }

  /** Without a consent where no hardlock is asked for: the license key names none, or an emergency key holds today. */
  read(): HardlockBook {
    const book = this.licensed()
    const isWaived = book.consent !== undefined && this.#ledger().emergencyDays().includes(book.day)
    return isWaived ? { ...book, consent: undefined } : book
  }

  /** The same as if no emergency key held: members prepare their proofs by it, so that they may lead after midnight. */
  licensed(): HardlockBook {
    const ledger = this.#ledger()
    const { escrows, enrolled, struck } = ledger.hardlocks
    const { body, nowMs, hardlockFile } = ledger.licenseKey()
    if (body !== this.#body || hardlockFile !== this.#hardlockFile) {
      this.#body = body
      this.#hardlockFile = hardlockFile
      const newer = hardlockFile && { hardlock: (JSON.parse(hardlockFile.body) as LicenseKey).hardlock }
      this.#key = body === '' ? undefined : ({ ...JSON.parse(body), ...newer } as LicenseKey)
    }
    const day = dayOf(nowMs, this.#key?.utcOffsetMinutes ?? 0)
    return { cluster: ledger.incarnation, consent: this.#key?.hardlock, day, escrows, enrolled, struck }
  }

  /** Whether the license key lists the device, and nobody struck it. */
  lists(serial: string): boolean {
    return typeof consentTo(this.licensed(), serial) !== 'string'
  }

  /** The clone that the license key carries for a TPM. */
  tpmClone(serial: string): string | undefined {
    return this.licensed().consent?.devices.find((device) => device.serial === serial)?.tpmClone
  }

  allowsSoft(): boolean {
    const { consent, day } = this.licensed()
    return day <= (consent?.softUntil ?? '')
  }

  /** The license key asks for a hardlock, and an emergency key does without it today. */
  get isEmergency(): boolean {
    return this.read().consent === undefined && this.#key?.hardlock !== undefined
  }
}
