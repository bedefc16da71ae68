// Sequences, periods and tenants can end, and nothing that has ended begins again unnoticed.
import { type CommandRequest, counterKey, type ResultOf } from '@tranca/protocol'
import t from 'tap'
import type { Limits, Result } from '../src/index.ts'
import { kinds } from '../src/internal.ts'
import { type Client, FAST, GAPLESS, granted, outcome, refused, SCOPE, World } from './kit.ts'

const YEARLY = { ...GAPLESS, reset: 'year' } as const
const DIGEST = 'ab'.repeat(32)
const reason = 'a form was torn apart'
const nf = { owner: 'u', name: 'nf', scope: SCOPE }
const inYear = (period: string) => ({ ...SCOPE, period })
const valueAt = (number: number) => String(number).padStart(6, '0')

interface Selection {
  readonly name: string
  readonly before?: string
  readonly scope?: { company: string; branch: string }
  readonly isTenant?: boolean
}

class Story {
  readonly world: World
  readonly ana: Client

  constructor(limits: Partial<Limits> = {}) {
    this.world = new World(limits)
    this.world.ledger.applyDuty({ op: 'marks.begun', key: 'secret', nonce: 'aa' })
    this.ana = this.world.open('ana')
  }

  do(operation: object): Result | undefined {
    return this.ana.do(operation as CommandRequest, [this.ana.id])
  }

  next(name: string): Result | undefined {
    return this.do({ op: 'sequence.next', ...nf, name, count: 1, spec: FAST })
  }

  post(period?: string, more: object = {}): void {
    const [scope, spec] = period === undefined ? [SCOPE, GAPLESS] : [inYear(period), YEARLY]
    const { value } = granted(this.do({ op: 'sequence.reserve', ...nf, scope, spec, ...more }))
    granted(this.do({ op: 'sequence.confirm', ...nf, scope, value }))
  }

  /** Number 1 is free, and number 2 is on a document. */
  hole(): void {
    this.ana.reserve('u', 'nf', { spec: GAPLESS })
    this.post()
    this.ana.rollBack('u', 'nf', '000001')
  }

  gap(): Result | undefined {
    return this.do({ op: 'sequence.gap', ...nf, from: '000001', to: '000001', reason })
  }

  page(selection: Selection, after?: string): Result {
    const about = { namespace: 'erp', isTenant: false, withRecords: true, session: this.ana.session }
    return this.world.query({ op: 'sequence.removal', ...about, ...selection, ...(after && { after }) })
  }

  pages(selection: Selection): ResultOf<'sequence.removal'>[] {
    const pages: ResultOf<'sequence.removal'>[] = []
    do pages.push(granted(this.page(selection, pages.at(-1)?.next)) as ResultOf<'sequence.removal'>)
    while (pages.at(-1)!.next !== undefined)
    return pages
  }

  records(selection: Selection): Record<string, unknown>[] {
    const lines = this.pages(selection).flatMap(({ records }) => records.split('\n').slice(0, -1))
    return lines.map((line) => JSON.parse(line))
  }

  close(selection: Selection, reuse = false): Result | undefined {
    return this.do({ op: 'sequence.close', isTenant: false, ...selection, reuse })
  }

  batch(selection: Selection, closed: object, after?: unknown): Result | undefined {
    return this.do({ op: 'sequence.remove', isTenant: false, ...selection, ...closed, digest: DIGEST, after })
  }

  /** Another member leads after each batch. Returns how many rows each one has changed. */
  remove(selection: Selection): number[] {
    const closed = granted(this.close(selection))
    const changes: number[] = []
    let after: unknown
    do {
      this.world.failOver()
      after = granted(this.batch(selection, closed, after)).next
      changes.push(this.world.ledger.changedRows)
    } while (after !== undefined)
    this.world.failOver()
    return changes
  }

  keys(tables: string): string[] {
    return this.world.rows().flatMap(([key]) => (tables.includes(key[0]!) ? key.replaceAll('\0', ' ') : []))
  }

