import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { MariaDb } from '../../mariadb.ts'
import { Postgres } from '../../postgres.ts'
import { Driver } from '../drivers/driver.ts'
import type { DriverAnswer } from '../drivers/protocol.ts'
import { StallError } from '../table/site.ts'
import { WIDTH } from './acts.ts'
import { FaultProxy } from './fault-proxy.ts'
import type { Setting, Site } from './site.ts'

export const POOL = 3
/** Work that does not go on for this time hangs, even on a busy machine. */
const STALL_MS = 120_000
const SESSION_MS = 30_000
const EMERGENCY_MS = 6_000
const SCHEMA = [
  // They have no unique key, so only Tranca keeps a number from being written twice.
  'CREATE TABLE invoice (number varchar(9) NOT NULL, act int NOT NULL)',
  'CREATE TABLE document (number varchar(9) NOT NULL, act int NOT NULL)',
  // At SERIALIZABLE, the drill's own look at one act must not meet the open rows of another.
  'CREATE INDEX by_act ON document (act)',
  'CREATE TABLE unique_document (series varchar(9), number varchar(9), PRIMARY KEY (series, number))',
  'CREATE TABLE myisam_document (number varchar(9)) /*! ENGINE = MyISAM */',
  'CREATE TABLE stock (id int PRIMARY KEY, amount int NOT NULL)',
  'INSERT INTO stock VALUES (0, 0), (1, 0)',
]

/** The database, namespace and processes of one setting. */
export class Company {
  readonly site: Site
  readonly setting: Setting
  readonly server: Postgres | MariaDb
  readonly proxy: FaultProxy
  /** Of its database and its namespace. */
  readonly name: string
  readonly copyName: string
  readonly #drivers: Driver[] = []
  #lastId = 0

  private constructor(site: Site, setting: Setting, server: Postgres | MariaDb, proxy: FaultProxy) {
    this.site = site
    this.setting = setting
    this.server = server
    this.proxy = proxy
    this.name = Object.values(setting).join('_').replace(' ', '_').toLowerCase()
    this.copyName = `${this.name}_copy`
  }

  static async open(site: Site, setting: Setting): Promise<Company> {
    const server = await site.serverOf(setting)
    return new Company(site, setting, server, await FaultProxy.open(server.address))
  }

  async create(): Promise<void> {
    await this.#create(this.name)
    const spec = ['--kind', 'gapless', '--width', String(WIDTH), '--namespace', this.name]
    // The other drivers give the definition with their first draw.
    if (this.setting.client !== 'advpl' && this.setting.client !== 'emergency') return
    for (const name of ['nf', 'cases']) await this.site.cluster.tranca('sequence', 'configure', name, ...spec)
  }

  /** A copy for a new company, without documents. No process may be connected to the original. */
  async copy(): Promise<void> {
    const { name, copyName, server } = this
    if (server instanceof Postgres) {
      await this.#create(copyName, ` TEMPLATE ${name}`, ['DELETE FROM invoice'])
    } else {
      const table = `${name}.tranca_numbers`
      const copy = [
        `CREATE TABLE tranca_numbers LIKE ${table}`,
        `INSERT INTO tranca_numbers SELECT * FROM ${table}`,
      ]
      await this.#create(copyName, '', [...SCHEMA, ...copy])
    }
  }

  query(sql: string, database = this.name): Promise<object[]> {
    return this.server.query(sql, database)
  }

  nextId(): number {
    return ++this.#lastId
  }

  /** Whether the database has refused an act because of its neighbors, and the error says so. */
  excuses({ error, hasHiddenConflict }: DriverAnswer): boolean {
    const { client, level } = this.setting
    // Emergency draws compete for one number.
    if (client === 'emergency')
      return error === 'conflict' || (error === 'transactionLost' && hasHiddenConflict === true)
    // AdvPL gets no count of inserted rows, so it reads its row. At this level, that read can fail the draw or the COMMIT.
    const isRefused = error === 'database' || error === 'transactionLost' || error === 'conflict'
    return client === 'advpl' && level === 'SERIALIZABLE' && isRefused
  }

  /** The driver, and its first answer. */
  async spawn(database: string): Promise<[Driver, DriverAnswer]> {
    const { host, user, password } = this.server.address
    const folder = join(this.site.directory, database)
    mkdirSync(folder, { recursive: true })
    this.site.cluster.writeEmergencyKey(join(folder, 'today.key'))
    const env = {
      ...this.site.env,
      TRANCA_NAMESPACE: this.name,
      ERP_WORKER: this.setting.client,
      ERP_TTL_MS: String(SESSION_MS),
      ERP_ENGINE: this.setting.engine,
      ERP_HOST: host,
      ERP_PORT: String(this.proxy.port),
      ERP_USER: user,
      ERP_PASSWORD: password,
      ERP_DATABASE: database,
      // Emergency mode borrows a connection for its own background work. Without one more, a single act would now and
      // then find the pool full, and the client settles a number in another way then.
      ERP_POOL: String(this.setting.client === 'emergency' ? POOL + 1 : POOL),
      ERP_EMERGENCY_KEY: join(folder, 'today.key'),
      ERP_EMERGENCY_MS: String(EMERGENCY_MS),
    }
    const driver = new Driver(await this.site.programOf(this.setting.client), env, join(folder, 'driver.log'))
    this.#drivers.push(driver)
    return [driver, await this.inTime(driver.started, 'a driver does not start')]
  }

  async start(database = this.name): Promise<Driver> {
    const [driver, { error, message }] = await this.spawn(database)
    if (error !== undefined) throw new StallError(`a driver does not start: ${error} ${message ?? ''}`)
    return driver
  }

  async until(problem: string, isDone: () => Promise<boolean>): Promise<void> {
    const endMs = performance.now() + STALL_MS
    while (!(await isDone())) {
      if (performance.now() > endMs) throw new StallError(problem)
      await delay(100, undefined, { signal: this.site.signal })
    }
  }

  async inTime<T>(work: Promise<T>, problem: string): Promise<T> {
    const done = new AbortController()
    const signal = AbortSignal.any([this.site.signal, done.signal])
    const stall = delay(STALL_MS, undefined, { signal }).then(() => Promise.reject(new StallError(problem)))
    return Promise.race([work, stall]).finally(() => done.abort())
  }

  async close(): Promise<void> {
    await Promise.all(this.#drivers.map((driver) => driver.kill()))
    this.proxy.close()
  }

  async #create(database: string, template = '', statements: readonly string[] = SCHEMA): Promise<void> {
    await this.server.query(`CREATE DATABASE ${database}${template}`)
    if (this.server instanceof Postgres)
      await this.server.query(
        `ALTER DATABASE ${database} SET default_transaction_isolation = '${this.setting.level}'`,
      )
    for (const sql of statements) await this.query(sql, database)
  }
}
