import type { Database, Differing, Range, Span } from '@tranca/client/internal'
import { branchKeyOf, type CounterName, isSelected, keyOf, labelOf } from './names.ts'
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

/**
 * A range of numbers whose rows are missing from the table `tranca_numbers` of the database `of`. `isLoss` is true if
 * the database went back in time, and false if the table was only emptied or is one of two copies.
 */
export type MissingRange = Database['missing'][number] & { readonly of: Database; readonly isLoss: boolean }

/**
 * The mutable state from which a plan that corrects the numbers of a namespace is built. The planning functions add
 * steps, questions and refusals to it.
 */
export class Draft {
  readonly facts: SettlementFacts
  readonly refusals: Refusal[] = []
  /** The reasons for rejecting the document list that no yes-or-no answer from the user can override. */
  readonly firmRefusals: Refusal[] = []
  readonly steps: Step[] = []
  readonly open: OpenItem[] = []
  readonly notes: Note[] = []
  readonly held: HeldCounter[] = []
  readonly questions = new Map<string, Question & { about: About[number][] }>()
  /** The names of the sequences whose documents the user must supply together, in one list. */
  readonly together = new Set<string>()
  /**
   * The counters that were compared with the document list, as keys of `branchKeyOf` (sequence, company and branch).
   */
  readonly compared = new Set<string>()
  /**
   * The range of numbers to compare for each counter that the user wants compared only in part. The map's keys come
   * from `keyOf`. The value undefined means that none of the counter's numbers is compared.
   */
  readonly ranges = new Map<string, Range | undefined>()
  /**
   * The first and last number to compare, each with its period (such as the year), where the user wants only some
   * numbers compared. Each key comes from `branchKeyOf`, and names a sequence, company and branch.
   */
  readonly spans = new Map<string, Span | undefined>()
  /**
   * True if a table `tranca_numbers` has lost committed rows. Its database may then have lost documents of any
   * sequence.
   */
  readonly hasGoneBack: boolean
  /**
   * The time of the latest incident, such as a restore of the cluster or a data loss in a database, or 0 if there was
   * none. The document list must be newer than this time.
   */
  readonly incidentMs: number
  /** The numbers whose rows are missing from a table `tranca_numbers`, grouped by the counter's key from `keyOf`. */
  readonly lacked: ReadonlyMap<string, readonly MissingRange[]>
  /**
   * The counts of differences from the documents, for each sequence, company and branch (`branchKeyOf`). `recorded` is
   * the count that `tranca doctor` reports now, and `count` is the count that remains after the plan's steps.
   */
  readonly results = new Map<string, CounterName & { recorded: number; count: number; documents: number }>()
  /** The differences that remain after the plan's steps, by `branchKeyOf`. */
  readonly unresolved = new Map<string, Differing[]>()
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
    this.lacked = Map.groupBy(lacked, keyOf)
    this.hasGoneBack = lacked.some(({ isLoss, inDoubt }) => isLoss && !inDoubt)
    const losing = new Set(lacked.filter((one) => isSelected(one, selection)).map(({ of }) => of))
    const times = [
      evidence.heldMs,
      // Add the times at which a table `tranca_numbers` was found to be ahead of the cluster, which shows that the
      // cluster has lost data. Leave them out while the correction after a known restore is unfinished: that restore is
      // then the incident, even if the table was checked much later.
      ...(evidence.isClosed ? [] : databases.map(({ aheadMs }) => aheadMs)),
      ...[...losing].flatMap(({ missingSinceMs, emptied }) => [missingSinceMs, emptied?.sinceMs]),
    ]
    // Ignore incident times that are in the future. The clocks may have been set back together with the members' data.
    this.incidentMs = Math.max(0, ...times.map((ms = 0) => (ms > evidence.nowMs ? 0 : ms)))
    // Accept invoice files as the document list even if they are older than the incident, because users often collect
    // them while the cluster is still being restored. Mark them as possibly incomplete, so that a person is asked
    // whether later invoices exist.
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

  /** Returns the id of a question to the user about one counter, such as `last:production/nf/01`. */
  idOf(word: 'last' | 'gone', counter: CounterName): string {
    return `${word}:${this.facts.namespace}/${labelOf(counter)}`
  }

  answerTo(id: string): string | undefined {
    return Object.hasOwn(this.#answers, id) ? this.#answers[id] : undefined
  }

  /**
   * Returns the user's answer to a yes-or-no question. If there is no valid answer yet, adds the question to the plan
   * and returns undefined.
   */
  ask(question: Asked): boolean | undefined {
    const value = this.answerTo(question.id ?? question.code)
    if (value === 'yes' || value === 'no') return value === 'yes'
    if (value !== undefined) this.refusals.push({ code: 'badAnswer', value })
    this.put(question, 'yesNo')
    return undefined
  }

  /**
   * Adds a question for the user to the plan. Several counters can share one question id, and each adds its own numbers
   * to that question.
   */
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

  /**
   * Asks the user whether `value` is the counter's last number, and returns true if the plan may continue the counter
   * after `value`. Documents, tables and clients give only a lower bound. Without any such evidence, the user must
   * enter the number.
   */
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
    const isLast = this.ask({ code: 'latest', about })
    // If the user gave a document list but has not yet confirmed the counter's last number, add a refusal, so that the
    // plan changes nothing. Planning still continues, so that the plan shows the questions that come next.
    if (isLast === undefined && isListed) this.refusals.push({ code: 'unproven' })
    return isLast ?? isListed
  }

  /**
   * Asks the user to confirm that the document list is current and complete, and rejects the list until the answer is
   * yes. Only a person can know that, and the steps for the numbers in `about` depend on it.
   */
  relyOnList(about: About): void {
    if (this.ask({ code: 'complete', about }) !== true) this.refusals.push({ code: 'unproven' })
  }
}
