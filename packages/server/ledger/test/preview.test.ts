// The preview of keys, rules and shares of sites, compared with what the ledger then does.
import * as fc from 'fast-check'
import t from 'tap'
import type { LicenseRule } from '../src/contract.ts'
import type { LicenseChange, Preview } from '../src/preview/types.ts'
import { type Client, granted, seeded } from './kit.ts'
import { checkin, checkout, keyBody, LicenseWorld, type Product, rules, take } from './license-kit.ts'

const DAY_MS = 86_400_000
const full = (quantity: number): Product[] => [{ id: 1, quantity, consumerKey: ['user'] }]

function office(users: readonly string[], body = keyBody(full(3))): { world: LicenseWorld; erp: Client } {
  const world = new LicenseWorld()
  granted(world.install(body))
  const erp = world.open('erp')
  for (const user of users) take(erp, 1, { user })
  return { world, erp }
}

function preview(world: LicenseWorld, change: LicenseChange, laterMs = 0): Preview {
  const before = JSON.stringify(world.rows())
  const run = world.ledger.licenses.preview(change, { wallMs: world.wallMs + laterMs })
  if (!run.ok) throw new Error(`${run.cause} ${JSON.stringify(run.detail)}`)
  Array.from(run.steps)
  if (JSON.stringify(world.rows()) !== before) throw new Error('the preview changed the ledger')
  return run.result()
}

function key(products: readonly Product[], more = {}, features = {}): LicenseChange {
  return {
    op: 'key.installed',
    body: keyBody(products, features, { serial: 2, ...more }),
    signature: '',
    keyId: '',
  }
}

function rule(kind: LicenseRule['kind'], subject: string, more: Partial<LicenseRule> = {}): LicenseRule {
  const [type, value = ''] = subject.split(' ')
  return { kind, product: 1, subject: { type: type as 'all', value }, ...more }
}

const ruled = (...rules: LicenseRule[]): LicenseChange => ({ op: 'license.rules', rules })
const dayMs = (day: string): number => Date.parse(`${day}T00:00:00-03:00`)

function effectsOf({ effects }: Preview): string[] {
  return effects.map(({ outcome, cause, count, among, holders, already }) => {
    const names = holders.map(({ user, host }) => user || host).sort()
    return `${outcome} ${cause} ${count}/${among} ${names.join()}${already ? ' already' : ''}`
  })
}

t.test('each change names whom it shuts out, and why', async (t) => {
  const { world, erp } = office(['ana', 'bia', 'caio'])
  take(erp, 1, { user: 'ana', owner: 'second window' })
  const cases: [LicenseChange, string[], string[]][] = [
    [key(full(5)), [], []],
    [ruled(), [], []],
    [key(full(2)), ['refused exhausted 1/3 ana,bia,caio'], []],
    [key([{ id: 2, quantity: 3 }]), ['refused notInContract 3/3 ana,bia,caio'], []],
    [ruled(rule('exclude', 'user ANA')), ['loses excluded 1/1 ana', 'refused excluded 1/1 ana'], []],
    [ruled(rule('max', 'user *a', { amount: 1 })), ['refused overMax 1/2 ana,bia'], ['sharedMax']],
    [
      ruled(rule('reserve', 'user dora', { amount: 2 })),
      ['refused reservedForOthers 2/3 ana,bia,caio'],
      ['reserved'],
    ],
    [
      ruled(rule('reserve', 'group finance', { amount: 30 })),
      ['refused reservedForOthers 3/3 ana,bia,caio'],
      ['reserveBeyondTotal', 'unseenGroup'],
    ],
    [
      ruled(rule('reserve', 'user ana', { amount: 5 })),
      ['refused reservedForOthers 2/2 bia,caio'],
      ['reserveBeyondTotal'],
    ],
    [ruled(rule('idle', 'user dora', { ms: 30 })), [], ['shortIdle']],
    [ruled(rule('exclude', 'all', { product: 9 })), [], ['unknownProduct']],
  ]
  for (const [change, effects, notes] of cases) {
    const found = preview(world, change)
    t.strictSame(
      [effectsOf(found), found.notes.map(({ code }) => code), found.complete],
      [effects, notes, true],
    )
  }
  t.equal(preview(world, ruled(rule('exclude', 'user ana'))).ended, 2)
  t.equal(preview(world, ruled(rule('reserve', 'user dora', { amount: 2 }))).notes[0]?.left, 1)
  t.throws(() => preview(world, key(full(3), { serial: 1 })), /keyReplayed/)
  t.throws(() => preview(world, ruled(rule('reserve', 'all', { amount: 1 }))), /invalid/)
})

