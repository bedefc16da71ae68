// Needs: time
import type { CommandRequest } from '@tranca/protocol'
import * as fc from 'fast-check'
import t from 'tap'
import type { GapRecord } from '../src/contract.ts'
import {
  compareIncarnations,
  lastNumbers,
  nextIncarnation,
  type Restoration,
  type Result,
  type RowEntry,
  restored,
  restoreSecond,
} from '../src/index.ts'
import { type Client, FAST, GAPLESS, granted, outcome, refused, SCOPE, seeded, WALL, World } from './kit.ts'

const members = [
  { id: 1, name: 'n1', peer: '10.0.0.1:5556', client: '10.0.0.1:5555' },
  { id: 2, name: 'n2', peer: '10.0.0.2:5556', client: '10.0.0.2:5555' },
]

function plain(rows: readonly RowEntry[]): RowEntry[] {
  return JSON.parse(JSON.stringify(rows)) as RowEntry[]
}

function restoreOf(world: World, given: Partial<Restoration> = {}) {
  const rows = [...world.ledger.rows()]
  const index = world.ledger.index
  return restored(rows, {
    incarnation: nextIncarnation(world.ledger.incarnation, 'beef'),
    index,
    term: world.term,
    wallMs: WALL + 3_600_000,
    by: 'maria',
    members,
    ...given,
  })
}

/** The cluster that was restored from this world's state, an hour later. */
function later(world: World): World {
  const next = new World()
  const { rows, index, term } = restoreOf(world)
  next.wallMs = WALL + 3_600_000
  next.goOnWith(plain(rows), { index, term })
  return next
}

const reserve = (client: Client, name: string) => client.reserve('u', name, { spec: GAPLESS })

const set = (value: string, name = 'nf'): CommandRequest => {
  return { op: 'sequence.set', owner: 'adm', name, scope: SCOPE, value, reason: 'largest in the ERP' }
}
const accept = (name: string): CommandRequest => {
  return { op: 'sequence.accept', owner: 'adm', name, reason: 'compared with the ERP' }
}

await t.test('an incarnation is a number that each restore raises, and something random', async (t) => {
  t.equal(new World().ledger.incarnation, '1-c0ffee', "the first leader's first entry names it")
  const world = new World()
  world.newLeader()
  t.equal(world.ledger.incarnation, '1-c0ffee', 'and no later one')
  t.equal(nextIncarnation('1-c0ffee', 'aa'), '2-aa')
  t.equal(nextIncarnation('', 'aa'), '2-aa', 'the founding state belongs to the first')
  t.equal(compareIncarnations('2-aa', '2-aa'), 'same')
  t.equal(compareIncarnations('2-aa', '2-bb'), 'other', 'one backup, restored twice')
  t.equal(compareIncarnations('2-aa', '1-aa'), 'older')
  t.equal(compareIncarnations('2-aa', '10-aa'), 'newer')
  t.equal(compareIncarnations('', '1-aa'), 'same', 'a founder that has not heard of the first entry')
  t.equal(compareIncarnations('1-aa', ''), 'same')
  t.equal(compareIncarnations('', '2-aa'), 'newer', 'a founder of before a restore')
  t.equal(compareIncarnations('2-aa', ''), 'older')
  t.equal(later(new World()).ledger.incarnation, '2-beef')
})

await t.test('O28: what the lost entries may have given out lies below what comes', async (t) => {
  const world = new World()
  const a = world.open('a')
  const before = granted(a.lock('u', 'SA1'))
  const revision = world.ledger.revision
  const next = later(world)
  const b = next.open('b')
  const after = granted(b.lock('u', 'SA1'))
  t.ok(Number(after.token) - Number(before.token) > 1e12, 'fencing tokens')
  t.ok(b.session - a.session > 4e9, 'session numbers')
  t.ok(next.ledger.revision - revision > 1e12, 'revisions: no watch goes on from one that was lost')
  t.ok(next.ledger.term > 1_000_000, 'terms')
  t.ok(next.ledger.lastMemberId > 2, 'ids of members')
})

await t.test('sessions end with all that they hold, and the members are new', async (t) => {
  const world = new World()
  const a = world.open('a')
  a.lock('u', 'SA1')
  const b = world.open('b')
  b.lock('v', 'SA1', 60_000)
  world.ledger.applyDuty({ op: 'member.set', id: 7, name: 'n7', peer: 'x:1', client: 'x:2' })
  t.equal(restoreOf(world).sessions, 2)
  const next = later(world)
  t.equal(next.ledger.counts().sessions, 0)
  t.equal(next.ledger.counts().locks, 0)
  t.equal(next.ledger.counts().waiting, 0)
  t.same(
    next.ledger.members().map(({ id, starts, lastIndex }) => [id, starts, lastIndex]),
    [
      [1, 0, 0],
      [2, 0, 0],
    ],
  )
  t.equal(
    outcome(
      next.ledger.apply({
        session: a.session,
        generation: 1,
        id: 9,
        acks: [],
        body: 9,
        operation: accept(''),
      }),
    ),
    'sessionUnknown',
  )
})

