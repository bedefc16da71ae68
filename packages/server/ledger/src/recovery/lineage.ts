import type { Core } from '../core.ts'
import type { Duty } from '../operation.ts'
import { DONE } from '../result.ts'
import { numberOf } from './incarnation.ts'
import { newServiceRecord } from './interruptions.ts'

// A cluster that starts from old copies of its data uses the same Raft terms and indexes a second time. Only a random
// number for each term distinguishes the two histories, so the ledger keeps the random numbers of its latest terms
// (docs/internals/numbers.md).

const TERMS_MAX = 100

/**
 * A position in a cluster's log, with the fields that distinguish it from the same term and index in another history of
 * that cluster.
 */
export interface Position {
  /** The number of the cluster's incarnation. It is 1 for a new cluster, and grows with each restore. */
  readonly incarnation: number
  /**
   * A number that grows with each restore, and each time the cluster detects that it was started from old data. See
   * {@link epochOf}.
   */
  readonly epoch: number
  readonly term: number
  readonly nonce: string
  readonly index: number
}

/**
 * The result of comparing a log position that a client shows with this cluster's log:
 *
 * - `reached`: this cluster's log includes the position.
 * - `lost`: the log does not include it. So entries are lost, unless a copy of the cluster has made them (`copies.ts`).
 * - `past`: the position is from before the last restore or detected data loss, or older than the terms that the ledger
 *   keeps.
 */
export type PositionVerdict = 'reached' | 'lost' | 'past'

export const marksBegun: Duty<'marks.begun'> = ({ core }, { key, nonce }) => {
  if (core.lineage !== undefined) return DONE
  core.lineage = { key, terms: [], service: newServiceRecord(core.wallMs) }
  noteTerm(core, nonce)
  return DONE
}

/**
 * Records the Raft term that begins with the current entry, together with the random number that identifies the term.
 */
export function noteTerm(core: Core, nonce: string): void {
  if (core.lineage === undefined) return
  const { terms } = core.lineage
  const term = { term: core.stampTerm, nonce, after: core.indexBefore }
  core.lineage = { ...core.lineage, terms: [...terms, term].slice(-TERMS_MAX) }
}

/**
 * Returns a number that grows with each restore, and each time the cluster detects that it was set back (started from
 * old data).
 */
export function epochOf({ incarnation, setBack }: Core): number {
  return Math.max(numberOf(incarnation), setBack?.second ?? 0)
}

/**
 * Returns the cluster's current log position, which the leader signs and sends to clients. Undefined until the cluster
 * has a key for these signatures.
 */
export function positionOf(core: Core): Position | undefined {
  const last = core.lineage?.terms.at(-1)
  if (last === undefined) return undefined
  const { term, nonce } = last
  return { incarnation: numberOf(core.incarnation), epoch: epochOf(core), term, nonce, index: core.index }
}

/**
 * Compares a log position that a client has seen with this cluster's log. Returns `reached` if the log includes the
 * position, `lost` if it does not, or `past` if the position is too old to check. The result is reliable only if the
 * ledger has applied all committed entries.
 */
export function verdictOnPosition(core: Core, position: Position): PositionVerdict {
  const { terms = [] } = core.lineage ?? {}
  const epoch = epochOf(core)
  if (position.incarnation < numberOf(core.incarnation) || position.epoch < epoch) return 'past'
  if (position.epoch > epoch) return 'lost'
  const at = terms.findIndex(({ term, nonce }) => term === position.term && nonce === position.nonce)
  if (at >= 0) return position.index <= (terms[at + 1]?.after ?? core.index) ? 'reached' : 'lost'
  return position.term < (terms[0]?.term ?? Number.POSITIVE_INFINITY) ? 'past' : 'lost'
}
