/**
 * Which of the two secrets of a device answers: the one that it shares with all clones of the customer's hardlock, or
 * the one that is its alone. The vendor knows both; nobody can read them back.
 */
export type Secret = 'family' | 'device'

/** The hash of the HMAC by which all devices of one hardlock answer. Only a TPM can do SHA-256, and some can do nothing else. */
export type AnswerHash = 'sha1' | 'sha256'

/** What a member sends to the vendor: the public part of the storage key of its TPM. */
export interface CloneRequest {
  readonly serial: string
  readonly storageKey: Buffer
}

/** A device as it is seen from outside, before it is opened. */
export interface FoundDevice {
  readonly driver: string
  /** The same for one device wherever it is plugged in. */
  readonly serial: string
  /** For people: make and kind. */
  readonly model: string
  /** Where the system shows it now; changes with each plug. */
  readonly place: string
}

/** What an open TPM has besides. */
export interface OpenedTpm {
  /** From it the vendor makes a clone. */
  readonly request: CloneRequest
  /** Its clone file lacks the attribute noDA: the TPM counts power cuts as wrong passwords, and locks itself after a few. */
  readonly isCloneOutdated: boolean
  /** The license key has another clone for it by now, so it should be opened again. */
  hasNewClone(): boolean
}

/** One open device. Calls are served one after the other, each within the bounds of `limits`. */
export interface Hardlock {
  readonly device: FoundDevice
  readonly tpm?: OpenedTpm
  /**
   * The device's answer, which nobody without the secret can compute. As `expectedAnswer` computes it.
   *
   * @param challenge 32 bytes
   * @throws {HardlockError} within `limits.challengeMsMax`
   */
  challenge(challenge: Uint8Array, secret: Secret): Promise<Buffer>
  /**
   * Looks whether this very device is there, and does no cryptography.
   *
   * @throws {HardlockError} LOST, TIMED_OUT: it is not, or does not say so
   */
  present(): Promise<void>
  /** Idempotent. What was asked for is done first; what is asked for later fails with CLOSED. */
  close(): Promise<void>
}

/** One kind of device. */
export interface Driver {
  readonly name: string
  /**
   * All devices of this kind that the system shows, also those that are not programmed or that are open elsewhere. One
   * that cannot be read is left out; if none can, the reason is thrown.
   *
   * @throws {HardlockError} NO_LIBRARY, NO_PERMISSION, TIMED_OUT
   */
  enumerate(): Promise<readonly FoundDevice[]>
  /**
   * Opens the device with that serial, and checks that it was programmed as a hardlock. One at a time may have it open.
   *
   * @throws {HardlockError} NOT_FOUND, IN_USE, NOT_PROGRAMMED, HALF_PROGRAMMED and others
   */
  open(serial: string): Promise<Hardlock>
}
