import type { ResultOf, SequenceSpec } from '@tranca/client'
import {
  beginningOf,
  CounterKeys,
  type CounterName,
  collect,
  findSequence,
  isRemovedCounter,
  listCountersOf,
  partsOf,
  type Reader,
} from '@tranca/client/internal'
import { counterKey, isValue, successor } from '@tranca/protocol'
import { reaches } from '@tranca/protocol/internal'
import { type CounterRows, type NumberTables, UNPRUNED_MS } from './number-tables.ts'
import { isCovered, type Range, runsOf } from './runs.ts'

// Finds what the files of the tables `tranca_numbers` know of each counter, and what they lack. Nothing here changes the cluster.

type Doubt = ResultOf<'sequence.inDoubt'>['numbers'][number]

/**
 * Why the tables cannot release a counter.
 *
 * - `noRows`: no table has a number of it.
 * - `otherDatabase`: one of its numbers in doubt belongs to a database that was not read.
 * - `tableBehind`: the cluster has confirmed a larger number than the tables have.
 * - `holes`: numbers below the largest one are in no table, so a database may be missing.
 * - `misfit`: a table has a number that the sequence cannot issue.
 * - `unknown`: the cluster does not have its sequence, or its key does not show its names.
 * - `unconfirmed`: nobody has said that its largest number is the last one.
 */
export type Obstacle =
  | 'noRows'
  | 'otherDatabase'
  | 'tableBehind'
  | 'holes'
  | 'misfit'
  | 'unknown'
  | 'unconfirmed'

export interface Remaining extends CounterName {
  /** The largest number that the cluster or a table has. */
  readonly last: string | undefined
  readonly obstacle: Obstacle
  /** With `holes`: the first numbers that are in no table, if they are known. */
  readonly hole?: Range
}

/** A counter that the tables know. */
export interface Release extends CounterName {
  readonly spec: SequenceSpec
  readonly isHeld: boolean
  /** In the cluster. Undefined: the counter began after the restored state. */
  readonly last: string | undefined
  /** A larger number than `last` and `used` that a client saw committed. */
  readonly committed: string | undefined
  /** The first number that the cluster does not know of. Undefined: the counter is at its end. */
  readonly next: string | undefined
  /** With the width of the sequence, in ascending order, and not empty. */
  readonly used: readonly string[]
  readonly emergency: ReadonlySet<string>
  readonly hasGaps: boolean
  readonly doubts: readonly Doubt[]
}

export interface ReleaseRules {
  readonly namespaces: readonly string[]
  /** The administrator has said that no database is missing. */
  readonly hasAllDatabases: boolean
  readonly nowMs: number
}

export async function planReleases(
  reader: Reader,
  tables: NumberTables,
  rules: ReleaseRules,
): Promise<{ readonly releases: Release[]; readonly remaining: Remaining[] }> {
  const counters = await listCountersOf(reader, rules.namespaces)
  const keys = new CounterKeys(rules.namespaces, counters)
  const listed = new Set(counters.map(({ namespace, name, scope }) => counterKey(namespace, name, scope)))
  const doubts = await doubtsByKey(reader, rules.namespaces)
  const releases: Release[] = []
  const remaining: Remaining[] = []
  for (const { namespace, name, scope, last, heldFrom } of counters) {
    if (heldFrom !== undefined && !tables.counters.get(counterKey(namespace, name, scope))?.used.length)
      remaining.push({ namespace, name, scope, last, obstacle: 'noRows' })
  }
  for (const key of [...tables.counters.keys()].sort()) {
    const rows = tables.counters.get(key)!
    if (rows.used.length === 0) continue
    const counter = keys.find(key)
    if (counter !== undefined && !listed.has(key) && (await isRemovedCounter(reader, counter))) continue
    if (counter === undefined || !(await findSequence(reader, counter.namespace, counter.name))) {
      const [name = '', company = '', branch = '', period = ''] = partsOf(key)
      const shown = counter ?? { namespace: '', name, scope: { company, branch, period } }
      remaining.push({ ...shown, last: rows.used.at(-1), obstacle: 'unknown' })
      continue
    }
    const release = await releaseOf(reader, counter, rows, doubts.get(key) ?? [])
    const found = await findObstacle(reader, release, { ...tables, rows }, rules)
    if (found === undefined) releases.push(release)
    else remaining.push({ ...counter, last: largestOf(release), ...found })
  }
  return { releases, remaining }
}

