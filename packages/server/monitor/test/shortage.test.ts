// Needs: cluster
// A real member, the sample catalog and the monitor's routes: the moment in which licenses are short.

import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Connector, connect, openAdmin, RefusedError, type RequestOf, type Session } from '@tranca/client'
import { startDevCluster } from '@tranca/dev-cluster'
import { openGateway } from '@tranca/gateway'
import {
  addDays,
  dayOf,
  formatKeyFile,
  generateKeyPair,
  isShortage,
  type LicenseKey,
  signKey,
} from '@tranca/license-key'
import { Random } from '@tranca/tool'
import { testSeed, testSeeds } from '@tranca/tool/random'
import { until } from '@tranca/tool/until'
import { checkCatalog, sampleCatalog } from '@tranca/vendor'
import t from 'tap'
import { explainAgain } from '../src/server/explain-again.ts'
import { importNamed } from '../src/server/import-named.ts'
import type { Connection } from '../src/server/lists/connections.ts'
import type { TimelineRow } from '../src/server/lists/history.ts'
import type { ProductUse } from '../src/server/lists/products.ts'
import type { Refusal } from '../src/server/lists/refusals.ts'
import type { SessionRow } from '../src/server/lists/sessions.ts'
import type { Holding } from '../src/server/names.ts'
import { Watch } from '../src/server/now.ts'
import type { OwnSite } from '../src/server/own-site.ts'
import { Readings } from '../src/server/readings.ts'
import type { Remedies } from '../src/server/remedies.ts'
import { monitorOptions } from '../src/server/routes.ts'
import { shortagesOf } from '../src/server/shortages.ts'
import type { Ticket } from '../src/server/tickets.ts'
import { ticketEn } from '../src/texts/ticket-en.ts'
import { callerWith } from './callers.ts'

t.setTimeout(300_000)
const { publicKeyPem, privateKeyPem } = generateKeyPair()
const cluster = await startDevCluster({
  directory: t.testdir(),
  members: 1,
  ports: 'free',
  vendorPublicKey: (at) => {
    writeFileSync(join(at, 'vendor.pem'), publicKeyPem)
    return join(at, 'vendor.pem')
  },
})
await cluster.whenReady()
const admin = openAdmin(cluster.addresses, { deadlineMs: 60_000 })
t.teardown(async () => {
  await admin.close()
  await cluster.close()
})
const open = () => connect({ addresses: cluster.addresses, namespace: 'erp', client: 'app' })
const catalog = checkCatalog(JSON.parse(readFileSync(sampleCatalog, 'utf8')), '')
let serial = 0

async function install(
  quantities: Readonly<Record<number, number>>,
  more: Partial<LicenseKey> = {},
): Promise<void> {
  const today = dayOf(Date.now(), 0)
  const key: LicenseKey = {
    ...{ format: 1, kind: 'license', serial: ++serial, customer: { id: 'C-1', name: 'Example' } },
    ...{ installationId: 'example', issuedAt: new Date().toISOString(), utcOffsetMinutes: 0 },
    ...{ validFrom: addDays(today, -1), validUntil: addDays(today, 90) },
    products: catalog.products.flatMap((one) =>
      one.id in quantities ? [{ ...one, quantity: quantities[one.id]! }] : [],
    ),
    features: catalog.features,
    modules: catalog.modules!,
    ...more,
  }
  await admin.request({ op: 'key.install', file: formatKeyFile(signKey(key, privateKeyPem)) })
}

/** Each call has readings of its own, so nothing is a second old. */
async function get<T>(path: string): Promise<T> {
  const url = new URL(`http://here/v1/monitor/${path}`)
  const route = monitorOptions().routes.find((one) => one.path === url.pathname)!
  let answer: unknown
  const send = (_status: number, value: unknown) => (answer = value)
  await route.answer(
    { query: url.searchParams, language: 'en', remote: 'here', send } as never,
    callerWith(admin),
  )
  return answer as T
}

const look = () => new Watch(new Readings()).look(admin)

async function refusalOf(asked: Promise<unknown>): Promise<RefusedError> {
  const error = await asked.catch((thrown: unknown) => thrown)
  if (error instanceof RefusedError) return error
  throw new Error(`not refused: ${error}`)
}

