import type { NodeHealth } from '@tranca/client/internal'
import { ELECTION_MS_MAX, stateOf } from '@tranca/node/internal/service-state'
import { diagnose } from '../diagnose.ts'
import type { Facts } from '../facts.ts'
import type { Finding, FindingCode } from '../finding.ts'
import type { ProbeResult } from '../probe/steps.ts'
import { everybodyMayBeRefused, everybodyRefused, refusedProgramsIn } from '../rules/everybody-refused.ts'
import { isUnreached } from '../rules/service.ts'
import { isSurelyDown } from '../silence.ts'
import { votersOf, votesOf } from '../survival.ts'
import { stopsIn } from './stops.ts'
import type { ClusterVerdict, Reason, Service, ServiceVerdict } from './types.ts'

/**
 * One piece of evidence that a service is stopped, or may be. If `service` is undefined, the evidence applies to
 * numbers, locks and licenses alike.
 */
interface Evidence extends Reason {
  readonly service?: string
  /**
   * True if the evidence proves that the service is stopped for all users, and false if it proves that for some users.
   * Undefined if the evidence only makes the service's state unknown.
   */
  readonly isTotal?: boolean
}

/** The codes of the findings that suggest, but do not prove, that ERPs cannot reach the cluster. */
const SUSPICIONS: ReadonlySet<FindingCode> = new Set([
  'addressNotAnnounced',
  'addressNowhere',
  'addressTwice',
  'balancerSilent',
  'clientsCutOff',
  'placeCutOff',
])

/**
 * The time without a leader that sessions are expected to survive. A client with the default settings gives up its
 * session 27 s after its last renewal, and that renewal may already be 10 s old.
 */
const SESSIONS_LIVE_MS = 15_000

/**
 * Returns the verdict on whether numbers, locks and licenses work. A service is `stopped` only if there is proof, and
 * it `works` only if a leader confirms that.
 *
 * @param facts undefined if no member has answered
 */
export function verdictOf(facts: Facts | undefined): ClusterVerdict {
  return verdictWith(facts, facts?.isLed ? diagnose(facts) : [])
}

/**
 * Returns the verdict on whether numbers, locks and licenses work, using findings that the caller has already computed.
 */
export function verdictWith(facts: Facts | undefined, findings: readonly Finding[]): ClusterVerdict {
  if (facts === undefined) return judge([{ code: 'nobodyAnswers' }])
  if (!facts.isLed) return judge([withoutLeader(facts)])
  const { best, license, patients } = facts
  const service = best.service && { ...best.service, stops: stopsIn(facts) }
  const isUnexamined = patients.some(({ status, examination }) => status.hasUnservedClients && !examination)
  const evidence = [
    ...evidenceFromLeader(service),
    ...evidenceFromRefusals(service, refusedProgramsIn(facts)),
    ...findings.flatMap((finding) => evidenceFromFinding(finding, facts)),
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

/**
 * Returns the verdict on whether numbers, locks and licenses work for the machine and the credentials with which one
 * probe ran.
 */
export function verdictOfProbe({ failure, health, license }: ProbeResult): ClusterVerdict {
  if (failure !== undefined && failure.step !== 'license')
    return judge([{ code: 'probeFailed', isTotal: true }])
  const evidence = [...evidenceFromLeader(health?.service), ...evidenceFromRefusals(health?.service)]
  if (failure !== undefined && !evidence.some(({ service, isTotal }) => service === 'licenses' && isTotal))
    evidence.push({ service: 'licenses', code: 'probeFailed', isTotal: false })
  return judge(evidence, license !== 'unlicensed')
}

/** Returns true if numbers, locks or licenses are stopped, for all users or for some. */
export function isStopped(verdict: ClusterVerdict): boolean {
  return stoppedServices(verdict).length > 0
}

export function stoppedServices(verdict: ClusterVerdict): Service[] {
  return (Object.keys(verdict) as Service[]).filter((one) =>
    ['stopped', 'partly'].includes(verdict[one].state),
  )
}

/**
 * Returns true if the ERP's users probably still have their sessions after the cluster has had no leader for this long.
 */
export function sessionsMayLive(withoutLeaderMs: number): boolean {
  return withoutLeaderMs < SESSIONS_LIVE_MS
}

function judge(all: readonly Evidence[], hasKey = true): ClusterVerdict {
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
  // The outage began at the latest moment at which a member had a leader. `knewOne` is false for a member that has had
  // no leader since its start, because such a member cannot date the outage.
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

function evidenceFromLeader(service: NodeHealth['service']): Evidence[] {
  // A leader reports on the services only once it has begun to serve.
  if (service === undefined) return [{ code: 'leaderUnconfirmed' }]
  return service.stops.map(({ cause, ...stop }) => ({ code: cause, ...stop }))
}

/**
 * Returns a reason for the cluster's health verdict if everybody who asks for a license is refused. The reason never
 * says that licenses are totally stopped, because another kind of request might still be granted. If the refusals may
 * be harmless (only a test program is refused, or an administrator's rule refuses), the reason says only that the state
 * of the license service is unknown.
 */
function evidenceFromRefusals(service: NodeHealth['service'], clients: readonly string[] = []): Evidence[] {
  const proven = everybodyRefused(service)
  const found = proven ?? everybodyMayBeRefused(service)
  if (found === undefined) return []
  const { users: count, sinceMs } = found
  return [
    {
      service: 'licenses',
      ...(proven ? { code: 'everybodyRefused', isTotal: false } : { code: 'programRefused' }),
      count,
      sinceMs,
      ...(clients.length > 0 && { clients }),
    },
  ]
}

/**
 * Converts a finding into evidence about stopped services. Covers what the leader's ledger cannot detect: hung disks,
 * and the network path from the ERPs to the cluster.
 */
function evidenceFromFinding({ code, outage, severity, values }: Finding, facts: Facts): Evidence[] {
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
