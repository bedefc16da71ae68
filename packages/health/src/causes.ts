import type { Finding, FindingCode } from './finding.ts'
import { keepsUsersOut } from './rules/blocked.ts'
import { urgency } from './rules/worst.ts'
import { isSurelyDown } from './silence.ts'

/** The findings that have one cause. */
export interface Cause<F extends Finding = Finding> {
  /** It names the cause and the cure. */
  readonly finding: F
  /** They add facts, and are shown below it. */
  readonly details: readonly F[]
  /** They follow from it, so only programs get them. */
  readonly implied: readonly F[]
}

interface Family {
  /** The first of these that is found stands for the cause. The others are details, unless they are implied. */
  readonly heads: readonly FindingCode[]
  readonly details?: readonly FindingCode[]
  readonly implied?: readonly FindingCode[]
  applies?(all: readonly Finding[]): boolean
  belongs?(finding: Finding, head: Finding): boolean
}

const AWAY = ['memberSilent', 'memberDiskFull'] as const
const WITHOUT_LEADER = ['noLeader', 'notServed', 'serviceInterrupted', 'addressNowhere'] as const

/** A finding belongs to the first family that takes it. */
const families: readonly Family[] = [
  {
    heads: ['noMajority'],
    details: AWAY,
    implied: [...WITHOUT_LEADER, 'othersMayServe'],
    applies: isMajorityDown,
  },
  { heads: ['othersMayServe', 'noMajority', 'noLeader'], details: AWAY, implied: WITHOUT_LEADER },
  { heads: ['disksHang'], implied: WITHOUT_LEADER },
  {
    heads: ['lineCut'],
    details: ['placeCutOff', 'stopLineCut', 'placeBridgesCut', 'unreached'],
    belongs: ({ values: { from, to } }, { values }) =>
      from === undefined || [from, to].every((end) => end === values.from || end === values.to),
  },
  { heads: AWAY, details: ['votesNone'], applies: (all) => all.some(({ code }) => code === 'votesNone') },
  {
    heads: ['noHardlock'],
    details: ['cannotLead', 'complaint'],
    belongs: ({ code, problem }) =>
      code !== 'complaint' || ['noHardlock', 'noHardlockOver'].includes(problem?.code ?? ''),
  },
  {
    heads: ['sequencesHeld', 'setBackLess', 'setBackAhead', 'counterMissing'],
    details: ['countersHeld', 'committedAhead', 'tableAhead', 'setBackWithoutCounters'],
    implied: ['newCountersHeld'],
  },
  {
    heads: ['numbersLost'],
    details: ['numbersMaybeLost', 'moreNumbersLost', 'lostNumbersUnknown'],
    belongs: ({ values }, head) =>
      values.database === head.values.database && values.namespace === head.values.namespace,
  },
  {
    heads: ['productQueued', 'productFull'],
    details: ['usersRefused', 'usersWaiting'],
    belongs: (finding, { values: { installation = 'production', product } }) =>
      keepsUsersOut(finding) &&
      finding.values.product === product &&
      finding.values.installation === installation,
  },
  { heads: ['gateHasUnit'], details: ['moreGateUnits'] },
  { heads: ['sessionsExceeded'], details: ['sessionsNearLimit'] },
  {
    heads: ['counterWaits'],
    details: ['numbersNearLimit'],
    belongs: ({ code, values }, head) => code !== head.code && values.namespace === head.values.namespace,
  },
  {
    heads: ['counterStuck'],
    implied: ['counterFailing'],
    belongs: ({ values }, head) =>
      ['namespace', 'sequence', 'company', 'branch', 'period'].every(
        (key) => values[key] === head.values[key],
      ),
  },
  { heads: ['counterUsedUp'], details: ['sequenceEnds'], belongs: ({ values }) => values.left === 0 },
]

/** Each finding is in exactly one cause. Outages come first, then what is bad, users who are kept out, warnings, notes, and what is ok. */
export function byCause<F extends Finding>(findings: readonly F[]): Cause<F>[] {
  const left = new Set(findings)
  const causes: Cause<F>[] = []
  for (const { heads, details = [], implied = [], applies, belongs } of families) {
    if (applies?.(findings) === false) continue
    for (const finding of heads.flatMap((head) => findings.filter(({ code }) => code === head))) {
      if (!left.delete(finding)) continue
      const take = (codes: readonly FindingCode[]) =>
        [...left].filter(
          (one) => codes.includes(one.code) && belongs?.(one, finding) !== false && left.delete(one),
        )
      causes.push({ finding, implied: take(implied), details: take([...heads, ...details]) })
    }
  }
  for (const finding of left) causes.push({ finding, details: [], implied: [] })
  return causes.sort((one, other) => rankOf(one) - rankOf(other))
}

function rankOf({ finding, details }: Cause): number {
  return Math.min(...[finding, ...details].map(urgencyOf))
}

/** A lower rank is more urgent. */
export function urgencyOf(finding: Finding): number {
  if (finding.outage) return -1
  return Math.min(urgency[finding.severity], keepsUsersOut(finding) ? urgency.warn - 0.5 : urgency.ok)
}

/** The members that may only be cut off are too few to have a leader of their own. */
function isMajorityDown(all: readonly Finding[]): boolean {
  const down = all.filter(
    ({ code, problem }) => code === 'memberDiskFull' || (code === 'memberSilent' && isSurelyDown(problem)),
  )
  const { all: voters, there } = all.find(({ code }) => code === 'noLeader')?.values ?? {}
  return Number(voters) - Number(there) - down.length <= Number(voters) / 2
}
