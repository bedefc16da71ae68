import { byCodeUnits, nameOf, namespaceOf } from '../names.ts'
import { labelOf } from '../removal/closures.ts'
import { sessionCountsOf } from '../session/counts.ts'
import type { State } from '../state.ts'
import { type Kind, kinds, type Namespace } from './namespace.ts'
import type { NamespaceIndex } from './namespace-table.ts'
import type { Budget } from './namespaces.ts'

/** The memory that one kind of data, such as locks or counters, takes in one namespace. */
export interface Consumer {
  readonly namespace: string
  readonly kind: Kind
  readonly bytes: number
  /** True if a memory limit refuses more data of this kind in the namespace. */
  readonly isRefused: boolean
  /**
   * The number of named items, such as locks or counters, that take this memory. `pattern` is the prefix that at least
   * half of a sample of their names share, followed by `*`.
   */
  readonly count?: number
  readonly pattern?: string
  /** True if this kind of data is listed in the memory report because it is growing. */
  readonly isGrowing?: boolean
}

/** The memory measurements of one member, which are not part of the replicated ledger. */
export interface Observed {
  readonly budget: Budget
  /** The namespaces and kinds of data whose memory use is growing. The most likely cause of the growth comes first. */
  readonly growing: readonly Pick<Consumer, 'namespace' | 'kind'>[]
}

/**
 * A limit that a namespace has nearly reached: on its sessions, or on its numbers in doubt (reserved numbers that may
 * or may not have been used).
 */
export interface NearLimit {
  readonly namespace: string
  readonly limit: 'sessionsMax' | 'doubtsMax'
  readonly count: number
  readonly max: number
}

export interface Capacity {
  /** The estimated bytes of the ledger's data. The estimate is the same on all members. */
  readonly usedBytes: number
  /**
   * The memory budget for the ledger's data. It is absent, like `heapBytes`, until the members' heaps have been
   * measured.
   */
  readonly budgetBytes?: number
  readonly heapBytes?: number
  /**
   * The main consumers of memory: first the growing ones, then the largest. Empty while no memory limit is set and more
   * than half of the budget is free.
   */
  readonly largest: readonly Consumer[]
  readonly nearLimits: readonly NearLimit[]
  /** The first few removals of sequences or counters that have begun and are not finished. Absent if there are none. */
  readonly removals?: readonly { readonly namespace: string; readonly name: string }[]
}

const WARNING_SHARE = 0.5
const NEAR_SHARE = 0.8
const LISTED_MAX = 5
/**
 * A kind of data in a namespace is left out of the memory report if it has less than this share of the used memory,
 * unless it is the largest, it is growing, or a limit refuses it.
 */
const LISTED_SHARE = 0.1
const SAMPLE_SIZE = 200

export function capacityOf(state: State, observed?: Observed): Capacity {
  const { dataBytes: usedBytes, byName, limits } = state.core.namespaces
  const { budget } = observed ?? state.core.namespaces
  const isTight = limits.length > 0 || (budget !== undefined && usedBytes >= WARNING_SHARE * budget.bytes)
  const removals = [...state.sequences.closures.unfinished]
    .slice(0, LISTED_MAX)
    .map(({ key }) => ({ namespace: namespaceOf(key), name: labelOf(key) }))
  return {
    usedBytes,
    ...(removals.length > 0 && { removals }),
    ...(budget && { budgetBytes: budget.bytes, heapBytes: budget.heapBytes }),
    largest: isTight ? largestOf(state, observed?.growing ?? []) : [],
    nearLimits: [...byName.values()].flatMap((one) => nearLimitsOf(state, one)).slice(0, LISTED_MAX),
  }
}

function largestOf(state: State, growing: Observed['growing']): Consumer[] {
  const { namespaces } = state.core
  const consumerOf = (namespace: string, kind: Kind): Consumer => ({
    namespace,
    kind,
    bytes: namespaces.byName.get(namespace)?.sizeOf(kind) ?? 0,
    isRefused: namespaces.check(namespace, kind) !== undefined,
  })
  const largest = [...namespaces.byName.values()]
    .sort(
      (a, b) =>
        b.totalBytes + b.reportedBytes - a.totalBytes - a.reportedBytes || byCodeUnits(a.name, b.name),
    )
    .slice(0, LISTED_MAX)
    .flatMap(({ name }) => kinds.map((kind) => consumerOf(name, kind)))
    .sort((a, b) => b.bytes - a.bytes)
    .filter(
      ({ bytes, isRefused }, at) =>
        at === 0 || (isRefused && bytes > 0) || bytes >= LISTED_SHARE * namespaces.dataBytes,
    )
  return [
    ...growing.map(({ namespace, kind }) => ({ ...consumerOf(namespace, kind), isGrowing: true })),
    ...largest,
  ]
    .filter(
      (one, at, all) =>
        at === all.findIndex(({ namespace, kind }) => namespace === one.namespace && kind === one.kind),
    )
    .slice(0, LISTED_MAX)
    .map((one) => {
      const names = namesOf(state, one.kind)?.in(one.namespace)
      return names?.size ? { ...one, count: names.size, pattern: patternOf(names) } : one
    })
}

function namesOf({ codes, locks, semaphores, sequences }: State, kind: Kind) {
  const tables: Partial<Record<Kind, { in(namespace: string): NamespaceIndex<unknown> }>> = {
    locks: locks.table,
    codes: codes.table,
    semaphores: semaphores.table,
    sequences: sequences.table,
    counters: sequences.counters,
  }
  return tables[kind]
}

/**
 * Returns a pattern such as `order-*`: the longest prefix that half of the sampled names share, without its trailing
 * digits. The parts of a counter's name are joined with `/`.
 */
function patternOf(names: NamespaceIndex<unknown>): string {
  const stride = Math.ceil(names.size / SAMPLE_SIZE)
  const sample: string[] = []
  let at = 0
  names.forEach((_, key) => {
    if (at++ % stride === 0) sample.push(nameOf(key))
  })
  sample.sort(byCodeUnits)
  const half = sample.length >> 1
  const shared = sample.slice(half).map((name, first) => sharedBeginning(sample[first]!, name))
  const longest = shared.reduce((one, other) => (other.length > one.length ? other : one))
  return `${longest.replace(/\d+$/, '').replaceAll('\0', '/')}*`
}

function sharedBeginning(one: string, other: string): string {
  const [ones, others] = [[...one], [...other]]
  const end = ones.findIndex((character, at) => character !== others[at])
  return end < 0 ? one : ones.slice(0, end).join('')
}

function nearLimitsOf({ core, sequences }: State, namespace: Namespace): NearLimit[] {
  const { name, boundCount } = namespace
  const { programs, leases } = sessionCountsOf(namespace)
  const counts = {
    sessionsMax: Math.max(programs, leases),
    doubtsMax: boundCount + sequences.doubts.countIn(name),
  }
  return (['sessionsMax', 'doubtsMax'] as const)
    .map((limit) => ({ namespace: name, limit, count: counts[limit], max: core.limits[limit] }))
    .filter(({ count, max }) => count >= NEAR_SHARE * max)
}
