// Draws that would issue a number twice, each beside the innocent day that looks the same.
import type { CommandRequest } from '@tranca/protocol'
import t from 'tap'
import { type Client, FAST, GAPLESS, granted, outcome, refused, SCOPE, World } from './kit.ts'

const DAY_MS = 86_400_000
const PLAIN = { ...GAPLESS, prefix: '' }

/** Draws as a library does. A company or branch that `terms` lacks counts as omitted. */
function reserve(
  client: Client,
  name: string,
  { company, branch, period, ...more }: Record<string, unknown>,
) {
  const omitted = [company === undefined && 'company', branch === undefined && 'branch'].filter(Boolean)
  const scope = { company: company ?? '', branch: branch ?? '', ...(period !== undefined && { period }) }
  return client.reserve('u', name, { scope, omitted, doubts: true, ...more })
}

function start(level?: number) {
  const world = new World({}, level)
  const erp = world.open('erp')
  /** Returns the text of a confirmed number, or the expectation of the refusal. */
  const store = (terms: object, name = 'nf', verb = 'confirm'): string => {
    const answer = reserve(erp, name, { spec: PLAIN, ...terms })!
    if (!answer.ok) return (answer.detail.expectation as { code: string } | undefined)?.code ?? answer.cause
    const { value, prefix, period } = answer.value as { value: string; prefix: string; period: string }
    const { company = '', branch = '' } = terms as Partial<typeof SCOPE>
    granted(
      erp.do({
        op: `sequence.${verb}`,
        owner: 'u',
        name,
        scope: { company, branch, period },
        value,
      } as CommandRequest),
    )
    world.failOver()
    erp.resume()
    return prefix + value
  }
  return {
    world,
    erp,
    store,
    define: (spec: object) => erp.do({ op: 'sequence.define', name: 'nf', spec: { ...PLAIN, ...spec } }),
  }
}

t.test('a first draw that omits what all counters have is refused, also with a seed', async (t) => {
  const { erp, store } = start()
  store(SCOPE)
  store({ ...SCOPE, branch: '0102' })
  const slips = [{ company: '01' }, { branch: '0101' }, {}, { company: '01', seedIfAbsent: '000007' }]
  t.strictSame(
    slips.map((terms) => store(terms)),
    slips.map(() => 'scopeOfCounters'),
  )
  t.match(refused(reserve(erp, 'nf', { company: '01' })), {
    field: 'scope.branch',
    expected: /01\/0101, 01\/0102/,
  })
  t.equal(
    granted(erp.reserve('old', 'nf', { scope: { company: '09', branch: '' } })).value,
    '000001',
    'a library that cannot say it',
  )
  t.strictSame(
    [store({ company: '01', branch: '' }), store({ company: '01' })],
    ['000001', '000002'],
    'a shared table',
  )
})

t.test(
  'a name that differs only by zeros, Unicode form or, for a sequence, letter case, needs a seed',
  async (t) => {
    const { store } = start()
    const sao = { company: 'São', branch: '0101' }
    store(sao, 'invoice')
    const similar = [
      [{ ...sao, branch: '101' }, 'invoice'],
      [{ ...sao, branch: '00101' }, 'invoice'],
      [{ company: 'São'.normalize('NFD'), branch: '101' }, 'invoice'],
      [sao, 'Invoice'],
      [sao, 'INVOICE'],
    ] as const
    t.strictSame(
      similar.map(([terms, name]) => store(terms, name)),
      similar.map(() => 'sameSpelling'),
    )
    t.strictSame(
      similar.map(([terms, name]) => store({ ...terms, seedIfAbsent: '0' }, name)),
      similar.map(() => '000001'),
    )
    const innocent = [
      store({ ...sao, company: 'SÃO' }, 'invoice'),
      store({ ...sao, branch: '1010' }, 'invoice'),
      store(sao, 'Invoices'),
      store(sao, 'Invo'),
    ]
    t.strictSame(innocent, ['000001', '000001', '000001', '000001'])
  },
)

