import { createHmac } from 'node:crypto'
import type { AnswerHash } from './hardlock.ts'
import { limits } from './limits.ts'

/** @throws RangeError: the caller's mistake, and never sent to a device */
export function checkChallenge(challenge: Uint8Array): void {
  if (challenge.length === limits.challengeSize) return
  throw new RangeError(`challenge of ${challenge.length} bytes, expected ${limits.challengeSize}`)
}

/** Whether this text from elsewhere is a challenge: base64 of as many bytes as a device takes. */
export function isChallenge(text: string): boolean {
  const bytes = Buffer.from(text, 'base64')
  return bytes.length === limits.challengeSize && bytes.toString('base64') === text
}

/**
 * What a device with that secret answers. HMAC-SHA-1 is what every kind of device can compute, so that a dongle, a TPM
 * and a file of one family answer alike. (Nothing that is known against SHA-1 touches its HMAC.)
 *
 * @param secret `limits.secretSize` bytes
 */
export function expectedAnswer(secret: Uint8Array, challenge: Uint8Array, hash: AnswerHash = 'sha1'): Buffer {
  return createHmac(hash, secret).update(challenge).digest()
}
