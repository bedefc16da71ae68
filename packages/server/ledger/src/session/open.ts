import { expect } from '@tranca/messages'
import type { RequestOf } from '@tranca/protocol'
import { Session } from '../graph.ts'
import {
  CODES_MAX_MAX,
  LOCK_DELAY_MS_MAX,
  NAME_LENGTH_MAX,
  SESSION_KEY_BYTES,
  TTL_MS_MAX,
  TTL_MS_MIN,
} from '../limits.ts'
import { isName } from '../names.ts'
import type { OpeningCommand, OperationResult } from '../operation.ts'
import { noteOpenedSession } from '../recovery/interruptions.ts'
import { invalid, type Refusal, refuse } from '../result.ts'
import type { State } from '../state.ts'
import { isLeaseSession, sessionCountsOf } from './counts.ts'

// `session.open` opens a session. It is idempotent by the client's random key, so a retry, or parallel first calls of
// one client, open only one session (invariant O9). A request with the same key but other field values is refused.

export const sessionOpen: OpeningCommand<'session.open'> = (state, operation) => {
  const found = findOrOpen(state, operation, false)
  return 'ok' in found ? found : openedAnswer(found)
}

/**
 * A lock lease (a lock that is held for a fixed time) has its own session, so many leases can fill a namespace's memory
 * limit. A program may then still open a session, as long as the namespace has more than this many leases for each
 * session of a program. Leases alone thus cannot keep all programs from connecting.
 */
const LEASES_PER_EXEMPT_PROGRAM = 10

type Opening = Omit<RequestOf<'session.open'>, 'op'>

/**
 * Returns the session that has the request's key, and opens it if there is none.
 *
 * @param detached true if the session belongs to no connection, as for HTTP callers
 */
export function findOrOpen(
  { sessions, licenses, incidents }: Pick<State, 'sessions' | 'licenses' | 'incidents'>,
  request: Opening,
  detached: boolean,
): Session | Refusal {
  const bad = check(request)
  if (bad !== undefined) return bad
  const bound = licenses.installationOf(request.namespace, request.installation)
  const operation = bound === request.installation ? request : { ...request, installation: bound }
  const { core } = sessions
  const key = hexOf(operation.key)
  const known = sessions.byKey.get(key)
  if (known !== undefined) return checkSameSettings(known, { ...operation, detached }) ?? known
  const { sessionsMax } = core.limits
  const { namespace, client, installation, ttlMs, lockDelayMs, codesMax } = operation
  const { programs, leases } = sessionCountsOf(core.namespaces.byName.get(namespace))
  const isLease = isLeaseSession({ detached, client })
  const count = isLease ? leases : programs
  if (count >= sessionsMax) return refuse('sessionsExceeded', { max: sessionsMax })
  // Exempt a program's session from the memory limit while nearly all of the namespace's sessions are lock leases.
  // Otherwise leases alone could keep all programs from connecting.
  const isExempt = !isLease && programs * LEASES_PER_EXEMPT_PROGRAM < leases
  const full = isExempt ? undefined : core.namespaces.check(namespace, 'sessions')
  if (full !== undefined) return full
  core.session += 1
  const session = new Session({
    id: core.session,
    key,
    namespace,
    client,
    installation,
    ttlMs,
    lockDelayMs,
    codesMax,
    openedMs: core.wallMs,
    detached,
    isDiverted: licenses.diverts(request.installation),
  })
  sessions.add(session)
  core.rows.mark(session)
  noteOpenedSession(core, session)
  incidents.sessionOpened(session)
  core.emit('session.opened', namespace, client, session.id, '')
  return session
}

/**
 * Returns a refusal if a request to open a session repeats the key of an existing session with different settings.
 * Otherwise the client would rely on settings that its session does not have (invariant O43).
 */
function checkSameSettings(
  known: Session,
  asked: Opening & { readonly detached: boolean },
): Refusal | undefined {
  for (const field of COMPARED) {
    if (known[field] !== asked[field]) {
      return refuse('idReused', { field, have: known[field], want: asked[field] })
    }
  }
  return undefined
}

const COMPARED = [
  'namespace',
  'client',
  'installation',
  'ttlMs',
  'lockDelayMs',
  'codesMax',
  'detached',
] as const

export function openedAnswer(session: Session): OperationResult<'session.open' | 'session.resume'> {
  return {
    ok: true,
    value: { session: session.id, generation: session.generation, ttlMs: session.ttlMs },
  }
}

export function hexOf(key: Uint8Array): string {
  let hex = ''
  for (const byte of key) hex += (byte < 16 ? '0' : '') + byte.toString(16)
  return hex
}

function check(operation: Opening): Refusal | undefined {
  const { key, namespace, client, installation, ttlMs, lockDelayMs, codesMax } = operation
  if (!(key instanceof Uint8Array) || key.length !== SESSION_KEY_BYTES) {
    return invalid('key', key?.length, expect('bytes', { count: SESSION_KEY_BYTES }))
  }
  if (!isName(namespace) || namespace.includes('\0')) {
    return invalid('namespace', namespace, expect('plainText', { min: 1, max: NAME_LENGTH_MAX }))
  }
  if (typeof client !== 'string' || client.length > 512) return invalid('client', client, expect('name'))
  if (installation !== 'production' && installation !== 'homologation' && installation !== 'development') {
    return invalid('installation', installation, expect('installation'))
  }
  return (
    checkWhole('ttlMs', ttlMs, TTL_MS_MIN, TTL_MS_MAX) ??
    checkWhole('lockDelayMs', lockDelayMs, 0, LOCK_DELAY_MS_MAX) ??
    checkWhole('codesMax', codesMax, 0, CODES_MAX_MAX)
  )
}

function checkWhole(field: string, value: number, min: number, max: number): Refusal | undefined {
  if (Number.isSafeInteger(value) && value >= min && value <= max) return undefined
  return invalid(field, value, expect('range', { min, max }))
}