await t.test('three people are refused in Billing, and one idle holder makes room', async (t) => {
  await install({ 11: 2, 30: 1, 10: 12, 51: 20 })
  const session = await open()
  t.teardown(() => session.close())
  const enter = (user: string, module = 3) => session.owner(`t-${user}`).license({ module }, { user })
  const grants = []
  for (let at = 0; at < 15; at++) grants.push(await enter(`user${at}`))
  t.strictSame((await look()).shortages, { people: 0, rows: [] })
  const tickets: unknown[] = []
  for (const user of ['ana', 'bia', ...Array<string>(7).fill('caio')]) {
    tickets.push((await refusalOf(enter(user))).detail.ticket)
  }
  await refusalOf(enter('ana', 2))
  const rows = async () => {
    const { rows: found, wanted } = (await look()).shortages!
    return found.map(({ what, cause, people, free, total }) =>
      [what, cause, people, free, total, wanted?.[0]?.units, wanted?.[0]?.name].join(' '),
    )
  }
  t.strictSame(await rows(), ['Billing, Stock exhausted 3 0 15 3 Light user'])
  const adviceWith = async (product: number) => {
    const readings = new Readings()
    const { products } = (await readings.licenses.get(admin)).value
    const { wanted, undistributed } = await shortagesOf(
      (request) => admin.request({ op: 'license.explain', ...request }),
      (await readings.denials.get(admin)).value,
      {
        key: (await readings.key.get(admin)).value,
        products,
        missing: (await admin.request({ op: 'license.denials', missing: true })).missing!,
        undistributed: [{ product, name: '', units: 5 }],
      },
    )
    return { buy: wanted?.map((one) => one.product), distribute: undistributed?.map((one) => one.product) }
  }
  t.strictSame(await adviceWith(10), { buy: undefined, distribute: [10] }, 'undistributed units come first')
  t.strictSame(await adviceWith(51), { buy: [11], distribute: undefined }, 'unless they would not help')
  const { shortages, figures } = await look()
  t.strictSame([shortages!.people, shortages!.rows[0]!.names], [3, ['ana', 'caio', 'bia']])
  t.strictSame(
    shortages!.wanted!.map(({ name, units, modules }) => [name, units, modules]),
    [['Light user', 3, ['Billing', 'Stock']]],
    'one request for both modules',
  )
  t.strictSame([figures!.refused, figures!.refusedBy], [3, { exhausted: 3 }])
  t.strictSame(figures!.fullest, { product: 10, name: 'Full user', used: 12, total: 12 })

  const refused = async (query: string) =>
    (await get<{ rows: Refusal[] }>(`refusals?${query}`)).rows.map(
      ({ user, what, attempts }) => `${user} ${what} ${attempts}`,
    )
  t.strictSame(await refused('sort=user&product=billing'), [
    'ana Billing 1',
    'bia Billing 1',
    'caio Billing 7',
  ])
  t.strictSame(await refused(`ticket=${tickets[2]}`), ['caio Billing 7'], 'the ticket of the first attempt')
  const ticket = async () => {
    const { what, used, total, isFree, holders, more } = await get<Ticket>(`ticket?ticket=${tickets[0]}`)
    return [what, used, total, isFree, holders.length + more]
  }
  t.strictSame(await ticket(), ['Billing', 15, 15, false, 15])

  // The third one has the named unit, which a release does not free.
  const idle = grants[7]!
  for (const grant of grants) if (grant !== idle && grant.product !== 30) await grant.renew()
  const { holders } = await get<Remedies>(`remedies?products=${shortages!.rows[0]!.products}`)
  t.strictSame([holders[0]!.user, holders[0]!.featureName, holders.length], ['user7', 'Billing', 5])
  const reported = once(idle.signal, 'abort')
  await session.request({ op: 'license.forceRelease', grant: holders[0]!.grant, reason: 'idle' })
  await reported
  t.strictSame(idle.signal.reason.detail, { grant: idle.grant, reason: 'forced' })
  t.equal(grants.filter(({ signal }) => signal.aborted).length, 1)
  t.strictSame(await ticket(), ['Billing', 14, 15, true, 14])
  t.strictSame(await rows(), [], 'whoever tries now gets in')
  await enter('ana')
  t.strictSame(await rows(), ['Billing exhausted 2 0 15 2 Light user'])
  await install({ 11: 4, 30: 1, 10: 12, 51: 20 })
  t.strictSame((await look()).shortages, { people: 0, rows: [] }, 'the number that was asked for is enough')

  const faults = async (query = '') =>
    (await get<{ rows: TimelineRow[] }>(`timeline?show=faults&${query}`)).rows.filter(
      ({ kind }) => !kind.startsWith('finding.'),
    )
  const { atMs, untilMs } = await until('the shortage has ended', async () =>
    (await faults()).find((row) => row.untilMs),
  )
  t.strictSame(
    (await faults()).map(({ what, namespace }) => [what, namespace]),
    [['Light user (11) had no free unit; 3 users were refused: ana, bia, caio', 'erp']],
  )
  for (const show of ['incidents', 'recent']) {
    const { rows: incidents } = await get<{ rows: TimelineRow[] }>(`timeline?show=${show}&what=refused`)
    t.match(
      incidents.map(({ what }) => what).join(),
      '3 users were refused: ana, bia, caio; namespace erp',
      show,
    )
  }
  for (const [range, count] of [
    [`from=${untilMs}`, 1],
    [`from=${untilMs! + 1}`, 0],
    [`to=${atMs}`, 0],
  ] as const)
    t.equal((await faults(range)).length, count, range)
  t.ok((await get<{ rows: TimelineRow[] }>('timeline')).rows.some(({ kind }) => kind === 'license.key'))
  await t.rejects(faults('from=night'), { code: 'invalid', detail: { field: 'from' } })
})

