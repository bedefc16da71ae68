import type { TOPICS } from '@tranca/node/internal/evaluator'
import { counterRules } from './counter-findings.ts'
import type { Facts } from './facts.ts'
import type { Finding, FindingCode } from './finding.ts'
import { withPlatform } from './platform.ts'
import { checkAlarms } from './rules/alarms.ts'
import { checkBlocked } from './rules/blocked.ts'
import { checkHeaps, checkMemory, checkNearLimits, MEMORY_CODES } from './rules/capacity.ts'
import { checkAuthority, checkCertificates, checkClientCertificates } from './rules/certificates.ts'
import { checkLostSessions, checkRefusedClients, hasProductionSessions } from './rules/clients.ts'
import * as cluster from './rules/cluster.ts'
import { checkHealth, checkOldMembers } from './rules/complaints.ts'
import { checkDatabases } from './rules/databases.ts'
import { checkDirectory } from './rules/directory.ts'
import { checkEverybodyRefused } from './rules/everybody-refused.ts'
import { checkGateUnits } from './rules/gate-units.ts'
import { checkClones, checkHardlocks } from './rules/hardlocks.ts'
import { checkHistory } from './rules/history.ts'
import { checkLicense, checkValidation } from './rules/licenses.ts'
import { checkLines } from './rules/lines.ts'
import { checkStuckLocks } from './rules/locks.ts'
import { checkPlaces } from './rules/losses.ts'
import * as machines from './rules/machines.ts'
import { checkMetrics } from './rules/metrics.ts'
import {
  checkGaps,
  checkNeverReconciled,
  checkReconciliations,
  checkStoppedNumbers,
} from './rules/numbers.ts'
import { checkPast } from './rules/past.ts'
import { checkProducts } from './rules/products.ts'
import { checkHttp, checkVirtualAddress } from './rules/reach.ts'
import {
  checkBackupCommand,
  checkBackupDisks,
  checkRecoveryFile,
  checkSetBackWithoutCounters,
} from './rules/recovery.ts'
import { checkRoundTrips } from './rules/round-trips.ts'
import { checkBalancer, checkCertifiedAddress, checkService, isSeenServing } from './rules/service.ts'
import { checkLeases, checkSiteNumbers } from './rules/sites.ts'
import { checkLimits, checkRefusedCounters } from './rules/stops.ts'
import { checkUnknown } from './rules/unknown.ts'

/**
 * The subject area of a health finding: the members and their machines, the license key, the use of license units,
 * locks, or numbering.
 */
export type Topic = (typeof TOPICS)[number]

export interface TopicFinding extends Finding {
  readonly topic: Topic
}

/** All health rules, each with its topic. Findings that are equally urgent are shown in the order of this list. */
export const checks: (readonly [Topic, (facts: Facts) => Finding[]])[] = [
  ['cluster', checkService],
  ['cluster', checkLines],
  ['cluster', cluster.checkVotes],
  ['cluster', cluster.checkMembers],
  ['cluster', checkUnknown],
  ['cluster', checkHealth],
  ['cluster', checkOldMembers],
  ['cluster', cluster.checkConnections],
  ['cluster', checkRoundTrips],
  ['cluster', cluster.checkLag],
  ['cluster', cluster.checkAddresses],
  ['cluster', checkVirtualAddress],
  ['cluster', checkBalancer],
  ['cluster', checkCertifiedAddress],
  ['cluster', checkRefusedClients],
  ['cluster', checkLostSessions],
  ['cluster', checkPast],
  ['cluster', checkHttp],
  ['cluster', checkDirectory],
  ['cluster', checkHardlocks],
  ['cluster', checkPlaces],
  ['cluster', checkClones],
  ['license', checkLicense],
  ['license', checkValidation],
  ['products', checkEverybodyRefused],
  ['products', checkLeases],
  ['products', checkProducts],
  ['products', checkBlocked],
  ['products', checkGateUnits],
  ['products', checkMetrics],
  ['locks', checkStuckLocks],
  ['numbers', checkStoppedNumbers],
  ['numbers', checkRefusedCounters],
  ['cluster', checkLimits],
  ['cluster', checkMemory],
  ['cluster', checkHeaps],
  ['cluster', checkNearLimits],
  ['numbers', checkSetBackWithoutCounters],
  ['numbers', checkDatabases],
  ['numbers', checkSiteNumbers],
  ...counterRules.map((rule) => ['numbers', rule] as const),
  ['numbers', checkGaps],
  ['numbers', checkReconciliations],
  ['numbers', checkNeverReconciled],
  ['cluster', cluster.checkDrains],
  ['cluster', cluster.checkVersions],
  ['cluster', cluster.checkSettings],
  ['cluster', cluster.checkClocks],
  ['cluster', checkCertificates],
  ['cluster', checkClientCertificates],
  ['cluster', checkAuthority],
  ['cluster', checkAlarms],
  ['cluster', checkHistory],
  ['cluster', machines.checkUnits],
  ['cluster', machines.checkFiles],
  ['cluster', machines.checkDisks],
  ['cluster', machines.checkSyncTimes],
  ['cluster', machines.checkDescriptors],
  ['cluster', cluster.checkBackups],
  ['cluster', checkBackupDisks],
  ['cluster', checkBackupCommand],
  ['cluster', checkRecoveryFile],
]

export function diagnose(facts: Facts): TopicFinding[] {
  return checks.flatMap(([topic, check]) =>
    check(facts).map((finding) => withPlatform(facts, { ...finding, topic })),
  )
}

const SINGLE_CLIENT_OUTAGES: ReadonlySet<FindingCode> = new Set([
  'clientRefused',
  'clientCertificateEnded',
  'counterMissing',
  'counterStuck',
  'counterUsedUp',
  'counterUnauthorized',
  'counterWaits',
  ...MEMORY_CODES,
])

/**
 * Returns true if the cluster was recently observed to serve requests, and no finding reports an outage. An outage of a
 * single client or counter is ignored while production sessions are open.
 */
export function isServing(facts: Facts): boolean {
  const outages = diagnose(facts).filter(({ outage }) => outage)
  return (
    isSeenServing(facts) &&
    outages.every(({ code }) => SINGLE_CLIENT_OUTAGES.has(code) && hasProductionSessions(facts))
  )
}

/** Returns the `bad` findings that keep the member with this id from taking part in the cluster. */
export function obstaclesOf(facts: Facts, id: number): Finding[] {
  const own = facts.best.members.find((member) => member.id === id)?.name
  return [cluster.checkMembers, checkHealth, cluster.checkConnections, checkLines]
    .flatMap((check) => check(facts))
    .filter(({ severity }) => severity === 'bad' && own !== undefined)
    .filter(({ values: { from, name, to } }) => [from, name, to].includes(own))
    .map((finding) => withPlatform(facts, finding))
}
