import type { Admin } from '@tranca/client'
import { gapsDue } from '@tranca/health/internal/gap-filing'
import t from 'tap'
import { missingIn, type Rule, without } from '../src/pages/rule-difference.ts'
import type { Gap } from '../src/server/names.ts'
import type { Now } from '../src/server/now.ts'
import type { Readings } from '../src/server/readings.ts'
import { Recent, recentMs } from '../src/server/recent.ts'
import { RuleHistory } from '../src/server/rule-origins.ts'

const at = (day: string, time = '09:00') => Date.parse(`${day}T${time}:00-03:00`)

t.test('gaps that the tax authority still waits for', async (t) => {
  const gap = (day: string, more: object = {}) =>
    ({ kind: 'declared', mustFile: true, wallMs: at(day), utcOffsetMinutes: -180, ...more }) as Gap
  const gaps = [
    gap('2026-10-14'),
    gap('2026-11-30'),
    gap('2026-12-01'),
    gap('2026-10-15', { filing: { state: 'accepted' } }),
    gap('2026-10-15', { mustFile: false }),
    gap('2026-10-15', { kind: 'unauthorized' }),
  ]
  t.same(gapsDue(gaps, at('2026-12-10')), { count: 3, overdue: 1, nextMs: at('2026-12-10', '12:00') })
  t.same(gapsDue(gaps, at('2026-12-11')), { count: 3, overdue: 2, nextMs: at('2027-01-10', '12:00') })
  t.same(gapsDue([], at('2026-12-11')), { count: 0, overdue: 0, nextMs: 0 })
  // In Greenwich it is the next month, or the next day, already.
  const late = { ...gap('2026-11-30'), wallMs: at('2026-11-30', '22:30') }
  t.match(gapsDue([late], at('2026-12-10', '23:30')), { overdue: 0, nextMs: at('2026-12-10', '12:00') })
  t.match(gapsDue([late], at('2026-12-11', '00:30')), { overdue: 1 })
})

t.test('each rule says since when it is in force, and who made it', async (t) => {
  const rule = (product: number) => ({ kind: 'exclude', product, subject: { type: 'all', value: '' } })
  const kept = [
    { version: 4, atMs: 400, by: 'davi', rules: [rule(1), rule(3), rule(2)] },
    { version: 3, atMs: 300, by: 'carla', rules: [rule(1), rule(2)] },
    // Rule 2 was away meanwhile: it is in force since version 3 only.
    { version: 2, atMs: 200, by: 'bruno', rules: [rule(1)] },
    { version: 1, atMs: 100, by: 'ana', rules: [rule(2)] },
  ]
  const admin = {
    request: async ({ version }: { version?: number }) => ({
      versions:
        version === undefined
          ? kept.map(({ rules: _, ...one }) => one)
          : kept.filter((one) => one.version === version),
    }),
  } as unknown as Admin
  const { version, origins } = await new RuleHistory().read(admin, [
    { rule: rule(3) },
    { rule: rule(3) },
    {},
  ] as never)
  t.equal(version, 4)
  t.same(
    origins.map(({ by }) => by),
    ['bruno', 'davi', 'carla'],
  )
  t.same(
    origins.map(({ hits }) => hits),
    [0, 2, 0],
  )
})

t.test('a rule is removed although the page has read the rules again meanwhile', async (t) => {
  const rule = (product: number): Rule => ({ kind: 'exclude', product, subject: { type: 'all', value: '' } })
  t.same(without(rule(2), [rule(1), rule(2), rule(3)]), [rule(1), rule(3)])
  t.same(without(rule(2), [rule(2), rule(2)]), [rule(2)], 'one of two')
  t.same(without(rule(2), [rule(1)]), [rule(1)], 'somebody else was faster')
  t.same(missingIn([rule(1)], [rule(1), rule(2)]), [rule(2)])
})

function readingsWith(history: readonly object[], loads: readonly (readonly object[])[]): Readings {
  const reading = (value: unknown) => ({ get: async () => ({ value, atMs: 0 }) })
  const machines = new Map(loads.map((load, id) => [id, { examination: { load } }]))
  return { history: reading(history), machines: reading(machines) } as unknown as Readings
}

t.test("the members' samples fill the curves before somebody looks, also across a failover", async (t) => {
  const sample = (seconds: number, commandsPerS: number, delayMs?: number) => ({
    atMs: seconds * 1_000,
    units: seconds,
    connections: 1,
    commandsPerS,
    delayMs,
  })
  const follower = [sample(10, 5), sample(20, 6), sample(40, 7), sample(50, 8)]
  const restarted = [sample(40, 900), sample(50, 9, 2)]
  const recent = new Recent()
  recent.note({ atMs: 45_000, leader: 'n2', figures: { used: 45, connections: 1 } } as unknown as Now)
  const { units, load } = await recent.read(
    undefined as never,
    readingsWith([], [follower, restarted]),
    50_000,
  )
  t.strictSame(units, [10, 20, null, 40, 45])
  t.strictSame(load.requestsPerS, [5, 6, null, 7, 9])
  t.strictSame(load.delayMs, [null, null, null, null, 2])
})

t.test('the curve of the last minutes forgets, and has a hole where nobody led', async (t) => {
  const recent = new Recent()
  const now = (atMs: number, leader?: string) =>
    ({ atMs, leader, figures: { used: atMs, connections: 1 } }) as unknown as Now
  const history = [
    { kind: 'leader.changed', atMs: recentMs + 2_500, name: 'n2', value: '93' },
    { kind: 'member.drained', atMs: recentMs + 2_500, name: 'n1', value: '' },
    { kind: 'leader.changed', atMs: 1, name: 'n1', value: '' },
  ]
  const readings = readingsWith(history, [])
  for (let atMs = 1_000; atMs < recentMs; atMs += 50_000) recent.note(now(atMs, 'n1'))
  for (const [more, leader] of [[0, 'n1'], [100, 'n1'], [2_000], [4_000, 'n2']] as const) {
    recent.note(now(recentMs + 2_000 + more, leader))
  }
  const { times, units, leaders } = await recent.read(undefined as never, readings, recentMs + 6_000)
  t.equal(times[0], 51_000, 'ten minutes')
  t.same(times.slice(-3), [recentMs + 2_000, recentMs + 4_000, recentMs + 6_000])
  t.same(units.slice(-3), [recentMs + 2_000, null, recentMs + 6_000])
  t.same(leaders, [{ atMs: recentMs + 2_500, name: 'n2', silentMs: 93 }])
  recent.note(now(recentMs + 70_000, 'n2'))
  t.same(
    (await recent.read(undefined as never, readings, recentMs + 70_000)).times,
    [recentMs + 70_000],
    'nobody looked',
  )
  recent.note(now(5_000, 'n2'))
  t.same((await recent.read(undefined as never, readings, 5_000)).times, [5_000], 'the clock was set back')
})
