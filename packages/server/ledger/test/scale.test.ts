// Needs: time
// Counts work, not time: the function calls of a request in a ledger, and in one that is ten times as large.
import { Session } from 'node:inspector/promises'
import t from 'tap'

const inspector = new Session()
inspector.connect()
await inspector.post('Profiler.enable')
await inspector.post('Profiler.startPreciseCoverage', { callCount: true })
// Only functions that are compiled from now on are counted.
const { granted, World } = await import('./kit.ts')
const { finishJobs, lock, post, runaways, setBack, tenant } = await import('./tenant-kit.ts')

const SIZES = [200, 2_000]
const stepMax = 50

async function callsOf(work: () => unknown): Promise<number> {
  await inspector.post('Profiler.takePreciseCoverage')
  work()
  const { result } = await inspector.post('Profiler.takePreciseCoverage')
  return result
    .filter(({ url }) => /ledger\/dist\/src|protocol\/dist\/src|sorted-btree/.test(url))
    .flatMap(({ functions }) => functions)
    .reduce((sum, { ranges }) => sum + ranges[0]!.count, 0)
}

/** The calls of each request beside a neighbor with `size` counters, doubts, open numbers, locks and codes. */
async function callsBeside(size: number): Promise<Map<string, number>> {
  const world = new World({ stepMax })
  const [retail, billing, small] = [tenant(world, 'retail'), tenant(world, 'billing'), tenant(world, 'small')]
  for (let at = 0; at < size; at += 1) {
    post(retail, 'receipt', `till-${at}`, { database: 1 })
    for (const grow of [runaways.numbers, runaways.locks, runaways.codes]) grow(billing, at)
  }
  retail({ op: 'sequence.configure', name: 'receipt', mustFile: true })
  post(small, 'nf', undefined, { database: 2 })
  const calls = new Map<string, number>()
  const count = async (name: string, work: () => unknown) => calls.set(name, await callsOf(work))
  const steps = async (name: string) => {
    world.pass(20)
    await count(`a step of ${name}`, () => world.pass(20))
    finishJobs(world)
  }
  const read = (op: string, more = {}) =>
    count(op, () => granted(world.query({ op, namespace: 'small', prefix: '', limit: 9, ...more } as never)))
  await read('lock.list')
  await read('code.list')
  await read('sequence.inDoubt', { database: 2, reserved: true })
  const results = [{ company: '01', branch: 'till-1', documents: 1, differences: 0, inFlight: 0 }]
  await count('sequence.reconciled', () =>
    granted(retail({ op: 'sequence.reconciled', name: 'receipt', branch: 'till-1', results })),
  )
  billing({ op: 'session.close' })
  await steps('the end of a session')
  await read('sequence.list', { only: 'attention' })
  await count('a page of many doubts', () =>
    granted(world.query({ op: 'sequence.inDoubt', namespace: 'billing', prefix: '', database: 9, limit: 9 })),
  )
  await count('a counter with many doubts', () =>
    granted(world.query({ op: 'sequence.list', namespace: 'billing', prefix: '', limit: 9 })),
  )
  await read('sequence.reconciliations')
  await read('sequence.databases')
  await read('sequence.evidence')
  await count('sequence.inDoubt beside doubts', () =>
    world.query({ op: 'sequence.inDoubt', namespace: 'small', prefix: '', limit: 9 }),
  )
  await count('a later page', () =>
    world.query({ op: 'sequence.list', namespace: 'retail', prefix: '', after: 'r', limit: 9 }),
  )
  await count('the gaps to declare', () => world.ledger.numbers.unfiledGaps(world.wallMs))
  await count('a document and a lock', () => [
    post(small, 'nf', undefined, { database: 2 }),
    lock(small, 'stock'),
  ])
  await count('a check of many new numbers', () =>
    granted(retail({ op: 'sequence.checkTable', database: 1 })),
  )
  await count('a new database', () => small({ op: 'sequence.checkTable', database: 3 }))
  const staging = tenant(world, 'staging')
  await count('sequence.copy', () => granted(staging({ op: 'sequence.copy', from: 'retail', database: 4 })))
  await steps('a copy')
  await count('cluster.setBack', () => setBack(world))
  await steps('a hold')
  const admin = tenant(world, 'retail')
  const committed = [{ counter: 'receipt/01/unknown/#0000000000000000', value: '000001' }]
  await count('a claim', () => granted(admin({ op: 'sequence.checkTable', database: 1, committed })))
  await count('sequence.accept', () =>
    granted(admin({ op: 'sequence.accept', owner: '', name: '', reason: 'compared' })),
  )
  await steps('an acceptance')
  return calls
}

const [few, many] = [await callsBeside(SIZES[0]!), await callsBeside(SIZES[1]!)]

/** The calls for queueing `size` requests with a common name, each inside a lock that somebody waits for. */
function callsOfQueue(size: number, field: string, isOneOuter: boolean, isList: boolean): Promise<number> {
  const world = new World()
  const [erp, other] = [tenant(world, 'erp'), tenant(world, 'erp')]
  const request = { op: 'lock.acquire', waitMs: -1, priority: 0, call: 'block' }
  let tasks = 0
  const ask = (send: typeof erp, names: string[], more = {}) =>
    send({
      ...request,
      owner: `task ${++tasks}`,
      locks: names.map((name) => ({ name, mode: 'exclusive' })),
      ...more,
    })
  const tokens = Array.from({ length: isOneOuter ? 1 : size }, (_, at) => {
    const { token } = granted(ask(erp, [`order/${at}`]))
    ask(other, [`order/${at}`])
    return token
  })
  return callsOf(() => {
    for (let at = 0; at < size; at++)
      ask(erp, isList ? ['stock', `item/${at}`] : ['stock'], { [field]: [tokens[at % tokens.length]] })
  })
}

const queues: [string, number, number][] = []
for (const field of ['proofs', 'hints']) {
  for (const [isOneOuter, isList] of [
    [true, false],
    [false, false],
    [true, true],
    [false, true],
  ] as const) {
    const name = `${field}, ${isOneOuter ? 'one outer lock' : 'an outer lock each'}${isList ? ', lists' : ''}`
    const callsAt = (size: number) => callsOfQueue(size, field, isOneOuter, isList)
    queues.push([name, await callsAt(SIZES[0]!), await callsAt(SIZES[1]!)])
  }
}
await inspector.post('Profiler.stopPreciseCoverage')

t.test('ten times the nested requests in a queue cost at most 15 times the work', async (t) => {
  for (const [name, short, long] of queues)
    t.ok(short > 0 && long <= 15 * short, `${name}: ${short} and ${long} calls`)
})

t.test('ten times the rows do not make twice the work', async (t) => {
  for (const [name, calls] of few)
    t.ok(calls > 0 && many.get(name)! < 2 * calls, `${name}: ${calls} and ${many.get(name)} calls`)
})
