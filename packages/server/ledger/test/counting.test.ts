// Counting that needs nobody's good will: what the application leaves out, or says otherwise, makes no unit cheaper.
import t from 'tap'
import { type Client, granted, outcome, refused } from './kit.ts'
import { checkout, emergencyBody, keyBody, LicenseWorld, rules, take, type Who } from './license-kit.ts'

const MODULES = [
  { id: 7, name: 'Fiscal', group: 'backoffice', feature: 'fiscal' },
  { id: 5, name: 'Billing', group: 'backoffice', feature: 'billing' },
  { id: 9, name: 'Payroll', group: 'people', feature: 'payroll' },
]
const FEATURES = { fiscal: [4134, 4000], billing: [4145, 4000], payroll: [4000], web: [4001, 4000] }

function world(products: readonly object[], more: object = {}): { world: LicenseWorld; erp: Client } {
  const made = new LicenseWorld()
  const result = made.install(keyBody(products as never, FEATURES, more as Record<string, unknown>))
  if (!result.ok) throw new Error(JSON.stringify(result))
  return { world: made, erp: made.open('erp') }
}

await t.test('a missing part of the consumer key is refused, and named', async (t) => {
  const cases: [string, object, Who, string][] = [
    ['user', {}, { user: '', group: 'g' }, 'user'],
    ['group', { consumerKey: ['group'] }, { user: 'ana' }, 'group'],
    ['host', { nature: 'processing' }, { units: 4 }, 'host'],
    ['company', { consumerKey: ['company'] }, {}, 'company'],
    ['callerGroup', { consumerKey: ['user', 'callerGroup'] }, {}, 'group'],
  ]
  for (const [part, terms, who, field] of cases) {
    const { erp, world: made } = world([{ id: 4000, quantity: 3, ...terms }])
    for (let at = 0; at < 5; at += 1) {
      const result = checkout(erp, 4000, { owner: `u${at}`, ...who })
      t.equal(outcome(result), 'invalid', part)
      t.match(refused(result), { field, expected: /4000 \(P4000\)/ }, part)
    }
    t.equal(made.used(4000), 0, `${part}: no unit was taken`)
  }
  const { erp } = world([{ id: 4000, quantity: 1, consumerKey: [] }])
  take(erp, 4000, { user: '' })
  t.equal(outcome(checkout(erp, 4000, { user: '' })), 'exhausted', 'without a key each request counts')
})

await t.test('a list goes on past a product whose consumer is not known', async (t) => {
  const { erp } = world([
    { id: 4001, quantity: 1, consumerKey: [] },
    { id: 4000, quantity: 9 },
  ])
  t.equal(take(erp, 'web', { owner: 'r1', user: '' }).product, 4001)
  t.equal(
    outcome(checkout(erp, 'web', { owner: 'r2', user: '' })),
    'exhausted',
    'not one seat of 4000 for all',
  )
})

await t.test('module and business group come from the key', async (t) => {
  const products = [
    { id: 4000, quantity: 9 },
    { id: 4134, quantity: 2 },
    { id: 4145, quantity: 2 },
  ]
  const { world: made, erp } = world(products, { modules: MODULES })
  const ana = { owner: 'o1', user: 'ana', group: 'anything' }
  t.match(take(erp, '', { ...ana, module: 7 }), { product: 4134, status: 'inUse' })
  t.match(take(erp, '', { ...ana, module: 5, group: 'else' }), { product: 4134, status: 'waived' })
  t.match(take(erp, '', { ...ana, module: 9 }), { product: 4000, status: 'inUse' }, 'another business group')
  t.same([made.used(4134), made.used(4145), made.used(4000)], [1, 0, 1])
  t.equal(outcome(checkout(erp, '', { ...ana, module: 99 })), 'unknownFeature')
  const bare = checkout(erp, 4000, ana)
  t.match(refused(bare), { field: 'module' }, 'a product alone has no business group')
  t.equal(outcome(checkout(erp, 'fiscal', { ...ana, module: 7 })), 'invalid', 'either one or the other')
  made.failOver()
  const { grants } = made.read({ op: 'license.grants', limit: 9 }) as { grants: object[] }
  t.match(grants[1], { module: 5, group: 'backoffice', user: 'ana' })
  const { erp: plain } = world(products, {
    features: [{ id: 'fiscal', name: 'Fiscal', group: 'backoffice', products: [4134] }],
    modules: MODULES.slice(0, 1),
  })
  take(plain, 'fiscal', ana)
  t.match(take(plain, '', { ...ana, module: 7 }), { status: 'waived' }, 'a feature may have a group too')
})

