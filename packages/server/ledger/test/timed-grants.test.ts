// Tests timed grants, which the API calls seats: licenses that belong to a user's name for a time.
import t from 'tap'
import { type Client, granted, outcome, refused } from './kit.ts'
import { keyBody, LicenseWorld, type Product, rules, take } from './license-kit.ts'

const MINUTE_MS = 60_000
const seatOf = (user: string, more: object) =>
  ({ feature: '', product: 1, user, group: '', company: '', host: '', ...more }) as const
const acquire = (client: Client, user: string, durationMs = MINUTE_MS, more: object = {}) =>
  client.do({ op: 'seat.acquire', ...seatOf(user, more), durationMs })
const release = (client: Client, user: string, more: object = {}) =>
  granted(client.do({ op: 'seat.release', ...seatOf(user, more) })).wasHeld

function shop(product: Partial<Product> = {}, key: Record<string, unknown> = {}) {
  const world = new LicenseWorld()
  granted(
    world.install(keyBody([{ id: 1, quantity: 2, consumerKey: ['user'], ...product }], { sales: [1] }, key)),
  )
  const sessions = () =>
    world.read({ op: 'session.list', limit: 10 }).sessions as { session: number; holdsSeats?: boolean }[]
  const keepers = () => sessions().filter(({ holdsSeats }) => holdsSeats)
  return { world, a: world.open('a'), b: world.open('b'), keepers }
}

await t.test(
  'a seat has one grant, outlives its program and a failover, and any program ends it',
  async (t) => {
    const { world, a, b, keepers } = shop({ consumerKey: [] })
    const first = granted(acquire(a, 'ana'))
    t.match(first, { isNew: true, status: 'inUse', product: 1, units: 1 })
    a.do({ op: 'session.close' })
    world.failOver()
    b.resume()
    t.strictSame(granted(acquire(b, ' ANA')), { ...first, isNew: false })
    t.match(world.read({ op: 'license.grants', limit: 10 }).grants, [
      { client: 'seats', owner: '1/ana', user: 'ana', isSeat: true },
    ])
    t.equal(keepers().length, 1)
    t.strictSame(
      [...world.ledger.sessions.liveSessions()].map(({ session }) => session),
      [b.session],
      'only b can expire',
    )
    t.strictSame([world.used(1), release(b, 'ana'), release(b, 'ana'), world.used(1)], [1, true, false, 0])
    t.strictSame(keepers(), [])
  },
)

await t.test('each acquire sets the end anew, to a later or an earlier time', async (t) => {
  const { world, a, keepers } = shop()
  acquire(a, 'ana')
  world.pass(50_000)
  acquire(a, 'ana')
  world.pass(50_000)
  world.failOver()
  a.resume()
  t.equal(granted(acquire(a, 'ana', 1_000)).isNew, false)
  world.pass(1_000)
  t.strictSame([world.used(1), keepers()], [0, []])
  t.equal(granted(acquire(a, 'ana')).isNew, true)
})

await t.test('seats count with other grants, and a refusal has a ticket and names the program', async (t) => {
  const { world, a, b, keepers } = shop()
  take(a, 1, { user: 'ana' })
  take(a, 1, { user: 'bia' })
  t.match(refused(acquire(b, 'rui')), { cause: 'exhausted', ticket: String, holders: [{ user: 'ana' }] })
  t.match(world.read({ op: 'license.denials', limit: 10 }).denials, [{ client: 'b', user: 'rui' }])
  t.strictSame(keepers(), [], 'a refusal leaves no session behind')
  t.match(granted(acquire(b, 'ana', MINUTE_MS, { product: 0, feature: 'sales' })), { status: 'waived' })
})

await t.test('a seat that an administrator freed is noticed at the next acquire', async (t) => {
  const { world, a, b } = shop()
  const grant = granted(acquire(a, 'ana')).grant as number
  granted(b.do({ op: 'license.forceRelease', grant, coolDownMs: 10_000, reason: 'she has left' }))
  t.equal(outcome(acquire(a, 'ana')), 'coolDown')
  world.pass(10_000)
  t.equal(granted(acquire(a, 'ana')).isNew, true)
})

await t.test('an acquire is activity for an idle rule', async (t) => {
  const { world, a } = shop()
  granted(rules(a, 1, [{ kind: 'idle', product: 1, subject: { type: 'all', value: '' }, ms: 20_000 }]))
  acquire(a, 'ana')
  acquire(a, 'bia')
  world.pass(15_000)
  acquire(a, 'ana')
  world.pass(15_000)
  t.strictSame([release(a, 'ana'), release(a, 'bia')], [true, false])
})

