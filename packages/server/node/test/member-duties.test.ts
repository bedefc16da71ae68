import type { DutyRequest } from '@tranca/protocol'
import type { ConfChange, ConfState, ProgressStatus } from '@tranca/raft-ts'
import { pino } from 'pino'
import t from 'tap'
import { MemberDuties } from '../src/members/member-duties.ts'
import { PeerMemory } from '../src/members/memory.ts'
import { Moves } from '../src/members/moves.ts'
import type { PeerAnswer } from '../src/peers/ask.ts'
import type { Hello } from '../src/peers/greeting.ts'
import { demoteChange, promotedStart } from '../src/replica/changes.ts'
import type { Replica } from '../src/replica/replica.ts'
import { helloOf } from './hello-kit.ts'
import { VirtualClock } from './virtual-clock.ts'

function hello(of: Pick<Hello, 'standing' | 'starts' | 'run'> & Partial<Hello>): Hello {
  return helloOf(2, { peer: '127.0.0.1:1', client: '127.0.0.1:2', ...of })
}

const undrained = { drained: false, drainedMs: 0, drainForMs: 0, drainEndsMs: 0, starts: 0 }

/** The leader of three; member 2 has the log up to `match`. */
function leading({ voters = [1, 2, 3], learners = [] as number[] } = {}) {
  const changes: ConfChange[] = []
  const commands: DutyRequest[] = []
  const asked: [string, (answer: PeerAnswer) => void][] = []
  const logger = pino({ level: 'silent' })
  const leader = {
    begun: [] as number[],
    commit: 100,
    match: 0,
    mayChange: true,
    isChanging: false,
    changes,
    commands,
    memory: new PeerMemory(),
  }
  const replica = {
    isServing: true,
    applied: 5,
    proposeDuty: (command: DutyRequest) => commands.push(command),
    proposeConfChange: (change: ConfChange) => {
      if (changes.length > 10) throw new Error('asks for ever')
      changes.push(change)
      return { ok: leader.mayChange }
    },
    raft: {
      get commit() {
        return leader.commit
      },
      get isChanging() {
        return leader.isChanging
      },
      resetProgress: (id: number) => leader.begun.push(id),
      status: () => ({
        confState: { voters, learners } as Partial<ConfState>,
        progress: [1, 2, 3].map(
          (id) =>
            ({ id, match: leader.match, state: 'replicate', isActive: true }) as Partial<ProgressStatus>,
        ),
      }),
    },
  } as unknown as Replica
  const duties = new MemberDuties({
    self: 1,
    replica: () => replica,
    memory: leader.memory,
    members: () => [{ id: 2, name: 'n2', peer: '127.0.0.1:1', client: '127.0.0.1:2', ...undrained }],
    moves: new Moves({
      clock: new VirtualClock(),
      logger,
      ask: (address, answered) => asked.push([address, answered]),
    }),
    levels: { due: () => undefined },
    hello: () => ({ ...hello({ standing: 'member', starts: 1, run: 'r1' }), id: 1 }),
    logger,
  })
  const tick = (count: number) => {
    for (let ticks = 0; ticks < count; ticks++) duties.tick()
  }
  return { leader, duties, tick, asked }
}

// Found by the simulator, seed 18: during a transfer of leadership the leader asked itself for ever.
t.test('a leader that may not change members now tries again at its next look', async (t) => {
  const { leader, duties, tick } = leading()
  leader.mayChange = false
  duties.onHello(hello({ standing: 'joining', starts: 2, run: 'r' }))
  duties.tick()
  t.equal(leader.changes.length, 1, 'asked once')
  leader.mayChange = true
  tick(8)
  t.equal(leader.changes.length, 2, 'and once more, which was taken')
})

t.test('a member that came back with less votes again once it has what it had acknowledged', async (t) => {
  const { leader, duties, tick } = leading({ voters: [1, 3], learners: [2] })
  leader.memory.remember(2, { starts: 3, run: 'before', lastIndex: 90 })
  duties.onHello(hello({ standing: 'joining', starts: 4, run: 'r' }))
  leader.match = 89
  tick(8)
  t.same(leader.changes, [], 'close to the others, but an entry short of its own word')
  leader.match = 90
  tick(4)
  t.same(
    leader.changes.map((change) => promotedStart(change, 2)),
    [4],
    'the start that caught up, not the one that is remembered',
  )
})

t.test('one that never had more votes once it is close to the others', async (t) => {
  const { leader, duties, tick } = leading({ voters: [1, 3], learners: [2] })
  duties.onHello(hello({ standing: 'joining', starts: 1, run: 'r' }))
  leader.match = 35
  tick(8)
  t.same(leader.changes, [])
  leader.match = 36
  tick(4)
  t.equal(leader.changes.length, 1)
})

