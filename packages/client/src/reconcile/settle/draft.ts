import type { Database } from '../read-databases.ts'
import { branchKeyOf, type CounterName, groupBy, isSelected, keyOf, labelOf } from './names.ts'
import type {
  Answers,
  HeldCounter,
  Line,
  Note,
  OpenItem,
  Question,
  Refusal,
  SettlementFacts,
  Step,
} from './types.ts'

type About = Question['about']
type Asked = Line<Question['code']> & Partial<Pick<Question, 'id' | 'isOptional' | 'about'>>

/** Numbers that a table lacks. `isLoss`: it went back, and was not just emptied or is one of two. */
export type Lacked = Database['missing'][number] & { readonly of: Database; readonly isLoss: boolean }

/** A plan while it is made. */
export class Draft {
  readonly facts: SettlementFacts
  readonly refusals: Refusal[] = []
  /** No yes or no lifts these. */
  readonly firmRefusals: Refusal[] = []
  readonly steps: Step[] = []
  readonly open: OpenItem[] = []
  readonly notes: Note[] = []
  readonly held: HeldCounter[] = []
  readonly questions = new Map<string, Question & { about: About[number][] }>()
  /** Sequences that must be in one list together. */
  readonly together = new Set<string>()
  /** By `branchKeyOf`: the list was compared with them. */
  readonly compared = new Set<string>()
  /** A table has lost commits, and so its database may have lost documents of any sequence. */
  readonly hasGoneBack: boolean
  /** A list must be newer than this time. 0: nothing has happened. */
  readonly incidentMs: number
  /** By `keyOf`. */
  readonly lacked: ReadonlyMap<string, readonly Lacked[]>
  /** By `branchKeyOf`: the differences that `doctor` reports, and those that the steps leave. */
  readonly results = new Map<string, CounterName & { recorded: number; count: number; documents: number }>()
  readonly #answers: Answers

  constructor(facts: SettlementFacts, answers: Answers) {
    const { databases, evidence, selection, reconciliations } = facts
    this.facts = facts
    this.#answers = answers
    const lacked = databases.flatMap((of) => [
      ...of.missing.map((one) => ({ ...one, of, isLoss: !of.isEmptied && of.twinMs === undefined })),
      ...[...(of.other?.numbers ?? []), ...(of.emptied?.numbers ?? [])].map((one) => ({
        ...one,
        of,
        isLoss: false,
      })),
    ])
    this.lacked = groupBy(lacked, keyOf)
    this.hasGoneBack = lacked.some(({ isLoss, inDoubt }) => isLoss && !inDoubt)
    const losing = new Set(lacked.filter((one) => isSelected(one, selection)).map(({ of }) => of))
    const times = [
      evidence.heldMs,
      // An unsettled restore explains a table that is ahead. A late check of that table is no new incident.
      ...(evidence.isClosed ? [] : databases.map(({ aheadMs }) => aheadMs)),
      ...[...losing].flatMap(({ missingSinceMs, emptied }) => [missingSinceMs, emptied?.sinceMs]),
    ]
    // Clocks may have been set back with the members.
    this.incidentMs = Math.max(0, ...times.map((ms = 0) => (ms > evidence.nowMs ? 0 : ms)))
    // Invoices are often zipped while the cluster is being restored. A person says whether later ones exist.
    const { documents } = facts
    if (documents?.isInvoices && documents.readMs < this.incidentMs)
      this.facts = { ...facts, documents: { ...documents, readMs: this.incidentMs, isCounted: false } }
    for (const { name, company, branch, differences } of reconciliations)
      this.resultOf({ name, scope: { company, branch, period: '' } }).recorded = differences
  }

  get mayBeCut(): boolean {
    return this.facts.documents?.isCounted === false && this.answerTo('rows') === undefined
  }

  resultOf({ name, scope }: CounterName) {
    const key = branchKeyOf({ name, scope })
    if (!this.results.has(key))
      this.results.set(key, { name, scope: { ...scope, period: '' }, recorded: 0, count: 0, documents: 0 })
    return this.results.get(key)!
  }

  /** The id of a question about one counter. */
  idOf(word: 'last' | 'gone', counter: CounterName): string {
    return `${word}:${this.facts.namespace}/${labelOf(counter)}`
  }

  answerTo(id: string): string | undefined {
    return Object.hasOwn(this.#answers, id) ? this.#answers[id] : undefined
  }

  /** Undefined: there is no answer yet, and the plan has the question. */
  ask(question: Asked): boolean | undefined {
    const value = this.answerTo(question.id ?? question.code)
    if (value === 'yes' || value === 'no') return value === 'yes'
    if (value !== undefined) this.refusals.push({ code: 'badAnswer', value })
    this.put(question, 'yesNo')
    return undefined
  }

  /** Counters share a question, and each adds its numbers. */
  put({ id: given, about = [], isOptional = false, ...line }: Asked, takes: Question['takes']): void {
    const id = given ?? line.code
    const before = this.questions.get(id)
    const all = before?.about ?? []
    for (const one of about) all.push(one)
    this.questions.set(id, {
      ...line,
      id,
      takes,
      isOptional: isOptional && before?.isOptional !== false,
      about: all,
    })
  }

  /** Whether the plan may go on after `value`. Evidence is only a lower bound, and without any, a person must give the number. */
  askLast(
    counter: CounterName,
    value: string | undefined,
    {
      hasEvidence,
      isListed,
      invoices,
    }: Readonly<{ hasEvidence: boolean; isListed: boolean; invoices?: string | undefined }>,
  ): boolean {
    const code = !hasEvidence ? 'noEvidence' : value === undefined ? 'noNumber' : 'lastNumber'
    const about: About = [
      { code, ...counter, value: value ?? '0', ...(invoices && { code: 'lastInvoice', document: invoices }) },
    ]
    this.put({ code: 'last', id: this.idOf('last', counter), ...counter, about, isOptional: true }, 'number')
    if (!hasEvidence) return false
    // Scripts of release 0.4.0 answer both questions with `complete`.
    if (isListed && !this.mayBeCut && (this.answerTo('latest') ?? this.answerTo('complete')) === 'yes')
      return true
    const isLast = this.ask({ code: 'latest', about })
    // A list changes nothing before the answer, but its plan shows the questions that follow.
    if (isLast === undefined && isListed) this.refusals.push({ code: 'unproven' })
    return isLast ?? isListed
  }

  /** Nothing but a person can tell that the list is new and whole, and these numbers depend on it. */
  relyOnList(about: About): void {
    if (this.ask({ code: 'complete', about }) !== true) this.refusals.push({ code: 'unproven' })
  }
}
