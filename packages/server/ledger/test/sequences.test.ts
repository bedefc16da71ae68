import type { CommandRequest, RequestOf } from '@tranca/protocol'
import * as fc from 'fast-check'
import t from 'tap'
import type { SequenceSpec } from '../src/contract.ts'
import { advance, countAfter, countBetween, reaches, successor } from '../src/sequence/digits.ts'
import { periodOf } from '../src/sequence/period.ts'
import { FAST, GAPLESS, granted, outcome, refused, SCOPE, seeded, World } from './kit.ts'

const soma1: SequenceSpec = { ...FAST, digits: 'soma1', width: 3, start: '001' }

await t.test('Soma1: the order of the values', async (t) => {
  const table: [string, string | undefined][] = [
    ['000', '001'],
    ['009', '010'],
    ['998', '999'],
    ['999', '99A'],
    ['99Z', '9A0'],
    ['9A0', '9A1'],
    ['9ZZ', 'A00'],
    ['A09', 'A0A'],
    ['AZZ', 'B00'],
    ['ZZZ', undefined],
    ['0A1', '0A2'],
    ['0ZZ', '100'],
    ['9', 'A'],
    ['Z', undefined],
  ]
  for (const [value, next] of table) t.equal(successor(value, 'soma1'), next, `${value} -> ${next}`)
  t.equal(successor('999', 'decimal'), undefined)
  t.equal(successor('099', 'decimal'), '100')
})

await t.test('Soma1: capacities, and AAZ is the 2 357th value', async (t) => {
  const capacity = (width: number) => countBetween('0'.repeat(width), 'Z'.repeat(width), 'soma1')
  t.equal(capacity(2), 1_062n)
  t.equal(capacity(3), 35_658n)
  t.equal(capacity(6), 1_618_038_306n)
  t.equal(advance('000', 2_357n, 'soma1'), 'AAZ')
  t.equal(countAfter('000', 'decimal'), 999n)
})

await t.test('Soma1: strictly increasing in ASCII, and arithmetic agrees with single steps', async (t) => {
  for (const start of ['00', '0A', '1Z', '9A', 'A0']) {
    const values = [start]
    for (let next = successor(start, 'soma1'); next !== undefined; next = successor(next, 'soma1')) {
      values.push(next)
    }
    t.same([...values].sort(), values, `from ${start} in order, to ${values.at(-1)}`)
    const all = new Set(values)
    await fc.assert(
      fc.property(fc.nat(values.length - 1), fc.nat(values.length + 10), (from, steps) => {
        const value = values[from]!
        return (
          advance(value, BigInt(steps), 'soma1') === values[from + steps] &&
          countBetween(start, value, 'soma1') === BigInt(from + 1) &&
          countAfter(value, 'soma1') === BigInt(values.length - 1 - from)
        )
      }),
      { verbose: 1, ...seeded() },
    )
    const alphabet = '0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ'
    const wrong = [...alphabet]
      .flatMap((a) => [...alphabet].map((b) => a + b))
      .filter((value) => reaches(start, value, 'soma1') !== all.has(value))
    t.same(wrong, [], `what ${start} reaches`)
  }
})

await t.test('wide values are counted exactly', async (t) => {
  const width = 20
  t.equal(advance('0'.repeat(width), 10n ** 20n - 1n, 'soma1'), '9'.repeat(width))
  t.equal(advance('9'.repeat(width), 1n, 'soma1'), `${'9'.repeat(width - 1)}A`)
  t.equal(countBetween('A'.padEnd(width, '0'), 'Z'.repeat(width), 'soma1'), 26n * 36n ** 19n)
})

await t.test('periods follow the calendar at the offset', async (t) => {
  await fc.assert(
    fc.property(fc.integer({ min: 0, max: 4e12 }), fc.integer({ min: -840, max: 840 }), (wall, offset) => {
      const day = new Date(wall + offset * 60_000).toISOString().slice(0, 10)
      return (
        periodOf(wall, offset, 'day') === day &&
        periodOf(wall, offset, 'month') === day.slice(0, 7) &&
        periodOf(wall, offset, 'year') === day.slice(0, 4) &&
        periodOf(wall, offset, 'never') === ''
      )
    }),
    { verbose: 1, ...seeded() },
  )
  t.pass('as ISO 8601 says')
})

