import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import type { Act, DriverAnswer } from '../drivers/protocol.ts'
import type { Fault } from './cases.ts'

interface Plan {
  readonly fault: Fault
  /** Removes what the act has committed. */
  readonly forget: () => Promise<void>
}

/**
 * Matches the last three digits of the database server's start time, in the answer to the query `Dialect.epoch` of
 * PostgreSQL, or of MySQL and MariaDB.
 */
const END_OF_START_TIME = /\d{3}(?= \d{16} - [01]| 0 \d+\/\w+\/)/g

/** A proxy between the drivers and their database. It finds the connection of an act by a comment, and causes its fault. */
export class FaultProxy {
  readonly #server: Server
  readonly #plans = new Map<number, Plan>()
  #failovers = 0

  private constructor({ host, port }: { host: string; port: number }) {
    this.#server = createServer({ noDelay: true }, (driver) =>
      this.#join(driver, connect({ host, port, noDelay: true })),
    )
  }

  static async open(database: { host: string; port: number }, port = 0): Promise<FaultProxy> {
    const proxy = new FaultProxy(database)
    await once(proxy.#server.listen(port, database.host), 'listening')
    return proxy
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port
  }

  /** The fault ends with the act, so no later one finds a broken connection in the pool. */
  async play(act: Act, plan: Plan, play: (act: Act) => Promise<DriverAnswer>): Promise<DriverAnswer> {
    const marker = `UPDATE stock SET amount = 0 WHERE 0 = 1 /* act ${act.id} */`
    this.#plans.set(act.id, plan)
    return play({ ...act, steps: [['sql', marker], ...act.steps] }).finally(() => this.#plans.delete(act.id))
  }

  /** The connections that are open end with their driver. */
  close(): void {
    this.#server.close()
  }

  #join(driver: Socket, database: Socket): void {
    let [id, hasCommit] = [0, false]
    const cut = (): void => void [driver, database].map((socket) => socket.destroy())
    for (const socket of [driver, database]) socket.on('error', cut)
    driver.once('close', () => database.end())
    database.once('close', () => driver.end())
    driver.on('data', (bytes: Buffer) => {
      const text = bytes.toString('latin1')
      const marked = /\/\* act (\d+) \*\//.exec(text)
      if (marked) [id, hasCommit] = [Number(marked[1]), false]
      const fault = this.#plans.get(id)?.fault
      if (fault === 'failover' && hasCommit) return cut()
      if (fault === 'rollbackFails') bytes.write(text.replace(/\bROLLBACK\b/gi, 'ROLLBACX'), 'latin1')
      hasCommit ||= /\bCOMMIT\b/i.test(text)
      if (fault === 'commitLost' && hasCommit) cut()
      else database.write(bytes)
    })
    let passed: Promise<unknown> = Promise.resolve()
    database.on('data', (bytes: Buffer) => {
      const plan = this.#plans.get(id)
      if (plan?.fault === 'answerLost' && hasCommit) return cut()
      if (plan?.fault === 'failover' && hasCommit) {
        this.#failovers += 1
        passed = passed.then(plan.forget).catch(cut)
      }
      // Each simulated failover shifts the start time that the server reports, so that clients see another server.
      for (const { 0: digits, index } of bytes.toString('latin1').matchAll(END_OF_START_TIME))
        bytes.write(String((Number(digits) + this.#failovers) % 1_000).padStart(3, '0'), index)
      const count = plan?.fault === 'noCounts' ? bytes.indexOf('INSERT 0 1\0') : -1
      if (count >= 0) bytes.write('INSERT 0 0', count)
      passed = passed.then(() => driver.write(bytes))
    })
  }
}
