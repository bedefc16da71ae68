import { limits } from '../limits.ts'
import { list } from '../schema/containers.ts'
import { text } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'

export const serial = text({ min: 1, max: limits.hardlockTextMax })
export const challenge = documented(text({ max: limits.hardlockTextMax }), '32 random bytes, base64.')
export const publicKey = documented(
  text({ max: limits.hardlockTextMax }),
  'Ed25519, base64: of the private key that follows from the answer to the challenge.',
)
export const signature = documented(text({ max: limits.hardlockSignatureMax }), 'Ed25519, base64.')
export const challenges = documented(
  list(text({ max: limits.hardlockTextMax }), { max: limits.hardlockSpentMax }),
  "Challenges of the license key's verifiers that have been answered.",
)
