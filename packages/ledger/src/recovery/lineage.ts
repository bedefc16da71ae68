import type { Core } from '../core.ts'
import type { Duty } from '../operation.ts'
import { DONE } from '../result.ts'
import { numberOf } from './incarnation.ts'
import { beginService } from './interruptions.ts'

// A cluster that starts from old copies uses the same terms and indexes a second time. Only the random number of each term
// tells the two histories apart, so the ledger keeps those of its last terms (docs/internals/numbers.md).

const TERMS_MAX = 100

/** How far a cluster had come. */
export interface Position {
  /** The number of its incarnation. */
  readonly incarnation: number
  /** See {@link epochOf}. */
  readonly epoch: number
  readonly term: number
  readonly nonce: string
  readonly index: number
}

/**
 * - `reached`: this history has passed the position.
 * - `lost`: it has not, so entries are lost, unless a copy has made them (`copies.ts`).
 * - `past`: the position is from before the last restore, or older than the terms that are kept.
 */
export type PositionVerdict = 'reached' | 'lost' | 'past'

export const marksBegun: Duty<'marks.begun'> = ({ core }, { key, nonce }) => {
  if (core.lineage !== undefined) return DONE
  core.lineage = { key, terms: [] }
  noteTerm(core, nonce)
  beginService(core)
  return DONE
}

/** The term of the current entry begins. */
export function noteTerm(core: Core, nonce: string): void {
  if (core.lineage === undefined) return
  const { terms } = core.lineage
  const term = { term: core.stampTerm, nonce, after: core.indexBefore }
  core.lineage = { ...core.lineage, terms: [...terms, term].slice(-TERMS_MAX) }
}

/** A number that grows with each restore, and each time that the cluster finds that it was set back. */
export function epochOf({ incarnation, setBack }: Core): number {
  return Math.max(numberOf(incarnation), setBack?.second ?? 0)
}

/** Undefined before the cluster has a key for marks. */
export function positionOf(core: Core): Position | undefined {
  const last = core.lineage?.terms.at(-1)
  if (last === undefined) return undefined
  const { term, nonce } = last
  return { incarnation: numberOf(core.incarnation), epoch: epochOf(core), term, nonce, index: core.index }
}

/** The verdict is only true if the ledger has applied all that is committed. */
export function verdictOnPosition(core: Core, position: Position): PositionVerdict {
  const { terms = [] } = core.lineage ?? {}
  const epoch = epochOf(core)
  if (position.incarnation < numberOf(core.incarnation) || position.epoch < epoch) return 'past'
  if (position.epoch > epoch) return 'lost'
  const at = terms.findIndex(({ term, nonce }) => term === position.term && nonce === position.nonce)
  if (at >= 0) return position.index <= (terms[at + 1]?.after ?? core.index) ? 'reached' : 'lost'
  return position.term < (terms[0]?.term ?? Number.POSITIVE_INFINITY) ? 'past' : 'lost'
}
