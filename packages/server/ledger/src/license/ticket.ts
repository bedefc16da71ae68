import { createHash } from 'node:crypto'
import type { Session } from '../graph.ts'

/** Crockford's Base32 alphabet. It omits the characters that people confuse when they read a code to each other. */
const letters = '0123456789ABCDEFGHJKMNPQRSTVWXYZ'

/**
 * Returns the ticket of a refused check-out, such as `K7Q2-M4PX`. Anyone who has the ticket can see why the user was
 * refused, so it must not be guessable. It is derived from the session's secret key, which no other client has.
 */
export function ticketOf(session: Session, denial: number): string {
  const digest = createHash('sha256').update(`ticket ${session.key} ${denial}`).digest()
  const text = Array.from(digest.subarray(0, 8), (byte) => letters[byte % letters.length]).join('')
  return `${text.slice(0, 4)}-${text.slice(4)}`
}