await t.test('idle units of the other share are offered, and nothing is to be bought for them', async (t) => {
  const [product] = catalog.products.filter(({ id }) => id === 50)
  await install(
    {},
    // A key without any production units would give the development units to this client.
    {
      products: [
        { ...product!, quantity: 8, distribution: { production: 0, development: 8 } },
        { ...catalog.products.find(({ id }) => id === 11)!, quantity: 1 },
      ],
    },
  )
  const session = await open()
  t.teardown(() => session.close())
  await refusalOf(session.owner('db').license('database.server', { host: 'db-1', units: 4 }))
  const { rows, wanted = [] } = (await look()).shortages!
  const row = rows.find(({ names }) => names[0] === 'db')!
  t.strictSame(
    [row.cause, row.products, wanted.find((one) => one.product === 50)],
    ['notDistributed', [50], undefined],
  )
  const { shares, portal } = await get<Remedies>('remedies?products=50')
  t.strictSame(
    [shares, portal],
    [[{ product: 50, name: product!.name, installation: 'development', available: 8 }], undefined],
  )
  await t.rejects(get('remedies?products=a'), { code: 'invalid', detail: { field: 'products' } })
  t.strictSame(await get<OwnSite>('site'), { site: '', products: [] })
})

type Checkout = RequestOf<'license.checkout'>