export function largestOf(release: Release): string {
  return release.committed ?? largestStored(release)
}

function largestStored({ last = '', used }: Release): string {
  return last > used.at(-1)! ? last : used.at(-1)!
}

async function gapsOf(reader: Reader, { namespace, name, scope }: CounterName) {
  return (await collect(reader, { op: 'sequence.gaps', namespace, name, scope }, 'gaps')).rows
}

async function doubtsByKey(reader: Reader, namespaces: readonly string[]): Promise<Map<string, Doubt[]>> {
  const doubts = new Map<string, Doubt[]>()
  for (const namespace of namespaces) {
    for (const doubt of (await collect(reader, { op: 'sequence.inDoubt', namespace }, 'numbers')).rows) {
      const key = counterKey(namespace, doubt.name, doubt.scope)
      if (!doubts.has(key)) doubts.set(key, [])
      doubts.get(key)!.push(doubt)
    }
  }
  return doubts
}

async function releaseOf(
  reader: Reader,
  counter: CounterName,
  rows: CounterRows,
  doubts: readonly Doubt[],
): Promise<Release> {
  const {
    spec,
    last,
    heldFrom,
    gaps,
    committed = '',
  } = await reader.request({ op: 'sequence.get', ...counter })
  const { digits, width } = spec
  // A spreadsheet cuts the zeros.
  const padded = (values: Iterable<string>) => Array.from(values, (value) => value.padStart(width, '0'))
  const used = rows.used.some((value) => value.length < width)
    ? [...new Set(padded(rows.used))].sort()
    : rows.used
  const next = last === undefined ? beginningOf(used[0]!, spec) : successor(last, digits)
  const emergency = new Set(padded(rows.emergency))
  return {
    ...counter,
    spec,
    isHeld: heldFrom !== undefined,
    last,
    committed: committed > used.at(-1)! ? committed : undefined,
    next,
    used,
    emergency,
    hasGaps: gaps > 0,
    doubts,
  }
}

async function findObstacle(
  reader: Reader,
  release: Release,
  { databases, rows }: { readonly databases: ReadonlySet<number>; readonly rows: CounterRows },
  { hasAllDatabases, nowMs }: ReleaseRules,
): Promise<Pick<Remaining, 'obstacle' | 'hole'> | undefined> {
  const { namespace, name, scope, spec, last, next, used, doubts } = release
  const { digits, width } = spec
  const fits = (value: string) =>
    isValue(value, digits, width) && (next === undefined || value < next || reaches(next, value, digits))
  if (!used.every(fits)) return { obstacle: 'misfit' }
  if (!release.isHeld) return undefined
  if (doubts.some(({ database }) => database !== undefined && !databases.has(database)))
    return { obstacle: 'otherDatabase' }

  const singles = [...doubts.map(({ value }) => value), ...rows.aborted].map((value) => ({
    from: value,
    to: value,
  }))
  const explained = [...singles, ...(release.hasGaps ? await gapsOf(reader, release) : [])].sort((a, b) =>
    a.from < b.from ? -1 : 1,
  )
  const firstHole = (range: Range) =>
    runsOf(used, range, digits).find((run) => !run.isUsed && !isCovered(run, explained, digits))
  const [largest, end] = [used.at(-1)!, largestStored(release)]
  if (firstHole({ from: largest, to: end })) return { obstacle: 'tableBehind' }
  if (hasAllDatabases) return undefined

  const from = [rows.recentFrom?.padStart(width, '0') ?? largest, next ?? largest].sort()[0]!
  const hole = firstHole({ from, to: largest })
  if (hole) return { obstacle: 'holes', hole: { from: hole.from, to: hole.to } }
  if (last === undefined && next !== spec.start) return { obstacle: 'holes' }
  if (last === undefined || used[0]! <= last) return undefined
  // All rows are from after the restored state, so another database may have the numbers before them.
  const { state, atMs = 0 } = await reader.request({
    op: 'sequence.lookup',
    namespace,
    name,
    scope,
    value: last,
  })
  return state === 'confirmed' && atMs > nowMs - UNPRUNED_MS
    ? { obstacle: 'holes', hole: { from: last, to: last } }
    : undefined
}
