import { type Sentence, SentenceError } from '@tranca/tool/sentences'

/** Every code of this package, with the advice for an administrator. The codes never change. */
export const hardlockAdvice = {
  NO_LIBRARY: 'Install the system library that is named (Debian: apt-get install libusb-1.0-0 libudev1)',
  NO_PERMISSION: 'Give the user of the node access: a udev rule for a dongle, the group tss for a TPM',
  NOT_FOUND: 'Plug the hardlock in, or correct its serial in the configuration',
  LOST: 'Plug the hardlock in again',
  TIMED_OUT: 'Unplug the hardlock and plug it in again; if that does not help, use the spare',
  IN_USE: 'Stop the other program that uses this hardlock',
  NOT_PROGRAMMED: 'This device was never programmed as a hardlock: ask the vendor for a clone',
  HALF_PROGRAMMED: 'The programming of this device was not finished: send it back to the vendor',
  ALREADY_PROGRAMMED: 'Take a blank device, or confirm that the data on this one may be lost',
  TOUCH_NEEDED: 'This device waits for a finger, so it was programmed wrongly: send it back to the vendor',
  WRONG_DEVICE: 'This file was made for another device: ask the vendor for a file for this device',
  NOT_ALLOWED: 'Use a dongle or a TPM',
  FILE_DAMAGED: 'Restore the original file, or ask the vendor for it again',
  REFUSED: 'The device refuses the request: try another device, and send this one back',
  GARBLED: 'Use another USB port or cable: the data from the device arrives damaged',
  FAILED: 'Unplug the hardlock and plug it in again',
  CLOSED: 'The hardlock was closed by this program',
  NO_CLONE:
    'The license key has no clone for this TPM: run tranca hardlock tpm request --all --out FILE, and send the file to the vendor',
  TPM_LOCKED:
    'The TPM has locked itself after power cuts or wrong passwords. A new clone works at once: run tranca hardlock tpm request --all --out FILE, and send the file to the vendor',
  OWNER_PASSWORD:
    'The TPM has an owner password, which is missing or wrong: put it into a file, and name that file as ownerPasswordFile of the device',
  UNSUPPORTED:
    'This TPM lacks an algorithm, most likely SHA-1: run tranca hardlock tpm request --all --out FILE, and ask the vendor for an answer with --sha256. If it lacks the curve P-256 or the import of keys, use a dongle on this machine',
  BLOCKED:
    'Windows does not allow this account to send the command to the TPM: it needs administrator rights',
} as const

export type HardlockErrorCode = keyof typeof hardlockAdvice

/**
 * A failure of a device or of the path to it. The message names the device. Texts of the system are only its
 * cause.
 */
export class HardlockError extends SentenceError {
  readonly code: HardlockErrorCode
  readonly advice: string

  constructor(code: HardlockErrorCode, message: Sentence | string, options?: { cause?: unknown }) {
    super(message, options)
    this.name = 'HardlockError'
    this.code = code
    this.advice = hardlockAdvice[code]
  }
}