await t.test('who waits shares the unit that another module of the group gets', async (t) => {
  const { world: made, erp } = world(
    [
      { id: 4134, quantity: 1 },
      { id: 4145, quantity: 1 },
    ],
    {
      modules: MODULES,
    },
  )
  const bia = take(erp, '', { owner: 'b', user: 'bia', module: 5 })
  t.equal(bia.product, 4145)
  t.equal(outcome(checkout(erp, '', { owner: 'a1', user: 'ana', module: 5, waitMs: -1 })), 'waits')
  const waiting = erp.id
  t.equal(take(erp, '', { owner: 'a2', user: 'ana', module: 7 }).product, 4134)
  t.match(made.answerOf(erp, waiting), { ok: true, value: { product: 4134, status: 'waived' } })
})

await t.test('who waits shares a unit of the group that a new key makes', async (t) => {
  const products = [
    { id: 4134, quantity: 1 },
    { id: 4145, quantity: 1 },
  ]
  const { world: made, erp } = world(products)
  const ana = { user: 'ana', group: 'backoffice' }
  take(erp, 'billing', { owner: 'b', user: 'bia', group: 'g' })
  take(erp, 'fiscal', { owner: 'a1', ...ana })
  t.equal(outcome(checkout(erp, 'billing', { owner: 'a2', ...ana, waitMs: -1 })), 'waits')
  const waiting = erp.id
  const features = [
    { id: 'fiscal', name: 'Fiscal', group: 'backoffice', products: [4134] },
    { id: 'billing', name: 'Billing', group: 'backoffice', products: [4145] },
  ]
  t.match(made.install(keyBody(products, {}, { serial: 2, features, modules: MODULES.slice(0, 1) })), {
    ok: true,
  })
  t.match(made.answerOf(erp, waiting), { ok: true, value: { product: 4134, status: 'waived' } })
})

await t.test('ANA and ana are one user, unless the key says otherwise', async (t) => {
  const named = { id: 4016, nature: 'named', quantity: 1 }
  const { world: made, erp } = world([{ id: 4000, quantity: 2 }, named])
  take(erp, 4000, { owner: 'o1', user: 'ANA', group: 'g' })
  t.equal(take(erp, 4000, { owner: 'o2', user: 'ana', group: 'g' }).status, 'waived')
  take(erp, 4016, { user: 'João' })
  t.equal(take(erp, 4016, { user: 'JOÃO' }).status, 'waived')
  t.equal(take(erp, 4016, { user: 'JOA\u0303O' }).status, 'waived', 'as macOS writes it')
  const exclude = { kind: 'exclude', product: 4000, subject: { type: 'user', value: 'Ana' } } as const
  t.match(rules(erp, 1, [exclude]), { value: { ended: 2 } }, 'a rule knows her by any spelling')
  t.equal(outcome(erp.do({ op: 'license.unassign', product: 4016, user: 'JOÃO' })), 'ok')
  made.failOver()
  const { erp: exact } = world([{ id: 4000, quantity: 2 }], { caseSensitiveUsers: true })
  take(exact, 4000, { owner: 'o1', user: 'ANA', group: 'g' })
  t.equal(take(exact, 4000, { owner: 'o2', user: 'ana', group: 'g' }).status, 'inUse')
})

await t.test('blanks at the ends of a name make no other consumer, and no name out of nothing', async (t) => {
  const { world: made, erp } = world([
    { id: 4000, quantity: 5 },
    { id: 4016, nature: 'named', quantity: 5 },
    { id: 4091, nature: 'processing', consumerKey: ['host'], quantity: 8 },
    { id: 4177, nature: 'onDemand', metric: 'employees', quantity: 9 },
  ])
  const spellings = [
    ['user', 4000, ['ana', 'ana   ', ' ANA'], 1],
    ['user', 4016, ['bia', 'bia '], 1],
    // Machines have no case, whatever the key says about users.
    ['host', 4091, ['DB-1', 'db-1', 'Db-1 '], 4],
  ] as const
  for (const [part, product, names, used] of spellings) {
    for (const name of names) {
      const who = { owner: name, group: 'g', units: part === 'host' ? 4 : 1, [part]: name }
      take(erp, product, who)
    }
    t.equal(made.used(product), used, `${names.length} times one ${part}`)
    t.equal(outcome(checkout(erp, product, { group: 'g', [part]: '   ' })), 'invalid', `no ${part}`)
  }
  t.equal(outcome(erp.do({ op: 'license.assign', product: 4016, user: 'BIA  ' })), 'ok')
  t.equal(outcome(erp.do({ op: 'license.assign', product: 4016, user: '  ' })), 'invalid')
  t.equal(made.used(4016), 1)
  const exclude = { kind: 'exclude', product: 4091, subject: { type: 'host', value: 'DB-1' } } as const
  t.match(rules(erp, 1, [exclude]), { value: { ended: 3 } }, 'a rule knows the machine by any spelling')
  const report = (company: string, value: number) =>
    erp.do({ op: 'license.metric', product: 4177, value, company, atMs: made.wallMs })
  report('01', 5)
  t.match(report('01  ', 6), { value: { sum: 6 } }, 'one company reports twice')
  made.failOver()
})

