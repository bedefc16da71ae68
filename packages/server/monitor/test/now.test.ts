import type { NodeReport } from '@tranca/client'
import t from 'tap'
import { attentionTo } from '../src/server/attention.ts'
import { LateMembers } from '../src/server/late-members.ts'
import { Watch } from '../src/server/now.ts'
import type { Readings } from '../src/server/readings.ts'

t.test('a busy member is not gone at once, and one that refuses connections is', async (t) => {
  const members = new LateMembers()
  const answer = (address: string, node: number) => ({ address, ok: true, status: { node } }) as NodeReport
  const silence = (address: string, code: string) =>
    ({ address, ok: false, error: { code } }) as unknown as NodeReport
  const look = (nowMs: number, ...reports: NodeReport[]) =>
    members.fill(reports, nowMs).map((report) => (report.ok ? report.status.node : report.error.code))
  t.same(look(0, answer('a', 1), answer('b', 2)), [1, 2])
  t.same(look(1_000, silence('a', 'deadline'), silence('b', 'unreachable')), [1, 'unreachable'])
  t.same(look(2_000, silence('a', 'deadline'), answer('c', 1)), ['deadline', 1], 'it has another address')
  t.same(look(9_000, silence('a', 'deadline')), ['deadline'], 'silent for too long')
})

t.test('while no member answers, the pages still name them', async (t) => {
  const member = { id: 1, name: 'n1', client: 'a', peer: 'b', role: 'voter', drained: false, alive: true }
  const status = { node: 1, name: 'n1', cluster: 'erp', term: 3, role: 'leader', members: [member] }
  let reports: object[] = [{ address: 'a', ok: true, status }]
  const nothing = { get: async () => Promise.reject(new Error('nobody leads')) }
  const nodes = { get: async () => ({ value: reports, atMs: 0 }) }
  const readings = {
    nodes,
    machines: { get: async () => ({ value: new Map(), atMs: 0 }) },
    licenses: nothing,
    today: nothing,
    refusedToday: nothing,
    shortages: nothing,
    facts: new Map(),
  }
  const watch = new Watch(readings as unknown as Readings)
  const look = () => watch.look(undefined as never)
  t.match(await look(), { cluster: 'erp', leader: 'n1', members: [{ name: 'n1', isAlive: true }] })
  reports = [{ address: 'a', ok: false, error: { code: 'unreachable' } }]
  t.match(await look(), { cluster: 'erp', leader: undefined, members: [{ name: 'n1', isAlive: false }] })
  t.strictSame(
    (await look()).attention.map(({ kind, member }) => [kind, member]),
    [
      ['nobodyAnswers', undefined],
      ['gone', 'n1'],
    ],
  )
  // Nobody looked while another member led.
  t.ok((await look()).withoutLeaderMs > 0)
  reports = [{ address: 'a', ok: true, status: { ...status, term: 5, role: 'follower' } }]
  t.match(await look(), { leader: undefined, withoutLeaderMs: 0 }, 'another outage')
  reports = [{ address: 'a', ok: true, status: { ...status, term: 6, issuedTwice: 2, unsettled: 1 } }]
  const left = (await look()).attention.filter(({ topic }) => topic === 'numbers')
  const alarms = [
    { level: 'bad', kind: 'unsettled', count: 1 },
    { level: 'bad', kind: 'issuedTwice', count: 2 },
  ]
  t.equal(left.length, 2)
  t.has(left, alarms, 'what an emergency has left, in the fields that programs know')
})

t.test('a late answer is a slow cluster, unless a member says that nobody leads', async (t) => {
  const members = [1, 2, 3].map((id) => ({
    id,
    name: `n${id}`,
    client: `a${id}`,
    role: 'voter',
    alive: true,
  }))
  const answer = (node: number, more: object) => ({
    address: `a${node}`,
    ok: true,
    status: { node, name: `n${node}`, term: 3, role: 'follower', members, ...more },
  })
  const silence = (node: number, code = 'deadline') => ({
    address: `a${node}`,
    ok: false,
    error: { code, message: code },
  })
  const follows = { leader: { node: 1 } }
  let reports: object[] = []
  const old = (value: object) => ({ get: async () => ({ value, atMs: 0, isOutdated: true }) })
  const nothing = { get: async () => Promise.reject(new Error('no answer')) }
  const watch = new Watch({
    nodes: { get: async () => ({ value: reports, atMs: 0 }) },
    machines: old(new Map()),
    licenses: { get: async () => ({ value: { products: [] }, atMs: 0 }) },
    today: nothing,
    refusedToday: old({ refused: 0, refusedBy: {} }),
    shortages: nothing,
    facts: new Map(),
  } as unknown as Readings)
  const look = async (...now: object[]) => {
    reports = now
    const { leader, isSlow, attention, figures } = await watch.look(undefined as never)
    return [leader, isSlow, attention.some(({ outage }) => outage), figures?.refused]
  }
  const slow = ['n1', true, false, undefined]
  t.strictSame(await look(silence(1), answer(2, follows), answer(3, follows)), slow, 'the others follow it')
  t.strictSame(await look(silence(1), silence(2), silence(3)), slow, 'all are late')
  const lost = [undefined, false, true, 0]
  t.strictSame(await look(silence(1), answer(2, {}), silence(3)), lost, 'one knows no leader')
  t.strictSame(await look(silence(1), silence(2), silence(3)), lost, 'nobody has said otherwise since')
  await look(answer(1, { role: 'leader' }))
  t.strictSame(
    await look(silence(1), silence(2, 'unreachable'), silence(3, 'unreachable')),
    lost,
    'most are gone',
  )
})

t.test('a full disk, an ending certificate and an old backup need attention', (t) => {
  const nowMs = Date.UTC(2026, 11, 18)
  const members = [1, 2, 3].map((id) => ({ id, name: `n${id}`, role: 'voter', alive: true }))
  const patients = members.map(({ id, name }) => ({
    status: { node: id, name, members, version: '1' },
    health: {
      leader: id === 1,
      problems: [{ code: 'softHardlock', values: {}, text: 'a soft hardlock is in use', severity: 'warn' }],
    },
    examination: {
      configured: members,
      settings: {},
      peers: [],
      foreignFiles: [],
      disks: [{ use: 'data', path: '/d', freeBytes: id === 2 ? 1e6 : 1e11, totalFiles: 0 }],
      certificates: [{ use: 'peer', endMs: nowMs + (id === 3 ? 20 : 300) * 86_400_000 }],
      backup: { everyHours: 24, lastMs: nowMs - 72 * 3_600_000 },
    },
  }))
  const facts = { patients, silent: [], best: patients[0]!.status, isLed: true, nowMs }
  const found = attentionTo(facts as never, () => 'em português')
  t.strictSame(
    found.map(({ kind, level, member, reasonPtBr }) => [level, kind, member, reasonPtBr]),
    [
      ['bad', 'diskFull', 'n2', undefined],
      ['bad', 'backupOld', 'n1', undefined],
      ['warn', 'warning', 'n1', 'em português'],
      ['warn', 'certificateEnds', 'n3', undefined],
    ],
  )
  t.end()
})
