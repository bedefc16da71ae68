// Needs: time
// The frozen memory rule of feature level 7, and the limits that count things.
import t from 'tap'
import type { Result } from '../src/index.ts'
import { GAPLESS, granted, outcome, World } from './kit.ts'
import { about, lock, MIB, measure, openSession, post, runaways, type Tenant, tenant } from './tenant-kit.ts'

/** Its budget is 0.4 MiB. */
const HEAP = 4 * MIB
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

function shareOf(world: World): number {
  const { usedBytes, budgetBytes } = world.ledger.capacity()
  return usedBytes / budgetBytes!
}

for (const [kind, grow] of Object.entries(runaways)) {
  t.test(`${kind} that run away are refused, and all other work goes on`, async (t) => {
    const world = measure(new World({}, 7), HEAP)
    const [wild, sameNamespace, shop] = ['wild', 'wild', 'shop'].map((name) => tenant(world, name))
    post(sameNamespace!, 'nf', 'monday')
    let warnedAt: number | undefined
    const { count, refusal } = untilRefused((at) => {
      if (world.ledger.capacity().largest.length > 0) warnedAt ??= at
      return grow(wild!, at)
    })
    t.strictSame(refusal, { ok: false, cause: 'memoryExceeded', detail: { namespace: 'wild', kind } })
    t.ok(warnedAt! < 0.7 * count, `the warning comes early: after ${warnedAt} of ${count}`)
    t.ok(shareOf(world) > 0.75 && shareOf(world) < 0.9, `it has got ${shareOf(world)} of the budget`)
    world.failOver()
    t.equal(outcome(grow(wild!, count)), 'memoryExceeded', 'also with the next leader')
    t.ok(world.ledger.capacity().largest.some((one) => one.kind === kind && one.isRefused))
    t.strictSame(
      world.ledger.stops(world.wallMs).map(({ service }) => service),
      kind === 'locks' || kind === 'codes' ? ['locks'] : [],
    )
    t.strictSame(workday(shop!, 'monday'), WORKS)
    t.strictSame(workday(tenant(world, 'new'), 'monday'), WORKS)
    if (kind !== 'numbers')
      t.equal(outcome(post(sameNamespace!, 'nf', 'monday')), 'ok', 'an existing counter')
    t.equal(
      outcome(
        tenant(world, 'wild')({ op: 'session.end', session: wild!.session, reason: 'it has run away' }),
      ),
      'ok',
    )
    world.failOver()
    world.ledger.checkInvariants()
  })
}

t.test('a namespace that runs away in every way leaves room for the others', async (t) => {
  const world = measure(new World({}, 7), 4 * HEAP)
  const shop = tenant(world, 'shop')
  for (const grow of Object.values(runaways)) {
    const wild = tenant(world, 'wild')
    untilRefused((at) => grow(wild, at))
  }
  t.ok(shareOf(world) < 1, `${shareOf(world)} of the budget`)
  t.strictSame([workday(shop, 'monday'), workday(tenant(world, 'new'), 'monday')], [WORKS, WORKS])
})

t.test('namespaces that run away leave room for those that exist', async (t) => {
  const world = measure(new World({}, 7), HEAP)
  const shop = tenant(world, 'shop')
  post(shop, 'nf')
  const { refusal } = untilRefused((at) => {
    const send = tenant(world, `order-${at}`)
    const result = post(send, 'nf')
    send({ op: 'session.close' })
    return result
  })
  t.match(refusal, { cause: 'memoryExceeded' })
  t.strictSame(workday(shop, 'monday'), WORKS)
  t.match(untilRefused((at) => openSession(world, `empty-${at}`)).refusal, { cause: 'memoryExceeded' })
})

t.test('when equal tenants have filled the budget, their existing counters go on', async (t) => {
  const world = measure(new World({}, 7), 4 * HEAP)
  const tenants = Array.from({ length: 100 }, (_, at) => tenant(world, `tenant-${at}`))
  untilRefused((at) => post(tenants[at % 100]!, 'nf', String(at)))
  t.ok(shareOf(world) > 0.98, `${shareOf(world)} of the budget`)
  t.strictSame(new Set(tenants.flatMap((send, at) => workday(send, String(at)))), new Set(['ok']))
})

