import type { HardlockBook } from '@tranca/hardlock'
import type { Ledger } from '@tranca/ledger'
import { consentTo, dayOf, type LicenseKey } from '@tranca/license-key'

/** Reads from the ledger the facts that are needed to verify hardlocks (USB or TPM keys). */
export class BookKeeper {
  readonly #ledger: () => Ledger
  #body = ''
  #hardlockFile: object | undefined
  #key: LicenseKey | undefined

  constructor(ledger: () => Ledger) {
    this.#ledger = ledger
  }

  /**
   * Returns the ledger's facts about hardlocks (USB or TPM keys). `consent` (the license key's list of valid devices)
   * is undefined if no hardlock is required: the license key asks for none, or an emergency key is valid today.
   */
  read(): HardlockBook {
    const book = this.licensed()
    const isWaived = book.consent !== undefined && this.#ledger().licenses.emergencyDays().includes(book.day)
    return isWaived ? { ...book, consent: undefined } : book
  }

  /**
   * Returns the ledger's facts about hardlocks (USB or TPM keys), ignoring any emergency key (a temporary license key
   * that suspends the need for a hardlock). Members prepare their hardlock proofs from these facts, so that they can
   * still lead after the emergency key expires at midnight.
   */
  licensed(): HardlockBook {
    const ledger = this.#ledger()
    const { escrows, enrolled, struck } = ledger.hardlocks
    const { body, nowMs, hardlockFile } = ledger.licenses.licenseKey()
    if (body !== this.#body || hardlockFile !== this.#hardlockFile) {
      this.#body = body
      this.#hardlockFile = hardlockFile
      const newer = hardlockFile && { hardlock: (JSON.parse(hardlockFile.body) as LicenseKey).hardlock }
      this.#key = body === '' ? undefined : ({ ...JSON.parse(body), ...newer } as LicenseKey)
    }
    const day = dayOf(nowMs, this.#key?.utcOffsetMinutes ?? 0)
    return { cluster: ledger.incarnation, consent: this.#key?.hardlock, day, escrows, enrolled, struck }
  }

  /**
   * Returns true if the license key lists the hardlock (USB or TPM key) with this serial number, and the device is
   * neither revoked nor expired.
   */
  lists(serial: string): boolean {
    return typeof consentTo(this.licensed(), serial) !== 'string'
  }

  /**
   * Returns the clone (the customer's hardlock secrets, wrapped for one TPM) that the license key contains for this
   * TPM.
   */
  tpmClone(serial: string): string | undefined {
    return this.licensed().consent?.devices.find((device) => device.serial === serial)?.tpmClone
  }

  allowsSoft(): boolean {
    const { consent, day } = this.licensed()
    return day <= (consent?.softUntil ?? '')
  }

  /**
   * True if the license key requires a hardlock (USB or TPM key), but an emergency key suspends that requirement today.
   */
  get isEmergency(): boolean {
    return this.read().consent === undefined && this.#key?.hardlock !== undefined
  }
}
