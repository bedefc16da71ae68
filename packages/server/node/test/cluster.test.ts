// Needs: cluster, time
import { cpSync, rmSync } from 'node:fs'
import { pino } from 'pino'
import t, { type Test } from 'tap'
import type { Clock } from '../src/environment/clock.ts'
import { openNode, repairNode } from '../src/index.ts'
import { limits } from '../src/limits.ts'
import { gapless, type MemberAddress, TestCluster, until } from './cluster-kit.ts'
import { Mortal } from './mortal.ts'
import { RawClient } from './raw-client.ts'

t.test('three empty nodes found a cluster and serve locks and numbers', async (t) => {
  const cluster = await TestCluster.start(t, 3)
  const session = await cluster.session()
  const [ana, bia] = [session.owner('ana'), session.owner('bia')]
  const lock = await ana.lock('SA1000001')
  const refused = await bia.lock('SA1000001', { waitMs: 0 }).catch((error) => error)
  t.match(refused, { code: 'held', detail: { holders: [{ owner: 'ana', client: 'app' }] } })
  const waiting = bia.lock('SA1000001', { waitMs: 120_000 })
  await lock.release()
  const next = await waiting
  t.ok(next.token > lock.token, 'fencing tokens grow')
  const orders = ana.sequence('SC5', { company: '01', branch: '01' })
  await orders.define(gapless)
  const first = await orders.reserve()
  const second = await orders.reserve()
  t.same([first.value, second.value], ['000001', '000002'])
  await first.rollback()
  const again = await orders.reserve()
  t.equal(again.value, '000001', 'a number that was given back is issued before the counter moves')
  await cluster.whenEqual()
})

t.test('a leader that stops hands over: sessions, locks, queues and numbers go on (O5, O10)', async (t) => {
  const cluster = await TestCluster.start(t, 3)
  const session = await cluster.session()
  const owner = session.owner('u1')
  const orders = owner.sequence('SC5')
  await orders.define(gapless)
  const held = await owner.lock('A')
  const waiting = session.owner('u2').lock('A', { waitMs: 60_000 })
  const reserved = await orders.reserve()
  const before = await cluster.leader()
  const stopping = cluster.stopNode(before)
  const numbers: string[] = []
  for (let count = 0; count < 50; count++) {
    const number = await orders.reserve()
    await number.confirm()
    numbers.push(number.value)
  }
  await stopping
  t.not(await cluster.leader(), before)
  t.equal(new Set(numbers).size, 50, 'no number twice')
  t.equal(numbers.at(-1), '000051', 'and none missing')
  await reserved.confirm()
  await held.release()
  const granted = await waiting
  t.ok(granted.token > held.token)
  const { sessions } = await cluster.admin.request({ op: 'session.list', limit: 10 })
  t.equal(sessions.length, 1, 'the session went on, no second one was opened')
  await cluster.startNode(before)
  await cluster.whenEqual()
})

t.test('a leader whose disk hangs serves on, with those whose disks answer', async (t) => {
  const cluster = await TestCluster.start(t, 3, { timing: { heartbeatMs: 50, electionMs: 5_000 } })
  const session = await cluster.session()
  const ana = session.owner('ana')
  const before = await ana.lock('SA1000001')
  const leader = await cluster.leader()
  const { term } = await cluster.status(leader)
  cluster.hangDisk(leader)
  const other = await ana.lock('SA1000002', { deadlineMs: 60_000 })
  await Promise.all([before.release(), other.release()])
  const last = await ana.lock('SA1000001')
  t.ok(last.token > other.token)
  const report = await cluster.status(leader)
  t.same([report.role, report.term], ['leader', term])
  await cluster.crashNode(leader)
  const { holders } = await session.request({ op: 'lock.get', namespace: 'production', name: 'SA1000001' })
  t.equal(holders[0]?.token, last.token, 'nothing was lost with it')
  await cluster.startNode(leader)
  await cluster.whenEqual()
})

t.test('a leader whose disk fails while it hands over stops at once', async (t) => {
  const cluster = await TestCluster.start(t, 3)
  const leader = await cluster.leader()
  const others = [1, 2, 3].filter((id) => id !== leader)
  // Nobody can store the line in the history that comes first.
  for (const id of others) cluster.hangDisk(id)
  const node = cluster.nodes.get(leader)!
  const closed = node.close()
  cluster.breakDisk(leader)
  let error: Error | undefined
  void node.whenStopped.then((reason) => {
    error = reason
  })
  // Less than the time that it waits for an answer.
  await until('it has stopped', () => error !== undefined, { timeoutMs: 8_000 })
  t.match(error, { message: /disk is broken/ })
  await closed
  for (const id of others) await cluster.crashNode(id)
})