t.test('characters that cannot be seen, and a definition alone, excuse no similar name', async (t) => {
  const { erp, store } = start()
  store(SCOPE)
  granted(erp.do({ op: 'sequence.define', name: 'NF', spec: PLAIN }))
  const branches = ['0101\u00a0', '\ufeff0101', '0101\r', '\uff10101'].map((branch) =>
    store({ ...SCOPE, branch }),
  )
  t.strictSame(new Set([...branches, store(SCOPE, 'nf '), store(SCOPE, 'NF')]), new Set(['sameSpelling']))
  t.equal(store({ ...SCOPE, seedIfAbsent: '000000' }, 'NF'), '000001')
})

t.test('a branch is missed where its own company has one, also as the text of a missing value', async (t) => {
  const { store } = start()
  store(SCOPE)
  t.equal(store({ company: '02', branch: '' }), '000001')
  const slips = [{}, { branch: 'undefined' }, { branch: 'None' }].map((terms) =>
    store({ company: '01', ...terms }),
  )
  t.strictSame(slips, ['scopeOfCounters', 'realScope', 'realScope'])
  t.equal(store({ company: '02', branch: 'null' }), 'realScope')
  t.equal(store({ company: '03' }), '000001', 'a further company without branches')
})

t.test('a counter that was imported without its branch is not passed over', async (t) => {
  const { erp, store } = start()
  const scope = { company: '', branch: '' }
  const reason = 'taken over from the old system'
  granted(erp.do({ op: 'sequence.set', owner: 'u', name: 'nf', scope, value: '000500', spec: PLAIN, reason }))
  t.equal(store(SCOPE), 'scopeOfImport')
  const part = { ...scope, company: '01' }
  granted(
    erp.do({ op: 'sequence.set', owner: 'u', name: 'ct', scope: part, value: '000500', spec: PLAIN, reason }),
  )
  t.strictSame([store(SCOPE, 'ct'), store({ ...SCOPE, company: '02' }, 'ct')], ['scopeOfImport', '000001'])
  t.strictSame([store({}), store(SCOPE)], ['000501', '000001'], 'a branch beside a counter in use')
})

t.test('a late seed without its zeros is not ignored', async (t) => {
  const { store } = start()
  store(SCOPE)
  const drawn = ['500', 'NF500', '1.500', '1', 'NF000002'].map((seedIfAbsent) =>
    store({ ...SCOPE, seedIfAbsent }),
  )
  t.strictSame(drawn, ['badSeed', 'badSeed', 'badSeed', '000002', '000003'])
})

t.test('a first draw that omits what the prefix prints is refused', async (t) => {
  const { store } = start()
  const spec = { ...PLAIN, prefix: '{branch}-' }
  t.strictSame([store({ spec }), store({ spec, branch: '7' })], ['scopeOfPrefix', '7-000001'])
  t.strictSame([store({ spec, branch: '' }), store({ spec })], ['-000001', '-000002'])
  t.equal(
    store({ spec: { ...PLAIN, prefix: '8-' }, branch: '8' }),
    '8-000001',
    'the prefix that it gets anyway',
  )
})

t.test('a counter that never had a used number refuses nothing', async (t) => {
  const { store } = start()
  store({ company: '01', branch: '101' }, 'NF', 'rollback')
  store({ company: '01', branch: '101' }, 'nf', 'rollback')
  t.strictSame([store({ company: '01' }), store(SCOPE)], ['000001', '000001'])
  t.equal(store({ company: '01', branch: '101' }), '000001', 'it exists, so this is no first draw')
  store({ company: '02', branch: '' }, 'nf', 'rollback')
  t.strictSame(
    [store({ company: '02', branch: '', seedIfAbsent: '000500' }), store({ company: '02', branch: '' })],
    ['000501', '000502'],
  )
})

