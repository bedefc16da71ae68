import t from 'tap'
import { byCause, diagnose, type Facts, verdictOf } from '../src/index.ts'
import { lineOf, verdictLine } from '../src/texts/index.ts'
import { cluster, nowMs } from './kit.ts'

const style = {
  language: 'en',
  ...{ moment: String, date: String, duration: String, number: String, day: String, said: String },
} as const
const items = {
  namespace: 'shop',
  kind: 'sequences',
  bytes: 30,
  isRefused: false,
  count: 23_000,
  pattern: 'item-of-order-*',
}
const tight = { severity: 'warn', code: 'memoryTight', values: { percent: 62 }, text: 'tight' }

function factsWith(change: object, stops: object[] = []): Facts {
  const sizes = { usedBytes: 62, budgetBytes: 100, heapBytes: 2 ** 27, members: ['n2'] }
  const capacity = { ...sizes, largest: [], nearLimits: [], ...change }
  const health = { problems: capacity.largest.length > 0 ? [tight] : [] }
  return cluster({
    status: { 1: { service: { hasKey: true, stops } } },
    examination: { 1: { capacity }, 2: { capacity }, 3: { capacity } },
    health: { 1: health, 2: health, 3: health },
  })
}
const troubles = (facts: Facts) =>
  diagnose(facts).filter(({ severity }) => ['warn', 'bad'].includes(severity))
const codes = (facts: Facts) => troubles(facts).map(({ severity, code }) => `${severity} ${code}`)
const lines = (facts: Facts) => troubles(facts).map((finding) => lineOf(finding, style))
const largest = (change: object, stops?: object[]) => factsWith({ largest: [{ ...items, ...change }] }, stops)

t.test('one finding says how full the memory is, and who takes it', async (t) => {
  t.strictSame(codes(factsWith({})), [])
  t.strictSame(codes(largest({})), ['warn memoryOfSequences'])
  const [line] = lines(largest({}))
  t.match(line, /62 %.*n2, 128 MiB.*nothing is refused at the moment.*23000 sequences in namespace shop/)
  t.match(line, "tranca sequence remove 'item-of-order-*' --records FILE -n shop ;")
  t.strictSame(codes(largest({ isRefused: true })), ['bad memoryOfSequences'])
  t.match(lines(largest({ kind: 'counters' })), [/--company PATTERN.*--before PERIOD/])
  t.match(lines(largest({ kind: 'locks' })), ['tranca lock list -n shop'])
  t.match(lines(largest({ kind: 'numbers', pattern: undefined })), [
    /open or in doubt in.*reconcile --settle -n shop/,
  ])
})

t.test('the finding says whether its namespace grows or is only large', async (t) => {
  t.match(lines(largest({})), ['the largest part is 23000 sequences'])
  t.match(lines(largest({ isGrowing: true })), ['the part that grows is 23000 sequences'])
})

t.test('a heap that fills up is a warning, also with little data', async (t) => {
  const heapOf = (mib: number) => factsWith({ ownHeap: { liveBytes: mib * 2 ** 20, maxBytes: 2 ** 27 } })
  t.strictSame(codes(heapOf(80)), [])
  t.match(lines(heapOf(96))[0], 'n1 uses 75 % of its heap of 128 MiB')
})

t.test('a removal that is not finished is a warning', async (t) => {
  const facts = factsWith({ removals: [{ namespace: 'shop', name: 'item-*' }] })
  t.match(lines(facts), [/removal of item-\* in namespace shop is not finished/])
})

t.test('no advice removes all sequences', async (t) => {
  for (const pattern of ['*', '**', '--yes*', undefined])
    t.strictSame(codes(largest({ pattern })), ['warn memoryOfRecords'], String(pattern))
})

t.test('whoever may not see names learns only how full it is', async (t) => {
  const { kind, bytes } = items
  t.strictSame(codes(factsWith({ largest: [{ kind, bytes }] })), ['warn memoryUnnamed'])
})

t.test('without an examination, the warning of the members stands', async (t) => {
  t.strictSame(codes(cluster({ health: { 1: { problems: [tight] } } })), ['warn warning'])
})

t.test('a refused draw is a stop with words', async (t) => {
  const stops = [{ service: 'numbers', cause: 'memoryExceeded', isTotal: false, count: 1 }]
  const facts = largest({}, stops)
  t.match(troubles(facts), [{ code: 'memoryOfSequences', severity: 'bad', outage: true }])
  t.match(verdictLine(verdictOf(facts), style), 'Numbers are STOPPED for some: the members have no memory')
  t.strictSame(codes(factsWith({}, stops)), ['bad memoryExceeded'])
})

t.test('a limit that is near names its namespace, also once it is reached', async (t) => {
  const nearLimits = ['sessionsMax', 'doubtsMax', 'later'].map((limit) => ({
    namespace: 'utility',
    limit,
    count: 8,
    max: 10,
  }))
  t.match(lines(factsWith({ nearLimits })), ['utility has 8 sessions', 'utility has 8 numbers'])
  const reached = factsWith({ nearLimits }, [{ service: 'locks', cause: 'sessionsExceeded', isTotal: false }])
  t.match(byCause(troubles(reached))[0], {
    finding: { code: 'sessionsExceeded' },
    details: [{ code: 'sessionsNearLimit' }],
  })
})

t.test('what is not checked or not read is said once', async (t) => {
  const unchecked = { client: 'erp', failure: 'memoryExceeded' }
  const databases = [1, 2].map((database) => ({ namespace: 'shop', database, missing: [], unchecked }))
  t.strictSame(codes(cluster({ examination: { 1: { databases } } })), ['warn countersUnchecked'])

  const numbering = { counters: [], reconciliations: [], agreed: { documents: 7, wallMs: nowMs } }
  const agrees = (facts: Facts) => diagnose(facts).find(({ code }) => code === 'reconciled')?.values.count
  t.equal(agrees({ ...cluster(), numbering }), 7)
  const partly = { ...cluster(), numbering: { ...numbering, unread: { count: 1, namespace: 'shop' } } }
  t.strictSame([codes(partly), agrees(partly)], [['warn numbersPartlyUnknown'], undefined])
})

t.test('a credential that is near its limit is named', async (t) => {
  const near = { namespace: 'shop', principal: 'web', count: 8, max: 10 }
  const nearLimits = ['principalSessionsMax', 'principalLeasesMax'].map((limit) => ({ ...near, limit }))
  const text = lines(factsWith({ nearLimits })).join('\n')
  t.match(text, 'web has 8 sessions, and may have 10')
  t.match(text, 'web has 8 lock leases, and may have 10')
})
