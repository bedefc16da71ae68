import { type Examination, examinationsOf, type Facts } from '../facts.ts'
import { bad, type Finding, type FindingCode, outage, warn } from '../finding.ts'
import { stopsIn } from '../verdict/stops.ts'

type Capacity = NonNullable<Examination['capacity']>
type Consumer = Capacity['largest'][number]

/**
 * The codes of the findings that report too much data for the members' memory. They describe the same problem, and
 * differ in their advice.
 */
export const MEMORY_CODES: readonly FindingCode[] = [
  'memoryOfSequences',
  'memoryOfCounters',
  'memoryOfLocks',
  'memoryOfCodes',
  'memoryOfSemaphores',
  'memoryOfSessions',
  'memoryOfNumbers',
  'memoryOfRecords',
  'memoryUnnamed',
  'memoryExceeded',
]

const MIB = 2 ** 20
const HEAP_WARNING_PERCENT = 70

const WITH_PATTERN: ReadonlyMap<string, FindingCode> = new Map([
  ['sequences', 'memoryOfSequences'],
  ['counters', 'memoryOfCounters'],
  ['locks', 'memoryOfLocks'],
  ['codes', 'memoryOfCodes'],
  ['semaphores', 'memoryOfSemaphores'],
])
const END_WITH_SESSIONS = ['sessions', 'requests', 'licenses', 'locks', 'codes']
const NEAR_CODES: ReadonlyMap<string, FindingCode> = new Map([
  ['sessionsMax', 'sessionsNearLimit'],
  ['doubtsMax', 'numbersNearLimit'],
  ['principalSessionsMax', 'clientSessionsNearLimit'],
  ['principalLeasesMax', 'clientLeasesNearLimit'],
])

/**
 * Returns one member's report on the memory that the data uses. All members hold the same data, and the leader's report
 * is preferred because it is the newest.
 */
export function capacityIn(facts: Facts): Capacity | undefined {
  const known = examinationsOf(facts).filter(({ capacity }) => capacity !== undefined)
  return (known.find(({ name }) => name === facts.best.name) ?? known[0])?.capacity
}

export function checkMemory(facts: Facts): Finding[] {
  const isStopped = stopsIn(facts).some(({ cause }) => cause === 'memoryExceeded')
  const { usedBytes = 0, budgetBytes, heapBytes = 0, members = [], largest = [] } = capacityIn(facts) ?? {}
  const [cause] = largest
  if (cause === undefined || !budgetBytes) return isStopped ? [outage('memoryExceeded')] : []
  const isRefused = isStopped || largest.some((one) => one.isRefused)
  const { namespace, kind, count, pattern } = cause
  const values = {
    percent: Math.floor((100 * usedBytes) / budgetBytes),
    heapMib: Math.round(heapBytes / MIB),
    members: members.join(', ') || '?',
    state: isRefused ? 'growthRefused' : 'nothingRefused',
    role: cause.isGrowing ? 'growingPart' : 'largestPart',
    ...(namespace !== undefined && { namespace, consumer: kind, what: `kind.${kind}` }),
    ...(pattern !== undefined && { count, pattern }),
  }
  return [(isStopped ? outage : isRefused ? bad : warn)(codeOf(cause), values)]
}

/**
 * Warns about each member that uses a large share of its JavaScript heap limit. The measured heap includes all live
 * objects, not only the ledger's data.
 */
export function checkHeaps(facts: Facts): Finding[] {
  return examinationsOf(facts).flatMap(({ name, capacity }) => {
    if (capacity?.ownHeap === undefined) return []
    const { liveBytes, maxBytes } = capacity.ownHeap
    const percent = Math.floor((100 * liveBytes) / maxBytes)
    const sizes = { heapMib: Math.round(maxBytes / MIB), dataMib: Math.round(capacity.usedBytes / MIB) }
    return percent >= HEAP_WARNING_PERCENT ? [warn('heapTight', { name, percent, ...sizes })] : []
  })
}

function codeOf({ namespace, kind, pattern = '*' }: Consumer): FindingCode {
  if (namespace === undefined) return 'memoryUnnamed'
  if (kind === 'numbers') return 'memoryOfNumbers'
  // The name pattern is put into a suggested command, so it must be safe there. `*` would remove all sequences, and a
  // pattern that begins with `-` would be parsed as an option.
  const isUsable = pattern !== '*' && !(kind === 'sequences' && /^[-*]/.test(pattern))
  const named = isUsable ? WITH_PATTERN.get(kind) : undefined
  return named ?? (END_WITH_SESSIONS.includes(kind) ? 'memoryOfSessions' : 'memoryOfRecords')
}

export function checkNearLimits(facts: Facts): Finding[] {
  const { nearLimits = [], removals = [] } = capacityIn(facts) ?? {}
  const unfinished = removals.map(({ namespace, name }) =>
    warn('removalUnfinished', { name: `${namespace}/${name}`, namespace, pattern: name }),
  )
  const near = nearLimits.flatMap(({ namespace, limit, count, max, principal }) => {
    const code = NEAR_CODES.get(limit)
    const values = { name: `${principal ?? namespace}/${limit}`, namespace, count, max }
    return code === undefined ? [] : [warn(code, { ...values, ...(principal && { client: principal }) })]
  })
  return [...unfinished, ...near]
}
