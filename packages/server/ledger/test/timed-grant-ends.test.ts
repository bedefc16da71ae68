// Tests when a seat (a timed grant) ends although its user keeps acquiring it: under a key that no longer covers it, and
// while the cluster is off.
import t from 'tap'
import type { Preview } from '../src/preview/types.ts'
import { type Client, granted, outcome, refused } from './kit.ts'
import { emergencyBody, keyBody, LicenseWorld, type Product, rules, take } from './license-kit.ts'

const HOUR_MS = 3_600_000
const DAY_MS = 24 * HOUR_MS
const WEEK_MS = 7 * DAY_MS
const ALL = { type: 'all', value: '' } as const
const dayMs = (day: string) => Date.parse(`${day}T00:00:00-03:00`)
const seatOf = (user: string, more: object) =>
  ({ feature: '', product: 1, user, group: '', company: '', host: '', ...more }) as const
const acquire = (client: Client, user: string, durationMs = WEEK_MS, more: object = {}) =>
  client.do({ op: 'seat.acquire', ...seatOf(user, more), durationMs })
const release = (client: Client, user: string) =>
  granted(client.do({ op: 'seat.release', ...seatOf(user, {}) }))
const limitOf = (client: Client, user: string, durationMs = WEEK_MS, more: object = {}) => {
  const { limitedBy, latestEndMs } = granted(acquire(client, user, durationMs, more))
  return limitedBy === undefined ? 'none' : [limitedBy, latestEndMs]
}
const full = (quantity: number, more: Partial<Product> = {}): Product => ({
  id: 1,
  quantity,
  consumerKey: ['user'],
  ...more,
})

function shop(products: Product[], more: Record<string, unknown> = {}, level?: number) {
  const world = new LicenseWorld({}, level)
  granted(world.install(keyBody(products, { sales: [1] }, more)))
  const erp = world.open('erp')
  let serial = 1
  const install = (next: Product[], terms: object = {}, features: Record<string, number[]> = {}) =>
    granted(world.install(keyBody(next, features, { ...terms, serial: ++serial })))
  const ends = () =>
    (world.read({ op: 'license.grants', limit: 10 }).grants as { endsMs: number }[]).map(
      ({ endsMs }) => endsMs,
    )
  const failOver = () => {
    world.failOver()
    erp.resume()
  }
  const switchOff = (ms: number) => {
    world.wallMs += ms
    failOver()
    world.calendar(world.wallMs)
    world.pass(0)
  }
  return { world, erp, install, ends, failOver, switchOff }
}

await t.test(
  'after the key has expired, a seat is extended for 24 hours, and keeps a later end',
  async (t) => {
    const { world, erp, ends, failOver, install } = shop([full(2)], { validUntil: '2026-11-21' })
    const granted7 = world.wallMs + WEEK_MS
    t.strictSame([limitOf(erp, 'ana', 20 * HOUR_MS), limitOf(erp, 'bia')], ['none', 'none'])
    world.pass(15 * HOUR_MS)
    failOver()
    const last = dayMs('2026-11-23')
    t.strictSame(
      [limitOf(erp, 'ana'), limitOf(erp, 'bia')],
      [
        ['expired', last],
        ['expired', granted7],
      ],
    )
    t.strictSame(ends(), [last, granted7])
    t.strictSame(limitOf(erp, 'ana', HOUR_MS), ['expired', last], 'a short seat is warned early')
    t.equal(ends()[0], world.wallMs + HOUR_MS)
    acquire(erp, 'ana')
    world.pass(last - world.wallMs)
    t.equal(outcome(acquire(erp, 'ana')), 'expired')
    granted(world.install(emergencyBody(1, '2026-11-23')))
    t.equal(limitOf(erp, 'ana', 30 * HOUR_MS), 'none')
    world.pass(25 * HOUR_MS)
    t.strictSame(limitOf(erp, 'ana'), ['expired', dayMs('2026-11-25')], 'from the end of the emergency key')
    install([full(2)])
    t.strictSame([limitOf(erp, 'ana'), limitOf(erp, 'bia')], ['none', 'none'])
  },
)

