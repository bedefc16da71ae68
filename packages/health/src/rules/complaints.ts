import { readEnglish } from '@tranca/messages'
import type { ReportCode } from '@tranca/node/texts'
import type { Facts } from '../facts.ts'
import { bad, type Finding, outage, warn } from '../finding.ts'
import { identityOf, type Problem, problemsOf } from '../problems/problem.ts'
import { capacityIn, checkMemory } from './capacity.ts'

/** Another rule finds these troubles in the facts. */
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

/** While a member has one of these, ERPs are not served. */
const STOPS_SERVICE: ReadonlySet<string> = new Set<ReportCode>([
  'addressTwice',
  'noHardlock',
  'noHardlockOver',
])

/** For a sentence of a member that sends no codes. */
export function hasOwnRule(sentence: string): boolean {
  return COVERED.has(readEnglish(sentence).code)
}

/** What the nodes themselves say: why one cannot work, and what somebody must look after before it can harm. */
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
    // Members of two releases may word one problem in two ways. People get one line.
    const values = { name, names, reason: alike[0]!.problem.text }
    if (severity === 'warn') return { ...warn('warning', values), problem }
    const isOutage = name === idleLeader || STOPS_SERVICE.has(problem.code)
    return { ...(isOutage ? outage : bad)('complaint', values), problem }
  })
  return ['bad', 'warn'].flatMap((wanted) => findings.filter(({ severity }) => severity === wanted))
}

/** What to do about a member that the others refuse since a restore. An incarnation begins with a number that grows. */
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
