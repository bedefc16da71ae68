import {
  ALL,
  type Compared,
  compare,
  divider,
  hasDocument,
  joined,
  type Meaning,
  meanings,
  type NumberState,
  type Pile,
  type Range,
  rangesOf,
  scopeKey,
  single,
  sizeOf,
  stateOf,
  valueIn,
  without,
} from '@tranca/client/internal'
import type { Draft, MissingRange } from './draft.ts'
import { type CounterName, isSelected, keyOf } from './names.ts'
import type { CounterFacts, SortedDocuments } from './types.ts'

/**
 * All evidence about one counter, for planning its correction: its state in the cluster, its rows in the tables
 * `tranca_numbers`, and the numbers on the ERP's documents.
 */
export class CounterView {
  readonly facts: CounterFacts
  readonly about: CounterName
  readonly digits: CounterFacts['spec']['digits']
  /**
   * True if the list of the ERP's documents covers this counter's sequence, and can be used to correct the counter. For
   * a held counter (one stopped after a restore), it is true only if there is also evidence of the last number, or a
   * person has entered that number.
   */
  readonly isListed: boolean
  /**
   * True if this counter's numbers are recorded in the tables `tranca_numbers`, and clients have finished counting its
   * rows in every database.
   */
  readonly isCounted: boolean
  /**
   * True if a document, a table `tranca_numbers` or a client's report gives a lower bound for the counter's last used
   * number.
   */
  readonly hasEvidence: boolean
  /**
   * A label for the invoice files that were read for this counter. It names their issuer, and says where their numbers
   * end.
   */
  readonly invoices: string | undefined
  /** The counter's last number as a person has entered it, or undefined if there is no valid answer. */
  readonly answered: string | undefined
  /** The counter's sorted numbers in the document list, whatever their state. */
  readonly values: readonly string[]
  /**
   * The counter's numbers that have a row in a table `tranca_numbers`, as found by clients or in exported files of
   * those tables.
   */
  readonly rows: readonly Range[]
  /** The counter's confirmed numbers whose rows are missing from a table `tranca_numbers`. */
  readonly lacked: readonly MissingRange[]
  /**
   * The numbers that the cluster may have issued between its backup and the restore from that backup. It is not yet
   * known whether documents have them.
   */
  readonly unknown: readonly Range[]
  /**
   * The id of a database whose documents seem to be missing from the ERP's document list. Several databases draw from
   * this counter, and the list has some of the oldest known numbers of another database, but none of this one's.
   */
  readonly absentDatabase: number | undefined
  /**
   * True if the counter's numbers are recorded in a table `tranca_numbers`, so that clients would report it if the
   * database lost some.
   */
  readonly usesTable: boolean
  /**
   * True if a database has gone back in time, and no table `tranca_numbers` records this counter's numbers. Only the
   * list of the ERP's documents can then show whether the counter has lost documents.
   */
  readonly mayHaveLost: boolean
  /**
   * True if the numbers have not been corrected yet after a restore of the cluster, and no ERP database has lost data.
   */
  readonly isRecovering: boolean
  readonly compared: Compared | undefined
  readonly pile: Pile
  readonly #divide: ReturnType<typeof divider>