await t.test('units taken before the level rose are counted by the new rules', async (t) => {
  const made = new LicenseWorld({}, 2)
  made.install(
    keyBody([
      { id: 4000, quantity: 3 },
      { id: 4016, nature: 'named', quantity: 2 },
    ]),
  )
  const erp = made.open('erp')
  take(erp, 4000, { owner: 'o1', user: 'ANA', group: 'g' })
  take(erp, 4000, { owner: 'o2', user: 'ana', group: 'g' })
  const big = take(erp, 4016, { owner: 'o3', user: 'ANA' })
  take(erp, 4016, { owner: 'o4', user: 'ana' })
  t.same([made.used(4000), made.used(4016)], [2, 2])
  made.raise()
  const freed = made.events.filter(({ kind }) => kind === 'license.unassigned')
  t.match(freed, [{ name: '4016', value: 'ANA' }], 'who watches hears that one of her units is free')
  t.match(take(erp, 4000, { owner: 'o5', user: 'Ana', group: 'g' }), { status: 'waived' })
  made.failOver()
  t.equal(made.used(4016), 2, 'nobody loses a unit')
  erp.do({ op: 'license.checkin', owner: 'o3', grant: big.grant })
  erp.do({ op: 'owner.release', owner: 'o4' })
  t.equal(made.used(4016), 1, 'the user has one named unit')
  t.equal(take(erp, 4016, { owner: 'o6', user: 'bia' }).status, 'inUse')
})

const HR = { id: 4177, nature: 'onDemand', metric: 'employees', quantity: 5 }

await t.test('an on-demand product that is over its limit ends the list', async (t) => {
  const features = [{ id: 'hr', name: 'HR', products: [4134, 4177, 4000] }]
  const terms = [{ id: 4134, quantity: 1 }, HR, { id: 4000, quantity: 9 }]
  const { world: made, erp } = world(terms, { features })
  const who = (user: string): Who => ({ owner: user, user, group: 'g' })
  t.equal(take(erp, 'hr', who('ana')).product, 4134)
  erp.do({ op: 'license.metric', product: 4177, value: 5 })
  t.equal(take(erp, 'hr', who('bia')).product, 4177)
  made.install(keyBody([terms[0]!, { ...HR, quantity: 4 }, terms[2]!] as never, {}, { serial: 2, features }))
  const result = checkout(erp, 'hr', who('caio'))
  const detail = refused(result) as { tried: { product: number; outcome: string }[] }
  t.same(
    detail.tried.map(({ product, outcome }) => [product, outcome]),
    [
      [4134, 'exhausted'],
      [4177, 'metricExceeded'],
    ],
  )
  t.equal(made.used(4000), 0, 'the generic product is for those without a contract')
  t.equal(take(erp, 'hr', { ...who('ana'), owner: 'ana/2' }).status, 'waived', 'who is in stays in')
  t.equal(outcome(checkout(erp, 'hr', { ...who('caio'), waitMs: -1 })), 'waits')
  take(erp, 4000, { ...who('davi') })
  const waiting = erp.id - 1
  t.equal(made.answerOf(erp, waiting), undefined)
  erp.do({ op: 'license.metric', product: 4177, value: 4 })
  t.match(made.answerOf(erp, waiting), { ok: true, value: { product: 4177 } })
  const { erp: without } = world([terms[0]!, terms[2]!], { features })
  take(without, 'hr', who('ana'))
  t.equal(take(without, 'hr', who('bia')).product, 4000, 'the fallback of who has not contracted it')
})

