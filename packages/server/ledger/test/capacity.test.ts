// Needs: time
// The memory limits that the leader sets, and the limits that count things. node/memory-guard tests when it sets them.
import t from 'tap'
import type { Result } from '../src/index.ts'
import { GAPLESS, granted, outcome, SCOPE, World } from './kit.ts'
import { about, lock, MIB, measure, openSession, post, runaways, type Tenant, tenant } from './tenant-kit.ts'

const RUN_MAX = 10_000

function untilRefused(grow: (at: number) => Result | undefined): { count: number; refusal: Result } {
  for (let count = 0; count < RUN_MAX; count += 1) {
    const refusal = grow(count)
    if (refusal?.ok === false) return { count, refusal }
  }
  throw new Error(`nothing was refused in ${RUN_MAX} requests`)
}

/** What an ERP does on any day. */
const workday = (send: Tenant, day: string) =>
  [post(send, 'nf', day), lock(send, day), send({ op: 'lock.release', owner: 'u', names: [day] })].map(
    outcome,
  )
const WORKS = ['ok', 'ok', 'ok']

/** The leader refuses more data of this kind in the namespace. Without a kind, it ends all limits. */
function limit(world: World, namespace: string, kind?: string): void {
  world.begin()
  const limits = kind === undefined ? [] : [{ namespace, kind, bytes: 0, roomBytes: 0 }]
  world.ledger.applyDuty({ op: 'memory.limited', limits })
}

for (const [kind, grow] of Object.entries(runaways)) {
  t.test(`${kind} that are limited are refused, and all other work goes on`, async (t) => {
    const world = new World()
    const [wild, sameNamespace, shop] = ['wild', 'wild', 'shop'].map((name) => tenant(world, name))
    post(sameNamespace!, 'nf', 'monday')
    for (let at = 0; at < 100; at += 1) grow(wild!, at)
    limit(world, 'wild', kind)
    const refusal = { ok: false, cause: 'memoryExceeded', detail: { namespace: 'wild', kind } }
    t.strictSame(grow(wild!, 100), refusal)
    world.failOver()
    t.strictSame(grow(wild!, 100), refusal, 'also with the next leader')
    t.ok(world.ledger.capacity().largest.some((one) => one.kind === kind && one.isRefused))
    t.strictSame(
      world.ledger.stops(world.wallMs).map(({ service }) => service),
      kind === 'locks' || kind === 'codes' ? ['locks'] : [],
    )
    t.strictSame(workday(shop!, 'monday'), WORKS)
    t.strictSame(workday(tenant(world, 'new'), 'monday'), WORKS)
    if (kind !== 'numbers')
      t.equal(outcome(post(sameNamespace!, 'nf', 'monday')), 'ok', 'an existing counter')
    const end = { op: 'session.end', session: wild!.session, reason: 'it has run away' }
    t.equal(outcome(tenant(world, 'wild')(end)), 'ok')
    world.failOver()
    world.ledger.checkInvariants()
    limit(world, 'wild')
    t.equal(outcome(grow(sameNamespace!, 101)), 'ok', 'the limit has ended')
  })
}

t.test('the budget has room for the data that exists, and the same heap gives no more', async (t) => {
  const world = new World()
  const wild = tenant(world, 'wild')
  for (let at = 0; at < 1_000; at += 1) runaways.sequences(wild, at)
  const { usedBytes, budgetBytes } = measure(world, 4 * MIB).ledger.capacity()
  t.ok(budgetBytes! > usedBytes && usedBytes > 0.4 * MIB, `${usedBytes} of ${budgetBytes} bytes`)
  runaways.sequences(wild, 1_000)
  t.equal(measure(world, 4 * MIB).ledger.capacity().budgetBytes, budgetBytes)
  t.strictSame(measure(world, 128 * MIB).ledger.capacity().largest, [])
})

t.test('a bundle with a limited part takes nothing', async (t) => {
  const world = new World()
  const send = tenant(world, 'wild')
  limit(world, 'wild', 'sequences')
  const parts = [
    { op: 'lock.acquire', locks: [{ name: 'stock', mode: 'exclusive' }] },
    { op: 'sequence.reserve', name: 'nf', scope: SCOPE, spec: GAPLESS },
  ]
  t.equal(outcome(send({ op: 'bundle', owner: 'u', parts, waitMs: 0 })), 'memoryExceeded')
  t.equal(world.ledger.counts().locks, 0)
})

