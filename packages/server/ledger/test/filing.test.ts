import t from 'tap'
import { dueDay } from '../src/sequence/filing.ts'
import { type Client, GAPLESS, granted, outcome, SCOPE, World } from './kit.ts'

type State = 'exported' | 'filed' | 'accepted' | 'rejected' | 'reopened' | 'used'
const DAY_MS = 86_400_000

/** A sequence with one declared gap. */
function withGap(): { world: World; a: Client; id: number } {
  const world = new World()
  const a = world.open('a')
  a.reserve('u', 'nf', { spec: GAPLESS })
  a.rollBack('u', 'nf', '000001')
  const gap = { owner: 'fiscal', name: 'nf', scope: SCOPE, from: '000001', to: '000001' }
  a.do({ op: 'sequence.gap', ...gap, reason: 'form spoiled by the printer' })
  return { world, a, id: gapsOf(world)[0]!.id }
}

function gapsOf(world: World): { id: number; filing?: { state: string; protocol: string; code: string } }[] {
  return granted(world.query({ op: 'sequence.gaps', namespace: 'erp', name: 'nf', limit: 10 })).gaps as never
}

function file(client: Client, id: number, state: State, more: object = {}) {
  const protocol = state === 'accepted' ? 'p1' : ''
  const code = state === 'rejected' ? '241' : ''
  return client.do({
    op: 'sequence.file',
    owner: 'fiscal',
    name: 'nf',
    gaps: [id],
    state,
    protocol,
    code,
    ...more,
  })
}

t.test('a gap goes from open to accepted, and can be opened again', async (t) => {
  const paths: [readonly State[], string][] = [
    [['exported', 'filed', 'accepted'], 'ok'],
    [['exported', 'exported', 'filed', 'filed', 'rejected', 'exported', 'accepted', 'accepted'], 'ok'],
    [['exported', 'accepted', 'reopened', 'exported'], 'ok'],
    [['filed', 'rejected', 'reopened'], 'ok'],
    [['used', 'used', 'reopened', 'exported', 'rejected', 'used'], 'ok'],
    [['used', 'exported'], 'badFiling'],
    [['exported', 'accepted', 'used'], 'badFiling'],
    [['accepted'], 'badFiling'],
    [['rejected'], 'badFiling'],
    [['reopened'], 'badFiling'],
    [['exported', 'accepted', 'exported'], 'badFiling'],
    [['exported', 'accepted', 'rejected'], 'badFiling'],
  ]
  for (const [path, end] of paths) {
    const { a, id } = withGap()
    t.equal(path.map((state) => outcome(file(a, id, state))).at(-1), end, path.join(' '))
  }
})

t.test('the protocol stays with the gap, and survives a failover', async (t) => {
  const { world, a, id } = withGap()
  t.notOk(gapsOf(world)[0]!.filing)
  file(a, id, 'exported')
  file(a, id, 'accepted', { protocol: '135260000000001' })
  file(a, id, 'reopened')
  world.failOver()
  t.match(gapsOf(world), [{ id, filing: { state: 'reopened', protocol: '135260000000001' } }])
  t.match(file(a, id, 'accepted', { protocol: '' }), { detail: { field: 'protocol' } })
  t.match(file(a, id, 'rejected', { code: '' }), { detail: { field: 'code' } })
  t.match(file(a, id, 'exported', { gaps: [id, 999] }), { detail: { field: 'gaps', value: 999 } })
  t.equal(gapsOf(world)[0]!.filing!.state, 'reopened', 'all of them or none')
})

t.test('what was not declared by the 10th of the next month is overdue', async (t) => {
  t.same(['2026-11', '2026-12'].map(dueDay), ['2026-12-10', '2027-01-10'])
  const { world, a, id } = withGap()
  const unfiled = (days: number) => world.ledger.numbers.unfiledGaps(world.wallMs + days * DAY_MS)
  t.same(unfiled(99), { count: 0, overdue: 0 }, 'not every sequence is one of invoices')
  a.do({ op: 'sequence.configure', name: 'nf', mustFile: true })
  world.failOver()
  // The gap is of November 21.
  t.same(unfiled(19), { count: 1, overdue: 0 }, 'December 10')
  const listed = world.query({ op: 'sequence.list', namespace: 'erp', prefix: 'nf', limit: 10 })
  t.match(granted(listed), { sequences: [{ name: 'nf', mustFile: true }] }, 'lists say so')
  t.same(unfiled(20), { count: 1, overdue: 1 })
  file(a, id, 'filed')
  t.same(unfiled(20), { count: 0, overdue: 0 })
  file(a, id, 'rejected')
  t.same(unfiled(20), { count: 1, overdue: 1 }, 'a rejected one is still to be declared')
  file(a, id, 'used')
  t.same(unfiled(20), { count: 0, overdue: 0 }, 'nothing to declare')
})

t.test('a jump is not taken back while the authority has its numbers as unused', async (t) => {
  const world = new World()
  const a = world.open('a')
  a.reserve('u', 'nf', { spec: GAPLESS })
  const about = { owner: 'u', name: 'nf', scope: SCOPE, reason: 'a typing error' }
  a.do({ op: 'sequence.set', ...about, value: '000500' })
  const undo = () => outcome(a.do({ op: 'sequence.undo', ...about }))
  const [{ id } = { id: 0 }] = gapsOf(world)
  for (const state of ['exported', 'filed', 'accepted'] as const) {
    file(a, id, state)
    t.equal(undo(), 'badFiling', state)
  }
  file(a, id, 'reopened')
  t.equal(undo(), 'ok')
  t.equal(granted(a.reserve('u', 'nf')).value, '000002')
})
