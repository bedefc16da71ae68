import t from 'tap'
import { GAPLESS, granted, outcome, SCOPE, WALL, World } from './kit.ts'

const DAY_MS = 86_400_000

/** On November 21: 1 and 3 are confirmed, 2 and 4 came back. */
function withHole(reset: 'never' | 'month', level?: number) {
  const world = new World({}, level)
  const a = world.open('a')
  const scope = reset === 'never' ? SCOPE : { ...SCOPE, period: '2026-11' }
  for (let count = 0; count < 4; count += 1) a.reserve('u', 'nf', { spec: { ...GAPLESS, reset }, scope })
  for (const value of ['000001', '000003']) a.confirm('u', 'nf', value, scope)
  for (const value of ['000002', '000004']) a.rollBack('u', 'nf', value, scope)
  a.do({ op: 'sequence.configure', name: 'nf', mustFile: true })
  /** No command moves the ledger's clock meanwhile. */
  const strandedAt = (wallMs: number) => {
    const answer = world.ledger.query(
      { op: 'sequence.gaps', namespace: 'erp', name: 'nf', limit: 9 },
      undefined,
      wallMs,
    )
    return (answer.ok ? (answer.value.stranded ?? []) : []).map(
      ({ from, to, cause }) => `${from}..${to} ${cause}`,
    )
  }
  return { world, a, scope, strandedAt }
}

t.test('a free number below a used one is a hole from the end of its period on', async (t) => {
  const { world, a, scope, strandedAt } = withHole('month')
  const endMs = Date.parse('2026-12-01T00:00:00-03:00')
  t.strictSame(
    [strandedAt(endMs - 1), strandedAt(endMs)],
    [['000002..000002 idle'], ['000002..000002 periodEnded']],
  )
  t.strictSame(world.ledger.numbers.unfiledGaps(endMs + 9 * DAY_MS), { count: 1, overdue: 0 })
  t.strictSame(world.ledger.numbers.unfiledGaps(endMs + 10 * DAY_MS), { count: 1, overdue: 1 })
  const listed = world.ledger.query(
    { op: 'sequence.list', namespace: 'erp', prefix: '', limit: 9 },
    undefined,
    endMs,
  )
  t.match(granted(listed), { sequences: [{ free: 2, stranded: 1 }] })
  const gap = { owner: 'u', name: 'nf', scope, from: '000002', to: '000002', reason: 'not used in its month' }
  t.equal(outcome(a.do({ op: 'sequence.gap', ...gap })), 'ok')
  t.strictSame(strandedAt(endMs), [])
})

t.test('so is one that nobody has drawn for a week, also if an earlier release stored no date', async (t) => {
  for (const level of [undefined, 4]) {
    const { world, strandedAt } = withHole('never', level)
    world.raise()
    world.failOver()
    t.strictSame(
      [strandedAt(WALL + 6 * DAY_MS), strandedAt(WALL + 8 * DAY_MS)],
      [[], ['000002..000002 idle']],
    )
  }
})

t.test('so is one whose range has ended', async (t) => {
  const { a, strandedAt } = withHole('never')
  const ranges = [
    {
      prefix: '',
      from: '000001',
      to: '000009',
      validFrom: '2026-01-01',
      validUntil: '2026-11-22',
      attachment: '',
    },
  ]
  t.equal(
    outcome(
      a.do({ op: 'sequence.authorize', owner: 'u', name: 'nf', scope: SCOPE, ranges, reason: 'CAF 7' }),
    ),
    'ok',
  )
  t.strictSame(
    [strandedAt(WALL + DAY_MS), strandedAt(WALL + 2 * DAY_MS)],
    [[], ['000002..000002 rangeEnded']],
  )
})

t.test('the result of a reconciliation replaces only those of the branches that were compared', async (t) => {
  const { world, a } = withHole('never')
  const result = (branch: string, differences: number) => ({
    company: '01',
    branch,
    documents: 2,
    differences,
    inFlight: 0,
  })
  const stored = () => {
    world.failOver()
    const { reconciliations } = granted(
      world.query({ op: 'sequence.reconciliations', namespace: 'erp', prefix: '', limit: 9 }),
    )
    return (reconciliations as Record<string, unknown>[]).map((one) => [
      one.branch,
      one.differences,
      one.hasMoved,
    ])
  }
  a.do({ op: 'sequence.reconciled', name: 'nf', results: [result('0101', 1), result('0102', 2)] })
  a.do({ op: 'sequence.reconciled', name: 'nf', branch: '0101', results: [result('0101', 0)] })
  t.strictSame(stored(), [
    ['0101', 0, false],
    ['0102', 2, false],
  ])
  const span = { from: '/3', to: '/4' }
  a.do({ op: 'sequence.reconciled', name: 'nf', results: [{ ...result('0101', 2), span }] })
  for (const [from, differences] of [
    ['/4', 2],
    ['/3', 0],
  ] as const) {
    world.failOver()
    a.do({ op: 'sequence.reconciled', name: 'nf', within: { from, to: '/~' }, results: [result('0101', 0)] })
    t.strictSame(stored(), [['0101', differences, false]], `from ${from}`)
  }
  for (let count = 0; count < 3; count += 1) a.reserve('u', 'nf')
  t.strictSame(stored(), [['0101', 0, true]])
  a.do({
    op: 'sequence.reconciled',
    name: 'nf',
    results: Array.from({ length: 10_001 }, (_, at) => result(`b${at + 10_000}`, 0)),
  })
  t.equal(stored()[0]![0], 'b10000', 'the oldest one stays')
})
