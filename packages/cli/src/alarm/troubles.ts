import {
  type Assessment,
  assess,
  byCause,
  diagnose,
  type Facts,
  type FindingCode,
  stoppedServices,
  type TopicFinding,
} from '@tranca/health'
import {
  BLOCKED,
  type ClusterVerdict,
  isServing,
  keyOf,
  MEMORY_FULL,
  MEMORY_TIGHT,
  occasionOf,
  stuckLocksIn,
} from '@tranca/health/internal'
import { findingText } from '../findings.ts'
import type { Texts } from '../texts/index.ts'
import type { Trouble } from './memory.ts'

/** The result of one examination of the cluster by the alarm job. */
export interface Look extends Assessment {
  readonly troubles: readonly Trouble[]
  /** Returns true if an earlier trouble may still exist: this examination could not see it, or it has become worse. */
  isUndecided(trouble: Pick<Trouble, 'key' | 'topic'>): boolean
  readonly isServing: boolean
}

const SILENCE = 'silence'
const GATE_UNITS = ['gateHasUnit', 'moreGateUnits']
const STUCK_LOCKS: FindingCode[] = ['lockRefuses', 'lockStuck', 'locksStuck', 'manyLocksStuck']

/** The worse findings into which each finding can turn. A trouble that has turned into one is not solved. */
const WORSE: Readonly<Record<string, FindingCode | FindingCode[] | typeof MEMORY_FULL>> = {
  certificateEnds: 'certificateEnded',
  certificateNotRenewed: 'certificateEnded',
  clientCertificateEnds: 'clientCertificateEnded',
  descriptorsFew: 'descriptorsFull',
  diskLow: 'diskFull',
  gapsDue: 'gapsOverdue',
  licenseEnds: 'licenseEnded',
  // The findings about stuck locks replace each other, because the same lock still keeps users out.
  ...Object.fromEntries(STUCK_LOCKS.map((code) => [code, STUCK_LOCKS])),
  [MEMORY_TIGHT]: MEMORY_FULL,
  oneHardlock: 'noHardlock',
  productFull: ['productQueued', 'productOver', 'productDropped'],
  productOver: ['productFull', 'productDropped'],
  reconciledLongAgo: 'documentsDiffer',
  siteNumbersTwice: ['siteNumbersWereTwice'],
  siteNumbersOutside: ['siteNumbersWereOutside', 'siteNumbersNext'],
  siteLeaseLate: ['siteLeaseEnded', 'siteLeaseEndedThere'],
  votesNone: ['votesSingle', 'votesInvited', 'disksHang'],
}

/** Returns the result of an examination in which no member has answered. */
export function lookOfSilence(text: string): Look {
  return {
    ...assess(undefined),
    troubles: [{ key: SILENCE, severity: 'bad', text, nature: 'outage' }],
    isUndecided: () => true,
    isServing: false,
  }
}

export function lookOf(facts: Facts, texts: Texts): Look {
  const all = diagnose(facts)
  const findings = all.filter(({ severity }) => severity === 'warn' || severity === 'bad')
  const { verdict, worstFinding } = assess(facts, all)
  const stopped = stoppedServices(verdict)
  const causes = byCause(findings)
  const troubles = findings.map((finding): Trouble => {
    const cause = causes.find(({ details, implied }) => [...details, ...implied].includes(finding))
    const partOf = cause && { key: keyOf(cause.finding), isImplied: cause.implied.includes(finding) }
    return { ...troubleOf(finding, texts), ...(partOf && { partOf }), ...(stopped.length > 0 && { stopped }) }
  })
  const unseen = facts.best.members
    .filter(({ id }) => !facts.patients.some(({ status, examination }) => status.node === id && examination))
    .map(({ name }) => name)
  const away = facts.best.members
    .filter(({ id }) => !facts.patients.some(({ status }) => status.node === id))
    .map(({ name }) => name)
  const isUndecided: Look['isUndecided'] = ({ key, topic = 'cluster' }) => {
    const [code = '', first = '', second = ''] = key.split(' ')
    if (code === SILENCE) return false
    // A silent member is not reported as back while it is away, even if its finding now has another code.
    if (code === 'memberSilent') return away.includes(first)
    if (!facts.isLed || unseen.includes(first) || unseen.includes(second)) return true
    const hasAllNumbers = facts.numbering !== undefined && facts.numbering.unread === undefined
    if (topic === 'numbers' ? !hasAllNumbers : topic !== 'cluster' && !facts.license) return true
    if (BLOCKED.includes(code) && !facts.blocked) return true
    if (GATE_UNITS.includes(code) && !facts.gateUnits) return true
    if (topic === 'locks' && !stuckLocksIn(facts)) return true
    if (code.startsWith('site') && !facts.sites) return true
    const worse = [WORSE[code] ?? code]
      .flat()
      .map((other) => key.replace(code, other).replace(/#noHardlock$/, '#noHardlockOver'))
    return troubles.some((now) => worse.includes(now.key))
  }
  return { verdict, worstFinding, troubles, isUndecided, isServing: isServing(facts) }
}

/**
 * Returns true if a trouble is over only when the member that has found it says so.
 * That is not needed when stopped numbering works again, because all members learn this from the leader.
 */
export function needsWitness({ stopped, topic }: Trouble, verdict: ClusterVerdict): boolean {
  return !(topic === 'numbers' && stopped?.includes(topic) && verdict.numbers.state === 'works')
}

export function troubleOf(finding: TopicFinding, texts: Texts): Trouble {
  const { topic } = finding
  const severity = finding.severity === 'bad' ? 'bad' : 'warn'
  const occasion = occasionOf(finding)
  return {
    key: occasion === undefined ? keyOf(finding) : `${keyOf(finding)} ${occasion}`,
    ...(finding.outage && { nature: 'outage' }),
    ...(occasion !== undefined && { nature: 'past' }),
    severity,
    topic,
    text: findingText(finding, texts),
  }
}
