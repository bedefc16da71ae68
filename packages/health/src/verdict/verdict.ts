import type { NodeHealth } from '@tranca/client'
import { ELECTION_MS_MAX, stateOf } from '@tranca/node/internal/service-state'
import { diagnose } from '../diagnose.ts'
import type { Facts } from '../facts.ts'
import type { Finding, FindingCode } from '../finding.ts'
import type { ProbeResult } from '../probe/steps.ts'
import { problemsOf } from '../problems/problem.ts'
import { isUnreached } from '../rules/service.ts'
import { isSurelyDown } from '../silence.ts'
import { votersOf, votesOf } from '../survival.ts'
import { stopsIn } from './stops.ts'
import type { Reason, Service, ServiceVerdict, Verdict } from './types.ts'

/** One piece of evidence. Without `service`, it is about all three. */
interface Evidence extends Reason {
  readonly service?: string
  /** True or false: proof of a stop, for all or for some. Absent: only a reason not to say "works". */
  readonly isTotal?: boolean
}

/** ERPs may not get through, but these findings do not prove it. */
const SUSPICIONS: ReadonlySet<FindingCode> = new Set([
  'addressNotAnnounced',
  'addressNowhere',
  'addressTwice',
  'balancerSilent',
  'clientsCutOff',
  'placeCutOff',
])

/** A client with the default settings gives up its session 27 s after its last renewal, which may be 10 s old. */
const SESSIONS_LIVE_MS = 15_000

/**
 * Whether numbers, locks and licenses work. Only proof makes a service `stopped`, and only a leader's word makes it `works`.
 *
 * @param facts undefined: no member has answered
 */
export function verdictOf(facts: Facts | undefined): Verdict {
  return verdictWith(facts, facts?.isLed ? diagnose(facts) : [])
}

/** The same, for a caller that has the findings already. */
export function verdictWith(facts: Facts | undefined, findings: readonly Finding[]): Verdict {
  if (facts === undefined) return judge([{ code: 'nobodyAnswers' }])
  if (!facts.isLed) return judge([withoutLeader(facts)])
  const { best, license, patients } = facts
  const { health } = patients.find(({ status }) => status.node === best.node) ?? {}
  const service = best.service && { ...best.service, stops: stopsIn(facts) }
  const isUnexamined = patients.some(({ status, examination }) => status.hasUnservedClients && !examination)
  const evidence = [
    ...ofLeader(service, health, license?.state),
    ...findings.flatMap((finding) => ofFinding(finding, facts)),
    ...(votesOf(best, true, new Set()).spare < 0 ? [{ code: 'leaderUnconfirmed' }] : []),
    ...(isUnexamined ? [{ code: 'accessInDoubt' }] : []),
  ]
  const verdict = judge(evidence, service?.hasKey ?? license?.state !== 'unlicensed')
  return {
    ...verdict,
    ...(service?.siteDuplicates && { numbers: withCaveat(verdict.numbers, 'siteDuplicates') }),
    ...(service?.lateLeases && { licenses: withCaveat(verdict.licenses, 'leaseLate') }),
  }
}

function withCaveat(verdict: ServiceVerdict, code: string): ServiceVerdict {
  return verdict.state === 'works' ? { state: 'works', reasons: [{ code }] } : verdict
}

/** The verdict for the machine and the credentials of one probe. */
export function verdictOfProbe({ failure, health, license }: ProbeResult): Verdict {
  if (failure !== undefined && failure.step !== 'license')
    return judge([{ code: 'probeFailed', isTotal: true }])
  const evidence = ofLeader(health?.service, health, license)
  if (failure !== undefined && !evidence.some(({ service, isTotal }) => service === 'licenses' && isTotal))
    evidence.push({ service: 'licenses', code: 'probeFailed', isTotal: false })
  return judge(evidence, license !== 'unlicensed')
}

/** Whether any service is stopped, for all or for some. */
export function isStopped(verdict: Verdict): boolean {
  return stoppedServices(verdict).length > 0
}

export function stoppedServices(verdict: Verdict): Service[] {
  return (Object.keys(verdict) as Service[]).filter((one) =>
    ['stopped', 'partly'].includes(verdict[one].state),
  )
}

/** Whether users who are in the ERP still have their sessions, after this time without a leader. */
export function sessionsMayLive(withoutLeaderMs: number): boolean {
  return withoutLeaderMs < SESSIONS_LIVE_MS
}

