import { excerpt } from './choice.ts'
import type { Contingency, Proof } from './invoice-status.ts'
import type { InvoiceRecord, VoidingRecord } from './invoice-xml.ts'
import type { RowState } from './row-state.ts'

export interface StatedNumber {
  readonly number: number
  readonly state: RowState
  /** For a number in the state `voided`, the receipt (protocol number) with which the tax authority accepted that. */
  readonly protocol?: string
}

/**
 * Ranks what a file can prove about an invoice. If two files disagree about the same invoice (the same access key,
 * which is its 44-character id), the higher rank wins.
 */
const ranks: Readonly<Record<Proof, number>> = {
  unanswered: 0,
  rejected: 1,
  voided: 2,
  taken: 3,
  registered: 4,
}

/** Ranks what a file shows about the contingency of a number. If two files disagree, the higher rank wins. */
const contingencyRanks: Readonly<Record<Contingency, number>> = { epecUnknown: 0, epecRefused: 1, issued: 2 }

/**
 * Collects what the invoice files say about the numbers of one invoice series. A series is identified by its issuer,
 * its document type (`model`, such as 55 for NF-e) and its series code. Test invoices are not included.
 */
export class InvoiceSeries {
  readonly issuer: string
  readonly model: number
  readonly series: number
  /**
   * The name of the company that issues this series. Only an invoice has the name, so it is undefined if the files
   * contain only related records, such as cancellations or the tax authority's answers.
   */
  issuerName: string | undefined
  /** The time of the newest invoice. */
  issuedAt = ''
  /**
   * True if some file has the tax authority's answer to an invoice of this series. Answers to other requests, such as
   * to cancel an invoice or to void numbers, do not count.
   */
  hasAnswers = false
  /** True if a recipient has acknowledged one of the invoices. */
  isAcknowledged = false
  /** How many invoices (NF-e) each freight document (CT-e) covers, by the number of the CT-e. */
  readonly #cargo = new Map<number, number>()
  /**
   * The strongest evidence about each document. The map's key is the document's number and access key, separated by a
   * space.
   */
  readonly #proofs = new Map<string, Proof>()
  /**
   * For each invoice that was issued offline (in contingency), the time by which it must reach the tax authority. The
   * map's key is the invoice number.
   */
  readonly #dueMs = new Map<number, number>()
  /** The strongest evidence about the contingency of each invoice number that has any. */
  readonly #contingencies = new Map<number, Contingency>()
  /** The keys of `#proofs` whose document is canceled. */
  readonly #canceled = new Set<string>()
  /** The voided ranges of numbers. The map's key is the first and the last number of a range, separated by a space. */
  readonly #voidings = new Map<string, Pick<VoidingRecord, 'first' | 'last' | 'protocol'>>()

  constructor({ issuer, model, series }: InvoiceRecord | VoidingRecord) {
    this.issuer = copyOf(issuer)
    this.model = model
    this.series = series
  }

  /**
   * Adds what one file says about an invoice of this series. Returns true if no earlier record was about that invoice.
   */
  add(record: InvoiceRecord): boolean {
    const { kind, key, number, proof, dueMs, issuedAt = '', issuerName = '', cargo = 0 } = record
    const id = copyOf(`${number} ${key}`)
    const known = this.#proofs.get(id)
    if (known === undefined || ranks[proof] > ranks[known]) this.#proofs.set(id, proof)
    if (record.isCanceled) this.#canceled.add(id)
    const { contingency } = record
    const before = this.#contingencies.get(number) ?? 'epecUnknown'
    if (contingency !== undefined && contingencyRanks[contingency] >= contingencyRanks[before])
      this.#contingencies.set(number, contingency)
    // An invoice that was issued offline must reach the tax authority by a deadline. Keep the earliest one, because
    // sending the invoice again does not extend it.
    if (dueMs !== undefined) this.#dueMs.set(number, Math.min(dueMs, this.#dueMs.get(number) ?? dueMs))
    this.hasAnswers ||= kind === 'protocol'
    this.isAcknowledged ||= kind === 'acknowledgment'
    if (kind === 'invoice') {
      if (issuedAt > this.issuedAt) this.issuedAt = copyOf(issuedAt)
      this.issuerName ??= copyOf(excerpt(issuerName))
      if (cargo > 0) this.#cargo.set(number, cargo)
    }
    return known === undefined
  }

