import type { ResultOf } from '@tranca/protocol'
import type { Loss } from '../core.ts'
import type { State } from '../state.ts'
import { isOfCopy, type OtherHistory } from './copies.ts'
import { closedNamespaces } from './hold.ts'
import { type Position, type PositionVerdict, positionOf, verdictOnPosition } from './lineage.ts'

/** What a member asks its ledger about restores and lost data. No method changes a row. */
export class RecoveryQueries {
  readonly #state: State

  constructor(state: State) {
    this.#state = state
  }

  /**
   * The record of the latest possible data loss: the cluster was restored from a backup, or was started from outdated
   * data files. Undefined if neither has happened.
   */
  get loss(): Loss | undefined {
    return this.#state.core.loss
  }

  /**
   * The secret key with which leaders sign the log positions that they give to clients. A client shows such a position
   * later, so that the cluster can detect that it has lost data. Undefined until a leader has proposed the key.
   */
  get markKey(): string | undefined {
    return this.#state.core.lineage?.key
  }

  /**
   * How far this ledger has come in the Raft log: the term, the index, and the incarnation (an id that changes when the
   * cluster is restored from a backup). Undefined until the cluster has a `markKey`.
   */
  get position(): Position | undefined {
    return positionOf(this.#state.core)
  }

  /**
   * Compares a log position that a client has seen with this ledger's log. Returns `reached` if the log includes the
   * position, or `lost` if it does not. Returns `past` if the position is too old to check, such as one from before the
   * last restore.
   */
  verdictOn(position: Position): PositionVerdict {
    return verdictOnPosition(this.#state.core, position)
  }

  /**
   * The most recent periods in which this cluster did not serve, oldest first. Empty until the cluster has a `markKey`.
   */
  get interruptions(): OtherHistory['interruptions'] {
    return this.#state.core.lineage?.service.interruptions ?? []
  }

  /**
   * Decides why a client knows a signed log position (`mark`) that this cluster's log does not contain. Returns true if
   * the position comes from a copy of the cluster that ran in parallel. False means that this cluster may have lost
   * data.
   */
  isOfCopy(mark: OtherHistory, nowMs: number): boolean {
    return isOfCopy(this.#state.core, mark, nowMs)
  }

  /**
   * The details of a data loss that an administrator must still resolve, after the cluster was started from outdated
   * data files. Such a loss blocks the counters of document numbers. It is resolved when the administrator has
   * unblocked them all, or has accepted the loss if there is no counter. Undefined if no action is needed.
   */
  get unresolvedSetBack(): ResultOf<'status'>['status']['setBack'] {
    const { loss } = this.#state.core
    if (loss?.setBack === undefined) return undefined
    const { counters, held } = this.#state.sequences
    const isResolved = held === 0 && (counters.size > 0 || loss.accepted.length > 0)
    return isResolved ? undefined : { atMs: Math.max(0, Math.floor(loss.wallMs)), ...loss.setBack }
  }

  /**
   * Returns the namespaces in use that may not start new counters of document numbers. A restore from a backup blocks
   * new counters in each namespace, until an administrator accepts the possible data loss for that namespace.
   */
  closedNamespaces(): string[] {
    return closedNamespaces(this.#state)
  }
}
