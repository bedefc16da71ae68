import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { Random } from '@tranca/tool'
import type { Site } from '../careless/site.ts'
import { Driver, type Program } from '../drivers/driver.ts'
import type { DriverName } from '../drivers/programs.ts'
import type { DriverAnswer, Form, Step } from '../drivers/protocol.ts'
import { type Databases, type Engine, PROGRAM_USER, type Store } from './databases.ts'
import { Switch } from './switch.ts'

export const SEQUENCE = 'nf'
/** The error of an act whose user gives up. */
export const GIVEN_UP = 'failed'
export const WIDTH = 7
const USERS = 3
const SESSION_MS = 15_000
const PAUSE_AFTER_ERROR_MS = 250
const POLL_MS = 50
const FORMS = ['transaction', 'borrowed', 'draw', 'hook'] as const
/** The statement COMMIT on the wire: a simple query, and a COM_QUERY. */
const COMMITS = {
  postgresql: Buffer.from('Q\0\0\0\x0bCOMMIT\0'),
  mariadb: Buffer.from('\x07\0\0\0\x03COMMIT'),
}

export const INSERT: Step = ['sql', "INSERT INTO invoice VALUES ('{number}', {act})"]

/** A COMMIT that a program has seen succeed. */
export interface Commit {
  readonly number: string
  readonly act: number
}

/** An application server, which a supervisor starts again when it ends or has lost its session. */
export interface Server {
  /** Its process, from its first document on. */
  readonly driver: Driver | undefined
  stop(): Promise<void>
}

/** How a process differs from the usual ones. */
export interface Variation {
  readonly program?: Program
  /** Variables of the drivers, such as `ERP_PORT`. */
  readonly env?: Readonly<Record<string, string>>
}

/** One client on one engine, with its own database and namespace. It writes down what its programs have seen. */
export class Erp<S extends Store = Databases> {
  readonly name: string
  readonly client: DriverName
  /** Its client has a connector, and remembers the numbers that it has committed. */
  readonly remembers: boolean
  readonly databases: S
  readonly port: Switch
  readonly commits: Commit[] = []
  /**
   * Acts that ended with an error other than their user's own: their COMMIT may have happened. Also those that a user gave
   * up, if their process ended before the number came again: only that process knew that it had not committed. In AdvPL only the
   * act's thread knew it, so an act also counts if its connection broke.
   */
  readonly broken: DriverAnswer[] = []
  /** Numbers that `commitUnseen` has committed between their draw and the INSERT of their invoice. */
  readonly withoutInvoice: string[] = []
  lastAct = 0
  /** The users begin no invoice. Their programs go on. */
  isPaused = false
  readonly #site: Site
  readonly #program: Program
  readonly #random: Random
  readonly #servers = new Set<Server>()
  readonly #drivers = new Set<Driver>()
  /** Invoices that were deleted on purpose. */
  #archived: Commit[] = []
  #openActs = 0

  private constructor(parts: Parts<S>, program: Program, port: Switch) {
    this.name = nameOf(parts)
    this.client = parts.client
    this.remembers = parts.client !== 'advpl'
    this.databases = parts.databases
    this.port = port
    this.#site = parts.site
    this.#program = program
    this.#random = parts.random
  }

  static async open<S extends Store>(parts: Parts<S>): Promise<Erp<S>> {
    const { site, client } = parts
    const name = nameOf(parts)
    const spec = ['--kind', 'gapless', '--width', String(WIDTH)]
    // The other drivers give the definition with their first draw.
    if (client === 'advpl') await site.cluster.tranca('sequence', 'configure', SEQUENCE, ...spec, '-n', name)
    const erp = new Erp(parts, await site.programOf(client), await Switch.open())
    erp.reconnect()
    await erp.createDatabase()
    return erp
  }