await t.test('gapless: a number that came back is issued again, the smallest first', async (t) => {
  const world = new World()
  const a = world.open('a')
  const reserve = () => {
    const { id, ...number } = granted(a.reserve('u', 'nf', { spec: GAPLESS }))
    t.type(id, 'number')
    return number
  }
  t.same(reserve(), { value: '000001', prefix: 'A', period: '', reissued: false })
  reserve()
  reserve()
  t.same(granted(a.rollBack('u', 'nf', '000002')), { value: '000002' })
  a.rollBack('u', 'nf', '000001')
  t.same(reserve(), { value: '000001', prefix: 'A', period: '', reissued: true })
  t.same(reserve(), { value: '000002', prefix: 'A', period: '', reissued: true })
  t.same(granted(a.confirm('u', 'nf', '000002')), { value: '000002' })
  t.equal(outcome(a.confirm('u', 'nf', '000002')), 'notReserved', 'confirmed already')
  t.equal(outcome(a.confirm('u', 'nf', '000009')), 'notReserved', 'never issued')
  t.equal(outcome(a.confirm('u2', 'nf', '000001')), 'reservationLost', "another owner's")
  t.equal(reserve().value, '000004')
})

await t.test(
  'O18: a reservation ends with its TTL, the number returns, a late confirm is refused',
  async (t) => {
    const world = new World()
    const [a, b] = [world.open('a'), world.open('b')]
    a.do({ op: 'sequence.define', name: 'nf', spec: { ...GAPLESS, reservationTtlMs: 5_000 } })
    t.match(granted(a.reserve('u', 'nf')), { value: '000001', expiresInMs: 5_000 })
    t.match(granted(a.reserve('u', 'nf', { ttlMs: 0 })), { value: '000002', expiresInMs: undefined })
    t.equal(world.ledger.nextDeadlineMs(), 5_000)
    world.failOver()
    world.pass(5_000)
    t.equal(outcome(a.confirm('u', 'nf', '000001')), 'reservationLost')
    t.match(granted(b.reserve('v', 'nf')), { value: '000001', reissued: true })
    t.equal(outcome(a.confirm('u', 'nf', '000001')), 'reservationLost', "it is b's now")
    t.equal(outcome(a.rollBack('u', 'nf', '000001')), 'reservationLost')
    t.equal(outcome(b.confirm('v', 'nf', '000001')), 'ok')
    t.equal(outcome(a.confirm('u', 'nf', '000002')), 'ok', 'without a TTL it lives as long as its owner')
  },
)

await t.test('a reservation dies with its owner and with its session', async (t) => {
  const world = new World()
  const [a, b] = [world.open('a', { lockDelayMs: 9_000 }), world.open('b')]
  a.reserve('u1', 'nf', { spec: GAPLESS })
  a.reserve('u2', 'nf')
  a.do({ op: 'owner.release', owner: 'u1' })
  t.match(granted(b.reserve('v', 'nf')), { value: '000001', reissued: true })
  world.expire(a)
  t.match(granted(b.reserve('v', 'nf')), { value: '000002', reissued: true })
  const returned = world.events.filter((event) => event.kind === 'sequence.returned')
  t.same(
    returned.map(({ value, reason }) => [value, reason]),
    [
      ['000001', 'ownerReleased'],
      ['000002', 'sessionExpired'],
    ],
  )
})

await t.test(
  'O17: over a failover at any step no number is issued twice and none is unexplained',
  async (t) => {
    const world = new World()
    let a = world.open('a')
    const confirmed = new Set<string>()
    const open: string[] = []
    for (let step = 0; step < 200; step += 1) {
      const { value } = granted(a.reserve('u', 'nf', { spec: GAPLESS })) as { value: string }
      t.notOk(confirmed.has(value) || open.includes(value), `${value} is nobody's`)
      open.push(value)
      const done = open[(step * 7) % open.length]!
      if (step % 3 === 0) granted(a.confirm('u', 'nf', done))
      if (step % 3 === 0) confirmed.add(done)
      if (step % 3 === 1) granted(a.rollBack('u', 'nf', done))
      if (step % 3 !== 2) open.splice(open.indexOf(done), 1)
      world.failOver()
      if (step % 50 !== 49) continue
      world.expire(a)
      open.length = 0
      a = world.open(`a${step}`)
    }
    const view = granted(world.query({ op: 'sequence.get', namespace: 'erp', name: 'nf', scope: SCOPE }))
    const { last, free, reserved } = view as { last: string; free: number; reserved: unknown[] }
    t.equal(Number(last), confirmed.size + free + reserved.length)
  },
)

