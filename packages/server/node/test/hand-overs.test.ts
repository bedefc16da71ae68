import t from 'tap'
import { HandOvers } from '../src/members/hand-overs.ts'
import { Outcomes } from '../src/members/outcomes.ts'
import type { Replica } from '../src/replica/replica.ts'
import { VirtualClock } from './virtual-clock.ts'

for (const reason of ['drained', 'stopping'] as const) {
  t.test(`${reason}: the leader's own hand-over does not overtake an administrator's`, async (t) => {
    const clock = new VirtualClock()
    const events: string[] = []
    const leader = {
      isServing: true,
      leadership: { term: 1, role: 'leader', leader: 1 },
      confState: { voters: [1, 2] },
      raft: {
        id: 1,
        status: () => ({ progress: [{ id: 2, isActive: true }] }),
        transferLeader(to: number) {
          events.push(`transfer to ${to}`)
          leader.isServing = false
          leader.leadership = { term: 2, role: 'follower', leader: to }
        },
      },
      schedule: () => undefined,
    }
    const parts = { replica: () => leader as unknown as Replica, clock, timeoutMs: 1_000 }
    const outcomes = new Outcomes(parts)
    const noticesMs = [50, 0]
    const handOvers = new HandOvers({
      ...parts,
      outcomes,
      members: () => [],
      isConnected: () => true,
      mayLead: () => true,
      lines: { offer: (_, line) => void events.push(`history by ${Reflect.get(line, 'by')}`) },
      announce: () => noticesMs.shift()!,
    })

    const asked = handOvers.insist(undefined, { reason: 'drained', by: 'ana' })
    const own = handOvers.handOver(reason)
    clock.advance(50)
    t.strictSame(await asked, { ok: true, value: { leader: 2 } })
    await own
    t.strictSame(events, ['history by ana', 'transfer to 2'])
  })
}
