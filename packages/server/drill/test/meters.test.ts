import t from 'tap'
import { capacityOf, nextRate } from '../src/capacity.ts'
import { Delays } from '../src/delays.ts'
import { limits } from '../src/limits.ts'
import type { Step } from '../src/report.ts'
import { Schedule } from '../src/schedule.ts'
import { SilenceLog } from '../src/silence-log.ts'
import { type Evidence, judge } from '../src/verdict.ts'
import { samples, step } from './sample-reports.ts'

await t.test(
  'two sessions see one silence, and a short wait counts only if the leader changed',
  async (t) => {
    const log = new SilenceLog(250)
    log.add(0, 100, 1, 1)
    log.add(1_010, 1_500, 1, 2)
    log.add(1_000, 1_600, 1, 2)
    log.add(5_000, 5_002, 2, 3)
    log.add(5_010, 5_015, 2, 3)
    log.add(9_000, 9_300, 3, 3)
    t.strictSame(
      log.silences.map(({ fromMs, toMs, before, after }) => [fromMs, toMs, before, after]),
      [
        [1_000, 1_600, 1, 2],
        [5_010, 5_015, 2, 3],
        [9_000, 9_300, 3, 3],
      ],
    )
  },
)

await t.test(
  'the timeline of a day has few points, and keeps every answer and the longest delay',
  async (t) => {
    const delays = new Delays()
    for (let second = 0; second < 86_400; second++) delays.record(second * 1_000, second === 7 ? 900 : 2)
    const { points } = delays.timeline()
    t.ok(points.length <= limits.pointsMax)
    t.strictSame([points.reduce((sum, { answers }) => sum + answers, 0), points[0]?.maxMs], [86_400, 900])
  },
)

await t.test('the capacity is the highest rate that was kept, if a higher one was not', async (t) => {
  t.equal(capacityOf([step(100, 100), step(200, 199)]), null)
  t.equal(capacityOf([step(100, 100), step(200, 150), step(400, 140)]), 100)
  t.equal(capacityOf([step(100, 100), step(200, 190)]), 100, 'a queue that grows is not kept')
  t.equal(capacityOf([step(100, 50), step(100, 50)]), 0)
})

await t.test('the search for the capacity comes close to it, also after a stall', async (t) => {
  for (const limit of [150, 700, 2_678, 6_000]) {
    const steps: Step[] = [step(100, 100), step(200, 20)]
    for (let wanted = nextRate(steps); wanted !== undefined; wanted = nextRate(steps))
      steps.push(step(wanted, Math.min(wanted, limit)))
    const capacity = capacityOf(steps)!
    t.ok(capacity <= limit * 1.01 && capacity >= limit / limits.capacityFactor, `${capacity} of ${limit}`)
  }
})

await t.test('a request keeps its due time, and counts in the delays even if it is never sent', async (t) => {
  const schedule = new Schedule(0)
  for (let nowMs = 100; nowMs <= 1_000; nowMs += 100) schedule.advance(nowMs, 5)
  t.equal(schedule.take(), 200)
  const delays = new Delays()
  delays.record(1_000, 1)
  for (const { count, dueMs } of schedule.drop(900)) delays.giveUp('unsent', 1_000 - dueMs, count)
  t.match(delays.all.figures(1_000), { answers: 1, unsent: 3, rate: 1, p99Ms: 600 })
  t.strictSame([schedule.take(), schedule.take()], [1_000, undefined])
})

const sound: Evidence = {
  ...samples.passed,
  longestSuspensionMs: 0,
  leaderWithoutHardlock: undefined,
  damage: { away: [], withoutHardlock: [], drained: [] },
  hasGivenUp: false,
}

await t.test('a silence above the limit fails the drill, also beside a doubt', async (t) => {
  const figures = { ...sound, maxSilenceMs: 1_320 }
  t.equal(judge(figures, []).verdict, 'passed')
  t.equal(judge(figures, [{ code: 'noFault' }]).verdict, 'undecided')
  t.equal(judge({ ...figures, maxSilenceMs: 1_319 }, [{ code: 'interrupted' }]).verdict, 'failed')
})

await t.test('a cluster that is left worse never passes, and small blemishes do', async (t) => {
  const outcome = (change: Partial<Evidence>) => {
    const { verdict, reasons } = judge({ ...sound, ...change }, [])
    return [verdict, ...reasons.map(({ code }) => code)].join(' ')
  }
  const { damage } = sound
  t.equal(outcome({ damage: { ...damage, away: ['n1'] } }), 'undecided stillAway')
  t.equal(outcome({ damage: { ...damage, away: ['n1'] }, hasGivenUp: true }), 'failed notBack')
  t.equal(outcome({ damage: { ...damage, withoutHardlock: ['n1'] } }), 'undecided hardlockLost')
  t.equal(outcome({ damage: { ...damage, drained: ['n1'] } }), 'undecided stillDrained')
  t.equal(outcome({ silences: [{ ...sound.silences[0]!, hardlock: 'notProved' }] }), 'failed noHardlock')
  t.equal(outcome({ leaderWithoutHardlock: 'n2' }), 'failed noHardlock')
  t.equal(outcome({ longestSuspensionMs: 4_000 }), 'undecided suspended')
  t.equal(outcome({ longestSuspensionMs: 400, unsent: 10 }), 'passed')
  t.equal(outcome({ mode: 'capacity', unsent: 1_000_000 }), 'passed')
})
