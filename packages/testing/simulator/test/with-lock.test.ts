import { Connector, type Owner, type TrancaError } from '@tranca/client'
import t, { type Test } from 'tap'
import { NAMESPACE, Outage, TTL_MS } from './scene/outage.ts'

const alone = { reentrant: false }
const nothing = () => undefined
const codeOf = (call: Promise<unknown>) =>
  call.then(
    () => 'ok',
    ({ code }: TrancaError) => code,
  )

/** Starts a simulated cluster of one member, and a client (`Connector`) that has an emergency license key for today. */
async function start(t: Test) {
  const scene = new Outage(1, t.testdir(), { size: 1 })
  await scene.ready()
  const host = scene.world.addHost('erp')
  scene.giveKey(host)
  const tranca = new Connector({ ...scene.optionsOf(host), emergency: scene.emergencyOf(host) })
  await scene.awaits('a session', tranca.session())
  const after = <T>(ms: number, work: () => T | Promise<T>) => scene.pause(host, ms).then(work)
  const codes = (...calls: Promise<unknown>[]) => scene.awaits('all calls', Promise.all(calls.map(codeOf)))
  const holders = async () => {
    const { locks } = await tranca.request({ op: 'lock.list', namespace: NAMESPACE, prefix: '', limit: 10 })
    return locks.flatMap(({ name, holders }) => holders.map(({ owner }) => `${name}: ${owner}`))
  }
  return { scene, tranca, after, codes, holders }
}

await t.test('ten double clicks of one user make ten invoices', async (t) => {
  const { tranca, after, codes, holders, scene } = await start(t)
  const invoices: number[] = []
  const click = (order: number) =>
    tranca.withLock(
      `order/${order}`,
      async () => invoices.includes(order) || after(10, () => invoices.push(order)),
      {
        user: 'ana',
      },
    )
  const ends = await codes(...Array.from({ length: 20 }, (_, at) => click(at % 10)))
  t.strictSame([new Set(ends), invoices.length], [new Set(['ok']), 10])
  t.strictSame(await scene.awaits('the list', holders()), [])
})

await t.test('nested calls get in again, and parallel ones exclude each other on new names', async (t) => {
  const { tranca, after, scene, holders } = await start(t)
  const scope = { company: '01', branch: '02' }
  const steps: string[] = []
  const child = () =>
    tranca.withLock(['A@01/02', 'B'], () => {
      steps.push('in')
      return after(10, () => steps.push('out'))
    })
  const work = async ({ token }: { token: number }) => {
    t.equal(await tranca.withLock('A', (lock) => lock.token, scope), token)
    await Promise.all([child(), child()])
    await tranca.owner('ana').release()
    return holders()
  }
  const held = await scene.awaits('the work', tranca.withLock('A', work, { ...scope, user: 'ana' }))
  t.strictSame(held, ['A@01/02: ana (task 1)'])
  t.strictSame(steps, ['in', 'out', 'in', 'out'])
})

await t.test(
  'a task that outlives the work waits, and a nested call keeps the lock to its end',
  async (t) => {
    const { tranca, after, codes, scene } = await start(t)
    const steps: string[] = []
    const started: Promise<unknown>[] = []
    const work = () => {
      started.push(
        tranca.withLock('A', () => after(500, () => steps.push('nested'))),
        after(100, () => tranca.withLock('A', () => steps.push('late'))),
      )
    }
    await scene.awaits('the work', tranca.withLock('A', work))
    steps.push('outer')
    t.strictSame(await codes(...started), ['ok', 'ok'])
    t.strictSame(steps, ['outer', 'nested', 'late'])
  },
)

await t.test('a true deadlock, an upgrade and a wrong user are refused', async (t) => {
  const { tranca, after, codes } = await start(t)
  for (const [one, two] of [
    [tranca, tranca],
    [tranca.owner('ana'), tranca.owner('bia')],
  ] as const) {
    const crosswise = [
      one.withLock('X', () => after(100, () => one.withLock('Y', nothing))),
      two.withLock('Y', () => after(200, () => two.withLock('X', nothing))),
    ]
    t.strictSame(await codes(...crosswise), ['ok', 'deadlock'])
  }
  const upgrade = tranca.withLock('X', () => tranca.withLock('X', nothing), { mode: 'shared' })
  t.strictSame(await codes(upgrade), ['upgrade'])
  const refusal = await tranca.withLock('X', nothing, { user: 'x'.repeat(201) }).catch((error) => error)
  t.match(refusal, { code: 'invalid', detail: { field: 'user' } })
})

