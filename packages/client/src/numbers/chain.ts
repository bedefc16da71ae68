import { isTrancaError } from '../known-errors.ts'
import type { LockOptions } from '../locks/lock.ts'
import type { Reservation, Sequence, SequenceNumber, SequenceTerms } from './sequence.ts'

/** The `document` of a number in doubt whose program has ended before it confirmed the number or rolled it back. */
export const HOLDER_LOST = 'holderLost'

export interface ChainOptions extends SequenceTerms, Pick<LockOptions, 'waitMs' | 'signal' | 'within'> {
  /**
   * Returns the hash of the stored document that has this number, or null if no document has it. It is called if the
   * program before has crashed or failed in the middle of its document. Without it, the chain waits for a person after a crash.
   */
  readonly hashOf?: (number: SequenceNumber) => string | null | PromiseLike<string | null>
}

/** Reserves the next number of a chain. Call it while holding the chain's lock. */
export async function reserveInChain(
  sequence: Sequence,
  hashOf: ChainOptions['hashOf'],
): Promise<Reservation> {
  try {
    return await sequence.reserve()
  } catch (error) {
    if (hashOf === undefined || !isTrancaError(error, 'chainOpen')) throw error
    const lost = (await sequence.inDoubt()).find(({ id }) => id === error.detail.id)
    if (lost?.document !== HOLDER_LOST) throw error
    const hash = await hashOf({ value: lost.value, text: lost.text, period: lost.period })
    // Only null frees the number. A function that forgets to return gets `invalid` from `link`.
    if (hash === null) await lost.rollback({ evidence: 'the program has found no stored document' })
    else await lost.link(hash)
    return sequence.reserve()
  }
}
