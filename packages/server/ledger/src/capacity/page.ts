import { byCodeUnits, nameKey, nameOf, pageSize } from '../names.ts'
import { type NamespaceTable, SortedTable } from './namespace-table.ts'

/**
 * The parameters of a request for one page of a list: at most `limit` names that begin with `prefix` and sort after
 * `after`.
 */
interface PageRequest {
  readonly prefix: string
  readonly after?: string
  readonly limit: number
}

/**
 * The paging fields of a response. `next` is where the next page begins. `total`, set only on the first page, is the
 * number of rows on all pages. Both are absent on the last page.
 */
interface Paging {
  readonly next?: string
  readonly total?: number
}

/**
 * Returns one page of the keys that `namespace` has in `table`: at most `max`, sorted by UTF-16 code unit. It visits
 * each key at most once, and sorts at most two pages at a time, because the leader can serve no other request
 * meanwhile.
 */
export function page<Row extends { readonly key: string }>(
  table: NamespaceTable<Row>,
  namespace: string,
  { prefix, after, limit }: PageRequest,
  max: number,
  isWanted?: (row: Row) => boolean,
): { readonly keys: readonly string[]; readonly rest: Paging } {
  const begin = nameKey(namespace, prefix)
  const afterKey = after === undefined ? undefined : nameKey(namespace, after)
  const size = pageSize(limit, max)
  const keys: string[] = []
  let total = 0
  /** The largest key that can still be on the page. Undefined until enough keys are collected. */
  let bound: string | undefined
  const visit = (row: Row, key: string): void => {
    if ((afterKey !== undefined && key <= afterKey) || (prefix !== '' && !key.startsWith(begin))) return
    const isBeyond = bound !== undefined && key > bound
    // Skip unwanted rows. Also skip rows that sort after the end of the page, except for the first page, which must
    // count them to report the total.
    if ((isBeyond && afterKey !== undefined) || isWanted?.(row) === false) return
    total += 1
    if (isBeyond || keys.push(key) < 2 * size) return
    keys.sort(byCodeUnits).length = size
    bound = keys[size - 1]
  }
  if (table instanceof SortedTable && (afterKey !== undefined || prefix !== '')) {
    for (const row of (table as SortedTable<Row>).from(begin, afterKey)) {
      visit(row, row.key)
      if (afterKey !== undefined && total > size) break
    }
  } else table.in(namespace).forEach(visit)
  keys.sort(byCodeUnits)
  if (total <= size) return { keys, rest: {} }
  keys.length = size
  return { keys, rest: { next: nameOf(keys[size - 1]!), ...(after === undefined && { total }) } }
}
