import { createHmac, timingSafeEqual } from 'node:crypto'
import { canonicalize } from './canonical.ts'
import type { ValidationRequest } from './validation.ts'

// Whoever reaches the vendor's server could report usage for any customer. Only who has the key file of an installation knows
// its signature, so a request that was made with it comes from there.

/** @param keySignature that of the installed license key */
export function proven(request: Omit<ValidationRequest, 'proof'>, keySignature: string): ValidationRequest {
  return { ...request, proof: proofOf(request, keySignature) }
}

export function isProven({ proof = '', ...request }: ValidationRequest, keySignature: string): boolean {
  const said = Buffer.from(proof)
  const right = Buffer.from(proofOf(request, keySignature))
  return said.length === right.length && timingSafeEqual(said, right)
}

function proofOf(request: Omit<ValidationRequest, 'proof'>, keySignature: string): string {
  return createHmac('sha256', keySignature).update(canonicalize(request)).digest('hex')
}
