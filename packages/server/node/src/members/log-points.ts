import type { Append } from '@tranca/raft-ts'
import { type DurableLog, type LogPoint, sumAfter } from '@tranca/storage'

/** The methods of this node's log that are needed to compare it with another member's log. */
export type OwnLog = Pick<DurableLog, 'point' | 'lastIndex' | 'firstIndex'>

/**
 * The two log positions that a member reports in its greeting (handshake message), so that the receiver can compare the
 * logs.
 */
export interface LogPoints {
  /** The position of the last entry in the member's log, committed or not. */
  readonly last: LogPoint
  /** The position of the last entry that the member has recorded as committed. */
  readonly committed: LogPoint
}

/**
 * The result of looking up a position (index, term and checksum) from another member's log in this node's log. `same`:
 * it matches. `other`: this log has a different entry there. `beyond`: it is after the end of this log. `cut`: it is in
 * the part that was compacted away.
 */
export type PointVerdict = 'same' | 'other' | 'beyond' | 'cut'

export function pointsOf(log: OwnLog, commit: number): LogPoints {
  const base = log.firstIndex() - 1
  return {
    last: log.point(log.lastIndex())!,
    // Fall back to the start of the log if the commit index is not in the log. While a snapshot is being written to
    // disk, the commit index and the log may not have advanced together.
    committed: log.point(commit) ?? log.point(base)!,
  }
}

export function verdictOn(log: OwnLog, { index, term, sum }: LogPoint): PointVerdict {
  const own = log.point(index)
  if (own === undefined) return index > log.lastIndex() ? 'beyond' : 'cut'
  return own.term === term && own.sum === sum ? 'same' : 'other'
}

/**
 * Checks whether positions from another member's log prove a fork (two conflicting histories). The proof is an entry
 * with equal index and term but a different checksum, or different committed entries at one index. Returns the index at
 * or before which the logs diverge, or undefined if there is no proof.
 */
export function forkOf(log: OwnLog, commit: number, other: LogPoints): number | undefined {
  for (const point of [other.committed, other.last]) {
    const own = log.point(point.index)
    if (own === undefined || (own.term === point.term && own.sum === point.sum)) continue
    if (own.term === point.term) return point.index
    if (point === other.committed && point.index <= commit) return point.index
  }
  return undefined
}

export type AppendFinding =
  /**
   * The append shows no fork between the sender's log and this log. `whole` is true if the append proves that the
   * sender has every entry of this log.
   */
  | { readonly kind: 'fits'; readonly whole: boolean }
  /** The append comes from a conflicting history of the log, or would replace entries that this node has committed. */
  | { readonly kind: 'fork'; readonly index: number }

/**
 * Compares an append message with this node's log by checksum, before Raft processes the message. Raft compares only
 * index and term. It would treat different entries with the same term as equal, and this node would acknowledge entries
 * that it does not have.
 *
 * @param message the append; its `sum` is the sender's running checksum of the log at `index`
 */
export function compareAppend(
  log: OwnLog,
  commit: number,
  message: Pick<Append, 'index' | 'logTerm' | 'entries'> & { readonly sum: number },
): AppendFinding {
  const last = log.lastIndex()
  let point: LogPoint = { index: message.index, term: message.logTerm, sum: message.sum }
  let at = 0
  for (;;) {
    const own = log.point(point.index)
    if (own !== undefined && (own.term !== point.term || own.sum !== point.sum)) {
      if (own.term === point.term || point.index <= commit) return { kind: 'fork', index: point.index }
      // The conflicting local entry was never committed, so this is no fork. Raft replaces that entry and all entries
      // after it.
      return { kind: 'fits', whole: false }
    }
    if (point.index >= last) return { kind: 'fits', whole: point.index === last && own !== undefined }
    const entry = message.entries[at++]
    if (entry === undefined) return { kind: 'fits', whole: false }
    point = { index: entry.index, term: entry.term, sum: sumAfter(point.sum, entry) }
  }
}
