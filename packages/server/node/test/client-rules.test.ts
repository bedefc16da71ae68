// Needs: cluster
import { type Change, type EventContents, eventContents, type ServerFrame } from '@tranca/protocol'
import t, { type Test } from 'tap'
import { TestCluster } from './cluster-kit.ts'
import { RawClient } from './raw-client.ts'

// What docs/protocol.md promises to an author of a client, tried on a node.

const open = (key: number) => ({
  key: new Uint8Array(16).fill(key),
  namespace: 'production',
  client: 'raw',
  installation: 'production',
  ttlMs: 60_000,
})
const next = { owner: 'u', name: 'n', scope: { company: '', branch: '' }, spec: specOf('fast') }

function specOf(kind: string) {
  return { kind, digits: 'decimal', width: 6, start: '000001' }
}

async function greeted(t: Test, address: string): Promise<RawClient> {
  const client = await RawClient.dial(address)
  t.teardown(() => client.close())
  t.match(await client.ask('hello', { hi: { min: 1, max: 1, client: 'raw' } }), { kind: 'ok' })
  return client
}

function answerOf<T>(frame: ServerFrame): T {
  if (frame.kind !== 'ok') throw new Error(JSON.stringify(frame))
  return frame.value as T
}

t.test('a connection carries one session, and says so to whoever wants another', async (t) => {
  const cluster = await TestCluster.start(t, 1)
  const client = await greeted(t, cluster.addresses[0]!)
  const first = answerOf<{ session: number }>(await client.ask('session.open', open(1)))
  t.match(await client.ask('session.open', open(2)), {
    cause: 'sessionBound',
    detail: { session: first.session },
  })
  const foreign = { session: first.session + 1, key: open(3).key, outstanding: [] }
  t.match(await client.ask('session.resume', foreign), { cause: 'sessionBound' })
  t.match(await client.ask('session.open', open(1)), { kind: 'ok', value: first }, 'asked again')
  t.match(await client.ask('lock.acquire', { owner: 'u', locks: [{ name: 'A' }] }), { kind: 'ok' })
  // The answer is the last word about a session: no event comes before it.
  t.match(await client.ask('session.close', {}), { kind: 'ok' })
  t.equal(client.eventCount, 0)
  t.match(await client.ask('session.open', open(2)), { kind: 'ok' }, 'after its end another one may come')
})

t.test('a library from before 0.6.0 gets an error that names the upgrade, and nothing else', async (t) => {
  const cluster = await TestCluster.start(t, 1)
  const answersFor = async (software: string) => {
    const client = await RawClient.dial(cluster.addresses[0]!)
    t.teardown(() => client.close())
    t.match(await client.ask('hello', { hi: { min: 1, max: 1, client: 'raw', software } }), { kind: 'ok' })
    return [await client.ask('session.open', open(software.length)), await client.ask('member.list', {})]
  }
  for (const value of ['tranca-client/0.5.0', 'tranca-python/0.1.0', 'tranca-java/0.4.0']) {
    const refusal = {
      cause: 'invalid',
      detail: { field: 'software', value, expected: /upgrade the Tranca library/ },
    }
    t.match(await answersFor(value), [refusal, refusal], value)
  }
  // The last release, a later one, and a client that somebody else has written.
  for (const software of ['tranca-java/0.6.0', 'tranca-client/0.10.0', 'tranca-go/0.1.0'])
    t.match(await answersFor(software), [{ kind: 'ok' }, { kind: 'ok' }], software)
})

t.test('two sessions that are opened at once on a connection: the second is refused', async (t) => {
  const cluster = await TestCluster.start(t, 1)
  const client = await greeted(t, cluster.addresses[0]!)
  const answers = await Promise.all([
    client.ask('session.open', open(1)),
    client.ask('session.open', open(2)),
  ])
  t.match(answers, [{ kind: 'ok' }, { cause: 'sessionBound' }])
  const refused = await greeted(t, cluster.addresses[0]!)
  t.match(await refused.ask('session.resume', { session: 999, key: open(9).key, outstanding: [] }), {
    cause: 'sessionUnknown',
  })
  t.match(await refused.ask('session.open', open(4)), { kind: 'ok' }, 'a refused one binds nothing')
})

t.test('what any other request acknowledges is forgotten with the next command', async (t) => {
  const cluster = await TestCluster.start(t, 1)
  const others = [
    ['session.get', { session: 1 }],
    ['status', {}],
    ['leader.transfer', { to: 9 }],
  ] as const
  for (const [name, fields] of others) {
    const client = await greeted(t, cluster.addresses[0]!)
    await client.ask('session.open', open(name.length), 1)
    const issued = answerOf<{ first: string }>(await client.ask('sequence.next', next, 2))
    t.match(await client.ask('sequence.next', next, 2), { value: issued }, `${name}: its answer is kept`)
    await client.ask(name, fields, 3, [2])
    t.match(await client.ask('sequence.next', next, 4), { kind: 'ok' })
    t.match(await client.ask('sequence.next', next, 2), { cause: 'staleRequest' }, 'and now it is not')
  }
})

t.test('whatever a request was answered, its id may be acknowledged', async (t) => {
  const cluster = await TestCluster.start(t, 1)
  const client = await greeted(t, cluster.addresses[0]!)
  await client.ask('session.open', open(1), 1)
  const [unknown, acquire] = [255, 32]
  const refused = await client.send([0x93, 0xcc, unknown, 2, 0x90], 2)
  t.match(refused, { cause: 'unknownOperation' })
  t.match(await client.ask('sequence.next', next, 3, [2]), { kind: 'ok' }, 'a newer client goes on')
  t.match(await client.send([0x93, acquire, 4, 0x90], 4), { cause: 'malformed', detail: { field: 'owner' } })
  t.match(await client.ask('sequence.next', next, 5, [3, 4]), { kind: 'ok' })
  t.match(await client.ask('sequence.next', next, 6, [9]), { cause: 'malformed', detail: { field: 'acks' } })
  t.match(
    await client.ask('sequence.next', next, 7, [5, 6]),
    { kind: 'ok' },
    'one mistake is not followed by others',
  )
})

