import { byCodeUnits, nameKey, nameOf, pageSize } from '../names.ts'
import { type NamespaceTable, SortedTable } from './namespace-table.ts'

/** How much of a list is asked for: names that begin with `prefix`, after `after`. */
interface Asked {
  readonly prefix: string
  readonly after?: string
  readonly limit: number
}

/** Where the next page begins and, on the first page, the rows of all pages. Empty on the last page. */
interface Rest {
  readonly next?: string
  readonly total?: number
}

/**
 * The keys of `table` that lie in `namespace` and are asked for, in code-unit order, at most `max`. It looks at each key of the
 * namespace at most once, and sorts at most two pages at a time: the leader answers nobody meanwhile.
 */
export function page<Row extends { readonly key: string }>(
  table: NamespaceTable<Row>,
  namespace: string,
  { prefix, after, limit }: Asked,
  max: number,
  isWanted?: (row: Row) => boolean,
): { readonly keys: readonly string[]; readonly rest: Rest } {
  const begin = nameKey(namespace, prefix)
  const afterKey = after === undefined ? undefined : nameKey(namespace, after)
  const size = pageSize(limit, max)
  const keys: string[] = []
  let total = 0
  /** No key beyond this one is on the page. */
  let bound: string | undefined
  const visit = (row: Row, key: string): void => {
    if ((afterKey !== undefined && key <= afterKey) || (prefix !== '' && !key.startsWith(begin))) return
    const isBeyond = bound !== undefined && key > bound
    // Only the first page needs to count them.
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
