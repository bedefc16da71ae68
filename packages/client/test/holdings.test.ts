import { getMaxListeners } from 'node:events'
import t from 'tap'
import { EmergencyAwareGrant } from '../src/emergency/emergency-aware-grant.ts'
import type { AskHeld } from '../src/holding/held-check.ts'
import { Holdings } from '../src/holding/holdings.ts'
import { reasonOf } from '../src/holding/loss.ts'
import { type Clock, connect } from '../src/index.ts'
import { fakeCluster } from './fake-cluster.ts'
import { World } from './world.ts'

function table(ask?: (held: Parameters<AskHeld>[0]) => Promise<object>) {
  const world = new World()
  const { signal } = new AbortController()
  const options = { clock: world, signal, isGuaranteed: () => true }
  const holdings = new Holdings(ask === undefined ? options : { ...options, ask: ask as AskHeld })
  const license = (owner: string, grant: number) => holdings.add({ kind: 'license', owner, keys: [grant] })
  return { world, holdings, license }
}

const fateOf = ({ isHeld, error }: { isHeld: boolean; error: unknown }): string =>
  isHeld ? 'held' : error === undefined ? 'given back' : reasonOf(error)

t.test('a revocation fires the signal of that grant only, also if it is read later', async (t) => {
  const { holdings, license } = table()
  const [first, second] = [license('u', 1), license('u', 2)]
  holdings.revoked({ owner: 'u', grant: 1, reason: 'idle' })
  const { code, detail } = first.signal.reason
  t.strictSame([code, detail], ['unknownGrant', { grant: 1, reason: 'idle' }])
  t.equal(second.signal.aborted, false)
  holdings.refused({ op: 'license.renew', owner: 'u', grant: 2 }, 'unknownGrant')
  t.equal(fateOf(second), 'unknown', 'the event was missed')
})

t.test('requests that the program sends itself end what they give up', async (t) => {
  const { holdings, license } = table()
  const held = ['a', 'b', 'c', 'd'].map((owner, at) => license(owner, at))
  holdings.done({ op: 'license.checkin', owner: 'a', grant: 0 })
  holdings.done({ op: 'owner.release', owner: 'b' })
  holdings.done({ op: 'owner.keep', owners: ['d'] })
  held.push(license('young', 9), holdings.add({ kind: 'code', owner: 'd', keys: ['SC5'] }))
  holdings.done({ op: 'owner.keep', owners: ['d'] })
  holdings.done({ op: 'code.releaseAll', owner: 'd' })
  t.strictSame(held.map(fateOf), [
    'given back',
    'ownerReleased',
    'ownerReleased',
    'held',
    'held',
    'ownerReleased',
  ])
})

t.test('a grant that the cluster counts as the first one shows that the older ones are gone', async (t) => {
  const { holdings } = table()
  const held = [true, false, true].map((is) =>
    holdings.add({ kind: 'lock', owner: 'u', keys: ['a'], isFirst: () => is }),
  )
  t.strictSame(held.map(fateOf), ['unknown', 'unknown', 'held'])
})

t.test('after a resume everything is asked about, in parts, and again after a refusal', async (t) => {
  const sizes: number[] = []
  const { world, holdings, license } = table(async (held) => {
    if (sizes.push(held.length) === 2) throw new Error('busy')
    return { lost: held.flatMap(({ id = 0 }, at) => (id % 400 === 0 ? [at] : [])) }
  })
  const held = Array.from({ length: 1_200 }, (_, at) => license('u', at + 1))
  holdings.resumed()
  await world.pass(5_000)
  t.strictSame(sizes, [500, 500, 500, 200])
  t.strictSame(
    held.filter(({ isHeld }) => !isHeld).map(({ granted }) => granted.keys),
    [[400], [800], [1_200]],
  )
})

for (const fate of ['lose', 'loseAnswer'] as const) {
  t.test(`one check after a resume covers the old lock and the repeated grant: ${fate}`, async (t) => {
    const { world, cluster, reach } = fakeCluster()
    const session = await world.until(connect({ ...reach, namespace: 'erp' }))
    const owner = session.owner('u')
    await world.until(owner.lock('old'))
    const checks: unknown[] = []
    const fates = [fate]
    cluster.fate = ({ operation }) => {
      if (operation.op === 'session.get') checks.push(operation.held?.map(({ name }) => name))
      return (operation.op === 'lock.acquire' && fates.pop()) || 'pass'
    }
    await world.until(owner.lock('new'))
    await world.pass(1_000)
    t.strictSame(checks, [['old', 'new']])
  })
}

t.test('a repeated request that goes on waiting does not hide a loss', async (t) => {
  const { world, holdings, license } = table(async () => ({ lost: [0] }))
  const held = license('u', 1)
  const waiting = { op: 'lock.acquire', owner: 'u', locks: [{ name: 'a' }], waitMs: -1 } as const
  holdings.resumed([waiting])
  await world.pass(200)
  holdings.resumed([waiting])
  t.equal(fateOf(held), 'held')
  await world.pass(50)
  t.equal(fateOf(held), 'unknown', 'a second resume does not extend the wait')
})

