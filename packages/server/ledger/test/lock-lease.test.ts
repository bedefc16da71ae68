import t from 'tap'
import { granted, lockOperation, outcome, World } from './kit.ts'

const lease = (durationMs: number) => ({ op: 'lock.lease', owner: 'u', names: ['A'], durationMs }) as const

await t.test('a lease sets the minimum life anew, and a new leader learns what is left', async (t) => {
  const world = new World()
  const job = world.openRemote('job')
  const left = () => world.ledger.sessions.liveSession(job.session)?.minLifeMs
  const { token } = granted(job.call('k1', lockOperation('u', 'A')))
  t.strictSame(granted(job.call('k2', lease(3_600_000))), { token })
  world.pass(600_000)
  world.failOver()
  t.equal(left(), 3_000_000)
  job.call('k3', lease(3_600_000))
  job.call('k4', lease(5_000))
  t.equal(left(), 5_000, 'it may be shorter')
  job.call('k3', lease(3_600_000))
  t.equal(left(), 5_000, 'a repeated request changes nothing')
})

await t.test('an expiry that was proposed before the lease is ignored', async (t) => {
  const world = new World()
  const job = world.openRemote('job')
  job.call('k1', lockOperation('u', 'A'))
  job.call('k2', lease(60_000))
  t.strictSame(granted(world.expire(job, { generation: 1 })), { expired: false })
  const { generation } = world.ledger.sessions.liveSession(job.session)!
  t.strictSame(granted(world.expire(job, { generation })), { expired: true })
})

await t.test('only a holder whose session has no connection gets a lease', async (t) => {
  const world = new World()
  const [erp, job] = [world.open('erp'), world.openRemote('job')]
  erp.lock('u', 'A')
  t.equal(outcome(erp.do(lease(60_000))), 'invalid')
  t.equal(outcome(job.call('k1', lease(60_000))), 'notHolder')
  t.equal(world.ledger.sessions.liveSession(job.session)?.minLifeMs, undefined)
})

await t.test('leases do not take the last session of a namespace', async (t) => {
  const world = new World({ sessionsMax: 2 })
  for (let at = 0; at < 2; at++) world.openRemote('lease')
  t.throws(() => world.openRemote('lease'), /sessionsExceeded/)
  world.failOver()
  t.match(world.ledger.capacity().nearLimits, [{ limit: 'sessionsMax', count: 2 }])
  t.strictSame(
    world.ledger.stops(world.wallMs).map(({ service }) => service),
    ['locks'],
  )
  for (const client of ['erp', 'shop']) world.open(client)
  t.throws(() => world.open('third'), /sessionsExceeded/)
})

await t.test('a memory limit that leases have caused leaves room for a few programs', async (t) => {
  const world = new World()
  for (let at = 0; at < 20; at++) world.openRemote('lease')
  world.ledger.applyDuty({ op: 'memory.limited', limits: [{ kind: 'sessions', bytes: 0, roomBytes: 0 }] })
  t.throws(() => world.openRemote('lease'), /memoryExceeded/)
  for (const client of ['erp', 'shop']) world.open(client)
  t.throws(() => world.open('third'), /memoryExceeded/)
})