await t.test('O25: a number whose document was sent never returns without evidence', async (t) => {
  const world = new World()
  const [a, b] = [world.open('a'), world.open('b')]
  const number = { owner: 'u', name: 'nf', scope: SCOPE }
  const depart = (value: string, more: object = {}): CommandRequest => {
    return { op: 'sequence.depart', ...number, value, document: `key ${value}`, ...more }
  }
  const ids = [1, 2, 3, 4].map(
    () => granted(a.reserve('u', 'nf', { spec: GAPLESS, ttlMs: 1_000 })).id as number,
  )
  t.same(granted(a.do(depart('000001'))), { value: '000001', id: ids[0] })
  t.same(granted(a.do(depart('000001'))), { value: '000001', id: ids[0] }, 'again is no error')
  a.do(depart('000002'))
  a.do(depart('000003'))
  t.same(refused(a.rollBack('u', 'nf', '000001')), { name: 'nf', value: '000001', id: ids[0] })
  world.pass(1_000)
  t.equal(outcome(a.do(depart('000004'))), 'reservationLost', 'too late: the document must not be sent')
  world.failOver()
  world.expire(a)
  t.equal(granted(b.reserve('v', 'nf')).value, '000004', 'the three stay in doubt')
  const read = { op: 'sequence.inDoubt', namespace: 'erp', prefix: 'n', limit: 2 } as const
  const page = granted(world.query(read))
  t.match(page, { numbers: [{ id: ids[0], document: 'key 000001', client: 'a', owner: 'u' }, {}] })
  t.match(granted(world.query({ ...read, after: page.next as number })), { numbers: [{ value: '000003' }] })
  t.equal(outcome(b.confirm('v', 'nf', '000001')), 'reservationLost', 'a successor has to name the id')
  const settle = (at: number, more: object = {}): CommandRequest => {
    const value = `00000${at}`
    return { op: 'sequence.confirm', owner: 'v', name: 'nf', scope: SCOPE, value, id: ids[at - 1]!, ...more }
  }
  t.equal(outcome(b.do(settle(1))), 'ok')
  t.equal(outcome(b.do(settle(1))), 'ok', 'the same answer, whoever asks again')
  const back = { op: 'sequence.rollback', evidence: 'not in the database' } as object
  t.equal(outcome(b.do(settle(1, back))), 'notReserved', 'it is confirmed')
  t.equal(outcome(b.do(settle(2, back))), 'ok')
  t.match(granted(b.reserve('v', 'nf')), { value: '000002', reissued: true })
  t.equal(outcome(b.do(settle(2))), 'reservationLost', "it is another reservation's now")
  const reason = 'the authority refused the document'
  const gap = {
    op: 'sequence.gap',
    owner: 'v',
    name: 'nf',
    scope: SCOPE,
    from: '000003',
    to: '000003',
    reason,
  }
  t.same(granted(b.do(gap as CommandRequest)), { count: 1 })
  const look = (value: string) => {
    return granted(world.query({ op: 'sequence.lookup', namespace: 'erp', name: 'nf', scope: SCOPE, value }))
  }
  t.match(look('000001'), { state: /^confirmed$/, id: ids[0], client: 'b', owner: 'v', atMs: world.wallMs })
  t.match(look('000002'), { state: 'reserved', client: 'b' })
  t.match(look('000003'), { state: 'gap', reason })
  t.match(look('000005'), { state: 'neverIssued' })
  b.rollBack('v', 'nf', '000002')
  t.match(look('000002'), { state: 'free', client: 'b' })
})

await t.test('there are not too many numbers in doubt', async (t) => {
  const world = new World({ doubtsMax: 1 })
  const a = world.open('a')
  const depart = (value: string): CommandRequest => {
    return { op: 'sequence.depart', owner: 'u', name: 'nf', scope: SCOPE, value, document: '' }
  }
  a.reserve('u', 'nf', { spec: GAPLESS })
  a.reserve('u', 'nf')
  t.equal(outcome(a.do(depart('000001'))), 'ok')
  t.same(refused(a.do(depart('000002'))), { max: 1 })
  t.equal(outcome(a.do(depart('000001'))), 'ok', 'it is in doubt already')
})