  get servers(): readonly Server[] {
    return [...this.#servers]
  }

  get isIdle(): boolean {
    return this.#openActs === 0
  }

  /** Breaks the connections of its programs. New ones lead to the primary. */
  reconnect(): void {
    this.port.lead(this.databases.address?.port)
  }

  query<Row extends object>(sql: string): Promise<Row[]> {
    return this.databases.query(sql, this.name)
  }

  /** Replaces its database by an empty one. */
  async createDatabase(): Promise<void> {
    await this.databases.create(this.name)
    // It has no unique key, so only Tranca keeps a number from being written twice.
    await this.query('CREATE TABLE invoice (number varchar(9) NOT NULL, act int NOT NULL)')
  }

  /** The rows that the primary has, and those that were archived. */
  async invoices(): Promise<Commit[]> {
    return this.#archived.concat(await this.query<Commit>('SELECT number, act FROM invoice'))
  }

  /** Call it before the invoices are deleted on purpose. Their numbers still count as used. */
  async archive(): Promise<void> {
    this.#archived = await this.invoices()
  }

  /** The id of the database in its table `tranca_numbers`; 1, which no database has, without that row. */
  async tableId(): Promise<number> {
    const [row] = await this.query<{ id: string }>(
      "SELECT reservation AS id FROM tranca_numbers WHERE counter = '#database'",
    )
    return Number(row?.id ?? 1)
  }

  /** Lets the database commit what the programs have open, and breaks their connections. They do not learn of it. */
  commitUnseen(): void {
    this.port.endWith(COMMITS[this.databases.engine === 'postgresql' ? 'postgresql' : 'mariadb'])
  }

  /** Starts one more server, whose users post invoices all the time. */
  start(variation: Variation = {}): Server {
    let isWanted = true
    const server = {
      driver: undefined as Driver | undefined,
      stop: async () => {
        isWanted = false
        await running
        this.#servers.delete(server)
      },
    }
    const supervise = async (): Promise<void> => {
      while (isWanted) {
        const driver = this.spawn(variation)
        const started = await driver.started
        let isAlive = started.error === undefined
        if (!isAlive) await this.#noteError(started)
        const givenUp = new Map<string | undefined, DriverAnswer>()
        const user = async (random: Random): Promise<void> => {
          while (isWanted && isAlive) {
            if (this.isPaused) {
              await delay(POLL_MS)
              continue
            }
            const answer = await this.#work(driver, random)
            const { error, isLost, id, numbers } = answer
            if (error === GIVEN_UP) givenUp.set(numbers?.[0], answer)
            else givenUp.delete(numbers?.[0])
            if (isLost || id === undefined) isAlive = false
            else if (error === undefined) server.driver = driver
          }
        }
        await Promise.all(Array.from({ length: this.#isOnFile ? 1 : USERS }, () => user(this.#random.fork())))
        server.driver = undefined
        this.broken.push(...givenUp.values())
        await driver.stop()
      }
    }
    const running = supervise()
    this.#servers.add(server)
    return server
  }

  async stop(): Promise<void> {
    await Promise.all(this.servers.map((server) => server.stop()))
  }

  async close(): Promise<void> {
    await Promise.all([this.stop(), ...[...this.#drivers].map((driver) => driver.kill())])
    this.port.close()
  }

  /** Starts a process without users. */
  spawn({ program = this.#program, env: own }: Variation = {}): Driver {
    const { engine, address } = this.databases
    const env = {
      ...this.#site.env,
      TRANCA_NAMESPACE: this.name,
      ERP_WORKER: this.name,
      ERP_TTL_MS: String(SESSION_MS),
      // Both have the same database drivers.
      ERP_ENGINE: engine === 'mysql' ? 'mariadb' : engine,
      ERP_HOST: address?.host ?? '',
      ERP_PORT: String(this.port.port),
      ERP_USER: PROGRAM_USER,
      ERP_PASSWORD: address?.password ?? '',
      ERP_DATABASE: this.databases.fileOf?.(this.name) ?? this.name,
      ERP_POOL: String(USERS + 1),
      ...own,
    }
    const driver = new Driver(program, env, join(this.#site.directory, `${this.name}.log`))
    this.#drivers.add(driver)
    void driver.ended.then(() => this.#drivers.delete(driver))
    return driver
  }

  /** Plays one act, and notes its COMMIT. In its statements, `{act}` is its id. */
  async post(
    driver: Driver,
    given: readonly Step[] = [['draw'], INSERT],
    wanted: Form = 'transaction',
  ): Promise<DriverAnswer> {
    const id = ++this.lastAct
    const steps = given.map(
      (step): Step => (step[0] === 'sql' ? ['sql', step[1].replace('{act}', String(id))] : step),
    )
    const form = this.#isOnFile ? 'hook' : wanted
    this.#openActs += 1
    const answer = await driver.play({
      id,
      form,
      sequence: { name: SEQUENCE, company: '', width: WIDTH },
      steps,
    })
    this.#openActs -= 1
    const line = JSON.stringify({ at: new Date().toISOString(), pid: driver.pid, form, ...answer })
    appendFileSync(join(this.#site.directory, `${this.name}.acts`), `${line}\n`)
    if (answer.error === undefined) this.commits.push({ number: answer.numbers![0]!, act: id })
    return answer
  }

  /** SQLite has one writer at a time. So it has one user, with short transactions of the framework. */
  get #isOnFile(): boolean {
    return this.databases.engine === 'sqlite'
  }

  /** Users spend nearly all their time with an open number, and some give up. */
  async #work(driver: Driver, random: Random): Promise<DriverAnswer> {
    const steps: Step[] = [['draw'], INSERT, ['sleep', random.integer(0, this.#isOnFile ? 20 : 800)]]
    if (random.chance(0.1)) steps.push(['fail'])
    const { breaks } = this.port
    const answer = await this.post(driver, steps, random.pick(FORMS))
    if (answer.error === GIVEN_UP) {
      if (!this.remembers && this.port.breaks > breaks) this.broken.push(answer)
    } else if (answer.error !== undefined) await this.#noteError(answer)
    if (this.#isOnFile) await delay(random.integer(0, 300))
    return answer
  }

  async #noteError(answer: DriverAnswer): Promise<void> {
    this.broken.push(answer)
    await delay(PAUSE_AFTER_ERROR_MS)
  }
}

export interface Setting {
  readonly client: DriverName
  readonly engine: Engine
}

interface Parts<S> extends Setting {
  readonly site: Site
  readonly databases: S
  readonly random: Random
}

/** Of the database, the namespace and the sessions. */
function nameOf({ client, engine }: Setting): string {
  return `${client}_${engine}`
}
