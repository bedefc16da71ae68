// Needs: cluster, databases, python, java
// The clients for Python and Java, when their database is copied, moves to another server, and goes back in time.
import { once } from 'node:events'
import { type AddressInfo, createServer, connect as dial, type Socket } from 'node:net'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { connect } from '@tranca/client'
import { dialects } from '@tranca/client/internal'
import { startDevCluster } from '@tranca/dev-cluster'
import t from 'tap'
import { Driver } from '../src/erp/drivers/driver.ts'
import { drivers, nodeProgram } from '../src/erp/drivers/programs.ts'
import type { Form, Step } from '../src/erp/drivers/protocol.ts'
import { Postgres } from '../src/postgres.ts'

t.setTimeout(300_000)

const PATIENCE_MS = 60_000
const SERVER = 'SELECT system_identifier::text FROM pg_control_system()'
const sequence = { name: 'nf', company: '', width: 6 }
const folder = t.testdir()
const [first, second] = await Promise.all([Postgres.open(), Postgres.open()])
t.teardown(() => Promise.all([first.close(), second.close()]))
const { password, host } = first.address
for (const server of [first, second])
  await server.query(`CREATE ROLE shared SUPERUSER LOGIN PASSWORD '${password}'`)
const cluster = await startDevCluster({ directory: join(folder, 'cluster'), members: 1, ports: 'free' })
t.teardown(() => cluster.close())

/** The one address of a database. A failover breaks its connections. */
async function openRelay() {
  let target = first
  const sockets: Socket[] = []
  const server = createServer((program) => {
    const pair = [program, dial(target.address.port, host)] as const
    for (const socket of pair) socket.on('error', () => pair.map((one) => one.destroy()))
    program.pipe(pair[1]).pipe(program)
    sockets.push(...pair)
  })
  await once(server.listen(0, host), 'listening')
  return {
    port: (server.address() as AddressInfo).port,
    close: () => server.close(),
    failOver: (to: Postgres) => {
      target = to
      for (const socket of sockets.splice(0)) socket.destroy()
    },
  }
}

async function copyTable(database: string): Promise<void> {
  const [{ rows }] = (await first.query(
    'SELECT json_agg(t)::text AS rows FROM tranca_numbers t',
    database,
  )) as [{ rows: string }]
  const values = `json_populate_recordset(NULL::tranca_numbers, $rows$${rows}$rows$)`
  await second.query(
    `DELETE FROM tranca_numbers; INSERT INTO tranca_numbers SELECT * FROM ${values}`,
    database,
  )
}

async function until(what: string, isDone: () => Promise<boolean>): Promise<void> {
  for (const endMs = performance.now() + PATIENCE_MS; !(await isDone()); await delay(100))
    if (performance.now() > endMs) throw new Error(`it never happened that ${what}`)
}

// They mostly wait for the cluster's timers.
t.jobs = 3
for (const client of ['python', 'django', 'java'] as const) {
  t.test(client, async (t) => {
    const program = await drivers[client]({ folder, signal: new AbortController().signal })
    const relay = await openRelay()
    const session = await connect({ addresses: cluster.addresses, namespace: client, ttlMs: 600_000 })
    const started: Driver[] = []
    t.teardown(() => Promise.all([...started.map((driver) => driver.kill()), session.close(), relay.close()]))
    const start = (port: number, which = program): Driver => {
      const env = {
        ...{ TRANCA_ADDRESSES: cluster.addresses.join(), TRANCA_NAMESPACE: client, ERP_WORKER: client },
        ...{
          ERP_TTL_MS: '60000',
          ERP_ENGINE: 'postgresql',
          ERP_HOST: host,
          ERP_PORT: String(port),
          ERP_POOL: '3',
        },
        ...{ ERP_USER: 'shared', ERP_PASSWORD: password, ERP_DATABASE: client },
      }
      started.push(new Driver(which, env, join(folder, `${client}.log`)))
      return started.at(-1)!
    }
    let id = 0
    // Django's programs draw inside its own `atomic`.
    const usual: Form = client === 'django' ? 'hook' : 'transaction'
    const play = (driver: Driver, form: Form, ...steps: Step[]) =>
      driver.play({ id: ++id, form, sequence, steps: [['draw'], ...steps] })
    /** A pool may first hand out the connections that a failover has broken. */
    const post = async (driver: Driver, broken = 0): Promise<string> => {
      const { error, message, numbers } = await play(driver, usual)
      if (error === 'driver' && broken > 0) return post(driver, broken - 1)
      if (error !== undefined) throw new Error(`${error}: ${message}`)
      return numbers![0]!
    }
    const missing = async (inDoubt: boolean): Promise<number[]> => {
      const { databases } = await session.request({ op: 'sequence.databases', namespace: client })
      return databases[0]!.missing
        .filter((range) => range.inDoubt === inDoubt)
        .flatMap(({ from, count }) => Array.from({ length: count }, (_, at) => Number(from) + at))
    }
    const stateOf = async (value: string) => {
      const scope = { company: '', branch: '', period: '' }
      return (await session.request({ op: 'sequence.lookup', namespace: client, name: 'nf', scope, value }))
        .state
    }

    for (const server of [first, second]) await server.query(`CREATE DATABASE ${client}`)
    await second.query(dialects.at(-1)!.createTable, client)
    const erp = start(relay.port)
    t.strictSame(await erp.started, {})
    await post(erp)
    await copyTable(client)
    await post(erp)
    const [refusal, model] = await Promise.all(
      [program, nodeProgram('table')].map((one) => start(second.address.port, one).started),
    )
    t.equal(refusal!.error, 'databaseCopied', 'a copy is refused')
    const text = model!.message!.slice(model!.message!.indexOf('tranca_numbers was made'))
    t.match(
      refusal!.message!.replaceAll('\\n', '\n').replaceAll('\\', ''),
      text,
      'in the words of TypeScript',
    )

    // A complete copy of a server that has fallen silent is its successor.
    erp.freeze()
    await copyTable(client)
    const successor = start(second.address.port)
    t.strictSame(await successor.started, {}, 'a program starts on another server without a statement')
    await successor.stop()
    await second.query(
      `DELETE FROM tranca_numbers WHERE counter = '#server' AND serial_no = (${SERVER})`,
      client,
    )
    relay.failOver(second)
    process.kill(erp.pid, 'SIGCONT')
    const lost = [await post(erp, 3), await post(erp, 3)].map(Number).sort((a, b) => a - b)
    const doomed = start(relay.port)
    t.strictSame(await doomed.started, {}, 'and a running one follows')
    t.strictSame(await missing(false), [])

    const open: Step = ['sql', 'SELECT pg_sleep(600)']
    const acts = [play(erp, usual, open), play(erp, 'hook', open)]
    void play(doomed, usual, open)
    const sleepers = `SELECT 1 FROM pg_stat_activity WHERE datname = '${client}' AND wait_event = 'PgSleep'`
    await until('three transactions are open', async () => (await second.query(sleepers)).length === 3)
    doomed.freeze()
    relay.failOver(first)
    await doomed.kill()
    for (const { numbers } of await Promise.all(acts))
      await until('a holder returns its number', async () => (await stateOf(numbers![0]!)) === 'free')
    await until('the number of the dead process is held', async () => (await missing(true)).length === 1)
    await until('the lost numbers are named', async () => (await missing(false)).length >= lost.length)
    t.strictSame(await missing(false), lost)
    const unusable = [...lost, ...(await missing(true))]
    for (let count = 0; count < 3; count++) t.notOk(unusable.includes(Number(await post(erp, 3))))
    await erp.stop()
  })
}