await t.test('the last settled numbers are remembered, and no more', async (t) => {
  const world = new World({ settlementsMax: 100 })
  const a = world.open('a')
  const confirm = (value: string, id: number): CommandRequest => {
    return { op: 'sequence.confirm', owner: 'u', name: 'nf', scope: SCOPE, value, id }
  }
  const all: CommandRequest[] = []
  for (let n = 0; n < 300; n += 1) {
    const { value, id } = granted(a.reserve('u', 'nf', { spec: GAPLESS }))
    all.push(confirm(value as string, id as number))
    a.do(all[n]!)
  }
  const again = () => all.filter((each) => outcome(a.do(each)) === 'ok').length
  const known = again()
  t.ok(known >= 100 && known <= 164, `${known} are known`)
  t.equal(outcome(a.do(all[0]!)), 'notReserved')
  world.failOver()
  t.equal(again(), known, 'after a failover as well')
  t.ok(world.rows().filter(([key]) => key.startsWith('z/')).length <= 3)
})

await t.test('a number belongs to the period in which it was issued', async (t) => {
  const world = new World()
  const a = world.open('a')
  const spec = { ...GAPLESS, reset: 'month' as const }
  world.wallMs = Date.UTC(2026, 10, 30, 12)
  const { period, id } = granted(a.reserve('u', 'nf', { spec }))
  world.wallMs = Date.UTC(2026, 11, 1, 12)
  t.match(granted(a.reserve('u', 'nf')), { value: '000001', period: '2026-12' })
  const bare = { owner: 'u', name: 'nf', scope: SCOPE, value: '000001' }
  const reason = 'canceled before it was sent'
  const table: CommandRequest[] = [
    { op: 'sequence.confirm', ...bare },
    { op: 'sequence.confirm', ...bare, id: id as number },
    { op: 'sequence.rollback', ...bare },
    { op: 'sequence.depart', ...bare, document: '' },
    { op: 'sequence.gap', ...bare, from: '000001', to: '000001', reason },
  ]
  for (const request of table) t.equal(refused(a.do(request)).field, 'scope.period', request.op)
  const scope = { ...SCOPE, period: period as string }
  t.equal(outcome(a.do({ op: 'sequence.confirm', ...bare, scope })), 'ok')
  t.equal(outcome(a.confirm('u', 'nf', '000001', { ...SCOPE, period: '2026-12' })), 'ok', 'the other one')
})

await t.test('ensureAtLeast: new numbers come after the value, those jumped over are one gap', async (t) => {
  const world = new World()
  const a = world.open('a')
  a.reserve('u', 'nf', { spec: GAPLESS })
  a.reserve('u', 'nf')
  a.rollBack('u', 'nf', '000001')
  const ensure = (value: string): CommandRequest => {
    return {
      op: 'sequence.ensureAtLeast',
      owner: 'u',
      name: 'nf',
      scope: SCOPE,
      value,
      reason: 'in the table',
    }
  }
  t.same(granted(a.do(ensure('000100'))), { value: '000100', moved: true })
  t.same(granted(a.do(ensure('000050'))), { value: '000100', moved: false })
  t.equal(granted(a.reserve('u', 'nf')).value, '000101')
  const { gaps } = granted(world.query({ op: 'sequence.gaps', namespace: 'erp', name: 'nf', limit: 10 }))
  t.match(gaps, [
    // The other program may have used the free number too.
    { from: '000001', to: '000001', kind: 'jump' },
    {
      name: 'nf',
      scope: { ...SCOPE, period: '' },
      from: '000003',
      to: '000100',
      count: 98,
      kind: 'jump',
      reason: 'in the table',
      session: a.session,
      client: 'a',
      owner: 'u',
      wallMs: world.wallMs,
    },
  ])
  const set = (value: string): CommandRequest => ({ ...ensure(value), op: 'sequence.set' }) as CommandRequest
  t.same(a.do(set('000099')), {
    ok: false,
    cause: 'backwards',
    detail: { name: 'nf', last: '000101', value: '000099' },
  })
  t.same(granted(a.do(set('000101'))), { value: '000101' })
  t.same(granted(a.do(set('000200'))), { value: '000200' })
  t.equal(granted(a.reserve('u', 'nf')).value, '000201')
  t.equal(outcome(a.do({ ...ensure('000300'), name: 'new' } as CommandRequest)), 'unknownSequence')
  const fresh = { ...ensure('000300'), name: 'new', spec: GAPLESS } as CommandRequest
  t.same(granted(a.do(fresh)), { value: '000300', moved: true }, 'as a seed: nothing is jumped over')
  t.equal(granted(a.reserve('u', 'new')).value, '000301')
})

