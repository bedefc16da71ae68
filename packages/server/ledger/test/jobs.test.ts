import t from 'tap'
import type { DatabaseView } from '../src/database/reads.ts'
import { restored } from '../src/index.ts'
import { GAPLESS, granted, outcome, World } from './kit.ts'
import { check, DATABASE, type Drawn, type Table } from './table-kit.ts'
import { about, finishJobs, lock, post, setBack, type Tenant, tenant } from './tenant-kit.ts'

const STEP = 4
const BRANCHES = Array.from({ length: 10 }, (_, at) => `b${at}`)
const MORE_BOUND = 9
const DAY_MS = 86_400_000

/** Each branch has a confirmed number, a free one, a reserved one, and one that its database records. */
function company(stepMax: number) {
  const world = new World({ stepMax })
  const [retail, shop] = [tenant(world, 'retail'), tenant(world, 'shop')]
  for (const branch of BRANCHES) {
    post(retail, 'nf', branch, { database: 1 })
    for (const more of [{}, {}, { database: 1 }])
      retail({ op: 'sequence.reserve', ...about('nf', branch), ...more })
    retail({ op: 'sequence.rollback', ...about('nf', branch), value: '000002' })
    lock(retail, branch)
  }
  // More than a step takes.
  retail({ op: 'sequence.reserve', ...about('nf', 'b3'), database: 1, count: MORE_BOUND })
  post(shop, 'nf')
  return { world, retail, shop }
}
type Company = ReturnType<typeof company>

const accept = (send: Tenant) => send({ op: 'sequence.accept', owner: '', name: '', reason: 'compared' })
const copy = (send: Tenant) => send({ op: 'sequence.copy', from: 'retail', database: 2 })

