import t from 'tap'
import { type Client, granted, outcome, SCOPE, World } from './kit.ts'
import { LicenseWorld } from './license-kit.ts'

const SPEC = {
  kind: 'gapless',
  digits: 'decimal',
  width: 6,
  prefix: 'F',
  start: '000001',
  reset: 'never',
  utcOffsetMinutes: -180,
  reservationTtlMs: 0,
  warnBelow: 0,
} as const
const DAY_MS = 86_400_000

interface Range {
  readonly from: string
  readonly to: string
  readonly validUntil?: string
  readonly validFrom?: string
  readonly prefix?: string
  readonly site?: string
}

const authorize = (client: Client, ranges: readonly Range[], spec: object = SPEC) =>
  client.do({
    op: 'sequence.authorize',
    owner: 'admin',
    name: 'folio',
    scope: SCOPE,
    ranges: ranges.map((range) => ({
      prefix: '',
      validFrom: '2026-01-01',
      validUntil: '2026-12-31',
      attachment: 'CAF 7',
      ...range,
    })),
    reason: 'new authorization',
    spec: spec as typeof SPEC,
  })
const gapsOf = (world: World) =>
  (
    granted(world.query({ op: 'sequence.gaps', namespace: 'erp', name: 'folio', limit: 20 })).gaps as {
      from: string
      to: string
      kind: string
    }[]
  ).map(({ from, to, kind }) => `${from}..${to} ${kind}`)
const rangesOf = (world: World) =>
  granted(world.query({ op: 'sequence.ranges', namespace: 'erp', name: 'folio', scope: SCOPE })).ranges as {
    state: string
    left: number
    runsOutOn?: string
  }[]

await t.test('numbers come from the authorized ranges; the next one is taken over by itself', async (t) => {
  const world = new World()
  const a = world.open('a')
  t.same(
    granted(
      authorize(a, [
        { from: '000011', to: '000012' },
        { from: '000021', to: '000030', prefix: 'G' },
      ]),
    ),
    {
      count: 12,
    },
  )
  t.match(granted(a.reserve('u', 'folio')), { value: '000011', prefix: 'F' }, 'not 000001')
  t.same(gapsOf(world), [], 'what is before the first range was never its own')
  t.equal(granted(a.reserve('u', 'folio')).value, '000012')
  t.match(granted(a.reserve('u', 'folio')), { value: '000021', prefix: 'G' })
  t.same(gapsOf(world), ['000013..000020 unauthorized'])
  world.failOver()
  a.rollBack('u', 'folio', '000012')
  t.match(granted(a.reserve('u', 'folio')), { value: '000012', prefix: 'F', reissued: true })
  for (let count = 0; count < 9; count += 1) a.reserve('u', 'folio')
  t.match(a.reserve('u', 'folio'), { cause: 'rangeExhausted', detail: { name: 'folio', last: '000030' } })
  t.equal(outcome(authorize(a, [])), 'ok')
  t.equal(granted(a.reserve('u', 'folio')).value, '000031', 'without ranges there is no limit')
})

await t.test('the rest of an expired range becomes gaps, also what came back', async (t) => {
  const world = new World()
  const a = world.open('a')
  authorize(a, [{ from: '000001', to: '000010', validUntil: '2026-11-21' }])
  const [one, two] = [granted(a.reserve('u', 'folio')).value, granted(a.reserve('u', 'folio')).value]
  a.reserve('u', 'folio')
  a.rollBack('u', 'folio', one as string)
  world.pass(DAY_MS)
  t.match(a.reserve('u', 'folio'), { cause: 'rangeExpired', detail: { last: '000003' } })
  t.same(gapsOf(world), [], 'a refusal changes nothing')
  const next = { from: '000011', to: '000020' }
  authorize(a, [
    { from: '000001', to: '000010', validUntil: '2026-11-21' },
    { ...next, validFrom: '2026-11-23' },
  ])
  t.match(a.reserve('u', 'folio'), { cause: 'rangeExhausted', detail: { opensOn: '2026-11-23' } })
  authorize(a, [{ from: '000001', to: '000010', validUntil: '2026-11-21' }, next])
  t.equal(granted(a.reserve('u', 'folio')).value, '000011')
  t.same(gapsOf(world), ['000001..000001 expired', '000004..000010 expired'])
  t.equal(outcome(a.confirm('u', 'folio', two as string)), 'ok', 'its document was made in time')
  a.rollBack('u', 'folio', '000003')
  t.equal(granted(a.reserve('u', 'folio')).value, '000012', '000003 is of the expired range')
  t.equal(gapsOf(world).at(-1), '000003..000003 expired')
  world.ledger.checkInvariants()
})