  history(): string[] {
    const lines = this.world
      .rows()
      .flatMap(([key, line]) => (key[0] === 'j' ? [line as Record<string, string>] : []))
    return lines
      .filter(({ kind }) => /closed|removed|reused/.test(kind!))
      .map(({ kind, value }) => `${kind} ${value}`)
      .sort()
  }

  /** The cluster finds that it has lost entries. */
  setBack(): void {
    const { ledger, wallMs } = this.world
    this.world.begin()
    ledger.applyDuty({
      op: 'cluster.setBack',
      witness: 'a',
      members: [],
      aheadMs: wallMs,
      epoch: ledger.recovery.position!.epoch,
    })
  }
}

await t.test('the counters of wrong companies go, and their sequence goes on', async (t) => {
  const story = new Story({ stepMax: 4 })
  const draw = (company: string) =>
    story.do({ op: 'sequence.next', ...nf, scope: { ...SCOPE, company }, count: 1, spec: FAST })
  const companies = ['01', 'order', ...Array.from({ length: 9 }, (_, at) => `order-${at}`), 'z']
  for (const company of companies) draw(company)
  const results = companies.map((company) => ({
    ...SCOPE,
    company,
    documents: 1,
    differences: company === '01' ? 1 : 0,
    inFlight: 0,
  }))
  story.do({ op: 'sequence.reconciled', name: 'nf', results })
  const wrong = { name: 'nf', scope: { company: 'order-*', branch: '*' } }
  t.equal(story.records(wrong).filter(({ record }) => record === 'counter').length, 9)
  t.equal(outcome(story.page({ ...wrong, before: '2020' })), 'invalid')
  story.close(wrong)
  story.world.failOver()
  t.same(story.world.ledger.capacity().removals, [{ namespace: 'erp', name: 'nf/order-*' }])
  story.remove(wrong)
  t.equal(story.world.ledger.capacity().removals, undefined)
  t.same([story.keys('q').length, story.keys('c').length, story.keys('C').length], [1, 3, 3])
  t.equal(granted(draw('01')).last, '000002')
  t.same(
    ['order-1', ' order-1 ', 'order-99', '02'].map((one) => outcome(draw(one))),
    [...Array(3).fill('sequenceRemoved'), 'ok'],
  )
  t.match(refused(draw('order-1')), { pattern: 'nf', ...wrong.scope })
  granted(story.close(wrong, true))
  t.equal(granted(draw('order-1')).last, '000001')
})

await t.test('a pattern goes in bounded batches, and stays refused until it is allowed again', async (t) => {
  const story = new Story({ stepMax: 4 })
  for (const name of ['item', 'items', 'jtem-1']) story.next(name)
  for (let order = 0; order < 11; order += 1) story.next(`item-${order}`)
  const items = { name: 'item-*' }
  t.equal(story.pages(items).length, 6)
  t.equal(story.records(items).length, 22)
  t.equal(story.records({ name: 'item' }).length, 2, 'a name is no beginning')
  t.ok(Math.max(...story.remove(items)) <= 4 + 7, 'a batch, and the rows that any command changes')
  t.same(story.keys('q'), ['q/erp item', 'q/erp items', 'q/erp jtem-1'])
  t.same(story.history(), ['sequence.closed ', 'sequence.removed 11'])
  t.match(story.world.ledger.numbers.attested(DIGEST), { name: 'item-*', isRemoval: true })

  const about = { ...nf, name: 'item-99', spec: FAST }
  t.same(refused(story.next('item-1')), { namespace: 'erp', name: 'item-1', pattern: 'item-*' })
  for (const operation of [
    { op: 'sequence.define' },
    { op: 'sequence.set', value: '000005', reason },
    { op: 'sequence.ensureAtLeast', value: '000005', reason },
    { op: 'sequence.expect', floors: [], reason },
  ])
    t.equal(outcome(story.do({ ...about, ...operation })), 'sequenceRemoved', operation.op)
  t.equal(outcome(story.world.query({ op: 'sequence.get', namespace: 'erp', ...about })), 'sequenceRemoved')
  story.remove(items)
  t.equal(story.pages(items)[0]!.state, 'removed')

  t.match(refused(story.close({ name: 'item-1' }, true)), { pattern: 'item-*' })
  t.equal(outcome(story.close({ name: 'items' }, true)), 'invalid')
  granted(story.close(items, true))
  story.world.failOver()
  t.equal(granted(story.next('item-1')).first, '000001')
})

