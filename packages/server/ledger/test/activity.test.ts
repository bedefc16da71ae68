// An `idle` rule ends only the grants of holders that do nothing.

import t from 'tap'
import { granted } from './kit.ts'
import { checkin, keyBody, LicenseWorld, rules, take } from './license-kit.ts'

function setUp(product = 0, level?: number) {
  const world = new LicenseWorld({}, level)
  world.install(
    keyBody([
      { id: 4000, quantity: 5 },
      { id: 4092, quantity: 5 },
      { id: 4091, nature: 'processing', quantity: 8 },
    ]),
  )
  const erp = world.open('erp')
  granted(rules(erp, 1, [{ kind: 'idle', product, subject: { type: 'all', value: '' }, ms: 1_800 }]))
  const grants = () =>
    world.read({ op: 'license.grants', limit: 10 }).grants as { owner: string; user: string }[]
  return { world, erp, grants }
}

await t.test('locks, a lease and cores', async (t) => {
  const { world, erp, grants } = setUp()
  for (const user of ['ana', 'bia']) take(erp, 4000, { user })
  take(erp, 4091, { owner: 'slave', host: 'db', units: 4 })
  const { grant } = granted(
    erp.do({ op: 'license.lease', owner: 'master', product: 4092, max: 2, host: 'db' }),
  )
  for (const op of [
    'license.leaseTake',
    'license.leaseTake',
    'license.leaseGive',
    'license.leaseGive',
  ] as const) {
    erp.do({ op, owner: 'master', grant: grant as number, holder: 'c1' })
    erp.lock('ana', 'customer')
    world.failOver()
    world.pass(1_000)
  }
  t.strictSame(
    grants().map(({ owner }) => owner),
    ['ana', 'slave', 'master'],
  )
  world.pass(800)
  t.strictSame(
    grants().map(({ owner }) => owner),
    ['slave'],
  )
})

await t.test('work counts for every grant of the owner, also after the oldest has ended', async (t) => {
  const { world, erp, grants } = setUp()
  const first = take(erp, 4000)
  take(erp, 4092)
  world.pass(1_000)
  erp.lock('u1', 'customer')
  t.match(grants()[1], { renewedMs: world.wallMs, idleLeftMs: 1_800 })
  checkin(erp, first)
  world.failOver()
  world.pass(1_000)
  t.equal(grants().length, 1)
})

await t.test('a renewal counts only for its grant', async (t) => {
  const { world, erp, grants } = setUp()
  take(erp, 4000, { owner: 'proxy', user: 'ana' })
  const { grant } = take(erp, 4000, { owner: 'proxy', user: 'bia' })
  world.pass(1_000)
  erp.do({ op: 'license.renew', owner: 'proxy', grant })
  world.pass(1_000)
  t.strictSame(
    grants().map(({ user }) => user),
    ['bia'],
  )
})

await t.test('cores end only by a rule that names their product, also those of level 5', async (t) => {
  for (const [product, used] of [
    [0, 4],
    [4091, 0],
  ] as const) {
    const { world, erp } = setUp(product, 5)
    take(erp, 4091, { host: 'db', units: 4 })
    world.raise().pass(2_000)
    world.failOver()
    t.equal(world.used(4091), used)
  }
})