await t.test(
  'a client cannot end a sequence with one wrong value, and an administrator can undo a jump',
  async (t) => {
    const world = new World()
    const a = world.open('a')
    const move = (op: 'sequence.ensureAtLeast' | 'sequence.set', value: string, name = 'nf') =>
      a.do({ op, owner: 'u', name, scope: SCOPE, value, reason: 'in the table', spec: GAPLESS })
    const undo = (name = 'nf') =>
      a.do({ op: 'sequence.undo', owner: 'u', name, scope: SCOPE, reason: 'a test value' })
    a.reserve('u', 'nf', { spec: GAPLESS })
    t.same(move('sequence.ensureAtLeast', '999999'), {
      ok: false,
      cause: 'jumpTooFar',
      detail: { name: 'nf', last: '000001', value: '999999', count: 999_998, max: 1_000 },
    })
    t.equal(outcome(move('sequence.ensureAtLeast', '001001')), 'ok', 'exactly as many as allowed')
    t.equal(outcome(move('sequence.ensureAtLeast', '002002')), 'jumpTooFar')
    t.equal(outcome(a.do({ op: 'sequence.configure', name: 'nf', jumpMax: 1_001 })), 'ok')
    t.equal(outcome(move('sequence.ensureAtLeast', '002002')), 'ok')
    t.equal(outcome(move('sequence.set', '999999')), 'ok', 'an administrator may')
    t.equal(outcome(a.reserve('u', 'nf')), 'overflow')
    world.failOver()
    t.same(granted(undo()), { last: '002002' }, 'also after a failover')
    t.equal(outcome(undo()), 'noJump', 'only the last one')
    const { gaps } = granted(world.query({ op: 'sequence.gaps', namespace: 'erp', name: 'nf', limit: 10 }))
    t.equal((gaps as { to: string }[]).at(-1)?.to, '002002', 'the gap of the jump is gone')
    t.equal(granted(a.reserve('u', 'nf')).value, '002003')
    move('sequence.ensureAtLeast', '002500')
    a.reserve('u', 'nf')
    t.equal(outcome(undo()), 'noJump', 'a number after it was issued')
    t.equal(outcome(move('sequence.ensureAtLeast', '999999', 'new')), 'ok', 'where its numbers begin')
    t.same(granted(undo('new')), {})
    t.equal(granted(a.reserve('u', 'new')).value, '000001', 'as if it had never been')
    t.match(granted(world.query({ op: 'history.list', limit: 4 })).lines, [
      { kind: 'sequence.undone', value: '999999', reason: 'a test value' },
      { kind: 'sequence.set', name: 'new' },
      { kind: 'sequence.set', name: 'nf' },
      { kind: 'sequence.undone', value: '999999 002002' },
    ])
  },
)

await t.test('gap: free numbers are taken out for good, with a reason of 15 to 255 characters', async (t) => {
  const world = new World()
  const a = world.open('a')
  for (let n = 0; n < 9; n += 1) a.reserve('u', 'nf', { spec: GAPLESS })
  for (const n of [2, 3, 4, 5, 7]) a.rollBack('u', 'nf', `00000${n}`)
  const gap = (from: string, to: string, reason = 'cancelled in the table'): CommandRequest => {
    return { op: 'sequence.gap', owner: 'fiscal', name: 'nf', scope: SCOPE, from, to, reason }
  }
  t.equal(outcome(a.do(gap('000002', '000003', 'too short'))), 'badReason')
  t.equal(outcome(a.do(gap('000002', '000003', 'x'.repeat(256)))), 'badReason')
  t.equal(outcome(a.do(gap('000002', '000007'))), 'notFree', '6 is reserved')
  t.equal(outcome(a.do(gap('000004', '000003'))), 'invalid')
  t.same(granted(a.do(gap('000003', '000004'))), { count: 2 })
  t.equal(outcome(a.do(gap('000003', '000003'))), 'notFree', 'declared already')
  world.failOver()
  t.same(
    [1, 2, 3, 4].map(() => granted(a.reserve('u', 'nf')).value),
    ['000002', '000005', '000007', '000010'],
  )
  a.rollBack('u', 'nf', '000005')
  a.do(gap('000005', '000005'))
  const page = granted(world.query({ op: 'sequence.gaps', namespace: 'erp', name: 'nf', limit: 1 }))
  t.match(page.gaps, [{ from: '000003', to: '000004', kind: 'declared', owner: 'fiscal' }])
  const rest = { op: 'sequence.gaps', namespace: 'erp', name: 'nf', scope: SCOPE, limit: 1 } as const
  t.match(granted(world.query({ ...rest, after: page.next as string })), { gaps: [{ from: '000005' }] })
})

