import { consentTo, type HardlockFacts, isSigned, verifiersFor } from '@tranca/license-key'
import type { Demand, Doubt, Proof } from './messages.ts'

/**
 * The facts about hardlocks in the ledger of one member. A voter uses only its own ledger for its judgment.
 */
export interface HardlockBook extends HardlockFacts {
  /** The incarnation of the cluster. */
  readonly cluster: string
}

export interface Candidature {
  readonly member: number
  readonly term: number
  readonly proof: Proof | undefined
  /** Other members that show the same device now, as far as this voter has heard. */
  readonly rivals: readonly number[]
  /** This voter has itself challenged the member a moment ago, device against device. */
  readonly metLately: boolean
  /** Nobody who holds a hardlock can lead, as far as this voter knows. */
  readonly needsCaretaker: boolean
}

/** Undefined: the member may lead in that term. Otherwise the doubt, and the proof that would remove it. */
export function judge(book: HardlockBook, candidature: Candidature): Demand | undefined {
  const { consent, cluster, enrolled } = book
  const { member, term, proof, rivals, metLately, needsCaretaker } = candidature
  // Whatever is shown: this voter's ledger may lag so far that it does not know a device which counts by now.
  if (consent === undefined || needsCaretaker) return undefined
  if (proof === undefined) return demand('nothingShown')
  if (proof.serial === '') return demand('notNeeded')
  const { serial, signatures } = proof
  const listed = consentTo(book, serial)
  if (typeof listed === 'string') return demand(listed)
  if (!keepsIt(enrolled.get(serial), member, rivals)) return demand('shownTwice')

  const verifiers = verifiersFor(book, listed, member)
  const claim = { says: 'stands', cluster, term, member, serial } as const
  for (const verifier of verifiers) {
    const signature = signatures[verifier.challenge]
    if (signature !== undefined && isSigned(verifier, claim, signature)) return undefined
  }
  // A meeting shows a clone of the family, and not which one.
  if (metLately && enrolled.get(serial) === member) return undefined
  const isFamily = verifiers !== listed.verifiers
  const challenges = verifiers.map(({ challenge }) => challenge)
  return {
    doubt: 'unproved',
    family: isFamily ? challenges : [],
    device: isFamily ? [] : challenges.slice(0, 1),
  }
}

/** Who shows a device that others show as well keeps it if it is enrolled there; else the first member does. */
function keepsIt(enrolled: number | undefined, member: number, rivals: readonly number[]): boolean {
  const all = [member, ...rivals]
  return rivals.length === 0 || member === (all.find((each) => each === enrolled) ?? Math.min(...all))
}

function demand(doubt: Doubt): Demand {
  return { doubt, family: [], device: [] }
}