await t.test('namespaces, installation types and all fields keep seats apart', async (t) => {
  const { world, a } = shop({ quantity: 9 })
  acquire(a, 'ana/sales')
  acquire(a, 'ana')
  const others = [{ group: 'sales' }, { company: '01' }, { host: 'pc' }, { product: 0, feature: '1' }]
  for (const other of others) t.equal(release(a, 'ana', other), false)
  t.equal(release(world.open('tenant', { namespace: 'other' }), 'ana'), false)
  t.equal(release(world.open('test', { installation: 'homologation' }), 'ana'), false)
  t.equal(release(a, 'ana'), true)
})

await t.test('a seat is still found after a key has changed the type of its namespace', async (t) => {
  const { world, a } = shop()
  acquire(a, 'ana')
  const namespaces = [
    { namespace: world.ledger.sessions.namespaceOf(a.session), installation: 'homologation' },
  ]
  granted(world.install(keyBody([{ id: 1, quantity: 2 }], {}, { serial: 2, namespaces })))
  t.equal(release(a, 'ana'), true)
})

await t.test('a product that counts sessions counts each seat', async (t) => {
  const { a } = shop({ consumerKey: ['session'] })
  t.strictSame(
    ['ana', 'bia', 'rui'].map((user) => outcome(acquire(a, user))),
    ['ok', 'ok', 'exhausted'],
  )
})

await t.test('bad fields are named', async (t) => {
  const { a } = shop()
  t.match(refused(acquire(a, '  ')), { field: 'user' })
  t.match(refused(acquire(a, 'a'.repeat(511))), { field: 'user', expected: /510/ })
  t.match(refused(acquire(a, 'ana', 999)), { field: 'durationMs', value: 999 })
  t.match(refused(acquire(a, 'ana', MINUTE_MS, { feature: 'sales' })), { field: 'product' })
})

await t.test('a memory limit refuses new seats, and keeps those that exist', async (t) => {
  const { world, a } = shop()
  acquire(a, 'ana')
  world.ledger.applyDuty({ op: 'memory.limited', limits: [{ kind: 'licenses', bytes: 0, roomBytes: 0 }] })
  t.strictSame([outcome(acquire(a, 'bia')), outcome(acquire(a, 'ana'))], ['memoryExceeded', 'ok'])
})

await t.test(
  'seats keep a tenant from being removed, until an administrator ends their session',
  async (t) => {
    const { world, a, b, keepers } = shop()
    acquire(a, 'ana')
    a.do({ op: 'session.close' })
    const { session } = keepers()[0]!
    const removal = {
      op: 'sequence.close',
      name: '*',
      isTenant: true,
      reason: 'the tenant has left us',
    } as never
    t.match(refused(b.do(removal)), { obstacle: 'session', session, client: 'seats' })
    granted(b.do({ op: 'session.end', session, reason: 'the tenant has left' }))
    t.equal(world.used(1), 0)
    t.equal(granted(acquire(b, 'ana')).isNew, true)
  },
)

await t.test('seats are no sign that a production program is connected', async (t) => {
  const { world, a, b } = shop()
  acquire(a, 'ana')
  for (const client of [a, b]) world.expire(client)
  t.strictSame([world.ledger.sessions.hasProductionSessions, world.used(1)], [false, 1])
})

await t.test("a program lists its own namespace's seats with their ends, page by page", async (t) => {
  const { world, a } = shop({ quantity: 5 })
  const other = world.open('other', { namespace: 'other' })
  acquire(a, 'ana')
  acquire(other, 'eva')
  take(a, 1, { user: 'bia' })
  acquire(a, 'caio')
  world.pass(10_000)
  acquire(a, 'ana')
  const list = (more = {}) => world.read({ op: 'seat.list', session: a.session, limit: 1, ...more })
  const [first, second] = [list(), list({ after: list().next })]
  const shown = [first, second].flatMap(
    ({ seats }) => seats as { user: string; sinceMs: number; endsMs: number }[],
  )
  t.strictSame(
    shown.map(({ user, sinceMs, endsMs }) => [user, endsMs - sinceMs]),
    [
      ['ana', 70_000],
      ['caio', 60_000],
    ],
  )
  t.strictSame([second.next, list({ product: 2 }).seats], [undefined, []])
})

await t.test('free units leave out those in use and those that a rule reserves', async (t) => {
  const free = ({ world, a }: ReturnType<typeof shop>) =>
    world.read({ op: 'seat.free', session: a.session, product: 1 })
  const counted = shop({ quantity: 5 })
  acquire(counted.a, 'ana')
  t.strictSame(free(counted), { units: 4 })
  granted(
    rules(counted.a, 1, [
      { kind: 'reserve', product: 1, subject: { type: 'user', value: 'boss' }, amount: 1 },
    ]),
  )
  t.strictSame(free(counted), { units: 3 })
  t.strictSame(free(shop({ nature: 'enabling', quantity: 1 })), {})
})