await t.test('a metric is a value of each company; the sum counts', async (t) => {
  const { world: made, erp } = world([HR])
  const hourMs = 3_600_000
  const steps: [company: string | undefined, value: number, ageMs: number, result: object | string][] = [
    [undefined, 4, 0, { value: 4, sum: 4 }],
    ['01', 3, 0, { value: 3, sum: 3 }],
    [undefined, 1, 0, 'invalid'],
    ['02', 4, 0, 'metricExceeded'],
    ['02', 2, 0, { value: 2, sum: 5, exceeded: false }],
    ['02', 2, 0, { value: 2, sum: 5 }],
    ['01', 1, hourMs, { value: 3, sum: 5 }],
    ['01', 1, 0, { value: 1, sum: 3 }],
    ['02', 9, -48 * hourMs, 'invalid'],
    ['02', 4, 0, { value: 4, sum: 5 }],
  ]
  for (const [company, value, ageMs, wanted] of steps) {
    made.pass(1_000)
    const atMs = made.wallMs - ageMs
    const result = erp.do({ op: 'license.metric', product: 4177, value, atMs, ...(company && { company }) })
    if (typeof wanted === 'string') t.equal(outcome(result), wanted, `${company} ${value}`)
    else t.match(result, { ok: true, value: wanted }, `${company} ${value}`)
    made.failOver()
  }
  t.equal(made.used(4177), 5)
  const { metrics } = made.read({ op: 'license.metrics', product: 4177, installation: 'production' })
  t.match(metrics, [
    { company: '01', value: 1, by: 'erp' },
    { company: '02', value: 4, by: 'erp' },
  ])
})

await t.test('it is known who assigned a named unit, and since when', async (t) => {
  const made = new LicenseWorld({}, 1)
  made.install(keyBody([{ id: 4016, nature: 'named', quantity: 9 }, HR]))
  const [erp, desktop] = [made.open('erp'), made.open('desk')]
  const change = (client: Client, action: 'assign' | 'unassign', user: string) =>
    granted(client.do({ op: `license.${action}`, product: 4016, user }))
  const list = () =>
    made.read({ op: 'license.named', limit: 9 }).named as { user: string; by?: string; sinceMs: number }[]
  change(desktop, 'assign', 'ana')
  made.raise()
  const lia = 'lia, tranca@ws-13, 10.0.0.9:1'
  made.ledger.applyDuty({ op: 'session.named', session: desktop.session, by: lia })
  const again = () => {
    change(desktop, 'unassign', 'caio')
    change(desktop, 'assign', 'caio')
  }
  const steps: [what: string, user: string, action: () => unknown, by: string | undefined, isNew: boolean][] =
    [
      ['by an earlier release', 'ana', () => change(desktop, 'assign', 'ana'), undefined, false],
      ['by a person', 'bia', () => change(desktop, 'assign', 'bia'), lia, true],
      ['she has it already', 'bia', () => change(erp, 'assign', 'bia'), lia, false],
      ['by the first check-out', 'caio', () => take(erp, 4016, { user: 'caio' }), 'erp', true],
      ['unassigned and assigned while he works', 'caio', again, lia, true],
    ]
  for (const [what, user, action, by, isNew] of steps) {
    const beforeMs = made.wallMs
    made.pass(1_000)
    action()
    made.failOver()
    const found = list().find((one) => one.user === user)!
    t.same([found.by, found.sinceMs > beforeMs], [by, isNew], what)
  }

  granted(erp.do({ op: 'license.metric', product: 4177, value: 2, company: '01' }))
  const older = made.rows().map(([key, value]) => {
    const text = JSON.stringify(value, (name, part) => {
      if (name === 'assignedBy') return undefined
      return name === 'metrics' ? part.map((one: unknown[]) => one.slice(0, 3)) : part
    })
    return { key, value: JSON.parse(text) }
  })
  made.goOnWith(older, made.ledger)
  t.same(
    list().map(({ user, by }) => [user, by]),
    [
      ['ana', undefined],
      ['bia', undefined],
      ['caio', undefined],
    ],
  )
  const { metrics } = made.read({ op: 'license.metrics', product: 4177, installation: 'production' })
  t.match(metrics, [{ company: '01', value: 2, by: undefined }], 'rows without names can be read')
})

await t.test('emergency keys are counted by day, and open no key that failed its check', async (t) => {
  const made = new LicenseWorld()
  made.wallMs = Date.UTC(2027, 0, 10, 15)
  made.begin()
  made.install(keyBody([{ id: 4000, quantity: 1 }], {}, { validUntil: '2027-01-31' }))
  for (let serial = 2; serial < 9; serial += 1) {
    t.equal(outcome(made.install(emergencyBody(serial, '2027-01-10'))), 'ok', `key ${serial} of one day`)
  }
  t.same(made.read({ op: 'license.validity' }).emergencies, ['2027-01-10'])
  made.begin()
  made.ledger.applyDuty({ op: 'license.restrict', reason: 'damaged' })
  t.equal(made.validity(), 'restricted')
  for (let day = 11; day < 15; day += 1) {
    made.pass(86_400_000)
    t.equal(outcome(made.install(emergencyBody(day, `2027-01-${day}`))), 'ok')
    t.equal(made.validity(), 'restricted')
  }
  made.pass(86_400_000)
  t.equal(outcome(made.install(emergencyBody(15, '2027-01-15'))), 'emergencyExceeded')
  made.failOver()
})

