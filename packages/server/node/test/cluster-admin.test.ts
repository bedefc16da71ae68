import { formatKeyFile, generateKeyPair, signKey } from '@tranca/license-key'
import { exampleLicense } from '@tranca/license-key/example'
import { type AdminRequest, type DutyRequest, duties, featureLevel } from '@tranca/protocol'
import t from 'tap'
import { limits } from '../src/limits.ts'
import { ClusterAdmin } from '../src/members/cluster-admin.ts'
import type { SuccessorLines } from '../src/members/hand-overs.ts'
import { needsNewestLevel } from './level-kit.ts'
import { VirtualClock } from './virtual-clock.ts'

const conf = (voters: number[], learners: number[] = []) => ({
  voters,
  votersOutgoing: [],
  learners,
  learnersNext: [],
  autoLeave: false,
})

/** A leader of which the test decides what becomes of a change. */
function leader(
  memberCount = 0,
  other: {
    ledger?: object
    hardlocks?: object
    vendor?: object
    proposeDuty?: unknown
    progress?: object[]
    isConnected?: (id: number) => boolean
    announce?: (to: number) => number
    transferLeader?: (to: number) => void
    lines?: SuccessorLines
    voters?: number[]
    members?: number[]
  } = {},
) {
  const replica = {
    isServing: true,
    leadership: { leader: 1, term: 1, role: 'leader' },
    confState: conf(other.voters ?? [1, 2, 3]),
    applied: 10,
    raft: {
      id: 1,
      lastIndex: 11,
      transferee: 2,
      transferLeader: other.transferLeader ?? (() => undefined),
      status: () => ({ progress: other.progress ?? [{ id: 4, match: 7 }] }),
    },
    ledger: { lastMemberId: 3, ...other.ledger },
    schedule: () => undefined,
    proposeDuty: other.proposeDuty,
    proposeConfChange: () => ({ ok: true }),
  }
  const ids = other.members ?? Array.from({ length: memberCount }, (_, at) => 1_000 + at)
  const crowd = ids.map((id) => ({
    id,
    name: `x${id}`,
    peer: `x${id}:1`,
    client: `x${id}:2`,
    drained: false,
    drainedMs: 0,
    drainForMs: 0,
    drainEndsMs: 0,
    starts: 0,
  }))
  const clock = Object.assign(new VirtualClock(), { endOfTurn: queueMicrotask })
  const admin = new ClusterAdmin({
    replica: () => replica as never,
    members: () => crowd,
    clock,
    timeoutMs: 1_000,
    startOf: () => ({ starts: 1, run: '' }),
    isConnected: other.isConnected ?? (() => true),
    hardlocks: (other.hardlocks ?? { mayLead: () => true, provers: () => [] }) as never,
    vendor: other.vendor as never,
    borrowKey: undefined,
    activation: undefined as never,
    ...(other.lines && { lines: other.lines }),
    ...(other.announce && { announce: other.announce }),
  })
  const become = (confState: ReturnType<typeof conf>) => {
    Object.assign(replica, { applied: 11, confState })
    admin.turnEnded()
  }
  return { admin, become, clock, replica }
}

t.test('a leader that stops does not wait for a member that has stopped as well', async (t) => {
  const connected = new Set([2])
  const { admin } = leader(0, {
    isConnected: (id) => connected.has(id),
    proposeDuty: () => true,
    progress: [{ id: 2, match: 11, isActive: true }],
  })
  t.equal(admin.successor(), 2)
  const handed = admin.handOver('stopping')
  connected.clear()
  admin.turnEnded()
  // The clock of this test stands still.
  await handed
})

