// Files of the tables `tranca_numbers` as evidence for the planner.
import { counterKey, isValue, successor } from '@tranca/protocol'
import { reaches } from '@tranca/protocol/internal'
import type { Reader } from '../../lists.ts'
import type { Range } from '../compare.ts'
import { CounterKeys, type CounterName, listCountersOf, partsOf } from '../counter-keys.ts'
import { findSequence } from '../find-sequence.ts'
import { beginningOf, largest, rangesOf, single, without } from '../ranges.ts'
import { isRemovedCounter } from '../removed.ts'
import type { CounterFacts, SettlementFacts } from './types.ts'

export interface NumberTables {
  /** By `counterKey`. `used` is ascending, and includes `emergency`. `aborted` are the numbers with a tombstone. */
  readonly counters: ReadonlyMap<string, Record<'used' | 'emergency' | 'aborted', string[]>>
  /** The ids of the databases that were read. */
  readonly databases: ReadonlySet<number>
}

/** A counter that the files do not release. */
export interface Remaining extends CounterName {
  /** The largest number that is known. */
  readonly last: string | undefined
  readonly obstacle:
    | 'noRows'
    | 'otherDatabase'
    | 'tableBehind'
    | 'holes'
    | 'misfit'
    | 'unknown'
    | 'unconfirmed'
  /** With `holes`: the first numbers that are in no table. */
  readonly hole?: Range
}

/** Finds the counters that the keys in the files stand for. */
export async function countersIn(reader: Reader, tables: NumberTables, namespaces: readonly string[]) {
  const listed = await listCountersOf(reader, namespaces)
  const keys = new CounterKeys(namespaces, listed)
  const found: CounterName[] = []
  const remaining: Remaining[] = []
  const rest = new Map([...tables.counters].filter(([, { used }]) => used.length > 0))
  for (const { namespace, name, scope, last, heldFrom } of listed) {
    if (rest.delete(counterKey(namespace, name, scope))) found.push({ namespace, name, scope })
    else if (heldFrom !== undefined) remaining.push({ namespace, name, scope, last, obstacle: 'noRows' })
  }
  for (const [key, { used }] of rest) {
    const counter = keys.find(key)
    if (counter && (await isRemovedCounter(reader, counter))) continue
    const [name = '', company = '', branch = '', period = ''] = partsOf(key)
    const shown = counter ?? { namespace: '', name, scope: { company, branch, period } }
    if (counter && (await findSequence(reader, counter.namespace, counter.name))) found.push(counter)
    else remaining.push({ ...shown, last: used.at(-1), obstacle: 'unknown' })
  }
  return { found, remaining }
}

/** Gives each counter its rows, unless they do not fit it, or the files lack some. A pure function. */
export function withTables(
  facts: SettlementFacts,
  tables: NumberTables,
  hasAllDatabases: boolean,
): { facts: SettlementFacts; remaining: Remaining[] } {
  const { namespace } = facts
  const remaining: Remaining[] = []
  const counters = facts.counters.map((counter): CounterFacts => {
    const { name, scope, spec, last, claim, doubts, gaps } = counter
    const { digits, width } = spec
    const rows = tables.counters.get(counterKey(namespace, name, scope))
    if (!rows?.used.length) return counter
    // A spreadsheet cuts the zeros.
    const padded = (values: readonly string[]) => values.map((value) => value.padStart(width, '0'))
    const values = padded(rows.used).sort()
    const end = values.at(-1)!
    const leave = (obstacle: Remaining['obstacle'], hole?: Range) => {
      remaining.push({
        namespace,
        name,
        scope,
        last: largest(last, end, claim?.value),
        obstacle,
        ...(hole && { hole }),
      })
      return counter
    }
    const next = last === undefined ? beginningOf(values[0]!, spec) : successor(last, digits)
    const fits = (value: string) =>
      isValue(value, digits, width) && (next === undefined || value < next || reaches(next, value, digits))
    if (!values.every(fits)) return leave('misfit')
    const used = rangesOf(values, digits)
    if (counter.isHeld) {
      const open = [...doubts.map(({ value }) => value), ...padded(rows.aborted)].map(single)
      const holeIn = (from = '~', to = '') => without([{ from, to }], [...used, ...gaps, ...open], digits)[0]
      if (doubts.some(({ database }) => database !== undefined && !tables.databases.has(database)))
        return leave('otherDatabase')
      if (holeIn(end, last)) return leave('tableBehind')
      const hole = holeIn(next, end)
      if (hole && !hasAllDatabases) return leave('holes', hole)
    }
    return { ...counter, file: { used, emergency: padded(rows.emergency).map(single) } }
  })
  return { facts: { ...facts, counters }, remaining }
}
