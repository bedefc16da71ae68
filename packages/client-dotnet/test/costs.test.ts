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
/** The time for which the gateway holds a request, unless the request prefers less. */
const LONG_HOLD_MS = 25_000
const patience = { pollMs: 100, timeoutMs: 60_000 }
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
    const child = spawn(command!, [...program, 'Costs', gateway.url, namespace, database], {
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
        const costs: Awaited<ReturnType<typeof costOf>>[] = []
        for (let round = 0; round < 3; round++) costs.push(await costOf(() => say(`request ${workMs}`)))
        // The check of the table and the leader's own duties also make an entry now and then.
        const least = (count: 'entries' | 'commands') => Math.min(...costs.map((cost) => cost[count]))
        t.strictSame([least('entries'), least('commands')], [4, 5], `${workMs} ms of work`)
      }
    })

    await t.test('a number is also confirmed if the release of its lock cannot carry that', async (t) => {
      t.strictSame((await say('confirmations')).split(' '), Array(7).fill('confirmed'))
    })

    await t.test('a seat says when a smaller key no longer covers it', async (t) => {
      t.equal(await say('seat bia'), 'covered False')
      await installKey(1)
      t.strictSame([await say('seat ana'), await say('seat bia')].sort(), ['covered False', 'exhausted True'])
    })

    await t.test('calls that wait send nothing, and leave a frozen gateway', async (t) => {
      const gateways = await RudeGateways.start(gateway.url)
      t.teardown(() => gateways.close())
      let frozen: number | undefined
      gateways.conduct = ({ gateway }) => ({
        until: () => (gateway === frozen ? new Promise(() => undefined) : Promise.resolve()),
      })
      const asked = () => gateways.arrived.filter(({ what }) => what === 'POST /v1/ops/lock.acquire')
      const probes = () => gateways.arrived.filter(({ what }) => what.includes('name=probe')).length
      const held = await other.owner('rui').lock('busy')
      await say(`wait ${gateways.urls.join()} ${WAITERS}`)
      const byKey = () => [...Map.groupBy(asked(), ({ key }) => key).values()]
      const settled = () => byKey().filter((attempts) => attempts.length > 1).length === WAITERS
      await until('each call has got a 202', settled, patience)

      const [askedBefore, probesBefore] = [asked().length, probes()]
      const { commands } = await costOf(() => until('two probes', () => probes() >= probesBefore + 2, patience))
      // The first calls that got a 202 had few others beside them, so they asked once more for a short hold.
      t.ok(asked().length - askedBefore <= 8, `${asked().length - askedBefore} requests`)
      t.ok(commands <= 3, `${commands} commands, which renew sessions`)

      frozen = gateways.arrived.at(-1)!.gateway
      const frozenMs = performance.now()
      const hasMoved = () => byKey().every((attempts) => attempts.at(-1)!.gateway !== frozen)
      await until('all calls have moved', hasMoved, patience)
      const firstMs = asked().find((one) => one.atMs > frozenMs && one.gateway !== frozen)!.atMs
      const heldMs = byKey()
        .at(-1)!
        .findLast((one) => one.gateway === frozen)!.atMs
      t.ok(firstMs - heldMs < LONG_HOLD_MS, 'they did not wait for the end of their holds')
      await held.release()
      t.equal(await say('end'), 'served')
    })
  })
}
