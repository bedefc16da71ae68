import type { Sentence } from '../sentences.ts'
import { type Assignment, assign, GROUP_PREFIX, type InvoiceCounter, NAMED_MAX } from './assignment.ts'
import { type Ask, choose, type DocumentChoices, excerpt } from './choice.ts'
import type { InvoiceRecord } from './invoice-xml.ts'
import { checkCount, limits } from './limits.ts'
import { refusal, say } from './texts.ts'

type State = InvoiceRecord['state']

/** One numbering, as the authority sees it. */
interface Series extends Pick<InvoiceRecord, 'issuer' | 'model' | 'series' | 'isProduction'> {
  /** Undefined: the files have only its events or protocols. */
  issuerName: string | undefined
  /** Of its newest document. */
  issuedAt?: string
  /** By number and key, with a space between them. */
  readonly states: Map<string, State>
}

interface Tally extends Series {
  /** In order. A number is there twice only if the authority has two documents with it. */
  readonly numbers: readonly number[]
  readonly unanswered: readonly number[]
  readonly rejected: number
  /** Absent: the one that the whole run is about. */
  readonly counter?: InvoiceCounter
}

/** What a person needs to recognize a group of the company's own invoices. */
export interface InvoiceGroup {
  /** The same in each language. */
  readonly label: string
  readonly isRead: boolean
  readonly counter?: InvoiceCounter | undefined
}

type Choosing = DocumentChoices & { readonly ask?: Ask | undefined; readonly assignment?: Assignment }

/** Of two records about one document, the higher one holds. */
const ranks: Readonly<Record<State, number>> = { unanswered: 0, rejected: 1, taken: 2, registered: 3 }

/** The documents of all invoice files, each one once. */
export class InvoiceIndex {
  readonly #series = new Map<string, Series>()
  /** The companies that every document names. If there is only one, the files are its own. */
  #owners: readonly string[] | undefined
  #documents = 0
  #skipped: { count: number; readonly example: string } | undefined

