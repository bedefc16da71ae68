import type { Logger } from 'pino'
import type { Clock } from '../environment/clock.ts'
import type { RareLog } from '../environment/rare-log.ts'
import type { Replica } from '../replica/replica.ts'
import type { Access } from '../security/access.ts'
import type { ClientServices } from './client-services.ts'
import type { Connection } from './connection.ts'
import type { Reception } from './reception.ts'

/** What `ClientHub` shares with the classes that do its jobs. */
export interface HubState {
  /** Undefined as long as the node takes no part. */
  readonly replica: () => Replica | undefined
  readonly services: ClientServices
  readonly clock: Clock
  readonly access: Access
  readonly reception: Reception
  readonly logger: Logger
  readonly rarely: RareLog
  readonly connections: ReadonlySet<Connection>
  readonly bySession: Map<number, Connection>
  /** Undefined for a session that is not known here. */
  namespaceOf(session: number): string | undefined
  defect(error: unknown, where: string): void
}
