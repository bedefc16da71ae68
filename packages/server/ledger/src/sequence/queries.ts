import { type DatabaseView, troubledDatabases } from '../database/reads.ts'
import { nameOf, namespaceOf } from '../names.ts'
import type { State } from '../state.ts'
import type { EmergencyAlarm } from './emergencies.ts'
import { type Unfiled, unfiledGaps } from './filing.ts'

/** What a member asks its ledger about document numbers. No method changes a row. */
export class NumberQueries {
  readonly #state: State

  constructor(state: State) {
    this.#state = state
  }

  /**
   * Returns the record of the signed numbering report that has this digest, or undefined if this cluster stores no such
   * digest.
   */
  attested(
    digest: string,
  ):
    | { readonly name: string; readonly by: string; readonly wallMs: number; readonly isRemoval?: boolean }
    | undefined {
    return this.#state.sequences.attested.get(digest)?.rowValue()
  }

  /**
   * The wall clock time of the oldest signed report whose digest is still stored. The origin of older reports cannot be
   * confirmed. Undefined if no digest is stored.
   */
  get oldestAttestedMs(): number | undefined {
    return this.#state.sequences.attested.oldest?.wallMs
  }

  /**
   * Returns a summary of the numbering gaps that must be declared to the tax authority and have not been declared yet.
   */
  unfiledGaps(wallMs: number): Unfiled {
    return unfiledGaps(this.#state.sequences, wallMs)
  }

  /**
   * Returns the numbering problems that an administrator must resolve after emergency mode, in which clients issue
   * numbers without the cluster.
   */
  emergencyAlarms(): readonly EmergencyAlarm[] {
    return this.#state.emergencies.alarms()
  }

  /**
   * The wall clock time since which the oldest number is in doubt (it may or may not be on a document). Undefined if no
   * number is in doubt.
   */
  get oldestDoubtMs(): number | undefined {
    return this.#state.sequences.doubts.oldestMs
  }

  /**
   * The count of document numbers that are withheld from clients, because a stored document seems to have them already.
   * If such a number were issued again, each attempt to save its document would fail, and the numbering would be stuck.
   */
  get numbersSetAside(): number {
    return this.#state.sequences.doubts.setAside
  }

  /**
   * The count of document numbers that a client has reported as in doubt (possibly on a document), because the ERP's
   * database transaction that was to save the document ended early.
   */
  get numbersOfLostTransactions(): number {
    return this.#state.sequences.doubts.ofLostTransactions
  }

  /**
   * Yields the gapless sequences that have issued numbers, but have no stored result of a comparison with the ERP's
   * documents.
   */
  *neverReconciled(): Generator<{ namespace: string; name: string }> {
    const { reconciliations, table } = this.#state.sequences
    for (const { counters, key, spec } of table.values()) {
      if (spec.kind !== 'gapless' || counters.size === 0 || reconciliations.lastBelow(key)) continue
      yield { namespace: namespaceOf(key), name: nameOf(key) }
    }
  }

  /**
   * Returns the ERP databases, of all namespaces, that need an administrator's attention. An example is a database that
   * has no record of document numbers that were confirmed as used.
   */
  troubledDatabases(wallMs: number): DatabaseView[] {
    return troubledDatabases(this.#state, wallMs)
  }
}
