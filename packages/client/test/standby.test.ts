// Needs: time
import t, { type Test } from 'tap'
import { connect, type Session, type SessionOptions } from '../src/index.ts'
import { defaultLimits } from '../src/limits.ts'
import { fakeCluster } from './fake-cluster.ts'
import { slowHandshakes } from './slow-handshakes.ts'

type Kit = ReturnType<typeof fakeCluster>

const handshakeMs = 40

/** A session that has been open long enough for all standby connections. Each new connection needs a handshake. */
async function open(kit: Kit, more: Partial<SessionOptions> = {}): Promise<Session> {
  const { transport } = slowHandshakes(kit, handshakeMs)
  const options = { ...kit.reach, transport, namespace: 'test', standby: true, ...more }
  const session = await kit.world.until(connect(options))
  await kit.world.pass(5_000)
  return session
}

const connections = (kit: Kit) => kit.cluster.nodes.map((node) => node.connections.size)

async function answerMs(kit: Kit, session: Session): Promise<number> {
  const startMs = kit.world.now()
  await kit.world.until(session.owner('u').sequence('s').next())
  return kit.world.now() - startMs
}

await t.test('after a failover, no connection must be made', async (t) => {
  const kit = fakeCluster()
  const session = await open(kit)
  t.strictSame(connections(kit), [1, 1, 1])
  for (let round = 0; round < 3; round++) {
    const dead = kit.cluster.kill(5)
    const tookMs = await answerMs(kit, session)
    t.ok(tookMs < 5 + handshakeMs / 4, `answered after ${tookMs} ms`)
    dead.isUp = true
    await kit.world.pass(5_000)
    t.strictSame(connections(kit), [1, 1, 1], 'also to the member that came back')
  }
  await kit.world.until(session.close())
  await kit.world.pass(10)
  t.strictSame(connections(kit), [0, 0, 0])
})

await t.test(
  'only the connection to the leader broke: it is made again when no other leader has spoken',
  async (t) => {
    const kit = fakeCluster()
    const session = await open(kit)
    kit.cluster.leader!.cutAll()
    const tookMs = await answerMs(kit, session)
    t.ok(tookMs < defaultLimits.electionMs + 2 * handshakeMs, `answered after ${tookMs} ms`)
    await kit.world.until(session.close())
  },
)

await t.test('a program that lives for a moment only has no standby connections', async (t) => {
  const kit = fakeCluster()
  const session = await kit.world.until(connect({ ...kit.reach, namespace: 'test', standby: true }))
  await kit.world.pass(500)
  await kit.world.until(session.close())
  t.equal(kit.network.dialed.length, 3, 'nothing but the search for the leader')
})

await t.test('a member with two addresses gets one connection', async (t) => {
  const kit = fakeCluster()
  const leader = kit.cluster.nodes[0]!
  kit.network.listen('virtual:5555', leader)
  const session = await open(kit, { addresses: 'virtual:5555' })
  await kit.world.pass(60_000)
  t.strictSame(connections(kit), [1, 1, 1])
  t.ok(kit.network.dialed.length < 10, `${kit.network.dialed.length} connections were begun`)
  await kit.world.until(session.close())
})

await t.test('members come and go, and the connections with them', async (t) => {
  const kit = fakeCluster()
  const session = await open(kit, { addresses: 'n1:5555' })
  const [removed] = kit.cluster.nodes.splice(2, 1)
  kit.cluster.tellMembers()
  await kit.world.pass(10)
  t.equal(removed!.connections.size, 0)
  t.strictSame(connections(kit), [1, 1])
  kit.cluster.nodes.push(removed!)
  kit.cluster.tellMembers()
  await kit.world.pass(5_000)
  t.strictSame(connections(kit), [1, 1, 1])
  await kit.world.until(session.close())
})

await t.test('a member behind a firewall is tried seldom, and costs a failover nothing', async (t) => {
  const kit = fakeCluster()
  kit.network.blackholes.add('n3:5555')
  const session = await open(kit)
  const before = kit.network.dialed.length
  await kit.world.pass(3_600_000)
  const tries = kit.network.dialed.length - before
  t.ok(tries > 30 && tries < 130, `${tries} in an hour`)
  kit.cluster.kill(5)
  const tookMs = await answerMs(kit, session)
  t.ok(tookMs < 5 + handshakeMs / 4, `answered after ${tookMs} ms`)
  await kit.world.until(session.close())
})