t.test('clients have time to connect to the next leader before it leads', async (t) => {
  const done: string[] = []
  const { admin, clock } = leader(0, {
    announce: (to) => {
      done.push(`told of ${to}`)
      return 60
    },
    transferLeader: (to) => void done.push(`handed to ${to}`),
    proposeDuty: () => false,
  })
  const handed = admin.handle({ op: 'leader.transfer', to: 2 }, 'ana')
  const pass = async (ms: number) => {
    clock.advance(ms)
    await new Promise(setImmediate)
  }
  await pass(59)
  t.same(done, ['told of 2'])
  await pass(1)
  t.same(done, ['told of 2', 'handed to 2'])
  await pass(1_000)
  t.match(await handed, { ok: false, cause: 'transferFailed' })
})

t.test('leadership is offered to one member after the other, until one takes it', async (t) => {
  const others = [2, 3, 4]
  let connected = others
  const { admin } = leader(0, {
    voters: [1, ...others],
    isConnected: (id) => connected.includes(id),
    proposeDuty: () => true,
    progress: others.map((id) => ({ id, match: 11, isActive: true })),
  })
  const offer = async () => {
    const to = admin.successor()!
    const handed = admin.handOver('hardlock')
    // In this moment nobody could take it: the next one counts as not asked all the same.
    connected = []
    admin.turnEnded()
    await handed
    connected = others
    return to
  }
  t.same([await offer(), await offer(), await offer(), await offer(), await offer()], [2, 3, 4, 2, 3])
})

t.test('hand-overs that fail again and again do not fill the history', async (t) => {
  const proposed: DutyRequest[] = []
  const offeredTo: number[] = []
  const one = leader(0, {
    members: [2, 3],
    progress: [2, 3].map((id) => ({ id, match: 11, isActive: true })),
    proposeDuty: (command: DutyRequest) => proposed.push(command) > 0,
    lines: { offer: (to) => void offeredTo.push(to) },
    transferLeader: () => {
      one.replica.raft.transferee = 0
    },
  })
  for (let times = 0; times < 6; times++) await one.admin.handOver('hardlock')
  t.strictSame(offeredTo, [2, 3, 2, 3, 2, 3], 'only a member that takes over writes the line')
  t.strictSame(proposed, [])
})

t.test('who was too busy to take over is asked again, and somebody else where anybody will do', async (t) => {
  const offered = async (request: 'leader.transfer' | 'member.drain', takesAt: number) => {
    const to: number[] = []
    const { admin, replica } = leader(0, {
      members: [1, 2, 3],
      progress: [2, 3].map((id) => ({ id, match: 11, isActive: true })),
      proposeDuty: (command: DutyRequest) => {
        setImmediate(() => admin.applied(command, { ok: true, value: {} }))
        return true
      },
      transferLeader: (id) => {
        to.push(id)
        replica.raft.transferee = id
        setImmediate(() => {
          // Raft gives up after an election time-out.
          replica.raft.transferee = 0
          if (to.length === takesAt) {
            Object.assign(replica, {
              isServing: false,
              leadership: { leader: id, term: 2, role: 'follower' },
            })
          }
          admin.turnEnded()
        })
      },
    })
    const asked = { 'leader.transfer': { to: 3 }, 'member.drain': { id: 1, forMs: 0 } }[request]
    const { ok } = await admin.handle({ op: request, ...asked } as AdminRequest, 'ana')
    return { ok, to }
  }
  t.same(await offered('leader.transfer', 2), { ok: true, to: [3, 3] })
  t.same(await offered('member.drain', 2), { ok: true, to: [2, 3] })
  t.same(await offered('member.drain', 9), { ok: false, to: [2, 3, 2] }, 'not for ever')
})

t.test('a removal that gave way to another change is not called done', async (t) => {
  const { admin, become } = leader()
  const asked = admin.handle({ op: 'member.remove', id: 3 }, 'maria')
  become(conf([1, 3], [2]))
  t.match(await asked, { ok: false, cause: 'changePending' })
})