await t.test('a number is never issued before an administrator has said up to where', async (t) => {
  const world = new World()
  const a = world.open('a')
  for (let n = 0; n < 5; n++) reserve(a, 'nf')
  a.confirm('u', 'nf', '000001')
  a.rollBack('u', 'nf', '000002')
  const next = later(world)
  const b = next.open('b')
  const held = { name: 'nf', heldFrom: world.ledger.index, last: '000005' }
  t.same(refused(reserve(b, 'nf')), held)
  t.equal(next.ledger.counts().held, 1)

  t.equal(outcome(b.do(set('000004'))), 'backwards', 'less than the restored state knows')
  t.equal(outcome(reserve(b, 'nf')), 'sequenceHeld')
  granted(b.do(set('000009')))
  t.equal(granted(reserve(b, 'nf')).value, '000010')
  t.equal(next.ledger.counts().held, 0)

  const { gaps } = granted(next.query({ op: 'sequence.gaps', namespace: 'erp', name: 'nf', limit: 10 })) as {
    gaps: GapRecord[]
  }
  t.same(
    gaps.map(({ from, to, kind }) => `${kind} ${from}..${to}`),
    ['lost 000002..000005', 'lost 000006..000009'],
    'what was reserved or had come back is not issued again, nor what was lost',
  )
  t.equal(gaps[0]?.client, 'maria')
  t.match(gaps[1], { reason: `restoredFromIndex: ${world.ledger.index}: largest in the ERP`, owner: 'adm' })
})

await t.test('a number in doubt stays in doubt, and never becomes free', async (t) => {
  const world = new World()
  const a = world.open('a')
  const number = { owner: 'u', name: 'nf', scope: SCOPE, value: '000001' }
  const { id } = granted(reserve(a, 'nf')) as { id: number }
  granted(a.do({ op: 'sequence.depart', ...number, document: 'key' }))
  const next = later(world)
  const b = next.open('b')
  granted(b.do(accept('nf')))
  granted(b.do({ op: 'sequence.rollback', ...number, id, evidence: 'not at the authority' }))
  t.equal(granted(reserve(b, 'nf')).value, '000002', 'a lost entry may have issued 000001 again')
})

await t.test('a counter that began in what was lost does not begin again by itself', async (t) => {
  const next = later(new World())
  const b = next.open('b')
  const next1 = (): Result | undefined =>
    b.do({ op: 'sequence.next', owner: 'u', name: 'pedido', scope: SCOPE, spec: FAST, count: 1 })
  t.equal(outcome(next1()), 'sequenceHeld')
  const ensure = { op: 'sequence.ensureAtLeast', owner: 'u', name: 'pedido', scope: SCOPE } as const
  b.do({ ...ensure, value: '000070', spec: FAST, reason: 'in use' } as CommandRequest)
  t.equal(outcome(next1()), 'sequenceHeld', 'an application does not lift the hold')
  granted(b.do({ ...set('000080', 'pedido') }))
  t.equal(granted(next1()).first, '000081')

  t.equal(outcome(reserve(b, 'other')), 'sequenceHeld')
  granted(b.do(accept('')))
  t.equal(outcome(reserve(b, 'other')), 'ok', 'the loss was accepted')
  const c = next.open('c', { namespace: 'homologation' })
  t.equal(outcome(reserve(c, 'other')), 'sequenceHeld', 'for that namespace alone')
})

await t.test('accepting lets a counter go on where it was restored', async (t) => {
  const world = new World()
  const a = world.open('a')
  reserve(a, 'nf')
  reserve(a, 'serie2')
  const next = later(world)
  const b = next.open('b')
  t.same(granted(b.do(accept('nf'))), { count: 1 })
  t.equal(granted(reserve(b, 'nf')).value, '000002')
  t.equal(outcome(reserve(b, 'serie2')), 'sequenceHeld')
  t.same(granted(b.do(accept(''))), { count: 1 })
  t.equal(outcome(reserve(b, 'serie2')), 'ok')
  t.equal(outcome(b.do(accept('nobody'))), 'unknownSequence')
  t.equal(outcome(b.do({ ...accept('nf'), reason: '' } as CommandRequest)), 'badReason')
})

