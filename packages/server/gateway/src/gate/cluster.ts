import { Connector, type ConnectorOptions } from '@tranca/client'
import type { Logger } from 'pino'

/**
 * Creates a `Connector` to the cluster, and logs its lost sessions, background errors and changes of emergency mode.
 */
export function openConnector(options: ConnectorOptions, logger: Logger): Connector {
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