t.test('a node whose disk hangs stops all the same', async (t) => {
  const cluster = await TestCluster.prepare(t, 1, t.testdir())
  const mortal = new Mortal(() => Date.now())
  const { clock } = mortal.environment
  // This wait alone is short here.
  const after: Clock['after'] = (ms, callback) => clock.after(ms === limits.closeMs ? 50 : ms, callback)
  const environment = { ...mortal.environment, clock: { ...clock, after } }
  const node = await openNode(cluster.configOf(1), { logger: pino({ level: 'silent' }), environment })
  await cluster.whenServing()
  const session = await cluster.session()
  mortal.hangDisk()
  const lock = session
    .owner('ana')
    .lock('A')
    .catch(() => {})
  await until('something waits for the disk', async () => {
    const { applied, lastIndex } = await cluster.status(1)
    return lastIndex > applied
  })
  await node.close()
  t.equal(await node.whenStopped, undefined)
  await session.close({ deadlineMs: 0 }).catch(() => {})
  await lock
  await mortal.kill()
})

t.test('drain takes a node out of office until it is undrained (O21)', async (t) => {
  const cluster = await TestCluster.start(t, 3)
  const session = await cluster.session()
  const owner = session.owner('u')
  const before = await cluster.leader()
  const pairs = Array.from({ length: 20 }, async (_, at) => {
    for (let count = 0; count < 10; count++) {
      const lock = await owner.lock(`L${at}`)
      await lock.release()
    }
  })
  await cluster.admin.request({ op: 'member.drain', id: before })
  await Promise.all(pairs)
  const after = await cluster.leader()
  t.not(after, before)
  const other = cluster.members.find((member) => member.id !== before && member.id !== after)!.id
  await cluster.admin.request({ op: 'member.drain', id: other })
  const last = await cluster.admin.request({ op: 'member.drain', id: after }).catch((error) => error)
  t.equal(last.code, 'lastVoter', 'somebody must be able to lead')
  await cluster.admin.request({ op: 'member.undrain', id: before })
  const client = await RawClient.dial(cluster.addresses[after - 1]!)
  await client.ask('hello', { hi: { min: 1, max: 1, client: 'raw' } })
  const own = { namespace: 'production', client: 'raw', installation: 'production', ttlMs: 60_000 }
  t.match(await client.ask('session.open', { key: new Uint8Array(16), ...own }), { kind: 'ok' })
  const moved = await cluster.admin.request({ op: 'leader.transfer', to: before })
  t.equal(moved.leader, before)
  const reported = {
    event: 'handOver',
    node: before,
    address: cluster.addresses[before - 1],
    name: `n${before}`,
  }
  t.match(await client.event(), reported, 'clients connect to the next leader before it leads')
  client.close()
  t.equal(await cluster.leader(), before)
  const unknown = await cluster.admin.request({ op: 'leader.transfer', to: 99 }).catch((error) => error)
  t.equal(unknown.code, 'unknownMember')
})

t.test('a drained leader serves newcomers, and hands over to the first that comes (O21)', async (t) => {
  const cluster = await TestCluster.start(t, 3)
  const leader = await cluster.leader()
  const [drained, away] = [1, 2, 3].filter((id) => id !== leader)
  await cluster.admin.request({ op: 'member.drain', id: drained! })
  await cluster.crashNode(away!)
  const refusal = await cluster.admin.request({ op: 'member.drain', id: leader }).catch((error) => error)
  t.equal(refusal.code, 'transferFailed', 'nobody is there to take over')
  const session = await cluster.session()
  await session.owner('u').lock('L')
  await cluster.startNode(away!)
  await until('the one that came back leads', async () => (await cluster.leader()) === away)
  t.match(await cluster.status(away!), { locks: 1 })
})

