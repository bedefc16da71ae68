import t from 'tap'
import {
  type AdminOptions,
  type CallOptions,
  InvalidRequestError,
  openAdmin,
  openSession,
  type SessionOptions,
  type WatchOptions,
} from '../src/index.ts'
import { fakeCluster } from './fake-cluster.ts'

const wrongOfSession: readonly [Record<string, unknown>, RegExp][] = [
  [{ client: 'appserver-1\n' }, /^client: "appserver-1\\n" given, expected text/],
  [{ client: '' }, /^client: /],
  [{ client: 'x'.repeat(513) }, /^client: /],
  [{ client: 5 }, /^client: /],
  [{ namespace: 'x\r' }, /^namespace: "x\\r" given, expected text/],
  [{ namespace: '' }, /^namespace: /],
  [{ namespace: undefined }, /^namespace: nothing given/],
  [{ namespace: 'a\ud800' }, /^namespace: /],
  [{ installation: 'prod' }, /^installation: /],
  [{ ttlMs: 2500.5 }, /^ttlMs: 2500.5 given/],
  [{ ttlMs: Number.NaN }, /^ttlMs: NaN given/],
  [{ ttlMs: '30000' }, /^ttlMs: /],
  [{ lockDelayMs: 0.5 }, /^lockDelayMs: 0.5 given/],
  [{ lockDelayMs: 60_001 }, /^lockDelayMs: /],
  [{ codesMax: 1.5 }, /^codesMax: 1.5 given/],
  [{ marginMs: Number.NaN }, /^marginMs: NaN given/],
  [{ closeTimeoutMs: Number.POSITIVE_INFINITY }, /^closeTimeoutMs: Infinity given/],
  [{ auth: 'secret\ud800' }, /^auth: expected text of at most 4096 bytes$/],
  [{ limits: { probeMs: Number.NaN } }, /^limits.probeMs: NaN given/],
  [{ limits: { backoffMaxMs: 2 ** 31 } }, /^limits.backoffMaxMs: /],
]

for (const [wrong, message] of wrongOfSession) {
  t.test(`a session with ${JSON.stringify(wrong).slice(0, 60)} is refused at the call`, async (t) => {
    const kit = fakeCluster()
    const options = { ...kit.reach, namespace: 'test', ...wrong } as unknown as SessionOptions
    t.throws(() => openSession(options), { name: 'RangeError', message })
    t.notOk(String(message).includes('secret'))
  })
}

t.test('an admin connection refuses wrong options at the call', async (t) => {
  const { addresses, ...reach } = fakeCluster().reach
  for (const wrong of [
    { client: 'a\n' },
    { deadlineMs: Number.NaN },
    { deadlineMs: -1 },
    { keepAliveMs: 2 ** 31 },
  ]) {
    const options = { ...reach, ...wrong } as Omit<AdminOptions, 'addresses'>
    t.throws(() => openAdmin(addresses, options), { name: 'RangeError' }, JSON.stringify(wrong))
  }
})

t.test('a deadline that no timer can keep is refused, and not kept at once', async (t) => {
  const kit = fakeCluster()
  const session = openSession({ ...kit.reach, namespace: 'test' })
  const { addresses, ...reach } = kit.reach
  const admin = openAdmin(addresses, reach)
  const wrong = [Number.NaN, 2 ** 31, Number.POSITIVE_INFINITY].map((deadlineMs) => ({ deadlineMs }))
  const noSignal = { signal: {} as AbortSignal }
  for (const options of [...wrong, noSignal] satisfies CallOptions[]) {
    const calls: (() => Promise<unknown>)[] = [
      () => session.opened(options),
      () => session.owner('u').lock('a', options),
      () => session.request({ op: 'session.get', session: 1 }, options),
      () => admin.request({ op: 'member.list' }, options),
      () => admin.ask('n1:5555', 'status', options),
    ]
    for (const call of calls) await t.rejects(kit.world.until(call()), InvalidRequestError)
  }
  await t.rejects(session.owner('u').lock('a', { deadlineMs: -1 }), { code: 'deadline' })
  t.equal(session.outstandingCount, 0, 'nothing of them is left')
})

t.test('what an admin asks is checked at the call, connected or not', async (t) => {
  const kit = fakeCluster()
  const { addresses, ...reach } = kit.reach
  const admin = openAdmin(addresses, reach)
  const check = async () => {
    await t.rejects(admin.request({ op: 'lock.get', namespace: 'x\r', name: 'a' }), { code: 'invalid' })
    const watches: WatchOptions[] = [
      { namespace: 'x\r' },
      { namespace: 'x', fromRevision: 1.5 },
      { namespace: 'x', kinds: [''] },
    ]
    for (const options of watches) t.throws(() => admin.watch(options), InvalidRequestError)
  }
  await check()
  await kit.world.until(admin.request({ op: 'lock.get', namespace: 'x', name: 'a' }))
  await check()
})

t.test('a request that its caller spoils after the call fails alone', async (t) => {
  const kit = fakeCluster()
  const session = openSession({ ...kit.reach, namespace: 'test' })
  await kit.world.until(session.opened())
  kit.cluster.kill(50)
  await kit.world.pass(5)
  const request = { op: 'lock.acquire' as const, owner: 'u', locks: [{ name: 'a' }], waitMs: 0, priority: 0 }
  const spoiled = session.request(request)
  const sound = session.owner('u').lock('b')
  request.owner = 'u\n'
  await t.rejects(kit.world.until(spoiled), InvalidRequestError)
  t.ok(await kit.world.until(sound))
})

t.test('an answer that cannot be taken in fails its call, and nothing else', async (t) => {
  const kit = fakeCluster()
  const session = openSession({ ...kit.reach, namespace: 'test' })
  const failed = session.call({ op: 'owner.release', owner: 'u' }, {}, () => {
    throw new TypeError('of the caller')
  })
  await t.rejects(kit.world.until(failed), TypeError)
  t.ok(await kit.world.until(session.owner('u').lock('b')))
})