  constructor(draft: Draft, facts: CounterFacts) {
    const { name, scope, spec, tables, gaps, mustFile, file } = facts
    const { documents, evidence } = draft.facts
    const piles = documents?.sequences.get(name)?.piles
    const pile = piles?.get(scopeKey(scope))
    this.facts = facts
    this.about = { name, scope }
    this.digits = spec.digits
    this.pile = pile ?? { values: [] }
    this.values = this.pile.values
    this.rows = joined(
      [...tables, file].flatMap((one) => one?.used ?? []),
      spec.digits,
    )
    const anchors = tables.flatMap(({ anchor }) => (anchor === undefined ? [] : [single(anchor)]))
    this.isCounted =
      tables.length > 0 &&
      tables.every(({ isCounted }) => isCounted) &&
      without(anchors, this.rows, spec.digits).length === 0 &&
      (this.rows.length > 0 || evidence.uses.some((one) => one.name === name))
    // True if neither the cluster nor a table `tranca_numbers` has a number of this counter. If the documents come from
    // invoice files, the user may have left out the invoices of such a new counter, so finding none does not prove that
    // none exist.
    const isNew = facts.last === undefined && this.rows.length === 0
    const mayBeLeftOut = documents?.isInvoices && (isNew || piles !== undefined)
    this.invoices = documents?.groups?.find(
      ({ isRead, counter }) =>
        isRead && this.values.length > 0 && isSelected(facts, { ...counter, name: counter?.sequence }),
    )?.label
    this.hasEvidence =
      this.values.length > 0 || (this.isCounted && !mayBeLeftOut) || (file ?? facts.claim) !== undefined
    const answer = draft.answerTo(draft.idOf('last', facts))
    this.answered = answer === undefined ? undefined : valueIn(answer.trim(), spec, [spec.prefix])
    this.isListed = piles !== undefined && (!facts.isHeld || this.hasEvidence || answer !== undefined)
    this.lacked = (draft.lacked.get(keyOf(facts)) ?? []).filter(({ inDoubt }) => !inDoubt)
    this.unknown =
      spec.kind === 'fast' ? [] : gaps.filter(({ kind, filing }) => kind === 'lost' && filing === undefined)
    const isEarlier = facts.isEarlier && !facts.isHeld
    const rules = {
      spec,
      mustFile,
      from: undefined,
      to: undefined,
      readMs: documents?.readMs ?? 0,
      graceMs: 0,
      isEarlier,
    }
    this.#divide = divider(this.values, rules)
    const drawing = tables.flatMap(({ database, oldest }) =>
      oldest === undefined ? [] : [{ database, oldest }],
    )
    const absent = drawing.filter(({ oldest }) => this.inList([oldest]).length === 0)
    this.absentDatabase = absent.length < drawing.length ? absent[0]?.database : undefined
    this.isRecovering = evidence.isClosed && !draft.hasGoneBack
    this.usesTable = drawing.length + this.rows.length > 0
    this.mayHaveLost =
      draft.hasGoneBack && spec.kind === 'gapless' && !this.usesTable && this.lacked.length === 0
    if (documents === undefined || !this.isListed) return
    // The counter's first confirmed number whose row the database has lost. A smaller confirmed number is older than
    // the loss, so its transaction cannot still be running. Its absence from the document list is therefore an error,
    // even if it was confirmed shortly before the list was read.
    const lostFrom = this.lacked[0]?.from ?? ''
    const runs = facts.runs.filter(
      ({ state, from, atMs = 0 }) => state !== 'confirmed' || from >= lostFrom || atMs > rules.readMs,
    )
    this.compared = compare(
      this.pile,
      { ...facts, runs },
      { ...rules, graceMs: this.#graceMs(documents, draft.incidentMs) },
    )
  }

  /**
   * Returns how long before the document list was read a number may have been confirmed, and still be absent from the
   * list without an error. This time never reaches back before the incident (a restore or data loss), because a list
   * made after the incident must have all numbers confirmed before it.
   */
  #graceMs({ readMs, graceMs }: SortedDocuments, incidentMs: number): number {
    return this.absentDatabase === undefined ? Math.max(0, Math.min(graceMs, readMs - incidentMs)) : 0
  }

  hasDocument(value: string): boolean {
    return hasDocument(this.pile, value)
  }

  /** Returns the state of a number, or undefined if the document list does not have the number. */
  stateOf(value: string): NumberState | undefined {
    return stateOf(this.pile, value)
  }

  /**
   * Returns the numbers of the document list that are not authorized documents, such as voided or rejected ones, and
   * whose entry in the table `meanings` passes `test`.
   */
  numbersWith(test: (meaning: Meaning) => boolean): Range[] {
    const values: string[] = []
    for (const [value, { state }] of this.pile.statuses ?? []) if (test(meanings[state])) values.push(value)
    return rangesOf(values.sort(), this.digits)
  }

  onDocuments(ranges: readonly Range[]): Range[] {
    const others = this.numbersWith(({ isDocument }) => !isDocument)
    return without(this.inList(ranges), others, this.digits)
  }

  inList(ranges: readonly Range[]): Range[] {
    return this.#parts(ranges).filter(({ isListed }) => isListed)
  }

  notInList(ranges: readonly Range[]): Range[] {
    return this.#parts(ranges).filter(({ isListed }) => !isListed)
  }

  #parts(ranges: readonly Range[]) {
    return joined(ranges, this.digits).flatMap((range) => this.#divide(range, ALL))
  }

  faults(kind: Compared['faults'][number]['kind']): Compared['faults'] {
    return this.compared?.faults.filter((one) => one.kind === kind) ?? []
  }

  count(ranges: readonly Range[]): number {
    return ranges.reduce((sum, range) => sum + sizeOf(range, this.digits), 0)
  }

  lines<Code extends string>(code: Code, ranges: readonly Range[]) {
    return joined(ranges, this.digits).map((range) => ({
      code,
      ...this.about,
      ...range,
      count: sizeOf(range, this.digits),
    }))
  }

  /**
   * Returns one item for the plan's output that spans all the ranges and has their total count of numbers. The result
   * is a list, which is empty if there are no ranges.
   */
  summary<Code extends string>(code: Code, ranges: readonly Range[]) {
    const all = joined(ranges, this.digits)
    return all
      .slice(0, 1)
      .map(({ from }) => ({ code, ...this.about, from, to: all.at(-1)!.to, count: this.count(all) }))
  }
}