t.test('a leader that is to be removed hands over first, and its successor removes it', async (t) => {
  const progress = [{ id: 2, match: 11, isActive: true }]
  const asked: number[] = []
  const one = leader(3, {
    progress,
    proposeDuty: () => false,
    transferLeader: (to) => {
      asked.push(to)
      one.replica.isServing = false
      one.replica.leadership = { leader: to, term: 2, role: 'follower' }
    },
  })
  t.match(await one.admin.handle({ op: 'member.remove', id: 1 }, 'maria'), { ok: false, cause: 'notLeader' })
  t.same(asked, [2])
  // The other one is there, and does not take over.
  for (const others of [[], progress]) {
    const alone = leader(3, {
      progress: others,
      proposeDuty: () => false,
      transferLeader: () => {
        alone.replica.raft.transferee = 0
      },
    })
    const removed = alone.admin.handle({ op: 'member.remove', id: 1 }, 'maria')
    for (let turn = 0; turn < 50; turn++) await new Promise((resolve) => setImmediate(resolve))
    alone.become(conf([2, 3]))
    t.match(await removed, { ok: true }, 'nobody takes over: it removes itself')
  }
})

t.test('a leader that hands over in vain does not remove itself once it is the last voter', async (t) => {
  const one = leader(2, {
    progress: [{ id: 2, match: 11, isActive: true }],
    proposeDuty: () => false,
    transferLeader: () => {
      one.replica.raft.transferee = 0
      // Somebody else has removed the other one.
      one.replica.confState = conf([1])
    },
  })
  t.match(await one.admin.handle({ op: 'member.remove', id: 1 }, 'maria'), { ok: false, cause: 'lastVoter' })
})

t.test('an administrator hears at once what members of the last release cannot do', async (t) => {
  needsNewestLevel(t, duties['leader.planned'])
  const { admin } = leader(0, { members: [2], ledger: { level: featureLevel - 1 }, proposeDuty: () => false })
  const atMs = new VirtualClock().wallMs() + 1_000
  t.match(await admin.handle({ op: 'leader.plan', id: 2, atMs }, 'ana'), {
    ok: false,
    cause: 'levelTooLow',
    detail: { needs: featureLevel, level: featureLevel - 1 },
  })
})

t.test('a removal and an addition are done when the configuration says so', async (t) => {
  const one = leader()
  const removed = one.admin.handle({ op: 'member.remove', id: 3 }, 'maria')
  one.become(conf([1, 2]))
  t.match(await removed, { ok: true })
  const other = leader()
  const added = other.admin.handle(
    { op: 'member.add', id: 4, name: 'n4', peer: 'n4:1', client: 'n4:2' },
    'maria',
  )
  other.become(conf([1, 2, 3, 4]))
  t.match(await added, { ok: true }, 'it may have a vote already')
})

t.test('leadership goes to no learner, however near it is, and to nobody who is no member', async (t) => {
  const { admin, become } = leader()
  become(conf([1, 2, 3], [4]))
  const learner = await admin.handle({ op: 'leader.transfer', to: 4 }, 'maria')
  t.same(learner, { ok: false, cause: 'notCaughtUp', detail: { id: 4, lag: 4 } })
  const stranger = await admin.handle({ op: 'leader.transfer', to: 9 }, 'maria')
  t.same(stranger, { ok: false, cause: 'unknownMember', detail: { id: 9 } })
  t.match(await admin.handle({ op: 'leader.transfer', to: 1 }, 'maria'), { ok: true, value: { leader: 1 } })
})

t.test('a slip in a number does not use up the numbers of later members', async (t) => {
  const one = leader()
  const member = { op: 'member.add', name: 'n9', peer: 'n9:1', client: 'n9:2' } as const
  for (const id of [105, 65_535]) {
    t.match(await one.admin.handle({ ...member, id }, 'maria'), {
      ok: false,
      cause: 'invalid',
      detail: { field: 'id', value: id, expected: 'a whole number from 4 to 104' },
    })
  }
  const added = one.admin.handle({ ...member, id: 104 }, 'maria')
  one.become(conf([1, 2, 3], [104]))
  t.match(await added, { ok: true })
})

