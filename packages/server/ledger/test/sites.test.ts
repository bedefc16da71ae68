import t from 'tap'
import { restored } from '../src/index.ts'
import { type Client, outcome } from './kit.ts'
import { keyBody, LicenseWorld, take } from './license-kit.ts'

const HOUR_MS = 3_600_000

function center(): { world: LicenseWorld; admin: Client } {
  const world = new LicenseWorld()
  world.install(
    keyBody([
      { id: 1, quantity: 10 },
      { id: 2, nature: 'enabling' },
    ]),
  )
  const admin = world.open('admin')
  admin.do({ op: 'site.add', site: 'Curitiba', replace: false })
  return { world, admin }
}

function delegate(admin: Client, site: string, min: number, max: number, product = 1): string {
  return outcome(admin.do({ op: 'site.delegate', site, product, min, max }))
}

function report(
  admin: Client,
  more: { cluster?: string; returns?: number; returned?: number[]; issuedMs?: number } = {},
) {
  const { cluster = '1-aa', returns = 0, returned = [], issuedMs = Number.MAX_SAFE_INTEGER } = more
  return admin.do({
    op: 'site.report',
    site: 'curitiba',
    cluster,
    returns,
    used: [],
    returned: returned.map((unit) => ({ product: 1, unit, issuedMs })),
  })
}

function borrow(
  admin: Client,
  unit: number,
  { world, cluster = '1-aa' }: { world: LicenseWorld; cluster?: string },
) {
  const user = `site:curitiba/${cluster}/${unit}`
  return outcome(
    admin.do({ op: 'license.borrow', owner: 'a', product: 1, user, untilWallMs: world.wallMs + HOUR_MS }),
  )
}

t.test('what an administrator may say about a site', async (t) => {
  const { world, admin } = center()
  const cases = [
    ['unknownSite', () => delegate(admin, 'recife', 0, 1)],
    ['unknownProduct', () => delegate(admin, 'curitiba', 0, 1, 9)],
    ['wrongNature', () => delegate(admin, 'curitiba', 0, 1, 2)],
    ['invalid', () => delegate(admin, 'curitiba', 0, 11)],
    ['invalid', () => delegate(admin, 'curitiba', 5, 4)],
    ['invalid', () => outcome(admin.do({ op: 'site.add', site: 'São Paulo', replace: false }))],
    ['invalid', () => outcome(admin.do({ op: 'site.add', site: ' curitiba', replace: false }))],
    ['unknownSite', () => outcome(admin.do({ op: 'site.remove', site: 'recife' }))],
  ] as const
  for (const [expected, act] of cases) t.equal(act(), expected, String(act))
  t.match(admin.do({ op: 'site.add', site: 'CURITIBA', replace: false }), { value: { added: false } })
  t.equal(delegate(admin, 'curitiba', 7, 10), 'ok')
  admin.do({ op: 'site.add', site: 'recife', replace: false })
  t.equal(delegate(admin, 'recife', 4, 10), 'invalid', 'the other site always has seven of ten')
  t.equal(delegate(admin, 'recife', 3, 10), 'ok')
  world.failOver()
  t.match(world.read({ op: 'site.list' }), {
    sites: [
      { site: 'Curitiba', joined: false, products: [{ min: 7, max: 10, lent: 0 }] },
      { site: 'recife' },
    ],
  })
})

t.test('a site gets what it may have, and only the cluster that joined', async (t) => {
  const { world, admin } = center()
  t.equal(borrow(admin, 1, { world }), 'notDelegated')
  delegate(admin, 'curitiba', 0, 2)
  t.equal(borrow(admin, 1, { world }), 'notDelegated', 'it has not joined')
  t.match(report(admin), { value: { shares: [{ product: 1, min: 0, max: 2, units: { length: 0 } }] } })
  t.same(
    [1, 2, 3].map((unit) => borrow(admin, unit, { world })),
    ['ok', 'ok', 'notDelegated'],
  )
  t.equal(outcome(report(admin, { cluster: '1-bb' })), 'siteTaken')
  t.equal(borrow(admin, 1, { world, cluster: '1-bb' }), 'notDelegated')
  t.equal(world.used(1), 2)

  admin.do({ op: 'site.add', site: 'curitiba', replace: true })
  t.match(report(admin, { cluster: '1-bb' }), { value: { shares: [{ units: { length: 0 } }] } })
  t.equal(borrow(admin, 1, { world, cluster: '1-bb' }), 'ok')
  t.equal(world.used(1), 3, 'the units of the lost cluster count until their end')
  t.equal(outcome(report(admin)), 'siteTaken', 'it is not lost after all')
})

