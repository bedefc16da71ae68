import { type ChildProcess, spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { chownSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { choosePorts } from '@tranca/dev-cluster'
import { attachedArguments, findPrograms, runProgram, type SystemUser, userFor } from '@tranca/portal'
import pg from 'pg'
import { DrillError } from './errors.ts'
import { readTls, type TlsFiles } from './tls.ts'

export interface PostgresAddress {
  readonly host: string
  readonly port: number
  /** A superuser. */
  readonly user: string
  readonly password: string
  readonly database: string
}

export interface PostgresOptions {
  /** In place of those for drills. */
  readonly settings?: Readonly<Record<string, string | number>>
  /** The server's certificate. Clients still show a password. */
  readonly tls?: TlsFiles | undefined
  /** Default: a random one. */
  readonly password?: string
  /** The folder that has `initdb` and `postgres`. Default: that of the system's package. */
  readonly programs?: string | undefined
  /** Gets the server's log, in pieces. */
  readonly onLog?: (text: string) => void
}

const HOST = '127.0.0.1'
const USER = 'erp'
const CONNECTIONS_MAX = 200
const LOG_SIZE_MAX = 4_000

/**
 * A PostgreSQL server of the system's package, for one drill or test. It listens on loopback and asks for a password.
 * Its data is in the folder for temporary files: root runs it as `postgres`, who may not be able to reach the clone.
 * It ends with this process, also if that is killed.
 */
export class Postgres {
  readonly address: PostgresAddress
  readonly #folder: string
  readonly #programs: string
  readonly #user: SystemUser
  readonly #options: PostgresOptions
  #running: { readonly child: ChildProcess; readonly ended: Promise<unknown> } | undefined

  private constructor(address: PostgresAddress, folder: string, programs: string, options: PostgresOptions) {
    this.address = address
    this.#folder = folder
    this.#programs = programs
    this.#user = userFor(folder)
    this.#options = options
  }

  /** Makes an empty server and starts it. @throws DrillError `CANNOT` if PostgreSQL is not installed */
  static open(options: PostgresOptions = {}): Promise<Postgres> {
    return Postgres.#open(options, undefined)
  }

  /** Starts a copy of this server, which follows it by streaming replication. */
  openStandby(): Promise<Postgres> {
    return Postgres.#open(this.#options, this.address)
  }

  /** Ends the recovery of a standby without a promotion, so it keeps its timeline, as a restored copy of the files does. */
  async leaveRecovery(): Promise<void> {
    await this.stop()
    rmSync(join(this.#data, 'standby.signal'))
    await this.start()
  }

  static async #open(options: PostgresOptions, primary: PostgresAddress | undefined): Promise<Postgres> {
    const programs = options.programs ?? findPrograms()
    if (programs === undefined) {
      throw new DrillError('CANNOT', 'PostgreSQL is not installed (Debian, Ubuntu: apt install postgresql)')
    }
    const [ports] = await choosePorts('free', 1)
    const password = primary?.password ?? options.password ?? randomBytes(16).toString('hex')
    const address = { host: HOST, port: ports!.client, user: USER, password, database: 'postgres' }
    const folder = mkdtempSync(join(tmpdir(), 'tranca-postgres-'))
    try {
      const server = new Postgres(address, folder, programs, options)
      await (primary === undefined ? server.#makeData() : server.#copyData(primary))
      await server.start()
      return server
    } catch (error) {
      rmSync(folder, { recursive: true, force: true })
      throw error
    }
  }

  /** The address as the variables that libpq and `pg` read. */
  get env(): Record<string, string> {
    const { host, port, user, password, database } = this.address
    return { PGHOST: host, PGPORT: String(port), PGUSER: user, PGPASSWORD: password, PGDATABASE: database }
  }

  /** Runs SQL on a new connection, so it also works after a restart. Returns the rows of the last statement. */
  async query<Row extends object>(sql: string, database = this.address.database): Promise<Row[]> {
    const client = new pg.Client({ ...this.address, database })
    // The query fails with the same error.
    client.on('error', () => undefined)
    await client.connect()
    try {
      return [await client.query<Row>(sql)].flat().at(-1)!.rows
    } finally {
      await client.end()
    }
  }

  /** A pool of connections to this server. Its user ends it. */
  pool(options: pg.PoolConfig): pg.Pool {
    const pool = new pg.Pool({ ...this.address, ...options })
    // `pool.end()` resolves before its connections are closed. If the server stops then, each of them reports that.
    return pool.on('error', (error) => {
      if (!pool.ending) throw error
    })
  }

  /** Starts the server again after `stop` or `crash`. Resolves when it accepts connections. */
  async start(): Promise<void> {
    const settings = {
      listen_addresses: HOST,
      port: this.address.port,
      unix_socket_directories: '',
      max_connections: CONNECTIONS_MAX,
      // Only processes fail here, never the machine: a COMMIT is safe once it is written.
      fsync: 'off',
      log_min_messages: 'log',
      ssl: this.#options.tls ? 'on' : 'off',
      ...this.#options.settings,
    }
    const args = attachedArguments(this.#programs, this.#data, settings)
    const child = spawn('/bin/sh', args, {
      ...this.#user,
      cwd: '/',
      detached: true,
      stdio: ['pipe', 'ignore', 'pipe'],
    })
    child.stdin.on('error', () => undefined)
    const ended = once(child, 'close')
    let log = ''
    const isReady = await new Promise<boolean>((resolve, reject) => {
      ended.then(() => resolve(false), reject)
      child.stderr.on('data', (text: Buffer) => {
        this.#options.onLog?.(String(text))
        log = (log + text).slice(-LOG_SIZE_MAX)
        if (/ready to accept (read.only )?connections/.test(log)) resolve(true)
      })
    })
    if (!isReady) throw new DrillError('COMMAND_FAILED', `PostgreSQL does not start: ${log.trim()}`)
    this.#running = { child, ended }
  }

  /** A clean shutdown: open transactions are rolled back. */
  async stop(): Promise<void> {
    const running = this.#running
    this.#running = undefined
    running?.child.stdin?.end()
    await running?.ended
  }

  /** Ends all processes of the server at once. The next start recovers from the write-ahead log. */
  async crash(): Promise<void> {
    const args = ['stop', `--pgdata=${this.#data}`, '--mode=immediate', '--no-wait']
    await runProgram(join(this.#programs, 'pg_ctl'), args, this.#user)
    await this.#running?.ended
    await this.stop()
  }

  async restart(): Promise<void> {
    await this.stop()
    await this.start()
  }

  /** Takes the data through `pg_upgrade`, to the same version. The server gets a new system identifier. */
  async upgrade(): Promise<void> {
    await this.stop()
    const old = join(this.#folder, 'old')
    renameSync(this.#data, old)
    await this.#makeData()
    const passwords = `PGPASSFILE=${this.#writeOwn('password', `*:*:*:*:${this.address.password}`)}`
    const from = [`--old-bindir=${this.#programs}`, `--old-datadir=${old}`]
    const args = [...from, `--new-datadir=${this.#data}`, `--username=${USER}`, '--link', '--no-sync']
    // It makes its sockets in the current folder.
    await runProgram(
      'env',
      [`--chdir=${this.#folder}`, passwords, join(this.#programs, 'pg_upgrade'), ...args],
      this.#user,
    )
    rmSync(old, { recursive: true })
    await this.start()
  }

  /** Stops the server and removes its data. */
  async close(): Promise<void> {
    await this.stop()
    rmSync(this.#folder, { recursive: true, force: true })
  }

  get #data(): string {
    return join(this.#folder, 'data')
  }

  async #makeData(): Promise<void> {
    const passwordFile = this.#writeOwn('password', this.address.password)
    // A connection with md5 costs less than one with SCRAM, and the drills open thousands.
    const access = [`--username=${USER}`, `--pwfile=${passwordFile}`, '--auth=md5']
    const args = [`--pgdata=${this.#data}`, ...access, '--encoding=UTF8', '--locale=C', '--no-sync']
    await runProgram(join(this.#programs, 'initdb'), args, this.#user)
    const tls = readTls(this.#options.tls)
    if (tls === undefined) return
    this.#writeOwn('data/server.crt', tls.cert)
    this.#writeOwn('data/server.key', tls.key)
  }

  async #copyData({ host, port, user, password }: PostgresAddress): Promise<void> {
    const passwordFile = this.#writeOwn('password', `*:*:*:*:${password}`)
    const tls = readTls(this.#options.tls)
    // All files are named: libpq would look for them in a home that this user cannot read, and give TLS up.
    const files = tls && Object.entries({ sslrootcert: tls.ca, sslcert: tls.cert, sslkey: tls.key })
    const secure = files
      ?.map(([name, text]) => `${name}='${this.#writeOwn(name, text)}'`)
      .concat('sslmode=verify-ca')
    const primary = [
      `--dbname=host=${host} port=${port} user=${user} passfile='${passwordFile}'`,
      ...(secure ?? []),
    ].join(' ')
    const args = [
      primary,
      `--pgdata=${this.#data}`,
      '--write-recovery-conf',
      '--checkpoint=fast',
      '--no-sync',
    ]
    await runProgram(join(this.#programs, 'pg_basebackup'), args, this.#user)
  }

  /** Writes a file that only the server's user reads, and returns its path. */
  #writeOwn(name: string, text: string): string {
    const file = join(this.#folder, name)
    writeFileSync(file, text, { mode: 0o600 })
    const { uid, gid } = this.#user
    if (uid !== undefined) for (const path of [this.#folder, file]) chownSync(path, uid, gid!)
    return file
  }
}