await t.test('a named unit waits after its user was unassigned', async (t) => {
  const dayMs = 86_400_000
  const { world: made, erp } = world([{ id: 4016, nature: 'named', quantity: 1, reassignDays: 9 }])
  const list = () => made.read({ op: 'license.named', limit: 9 }).named
  const ana = take(erp, 4016, { user: 'ana' })
  t.match(list(), [{ user: 'ana', assigned: true, grants: 1 }])
  erp.do({ op: 'license.unassign', product: 4016, user: 'Ana' })
  t.match(list(), [{ user: 'ana', assigned: false, grants: 1 }], 'she may finish her work')
  t.equal(outcome(erp.do({ op: 'license.forceRelease', grant: ana.grant, coolDownMs: 0, reason: 'x' })), 'ok')
  t.match(list(), [{ assigned: false, grants: 0, freeInMs: 9 * dayMs }])
  made.failOver()
  made.pass(8 * dayMs)
  t.equal(
    outcome(checkout(made.open('late'), 4016, { user: 'bia' })),
    'exhausted',
    'no shift work with one unit',
  )
  const again = made.open('again')
  take(again, 4016, { user: 'ana' })
  t.match(list(), [{ user: 'ana', assigned: true }], 'she comes back')
  again.do({ op: 'owner.release', owner: 'ana' })
  again.do({ op: 'license.unassign', product: 4016, user: 'ana' })
  made.pass(9 * dayMs)
  t.same(list(), [])
  t.equal(take(made.open('next'), 4016, { user: 'bia' }).status, 'inUse')
})

await t.test('a refused bundle gives nobody the unit that waits for another user', async (t) => {
  const { world: made, erp } = world([
    { id: 4016, nature: 'named', quantity: 1, reassignDays: 9 },
    { id: 4001, quantity: 5 },
    { id: 4000, quantity: 1 },
  ])
  take(erp, 4016, { user: 'ana' })
  take(erp, 4001, { user: 'ana', units: 2, lingerMs: 60_000 })
  erp.do({ op: 'owner.release', owner: 'ana' })
  erp.do({ op: 'license.unassign', product: 4016, user: 'ana' })
  made.pass(5_000)
  const seats = () =>
    JSON.stringify(
      made.rows().filter(([key]) => key[0] === 't' || key[0] === 'd'),
      (name, value) => (name === 'accruedMs' ? 0 : value),
    )
  const list = () => made.read({ op: 'license.named', limit: 9 }).named
  const [before, named] = [seats(), list()]
  const part = (product: number, user: string, units = 1) => {
    const who = { user, group: '', company: '', host: '', units, mode: 'use' as const }
    return { op: 'license.checkout' as const, feature: '', product, ...who }
  }
  // Each look is true by itself; the last two want the same unit.
  const parts = [part(4016, 'ana'), part(4001, 'ana', 4), part(4000, 'ana'), part(4000, 'bia')]
  t.match(refused(erp.do({ op: 'bundle', owner: 'x', parts, waitMs: 0 })), { cause: 'exhausted', part: 3 })
  t.same(list(), named, 'still unassigned, and free on the same day')
  t.equal(seats(), before)
  t.equal(made.used(4001), 2)
  made.failOver()
  made.pass(60_000)
  t.equal(made.used(4001), 0)
  made.pass(9 * 86_400_000)
  t.equal(take(made.open('next'), 4016, { user: 'bia' }).status, 'inUse')
})

await t.test('a license key that was replaced leaves its history, and not its body', async (t) => {
  const { world: made } = world([{ id: 4000, quantity: 1 }])
  const bodies = () =>
    made.rows().flatMap(([key, value]) => (key[0] === 'i' ? [(value as { body: string }).body] : []))
  made.install(emergencyBody(2, '2026-11-21'))
  for (const serial of [3, 4, 5]) {
    t.equal(outcome(made.install(keyBody([{ id: 4000, quantity: serial }], {}, { serial }))), 'ok')
    made.failOver()
  }
  t.same(
    bodies().map((body) => (body === '' ? 0 : (JSON.parse(body) as { serial: number }).serial)),
    [0, 2, 0, 0, 5],
  )
  t.equal((made.read({ op: 'key.history' }).keys as unknown[]).length, 5)
  t.match(made.read({ op: 'key.show' }), { serial: 5, body: /"quantity":5/ })
})

