import { existsSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { type Log, loggerOf } from '@tranca/http/log'
import { CamelCasePlugin, Kysely, PostgresDialect, type Transaction } from 'kysely'
import { Migrator } from 'kysely/migration'
import { migrations } from './migrations.ts'
import { openPool } from './pool.ts'
import { type PrivateServer, renameFor, startPrivateServer } from './private-server.ts'
import type { Tables } from './tables.ts'

/** A handle for queries: the store itself, or one of its transactions. */
export type Db = Kysely<Tables>
export type Tx = Transaction<Tables>

export interface StoreOptions {
  /** A folder for a private PostgreSQL server, or the `postgres://...` address of an external one. */
  readonly place: string
  /** True to use the store beside a service that is running in the same folder. */
  readonly isGuest?: boolean
  /** The log, for events that an administrator should know of. */
  readonly log?: Log
}

/** Everything that the vendor's service remembers. */
export interface Store {
  readonly db: Db
  /** Runs `work` in one transaction. */
  change<T>(work: (tx: Tx) => Promise<T>): Promise<T>
  /** Writes the store into a backup file. Undefined for an external server, which has its own backups. */
  readonly dump: ((file: string) => Promise<void>) | undefined
  close(): Promise<void>
}

export const isServerAddress = (place: string): boolean => /^postgres(ql)?:\/\//.test(place)

/** Opens the store and brings its tables up to date. */
export async function openStore({ place, isGuest = false, log }: StoreOptions): Promise<Store> {
  if (isServerAddress(place)) return connectTo({ connectionString: place })
  return onPrivateServer(await startPrivateServer(place, { isGuest, logger: loggerOf(log) }))
}

/** Makes a store in a new folder from what `dump` wrote. */
export async function restoreStore(folder: string, backup: string): Promise<Store> {
  if (existsSync(folder)) throw new Error(`${folder} exists`)
  let server: PrivateServer | undefined
  try {
    const data = 'data.restored'
    server = await startPrivateServer(folder, { isGuest: false, logger: loggerOf(), data })
    await server.restore(backup)
    await server.close()
    server = undefined
    renameFor(join(folder, data), join(folder, 'data'))
    return await openStore({ place: folder })
  } catch (error) {
    await server?.close()
    rmSync(folder, { recursive: true, force: true })
    throw error
  }
}

async function onPrivateServer(server: PrivateServer): Promise<Store> {
  try {
    const store = await connectTo(server.address)
    const close = async () => {
      await store.close()
      await server.close()
    }
    return { ...store, dump: server.dump, close }
  } catch (error) {
    await server.close()
    throw error
  }
}

async function connectTo(server: Parameters<typeof openPool>[0]): Promise<Store> {
  const db: Db = new Kysely<Tables>({
    dialect: new PostgresDialect({ pool: openPool(server) }),
    plugins: [new CamelCasePlugin({ maintainNestedObjectKeys: true })],
  })
  const { error } = await new Migrator({ db, provider: migrations }).migrateToLatest()
  if (error !== undefined) {
    await db.destroy()
    throw error
  }
  return {
    db,
    change: (work) => db.transaction().execute(work),
    dump: undefined,
    close: () => db.destroy(),
  }
}

/** A value for a column of JSON. */
export const json = (value: unknown): string => JSON.stringify(value)
