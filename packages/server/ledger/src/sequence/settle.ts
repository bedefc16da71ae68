import { expect } from '@tranca/messages'
import type { RequestOf } from '@tranca/protocol'
import type { Session } from '../graph.ts'
import { isOwner, OWNER_EXPECTED } from '../names.ts'
import { type Found, invalid, type Refusal, refuse } from '../result.ts'
import { Doubt } from './doubts.ts'
import type { CounterLookup } from './locate.ts'
import { locateCounter } from './locate.ts'
import type { Counter, Reservation } from './sequence.ts'
import type { Sequences } from './sequences.ts'
import type { Settlement } from './settlements.ts'

// The code that the operations `sequence.confirm`, `sequence.rollback` and `sequence.depart` share to find and settle a
// reserved number.

export interface SettlementTarget extends Found {
  /**
   * The reservation or number in doubt that the request settles. It is undefined if the request is a retry, and the
   * reservation was already settled in the same way.
   */
  readonly open: Reservation | Doubt | undefined
}

type Request = RequestOf<'sequence.confirm' | 'sequence.link' | 'sequence.rollback' | 'sequence.depart'>

/**
 * Finds the reservation or number in doubt that a request wants to settle, or returns a refusal. With a reservation id,
 * any session may settle the number. Without an id, only the owner that reserved the number may.
 *
 * @param end the outcome that the request asks for; it is used to recognize a retry of a request that has already
 *   succeeded
 */
export function findOpen(
  sequences: Sequences,
  session: Session,
  request: Request,
  end?: Settlement['end'],
): SettlementTarget | Refusal {
  if (!isOwner(request.owner)) return invalid('owner', request.owner, OWNER_EXPECTED)
  const place = locateCounter(sequences, session, request)
  if (!place.ok) return place
  const { value, name, id } = request
  const { kind } = place.spec
  if (kind !== 'gapless') return refuse('wrongKind', { name, kind, wanted: 'gapless' })
  const bad = checkPeriod(place, request)
  if (bad !== undefined) return bad
  const { counter } = place
  const open = counter && (counter.reserved.get(value) ?? sequences.doubts.get(counter, value))
  if (open !== undefined && matchesRequest(open, session, request)) return { ok: true, open }
  if (id !== undefined && end !== undefined) {
    const before = sequences.settlements.get(id)
    const isSame = before?.end === end && before.value === value && before.counter === counter?.key
    if (isSame) return { ok: true, open: undefined }
  }
  // The request may be too late: when the reservation ended, its number was given back, and another owner may have it
  // by now (rule O18 in docs/internals/invariants.md).
  const isLost = open !== undefined || (counter !== undefined && isReturned(counter, value))
  return refuse(isLost ? 'reservationLost' : 'notReserved', { name, value })
}

/**
 * Refuses a request that names no period, if the sequence restarts in each period. A number belongs to the period in
 * which it was issued. The current period may be a later one, in which the same value is a different number.
 */
export function checkPeriod({ spec }: CounterLookup, { scope }: Pick<Request, 'scope'>): Refusal | undefined {
  if (spec.reset === 'never' || (scope.period !== undefined && scope.period !== '')) return undefined
  return invalid('scope.period', scope.period ?? '', expect('period'))
}

/** Records which session and owner settled a number, and whether it was confirmed or rolled back. */
export function recordSettlement(
  sequences: Sequences,
  open: Reservation | Doubt,
  end: Settlement['end'],
  session: Session,
  owner: string,
  evidence: string,
): void {
  sequences.settlements.add({
    id: open instanceof Doubt ? open.id : open.order,
    counter: open.counter.key,
    value: open.value,
    end,
    session: session.id,
    client: session.client,
    owner,
    wallMs: sequences.core.wallMs,
    evidence,
    laterId: sequences.core.order + 1,
  })
}

function matchesRequest(open: Reservation | Doubt, session: Session, { id, owner }: Request): boolean {
  if (open instanceof Doubt) {
    return id === undefined ? open.session === session.id && open.owner === owner : open.id === id
  }
  return id === undefined ? open.owner.session === session && open.owner.name === owner : open.order === id
}

function isReturned(counter: Counter, value: string): boolean {
  if (counter.free.has(value)) return true
  return counter.gaps.some(
    ({ record }) => record.kind !== 'jump' && record.from <= value && value <= record.to,
  )
}