await t.test('the day on which a range runs out is forecast', async (t) => {
  const world = new World()
  const a = world.open('a')
  authorize(a, [
    { from: '000001', to: '000100' },
    { from: '000101', to: '000200' },
  ])
  a.reserve('u', 'folio')
  t.match(rangesOf(world), [
    { state: 'current', left: 99 },
    { state: 'coming', left: 100 },
  ])
  t.notOk(rangesOf(world)[0]!.runsOutOn, 'one number says nothing')
  world.pass(DAY_MS)
  for (let count = 0; count < 9; count += 1) a.reserve('u', 'folio')
  t.match(rangesOf(world)[0], { left: 90, runsOutOn: '2026-12-02' }, '9 a day')
})

await t.test('ranges that cannot be are refused, with the field', async (t) => {
  const a = new World().open('a')
  const good = { from: '000001', to: '000010' }
  const table: [readonly Range[], string][] = [
    [[{ from: '1', to: '000010' }], 'ranges[0].from'],
    [[{ from: '000010', to: '000001' }], 'ranges[0].to'],
    [[good, { from: '000010', to: '000020' }], 'ranges[1].from'],
    [[{ ...good, validUntil: '31/12/2026' }], 'ranges[0].validUntil'],
    [[{ ...good, validUntil: '2025-12-31' }], 'ranges[0].validUntil'],
    [[{ ...good, validFrom: '2026-13-01' }], 'ranges[0].validFrom'],
  ]
  for (const [ranges, field] of table) t.match(authorize(a, ranges), { cause: 'invalid', detail: { field } })
  t.match(authorize(a, [good], { ...SPEC, reset: 'year' }), { detail: { field: 'spec.reset' } })
  t.equal(outcome(authorize(a, [good], { ...SPEC, kind: 'fast' })), 'wrongKind')
})

await t.test('a number that came back and is in no range is not issued', async (t) => {
  const world = new World()
  const a = world.open('a')
  const reserve = (spec?: typeof SPEC) =>
    a.do({ op: 'sequence.reserve', owner: 'u', name: 'folio', scope: SCOPE, ...(spec && { spec }) })
  const first = granted(reserve(SPEC))
  const second = granted(reserve())
  const give = ({ value, id }: typeof first) =>
    a.do({
      op: 'sequence.rollback',
      owner: 'u',
      name: 'folio',
      scope: SCOPE,
      value: String(value),
      id: Number(id),
    })
  granted(give(first))
  granted(give(second))
  authorize(a, [{ from: '000002', to: '000003', prefix: 'A' }])
  t.match(
    [granted(reserve()), granted(reserve())],
    [
      { value: '000002', prefix: 'A', reissued: true },
      { value: '000003', prefix: 'A' },
    ],
  )
  t.equal(outcome(reserve()), 'rangeExhausted')
  authorize(a, [{ from: '000001', to: '000001', prefix: 'B' }])
  t.match(granted(reserve()), { value: '000001', prefix: 'B' }, 'the authority has authorized it after all')
  world.ledger.checkInvariants()
})

