import type { RequestOf, ResultOf } from '@tranca/protocol'
import { limits, TrancaError } from '@tranca/protocol'
import type { Admin, AdminOperationName } from './admin.ts'

/** Any client object that can send read requests: an admin client or a session. */
export type Reader = Pick<Admin, 'request'>

type PagedName = {
  [N in AdminOperationName]: 'next' extends keyof ResultOf<N> ? N : never
}[AdminOperationName]

type ListRequest<N extends PagedName> = Omit<RequestOf<N>, 'after' | 'limit' | 'prefix'> & {
  readonly op: N
  readonly prefix?: string
}

/** The names of those fields in an operation's response that are arrays. */
type ListOf<N extends PagedName> = {
  [F in keyof ResultOf<N>]-?: ResultOf<N>[F] extends readonly unknown[] ? F : never
}[keyof ResultOf<N>]

type RowOf<N extends PagedName, F extends ListOf<N>> = ResultOf<N>[F] extends readonly (infer Row)[]
  ? Row
  : never

/**
 * Yields all pages of a paginated list. If a page does not fit into one frame, it is requested again with half as many
 * rows.
 *
 * @param firstSize the number of rows to request for the first page
 */
export async function* pagesOf<N extends PagedName>(
  reader: Reader,
  request: ListRequest<N>,
  firstSize: number = limits.pageMax,
): AsyncGenerator<ResultOf<N>> {
  let sizeMax: number = limits.pageMax
  let after: unknown
  for (;;) {
    const limit = after === undefined ? Math.min(firstSize, sizeMax) : sizeMax
    let page: ResultOf<N>
    try {
      page = (await reader.request({
        ...request,
        limit,
        ...(after !== undefined && { after }),
      } as never)) as ResultOf<N>
    } catch (error) {
      if (!(error instanceof TrancaError) || error.code !== 'answerTooLarge' || limit === 1) throw error
      sizeMax = Math.ceil(limit / 2)
      continue
    }
    yield page
    after = (page as { readonly next?: unknown }).next
    if (after === undefined) return
  }
}

/**
 * Returns the rows of a paginated list up to a limit, and the total number of rows. If the cluster does not report the
 * total, the rows beyond the limit are read and counted.
 *
 * @param field the name of the array in the response that has the rows
 * @param options `limit` is the most rows to return (default: all). `where` selects the rows to keep. It is called for
 *   each row that is read.
 * @returns the rows, the total, and in `last` the last page that was read
 */
export async function collect<N extends PagedName, F extends ListOf<N>>(
  reader: Reader,
  request: ListRequest<N>,
  field: F,
  options: { readonly limit?: number; readonly where?: (row: RowOf<N, F>) => boolean } = {},
): Promise<{ readonly rows: readonly RowOf<N, F>[]; readonly total: number; readonly last: ResultOf<N> }> {
  const { limit = Number.MAX_SAFE_INTEGER, where } = options
  const rows: RowOf<N, F>[] = []
  let seen = 0
  let total: number | undefined
  let last: ResultOf<N> | undefined
  for await (last of pagesOf(reader, request, limit)) {
    for (const row of last[field] as RowOf<N, F>[]) {
      if (where?.(row) !== false && ++seen <= limit) rows.push(row)
    }
    const page = last as { readonly next?: unknown; readonly total?: number }
    total ??= page.total
    if (seen >= limit && total !== undefined && page.next !== undefined) {
      // The list may have grown since the first page reported its total. Another page exists, so the total is at least
      // one more than the rows seen.
      return { rows, total: Math.max(total, seen + 1), last }
    }
  }
  return { rows, total: seen, last: last! }
}
