// Needs: time
// Losses that the check of a table finds.
import t from 'tap'
import { GAPLESS, granted, outcome, SCOPE } from './kit.ts'
import { check, DATABASE, DAY_MS, type Drawn, open, type Table } from './table-kit.ts'

t.test('new documents on a promoted standby do not hide what it has lost', async (t) => {
  const { world, a, b, draw, settle, post, missing } = open()
  const primary: Table = new Set()
  post(primary, 300)
  check(a, primary)
  const standby = new Set(primary)
  post(primary, 20)
  check(a, primary)
  post(primary, 5)
  const [unknown, failed] = [draw(), draw()]
  post(standby, 40)
  world.failOver()
  t.equal(check(b, standby), 'checked')
  t.strictSame(missing(), ['000301..000325'])
  t.equal(
    settle('rollback', unknown, { database: DATABASE }, b).held,
    true,
    'also for a client of an earlier release',
  )
  settle('rollback', failed, { database: DATABASE, evidence: 'notCommitted' })
  world.failOver()
  t.strictSame(missing(), ['000301..000325', '000326..000326?'])
  const next = draw()
  t.equal(next.value, failed.value)
  t.equal(settle('rollback', next, { database: DATABASE }).held, undefined, 'later numbers return')
  a.do({ op: 'sequence.acceptDatabase', database: DATABASE, reason: 'entered again' })
  settle('confirm', unknown, {}, b)
  check(a, standby)
  t.strictSame(missing(), [])
})

for (const digits of ['decimal', 'soma1']) {
  t.test(`${digits}: scattered losses are named exactly, until the right backup is restored`, async (t) => {
    const start = digits === 'decimal' ? '000901' : '999901'
    const { a, post, view } = open({ ...GAPLESS, digits, start })
    const table: Table = new Set()
    const numbers = post(table, 600)
    check(a, table)
    const lost = numbers.filter((_, at) => at % 7 === 0).map(({ value }) => value)
    const restored = new Set(
      [...table].filter((row) => !row.startsWith('#') && !lost.includes(row.slice(-6))),
    )
    check(a, restored)
    t.strictSame(
      view().missing.map(({ from, to }) => [from, to]),
      lost.map((value) => [value, value]),
    )
    check(a, table)
    t.strictSame(view().missing, [])
  })
}

t.test('beyond 20,000 ranges, the report of a loss says that it is incomplete', async (t) => {
  for (const turns of [100, 20_001]) {
    const { a, post, view } = open()
    const table: Table = new Set()
    post(table, 3)
    check(a, table)
    const backup = new Set(table)
    for (let turn = 0; turn < turns; turn++) {
      post(table)
      post(new Set(), 1, DATABASE + 1)
      // A session keeps only so many answers that are not acknowledged.
      a.do({ op: 'session.renew' }, [a.id - 3, a.id - 2, a.id - 1, a.id])
    }
    check(a, backup)
    t.not(view().missing.length, 0)
    t.equal(view().isIncomplete, turns > 20_000)
  }
})

t.test('neighbors are one range, and the confirmed numbers come before the doubts', async (t) => {
  const { a, b, draw, settle, post, missing } = open()
  const primary: Table = new Set()
  check(a, primary)
  const standby = new Set(primary)
  const unknown = [draw(), draw(), draw()]
  post(primary, 2)
  unknown.push(draw())
  check(b, standby, { timeline: '2' })
  for (const number of unknown) settle('rollback', number, { database: DATABASE }, b)
  t.strictSame(missing(), ['000004..000005', '000001..000003?', '000006..000006?'])
})

t.test('another timeline holds a number of which nobody knows the end', async (t) => {
  const { a, b, draw, settle } = open()
  const table: Table = new Set()
  check(a, table)
  const [before, number] = [draw(), draw()]
  check(b, table)
  t.equal(settle('rollback', before, { database: DATABASE }, b).held, undefined)
  check(b, table, { timeline: '2' })
  t.equal(settle('rollback', number, { database: DATABASE }, b).held, true)
})

t.test('a lagging replica gives no result, and no alarm', async (t) => {
  const { a, post, missing } = open()
  const table: Table = new Set()
  check(a, table)
  const reads = new Set(table)
  post(table, 3)
  t.equal(check(a, table, { reads }), 'unread')
  t.equal(check(a, table), 'checked')
  t.strictSame(missing(), [])
})

for (const start of ['samePlace', 'otherServer'] as const) {
  t.test(`${start}: a copy is refused while its original is in use`, async (t) => {
    const { a, b, post, missing } = open()
    const table: Table = new Set()
    check(a, table)
    const copy = new Set(table)
    post(table, 2)
    check(a, table)
    t.equal(check(b, copy, { start, onWait: () => check(a, table) }), 'copy')
    t.strictSame(missing(), [])
    t.equal(check(b, copy, { start }), start === 'samePlace' ? 'checked' : 'copy', 'the original is silent')
    t.equal(check(a, table, { start: 'samePlace' }), 'checked', 'the original always starts')
  })
}

