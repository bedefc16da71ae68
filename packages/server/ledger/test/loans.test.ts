// A loan and a sign-in of its user share one unit.

import { featureLevel } from '@tranca/protocol'
import * as fc from 'fast-check'
import t from 'tap'
import type { LicenseRule } from '../src/contract.ts'
import type { Result } from '../src/index.ts'
import { granted, outcome, refused, seeded } from './kit.ts'
import { checkin, checkout, keyBody, LicenseWorld, rules, type Taken, take, type Who } from './license-kit.ts'

const DAY_MS = 86_400_000
const MODULES = { modules: [{ id: 7, name: 'Fiscal', group: 'backoffice', feature: 'fiscal' }] }
const KEYS = [
  [],
  ['user'],
  ['user', 'group'],
  ['user', 'company'],
  ['user', 'host'],
  ['user', 'session'],
  ['user', 'callerGroup'],
  ['host'],
  ['owner'],
  ['company'],
]
const KINDS = [
  ...KEYS.map((consumerKey) => ({ consumerKey })),
  { nature: 'named' },
  { nature: 'processing' },
  { reuse: { windowMs: 60_000, from: 'release' } },
]

function setUp(product: object, { level = featureLevel as number, key = {} } = {}) {
  const world = new LicenseWorld({}, level)
  const products = [
    { id: 4000, quantity: 2, ...product },
    { id: 4001, quantity: 1 },
  ]
  granted(world.install(keyBody(products, { fiscal: [4001, 4000] }, key)))
  const erp = world.open('erp')
  const admin = world.open('admin')
  const borrow = (user: string, more: object = {}): Result | undefined =>
    admin.do({
      op: 'license.borrow',
      owner: '',
      product: 4000,
      user,
      untilWallMs: world.wallMs + DAY_MS,
      ...more,
    })
  return { world, erp, admin, borrow }
}

function who(user: string, more: Who = {}): Who {
  return { user, group: 'backoffice', company: `c-${user}`, host: `pc-${user}`, ...more }
}

function groupRule(kind: LicenseRule['kind'], amount = 1): LicenseRule {
  return { kind, product: 4000, subject: { type: 'group', value: 'backoffice' }, amount }
}

for (const kind of KINDS) {
  await t.test(`a full pool of ${JSON.stringify(kind)}`, async (t) => {
    const { world, erp, admin, borrow } = setUp(kind)
    const first = take(erp, 4000, who('u1'))
    granted(borrow('u2'))
    const ticket = granted(borrow('U1')).borrow as string
    world.failOver()
    t.equal(take(erp, 4000, who('u2')).status, 'waived', 'the loan came first')
    t.equal(outcome(borrow('u2')), 'ok', 'a second loan')
    checkin(erp, first)
    world.ledger.applyDuty({ op: 'license.tokenIssued', borrow: ticket })
    granted(admin.do({ op: 'license.returnBorrowed', borrow: ticket }))
    world.failOver()
    t.equal(outcome(checkout(erp, 4000, who('u3'))), 'exhausted')
    t.equal(
      outcome(checkout(erp, 4000, who('u1', { group: 'sales', host: 'laptop' }))),
      'ok',
      'after the return',
    )
    world.pass(2 * DAY_MS)
    t.match(world.view(4000), { used: 2, borrowed: 0 }, 'the sign-ins outlast the loans')
  })

  await t.test(`loans of level 5 in ${JSON.stringify(kind)}`, async (t) => {
    const { world, erp, borrow } = setUp({ ...kind, quantity: 4 }, { level: 5 })
    take(erp, 4000, who('u1'))
    for (const user of ['u1', 'u2', 'u2']) granted(borrow(user))
    world.raise().failOver()
    take(erp, 4000, who('u2'))
    t.equal(world.used(4000), 2)
  })
}

await t.test('a feature takes the borrowed unit before a free one of another product', async (t) => {
  const { world, erp, admin, borrow } = setUp({}, { key: MODULES })
  granted(rules(admin, 1, [groupRule('include')]))
  t.equal(outcome(borrow('u1')), 'ok', 'the key says the group')
  t.equal(refused(borrow('u2', { group: 'finance' })).field, 'group')
  t.equal(take(erp, '', who('u1', { module: 7 })).product, 4000)
  t.strictSame([world.used(4000), world.used(4001)], [1, 0])
})

