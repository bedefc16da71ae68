// Needs: cluster
// A request is not a person: which unit it gets, and with whom it shares it.
import { writeFileSync } from 'node:fs'
import type { ServerResponse } from 'node:http'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { connect, type RequestOf } from '@tranca/client'
import { dayOf, formatKeyFile, type Product, signKey } from '@tranca/license-key'
import { exampleLicense } from '@tranca/license-key/example'
import { until } from '@tranca/tool/until'
import t, { type Test } from 'tap'
import type { Gate } from '../src/index.ts'
import { startGate } from './gate-kit.ts'

t.setTimeout(800_000)

const [WEB, NAMED, FULL, BY_HOST] = [4_001, 4_016, 4_000, 4_091]
const products: Product[] = [
  { id: WEB, name: 'Web', nature: 'concurrent', quantity: 2, consumerKey: [] },
  { id: NAMED, name: 'Named', nature: 'named', quantity: 3 },
  { id: FULL, name: 'Full', nature: 'concurrent', quantity: 2, consumerKey: ['user', 'group'] },
  { id: BY_HOST, name: 'By host', nature: 'concurrent', quantity: 2, consumerKey: ['host'] },
]
const features = [{ id: 'rest', name: 'REST', products: [WEB, NAMED, FULL] }]
const key = exampleLicense({ products, features })

type Call = readonly [gate: Gate, init?: RequestInit, query?: string]

async function start(t: Test, product?: number) {
  const uri = product === undefined ? {} : { feature: undefined, product }
  const kit = await startGate(t, uri, {}, key)
  const { admin, held } = kit
  /** Sends all calls at once. Gives the units in use when each one is at work or refused, and ends them. */
  const burst = async (calls: readonly Call[]) => {
    const refusals: string[] = []
    const answers = calls.map(async ([gate, init, query = '']) => {
      const answer = await fetch(`${gate.url}/rest/${query}/slow`, { method: 'POST', ...init })
      const text = await answer.text()
      if (!answer.ok) refusals.push(JSON.parse(text).type)
    })
    await until('each call is at work or refused', () => held.length + refusals.length >= calls.length)
    // A GET reaches the service before it has its unit.
    const units = await until('a unit is in use', async () => (await inUse()) || undefined)
    for (const response of held.splice(0)) response.end()
    await Promise.all(answers)
    await until('all units are free', async () => (await inUse()) === 0)
    return { units, refusals }
  }
  const inUse = async () =>
    (await admin.request({ op: 'license.list', installation: 'production' })).products.reduce(
      (sum, { used }) => sum + used,
      0,
    )
  let version = 0
  const setRules = async (...rules: RequestOf<'license.rules'>['rules']) => {
    const session = await connect({ addresses: kit.place.address, namespace: 'erp' })
    await session.request({ op: 'license.rules', version: ++version, rules })
    await session.close()
  }
  return { ...kit, burst, inUse, setRules }
}

const times = <T>(count: number, make: (at: number) => T): T[] =>
  Array.from({ length: count }, (_, at) => make(at))

await t.test('no request takes a named unit', async (t) => {
  const { gate, burst } = await start(t)
  t.strictSame(await burst(times(5, () => [gate])), { units: 4, refusals: ['exhausted'] })
})

await t.test('a path with only a named product says so', async (t) => {
  const { gate } = await start(t, NAMED)
  t.match(await (await fetch(`${gate.url}/rest`)).json(), { type: 'notAssigned', detail: /never gets one/ })
})

for (const product of [FULL, BY_HOST]) {
  await t.test(`two gates share no unit of product ${product}`, async (t) => {
    const { gate, open, burst } = await start(t, product)
    const other = await open()
    const refusals = ['exhausted', 'exhausted']
    t.strictSame(await burst([[gate], [other], [gate], [other]]), { units: 2, refusals })
  })
}

await t.test('rules apply to the host and the network of the gate', async (t) => {
  const { gate, burst, setRules } = await start(t, FULL)
  for (const subject of [
    { type: 'host', value: hostname() },
    { type: 'network', value: '127.0.0.0/8' },
  ] as const) {
    await setRules({ kind: 'max', product: 0, subject, amount: 1 })
    t.strictSame(await burst([[gate], [gate]]), { units: 1, refusals: ['overMax'] }, subject.type)
  }
})

await t.test('the cool-down of one request keeps no other one out', async (t) => {
  const { gate, place, held, burst } = await start(t, FULL)
  const admin = await connect({ addresses: place.address, namespace: 'erp' })
  t.teardown(() => admin.close())
  const stopped = fetch(`${gate.url}/rest/slow`, { method: 'POST' })
  await until('the request is at work', () => held.pop())
  const { grant } = (await admin.request({ op: 'license.grants' })).grants[0]!
  await admin.request({ op: 'license.forceRelease', grant, reason: 'it hangs', coolDownMs: 600_000 })
  t.equal((await stopped).status, 503)
  t.strictSame(await burst([[gate], [gate]]), { units: 2, refusals: [] })
})

