// Members before 0.6.0 ignore fields that the client relies on, so the client must not work with them.
import { join } from 'node:path'
import { formatKeyFile, generateKeyPair, signKey } from '@tranca/license-key'
import t from 'tap'
import { Admin, Connector, connect } from '../src/index.ts'
import { fakeCluster } from './fake-cluster.ts'

const refusal = {
  code: 'levelTooLow',
  message: /upgrade the members first$/,
  detail: { version: '0.5.0' },
}

function clusterOf(software: string) {
  const kit = fakeCluster()
  kit.cluster.software = software
  const requests = () => kit.cluster.seen.map(({ op }) => op).filter((op) => op !== 'hello')
  const restartAs = (version: string) => {
    kit.cluster.software = version
    for (const node of kit.cluster.nodes) node.cutAll()
  }
  return { ...kit, requests, restartAs, options: { ...kit.reach, namespace: 'test' } }
}

await t.test('a session is refused at once, and sends nothing', async (t) => {
  const { world, options, requests } = clusterOf('0.5.0')
  await t.rejects(world.until(connect(options), 100), refusal)
  t.strictSame(requests(), [])
})

await t.test('0.6.0 and every later version are accepted', async (t) => {
  for (const version of ['0.6.0', '0.10.0', '0.50.1', '1.0.0']) {
    const { world, options } = clusterOf(version)
    const session = await world.until(connect(options))
    t.equal(session.status, 'live', version)
    await world.until(session.close())
  }
})

await t.test('a session is lost if an old member takes over', async (t) => {
  const { world, options, restartAs } = clusterOf('0.6.0')
  const session = await world.until(connect(options))
  const lock = await world.until(session.owner('ana').lock('a'))
  restartAs('0.5.0')
  await world.untilTrue(() => !lock.isHeld, 1_000)
  t.match(session.signal.reason, { code: 'sessionLost', cause: refusal })
})

await t.test('a connector begins no emergency, and works after the upgrade', async (t) => {
  const { world, options, restartAs } = clusterOf('0.5.0')
  const vendor = generateKeyPair()
  const day = '2026-03-01'
  const key = { format: 1, kind: 'emergency', serial: 2, installationId: 'example-1', number: 1 } as const
  const text = formatKeyFile(signKey({ ...key, day, utcOffsetMinutes: 0 }, vendor.privateKeyPem))
  const file = join(t.testdir({ 'today.json': text }), 'today.json')
  const wallMs = () => Date.parse(`${day}T12:00:00Z`)
  const emergency = { vendorPublicKey: vendor.publicKeyPem, file, wallMs }
  const tranca = new Connector({ ...options, emergency })
  tranca.on('emergencyBegan', () => t.fail('an emergency began'))
  await t.rejects(world.until(tranca.owner('ana').license(4_000), 100), refusal)
  await world.pass(600_000)
  await t.rejects(world.until(tranca.owner('ana').license(4_000), 100), refusal)
  restartAs('0.6.0')
  await world.untilTrue(() => tranca.isConnected, 6_000)
  t.ok((await world.until(tranca.owner('ana').lock('a'))).isHeld)
  await world.until(tranca.close())
})

await t.test('an admin sends the leader nothing, and works after the upgrade', async (t) => {
  const { world, reach, requests, restartAs } = clusterOf('0.5.0')
  const admin = new Admin(reach)
  const read = () => world.until(admin.request({ op: 'lock.get', namespace: 'test', name: 'a' }), 1_000)
  await t.rejects(read(), refusal, 'a request that waits for the leader')
  await t.rejects(read(), refusal, 'a later request')
  t.throws(() => admin.watch({ namespace: 'test' }), refusal)
  t.strictSame(requests(), [])
  restartAs('0.6.0')
  await world.pass(100)
  await t.resolves(read())
  await admin.close()
})

await t.test(
  'a member that would let a second call into a lock is asked for no lock, also after a failover',
  async (t) => {
    const { world, cluster, options, requests, restartAs } = clusterOf('0.7.0')
    const session = await world.until(connect(options))
    const owner = session.owner('u')
    const tooOld = { code: 'levelTooLow', message: /upgrade all members before the libraries/ }
    cluster.fate = () => 'lose'
    const resent = t.rejects(owner.lock('a'), tooOld)
    await world.pass(1)
    cluster.fate = () => 'pass'
    cluster.features.length = 0
    restartAs('0.6.0')
    await world.until(resent)
    const before = requests().length
    await t.rejects(world.until(owner.withLock('a', () => t.fail('it runs'))), tooOld)
    await t.rejects(world.until(owner.bundle([{ op: 'lock.acquire', locks: [{ name: 'a' }] }])), tooOld)
    t.strictSame([requests().length, cluster.ledger.locks.size], [before, 0])
    t.equal(await world.until(owner.reserveCode('000123')), true, 'other calls work')
  },
)
