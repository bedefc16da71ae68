import type { LedgerEvent } from '@tranca/ledger'
import t from 'tap'
import { LostSessions } from '../src/admin/lost-sessions.ts'
import { ServiceProbe } from '../src/admin/service-probe.ts'
import type { ProbeRequest } from '../src/environment/probe-endpoint.ts'
import { RefusedClients } from '../src/security/refused-clients.ts'

const event = (kind: string, name: string, session = 0) => ({ kind, name, session }) as LedgerEvent

t.test('a refusal lasts if it is repeated or a program stays out, and the list is bounded', async (t) => {
  let nowMs = 0
  const clients = new RefusedClients({ nowMs: () => nowMs })
  const all = () =>
    (clients.examine() as { refusedClients: { name: string; isLasting: boolean }[] }).refusedClients
  const lasting = () => all().flatMap(({ isLasting, name }) => (isLasting ? [name] : []))
  const from = (client: string, certified?: string) => ({ client, certified, remote: '10.0.0.9:40000' })
  clients.refused(from('tranca@desk'), 'badToken')
  clients.refused(from('gateway'), 'noCredentials')
  clients.refused(from('erp\n\u001b[2J'), 'badToken')
  clients.refused(from('app', 'old'), 'certificateRevoked')
  t.strictSame(lasting(), ['old'])
  nowMs = 30_000
  t.strictSame(lasting(), ['erp??[2J', 'old'])
  clients.event(event('session.opened', 'erp\n\u001b[2J'))
  for (const _ of [1, 2]) clients.refused(from('tranca@desk'), 'badToken')
  t.strictSame(lasting(), ['old', 'tranca@desk'])
  for (let at = 0; at < 500; at++) clients.refused(from(`${at}`.padEnd(500, 'x')), 'badToken')
  t.strictSame([all().length, all()[0]!.name, all()[1]!.name.length], [50, 'old', 64])
  nowMs = 2 * 3_600_000
  t.strictSame(all(), [])
})

t.test('sessions count as cut off if their connections were open, until their clients return', async (t) => {
  let nowMs = 1e6
  let live = [
    { session: 1, detached: false },
    { session: 2, detached: true },
  ]
  const duties: object[] = []
  const isProductionSession = (session: number) => session < 100
  const lost = new LostSessions({
    environment: { clock: { nowMs: () => nowMs } },
    ledger: () => ({
      counts: () => ({ sessions: live.length }),
      sessions: {
        liveSessions: () => live,
        isProductionSession,
        hasProductionSessions: live.some(({ session }) => isProductionSession(session)),
      },
    }),
    replica: () => ({ isServing: true, proposeDuty: (duty: object) => duties.push(duty) }),
  } as never)
  const report = () => {
    const { hasProductionSessions: _, ...rest } = lost.examine() as Record<string, unknown>
    return rest
  }
  const expire = (session: number, name: string) => {
    live = live.filter((one) => one.session !== session)
    lost.event(event('session.expired', name, session))
    lost.tick()
  }
  const open = (session: number, remote: string, isSilent: boolean) => {
    live.push({ session, detached: false })
    lost.connected(session, { remote, isSilent })
  }
  lost.serving()
  expire(1, 'a')
  t.strictSame(duties, [])
  expire(2, 'curl')
  t.strictSame(duties, [{ op: 'cluster.cutOff' }])
  nowMs += 86_400_000
  t.strictSame(report(), {
    lostSessions: { count: 1, silent: 1, of: 2, names: ['a'], ageMs: 86_400_000, machines: 1 },
  })
  open(3, 'h1:1', true)
  open(4, 'h2:1', false)
  t.strictSame(report(), {}, 'a client has reached this leader')
  expire(4, 'killed')
  expire(3, 'cut')
  t.strictSame(report(), {
    lostSessions: { count: 2, silent: 1, of: 2, names: ['cut', 'killed'], ageMs: 0, machines: 1 },
  })
  open(5, 'h1:2', true)
  lost.event(event('session.opened', 'killed', 6))
  t.strictSame(report(), {})
  open(7, 'h1:3', true)
  expire(5, 'before its restart')
  t.strictSame(report(), {})
  open(100, 'laptop:1', true)
  expire(100, 'developer')
  t.strictSame(report(), {}, 'only production counts')
  open(8, 'h2:2', true)
  open(9, 'h3:1', true)
  for (const session of [8, 9]) expire(session, 'erp')
  t.match(report(), { lostSessions: { silent: 2, machines: 2 } })
})

