import type { ResultOf } from '@tranca/protocol'
import { Random } from '@tranca/tool'
import t from 'tap'
import { outcome } from './kit.ts'
import { checkin, checkout, keyBody, LicenseWorld, rules, type Taken, take } from './license-kit.ts'

const DAY_MS = 86_400_000

function worldOf(quantity: number, consumerKey: readonly string[] = ['user']) {
  const world = new LicenseWorld()
  const install = (units: number, serial: number) =>
    world.install(
      keyBody([{ id: 10, quantity: units, consumerKey }], {}, { serial, validUntil: '2029-12-31' }),
    )
  install(quantity, 1)
  const report = () => world.read({ op: 'license.days', product: 10 }) as ResultOf<'license.days'>
  const nextDay = () => {
    world.pass(DAY_MS)
    world.calendar(world.wallMs)
  }
  return { world, erp: world.open('erp'), install, report, nextDay }
}

await t.test('a person who tries 50 times lacks one unit, however the product counts', async (t) => {
  for (const consumerKey of [['user'], ['owner'], []]) {
    for (const waitMs of [0, 500]) {
      const { world, erp, report } = worldOf(1, consumerKey)
      take(erp, 10, { user: 'ana' })
      for (let attempt = 0; attempt < 50; attempt++) {
        checkout(erp, 10, { user: 'bia', owner: `thread-${attempt}`, waitMs })
        if (attempt === 25) world.failOver()
        world.pass(1_000)
      }
      t.hasStrict(report().days, [{ total: 1, peak: 1, needed: 2, missing: 1, refused: 1 }])
    }
  }
})

await t.test('requests of one user that wait together each lack a unit, also on the next day', async (t) => {
  const { erp, report, nextDay } = worldOf(1, [])
  for (const owner of ['a', 'b', 'c', 'd']) checkout(erp, 10, { user: 'batch', owner, waitMs: -1 })
  nextDay()
  t.strictSame(
    report().days.map(({ missing }) => missing),
    [3, 3],
  )
})

await t.test('a rule, a question and homologation make no shortage', async (t) => {
  const { world, erp, report } = worldOf(2, [])
  rules(erp, 1, [
    { kind: 'exclude', product: 10, subject: { type: 'user', value: 'eva' } },
    { kind: 'max', product: 10, subject: { type: 'user', value: 'ana' }, amount: 1 },
    { kind: 'reserve', product: 10, subject: { type: 'user', value: 'bia' }, amount: 1 },
  ])
  take(erp, 10, { user: 'ana' })
  t.equal(outcome(checkout(erp, 10, { user: 'caio' })), 'reservedForOthers')
  take(erp, 10, { user: 'bia' })
  t.equal(outcome(checkout(erp, 10, { user: 'eva' })), 'excluded')
  t.equal(outcome(checkout(erp, 10, { user: 'ana' })), 'overMax')
  checkout(erp, 10, { user: 'ana', waitMs: 500 })
  checkout(erp, 10, { user: 'caio', mode: 'query' })
  checkout(world.open('test', { installation: 'homologation' }), 10, { units: 9 })
  world.pass(1_000)
  t.strictSame(
    report().products.map(({ missing, fullDays }) => [missing, fullDays]),
    [[0, 1]],
  )
})

await t.test('each day has its own contract, and a day without service is unknown', async (t) => {
  const { world, erp, install, report, nextDay } = worldOf(1)
  take(erp, 10, { user: 'ana' })
  checkout(erp, 10, { user: 'bia' })
  nextDay()
  world.pass(2 * DAY_MS)
  install(5, 2)
  const { days, to } = report()
  t.strictSame(
    days.map(({ day, total, peak, missing }) => [
      (Date.parse(to) - Date.parse(day)) / DAY_MS,
      total,
      peak,
      missing,
    ]),
    [
      [3, 1, 1, 1],
      [2, 1, 1, 0],
      [0, 5, 1, 0],
    ],
  )
})

await t.test('days are kept for 13 months, unless no usage is kept', async (t) => {
  const { world, erp, report, nextDay } = worldOf(1)
  const stored = () => world.rows().filter(([key]) => key.startsWith('N/')).length
  take(erp, 10)
  for (let day = 0; day < 400; day++) nextDay()
  t.strictSame([stored(), report().days.length], [397, 397])
  world.pass(1_000 * DAY_MS)
  nextDay()
  t.equal(stored(), 397, 'a clock that jumps deletes no year')
  erp.do({ op: 'license.rules', version: 1, rules: [], usageDays: 0 })
  t.equal(stored(), 0)
})

await t.test('too many refused people make the figure a minimum', async (t) => {
  const { erp, report } = worldOf(1)
  for (let user = 0; user < 5_010; user++)
    erp.do(
      {
        op: 'license.checkout',
        owner: 'o',
        feature: '',
        product: 10,
        user: `u${user}`,
        group: '',
        company: '',
        host: '',
        units: 1,
        mode: 'use',
        waitMs: 0,
        priority: 0,
      },
      user > 0 ? [erp.id] : [],
    )
  t.hasStrict(report().products, [{ missing: 5_000, isCut: true }])
})

interface Visit {
  readonly user: string
  readonly units: number
  readonly from: number
  readonly to: number
  readonly attempts: number
}

const STEPS = 20

/** Plays the visits of one day. A refused person tries again at each step, as long as the attempts last. */
function play(visits: readonly Visit[], quantity: number) {
  const { world, erp, report } = worldOf(quantity)
  const held = new Map<string, Taken>()
  const refused = new Set<string>()
  for (let step = 0; step < STEPS; step++) {
    for (const { user, to } of visits) if (to === step && held.has(user)) checkin(erp, held.get(user)!, user)
    for (const { user, units, from, to, attempts } of visits) {
      if (step < from || step >= Math.min(to, from + attempts) || held.has(user)) continue
      const result = checkout(erp, 10, { user, units })
      if (result?.ok) held.set(user, result.value as Taken)
      else refused.add(user)
    }
    if (step === STEPS / 2) world.failOver()
    world.pass(60_000)
  }
  const hasLeftUnserved = visits.some(({ user, to }) => !held.has(user) && to < STEPS)
  return { day: report().days[0]!, refused: refused.size, hasLeftUnserved }
}

await t.test('the same demand with the missing units added is served whole', async (t) => {
  let exact = 0
  for (let seed = 1; seed <= 40; seed++) {
    const random = new Random(seed)
    const visits = Array.from({ length: 12 }, (_, at): Visit => {
      const from = random.below(STEPS)
      const attempts = random.below(4) === 0 ? 1 : STEPS
      return {
        user: `u${at}`,
        units: 1 + random.below(2),
        from,
        to: from + 3 + random.below(STEPS),
        attempts,
      }
    })
    const quantity = 5 + random.below(6)
    const { day, refused, hasLeftUnserved } = play(visits, quantity)
    t.equal(day.refused, refused, `seed ${seed}: people`)
    t.equal(play(visits, quantity + day.missing).refused, 0, `seed ${seed}: enough`)
    if (hasLeftUnserved || day.missing === 0) continue
    t.not(play(visits, quantity + day.missing - 1).refused, 0, `seed ${seed}: none too many`)
    exact += 1
  }
  t.ok(exact >= 10, `${exact} days show that the figure is the smallest`)
})
