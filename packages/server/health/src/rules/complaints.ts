import type { ReportCode } from '@tranca/node/texts'
import type { Facts } from '../facts.ts'
import { bad, type Finding, outage, warn } from '../finding.ts'
import { identityOf, type Problem, problemsOf } from '../problems/problem.ts'
import { capacityIn, checkMemory } from './capacity.ts'

/**
 * The codes of the problems reported by members that another health rule already detects. They are skipped to avoid
 * duplicate findings.
 */
const COVERED: ReadonlySet<string> = new Set<ReportCode>([
  'addressRefused',
  'addressUnannounced',
  'clockAhead',
  'clockBehind',
  'countersHeld',
  'issuedTwice',
  'ownClockAhead',
  'ownClockBehind',
  'pathBroken',
  'unsettled',
])

/** The codes of the problems that mean an outage: while a member reports one of them, ERPs are not served. */
const STOPS_SERVICE: ReadonlySet<string> = new Set<ReportCode>([
  'addressTwice',
  'noHardlock',
  'noHardlockOver',
])

/**
 * Turns the problems that the members report about themselves into findings: the reasons why a member cannot work, and
 * warnings that need attention before they cause harm.
 */
export function checkHealth(facts: Facts): Finding[] {
  const { best, isLed, numbering, patients } = facts
  const hasMemoryFinding = capacityIn(facts) !== undefined || checkMemory(facts).length > 0
  const isCovered = ({ code }: Problem) =>
    COVERED.has(code) ||
    ((code === 'memoryTight' || code === 'memoryFull') && hasMemoryFinding) ||
    (code === 'noLeader' && !isLed) ||
    (code === 'failedNumbers' && numbering?.counters.some(({ setAside }) => setAside) === true) ||
    (code === 'gapsOverdue' && (numbering?.gapsDue?.overdue ?? 0) > 0)
  const all = patients.flatMap(({ status: { name }, health }) =>
    problemsOf(health)
      .filter((problem) => !isCovered(problem))
      .map(({ severity, ...problem }) => ({ name, severity, problem, identity: identityOf(problem) })),
  )
  const leader = isLed ? patients.find(({ status }) => status.node === best.node) : undefined
  const idleLeader = leader?.health?.leader === false ? best.name : undefined
  const findings = all.map(({ name, severity, problem, identity }): Finding => {
    const alike = all.filter((other) => other.identity === identity && other.severity === severity)
    const names = [...new Set(alike.map((other) => other.name))].join(', ')
    // Members of different releases may word the same problem differently. Use the first wording for all of them, so
    // that the output shows one line.
    const values = { name, names, reason: alike[0]!.problem.text }
    if (severity === 'warn') return { ...warn('warning', values), problem }
    const isOutage = name === idleLeader || STOPS_SERVICE.has(problem.code)
    return { ...(isOutage ? outage : bad)('complaint', values), problem }
  })
  return ['bad', 'warn'].flatMap((wanted) => findings.filter(({ severity }) => severity === wanted))
}

/**
 * Reports each member that the others reject because its data is from before a restore. It compares incarnation ids,
 * which begin with a number that grows with each restore.
 */
export function checkOldMembers({ patients }: Facts): Finding[] {
  const numberOf = (incarnation: unknown) => Number.parseInt(String(incarnation), 10)
  const names = patients
    .flatMap(({ health }) => problemsOf(health))
    .filter(
      ({ code, values }) => code === 'otherIncarnation' && numberOf(values.other) < numberOf(values.own),
    )
    .map(({ values }) => String(values.name))
  return [...new Set(names)].map((name) => warn('memberBeforeRestore', { name }))
}
