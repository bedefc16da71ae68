// Leases of sites, together with loans, named units, waiting keys and rules.
import * as fc from 'fast-check'
import t from 'tap'
import { outcome, refused, seeded } from './kit.ts'
import { checkout, keyBody, rules } from './license-kit.ts'
import { centerWith, DAY_MS, HOUR_MS, MARGIN_MS, MINUTE_MS, SitePlace, siteKey } from './site-kit.ts'

function places(product: object = {}, own = 0, level?: number) {
  const terms = { consumerKey: ['user'], ...product }
  const center = centerWith({ quantity: 4, ...terms }, level)
  const site = new SitePlace(center, { ...terms, quantity: own }, 'curitiba', level)
  site.delegate(0, 4)
  return { center, site, both: () => [center.leases(), site.leases()] }
}

const QUIET = [[], []]

t.test('a missed renewal is seen at both places, and then the end of the lease', async (t) => {
  for (const leaseMs of [HOUR_MS, DAY_MS, 7 * DAY_MS]) {
    const { center, site, both } = places()
    site.lease(2, leaseMs)
    site.wait(leaseMs / 3 + 4 * MINUTE_MS)
    t.strictSame(both(), QUIET, 'the program of the site may be starting again')
    site.wait(7 * MINUTE_MS)
    for (const place of [center, site]) place.failOver()
    t.strictSame(both(), [['late'], ['late']])
    t.strictSame(site.ledger.stops(site.wallMs), [])
    site.wait(leaseMs)
    t.strictSame(both(), [['ended'], ['ended']])
    t.strictSame(site.ledger.stops(site.wallMs), [
      { service: 'licenses', cause: 'leaseEnded', isTotal: true, products: ['P1'] },
    ])
    t.strictSame(center.ledger.stops(center.wallMs), [])
    const refusal = checkout(site.admin, 1)
    t.strictSame([outcome(refusal), refused(refusal).leaseEnded], ['notDistributed', true])
    site.lease(1, leaseMs)
    t.strictSame(both(), QUIET, 'also with fewer units than before')
  }
})

t.test('an idle ledger sees a missed renewal without a new entry', async (t) => {
  const { center, site } = places()
  site.lease(1)
  for (const { ledger, wallMs } of [center, site])
    t.match(ledger.query({ op: 'site.check' }, undefined, wallMs + 9 * HOUR_MS), {
      value: { leases: [{ kind: 'late' }] },
    })
})

t.test('innocent days are quiet', async (t) => {
  const days: Record<string, (site: SitePlace) => void> = {
    'the site has not joined': () => {},
    'it has no units': (site) => site.lease(0),
    'it has given all back': (site) => {
      site.lease(2)
      site.lease(0)
    },
    'it was recalled while a user stays': (site) => {
      site.lease(2)
      checkout(site.admin, 1)
      site.delegate(0, 0)
      site.lease(0)
    },
    'it was removed': (site) => {
      site.lease(2)
      site.center.admin.do({ op: 'site.remove', site: site.name })
      site.store({ products: [] })
    },
  }
  for (const [day, prepare] of Object.entries(days)) {
    const { site, both } = places()
    prepare(site)
    for (const _ of [1, 2, 3]) {
      site.wait(10 * HOUR_MS)
      t.strictSame(both(), QUIET, day)
    }
  }
  const { site, both } = places()
  site.lease(2, 7 * DAY_MS)
  site.wait(4 * DAY_MS)
  site.report({ leaseMs: DAY_MS })
  site.store({ leaseMs: DAY_MS })
  t.strictSame(both(), QUIET, 'the lease was made shorter, so its renewal is not due')
})

t.test('a request for more units than a site has waits, because the site can fetch more', async (t) => {
  const { site } = places({ nature: 'processing', consumerKey: ['host'] })
  site.lease(1)
  t.equal(outcome(checkout(site.admin, 1, { host: 'db', units: 3, waitMs: -1 })), 'waits')
})

t.test('a loan at a site ends with the lease, unless the site has a unit of its own for it', async (t) => {
  const { site } = places({}, 1)
  site.lease(1)
  const { wallMs } = site
  t.equal(site.lend('ana', 30 * DAY_MS), wallMs + 30 * DAY_MS)
  t.equal(site.lend('bia', HOUR_MS), wallMs + HOUR_MS)
  t.equal(site.lend('bia', 30 * DAY_MS), wallMs + DAY_MS - MARGIN_MS)
  t.strictSame(site.leases(), [])
})