await t.test('a closed period never gives a number again, and the later ones go on', async (t) => {
  const story = new Story()
  for (const year of ['2023', '2024', '2025', '2026']) story.post(year)
  story.next('plain')
  story.remove({ name: '*', before: '2025-07' })
  t.same(story.keys('c'), ['c/erp nf 01 0101 2025', 'c/erp nf 01 0101 2026', 'c/erp plain 01 0101 '])
  story.remove({ name: '*', before: '2020' })
  story.remove({ name: 'nf', before: '2026' })
  story.remove({ name: '*' })
  granted(story.close({ name: '*' }, true))
  story.post('2026')
  const old = { namespace: 'erp', name: 'nf', scope: inYear('2025') }
  t.same(refused(story.ana.reserve('u', 'nf', old)), {
    namespace: 'erp',
    name: 'nf',
    period: '2025',
    before: '2026',
  })
  t.equal(outcome(story.ana.reserve('u', 'new', { spec: YEARLY, scope: inYear('2024') })), 'periodClosed')
  for (const op of ['sequence.get', 'sequence.lookup', 'sequence.numbers', 'sequence.gaps'] as const)
    t.equal(outcome(story.world.query({ op, ...old, value: '000001', limit: 9 })), 'periodClosed', op)
  t.equal(granted(story.world.query({ op: 'sequence.get', ...old, scope: SCOPE })).closedBefore, '2026')
  t.equal(outcome(story.close({ name: 'nf', before: '2026' }, true)), 'invalid')
  for (const before of ['2027', '2026-13', '26-1'])
    t.equal(outcome(story.close({ name: 'nf', before })), 'invalid')
})

await t.test('a period closes when it has ended in its own time zone, and keeps its form', async (t) => {
  const story = new Story()
  story.world.pass(Date.UTC(2027, 0, 1, 1) - story.world.wallMs)
  story.post('2026')
  const old = { name: 'nf', before: '2027' }
  t.match(refused(story.page(old)), { obstacle: 'periodOpen', period: '2026' })
  t.match(refused(story.batch(old, granted(story.close(old)))), { obstacle: 'periodOpen' })
  story.post('2026')
  story.world.pass(2 * 3_600_000)
  story.remove(old)
  t.equal(outcome(story.do({ op: 'sequence.define', name: 'nf', spec: GAPLESS })), 'definitionDiffers')
  granted(story.do({ op: 'sequence.define', name: 'nf', spec: { ...YEARLY, utcOffsetMinutes: -600 } }))
  t.equal(outcome(story.ana.reserve('u', 'nf')), 'periodClosed')
})

