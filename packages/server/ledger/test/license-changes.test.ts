// What changes under people who wait, hold, linger or have borrowed: the key, the rules, and how names are compared.
import t from 'tap'
import type { LicenseRule } from '../src/contract.ts'
import { PoolRules } from '../src/license/rules.ts'
import { type Client, granted, outcome, refused } from './kit.ts'
import {
  checkin,
  checkout,
  keyBody,
  LicenseWorld,
  type Product,
  rules,
  type Taken,
  take,
} from './license-kit.ts'

const FEATURES = { fiscal: [4134, 4000], web: [4001, 4000] }
const FULL: Product = { id: 4000, quantity: 1 }
const BY_USER = { consumerKey: ['user'] }
const ALL = { type: 'all', value: '' } as const

function world(
  products: readonly Product[],
  more: Record<string, unknown> = {},
): { world: LicenseWorld; erp: Client } {
  const made = new LicenseWorld()
  granted(made.install(keyBody(products, FEATURES, more)))
  return { world: made, erp: made.open('erp') }
}

function about(kind: LicenseRule['kind'], user: string, amount?: number): LicenseRule {
  return { kind, product: 0, subject: { type: 'user', value: user }, ...(amount !== undefined && { amount }) }
}

/** @returns the number of the request that waits */
function wait(erp: Client, what: string | number, user: string): number {
  const answer = checkout(erp, what, { user, group: 'g', waitMs: -1 })
  if (answer !== undefined) throw new Error(`${user} does not wait: ${outcome(answer)}`)
  return erp.id
}

await t.test('whoever waits hears at once that there is nothing left to wait for', async (t) => {
  const other = { id: 4134, quantity: 1 }
  const excluded = world([FULL])
  take(excluded.erp, 4000, { user: 'ana', group: 'g' })
  const bia = wait(excluded.erp, 4000, 'bia')
  const caio = wait(excluded.erp, 4000, 'caio')
  rules(excluded.erp, 1, [about('exclude', 'bia')])
  t.equal(outcome(excluded.world.answerOf(excluded.erp, bia)), 'excluded')
  t.equal(outcome(excluded.world.answerOf(excluded.erp, caio)), 'waits')
  excluded.world.failOver()

  const product = world([FULL, other])
  take(product.erp, 4134, { user: 'ana', group: 'g' })
  const waiting = wait(product.erp, 4134, 'bia')
  granted(product.world.install(keyBody([FULL], FEATURES, { serial: 2 })))
  t.equal(outcome(product.world.answerOf(product.erp, waiting)), 'notInContract', 'though ana still has hers')

  const feature = world([FULL, other])
  for (const user of ['ana', 'caio']) take(feature.erp, 'fiscal', { user, group: 'g' })
  const asked = wait(feature.erp, 'fiscal', 'bia')
  granted(feature.world.install(keyBody([FULL, other], { web: [4000] }, { serial: 2 })))
  t.match(feature.world.answerOf(feature.erp, asked), {
    cause: 'unknownFeature',
    detail: { feature: 'fiscal' },
  })
})

await t.test('O22: a unit lingers no longer than the new rules say', async (t) => {
  const linger = (ms: number): LicenseRule => ({ kind: 'linger', product: 0, subject: ALL, ms })
  const cases: [string, readonly LicenseRule[], number, number, string][] = [
    ['the rule is gone', [], 0, 0, 'ok'],
    ['it is shorter', [linger(60_000)], 0, 59_999, 'exhausted'],
    ['the shorter time is over', [linger(60_000)], 0, 60_000, 'ok'],
    ['the application had asked for some time itself', [], 90_000, 60_000, 'exhausted'],
    ['and that is over', [], 90_000, 90_000, 'ok'],
    ['its user is excluded', [linger(3_600_000), about('exclude', 'ana')], 90_000, 0, 'ok'],
    ['nothing changes', [linger(3_600_000)], 0, 3_500_000, 'exhausted'],
  ]
  for (const [name, next, lingerMs, passMs, expected] of cases) {
    const { world: made, erp } = world([FULL])
    rules(erp, 1, [linger(3_600_000)])
    const ana = take(erp, 4000, { user: 'ana', group: 'g', lingerMs })
    t.equal(checkin(erp, ana, 'ana'), 'lingering')
    made.failOver()
    t.equal(outcome(rules(erp, 2, next)), 'ok')
    made.pass(passMs)
    made.failOver()
    t.equal(outcome(checkout(erp, 4000, { user: 'bia', group: 'g' })), expected, name)
  }
})