function judge(all: readonly Evidence[], hasKey = true): Verdict {
  const about = (wanted: Service): ServiceVerdict => {
    const isUnused = wanted === 'licenses' && !hasKey
    const own = all.filter(({ service }) => service === wanted || (service === undefined && !isUnused))
    if (own.length === 0) return { state: isUnused ? 'unused' : 'works', reasons: [] }
    const proofs = own
      .filter((one): one is Evidence & { isTotal: boolean } => one.isTotal !== undefined)
      .sort((one, other) => Number(other.isTotal) - Number(one.isTotal))
    const shown = proofs.length > 0 ? proofs : own.slice(0, 1)
    const moments = shown.flatMap(({ isTotal, sinceMs = [] }) =>
      isTotal === shown[0]!.isTotal ? sinceMs : [],
    )
    return {
      state: proofs.length > 0 ? stateOf(proofs) : 'unknown',
      ...(moments.length > 0 && { sinceMs: Math.min(...moments) }),
      reasons: shown.map(({ service: _service, isTotal: _isTotal, ...reason }) => reason),
    }
  }
  return { numbers: about('numbers'), locks: about('locks'), licenses: about('licenses') }
}

function withoutLeader({ best, nowMs, patients, silent }: Facts): Evidence {
  const answered = new Set(patients.map(({ status }) => status.node))
  const { all, spare, there } = votesOf(best, false, answered)
  const needed = there - spare
  const down = votersOf(best).filter(({ id }) => {
    const { alive, client } = best.members.find((member) => member.id === id)!
    const { problem } = silent.find(({ address }) => address === client) ?? {}
    return !answered.has(id) && !alive && isSurelyDown(problem)
  }).length
  // The outage is as old as the last leader that anybody knew. A member that has just started knew none.
  const times = patients.flatMap(({ status: { leaderlessMs, uptimeMs } }) =>
    leaderlessMs === undefined ? [] : [{ leaderlessMs, knewOne: uptimeMs - leaderlessMs > ELECTION_MS_MAX }],
  )
  const witnesses = times.some(({ knewOne }) => knewOne) ? times.filter(({ knewOne }) => knewOne) : times
  const forMs = witnesses.length === 0 ? undefined : Math.min(...witnesses.map((one) => one.leaderlessMs))
  const since = forMs === undefined ? {} : { sinceMs: nowMs - forMs }
  if (all - down < needed) return { code: 'noMajority', isTotal: true, count: down, of: all, ...since }
  if (best.leader !== undefined) return { code: 'leaderUnconfirmed' }
  if (all - there - down >= needed) return { code: 'othersMayServe', ...since }
  if ((forMs ?? 0) < ELECTION_MS_MAX) return { code: 'election', ...since }
  return { code: 'noLeader', isTotal: true, ...since }
}

function ofLeader(
  service: NodeHealth['service'],
  health: NodeHealth | undefined,
  license?: string,
): Evidence[] {
  if (service !== undefined) return service.stops.map(({ cause, ...stop }) => ({ code: cause, ...stop }))
  // With a report in its health, it has begun to serve after its status was read.
  return health?.leader && !health.service ? ofOlderLeader(health, license) : [{ code: 'leaderUnconfirmed' }]
}

/** Up to release 0.3.0, a leader does not say which draws it refuses. */
function ofOlderLeader(health: NodeHealth, license: string | undefined): Evidence[] {
  const evidence = problemsOf(health).flatMap(({ code, values }): Evidence[] => {
    if (code === 'noHardlockOver') return [{ code: 'noHardlock', isTotal: true }]
    if (code === 'noHardlock') return [{ service: 'licenses', code, isTotal: true }]
    if (code !== 'countersHeld' && code !== 'unsettled') return []
    const count = Number(values.held ?? values.count)
    return [{ service: 'numbers', code: code === 'unsettled' ? code : 'sequenceHeld', isTotal: false, count }]
  })
  if (license === undefined) evidence.push({ service: 'licenses', code: 'leaderUnconfirmed' })
  if (license === 'expired' || license === 'restricted')
    evidence.push({ service: 'licenses', code: license, isTotal: true })
  return [...evidence, { service: 'numbers', code: 'olderLeader' }]
}

/** What the leader's ledger cannot know: the disks, and the way from the ERPs to the cluster. */
function ofFinding({ code, outage, severity, values }: Finding, facts: Facts): Evidence[] {
  if (severity === 'bad' && SUSPICIONS.has(code)) return [{ code: 'accessInDoubt' }]
  if (!outage) return []
  const address = String(values.address)
  switch (code) {
    case 'disksHang':
      return [{ code, isTotal: true }]
    case 'notServed':
      return [{ code, address, isTotal: isUnreached(facts), sinceMs: facts.nowMs - Number(values.forMs) }]
    case 'httpSilent':
      return [{ code, address, isTotal: false }]
    case 'clientRefused':
      return [{ code: 'certificateEnded', isTotal: false, clients: [String(values.name)] }]
    default:
      return []
  }
}