await t.test('a standby connection that is gone without a word is made again', async (t) => {
  const kit = fakeCluster()
  const session = await open(kit)
  for (const node of kit.cluster.nodes.slice(1)) {
    for (const { wire } of node.connections) wire.onData = () => undefined
    node.connections.clear()
  }
  kit.cluster.kill(5)
  const tookMs = await answerMs(kit, session)
  t.ok(tookMs < 2_200, `answered after ${tookMs} ms`)
  await kit.world.until(session.close())
})

await t.test('a leader hangs while nobody asks anything: the next request finds the next one', async (t) => {
  const kit = fakeCluster()
  const session = await open(kit)
  kit.cluster.freeze(300)
  await kit.world.pass(1_000)
  const tookMs = await answerMs(kit, session)
  t.ok(tookMs < handshakeMs / 4, `answered after ${tookMs} ms`)
  await kit.world.until(session.close())
})

await t.test('a dead leader is not dialed again and again while the others vote', async (t) => {
  const kit = fakeCluster()
  const session = await open(kit)
  const before = kit.network.dialed.length
  kit.cluster.kill(200)
  await answerMs(kit, session)
  t.equal(kit.network.dialed.length - before, 1)
  await kit.world.until(session.close())
})

/** The answer comes soon after the leader is away for this time, and nobody dials another member for it. */
async function answeredWithoutDial(
  t: Test,
  kit: Kit,
  awayMs: number,
  answer: () => Promise<number>,
): Promise<void> {
  const before = kit.network.dialed.length
  const tookMs = await answer()
  t.ok(tookMs < awayMs + handshakeMs / 4, `answered after ${tookMs} ms`)
  const dialed = kit.network.dialed.slice(before).filter(({ address }) => address !== 'n1:5555')
  t.strictSame(dialed, [])
}

await t.test('members that are busy for a second keep the connections that stand by', async (t) => {
  const kit = fakeCluster()
  const session = await open(kit)
  const others = kit.cluster.nodes.slice(1)
  await answeredWithoutDial(t, kit, 1_200, async () => {
    kit.cluster.kill(1_200)
    for (const node of others) node.isFrozen = true
    const answered = answerMs(kit, session)
    await kit.world.pass(1_100)
    for (const node of others) node.thaw()
    return answered
  })
  await kit.world.until(session.close())
})

await t.test('a leader that hangs: the others are not asked to relay to it', async (t) => {
  const kit = fakeCluster()
  const session = await open(kit)
  const { probeMs, silenceMs, busyLeaderMs, relayAfterMs } = defaultLimits
  const hangsMs = probeMs + silenceMs + busyLeaderMs + relayAfterMs + 200
  await answeredWithoutDial(t, kit, hangsMs, () => {
    kit.cluster.freeze(hangsMs)
    return answerMs(kit, session)
  })
  await kit.world.until(session.close())
})

await t.test('a quick election is not disturbed by any dial', async (t) => {
  const kit = fakeCluster()
  const session = await open(kit)
  const before = kit.network.dialed.length
  kit.cluster.kill(100)
  await answerMs(kit, session)
  t.strictSame(kit.network.dialed.slice(before), [])
  await kit.world.until(session.close())
})

await t.test('a new leader that is busy with the returning clients gets no further handshake', async (t) => {
  const kit = fakeCluster()
  const session = await open(kit)
  const before = kit.network.dialed.length
  kit.cluster.kill(5)
  await answerMs(kit, session)
  const leader = kit.cluster.leader!
  leader.isFrozen = true
  const answered = answerMs(kit, session)
  await kit.world.pass(800)
  leader.thaw()
  await answered
  t.strictSame(kit.network.dialed.slice(before), [])
  await kit.world.until(session.close())
})

