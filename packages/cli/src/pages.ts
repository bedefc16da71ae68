import type { Admin, AdminOperationName, RequestOf, ResultOf } from '@tranca/client'
import { wholeNumber } from './numbers.ts'

const PAGE_SIZE = 1_000
const DEFAULT_LIMIT = 1_000
const LIMIT_MAX = 9_999_999

export function rowLimit(text: string | undefined): number {
  return wholeNumber('--limit', text, 1, LIMIT_MAX) ?? DEFAULT_LIMIT
}

/** A connection that answers reads: one without a session, or a session. */
export type Reader = Pick<Admin, 'request'>

type PagedName = {
  [N in AdminOperationName]: 'next' extends keyof ResultOf<N> ? N : never
}[AdminOperationName]

/** The fields of an answer that are lists. */
type ListOf<N extends PagedName> = {
  [F in keyof ResultOf<N>]-?: ResultOf<N>[F] extends readonly unknown[] ? F : never
}[keyof ResultOf<N>]

type RowOf<N extends PagedName, F extends ListOf<N>> = ResultOf<N>[F] extends readonly (infer Row)[]
  ? Row
  : never

/**
 * Asks for page after page until the end, or until there are `limit` rows.
 *
 * @param field the list in the answer that has the rows
 * @returns `more`: there are rows beyond the limit; `last`: the answer with the last page
 */
export async function collect<N extends PagedName, F extends ListOf<N>>(
  admin: Reader,
  request: Omit<RequestOf<N>, 'after' | 'limit'> & { readonly op: N },
  field: F,
  limit = Number.MAX_SAFE_INTEGER,
): Promise<{ readonly rows: readonly RowOf<N, F>[]; readonly more: boolean; readonly last: ResultOf<N> }> {
  const rows: RowOf<N, F>[] = []
  let after: unknown
  for (;;) {
    const size = Math.min(PAGE_SIZE, limit - rows.length)
    const page = { ...request, limit: size, ...(after === undefined ? {} : { after }) }
    const last = (await admin.request(page as never)) as ResultOf<N>
    for (const row of last[field] as RowOf<N, F>[]) rows.push(row)
    after = (last as { readonly next?: unknown }).next
    if (after === undefined || rows.length >= limit) return { rows, more: after !== undefined, last }
  }
}
