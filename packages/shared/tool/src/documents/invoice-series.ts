import { excerpt } from './choice.ts'
import type { Proof } from './invoice-status.ts'
import type { InvoiceRecord, VoidingRecord } from './invoice-xml.ts'
import type { RowState } from './row-state.ts'

export interface StatedNumber {
  readonly number: number
  readonly state: RowState
  /** The authority's protocol number for a `voided` number. */
  readonly protocol?: string
}

/**
 * The strength of each kind of evidence about a document. Of two records with the same access key, the higher rank
 * wins.
 */
const ranks: Readonly<Record<Proof, number>> = {
  unanswered: 0,
  rejected: 1,
  voided: 2,
  taken: 3,
  registered: 4,
}

/**
 * Collects what the invoice files say about one series: the production numbers of one issuer, fiscal model and series
 * code.
 */
export class InvoiceSeries {
  readonly issuer: string
  readonly model: number
  readonly series: number
  /**
   * The name of the issuer. It is undefined if the files contain no invoice of the series, but only events, protocols
   * or voidings.
   */
  issuerName: string | undefined
  /** The time of the newest invoice. */
  issuedAt = ''
  /** True if a file has the authority's answer to an invoice. Answers to events and voidings do not count. */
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
  /** The deadline for sending each number that was issued in contingency. */
  readonly #dueMs = new Map<number, number>()
  /** The voided ranges of numbers. The map's key is the first and the last number of a range, separated by a space. */
  readonly #voidings = new Map<string, Pick<VoidingRecord, 'first' | 'last' | 'protocol'>>()

  constructor({ issuer, model, series }: InvoiceRecord | VoidingRecord) {
    this.issuer = copyOf(issuer)
    this.model = model
    this.series = series
  }

  /** Adds a record to the series, and returns true if it is the first record about its document. */
  add(record: InvoiceRecord): boolean {
    const { kind, key, number, proof, dueMs, issuedAt = '', issuerName = '', cargo = 0 } = record
    const id = copyOf(`${number} ${key}`)
    const known = this.#proofs.get(id)
    if (known === undefined || ranks[proof] > ranks[known]) this.#proofs.set(id, proof)
    // Sending an invoice again does not extend its deadline.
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
    return this.#numbersWith('unanswered').filter((number) => !this.#dueMs.has(number)).length
  }

  /**
   * Returns each number with the best state that its files prove, in order. A number is there twice only if the authority
   * has two documents with it. `conflicts` are the numbers that have a document although they were voided.
   *
   * @param isSignedOnly whether the ERP keeps this series without the authority's answers
   */
  states(nowMs: number, isSignedOnly: boolean): { numbers: StatedNumber[]; conflicts: number[] } {
    const numbers = this.#numbersWith('registered').map(
      (number): StatedNumber => ({ number, state: 'document' }),
    )
    const seen = new Set(numbers.map(({ number }) => number))
    const add = (number: number, state: RowState, protocol?: string) => {
      if (!seen.has(number)) numbers.push({ number, state, ...(protocol && { protocol }) })
      seen.add(number)
    }
    for (const number of this.#numbersWith('taken')) add(number, 'document')
    const voided = this.#voidedNumbers()
    const conflicts = [...voided.keys()].filter((number) => seen.has(number)).sort((a, b) => a - b)
    for (const [number, protocol] of voided) add(number, 'voided', protocol)
    // Unanswered invoices are added before rejected ones. An invoice that is sent again may get another access key, and
    // the rejection of the first attempt says nothing about the second.
    for (const number of this.#numbersWith('unanswered')) {
      if (nowMs < (this.#dueMs.get(number) ?? 0)) add(number, 'offline')
      else add(number, isSignedOnly ? 'signed' : 'unanswered')
    }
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

  #numbersWith(wanted: Proof): number[] {
    const numbers: number[] = []
    for (const [id, proof] of this.#proofs) if (proof === wanted) numbers.push(Number.parseInt(id, 10))
    return numbers
  }
}

/**
 * Returns a copy of a string. V8 keeps a substring as a view of the original, which would hold a whole file's text in
 * memory.
 */
export const copyOf = (text: string): string => Buffer.from(text).toString()