await t.test('a site gets only numbers that were not issued here, and keeps them', async (t) => {
  const world = new LicenseWorld()
  const a = world.open('a')
  const always = { validFrom: '0000-01-01', validUntil: '9999-12-31' }
  const at = (site: string, from: string, to: string) => ({ ...always, site, from, to })
  for (let count = 0; count < 3; count += 1)
    a.do({ op: 'sequence.reserve', owner: 'u', name: 'folio', scope: SCOPE, spec: SPEC })
  t.match(authorize(a, [at('curitiba', '000003', '000009')]), {
    cause: 'invalid',
    detail: { field: 'ranges[0].from', expected: /above 000003/ },
  })
  const range = at('Curitiba', '000004', '000009')
  t.equal(outcome(authorize(a, [range])), 'ok')
  t.equal(outcome(authorize(a, [])), 'ok', 'a mistake is mended as long as nobody has them')
  authorize(a, [range])

  a.do({ op: 'site.add', site: 'curitiba', replace: false })
  const report = (cluster: string) => {
    const more = { returns: 0, used: [], returned: [] }
    return granted(a.do({ op: 'site.report', site: 'curitiba', cluster, ...more })).numbers
  }
  t.match(rangesOf(world), [{ state: 'offered' }])
  const numbers = [
    { namespace: 'erp', name: 'folio', scope: SCOPE, spec: SPEC, from: '000004', to: '000009' },
  ]
  t.match(report('1-aa'), numbers)
  t.match(rangesOf(world), [{ state: 'atSite' }])
  world.failOver()
  t.match(report('1-aa'), numbers, 'again: the answer may have been lost')
  t.match(authorize(a, []), {
    cause: 'invalid',
    detail: { field: 'ranges', value: 'without 000004..000009' },
  })
  t.equal(outcome(authorize(a, [at('recife', '000004', '000009')])), 'invalid')
  t.equal(outcome(authorize(a, [{ ...range, site: 'CURITIBA' }, at('recife', '000020', '000029')])), 'ok')
  t.equal(granted(a.reserve('u', 'folio')).value, '000010')
  t.equal(outcome(authorize(a, [range, at('recife', '000020', '000029')])), 'ok', 'once passed over')

  a.do({ op: 'site.add', site: 'curitiba', replace: true })
  t.same(report('1-bb'), [], 'nobody knows which ones the lost cluster has issued')
  authorize(a, [range, at('recife', '000020', '000029'), at('curitiba', '000040', '000049')])
  t.match(report('1-bb'), [{ from: '000040' }])
})

await t.test('company and branch are the same with blanks at their ends', async (t) => {
  const world = new LicenseWorld({}, 2)
  const a = world.open('a')
  const reserve = (company: string, branch: string) =>
    granted(a.do({ op: 'sequence.reserve', owner: 'u', name: 'nf', scope: { company, branch }, spec: SPEC }))
      .value
  t.same([reserve('01', '01'), reserve('02', '01 ')], ['000001', '000001'])
  world.raise()
  t.same([reserve('01', '01  '), reserve(' 01', '01')], ['000002', '000003'])
  t.equal(reserve('02', '01 '), '000002', 'a counter that the version before made goes on')
  const part = (branch: string) =>
    ({ op: 'sequence.reserve', name: 'nf', scope: { company: '01', branch } }) as const
  t.equal(outcome(a.do({ op: 'bundle', owner: 'u', waitMs: 0, parts: [part('01'), part('01 ')] })), 'invalid')
  const scope = { company: '01 ', branch: '01' }
  t.equal(outcome(a.do({ op: 'sequence.confirm', owner: 'u', name: 'nf', scope, value: '000003' })), 'ok')
  const asked = { namespace: 'erp', name: 'nf', scope }
  t.match(granted(world.query({ op: 'sequence.lookup', ...asked, value: '000003' })), {
    state: /^confirmed$/,
  })
  t.match(granted(world.query({ op: 'sequence.get', ...asked })), { last: '000003' })
  world.failOver()
})