await t.test('rules see the group of a loan', async (t) => {
  const { world, erp, admin, borrow } = setUp({ quantity: 5 })
  granted(rules(admin, 1, [groupRule('include'), groupRule('borrowMax', 2), groupRule('reserve', 5)]))
  const grant = take(erp, 4000, who('u1'))
  t.equal(outcome(borrow('u1')), 'ok', 'that of the sign-in')
  checkin(erp, grant)
  t.equal(outcome(borrow('u2')), 'excluded')
  t.equal(outcome(borrow('u2', { group: 'backoffice' })), 'ok')
  t.equal(outcome(borrow('u1')), 'ok', 'a second loan keeps the group, and is no further unit')
  t.equal(outcome(borrow('u3', { group: 'backoffice' })), 'borrowExceeded')
  t.match(world.view(4000), { used: 2, reserved: 3 })
})

await t.test('a loan is no way around the limit of a group or a host', async (t) => {
  const { erp, admin, borrow } = setUp({ quantity: 3, limitPerHost: 1 })
  granted(rules(admin, 1, [groupRule('max')]))
  take(erp, 4000, who('u2'))
  granted(borrow('u1'))
  t.equal(outcome(checkout(erp, 4000, who('u1'))), 'overMax')
  t.equal(outcome(checkout(erp, 4000, who('u1', { group: 'sales', host: 'pc-u2' }))), 'overMax')
  checkin(erp, take(erp, 4000, who('u1', { group: 'sales' })))
  t.equal(
    outcome(checkout(erp, 4000, who('u3', { group: 'sales', host: 'pc-u1' }))),
    'ok',
    'the loan left the host',
  )
})

await t.test('a waiting borrower gets the borrowed unit, also behind others', async (t) => {
  const { world, erp, borrow } = setUp({ quantity: 1 })
  const grant = take(erp, 4000, who('u1'))
  granted(borrow('u1'))
  checkout(erp, 4000, who('u2', { waitMs: -1 }))
  checkout(erp, 4000, who('u1', { owner: 'second', group: 'sales', waitMs: -1 }))
  checkin(erp, grant)
  t.match(world.view(4000), { used: 1, waived: 1, queued: 1 })
})

await t.test(
  'in any order, the use is one unit for each consumer and each borrower without one',
  async (t) => {
    const step = fc.record({
      action: fc.constantFrom('in', 'in', 'out', 'out', 'borrow', 'return', 'restore'),
      user: fc.constantFrom('u1', 'u2', 'u3'),
      place: fc.constantFrom('a', 'b'),
    })
    const keys = fc.constantFrom<('user' | 'group' | 'host')[]>([], ['user'], ['user', 'group'], ['host'])
    const property = fc.property(
      keys,
      fc.array(step, { maxLength: 30, size: 'max' }),
      (consumerKey, steps) => {
        const { world, erp, admin, borrow } = setUp({ consumerKey, quantity: 40 })
        const signIns: { user: string; consumer: string; grant: Taken }[] = []
        const loans: { user: string; ticket: string }[] = []
        for (const [index, { action, user, place }] of steps.entries()) {
          const subject = { user, group: place, host: place }
          const consumer = consumerKey.map((part) => subject[part]).join() || String(index)
          const pick = <T extends { user: string }>(list: T[]): T[] =>
            list.splice(
              list.findIndex((one) => one.user === user),
              1,
            )
          if (action === 'in') signIns.push({ user, consumer, grant: take(erp, 4000, subject) })
          else if (action === 'out') for (const one of pick(signIns)) checkin(erp, one.grant, one.user)
          else if (action === 'restore') world.failOver()
          else if (action === 'return')
            for (const one of pick(loans))
              granted(admin.do({ op: 'license.returnBorrowed', borrow: one.ticket }))
          else if (loans.length < 4) loans.push({ user, ticket: granted(borrow(user)).borrow as string })
          const alone = signIns.filter((one) =>
            signIns.every((other) => other.consumer !== one.consumer || other.user === one.user),
          )
          const apart = loans.filter((loan) => !alone.some((one) => one.user === loan.user))
          const expected =
            new Set(signIns.map((one) => one.consumer)).size + new Set(apart.map((one) => one.user)).size
          if (world.used(4000) !== expected) return false
        }
        return true
      },
    )
    await t.resolves(fc.assert(property, { numRuns: 80, ...seeded() }))
  },
)