await t.test('a key without the product, the feature or the units limits its seats', async (t) => {
  const enabling = { id: 2, nature: 'enabling', quantity: 1 }
  const { world, erp, install, failOver } = shop([
    full(5),
    enabling,
    { id: 3, nature: 'onDemand', quantity: 9, metric: 'people' },
  ])
  const wanted = [{ product: 2 }, { product: 0, feature: 'sales' }, { product: 3 }, {}]
  for (const more of wanted) acquire(erp, 'ana', DAY_MS, more)
  granted(erp.do({ op: 'license.metric', product: 3, value: 9 }))
  const smaller = [full(5), { id: 3, nature: 'onDemand', quantity: 8, metric: 'people' }]
  install(smaller)
  const last = world.wallMs + DAY_MS
  world.pass(10 * HOUR_MS)
  install(smaller)
  world.calendar(world.wallMs)
  failOver()
  t.strictSame(
    wanted.map((more) => limitOf(erp, 'ana', WEEK_MS, more)),
    [['notInContract', last], ['notInContract', last], ['metricExceeded', last], 'none'],
    'a refreshed key does not begin the time anew',
  )
})

await t.test(
  'fewer units limit seats until the use fits, and overdraft counts as within the total',
  async (t) => {
    const { world, erp, install, failOver } = shop([full(4)])
    for (const user of ['ana', 'bia', 'rui', 'eva']) acquire(erp, user, DAY_MS)
    install([full(3, { overdraft: 1 })])
    t.equal(limitOf(erp, 'ana', DAY_MS), 'none')
    install([full(3)])
    t.strictSame(limitOf(erp, 'ana', DAY_MS), ['exhausted', world.wallMs + DAY_MS])
    world.pass(HOUR_MS)
    release(erp, 'eva')
    t.equal(limitOf(erp, 'ana', DAY_MS), 'none')
    install([full(2)])
    const last = world.wallMs + DAY_MS
    failOver()
    for (const user of ['ana', 'bia', 'rui'])
      t.strictSame(limitOf(erp, user), ['exhausted', last], 'a new time begins')
    world.pass(DAY_MS)
    t.strictSame(
      ['rui', 'bia', 'ana'].map((user) => outcome(acquire(erp, user))),
      ['ok', 'ok', 'exhausted'],
    )
  },
)

await t.test('neither a second seat nor a lingering unit prolongs the limit', async (t) => {
  const { world, erp, install } = shop([full(2)])
  granted(rules(erp, 1, [{ kind: 'linger', product: 1, subject: ALL, ms: HOUR_MS }]))
  const granted7 = world.wallMs + WEEK_MS
  acquire(erp, 'ana', HOUR_MS)
  acquire(erp, 'bia')
  install([full(1)])
  const last = world.wallMs + DAY_MS
  t.strictSame(limitOf(erp, 'ana', WEEK_MS, { host: 'pc' }), ['exhausted', last])
  world.pass(DAY_MS)
  t.equal(outcome(acquire(erp, 'ana')), 'exhausted')
  t.strictSame(
    limitOf(erp, 'bia', WEEK_MS, { host: 'pc' }),
    ['exhausted', granted7],
    'she still has her unit',
  )
})

await t.test('a smaller key that began while the cluster was off counts from its first day', async (t) => {
  const { world, erp, install, switchOff } = shop([full(2)])
  for (const user of ['ana', 'bia']) acquire(erp, user, DAY_MS)
  install([full(1)], { validFrom: '2026-11-22' })
  t.equal(limitOf(erp, 'ana', DAY_MS), 'none')
  switchOff(20 * HOUR_MS)
  t.strictSame(limitOf(erp, 'ana'), ['exhausted', dayMs('2026-11-23')])
  t.equal(world.used(1), 2)
})