t.test('a new period goes on for every company and branch that had a counter', async (t) => {
  const { world, store } = start()
  const spec = { ...PLAIN, reset: 'day' }
  const scopes = [{ spec }, { spec, ...SCOPE }, { spec, ...SCOPE, branch: '101', seedIfAbsent: '000000' }]
  for (const terms of scopes) store(terms)
  world.pass(DAY_MS)
  t.strictSame(
    [store(scopes[1]!), store({ spec, ...SCOPE, branch: '101' }), store(scopes[0]!)],
    ['000001', '000001', '000001'],
  )
})

t.test('a counter that began without a seed refuses a later one above its last number', async (t) => {
  const { world, store } = start()
  store(SCOPE)
  t.strictSame(
    [store({ ...SCOPE, seedIfAbsent: '000500' }), store({ ...SCOPE, seedIfAbsent: '000001' })],
    ['seedInTime', '000002'],
  )
  t.strictSame(
    ['000007', '000500'].map((seedIfAbsent) => store({ seedIfAbsent }, 'seeded')),
    ['000008', '000009'],
  )
  const spec = { ...PLAIN, reset: 'day' }
  store({ spec, seedIfAbsent: '000500' }, 'daily')
  world.pass(DAY_MS)
  t.strictSame(
    [store({ spec }, 'daily'), store({ spec, seedIfAbsent: '000501' }, 'daily')],
    ['000001', '000002'],
    "yesterday's seed",
  )
})

t.test('a seed of zero begins at the start, also in a fast sequence', async (t) => {
  const { erp, store } = start()
  t.equal(store({ spec: { ...PLAIN, start: '001000' }, seedIfAbsent: '000000' }), '001000')
  t.equal(store({ spec: { ...PLAIN, start: '000000' }, seedIfAbsent: '000000' }, 'from zero'), '000001')
  const next = {
    op: 'sequence.next',
    owner: 'u',
    name: 'fast',
    count: 1,
    spec: { ...FAST, start: '001000' },
  } as const
  t.equal(granted(erp.do({ ...next, scope: SCOPE, seedIfAbsent: '000000' })).first, '001000')
  t.equal(outcome(erp.do({ ...next, scope: { company: '01', branch: '' }, omitted: ['branch'] })), 'invalid')
})

t.test(
  'a new sequence with periods or ranges states its offset, and an existing one keeps its own',
  async (t) => {
    const { world, erp, store, define } = start()
    const unstated = { reset: 'year', lacksOffset: true }
    t.strictSame(
      [store({ spec: { ...PLAIN, ...unstated } }), outcome(define(unstated))],
      ['statedOffset', 'invalid'],
    )
    define({ reset: 'year', utcOffsetMinutes: 600 })
    define({ ...unstated, warnBelow: 5 })
    t.equal(store({ spec: { ...PLAIN, ...unstated } }), '000001')
    t.match(granted(world.query({ op: 'sequence.get', namespace: 'erp', name: 'nf', scope: SCOPE })).spec, {
      utcOffsetMinutes: 600,
      warnBelow: 5,
    })

    store({ spec: { ...PLAIN, lacksOffset: true } }, 'ranged')
    const ranges = [
      {
        prefix: '',
        from: '000010',
        to: '000020',
        validFrom: '2026-01-01',
        validUntil: '2027-01-01',
        attachment: '',
      },
    ]
    const authorize = () =>
      erp.do({
        op: 'sequence.authorize',
        owner: 'u',
        name: 'ranged',
        scope: SCOPE,
        ranges,
        reason: 'a resolution of the authority',
      })
    t.match(refused(authorize()), { field: 'spec.utcOffsetMinutes' })
    erp.do({ op: 'sequence.define', name: 'ranged', spec: PLAIN })
    t.equal(outcome(authorize()), 'ok')
  },
)