await t.test('an outage ends the lock, and emergency mode grants only an empty list', async (t) => {
  const { tranca, after, codes, scene } = await start(t)
  let inner: unknown
  const held = tranca.withLock('A', async (lock) => {
    scene.stop()
    await after(5 * TTL_MS, nothing)
    inner = [lock.isHeld, lock.signal.aborted, await codeOf(tranca.withLock('A', () => t.fail('it runs')))]
  })
  t.strictSame(await codes(held), ['sessionLost'])
  t.strictSame(inner, [false, true, 'sessionLost'])
  t.ok(tranca.isEmergency)
  const calls = [
    tranca.withLock('A', () => t.fail('it runs')),
    tranca.withLock([], nothing),
    tranca.owner('ana').withLock([], (lock) => lock.downgrade()),
  ]
  t.strictSame(await codes(...calls), ['emergencyOnly', 'ok', 'ok'])
})

await t.test(
  'tasks with one lock each wait crosswise: for 9 s as owners, for any time otherwise',
  async (t) => {
    const { tranca, after, codes } = await start(t)
    const [one, two] = [tranca.owner('one'), tranca.owner('two')]
    for (const [first, second, holdMs, options] of [
      [one, two, 9_000, {}],
      [one, two, 30_000, alone],
      [tranca, tranca, 30_000, {}],
    ] as const) {
      const ends = await codes(
        first.withLock('X', () => after(holdMs, nothing), options),
        second.withLock('Y', () => after(holdMs, nothing), options),
        after(700, () => first.withLock('Y', nothing, options)),
        after(700, () => second.withLock('X', nothing, options)),
      )
      t.strictSame(ends, ['ok', 'ok', 'ok', 'ok'])
    }
  },
)

// In these tests, Ana holds lock A while she waits for a background job, which makes one of the calls in `workerCalls`
// in her name. The job was started outside her `withLock`, as in a job queue, so the client cannot see that she waits
// for it.
const sequenceLock = 'sequence ft@01/'
const workerCalls: Record<string, (owner: Owner) => Promise<unknown>> = {
  withLock: (owner) => owner.withLock(sequenceLock, nothing),
  'withLock with a time limit': (owner) => owner.withLock(sequenceLock, nothing, { waitMs: 3_000 }),
  'withLock that is not re-entrant': (owner) => owner.withLock(sequenceLock, nothing, alone),
  chain: (owner) => owner.chain('ft', { company: '01' }, async () => 'hash'),
  lock: (owner) => owner.lock(sequenceLock),
  'lock inside another withLock': (owner) => owner.withLock('queue', () => owner.lock(sequenceLock)),
}
for (const [title, call] of Object.entries(workerCalls)) {
  await t.test(`a cycle through a worker's ${title} is refused`, async (t) => {
    const { tranca, after, codes } = await start(t)
    const [ana, bia] = [(await tranca.session()).owner('ana'), tranca.owner('bia')]
    const job = after(1_000, () => call(ana))
    const ends = await codes(
      ana.withLock('A', () => job),
      bia.withLock(sequenceLock, () => after(500, () => bia.withLock('A', nothing))),
    )
    t.strictSame(ends, ['deadlock', 'ok'])
  })
}

await t.test('a cycle through the worker of an owner that knows emergencies is refused', async (t) => {
  const { scene, after, codes } = await start(t)
  const session = scene.program(scene.world.addHost('till'))
  const [ana, bia] = [session.owner('ana'), session.owner('bia')]
  const job = after(1_000, () => ana.withLock('B', nothing))
  const ends = await codes(
    ana.withLock('A', () => job),
    bia.withLock('B', () => after(500, () => bia.withLock('A', nothing))),
  )
  t.strictSame(ends, ['deadlock', 'ok'])
})

await t.test("a worker passes a list that waits for its owner's lock without delay", async (t) => {
  const { tranca, after, codes } = await start(t)
  const [ana, bia, caio] = [tranca.owner('ana'), tranca.owner('bia'), tranca.owner('caio')]
  const job = after(500, () => ana.withLock('B', nothing, { deadlineMs: 2_000 }))
  const ends = await codes(
    ana.withLock('A', () => job),
    caio.withLock('B', () => after(1_000, nothing)),
    after(200, () => bia.withLock(['A', 'B'], nothing)),
  )
  t.strictSame(ends, ['ok', 'ok', 'ok'])
})

await t.test('a task that holds a lock is not kept by a request of its owner that only waits', async (t) => {
  const { tranca, after, codes } = await start(t)
  const [ana, bia] = [tranca.owner('ana'), tranca.owner('bia')]
  const ends = await codes(
    ana.withLock('A', () => after(1_500, () => ana.withLock('B', nothing, alone)), alone),
    after(600, () => bia.withLock(['A', 'B'], nothing, alone)),
    after(900, () => ana.withLock('B', nothing, alone)),
  )
  t.strictSame(ends, ['ok', 'ok', 'ok'])
})

