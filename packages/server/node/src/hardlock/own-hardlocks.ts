import {
  type Demand,
  type HardlockBook,
  isAnswer,
  type Leading,
  Prover,
  type Question,
} from '@tranca/hardlock'
import { consentTo, type Verifier } from '@tranca/license-key'
import type { Clock } from '../environment/clock.ts'
import { HeldDevice, type OpenDevice } from './held-device.ts'

/** One configured hardlock (USB or TPM key) of this member, with the answers that it has given to challenges. */
export interface OwnHardlock {
  readonly device: HeldDevice
  readonly prover: Prover
  /**
   * True if the device has answered a challenge from the license key with the family secret, which all hardlocks of one
   * customer share. False after a wrong answer, and undefined before the first answer.
   */
  isOfFamily: boolean | undefined
  /** The time at which the device was last checked for the family secret, which all hardlocks of one customer share. */
  judgedMs: number
}

/**
 * The hardlocks (USB or TPM keys) of this member, in the order of its configuration. A missing device causes no outage
 * while another one is present.
 */
export class OwnHardlocks {
  readonly all: readonly OwnHardlock[]
  readonly #clock: Clock
  readonly #proofMs: number
  /**
   * The serial numbers of the hardlocks (USB or TPM keys) that answered with a secret other than this customer's. The
   * license key may list such a device nevertheless.
   */
  readonly #foreign = new Set<string>()
  /**
   * The challenges from the license key with which the hardlocks (USB or TPM keys) are checked for the customer's
   * secret. They are kept to detect that a new license key has other challenges, so that rejected devices are checked
   * again.
   */
  #family: readonly Verifier[] = []

  /**
   * @param options.lookMs the interval between two checks that a hardlock (USB or TPM key) is present
   * @param options.proofMs the interval between two checks that a device has the secret that all of the customer's
   *   hardlocks share
   */
  constructor(options: {
    member: number
    clock: Clock
    lookMs: number
    proofMs: number
    open: readonly OpenDevice[]
    /**
     * Returns true if the license key lists the hardlock (USB or TPM key) with this serial number, or requires no
     * hardlock.
     */
    counts: (serial: string) => boolean
    /**
     * Returns true if the license key contains a clone (the customer's hardlock secrets) for the TPM with this serial
     * number.
     */
    hasClone?: (serial: string) => boolean
    changed: () => void
  }) {
    const { member, clock, lookMs, proofMs, open, counts, hasClone, changed } = options
    this.#clock = clock
    this.#proofMs = proofMs
    this.all = open.map((each) => {
      const own: OwnHardlock = {
        device: new HeldDevice({
          clock,
          lookMs,
          open: each,
          counts: (serial) => counts(serial) && !this.isForeign(serial),
          hasClone,
          changed: () => {
            own.isOfFamily = undefined
            // The hardlock (USB or TPM key) has changed, so discard its cached answers to challenges. Do this even if
            // the serial number is the same, because a TPM may have been given new secrets.
            own.prover.hold('')
            own.prover.hold(own.device.serial)
            changed()
          },
        }),
        prover: new Prover(member),
        isOfFamily: undefined,
        judgedMs: Number.NEGATIVE_INFINITY,
      }
      return own
    })
  }

  /**
   * Returns true if a hardlock (USB or TPM key) has answered with a wrong secret, because it was overwritten or belongs
   * to another customer. Such a device must not be chosen in place of a valid one.
   */
  isForeign(serial: string): boolean {
    return this.#foreign.has(serial)
  }

  /** Returns the serial numbers of this member's hardlocks (USB or TPM keys) that are present. */
  present(): string[] {
    return this.all.map(({ device }) => device.serial).filter((serial) => serial !== '')
  }

  /**
   * Returns the serial numbers of this member's TPMs that are present, but lack a usable clone (the customer's hardlock
   * secrets).
   */
  waitingTpms(): string[] {
    return this.all.flatMap(({ device }) => (device.serial === '' ? (device.tpmRequest?.serial ?? []) : []))
  }

  /**
   * Returns the first hardlock (USB or TPM key) that is present, has the customer's secret, and is accepted by the
   * license key.
   */
  held(book: HardlockBook): OwnHardlock | undefined {
    return this.all.find(({ device, isOfFamily }) => {
      return device.serial !== '' && isOfFamily === true && typeof consentTo(book, device.serial) !== 'string'
    })
  }

