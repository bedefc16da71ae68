import { badField, type Exchange } from '@tranca/http'
import { expect } from '@tranca/messages'
import type { Caller } from '../callers/caller.ts'
import { limits } from '../limits.ts'
import { type Reservation, readReservation } from './reservation.ts'
import type { SessionRef } from './session.ts'

// Any command can carry the confirmations of reserved numbers in the header `Tranca-Confirm`. The gateway sends them
// just ahead of the command, so that all share one Raft entry.

export type Confirmation = Reservation & { readonly op: 'sequence.confirm'; readonly owner: string }

const HEADER = 'Tranca-Confirm'

/**
 * Parses the header `Tranca-Confirm`: a list of reservations with commas between them. `RESERVATION;OWNER` names another
 * owner than that of the request, encoded as in a URL.
 *
 * @throws HttpError if the header is malformed
 */
export function readConfirmations(header: string, defaultOwner: string): Confirmation[] {
  const entries = header.split(',')
  if (entries.length > limits.confirmationsMax) {
    throw badField(HEADER, `${entries.length} entries`, expect('atMost', { max: limits.confirmationsMax }))
  }
  return entries.map((entry) => {
    const [reservation, ...named] = entry.trim().split(';')
    const owner = named.length === 0 ? defaultOwner : decoded(named.join(';'))
    return { op: 'sequence.confirm', owner, ...readReservation(reservation!, HEADER) }
  })
}

/**
 * Sends the confirmations, and sets the header `Tranca-Confirmed` if all have succeeded. It never fails, because the
 * response belongs to the command. Without that header, the program confirms each number with its own request, and so
 * learns the cause.
 */
export async function confirmAll(
  { response }: Exchange,
  { admin }: Caller,
  session: SessionRef,
  confirmations: readonly Confirmation[],
): Promise<void> {
  const results = await Promise.allSettled(confirmations.map((command) => admin.call(session, command)))
  if (response.headersSent || results.some(({ status }) => status === 'rejected')) return
  response.setHeader('tranca-confirmed', 'true')
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    throw badField(HEADER, text, expect('urlEncoded'))
  }
}
