import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { cp } from 'node:fs/promises'
import { tmpdir, userInfo } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { choosePorts } from '@tranca/dev-cluster'
import mysql from 'mysql2/promise'
import { DrillError } from './errors.ts'
import type { PostgresAddress } from './postgres.ts'

const HOST = '127.0.0.1'
const USER = 'erp'
const LOG_SIZE_MAX = 4_000
const MARIADB = '/usr/sbin/mariadbd'
/** Only processes fail here, never the machine. So MariaDB need not wait for the disk. */
const NO_SYNC = ['--debug-no-sync', '--innodb-flush-method=nosync']
const MYSQL_NO_SYNC = ['--innodb-flush-method=nosync', '--innodb-doublewrite=off', '--sync-binlog=0']
/** The server ends when the standard input of this shell does. */
const ATTACHED = 'exec 3<&0; "$@" & server=$!; (read -r _ <&3; kill -9 $server) 2>/dev/null & wait $server'

/**
 * A MariaDB server of the system's package, for one drill or test. It listens on loopback, asks for a password, and ends with
 * this process. If `program` or `TRANCA_MYSQLD` names the program of MySQL 8, that runs in its place.
 */
export class MariaDb {
  readonly address: PostgresAddress
  readonly #folder: string
  #running: { readonly child: ChildProcess; readonly ended: Promise<unknown> } | undefined

  private constructor(address: PostgresAddress, folder: string) {
    this.address = address
    this.#folder = folder
  }

  /** Makes a server with the empty database `erp`. @throws DrillError `CANNOT` if it is not installed */
  static async open(
    settings: Readonly<Record<string, string | number>> = {},
    password = randomBytes(16).toString('hex'),
    program = process.env.TRANCA_MYSQLD ?? MARIADB,
  ): Promise<MariaDb> {
    if (!existsSync(program)) {
      throw new DrillError(
        'CANNOT',
        `${program} is not installed (Debian, Ubuntu: apt install mariadb-server)`,
      )
    }
    const [ports] = await choosePorts('free', 1)
    const address = { host: HOST, port: ports!.client, user: USER, password, database: 'erp' }
    const server = new MariaDb(address, mkdtempSync(join(tmpdir(), 'tranca-mariadb-')))
    try {
      await server.#start(program, settings)
      return server
    } catch (error) {
      await server.close()
      throw error
    }
  }

  /** The address as variables, for programs in other languages. */
  get env(): Record<string, string> {
    const { host, port, user, password, database } = this.address
    const access = { MYSQL_USER: user, MYSQL_PWD: password, MYSQL_DATABASE: database }
    return { MYSQL_HOST: host, MYSQL_TCP_PORT: String(port), ...access }
  }

  /** Runs one statement on a new connection. */
  async query<Row extends object>(sql: string, database = this.address.database): Promise<Row[]> {
    const connection = await mysql.createConnection({ ...this.address, database })
    try {
      return (await connection.query(sql))[0] as Row[]
    } finally {
      await connection.end()
    }
  }

  /** A pool of connections to this server. Its user ends it. */
  pool(options: mysql.PoolOptions): mysql.Pool {
    return mysql.createPool({ ...this.address, ...options })
  }

  /** Stops the server and removes its data. */
  async close(): Promise<void> {
    this.#running?.child.stdin?.end()
    await this.#running?.ended
    rmSync(this.#folder, { recursive: true, force: true })
  }

  async #start(program: string, settings: Readonly<Record<string, string | number>>): Promise<void> {
    const data = join(this.#folder, 'data')
    // A server that starts deletes the temporary tables that it finds, also those of another one.
    const folders = [`--datadir=${data}`, `--tmpdir=${this.#folder}`]
    const common = ['--no-defaults', `--user=${userInfo().username}`, ...folders]
    mkdirSync(data)
    if (program === MARIADB) {
      common.push(...NO_SYNC)
      await promisify(execFile)('mariadb-install-db', [
        ...common,
        '--skip-test-db',
        '--innodb-log-file-size=16M',
      ])
    } else {
      common.push(...MYSQL_NO_SYNC)
      await cp(await emptyDataOf(program), data, { recursive: true })
    }
    const { port, password, database } = this.address
    const setup = join(this.#folder, 'setup.sql')
    const user = `'${USER}'@'${HOST}'`
    // MySQL's own method needs TLS.
    const method = program === MARIADB ? '' : 'WITH mysql_native_password '
    const statements = [
      // A server with transactions of its own cannot join a group.
      'SET sql_log_bin = 0',
      `CREATE USER ${user} IDENTIFIED ${method}BY '${password}'`,
      `GRANT ALL ON *.* TO ${user} WITH GRANT OPTION`,
    ]
    writeFileSync(setup, [...statements, `CREATE DATABASE ${database}`, ''].join(';\n'), { mode: 0o600 })
    const options = {
      'bind-address': HOST,
      port,
      socket: join(this.#folder, 'socket'),
      'init-file': setup,
      'skip-name-resolve': 'on',
      'loose-mysqlx': 'off',
      'loose-mysql-native-password': 'on',
      'max-connections': 300,
      'innodb-log-file-size': '16M',
      // Only processes fail here, never the machine.
      'innodb-flush-log-at-trx-commit': 2,
      ...settings,
    }
    const args = Object.entries(options).map(([name, value]) => `--${name}=${value}`)
    const child = spawn('/bin/sh', ['-c', ATTACHED, 'sh', program, ...common, ...args], {
      detached: true,
      stdio: ['pipe', 'ignore', 'pipe'],
    })
    child.stdin.on('error', () => undefined)
    const ended = once(child, 'exit')
    this.#running = { child, ended }
    let log = ''
    const isReady = await new Promise<boolean>((resolve, reject) => {
      ended.then(() => resolve(false), reject)
      child.stderr.on('data', (text: Buffer) => {
        log = (log + text).slice(-LOG_SIZE_MAX)
        if (/d: ready for connections/.test(log)) resolve(true)
      })
    })
    if (!isReady) throw new DrillError('COMMAND_FAILED', `${program} does not start: ${log.trim()}`)
  }
}

const emptyData = new Map<string, Promise<string>>()

/** MySQL needs many seconds to make its folder of data. So all servers of this process begin with a copy of one. */
function emptyDataOf(program: string): Promise<string> {
  const initialize = async (): Promise<string> => {
    const folder = mkdtempSync(join(tmpdir(), 'tranca-mysql-'))
    process.once('exit', () => rmSync(folder, { recursive: true, force: true }))
    const data = join(folder, 'data')
    const place = [`--user=${userInfo().username}`, `--datadir=${data}`, `--tmpdir=${folder}`]
    await promisify(execFile)(program, [
      '--no-defaults',
      ...place,
      ...MYSQL_NO_SYNC,
      '--initialize-insecure',
      '--innodb-redo-log-capacity=32M',
    ])
    // Without this file, each copy makes its own server_uuid.
    rmSync(join(data, 'auto.cnf'))
    return data
  }
  if (!emptyData.has(program)) emptyData.set(program, initialize())
  return emptyData.get(program)!
}
