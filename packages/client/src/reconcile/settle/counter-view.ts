import { valueIn } from '../cells.ts'
import { type Compared, compare, divider, includes, type Range } from '../compare.ts'
import { joined, single, sizeOf, without } from '../ranges.ts'
import { scopeKey } from '../sorter.ts'
import type { Draft, Lacked } from './draft.ts'
import { type CounterName, isSelected, keyOf } from './names.ts'
import type { CounterFacts, SortedDocuments } from './types.ts'

const ALL: Range = { from: '', to: '~' }

/** One counter beside its tables and its documents. */
export class CounterView {
  readonly facts: CounterFacts
  readonly about: CounterName
  readonly digits: CounterFacts['spec']['digits']
  /** The list has its sequence. A held counter also needs evidence, or a number from a person. */
  readonly isListed: boolean
  /** Every database has answered, and the counter is one whose numbers go into their tables. */
  readonly isCounted: boolean
  /** A document, a table or a client tells how far it has come at least. */
  readonly hasEvidence: boolean
  /** Says whose invoices were read for it, and how far they reach. */
  readonly invoices: string | undefined
  /** The last number that a person has given. */
  readonly answered: string | undefined
  readonly values: readonly string[]
  /** What clients have found in the tables, and what their files have. */
  readonly rows: readonly Range[]
  /** Confirmed numbers that a table lacks. */
  readonly lacked: readonly Lacked[]
  /** Numbers that the cluster may have issued in a time that it has lost. */
  readonly unknown: readonly Range[]
  /** One of several databases, of whose numbers the list has none. */
  readonly absentDatabase: number | undefined
  /** Tables record its numbers, and their clients would report a loss. */
  readonly usesTable: boolean
  /** A database went back, and only the list can show what this counter has lost. */
  readonly mayHaveLost: boolean
  /** The restore of the cluster is not settled yet, and no database has lost anything. */
  readonly isRecovering: boolean
  readonly compared: Compared | undefined
  readonly #divide: ReturnType<typeof divider>

  constructor(draft: Draft, facts: CounterFacts) {
    const { name, scope, spec, tables, gaps, mustFile, file } = facts
    const { documents, evidence } = draft.facts
    const piles = documents?.sequences.get(name)?.piles
    const pile = piles?.get(scopeKey(scope))
    this.facts = facts
    this.about = { name, scope }
    this.digits = spec.digits
    this.values = pile?.values ?? []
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
    // Invoices of a new counter, or of one branch, may be among those that the person has left out.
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
    const absent = drawing.filter(({ oldest }) => this.onDocuments([oldest]).length === 0)
    this.absentDatabase = absent.length < drawing.length ? absent[0]?.database : undefined
    this.isRecovering = evidence.isClosed && !draft.hasGoneBack
    this.usesTable = drawing.length + this.rows.length > 0
    this.mayHaveLost =
      draft.hasGoneBack && spec.kind === 'gapless' && !this.usesTable && this.lacked.length === 0
    if (documents === undefined || !this.isListed) return
    // What was confirmed before a lost number is too old to be in flight.
    const lostFrom = this.lacked[0]?.from ?? ''
    const runs = facts.runs.filter(
      ({ state, from, atMs = 0 }) => state !== 'confirmed' || from >= lostFrom || atMs > rules.readMs,
    )
    this.compared = compare(
      this.values,
      { ...facts, runs },
      { ...rules, graceMs: this.#graceMs(documents, draft.incidentMs) },
    )
  }

  /** A list that is newer than the incident has all that was confirmed before it. */
  #graceMs({ readMs, graceMs }: SortedDocuments, incidentMs: number): number {
    return this.absentDatabase === undefined ? Math.max(0, Math.min(graceMs, readMs - incidentMs)) : 0
  }

  has(value: string): boolean {
    return includes(this.values, value)
  }

  onDocuments(ranges: readonly Range[]): Range[] {
    return this.#parts(ranges).filter(({ isOnDocument }) => isOnDocument)
  }

  onNoDocument(ranges: readonly Range[]): Range[] {
    return this.#parts(ranges).filter(({ isOnDocument }) => !isOnDocument)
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

  /** One line for all the ranges, or none. */
  summary<Code extends string>(code: Code, ranges: readonly Range[]) {
    const all = joined(ranges, this.digits)
    return all
      .slice(0, 1)
      .map(({ from }) => ({ code, ...this.about, from, to: all.at(-1)!.to, count: this.count(all) }))
  }
}
