import t from 'tap'
import { timelineOf } from '../src/timeline.ts'

t.test('a drain has the times of its commands, however late the checks come', async (t) => {
  const line = (kind: string, atMs: number, name = 'n1') => ({
    id: atMs,
    atMs,
    kind,
    name,
    by: '',
    value: '',
    reason: '',
  })
  const finding = { ...line('finding.ended', 90, 'drained'), value: 'n1', incident: 'a', sinceMs: 20 }
  const steps = [line('member.undrained', 40, 'n2'), line('member.undrained', 30), line('member.drained', 10)]
  const times = (page: Parameters<typeof timelineOf>[0]) =>
    timelineOf(page, { onlyFaults: true }).map(({ atMs, untilMs }) => [atMs, untilMs])
  t.strictSame(times({ open: [finding], lines: steps.slice(2) }), [[10, undefined]])
  t.strictSame(times({ open: [finding], lines: steps }), [[10, 30]])
  t.strictSame(times({ lines: [line('member.drained', 95), { ...finding, untilMs: 60 }, ...steps] }), [
    [10, 30],
  ])
})

t.test('lost sessions are dated by an outage only if it was long, and has just ended', async (t) => {
  const line = (kind: string, sinceMs: number, untilMs = sinceMs) => ({
    id: untilMs,
    atMs: untilMs,
    incident: kind,
    kind,
    sinceMs,
    untilMs,
    name: '',
    by: '',
    value: '',
    reason: '',
  })
  const lossAt = (outageFromMs: number, lostMs: number) =>
    timelineOf({
      lines: [line('sessions.lost', lostMs), line('service.interrupted', outageFromMs, 100_000)],
    }).find(({ kind }) => kind.startsWith('sessions.'))!.atMs
  t.equal(lossAt(10_000, 130_000), 10_000)
  t.equal(lossAt(10_000, 400_000), 400_000)
  t.equal(lossAt(97_000, 130_000), 130_000)
  t.equal(lossAt(10_000, 5_000), 5_000)
})

t.test('clients that fell silent have one entry', async (t) => {
  const common = { id: 0, atMs: 0, by: '', value: '', reason: '', incident: 'a' }
  const silence = { ...common, kind: 'sessions.silent', name: 'erp', sinceMs: 10, untilMs: 90 }
  const kindsWith = (sinceMs: number) =>
    timelineOf({
      lines: [{ ...common, kind: 'finding.ended', name: 'clientsCutOff', sinceMs, untilMs: 200 }, silence],
    }).map(({ kind }) => kind)
  t.strictSame(kindsWith(50), ['sessions.silent'])
  t.strictSame(kindsWith(100), ['finding.ended', 'sessions.silent'])
})

t.test('an outage is one fault, also where the cluster kept only its election', async (t) => {
  const common = { by: '', name: 'n1', reason: 'noMajority' }
  const election = (atMs: number) => ({ ...common, id: atMs, atMs, kind: 'leader.changed', value: '15000' })
  const outage = { ...election(90_002), kind: 'service.interrupted', incident: 'a', value: 'n2, n3' }
  const lines = [{ ...outage, sinceMs: 75_000, untilMs: 90_001 }, election(90_000), election(20_000)]
  t.strictSame(
    timelineOf({ lines }, { onlyFaults: true }).map(({ kind, atMs, severity }) => [kind, atMs, severity]),
    [
      ['service.interrupted', 75_000, 'bad'],
      ['leader.changed', 20_000, 'bad'],
    ],
  )
})

t.test('only the outage that a restore ended says that its beginning is unknown', async (t) => {
  const common = { id: 1, by: '', name: 'n1', value: '' }
  const outage = { ...common, kind: 'service.interrupted', incident: 'a', reason: 'stopped' }
  const lines = [
    { ...outage, atMs: 900, sinceMs: 700, untilMs: 800 },
    { ...outage, atMs: 600, sinceMs: 400, untilMs: 500 },
    { ...common, kind: 'cluster.restored', reason: '', atMs: 400 },
    { ...outage, atMs: 300, sinceMs: 100, untilMs: 200 },
  ]
  t.strictSame(
    timelineOf({ lines }).map(({ reason }) => reason),
    ['stopped', 'restored', '', 'stopped'],
  )
})

t.test('repeated starts are merged only if they have the same version', async (t) => {
  const startsOf = (...versions: string[]) => {
    const lines = versions.map((value, at) => ({
      id: 100 + at,
      atMs: 1_000 * at,
      kind: 'member.started',
      name: 'n1',
      by: '',
      value,
      reason: '',
    }))
    return timelineOf({ lines: lines.reverse() })
      .map(({ value, count = 1 }) => `${count} of ${value}`)
      .reverse()
  }
  const old = (count: number) => Array<string>(count).fill('0.5.0')
  t.strictSame(startsOf(...old(6)), ['6 of 0.5.0'])
  t.strictSame(startsOf(...old(6), '0.6.0'), ['6 of 0.5.0', '1 of 0.6.0'])
  t.strictSame(
    startsOf(...old(5), '0.6.0', '0.5.0').slice(-2),
    ['1 of 0.6.0', '1 of 0.5.0'],
    'a return to the old version stays visible',
  )
})
