import type { ResultOf } from '@tranca/protocol'
import type { Session } from '../graph.ts'
import { pageSize } from '../names.ts'
import type { Read } from '../operation.ts'
import { refuse } from '../result.ts'
import { notHeld } from './not-held.ts'
import { hexOf } from './open.ts'

export const sessionGet: Read<'session.get'> = (state, { session: id, held }) => {
  const session = state.sessions.table.get(id)
  if (session === undefined) return refuse('sessionUnknown', { session: id })
  const view = viewOf(session)
  return { ok: true, value: held === undefined ? view : { ...view, lost: notHeld(state, session, held) } }
}

export const sessionList: Read<'session.list'> = (
  { sessions, core },
  { after, limit },
  _namespace,
  _wallMs,
  mayUse,
) => {
  const max = pageSize(limit, core.limits.listMax)
  const views: ResultOf<'session.get'>[] = []
  // The table of sessions is already in the order of their ids, so the page needs no sorting.
  for (const session of sessions.table.values()) {
    if ((after !== undefined && session.id <= after) || !mayUse(session.namespace)) continue
    if (views.length === max) return { ok: true, value: { sessions: views, next: views[max - 1]!.session } }
    views.push(viewOf(session))
  }
  return { ok: true, value: { sessions: views } }
}

type Values = NonNullable<ResultOf<'request.get'>['result']>

/**
 * Returns the state or the stored answer of a request, by its idempotency key. The leader has already checked that the
 * caller has the session's secret key.
 */
export const requestGet: Read<'request.get'> = ({ sessions }, { session: id, request }) => {
  const session = sessions.table.get(id)
  if (session === undefined) return refuse('sessionUnknown', { session: id })
  const found = session.requests.get(hexOf(request))
  if (found === undefined) return { ok: true, value: { state: 'unknown' } }
  const answer = session.answers.get(found)
  if (answer === undefined) return { ok: true, value: { state: 'waiting', id: found } }
  const { result } = answer
  return {
    ok: true,
    value: result.ok
      ? { state: 'done', result: result.value as Values }
      : { state: 'refused', result: result.detail as Values, cause: result.cause },
  }
}

function viewOf(session: Session): ResultOf<'session.get'> {
  const { credential } = session
  return {
    session: session.id,
    client: session.client,
    namespace: session.namespace,
    installation: session.installation,
    ttlMs: session.ttlMs,
    generation: session.generation,
    locks: session.lockCount,
    codes: session.codeCount,
    permits: session.permitCount,
    reservations: session.reservationCount,
    waiting: session.waiting.size,
    openedMs: session.openedMs,
    grants: session.grantCount,
    ...(session.isKeeper && (session.keepsSeats ? { holdsSeats: true } : { holdsLeases: true })),
    ...(credential && { principal: credential.name }),
    // Show the serial only for a certificate. The serial of a token is a part of its hash, which only administrators
    // may see.
    ...(credential && !credential.serial.startsWith('token:') && { serial: credential.serial }),
  }
}