await t.test('many numbers that come back are kept in small rows, and in order', async (t) => {
  const world = new World()
  const a = world.open('a')
  const spec = { ...GAPLESS, width: 6 }
  for (let n = 0; n < 1_000; n += 1) a.reserve(n % 2 === 0 ? 'even' : 'odd', 'nf', { spec })
  a.do({ op: 'owner.release', owner: 'even' })
  const blocks = world.rows().filter(([key]) => key.startsWith('f/'))
  t.ok(blocks.length > 3 && blocks.every(([, row]) => (row as unknown[]).length <= 256))
  world.failOver()
  a.do({ op: 'owner.release', owner: 'odd' })
  t.equal(world.rows().filter(([key]) => key.startsWith('f/')).length, 1, 'one range again')
  t.equal(granted(a.reserve('u', 'nf')).value, '000001')
})

await t.test('fast: blocks, never twice, and overflow is an error that changes nothing', async (t) => {
  const world = new World()
  const a = world.open('a')
  const next = (count: number, more: object = {}) => {
    return a.do({ op: 'sequence.next', owner: 'u', name: 'id', scope: SCOPE, count, ...more })
  }
  t.equal(outcome(next(1)), 'unknownSequence')
  const first = granted(next(1, { spec: soma1, seedIfAbsent: '998' }))
  t.same(first, { first: '999', last: '999', count: 1, prefix: '', period: '' })
  t.match(
    granted(next(27, { seedIfAbsent: '001' })),
    { first: '99A', last: '9A0' },
    'the seed was for the first',
  )
  t.match(granted(next(10_000)), { first: '9A1' })
  a.do({ op: 'sequence.set', owner: 'u', name: 'id', scope: SCOPE, value: 'ZZY', reason: 'near the end' })
  t.same(next(2), { ok: false, cause: 'overflow', detail: { name: 'id', last: 'ZZY', width: 3 } })
  t.equal(granted(next(1)).last, 'ZZZ')
  t.equal(outcome(next(1)), 'overflow')
  t.equal(granted(world.query({ op: 'sequence.get', namespace: 'erp', name: 'id', scope: SCOPE })).next, '')
})

await t.test('the warning comes once, when fewer values are left', async (t) => {
  const world = new World()
  const a = world.open('a')
  const spec = { ...FAST, width: 1, start: '0', warnBelow: 4 }
  for (let n = 0; n < 10; n += 1) {
    a.do({ op: 'sequence.next', owner: 'u', name: 'id', scope: SCOPE, count: 1, spec })
  }
  const low = world.events.filter((event) => event.kind === 'sequence.low')
  t.same(
    low.map((event) => event.value),
    ['6'],
    'three are left after 6',
  )
})

await t.test('scopes and periods count for themselves', async (t) => {
  const world = new World()
  const a = world.open('a')
  const spec = { ...GAPLESS, reset: 'day' as const }
  world.wallMs = Date.UTC(2027, 0, 1, 2, 59)
  t.match(granted(a.reserve('u', 'nf', { spec })), { value: '000001', period: '2026-12-31' })
  world.wallMs = Date.UTC(2027, 0, 1, 3, 0)
  t.match(granted(a.reserve('u', 'nf')), { value: '000001', period: '2027-01-01' })
  const other = { company: '02', branch: '' }
  t.match(granted(a.reserve('u', 'nf', { scope: other })), { value: '000001' })
  t.equal(outcome(a.confirm('u', 'nf', '000001', { ...SCOPE, period: '2026-12-31' })), 'ok', 'as returned')
  const list = granted(world.query({ op: 'sequence.list', namespace: 'erp', prefix: 'n', limit: 9 }))
  t.same(
    (list.sequences as { scope: object }[]).map((view) => view.scope),
    [
      { ...SCOPE, period: '2026-12-31' },
      { ...SCOPE, period: '2027-01-01' },
      { ...other, period: '2027-01-01' },
    ],
  )
})