const mustFile = { op: 'sequence.configure', ...nf, mustFile: true, reason }
const emergency = { op: 'sequence.emergencyUse', ...nf, used: [], unused: [], isRecorded: false }
const range = {
  prefix: '',
  from: '000001',
  to: '000009',
  validFrom: '2026-01-01',
  validUntil: '2026-12-31',
  attachment: '',
}
const authorize = (one: object) => ({ op: 'sequence.authorize', ...nf, spec: GAPLESS, ranges: [one], reason })
const result = { ...SCOPE, documents: 1, differences: 1, inFlight: 0 }
const obstacles: Record<string, (story: Story) => unknown> = {
  reserved: (story) => story.ana.reserve('u', 'nf', { spec: GAPLESS }),
  inDoubt: (story) => [
    obstacles.reserved!(story),
    story.do({ op: 'sequence.depart', ...nf, value: '000001', document: 'd' }),
  ],
  unsettled: (story) => story.do({ ...emergency, last: 'X' }),
  twice: (story) => [story.post(), story.do({ ...emergency, used: ['000001'] })],
  differs: (story) => [story.post(), story.do({ op: 'sequence.reconciled', name: 'nf', results: [result] })],
  hole: (story) => [story.hole(), story.do(mustFile)],
  unfiled: (story) => [story.hole(), story.do(mustFile), story.gap()],
  range: (story) => story.do(authorize(range)),
  site: (story) => [
    story.do({ op: 'site.add', site: 'Recife', replace: false }),
    story.do(authorize({ ...range, site: 'recife' })),
  ],
}

await t.test('the plan and each batch refuse what is in use, or still to be answered for', async (t) => {
  for (const [obstacle, make] of Object.entries(obstacles)) {
    const story = new Story()
    make(story)
    const rows = story.keys('qcgRCE')
    const wanted = { obstacle, name: 'nf', ...SCOPE }
    t.match(refused(story.page(nf)), wanted)
    t.match(refused(story.batch({ name: 'nf' }, granted(story.close({ name: 'nf' })))), wanted)
    t.same(story.keys('qcgRCE'), rows)
  }
})

await t.test(
  'a tenant can be removed once its site is, and the numbers of the site do not come again',
  async (t) => {
    const story = new Story()
    const tenant = { name: '*', isTenant: true }
    granted(story.do({ op: 'site.add', site: 'recife', replace: false }))
    granted(story.do(authorize({ ...range, site: 'recife', validUntil: '9999-12-31' })))
    t.match(refused(story.page(tenant)), { obstacle: 'site' })
    granted(story.do({ op: 'site.remove', site: 'recife' }))
    story.remove(tenant)
    t.same(story.keys('qcR'), [])
    t.equal(outcome(story.next('nf')), 'sequenceRemoved')
  },
)

await t.test('closed numbers can be settled, and the records must then be read again', async (t) => {
  const story = new Story()
  const all = { name: 'nf' }
  story.hole()
  story.ana.reserve('u', 'nf', { scope: { company: '02', branch: '' } })
  t.match(
    refused(story.batch(all, { revision: 99, closedMs: 0 })),
    { obstacle: 'changed' },
    'it is not closed',
  )
  const closed = granted(story.close(all))
  t.equal(outcome(story.ana.reserve('u', 'nf')), 'sequenceRemoved')
  granted(story.ana.confirm('u', 'nf', '000001', { company: '02', branch: '' }))
  granted(story.gap())
  t.match(refused(story.batch(all, closed)), { obstacle: 'changed' })
  const again = granted(story.close(all))
  story.world.pass(1)
  const gaps = [story.records(all).find(({ record }) => record === 'gap')!.id]
  granted(story.do({ op: 'sequence.file', ...nf, gaps, state: 'filed', protocol: '135', code: '' }))
  t.match(refused(story.batch(all, again)), { obstacle: 'changed' })
  const last = granted(story.close(all))
  t.match(
    refused(story.batch(all, last, '4 0 ')),
    { obstacle: 'changed' },
    'a cursor cannot skip the counters',
  )
  t.equal(outcome(story.batch(all, last, 'x')), 'invalid')
  t.match(story.records(all), [
    { record: 'counter', sequence: 'nf', scope: SCOPE, from: '000001', to: '000002' },
    { record: 'gap', from: '000001', reason, filed: { state: /^filed$/, protocol: '135' } },
    { record: 'counter' },
    { record: 'sequence', kind: 'gapless' },
  ])
  granted(story.close(all, true))
  granted(story.close(all))
  t.match(refused(story.batch(all, last)), { obstacle: 'changed' }, 'it was open meanwhile')
})