t.test('a key that renames a group orphans its rules', async (t) => {
  const modules = (group: string) => ({ modules: [{ id: 5, name: 'Billing', feature: 'erp', group }] })
  const { world, erp } = office([], keyBody(full(3), { erp: [1] }, modules('backoffice')))
  const only = rule('include', 'group back*')
  take(erp, '', { user: 'ana', module: 5 })
  t.strictSame(preview(world, ruled(only)).notes, [])
  granted(rules(erp, 1, [only]))
  const found = preview(world, key(full(3), modules('office'), { erp: [1] }))
  t.strictSame(effectsOf(found), ['refused excluded 1/1 ana'])
  t.strictSame(found.notes, [{ code: 'unknownGroup', rule: only, groups: ['office'], fromMs: found.nowMs }])
})

t.test('a holder who loses the second product of a feature may find the first one full', async (t) => {
  const { world, erp } = office([], keyBody([...full(1), { id: 2, quantity: 1 }], { erp: [1, 2] }))
  for (const user of ['ana', 'bia']) take(erp, 'erp', { user })
  const found = preview(world, ruled(rule('exclude', 'user ana', { product: 2 })))
  t.strictSame(effectsOf(found), ['refused exhausted 1/2 ana,bia'])
})

t.test('a full last product of a feature does not hide the rule on the first', async (t) => {
  const { world, erp } = office(['ana'], keyBody([...full(1), { id: 2, quantity: 3 }], { fiscal: [2, 1] }))
  for (const user of ['bia', 'caio']) take(erp, 'fiscal', { user })
  const reserve = (amount: number) => rule('reserve', 'user dora', { product: 2, amount })
  const reason = { product: 2, cause: 'reservedForOthers' }
  for (const amount of [2, 3])
    t.match(preview(world, ruled(reserve(amount))).effects, [
      { ...reason, rule: reserve(amount), count: amount - 1 },
    ])
  t.match(preview(world, key(full(1), {}, { fiscal: [2, 1] })).effects, [
    { product: 2, cause: 'notInContract' },
  ])
  granted(rules(erp, 1, [reserve(1)]))
  t.match(checkout(erp, 'fiscal', { user: 'edu' }), { cause: 'exhausted' })
  t.match(world.read({ op: 'license.denials', limit: 1, blocked: true }).blocked, [{ ...reason, refused: 1 }])
})

t.test('a gap between keys is blamed only on a change that makes or moves it', async (t) => {
  const { world } = office(['ana'])
  const period = (validFrom: string, validUntil: string, serial = 3) => ({ serial, validFrom, validUntil })
  granted(world.install(keyBody(full(3), {}, period('2027-01-10', '2027-12-31', 2))))
  const blamed = (change: LicenseChange) => {
    const { effects, notes } = preview(world, change)
    return [...effects.filter(({ already }) => !already), ...notes].length
  }
  t.equal(blamed(ruled()), 0)
  t.equal(blamed(key(full(3), period('2028-01-01', '2028-12-31'))), 0)
  t.equal(blamed(key(full(3), period('2027-01-02', '2027-12-31'))), 2)
})

