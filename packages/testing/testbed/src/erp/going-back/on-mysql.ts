import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { until } from '@tranca/tool/until'
import { condaFolder } from '../../conda.ts'
import { limits } from '../../limits.ts'
import type { MariaDb } from '../../mariadb.ts'
import { runCommand } from '../../peers/command.ts'
import type { Rig } from '../../rig.ts'
import { type Context, type Databases, PROGRAM_USER } from './databases.ts'

/** Where MariaDB and MySQL 8.4 differ. */
const flavors = {
  mariadb: {
    tools: { query: 'mariadb', dump: 'mariadb-dump' },
    settings: {},
    dumpOptions: { alone: [], forReplica: ['--master-data'] },
    follow: ({ host, port, user, password }: MariaDb['address']) =>
      `CHANGE MASTER TO MASTER_HOST='${host}', MASTER_PORT=${port}, MASTER_USER='${user}', MASTER_PASSWORD='${password}', MASTER_SSL=0`,
    logStatus: 'SHOW MASTER STATUS',
    wait: 'MASTER_POS_WAIT',
    // Its log has no change that came by replication.
    ownWrites: 'SELECT @@gtid_binlog_pos AS writes',
  },
  mysql: {
    tools: { query: 'mysql', dump: 'mysqldump' },
    settings: {
      'gtid-mode': 'on',
      'enforce-gtid-consistency': 'on',
      'report-host': '127.0.0.1',
      // Group Replication needs a primary key in each table.
      'sql-generate-invisible-primary-key': 'on',
    },
    dumpOptions: { alone: ['--set-gtid-purged=off'], forReplica: ['--set-gtid-purged=on'] },
    follow: ({ host, port, user, password }: MariaDb['address']) =>
      `CHANGE REPLICATION SOURCE TO SOURCE_HOST='${host}', SOURCE_PORT=${port}, SOURCE_USER='${user}', SOURCE_PASSWORD='${password}', SOURCE_AUTO_POSITION=1`,
    logStatus: 'SHOW BINARY LOG STATUS',
    wait: 'SOURCE_POS_WAIT',
    ownWrites: "SELECT REGEXP_SUBSTR(@@gtid_executed, CONCAT(@@server_uuid, '[^,]*')) AS writes",
  },
} as const