await t.test('a missing hardlock, a rule and too many named users limit no seat', async (t) => {
  const { world, erp, install } = shop([full(2), { id: 2, nature: 'named', quantity: 2 }])
  for (const user of ['ana', 'bia']) for (const product of [1, 2]) acquire(erp, user, DAY_MS, { product })
  granted(rules(erp, 1, [{ kind: 'max', product: 1, subject: ALL, amount: 1 }]))
  install([full(2), { id: 2, nature: 'named', quantity: 1 }])
  granted(world.ledger.applyDuty({ op: 'hardlock.led', isMissing: true, graceMs: DAY_MS }))
  t.equal(outcome(acquire(erp, 'rui')), 'noHardlock')
  t.strictSame([limitOf(erp, 'ana'), limitOf(erp, 'ana', WEEK_MS, { product: 2 })], ['none', 'none'])
})

await t.test('an unassigned named user cannot extend a seat, until assigned again', async (t) => {
  const { world, erp } = shop([{ id: 1, nature: 'named', quantity: 1 }])
  const last = world.wallMs + HOUR_MS
  acquire(erp, 'ana', HOUR_MS)
  granted(erp.do({ op: 'license.unassign', product: 1, user: 'ana' }))
  world.pass(60_000)
  t.strictSame(
    [limitOf(erp, 'ana'), limitOf(erp, 'ana', WEEK_MS, { host: 'pc' })],
    [
      ['notAssigned', last],
      ['notAssigned', last],
    ],
  )
  granted(erp.do({ op: 'license.assign', product: 1, user: 'ana' }))
  t.equal(limitOf(erp, 'ana', 60_000), 'none')
  granted(erp.do({ op: 'license.unassign', product: 1, user: 'ana' }))
  acquire(erp, 'ana')
  world.pass(HOUR_MS)
  t.strictSame([outcome(acquire(erp, 'bia')), outcome(acquire(erp, 'ana'))], ['ok', 'exhausted'])
})

await t.test(
  'a seat ends while the cluster is off, for a night or a weekend, and a lock does not',
  async (t) => {
    const { world, erp, ends, switchOff } = shop([full(3)])
    const start = world.wallMs
    acquire(erp, 'ana', 8 * HOUR_MS)
    acquire(erp, 'bia', 2 * DAY_MS)
    acquire(erp, 'rui')
    granted(erp.lock('u1', 'order/1'))
    switchOff(15 * HOUR_MS)
    t.strictSame(ends(), [start + 2 * DAY_MS, start + WEEK_MS])
    switchOff(63 * HOUR_MS)
    t.strictSame(ends(), [start + WEEK_MS])
    world.pass(HOUR_MS)
    world.calendar(world.wallMs)
    t.strictSame(ends(), [start + WEEK_MS], 'the confirmation of the jump takes no further time')
    t.equal(outcome(erp.lock('u2', 'order/1')), 'held')
  },
)

await t.test('a wrong clock costs a new acquire, and prolongs no seat', async (t) => {
  const { world, erp, switchOff } = shop([full(1)])
  acquire(erp, 'ana')
  switchOff(300 * DAY_MS)
  t.match(granted(acquire(erp, 'ana', HOUR_MS)), { isNew: true })
  switchOff(-300 * DAY_MS)
  t.equal(limitOf(erp, 'ana', HOUR_MS), 'none', 'the corrected clock leaves no limit')
  world.pass(HOUR_MS)
  t.equal(world.used(1), 0)
  world.wallMs += 2 * HOUR_MS
  world.pass(0)
  acquire(erp, 'ana', HOUR_MS)
  world.calendar(world.wallMs)
  world.calendar(world.wallMs + DAY_MS)
  world.pass(0)
  t.equal(world.used(1), 1, 'neither a late report of a jump nor clocks that disagree end a seat')
})

await t.test(
  'a product that is dropped while over its limit keeps its time, and the list has it',
  async (t) => {
    const { world, erp, install } = shop([full(2)])
    for (const user of ['ana', 'bia']) acquire(erp, user, DAY_MS)
    t.equal(world.view(1).seatsEndMs, undefined)
    install([full(1)])
    const last = world.wallMs + DAY_MS
    world.pass(23 * HOUR_MS)
    install([{ id: 2, quantity: 1 }])
    t.strictSame([limitOf(erp, 'ana'), world.view(1).seatsEndMs], [['notInContract', last], last])
    t.match(refused(acquire(erp, 'rui')).tried, [{ used: 2, total: 0 }])
  },
)