t.test('an idle rule names those who did not renew in time', async (t) => {
  const { world, erp } = office(['ana'])
  granted(erp.do({ op: 'license.renew', owner: 'bia', grant: take(erp, 1, { user: 'bia' }).grant }))
  t.strictSame(effectsOf(preview(world, ruled(rule('idle', 'all', { ms: 1_800 })))), ['idle idle 1/1 ana'])
  t.strictSame(effectsOf(preview(world, ruled(rule('idle', 'all', { ms: 1_800 })), 2_000)), [
    'idle idle 2/2 ana,bia',
  ])
})

t.test('loans, leases and waiters', async (t) => {
  const { world, erp } = office([], keyBody(full(4)))
  granted(
    erp.do({ op: 'license.borrow', owner: 'o', product: 1, user: 'ana', untilWallMs: world.wallMs + DAY_MS }),
  )
  granted(erp.do({ op: 'license.lease', owner: 'master', product: 1, max: 0, host: 'db' }))
  checkout(erp, 1, { user: 'bia', waitMs: -1 })
  const waits = 'waits exhausted 1/1 bia already'
  t.strictSame(effectsOf(preview(world, key(full(5)))), [])
  t.strictSame(effectsOf(preview(world, key(full(3)))), ['reduced exhausted 1/1 db', waits])
  t.strictSame(effectsOf(preview(world, ruled(rule('include', 'host db')))), [
    'refused excluded 1/1 bia',
    'notLentAgain excluded 1/1 ana',
  ])
})

t.test('named users keep their units under a smaller key, but not under a rule', async (t) => {
  const named = (quantity: number): Product[] => [{ id: 1, nature: 'named', quantity }]
  const { world, erp } = office(['ana'], keyBody(named(2)))
  granted(erp.do({ op: 'license.assign', product: 1, user: 'bia' }))
  t.strictSame(effectsOf(preview(world, key(named(1)))), [])
  t.strictSame(effectsOf(preview(world, ruled(rule('exclude', 'user bia')))), ['refused excluded 1/1 bia'])
})

t.test('a site takes its maximum, and its own users count when it shrinks', async (t) => {
  const { world, erp } = office(['ana', 'bia'])
  erp.do({ op: 'site.add', site: 'recife', replace: false })
  const share = (max: number) => ({ op: 'site.delegate', site: 'recife', product: 1, min: 0, max }) as const
  t.strictSame(effectsOf(preview(world, share(2))), ['refused exhausted 1/2 ana,bia'])
  granted(erp.do(share(1)))
  const used = [{ product: 1, units: 1 }]
  granted(erp.do({ op: 'site.report', site: 'recife', cluster: 'c', returns: 0, returned: [], used }))
  const untilWallMs = world.wallMs + DAY_MS
  granted(erp.do({ op: 'license.borrow', owner: 'o', product: 1, user: 'site:recife/c/1', untilWallMs }))
  t.strictSame(effectsOf(preview(world, share(1))), [])
  t.equal(preview(world, share(0)).notes[0]?.code, 'siteShort')
  t.strictSame(effectsOf(preview(world, ruled(rule('include', 'user *a')))), [
    'notLentAgain excluded 1/1 recife',
  ])
})

t.test('later effects have their day', async (t) => {
  const { world } = office(['ana', 'bia'])
  const periods = (change: LicenseChange) =>
    preview(world, change).effects.map(({ count, fromMs, untilMs }) => [count, fromMs, untilMs])
  t.strictSame(periods(key(full(3), { validUntil: '2026-11-30' })), [[2, dayMs('2026-12-01'), undefined]])
  const next = (quantity: number, validFrom: string) =>
    key(full(quantity), { validFrom, validUntil: '2027-12-31' })
  t.strictSame(periods(next(2, '2027-01-01')), [])
  t.strictSame(periods(next(1, '2027-01-01')), [[1, dayMs('2027-01-01'), undefined]])
  t.strictSame(periods(next(2, '2027-01-10')), [[2, dayMs('2027-01-01'), dayMs('2027-01-10')]], 'a gap')
})

