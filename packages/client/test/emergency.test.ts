// Needs: time
import { appendFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { formatKeyFile, generateKeyPair, signKey } from '@tranca/license-key'
import t from 'tap'
import { EmergencyAwareGrant } from '../src/emergency/emergency-aware-grant.ts'
import { Journal, markSettled, readLines, unsettledJournals } from '../src/emergency/journal.ts'
import { Connector, connect, type RequestOf, type Session } from '../src/index.ts'
import { settleUse } from '../src/internal.ts'
import { fakeCluster } from './fake-cluster.ts'

const HOUR_MS = 3_600_000
const vendor = generateKeyPair()
const day = '2026-03-01'
const key = { format: 1, kind: 'emergency', serial: 2, installationId: 'example-1', number: 1 } as const
const text = formatKeyFile(signKey({ ...key, day, utcOffsetMinutes: 0 }, vendor.privateKeyPem))

await t.test(
  'the option emergency of a single session, and a fallback, name what replaces them',
  async (t) => {
    const options = { ...fakeCluster().reach, namespace: 'test' }
    const emergency = { vendorPublicKey: vendor.publicKeyPem, fallback: {} }
    const withEmergency = { ...options, emergency }
    await t.rejects(connect(withEmergency), { name: 'RangeError', message: /expected new Connector\(/ })
    t.throws(() => new Connector(withEmergency), {
      name: 'RangeError',
      message: /expected emergency\.database/,
    })
    const { world, reach } = fakeCluster()
    const unset = { ...reach, namespace: 'test', emergency: undefined }
    const session = await world.until(connect(unset))
    t.equal(session.status, 'live', 'an option that is undefined is not given')
    await world.until(session.close())
  },
)

await t.test(
  'an emergency ends when the cluster is back, and a second close waits for the first',
  async (t) => {
    const { world, cluster, tranca } = lateEmergency(t.testdir({ 'today.json': text }))
    await world.untilTrue(() => tranca.isEmergency, 61_000)
    const ended: string[] = []
    tranca.on('emergencyEnded', (reason) => ended.push(reason))
    for (const node of cluster.nodes) node.isUp = true
    await world.untilTrue(() => ended.length > 0)
    t.strictSame([ended, tranca.isEmergency], [['cluster'], false])
    const session = await tranca.session()
    void tranca.close()
    await world.until(tranca.close())
    t.equal(session.status, 'ended')
  },
)

await t.test('a stall of the program does not begin an emergency', async (t) => {
  const { world, tranca } = lateEmergency(t.testdir({ 'today.json': text }))
  world.stall(70_000)
  await world.pass(50_000)
  t.equal(tranca.isEmergency, false)
  await world.untilTrue(() => tranca.isEmergency, 11_000)
  await world.until(tranca.close())
})

await t.test('the emergency does not begin while other programs may hold locks of the cluster', async (t) => {
  const kit = fakeCluster()
  for (const node of kit.cluster.nodes) node.isUp = false
  const file = join(t.testdir({ 'today.json': text }), 'today.json')
  const wallMs = () => Date.parse(`${day}T12:00:00Z`)
  const emergency = { vendorPublicKey: vendor.publicKeyPem, file, wallMs }
  const program = new Connector({ ...kit.reach, namespace: 'test', ttlMs: 120_000, emergency })
  await kit.world.untilTrue(() => program.isEmergency, 121_000)
  t.ok(kit.world.now() >= 120_000, `after ${kit.world.now()} ms`)
  const hasty = () =>
    new Connector({ ...kit.reach, namespace: 'test', emergency: { ...emergency, afterMs: 29_999 } })
  t.throws(hasty, {
    name: 'RangeError',
    message: /^emergency\.afterMs: 29999 given, expected 30000 to/,
  })
  await kit.world.until(program.close())
})

await t.test(
  'at the limit of sessions, a client waits, names the limit, and begins no emergency',
  async (t) => {
    const { world, cluster, reach } = fakeCluster()
    const refuse = () => {
      cluster.fate = ({ operation }) =>
        operation.op === 'session.open' ? { refuse: 'busy', detail: { field: 'sessions', max: 7 } } : 'pass'
    }
    refuse()
    const file = join(t.testdir({ 'today.json': text }), 'today.json')
    const wallMs = () => Date.parse(`${day}T12:00:00Z`)
    const emergency = { vendorPublicKey: vendor.publicKeyPem, file, wallMs }
    const options = { ...reach, namespace: 'test' }
    const message = /^(?!.*lead).*limit of 7 sessions/
    await t.rejects(world.until(connect(options), 31_000), { code: 'deadline', message })

    const tranca = new Connector({ ...options, emergency, patienceMs: 30_000, failFast: false })
    await t.rejects(world.until(tranca.owner('u').license(4_000), 31_000), { code: 'unreachable', message })
    await world.pass(120_000)
    t.equal(tranca.isEmergency, false)
    const waiting = Promise.all([connect(options), tranca.owner('u').lock('a')])
    await world.pass(10_000)
    cluster.fate = () => 'pass'
    const [session, lock] = await world.until(waiting)
    t.equal(lock.isHeld, true)
    await world.until(Promise.all([session.close(), tranca.close()]))

    refuse()
    const later = new Connector({ ...options, emergency, patienceMs: 30_000 })
    await world.pass(5_000)
    for (const node of cluster.nodes) {
      node.isUp = false
      node.cutAll()
    }
    await t.rejects(world.until(later.owner('u').lock('a'), 31_000), { message: /no leader was found/ })
    await world.pass(31_000)
    t.equal(later.isEmergency, true, 'a real outage after the refusal still begins an emergency')
    await world.until(later.close())
  },
)

await t.test('in an emergency, a seat is granted each time and journaled once', async (t) => {
  const { world, cluster, reach } = fakeCluster()
  for (const node of cluster.nodes) node.isUp = false
  const folder = t.testdir({ 'today.json': text })
  const wallMs = () => Date.parse(`${day}T12:00:00Z`)
  const emergency = { vendorPublicKey: vendor.publicKeyPem, file: join(folder, 'today.json'), wallMs }
  const tranca = new Connector({ ...reach, namespace: 'test', emergency })
  const seat = tranca.seat(4_000, { user: 'ana' })
  t.match(await world.until(seat.acquire(60_000)), { isEmergency: true, isNew: true, product: 4_000 })
  t.match(await seat.acquire(60_000), { isEmergency: true, isNew: false })
  t.strictSame([await seat.release(), await seat.release()], [true, false])
  const lines = [...readLines(unsettledJournals(folder)[0]!)]
  t.strictSame(
    lines.map(({ what }) => what),
    ['license', 'returned'],
  )
  await seat.acquire(60_000)
  cluster.fate = ({ operation }) => (operation.op === 'seat.acquire' ? { refuse: 'exhausted' } : 'pass')
  for (const node of cluster.nodes) node.isUp = true
  await world.untilTrue(() => !tranca.isEmergency)
  await t.rejects(world.until(seat.acquire(60_000)), { code: 'exhausted' }, 'the cluster decides again')
  await world.until(tranca.close())
})

/**
 * Starts a connector while the cluster is down, at 22:00 on the day for which its emergency key (the vendor's
 * permission to grant licenses without the cluster) is valid. The returned function `usage` reports the recorded
 * license usage as if at noon of the next day, and returns the total in unit-hours.
 */
function lateEmergency(folder: string) {
  const { world, cluster, reach } = fakeCluster()
  for (const node of cluster.nodes) node.isUp = false
  const time = { wallMs: Date.parse(`${day}T22:00:00Z`) }
  const file = join(folder, 'today.json')
  const emergency = { vendorPublicKey: vendor.publicKeyPem, file, wallMs: () => time.wallMs }
  const usage = async () => {
    const hours: RequestOf<'license.emergencyUse'>['hours'][number][] = []
    const request = async (report: RequestOf<'license.emergencyUse'>) => hours.push(...report.hours)
    const noonMs = Date.parse(`${day}T12:00:00Z`) + 24 * HOUR_MS
    await settleUse({ request } as unknown as Session, unsettledJournals(folder)[0]!, noonMs)
    return hours.reduce((sum, { unitMs }) => sum + unitMs, 0) / HOUR_MS
  }
  return { world, cluster, time, usage, tranca: new Connector({ ...reach, namespace: 'test', emergency }) }
}

await t.test('the usage of an emergency counts the units of each license', async (t) => {
  const { world, time, usage, tranca } = lateEmergency(t.testdir({ 'today.json': text }))
  const five = await world.until(tranca.owner('u').license(4_000, { units: 5 }))
  const one = await tranca.owner('u').license(4_000)
  time.wallMs += HOUR_MS / 2
  await five.release()
  time.wallMs += HOUR_MS
  await one.release()
  t.equal(await usage(), 5 * 0.5 + 1.5)
  await world.until(tranca.close())
})

await t.test('the usage of an emergency ends at midnight', async (t) => {
  const { world, time, usage, tranca } = lateEmergency(t.testdir({ 'today.json': text }))
  const grant = await world.until(tranca.owner('u').license(4_000))
  await tranca.seat(4_000, { user: 'ana' }).acquire(60_000)
  time.wallMs += 2 * HOUR_MS
  await world.untilTrue(() => !grant.isHeld)
  t.equal(await usage(), 2 + 2)
  await world.until(tranca.close())
})

await t.test('the usage of an emergency ends when the cluster refuses the program', async (t) => {
  const { world, cluster, time, usage, tranca } = lateEmergency(t.testdir({ 'today.json': text }))
  const grant = await world.until(tranca.owner('u').license(4_000))
  await tranca.seat(4_000, { user: 'ana' }).acquire(60_000)
  time.wallMs += HOUR_MS
  cluster.fate = ({ operation }) =>
    operation.op === 'session.open' ? { refuse: 'sessionsExceeded' } : 'pass'
  for (const node of cluster.nodes) node.isUp = true
  await world.untilTrue(() => !grant.isHeld)
  t.equal(await usage(), 1 + 1)
  await world.until(tranca.close())
})

await t.test('a connector that the cluster refuses has no emergency, and asks again', async (t) => {
  const { world, cluster, reach } = fakeCluster()
  for (const node of cluster.nodes) node.isUp = false
  const file = join(t.testdir({ 'today.json': text }), 'today.json')
  const emergency = {
    vendorPublicKey: vendor.publicKeyPem,
    file,
    wallMs: () => Date.parse(`${day}T12:00:00Z`),
  }
  const tranca = new Connector({ ...reach, namespace: 'test', emergency })
  const grant = await world.until(tranca.owner('u').license(4_000))
  t.ok(grant.isEmergency, 'it starts without the cluster')
  cluster.fate = ({ operation }) =>
    operation.op === 'session.open' ? { refuse: 'sessionsExceeded' } : 'pass'
  for (const node of cluster.nodes) node.isUp = true
  await world.pass(120_000)
  t.strictSame([tranca.isEmergency, grant.isHeld], [false, false])
  await t.rejects(world.until(tranca.owner('u').license(4_000)), { code: 'sessionsExceeded' })
  cluster.fate = () => 'pass'
  await world.untilTrue(() => tranca.isConnected, 6_000)
  await world.until(tranca.close())
})

await t.test(
  'without a key, patience counts from the call, and the error says what is missing',
  async (t) => {
    const { world, cluster, reach } = fakeCluster()
    const emergency = { vendorPublicKey: vendor.publicKeyPem, file: '' }
    const tranca = new Connector({ ...reach, namespace: 'test', emergency })
    await world.until(tranca.owner('u').license(4_000))
    for (const node of cluster.nodes) node.isUp = false
    cluster.kill()
    await world.pass(15_000)
    const sinceMs = world.now()
    await t.rejects(world.until(tranca.owner('u').license(4_000)), {
      code: 'unreachable',
      message: /within 90000 ms .*no emergency.*emergency\.file.*TRANCA_EMERGENCY/,
    })
    t.ok(Math.abs(world.now() - sinceMs - 90_000) < 1_000, `after ${world.now() - sinceMs} ms`)
    await world.until(tranca.close())
  },
)

await t.test('what comes after a settlement is settled the next time', async (t) => {
  const folder = t.testdir()
  const journal = new Journal(folder, 'erp')
  const line = { at: '', owner: 'u', what: 'returned', wanted: '4000' } as const
  journal.write(line)
  markSettled(journal.path, 1)
  t.same(unsettledJournals(folder), [])
  const number = { name: 'nf', company: '01', branch: '01', value: '7' }
  journal.write({ at: '', owner: 'u', what: 'number', number })
  t.same(unsettledJournals(folder), [journal.path])
})

await t.test('after an outage the program does not stand still until a unit is free', async (t) => {
  const options = { user: 'ana', waitMs: -1 }
  const grant = new EmergencyAwareGrant('u', { wanted: 4_000, options, grant: undefined })
  const asked: unknown[] = []
  const license = async (...request: unknown[]) => {
    asked.push(request)
    return { signal: new AbortController().signal }
  }
  await grant.takeAnew({ owner: () => ({ license }) } as unknown as Session)
  t.same(asked, [[4_000, { user: 'ana' }]])
})

await t.test('a line after half a line is read', async (t) => {
  const journal = new Journal(t.testdir(), 'erp')
  writeFileSync(journal.path, 'null\n{"at":"","ow')
  const line = { at: '', owner: 'joão', what: 'license', wanted: '4000' } as const
  journal.write(line)
  t.strictSame([...readLines(journal.path)], [line])
})

await t.test('the usage of a long emergency is reported', async (t) => {
  const file = join(t.testdir(), 'erp.emergency')
  const [hourMs, count] = [Date.parse(`${day}T00:00:00Z`), 150_000]
  const line = (what: string, atMs: number) =>
    `${JSON.stringify({ at: new Date(hourMs + atMs).toISOString(), owner: 'u', what, wanted: '"web"' })}\n`
  appendFileSync(
    file,
    Array.from({ length: count }, (_, at) => line('license', at * 10) + line('returned', at * 10 + 5)).join(
      '',
    ),
  )
  const hours: unknown[] = []
  const request = async (report: RequestOf<'license.emergencyUse'>) => hours.push(...report.hours)
  await settleUse({ request } as unknown as Session, file)
  t.strictSame(hours, [{ feature: 'web', product: 0, hourMs, unitMs: count * 5, checkouts: count, peak: 1 }])
})