t.test('acks and revisions that cannot have been seen are refused', async (t) => {
  const cluster = await TestCluster.start(t, 3)
  const leaderId = await cluster.leader()
  const leader = cluster.members.find(({ id }) => id === leaderId)!.client
  const client = await greeted(t, leader)
  await client.ask('session.open', open(1), 1)
  for (const ack of [2, 3, 1_000_000]) {
    t.match(await client.ask('sequence.next', next, 2, [ack]), {
      cause: 'malformed',
      detail: { field: 'acks' },
    })
  }
  t.match(await client.ask('sequence.next', next, 2, [1]), { kind: 'ok' })
  const seen = answerOf<{ revision: number }>(await client.ask('watch.start', { namespace: 'production' }))
  const fromRevision = seen.revision + 2
  const future = { namespace: 'production', fromRevision }
  t.match(await client.ask('watch.start', future), {
    cause: 'futureRevision',
    detail: { latest: seen.revision },
  })
  t.match(await client.ask('watch.start', { ...future, fromRevision: fromRevision - 1 }), { kind: 'ok' })
  const other = cluster.addresses.find((address) => address !== leader)!
  const follower = await greeted(t, other)
  t.match(await follower.ask('watch.start', { ...future, fromRevision: 1_000_000 }), {
    cause: 'notLeader',
  })
})

t.test('smaller rules of the page', async (t) => {
  const cluster = await TestCluster.start(t, 1)
  const client = await greeted(t, cluster.addresses[0]!)
  await client.ask('session.open', open(1), 1)
  t.match(await client.ask('sequence.next', next, 10), { kind: 'ok' })
  const late = await client.ask('sequence.next', next, 9)
  t.match(late, { cause: 'staleRequest' }, 'an id that was passed was not done, and never will be')
  t.match(await client.ask('sequence.next', next, 11), { value: { first: '000002' } })

  const unlicensed = await client.ask('license.checkout', { owner: 'u', feature: 'fiscal', user: 'ana' }, 12)
  t.match(unlicensed, { cause: 'notLicensed', detail: { tried: undefined } }, 'no product was looked at')

  const gapless = { owner: 'u', name: 'g', scope: next.scope }
  const reserved = { ...gapless, spec: specOf('gapless') }
  t.match(await client.ask('sequence.reserve', reserved, 13), { value: { value: '000001' } })
  t.match(
    await client.ask(
      'sequence.rollback',
      { ...gapless, scope: { ...next.scope, period: '' }, value: '000001' },
      14,
    ),
    { kind: 'ok' },
  )
  const gap = { ...gapless, from: '000001', to: '000001' }
  t.match(await client.ask('sequence.gap', { ...gap, reason: '📄'.repeat(7) }, 15), { cause: 'badReason' })
  const counted = await client.ask('sequence.gap', { ...gap, reason: '📄'.repeat(8) }, 16)
  t.match(counted, { kind: 'ok' }, 'characters are UTF-16 units: 16 of them')

  const ofAll = answerOf<{ revision: number }>(await client.ask('watch.start', { namespace: '' }, 17))
  t.match(await client.ask('lock.acquire', { owner: 'u', locks: [{ name: 'A' }] }, 18), { kind: 'ok' })
  const ofOne = { namespace: 'production', fromRevision: ofAll.revision + 1 }
  t.match(await client.ask('watch.start', ofOne, 19), { kind: 'ok' })
  t.match(await client.event(), { change: { kind: 'lock.granted' } })
  t.equal(client.eventCount, 0, 'the watch of the cluster as a whole hears nothing of a namespace')
})

t.test('events hold what the page says of their kind', async (t) => {
  const cluster = await TestCluster.start(t, 1)
  const watch = cluster.admin.watch({ namespace: 'production', fromRevision: 2 })
  const session = await cluster.session()
  const user = session.owner('u')
  const spec = { ...specOf('gapless'), warnBelow: 999_998 } as const
  const numbers = user.sequence('g', { spec: spec as never })
  const lock = await user.lock('a')
  const waiting = session.owner('w').lock('a')
  await user.reserveCode('c')
  const permits = await user.semaphore('s', { total: 2 }).acquire(1)
  const first = await numbers.reserve()
  const second = await numbers.reserve()
  await first.confirm()
  await second.rollback()
  await numbers.gap(second.value, second.value, 'a number that the test gives up')
  await permits.release()
  await user.releaseCodes()
  await lock.release()
  await (await waiting).release()
  await session.close()
  const kinds = new Set<string>()
  for await (const change of watch) {
    t.same(unnamed(change), [], change.kind)
    kinds.add(change.kind)
    if (change.kind === 'session.closed') break
  }
  t.ok(kinds.size >= 13, [...kinds].join())
})

/** Fields that an event of this kind does not have by its documentation. */
function unnamed(change: Change): string[] {
  const { by, ...said }: EventContents = eventContents[change.kind as keyof typeof eventContents]
  const isSession = by === 'session' || by === 'owner'
  const has = {
    ...said,
    ...(isSession && { session: by }),
    ...((by === 'owner' || by === 'administrator') && { owner: by }),
  }
  const known = ['revision', 'kind', 'namespace', ...Object.keys(has)]
  return Object.entries(change).flatMap(([field, value]) =>
    known.includes(field) || !value ? [] : [`${field}: ${value}`],
  )
}