t.test('the end of extra units is a day of its own', async (t) => {
  const { world } = office(['ana', 'bia'])
  const { effects } = preview(
    world,
    key([{ ...full(1)[0]!, capacity: { 'extra.2026-11-01.2026-12-15': 1 } }]),
  )
  t.strictSame(
    effects.map(({ count, among, fromMs }) => [count, among, fromMs]),
    [[1, 2, dayMs('2026-12-16')]],
  )
})

t.test('those over a max keep their units, and so can shut out another', async (t) => {
  const { world } = office(['bia', 'caio', 'dora'], keyBody(full(3)))
  const change = ruled(rule('reserve', 'user ana', { amount: 1 }), rule('max', 'user *a', { amount: 0 }))
  t.strictSame(
    preview(world, change).effects.map(({ cause, holders }) => [cause, ...holders.map(({ user }) => user)]),
    [
      ['overMax', 'bia', 'dora'],
      ['reservedForOthers', 'caio'],
    ],
  )
})

t.test('under limits, some orders of sign-ins refuse a holder whom the others serve', async (t) => {
  const limit = (kind: 'reserve' | 'max', user: string, amount: number, product = 1) =>
    rule(kind, `user ${user}`, { amount, product })
  // Each holder with its feature, in the order of today's sign-ins; then the order after the change. The last one is refused.
  const cases: [string, LicenseRule[], string, 'one by one' | 'all anew', string][] = [
    [
      'all who share a max keep their units',
      [limit('reserve', 'nobody', 1), limit('max', '*a', 1)],
      'ana one,bia one,edu one',
      'one by one',
      'edu',
    ],
    [
      'one unit fills two reservations',
      [limit('reserve', '*a', 2), limit('reserve', '*a', 1)],
      'ana one,caio one',
      'all anew',
      'caio',
    ],
    [
      'another uses up the max of a second product',
      [limit('max', '*a', 1, 2)],
      'ana two,bia both,caio both,dora both,edu both',
      'all anew',
      'caio edu bia dora ana',
    ],
    [
      'a holder leaves its reservation empty',
      [limit('reserve', 'ana', 1), limit('reserve', '*o*', 2)],
      'ana both,bia both,caio one,dora both,edu two',
      'one by one',
      'ana bia',
    ],
    [
      'a holder whom a max refuses still fills a second product',
      [limit('max', 'ana', 0, 0), limit('max', '*o*', 0)],
      'ana two,bia two,caio both,dora two',
      'one by one',
      'caio',
    ],
    [
      'any holder may come first',
      [limit('reserve', 'nobody', 1), limit('max', 'ana', 0, 0)],
      'ana both,bia one,caio two,dora both',
      'one by one',
      'bia',
    ],
  ]
  for (const [name, list, today, how, later] of cases) {
    const products = [1, 2].map((id) => ({ ...full(3)[0]!, id }))
    const { world, erp } = office([], keyBody(products, { one: [1], two: [2], both: [1, 2] }))
    const features = new Map(today.split(',').map((one) => one.split(' ') as [string, string]))
    const grants = new Map([...features].map(([user, feature]) => [user, take(erp, feature, { user })]))
    const named = preview(world, ruled(...list)).effects.flatMap(({ holders }) =>
      holders.map(({ user }) => user),
    )
    granted(rules(erp, 1, list))
    if (how === 'all anew') for (const [user, grant] of grants) checkin(erp, grant, user)
    const order = later.split(' ')
    const refused = order.filter((user) => {
      if (how === 'one by one') checkin(erp, grants.get(user)!, user)
      return !checkout(erp, features.get(user)!, { user })!.ok
    })
    t.strictSame([refused, named.includes(order.at(-1)!)], [order.slice(-1), true], name)
  }
})