t.test('the time of a reservation counts from its request, and goes on in a sleep', async (t) => {
  const { world, holdings } = table()
  holdings.done({ op: 'session.renew' }, { atMs: world.now() - 1_000, epoch: 0 })
  const number = holdings.add({ kind: 'reservation', owner: 'u', keys: [1], expiresInMs: 10_000 })
  holdings.slept(5_000)
  await world.pass(3_999)
  t.equal(fateOf(number), 'held')
  await world.pass(1)
  t.equal(fateOf(number), 'expired')
})

t.test('with emergency mode, a revoked license ends, and one of a lost session stays', async (t) => {
  const { holdings, license } = table()
  const steady = [1, 2].map(
    (at) => new EmergencyAwareGrant('u', { wanted: 10, options: {}, grant: license('u', at) as never }),
  )
  holdings.revoked({ owner: 'u', grant: 1, reason: 'forced' })
  holdings.end(new Error('lost'))
  t.strictSame(
    steady.map(({ isHeld, lossReason }) => [isHeld, lossReason]),
    [
      [false, 'forced'],
      [true, undefined],
    ],
  )
})

for (const other of ['wallNow', 'bootNow'] as const) {
  t.test(`a sleep that only ${other} shows is noticed, and a short one loses nothing`, async (t) => {
    const { world, cluster, reach } = fakeCluster()
    let sleptMs = 0
    const clock: Clock = Object.assign(world, { [other]: () => world.now() + sleptMs })
    const session = await world.until(connect({ ...reach, clock, namespace: 'test', ttlMs: 30_000 }))
    const lock = await world.until(session.owner('u').lock('a'))
    const risks: number[] = []
    session.on('atRisk', (remainingMs) => risks.push(remainingMs))
    sleptMs -= 3_600_000
    await world.pass(500)
    t.equal(lock.isHeld, true, 'a clock that goes back says nothing')
    cluster.fate = () => 'swallow'
    sleptMs += 10_000
    await world.pass(500)
    t.strictSame([lock.isHeld, session.remainingMs, lock.lossReason, risks], [false, 0, undefined, [0]])
    await world.pass(15_000)
    t.equal(lock.lossReason, undefined)
    await world.pass(1_500)
    t.equal(lock.lossReason, 'sessionLost', 'the time of the sleep counts')
    t.match(lock.signal.reason.message, /since this machine slept/)
  })
}

t.test('a call that waits for a lock of its own owner ends like any other wait', async (t) => {
  const { world, reach } = fakeCluster()
  const session = await world.until(connect({ ...reach, namespace: 'test' }))
  const user = session.owner('u')
  const again = (options: object = {}) =>
    user.lock('a', options).catch((error: { code: string }) => error.code)
  const first = await world.until(user.lock('a'))
  const leaving = new AbortController()
  const waits = [again({ signal: leaving.signal }), again({ deadlineMs: 10 }), again({ waitMs: 0 })]
  const [next, canceled] = [again(), again()]
  leaving.abort()
  t.strictSame(await world.until(Promise.all(waits)), ['aborted', 'deadline', 'held'])
  await world.until(first.release())
  t.match(await world.until(next), { counts: [1], token: first.token + 1 })
  await world.until(user.release())
  t.equal(await canceled, 'canceled')
  await world.until(user.lock('a'))
  const last = again()
  await world.until(session.close())
  t.equal(await last, 'canceled')
})

t.test('an owner gets its lock again only if both calls are re-entrant', async (t) => {
  const { world, reach } = fakeCluster()
  const session = await world.until(connect({ ...reach, namespace: 'test' }))
  const user = session.owner('u')
  const reentrant = { reentrant: true }
  const outer = await world.until(user.lock('a', reentrant))
  t.equal(await world.until(user.tryLock('a')), undefined)
  const inner = await world.until(user.lock('a', reentrant))
  t.strictSame([inner.counts, outer.isHeld], [[2], true])
  await world.until(Promise.all([inner.release(), outer.release()]))
  await world.until(user.lock('a'))
  t.equal(await world.until(user.tryLock('a', reentrant)), undefined)
  t.equal(
    getMaxListeners(session.signal),
    Number.POSITIVE_INFINITY,
    'any number of listeners may wait for the end of a session',
  )
})

t.test('a release by a plain request reaches the objects of that lock', async (t) => {
  const { world, reach } = fakeCluster()
  const session = await world.until(connect({ ...reach, namespace: 'test' }))
  const ofOwner = await world.until(session.owner('u').lock('a', { reentrant: true }))
  const ofCall = await world.until(session.owner('u').lock('b'))
  await world.until(session.request({ op: 'lock.release', owner: 'u', names: ['a'] }))
  await world.until(session.request({ op: 'lock.release', owner: 'u', names: ['b'], token: ofCall.token }))
  for (const lock of [ofOwner, ofCall]) t.strictSame([lock.isHeld, lock.lossReason], [false, 'ownerReleased'])
})

t.test('parallel calls inside one lock need two commands each, however long they wait', async (t) => {
  const { world, cluster, reach } = fakeCluster()
  const session = await world.until(connect({ ...reach, namespace: 'test' }))
  const user = session.owner('u')
  const slowly = () => new Promise<void>((resolve) => world.setTimer(resolve, 50))
  const lines = () => Promise.all(Array.from({ length: 200 }, () => user.withLock('stock', slowly)))
  await world.until(user.withLock('batch', lines), 60_000)
  t.equal(cluster.seen.filter(({ op }) => op.startsWith('lock.')).length, 2 * 201)
})
