import type { RowEntry } from '../rows.ts'
import type { CounterRow } from '../sequence/tables.ts'

/** The last number that one counter has issued, in the form in which an administrator compares it with the ERP. */
export type LastNumber = {
  readonly namespace: string
  readonly name: string
  readonly scope: { readonly company: string; readonly branch: string; readonly period: string }
  readonly last: string
}

/**
 * Returns the last number of each counter, sorted by the counters' keys. Reads the stored rows directly, for a state
 * that is only inspected, such as a backup.
 */
export function lastNumbers(rows: Iterable<RowEntry>): LastNumber[] {
  const found: [string, LastNumber][] = []
  for (const { key, value } of rows) {
    if (!key.startsWith('c/')) continue
    const [namespace, name, company, branch, period] = key.slice(2).split('\0') as [
      string,
      string,
      string,
      string,
      string,
    ]
    const { last } = value as CounterRow
    found.push([key, { namespace, name, scope: { company, branch, period }, last }])
  }
  return found.sort(([a], [b]) => (a < b ? -1 : 1)).map(([, number]) => number)
}