t.test('starts are put on record as they happen, and how far each had got now and then', async (t) => {
  const { leader, tick } = leading()
  const marked = () =>
    leader.commands
      .splice(0)
      .flatMap((command) => (command.op === 'member.seen' ? command.marks : []))
      .map(({ starts, lastIndex }) => [starts, lastIndex])
  leader.memory.remember(2, { starts: 3, run: 'r', lastIndex: 0 })
  leader.match = 40
  tick(4)
  t.same(marked(), [[3, 40]], 'a start')
  leader.match = 70
  tick(192)
  t.same(marked(), [], 'positions alone can wait')
  tick(4)
  t.same(marked(), [[3, 70]])
  leader.memory.remember(2, { starts: 4, run: 's', lastIndex: 0 })
  tick(4)
  t.same(marked(), [[4, 70]])
})

t.test('an address that a member claims is written once its process was met there', async (t) => {
  const { leader, duties, tick, asked } = leading()
  const moved = hello({ standing: 'member', starts: 2, run: 'r', peer: '127.0.0.1:9' })
  const written = () => leader.commands.splice(0).filter(({ op }) => op === 'member.set')
  duties.onHello(moved)
  tick(8)
  t.same(
    asked.map(([address]) => address),
    ['127.0.0.1:9'],
    'looked for, once',
  )
  t.same(written(), [])
  asked[0]![1]({ failure: 'ECONNREFUSED' })
  tick(8)
  t.same(written(), [], 'nobody is there: a slip in a configuration')

  duties.onHello({ ...moved, run: 's' })
  tick(4)
  asked[1]![1]({ who: { ...moved, run: 'of a copy' } })
  tick(4)
  t.same(written(), [], 'another process is there')

  duties.onHello({ ...moved, run: 'u' })
  tick(4)
  asked[2]![1]({ who: { ...moved, run: 'u' } })
  tick(4)
  t.match(written(), [{ op: 'member.set', id: 2, peer: '127.0.0.1:9' }])
})

t.test('of two that came back with less, one stays in the count, so that two have votes', async (t) => {
  const state = { voters: [1, 2, 3], learners: [] as number[] }
  const { leader, duties, tick } = leading(state)
  duties.onHello(hello({ id: 3, standing: 'joining', starts: 2, run: 'r3' }))
  duties.onHello(hello({ standing: 'joining', starts: 2, run: 'r' }))
  tick(4)
  t.same(leader.changes.splice(0), [demoteChange(3)], 'one is demoted')
  state.voters.splice(2, 1)
  state.learners.push(3)
  leader.begun.length = 0
  tick(8)
  t.same(leader.changes, [], 'the other is not, while that would leave one voter, and does not vote yet')
  t.same(leader.begun, [2], 'nor does what it acknowledged before count: it begins anew, once')
  leader.match = 100
  tick(4)
  t.equal(promotedStart(leader.changes[0]!, 3), 2, 'the demoted one has caught up')
  state.voters.push(3)
  state.learners.length = 0
  tick(4)
  t.same(leader.changes[1], demoteChange(2), 'now the other can be demoted')
})

t.test('one that stayed in the count is promoted there if the others do not come', async (t) => {
  const { leader, duties, tick } = leading({ voters: [1, 2], learners: [3] })
  duties.onHello(hello({ standing: 'joining', starts: 2, run: 'r' }))
  tick(4)
  t.same(leader.changes, [])
  leader.match = 100
  tick(12)
  t.same(
    leader.changes.map((change) => promotedStart(change, 2)),
    [2],
    'once',
  )
})

t.test('a promotion waits for the change of members that an administrator has asked for', async (t) => {
  const { leader, duties, tick } = leading({ voters: [1, 2], learners: [3] })
  leader.match = 100
  leader.isChanging = true
  duties.onHello(hello({ standing: 'joining', starts: 2, run: 'r' }))
  tick(8)
  t.same(leader.changes, [], 'it would have no effect, and would not be asked for again')
  leader.isChanging = false
  tick(8)
  t.same(
    leader.changes.map((change) => promotedStart(change, 2)),
    [2],
  )
})

t.test('what another run of a member acknowledged is forgotten', async (t) => {
  const { leader, duties } = leading()
  duties.onHello(hello({ standing: 'member', starts: 2, run: 'r' }))
  duties.onHello(hello({ standing: 'member', starts: 2, run: 'r' }))
  t.same(leader.begun, [])
  duties.onHello(hello({ standing: 'member', starts: 3, run: 's' }))
  t.same(leader.begun, [2])
})