await t.test('a cool-down keeps out also who only asked, and who leased', async (t) => {
  const { world: made, erp } = world([{ id: 4000, quantity: 9 }])
  const force = (grant: unknown) =>
    granted(erp.do({ op: 'license.forceRelease', grant: grant as number, coolDownMs: 60_000, reason: 'r' }))
  const lease = (host: string) => erp.do({ op: 'license.lease', owner: host, product: 4000, max: 2, host })
  const ana = { user: 'ana', group: 'g' }
  force(take(erp, 4000, { ...ana, mode: 'query' }).grant)
  force(granted(lease('db-1')).grant)
  made.failOver()
  t.equal(outcome(checkout(erp, 4000, { ...ana, mode: 'query' })), 'coolDown')
  t.match(refused(lease('db-1')), { cause: 'coolDown', earliestFreeMs: 60_000 })
  t.equal(outcome(lease('db-2')), 'ok', 'another machine')
  t.equal(outcome(checkout(erp, 4000, { user: 'bia', group: 'g' })), 'ok')
  made.pass(60_000)
  t.equal(outcome(lease('db-1')), 'ok')
  t.equal(outcome(checkout(erp, 4000, { ...ana, mode: 'query' })), 'ok')
})

await t.test('the metric of a product that a key leaves out is there again with the next one', async (t) => {
  const hr = { id: 4177, nature: 'onDemand', quantity: 10, overdraft: 2 }
  const { world: made, erp } = world([hr, FULL])
  const report = (company: string, value: number) =>
    erp.do({ op: 'license.metric', product: 4177, value, company })
  granted(report('01', 7))
  granted(report('02', 2))
  granted(made.install(keyBody([FULL], {}, { serial: 2 })))
  t.throws(() => made.view(4177), 'nobody sees it meanwhile')
  t.equal(outcome(report('01', 8)), 'unknownProduct')
  made.failOver()
  granted(made.install(keyBody([hr, FULL], {}, { serial: 3 })))
  t.equal(made.view(4177).used, 9)
  t.match(report('01', 10), { value: { sum: 12, limit: 12 } }, 'the overdraft counts')
  t.equal(outcome(report('01', 11)), 'metricExceeded')
  granted(made.install(keyBody([{ ...hr, overdraft: 0 }, FULL], {}, { serial: 4 })))
  t.equal(outcome(checkout(erp, 4177, { group: 'g' })), 'metricExceeded')
  made.failOver()
})

await t.test('a company that reports for the first time may lower the value of all together', async (t) => {
  const { world: made, erp } = world([{ id: 4177, nature: 'onDemand', quantity: 100 }])
  granted(erp.do({ op: 'license.metric', product: 4177, value: 100 }))
  granted(made.install(keyBody([{ id: 4177, nature: 'onDemand', quantity: 50 }], {}, { serial: 2 })))
  const report = (company: string, value: number) =>
    erp.do({ op: 'license.metric', product: 4177, value, company })
  t.match(report('01', 60), { value: { sum: 60, exceeded: true } })
  t.equal(outcome(report('02', 1)), 'metricExceeded')
})

