/**
 * The term and index of a log's last entry. In Raft, the log with the later last term is more up to date; with equal
 * terms, the longer log is.
 */
export interface LogEnd {
  readonly lastTerm: number
  readonly lastIndex: number
}

/**
 * Returns true if a log that ends at `end` is at least as up to date, by Raft's rule, as a log that ends at `wanted`.
 */
export function reaches(end: LogEnd, wanted: LogEnd): boolean {
  return end.lastTerm === wanted.lastTerm ? end.lastIndex >= wanted.lastIndex : end.lastTerm > wanted.lastTerm
}

/**
 * Returns the most up-to-date of the given log ends, by Raft's rule.
 *
 * @throws if the list is empty
 */
export function furthest(ends: readonly LogEnd[]): LogEnd {
  const { lastTerm, lastIndex } = ends.reduce((best, end) => (reaches(end, best) ? end : best))
  return { lastTerm, lastIndex }
}
