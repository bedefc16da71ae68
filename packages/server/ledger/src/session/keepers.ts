import { LEASES_KEY_PREFIX, SEATS_KEY_PREFIX, Session, type SessionFields } from '../graph.ts'
import { TTL_MS_MAX } from '../limits.ts'
import { nameKey } from '../names.ts'
import type { Sessions } from './sessions.ts'

// A user keeps a seat (a license) or a lease (a lock) for a fixed time, whether or not a program runs. Every grant needs a
// session, so the ledger opens one itself, and calls it a keeper: one for the seats of a namespace, and one for the leases
// of each application in it. No client can send commands in a keeper. A keeper never expires, and is closed when it is empty.

/**
 * Returns the keepers (internal sessions that hold users' timed licenses) that have the same namespace and installation
 * type, such as production or test, as the given session. The oldest comes first. There is normally at most one, but a
 * new license key can change the types of existing keepers, and so make two of them equal.
 */
export function keepersFor({ keepers }: Sessions, { namespace, installation }: Session): Session[] {
  return keepers.get(namespace)?.filter((keeper) => keeper.installation === installation) ?? []
}

export function openSeatKeeper(
  sessions: Sessions,
  { namespace, installation, isDiverted }: Session,
): Session {
  const key = `${SEATS_KEY_PREFIX}${sessions.core.session + 1}`
  return openKeeper(sessions, { key, namespace, client: 'seats', installation, isDiverted })
}

/** Returns the session that holds the users' leases of an application, or undefined if it has no such lease. */
export function leaseKeeperOf(
  { byKey }: Sessions,
  namespace: string,
  application: string,
): Session | undefined {
  return byKey.get(LEASES_KEY_PREFIX + nameKey(namespace, application))
}

export function openLeaseKeeper(
  sessions: Sessions,
  { namespace, installation }: Session,
  application: string,
): Session {
  const key = LEASES_KEY_PREFIX + nameKey(namespace, application)
  return openKeeper(sessions, { key, namespace, client: application, installation })
}

function openKeeper(
  sessions: Sessions,
  fields: Pick<SessionFields, 'key' | 'namespace' | 'client' | 'installation' | 'isDiverted'>,
): Session {
  const { core } = sessions
  core.session += 1
  const keeper = new Session({
    id: core.session,
    ...fields,
    ttlMs: TTL_MS_MAX,
    lockDelayMs: 0,
    codesMax: 0,
    openedMs: core.wallMs,
    detached: true,
  })
  sessions.add(keeper)
  core.rows.mark(keeper)
  core.emit('session.opened', keeper.namespace, keeper.client, keeper.id, '')
  return keeper
}

/**
 * Closes a keeper (an internal session that holds users' seats or leases) once all of them have run out or were
 * released. Does nothing for any other session.
 */
export function closeKeeperIfEmpty(sessions: Sessions, session: Session): void {
  if (!session.isKeeper || !session.alive || session.leases.size + session.lockCount > 0) return
  session.alive = false
  sessions.remove(session)
  sessions.core.emit('session.closed', session.namespace, session.client, session.id, '')
}
