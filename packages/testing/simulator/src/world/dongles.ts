import { createHmac } from 'node:crypto'
import { type Hardlock, HardlockError, makeVerifier, type Secret } from '@tranca/hardlock'
import type { HardlockConsent } from '@tranca/license-key'

/** How long a device that hangs keeps its driver busy. */
const hangMs = 3_000

export interface DongleState {
  /** The member whose machine it is in. */
  readonly at: number | undefined
  /** Time for one answer. */
  readonly answerMs: number
  readonly hangs: boolean
  /** Another customer's: it answers, and not what is asked. */
  readonly isStrange: boolean
  /** The customer's administrators struck it: it works, and does not count. */
  readonly isStruck: boolean
}

const well = { answerMs: 20, hangs: false, isStrange: false }

/** A dongle that is in a machine, in a pocket, or in no good state. */
export class Dongle {
  readonly serial: string
  /** The member that it belongs to. */
  home: number
  state: DongleState

  constructor(serial: string, home: number) {
    this.serial = serial
    this.home = home
    this.state = { ...well, isStruck: false, at: home }
  }

  /** Whether a member can prove itself with it. */
  serves(member: number): boolean {
    const { at, hangs, isStrange, isStruck } = this.state
    return at === member && !hangs && !isStrange && !isStruck
  }

  answer(challenge: Uint8Array, secret: Secret): Buffer {
    const key = secret === 'family' ? `family ${this.state.isStrange}` : `device ${this.serial}`
    return createHmac('sha1', key).update(challenge).digest()
  }
}

/** The clones of a customer's hardlock, one for each member that may lead. */
export class Dongles {
  readonly all: readonly Dongle[]
  readonly consent: HardlockConsent
  readonly nowMs: () => number
  /** When a member last had one that works, and has it no more. */
  readonly #servedMs = new Map<number, number>()

  constructor(members: readonly number[], nowMs: () => number) {
    this.nowMs = nowMs
    this.all = members.map((id) => new Dongle(`1000${id}`, id))
    const challenge = (text: string) => createHmac('sha256', 'vendor').update(text).digest()
    const verify = (dongle: Dongle, secret: Secret, text: string) =>
      makeVerifier(challenge(text), dongle.answer(challenge(text), secret))
    this.consent = {
      original: this.all[0]!.serial,
      devices: this.all.map((dongle) => ({
        serial: dongle.serial,
        use: 'member',
        verifiers: [verify(dongle, 'device', dongle.serial)],
      })),
      family: [verify(this.all[0]!, 'family', 'one'), verify(this.all[0]!, 'family', 'other')],
    }
  }

  change(dongle: Dongle, change: Partial<DongleState>): void {
    const { at } = dongle.state
    if (at !== undefined && dongle.serves(at)) this.#servedMs.set(at, this.nowMs())
    dongle.state = { ...dongle.state, ...change }
  }

  strike(serial: string, isStruck: boolean): void {
    this.change(this.all.find((dongle) => dongle.serial === serial)!, { isStruck })
  }

  /** Whether a member has one that works. */
  serves(member: number): boolean {
    return this.all.some((dongle) => dongle.serves(member))
  }

  /** How long ago a member had one that works. */
  missingMs(member: number): number {
    if (this.serves(member)) return 0
    return this.nowMs() - (this.#servedMs.get(member) ?? Number.NEGATIVE_INFINITY)
  }

  /** Another machine takes the place of one, and gets its dongle. */
  inherit(from: number, to: number): void {
    for (const dongle of this.all) {
      if (dongle.home !== from) continue
      dongle.home = to
      if (dongle.state.at === from) this.change(dongle, { at: to })
    }
  }

  /** Each is back in its machine, and works. */
  heal(): void {
    for (const dongle of this.all) this.change(dongle, { ...well, at: dongle.home })
  }

  /** What the driver does at a member: the first dongle in its machine. */
  async open(member: number, after: (ms: number, run: () => void) => void): Promise<Hardlock> {
    const wait = (ms: number) => new Promise<void>((resolve) => after(ms, resolve))
    await wait(1)
    const dongle = this.all.find(({ state }) => state.at === member)
    if (dongle === undefined) throw new HardlockError('NOT_FOUND', 'no hardlock is plugged in')
    const { isStrange } = dongle.state
    const mustBeThere = async (ms: number) => {
      await wait(dongle.state.hangs ? hangMs : ms)
      if (dongle.state.hangs) throw new HardlockError('TIMED_OUT', `${dongle.serial} hangs`)
      // Another customer's dongle is another device: one goes, and one comes.
      const isSame = dongle.state.at === member && dongle.state.isStrange === isStrange
      if (!isSame) throw new HardlockError('LOST', `${dongle.serial} is gone`)
    }
    await mustBeThere(5)
    return {
      device: { driver: 'simulated', serial: dongle.serial, model: 'dongle', place: `machine ${member}` },
      present: () => mustBeThere(2),
      challenge: async (challenge, secret) => {
        await mustBeThere(dongle.state.answerMs)
        return dongle.answer(challenge, secret)
      },
      close: async () => undefined,
    }
  }
}