await t.test('numbers of another site are never issued here', async (t) => {
  const world = new World()
  const a = world.open('a')
  const site = { site: 'curitiba', validFrom: '0000-01-01', validUntil: '9999-12-31' }
  t.match(authorize(a, [{ ...site, from: '000003', to: '000900' }]), { value: { count: 999_102 } })
  const next = () => granted(a.reserve('u', 'folio')).value
  t.same([next(), next(), next()], ['000001', '000002', '000901'], 'all others belong to this cluster')
  t.same(gapsOf(world), ['000003..000900 unauthorized'], 'the ledger says where they are')
  world.failOver()
  a.rollBack('u', 'folio', '000002')
  t.equal(next(), '000002')
  t.match(rangesOf(world), [{ state: 'atSite', left: 0 }])

  const own = { from: '000902', to: '000903' }
  const later = { ...site, from: '000904', to: '000999' }
  t.equal(outcome(authorize(a, [own, { ...later, from: '000903' }])), 'invalid', 'no number has two places')
  t.equal(outcome(authorize(a, [own, later, { from: '002000', to: '002000' }])), 'ok')
  t.same([next(), next(), next()], ['000902', '000903', '002000'])
  t.match(a.reserve('u', 'folio'), { cause: 'rangeExhausted' })
  t.same(gapsOf(world).slice(1), ['000904..000999 unauthorized', '001000..001999 unauthorized'])
})

await t.test('the form of the numbers stays as the authority has authorized them', async (t) => {
  const world = new World()
  const a = world.open('a')
  const define = (change: object) =>
    outcome(a.do({ op: 'sequence.define', name: 'folio', spec: { ...SPEC, ...change } }))
  authorize(a, [
    { from: '000100', to: '000199' },
    { from: '000300', to: '000399', site: 'curitiba' },
  ])
  const others = [{ kind: 'fast' }, { digits: 'soma1' }, { width: 7, start: '0000001' }, { reset: 'year' }]
  for (const other of others) t.equal(define(other), 'definitionDiffers', JSON.stringify(other))
  t.equal(define({ prefix: 'G' }), 'ok')
  t.match(granted(a.reserve('u', 'folio')), { value: '000100', prefix: 'G' })
  a.do({
    op: 'sequence.authorize',
    owner: 'a',
    name: 'new',
    scope: SCOPE,
    ranges: [],
    reason: 'x',
    spec: SPEC,
  })
  t.equal(outcome(a.do({ op: 'sequence.define', name: 'new', spec: { ...SPEC, reset: 'day' } })), 'ok')
})

await t.test('no period leads around the ranges, or to the same numbers again', async (t) => {
  const world = new World({}, 2)
  const a = world.open('a')
  const reserve = (name: string, period: string, spec: object = {}) =>
    a.reserve('u', name, { scope: { ...SCOPE, period }, spec: { ...SPEC, ...spec } })
  t.match(granted(reserve('old', '2026')), { value: '000001' }, 'as an earlier version did it')
  world.raise()
  t.match(granted(reserve('old', '2026')), { value: '000002' }, 'its counter goes on')
  authorize(a, [{ from: '000100', to: '000199' }])
  t.match(reserve('folio', '2026'), {
    cause: 'invalid',
    detail: { field: 'scope.period', value: '2026', expected: /^none/ },
  })
  const cases = [
    ['year', ['2026', '2027'], ['26', '2026 ', '2026-11', '0NaN', 'x']],
    ['month', ['2026-11'], ['2026', '2026-13', '11/2026']],
    ['day', ['2026-11-21', '2028-02-29'], ['2026-11', '2026-02-31', '2026-11-21T00:00Z']],
  ] as const
  for (const [reset, right, wrong] of cases) {
    for (const period of right) t.equal(outcome(reserve(reset, period, { reset })), 'ok', period)
    for (const period of wrong) t.equal(outcome(reserve(reset, period, { reset })), 'invalid', period)
  }
})
