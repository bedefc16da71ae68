// Users of one session draw in the same turn, from real members.
import { connect, type Reservation, type TrancaError } from '@tranca/client'
import { decodeRequest, FrameReader } from '@tranca/protocol'
import t, { type Test } from 'tap'
import { Outage, padded, SPEC } from './scene/outage.ts'

const USERS = ['ana', 'bia', 'caio']
const NUMBERS = [1, 2, 3].map(padded)

async function applicationServer(t: Test, { size = 1, start = padded(1) } = {}) {
  const scene = new Outage(1, t.testdir(), { size })
  await scene.ready()
  const host = scene.world.addHost('erp')
  const options = scene.optionsOf(host)
  /** The owners of each `sequence.reserve` on the wire. */
  const requests: string[] = []
  const note = (bytes: Buffer): void => {
    const frames = new FrameReader()
    frames.feed(bytes)
    for (let body = frames.next(); body !== undefined; body = frames.next()) {
      const request = decodeRequest(body)
      if (request.kind !== 'command' || request.operation.op !== 'sequence.reserve') continue
      const { operation } = request
      requests.push([operation, ...(operation.others ?? [])].map(({ owner }) => owner).join('+'))
    }
  }
  const dial: typeof options.transport.dial = (...args) => {
    const wire = options.transport.dial(...args)
    const write = wire.write.bind(wire)
    wire.write = (bytes) => {
      note(bytes)
      write(bytes)
    }
    return wire
  }
  const session = await scene.awaits('a session', connect({ ...options, transport: { dial } }))
  const sequence = (owner: string, branch = '') =>
    session.owner(owner).sequence('nf', { branch, spec: { ...SPEC, start } })
  const draw = (owner: string, terms: object = {}, branch = ''): Promise<Reservation> =>
    sequence(owner, branch).reserve({ database: 7, ttlMs: 60_000, ...terms })
  const outcomeOf = (drawn: Promise<Reservation>): Promise<string> =>
    drawn.then(
      ({ value }) => value,
      ({ code }: TrancaError) => code,
    )
  return {
    scene,
    host,
    session,
    requests,
    draw,
    outcomes: (draws: Promise<Reservation>[]) => scene.awaits('the draws', Promise.all(draws.map(outcomeOf))),
    sent: () => scene.reach(1_000, () => requests.length > 0),
    states: async (values: readonly string[]): Promise<string[]> => {
      await scene.reach(500)
      const all = await scene.awaits('states', Promise.all(values.map((one) => sequence('u').lookup(one))))
      return all.map(({ state }) => state)
    },
  }
}

await t.test('they share one request, and each number has its own owner', async (t) => {
  const { scene, session, requests, draw, outcomes, states } = await applicationServer(t)
  const draws = USERS.map((user) => draw(user))
  t.equal(session.outstandingCount, 3)
  t.strictSame(await outcomes(draws), NUMBERS)
  t.strictSame([requests, session.outstandingCount], [['ana+bia+caio'], 0])
  await scene.awaits('a release', session.request({ op: 'owner.release', owner: 'bia' }))
  t.strictSame(await states(NUMBERS), ['reserved', 'inDoubt', 'reserved'])
  t.strictSame(
    (await Promise.all(draws)).map(({ isHeld }) => isHeld),
    [true, false, true],
  )
})

await t.test('a draw overtakes none of its counter, and other terms do not share', async (t) => {
  const { requests, draw, outcomes } = await applicationServer(t)
  const draws = [draw('a'), draw('x', {}, '02'), draw('b'), draw('c', { database: 8 }), draw('d')]
  t.strictSame(await outcomes(draws), [1, 1, 2, 3, 4].map(padded))
  t.strictSame(requests, ['a+b', 'x', 'c', 'd'])
})

await t.test('a later request does not overtake a draw', async (t) => {
  const { session, draw, outcomes, states } = await applicationServer(t)
  const draws = USERS.map((user) => draw(user))
  void session.request({ op: 'owner.release', owner: 'caio' })
  t.strictSame(await outcomes(draws), NUMBERS)
  t.strictSame(await states(NUMBERS), ['reserved', 'reserved', 'inDoubt'])
})

await t.test('only the draw after the last number is refused', async (t) => {
  const { requests, draw, outcomes } = await applicationServer(t, { start: '999998' })
  t.strictSame(await outcomes(USERS.map((user) => draw(user))), ['999998', '999999', 'overflow'])
  t.strictSame(requests, ['ana+bia+caio', 'caio'])
  t.strictSame(await outcomes([draw('ana'), draw('bia')]), ['overflow', 'overflow'])
})

await t.test('an invalid draw fails alone', async (t) => {
  const { session, draw, outcomes } = await applicationServer(t)
  t.strictSame(await outcomes([draw('ana'), draw('b\n'), draw('caio')]), [padded(1), 'invalid', padded(2)])
  t.equal(session.outstandingCount, 0)
})

await t.test('a draw that is given up takes no number, or returns it', async (t) => {
  const { requests, draw, outcomes, sent, states } = await applicationServer(t)
  const [early, late] = [new AbortController(), new AbortController()]
  const draws = [
    draw('early', { signal: early.signal }),
    draw('late', { signal: late.signal }),
    draw('bia'),
    draw('slow', { deadlineMs: 1 }),
  ]
  for (const drawn of draws) drawn.catch(() => undefined)
  early.abort()
  await sent()
  late.abort()
  t.strictSame(await outcomes(draws), ['aborted', 'aborted', padded(2), 'deadline'])
  t.strictSame(requests, ['late+bia+slow'])
  t.strictSame(await states(NUMBERS), ['free', 'reserved', 'free'])
})

await t.test('after a failover the request is repeated, and draws nothing twice', async (t) => {
  const { scene, host, requests, draw, outcomes } = await applicationServer(t, { size: 3 })
  await scene.reach(60_000, () => scene.cluster.isWhole)
  const leader = scene.cluster.leader!
  scene.world.network.shut(leader.host, host)
  const draws = USERS.map((user) => draw(user))
  const query = {
    op: 'sequence.get',
    namespace: 'erp',
    name: 'nf',
    scope: { company: '', branch: '' },
  } as const
  t.ok(await scene.reach(1_000, () => scene.ledger.query(query).ok), 'the old leader has executed it')
  leader.crash({ machine: true })
  t.strictSame(await outcomes(draws), NUMBERS)
  t.strictSame(await outcomes([draw('next')]), [padded(4)])
  t.strictSame(requests, ['ana+bia+caio', 'ana+bia+caio', 'next'])
})

await t.test('the end of the session fails every draw', async (t) => {
  const { scene, session, draw, outcomes } = await applicationServer(t)
  scene.stop()
  t.strictSame(await outcomes(USERS.map((user) => draw(user))), Array(3).fill('sessionLost'))
  t.equal(session.outstandingCount, 0)
})