  /**
   * Returns the first hardlock (USB or TPM key) whose cached answers are enough to prove immediately that this member
   * may lead.
   */
  ready(book: HardlockBook): OwnHardlock | undefined {
    return this.all.find(({ device, isOfFamily, prover }) => {
      return device.serial !== '' && isOfFamily === true && prover.isReady(book)
    })
  }

  /**
   * Returns the signed proof that this member leads in `term` with a hardlock (USB or TPM key), or undefined if no
   * device is ready for that proof.
   */
  leading(book: HardlockBook, term: number): Leading | undefined {
    return this.ready(book)?.prover.leading(book, term)
  }

  /**
   * Signs and verifies the leader's hardlock proof for `term` in advance, so that this cryptographic work does not
   * delay the election or the first Raft entry of the term.
   */
  prepareToLead(book: HardlockBook, term: number): void {
    this.ready(book)?.prover.prepareToLead(book, term)
  }

  /**
   * Records the hardlock challenges that a voter wants answered before it grants its vote. Returns true if any of these
   * challenges is new.
   */
  demanded(voter: number, demand: Demand): boolean {
    return this.all.filter(({ prover }) => prover.demanded(voter, demand)).length > 0
  }

  /**
   * Sends each available hardlock (USB or TPM key) the next challenge whose answer this member will need. Returns true
   * if all needed answers are already cached.
   */
  prepare(book: HardlockBook): boolean {
    let isDone = true
    const { family = this.#family } = book.consent ?? {}
    if (family !== this.#family) {
      this.#foreign.clear()
      // The license key has changed, and a hardlock (USB or TPM key) that was rejected for a wrong secret may be valid
      // under the new key. Reset that result, so that the device is checked again at once.
      for (const own of this.all) own.isOfFamily ||= undefined
    }
    this.#family = family
    for (const own of this.all) {
      const { device, prover } = own
      const question = this.#next(own, book)
      if (device.serial === '' || question === undefined) continue
      isDone = false
      // Skip a hardlock (USB or TPM key) that cannot take a challenge yet. `isFree` requires a pause between two
      // challenges, and `isIdle` does not. There is no pause until the device has given the answers that this member
      // needs to become the leader.
      if (!(prover.isReady(book) ? device.isFree : device.isIdle)) continue
      device.ask(question, (answer) => {
        const verifier = book.consent?.family.find(({ challenge }) => challenge === question.challenge)
        if (verifier) this.#judge(own, isAnswer(verifier, answer))
        // Cache the answer of the hardlock (USB or TPM key), even if the challenge only served to check the device's
        // secret. A voter may demand an answer to the same challenge, which would otherwise be sent to the device again
        // and again.
        prover.answered(question, answer)
        this.prepare(book)
      })
    }
    return isDone
  }

  #judge(own: OwnHardlock, isOfFamily: boolean): void {
    own.isOfFamily = isOfFamily
    own.judgedMs = this.#clock.nowMs()
    if (isOfFamily) this.#foreign.delete(own.device.serial)
    else this.#foreign.add(own.device.serial)
  }

  /**
   * Sends a challenge to this member's first valid hardlock (USB or TPM key). Returns false if there is no such device,
   * or if it cannot take a challenge at the moment.
   */
  ask(book: HardlockBook, question: Question, answered: (answer: Buffer) => void): boolean {
    const { device } = this.held(book) ?? {}
    if (!device?.isFree) return false
    device.ask(question, answered)
    return true
  }

  /**
   * Returns the next challenge for a hardlock (USB or TPM key). The check that the device has the customer's secret
   * comes first. That check is repeated periodically, even if other challenges wait, because a device that is present
   * may be broken or have another secret.
   */
  #next({ isOfFamily, judgedMs, prover }: OwnHardlock, book: HardlockBook): Question | undefined {
    const nowMs = this.#clock.nowMs()
    const family = book.consent?.family ?? []
    const question = prover.questions(book)[0]
    const isDue = isOfFamily === undefined || nowMs - judgedMs >= this.#proofMs
    if (!isDue || family.length === 0) return question
    const { challenge } = family[Math.floor(nowMs / this.#proofMs) % family.length]!
    return { secret: 'family', challenge }
  }
}
