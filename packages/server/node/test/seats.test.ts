// Needs: cluster
// Tests license seats and lock leases against a real member, with one credential for all clients.
import { createHash } from 'node:crypto'
import { cpSync } from 'node:fs'
import { Connector, openAdmin } from '@tranca/client'
import { formatKeyFile, generateKeyPair, signKey } from '@tranca/license-key'
import { exampleLicense } from '@tranca/license-key/example'
import t from 'tap'
import { planRestore, restoreNode } from '../src/index.ts'
import { limits } from '../src/limits.ts'
import { TestCluster } from './cluster-kit.ts'

t.setTimeout(300_000)

const SEATS = 50_000
const HOUR_MS = 3_600_000
const vendor = generateKeyPair()
const directory = t.testdir({ 'vendor.pem': vendor.publicKeyPem })
const tokens = ['shop', 'root'].map((name) => ({
  name,
  role: name === 'root' ? 'admin' : 'client',
  sha256: createHash('sha256').update(name).digest('hex'),
}))
const cluster = await TestCluster.prepare(t, 1, directory)
const license = { vendorPublicKey: `${directory}/vendor.pem` }
await cluster.startNode(1, {
  access: { tokens, rights: [{ client: 'shop', namespaces: ['shop'] }] },
  license,
})
const admin = openAdmin(cluster.addresses, { auth: 'root', deadlineMs: 60_000 })
t.teardown(() => admin.close())
const key = exampleLicense({
  features: [],
  products: [{ id: 4_000, name: 'Full', nature: 'concurrent', quantity: SEATS, consumerKey: ['user'] }],
})
await admin.request({ op: 'key.install', file: formatKeyFile(signKey(key, vendor.privateKeyPem)) })

function server(): Connector {
  const tranca = new Connector({
    addresses: cluster.addresses,
    auth: 'shop',
    namespace: 'shop',
    ttlMs: 60_000,
  })
  t.teardown(() => tranca.close())
  return tranca
}

await t.test('50,000 seats fit under one credential, and the next server ends them', async (t) => {
  const first = server()
  const seat = (tranca: Connector, at: number) => tranca.seat(4_000, { user: `user-${at}`, group: 'sales' })
  for (let from = 0; from < SEATS; from += 1_000)
    await Promise.all(Array.from({ length: 1_000 }, (_, at) => seat(first, from + at).acquire(HOUR_MS)))
  await first.close()
  const second = server()
  await t.rejects(seat(second, SEATS).acquire(HOUR_MS), { code: 'exhausted', detail: { ticket: String } })
  t.match(await seat(second, 0).acquire(HOUR_MS), { isNew: false, isEmergency: false, status: 'inUse' })
  t.strictSame([await seat(second, 0).release(), await seat(second, 0).release()], [true, false])
  t.match(await seat(second, SEATS).acquire(HOUR_MS), { isNew: true })
  await t.rejects(seat(second, 1).acquire(30), { code: 'invalid', detail: { field: 'durationMs' } })
  await t.rejects(second.seat(4_000, {} as never).release(), { code: 'invalid', detail: { field: 'user' } })
  await second.close()
})

await t.test('leases have their own limit, which a refusal and the examination name', async (t) => {
  const { principalLeasesMax, principalSessionsMax } = limits
  t.teardown(() => void Object.assign(limits, { principalLeasesMax, principalSessionsMax }))
  Object.assign(limits, { principalLeasesMax: 5, principalSessionsMax: 2 })
  const tranca = server()
  const leases = Array.from({ length: 6 }, (_, at) => tranca.lockLease(`hook/${at}`))
  for (const lease of leases.slice(0, 4)) await lease.acquire(HOUR_MS)
  t.strictSame((await admin.request({ op: 'node.examine' })).examination.capacity?.nearLimits, [
    { namespace: 'shop', limit: 'principalLeasesMax', count: 4, max: 5, principal: 'shop' },
  ])
  await leases[4]!.acquire(HOUR_MS)
  const message = /this certificate or token may have 5 leases/
  await t.rejects(leases[5]!.acquire(HOUR_MS), { code: 'busy', detail: { field: 'leases', max: 5 }, message })
  await t.resolves(server().session(), 'another program still connects')
  await t.rejects(server().session({ deadlineMs: 2_000 }), {
    code: 'deadline',
    message: /limit of 2 sessions/,
  })
  t.equal(await leases[0]!.release(), true, 'a lease can be released at the limit')
  await t.resolves(leases[5]!.acquire(HOUR_MS))
})

await t.test('a restart keeps seats, and a restore ends them all', async (t) => {
  const lost = await TestCluster.prepare(t, 1, t.testdir())
  const operator = openAdmin(lost.addresses, { deadlineMs: 60_000 })
  t.teardown(() => operator.close())
  const run = async <T>(work: (tranca: Connector) => Promise<T>): Promise<T> => {
    await lost.startNode(1, { license })
    const tranca = new Connector({ addresses: lost.addresses, namespace: 'shop' })
    const result = await work(tranca).finally(() => tranca.close())
    await lost.stopNode(1)
    return result
  }
  const acquire = (tranca: Connector, user: string) => tranca.seat(4_000, { user }).acquire(HOUR_MS)
  await run(async (tranca) => {
    await operator.request({ op: 'key.install', file: formatKeyFile(signKey(key, vendor.privateKeyPem)) })
    await Promise.all(['ana', 'bia'].map((user) => acquire(tranca, user)))
  })
  const backup = `${lost.dataOf(1)}-backup`
  cpSync(lost.dataOf(1), backup, { recursive: true })
  const afterBackup = await run(async (tranca) => {
    t.equal((await acquire(tranca, 'ana')).isNew, false)
    return acquire(tranca, 'caio')
  })
  const config = lost.configOf(1)
  await restoreNode(await planRestore({ config, from: [backup] }), { config, by: 'maria' })
  await run(async (tranca) => {
    const used = async () =>
      (await operator.request({ op: 'license.list', installation: 'production' })).products[0]!.used
    t.strictSame([await used(), await tranca.seat(4_000, { user: 'bia' }).release()], [0, false])
    const again = await acquire(tranca, 'ana')
    t.strictSame([again.isNew, again.token > afterBackup.token, await used()], [true, true, 1])
  })
})
