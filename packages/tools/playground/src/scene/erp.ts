import { type Owner, openSession, TrancaError } from '@tranca/client'
import { type Cluster, clientOptions, type Host, type World } from '@tranca/simulator'
import type { ErpState } from './state.ts'

const lockName = 'SA1000001'
const spec = { kind: 'gapless', digits: 'decimal', width: 6, start: '000001' } as const
/** Answers that came too late: a number is back, and the next one is asked for. */
const late: ReadonlySet<string> = new Set(['sessionLost', 'closed', 'reservationLost', 'notReserved'])
/** Time between two numbers. */
const everyMs = 350
/** Locks survive so much time without a cluster. */
const ttlMs = 30_000

/** An ERP server with the client library: it holds a license and a lock, and numbers one invoice after the other. */
export class Erp {
  readonly #world: World
  readonly #cluster: Cluster
  readonly #host: Host
  #lock: ErpState['lock']
  #isAsking = false
  #isLicensed = false
  #isRefused = false
  #last: ErpState['number']
  #count = 0
  #waitingSinceMs: number | undefined

  constructor(world: World, cluster: Cluster) {
    this.#world = world
    this.#cluster = cluster
    this.#host = world.addHost('erp')
  }

  get state(): ErpState {
    return {
      lock: this.#lock,
      isLicensed: this.#isLicensed,
      isRefused: this.#isRefused,
      number: this.#last,
      count: this.#count,
      waitingSinceMs: this.#waitingSinceMs,
    }
  }

  start(): void {
    this.#work().catch(this.#failed)
  }

  /** A session that ended is followed by a new one: an ERP server works on when the cluster is back. */
  async #work(): Promise<void> {
    for (;;) {
      const session = openSession({
        addresses: this.#cluster.clientAddresses,
        namespace: 'erp',
        ttlMs,
        ...clientOptions(this.#world, this.#host),
      })
      const marcia = session.owner('marcia')
      while (session.status !== 'ended') {
        await this.#issue(marcia).then(() => this.#failed(undefined), this.#failed)
        await new Promise<void>((resolve) => this.#host.after(everyMs, resolve))
      }
      this.#isLicensed = false
      this.#lock = undefined
    }
  }

  async #issue(marcia: Owner): Promise<void> {
    if (!this.#isLicensed) {
      await this.#wait(marcia.license('full', { user: 'marcia', group: '01' }))
      this.#isLicensed = true
    }
    if (this.#lock === undefined) this.#askForLock(marcia)
    const number = await this.#wait(marcia.sequence('NF', { spec }).reserve())
    await this.#wait(number.confirm())
    this.#last = { text: number.text, atMs: this.#nowMs }
    this.#count++
  }

  /** The session before may have it for a while. Invoices need not wait for that. */
  #askForLock(marcia: Owner): void {
    if (this.#isAsking) return
    this.#isAsking = true
    marcia
      .lock(lockName)
      .then(({ token }) => {
        this.#lock = { name: lockName, token: Number(token), sinceMs: this.#nowMs }
      })
      .catch(this.#failed)
      .finally(() => {
        this.#isAsking = false
      })
  }

  /** Whatever was refused is asked for again; all other errors are defects. */
  readonly #failed = (error: unknown): void => {
    const code = error instanceof TrancaError ? error.code : ''
    this.#isRefused = code === 'noHardlock'
    if (error !== undefined && !this.#isRefused && !late.has(code)) {
      this.#world.complain('erp', (error as Error).message)
    }
  }

  get #nowMs(): number {
    return this.#world.schedule.nowMs
  }

  #wait<T>(answer: Promise<T>): Promise<T> {
    this.#waitingSinceMs = this.#nowMs
    return answer.finally(() => {
      this.#waitingSinceMs = undefined
    })
  }
}