t.test('an address belongs to one member: clients would be sent to the wrong one', async (t) => {
  const member = { op: 'member.add', id: 4, name: 'n4', peer: 'n4:1', client: 'n4:2' } as const
  for (const taken of [{ peer: 'x2:1' }, { client: 'x2:2' }, { client: 'x2:1' }]) {
    const answer = await leader(0, { members: [1, 2] }).admin.handle({ ...member, ...taken }, 'maria')
    t.match(answer, { ok: false, cause: 'memberExists', detail: { id: 2 } }, JSON.stringify(taken))
  }
})

t.test('no more members are added than an answer to hello can name', async (t) => {
  const member = { op: 'member.add', id: 4, name: 'n4', peer: 'n4:1', client: 'n4:2' } as const
  const full = await leader(limits.membersMax).admin.handle(member, 'maria')
  t.same(full, { ok: false, cause: 'membersExceeded', detail: { max: limits.membersMax } })
  const other = leader(limits.membersMax - 1)
  const added = other.admin.handle(member, 'maria')
  other.become(conf([1, 2, 3], [4]))
  t.match(await added, { ok: true })
})

const verifier = {
  challenge: Buffer.alloc(32).toString('base64'),
  publicKey: Buffer.alloc(32).toString('base64'),
}
const devices = ['7', '8'].map((serial) => ({ serial, use: 'member' as const, verifiers: [verifier] }))
const asking = exampleLicense({
  serial: 1,
  hardlockId: 'HL-1',
  clones: [
    {
      serial: '8',
      term: 'T-1',
      signedBy: 'J. Souza',
      signedOn: '2026-01-01',
      registeredAt: '2026-01-01T12:00:00.000Z',
    },
  ],
  hardlock: { original: '7', devices, family: [verifier] },
})

/** A leader whose license key lists two hardlocks, of which the members have some. */
function keyed(provers: readonly string[]) {
  const proposed: { op: string }[] = []
  const { publicKeyPem, privateKeyPem } = generateKeyPair()
  const { admin } = leader(0, {
    ledger: {
      licenses: { licenseKey: () => ({ body: JSON.stringify(asking) }) },
      hardlocks: { struck: new Set(['9']) },
    },
    proposeDuty: (duty: { op: string }) => proposed.push(duty),
    hardlocks: {
      mayLead: () => true,
      provers: (_: unknown, except: string) => provers.filter((one) => one !== except).map(Number),
    },
    vendor: { publicKeyPem, installationId: undefined },
  })
  return { admin, proposed, file: formatKeyFile(signKey(asking, privateKeyPem)) }
}

t.test('the last hardlock is struck only if somebody insists', async (t) => {
  const strike = { op: 'hardlock.strike', serial: '7', undo: false, force: false } as const
  const { admin, proposed } = keyed(['7'])
  t.match(await admin.handle(strike, 'ana'), { ok: false, cause: 'noneCouldLead' })
  t.match(await admin.handle({ ...strike, serial: '77' }, 'ana'), {
    detail: { field: 'serial', value: '77', expected: 'one of 7, 8' },
  })
  t.match(await admin.handle({ ...strike, undo: true }, 'ana'), { detail: { expected: 'one of 9' } })
  t.strictSame(proposed, [])
  void admin.handle({ ...strike, force: true }, 'ana')
  const other = keyed(['7', '8'])
  void other.admin.handle(strike, 'ana')
  for (const each of [proposed, other.proposed])
    t.match(each, [{ op: 'hardlock.struck', serial: '7', isStruck: true, by: 'ana' }])
})

t.test('a key whose hardlock nobody has is installed only if somebody insists', async (t) => {
  const { admin, proposed, file } = keyed([])
  const install = { op: 'key.install', file, dryRun: false, force: false } as const
  t.match(await admin.handle(install, 'ana'), { ok: false, cause: 'noneCouldLead' })
  t.strictSame(proposed, [])
  void admin.handle({ ...install, force: true }, 'ana')
  // The check of the key takes several turns.
  while (proposed.length === 0) await new Promise((resolve) => setImmediate(resolve))
  t.match(proposed, [{ op: 'key.installed' }])
})
