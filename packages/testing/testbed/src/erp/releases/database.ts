import type { MariaDb } from '../../mariadb.ts'
import { Postgres } from '../../postgres.ts'
import type { Move, Tables } from './program.ts'
import { schemaOf } from './statements.ts'

export type Server = Postgres | MariaDb

/** The statement `moved` of docs/numbers-table.md. */
const MOVED = "DELETE FROM tranca_numbers WHERE counter IN ('#server', '#catalog', '#schema')"

export async function createDatabase(server: Server, name: string, tables: Tables): Promise<void> {
  await server.query(`CREATE DATABASE ${name}`)
  for (const sql of schemaOf(tables, `${name}_archive`)) await server.query(sql, name)
}

/** Copies or renames a database on its server, as an administrator does by the manual. */
export async function moveDatabase(server: Server, from: string, to: string, how: Move): Promise<void> {
  await (server instanceof Postgres ? onPostgres : onMariaDb)(server, from, to, how === 'renamed')
  if (how !== 'copied') await server.query(MOVED, to)
}

async function onPostgres(server: Server, from: string, to: string, isRenamed: boolean): Promise<void> {
  await server.query(`ALTER DATABASE ${from} ALLOW_CONNECTIONS false`)
  await server.query(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '${from}'`)
  await server.query(
    isRenamed ? `ALTER DATABASE ${from} RENAME TO ${to}` : `CREATE DATABASE ${to} TEMPLATE ${from}`,
  )
  await server.query(`ALTER DATABASE ${isRenamed ? to : from} ALLOW_CONNECTIONS true`)
}

async function onMariaDb(server: Server, from: string, to: string, isRenamed: boolean): Promise<void> {
  await server.query(`CREATE DATABASE ${to}`)
  for (const table of (await server.query('SHOW TABLES', from)).flatMap(Object.values)) {
    const [source, target] = [`${from}.${table}`, `${to}.${table}`]
    const copy = [`CREATE TABLE ${target} LIKE ${source}`, `INSERT INTO ${target} SELECT * FROM ${source}`]
    for (const sql of isRenamed ? [`RENAME TABLE ${source} TO ${target}`] : copy) await server.query(sql)
  }
}