await t.test('a hold outlives restarts, and a second restore', async (t) => {
  const world = new World()
  reserve(world.open('a'), 'nf')
  const first = later(world)
  first.failOver()
  t.equal(outcome(reserve(first.open('b'), 'nf')), 'sequenceHeld')
  const second = later(first)
  t.equal(second.ledger.incarnation, '3-beef')
  const c = second.open('c')
  t.equal(refused(reserve(c, 'nf')).heldFrom, world.ledger.index, 'since the first')
  t.equal(refused(reserve(c, 'new')).heldFrom, first.ledger.index)
})

const DAY_MS = 86_400_000

/** Restores the world's state with a clock that shows `wallMs`, and takes one value of each kind. */
function restoredAt(world: World, wallMs: number, here?: World) {
  const states = (here ? [world, here] : [world]).map(({ ledger }) => {
    return { incarnation: ledger.incarnation, rows: [...ledger.rows()], wallMs: ledger.wallMs }
  })
  const second = restoreSecond(wallMs, states)
  const incarnation = nextIncarnation(world.ledger.incarnation, 'beef', second)
  const { rows, index, term } = restoreOf(world, { second, incarnation, wallMs })
  const next = new World()
  next.wallMs = wallMs
  next.goOnWith(plain(rows), { index, term })
  const client = next.open('erp')
  client.do(accept(''))
  const token = Number(granted(client.lock('u', 'SA1')).token)
  const reservation = Number(granted(reserve(client, 'nf')).id)
  const values = [Number.parseInt(incarnation, 10), token, client.session, reservation, next.ledger.revision]
  return { next, token, values }
}

function isAbove(later: { values: number[] }, earlier: { values: number[] }): boolean {
  return later.values.every((value, at) => Number.isSafeInteger(value) && value > earlier.values[at]!)
}

await t.test('each restore begins above all earlier ones, whichever state it takes', async (t) => {
  const backup = new World()
  reserve(backup.open('a'), 'nf')
  const first = restoredAt(backup, Date.UTC(2027, 0, 1))
  t.strictSame(first.values.slice(0, 3), [220_924_801, 55_231_200_250_001, 2_209_248_010_001])
  const second = restoredAt(backup, Date.UTC(2027, 0, 1, 0, 1))
  t.ok(isAbove(second, first), 'the same backup, a minute later')
  t.equal(second.token - first.token, 15_000_000)
  const third = restoredAt(second.next, Date.UTC(2027, 0, 1, 0, 2))
  t.ok(isAbove(third, second), 'a backup of the restored cluster')
  t.ok(isAbove(restoredAt(backup, Date.UTC(2027, 0, 1, 0, 3)), third), 'the oldest backup again')
  const fixed = later(later(backup))
  t.ok(first.token > Number(granted(fixed.open('b').lock('u', 'SA1')).token), 'restores of earlier releases')
})

await t.test('a wrong clock takes nothing back that the machine knows of', async (t) => {
  const backup = new World()
  const ahead = restoredAt(backup, WALL + 3_650 * DAY_MS)
  const corrected = restoredAt(ahead.next, WALL + DAY_MS)
  t.ok(corrected.token - ahead.token > 2 ** 40, 'the clock of the restore before was ahead')
  const [one, two] = [2, 3].map((days) => restoredAt(corrected.next, WALL + days * DAY_MS))
  t.ok(isAbove(one!, corrected) && isAbove(two!, one!), 'a state that is ahead of the clock, restored twice')
  t.ok(isAbove(restoredAt(backup, 0, two!.next), two!), 'the directory that is set aside')
  t.ok(restoredAt(backup, 0).token > 2 ** 40, 'a machine that has never had the time')
})

await t.test('values stay exact with a restore each month for a century', async (t) => {
  let last = restoredAt(new World(), WALL + DAY_MS)
  for (let month = 1; month <= 1_200; month++) {
    const next = restoredAt(month % 12 === 0 ? new World() : last.next, WALL + month * 30.5 * DAY_MS)
    if (!isAbove(next, last)) t.fail(`month ${month}: ${next.values} after ${last.values}`)
    last = next
  }
  t.ok(last.token < 1e15, 'AdvPL counts with 15 digits')
  t.ok(last.values[2]! < 2 ** 47, 'sessions travel in 48 bits')
  t.equal(compareIncarnations('999999999-aa', last.next.ledger.incarnation), 'newer')
})