await t.test('a counter with many gap records takes several pages and batches', async (t) => {
  const story = new Story({ stepMax: 3 })
  const all = { name: 'nf' }
  story.post()
  for (let at = 1; at <= 10; at += 1) story.do({ op: 'sequence.set', ...nf, value: valueAt(10 * at), reason })
  story.ana.rollBack('u', 'nf', granted(story.ana.reserve('u', 'nf')).value as string)
  const records = story.records(all)
  t.same(
    records.map(({ record }) => record),
    ['counter', 'free', ...Array(10).fill('gap'), 'sequence'],
  )
  t.equal(new Set(records.map(({ id }) => id)).size, 11)
  t.equal(
    story.pages(all).reduce((sum, { gaps }) => sum + gaps, 0),
    10,
  )
  granted(story.batch(all, granted(story.close(all))))
  t.equal(story.keys('g').length, 7)
  t.match(refused(story.close(all, true)), { obstacle: 'unfinished' })
  t.equal(
    outcome(story.world.query({ op: 'sequence.lookup', namespace: 'erp', ...nf, value: '000095' })),
    'sequenceRemoved',
  )
  story.remove(all)
  t.same(story.keys('qcfg'), [])
})

await t.test('a tenant gives its memory back, also when it may not grow', async (t) => {
  const story = new Story({ stepMax: 5 })
  const { world } = story
  world.open('other', { namespace: 'erp2' }).reserve('u', 'nf', { spec: GAPLESS })
  story.do({ op: 'code.releaseAll', owner: 'u' })
  const before = world.ledger.capacity().usedBytes
  story.post(undefined, { database: 7 })
  granted(story.do({ op: 'sequence.bind', name: 'nf', database: 7 }))
  granted(story.do({ op: 'sequence.reconciled', name: 'nf', results: [{ ...result, differences: 0 }] }))
  granted(story.do({ ...authorize({ ...range, validUntil: '2026-01-31' }), name: 'folio' }))
  for (let at = 0; at < 7; at += 1) granted(story.do({ op: 'semaphore.set', name: `s${at}`, total: 2 }))
  for (let at = 0; at < 30; at += 1) granted(story.next(`item-${at}`))
  const limits = kinds
    .filter((kind) => kind !== 'sessions')
    .map((kind) => ({ namespace: 'erp', kind, bytes: 0, roomBytes: 0 }))
  world.ledger.applyDuty({ op: 'memory.limited', limits })
  t.equal(outcome(story.next('item-30')), 'memoryExceeded')
  const tenant = { name: '*', isTenant: true }
  const erp = world.open('erp')
  t.match(refused(story.page(tenant)), { obstacle: 'session', session: erp.session, client: 'erp' })
  t.match(refused(story.close(tenant)), { obstacle: 'session' })
  world.expire(erp)
  t.match(story.pages(tenant)[0], { semaphores: 7, databases: 1 })
  story.remove(tenant)
  t.same(story.keys('qcgmRCEBWM'), ['c/erp2 nf 01 0101 ', 'q/erp2 nf'])
  // This acknowledges the last answer of the removal.
  story.do({ op: 'code.releaseAll', owner: 'u' })
  t.ok(world.ledger.capacity().usedBytes - before < 1_000, 'only its closure and its digest stay')
})

await t.test('a copy for tests has the closures of its original, and can end too', async (t) => {
  const story = new Story()
  for (const year of ['2024', '2026']) story.post(year)
  story.remove({ name: 'nf', before: '2025' })
  const test = story.world.open('test', { namespace: 'staging' })
  const copy = () => test.do({ op: 'sequence.copy', from: 'erp', database: 2 })
  granted(copy())
  t.equal(outcome(test.reserve('u', 'nf', { scope: inYear('2024') })), 'periodClosed')
  t.equal(outcome(story.ana.reserve('u', 'nf', { database: 2 })), 'invalid')
  const tenant = { name: '*', isTenant: true }
  const closed = granted(test.do({ op: 'sequence.close', ...tenant, reuse: false }))
  let after: unknown
  do
    after = granted(
      test.do({ op: 'sequence.remove', ...tenant, ...closed, digest: DIGEST, after } as CommandRequest),
    ).next
  while (after !== undefined)
  t.equal(
    outcome(story.ana.reserve('u', 'nf', { database: 2 })),
    'ok',
    'as on a member that has restored its rows',
  )
  t.match(refused(copy()), { namespace: 'staging', pattern: '*' })
})