await t.test('an id shares a unit only with the same request', async (t) => {
  const { gate, burst, seen } = await start(t)
  const id = { 'x-request-id': 'page-1' }
  const streamed = (text: string) => ({
    headers: id,
    body: new Blob([text]).stream(),
    duplex: 'half' as const,
  })
  const large = 'x'.repeat(300_000)
  const cases: Record<string, readonly [units: number, make: (at: number) => Call]> = {
    'no body': [1, () => [gate, { headers: id, method: 'GET' }]],
    'the same body': [1, () => [gate, { headers: id, body: large }]],
    'the same stream': [1, () => [gate, streamed(large)]],
    'an empty stream': [1, () => [gate, streamed('')]],
    'the headers of an attempt': [
      1,
      (at) => [
        gate,
        { headers: { 'idempotency-key': 'k', 'x-request-id': `${at}`, 'x-retry-count': `${at}` } },
      ],
    ],
    'two requests, each twice': [2, (at) => [gate, { headers: id, body: `${at % 2}` }]],
    'other bodies': [4, (at) => [gate, { headers: id, body: `${large}${at}` }]],
    'other streams': [4, (at) => [gate, streamed(`${at}`)]],
    'other paths': [4, (at) => [gate, { headers: id }, `${at}`]],
    'other methods': [4, (at) => [gate, { headers: id, method: ['POST', 'PUT', 'PATCH', 'DELETE'][at]! }]],
    'other callers': [4, (at) => [gate, { headers: { ...id, authorization: `Bearer ${at}` } }]],
    'bodies too large to compare': [4, () => [gate, streamed(large.repeat(4))]],
    'no id': [4, () => [gate, { headers: { 'x-request-id': '' } }]],
  }
  for (const [title, [units, make]] of Object.entries(cases)) {
    seen.length = 0
    const count = units === 1 ? 3 : 4
    t.strictSame(await burst(times(count, make)), { units, refusals: [] }, title)
    if (title.startsWith('the same'))
      t.equal(seen.filter((one) => one.endsWith(` ${large}`)).length, count, 'whole')
  }
  const tenCalls = await burst(times(10, (at) => [gate, { headers: id, body: `${large}${at}` }]))
  t.strictSame(tenCalls, { units: 4, refusals: times(6, () => 'exhausted') })
  for (const body of [null, 'order']) {
    const flood = await burst(times(20, () => [gate, { headers: id, body }]))
    t.strictSame(flood, { units: 4, refusals: times(14, () => 'exhausted') }, 'only three share a unit')
  }
})

await t.test('without an emergency key, the gate has all its units again after an outage', async (t) => {
  const { open, place, held, burst } = await start(t, FULL)
  const gate = await open({ ttlMs: 2_000 })
  const atWork = times(2, () => fetch(`${gate.url}/rest/slow`, { method: 'POST' }))
  await until('both are at work', () => held.length === 2)
  held.length = 0
  await place.stop()
  for (const answer of atWork) t.has(await (await answer).json(), { type: 'licenseLost' })
  await place.start()
  t.strictSame(await burst([[gate], [gate]]), { units: 2, refusals: [] })
})

await t.test(
  'with an emergency key, requests go on through an outage, and count again after it',
  async (t) => {
    const { open, place, admin, vendor, held, inUse, burst } = await start(t, FULL)
    const file = join(t.testdirName, 'today.json')
    const day = { day: dayOf(Date.now(), 0), utcOffsetMinutes: 0 }
    const body = {
      format: 1,
      kind: 'emergency',
      installationId: 'example-1',
      serial: 2,
      number: 1,
      ...day,
    } as const
    writeFileSync(file, formatKeyFile(signKey(body, vendor.privateKeyPem)))
    const options = {
      ttlMs: 2_000,
      emergency: { file, vendorPublicKey: vendor.publicKeyPem, afterMs: 2_000 },
    }
    const gate = await open(options)
    const begin = async (at: Gate): Promise<[Promise<Response>, ServerResponse]> => [
      fetch(`${at.url}/rest/slow`, { method: 'POST' }),
      await until('the request is at work', () => held.pop()),
    ]
    const isServed = async (at: Gate) => (await fetch(`${at.url}/rest`, { method: 'POST' })).ok
    const before = await begin(gate)
    const grants = async () => (await admin.request({ op: 'license.grants' })).grants
    const lost = (await grants())[0]!.session
    await place.stop()
    const late = await open(options)
    await until('the emergency has begun', () => isServed(gate))
    await until('the emergency has begun', () => isServed(late))
    const during = await begin(late)
    await place.start()
    const takenAnew = async () => (await grants()).filter(({ session }) => session !== lost).length
    await until('both units are taken anew', async () => (await takenAnew()) === 2)
    t.equal(await isServed(gate), false, 'the contract counts again')
    t.equal(await inUse(), 2)
    for (const [answer, response] of [before, during]) {
      response.end('done')
      t.equal(await (await answer).text(), 'done')
    }
    await until('all units are free', async () => (await inUse()) === 0)
    t.strictSame(await burst([[gate], [late], [gate]]), { units: 2, refusals: ['exhausted'] })
  },
)
