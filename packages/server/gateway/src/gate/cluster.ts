import { Connector, type ConnectorOptions, type Session } from '@tranca/client'
import type { Logger } from 'pino'

/** The part of the client library's `Connector` that the gate (the licensing reverse proxy) uses. */
export interface Cluster extends Pick<Connector, 'isEmergency' | 'session' | 'close'> {
  owner(name: string): Pick<ReturnType<Connector['owner']>, 'license'>
}

/**
 * Creates a `Connector` to the cluster, and logs its lost sessions, background errors and changes of emergency mode.
 */
export function openConnector(options: ConnectorOptions, logger: Logger): Cluster {
  let said = ''
  const complain = (problem: string) => {
    if (problem !== said) logger.error(problem)
    said = problem
  }
  return new Connector(options)
    .on('lost', ({ message }) => logger.warn(`the session is lost: ${message}`))
    .on('noEmergency', (problem) => complain(`no leader answers, and there is no emergency key: ${problem}`))
    .on('backgroundError', (error) =>
      complain(`the emergency is not settled yet: ${(error as Error).message}`),
    )
    .on('emergencyBegan', (until) => {
      said = ''
      logger.warn(`no leader answers: requests pass without the cluster until ${until.toISOString()}`)
    })
    .on('emergencyEnded', (reason) =>
      logger.warn(
        reason === 'cluster' ? 'the cluster answers again' : 'the day of the emergency key is over',
      ),
    )
}

/**
 * Adapts the deprecated option `connect` to the `Cluster` interface. The function `connect` is called for the first
 * session, and again after a session is lost.
 */
export function sessionsOf(connect: () => Promise<Session>): Cluster {
  let latest: Promise<Session> | undefined
  const open = async (): Promise<Session> => {
    const opened = await connect().catch((error: unknown) => {
      latest = undefined
      throw error
    })
    if (opened.signal.aborted) latest = undefined
    opened.signal.addEventListener('abort', () => (latest = undefined))
    return opened
  }
  const session = () => (latest ??= open())
  return {
    isEmergency: false,
    session,
    owner: (name) => ({ license: async (...asked) => (await session()).owner(name).license(...asked) }),
    close: async (options) => (await latest?.catch(() => undefined))?.close(options),
  }
}
