// Needs: time
// Several ERP processes, their database and a cluster, with partitions and outages. No number is on two documents.
// More seeds: TRANCA_SEEDS=1..200 node packages/testing/simulator/dist/test/emergency.test.js

import { connect, type ResultOf, TrancaError } from '@tranca/client'
import { testSeeds } from '@tranca/tool/random'
import t from 'tap'
import type { Host } from '../src/world/host.ts'
import { Database, SqlError } from './scene/database.ts'
import { NAMESPACE, Outage, padded, SPEC } from './scene/outage.ts'

const TROUBLE_MS = 50_000
/** The largest number of the old system, in the branch that is drawn from only in emergencies. */
const IMPORTED = 3
const [BUSY, QUIET] = ['01', '02']

type Query = ReturnType<Database['connect']>

class Scene extends Outage {
  readonly machines = ['erp1', 'erp2', 'erp3'].map((name) => this.world.addHost(name))
  isResting = false
  emergencyNumbers = 0

  /** Does the work again and again. Only the failures that a program must expect are allowed. */
  async repeat(host: Host, work: () => Promise<unknown>): Promise<void> {
    while (!this.isResting) {
      await work().catch((error: unknown) => this.expect(error))
      await this.pause(host, this.random.between(20, 600))
    }
  }

  expect(error: unknown): void {
    if (error instanceof SqlError || (error instanceof TrancaError && error.code !== 'invalid')) return
    this.world.complain('error', (error as Error).stack ?? String(error))
  }

  check(isTrue: boolean, reason: string): void {
    if (!isTrue) this.world.complain('documents', reason)
  }
}

/** With `emergency.database`, nothing that fails may double a number or a lock. */
class WithDatabase extends Scene {
  readonly database = new Database(this.world.schedule, this.random.fork())
  /** Numbers that were drawn without the cluster while another process had it. */
  besideCluster = 0
  #holder: { readonly host: Host; readonly life: number } | undefined

  async play(): Promise<void> {
    await this.ready()
    await this.awaits('the old system', this.#import())
    for (const host of this.machines) {
      this.giveKey(host)
      void this.#erp(host)
    }
    void this.#withoutEmergencyMode()
    await this.reach(3_000)
    void this.#withoutTable()
    for (const endMs = this.world.schedule.nowMs + TROUBLE_MS; this.world.schedule.nowMs < endMs;) {
      this.#strike()
      await this.reach(this.random.between(500, 6_000))
      if (this.world.violation !== undefined) return
    }
    this.isResting = true
    await this.reach(45_000)
    if (this.world.violation === undefined) for (const branch of [BUSY, QUIET]) this.#judge(branch)
  }

  #strike(): void {
    const { random, cluster } = this
    const host = random.pick(this.machines)
    const members = cluster.members.map((member) => member.host)
    const fault = random.pick(['cut', 'cut', 'cut', 'stop', 'kill', 'freeze', 'leader'] as const)
    if (fault === 'cut') this.cut([host], members, random.between(3_000, 18_000))
    else if (fault === 'stop') this.stop(random.between(2_000, 12_000))
    else if (fault === 'freeze') host.freeze(random.between(100, 12_000))
    else if (fault === 'leader') cluster.leader?.crash({ machine: false })
    else {
      this.kill(host)
      void this.#erp(host)
    }
  }