t.test('a member tries the virtual address at both ports, and counts how long it fails', async (t) => {
  let nowMs = 0
  let failure: object | undefined
  const asked: string[] = []
  const endpoint = async ({ address }: ProbeRequest) => {
    asked.push(address)
    return { passed: [], failure }
  }
  const probe = new ServiceProbe(
    {
      config: { id: 2, listen: { http: '0.0.0.0:8443' }, virtualAddress: { address: '10.0.0.10/24' } },
      environment: {
        clock: { nowMs: () => nowMs, after: () => () => {} },
        probeEndpoint: { client: endpoint, http: endpoint },
      },
      members: { isWitness: () => false, leader: () => ({ address: '10.0.0.1:5555' }) },
      replica: () => undefined,
      metrics: { gaugeBy: () => {} },
    } as never,
    { access: { isRequired: false } } as never,
    { unaskedMs: 0 },
  )
  const failsFor = async (atMs: number) => {
    nowMs = atMs
    const { probes } = (await probe.examine()) as { probes: { failure?: { forMs: number } }[] }
    return probes.map((one) => one.failure?.forMs)
  }
  t.strictSame(await failsFor(0), [undefined, undefined])
  await failsFor(1_000)
  t.strictSame(asked, ['10.0.0.10:5555', '10.0.0.10:8443'], 'a fresh success is not repeated')
  failure = { step: 'connect', reason: 'timeout' }
  t.strictSame([await failsFor(10_000), await failsFor(40_000)], [[0], [30_000]])
  failure = undefined
  t.strictSame(await failsFor(40_001), [undefined, undefined])
})

t.test('a member tries each host of the balancer, and names those that its certificate lacks', async (t) => {
  const endpoint = async ({ address }: ProbeRequest) =>
    address.startsWith('dead')
      ? { passed: [], failure: { step: 'connect', reason: 'timeout' } }
      : { passed: [], http: '10.0.1.1:8443' }
  const probe = new ServiceProbe(
    {
      config: { id: 2, listen: {}, balancer: ['dead', 'lb'] },
      environment: {
        clock: { nowMs: () => 0, after: () => () => {} },
        probeEndpoint: { client: endpoint, http: endpoint },
      },
      members: { isWitness: () => false, leader: () => ({ address: '10.0.1.1:5555' }) },
      replica: () => undefined,
      metrics: { gaugeBy: () => {} },
    } as never,
    { access: { isRequired: false }, certifies: (host: string) => host === 'lb' } as never,
    { unaskedMs: 7 },
  )
  const { balancer, probes } = (await probe.examine()) as {
    balancer: object
    probes: { address: string; failure?: object }[]
  }
  t.strictSame(
    probes.map(({ address, failure }) => `${address} ${failure ? 'fails' : 'serves'}`),
    ['dead:5555 fails', 'lb:5555 serves', 'lb:8443 serves'],
  )
  t.strictSame(balancer, { uncertified: ['dead'], unaskedMs: 7 })
})

t.test('a follower that reaches itself at the address of the balancer is no witness', async (t) => {
  const triesOf = async (member: string, leader: object | undefined) => {
    const client = async () => ({ passed: [], member, failure: { step: 'write', reason: 'notLeader' } })
    const probe = new ServiceProbe(
      {
        name: 'n2',
        config: { id: 2, listen: {}, balancer: ['lb'] },
        environment: { clock: { nowMs: () => 0, after: () => () => {} }, probeEndpoint: { client } },
        members: { leader: () => leader, find: () => ({ client: '10.0.2.1:5555' }), isWitness: () => false },
        replica: () => undefined,
        metrics: { gaugeBy: () => {} },
      } as never,
      { access: { isRequired: false } } as never,
      { unaskedMs: 0 },
    )
    return ((await probe.examine()) as { probes: object[] }).probes.length
  }
  const leader = { address: '10.0.1.1:5555' }
  t.equal(await triesOf('n2', leader), 0)
  t.equal(await triesOf('n3', leader), 1, 'the balancer has chosen another follower')
  t.equal(await triesOf('n2', undefined), 1, 'nobody leads')
})