t.test('a user who has kept a unit beyond the lease cannot borrow it', async (t) => {
  const { site } = places({}, 1)
  site.lease(1)
  site.lend('ana', 30 * DAY_MS)
  checkout(site.admin, 1, { user: 'bia' })
  site.wait(2 * DAY_MS)
  t.equal(site.lend('bia', HOUR_MS), undefined)
  t.equal(site.lend('ana', HOUR_MS), site.wallMs + HOUR_MS)
})

t.test('a lost link does not limit the seats of a site, also when its key is refreshed', async (t) => {
  const { site } = places({}, 1)
  const seat = {
    op: 'seat.acquire',
    feature: '',
    product: 1,
    user: 'ana',
    group: '',
    company: '',
    host: '',
  } as const
  site.lease(1)
  site.admin.do({ ...seat, durationMs: 7 * DAY_MS })
  site.wait(2 * DAY_MS)
  site.install(siteKey('curitiba', {}, { serial: 2 }))
  site.calendar(site.wallMs)
  t.match(site.admin.do({ ...seat, durationMs: 7 * DAY_MS }), {
    ok: true,
    value: { isNew: false, limitedBy: undefined },
  })
})

t.test('a site keeps the unit that a loan needs, also if another one is free', async (t) => {
  const { site } = places()
  site.lease(2, HOUR_MS)
  site.ledger.applyDuty({
    op: 'site.lent',
    units: [{ product: 1, unit: 2, issuedMs: site.wallMs + 1, leftMs: DAY_MS }],
  })
  site.lend('ana', DAY_MS)
  t.strictSame([site.giveBack([2]), site.giveBack([1])], [0, 1])
})

t.test('a loan from before the upgrade keeps its end, and is reported', async (t) => {
  const { site } = places({}, 0, 6)
  site.lease(1)
  t.equal(site.lend('ana', 30 * DAY_MS), site.wallMs + 30 * DAY_MS)
  site.raise()
  t.strictSame(site.leases(), ['loans'])
})

t.test('after a set-back, the site has no units, and its loans are reported', async (t) => {
  const { site } = places()
  site.lease(1)
  site.lend('ana', HOUR_MS)
  site.ledger.applyDuty({ op: 'cluster.setBack', witness: 'n1', members: [], epoch: 1 })
  t.strictSame([site.view(1).total, site.leases()], [0, ['loans']])
})

t.test('named users beyond the units of a site are reported', async (t) => {
  const { center, site } = places({ nature: 'named' })
  site.lease(2)
  for (const user of ['ana', 'bia']) checkout(site.admin, 1, { user })
  site.wait(2 * DAY_MS)
  for (const user of ['caio', 'duda', 'edu']) checkout(center.admin, 1, { user })
  site.lease(2)
  t.strictSame([site.view(1).total, site.leases()], [1, ['named']])
  site.admin.do({ op: 'license.unassign', product: 1, user: 'bia' })
  t.strictSame(site.leases(), [])
})

t.test('each refused user counts once as demand, until they get in or give up', async (t) => {
  const { center, site } = places()
  const demand = () => site.units().refused?.[0]?.units ?? 0
  site.lease(1)
  for (const user of ['ana', 'bia', 'caio', 'bia', 'caio']) checkout(site.admin, 1, { user })
  t.equal(demand(), 2)
  t.equal(site.events.filter(({ kind }) => kind === 'site.short').length, 4)
  site.lease(4)
  t.equal(demand(), 2, 'the free units are for them')
  checkout(site.admin, 1, { user: 'bia' })
  t.equal(demand(), 1)
  site.wait(2 * MINUTE_MS)
  t.equal(demand(), 0)
  t.equal(outcome(checkout(center.admin, 1)), 'exhausted')
  t.notOk(center.events.some(({ kind }) => kind === 'site.short'))
})

t.test('demand names each product that would serve the user, and ends with any of them', async (t) => {
  const { site } = places()
  const { delegation } = JSON.parse(siteKey('curitiba', {})) as { delegation: object }
  const products = [1, 2].map((id) => ({ id, quantity: id - 1, consumerKey: ['user'] }))
  site.install(keyBody(products, { backoffice: [2, 1] }, { delegation, serial: 2 }))
  for (const user of ['ana', 'bia', 'caio', 'bia']) checkout(site.admin, 'backoffice', { user })
  checkout(site.admin, 2, { user: 'duda' })
  const demand = () => site.units().demand?.map(({ products, units }) => `${products}: ${units}`)
  t.strictSame(demand(), ['2: 1', '2,1: 2'])
  site.lease(1)
  checkout(site.admin, 'backoffice', { user: 'bia' })
  t.strictSame(demand(), ['2: 1', '2,1: 1'])
  t.strictSame(site.units().refused, [{ product: 2, units: 2 }])
})