  /** Documents and numbers from the time before the table. */
  async #import(): Promise<void> {
    const host = this.world.addHost('old')
    const query = this.database.connect(host)
    await query('CREATE TABLE invoice (branch VARCHAR(2), number VARCHAR(6))')
    const session = await connect(this.optionsOf(host))
    await session.owner('old').sequence('nf', { branch: QUIET, spec: SPEC }).set(padded(IMPORTED), 'import')
    for (let number = 1; number <= IMPORTED; number++) await store(query, QUIET, padded(number))
    await session.close()
  }

  async #erp(host: Host): Promise<void> {
    const erp = this.program(host, {
      database: { query: this.database.connect(host), sequences: ['nf'] },
    })
    erp.on('backgroundError', (error) => this.expect(error))
    const numbers = await erp.numbers({ query: this.database.connect(host) })
    for (const user of ['ana', 'bia']) {
      const query = this.database.connect(host)
      void this.repeat(host, () =>
        numbers.transaction(query, async (draw) => {
          if (this.random.chance(0.3)) await this.#alone(host, draw.lock('closing'))
          const branch = erp.isEmergency && this.random.chance(0.2) ? QUIET : BUSY
          const number = await draw(erp.owner(user).sequence('nf', { branch }), { deadlineMs: 2_000 })
          await this.pause(host, this.random.between(0, 30))
          await store(query, branch, number.value)
          if (this.random.chance(0.1)) throw new SqlError('the user gave up')
          if (number.isEmergency) this.emergencyNumbers += 1
          if (number.isEmergency && this.cluster.leader !== undefined) this.besideCluster += 1
        }),
      )
    }
  }

  async #alone(host: Host, locked: Promise<void>): Promise<void> {
    await locked
    const other = this.#holder
    this.check(
      other === undefined || other.host.life !== other.life,
      `${host.name} has the lock of ${other?.host.name}`,
    )
    this.#holder = { host, life: host.life }
    await this.pause(host, this.random.between(20, 200))
    this.#holder = undefined
  }

  /** As the clients of the other languages: they draw through the table, and know nothing of emergencies. */
  async #withoutEmergencyMode(): Promise<void> {
    const host = this.world.addHost('plain')
    const query = this.database.connect(host)
    await this.repeat(host, async () => {
      const session = await connect(this.optionsOf(host))
      const numbers = await session.numbers({ query: this.database.connect(host) })
      while (session.status !== 'ended' && !this.isResting) {
        await numbers
          .transaction(query, async (draw) => {
            await store(
              query,
              BUSY,
              (await draw(session.owner('caio').sequence('nf', { branch: BUSY }))).value,
            )
          })
          .catch((error: unknown) => this.expect(error))
        await this.pause(host, this.random.between(20, 600))
      }
    })
  }

  /** The table would not know its numbers. */
  async #withoutTable(): Promise<void> {
    const host = this.world.addHost('outsider')
    await this.repeat(host, async () => {
      const session = await connect(this.optionsOf(host))
      const reserved = session.owner('davi').sequence('nf', { branch: BUSY }).reserve()
      const number = await reserved.finally(() => session.close()).catch(() => undefined)
      this.check(number === undefined, `${number?.value} was issued outside of the database`)
      await this.pause(host, 10_000)
    })
  }

  /** Each number is on one document and used in the ledger, or on none and free. */
  #judge(branch: string): void {
    const stored = this.database.rowsOf('invoice').filter((row) => row.branch === branch)
    const counter = { namespace: NAMESPACE, name: 'nf', scope: { company: '', branch } }
    const read = (request: Parameters<typeof this.ledger.query>[0]) =>
      (this.ledger.query(request) as { value: unknown }).value
    const { last = '' } = read({ op: 'sequence.get', ...counter }) as ResultOf<'sequence.get'>
    this.check(
      stored.every(({ number }) => number! <= last),
      `${branch} has documents after ${last}`,
    )
    for (let number = 1; number <= Number(last); number++) {
      const value = padded(number)
      const documents = stored.filter((row) => row.number === value).length
      const { state } = read({ op: 'sequence.lookup', ...counter, value }) as ResultOf<'sequence.lookup'>
      const expected = documents === 1 ? ['confirmed', 'gap'] : documents === 0 ? ['free'] : []
      this.check(expected.includes(state), `${value} of ${branch} is on ${documents} documents, and ${state}`)
    }
    const open = this.gapsOf('nf').filter(({ filing }) => filing?.state !== 'used' || filing.code !== '')
    this.check(open.length === 0, `gaps that are not used: ${JSON.stringify(open)}`)
    this.check(this.database.rowsOf('tranca_unsettled').length === 0, 'numbers are not settled')
  }
}

function store(query: Query, branch: string, number: string): Promise<unknown> {
  return query(`INSERT INTO invoice (branch, number) VALUES ('${branch}', '${number}')`)
}

const seeds = testSeeds(3)
t.setTimeout(seeds.length * 120_000)

await t.test('with the database as the arbiter, partitions double no number and no lock', async (t) => {
  const folder = t.testdir()
  let besideCluster = 0
  for (const seed of seeds) {
    const scene = new WithDatabase(seed, folder)
    await scene.play()
    t.equal(scene.world.violation, undefined, `seed ${seed}: ${scene.emergencyNumbers} emergency numbers`)
    besideCluster += scene.besideCluster
  }
  t.ok(besideCluster > 0, `${besideCluster} of them beside a cluster that served`)
})
