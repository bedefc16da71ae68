import {
  CloneError,
  type CloneRequest,
  type Hardlock,
  HardlockError,
  type HardlockErrorCode,
  type Question,
} from '@tranca/hardlock'
import { say } from '@tranca/hardlock/texts'
import type { Sentence } from '@tranca/tool/sentences'
import type { Clock } from '../environment/clock.ts'
import { limits } from '../limits.ts'

/**
 * A function that opens one configured hardlock (USB or TPM key). The driver and the serial number are already chosen.
 */
export type OpenDevice = () => Promise<Hardlock>

/**
 * The reason why a hardlock (USB or TPM key) is unavailable: an error code, a message, and advice for the
 * administrator.
 */
export interface DeviceTrouble {
  readonly code: HardlockErrorCode
  readonly message: Sentence | string
  readonly advice: string
}

/**
 * Manages one hardlock (USB or TPM key) of this member. It periodically checks that the device is present, and sends it
 * one challenge at a time.
 *
 * A device that does not answer in time is treated as missing, so no caller waits for a hung device. The device gets no
 * further request while it hangs.
 */
export class HeldDevice {
  readonly #clock: Clock
  readonly #lookMs: number
  readonly #open: OpenDevice
  readonly #isAccepted: (serial: string) => boolean
  readonly #changed: () => void
  readonly #hasClone: (serial: string) => boolean
  #hardlock: Hardlock | undefined
  /**
   * The data that the vendor needs to make a clone (the customer's hardlock secrets, encrypted for one TPM). It is set
   * only while this device is a working TPM that has no usable clone.
   */
  #waitingTpm: CloneRequest | undefined
  #isBusy = false
  #isStopped = false
  #trouble: DeviceTrouble | undefined
  /** The time at which the hardlock (USB or TPM key) last became present or went missing. */
  #sinceMs: number
  #askedMs = Number.NEGATIVE_INFINITY
  /** The time of the last attempt to open the hardlock (USB or TPM key), or to find another device in its place. */
  #lastOpenAttemptMs = Number.NEGATIVE_INFINITY

  /**
   * @param options.lookMs the interval between two checks that the hardlock (USB or TPM key) is present
   * @param options.counts returns true if the license key lists the device; by default, every device is accepted
   * @param options.hasClone returns true if the license key contains a clone (the customer's secrets) for this TPM
   */
  constructor(options: {
    clock: Clock
    lookMs: number
    open: OpenDevice
    counts?: (serial: string) => boolean
    hasClone?: ((serial: string) => boolean) | undefined
    changed: () => void
  }) {
    this.#clock = options.clock
    this.#lookMs = options.lookMs
    this.#open = options.open
    this.#isAccepted = options.counts ?? (() => true)
    this.#hasClone = options.hasClone ?? (() => false)
    this.#changed = options.changed
    this.#sinceMs = options.clock.nowMs()
  }

  get serial(): string {
    return this.#hardlock?.device.serial ?? ''
  }

  get model(): string {
    return this.#hardlock?.device.model ?? ''
  }

  get trouble(): DeviceTrouble | undefined {
    return this.#trouble
  }

  /**
   * The data that the vendor needs to make a clone (the customer's secrets, wrapped for one TPM). Undefined unless this
   * device is a working TPM.
   */
  get tpmRequest(): CloneRequest | undefined {
    return this.#hardlock?.tpm?.request ?? this.#waitingTpm
  }

  get isCloneOutdated(): boolean {
    return this.#hardlock?.tpm?.isCloneOutdated === true
  }

  get sinceMs(): number {
    return this.#sinceMs
  }

  /**
   * True if the hardlock (USB or TPM key) is present and no request to it is running. It is false for a TPM that is
   * about to be reopened with new secrets, because its answers to challenges may then change.
   */
  get isIdle(): boolean {
    return this.#hardlock !== undefined && !this.#isBusy && this.#hardlock.tpm?.hasNewClone() !== true
  }

  /**
   * True if the hardlock (USB or TPM key) is idle, and the minimum pause since its last challenge has passed. The pause
   * prevents other members from keeping the device busy.
   */
  get isFree(): boolean {
    return this.isIdle && this.#clock.nowMs() - this.#askedMs >= limits.hardlockPauseMs
  }

  start(): void {
    this.#poll()
  }

  /**
   * Sends a challenge to the hardlock (USB or TPM key), and passes its answer to the callback. Call this only while
   * `isIdle` is true.
   */
  ask({ secret, challenge }: Question, answered: (answer: Buffer) => void): void {
    const hardlock = this.#hardlock!
    this.#askedMs = this.#clock.nowMs()
    const asked = hardlock.challenge(Buffer.from(challenge, 'base64'), secret)
    this.#withTimeout(limits.hardlockAnswerMs, asked, answered)
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    const hardlock = this.#hardlock
    this.#hardlock = undefined
    await hardlock?.close()
  }