await t.test('a named unit that nobody has used is free at once, and only that one', async (t) => {
  const until = (made: LicenseWorld) => made.wallMs + 60_000
  const uses: [string, 'free' | 'waits', (erp: Client, made: LicenseWorld) => unknown][] = [
    ['a typing error', 'free', () => undefined],
    ['a typing error, seen after a change of leader', 'free', (_erp, made) => made.failOver()],
    ['the user has logged in once', 'waits', (erp) => erp.do({ op: 'owner.release', owner: owned(erp) })],
    [
      'the user has taken the unit along',
      'waits',
      (erp, made) => {
        const { borrow } = granted(
          erp.do({ op: 'license.borrow', owner: '', product: 4016, user: 'ana', untilWallMs: until(made) }),
        ) as { borrow: string }
        made.begin()
        made.ledger.applyDuty({ op: 'license.tokenIssued', borrow })
      },
    ],
  ]
  const owned = (erp: Client): string => {
    take(erp, 4016, { owner: 'u', user: 'ana' })
    return 'u'
  }
  for (const [what, after, use] of uses) {
    const { world: made, erp } = world([{ id: 4016, nature: 'named', quantity: 1, reassignDays: 7 }])
    erp.do({ op: 'license.assign', product: 4016, user: 'ana' })
    use(erp, made)
    const desktop = made.open('desk')
    desktop.do({ op: 'license.unassign', product: 4016, user: 'ana' })
    made.pass(2 * 60_000)
    const next = outcome(desktop.do({ op: 'license.assign', product: 4016, user: 'bia' }))
    t.equal(next, after === 'free' ? 'ok' : 'exhausted', what)
  }
})

await t.test('a product changes its nature, and no unit stays behind', async (t) => {
  const natures = ['named', 'concurrent', 'onDemand', 'enabling', 'processing']
  for (const before of natures) {
    for (const after of natures.filter((nature) => nature !== before)) {
      const what = `${before} to ${after}`
      const terms = (nature: string) => ({
        ...{ id: 4000, nature, quantity: nature === 'enabling' ? 0 : 3 },
        ...(nature === 'onDemand' && { metric: 'employees' }),
      })
      const { world: made, erp } = world([
        { ...terms(before), ...(before === 'named' && { reassignDays: 9 }) },
      ])
      const at = { group: 'g', host: 'h' }
      take(erp, 4000, { user: 'ana', ...at })
      take(erp, 4000, { user: 'bia', ...at })
      erp.do({ op: 'owner.release', owner: 'bia' })
      if (before === 'named') erp.do({ op: 'license.assign', product: 4000, user: 'caio' })
      t.match(made.install(keyBody([terms(after)] as never, {}, { serial: 2 })), { ok: true }, what)
      made.failOver()
      made.pass(3_600_000)
      erp.do({ op: 'owner.release', owner: 'ana' })
      made.failOver()
      t.equal(made.used(4000), 0, what)
    }
  }
})

await t.test('a feature may give named units only to users who were assigned', async (t) => {
  const features = [{ id: 'desk', name: 'Desk', products: [4016, 4000], assignedOnly: true }]
  const terms = [
    { id: 4016, nature: 'named', quantity: 2 },
    { id: 4000, quantity: 1 },
  ]
  const { world: made, erp } = world(terms, { features })
  erp.do({ op: 'license.assign', product: 4016, user: 'ana' })
  t.equal(take(erp, 'desk', { user: 'ana', group: 'g' }).product, 4016)
  t.equal(take(erp, 'desk', { user: 'bia', group: 'g' }).product, 4000)
  t.equal(made.used(4016), 1)
  const { erp: only } = world(terms.slice(0, 1), { features })
  t.equal(outcome(checkout(only, 'desk', { user: 'bia', group: 'g' })), 'notAssigned')
})

const DAY = 86_400_000
const YEAR = 365 * DAY

