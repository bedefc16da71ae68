import { join } from 'node:path'
import { until } from '@tranca/tool/until'
import { limits } from '../../limits.ts'
import { runCommand } from '../../peers/command.ts'
import type { PostgresOptions } from '../../postgres.ts'
import type { Rig } from '../../rig.ts'
import { type Context, type Databases, PROGRAM_USER } from './databases.ts'

export async function onPostgres(rig: Rig, { directory, signal, defer }: Context): Promise<Databases> {
  const names = new Set<string>()
  const open = async (options?: PostgresOptions) => {
    const server = await rig.openPostgres(options)
    const rights = 'IN ROLE pg_read_all_data, pg_write_all_data'
    await server.query(`CREATE USER ${PROGRAM_USER} PASSWORD '${server.address.password}' ${rights}`)
    return server
  }
  let primary = await open()
  const run = (...command: string[]) =>
    runCommand(command, { timeoutMs: limits.patienceMs, signal, env: primary.env })
  const create = async (name: string): Promise<void> => {
    await primary.query(`DROP DATABASE IF EXISTS ${name} WITH (FORCE)`)
    await primary.query(`CREATE DATABASE ${name} OWNER ${PROGRAM_USER}`)
  }
  const fileOf = (name: string) => join(directory, `${name}.sql`)
  const dump = (name: string, ...options: string[]) =>
    run('pg_dump', '--clean', '--if-exists', '--no-sync', ...options, `--file=${fileOf(name)}`, name)
  const load = (name: string, into = name) =>
    run('psql', '-X', '-v', 'ON_ERROR_STOP=1', '-f', fileOf(name), into)
  return {
    engine: 'postgresql',
    get address() {
      return primary.address
    },
    create(name) {
      names.add(name)
      return create(name)
    },
    query: (sql, database) => primary.query(sql, database),
    run: (script, database) => run('psql', '-X', '-c', script, database),
    async openStandby() {
      const standby = await primary.openStandby()
      defer(() => standby.close())
      const receivers = () => standby.query<{ status: string }>('SELECT status FROM pg_stat_wal_receiver')
      await until('the standby follows', async () => (await receivers())[0]?.status === 'streaming', {
        signal,
      })
      let isCutOff = false
      return {
        server: standby,
        async catchUp() {
          const [end] = await primary.query<{ lsn: string }>('SELECT pg_current_wal_flush_lsn() AS lsn')
          const sql = `SELECT 1 WHERE pg_last_wal_replay_lsn() >= '${end!.lsn}'`
          await until('the standby has all changes', async () => (await standby.query(sql)).length > 0, {
            signal,
          })
        },
        // A standby refuses each write, also that of a superuser.
        hasOwnWrites: async () => false,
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
      for (const name of names) await dump(name)
      return async () => {
        for (const name of names) await load(name)
      }
    },
    async copy(database, name) {
      await Promise.all([dump(database), create(name)])
      await load(database, name)
    },
    async replaceServer() {
      const old = primary
      primary = await open({ password: old.address.password })
      for (const name of names) await create(name)
      return old
    },
    async setReadOnly(isReadOnly) {
      await primary.query(`ALTER SYSTEM SET default_transaction_read_only = ${isReadOnly}`)
      await primary.query('SELECT pg_reload_conf()')
    },
    upgrade: () => primary.upgrade(),
    async backUpFiles() {
      const copy = await primary.openStandby()
      defer(() => copy.close())
      await copy.stop()
      return async () => {
        await primary.close()
        await copy.leaveRecovery()
        primary = copy
      }
    },
    async hideTimeline() {
      for (const name of names)
        await primary.query('REVOKE EXECUTE ON FUNCTION pg_current_wal_lsn FROM PUBLIC', name)
    },
    async cutOver() {
      const old = primary
      const { host, port, user, password } = old.address
      await old.query("ALTER SYSTEM SET wal_level = 'logical'")
      await old.restart()
      for (const name of names) await dump(name, '--schema-only')
      // Each database needs a worker, and more of them while its tables are copied.
      const settings = {
        max_logical_replication_workers: 12,
        max_worker_processes: 16,
        wal_retrieve_retry_interval: 100,
      }
      primary = await open({ password, settings })
      for (const name of names) {
        await create(name)
        await load(name)
        await old.query('CREATE PUBLICATION erp FOR ALL TABLES', name)
        const source = `host=${host} port=${port} user=${user} password=${password} dbname=${name}`
        await primary.query(`CREATE SUBSCRIPTION ${name} CONNECTION '${source}' PUBLICATION erp`, name)
        const copying = () => primary.query("SELECT 1 FROM pg_subscription_rel WHERE srsubstate <> 'r'", name)
        await until('the subscriber has all rows', async () => (await copying()).length === 0, { signal })
      }
      return async () => {
        for (const name of names) await primary.query(`DROP SUBSCRIPTION ${name}`, name)
        await old.close()
      }
    },
  }
}