await t.test('sequences are held again when old members have served since the last hold', async (t) => {
  const next = later(new World())
  const restoredMs = next.wallMs
  const hold = (servedMs: number) => next.ledger.applyDuty({ op: 'sequences.held', servedMs })
  const client = next.open('erp')
  client.do(accept(''))
  granted(client.lock('u', 'SA1'))
  for (let n = 0; n < 3; n++) reserve(client, 'nf')
  client.confirm('u', 'nf', '000001')
  client.rollBack('u', 'nf', '000002')
  hold(restoredMs)
  t.equal(next.ledger.counts().held, 0, 'they served before the restore')
  hold(restoredMs + 1)
  next.failOver()
  const other = next.open('other')
  t.strictSame(
    [outcome(reserve(other, 'nf')), outcome(reserve(other, 'new'))],
    ['sequenceHeld', 'sequenceHeld'],
  )
  t.equal(next.ledger.counts().locks, 1, 'sessions keep their locks')
  other.do(accept(''))
  t.equal(granted(reserve(other, 'nf')).value, '000004', 'what was open or came back is not issued again')
  hold(restoredMs + 1)
  t.equal(next.ledger.counts().held, 0, 'the same news holds nothing twice')
  next.ledger.checkInvariants()
})

await t.test('a hold lets open transactions end, and issues none of their numbers again', async (t) => {
  const next = later(new World())
  const client = next.open('erp')
  client.do(accept(''))
  const number = { owner: 'u', name: 'nf', scope: SCOPE, database: 7 }
  const draw = () => granted(client.do({ op: 'sequence.reserve', ...number, spec: GAPLESS })).value
  t.strictSame([draw(), draw()], ['000001', '000002'])
  next.ledger.applyDuty({ op: 'sequences.held', servedMs: next.wallMs + 1 })
  t.equal(outcome(client.confirm('u', 'nf', '000001')), 'ok')
  t.equal(outcome(client.do({ op: 'sequence.rollback', ...number, value: '000002' })), 'ok')
  client.do(accept(''))
  t.equal(draw(), '000003')
  next.ledger.checkInvariants()
})

await t.test('the last numbers of a state, for people to compare', async (t) => {
  const world = new World()
  const a = world.open('a')
  reserve(a, 'nf')
  reserve(a, 'nf')
  t.same(lastNumbers(world.ledger.rows()), [
    { namespace: 'erp', name: 'nf', scope: { company: '01', branch: '0101', period: '' }, last: '000002' },
  ])
})

// The lost tail is work that the restored state has not seen: whatever it was, no number of it comes again, and no
// token, session or revision.
await t.test('whatever was lost, nothing of it is given out again', async () => {
  const step = fc.oneof(
    fc.record({ act: fc.constant('reserve' as const), name: fc.constantFrom('nf', 'nova') }),
    fc.record({ act: fc.constant('confirm' as const), name: fc.constantFrom('nf', 'nova') }),
    fc.record({ act: fc.constant('rollback' as const), name: fc.constantFrom('nf', 'nova') }),
    fc.record({ act: fc.constant('lock' as const), name: fc.constantFrom('a', 'b') }),
  )
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 25 }), fc.array(step, { maxLength: 25 }), (kept, lost) => {
      const world = new World()
      const client = world.open('a')
      const used = new Set<string>()
      const open: [string, string][] = []
      let token = 0
      const run = ({ act, name }: { act: string; name: string }) => {
        if (act === 'lock') {
          const got = client.lock('u', name)
          if (got?.ok) token = Math.max(token, got.value.token as number)
          client.unlock('u', name)
          return
        }
        if (act === 'reserve') {
          const got = reserve(client, name)
          if (got?.ok) open.push([name, got.value.value as string])
          return
        }
        const number = open.pop()
        if (number === undefined) return
        if (act === 'rollback') return client.rollBack('u', ...number)
        if (client.confirm('u', ...number)?.ok) used.add(number.join(' '))
      }
      for (const one of kept) run(one)
      const next = later(world)
      for (const one of lost) run(one)

      const heir = next.open('heir')
      for (const name of ['nf', 'nova']) {
        if (reserve(heir, name)?.ok) throw new Error(`${name} is issued while nobody has said up to where`)
        const largest = [...used]
          .filter((one) => one.startsWith(`${name} `))
          .sort()
          .at(-1)
        const known = next.ledger.query({ op: 'sequence.get', namespace: 'erp', name, scope: SCOPE })
        const last = known.ok ? (known.value.last as string | undefined) : undefined
        const reported = [largest?.split(' ')[1] ?? '000000', last ?? '000000'].sort()[1]!
        heir.do({ ...set(reported, name), spec: GAPLESS } as CommandRequest)
        for (let n = 0; n < 30; n++) {
          const got = reserve(heir, name)
          if (!got?.ok) throw new Error(`${name}: ${JSON.stringify(got)}`)
          if (used.has(`${name} ${got.value.value}`)) throw new Error(`${name} ${got.value.value} twice`)
        }
      }
      const fresh = heir.lock('u', 'a')
      if (!fresh?.ok || (fresh.value.token as number) <= token) throw new Error('a token is not larger')
      next.ledger.checkInvariants()
    }),
    { numRuns: 100, verbose: 1, ...seeded() },
  )
})
