// This file uses exported files of the tables `tranca_numbers` as evidence for the plan that corrects counters after a
// restore.

import type { Range, Reader } from '@tranca/client/internal'
import { beginningOf, largest, rangesOf, single, without } from '@tranca/client/internal'
import { counterKey, isValue, successor } from '@tranca/protocol'
import { reaches } from '@tranca/protocol/internal'
import { CounterKeys, type CounterName, listCountersOf, partsOf } from './counter-keys.ts'
import { findSequence } from './find-sequence.ts'
import { isRemovedCounter } from './removed.ts'
import type { CounterFacts, SettlementFacts } from './types.ts'

export interface NumberTables {
  /**
   * The numbers in the exported tables, by `counterKey`. `used` is in ascending order, and includes the numbers in
   * `emergency`, which were issued without the cluster. `aborted` has the numbers whose row is a tombstone, which marks
   * a transaction that did not commit.
   */
  readonly counters: ReadonlyMap<string, Record<'used' | 'emergency' | 'aborted', string[]>>
  /** The ids of the databases whose exported tables were read. */
  readonly databases: ReadonlySet<number>
}

/**
 * A counter that stays stopped after a restore, because the exported tables `tranca_numbers` are not enough to correct
 * it. `obstacle` says why.
 */
export interface Remaining extends CounterName {
  /** The largest number that this counter is known to have used. */
  readonly last: string | undefined
  readonly obstacle:
    | 'noRows'
    | 'otherDatabase'
    | 'tableBehind'
    | 'holes'
    | 'misfit'
    | 'unknown'
    | 'unconfirmed'
  /**
   * The first range of the counter's numbers that is in none of the exported tables. It is present only if `obstacle`
   * is `holes`.
   */
  readonly hole?: Range
}

/**
 * Maps the counter keys in the exported tables `tranca_numbers` to counters. Returns them in `found`. `remaining` has
 * the keys of unknown sequences, and the held (stopped) counters that have no rows.
 */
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

/**
 * Returns the facts with each counter's rows from the exported tables `tranca_numbers` added. A counter is listed in
 * `remaining` instead if the rows do not fit its sequence, or if it is held (stopped after a restore) and the files
 * seem to lack some of its rows. It is a pure function.
 */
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
    // Pads the numbers to the sequence's width, because a spreadsheet drops leading zeros.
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