t.test('members are added as learners, become voters when caught up, and are removed', async (t) => {
  const cluster = await TestCluster.start(t, 3)
  const session = await cluster.session()
  for (let count = 0; count < 100; count++) await session.owner('u').lock(`L${count}`)
  const [fourth] = await TestCluster.addresses(1, 4)
  const founders = [...cluster.members]
  cluster.members.push(fourth!)
  await cluster.startNode(4, { members: founders, listen: { client: fourth!.client, peer: fourth!.peer } })
  t.match(await cluster.status(4), { applied: 0 }, 'waits to be added')
  await cluster.admin.request({ op: 'member.add', ...fourth! })
  await until('the fourth votes', async () => {
    const { members } = await cluster.status(await cluster.leader())
    return members.some((member) => member.id === 4 && member.role === 'voter')
  })
  await cluster.whenEqual()
  t.equal((await cluster.status(4)).locks, 100)
  const twice = await cluster.admin.request({ op: 'member.add', ...fourth! }).catch((error) => error)
  t.equal(twice.code, 'memberExists')
  await cluster.admin.request({ op: 'member.remove', id: 4 })
  t.equal(await cluster.nodes.get(4)!.whenStopped, undefined, 'one that is removed ends in order')
  cluster.nodes.delete(4)
  const { members } = await cluster.status(await cluster.leader())
  t.notOk(members.some((member) => member.id === 4))
})

t.test('a client and a watch outlive all members that they were given', async (t) => {
  const cluster = await TestCluster.start(t, 1)
  const founders = [...cluster.members]
  const session = await cluster.session()
  const lock = await session.owner('u').lock('L')
  const add = async (member: MemberAddress) => {
    cluster.members.push(member)
    await cluster.startNode(member.id, {
      members: founders,
      listen: { client: member.client, peer: member.peer },
    })
    await cluster.admin.request({ op: 'member.add', ...member })
    await until(`${member.name} votes`, async () => {
      const { members } = await cluster.status(await cluster.leader())
      return members.some(({ id, role }) => id === member.id && role === 'voter')
    })
  }
  const [second, third, fourth] = await TestCluster.addresses(3, 2)
  await add(second!)
  await cluster.admin.request({ op: 'leader.transfer', to: 2 })
  await cluster.admin.request({ op: 'member.remove', id: 1 })
  cluster.members.shift()
  await cluster.stopNode(1)
  // These come while the client has no reason to look anywhere.
  await add(third!)
  await add(fourth!)
  const { revision } = await cluster.status(2)
  const filter = { namespace: 'production', prefix: 'W', kinds: ['lock.granted'] }
  const changes = cluster.admin.watch({ ...filter, fromRevision: revision + 1 })[Symbol.asyncIterator]()
  await session.owner('u').lock('W1')
  t.match(await changes.next(), { value: { name: 'W1' } })
  await cluster.crashNode(2)
  await session.owner('u').lock('W2')
  t.match(await changes.next(), { value: { name: 'W2' } })
  t.ok([3, 4].includes(session.leader?.node ?? 0), `${session.leader?.node} leads`)
  await lock.release()
})

t.test('a follower that is far behind gets a snapshot', async (t) => {
  const cluster = await TestCluster.start(t, 3, { checkpoint: { entries: 20, size: 1 << 20, keepSize: 0 } })
  const session = await cluster.session()
  const owner = session.owner('u')
  const follower = [1, 2, 3].find((id) => id !== cluster.admin.leader?.node)!
  await cluster.stopNode(follower)
  for (let count = 0; count < 200; count++) await owner.lock(`L${count}`)
  await cluster.startNode(follower)
  await until('it has caught up', async () => (await cluster.status(follower)).locks === 200)
  await cluster.whenEqual()
  for (let count = 200; count < 260; count++) await owner.lock(`L${count}`)
  await cluster.whenEqual()
  await until('digests are compared at the same index', async () => {
    const hashes = await Promise.all([1, 2, 3].map(async (id) => (await cluster.status(id)).hash))
    return hashes.every((hash) => hash !== undefined && hash.index === hashes[0]!.index)
  })
  const hashes = await Promise.all([1, 2, 3].map(async (id) => (await cluster.status(id)).hash!.digest))
  t.equal(new Set(hashes).size, 1)
})

t.test('a node whose directory is gone rejoins without a vote and is promoted again', async (t) => {
  const cluster = await TestCluster.start(t, 3)
  const session = await cluster.session()
  for (let count = 0; count < 50; count++) await session.owner('u').lock(`L${count}`)
  const victim = [1, 2, 3].find((id) => id !== cluster.admin.leader?.node)!
  await cluster.stopNode(victim)
  rmSync(cluster.dataOf(victim), { recursive: true })
  await cluster.startNode(victim)
  await until('it votes again', async () => {
    const own = await cluster.status(victim)
    const { health } = await cluster.admin.ask(cluster.members[victim - 1]!.client, 'health')
    return own.locks === 50 && health.ok && own.role === 'follower'
  })
  const { members } = await cluster.status(await cluster.leader())
  t.equal(members.find((member) => member.id === victim)?.role, 'voter')
})

