import t from 'tap'
import { byCause, diagnose, type Facts, sessionsMayLive, verdictOf } from '../src/index.ts'
import { silenceProblem } from '../src/silence.ts'
import { type Language, verdictLine } from '../src/texts/index.ts'
import { verdictOfProbe } from '../src/verdict/verdict.ts'
import { cluster, nowMs } from './kit.ts'

const service = { hasKey: true, stops: [] }
const ALL = 'Numbers, locks and licenses'
const UNKNOWN = 'It is not known whether numbers, locks and licenses work'

const said = (facts: Facts | undefined, language: Language = 'en') =>
  verdictLine(verdictOf(facts), { language, moment: (wallMs) => `${(wallMs - nowMs) / 1_000}s` })

const causes = (facts: Facts) =>
  byCause(diagnose(facts))
    .filter(({ finding }) => finding.severity === 'bad' || finding.severity === 'warn')
    .map(({ finding, details }) => [finding, ...details].map(({ code }) => code).join(' '))

function leaderless(forMs: number | undefined, away: number[] = [], error = 'ECONNREFUSED'): Facts {
  const own = { role: 'candidate', leaderlessMs: forMs, uptimeMs: 900_000 }
  const facts = cluster({ away, status: { 1: own, 2: own, 3: own } })
  const problem = silenceProblem(new Error(error))
  return { ...facts, silent: facts.silent.map((one) => ({ ...one, problem })) }
}

t.test('a cluster works while it is idle, has no key, or lacks one member', async (t) => {
  t.equal(said(cluster({ status: { 1: { service } } })), `${ALL} work.`)
  const facts = cluster({ away: [3], status: { 1: { service: { ...service, hasKey: false } } } })
  t.equal(said(facts), 'Numbers and locks work. Licenses are not in use.')
  t.strictSame(causes(facts), ['memberSilent votesNone'])
})

t.test('without a leader, only proof says stopped', async (t) => {
  t.equal(said(undefined), `${UNKNOWN}: no member answers.`)
  for (const forMs of [500, undefined])
    t.equal(said(leaderless(forMs, [3])), `${UNKNOWN}: the members are choosing a leader.`)
  t.equal(said(leaderless(9_000)), `${ALL} are STOPPED since -9s: no member leads.`)
  const [dead, cut] = [leaderless(60_000, [2, 3]), leaderless(60_000, [2, 3], 'EHOSTUNREACH')]
  t.equal(said(dead), `${ALL} are STOPPED since -60s: 2 of 3 voters are down.`)
  t.strictSame(causes(dead), ['noMajority memberSilent memberSilent'])
  t.match(said(cut), `${UNKNOWN}: the members that answer have no leader since -60s`)
  t.strictSame(causes(cut), ['othersMayServe noMajority memberSilent memberSilent'])
  const lonely = cluster({ away: [2, 3], status: { 1: { service } } })
  t.equal(said(lonely), `${UNKNOWN}: no leader has confirmed it.`)
  t.strictSame([2_000, 27_000].map(sessionsMayLive), [true, false])
})

t.test('a restore is one cause, comes first, and names who is refused', async (t) => {
  const counter = { namespace: 'production', name: 'nf', company: '01', branch: '', period: '' }
  const held = {
    service: 'numbers',
    cause: 'sequenceHeld',
    isTotal: true,
    count: 4,
    of: 4,
    sinceMs: nowMs - 7_000,
  }
  const missing = { service: 'numbers', cause: 'counterMissing', isTotal: false, count: 1 }
  const stops = [
    { ...held, counters: [counter], clients: ['erp1'] },
    { ...missing, counters: [{ ...counter, namespace: 'shop', name: 'cte' }] },
  ]
  const facts = cluster({
    members: { 2: { drained: true } },
    status: { 1: { held: 4, service: { ...service, stops: [missing, held] } } },
    examination: { 1: { stops, newCountersHeld: { count: 1, namespace: 'shop' } } },
  })
  t.equal(
    said(facts),
    'Numbers are STOPPED since -7s: 4 of 4 counters are held (nf/01, +3; refused: erp1); the restored data lacks 1 counter (shop:cte/01). Locks and licenses work.',
  )
  // A caller that may see no names gets no stops in the examination.
  const patients = facts.patients.map((one) => ({ ...one, examination: { ...one.examination!, stops: [] } }))
  t.equal(
    said({ ...facts, patients }, 'pt-BR'),
    'Números NÃO FUNCIONAM desde -7s: 4 de 4 contadores estão retidos; falta 1 contador nos dados restaurados. Travas e licenças funcionam.',
  )
  t.strictSame(causes(facts), ['sequencesHeld counterMissing countersHeld', 'drained'])
  const all = byCause(diagnose(facts)).flatMap(({ finding, details, implied }) => [
    finding,
    ...details,
    ...implied,
  ])
  t.strictSame(
    all.map(({ code }) => code).sort(),
    diagnose(facts)
      .map(({ code }) => code)
      .sort(),
  )
})

t.test('a leader is believed as far as it reports', async (t) => {
  t.equal(verdictOf(cluster()).licenses.state, 'unknown', 'it has not begun to serve')
  const stops = [{ service: 'locks', cause: 'later', isTotal: true }]
  t.match(said(cluster({ status: { 1: { service: { ...service, stops } } } })), /^Locks are STOPPED: later\./)
})