await t.test('no table check looks for a removed counter, and no restore waits for one', async (t) => {
  const story = new Story()
  story.post('2025')
  story.post('2024', { database: 7 })
  const counter = counterKey('erp', 'nf', inYear('2024'))
  const isNamed = () =>
    JSON.stringify(story.world.rows().filter(([key]) => 'BM'.includes(key[0]!))).includes(counter)
  t.ok(isNamed())
  story.remove({ name: 'nf', before: '2025' })
  story.remove({ name: 'old' })
  const pending = { name: 'nf', before: '2026' }
  granted(story.close(pending))
  story.setBack()
  const erp = story.world.open('erp')
  granted(erp.do({ op: 'sequence.checkTable', database: 7, committed: [{ counter, value: '000001' }] }))
  t.notOk(isNamed())
  t.equal(outcome(erp.reserve('u', 'old', { spec: GAPLESS })), 'sequenceRemoved')
  t.match(refused(story.page(pending)), { obstacle: 'held' })
  const set = { op: 'sequence.set', ...nf, scope: inYear('2025'), value: '000001', reason } as const
  t.equal(outcome(erp.do(set)), 'ok')
  t.equal(outcome(erp.do(set)), 'periodClosed')
  t.equal(outcome(story.page(pending)), 'ok')
})

await t.test('a client can see that held counters are still being released', async (t) => {
  const story = new Story({ stepMax: 2 })
  const { world } = story
  for (const name of ['a', 'b', 'c']) story.next(name)
  story.setBack()
  const evidence = () => world.query({ op: 'sequence.evidence', namespace: 'erp' })
  t.equal(outcome(evidence()), 'namespaceBusy')
  world.pass(1_000)
  granted(world.open('admin').do({ op: 'sequence.accept', owner: 'u', name: '', reason }))
  t.equal(granted(evidence()).isReleasing, true)
  for (let step = 0; step < 4; step += 1) world.pass(1_000)
  t.equal(granted(evidence()).isReleasing, undefined)
  t.equal(world.ledger.counts().held, 0)
})

await t.test("an emergency's numbers are kept, although their counter has ended", async (t) => {
  const story = new Story()
  for (const year of ['2024', '2025']) story.post(year)
  story.remove({ name: 'nf', before: '2025' })
  story.close({ name: 'nf', before: '2026' })
  const report = (year: string, value: string) =>
    granted(story.do({ ...emergency, scope: inYear(year), used: [value] }))
  report('2025', '000002')
  const closed = { namespace: 'erp', name: 'nf', scope: inYear('2025') }
  t.equal(granted(story.world.query({ op: 'sequence.get', ...closed })).last, '000002')
  for (const value of ['000003', '000002']) report('2024', value)
  story.world.failOver()
  const alarms = story.world.ledger.numbers.emergencyAlarms()
  t.strictSame(
    alarms.map(({ value, afterEnd }) => [afterEnd?.period, value, afterEnd?.to]),
    [['2024', '000002', '000003']],
  )
  t.equal(story.world.ledger.counts().unsettled, 0)
  t.strictSame(story.world.ledger.stops(story.world.wallMs), [], 'no counter is reported as stopped')
  t.strictSame(granted(story.world.query({ op: 'sequence.evidence', namespace: 'erp' })).unsettled, [])
  t.equal(outcome(story.ana.reserve('u', 'nf', { scope: inYear('2024') })), 'periodClosed')
  t.equal(outcome(story.ana.reserve('u', 'nf')), 'ok', 'this year goes on')
})