for (const restartAll of [false, true]) {
  const others = restartAll ? 'that were restarted themselves' : 'that ran all the time'
  t.test(`an older copy of a directory is noticed by others ${others}`, (t) => oldCopy(t, restartAll))
}

async function oldCopy(t: Test, restartAll: boolean): Promise<void> {
  const cluster = await TestCluster.start(t, 3)
  const session = await cluster.session()
  await session.owner('u').lock('before')
  const victim = [1, 2, 3].find((id) => id !== cluster.admin.leader?.node)!
  await cluster.stopNode(victim)
  cpSync(cluster.dataOf(victim), `${cluster.dataOf(victim)}-old`, { recursive: true })
  await cluster.startNode(victim)
  await session.owner('u').lock('between')
  // The leader puts a start on record at its next look: others that restart themselves know only what is there.
  await until('its second start is on record', async () => {
    const { members } = await cluster.admin.request({ op: 'member.list' })
    return members.some(({ id, starts }) => id === victim && starts === 2)
  })
  await cluster.whenEqual()
  for (const id of restartAll ? [1, 2, 3] : [victim]) await cluster.stopNode(id)
  rmSync(cluster.dataOf(victim), { recursive: true })
  cpSync(`${cluster.dataOf(victim)}-old`, cluster.dataOf(victim), { recursive: true })
  await Promise.all((restartAll ? [1, 2, 3] : [victim]).map((id) => cluster.startNode(id)))
  const joined: string[] = []
  await until('it has been promoted again', async () => {
    const { health } = await cluster.admin.ask(cluster.members[victim - 1]!.client, 'health')
    joined.push(...health.reasons.filter((reason) => /remembers/.test(reason)))
    return joined.length > 0 && health.ok
  })
  await cluster.whenEqual()
  t.equal((await cluster.status(victim)).locks, 2)
}

t.test('a lost disk issues no number twice, even beside a member that is behind (O17)', async (t) => {
  const cluster = await TestCluster.start(t, 3)
  const session = await cluster.session({ ttlMs: 120_000 })
  const orders = session.owner('u').sequence('SC5')
  await orders.define(gapless)
  const take = async () => {
    const number = await orders.reserve()
    await number.confirm()
    return number.value
  }
  t.equal(await take(), '000001')
  await cluster.whenEqual()
  await cluster.stopNode(3)
  t.equal(await take(), '000002')
  await cluster.stopNode(2)
  await cluster.stopNode(1)
  rmSync(cluster.dataOf(2), { recursive: true })
  await cluster.startNode(3)
  await cluster.startNode(2)
  const waiting = take()
  await until('the empty node knows that there is a cluster', async () => {
    const { health } = await cluster.admin.ask(cluster.addresses[1]!, 'health')
    return health.reasons.some((reason) => /belongs to a cluster|remembers/.test(reason))
  })
  await cluster.startNode(1)
  t.equal(await waiting, '000003', 'the number that only the missing member knew is not issued again')
  await cluster.whenEqual()
})

t.test('a newcomer whose configuration names itself a founder joins all the same', async (t) => {
  const cluster = await TestCluster.start(t, 3)
  const [fourth] = await TestCluster.addresses(1, 4)
  cluster.members.push(fourth!)
  await cluster.startNode(4)
  await cluster.admin.request({ op: 'member.add', ...fourth! })
  await until('the fourth votes', async () => {
    const { health } = await cluster.admin.ask(fourth!.client, 'health')
    return health.ok
  })
  await cluster.stopNode(4)
  await until('its absence is noticed', async () => {
    const { members } = await cluster.status(await cluster.leader())
    return members.some((member) => member.id === 4 && !member.alive)
  })
  await cluster.admin.request({ op: 'member.remove', id: 4 })
  const again = await cluster.admin.request({ op: 'member.add', ...fourth! }).catch((error) => error)
  t.match(again, { code: 'memberExists', detail: { nextId: 5 } }, 'an id is never used again')
})