t.test('a state above the budget opens whole, and a larger heap ends the refusal', async (t) => {
  const world = new World({}, 6)
  const [wild, shop] = [tenant(world, 'wild'), tenant(world, 'shop')]
  for (let at = 0; at < 1_000; at += 1) runaways.sequences(wild, at)
  world.raise(7).failOver()
  measure(world, HEAP)
  t.equal(world.ledger.counts().sequences, 1_000)
  t.strictSame(
    [1_000, 7].map((at) => outcome(runaways.sequences(wild, at))),
    ['memoryExceeded', 'ok'],
  )
  t.strictSame(workday(shop, 'monday'), WORKS)
  const { budgetBytes } = world.ledger.capacity()
  t.equal(measure(world, HEAP).ledger.capacity().budgetBytes, budgetBytes, 'the same heap gives no more')
  measure(world, 128 * MIB)
  t.strictSame([outcome(runaways.sequences(wild, 1_000)), world.ledger.capacity().largest], ['ok', []])
})

t.test('a bundle at the limit takes all or nothing', async (t) => {
  const world = measure(new World({}, 7), HEAP)
  const send = tenant(world, 'wild')
  const { count } = untilRefused((at) => {
    const parts = Array.from({ length: 16 }, (_, part) => ({
      op: 'lock.acquire',
      locks: [{ name: `${at}/${part}`, mode: 'exclusive' }],
    }))
    return send({ op: 'bundle', owner: 'u', parts, waitMs: 0 })
  })
  t.equal(world.ledger.counts().locks, 16 * count)
})

t.test('the report names how most of the names begin', async (t) => {
  const patternOf = (nameAt: (at: number) => string, branchAt?: (at: number) => string) => {
    const world = measure(new World({}, 7), HEAP)
    const send = tenant(world, 'shop')
    for (const name of ['a', 'nf', 'order', 'z']) post(send, name)
    untilRefused((at) => post(send, nameAt(at), branchAt?.(at)))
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

t.test('from level 7, each namespace has its own limits of sessions, names and open numbers', async (t) => {
  const outcomesAt = (level: number) => {
    const world = new World({ doubtsMax: 5, namesMax: 3, sessionsMax: 3 }, level)
    const [utility, shop] = [tenant(world, 'utility'), tenant(world, 'shop')]
    const fill = (grow: (send: Tenant, at: number) => Result | undefined) => {
      const { count, refusal } = untilRefused((at) => grow(utility, at))
      return `${count} ${outcome(refusal)}, ${outcome(grow(shop, 0))}`
    }
    const outcomes = [runaways.numbers, runaways.locks, runaways.codes].map(fill)
    outcomes.push(fill((send) => openSession(world, send === shop ? 'shop' : 'utility')))
    return {
      outcomes,
      near: world.ledger.capacity().nearLimits.map(({ namespace, limit }) => `${namespace} ${limit}`),
    }
  }
  t.strictSame(outcomesAt(7), {
    outcomes: [
      '5 doubtsExceeded, ok',
      '3 namesExceeded, ok',
      '3 namesExceeded, ok',
      '2 sessionsExceeded, ok',
    ],
    near: ['utility sessionsMax', 'utility doubtsMax'],
  })
  t.equal(outcomesAt(6).outcomes[0], '5 doubtsExceeded, doubtsExceeded')
})

t.test('from level 7, other records push out neither a difference nor the digest of a report', async (t) => {
  const keptAt = (level: number) => {
    const world = new World({}, level)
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
      world.ledger.attested(digest as string) !== undefined,
    ]
    world.pass(12 * 366 * 86_400_000)
    other({ op: 'sequence.attest', ...about('nf') })
    return [...kept, world.ledger.attested(digest as string) !== undefined]
  }
  t.strictSame(
    [keptAt(7), keptAt(6)],
    [
      [1, true, false],
      [0, false, false],
    ],
  )
})

t.test('numbers that memory leaves unchecked are reported, and a neighbor is still checked', async (t) => {
  const world = measure(new World({}, 7), HEAP)
  const [retail, shop] = [tenant(world, 'retail'), tenant(world, 'shop')]
  const viewOf = (namespace: string) =>
    (granted(world.query({ op: 'sequence.databases', namespace, limit: 9 })).databases as object[])[0]
  for (let till = 0; till < 200; till += 1) post(retail, 'receipt', String(till), { database: 1 })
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
