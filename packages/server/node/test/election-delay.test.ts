import t from 'tap'
import { ElectionDelay } from '../src/duties/election-delay.ts'
import { limits } from '../src/limits.ts'

const electionTick = 10

t.test('the log says once that the leader is slow, and again after a calm time', async (t) => {
  const lines: unknown[] = []
  const delay = new ElectionDelay(electionTick, { info: (fields: unknown) => void lines.push(fields) })
  const silence = (ticks: number) => {
    for (let tick = 1; tick <= ticks; tick++)
      delay.skipsTick({ role: 'follower', leader: 2, term: 1, silentTicks: tick })
    delay.skipsTick({ role: 'follower', leader: 2, term: 1, silentTicks: 0 })
  }
  silence(4)
  t.same(lines, [], 'less than half of the time-out')
  silence(5)
  silence(8)
  t.same(lines, [{ leader: 2 }])
  for (let tick = 0; tick < limits.slowLeader.forElections * electionTick; tick++) silence(0)
  silence(5)
  t.same(lines, [{ leader: 2 }, { leader: 2 }])
})
