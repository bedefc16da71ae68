// Which growth is refused. Only the leader judges, and the log has only the result, so any release may change these rules.
import { type Kind, kinds, type MemoryLimit } from '@tranca/ledger/internal'
import type { Growth, Subject } from './growth.ts'
import type { Room } from './heap.ts'

/** These rise and fall on every working day, so only a larger rise counts as growth. */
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
/** So work that runs away ends at 90% of the budget, and names at 80%. */
const WORK_WEIGHT = 0.5
/** The work of all namespaces together may take the data to this many times the budget. */
const WORK_BUDGET = 1.25
/** So many new namespaces within one step come from a program. They leave the last steps to the namespaces that exist. */
const FLOOD_COUNT = 25
const FLOOD_STEPS = 3
/** A limit ends when this much more is free than at its beginning. Less could be the noise of the measurement. */
const RELIEF_STEPS = 5
/** The duty has room for these, and for the limits of all namespaces together. */
const NAMED_MAX = 200

/**
 * The limits to add. A namespace that has lately taken more than is still free gets no more of what it grows in. When nothing is
 * free, the same holds for all other namespaces together.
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

/** Whether the namespace has given memory back, or the members have got more. */
export function isOver(limit: MemoryLimit, growth: Growth, room: Room): boolean {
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