await t.test('a wrong clock ends no key for good', async (t) => {
  const validated = (made: LicenseWorld, signedMs: number) => {
    made.begin()
    return made.ledger.applyDuty({ op: 'license.validated', wallMs: made.wallMs, signedMs })
  }
  const body = (serial: number, issuedMs: number) =>
    keyBody([{ id: 4000, quantity: 1 }], {}, { serial, issuedAt: new Date(issuedMs).toISOString() })

  await t.test('before the first key the calendar follows the clocks both ways', async (t) => {
    const made = new LicenseWorld()
    made.calendar(made.wallMs + YEAR)
    t.equal(
      outcome(made.install(body(1, made.wallMs - DAY))),
      'keyExpired',
      'loud, and nothing is kept of it',
    )
    made.calendar(made.wallMs)
    t.match(made.install(body(1, made.wallMs - DAY)), { ok: true, value: { validity: /^valid$/ } })
  })

  await t.test('the time is not before the vendor signed the key', async (t) => {
    const made = new LicenseWorld()
    const real = made.wallMs
    made.calendar(real - YEAR)
    made.install(body(1, real))
    t.equal(made.read({ op: 'license.validity' }).calendarMs, real)
  })

  for (const way of ['a validation', 'a newer key'] as const) {
    await t.test(`a calendar that ran a year ahead is mended by ${way}`, async (t) => {
      const made = new LicenseWorld()
      made.install(body(1, made.wallMs - DAY))
      made.calendar(made.wallMs + YEAR)
      made.pass(3_600_000)
      made.calendar(made.wallMs + YEAR)
      t.equal(made.validity(), 'expired', 'the clocks agreed for an hour')
      made.calendar(made.wallMs)
      t.equal(made.validity(), 'expired', 'a clock that goes back proves nothing')
      made.failOver()
      if (way === 'a validation') validated(made, made.wallMs)
      else t.equal(outcome(made.install(body(2, made.wallMs - DAY))), 'ok')
      t.equal(made.validity(), 'valid')
      t.match(made.read({ op: 'license.validity' }), { calendarMs: made.wallMs })
      made.failOver()
      made.pass(60 * DAY)
      t.equal(made.validity(), 'expired', 'and it ends on its day')
    })
  }

  await t.test('a signed time that differs little changes nothing', async (t) => {
    const made = new LicenseWorld()
    made.install(body(1, made.wallMs - DAY))
    validated(made, made.wallMs - DAY)
    t.match(made.read({ op: 'license.validity' }), { calendarMs: made.wallMs, onlineMs: made.wallMs })
  })
})

await t.test('a borrowed unit ends with what is in force, by the calendar', async (t) => {
  const DAY = 86_400_000
  const { world: made, erp } = world([{ id: 4000, quantity: 2 }])
  const borrow = (user: string, untilWallMs: number) =>
    erp.do({ op: 'license.borrow', owner: '', product: 4000, user, untilWallMs })
  const { endMs, calendarMs } = made.read({ op: 'license.validity' }) as { endMs: number; calendarMs: number }
  const near = calendarMs + DAY
  // Near the end of the key, ninety days are too many.
  made.pass(endMs - calendarMs - 2 * DAY)
  const late = refused(borrow('ana', endMs + 1))
  t.match(late, { field: 'untilWallMs', expected: /the license ends at 2027-01-01T03:00/ })
  t.equal(outcome(borrow('ana', near)), 'invalid', 'in the past of the calendar')
  t.equal(outcome(borrow('ana', endMs)), 'ok')
  // The cluster was off for half a day: the token ends earlier than the time of the cluster says.
  made.calendar(endMs - 1.5 * DAY)
  made.pass(1.5 * DAY + 1)
  t.equal(made.used(4000), 0, 'the unit came free with the end of its token')
})

await t.test('borrowing and returning in turns makes no more tokens than units', async (t) => {
  const DAY = 86_400_000
  const { world: made, erp } = world([{ id: 4000, quantity: 2 }])
  const until = () => (made.read({ op: 'license.validity' }) as { calendarMs: number }).calendarMs + DAY
  const issue = (borrow: string, byAdmin = false) => {
    made.begin()
    return made.ledger.applyDuty({ op: 'license.tokenIssued', borrow, ...(byAdmin && { byAdmin }) })
  }
  const tokens: string[] = []
  for (const user of ['ana', 'bia', 'caio', 'dora', 'eva']) {
    const result = erp.do({ op: 'license.borrow', owner: '', product: 4000, user, untilWallMs: until() })
    if (result?.ok !== true) continue
    const borrow = result.value.borrow as string
    t.equal(outcome(issue(borrow)), 'ok')
    tokens.push(user)
    made.failOver()
    t.match(erp.do({ op: 'license.returnBorrowed', borrow }), {
      ok: true,
      value: { user, countsUntilMs: Number },
    })
    t.equal(outcome(issue(borrow)), 'unknownBorrow', 'no token for what was given back')
  }
  t.same(tokens, ['ana', 'bia'])
  const again = { op: 'license.borrow', owner: '', product: 4000, user: 'ANA' } as const
  for (let at = 0; at < 40; at += 1) {
    const result = erp.do({ ...again, untilWallMs: until() + (at % 2 === 0 ? at : -at) })
    t.equal(outcome(result), 'ok', 'the same user needs no further unit')
    const borrow = granted(result).borrow as string
    issue(borrow)
    erp.do({ op: 'license.returnBorrowed', borrow })
  }
  const { borrows } = made.read({ op: 'license.borrowed', limit: 100 }) as { borrows: object[] }
  t.equal(borrows.length, 2, 'and nothing piles up')
  const ends = made.events.filter(({ kind }) => kind === 'license.returned').map(({ reason }) => reason)
  t.equal(new Set(ends).size, ends.length, 'each ends once')
  t.match(borrows, [
    { user: 'bia', returned: true },
    { user: 'ana', returned: true },
  ])
  made.pass(2 * DAY)
  t.equal(made.used(4000), 0)
})

