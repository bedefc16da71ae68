import type { Finding, FindingCode } from './finding.ts'
import { keepsUsersOut } from './rules/blocked.ts'
import { urgency } from './rules/worst.ts'
import { isSurelyDown } from './silence.ts'

/** A group of health findings that have the same root cause. */
export interface Cause<F extends Finding = Finding> {
  /** The main finding of the group. Its text names the cause and the fix. */
  readonly finding: F
  /** The findings that add facts about the cause. They are shown below the main finding. */
  readonly details: readonly F[]
  /**
   * The findings that are mere consequences of the main finding. They appear only in output for programs, such as JSON.
   */
  readonly implied: readonly F[]
}

interface Family {
  /**
   * The finding codes that can be the main finding of a group, in order of priority. The first one that occurs becomes
   * the main finding. The others become its details, unless they are listed in `implied`.
   */
  readonly heads: readonly FindingCode[]
  readonly details?: readonly FindingCode[]
  readonly implied?: readonly FindingCode[]
  applies?(all: readonly Finding[]): boolean
  belongs?(finding: Finding, head: Finding): boolean
}

const MEMBER_DOWN_CODES = ['memberSilent', 'memberDiskFull'] as const
const WITHOUT_LEADER = ['noLeader', 'notServed', 'serviceInterrupted', 'addressNowhere'] as const

/** The rules for grouping health findings by cause. A finding goes to the first family in this list that matches it. */
const families: readonly Family[] = [
  {
    heads: ['noMajority'],
    details: MEMBER_DOWN_CODES,
    implied: [...WITHOUT_LEADER, 'othersMayServe'],
    applies: isMajorityDown,
  },
  {
    heads: ['othersMayServe', 'noMajority', 'noLeader'],
    details: MEMBER_DOWN_CODES,
    implied: WITHOUT_LEADER,
  },
  { heads: ['disksHang'], implied: WITHOUT_LEADER },
  {
    heads: ['lineCut'],
    details: ['placeCutOff', 'stopLineCut', 'placeBridgesCut', 'unreached'],
    belongs: ({ values: { from, to } }, { values }) =>
      from === undefined || [from, to].every((end) => end === values.from || end === values.to),
  },
  {
    heads: MEMBER_DOWN_CODES,
    details: ['votesNone'],
    applies: (all) => all.some(({ code }) => code === 'votesNone'),
  },
  // The advice to plug a hardlock in would mislead the owner of new TPMs, so those findings are only implied.
  {
    heads: ['tpmsNotListed', 'tpmsNotListedTomorrow'],
    implied: ['noHardlock', 'cannotLead', 'complaint'],
    applies: (all) => all.every(({ code }) => code !== 'hardlockAway'),
    belongs: isAboutHardlock,
  },
  {
    heads: ['hardlockAway', 'tpmsNotListed', 'noHardlock'],
    details: ['cannotLead', 'complaint'],
    belongs: isAboutHardlock,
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
    heads: ['everybodyRefused'],
    details: ['usersRefused'],
    belongs: ({ values }, head) => values.cause === head.values.cause,
  },
  {
    heads: ['productQueued', 'productOver', 'productFull'],
    details: ['usersRefused', 'usersWaiting'],
    belongs: (finding, { values: { installation = 'production', product } }) =>
      (keepsUsersOut(finding) || finding.code === 'productOver') &&
      finding.values.product === product &&
      (finding.values.installation ?? 'production') === installation,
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

/**
 * Groups health findings by their cause. Each finding is in exactly one group. The groups are sorted by urgency:
 * outages, `bad` findings, users who get no license, warnings, notes, and `ok` findings.
 */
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

/** Returns false for a member's complaint that has another cause than the lack of a hardlock. */
function isAboutHardlock({ code, problem }: Finding): boolean {
  return code !== 'complaint' || ['noHardlock', 'noHardlockOver'].includes(problem?.code ?? '')
}

function rankOf({ finding, details }: Cause): number {
  return Math.min(...[finding, ...details].map(urgencyOf))
}

/** Returns the urgency of a finding as a rank for sorting. A lower rank is more urgent. */
export function urgencyOf(finding: Finding): number {
  if (finding.outage) return -1
  return Math.min(urgency[finding.severity], keepsUsersOut(finding) ? urgency.warn - 0.5 : urgency.ok)
}

/**
 * Returns true if no majority can exist on the other side of a network partition. That is so if the voters that did not
 * answer, less those known to be down, are at most half of all voters.
 */
function isMajorityDown(all: readonly Finding[]): boolean {
  const down = all.filter(
    ({ code, problem }) => code === 'memberDiskFull' || (code === 'memberSilent' && isSurelyDown(problem)),
  )
  const { all: voters, there } = all.find(({ code }) => code === 'noLeader')?.values ?? {}
  return Number(voters) - Number(there) - down.length <= Number(voters) / 2
}