await t.test('a leader that is slow again and again is not dialed again', async (t) => {
  const kit = fakeCluster()
  const session = await open(kit)
  const before = kit.network.dialed.length
  const leader = kit.cluster.leader!
  for (const slowMs of [1_000, 2_000, 4_000]) {
    leader.isFrozen = true
    const answered = answerMs(kit, session)
    await kit.world.pass(slowMs)
    leader.thaw()
    await answered
  }
  t.strictSame(kit.network.dialed.slice(before), [])
  await kit.world.until(session.close())
})

await t.test('the connection to the leader is gone without a word: it is made again', async (t) => {
  const kit = fakeCluster()
  const session = await open(kit)
  const { connections } = kit.cluster.leader!
  for (const { wire } of connections) wire.onData = () => undefined
  connections.clear()
  const tookMs = await answerMs(kit, session)
  t.ok(tookMs < defaultLimits.busyLeaderMs + 400, `answered after ${tookMs} ms`)
  await kit.world.until(session.close())
})

await t.test('a silent leader is left as soon as another member leads in a higher term', async (t) => {
  const kit = fakeCluster()
  const session = await open(kit)
  await answeredWithoutDial(t, kit, 20, () => {
    kit.cluster.freeze(20)
    return answerMs(kit, session)
  })
  await kit.world.until(session.close())
})

await t.test('a claim of an earlier term, or of another incarnation, moves no session', async (t) => {
  const kit = fakeCluster()
  const [, stale, stranger] = kit.cluster.nodes
  stranger!.incarnation = 'before the restore'
  kit.cluster.lead(kit.cluster.leader)
  const session = await open(kit)
  for (const [node, named, term] of [
    [stale!, stale!, 1],
    [stale!, stranger!, 1],
    [stranger!, stranger!, 99],
  ] as const) {
    const event = { event: 'leader', node: named.id, address: named.address, term } as const
    for (const connection of node.connections) node.push(connection, event)
    await kit.world.pass(1_000)
    await answerMs(kit, session)
    t.equal(session.generation, 1)
  }
  await kit.world.until(session.close())
})

await t.test('an address that moves is found within one step, whenever it arrives', async (t) => {
  for (const moveMs of [300, 700, 1_100, 2_500, 4_000]) {
    const kit = fakeCluster()
    kit.network.listen('virtual:5555', kit.cluster.nodes[0]!)
    for (const address of kit.cluster.addresses) kit.network.blackholes.add(address)
    const session = await open(kit, { addresses: 'virtual:5555' })
    const before = kit.network.dialed.length
    kit.cluster.freeze(150)
    kit.network.blackholes.add('virtual:5555')
    kit.world.setTimer(() => {
      kit.network.blackholes.delete('virtual:5555')
      kit.network.listen('virtual:5555', kit.cluster.leader!)
    }, moveMs)
    const lateMs = (await answerMs(kit, session)) - moveMs
    t.ok(lateMs < defaultLimits.connectMinMs + 1.25 * handshakeMs, `${lateMs} ms after ${moveMs} ms`)
    const dials = kit.network.dialed.length - before
    t.ok(dials <= 30 + moveMs / defaultLimits.connectMinMs, `${dials} dials`)
    await kit.world.until(session.close())
  }
})

await t.test('a second connection to a slow leader does not delay the search for its address', async (t) => {
  for (const pauses of [1, 2, 3, 4]) {
    const kit = fakeCluster()
    const leader = kit.cluster.leader!
    kit.network.listen('virtual:5555', leader)
    for (const address of kit.cluster.addresses) kit.network.blackholes.add(address)
    const session = await open(kit, { addresses: 'virtual:5555' })
    for (let pause = 0; pause < pauses; pause++) {
      leader.isFrozen = true
      const answered = answerMs(kit, session)
      await kit.world.pass(defaultLimits.probeMs + defaultLimits.silenceMs * 2 ** pause + 10)
      leader.thaw()
      await answered
      await kit.world.pass(200)
    }
    t.equal(leader.connections.size, 2)
    kit.cluster.freeze(150)
    kit.world.setTimer(() => kit.network.listen('virtual:5555', kit.cluster.leader!), 700)
    const tookMs = await answerMs(kit, session)
    t.ok(tookMs < defaultLimits.scoutMs + 1_000, `answered after ${tookMs} ms and ${pauses} pauses`)
    await kit.world.until(session.close())
  }
})