/** What does not depend on when, and in which order, the work was done. */
function outcomeOf(world: World): unknown[] {
  const timeless = (key: string, value: unknown) =>
    /Ms$|^(id|reason)$/.test(key) ? undefined : key === 'heldFrom' || value
  return world
    .rows()
    .filter(([key]) => /^[qcfgDTlrsWY]\//.test(key))
    .map(
      ([key, value]) =>
        `${/^[fg]/.test(key) ? key.replace(/\d+$/, '') : key} ${JSON.stringify(value, timeless)}`,
    )
    .sort()
}

const works: Record<string, (company: Company, finish: () => void) => void> = {
  'the end of a session': ({ retail }) => retail({ op: 'session.close' }),
  "an owner's release": ({ retail }) => granted(retail({ op: 'owner.release', owner: 'u' })),
  "an owner's release, and then the end of its session": ({ retail }) => {
    granted(retail({ op: 'owner.release', owner: 'u' }))
    retail({ op: 'session.close' })
  },
  'a set-back': ({ world }) => setBack(world),
  'a set-back with many small sessions': ({ world }) => {
    for (const name of BRANCHES) {
      const small = tenant(world, 'shop')
      for (const table of ['stock', 'price']) granted(lock(small, `${table}/${name}`))
    }
    setBack(world)
  },
  'a set-back with many free numbers of lost holders': ({ world }, finish) => {
    const printing = tenant(world, 'printing')
    for (let at = 0; at < 12; at += 1) {
      granted(printing({ op: 'sequence.reserve', ...about('nf'), spec: GAPLESS, count: 2 }))
      granted(post(printing, 'nf'))
    }
    printing({ op: 'session.close' })
    finish()
    setBack(world)
  },
  'the acceptance of a loss': ({ world }, finish) => {
    setBack(world)
    finish()
    t.equal(granted(accept(tenant(world, 'retail'))).count, BRANCHES.length)
  },
  'a copy for tests': ({ world }) => granted(copy(tenant(world, 'staging'))),
  'a second copy, after tests': ({ world }, finish) => {
    const staging = tenant(world, 'staging')
    copy(staging)
    finish()
    for (const branch of [...BRANCHES, 'own'])
      staging({ op: 'sequence.reserve', ...about('nf', branch), count: 9 })
    granted(copy(staging))
  },
  'the expiry of checked numbers': ({ world, retail }) => {
    world.pass(70 * DAY_MS)
    retail({ op: 'sequence.checkTable', database: 1, failure: 'none' })
  },
}

for (const [name, work] of Object.entries(works)) {
  t.test(`${name} has the same result in steps, with a new leader after each, as at once`, async (t) => {
    const [inSteps, steady, atOnce] = [STEP, STEP, 1_000].map((stepMax) => company(stepMax)) as [
      Company,
      Company,
      Company,
    ]
    const finish = ({ world }: Company, isFailing: boolean) =>
      finishJobs(world, () => {
        world.ledger.checkInvariants()
        if (isFailing) world.failOver()
        else world.newLeader()
      })
    const steps = [inSteps, steady, atOnce].map((one) => {
      work(one, () => finish(one, one === inSteps))
      return finish(one, one === inSteps)
    })
    t.ok(steps[0]! >= 2 && steps[2] === 0, `steps: ${steps}`)
    t.strictSame(inSteps.world.rows(), steady.world.rows(), 'a member that has restarted has the same rows')
    t.strictSame(outcomeOf(inSteps.world), outcomeOf(atOnce.world))
  })
}

t.test('a session that is ending is gone for its client, and its neighbors go on', async (t) => {
  const { world, retail, shop } = company(STEP)
  const other = tenant(world, 'retail')
  granted(retail({ op: 'session.close' }))
  t.strictSame([outcome(lock(retail, 'more')), outcome(post(shop, 'nf'))], ['sessionUnknown', 'ok'])
  t.equal(outcome(lock(other, 'b9', 'u', 60_000)), 'waits')
  const { reserved } = granted(world.query({ op: 'sequence.get', namespace: 'retail', ...about('nf', 'b9') }))
  t.equal((reserved as unknown[]).length, 2)
  finishJobs(world)
  t.strictSame(
    world.answers.map(({ result }) => result.ok),
    [true],
    'the waiter gets the lock',
  )
  t.equal(world.ledger.counts().inDoubt, BRANCHES.length + MORE_BOUND)
})

t.test(
  "an owner's locks are free at once, and the job leaves what the next owner of that name takes",
  async (t) => {
    const { world, retail } = company(STEP)
    granted(retail({ op: 'owner.release', owner: 'u' }))
    t.equal(outcome(lock(tenant(world, 'retail'), 'b9')), 'ok')
    granted(lock(retail, 'b8'))
    const { value } = granted(retail({ op: 'sequence.reserve', ...about('nf', 'b9') }))
    t.ok(finishJobs(world) >= 2)
    t.equal(outcome(lock(tenant(world, 'retail'), 'b8')), 'held')
    t.equal(outcome(retail({ op: 'sequence.confirm', ...about('nf', 'b9'), value })), 'ok')
    t.equal(world.ledger.counts().inDoubt, BRANCHES.length + MORE_BOUND)
  },
)

t.test('an upgrade in steps gives the counters of all namespaces what it gives them at once', async (t) => {
  const [inSteps, atOnce] = [STEP, 1_000].map((stepMax) => {
    const world = new World({ stepMax }, 6)
    for (const namespace of ['retail', 'retail-2', 'shop']) {
      const send = tenant(world, namespace)
      for (const branch of BRANCHES) {
        granted(send({ op: 'sequence.reserve', ...about('nf', branch), spec: GAPLESS }))
        post(send, 'nf', branch)
        granted(send({ op: 'sequence.rollback', ...about('nf', branch), value: '000001' }))
      }
    }
    world.raise()
    const steps = finishJobs(world, () => world.failOver())
    return { steps, counters: world.rows().filter(([key]) => key.startsWith('c/')) }
  })
  t.strictSame([inSteps!.steps > 2, atOnce!.steps], [true, 0])
  t.strictSame(inSteps!.counters, atOnce!.counters)
  t.equal(inSteps!.counters.filter(([, row]) => 'monthEnds' in (row as object)).length, 3 * BRANCHES.length)
})

for (const stepMax of [STEP, 1_000]) {
  t.test(
    `after a failover, the checks find the lost row of each counter, with steps of ${stepMax}`,
    async (t) => {
      const world = new World({ stepMax })
      const client = world.open('erp')
      const table: Table = new Set()
      const postToEach = () => {
        for (const branch of BRANCHES) {
          const reserve = {
            op: 'sequence.reserve',
            ...about('nf', branch),
            spec: GAPLESS,
            database: DATABASE,
          }
          const { row, value } = granted(client.do(reserve as never)) as unknown as Drawn
          table.add(`${row!.counter} ${value}`)
          granted(client.do({ op: 'sequence.confirm', ...about('nf', branch), value } as never))
        }
        check(client, table)
      }
      postToEach()
      const standby = new Set(table)
      postToEach()
      check(client, standby, { timeline: '2' })
      t.equal(finishJobs(world, () => world.failOver()) > 0, stepMax === STEP)
      check(client, standby, { timeline: '2' })
      world.pass(DAY_MS)
      const [{ missing }] = world.ledger.numbers.troubledDatabases(world.wallMs) as [DatabaseView]
      t.strictSame(
        missing.map(({ from, to }) => `${from}..${to}`),
        BRANCHES.map(() => '000002..000002'),
      )
    },
  )
}

t.test('a call that found its namespace busy is executed when it is repeated', async (t) => {
  const { world } = company(STEP)
  granted(copy(tenant(world, 'erp')))
  const remote = world.openRemote('gateway')
  const draw = () => remote.call('ab', { op: 'sequence.reserve', ...about('nf', 'b1') })
  const first = draw()
  world.pass(8_000)
  t.equal(outcome(first ?? world.answerOf(remote, 1)), 'namespaceBusy')
  world.failOver()
  finishJobs(world)
  t.equal(outcome(draw()), 'ok')
})

const draw = (send: Tenant, branch = 'b1') => send({ op: 'sequence.reserve', ...about('nf', branch) })
const answersOf = ({ answers }: World, { session }: Tenant) =>
  answers
    .filter((one) => one.session === session)
    .map(({ result }) => (result.ok ? result.value.value : result.cause))

t.test('commands wait for a copy in their order, across failovers, and nobody else waits', async (t) => {
  const { world, retail, shop } = company(STEP)
  const [staging, impatient] = [tenant(world, 'staging'), tenant(world, 'staging')]
  granted(copy(staging))
  t.strictSame([draw(staging), draw(impatient), draw(staging)].map(outcome), ['waits', 'waits', 'waits'])
  granted(impatient({ op: 'request.cancel', request: 1 }))
  t.equal(outcome(retail({ op: 'sequence.close', owner: 'u', name: 'old' })), 'waits')
  t.strictSame([lock(staging, 'stock'), post(shop, 'nf'), draw(tenant(world, 'retail'))].map(outcome), [
    'ok',
    'ok',
    'ok',
  ])
  finishJobs(world, () => {
    world.failOver()
    world.ledger.checkInvariants()
  })
  t.strictSame(answersOf(world, staging), ['000005', '000006'])
  t.strictSame(answersOf(world, impatient), ['canceled'])
  t.equal(world.ledger.counts().waiting, 0)
})

t.test('a draw waits for the hold of a set-back, and for the acceptance', async (t) => {
  const { world } = company(STEP)
  setBack(world)
  const send = tenant(world, 'retail')
  t.equal(outcome(draw(send, 'b9')), 'waits')
  finishJobs(world)
  granted(accept(send))
  t.equal(outcome(draw(send, 'b9')), 'waits')
  finishJobs(world)
  t.strictSame(answersOf(world, send), ['sequenceHeld', '000005'])
})

t.test('a command waits for a job for a minute at most', async (t) => {
  const { world } = company(STEP)
  const staging = tenant(world, 'staging')
  copy(staging)
  draw(staging)
  world.pass(59_999)
  t.strictSame(answersOf(world, staging), [])
  world.pass(1)
  t.strictSame(answersOf(world, staging), ['namespaceBusy'])
})

t.test("a session is closed beside another tenant's long copy, and not after it", async (t) => {
  const { world } = company(STEP)
  const job = tenant(world, 'shop')
  for (let at = 0; at <= STEP; at += 1) granted(lock(job, `item${at}`))
  granted(copy(tenant(world, 'staging')))
  granted(job({ op: 'session.close' }))
  const read = () => outcome(world.query({ op: 'sequence.list', namespace: 'staging', prefix: '', limit: 9 }))
  const states = new Set<string>()
  finishJobs(world, () => states.add(`${world.ledger.sessions.isClosing(job.session)} ${read()}`))
  t.strictSame([...states], ['true namespaceBusy', 'false namespaceBusy'])
})

t.test('a counter that a client claims during the acceptance stays held', async (t) => {
  const { world, retail } = company(STEP)
  const { row } = granted(retail({ op: 'sequence.reserve', ...about('nf', 'b9'), database: 1 })) as {
    row: { counter: string }
  }
  setBack(world)
  finishJobs(world)
  const admin = tenant(world, 'retail')
  granted(accept(admin))
  admin({ op: 'sequence.checkTable', database: 1, committed: [{ counter: row.counter, value: '000040' }] })
  finishJobs(world)
  t.strictSame(
    ['b8', 'b9'].map((branch) => outcome(post(admin, 'nf', branch))),
    ['ok', 'sequenceHeld'],
  )
})

t.test('a backup from the middle of a job is restored with nothing left to do', async (t) => {
  const { world, retail } = company(STEP)
  retail({ op: 'session.close' })
  copy(tenant(world, 'staging'))
  const members = [{ id: 1, name: 'n1', peer: 'n1:1', client: 'n1:2' }]
  const restoration = {
    incarnation: '2-ab',
    index: world.ledger.index,
    term: 1,
    wallMs: world.wallMs,
    by: 'ana',
    members,
  }
  const { rows, held } = restored(world.ledger.rows(), restoration)
  t.strictSame([rows.filter(({ key }) => /^[Ysrlf]\//.test(key)), held], [[], 2 * BRANCHES.length + 1])
})

t.test('a claim finds its counter, whatever its names look like in the table', async (t) => {
  const world = new World()
  const before = tenant(world, 'erp')
  const places = [
    ['nota fiscal', 'São Paulo'],
    ['nota_fiscal', 'S_o Paulo'],
    ['x'.repeat(100), '1'],
    ['nf', 'y'.repeat(64)],
    ['nf', ''],
  ] as const
  const counters = places.map(([name, branch]) => {
    const { row } = granted(
      before({ op: 'sequence.reserve', ...about(name, branch), spec: GAPLESS, database: 1 }),
    )
    return (row as { counter: string }).counter
  })
  setBack(world)
  const admin = tenant(world, 'erp')
  granted(accept(admin))
  admin({
    op: 'sequence.checkTable',
    database: 1,
    committed: counters.map((counter) => ({ counter, value: '000040' })),
  })
  t.strictSame(
    places.map(([name, branch]) => granted(admin({ op: 'sequence.reserve', ...about(name, branch) })).value),
    places.map(() => '000041'),
  )
})
