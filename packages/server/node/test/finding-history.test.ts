import { Ledger } from '@tranca/ledger'
import { type DutyRequest, featureLevel, operations } from '@tranca/protocol'
import t from 'tap'
import type { RoundFinding } from '../src/environment/evaluator.ts'
import { FindingHistory } from '../src/history/finding-history.ts'
import { IncidentCloser } from '../src/history/incident-closer.ts'
import type { NodeContext } from '../src/parts/context.ts'
import { Restriction } from '../src/security/rights.ts'
import { visible } from '../src/security/visible.ts'

const ROUND_MS = 15_000
const lost: RoundFinding = {
  key: 'numbersLost a',
  code: 'numbersLost',
  severity: 'bad',
  topic: 'numbers',
  members: [],
  namespace: 'a',
  values: { count: 1 },
}
const slow: RoundFinding = {
  key: 'diskSlow n2',
  code: 'diskSlow',
  severity: 'warn',
  topic: 'cluster',
  members: ['n2'],
  values: {},
}

function cluster() {
  const ledger = new Ledger({ sink: { answer: () => {}, event: () => {} } })
  let index = 0
  const clock = { nowMs: () => index * ROUND_MS }
  const replica = {
    isServing: true,
    clusterClock: clock,
    proposeDuty: (duty: DutyRequest) => ledger.applyDuty(duty),
  }
  const context = {
    environment: { clock },
    ledger: () => ledger,
    replica: () => replica,
  } as unknown as NodeContext
  const closer = new IncidentCloser(context)
  let leader = new FindingHistory(context, () => false)
  return {
    ledger,
    elect(): void {
      leader = new FindingHistory(context, () => false)
      leader.serving()
    },
    rounds(count: number, findings: RoundFinding[], unknownTopics: string[] = []): void {
      for (let at = 0; at < count; at++) {
        ledger.begin({ index: ++index, term: 1, timeMs: clock.nowMs(), wallMs: clock.nowMs() })
        ledger.applyDuty({ op: 'level.raised', level: featureLevel })
        leader.evaluated({ findings, unknownTopics, unseenMembers: [] })
        closer.tick()
      }
    },
    lines: () => ledger.history.after(0, 1_000),
  }
}

await t.test('a finding begins and ends once, whoever leads and whatever could not be read', async (t) => {
  const { rounds, elect, lines } = cluster()
  rounds(1, [lost, slow])
  elect()
  rounds(3, [])
  rounds(1, [{ ...lost, values: { count: 3 } }])
  rounds(10, [], ['numbers'])
  elect()
  rounds(10, [])
  t.strictSame(
    lines().map(({ kind, name, sinceMs, untilMs }) => [kind, name, sinceMs, untilMs]),
    [
      ['finding.began', 'numbersLost', ROUND_MS, undefined],
      ['finding.ended', 'numbersLost', ROUND_MS, 16 * ROUND_MS],
    ],
  )
  t.match(lines()[1]!.detail, '"count":3')
})

await t.test('a night of flapping takes twelve lines, and each time is counted', async (t) => {
  const { rounds, lines } = cluster()
  rounds(6, [])
  for (let times = 0; times < 500; times++) {
    rounds(2, [slow])
    rounds(2, [])
  }
  rounds(240, [])
  t.strictSame([lines().length, lines().at(-1)!.count], [12, 495])
})

await t.test('a tenant gets only the findings of its namespace', async (t) => {
  const { rounds, ledger } = cluster()
  rounds(2, [lost, { ...lost, key: 'numbersLost b', namespace: 'b' }, slow])
  const answer = ledger.query({ op: 'history.list', limit: 10, timeline: true })
  if (!answer.ok) throw new Error(answer.cause)
  const rights = new Restriction({ namespaces: ['a'] })
  const { lines, open = [] } = visible(answer.value, operations['history.list'].result.fields, (one) =>
    rights.maySee(one),
  )
  t.strictSame(
    [...lines, ...open].map(({ namespace }) => namespace),
    ['a', 'a'],
  )
  const till = new Restriction({ namespaces: ['a'], names: { sequence: ['receipt', 'n*'] } })
  const shown = visible(answer.value, operations['history.list'].result.fields, (one) => till.maySee(one))
  t.strictSame([shown.lines, shown.open], [[], []], 'a finding may be about other names')
})

await t.test('the findings of a new cluster are recorded only if they last', async (t) => {
  for (const code of ['neverBackedUp', 'votesSingle', 'votesInvited', 'memberNotJoined']) {
    const { rounds, lines } = cluster()
    const finding = { ...(code === 'memberNotJoined' ? lost : slow), key: code, code }
    rounds(8, [finding])
    rounds(2, [])
    t.strictSame(lines(), [], code)
    rounds(41, [finding])
    t.match(lines(), [{ kind: 'finding.began', name: code, sinceMs: 11 * ROUND_MS }])
  }
})

await t.test('two voters are no incident while the third member joins, unless a voter is down', async (t) => {
  const { rounds, lines } = cluster()
  const invited = { ...lost, key: 'memberNotJoined n3', code: 'memberNotJoined' }
  const votes = (all: number) => ({ ...lost, key: 'votesNone', code: 'votesNone', values: { all, there: 2 } })
  rounds(8, [votes(2), invited])
  t.strictSame(lines(), [])
  rounds(1, [votes(3), invited])
  t.match(lines(), [{ name: 'votesNone' }])
})