t.test('a healthy leader that ERPs do not reach does not work', async (t) => {
  const failing = (forMs: number) => {
    const failure = { step: 'connect', reason: 'timeout', forMs }
    const probes = [{ port: 'client', address: 'erp:5555', ageMs: 0, passed: [], failure }]
    return cluster({
      status: { 1: { service }, 2: { hasUnservedClients: true } },
      examination: { 2: { probes } },
    })
  }
  t.equal(said(failing(500)), `${ALL} work.`)
  const facts = failing(30_000)
  t.equal(said(facts), `${ALL} are STOPPED since -30s: no request gets through at erp:5555.`)
  const patients = facts.patients.map(({ status }) => ({ status }))
  t.equal(said({ ...facts, patients }), `${UNKNOWN}: some ERPs may not reach the cluster.`)
})

t.test('a probe speaks for its machine', async (t) => {
  const health = { ok: true, leader: true, reasons: [], warnings: [], service }
  const states = (more: object) =>
    Object.values(verdictOfProbe({ address: '', passed: [], tookMs: 1, ...more }))
      .map(({ state }) => state)
      .join()
  t.equal(states({ health }), 'works,works,works')
  t.equal(states({ failure: { step: 'tls' } }), 'stopped,stopped,stopped')
  t.equal(states({ health, failure: { step: 'license' } }), 'works,works,partly')
  t.equal(states({}), 'unknown,unknown,unknown')
})

function refusing(cause: string, users: number, { holders = 0, ...more }: Record<string, number> = {}) {
  const causes = [{ cause, users, sinceMs: nowMs - 9_000, programs: 1, otherHolders: 0, ...more }]
  return { ...service, refusedUsers: { causes, holders } }
}

t.test('licenses do not work while everybody is refused', async (t) => {
  const report = refusing('invalid', 22)
  const facts = cluster({
    status: { 1: { service: report } },
    examination: { 1: { refusedPrograms: ['erp'] } },
  })
  t.equal(
    said(facts),
    'Licenses are STOPPED for some since -9s: the last 22 users who asked got no license (program: erp). Numbers and locks work.',
  )
  t.strictSame(causes(facts), ['everybodyRefused'])
  const health = { ok: true, leader: true, reasons: [], warnings: [], service: report }
  t.equal(verdictOfProbe({ address: '', passed: [], tookMs: 1, health }).licenses.state, 'partly')
})

t.test('licenses are in doubt, and not stopped, while the refused program may be a test', async (t) => {
  const report = refusing('notInContract', 4, { otherGrantAgeMs: 2_000 })
  const facts = cluster({ status: { 1: { service: report } } })
  t.equal(
    said(facts),
    'It is not known whether licenses work: the last 4 users who asked got no license, but the cause may be a test program or an intended rule. Numbers and locks work.',
  )
  t.strictSame(causes(facts), [])
  const health = { ok: true, leader: true, reasons: [], warnings: [], service: report }
  t.equal(verdictOfProbe({ address: '', passed: [], tookMs: 1, health }).licenses.state, 'unknown')
})

t.test('refusals by a rule are no outage, because the rule may be intended', async (t) => {
  t.strictSame(causes(cluster({ status: { 1: { service: refusing('excluded', 3) } } })), [])
})

t.test('some refused users are not everybody', async (t) => {
  const cases = [
    ['a rule for one user', refusing('excluded', 1), 'works'],
    ['excluded users try while nobody works', refusing('excluded', 3), 'unknown'],
    ['the limit of a rule is reached', refusing('overMax', 30, { holders: 5 }), 'works'],
    ['a few try a module that was not bought', refusing('unknownFeature', 4, { holders: 20 }), 'works'],
    ['a test program at night', refusing('invalid', 200, { holders: 2, otherHolders: 2 }), 'unknown'],
    ['a test program between short grants', refusing('invalid', 200, { otherGrantAgeMs: 5_000 }), 'unknown'],
    ['a test program by day', refusing('invalid', 4, { holders: 20, otherHolders: 20 }), 'works'],
    ['the ERP has a new name', refusing('invalid', 22, { otherGrantAgeMs: 60_000 }), 'partly'],
    ['one user is left from before', refusing('invalid', 22, { holders: 1 }), 'partly'],
    ['two servers of three', refusing('invalid', 22, { programs: 2, holders: 2, otherHolders: 2 }), 'partly'],
  ] as const
  for (const [name, report, state] of cases)
    t.equal(verdictOf(cluster({ status: { 1: { service: report } } })).licenses.state, state, name)
  const stops = [{ service: 'licenses', cause: 'expired', isTotal: true }]
  const expired = cluster({ status: { 1: { service: { ...refusing('expired', 22), stops } } } })
  t.strictSame(verdictOf(expired).licenses.reasons, [{ code: 'expired' }])
})

t.test(
  'on machines with new TPMs, the way to the emergency key comes first, and then the new key',
  async (t) => {
    const hardlock = { devices: [{ serial: '', trouble: 'NO_CLONE' }], members: [], enrolled: [2] }
    const restored = { away: [2], members: { 2: { role: 'learner', match: 0 } } }
    const first = (status: object) => byCause(diagnose(cluster({ ...restored, status: { 1: status } })))[0]
    t.match(first({ service, hardlock }), { finding: { code: /^tpmsNotListed$/, values: { names: 'n1' } } })
    const later = diagnose(cluster({ status: { 1: { hardlockAfterEmergency: hardlock } } }))
    t.equal(byCause(later)[0]?.finding.code, 'tpmsNotListedTomorrow')
  },
)

t.test('without a hardlock, the member that has one comes first', async (t) => {
  const hardlock = { devices: [], members: [], enrolled: [2] }
  const [first] = byCause(diagnose(cluster({ away: [2], status: { 1: { service, hardlock } } })))
  t.match(first, {
    finding: { code: 'hardlockAway', values: { name: 'n2' } },
    details: [{ code: 'noHardlock' }],
  })
})
