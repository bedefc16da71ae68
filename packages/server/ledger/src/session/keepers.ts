import { KEEPER_KEY_PREFIX, Session } from '../graph.ts'
import { TTL_MS_MAX } from '../limits.ts'
import type { Sessions } from './sessions.ts'

// A keeper is a session that the ledger opens itself, to hold the seats (timed license grants) of one namespace. No
// client can send commands in a keeper. A keeper never expires, and is closed when its last owner lease ends.

/**
 * Returns the keepers (the ledger's own sessions for seats) with the caller's namespace and installation type, oldest
 * first. There are several only if a new license key has given keepers of different types the same type.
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

/** Closes the session if it is a keeper (the ledger's own session for seats) that has no owner lease left. */
export function closeKeeperIfEmpty(sessions: Sessions, session: Session): void {
  if (!session.isKeeper || session.leases.size > 0) return
  session.alive = false
  sessions.remove(session)
  sessions.core.emit('session.closed', session.namespace, session.client, session.id, '')
}
