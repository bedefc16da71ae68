import { isLeaderBehindCut } from '../cut-lines.ts'
import { examined, type Facts } from '../facts.ts'
import { bad, type Finding, info, ok, outage, warn } from '../finding.ts'
import { mayOthersServe } from './no-leader.ts'

// The outcome: whether the members are served at the address that ERPs use. The other rules look for causes.

/** Longer than any failover, and short enough to be known within a minute. */
const LASTING_MS = 20_000
/** Members try every 15 s. An older result says nothing about now. */
const AGE_MAX_MS = 45_000
/** The balancers of clouds check every 30 s, or more often. */
const UNASKED_MS = 45_000

type Port = 'client' | 'http'

export function checkService(facts: Facts): Finding[] {
  const findings = [...checkPort(facts, 'client'), ...checkPort(facts, 'http')]
  const isProbing = examined(facts).some(({ probes }) => probes !== undefined)
  if (isProbing && isLeaderAlone(facts))
    return [bad('serviceUnconfirmed', { name: facts.best.name }), ...findings]
  return findings.length === 0 && isProbing && facts.isLed ? [info('serviceUnknown')] : findings
}

/** A member that counts has just been served. Where no member tries, a leader must do. */
export function isSeenServing(facts: Facts): boolean {
  if (examined(facts).every(({ probes }) => probes === undefined)) return facts.isLed
  return !isLeaderAlone(facts) && triesAt(facts, 'client').witnesses.some(({ failure }) => !failure)
}

/** It leads, so others vote for it. But their client ports are silent, as they are behind a firewall that also stops the ERPs. */
function isLeaderAlone({ best, isLed, isOneAsked, patients }: Facts): boolean {
  return (
    isLed &&
    !isOneAsked &&
    patients.length === 1 &&
    best.members.filter(({ role }) => role === 'voter').length > 1
  )
}

/** The members that count have tried, and none of them got through. */
export function isUnreached(facts: Facts, port: Port = 'client'): boolean {
  const { witnesses } = triesAt(facts, port)
  return witnesses.length > 0 && witnesses.every(({ failure }) => failure)
}

function checkPort(facts: Facts, port: Port): Finding[] {
  const { witnesses, isOnlyLeader } = triesAt(facts, port)
  const served = witnesses.filter(({ failure }) => failure === undefined)
  const failed = witnesses
    .flatMap(({ address, failure, name }) => (failure ? [{ address, name, ...failure }] : []))
    .toSorted((one, other) => other.forMs - one.forMs)
  const [first] = served
  const [longest] = failed
  if (first === undefined) {
    // A member behind a cut line cannot speak for the ERPs.
    if (longest === undefined || mayOthersServe(facts) || isLeaderBehindCut(facts)) return []
    const { name: _, ...failure } = longest
    const values = { ...failure, names: namesOf(failed) }
    return [longest.forMs >= LASTING_MS ? outage('notServed', values) : info('serviceInterrupted', values)]
  }
  const servedAt = (address: string) => served.filter((one) => one.address === address)
  const isBalanced = examined(facts).some(({ balancer }) => balancer)
  const lasting = failed.filter(({ forMs }) => forMs >= LASTING_MS)
  // Of several balancers, these serve nobody.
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

/** The leader reaches its own address without the network, so its try counts only if there is no other. */
function triesAt(facts: Facts, port: Port) {
  const all = examined(facts).flatMap(({ name, probes = [] }) =>
    // A member that knows no leader has nowhere to try.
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

/** A balancer that misses a follower serves well, until that member leads. */
export function checkBalancer(facts: Facts): Finding[] {
  const all = examined(facts).flatMap(({ balancer, name }) =>
    balancer?.unaskedMs === undefined ? [] : [{ name, forMs: balancer.unaskedMs }],
  )
  const skipped = all.filter(({ forMs }) => forMs >= UNASKED_MS)
  if (skipped.length > 1 && skipped.length === all.length) return [warn('balancerAsksNobody')]
  return skipped.map((member) => warn('balancerSkips', member))
}

/** The members' probe accepts any name. If no certificate has the virtual address, the ERPs must be using another name. */
export function checkCertifiedAddress(facts: Facts): Finding[] {
  const all = examined(facts)
  const isUsed = all.some(({ isAddressCertified }) => isAddressCertified)
  return all.flatMap(({ balancer, isAddressCertified, name }) => {
    const report = facts.isLed && name === facts.best.name ? bad : warn
    if (isUsed && isAddressCertified === false) return [report('addressNotCertified', { name })]
    return balancer?.uncertified.map((address) => report('balancerNotCertified', { address, name })) ?? []
  })
}