await t.test('for any request, Explain, the ticket and a real check-out agree', async (t) => {
  const seed = testSeed()
  const random = new Random(seed)
  const counting = (id: number, ...consumerKey: string[]) => ({
    id,
    name: `P${id}`,
    nature: 'concurrent',
    quantity: 2,
    consumerKey,
  })
  await install(
    {},
    {
      products: [
        counting(1, 'user', 'group'),
        counting(2, 'user', 'callerGroup'),
        counting(3, 'session', 'owner'),
        { ...counting(4, 'user', 'company'), limitPerHost: 1 },
        { ...counting(5, 'host'), nature: 'processing', quantity: 4 },
        { ...counting(6, 'user'), nature: 'named', quantity: 1 },
      ] as LicenseKey['products'],
      features: [
        { id: 'a', name: 'A', products: [1, 6, 4] },
        { id: 'b', name: 'B', products: [2, 1], group: 'x' },
        { id: 'c', name: 'C', products: [3, 9] },
      ],
      modules: [
        { id: 1, name: 'M1', group: 'x', feature: 'a' },
        { id: 2, name: 'M2', group: 'y', feature: 'a' },
        { id: 3, name: 'M3', group: 'y', feature: 'c' },
      ],
    },
  )
  const sessions = [await open(), await open()]
  t.teardown(() => Promise.all(sessions.map((session) => session.close())))
  const rules = [
    { kind: 'exclude', product: 1, subject: { type: 'user', value: 'eva' } },
    { kind: 'reserve', product: 2, subject: { type: 'company', value: '01' }, amount: 1 },
    { kind: 'max', product: 3, subject: { type: 'host', value: 'h1' }, amount: 1 },
  ] as const
  await sessions[0]!.request({ op: 'license.rules', version: 1, rules })
  const wanted = [
    ...[1, 2, 3, 4].map((module) => ({ module })),
    ...['a', 'b', 'c'].map((feature) => ({ feature })),
    ...[1, 2, 3, 4, 5, 9].map((product) => ({ product })),
  ]
  const draw = (): Checkout => ({
    op: 'license.checkout',
    ...random.pick(wanted),
    owner: random.pick(['t1', 't2']),
    user: random.pick(['ana', 'ANA', 'bia', 'caio', 'eva', '']),
    group: random.pick(['01', '02', '']),
    company: random.pick(['01', '02', '']),
    host: random.pick(['h1', 'h2', 'h3', '']),
    units: random.pick([1, 1, 1, 2]),
    priority: random.pick([0, 0, 5]),
  })
  const held: { session: Session; owner: string; grant: number }[] = []
  const refused: { session: Session; request: Checkout; ticket: string }[] = []
  const seen = new Set<string>()
  const differences: object[] = []
  const checkOut = async (session: Session, request: Checkout, ticket?: string) => {
    const { op: _, ...fields } = request
    const explained = await explainAgain((one) => admin.request({ op: 'license.explain', ...one }), {
      ...fields,
      session: session.id,
    })
    const page = ticket === undefined ? undefined : await get<Ticket>(`ticket?ticket=${ticket}`)
    const real = await session.request(request).then(
      ({ grant, product, status }) => {
        held.push({ session, owner: request.owner, grant })
        return { cause: '', said: `${product} ${status}` }
      },
      ({ code, detail }: RefusedError) => {
        if (typeof detail.ticket === 'string') refused.push({ session, request, ticket: detail.ticket })
        return { cause: code, said: code }
      },
    )
    const said = explained.would === 'grant' ? `${explained.product} ${explained.status}` : explained.cause
    const shown = page && (page.isFree ? '' : page.cause)
    if (said !== real.said || (shown !== undefined && shown !== real.cause))
      differences.push({ request, real, said, shown })
    if (page !== undefined) seen.add(real.cause || 'granted')
  }
  for (let step = 0; step < 250; step++) {
    await checkOut(random.pick(sessions), draw())
    if (held.length > 0 && random.chance(0.25)) {
      const [{ session, owner, grant }] = held.splice(random.below(held.length), 1) as [(typeof held)[number]]
      await session.request({ op: 'license.checkin', owner, grant })
    }
    // An earlier refusal, in today's state.
    const [again] = refused.splice(random.below(Math.max(1, refused.length)), random.chance(0.7) ? 1 : 0)
    if (again !== undefined) await checkOut(again.session, again.request, again.ticket)
  }
  t.strictSame(differences, [], `seed ${seed}`)
  const missed = ['granted', 'exhausted', 'invalid', 'notInContract'].filter((one) => !seen.has(one))
  t.strictSame(missed, [], 'the tickets have met the usual answers')
})