t.test('no unit counts at the center and at a site', async (t) => {
  const user = fc.constantFrom('ana', 'bia', 'caio', 'duda')
  const hours = fc.constantFrom(1, 7, 24, 100)
  const kinds = ['lease', 'lease', 'lend', 'lend', 'wait', 'wait', 'signIn', 'signOut', 'giveBack'] as const
  const rare = ['delegate', 'assign', 'rule', 'siteKey', 'centerKey', 'centerLend', 'failOver'] as const
  const step = fc.record({ kind: fc.constantFrom(...kinds, ...rare), user, hours, count: fc.nat(4) })
  const world = fc.record({ nature: fc.constantFrom('concurrent', 'named'), own: fc.nat(1) })
  let shortened = 0
  const property = fc.property(
    world,
    fc.array(step, { minLength: 20, maxLength: 50 }),
    ({ nature, own }, steps) => {
      const { center, site } = places({ nature }, own)
      const product = { nature, consumerKey: ['user'] }
      /** A token is good until its end, whatever the ledger knows. */
      const tokens = new Map<string, number>()
      // Each place gets at most one waiting key, which takes over on the third day.
      const later = { serial: 2, validFrom: '2026-11-24' }
      let ownLater = own
      for (const [at, { kind, user, hours, count }] of steps.entries()) {
        const forMs = hours * HOUR_MS
        const out = () => [...tokens.values()].filter((untilMs) => untilMs > site.wallMs).length
        if (kind === 'lease') site.lease(count, forMs)
        if (kind === 'wait') site.wait(forMs / 2)
        if (kind === 'delegate') site.delegate(0, count)
        if (kind === 'giveBack' && site.giveBack([count + 1]) > 0) site.report()
        if (kind === 'lend') {
          const untilMs = site.lend(user, forMs) ?? 0
          if (untilMs > 0 && untilMs < site.wallMs + forMs) shortened += 1
          tokens.set(user, Math.max(untilMs, tokens.get(user) ?? 0))
        }
        if (kind === 'centerLend') center.lend(user, forMs)
        if (kind === 'assign') site.admin.do({ op: 'license.assign', product: 1, user })
        if (kind === 'failOver') for (const place of [center, site]) place.failOver()
        if (kind === 'signOut')
          for (const place of [center, site]) place.admin.do({ op: 'owner.release', owner: user })
        if (kind === 'signIn') {
          const before = site.used(1)
          for (const place of [center, site]) checkout(place.admin, 1, { user })
          if (site.used(1) > Math.max(before, site.view(1).total!))
            throw new Error(`step ${at}: a unit too many`)
        }
        if (kind === 'rule') {
          const place = count % 2 === 0 ? center : site
          const version = place.read({ op: 'license.rulesGet' }).version as number
          const rule = hours > 7 ? 'reserve' : 'borrowMax'
          rules(place.admin, version + 1, [
            { kind: rule, product: 1, subject: { type: 'user', value: user }, amount: 1 },
          ])
        }
        if (kind === 'centerKey') center.install(keyBody([{ id: 1, ...product, quantity: count }], {}, later))
        // The vendor cannot take a unit away from a token that is out.
        if (
          kind === 'siteKey' &&
          out() === 0 &&
          site.install(siteKey(site.name, { ...product, quantity: 0 }, later)).ok
        )
          ownLater = 0
        const { sites } = center.read({ op: 'site.list' }) as { sites: { products: { lent: number }[] }[] }
        const ownNow = site.wallMs < Date.UTC(2026, 10, 24, 3) ? own : ownLater
        const counted = ownNow + (sites[0]!.products[0]?.lent ?? 0)
        const { total = 0, assigned = 0 } = site.view(1)
        const said = site.leases()
        if (total > counted) throw new Error(`step ${at}: the site may give ${total} of ${counted} units`)
        if (out() > counted) throw new Error(`step ${at}: ${out()} tokens are out for ${counted} units`)
        if (said.includes('loans')) throw new Error(`step ${at}: covered loans are reported`)
        if (total > 0 && assigned > counted && !said.includes('named'))
          throw new Error(`step ${at}: ${assigned} named users have ${counted} units, and nobody is warned`)
        for (const place of [center, site]) place.ledger.checkInvariants()
      }
    },
  )
  await t.resolves(fc.assert(property, { numRuns: 80, ...seeded() }))
  t.ok(shortened > 0, `${shortened} loans were shortened`)
})
