import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { Random } from '@tranca/tool'
import type { Engine } from '../careless/cases.ts'
import type { Site } from '../careless/site.ts'
import { Driver, type Program } from '../drivers/driver.ts'
import type { DriverName } from '../drivers/programs.ts'
import type { Answer, Step } from '../drivers/protocol.ts'
import type { Databases } from './databases.ts'
import { Switch } from './switch.ts'

export const SEQUENCE = 'nf'
/** The error of an act whose user gives up. */
const GIVEN_UP = 'failed'
const WIDTH = 7
const USERS = 3
const SESSION_MS = 15_000
const PAUSE_AFTER_ERROR_MS = 250
const FORMS = ['transaction', 'borrowed', 'draw', 'hook'] as const
/** The statement COMMIT on the wire: a simple query, and a COM_QUERY. */
const COMMITS: Readonly<Record<Engine, Buffer>> = {
  postgresql: Buffer.from('Q\0\0\0\x0bCOMMIT\0'),
  mariadb: Buffer.from('\x07\0\0\0\x03COMMIT'),
}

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

/** One client on one engine, with its own database and namespace. It writes down what its programs have seen. */
export class Erp {
  readonly name: string
  /** Its client has a connector, and remembers the numbers that it has committed. */
  readonly remembers: boolean
  readonly databases: Databases
  readonly port: Switch
  readonly commits: Commit[] = []
  /**
   * Acts that ended with an error other than their user's own: their COMMIT may have happened. Also those that a user gave
   * up, if their process ended before the number came again: only that process knew that it had not committed. In AdvPL only the
   * act's thread knew it, so an act also counts if its connection broke.
   */
  readonly broken: Answer[] = []
  lastAct = 0
  readonly #site: Site
  readonly #engine: Engine
  readonly #program: Program
  readonly #random: Random
  readonly #servers = new Set<Server>()
  readonly #drivers = new Set<Driver>()

  private constructor(parts: Parts, program: Program, port: Switch) {
    this.name = nameOf(parts)
    this.remembers = parts.client !== 'advpl'
    this.databases = parts.databases
    this.port = port
    this.#site = parts.site
    this.#engine = parts.engine
    this.#program = program
    this.#random = parts.random
  }

  static async open(parts: Parts): Promise<Erp> {
    const { site, databases, client } = parts
    const name = nameOf(parts)
    // It has no unique key, so only Tranca keeps a number from being written twice.
    await databases.primary.query('CREATE TABLE invoice (number varchar(9) NOT NULL, act int NOT NULL)', name)
    const spec = ['--kind', 'gapless', '--width', String(WIDTH)]
    // The other drivers give the definition with their first draw.
    if (client === 'advpl') await site.cluster.tranca('sequence', 'configure', SEQUENCE, ...spec, '-n', name)
    const erp = new Erp(parts, await site.programOf(client), await Switch.open())
    erp.reconnect()
    return erp
  }

  get servers(): readonly Server[] {
    return [...this.#servers]
  }

  /** Breaks the connections of its programs. New ones lead to the primary. */
  reconnect(): void {
    this.port.lead(this.databases.primary.address.port)
  }

  /** The rows that the primary has. */
  invoices(): Promise<Commit[]> {
    return this.databases.primary.query<Commit>('SELECT number, act FROM invoice', this.name)
  }

  /** Lets the database commit what the programs have open, and breaks their connections. They do not learn of it. */
  commitUnseen(): void {
    this.port.endWith(COMMITS[this.#engine])
  }

  /**
   * Starts one more server, whose users post invoices all the time.
   *
   * @param hasConnector its process outlives a session
   */
  start({ hasConnector = false } = {}): Server {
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
        const driver = this.#spawn(hasConnector)
        const started = await driver.started
        let isAlive = started.error === undefined
        if (!isAlive) await this.#noteError(started)
        const givenUp = new Map<string | undefined, Answer>()
        const user = async (random: Random): Promise<void> => {
          while (isWanted && isAlive) {
            const answer = await this.#post(driver, random)
            const { error, isLost, id, numbers } = answer
            if (error === GIVEN_UP) givenUp.set(numbers?.[0], answer)
            else givenUp.delete(numbers?.[0])
            if (isLost || id === undefined) isAlive = false
            else if (error === undefined) server.driver = driver
          }
        }
        await Promise.all(Array.from({ length: USERS }, () => user(this.#random.fork())))
        server.driver = undefined
        this.broken.push(...givenUp.values())
        await driver.stop()
        this.#drivers.delete(driver)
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

  /** Users spend nearly all their time with an open number, and some give up. */
  async #post(driver: Driver, random: Random): Promise<Answer> {
    const id = ++this.lastAct
    const steps: Step[] = [
      ['draw'],
      ['sql', `INSERT INTO invoice VALUES ('{number}', ${id})`],
      ['sleep', random.integer(0, 800)],
    ]
    if (random.chance(0.1)) steps.push(['fail'])
    const sequence = { name: SEQUENCE, company: '', width: WIDTH }
    const form = random.pick(FORMS)
    const { breaks } = this.port
    const answer = await driver.play({ id, form, sequence, steps })
    const line = JSON.stringify({ at: new Date().toISOString(), pid: driver.pid, form, ...answer })
    appendFileSync(join(this.#site.directory, `${this.name}.acts`), `${line}\n`)
    if (answer.error === undefined) this.commits.push({ number: answer.numbers![0]!, act: id })
    else if (answer.error !== GIVEN_UP) await this.#noteError(answer)
    else if (!this.remembers && this.port.breaks > breaks) this.broken.push(answer)
    return answer
  }

  async #noteError(answer: Answer): Promise<void> {
    this.broken.push(answer)
    await delay(PAUSE_AFTER_ERROR_MS)
  }

  #spawn(hasConnector: boolean): Driver {
    const { host, user, password } = this.databases.primary.address
    const env = {
      ...this.#site.env,
      TRANCA_NAMESPACE: this.name,
      ERP_WORKER: this.name,
      ERP_TTL_MS: String(SESSION_MS),
      ERP_ENGINE: this.#engine,
      ERP_HOST: host,
      ERP_PORT: String(this.port.port),
      ERP_USER: user,
      ERP_PASSWORD: password,
      ERP_DATABASE: this.name,
      ERP_POOL: String(USERS + 1),
      ...(hasConnector && { ERP_CONNECTOR: '1' }),
    }
    const driver = new Driver(this.#program, env, join(this.#site.directory, `${this.name}.log`))
    this.#drivers.add(driver)
    return driver
  }
}

export interface Setting {
  readonly client: DriverName
  readonly engine: Engine
}

interface Parts extends Setting {
  readonly site: Site
  readonly databases: Databases
  readonly random: Random
}

/** Of the database, the namespace and the sessions. */
export function nameOf({ client, engine }: Setting): string {
  return `${client}_${engine}`
}