await t.test('a search finds each holder of a lock or a semaphore, and a refusal counts them', async (t) => {
  const session = await open()
  t.teardown(() => session.close())
  await Promise.all(
    Array.from({ length: 1_040 }, (_, at) =>
      session.request({
        op: 'lock.acquire',
        owner: `reader-${at}.`,
        locks: [{ name: 'SA1', mode: 'shared' }],
      }),
    ),
  )
  await session.request({
    op: 'semaphore.acquire',
    owner: 'reader-1039.',
    name: 'jobs',
    permits: 1,
    total: 5,
  })
  const { rows } = await get<{ rows: Holding[] }>('holdings?sort=name&owner=reader-1039.')
  t.strictSame(
    rows.map(({ name, holders }) => [name, holders.length]),
    [
      ['jobs', 0],
      ['SA1', 32],
    ],
  )
  const { detail } = await refusalOf(
    session.request({ op: 'lock.acquire', owner: 'writer', locks: [{ name: 'SA1', mode: 'exclusive' }] }),
  )
  t.equal(detail.holderCount, 1_040)
  const own = await admin.request({ op: 'lock.get', namespace: 'erp', name: 'SA1', owner: 'reader-999.' })
  t.strictSame(
    own.holders.map(({ owner }) => owner),
    ['reader-999.'],
  )
})

await t.test('the page of locks says who waits, and since when', async (t) => {
  const session = await open()
  t.teardown(() => session.close())
  const lock = await session.owner('ana').lock('month-end')
  const waits = ['bia', 'caio'].map((owner) =>
    session.owner(owner).withLock('month-end', () => {}, { waitMs: -1 }),
  )
  await session.owner('dora').tryLock('month-end')
  const { rows } = await get<{ rows: Holding[] }>('holdings?name=month-end')
  t.strictSame(
    rows[0]!.waiters!.map(({ owner, client, sinceMs }) => [
      owner,
      client,
      sinceMs >= rows[0]!.holders[0]!.sinceMs,
    ]),
    [
      ['bia', 'app', true],
      ['caio', 'app', true],
    ],
  )
  const again = await get<{ kept: Holding[] }>(
    `holdings?name=month-end&keep=${encodeURIComponent(rows[0]!.id)}`,
  )
  t.strictSame(again.kept, rows, 'also when the page renews its rows')
  await Promise.all([lock.release(), ...waits])
})

await t.test('a named unit that an older gate has taken needs attention until it is free', async (t) => {
  await install({ 30: 20 })
  const session = await open()
  t.teardown(() => session.close())
  for (const user of ['request-1', 'request-team'])
    await (await session.owner(user).license(30, { user })).release()
  const users = async () =>
    (await look()).attention.filter(({ code }) => code === 'gateHasUnit').map(({ values }) => values.user)
  t.strictSame(await users(), ['request-1'])
  await session.request({ op: 'license.unassign', product: 30, user: 'request-1' })
  t.strictSame(await users(), [])
})

await t.test(
  'a seat is listed and freed like any other grant, and its next acquire notices that',
  async (t) => {
    await install({ 10: 500 })
    const tranca = new Connector({ addresses: cluster.addresses, namespace: 'shop', client: 'web' })
    t.teardown(() => tranca.close())
    const acquire = () => tranca.seat({ module: 3 }, { user: 'zelia', group: 'sales' }).acquire(3_600_000)
    const listed = async () =>
      (await get<{ rows: Connection[] }>('connections?user=zelia')).rows.map(({ grant, name }) => [
        grant,
        name,
      ])
    const { grant } = await acquire()
    await acquire()
    t.strictSame(await listed(), [[grant, 'Full user']])
    const [seat] = (await get<{ rows: Connection[] }>('connections?user=zelia')).rows
    const { rows } = await get<{ rows: SessionRow[] }>('sessions')
    t.strictSame(
      [seat!.isSeat, rows.filter(({ holdsSeats }) => holdsSeats).map(({ session }) => session)],
      [true, [seat!.session]],
      'the pages can tell the seat and its session from a connection',
    )
    const free = async (body: object) => {
      const session = await tranca.session()
      const route = monitorOptions().routes.find(({ path }) => path === '/v1/monitor/command')!
      const json = async () => ({ op: 'license.forceRelease', reason: 'idle', ...body })
      const principal = async () => ({ name: 'root', role: 'admin' })
      const withSession = (work: (session: Session) => unknown) => work(session)
      await route.answer({ json, send: () => undefined } as never, { admin, principal, withSession } as never)
    }
    await free({ grant, coolDownMs: 0 })
    t.strictSame(await listed(), [])
    const next = await acquire()
    t.strictSame([next.isNew, await listed()], [true, [[next.grant, 'Full user']]])
    await free({ grant: next.grant, coolDownMs: 600_000 })
    await t.rejects(acquire(), { code: 'coolDown' })
  },
)