await t.test('a definition: again is fine, another form is refused once there are numbers', async (t) => {
  const world = new World()
  const a = world.open('a')
  const define = (spec: SequenceSpec): CommandRequest => ({ op: 'sequence.define', name: 'nf', spec })
  t.same(granted(a.do(define(FAST))), { created: true })
  t.same(granted(a.do(define(GAPLESS))), { created: false })
  a.reserve('u', 'nf')
  t.same(refused(a.do(define(FAST))), { field: 'kind', have: 'gapless', want: 'fast' })
  t.same(refused(a.reserve('u', 'nf', { spec: { ...GAPLESS, width: 9 } })).field, 'width')
  t.same(granted(a.do(define({ ...GAPLESS, prefix: 'B' }))), { created: false })
  t.equal(granted(a.reserve('u', 'nf')).prefix, 'B')
  const next = { op: 'sequence.next', owner: 'u', name: 'nf', scope: SCOPE, count: 1 } as const
  t.equal(outcome(a.do(next)), 'wrongKind')
})

await t.test('what would break a sequence is refused', async (t) => {
  const world = new World()
  const a = world.open('a')
  const define = (more: object): CommandRequest => {
    return { op: 'sequence.define', name: 'nf', spec: { ...GAPLESS, ...more } }
  }
  const table: [CommandRequest, string][] = [
    [define({ width: 0 }), 'spec.width'],
    [define({ width: 21 }), 'spec.width'],
    [define({ start: '1' }), 'spec.start'],
    [define({ start: '00000A' }), 'spec.start'],
    [define({ kind: 'slow' }), 'spec.kind'],
    [define({ digits: 'roman' }), 'spec.digits'],
    [define({ reset: 'week' }), 'spec.reset'],
    [define({ utcOffsetMinutes: 900 }), 'spec.utcOffsetMinutes'],
    [define({ reservationTtlMs: -1 }), 'spec.reservationTtlMs'],
    [define({ warnBelow: 0.5 }), 'spec.warnBelow'],
    [{ ...define({}), name: 'a\0b' } as CommandRequest, 'name'],
    [{ op: 'sequence.next', owner: 'u', name: 'id', scope: SCOPE, count: 0, spec: FAST }, 'count'],
    [{ op: 'sequence.next', owner: 'u', name: 'id', scope: SCOPE, count: 10_001, spec: FAST }, 'count'],
    [
      { op: 'sequence.next', owner: 'u', name: 'id', scope: { company: '\0', branch: '' }, count: 1 },
      'scope.company',
    ],
    [
      {
        op: 'sequence.set',
        owner: 'u',
        name: 'id',
        scope: SCOPE,
        value: '00-001',
        spec: FAST,
        reason: 'because',
      },
      'value',
    ],
  ]
  for (const [operation, field] of table) {
    const result = a.do(operation)
    t.equal(outcome(result), 'invalid', `${operation.op} ${field}`)
    t.equal(refused(result).field, field)
  }
  for (const seedIfAbsent of ['', '1', '00000a', '0000001', '-00001']) {
    t.equal(outcome(a.reserve('u', 'nf', { spec: GAPLESS, seedIfAbsent })), 'badSeed', seedIfAbsent)
  }
  t.same(
    world.rows().filter(([key]) => /^[qc]/.test(key)),
    [],
    'nothing was made',
  )
})

await t.test('a bundle whose parts define one sequence in two ways takes nothing', async (t) => {
  const world = new World()
  const erp = world.open('erp')
  const wider = { ...GAPLESS, width: 8, start: '00000001' }
  const part = (company: string, spec: SequenceSpec) =>
    ({ op: 'sequence.reserve', name: 'nf', scope: { company, branch: '' }, spec }) as const
  const lock = { op: 'lock.acquire', locks: [{ name: 'A', mode: 'exclusive' }] } as const
  const bundle = (...parts: RequestOf<'bundle'>['parts']) =>
    erp.do({ op: 'bundle', owner: 'u', parts, waitMs: 0 })
  const held = () => {
    const { locks, reservations } = granted(world.query({ op: 'session.get', session: erp.session }))
    return [locks, reservations]
  }
  t.match(bundle(lock, part('01', GAPLESS), part('02', wider)), {
    cause: 'definitionDiffers',
    detail: { field: 'width', have: 6, want: 8, part: 2 },
  })
  t.same(held(), [0, 0])
  t.equal(outcome(bundle(lock, part('01', GAPLESS), part('02', { ...GAPLESS, prefix: 'B' }))), 'ok')
  t.same(held(), [1, 2])
})
