import t from 'tap'
import { RecentLoad } from '../src/admin/recent-load.ts'

t.test('a member keeps ten minutes of its load, and nothing of a time without a leader', async (t) => {
  let nowMs = 0
  const product = { nature: 'concurrent', installation: 'production', used: 4, inUse: 4, waived: 1, query: 0 }
  const totalMs = { queue: 0, log: 0, replicate: 0, apply: 0, answer: 0 }
  const replica = { leadership: { leader: 1 }, stages: { commands: 0, totalMs } }
  const context = {
    environment: { clock: { nowMs: () => nowMs, wallMs: () => nowMs } },
    ledger: () => ({ query: () => ({ ok: true, value: { products: [product] } }) }),
    replica: () => replica,
  }
  const part = new RecentLoad(context as never, () => replica.stages.commands)
  const run = (seconds: number) => {
    for (let second = 0; second < seconds; second++) {
      nowMs += 1_000
      replica.stages.commands += 3
      totalMs.replicate += 6
      totalMs.log += 5
      part.tick()
    }
    return (part.examine() as { load: object[] }).load
  }
  const last = { atMs: 900_000, units: 4, connections: 5, commandsPerS: 3, delayMs: 2 }
  t.equal(run(900).length, 60)
  t.strictSame(run(0).at(-1), last)
  replica.leadership.leader = 0
  t.strictSame(run(60).at(-1), last)
  t.strictSame(run(600), [])
})