  add({
    key,
    issuer,
    model,
    series,
    number,
    isProduction,
    state,
    issuerName = '',
    issuedAt = '',
    parties,
  }: InvoiceRecord): void {
    const seriesId = `${issuer} ${model} ${series} ${isProduction}`
    let own = this.#series.get(seriesId)
    if (own === undefined) {
      own = { issuer: copyOf(issuer), model, series, isProduction, issuerName: undefined, states: new Map() }
      checkCount('seriesCount', this.#series.set(copyOf(seriesId), own).size, limits.seriesMax)
    }
    const id = copyOf(`${number} ${key}`)
    const known = own.states.get(id)
    if (known === undefined) checkCount('documents', ++this.#documents, limits.documentsMax)
    if (known === undefined || ranks[state] > ranks[known]) own.states.set(id, state)
    if (parties === undefined || !isProduction) return
    if (issuedAt > (own.issuedAt ?? '')) own.issuedAt = copyOf(issuedAt)
    own.issuerName ??= copyOf(excerpt(issuerName))
    const companies = new Set(parties.map(companyOf))
    this.#owners = (this.#owners ?? [...companies]).filter((one) => companies.has(one))
  }

  /** Counts a file that says nothing about an invoice. */
  skip(label: string): void {
    this.#skipped ??= { count: 0, example: label }
    this.#skipped.count += 1
  }

  /** The used numbers of the chosen series, and what a person should know of the rest. @throws SentenceError */
  async select(
    choices: Choosing,
  ): Promise<{ chosen: readonly Tally[]; groups: InvoiceGroup[]; notes: Sentence[] }> {
    const all = [...this.#series.values()].map(tally).sort((a, b) => b.numbers.length - a.numbers.length)
    const homologation = sum(all, (one) => (one.isProduction ? 0 : one.states.size))
    const rejected = sum(all, (one) => (one.isProduction ? one.rejected : 0))
    const used = all.filter((one) => one.isProduction && one.numbers.length > 0)
    if (used.length === 0)
      throw refusal('noInvoices', { homologation, rejected, skipped: this.#skipped?.count ?? 0 })
    const chosen = await this.#choose(used, choices)
    const unanswered = chosen.flatMap((one) => one.unanswered)
    const others = sum(used, (one) => one.numbers.length) - sum(chosen, (one) => one.numbers.length)
    const notes = chosen.map((one) =>
      one.counter
        ? say('takenFor', { counter: one.counter.label, series: describe(one) })
        : say('taken', { series: describe(one) }),
    )
    const companies = new Set(chosen.flatMap((one) => (one.counter ? companyOf(one.issuer) : [])))
    const taken = new Set(chosen.map((one) => one.numbers))
    const forgotten = used.filter((one) => companies.has(companyOf(one.issuer)) && !taken.has(one.numbers))
    const groups = [...chosen, ...forgotten.slice(0, NAMED_MAX)].map((one) => ({
      label: labelOf(one),
      isRead: taken.has(one.numbers),
      counter: one.counter,
    }))
    if (others + homologation + rejected > 0) notes.push(say('leftOut', { others, homologation, rejected }))
    if (unanswered.length > 0)
      notes.push(say('unanswered', { count: unanswered.length, example: unanswered[0] }))
    if (this.#skipped !== undefined) notes.push(say('skipped', this.#skipped))
    return { chosen, groups, notes }
  }

  async #choose(
    used: readonly Tally[],
    { cnpj, model, series, ask, assignment }: Choosing,
  ): Promise<Tally[]> {
    const named = cnpj
      ?.replace(/[-./\s]/g, '')
      .toUpperCase()
      .padStart(14, '0')
    const owner = this.#owners?.length === 1 ? this.#owners[0] : undefined
    const isOwn = ({ issuer }: Tally) =>
      named === undefined ? companyOf(issuer) === owner : issuer === named
    const mayBeOwn = (one: Tally) =>
      named === undefined && (owner === undefined || one.issuerName === undefined)
    const fitting = used
      .filter((one) => isOwn(one) || mayBeOwn(one))
      .filter(
        (one) => Number(model ?? one.model) === one.model && Number(series ?? one.series) === one.series,
      )
    const offered = fitting.length > 0 ? fitting : used
    const counters = await assignment?.counters()
    if (assignment && counters) return assign(offered.map(asGroup), counters, assignment)
    if (fitting.length === 1 && isOwn(fitting[0]!)) return fitting
    return [await choose(ask, 'series', offered, describe)]
  }
}

/** A document that is sent again, as in contingency, keeps its number and gets another key. */
function tally(series: Series): Tally {
  const found: Record<State, number[]> = { unanswered: [], rejected: [], taken: [], registered: [] }
  for (const [id, state] of series.states) found[state].push(Number.parseInt(id, 10))
  const seen = new Set(found.registered)
  const fresh = (state: State) => found[state].filter((number) => !seen.has(number) && seen.add(number))
  const [taken, unanswered, rejected] = [fresh('taken'), fresh('unanswered'), fresh('rejected')]
  const numbers = [...found.registered, ...taken, ...unanswered].sort((a, b) => a - b)
  return { ...series, numbers, unanswered, rejected: rejected.length }
}

function asGroup(one: Tally): Tally & { id: string; text: Sentence } {
  return { ...one, id: `${GROUP_PREFIX}${one.issuer}/${one.model}/${one.series}`, text: describe(one) }
}

function describe({ issuer, issuerName, model, series, numbers }: Tally): Sentence {
  return say('oneSeries', {
    issuer: issuerName ? `${issuer} (${issuerName})` : issuer,
    model,
    series,
    count: numbers.length,
    first: numbers[0],
    last: numbers.at(-1),
  })
}

function labelOf({ issuer, issuerName, model, series, numbers, issuedAt }: Tally): string {
  const numbering = `CNPJ ${issuer}, mod. ${model}, ser. ${series}, nº ${numbers.at(-1)}`
  return [issuerName, numbering, issuedAt].filter(Boolean).join(', ')
}

/** All branches of a company share the first eight characters of the CNPJ. */
const companyOf = (cnpj: string): string => cnpj.slice(0, 8)

/** A slice of a string would keep its whole file in memory. */
const copyOf = (text: string): string => Buffer.from(text).toString()

const sum = (all: readonly Tally[], count: (one: Tally) => number): number =>
  all.reduce((total, one) => total + count(one), 0)
