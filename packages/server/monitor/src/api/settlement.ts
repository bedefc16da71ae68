import type { SettlementPlan } from '@tranca/settlement'
import type { ColumnChoices, EmptyCells, WordState } from '@tranca/tool/internal'

export const uploadLimits = {
  /** Bytes of all files of one list. */
  sizeMax: 8_192 * 2 ** 20,
  /** The bytes of uploaded files that the member keeps in memory. Files that are sent in advance must fit into it. */
  keptSizeMax: 64 * 2 ** 20,
  filesMax: 10_000,
  /** Bytes in one request. As base64 they fit into an ordinary body. */
  chunkSize: 512 * 1_024,
} as const

/** What a person may say about a list, as with the options of `tranca sequence reconcile`. */
export const listOptions = [
  'name',
  'company',
  'branch',
  'period',
  'series',
  'cnpj',
  'model',
  'column',
  'sheet',
  'since',
  'from',
  'prefix',
] as const
export type ListOptions = Partial<Record<(typeof listOptions)[number], string>>

/** The request that begins a settlement. */
export interface SettlementStart {
  readonly namespace: string
  readonly options: ListOptions
  /**
   * The files that list the ERP's documents. Without any, the plan uses only what the cluster, the tables and the
   * clients know.
   */
  readonly files: readonly { readonly name: string; readonly size: number }[]
  /** The age of the oldest file. */
  readonly ageMs: number
  /**
   * True if `plan` asks for bytes and choices while it reads: see {@link Wanted}. Otherwise `upload` sends the files in
   * advance.
   */
  readonly isInteractive: boolean
  /**
   * True if the server may also ask the user to review the columns of each uploaded table. The question comes in a
   * reply to `plan`, and only if `isInteractive` is set.
   */
  readonly showsColumns?: boolean
  /**
   * The title of the column from which to read each field of a document, such as `{ series: 'Serie' }`. An empty title
   * means that the uploaded table has no such column.
   */
  readonly columns?: ColumnChoices
  /** The titles of the columns that do not matter. */
  readonly ignored?: readonly string[]
  /** Whether a row with an empty branch, series, model or issuer has that of the row above, or none. */
  readonly emptyCells?: EmptyCells | undefined
  /**
   * The meaning of each word in an uploaded table's status column that the file reader does not know, such as `{
   * Anulada: 'voided' }`. The caller supplies these meanings before the files are read.
   */
  readonly statuses?: Readonly<Record<string, WordState>>
}

/** A question about the uploaded files. The person picks one option, or at most one for each of the `groups`. */
export interface Choice {
  readonly question: string
  readonly groups?: readonly string[]
  readonly options: readonly string[]
}

/**
 * The columns of an uploaded table of invoices, for the user to review. For each invoice field in `roles`, such as the
 * series, the user picks the column in `options` that holds the field, or none.
 */
export interface ColumnsView {
  readonly file: string
  /**
   * The invoice fields that a column of the uploaded table can hold, such as the series. `picked` is the position in
   * `options` of the column that is proposed for the field. It counts from 1, and 0 means no column.
   */
  readonly roles: readonly {
    readonly role: keyof ColumnChoices
    readonly name: string
    readonly picked: number
  }[]
  readonly options: readonly { readonly title: string; readonly examples: readonly string[] }[]
  /**
   * The columns that are not read, although they may hold a field such as the status. `at` is the position in `options`,
   * from 1. The answer lists those that do not matter, after the positions for `roles`.
   */
  readonly doubts: readonly { readonly at: number; readonly text: string }[]
}

/** A question to the user about the uploaded files: a choice among options, or a review of a table's columns. */
export type Asked = { readonly choice: Choice } | { readonly columns: ColumnsView }

/**
 * What `plan` needs before it can go on. The next call has it: the chunk at `offset` of all files in a row as `base64`, or the
 * positions of the options as `picked`, from 1, with 0 for none.
 */
export type Wanted = { readonly offset: number } | Asked

/**
 * A range of document numbers that the ERP has confirmed as used, but whose invoices the tax authority has rejected or
 * not answered. A person may declare the range a gap in the numbering.
 */
export interface Unsent extends Pick<LastNumber, 'name' | 'scope'> {
  readonly namespace: string
  readonly from: string
  readonly to: string
}

/** The first lines of a part of the plan, in the reader's language. */
export interface Lines {
  readonly shown: readonly { readonly code: string; readonly text: string; readonly unsent?: Unsent }[]
  readonly total: number
}

export interface QuestionView
  extends Pick<SettlementPlan['questions'][number], 'id' | 'takes' | 'isOptional'> {
  readonly text: string
  readonly about: Lines
}

/** A held counter that waits for its last number. */
export interface LastNumber extends Pick<SettlementPlan['held'][number], 'name' | 'scope'> {
  /** The key under which the page sends the person's answer for this counter. */
  readonly id: string
  readonly known: string
  /** True if evidence supports the number in `known`. Only then does the page propose it as the last number. */
  readonly hasEvidence: boolean
  /** A sentence that says whose invoices were read for this counter, and how far they reach. */
  readonly invoices?: string
}

export interface PlanView extends Record<'refusals' | 'steps' | 'open' | 'notes', Lines> {
  /** The version of the plan. `apply` names it, so that only the plan that the person has seen is applied. */
  readonly version: number
  readonly rows: number | undefined
  /** Notes for the user on which columns or invoices were read from the uploaded files, and which were left out. */
  readonly fileNotes?: readonly string[]
  /** Warnings about repeated numbers in the uploaded files, and about options that have no effect on those files. */
  readonly warnings?: readonly string[]
  readonly questions: readonly QuestionView[]
  readonly lastNumbers: readonly LastNumber[]
  readonly held: SettlementPlan['held']
}

export interface Applied {
  readonly done: number
  readonly skipped: number
  readonly hasNewGaps: boolean
  /** The comparison of documents and numbers, repeated after the plan was applied. */
  readonly after: PlanView
}
