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