t.test('a stated prefix is refused while its company and branch have issued nothing', async (t) => {
  const { erp, store, define } = start()
  const asks = (company: string, prefix: string) => store({ company, branch: '', spec: { ...PLAIN, prefix } })
  t.strictSame(
    [asks('01', 'ACME/'), asks('02', 'BETA/'), asks('02', '')],
    ['ACME/000001', 'prefixOfSequence', 'ACME/000001'],
  )
  t.equal(asks('01', 'NEW/'), 'ACME/000002', 'a deploy has begun')
  define({ prefix: '{company}{branch}-' })
  t.equal(asks('03', 'ACME/'), '03-000001', 'the sequence has had that prefix')
  erp.do({
    op: 'sequence.set',
    owner: 'u',
    name: 'nf',
    scope: { company: '04', branch: '' },
    value: '048211',
    reason: 'taken over from the old system',
  })
  t.equal(asks('04', 'INV-'), 'prefixOfSequence', 'an import has issued nothing')
  t.equal(
    outcome(erp.reserve('old', 'nf', { spec: { ...PLAIN, prefix: 'INV-' } })),
    'ok',
    'a library that cannot say it',
  )
  t.equal(outcome(define({ prefix: '{branch}{branch}' })), 'invalid')
})

t.test('a prefix names company, branch and period, and stored braces stay text', async (t) => {
  const { world, store } = start(9)
  const spec = { ...PLAIN, reset: 'year', prefix: '{company}/{branch}/{year}/' }
  t.equal(store({ ...SCOPE, spec }), '{company}/{branch}/2026/000001')
  world.raise()
  t.equal(store({ ...SCOPE, spec }), '{company}/{branch}/2026/000002')
  t.equal(store({ company: '{year}', branch: '$&', spec }, 'new'), '{year}/$&/2026/000001')
})

t.test('only a rollback, or the release of its owner, frees a number', async (t) => {
  const ends: Record<string, (world: World, holder: Client) => unknown> = {
    expired: (world, holder) => world.expire(holder),
    closed: (_, holder) => holder.do({ op: 'session.close' }),
    ended: (world, { session }) =>
      world.open('admin').do({ op: 'session.end', session, reason: 'it seems to be stuck' }),
    late: (world) => world.pass(1_000),
    unlisted: (_, holder) => [1, 2].map(() => holder.do({ op: 'owner.keep', owners: [] })),
    released: (_, holder) => holder.do({ op: 'owner.release', owner: 'u' }),
  }
  const nextAfter = (end: (typeof ends)[string], doubts: boolean) => {
    const { world, store } = start()
    const holder = world.open('crashing')
    reserve(holder, 'nf', { ...SCOPE, spec: PLAIN, ttlMs: 1_000, doubts })
    world.failOver()
    holder.resume()
    end(world, holder)
    return store(SCOPE)
  }
  for (const [name, end] of Object.entries(ends))
    t.strictSame(
      [nextAfter(end, true), nextAfter(end, false)],
      [name === 'released' ? '000001' : '000002', '000001'],
      name,
    )
})

t.test(
  'after a time limit, the holder settles its number as before, and anybody else needs evidence',
  async (t) => {
    const { world, erp, store } = start()
    const [first, second, third] = [1, 2, 3].map(() =>
      granted(reserve(erp, 'nf', { ...SCOPE, spec: PLAIN, ttlMs: 1_000 })),
    )
    world.pass(1_000)
    const about = ({ value, id }: Record<string, unknown>) => ({
      owner: 'u',
      name: 'nf',
      scope: SCOPE,
      value: value as string,
      id: id as number,
    })
    t.equal(outcome(world.open('other').do({ op: 'sequence.rollback', ...about(second!) })), 'inDoubt')
    erp.do({ op: 'sequence.depart', ...about(third!), document: '' })
    const settled = [
      erp.do({ op: 'sequence.confirm', ...about(first!) }),
      ...[second!, third!].map((one) => erp.do({ op: 'sequence.rollback', ...about(one) })),
    ]
    t.strictSame([...settled.map(outcome), store(SCOPE)], ['ok', 'ok', 'inDoubt', '000002'])
  },
)