/** Replaces the rules, and with `usageDays` the time for which use and refusals are kept. */
async function setRules(session: Session, rules: RequestOf<'license.rules'>['rules'], usageDays?: number) {
  const { version } = await admin.request({ op: 'license.rulesGet' })
  await session.request({
    op: 'license.rules',
    version: version + 1,
    rules,
    ...(usageDays !== undefined && { usageDays }),
  })
}

/** Opens a session in a cluster that has no rules and has forgotten the refusals of the earlier tests. */
async function openAfresh(): Promise<Session> {
  const session = await open()
  await setRules(session, [], 0)
  await setRules(session, [], 30)
  return session
}

const installOnly = (products: readonly object[], features: LicenseKey['features'] = []) =>
  install({}, { products: products as LicenseKey['products'], features, modules: [] })
const light = (quantity: number) => ({
  id: 11,
  name: 'Light',
  nature: 'concurrent',
  quantity,
  consumerKey: [],
})

await t.test('a product over its limit, or dropped while in use, has true figures', async (t) => {
  await installOnly([light(5)])
  const session = await openAfresh()
  t.teardown(() => session.close())
  for (const user of ['a', 'b', 'c', 'd', 'e']) await session.owner(user).license(11, { user })
  await installOnly([light(2)])
  const { ticket } = (await refusalOf(session.owner('ana').license(11, { user: 'ana' }))).detail
  const figures = async () => {
    const { attention, shortages, figures } = await look()
    const { rows } = await get<{ rows: ProductUse[] }>('products?installation=production')
    return {
      findings: attention
        .filter(({ code, values }) => code.startsWith('product') && values.product === 11)
        .map(({ code }) => code),
      first: [rows[0]!.name, rows[0]!.fill],
      fullest: figures!.fullest!.name,
      buy: shortages!.wanted!.map(({ units }) => units),
      idle: (await get<Remedies>('remedies?products=11')).holders.length,
      mayAsk: (await get<Ticket>(`ticket?ticket=${ticket}`)).mayAsk,
    }
  }
  const over = { first: ['Light', 'over'], fullest: 'Light', idle: 0, mayAsk: false }
  t.strictSame(await figures(), { ...over, findings: ['productOver'], buy: [4] })
  await installOnly([{ ...light(9), id: 10, name: 'Full' }])
  t.strictSame(await figures(), { ...over, findings: ['productDropped'], buy: [6] })
})

await t.test('who has got a seat since, or was only on a list of names, is not kept from work', async (t) => {
  await installOnly([light(1), { id: 31, name: 'Named', nature: 'named', quantity: 1 }])
  const session = await openAfresh()
  t.teardown(() => session.close())
  const first = await session.owner('ana').license(11, { user: 'ana' })
  const seat = { product: 11, user: 'bia' }
  const acquire = () => session.request({ op: 'seat.acquire', ...seat, durationMs: 60_000 })
  await refusalOf(acquire())
  t.equal((await look()).shortages!.people, 1)
  await first.release()
  await acquire()
  t.strictSame(await importNamed(session, 31, ['caio', 'dora']), {
    refused: [{ user: 'dora', code: 'exhausted' }],
  })
  const { shortages, attention } = await look()
  t.strictSame(
    [shortages, attention.filter(({ code }) => code === 'usersRefused')],
    [{ people: 0, rows: [] }, []],
  )
  await setRules(session, [], 0)
  await refusalOf(session.owner('eva').license(11, { user: 'eva' }))
  const unknown = await look()
  t.strictSame(
    [unknown.keepsNoRefusals, unknown.shortages, unknown.figures!.refused],
    [true, undefined, undefined],
  )
  await session.request({ op: 'seat.release', ...seat })
  await session.request({ op: 'license.unassign', product: 31, user: 'caio' })
})

