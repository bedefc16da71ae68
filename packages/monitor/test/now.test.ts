import type { NodeReport } from '@tranca/client'
import t from 'tap'
import { LateMembers } from '../src/server/late-members.ts'
import { attentionToKey, type Now, Watch } from '../src/server/now.ts'
import type { Readings } from '../src/server/readings.ts'

const dayMs = 24 * 3_600_000

t.test('what people hear of the license, before it is too late', async (t) => {
  const failure = { cause: 'unreachable', reason: '', nextMs: 0, sinceMs: 0 }
  const cases: [string, object, string[]][] = [
    ['far from its end', { state: 'valid', endMs: 90 * dayMs }, []],
    ['no end', { state: 'valid', endMs: 0 }, []],
    ['two weeks left', { state: 'valid', endMs: 16 * dayMs }, ['warn validity']],
    ['contingency: people still get in', { state: 'contingency', endMs: 4 * dayMs }, ['warn validity']],
    ['an emergency key', { state: 'emergency', endMs: 3 * dayMs }, ['warn validity']],
    ['nobody gets in', { state: 'expired', endMs: 0 }, ['bad validity']],
    ['no key', { state: 'unlicensed', endMs: 0 }, ['bad validity']],
    ['the vendor is out of reach', { state: 'valid', endMs: 0, failure }, ['warn validation']],
    ['one bad night', { state: 'valid', endMs: 0, failure: { ...failure, sinceMs: 1.5 * dayMs } }, []],
  ]
  for (const [what, validity, expected] of cases) {
    const found = attentionToKey({ validUntil: '2027-01-05', ...validity } as Now['validity'], 2 * dayMs)
    t.same(
      found.map(({ level, kind }) => `${level} ${kind}`),
      expected,
      what,
    )
  }
  t.same(attentionToKey(undefined, 0), [], 'nothing was read yet')
})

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
    licenses: nothing,
    today: nothing,
    counters: { ...nothing, isOpenTo: async () => true },
    due: nothing,
  }
  const watch = new Watch(readings as unknown as Readings)
  const look = () => watch.look(undefined as never)
  t.match(await look(), { cluster: 'erp', leader: 'n1', members: [{ name: 'n1', isAlive: true }] })
  reports = [{ address: 'a', ok: false, error: { code: 'unreachable' } }]
  t.match(await look(), { cluster: 'erp', leader: undefined, members: [{ name: 'n1', isAlive: false }] })
  // Nobody looked while another member led.
  t.ok((await look()).withoutLeaderMs > 0)
  reports = [{ address: 'a', ok: true, status: { ...status, term: 5, role: 'follower' } }]
  t.match(await look(), { leader: undefined, withoutLeaderMs: 0 }, 'another outage')
  reports = [{ address: 'a', ok: true, status: { ...status, term: 6, issuedTwice: 2, unsettled: 1 } }]
  const alarms = [
    { level: 'bad', kind: 'issuedTwice', count: 2 },
    { level: 'bad', kind: 'unsettled', count: 1 },
  ]
  t.strictSame((await look()).attention, alarms, 'what an emergency has left')
})
