// Needs: cluster, git
// The real build of the first release, made from the history of this checkout: its cluster, its client, its command line.
import { execFile } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import { promisify } from 'node:util'
import type * as Client from '@tranca/client'
import { connect } from '@tranca/client'
import * as DevClusters from '@tranca/dev-cluster'
import t from 'tap'
import { binOf, buildRelease, clientOf, releases } from '../src/earlier-build.ts'

const first = await buildRelease(releases.first)
const load = (file: string) => import(pathToFileURL(file).href)
const oldClient = (await load(clientOf(first))) as typeof Client
const oldClusters = (await load(join(first, 'packages/cli/dist/src/dev-cluster.js'))) as typeof DevClusters

await t.test('a cluster with TLS is killed and starts with this version; its programs go on', async (t) => {
  const home = mkdtempSync(join(tmpdir(), 'tranca-first-'))
  const node = async (...args: string[]) =>
    (await promisify(execFile)(process.execPath, args, { cwd: home })).stdout
  const vendor = (line: string) =>
    node(join(first, 'packages/vendor/bin/tranca-vendor.js'), ...line.split(' '))
  const products = [
    { id: 4000, quantity: 1 },
    { id: 4092, quantity: 5 },
  ]
  const order = {
    format: 1,
    customer: { id: 'C', name: 'C' },
    installationId: 'acme',
    utcOffsetMinutes: 0,
    products,
  }
  writeFileSync(join(home, 'order.json'), JSON.stringify(order))
  await vendor('keypair --out .')
  await vendor('issue --order order.json --out key.json')
  const options = {
    directory: join(home, 'cluster'),
    ports: 'free',
    tls: true,
    vendorPublicKey: join(home, 'vendor-public.pem'),
  } as const
  const patience = { timeoutMs: 120_000 }
  let cluster = await oldClusters.startDevCluster(options)
  t.teardown(() => cluster.close().finally(() => rmSync(home, { recursive: true, force: true })))
  await cluster.whenReady(patience)

  const { addresses, network } = cluster
  const session = await oldClient.connect({ addresses, ...network, namespace: 'erp', ttlMs: 600_000 })
  t.teardown(() => session.close({ deadlineMs: 1 }).catch(() => {}))
  const admin = oldClient.openAdmin(addresses, { ...network, deadlineMs: 120_000 })
  t.teardown(() => admin.close())
  await admin.request({ op: 'key.install', file: readFileSync(join(home, 'key.json'), 'utf8') })
  const ana = session.owner('ana')
  const lock = await ana.lock('SA1')
  const grant = await ana.license(4000, { user: 'ana' })
  const spec = { kind: 'gapless', digits: 'decimal', width: 6, start: '000001' } as const
  const invoices = ana.sequence('nf', { spec })
  const reserved = await invoices.reserve()
  const waiting = session.owner('bia').lock('SA1', { waitMs: 600_000 })
  const explain = () => admin.request({ op: 'license.explain', product: 4000, user: 'bia' })
  const before = await explain()

  for (const { name } of cluster.members) await cluster.kill(name)
  await cluster.close()
  const sentMeanwhile = reserved.confirm()
  cluster = await DevClusters.startDevCluster(options)
  await cluster.whenReady(patience)

  await sentMeanwhile
  t.equal((await invoices.reserve()).value, '000002')
  await lock.release()
  t.ok((await waiting).token > lock.token, 'the request that waited gets the lock')
  t.strictSame(await explain(), before, 'an answer whose fields have moved')
  // The leader replicates each member's start some ticks after it has heard of it.
  const counted = async () =>
    (await admin.request({ op: 'member.list' })).members.map(({ starts }) => starts > 0)
  const untilMs = performance.now() + patience.timeoutMs
  while ((await counted()).includes(false) && performance.now() < untilMs) await pause(50)
  t.strictSame(await counted(), [true, true, true], 'and the other one')
  await grant.release()

  const today = await connect({ addresses, ...network, namespace: 'erp' })
  t.equal((await today.owner('db').lease(4092, 1)).units, 1, 'the client of today')
  await today.close()

  const {
    ca,
    admin: { cert, key },
  } = cluster.tls!
  for (const line of ['status', 'member list', 'license list', 'key show', 'sequence list', 'session list']) {
    const access = [
      '--addresses',
      addresses.join(),
      '--ca',
      ca,
      '--cert',
      cert,
      '--key',
      key,
      '--timeout',
      '60s',
    ]
    t.ok(JSON.parse(await node(binOf(first), ...line.split(' '), ...access, '-o', 'json')), line)
  }
  await session.close()
})