/** MariaDB of the system, or MySQL from conda-forge. */
export async function onMySql(
  engine: keyof typeof flavors,
  rig: Rig,
  { directory, signal }: Context,
): Promise<Databases> {
  const flavor = flavors[engine]
  const folder = engine === 'mysql' ? await condaFolder('mysql8', signal) : undefined
  const names = new Set<string>()
  const run = (
    { address: { host, port, user }, env }: MariaDb,
    tool: 'query' | 'dump',
    ...args: string[]
  ) => {
    const access = ['--no-defaults', `--host=${host}`, `--port=${port}`, `--user=${user}`]
    return runCommand([join(folder ?? '', flavor.tools[tool]), ...access, ...args], {
      timeoutMs: limits.patienceMs,
      signal,
      env,
    })
  }
  const runUnlogged = (server: MariaDb, ...statements: string[]) =>
    run(server, 'query', '-e', ['SET sql_log_bin = 0', ...statements].join(';\n'))
  let servers = 0
  const open = async (password?: string) => {
    const settings = {
      'log-bin': 'binlog',
      'binlog-format': 'row',
      'server-id': ++servers,
      ...flavor.settings,
    }
    const server = await rig.openMariaDb(settings, password, folder && join(folder, 'mysqld'))
    const user = `${PROGRAM_USER}@'${server.address.host}'`
    const method = engine === 'mysql' ? 'WITH mysql_native_password' : ''
    await runUnlogged(
      server,
      `CREATE USER ${user} IDENTIFIED ${method} BY '${server.address.password}'`,
      `GRANT CREATE, SELECT, INSERT, DELETE ON *.* TO ${user}`,
    )
    return server
  }
  let primary = await open()
  let dumps = 0
  /** Returns the statement that loads it. */
  const dump = async (...args: string[]): Promise<string> => {
    const file = join(directory, `${engine}-${++dumps}.sql`)
    await run(primary, 'dump', '--single-transaction', `--result-file=${file}`, ...args)
    return `source ${file}`
  }
  const fill = async (replica: MariaDb) =>
    runUnlogged(replica, await dump(...flavor.dumpOptions.forReplica, '-B', ...names))
  const creation = (name: string) => `DROP DATABASE IF EXISTS ${name}; CREATE DATABASE ${name}`
  return {
    engine,
    get address() {
      return primary.address
    },
    async create(name) {
      names.add(name)
      await run(primary, 'query', '-e', creation(name))
    },
    query: (sql, database) => primary.query(sql, database),
    run: (script, database) => run(primary, 'query', '-e', script, database),
    async openStandby() {
      const replica = await open(primary.address.password)
      await replica.query(flavor.follow(primary.address))
      await fill(replica)
      await replica.query('SET GLOBAL read_only = 1')
      await replica.query('START REPLICA')
      const catchUp = async () => {
        const [end] = await primary.query<{ File: string; Position: number }>(flavor.logStatus)
        const wait = `SELECT ${flavor.wait}('${end!.File}', ${end!.Position}, 1) >= 0 AS isThere`
        const isThere = async () => (await replica.query<{ isThere: number }>(wait))[0]!.isThere === 1
        await until('the replica has all changes', isThere, { signal })
      }
      await catchUp()
      let isCutOff = false
      return {
        server: replica,
        catchUp,
        hasOwnWrites: async () =>
          Boolean((await replica.query<{ writes: string | null }>(flavor.ownWrites))[0]!.writes),
        async cutOff() {
          await replica.query('STOP REPLICA')
          isCutOff = true
        },
        async promote() {
          if (!isCutOff) await catchUp()
          await runUnlogged(replica, 'STOP REPLICA', 'RESET REPLICA ALL', 'SET GLOBAL read_only = 0')
          await primary.close()
          primary = replica
        },
      }
    },
    async backUp() {
      const load = await dump(...flavor.dumpOptions.alone, '-B', ...names)
      return async () => void (await run(primary, 'query', '-e', load))
    },
    async copy(database, name) {
      await runUnlogged(
        primary,
        creation(name),
        `USE ${name}`,
        await dump(...flavor.dumpOptions.alone, database),
      )
    },
    async replaceServer() {
      const old = primary
      primary = await open(old.address.password)
      return old
    },
    setReadOnly: async (isReadOnly) => void (await primary.query(`SET GLOBAL read_only = ${isReadOnly}`)),
    ...(engine === 'mysql' && {
      async openSecondPrimary() {
        const second = await open(primary.address.password)
        await fill(second)
        const group = randomUUID()
        for (const server of [primary, second]) await runUnlogged(server, ...joining(server, primary, group))
        const online =
          "SELECT 1 FROM performance_schema.replication_group_members WHERE member_state = 'ONLINE' AND NOT @@read_only"
        await until('the group has two members', async () => (await second.query(online)).length === 2, {
          signal,
          pollMs: 200,
        })
        return {
          address: second.address,
          query: (sql, database) => second.query(sql, database),
          async close() {
            await second.query('STOP GROUP_REPLICATION')
            await second.close()
            await runUnlogged(
              primary,
              'STOP GROUP_REPLICATION',
              'SET GLOBAL read_only = 0',
              'UNINSTALL PLUGIN group_replication',
              'RESET REPLICA ALL',
            )
          },
        }
      },
    }),
  }
}

/** The statements with which a server joins a group of several primaries. */
function joining(server: MariaDb, founder: MariaDb, group: string): string[] {
  const endpointOf = ({ address }: MariaDb) => `${address.host}:${address.port}`
  const settings = {
    group_name: group,
    // The default stack listens on all interfaces. This one uses the server's own port, on loopback.
    communication_stack: 'MYSQL',
    local_address: endpointOf(server),
    group_seeds: endpointOf(founder),
    single_primary_mode: 'OFF',
    bootstrap_group: server === founder ? 'ON' : 'OFF',
  }
  return [
    "INSTALL PLUGIN group_replication SONAME 'group_replication.so'",
    ...Object.entries(settings).map(([name, value]) => `SET GLOBAL group_replication_${name} = '${value}'`),
    `START GROUP_REPLICATION USER = '${server.address.user}', PASSWORD = '${server.address.password}'`,
  ]
}