await t.test('a consumer counts as many units as somebody still has', async (t) => {
  const { world: made, erp } = world([{ id: 4000, quantity: 9, ...BY_USER }])
  const ana = { user: 'ana' }
  t.equal(checkin(erp, take(erp, 4000, { ...ana, units: 5, lingerMs: 60_000 }), 'ana'), 'lingering')
  t.equal(made.used(4000), 5)
  const parts = [
    { op: 'license.checkout', feature: '', product: 4000, user: 'ana', group: '', company: '', host: '' },
    { op: 'license.checkout', feature: '', product: 4000, user: 'bia', group: '', company: '', host: '' },
  ].map((part, at) => ({ ...part, units: at === 0 ? 1 : 9, mode: 'use' as const })) as never
  t.equal(outcome(erp.do({ op: 'bundle', owner: 'ana', parts, waitMs: 0 })), 'exhausted')
  t.equal(made.used(4000), 5, 'a bundle that fails leaves what lingered')
  const one = take(erp, 4000, ana)
  t.equal(made.used(4000), 1)
  const five = take(erp, 4000, { ...ana, units: 5 })
  const untilWallMs = made.wallMs + 3_600_000
  granted(erp.do({ op: 'license.borrow', owner: 'ana', product: 4000, user: 'ana', untilWallMs }))
  checkin(erp, one, 'ana')
  checkin(erp, five, 'ana')
  t.equal(made.used(4000), 1, 'the borrowed one')
  made.failOver()
})

await t.test('who was unassigned does not come back where only an administrator assigns', async (t) => {
  const features = [{ id: 'hr', name: 'HR', products: [4016], assignedOnly: true }]
  const named = { id: 4016, nature: 'named', quantity: 2, reassignDays: 30 }
  const { erp } = world([named], { features })
  granted(erp.do({ op: 'license.assign', product: 4016, user: 'ana' }))
  checkin(erp, take(erp, 'hr', { user: 'ana' }), 'ana')
  granted(erp.do({ op: 'license.unassign', product: 4016, user: 'ana' }))
  t.equal(outcome(checkout(erp, 'hr', { user: 'ana' })), 'notAssigned')
  granted(erp.do({ op: 'license.assign', product: 4016, user: 'ana' }))
  t.equal(outcome(checkout(erp, 'hr', { user: 'ana' })), 'ok')
})

await t.test('a user whose unit an earlier release stored is known by any spelling', async (t) => {
  const made = new LicenseWorld({}, 2)
  granted(made.install(keyBody([FULL])))
  const erp = made.open('erp')
  take(erp, 4000, { user: 'ANA', group: 'g' })
  made.raise()
  made.failOver()
  const { grants } = made.read({ op: 'license.grants', user: 'Ana', limit: 9 }) as { grants: Taken[] }
  t.equal(grants.length, 1)
  t.match(rules(erp, 1, [about('exclude', 'ana')]), { value: { ended: 1 } })
})

await t.test('refusals have the same numbers at a member that has started again', async (t) => {
  const numbers = [false, true].map((isRestarted) => {
    const { world: made, erp } = world([{ id: 4000, quantity: 0 }])
    checkout(erp, 4000, { group: 'g' })
    for (const usageDays of [0, 30]) {
      const { version } = made.read({ op: 'license.rulesGet' }) as { version: number }
      granted(erp.do({ op: 'license.rules', version: version + 1, rules: [], usageDays }))
    }
    if (isRestarted) made.failOver()
    checkout(erp, 4000, { group: 'g' })
    const { denials } = made.read({ op: 'license.denials', limit: 9 }) as { denials: { id: number }[] }
    return denials.map(({ id }) => id)
  })
  t.same(numbers[0], numbers[1])
})

await t.test('who is refused for a MAX hears who has the units that it is about', async (t) => {
  const { erp } = world([{ id: 4000, quantity: 9 }])
  rules(erp, 1, [about('max', 'api', 1)])
  for (const user of ['ana', 'api', 'bia']) take(erp, 4000, { user, group: 'g' })
  const { holders } = refused(checkout(erp, 4000, { user: 'api', group: 'h' })) as { holders: object[] }
  t.match(holders, [{ user: 'api' }])
  t.equal(holders.length, 1)
  const { erp: limited } = world([{ id: 4000, quantity: 9, limitPerHost: 1 }])
  for (const host of ['ws-1', 'ws-2']) take(limited, 4000, { user: host, group: 'g', host })
  const detail = refused(checkout(limited, 4000, { user: 'bia', group: 'g', host: 'WS-2' }))
  t.match(
    detail,
    { cause: 'overMax', rule: undefined, holders: [{ user: 'ws-2' }] },
    'or who is on that machine',
  )
})

