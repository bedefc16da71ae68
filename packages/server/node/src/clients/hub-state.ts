import type { Logger } from 'pino'
import type { Clock } from '../environment/clock.ts'
import type { RateLimitedLog } from '../environment/rare-log.ts'
import type { Replica } from '../replica/replica.ts'
import type { Access } from '../security/access.ts'
import type { ClientServices } from './client-services.ts'
import type { Connection } from './connection.ts'
import type { Reception } from './reception.ts'

/** The state that `ClientHub`, which manages the client connections, shares with its helper classes. */
export interface HubState {
  /**
   * Returns this node's replica (its Raft state and ledger), or undefined while the starting node does not yet take
   * part in the cluster.
   */
  readonly replica: () => Replica | undefined
  readonly services: ClientServices
  readonly clock: Clock
  readonly access: Access
  readonly reception: Reception
  readonly logger: Logger
  readonly rarely: RateLimitedLog
  readonly connections: ReadonlySet<Connection>
  readonly bySession: Map<number, Connection>
  /** Returns the namespace of a session, or undefined if this node's ledger does not have the session. */
  namespaceOf(session: number): string | undefined
  defect(error: unknown, where: string): void
}
