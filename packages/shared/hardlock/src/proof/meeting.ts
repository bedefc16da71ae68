import { createHash, createHmac, timingSafeEqual } from 'node:crypto'

/**
 * Two living members with clones of one hardlock check each other. Both let their own device answer the challenge that
 * follows from all of this, so nothing that was said to another, at another time or the other way round fits.
 */
export interface Meeting {
  readonly cluster: string
  /** Serial of the customer's original device. */
  readonly hardlock: string
  readonly prover: number
  readonly verifier: number
  readonly term: number
  /** Fresh random bytes of each side, base64. */
  readonly proverNonce: string
  readonly verifierNonce: string
}

/** For the secret of the family: 32 bytes. */
export function challengeOf(meeting: Meeting): Buffer {
  const hash = createHash('sha256')
  const { cluster, hardlock, prover, verifier, term, proverNonce, verifierNonce } = meeting
  for (const part of [
    'tranca meets',
    cluster,
    hardlock,
    prover,
    verifier,
    term,
    proverNonce,
    verifierNonce,
  ]) {
    const bytes = Buffer.from(String(part))
    const length = Buffer.alloc(4)
    length.writeUInt32BE(bytes.length)
    hash.update(length).update(bytes)
  }
  return hash.digest()
}

/** The answer itself never travels. */
export function tagOf(answer: Uint8Array): Buffer {
  return createHmac('sha256', answer).update('tranca meets').digest()
}

export function isTag(answer: Uint8Array, tag: Uint8Array): boolean {
  const expected = tagOf(answer)
  return expected.length === tag.length && timingSafeEqual(expected, tag)
}