t.test('a complete table on another server is a failover, and two live ones are reported', async (t) => {
  const { a, b, post, view } = open()
  const table: Table = new Set()
  post(table, 2)
  check(a, table)
  t.equal(check(b, new Set(table), { start: 'otherServer', onWait: () => check(a, table) }), 'copy')
  const other = new Set(table)
  t.equal(check(b, other, { start: 'otherServer' }), 'checked')
  t.strictSame([view().missing, view().twinMs], [[], undefined])
  check(a, table)
  check(b, other)
  t.type(view().twinMs, 'number')
})

t.test('a second database is reported until it is accepted', async (t) => {
  const { a, post, view, missing } = open()
  const [table, other]: Table[] = [new Set(), new Set()]
  for (let turn = 0; turn < 150; turn++) {
    post(table!)
    post(other!, 1, 8)
  }
  check(a, table!)
  t.strictSame([missing(), view().second], [[], undefined])
  t.strictSame([view(8).second?.first, view(8).second?.drawn.length], [DATABASE, 150])
  a.do({ op: 'sequence.acceptDatabase', database: 8, reason: 'the branch' })
  t.equal(view(8).second, undefined)
})

t.test('rows that may be pruned are not missed', async (t) => {
  const { world, post, missing } = open()
  const table: Table = new Set()
  post(table, 3)
  world.pass(61 * DAY_MS)
  check(world.open('c'), new Set())
  t.strictSame(missing(), [])
})

t.test('a mark that the cluster has forgotten shows that the cluster is behind', async (t) => {
  const { world, a, view } = open()
  const table: Table = new Set()
  check(a, table)
  const { counter, value } = view().mark!
  table.add(`${counter} ${String(Number(value) + 500).padStart(15, '0')}`)
  world.pass(1_000)
  check(a, table)
  t.type(view().aheadMs, 'number')
})

for (const isNoticed of [true, false]) {
  t.test(`a table that is ahead of the cluster is not called emptied (noticed: ${isNoticed})`, async (t) => {
    const { world, a, view } = open()
    world.ledger.applyDuty({ op: 'marks.begun', key: 'secret', nonce: 'aa' })
    check(a, new Set())
    const { counter, value } = view().mark!
    const table = new Set([`${counter} ${String(Number(value) + 500).padStart(15, '0')}`])
    world.pass(60_000)
    if (isNoticed) {
      const { epoch } = world.ledger.recovery.position!
      world.begin()
      world.ledger.applyDuty({
        op: 'cluster.setBack',
        witness: 'a',
        members: [],
        aheadMs: world.wallMs,
        epoch,
      })
      world.pass(1_000)
    }
    check(world.open('c'), table, { start: 'samePlace' })
    t.strictSame([view().isEmptied, view().aheadMs === undefined], [false, isNoticed])
  })
}

t.test('a table that level 6 found empty counts as emptied', async (t) => {
  const { world, a, post, view, missing } = open(GAPLESS, 6)
  check(a, new Set())
  const table: Table = new Set()
  check(a, table)
  post(table, 2)
  check(a, table)
  const standby = new Set(table)
  post(table)
  check(a, standby)

  const anew: Table = new Set()
  for (let round = 0; round < 3; round++) check(a, anew)
  t.strictSame([view().isEmptied, missing()], [true, ['000001..000003']])
  world.raise()
  check(a, anew)
  t.strictSame([view().emptied?.numbers[0]?.count, missing()], [3, []], 'after the upgrade')
})

t.test('such a mark holds the counters that another database shares, and no others', async (t) => {
  const { world, a, draw, settle, post, view } = open()
  const table: Table = new Set()
  post(table)
  post(new Set(), 1, DATABASE + 1)
  const own = granted(a.reserve('u', 'own', { spec: GAPLESS, database: DATABASE })) as unknown as Drawn
  table.add(`${own.row!.counter} ${own.value}`)
  settle('confirm', own, { name: 'own' })
  const [unknown, returned] = [draw(), draw()]
  settle('rollback', returned)
  check(a, table)
  const { counter, value } = view().mark!
  table.add(`${counter} ${String(Number(value) + 500).padStart(15, '0')}`)
  world.pass(1_000)
  check(a, table)
  world.failOver()
  t.equal(outcome(a.reserve('u', 'nf')), 'sequenceHeld')
  t.equal(outcome(a.reserve('u', 'own')), 'ok')
  settle('rollback', unknown, { database: DATABASE })
  a.do({ op: 'sequence.set', owner: 'u', name: 'nf', scope: SCOPE, value: returned.value, reason: 'checked' })
  world.pass(1_000)
  check(a, table)
  t.equal(draw().value, '000005', 'the lost time may have used the numbers that were open or free')
})