t.test('the report names how most of the names begin', async (t) => {
  const patternOf = (nameAt: (at: number) => string, branchAt?: (at: number) => string) => {
    const world = new World()
    const send = tenant(world, 'shop')
    for (const name of ['a', 'nf', 'order', 'z']) post(send, name)
    for (let at = 0; at < 300; at += 1) post(send, nameAt(at), branchAt?.(at))
    limit(world, 'shop', branchAt ? 'counters' : 'sequences')
    return world.ledger.capacity().largest.find(({ isRefused }) => isRefused)?.pattern
  }
  const hex = (at: number) => (Math.imul(at + 1, 0x9e3779b1) >>> 0).toString(16)
  t.equal(
    patternOf((at) => `item-of-order-${900_000 + at}`),
    'item-of-order-*',
  )
  t.equal(
    patternOf((at) => `pedido:${hex(at)}:itens`),
    'pedido:*',
  )
  t.equal(patternOf(hex), '*')
  t.equal(
    patternOf(
      () => 'nf',
      (at) => `till-${at}`,
    ),
    'nf/01/till-*',
  )
})

t.test('each namespace has its own limits of sessions, names and open numbers', async (t) => {
  const world = new World({ doubtsMax: 5, namesMax: 3, sessionsMax: 3 })
  const [utility, shop] = [tenant(world, 'utility'), tenant(world, 'shop')]
  const fill = (grow: (send: Tenant, at: number) => Result | undefined) => {
    const { count, refusal } = untilRefused((at) => grow(utility, at))
    return `${count} ${outcome(refusal)}, ${outcome(grow(shop, 0))}`
  }
  const outcomes = [runaways.numbers, runaways.locks, runaways.codes].map(fill)
  outcomes.push(fill((send) => openSession(world, send === shop ? 'shop' : 'utility')))
  t.strictSame(outcomes, [
    '5 doubtsExceeded, ok',
    '3 namesExceeded, ok',
    '3 namesExceeded, ok',
    '2 sessionsExceeded, ok',
  ])
  t.strictSame(
    world.ledger.capacity().nearLimits.map(({ namespace, limit }) => `${namespace} ${limit}`),
    ['utility sessionsMax', 'utility doubtsMax'],
  )
})

t.test('other records push out neither a difference nor the digest of a report', async (t) => {
  const world = new World()
  const [shop, other] = [tenant(world, 'shop'), tenant(world, 'other')]
  const result = (branch: string, differences: number) => ({
    company: '01',
    branch,
    documents: 2,
    differences,
    inFlight: 0,
  })
  for (const send of [shop, other]) post(send, 'nf')
  shop({ op: 'sequence.reconciled', name: 'nf', results: [result('0101', 1)] })
  const { digest } = granted(shop({ op: 'sequence.attest', ...about('nf') }))
  other({
    op: 'sequence.reconciled',
    name: 'nf',
    results: Array.from({ length: 10_000 }, (_, at) => result(`b${at}`, 0)),
  })
  for (let count = 0; count < 10_000; count += 1) other({ op: 'sequence.attest', ...about('nf') })
  const { reconciliations } = granted(
    world.query({ op: 'sequence.reconciliations', namespace: 'shop', prefix: '', limit: 9 }),
  )
  const kept = [
    (reconciliations as unknown[]).length,
    world.ledger.numbers.attested(digest as string) !== undefined,
  ]
  world.pass(12 * 366 * 86_400_000)
  other({ op: 'sequence.attest', ...about('nf') })
  t.strictSame([...kept, world.ledger.numbers.attested(digest as string) !== undefined], [1, true, false])
})

t.test('numbers that memory leaves unchecked are reported, and a neighbor is still checked', async (t) => {
  const world = new World()
  const [retail, shop] = [tenant(world, 'retail'), tenant(world, 'shop')]
  const viewOf = (namespace: string) =>
    (granted(world.query({ op: 'sequence.databases', namespace, limit: 9 })).databases as object[])[0]
  post(retail, 'receipt', 'first', { database: 1 })
  limit(world, 'retail', 'checks')
  post(retail, 'receipt', 'second', { database: 1 })
  retail({ op: 'sequence.checkTable', database: 1 })
  t.match(viewOf('retail'), { unchecked: { failure: 'memoryExceeded' } })
  t.strictSame(
    granted(retail({ op: 'sequence.checkTable', database: 2 })),
    {},
    'a further database gets no verdict',
  )
  for (let count = 0; count < 3; count += 1) post(shop, 'nf', undefined, { database: 3, spec: GAPLESS })
  let { task } = granted(shop({ op: 'sequence.checkTable', database: 3 })) as { task?: { spans: unknown[] } }
  while (task)
    ({ task } = granted(
      shop({ op: 'sequence.checkTable', database: 3, task, counts: task.spans.map(() => 0) }),
    ) as never)
  t.match(viewOf('shop'), { missing: [{ count: 3 }], unchecked: undefined })
})
