import type { Ledger } from '@tranca/ledger'
import type { NodeStorage } from '@tranca/storage'
import type { Sentence } from '@tranca/tool/sentences'
import type { Logger } from 'pino'
import type { Config } from '../config/schema.ts'
import type { Environment } from '../environment/environment.ts'
import type { Replica } from '../replica/replica.ts'
import type { AddressBook } from './address-book.ts'
import type { Metrics } from './metrics.ts'
import type { Probe } from './probe.ts'

/** The state and services that a member shares with all of its parts (components). */
export interface NodeContext {
  readonly config: Config
  /** This member's name, which also appears in each line of its log. */
  readonly name: string
  readonly environment: Environment
  /** A simulator's observer of the member's internal events. Undefined in production. */
  readonly probe: Probe | undefined
  readonly logger: Logger
  readonly storage: NodeStorage
  /** The folder of the scheduled backups. Undefined in a simulator. */
  readonly backupFolder: string | undefined
  /** Why this member, which has started with an empty directory, must not found a cluster. Undefined if it may. */
  readonly foundingBan: Sentence | undefined
  readonly metrics: Metrics
  readonly members: AddressBook
  /**
   * Returns the ledger with the entries that this member has applied. Do not cache the result, because a snapshot
   * replaces the ledger object.
   */
  readonly ledger: () => Ledger
  /**
   * Returns the member's Raft replica. Returns undefined during the start, until it is decided how the member takes
   * part in the cluster.
   */
  readonly replica: () => Replica | undefined
  /** Stops the member because of an error from which it cannot recover while running. */
  readonly fail: (error: Error) => void
}