  #poll(): void {
    if (this.#isStopped) return
    this.#clock.after(this.#lookMs, () => this.#poll())
    if (this.#isBusy) return
    const hardlock = this.#hardlock
    const isOtherDue = this.#clock.nowMs() - this.#lastOpenAttemptMs >= limits.hardlockOtherMs
    if (hardlock?.tpm?.hasNewClone()) this.#openWithNewClone(hardlock)
    else if (hardlock && isOtherDue && !this.#isAccepted(hardlock.device.serial)) this.#lookForOther(hardlock)
    else if (hardlock) this.#withTimeout(limits.hardlockPresenceMs, hardlock.present(), () => {})
    else if (isOtherDue || !this.#waitsForClone) this.#take(this.#open())
  }

  /**
   * True if the TPM has no clone (the customer's secrets), and the license key contains none for it. Such a TPM is
   * checked less often, because this state may last for years and each check makes the TPM compute a key.
   */
  get #waitsForClone(): boolean {
    const serial = this.#waitingTpm?.serial
    return this.#trouble?.code === 'NO_CLONE' && serial !== undefined && !this.#hasClone(serial)
  }

  #take(opening: Promise<Hardlock>): void {
    this.#lastOpenAttemptMs = this.#clock.nowMs()
    this.#withTimeout(limits.hardlockOpenMs, opening, (opened) => this.#opened(opened))
    // Close the device if it was opened too late, or if this member has stopped meanwhile. While a device stays open,
    // it cannot be opened again.
    opening.then((opened) => (this.#hardlock === opened ? undefined : opened.close())).catch(() => undefined)
  }

  /**
   * Closes the TPM and opens it again with its new clone (the customer's secrets). Meanwhile, the TPM is treated as
   * present but busy, so it gets no challenges.
   */
  #openWithNewClone(held: Hardlock): void {
    this.#take(held.close().then(() => this.#open()))
  }

  /**
   * Searches for a valid hardlock (USB or TPM key) to replace the open device, which the license key does not accept. A
   * valid device may have been plugged in all along: the open device may have been chosen before the license key was
   * installed, or may have been revoked since.
   */
  #lookForOther(held: Hardlock): void {
    this.#lastOpenAttemptMs = this.#clock.nowMs()
    const opening = this.#open().catch(() => undefined)
    this.#withTimeout(limits.hardlockOpenMs, opening, (other) => {
      if (other === undefined || !this.#isAccepted(other.device.serial)) return
      this.#opened(other)
      held.close().catch(() => undefined)
    })
    opening.then((other) => (this.#hardlock === other ? undefined : other?.close())).catch(() => undefined)
  }

  #opened(hardlock: Hardlock): void {
    this.#lastOpenAttemptMs = this.#clock.nowMs()
    this.#hardlock = hardlock
    this.#trouble = undefined
    this.#waitingTpm = undefined
    this.#sinceMs = this.#clock.nowMs()
    this.#changed()
  }

  /**
   * Waits for an operation on the hardlock (USB or TPM key), with a timeout. After the timeout, the device is treated
   * as missing. It stays marked as busy until the operation really ends, however late that is.
   */
  #withTimeout<T>(ms: number, work: Promise<T>, done: (result: T) => void): void {
    const before = this.#hardlock
    let isLate = false
    const cancel = this.#clock.after(ms, () => {
      isLate = true
      this.#lost(new HardlockError('TIMED_OUT', say('tooSlow', { ms })))
    })
    this.#isBusy = true
    const end = (then: () => void) => {
      cancel()
      this.#isBusy = false
      if (!this.#isStopped && !isLate && this.#hardlock === before) then()
    }
    work.then(
      (result) => end(() => done(result)),
      (error: unknown) => end(() => this.#lost(error)),
    )
  }

  #lost(error: unknown): void {
    const hardlock = this.#hardlock
    const known = error instanceof HardlockError ? error : new HardlockError('FAILED', String(error))
    const isNew = hardlock !== undefined || this.#trouble?.code !== known.code
    this.#waitingTpm = error instanceof CloneError ? error.request : undefined
    this.#trouble = { code: known.code, message: known.sentence ?? known.message, advice: known.advice }
    if (hardlock !== undefined) {
      this.#hardlock = undefined
      this.#sinceMs = this.#clock.nowMs()
      hardlock.close().catch(() => undefined)
    }
    if (isNew) this.#changed()
  }
}
