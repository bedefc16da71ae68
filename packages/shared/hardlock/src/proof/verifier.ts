import { createHash, createPrivateKey, createPublicKey, type KeyObject, sign } from 'node:crypto'
import { claimBytes, type HardlockClaim, type Verifier } from '@tranca/license-key'

/** The head of a private key of Ed25519 in PKCS #8 (RFC 8410, section 7); 32 bytes follow. */
const HEAD = Buffer.from('302e020100300506032b657004220420', 'hex')
/** A public key ends with its point. */
const POINT_SIZE = 32
/** That a member stands, and that it leads, in this term and the next ones. */
const SIGNATURES_MAX = 8

/**
 * A device can only answer challenges. The key pair that follows from an answer lets a member sign with it. The answer itself
 * never travels.
 */
export class AnswerKey {
  readonly publicKey: string
  readonly #privateKey: KeyObject
  /** The last ones, by what was signed: those for the next term are made before anybody needs them. */
  readonly #signatures = new Map<string, string>()

  constructor(answer: Uint8Array) {
    const seed = createHash('sha256').update('tranca hardlock').update(answer).digest()
    this.#privateKey = createPrivateKey({ key: Buffer.concat([HEAD, seed]), format: 'der', type: 'pkcs8' })
    const der = createPublicKey(this.#privateKey).export({ type: 'spki', format: 'der' })
    this.publicKey = der.subarray(-POINT_SIZE).toString('base64')
  }

  sign(claim: HardlockClaim): string {
    const bytes = claimBytes(claim)
    const text = bytes.toString()
    let signature = this.#signatures.get(text)
    if (signature === undefined) {
      signature = sign(null, bytes, this.#privateKey).toString('base64')
      if (this.#signatures.size >= SIGNATURES_MAX) this.#signatures.clear()
      this.#signatures.set(text, signature)
    }
    return signature
  }
}

/** @param answer of the device to this challenge */
export function makeVerifier(challenge: Uint8Array, answer: Uint8Array): Verifier {
  return { challenge: Buffer.from(challenge).toString('base64'), publicKey: new AnswerKey(answer).publicKey }
}

/** True if the answer is the one of the right device. */
export function isAnswer({ publicKey }: Verifier, answer: Uint8Array): boolean {
  return new AnswerKey(answer).publicKey === publicKey
}