t.test('limits that every order of sign-ins meets name nobody', async (t) => {
  const products = [1, 2].map((id) => ({ ...full(3)[0]!, id }))
  const { world, erp } = office([], keyBody(products, { both: [1, 2] }))
  for (const user of ['ana', 'bia', 'caio', 'dora', 'edu']) take(erp, 'both', { user })
  const untilWallMs = world.wallMs + DAY_MS
  granted(erp.do({ op: 'license.borrow', owner: 'o', product: 1, user: 'ana', untilWallMs }))
  const limits = [
    rule('reserve', 'user ana', { amount: 1 }),
    rule('max', 'user *a', { amount: 3, product: 0 }),
  ]
  t.strictSame(effectsOf(preview(world, ruled(...limits))), [])
})

t.test('the answer is limited, and the ledger may go on between the steps', async (t) => {
  const users = Array.from({ length: 60 }, (_, at) => `u${at}`)
  const { world, erp } = office(users, keyBody(full(60)))
  const many = preview(world, ruled(...users.map((user) => rule('max', `user ${user}`, { amount: 0 }))))
  t.strictSame([many.effects.length, many.omitted], [20, 40])
  const run = world.ledger.licenses.preview(key(full(1)), { wallMs: world.wallMs })
  if (!run.ok) throw new Error(run.cause)
  run.steps.next()
  t.equal(run.result().complete, false)
  world.expire(erp)
  t.ok(Array.from(run.steps).length > users.length)
  const { count, among, holders } = run.result().effects[0]!
  t.strictSame([count, among, holders.length], [59, 60, 50])
})

t.test('whoever is refused after the change was named, in any order of sign-ins', async (t) => {
  const users = ['ana', 'bia', 'caio', 'dora', 'edu']
  const features = { one: [1], two: [2], both: [1, 2] }
  const products = (...counts: number[]) =>
    counts.map((quantity, at) => ({ ...full(quantity)[0]!, id: at + 1 }))
  const anyRule = fc
    .tuple(
      fc.constantFrom('reserve', 'max', 'include', 'exclude'),
      fc.constantFrom('user ana', 'user *a', 'user *o*', 'user nobody'),
      fc.record({ product: fc.nat(2), amount: fc.nat(3) }),
    )
    .map((parts) => rule(...parts))
  const anyChange = fc.oneof(
    fc.array(anyRule, { maxLength: 3 }).map((list) => ruled(...list)),
    fc.tuple(fc.nat(3), fc.nat(3)).map((counts) => key(products(...counts), {}, features)),
  )
  const anyWants = fc.array(fc.constantFrom(...Object.keys(features)), { minLength: 5, maxLength: 5 })
  const anyOrder = fc.shuffledSubarray(users, { minLength: 5 })
  const property = fc.property(
    anyChange,
    anyWants,
    anyOrder,
    fc.boolean(),
    (change, wants, order, isMorning) => {
      const { world, erp } = office([], keyBody(products(3, 3), features))
      const signIn = (user: string) => checkout(erp, wants[users.indexOf(user)]!, { user })!
      const grants = new Map(users.map((user) => [user, signIn(user)]))
      const holders = order.filter((user) => grants.get(user)!.ok)
      const signOut = (user: string) => checkin(erp, granted(grants.get(user)).grant as number, user)
      const named = preview(world, change).effects.flatMap((effect) => effect.holders.map(({ user }) => user))
      if (change.op === 'license.rules') granted(rules(erp, 1, change.rules))
      if (change.op === 'key.installed') granted(world.install(change.body))
      if (isMorning) for (const user of holders) signOut(user)
      return holders.every((user) => {
        if (!isMorning) signOut(user)
        return signIn(user).ok || named.includes(user)
      })
    },
  )
  await t.resolves(fc.assert(property, { ...seeded(), numRuns: 60 }))
})
