import type { Sentence } from '../sentences.ts'
import {
  type Assignment,
  assign,
  firstOf,
  GROUP_PREFIX,
  type InvoiceCounter,
  NAMED_MAX,
} from './assignment.ts'
import { type Choosing, choose } from './choice.ts'
import { companyOf, InvoiceOwners } from './invoice-owners.ts'
import { copyOf, InvoiceSeries, type StatedNumber } from './invoice-series.ts'
import type { InvoiceRecord, VoidingRecord } from './invoice-xml.ts'
import { checkCount, limits } from './limits.ts'
import type { RowState } from './row-state.ts'
import { refusal, say } from './texts.ts'

/**
 * The invoice numbers of one series, each with its state at the tax authority (such as voided or rejected). It is
 * computed after all invoice files have been read.
 */
interface Tally {
  readonly files: InvoiceSeries
  readonly numbers: readonly StatedNumber[]
  /**
   * The invoice numbers for which the files contradict each other: the tax authority has a document with the number,
   * and has also voided the number (recorded that it will never be used).
   */
  readonly conflicts: readonly number[]
  /** How many of `numbers` belong to an invoice. Numbers that the tax authority has voided or rejected do not count. */
  readonly invoices: number
  /** The counter to which a person has assigned the series. It is absent if the run compares only one counter. */
  readonly counter?: InvoiceCounter
}

/** What a person needs to recognize a group of the company's own invoices. */
export interface InvoiceGroup {
  /** The issuer, model, series and last number of the group, in a text that needs no translation. */
  readonly label: string
  readonly isRead: boolean
  readonly counter?: InvoiceCounter | undefined
}

type Selecting = Choosing & {
  readonly assignment?: Assignment
  readonly nowMs?: number | undefined
}

/** The numbers of all invoice files, by issuer, model and series. */
export class InvoiceIndex {
  readonly #series = new Map<string, InvoiceSeries>()
  readonly #owners = new InvoiceOwners()
  /**
   * The ids of the documents and voided number ranges that come from the tax authority's test environment
   * (homologation). They are no real invoices, so they are only counted for a note to the user.
   */
  readonly #homologation = new Set<string>()
  #documents = 0
  #voided = 0
  #skipped: { count: number; readonly example: string } | undefined

