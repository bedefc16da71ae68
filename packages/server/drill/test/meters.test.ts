import t from 'tap'
import { capacityOf } from '../src/capacity.ts'
import { Delays } from '../src/delays.ts'
import { limits } from '../src/limits.ts'
import { SilenceLog } from '../src/silence-log.ts'
import { judge } from '../src/verdict.ts'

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

await t.test('the capacity is known only if the answers fell behind', async (t) => {
  const step = (wanted: number, rate: number) => ({ atMs: 0, wanted, rate, medianMs: 1, p99Ms: 1 })
  t.equal(capacityOf([step(100, 100), step(200, 199)]), null)
  t.equal(capacityOf([step(100, 100), step(200, 150), step(400, 140)]), 150)
})

await t.test('a silence above the limit fails the drill, also beside a doubt', async (t) => {
  const silence = { atMs: 0, lengthMs: 500, oldLeader: 'n1', newLeader: 'n2', hardlock: 'none' } as const
  const figures = { lost: 0, twice: 0, silences: [silence], maxSilenceMs: 500 }
  t.equal(judge(figures, []).verdict, 'passed')
  t.equal(judge(figures, [{ code: 'noFault' }]).verdict, 'undecided')
  t.equal(judge({ ...figures, maxSilenceMs: 499 }, [{ code: 'interrupted' }]).verdict, 'failed')
})
