import type { Context } from './context.ts'
import { wholeNumber } from './numbers.ts'

const DEFAULT_LIMIT = 1_000
const LIMIT_MAX = 9_999_999

export function rowLimit(text: string | undefined): number {
  return wholeNumber('--limit', text, 1, LIMIT_MAX) ?? DEFAULT_LIMIT
}

/** Says that `--limit` has cut a list. */
export function warnOfMore(out: Context['out'], limit: number, total: number): void {
  if (total > limit) out.warn('say.more', { limit, total })
}

/** Warns that the cluster's answer has only a part of a list, such as a lock's holders. */
export function warnOfCut(
  out: Context['out'],
  { length: shown }: readonly unknown[],
  total: number | undefined,
): void {
  if (total !== undefined && total > shown) out.warn('say.cut', { shown, total })
}
