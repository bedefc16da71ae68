import { randomBytes } from 'node:crypto'
import { existsSync, mkdirSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expectedAnswer, formatToken, limits, makeVerifier, type SoftToken } from '@tranca/hardlock'
import type { HardlockConsent, Verifier } from '@tranca/license-key'
import type { Hardlocks } from './system.ts'

const DAY_MS = 86_400_000
/** The place of a device that is in no machine. */
const POCKET = 'pocket'

/** One simulated hardlock for each member: a file in the folder of its configuration. */
export class SoftHardlocks implements Hardlocks {
  readonly consent: HardlockConsent
  readonly #directory: string
  /** The machine in which the device of each member is. */
  readonly #at = new Map<string, string>()

  /** @param answerMs how long a device takes for an answer */
  constructor(members: readonly string[], directory: string, answerMs = 0) {
    this.#directory = directory
    const family = randomBytes(limits.secretSize)
    const tokens = members.map((member): SoftToken => {
      return { serial: `soft-${member}`, family, device: randomBytes(limits.secretSize), answerMs }
    })
    this.consent = {
      original: tokens[0]!.serial,
      devices: tokens.map(({ serial, device }) => ({
        serial,
        use: 'member',
        verifiers: [verifierFor(device)],
      })),
      family: [verifierFor(family)],
      softUntil: new Date(Date.now() + 7 * DAY_MS).toISOString().slice(0, 10),
    }
    for (const place of [...members, POCKET]) mkdirSync(this.folderOf(place), { recursive: true })
    for (const [at, member] of members.entries()) {
      writeFileSync(this.#file(member, member), formatToken(tokens[at]!), { mode: 0o600 })
      this.#at.set(member, member)
    }
  }

  folderOf(member: string): string {
    return join(this.#directory, member)
  }

  pull(member: string): void {
    this.carry(member, POCKET)
  }

  plug(member: string): void {
    this.carry(member, member)
  }

  carry(member: string, to: string): void {
    const from = this.#file(member, this.#at.get(member)!)
    if (existsSync(from)) renameSync(from, this.#file(member, to))
    this.#at.set(member, to)
  }

  /** Moves the devices in the machine of a member that has left to the machine of another one. */
  passOn(from: string, to: string): void {
    mkdirSync(this.folderOf(to), { recursive: true })
    for (const [device, at] of this.#at) if (at === from) this.carry(device, to)
  }

  #file(member: string, at: string): string {
    return join(this.folderOf(at), `${member}.hardlock`)
  }
}

function verifierFor(secret: Buffer): Verifier {
  const challenge = randomBytes(limits.challengeSize)
  return makeVerifier(challenge, expectedAnswer(secret, challenge))
}