t.test('units that a site gives back are free at once, but not those that it has got again', async (t) => {
  const { world, admin } = center()
  delegate(admin, 'curitiba', 0, 5)
  report(admin)
  for (const unit of [1, 2, 3]) borrow(admin, unit, { world })
  const issuedMs = world.wallMs
  report(admin, { returns: 1, returned: [3] })
  t.equal(world.used(1), 2)
  world.pass(60_000)
  borrow(admin, 2, { world })
  report(admin, { returns: 2, returned: [2], issuedMs })
  t.equal(world.used(1), 2, 'a later token of the unit may be on its way')
  t.match(report(admin, { returns: 1 }), { cause: 'siteOlder', detail: { returns: 2 } })
  t.match(admin.do({ op: 'site.delegate', site: 'curitiba', product: 1, min: 0, max: 0 }), {
    value: { lent: 2 },
  })
  t.equal(borrow(admin, 1, { world }), 'notDelegated')
  t.match(admin.do({ op: 'site.remove', site: 'curitiba' }), { value: { lent: 2 } })
  t.equal(borrow(admin, 1, { world }), 'unknownSite')
  world.pass(HOUR_MS)
  t.equal(world.used(1), 0)
})

t.test("a site's unit does not share the unit of the session that fetches it", async (t) => {
  const { world, admin } = center()
  world.install(keyBody([{ id: 1, quantity: 1, consumerKey: ['session'] }], {}, { serial: 2 }))
  delegate(admin, 'curitiba', 0, 1)
  report(admin)
  take(admin, 1, { user: 'ana' })
  t.equal(borrow(admin, 1, { world }), 'exhausted')
})

t.test('each unit of a site counts once, and is free after it, whatever the product counts by', async (t) => {
  const terms = [
    { nature: 'processing' },
    { nature: 'named' },
    { consumerKey: ['session'] },
    { consumerKey: ['company', 'host'] },
    { consumerKey: [] },
    { limitPerHost: 1 },
  ]
  for (const each of terms) {
    const what = JSON.stringify(each)
    const { world, admin } = center()
    world.install(keyBody([{ id: 1, quantity: 4, ...each }], {}, { serial: 2 }))
    delegate(admin, 'curitiba', 0, 3)
    report(admin)
    for (const unit of [1, 2, 3]) t.equal(borrow(admin, unit, { world }), 'ok', what)
    t.equal(world.used(1), 3, what)
    world.failOver()
    t.match(report(admin), { value: { shares: [{ units: [1, 2, 3] }] } }, what)
    report(admin, { returns: 1, returned: [1, 2, 3] })
    t.equal(world.used(1), 0, what)
  }
})

t.test('a site whose lease has ended is not listed with its last use', async (t) => {
  const { world, admin } = center()
  delegate(admin, 'curitiba', 0, 3)
  report(admin)
  for (const unit of [1, 2]) borrow(admin, unit, { world })
  admin.do({
    op: 'site.report',
    site: 'curitiba',
    cluster: '1-aa',
    returns: 0,
    used: [{ product: 1, units: 2 }],
    returned: [],
  })
  const listed = (count: number) => ({ value: { sites: [{ products: [{ lent: count, used: count }] }] } })
  t.match(world.query({ op: 'site.list' }), listed(2))
  world.pass(24 * HOUR_MS)
  t.match(world.query({ op: 'site.list' }), listed(0))
})

t.test('at a site, units in use stay', async (t) => {
  const world = new LicenseWorld()
  const publicKey = 'MCowBQYDK2VwAyEA'.padEnd(59, 'A').concat('=')
  world.install(keyBody([{ id: 1, quantity: 1 }], {}, { delegation: { site: 'curitiba', publicKey } }))
  const units = [1, 2, 3].map((unit) => ({ product: 1, unit, issuedMs: 5, leftMs: HOUR_MS }))
  world.ledger.applyDuty({ op: 'site.lent', units })
  const erp = world.open('erp')
  for (const user of ['ana', 'bia', 'caio']) {
    erp.do({ op: 'license.borrow', owner: user, product: 1, user, untilWallMs: world.wallMs + HOUR_MS })
  }
  const back = (all = false) => {
    return erp.do({
      op: 'site.giveBack',
      units: [
        { product: 1, unit: 3 },
        { product: 1, unit: 2 },
      ],
      all,
      returns: 4,
      calendarMs: 6,
    })
  }
  t.match(back(), { value: { count: 1 } })
  t.equal(world.view(1).total, 3)
  t.match(back(), { value: { count: 0 } })
  world.ledger.applyDuty({ op: 'site.lent', units })
  t.equal(world.view(1).total, 3, 'the token of a unit that went back opens nothing')
  const { rows } = restored(world.ledger.rows(), {
    incarnation: '2-cd',
    index: world.ledger.index,
    term: 9,
    wallMs: world.wallMs,
    by: 'ana',
    members: [{ id: 1, name: 'n1', peer: 'n1:1', client: 'n1:2' }],
  })
  const lent = rows.find(({ key }) => key === 'G/units')?.value as { inForce: unknown }
  t.same(lent.inForce, [], 'a restored site has none')
  world.failOver()
  t.match(back(true), { value: { count: 2 } })
  t.equal(world.view(1).total, 1)
  t.match(world.read({ op: 'site.units' }), { returns: 5 })
  world.ledger.applyDuty({ op: 'site.lent', units: [{ product: 1, unit: 9, issuedMs: 5, leftMs: HOUR_MS }] })
  t.equal(world.view(1).total, 1, 'nor any other that the center gave before')
})