t.test('repair sets a directory aside and the node rejoins', async (t) => {
  const cluster = await TestCluster.start(t, 3)
  await (await cluster.session()).owner('u').lock('A')
  const victim = [1, 2, 3].find((id) => id !== cluster.admin.leader?.node)!
  await cluster.stopNode(victim)
  const { setAside } = await repairNode(cluster.configOf(victim))
  t.match(setAside, /damaged-1$/)
  await cluster.startNode(victim)
  await until('it votes again', async () => {
    const { health } = await cluster.admin.ask(cluster.members[victim - 1]!.client, 'health')
    return health.ok && (await cluster.status(victim)).locks === 1
  })
})

// Found by the simulator, seed 1224: the count was raised in memory only, and the next start looked like an old copy.
t.test(
  'a node that was repaired without its count of starts stays a member when it starts again',
  async (t) => {
    const cluster = await TestCluster.start(t, 3)
    const victim = cluster.members.map((member) => member.id).find((id) => id !== cluster.admin.leader?.node)!
    const votes = () =>
      until('it votes', async () => {
        const { health } = await cluster.admin.ask(cluster.members[victim - 1]!.client, 'health')
        return health.ok
      })
    for (let starts = 2; starts <= 4; starts++) {
      await cluster.stopNode(victim)
      await cluster.startNode(victim)
      await votes()
    }
    await cluster.stopNode(victim)
    rmSync(`${cluster.dataOf(victim)}/superblock`)
    await repairNode(cluster.configOf(victim))
    await cluster.startNode(victim)
    await votes()
    await cluster.stopNode(victim)
    const log: string[] = []
    await cluster.startNode(victim, {}, pino({ level: 'warn' }, { write: (line) => log.push(line) }))
    await votes()
    t.notMatch(log.join(''), /older copy/)
  },
)

t.test('the whole cluster stops and starts with everything it had (O17)', async (t) => {
  const cluster = await TestCluster.start(t, 3, { checkpoint: { entries: 7, size: 1 << 20, keepSize: 0 } })
  const session = await cluster.session({ ttlMs: 60_000 })
  const owner = session.owner('u')
  const orders = owner.sequence('SC5')
  await orders.define(gapless)
  const held = await owner.lock('A')
  const reserved = await orders.reserve()
  for (let count = 0; count < 30; count++) await owner.lock(`L${count}`)
  await Promise.all([1, 2, 3].map((id) => cluster.stopNode(id)))
  await Promise.all([1, 2, 3].map((id) => cluster.startNode(id)))
  await cluster.whenServing()
  await reserved.confirm()
  await held.release()
  t.equal(await (await orders.reserve()).value, '000002')
  const { locks } = await cluster.admin.request({
    op: 'lock.list',
    namespace: 'production',
    prefix: '',
    limit: 100,
  })
  t.equal(locks.length, 30)
})

t.test('a silent session expires, and what it held goes to the next in the queue', async (t) => {
  const cluster = await TestCluster.start(t, 1)
  const silent = await RawClient.dial(cluster.addresses[0]!)
  await silent.ask('hello', { hi: { min: 1, max: 1, client: 'silent' } })
  await silent.ask('session.open', {
    key: new Uint8Array(16).fill(7),
    namespace: 'production',
    client: 'silent',
    installation: 'production',
    ttlMs: 2_000,
  })
  const held = await silent.ask('lock.acquire', { owner: 'u', locks: [{ name: 'A' }] })
  t.match(held, { kind: 'ok' })
  const living = await cluster.session({ ttlMs: 60_000 })
  const waiting = living.owner('w').lock('A', { waitMs: 120_000 })
  const event = await silent.event()
  t.match(event, { event: 'sessionLost', reason: 'expired' }, 'it is told')
  t.ok((await waiting).token > 0)
  t.match(await silent.ask('lock.release', { owner: 'u', names: ['A'] }), {
    kind: 'refused',
    cause: 'noSession',
  })
  silent.close()
})

t.test('whoever loses something to an administrator hears of it at once, and why', async (t) => {
  const cluster = await TestCluster.start(t, 1)
  const [stuck, admin] = [await cluster.session({ ttlMs: 60_000 }), await cluster.session({ ttlMs: 60_000 })]
  const held = await stuck.owner('u').lock('month-end')
  const waiting = admin.owner('w').lock('month-end', { waitMs: 120_000 })
  const taken = new Promise((resolve) => stuck.once('taken', resolve))
  const reason = 'the report hangs'
  const force = {
    op: 'holding.forceRelease',
    kind: 'lock',
    name: 'month-end',
    session: stuck.id,
    reason,
  } as const
  t.same(await admin.request(force), { ended: 1 })
  t.same(await taken, { kind: 'lock', name: 'month-end', owner: 'u', reason })
  t.ok((await waiting).token > held.token)
  await t.rejects(held.release(), { code: 'notHolder' })
  const lost = new Promise<Error>((resolve) => stuck.once('lost', resolve))
  await admin.request({ op: 'session.end', session: stuck.id, reason })
  t.match(await lost, { code: 'sessionLost', message: /an administrator ended the session/ })
  await t.rejects(admin.request({ op: 'session.end', session: stuck.id, reason }), { code: 'invalid' })
  const { lines } = await cluster.admin.request({ op: 'history.list', limit: 100 })
  t.same(
    lines.filter((line) => line.reason === reason).map(({ kind }) => kind),
    ['session.ended', 'holding.taken'],
  )
})

