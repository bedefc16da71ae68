// The rules that decide which memory growth is refused. Only the leader evaluates them, and the Raft log contains only
// the resulting limits. So any release may change these rules.
import { type Kind, kinds, type MemoryLimit } from '@tranca/ledger/internal'
import type { Growth, Subject } from './growth.ts'
import type { Room } from './heap.ts'

/**
 * The kinds of ledger data that clients create and release in their daily work. Their memory use rises and falls every
 * day, so they must grow more than other kinds before their growth is refused.
 */
const workKinds: ReadonlySet<Kind> = new Set([
  'sessions',
  'requests',
  'licenses',
  'locks',
  'codes',
  'semaphores',
  'numbers',
])
const WORK_STEPS = 3
/**
 * The leader limits data that has recently grown by more than the memory that is still free. For short-lived data (such
 * as sessions and locks), the growth is first multiplied by this weight. So runaway short-lived data is stopped at 90%
 * of the memory budget, and permanent data (such as sequences) at 80%.
 */
const WORK_WEIGHT = 0.5
/**
 * The limit for short-lived data (such as sessions and locks), as a multiple of the memory budget. When the ledger's
 * data reaches this size, short-lived data that still grows is refused in all namespaces.
 */
const WORK_BUDGET = 1.25
/**
 * The number of new namespaces that indicates a runaway program, if they appear while the data grows by one step (2% of
 * the memory budget). New namespaces are then refused once fewer than `FLOOD_STEPS` steps of memory are free, so that
 * the existing namespaces can use the rest.
 */
const FLOOD_COUNT = 25
const FLOOD_STEPS = 3
/**
 * A memory limit is lifted when the free memory is larger by this many steps (2% of the budget each) than when the
 * limit began. A smaller gain could be noise in the measurement.
 */
const RELIEF_STEPS = 5
/**
 * The maximum number of memory limits that apply to single namespaces. The `memory.limited` command has space for this
 * many, plus the limits that apply to all namespaces together.
 */
const NAMED_MAX = 200

/**
 * Returns the memory limits to add; each limit stops one kind of data from growing. A namespace can get a limit if it
 * has recently taken more memory than is left of the memory budget. When the budget is used up, a kind of data that
 * still grows can get a limit for all namespaces.
 */
export function newLimits(growth: Growth, room: Room, limits: readonly MemoryLimit[]): MemoryLimit[] {
  const { budgetBytes, reserveBytes, safeBytes, stepBytes } = room
  const { dataBytes } = growth.now
  const freeBytes = budgetBytes - dataBytes
  const isReserveUsed = dataBytes >= reserveBytes
  const all = [...limits]
  const add = (kind: string, namespace?: string): void => {
    if (all.some((one) => one.kind === kind && one.namespace === namespace)) return
    const limit = { kind, ...(namespace !== undefined && { namespace }) }
    all.push({ ...limit, bytes: growth.bytesOf(subjectOf(limit)), roomBytes: roomBytesOf(growth, room) })
  }
  const limitIfGrown = (subject: Subject, grownBytes: number): void => {
    const { kind, namespace } = subject
    const steps = workKinds.has(kind) && dataBytes < safeBytes ? WORK_STEPS : 1
    if (grownBytes < steps * stepBytes || !growth.isRising(subject)) return
    add(kind, namespace)
    if (kind === 'counters' && isReserveUsed) add('periods', namespace)
  }

  for (const subject of growth.growing(stepBytes)) {
    const takenBytes = workKinds.has(subject.kind)
      ? WORK_WEIGHT * growth.recent(subject)
      : sum(kinds.map((kind) => growth.recent({ ...subject, kind })))
    if (takenBytes >= freeBytes && all.length < NAMED_MAX) limitIfGrown(subject, growth.recent(subject))
  }
  if (freeBytes < FLOOD_STEPS * stepBytes && growth.newNamespaces >= FLOOD_COUNT) add('namespaces')
  for (const kind of freeBytes > 0 ? [] : kinds) {
    if (workKinds.has(kind) && dataBytes < Math.min(WORK_BUDGET * budgetBytes, safeBytes)) continue
    const stoppedBy = kind === 'counters' && isReserveUsed ? 'periods' : kind
    const stopped = all.filter((one) => one.kind === stoppedBy && one.namespace !== undefined)
    limitIfGrown({ kind }, growth.recent({ kind }) - sum(stopped.map((one) => growth.recent(subjectOf(one)))))
  }
  return all.slice(limits.length)
}

/**
 * Returns true if a memory limit can be lifted, because the limited data has shrunk or the members have more free
 * memory.
 */
export function canLiftLimit(limit: MemoryLimit, growth: Growth, room: Room): boolean {
  return (
    growth.bytesOf(subjectOf(limit)) < Math.max(limit.bytes - room.stepBytes, limit.bytes / 2) ||
    roomBytesOf(growth, room) >= limit.roomBytes + RELIEF_STEPS * room.stepBytes
  )
}

export function subjectOf({ namespace, kind }: Pick<MemoryLimit, 'namespace' | 'kind'>): Subject {
  return {
    namespace,
    kind: kind === 'periods' ? 'counters' : kind === 'namespaces' ? 'sequences' : (kind as Kind),
  }
}

function roomBytesOf({ now }: Growth, { reserveBytes }: Room): number {
  return Math.max(0, Math.floor(reserveBytes - now.dataBytes))
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0)
}