  /** Adds a range of voided numbers. Returns the size of the range, or 0 if the same range was added before. */
  addVoiding({ first, last, protocol }: VoidingRecord): number {
    const id = `${first} ${last}`
    const known = this.#voidings.get(id)
    this.#voidings.set(id, { first, last, protocol: known?.protocol ?? (protocol && copyOf(protocol)) })
    return known === undefined ? last - first + 1 : 0
  }

  /** How many invoices (NF-e) the freight documents (CT-e) of this series cover in total. */
  get cargo(): number {
    return [...this.#cargo.values()].reduce((sum, count) => sum + count, 0)
  }

  get hasVoidings(): boolean {
    return this.#voidings.size > 0
  }

  /**
   * How many invoices have no answer from the tax authority, not counting those that were issued in contingency
   * (offline).
   */
  get unansweredOnline(): number {
    return this.#numbersWith('unanswered').filter((number) => !this.#contingencies.has(number)).length
  }

  /**
   * Returns the series' numbers in ascending order, each with its state at the tax authority. If files disagree, a
   * document wins over an invoice from contingency, that over a voiding, a voiding over an unanswered invoice, and that
   * over a rejection. A number appears twice only if the authority has two documents with it that are not canceled.
   * `conflicts` are the numbers that have a document or an invoice from contingency although they were voided.
   *
   * @param isSignedOnly whether the ERP keeps only the signed invoices of this series, without the authority's answers
   */
  states(nowMs: number, isSignedOnly: boolean): { numbers: StatedNumber[]; conflicts: number[] } {
    const numbers = this.#numbersWith('registered', this.#canceled).map(
      (number): StatedNumber => ({ number, state: 'document' }),
    )
    const seen = new Set(numbers.map(({ number }) => number))
    const add = (number: number, state: RowState, protocol?: string) => {
      if (!seen.has(number)) numbers.push({ number, state, ...(protocol && { protocol }) })
      seen.add(number)
    }
    for (const id of this.#canceled) add(Number.parseInt(id, 10), 'document')
    for (const number of this.#numbersWith('taken')) add(number, 'document')
    const voided = this.#voidedNumbers()
    const unanswered = new Set(this.#numbersWith('unanswered'))
    for (const [number, contingency] of this.#contingencies) {
      // The tax authority does not void a number that has an EPEC, so a voiding shows that none was registered.
      if (contingency === 'epecRefused' || (contingency === 'epecUnknown' && voided.has(number))) continue
      const mayWait = isSignedOnly || nowMs < (this.#dueMs.get(number) ?? 0)
      add(number, mayWait && unanswered.has(number) ? 'offline' : 'contingency')
    }
    const conflicts = [...voided.keys()].filter((number) => seen.has(number)).sort((a, b) => a - b)
    for (const [number, protocol] of voided) add(number, 'voided', protocol)
    // The first state that is added for a number wins, so `unanswered` is added before `rejected`. A rejected invoice
    // may be sent again under another id (access key), and the tax authority may have accepted that second attempt.
    for (const number of unanswered) add(number, isSignedOnly ? 'signed' : 'unanswered')
    for (const number of this.#numbersWith('rejected')) add(number, 'rejected')
    return { numbers: numbers.sort((a, b) => a.number - b.number), conflicts }
  }

  /**
   * Returns a map from each voided number to the tax authority's protocol number for it, or to undefined if no file has
   * one.
   */
  #voidedNumbers(): Map<number, string | undefined> {
    const voided = new Map<number, string | undefined>()
    for (const number of this.#numbersWith('voided')) voided.set(number, undefined)
    for (const { first, last, protocol } of this.#voidings.values())
      for (let number = first; number <= last; number++) voided.set(number, voided.get(number) ?? protocol)
    return voided
  }

  #numbersWith(wanted: Proof, except?: ReadonlySet<string>): number[] {
    const numbers: number[] = []
    for (const [id, proof] of this.#proofs)
      if (proof === wanted && !except?.has(id)) numbers.push(Number.parseInt(id, 10))
    return numbers
  }
}

/**
 * Returns a copy of a string. V8 keeps a substring as a view of the original, which would hold a whole file's text in
 * memory.
 */
export const copyOf = (text: string): string => Buffer.from(text).toString()
