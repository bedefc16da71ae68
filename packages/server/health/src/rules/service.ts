import { isLeaderBehindCut } from '../cut-lines.ts'
import { examinationsOf, type Facts } from '../facts.ts'
import { bad, type Finding, info, ok, outage, warn } from '../finding.ts'
import { mayOthersServe } from './no-leader.ts'

// These health rules check the end result: whether the members' probes are served at the address that ERPs use. The
// rules in the other files look for causes.

/**
 * How long probes must keep failing before the failure is reported as lasting. It is longer than any failover, and
 * short enough to detect an outage within a minute.
 */
const LASTING_MS = 20_000
/** The age after which the result of a member's probe is ignored as outdated. Members probe every 15 s. */
const AGE_MAX_MS = 45_000
/**
 * The time without a health check from the load balancer after which a member is reported as skipped by it. Cloud load
 * balancers check at least every 30 s.
 */
const BALANCER_SILENCE_MS = 45_000

type Port = 'client' | 'http'

export function checkService(facts: Facts): Finding[] {
  const findings = [...checkPort(facts, 'client'), ...checkPort(facts, 'http')]
  const isProbing = examinationsOf(facts).some(({ probes }) => probes !== undefined)
  if (isProbing && isLeaderAlone(facts))
    return [bad('serviceUnconfirmed', { name: facts.best.name }), ...findings]
  return findings.length === 0 && isProbing && facts.isLed ? [info('serviceUnknown')] : findings
}

/**
 * Returns true if a member's recent probe of the client port succeeded. The leader's own probe is used only if there is
 * no other. If no member runs probes, returns true if there is a leader.
 */
export function isSeenServing(facts: Facts): boolean {
  if (examinationsOf(facts).every(({ probes }) => probes === undefined)) return facts.isLed
  return !isLeaderAlone(facts) && recentProbesAt(facts, 'client').witnesses.some(({ failure }) => !failure)
}

/**
 * Returns true if the leader is the only one of several voters that answered. The others must be running, since they
 * keep it the leader. So their client ports may be behind a firewall that also blocks the ERPs.
 */
function isLeaderAlone({ best, isLed, isOneAsked, patients }: Facts): boolean {
  return (
    isLed &&
    !isOneAsked &&
    patients.length === 1 &&
    best.members.filter(({ role }) => role === 'voter').length > 1
  )
}

/**
 * Returns true if members have recently probed the port and all these probes failed. The leader's own probe is used
 * only if there is no other.
 */
export function isUnreached(facts: Facts, port: Port = 'client'): boolean {
  const { witnesses } = recentProbesAt(facts, port)
  return witnesses.length > 0 && witnesses.every(({ failure }) => failure)
}

function checkPort(facts: Facts, port: Port): Finding[] {
  const { witnesses, isOnlyLeader } = recentProbesAt(facts, port)
  const served = witnesses.filter(({ failure }) => failure === undefined)
  const failed = witnesses
    .flatMap(({ address, failure, name }) => (failure ? [{ address, name, ...failure }] : []))
    .toSorted((one, other) => other.forMs - one.forMs)
  const [first] = served
  const [longest] = failed
  if (first === undefined) {
    // Report nothing if no probe failed, or if a leader may be serving on the other side of a broken network link. A
    // probe from a member that is cut off does not show whether the ERPs are served.
    if (longest === undefined || mayOthersServe(facts) || isLeaderBehindCut(facts)) return []
    const { name: _, ...failure } = longest
    const values = { ...failure, names: namesOf(failed) }
    return [longest.forMs >= LASTING_MS ? outage('notServed', values) : info('serviceInterrupted', values)]
  }
  const servedAt = (address: string) => served.filter((one) => one.address === address)
  const isBalanced = examinationsOf(facts).some(({ balancer }) => balancer)
  const lasting = failed.filter(({ forMs }) => forMs >= LASTING_MS)
  // Some probes succeeded, but there may be several load balancers. Select the lasting failures at the balancers
  // through which no probe succeeds.
  const dead = lasting.filter(({ address }) => isBalanced && servedAt(address).length === 0)
  const deadOnce = dead.filter((one) => one === dead.find(({ address }) => address === one.address))
  const values = {
    address: first.address,
    ageMs: first.ageMs,
    names: namesOf(isBalanced ? servedAt(first.address) : served),
  }
  const hasLoggedIn = served.some(({ passed }) => passed.includes('login'))
  const good = hasLoggedIn
    ? ok(port === 'client' ? 'served' : 'servedHttp', values)
    : ok('serviceAnswers', values)
  return [
    isOnlyLeader && facts.best.members.length > 1 ? info('servedItself', values) : good,
    ...deadOnce.map(({ name: _, ...failure }) => bad('balancerSilent', failure)),
    ...lasting.filter((one) => !dead.includes(one)).map((failure) => warn('notServedFrom', failure)),
  ]
}

/**
 * Returns the members' recent probe results for a port. The leader reaches its own address without using the network,
 * so its result is used only if there is no other.
 */
function recentProbesAt(facts: Facts, port: Port) {
  const all = examinationsOf(facts).flatMap(({ name, probes = [] }) =>
    // Skip outdated probes and those with an empty address. The address is empty if the member had no leader to probe.
    probes
      .filter((probe) => probe.port === port && probe.address !== '' && probe.ageMs <= AGE_MAX_MS)
      .map((probe) => ({ name, ...probe })),
  )
  const others = all.filter(({ name }) => !facts.isLed || name !== facts.best.name)
  return { witnesses: others.length > 0 ? others : all, isOnlyLeader: others.length === 0 }
}

function namesOf(members: readonly { readonly name: string }[]): string {
  return [...new Set(members.map(({ name }) => name))].toSorted().join(', ')
}

/**
 * Warns about members that get no health checks from the load balancer. A balancer that skips a follower works well
 * only until that member becomes the leader.
 */
export function checkBalancer(facts: Facts): Finding[] {
  const all = examinationsOf(facts).flatMap(({ balancer, name }) =>
    balancer?.unaskedMs === undefined ? [] : [{ name, forMs: balancer.unaskedMs }],
  )
  const skipped = all.filter(({ forMs }) => forMs >= BALANCER_SILENCE_MS)
  if (skipped.length > 1 && skipped.length === all.length) return [warn('balancerAsksNobody')]
  return skipped.map((member) => warn('balancerSkips', member))
}

/**
 * Reports member certificates that do not name the virtual address or a load balancer. The members' probes accept any
 * name, so they miss this fault. If no certificate names the virtual address, that is not reported, because the ERPs
 * must be using another name.
 */
export function checkCertifiedAddress(facts: Facts): Finding[] {
  const all = examinationsOf(facts)
  const isUsed = all.some(({ isAddressCertified }) => isAddressCertified)
  return all.flatMap(({ balancer, isAddressCertified, name }) => {
    const report = facts.isLed && name === facts.best.name ? bad : warn
    if (isUsed && isAddressCertified === false) return [report('addressNotCertified', { name })]
    return balancer?.uncertified.map((address) => report('balancerNotCertified', { address, name })) ?? []
  })
}