  add(record: InvoiceRecord | VoidingRecord): void {
    const seriesId = `${record.issuer} ${record.model} ${record.series}`
    if (!record.isProduction) {
      const id = record.kind === 'voiding' ? record.first : `${record.number} ${record.key}`
      this.#homologation.add(copyOf(`${seriesId} ${id}`))
    } else {
      const series = this.#series.get(seriesId) ?? new InvoiceSeries(record)
      if (!this.#series.has(seriesId)) this.#series.set(copyOf(seriesId), series)
      if (record.kind === 'voiding') this.#voided += series.addVoiding(record)
      else if (series.add(record)) this.#documents += 1
      if (record.kind === 'invoice') this.#owners.add(record)
    }
    checkCount('seriesCount', this.#series.size, limits.seriesMax)
    checkCount('documents', this.#documents + this.#homologation.size, limits.documentsMax)
    checkCount('voidedCount', this.#voided, limits.voidedMax)
  }

  /** Counts a skipped file, which has no information about any invoice number. */
  skip(label: string): void {
    this.#skipped ??= { count: 0, example: label }
    this.#skipped.count += 1
  }

  /**
   * Chooses the invoice series to compare, and returns their numbers, with notes on what was read and what was left
   * out.
   *
   * @throws SentenceError
   */
  async select(
    choices: Selecting,
  ): Promise<{ chosen: readonly Tally[]; groups: InvoiceGroup[]; notes: Sentence[] }> {
    const all = this.#tallies(choices.nowMs ?? Date.now())
    const homologation = this.#homologation.size
    if (all.length === 0) throw refusal('noInvoices', { homologation, skipped: this.#skipped?.count ?? 0 })
    const chosen = await this.#choose(all, choices)
    const read = new Set(chosen.map(({ files }) => files))
    const unread = all.filter(({ files }) => !read.has(files))
    const companies = new Set(
      chosen.flatMap(({ files, counter }) => (counter ? companyOf(files.issuer) : [])),
    )
    // Find the invoice series that were not chosen for the comparison, although their company has a series that was. A
    // series with only rejected invoices is left out, because the tax authority has none of its numbers.
    const forgotten = unread.filter(
      ({ files, numbers }) =>
        companies.has(companyOf(files.issuer)) && numbers.some(({ state }) => state !== 'rejected'),
    )
    const groups = [...chosen, ...forgotten.slice(0, NAMED_MAX)].map((one) => ({
      label: labelOf(one),
      isRead: read.has(one.files),
      counter: one.counter,
    }))
    const notes = chosen.flatMap(notesOf)
    const others = unread.reduce((sum, { numbers }) => sum + numbers.length, 0)
    if (others + homologation > 0) notes.push(say('leftOut', { others, homologation }))
    if (this.#skipped !== undefined) notes.push(say('skipped', this.#skipped))
    return { chosen, groups, notes }
  }

  /** Returns the numbers and states of every series, sorted so that the series with the most invoices comes first. */
  #tallies(nowMs: number): Tally[] {
    const all = [...this.#series.values()]
    // Some ERPs keep only the signed invoice files, and not the tax authority's answers. To recognize such an ERP, take
    // the series for which the files have no answer at all, and count their invoices by company. A single invoice
    // without an answer may simply be unsent, so the count must be at least two.
    const unsent = new Map<string, number>()
    for (const files of all.filter(({ hasAnswers }) => !hasAnswers)) {
      const company = companyOf(files.issuer)
      unsent.set(company, (unsent.get(company) ?? 0) + files.unansweredOnline)
    }
    const tallies = all.map((files) => {
      const isSignedOnly = !files.hasAnswers && unsent.get(companyOf(files.issuer))! > 1
      const { numbers, conflicts } = files.states(nowMs, isSignedOnly)
      const invoices = numbers.length - countOf(numbers, 'voided') - countOf(numbers, 'rejected')
      return { files, numbers, conflicts, invoices }
    })
    return tallies.sort((a, b) => b.invoices - a.invoices)
  }

  async #choose(
    all: readonly Tally[],
    { cnpj, model, series, ask, onChoice, assignment }: Selecting,
  ): Promise<Tally[]> {
    const named = cnpj
      ?.replace(/[-./\s]/g, '')
      .toUpperCase()
      .padStart(14, '0')
    const owners = this.#owners.candidates(all)
    const isOwn = ({ files }: Tally) =>
      named === undefined ? owners.includes(companyOf(files.issuer)) : files.issuer === named
    // Decides whether an invoice series may have been issued by the company that owns the files. That is possible if
    // the owner is unknown, or if the files have only events of the series (such as cancellations), which name no
    // seller or buyer. But if one event is a buyer's acknowledgment of an invoice, the series is assumed to be a
    // supplier's.
    const mayBeOwn = ({ files }: Tally) =>
      named === undefined &&
      (owners.length === 0 || (files.issuerName === undefined && !files.isAcknowledged))
    const fitting = all
      .filter((one) => isOwn(one) || mayBeOwn(one))
      .filter(
        ({ files }) =>
          Number(model ?? files.model) === files.model && Number(series ?? files.series) === files.series,
      )
    const offered = fitting.length > 0 ? fitting : all
    const counters = await assignment?.counters()
    if (assignment && counters) return assign(offered.map(asGroup), counters, assignment)
    // The user need not choose a series if only one of the matching series has invoices. Other series that have only
    // voided or rejected numbers do not count.
    const withInvoices = fitting.filter(({ invoices }) => invoices > 0)
    const likely = withInvoices.length > 0 ? withInvoices : fitting
    if (likely.length === 1 && isOwn(likely[0]!)) return likely
    const chosen = await choose(ask, 'series', offered, describe)
    const { files } = chosen
    onChoice?.({ cnpj: files.issuer, model: String(files.model), series: String(files.series) })
    return [chosen]
  }
}

function notesOf(one: Tally): Sentence[] {
  const { numbers, conflicts, counter } = one
  const series = describe(one)
  const notes = [counter ? say('takenFor', { counter: counter.label, series }) : say('taken', { series })]
  const counts = (['voided', 'rejected', 'unanswered', 'offline', 'contingency'] as const).flatMap(
    (state) => {
      const count = countOf(numbers, state)
      return count > 0 ? say(`${state}Numbers`, { count }) : []
    },
  )
  if (counts.length > 0) notes.push(say('noDocuments', { counts }))
  const signed = countOf(numbers, 'signed')
  if (signed > 0) notes.push(say('signedOnly', { count: signed }))
  if (conflicts.length > 0) notes.push(say('voidedDocuments', { numbers: firstOf(conflicts.map(String)) }))
  return notes
}

function asGroup(one: Tally): Tally & { id: string; text: Sentence } {
  const { issuer, model, series } = one.files
  return { ...one, id: `${GROUP_PREFIX}${issuer}/${model}/${series}`, text: describe(one) }
}

function describe({ files: { issuer, issuerName, model, series }, numbers }: Tally): Sentence {
  return say('oneSeries', {
    issuer: issuerName ? `${issuer} (${issuerName})` : issuer,
    model,
    series,
    count: numbers.length,
    first: numbers[0]!.number,
    last: numbers.at(-1)!.number,
  })
}

function labelOf({ files: { issuer, issuerName, model, series, issuedAt }, numbers }: Tally): string {
  const numbering = `CNPJ ${issuer}, mod. ${model}, ser. ${series}, nº ${numbers.at(-1)!.number}`
  return [issuerName, numbering, issuedAt].filter(Boolean).join(', ')
}

const countOf = (numbers: readonly StatedNumber[], wanted: RowState): number =>
  numbers.filter(({ state }) => state === wanted).length
