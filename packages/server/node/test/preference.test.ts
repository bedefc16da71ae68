import t from 'tap'
import { Preference } from '../src/members/preference.ts'
import type { NodeContext } from '../src/parts/context.ts'
import { VirtualClock } from './virtual-clock.ts'

const TICK_MS = 250

/** Member 2 leads, and commits an entry at each tick. Member 1 is preferred. */
function leader() {
  const clock = new VirtualClock()
  const first = { id: 1, starts: 1, preferred: true, chosen: false }
  const second = { id: 2, starts: 1, preferred: false, chosen: false }
  const progress = { id: 1, match: 0 }
  const raft = { transferee: 0, commit: 0, status: () => ({ progress: [progress] }) }
  const proposed: object[] = []
  const replica = { isServing: true, raft, proposeDuty: (duty: object) => proposed.push(duty) }
  const context = {
    config: { id: 2 },
    environment: { clock },
    members: { all: () => [first, second] },
    replica: () => replica,
  } as unknown as NodeContext
  const state = { suits: true, stores: true }
  const startMs = clock.nowMs()
  /** In whole seconds since the start. */
  const tries: number[] = []
  const preference = new Preference(context, {
    suits: () => state.suits,
    handOver: async () => void tries.push(Math.floor((clock.nowMs() - startMs) / 1_000)),
  })
  const run = (seconds: number) => {
    for (let ms = 0; ms < seconds * 1_000; ms += TICK_MS) {
      clock.advance(TICK_MS)
      raft.commit++
      if (state.stores) progress.match = raft.commit
      preference.tick()
    }
  }
  return { clock, first, second, preference, proposed, run, state, tries }
}

t.test('leadership returns after a minute, and only to a preferred member', async (t) => {
  const { first, run, tries } = leader()
  first.preferred = false
  run(600)
  first.preferred = true
  run(100)
  t.strictSame(tries, [660])
})

t.test('a member that is never well for a minute never leads', async (t) => {
  const faults: Record<string, (rig: ReturnType<typeof leader>) => void> = {
    'it is away for a heartbeat': ({ run, state }) => {
      state.suits = false
      run(TICK_MS / 1_000)
      state.suits = true
    },
    'it starts again': ({ first }) => void first.starts++,
    'its disk hangs': ({ run, state }) => {
      state.stores = false
      run(3)
      state.stores = true
    },
  }
  for (const [name, fault] of Object.entries(faults)) {
    const rig = leader()
    for (let round = 0; round < 20; round++) {
      rig.run(50)
      fault(rig)
    }
    t.strictSame(rig.tries, [], name)
    rig.run(62)
    t.equal(rig.tries.length, 1, 'until it stays well')
  }
})

t.test('a member that fails after each return waits twice as long, and a quiet day ends that', async (t) => {
  const { clock, preference, run, tries } = leader()
  run(4 * 3_600)
  const minutes = tries.map((at, index) => Math.round((at - (tries[index - 1] ?? 0)) / 60))
  t.strictSame(minutes, [1, 2, 4, 8, 16, 32, 64, 64])
  clock.advance(86_400_000)
  preference.serving()
  run(61)
  t.equal(tries.length, 9)
})

t.test('a leader that an administrator chose stays, until another member leads', async (t) => {
  const { first, preference, proposed, run, second, tries } = leader()
  second.chosen = true
  preference.serving()
  run(600)
  t.strictSame([tries, proposed], [[], []])
  first.chosen = true
  preference.serving()
  t.strictSame(proposed, [{ op: 'member.declared', id: 1, chosen: false }])
})