await t.test('only who has the ticket gives a unit back, or an administrator', async (t) => {
  const { world: made, erp } = world([{ id: 4000, quantity: 2 }])
  const untilWallMs = made.wallMs + 86_400_000
  const result = erp.do({ op: 'license.borrow', owner: '', product: 4000, user: 'ana', untilWallMs })
  const ticket = granted(result).borrow as string
  const { borrows } = made.read({ op: 'license.borrowed', limit: 9 }) as { borrows: { borrow: string }[] }
  const id = borrows[0]!.borrow
  t.notOk(JSON.stringify([borrows, made.events]).includes(ticket), 'nobody else sees the ticket')
  const stranger = made.open('stranger')
  for (const borrow of [id, `${id}-000000000000`, `${id}-`, ''])
    t.equal(outcome(stranger.do({ op: 'license.returnBorrowed', borrow })), 'unknownBorrow', borrow)
  t.match(stranger.do({ op: 'license.recall', borrow: id }), { ok: true, value: { user: 'ana' } })
  t.equal(made.used(4000), 0, 'no token was handed out, so the unit is free')
})

await t.test('the key says which namespaces are not production, whatever their sessions say', async (t) => {
  const product = { id: 4000, quantity: 3, distribution: { production: 2, development: 1 } }
  const namespaces = [{ namespace: 'teste', installation: 'homologation' }]
  const { world: made, erp } = world([product])
  const said = made.open('says so', { namespace: 'producao', installation: 'homologation' })
  t.equal(take(said, 4000, { user: 'ana' }).status, 'inUse')
  t.equal(made.view(4000, 'homologation').used, 1, 'a key without namespaces believes it')
  t.equal(made.ledger.licenses.trustsClientsInstallation, true)
  made.install(keyBody([product], FEATURES, { serial: 2, namespaces }))
  t.equal(made.ledger.licenses.trustsClientsInstallation, false)
  take(said, 4000, { user: 'bia' })
  t.equal(made.used(4000), 1, 'from the next key on it counts as production')
  take(erp, 4000, { user: 'caio' })
  t.equal(outcome(checkout(said, 4000, { user: 'dora' })), 'exhausted')
  made.failOver()
  const test = made.open('test', { namespace: 'teste', installation: 'production' })
  take(test, 4000, { user: 'dora' })
  t.equal(made.view(4000, 'homologation').used, 2)
  const { sessions } = made.read({ op: 'session.list', limit: 9 }) as { sessions: object[] }
  t.match(sessions.at(-1), { namespace: 'teste', installation: 'homologation', grants: 1 })
})

await t.test('a key for homologation has no units of production, in any namespace', async (t) => {
  const namespaces = [{ namespace: '*', installation: 'homologation' }]
  const made = new LicenseWorld()
  made.install(keyBody([{ id: 4000, quantity: 2 }], FEATURES, { namespaces }))
  const totals = () => [made.view(4000, 'production').total, made.view(4000, 'homologation').total]
  const erp = made.open('erp', { namespace: 'filial', installation: 'production' })
  t.strictSame(totals(), [0, 2])
  take(erp, 4000, { user: 'ana' })
  made.failOver()
  t.strictSame(totals(), [0, 2])
  const other = made.open('other', { namespace: 'matriz', installation: 'production' })
  take(other, 4000, { user: 'bia' })
  t.strictSame([made.used(4000), made.view(4000, 'homologation').used], [0, 2])
  t.equal(outcome(checkout(other, 4000, { user: 'caio' })), 'exhausted')
  made.install(keyBody([{ id: 4000, quantity: 2 }], FEATURES, { serial: 2 }))
  t.strictSame(totals(), [2, 2], 'another key opens production again')
})

await t.test('units that come back with the calendar come back in one order at all members', async (t) => {
  const ended = [false, true].map((isRestored) => {
    const { world: made, erp } = world([{ id: 4000, quantity: 20 }])
    const { calendarMs } = made.read({ op: 'license.validity' }) as { calendarMs: number }
    for (let at = 0; at < 12; at += 1) {
      const untilWallMs = calendarMs + 3_600_000
      granted(erp.do({ op: 'license.borrow', owner: '', product: 4000, user: `u${at}`, untilWallMs }))
    }
    if (isRestored) made.failOver()
    made.calendar(calendarMs + 7_200_000)
    return made.events.filter(({ kind }) => kind === 'license.returned').map(({ reason }) => reason)
  })
  t.equal(ended[0]!.length, 12)
  t.same(ended[1], ended[0])
})
