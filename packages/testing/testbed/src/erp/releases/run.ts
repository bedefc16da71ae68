import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { Driver, type Program as Launch } from '../drivers/driver.ts'
import type { DriverAnswer, Step } from '../drivers/protocol.ts'
import { createDatabase, moveDatabase, type Server } from './database.ts'
import { type Namespace, SEQUENCE } from './namespace.ts'
import type { Document, Outcome } from './outcome.ts'
import type { Event, Program } from './program.ts'
import { faultySteps, insertOf, invoiceSteps, numberText, savepointSteps, WIDTH } from './statements.ts'

/** A user gives up on a sound invoice after this count of tries. */
const TRIES = 6
/** A process that is silent for this time hangs, even on a busy machine. */
const HANG_MS = 60_000
/** The administrator comes this long after a move, so an idle process has checked its table several times. */
const AFTER_MOVE_MS = 8_000

/** Where a program runs. Its namespace and its first database have one name. */
export interface ProgramEnvironment {
  readonly namespace: Namespace
  readonly server: Server
  readonly launch: Launch
  readonly directory: string
  readonly signal: AbortSignal
}

/** One run of one program on one build. It records what happens, and judges nothing. */
export class Run {
  readonly #program: Program
  readonly #place: ProgramEnvironment
  readonly #documents: Document[] = []
  readonly #processErrors: string[] = []
  readonly #doctor: Record<string, Outcome['doctor'][string]> = {}
  readonly #typedIn: string[] = []
  readonly #drivers: Driver[] = []
  #worker: Promise<Driver> | undefined
  #database: string
  #lastInvoice = 0
  #lastAct = 0
  #hasStopped = false

  constructor(program: Program, place: ProgramEnvironment) {
    this.#program = program
    this.#place = place
    this.#database = place.namespace.name
  }