await t.test('a task that nests the locks of two owners passes a list that waits for it', async (t) => {
  const { tranca, after, codes } = await start(t)
  const ends = await codes(
    tranca.withLock('A', () => after(500, () => tranca.owner('ana').withLock('B', nothing))),
    after(100, () => tranca.withLock(['A', 'B'], nothing)),
  )
  t.strictSame(ends, ['ok', 'ok'])
})

await t.test(
  'a list keeps its place among busy nested calls, in the cluster and in the client',
  async (t) => {
    const { tranca, after, codes } = await start(t)
    const ana = tranca.owner('ana')
    for (const withLock of [
      (names: string[], work: () => unknown) => tranca.withLock(names, work),
      (names: string[], work: () => unknown) => ana.withLock(names, work, alone),
    ]) {
      const served: string[] = []
      const busy = [0, 1, 2, 3, 4].map((at) =>
        after(100 * at, () => withLock(['X'], () => after(2_500, nothing))),
      )
      const list = after(600, () => withLock(['X', 'Y'], () => served.push('list')))
      const nested = [0, 1, 2].map((at) =>
        after(1_000 + 3_000 * at, () =>
          withLock([`A${at}`], () => withLock(['Y'], () => served.push(`nested ${at}`))),
        ),
      )
      t.strictSame(new Set(await codes(...busy, list, ...nested)), new Set(['ok']))
      t.strictSame(served, ['list', 'nested 0', 'nested 1', 'nested 2'])
    }
  },
)

await t.test(
  'a re-entrant call goes on when only a bundle outlives the block that it waited for',
  async (t) => {
    const { tranca, after, codes } = await start(t)
    const ana = tranca.owner('ana')
    const keepsBundle = async () => {
      await ana.bundle([{ op: 'lock.acquire', locks: [{ name: 'A' }] }])
      await after(1_000, nothing)
    }
    const ends = await codes(
      ana.withLock('A', keepsBundle, alone),
      after(500, () => ana.lock('A', { waitMs: 5_000 })),
    )
    t.strictSame(ends, ['ok', 'ok'])
  },
)

await t.test('a re-entrant call that waits in the client goes on when its owner gets the lock', async (t) => {
  const { tranca, after, codes } = await start(t)
  const ana = tranca.owner('ana')
  const ends = await codes(
    tranca.owner('bia').withLock('A', () => after(1_000, nothing)),
    after(100, () => ana.withLock('A', () => after(5_000, nothing))),
    after(200, () => ana.withLock('A', nothing, alone)),
    after(300, () => ana.withLock('A', nothing, { waitMs: 3_000 })),
  )
  t.strictSame(ends, ['ok', 'ok', 'ok', 'ok'])
})

await t.test('permits that cross the release of their owner do not give back later permits', async (t) => {
  const { scene, tranca, after } = await start(t)
  const ana = tranca.owner('ana')
  const admitted: number[] = []
  // Try many delays to hit a race: with one of them, `ana.release()` is sent just before the answer to Ana's first
  // `acquire()` of the semaphore arrives.
  for (let delayMs = 0; delayMs < 30; delayMs += 0.5) {
    const printer = (owner: string) => tranca.owner(owner).semaphore(`printer ${delayMs}`, { total: 1 })
    const earlier = codeOf(
      printer('ana')
        .acquire()
        .then((permits) => permits.release()),
    )
    const later = after(delayMs, () => Promise.all([ana.release(), printer('ana').acquire()]))
    await scene.awaits('all calls', Promise.all([earlier, later]))
    const rival = await scene.awaits('the rival', codeOf(printer('bia').acquire(1, { waitMs: 0 })))
    if (rival === 'ok') admitted.push(delayMs)
  }
  t.strictSame(admitted, [])
})

await t.test(
  'an aborted call that crosses the release of its owner does not give back later permits',
  async (t) => {
    const { scene, tranca, after } = await start(t)
    const admitted: number[] = []
    for (let delayMs = 0; delayMs < 30; delayMs += 0.5) {
      const printer = (owner: string) => tranca.owner(owner).semaphore(`printer ${delayMs}`, { total: 1 })
      const stop = new AbortController()
      const earlier = codeOf(printer('ana').acquire(1, { signal: stop.signal }))
      const later = after(delayMs, () => {
        stop.abort()
        return Promise.all([tranca.owner('ana').release(), printer('ana').acquire()])
      })
      await scene.awaits('all calls', Promise.all([earlier, later]))
      const rival = await scene.awaits('the rival', codeOf(printer('bia').acquire(1, { waitMs: 0 })))
      if (rival === 'ok') admitted.push(delayMs)
    }
    t.strictSame(admitted, [])
  },
)
