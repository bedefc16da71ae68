import { consentTo, type HardlockClaim, isSigned, type Verifier, verifiersFor } from '@tranca/license-key'
import { isChallenge } from '../challenge.ts'
import type { Secret } from '../hardlock.ts'
import { limits } from '../limits.ts'
import type { HardlockBook } from './judge.ts'
import type { Demand, Proof } from './messages.ts'
import { AnswerKey } from './verifier.ts'

/** One thing to ask the device. */
export interface Question {
  readonly secret: Secret
  /** 32 bytes, base64. */
  readonly challenge: string
}

/** By this the ledger believes that a member leads with a hardlock. */
export interface Leading {
  readonly serial: string
  readonly member: number
  /** Of the verifier that the signature is for. */
  readonly challenge: string
  readonly signature: string
}

/**
 * A member's answers, got from its device before they are needed: an election never waits for a device. The member signs
 * with them, for any term. They are forgotten with the device.
 */
export class Prover {
  readonly #member: number
  readonly #answers = new Map<string, AnswerKey>()
  /** What each voter asked for last: its ledger may differ from this member's own. */
  readonly #demands = new Map<number, readonly Question[]>()
  #serial = ''

  constructor(member: number) {
    this.#member = member
  }

  /** Another device, or none (''), is there from now on. */
  hold(serial: string): void {
    if (serial === this.#serial) return
    this.#serial = serial
    this.#answers.clear()
    this.#demands.clear()
  }

  /**
   * True if it did not know of all of them. A voter that follows the rules asks for no more than is taken here. What one
   * voter asks for takes no place from another's, nor from what all are shown.
   */
  demanded(voter: number, { family, device }: Demand): boolean {
    const before = this.#demands.get(voter) ?? []
    const questions = [
      ...family.slice(0, limits.escrowsMax).map(toFamily),
      ...device.slice(0, 1).map(toDevice),
    ]
    this.#demands.set(voter, questions)
    return questions.some((each) => !before.some(isSame(each)))
  }

  /** What the device has to answer so that this member can stand; the most urgent first. */
  questions(book: HardlockBook): Question[] {
    const wanted = this.#wanted(book)
    for (const key of this.#answers.keys()) {
      if (!wanted.some((each) => keyOf(each) === key)) this.#answers.delete(key)
    }
    return wanted.filter((each) => !this.#answers.has(keyOf(each)))
  }

  answered(question: Question, answer: Buffer): void {
    this.#answers.set(keyOf(question), new AnswerKey(answer))
  }

  /** Whether it can show something that a voter with the same ledger believes. */
  isReady(book: HardlockBook): boolean {
    return this.#known(book) !== undefined
  }

  /** What it shows when it stands in `term`: to all, or to one voter what that one asked for as well. */
  proof(book: HardlockBook, term: number, voter?: number): Proof {
    const asked = voter === undefined ? [] : (this.#demands.get(voter) ?? [])
    const claim = this.#claim(book, 'stands', term)
    const signatures: Record<string, string> = {}
    for (const question of [...this.#own(book), ...asked]) {
      const key = this.#answers.get(keyOf(question))
      if (key !== undefined) signatures[question.challenge] ??= key.sign(claim)
    }
    return { serial: this.#serial, signatures }
  }

  /** That it leads in `term`. Only the leader of that term may say so; undefined: it has no answer that shows it. */
  leading(book: HardlockBook, term: number): Leading | undefined {
    const known = this.#known(book)
    if (known === undefined) return undefined
    const { challenge, key } = known
    const signature = key.sign(this.#claim(book, 'leads', term))
    return { serial: this.#serial, member: this.#member, challenge, signature }
  }

  /** Signs and checks what this member shows when it leads in `term`, before anybody waits for it. */
  prepareToLead(book: HardlockBook, term: number): void {
    const known = this.#known(book)
    if (known === undefined) return
    const claim = this.#claim(book, 'leads', term)
    isSigned(known.key, claim, known.key.sign(claim))
  }

  #claim({ cluster }: HardlockBook, says: HardlockClaim['says'], term: number): HardlockClaim {
    return { says, cluster, term, member: this.#member, serial: this.#serial }
  }

  /** The newest verifier of this member's own ledger that its device has answered rightly. */
  #known(book: HardlockBook): { readonly challenge: string; readonly key: AnswerKey } | undefined {
    const device = consentTo(book, this.#serial)
    if (typeof device === 'string') return undefined
    const verifiers: readonly Verifier[] = verifiersFor(book, device, this.#member)
    const toQuestion = verifiers === device.verifiers ? toDevice : toFamily
    for (const verifier of verifiers.toReversed()) {
      const key = this.#answers.get(keyOf(toQuestion(verifier.challenge)))
      if (key?.publicKey === verifier.publicKey) return { challenge: verifier.challenge, key }
    }
    return undefined
  }

  /** Both kinds, whatever this ledger says of the enrollment: that of a voter may say something else. */
  #own(book: HardlockBook): Question[] {
    const device = consentTo(book, this.#serial)
    if (typeof device === 'string') return []
    const escrows = book.escrows.map(({ challenge }) => toFamily(challenge)).reverse()
    const [first] = device.verifiers
    const own = first === undefined ? [] : [toDevice(first.challenge)]
    return verifiersFor(book, device, this.#member) === device.verifiers
      ? [...own, ...escrows]
      : [...escrows, ...own]
  }

  #wanted(book: HardlockBook): Question[] {
    const own = this.#own(book)
    if (own.length === 0) return []
    const questions = [...own, ...[...this.#demands.values()].flat()]
    // Whatever a voter or an entry of the log says: nothing else reaches the device.
    const all = questions.filter(({ challenge }) => isChallenge(challenge))
    return all.filter((each, at) => all.findIndex(isSame(each)) === at)
  }
}

function toFamily(challenge: string): Question {
  return { secret: 'family', challenge }
}

function toDevice(challenge: string): Question {
  return { secret: 'device', challenge }
}

function keyOf({ secret, challenge }: Question): string {
  return secret[0] + challenge
}

function isSame(one: Question): (other: Question) => boolean {
  return (other) => keyOf(other) === keyOf(one)
}
