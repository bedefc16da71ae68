// The database servers of one engine, and what their administrator does with the engine's own tools.
import { join } from 'node:path'
import { until } from '@tranca/tool/until'
import { limits } from '../../limits.ts'
import type { MariaDb } from '../../mariadb.ts'
import { runCommand } from '../../peers/command.ts'
import type { Postgres } from '../../postgres.ts'
import type { Rig } from '../../rig.ts'
import type { DrillContext } from '../../runner.ts'
import type { Engine } from '../careless/cases.ts'

type Context = Pick<DrillContext, 'directory' | 'signal' | 'defer'>

/** A second server that follows the primary asynchronously. */
export interface Standby {
  /** From now on it gets no change. */
  cutOff(): Promise<void>
  /** The primary ends, and this server takes its place. Unless it was cut off, it first gets all changes. */
  promote(): Promise<void>
}

export interface Databases {
  readonly primary: Postgres | MariaDb
  openStandby(): Promise<Standby>
  /** Makes a dump of each database. The result restores them on the same server. */
  backUp(): Promise<() => Promise<void>>
  /** What the engine's query tool prints. */
  print(database: string, sql: string): Promise<string>
}

/** Starts a server with these empty databases. */
export async function openDatabases(
  engine: Engine,
  names: readonly string[],
  rig: Rig,
  context: Context,
): Promise<Databases> {
  const databases = await (engine === 'postgresql' ? onPostgres : onMariaDb)(names, rig, context)
  for (const name of names) await databases.primary.query(`CREATE DATABASE ${name}`)
  return databases
}

async function onPostgres(names: readonly string[], rig: Rig, context: Context): Promise<Databases> {
  const { directory, signal, defer } = context
  let primary = await rig.openPostgres()
  const run = (...command: string[]) =>
    runCommand(command, { timeoutMs: limits.patienceMs, signal, env: primary.env })
  const dumpOf = (name: string) => join(directory, `${name}.sql`)
  return {
    get primary() {
      return primary
    },
    async openStandby() {
      const standby = await primary.openStandby()
      defer(() => standby.close())
      const receivers = () => standby.query<{ status: string }>('SELECT status FROM pg_stat_wal_receiver')
      await until('the standby follows', async () => (await receivers())[0]?.status === 'streaming', {
        signal,
      })
      let isCutOff = false
      return {
        async cutOff() {
          await standby.query("ALTER SYSTEM SET primary_conninfo = ''")
          await standby.query('SELECT pg_reload_conf()')
          await until('the standby is cut off', async () => (await receivers()).length === 0, { signal })
          isCutOff = true
        },
        async promote() {
          // A clean shutdown ends only when the standby has the whole log.
          if (isCutOff) await primary.crash()
          await primary.close()
          await standby.query('SELECT pg_promote()')
          primary = standby
        },
      }
    },
    async backUp() {
      for (const name of names) await run('pg_dump', '--clean', `--file=${dumpOf(name)}`, name)
      return async () => {
        for (const name of names) await run('psql', '-X', '-v', 'ON_ERROR_STOP=1', '-f', dumpOf(name), name)
      }
    },
    print: (database, sql) => run('psql', '-X', '-c', sql, database),
  }
}

async function onMariaDb(names: readonly string[], rig: Rig, context: Context): Promise<Databases> {
  const { directory, signal } = context
  let servers = 0
  const open = (password?: string) =>
    rig.openMariaDb({ 'log-bin': 'binlog', 'server-id': ++servers }, password)
  let primary = await open()
  const run = ({ address: { host, port, user }, env }: MariaDb, program: string, ...args: string[]) => {
    const access = ['--no-defaults', `--host=${host}`, `--port=${port}`, `--user=${user}`]
    return runCommand([program, ...access, ...args], { timeoutMs: limits.patienceMs, signal, env })
  }
  const file = join(directory, 'mariadb.sql')
  const dump = (...more: string[]) =>
    run(primary, 'mariadb-dump', '--single-transaction', ...more, `--result-file=${file}`, '-B', ...names)
  const load = (server: MariaDb) => run(server, 'mariadb', '-e', `source ${file}`)
  return {
    get primary() {
      return primary
    },
    async openStandby() {
      const { host, port, user, password } = primary.address
      const replica = await open(password)
      const source = `MASTER_HOST='${host}', MASTER_PORT=${port}, MASTER_USER='${user}', MASTER_PASSWORD='${password}'`
      await replica.query(`CHANGE MASTER TO ${source}, MASTER_SSL=0`)
      await dump('--master-data')
      await load(replica)
      await replica.query('START SLAVE')
      const catchUp = async () => {
        const [end] = await primary.query<{ File: string; Position: number }>('SHOW MASTER STATUS')
        const wait = `SELECT MASTER_POS_WAIT('${end!.File}', ${end!.Position}, 1) >= 0 AS isThere`
        const isThere = async () => (await replica.query<{ isThere: number }>(wait))[0]!.isThere === 1
        await until('the replica has all changes', isThere, { signal })
      }
      await catchUp()
      let isCutOff = false
      return {
        async cutOff() {
          await replica.query('STOP SLAVE')
          isCutOff = true
        },
        async promote() {
          if (!isCutOff) await catchUp()
          await replica.query('STOP SLAVE')
          await primary.close()
          primary = replica
        },
      }
    },
    async backUp() {
      await dump()
      return async () => void (await load(primary))
    },
    print: (database, sql) => run(primary, 'mariadb', '-e', sql, database),
  }
}
