import type { Dialect } from './dialects.ts'
import { mistake } from './mistakes.ts'
import { type Connection, select, selectNumber } from './sql.ts'

// This file has the checks that a client makes on a database server before it writes there. A row that is written on a
// replica can stop that server's replication.

/** The address and the catalog of a database server. Each field is `-` if its value is not known. */
export interface Server {
  readonly address: string
  readonly catalog: string
}

/**
 * Checks that the database server is not read-only, and returns its address and catalog.
 *
 * @throws TrancaError `database` on a read-only server that would still let a privileged user write
 */
export async function mustBeWritable(connection: Connection, dialect: Dialect): Promise<Server> {
  const [isReadOnly, address = '-', catalog = '-'] = await readServer(connection, dialect)
  if (Number(isReadOnly) === 1) throw mistake('readOnly', address)
  return { address, catalog }
}

/**
 * Checks that the database server is neither a replica nor read-only. It is used for a server that the table
 * `tranca_numbers` has not recorded.
 *
 * @throws TrancaError `databaseCopied` if the check fails
 */
export async function mustBePrimary(connection: Connection, dialect: Dialect): Promise<void> {
  const [isReadOnly, address = '-'] = await readServer(connection, dialect)
  // Treat the server as no replica if the query fails, because not every database user may read the replication state.
  const isReplica =
    dialect.isReplica !== '' && (await selectNumber(connection, dialect.isReplica).catch(() => 0)) === 1
  if (Number(isReadOnly) === 1 || isReplica)
    throw mistake('replica', address, { detail: { part: 'server', found: address } })
}

async function readServer(connection: Connection, { server }: Dialect): Promise<string[]> {
  const rows = server === '' ? [] : await select(connection, server).catch(() => [])
  return rows[0] ?? []
}