await t.test('the list of named users goes on where it was, also if that product is gone', async (t) => {
  const named = (id: number): Product => ({ id, nature: 'named', quantity: 2 })
  const { world: made, erp } = world([named(4016), named(4017)])
  for (const product of [4016, 4017]) granted(erp.do({ op: 'license.assign', product, user: 'ana' }))
  const { next } = made.read({ op: 'license.named', limit: 1 }) as { next: string }
  granted(erp.do({ op: 'license.unassign', product: 4016, user: 'ana' }))
  granted(made.install(keyBody([named(4017)], {}, { serial: 2 })))
  t.match(made.read({ op: 'license.named', after: next, limit: 9 }), { named: [{ product: 4017 }] })
  t.match(refused(made.query({ op: 'license.named', after: 'x', limit: 9 })), { field: 'after' })
})

await t.test('those whom a rule holds back cost the others nothing', async (t) => {
  const { match } = PoolRules.prototype
  let looks = 0
  t.teardown(() => {
    PoolRules.prototype.match = match
  })
  PoolRules.prototype.match = function (subject) {
    looks += 1
    return match.call(this, subject)
  }
  const api = { type: 'group', value: 'api' } as const
  const people = { type: 'group', value: 'people' } as const
  for (const rule of [
    { kind: 'max', product: 4000, subject: api, amount: 1 },
    { kind: 'reserve', product: 4000, subject: people, amount: 8 },
  ] as const) {
    const { world: made, erp } = world([{ id: 4000, quantity: 9 }])
    rules(erp, 1, [rule])
    const first = take(erp, 4000, { user: 'first', group: 'api' })
    const higher = erp.id + 2
    for (let at = 0; at < 200; at += 1) {
      checkout(erp, 4000, { user: `api${at}`, group: 'api', waitMs: -1, priority: at % 2 })
    }
    made.ledger.checkInvariants = () => {}
    for (const _ of ['each is looked at once', 'and not again']) {
      looks = 0
      checkin(erp, take(erp, 4000, { user: 'ana', group: 'people' }), 'ana')
    }
    t.ok(looks < 20, `${rule.kind}: ${looks} looks`)
    checkin(erp, first, 'first')
    t.equal(outcome(made.answerOf(erp, higher)), 'ok', 'the first one of the higher priority')
    t.equal(made.answers.length, 1)
  }
})

await t.test('a request that a rule held back blocks others as soon as it only lacks units', async (t) => {
  const { erp } = world([{ id: 4000, quantity: 3, ...BY_USER }])
  rules(erp, 1, [{ kind: 'max', product: 4000, subject: { type: 'host', value: 'ws-1' }, amount: 2 }])
  take(erp, 4000, { user: 'caio' })
  t.equal(outcome(checkout(erp, 4000, { user: 'ana', host: 'ws-1', units: 3, waitMs: -1 })), 'waits')
  t.equal(outcome(checkout(erp, 4000, { user: 'bia', mode: 'query' })), 'ok', 'a rule about ana alone')
  take(erp, 4000, { user: 'ana', host: 'ws-2' })
  t.equal(
    outcome(checkout(erp, 4000, { user: 'bia' })),
    'exhausted',
    'ana needs two more units, and one is free',
  )
})

await t.test(
  'who waits shares the unit of another module, also if the two have no product in common',
  async (t) => {
    const modules = [
      { id: 7, name: 'Fiscal', group: 'backoffice', feature: 'fiscal' },
      { id: 5, name: 'Billing', group: 'backoffice', feature: 'web' },
    ]
    const products = [
      { id: 4134, quantity: 1 },
      { id: 4001, nature: 'named', quantity: 1 },
    ]
    const { world: made, erp } = world(products, { modules })
    take(erp, '', { user: 'bia', module: 5 })
    t.equal(outcome(checkout(erp, '', { owner: 'a1', user: 'ana', module: 5, waitMs: -1 })), 'waits')
    const waiting = erp.id
    made.failOver()
    take(erp, '', { owner: 'a2', user: 'ana', module: 7 })
    t.match(made.answerOf(erp, waiting), { ok: true, value: { product: 4134, status: 'waived' } })
  },
)
