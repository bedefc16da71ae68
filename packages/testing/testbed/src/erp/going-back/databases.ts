// The databases of one engine, and what their administrator does with the engine's own tools.
import type { PostgresAddress } from '../../postgres.ts'
import type { DrillContext } from '../../runner.ts'

export const serverEngines = ['postgresql', 'mariadb', 'mysql'] as const
export const engines = [...serverEngines, 'sqlite'] as const
export type Engine = (typeof engines)[number]

/** The programs' account. It has the administrator's password, but only rights on tables. */
export const PROGRAM_USER = 'app'

export type Context = Pick<DrillContext, 'directory' | 'signal' | 'defer'>

/** What every engine has. */
export interface Store {
  readonly engine: Engine
  /** Of the primary, for its administrator. */
  readonly address?: PostgresAddress
  fileOf?(database: string): string
  /** Makes an empty database, also in place of one that is in use. */
  create(database: string): Promise<void>
  query<Row extends object>(sql: string, database: string): Promise<Row[]>
  /** Runs several statements, and returns what the engine's query tool prints. */
  run(script: string, database: string): Promise<string>
}

/** A server beside the primary. */
export interface OtherServer {
  readonly address: PostgresAddress
  query<Row extends object>(sql: string, database?: string): Promise<Row[]>
  close(): Promise<void>
}

/** A read-only server that follows the primary asynchronously. */
export interface Standby {
  readonly server: OtherServer
  /** Resolves when it has all that the primary has now. @throws NotInTimeError */
  catchUp(): Promise<void>
  /** Whether a program has changed something there. */
  hasOwnWrites(): Promise<boolean>
  /** From now on it gets no change. */
  cutOff(): Promise<void>
  /** The primary ends, and this server takes its place. Unless it was cut off, it first gets all changes. */
  promote(): Promise<void>
}

/** An engine with servers. */
export interface Databases extends Store {
  readonly address: PostgresAddress
  openStandby(): Promise<Standby>
  /** Makes a dump of each database. The result restores them on the server that is the primary by then. */
  backUp(): Promise<() => Promise<void>>
  /** Makes another database on the primary from a dump. No backup and no replica has it. */
  copy(database: string, name: string): Promise<void>
  /** An empty server becomes the primary. Returns the old one, which goes on. */
  replaceServer(): Promise<OtherServer>
  setReadOnly(isReadOnly: boolean): Promise<void>
  /** Only PostgreSQL: `pg_upgrade`. */
  upgrade?(): Promise<void>
  /** Only PostgreSQL: a copy of the files. The result ends the primary, and starts the copy on another port. */
  backUpFiles?(): Promise<() => Promise<void>>
  /** Only PostgreSQL: from now on the programs may not read the position of the log, as on Aurora. */
  hideTimeline?(): Promise<void>
  /** Only PostgreSQL: a logical subscriber gets all rows and becomes the primary. Its subscriptions live until the result is called. */
  cutOver?(): Promise<() => Promise<void>>
  /** Only MySQL: a second primary joins by Group Replication. Its `close` ends the group. */
  openSecondPrimary?(): Promise<OtherServer>
}