await t.test('buying what the page asks for lets everybody in, and one unit fewer does not', async (t) => {
  const ids = [101, 102]
  const features = [{ id: 'any', name: 'Any', products: ids }]
  for (const seed of testSeeds(3)) {
    const random = new Random(seed)
    const session = await openAfresh()
    const buy = (quantities: readonly number[]) =>
      installOnly(
        ids.flatMap((id, at) => (quantities[at]! > 0 ? { ...light(quantities[at]!), id } : [])),
        features,
      )
    const seats = Array.from({ length: 12 }, (_, at) => ({
      ...random.pick([{ feature: 'any' }, { product: 101 }, { product: 102 }]),
      user: `u${at}`,
      company: random.pick(['01', '02']),
    }))
    type Seats = typeof seats
    const lackingOf = async (some: Seats) => {
      const lacking: Seats = []
      for (const seat of some) {
        await session
          .request({ op: 'seat.acquire', ...seat, durationMs: 600_000 })
          .catch(({ code }: RefusedError) => {
            if (isShortage(code)) lacking.push(seat)
            else if (code !== 'overMax') t.fail(`refused with ${code}`)
          })
      }
      return lacking
    }
    const release = (some: Seats) =>
      Promise.all(some.map((seat) => session.request({ op: 'seat.release', ...seat })))
    await buy([6, 6])
    await lackingOf(seats.slice(0, 6))
    const quantities = [random.integer(0, 3), random.integer(1, 3)]
    await buy(quantities)
    const company = (value: string) => ({ type: 'company', value }) as const
    await setRules(session, [
      {
        kind: 'reserve',
        product: random.pick(ids),
        subject: company(random.pick(['01', '03'])),
        amount: random.integer(0, 3),
      },
      { kind: 'max', product: random.pick(ids), subject: company('02'), amount: random.integer(2, 6) },
    ])
    const refused = await lackingOf(seats.slice(6))
    const { wanted = [] } = (await look()).shortages!
    const stillLacking = async (spared?: number) => {
      await buy(
        ids.map(
          (id, at) =>
            quantities[at]! +
            (wanted.find(({ product }) => product === id)?.units ?? 0) -
            Number(id === spared),
        ),
      )
      const { length } = await lackingOf(refused)
      await release(refused)
      return length
    }
    t.equal(await stillLacking(), 0, `seed ${seed}: ${refused.length} refused`)
    for (const { product } of wanted)
      t.not(await stillLacking(product), 0, `seed ${seed}: one fewer of ${product}`)
    await release(seats)
    await session.close()
  }
})

await t.test('the question of a refused user reaches the program of the longest holder', async (t) => {
  await installOnly([light(2)])
  const session = await openAfresh()
  const gateway = await openGateway({
    listen: '127.0.0.1:0',
    cluster: { nodes: cluster.addresses },
    ...monitorOptions(),
  })
  const stop = new AbortController()
  t.teardown(async () => {
    stop.abort()
    await Promise.all([gateway.close(), session.close()])
  })
  for (const user of ['ana', 'bia']) await session.owner(`thread-${user}`).license(11, { user })
  const { ticket } = (await refusalOf(session.owner('caio').license(11, { user: 'caio' }))).detail
  const events = await fetch(`${gateway.url}/v1/events?kinds=license.message,license.asked&namespace=erp`, {
    signal: stop.signal,
  })
  const ask = async () => {
    const body = JSON.stringify({ ticket, language: 'en' })
    const headers = { 'content-type': 'application/json' }
    return (await fetch(`${gateway.url}/v1/monitor/ticket/ask`, { method: 'POST', headers, body })).json()
  }
  t.strictSame([await ask(), await ask()], [{ isAsked: true }, { isAsked: false }], 'once in five minutes')
  let heard = ''
  for await (const text of events.body!.pipeThrough(new TextDecoderStream())) {
    heard += text
    if (/^data: .*license\.asked.*\n/m.test(heard)) break
  }
  const { kind, session: id, owner, reason } = JSON.parse(/^data: (.*license\.asked.*)$/m.exec(heard)![1]!)
  t.strictSame([kind, id, owner, reason], ['license.asked', session.id, 'thread-ana', ticketEn.asks])
})
