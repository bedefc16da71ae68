// Needs: dotnet, databases, time
import { spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { connect, openAdmin } from '@tranca/client'
import { RudeGateways } from '@tranca/client-kit'
import { startDevCluster } from '@tranca/dev-cluster'
import { openGateway } from '@tranca/gateway'
import { formatKeyFile, generateKeyPair, signKey } from '@tranca/license-key'
import { exampleLicense, fullProduct } from '@tranca/license-key/example'
import { Postgres } from '@tranca/testbed/postgres'
import { until } from '@tranca/tool/until'
import t from 'tap'
import { compilers } from './compilers.ts'

t.setTimeout(800_000)

const vendor = generateKeyPair()
const directory = t.testdir({ 'vendor.pem': vendor.publicKeyPem })
const vendorPublicKey = join(directory, 'vendor.pem')
const cluster = await startDevCluster({ directory, members: 1, ports: 'free', vendorPublicKey })
t.teardown(() => cluster.close())
await cluster.whenReady()
const admin = openAdmin(cluster.addresses)
t.teardown(() => admin.close())
const gateway = await openGateway({ listen: '127.0.0.1:0', cluster: { nodes: cluster.addresses } })
t.teardown(() => gateway.close())
const postgres = await Postgres.open()
t.teardown(() => postgres.close())

const WAITERS = 1_000
/** A little less than the time after which the client gives up a request that is held long. */
const LONG_HOLD_MS = 34_000
const patience = { pollMs: 100, timeoutMs: 120_000 }
let serial = 0

async function costOf(work: () => Promise<unknown>) {
  const counts = async () => {
    const text = await (await fetch(`http://${cluster.members[0]!.admin}/metrics`)).text()
    const of = (name: string) => Number(new RegExp(`^tranca_${name}_total\\S* (\\d+)`, 'm').exec(text)![1])
    return { entries: of('entries'), commands: of('commands') }
  }
  const before = await counts()
  await work()
  const { entries, commands } = await counts()
  return { entries: entries - before.entries, commands: commands - before.commands }
}

for (const { name, missing, compile } of compilers) {
  await t.test(`compiled with ${name}`, { skip: missing ?? false }, async (t) => {
    const namespace = `costs-${randomUUID()}`
    const other = await connect({ addresses: cluster.addresses, namespace })
    t.teardown(() => other.close())
    const installKey = (units: number) => {
      const license = exampleLicense({ serial: ++serial, products: [fullProduct(units)] })
      return admin.request({ op: 'key.install', file: formatKeyFile(signKey(license, vendor.privateKeyPem)) })
    }
    await installKey(10)
    const { host, port, user, password } = postgres.address
    await postgres.query(`CREATE DATABASE erp_${serial}`)
    const database = `Driver=PostgreSQL Unicode;Server=${host};Port=${port};Database=erp_${serial};Uid=${user};Pwd=${password}`
    const sources = ['Entry.cs', 'Costs.cs'].map((file) =>
      fileURLToPath(new URL(`../../test/${file}`, import.meta.url)),
    )
    const [command, ...program] = await compile(t.testdir(), sources)
    const watched = await RudeGateways.start(gateway.url)
    t.teardown(() => watched.close())
    const checks = () => watched.arrived.filter(({ what }) => what.endsWith('sequence.checkTable')).length
    const child = spawn(command!, [...program, 'Costs', watched.urls[0]!, namespace, database], {
      stdio: ['pipe', 'pipe', 'inherit'],
    })
    t.teardown(() => void child.kill('SIGKILL'))
    const lines = createInterface(child.stdout)[Symbol.asyncIterator]()
    const say = async (step: string): Promise<string> => {
      child.stdin.write(`${step}\n`)
      return (await lines.next()).value ?? 'the program has ended'
    }

    await t.test('a seat, a lock and a draw make four entries, however long the work lasts', async (t) => {
      await say('request 0')
      for (const workMs of [0, 200, 2_000]) {
        const own: { entries: number; commands: number }[] = []
        for (let round = 0; round < 3; round++) {
          // The checks of the table follow a timer, and not the requests.
          const checksBefore = checks()
          const { entries, commands } = await costOf(() => say(`request ${workMs}`))
          const count = checks() - checksBefore
          own.push({ entries: entries - count, commands: commands - count })
        }
        // A check may straddle a measurement, and the leader's own duties also make an entry now and then.
        t.ok(
          own.some(({ entries, commands }) => entries <= 4 && commands === 5),
          `${workMs} ms of work: ${JSON.stringify(own)}`,
        )
      }
    })

    await t.test('a number is also confirmed if the release of its lock cannot carry that', async (t) => {
      t.strictSame((await say('confirmations')).split(' '), Array(7).fill('confirmed'))
    })

    await t.test('a seat says when a smaller key no longer covers it', async (t) => {
      t.equal(await say('seat bia'), 'covered False')
      await installKey(1)
      t.equal(await say('seat bia'), 'exhausted True')
    })

    await t.test('calls that wait send nothing, and leave a frozen gateway', async (t) => {
      const gateways = await RudeGateways.start(gateway.url)
      t.teardown(() => gateways.close())
      let frozen: number | undefined
      gateways.conduct = ({ gateway }) => ({
        until: () => (gateway === frozen ? new Promise(() => undefined) : Promise.resolve()),
      })
      const asked = () => gateways.arrived.filter(({ what }) => what === 'POST /v1/ops/lock.acquire')
      const probes = () => gateways.arrived.filter(({ what }) => what.includes('name=probe'))
      const held = await other.owner('rui').lock('busy')
      await say(`wait ${gateways.urls.join()} ${WAITERS}`)
      const byKey = () => [...Map.groupBy(asked(), ({ key }) => key).values()]
      const settled = () => byKey().filter((attempts) => attempts.length > 1).length === WAITERS
      await until('each call has got a 202', settled, patience)

      // With short holds, each call would ask again between any two probes. The calls need not pause at the same time.
      const havePaused = () => {
        const probeTimes = probes().map(({ atMs }) => atMs)
        const isPause = (fromMs: number, toMs = Number.POSITIVE_INFINITY) =>
          probeTimes.filter((atMs) => fromMs < atMs && atMs < toMs).length >= 3
        return byKey().every((all) => all.some(({ atMs }, at) => isPause(atMs, all[at + 1]?.atMs)))
      }
      await until('each call has sent nothing during three probes', havePaused, patience)
      const probesBefore = probes().length
      const { commands } = await costOf(() =>
        until('three probes', () => probes().length >= probesBefore + 3, patience),
      )
      // Renewals follow a timer, so their count depends on the machine's speed. It must not follow the waiting calls.
      t.ok(commands < WAITERS / 50, `${commands} commands, which renew sessions`)

      frozen = gateways.arrived.at(-1)!.gateway
      const frozenMs = performance.now()
      const hasMoved = () => byKey().every((attempts) => attempts.at(-1)!.gateway !== frozen)
      await until('all calls have moved', hasMoved, patience)
      const firstMs = asked().find((one) => one.atMs > frozenMs && one.gateway !== frozen)!.atMs
      const lastAtFrozen = byKey().flatMap(
        (attempts) => attempts.findLast((one) => one.gateway === frozen)?.atMs ?? [],
      )
      t.ok(firstMs - Math.min(...lastAtFrozen) < LONG_HOLD_MS, 'no call has waited for its own time limit')
      await held.release()
      t.equal(await say('end'), 'served')
    })
  })
}