t.test('what a client must not send is refused in words, and the others are served', async (t) => {
  const cluster = await TestCluster.start(t, 1)
  const address = cluster.addresses[0]!
  const early = await RawClient.dial(address)
  t.match(await early.ask('status', {}), { kind: 'refused', cause: 'helloFirst' })
  await early.closed
  const client = await RawClient.dial(address)
  t.match(await client.ask('hello', { hi: { min: 1, max: 1, client: 'raw' } }), { kind: 'ok' })
  t.match(await client.send([0x93, 0xcc, 0xfa, 0x02, 0x90], 2), {
    kind: 'refused',
    cause: 'unknownOperation',
  })
  t.match(await client.send([0x93, 0x20, 0x03, 0x90], 3), {
    kind: 'refused',
    cause: 'malformed',
    detail: { field: 'owner' },
  })
  t.match(await client.ask('lock.acquire', { owner: 'u', locks: [{ name: 'A' }] }), { cause: 'noSession' })
  t.match(await client.ask('lock.get', { namespace: 'p', name: 'A' }), { kind: 'ok' })
  const huge = await RawClient.dial(address)
  huge.write(Buffer.from([0xff, 0xff, 0xff, 0xff]))
  await huge.closed
  const old = await RawClient.dial(address)
  const answer = await old.ask('hello', { hi: { min: 9, max: 9, client: 'future' } })
  t.match(answer, { cause: 'unsupportedVersion', detail: { max: 1 } })
  await old.closed
  t.ok((await cluster.session()).owner('u'), 'others are served')
  client.close()
})

t.test('a watch goes on after a change of leader without a miss (O23)', async (t) => {
  const cluster = await TestCluster.start(t, 3)
  const session = await cluster.session()
  const owner = session.owner('u')
  const { revision } = await cluster.status(await cluster.leader())
  const filter = { namespace: 'production', prefix: 'W', kinds: ['lock.granted'] }
  const watch = cluster.admin.watch({ ...filter, fromRevision: revision + 1 })
  const seen: string[] = []
  const reading = (async () => {
    for await (const change of watch) {
      seen.push(change.name)
      if (seen.length === 40) return
    }
  })()
  for (let count = 0; count < 20; count++) await owner.lock(`W${count}`)
  const stopping = cluster.stopNode(await cluster.leader())
  for (let count = 20; count < 40; count++) await owner.lock(`W${count}`)
  await stopping
  await reading
  t.same(
    seen,
    Array.from({ length: 40 }, (_, at) => `W${at}`),
  )
})

t.test('health and metrics answer by meaning', async (t) => {
  const cluster = await TestCluster.start(t, 1, { listen: { admin: '127.0.0.1:0' } })
  const base = `http://${cluster.nodes.get(1)!.addresses.admin}`
  await (await cluster.session()).owner('u').lock('A')
  t.equal((await fetch(`${base}/livez`)).status, 200)
  t.equal((await fetch(`${base}/readyz`)).status, 200)
  t.equal((await fetch(`${base}/leader`)).status, 200)
  const metrics = await (await fetch(`${base}/metrics`)).text()
  t.match(metrics, /tranca_is_leader\{cluster="[^"]+"\} 1/)
  const unnamed = metrics
    .split('\n')
    .filter((line) => line.startsWith('tranca_') && !line.includes('cluster="'))
  t.strictSame(unnamed, [], 'each value names its cluster')
  t.match(metrics, /tranca_commands_total\{cluster="[^"]+"\} [1-9]/)
  const missing = await fetch(`${base}/nothing`)
  t.equal(missing.status, 404)
  t.match(await missing.text(), /\/metrics/, 'names the pages that there are')
  t.equal((await fetch(`${base}/livez`, { method: 'POST' })).status, 405)
})