await t.test(
  'an idle session lets the others resume first, unless it gets a request or has little time',
  async (t) => {
    const kit = fakeCluster()
    const [idle, asked, short] = [await open(kit), await open(kit), await open(kit, { ttlMs: 2_000 })]
    const generations = () => [idle, asked, short].map(({ generation }) => generation)
    kit.cluster.kill(5)
    await kit.world.pass(20)
    t.strictSame(generations(), [1, 1, 2])
    const tookMs = await answerMs(kit, asked)
    t.ok(tookMs < handshakeMs / 4, `answered after ${tookMs} ms`)
    t.strictSame(generations(), [1, 2, 2])
    await kit.world.pass(defaultLimits.idleResumeMs)
    t.strictSame(generations(), [2, 2, 2])
    for (const session of [idle, asked, short]) await kit.world.until(session.close())
  },
)

await t.test('an idle session shows its mark only when it resumes, and before that request', async (t) => {
  const kit = fakeCluster()
  kit.cluster.features.push('marks')
  const session = await open(kit)
  const leader = kit.cluster.leader!
  for (const connection of leader.connections)
    leader.push(connection, { event: 'mark', mark: new Uint8Array(48) })
  await kit.world.pass(10)
  const before = kit.cluster.seen.length
  const sent = () => kit.cluster.seen.slice(before).map(({ op }) => op)
  kit.cluster.kill(5)
  await kit.world.pass(20)
  t.strictSame(sent(), [])
  await kit.world.pass(defaultLimits.idleResumeMs)
  t.strictSame(sent().slice(0, 2), ['mark.show', 'session.resume'])
  await kit.world.until(session.close())
})

async function openCrowd(t: Test, kit: Kit, size: number): Promise<Session[]> {
  const { transport } = slowHandshakes(kit, handshakeMs)
  const options = { ...kit.reach, transport, namespace: 'test', standby: true }
  const sessions = await kit.world.until(Promise.all(Array.from({ length: size }, () => connect(options))))
  t.teardown(() => kit.world.until(Promise.all(sessions.map((session) => session.close()))))
  await kit.world.pass(12_000)
  t.strictSame(connections(kit), [size, size, size])
  return sessions
}

await t.test('the idle sessions of one process take turns to resume, and to stand by again', async (t) => {
  const kit = fakeCluster()
  const sessions = await openCrowd(t, kit, 300)
  const resumed = () => sessions.filter(({ generation }) => generation === 2).length
  const dead = kit.cluster.kill(5)
  await kit.world.pass(defaultLimits.idleResumeMs + 20)
  t.ok(resumed() >= 16 && resumed() < 110, `${resumed()} have resumed`)
  const tookMs = await answerMs(kit, sessions.findLast(({ generation }) => generation === 1)!)
  t.ok(tookMs < handshakeMs / 4, `answered after ${tookMs} ms`)
  dead.isUp = true
  await kit.world.pass(3 * defaultLimits.idleResumeMs)
  t.equal(resumed(), 300)
  t.ok(dead.connections.size < 110, `${dead.connections.size} stand by`)
  await kit.world.pass(3_000)
  t.strictSame(connections(kit), [300, 300, 300])
})

await t.test(
  'only the connections of a crowd broke: each dials once, in its turn or for a request',
  async (t) => {
    const kit = fakeCluster()
    const sessions = await openCrowd(t, kit, 300)
    const before = kit.network.dialed.length
    kit.cluster.leader!.cutAll()
    await kit.world.pass(200)
    t.ok(kit.network.dialed.length - before < 90)
    const tookMs = await answerMs(kit, sessions.at(-1)!)
    t.ok(tookMs < 2 * handshakeMs, `answered after ${tookMs} ms`)
    await kit.world.pass(1_000)
    t.ok(sessions.every(({ generation }) => generation === 2))
    t.equal(kit.network.dialed.length - before, 300)
  },
)
