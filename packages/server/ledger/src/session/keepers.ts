import { KEEPER_KEY_PREFIX, Session } from '../graph.ts'
import { TTL_MS_MAX } from '../limits.ts'
import type { Sessions } from './sessions.ts'

// A seat is a license that a user keeps for a fixed time, whether or not a program runs. Every license grant needs a
// session, so the ledger opens a session itself for the seats of a namespace, and calls it a keeper. No client can send
// commands in a keeper. A keeper never expires, and is closed when its last seat has run out or was released.

/**
 * Returns the keepers (internal sessions that hold users' timed licenses) that have the same namespace and installation
 * type, such as production or test, as the given session. The oldest comes first. There is normally at most one, but a
 * new license key can change the types of existing keepers, and so make two of them equal.
 */
export function keepersFor({ keepers }: Sessions, { namespace, installation }: Session): Session[] {
  return keepers.get(namespace)?.filter((keeper) => keeper.installation === installation) ?? []
}

export function openKeeper(sessions: Sessions, { namespace, installation }: Session): Session {
  const { core } = sessions
  core.session += 1
  const keeper = new Session({
    id: core.session,
    key: `${KEEPER_KEY_PREFIX}${core.session}`,
    namespace,
    client: 'seats',
    installation,
    ttlMs: TTL_MS_MAX,
    lockDelayMs: 0,
    codesMax: 0,
    openedMs: core.wallMs,
    detached: true,
  })
  sessions.add(keeper)
  core.rows.mark(keeper)
  core.emit('session.opened', namespace, keeper.client, keeper.id, '')
  return keeper
}

/**
 * Closes a keeper (an internal session that holds users' timed licenses) once all these licenses have run out or were
 * released. Does nothing for any other session.
 */
export function closeKeeperIfEmpty(sessions: Sessions, session: Session): void {
  if (!session.isKeeper || session.leases.size > 0) return
  session.alive = false
  sessions.remove(session)
  sessions.core.emit('session.closed', session.namespace, session.client, session.id, '')
}