  async play(): Promise<Outcome> {
    const { server, signal } = this.#place
    try {
      await createDatabase(server, this.#database, this.#program.tables)
      for (const [at, event] of this.#program.events.entries()) {
        signal.throwIfAborted()
        if (!this.#hasStopped) await this.#happen(event, `event ${at + 1}`)
      }
      if (!this.#hasStopped) await this.#lookBack()
      return await this.#outcome()
    } finally {
      await Promise.all(this.#drivers.map((driver) => driver.kill()))
    }
  }

  async #lookBack(): Promise<void> {
    const { namespace } = this.#place
    if ((await namespace.unsettled()).some((number) => !this.#typedIn.includes(number))) {
      // The next start of the program may settle what the last process has left.
      await this.#work()
      await namespace.whenSettled(this.#typedIn)
    }
    this.#doctor['the end'] = await namespace.findings()
  }

  async #happen(event: Event, moment: string): Promise<void> {
    const { namespace, server } = this.#place
    const { tables } = this.#program
    switch (event.kind) {
      case 'invoices':
        return this.#storeInvoices(event.count, event.users)
      case 'typedIn': {
        const number = numberText((await namespace.last()) + event.ahead)
        this.#typedIn.push(number)
        await server.query(insertOf(tables, ++this.#lastInvoice, { ...event, number }), this.#database)
        return
      }
      case 'doubleClick':
        await this.#storeInvoices(1)
        await this.#post(
          `the double click of ${moment}`,
          'faulty',
          invoiceSteps(tables, this.#lastInvoice),
          1,
        )
        return namespace.whenNoneIsReserved()
      case 'faulty':
        await this.#post(
          `the document of ${moment}`,
          'faulty',
          faultySteps(tables, this.#lastInvoice + 1, event.fault),
          event.tries,
        )
        await namespace.whenNoneIsReserved()
        this.#doctor[moment] = await namespace.findings()
        return
      case 'savepoints':
        for (let left = event.count; left > 0; left -= 1) {
          const id = ++this.#lastInvoice
          await this.#post(`invoice ${id}`, event.use, savepointSteps(tables, id, event.use))
        }
        return namespace.whenNoneIsReserved()
      case 'end':
        return this.#endAfterInvoice()
      case 'move':
        return this.#move(event, moment)
    }
  }

  async #storeInvoices(count: number, users = 1): Promise<void> {
    const first = this.#lastInvoice + 1
    this.#lastInvoice += count * users
    const work = async (_: unknown, user: number): Promise<void> => {
      for (let id = first + user; id <= this.#lastInvoice; id += users)
        await this.#post(`invoice ${id}`, 'invoice', invoiceSteps(this.#program.tables, id))
    }
    await Promise.all(Array.from({ length: users }, work))
  }

  /** Tries to store a document, at most `triesMax` times. If `ends` is true, each try runs in a process that closes right after it. */
  async #post(
    name: string,
    kind: Document['kind'],
    steps: readonly Step[],
    triesMax = TRIES,
    ends = false,
  ): Promise<void> {
    if (this.#hasStopped) return
    const tries: DriverAnswer[] = []
    this.#documents.push({ name, kind, isJob: ends, tries })
    const sequence = { name: SEQUENCE, company: '', width: WIDTH }
    while (tries.length < triesMax) {
      const driver = await this.#work()
      const answer = driver.play({ id: ++this.#lastAct, ...this.#program.style, sequence, steps })
      if (ends) await this.#endWorker()
      tries.push(await this.#unlessHung(driver, answer))
      if (tries.at(-1)!.error === undefined) return
      if (!this.#program.retriesAtOnce) await this.#place.namespace.whenNoneIsReserved()
    }
    if (kind !== 'faulty') this.#hasStopped = true
  }

  async #endAfterInvoice(): Promise<void> {
    const id = ++this.#lastInvoice
    await this.#post(`invoice ${id}`, 'invoice', invoiceSteps(this.#program.tables, id), TRIES, true)
  }

  async #move({ how, idle, count }: Extract<Event, { kind: 'move' }>, moment: string): Promise<void> {
    const { namespace, server, signal } = this.#place
    const [first, second] = [this.#database, `${this.#database}_b`]
    if (idle === 'stays') await this.#start('scheduler', first)
    await this.#endWorker()
    await moveDatabase(server, first, second, how)
    if (how !== 'copied') this.#database = second
    await this.#storeInvoices(count)
    await this.#endWorker()
    // The library may refuse a process on a database that is not in use, so that error is not recorded.
    if (idle === 'starts') await this.#start('scheduler', how === 'copied' ? second : first, [])
    if (idle !== 'none') await delay(AFTER_MOVE_MS, undefined, { signal })
    this.#doctor[moment] = await namespace.findings()
    await namespace.declareLost()
  }

  /** The process that stores the documents. It starts when it is needed. */
  #work(): Promise<Driver> {
    this.#worker ??= this.#start('worker', this.#database)
    return this.#worker
  }

  async #endWorker(): Promise<void> {
    const driver = await this.#worker
    this.#worker = undefined
    if (driver === undefined) return
    await this.#unlessHung(driver, driver.stop())
    const code = await driver.ended
    // On each build, Python sometimes crashes after its last statement. So the end by a signal cannot be compared.
    if (code !== 0 && code !== null) this.#processErrors.push(`a process ends with ${code}`)
  }

  async #start(name: string, database: string, errors = this.#processErrors): Promise<Driver> {
    const { namespace, server, launch, directory } = this.#place
    const { engine, pool, hasConnector, closesPoolFirst } = this.#program
    const { host, port, user, password } = server.address
    const variables = {
      TRANCA_ADDRESSES: namespace.rig.addresses.join(),
      TRANCA_NAMESPACE: namespace.name,
      ERP_WORKER: name,
      ERP_TTL_MS: String(HANG_MS),
      ERP_ENGINE: engine,
      ERP_HOST: host,
      ERP_PORT: String(port),
      ERP_USER: user,
      ERP_PASSWORD: password,
      ERP_DATABASE: database,
      ERP_POOL: String(pool),
      PYTHONFAULTHANDLER: '1',
      ERP_CONNECTOR: hasConnector ? '1' : '',
      ERP_CLOSES_POOL: closesPoolFirst ? 'first' : 'last',
    }
    const driver = new Driver(launch, variables, join(directory, `${namespace.name}.log`))
    this.#drivers.push(driver)
    const { error } = await this.#unlessHung(driver, driver.started)
    if (error !== undefined) errors.push(`${error} at the start`)
    return driver
  }

  /** A process that hangs is killed, so its answer is an error. */
  #unlessHung<T>(driver: Driver, answer: Promise<T>): Promise<T> {
    const timer = setTimeout(() => {
      this.#processErrors.push('a process hangs')
      void driver.kill()
    }, HANG_MS)
    return answer.finally(() => clearTimeout(timer))
  }

  async #outcome(): Promise<Outcome> {
    const { namespace, server } = this.#place
    const rows = await server.query<Outcome['invoices'][number]>(
      'SELECT id, number FROM invoice ORDER BY id',
      this.#database,
    )
    return {
      documents: this.#documents,
      hasStopped: this.#hasStopped,
      processErrors: this.#processErrors,
      invoices: rows.map(({ id, number }) => ({ id, number: number.slice(-WIDTH) })),
      typedIn: this.#typedIn,
      last: await namespace.last(),
      inDoubt: await namespace.unsettled(),
      gaps: await namespace.gaps(),
      doctor: this.#doctor,
    }
  }
}