await t.test(
  'a key that has ended over a weekend gives no long seat before the calendar follows',
  async (t) => {
    const { world, erp, switchOff } = shop([full(2)], { validUntil: '2026-11-21' })
    switchOff(3 * DAY_MS)
    t.strictSame(limitOf(erp, 'ana'), ['expired', world.wallMs + DAY_MS])
  },
)

await t.test('a refusal says when the seats end', async (t) => {
  const { world, erp, failOver } = shop([full(3)])
  take(erp, 1, { user: 'eva' })
  acquire(erp, 'ana', HOUR_MS)
  acquire(erp, 'bia', 2 * HOUR_MS)
  acquire(erp, 'ana', 3 * HOUR_MS)
  failOver()
  const { earliestFreeMs, holders } = refused(acquire(erp, 'rui'))
  t.equal(earliestFreeMs, 2 * HOUR_MS)
  t.strictSame(
    (holders as { endsMs?: number }[]).map(({ endsMs }) => endsMs),
    [undefined, world.wallMs + 3 * HOUR_MS, world.wallMs + 2 * HOUR_MS],
  )
  release(erp, 'bia')
  take(erp, 1, { user: 'bia' })
  t.equal(refused(acquire(erp, 'rui')).earliestFreeMs, 3 * HOUR_MS)
})

await t.test('the preview says whether seats will end', async (t) => {
  const { world, erp } = shop([full(2)])
  for (const user of ['ana', 'bia']) acquire(erp, user)
  const key = (products: Product[], more = {}) =>
    ({
      op: 'key.installed',
      body: keyBody(products, {}, { serial: 2, ...more }),
      signature: '',
      keyId: '',
    }) as const
  const changes = [
    key([full(1)]),
    key([{ id: 2, quantity: 1 }]),
    key([full(2)], { validUntil: '2026-11-30' }),
    { op: 'license.rules', rules: [{ kind: 'max', product: 1, subject: ALL, amount: 1 }] } as const,
  ]
  const seats = changes.map((change) => {
    const run = world.ledger.licenses.preview(change, { wallMs: world.wallMs }) as {
      steps: Iterable<void>
      result(): Preview
    }
    Array.from(run.steps)
    return run.result().effects.map((effect) => effect.seats)
  })
  t.strictSame(seats, [['end'], ['end'], ['end'], ['stay']])
})

await t.test('a cluster that is over its key at the upgrade begins the time then', async (t) => {
  const { world, erp, install } = shop([full(2)], {}, 9)
  for (const user of ['ana', 'bia']) acquire(erp, user)
  install([full(1)])
  world.pass(2 * DAY_MS)
  t.equal(limitOf(erp, 'ana', HOUR_MS), 'none')
  world.raise()
  t.strictSame(limitOf(erp, 'ana'), ['exhausted', world.wallMs + DAY_MS])
})

await t.test(
  'a key with only development units serves ordinary clients, until production has units',
  async (t) => {
    const divided = (production: number, development: number) => [
      full(production + development, { distribution: { production, development } }),
      { id: 2, nature: 'enabling', quantity: 1 },
    ]
    const { world, erp, install, failOver } = shop(divided(0, 1))
    const developer = world.open('ide', { installation: 'development' })
    t.strictSame([outcome(acquire(erp, 'ana')), outcome(acquire(developer, 'bia'))], ['ok', 'exhausted'])
    release(erp, 'ana')
    failOver()
    developer.resume()
    install(divided(1, 1))
    t.strictSame([outcome(acquire(erp, 'ana')), outcome(acquire(developer, 'bia'))], ['ok', 'ok'])
    t.strictSame([world.used(1), world.view(1, 'development').used], [1, 1])
    install(divided(2, 0))
    t.equal(outcome(acquire(developer, 'rui')), 'notDistributed', 'a developer takes no production unit')
  },
)
