import type { ResultOf } from '../operations.ts'
import type { Session } from '../session/session.ts'
import type { NumberState } from './states.ts'

export type Requester = Pick<Session, 'request' | 'namespace'>
export type Scope = ResultOf<'sequence.list'>['sequences'][number]['scope']

/**
 * The owner name with which a repair marks a gap record as used because documents have its numbers. Later comparisons
 * require that those documents still exist.
 */
export const REPAIR_OWNER = 'reconcile'

/**
 * The `document` value of a number that the cluster keeps in doubt because the ERP's database may have lost its commit,
 * as after a restore or a failover.
 */
export const DATABASE_BEHIND = 'databaseBehind'

type Cell = string | number | bigint | null

/**
 * One document of the ERP, as input for the comparison with a sequence. The number may include the sequence's prefix.
 * The number, company and branch may lack their leading zeros.
 */
export interface DocumentNumber {
  /** The document's number. Null or an empty string marks a draft, which is skipped. */
  readonly number: Cell
  readonly company?: Cell | undefined
  readonly branch?: Cell | undefined
  /**
   * The document's period, or a date or timestamp in that period, such as `2026-11-21` or `20261121`. A timestamp with
   * a time zone, or a `Date`, is converted to the sequence's UTC offset. But a `Date` at local or UTC midnight means
   * that day, because drivers return a DATE column that way.
   */
  readonly period?: Cell | Date | undefined
  /**
   * The document's invoice series. Each series has its own numbering, so all documents of one counter must have the
   * same series.
   */
  readonly series?: Cell | undefined
  /** What the tax authority has for this number. Default: `document`. */
  readonly taxState?: NumberState | undefined
  /** The authority's protocol number for a `voided` number. */
  readonly taxProtocol?: string | undefined
  /** The document's line in the input, for error messages. Default: its position in the list. */
  readonly line?: number
}

type Document = DocumentNumber | string | number | bigint

export type Documents = Iterable<Document> | AsyncIterable<Document>

/**
 * A function that runs the query for the ERP's documents. It must return only committed documents, from all databases
 * that use the sequence.
 */
export type DocumentSource = () => Documents | Promise<Documents>

export interface ReconcileOptions {
  /**
   * The options `company`, `branch` and `period` limit the comparison to the matching counters. A period that is a year
   * includes its months. Each option also supplies the value for documents that lack that field, provided that it names
   * a single company, branch or period.
   */
  readonly company?: string | undefined
  readonly branch?: string | undefined
  readonly period?: string | undefined
  /** Only the documents of this series are compared. */
  readonly series?: string | undefined
  /** The first period to compare. Earlier periods are left out, because their documents were archived. */
  readonly since?: string | undefined
  /**
   * The options `from` and `to` limit the comparison to this range of numbers. They require that only one counter is
   * compared.
   */
  readonly from?: string | undefined
  readonly to?: string | undefined
  /**
   * Which numbers of each counter are compared. With `listed`, they are those from the list's first number to its last,
   * as for the invoices of one month. A lost first or last document then goes unnoticed, so check `parts` of the result.
   * A function makes the choice, and is called only if the list lacks numbers at either end. Default: `all`.
   */
  readonly range?: 'all' | 'listed' | ((parts: readonly ListPart[]) => Promise<'all' | 'listed'>) | undefined
  /**
   * If true, the cluster also deletes the differences that earlier comparisons recorded for periods and numbers outside
   * this comparison. Use it when those documents were archived.
   */
  readonly forget?: boolean | undefined
  /**
   * The prefixes that the sequence had in the past, so that older document numbers can be parsed. A prefix may have a
   * placeholder for the period, such as `INV/{year}/`.
   */
  readonly prefix?: string | readonly string[] | undefined
  /** The age of the document list: how long before this call the documents were read. Default: 0. */
  readonly ageMs?: number | undefined
  /**
   * The grace time for new documents. A number that was confirmed within this time before the documents were read may
   * be absent from the list. It is reported as lost only if the list has a document that was numbered after it was
   * confirmed. Default: 5,000. Use 0 only while the application is stopped, because every number in doubt then counts
   * as old enough for a repair.
   */
  readonly graceMs?: number | undefined
  /**
   * If true, the comparison also makes the repairs that are safe without a person's decision. The list of documents
   * must then be complete.
   */
  readonly repair?: boolean | undefined
}

/** A range of one counter's numbers, and where it lies relative to a partial list of documents. */
export interface ListPart {
  /**
   * - `listed`: the range from the list's first number to its last. Voided numbers do not extend it.
   * - `beforeList`, `afterList`: the numbers in use before or after that range.
   * - `notListed`: the numbers in use of a counter that has no document in the list.
   */
  readonly code: 'listed' | 'beforeList' | 'afterList' | 'notListed'
  readonly scope: Scope
  readonly from: string
  readonly to: string
  readonly count: number
}

export const differenceKinds = [
  'twice',
  'lost',
  'free',
  'inGap',
  'neverIssued',
  'missing',
  'voided',
  'rejected',
  'unanswered',
  'conflict',
  'contingency',
] as const

/** A range of consecutive numbers of one counter that differ from the ERP's documents in the same way. */
export interface Difference {
  /**
   * The kind of difference between the sequence and the ERP's documents:
   * - `twice`: the number is on more than one document.
   * - `lost`: the number is confirmed, but is on no document.
   * - `free`: the number is on a document, but the sequence would issue it again.
   * - `inGap`: the number is on a document, but is recorded as unused.
   * - `neverIssued`: the number is on a document, but this sequence did not issue it.
   * - `missing`: the number is on no document and in no gap record, and no document will get it.
   *
   * The other kinds occur only if the documents have a `taxState`:
   * - `voided`: the tax authority has voided the number, and the sequence does not have it as a gap.
   * - `rejected`, `unanswered`: the number is in no gap to declare, and its invoice is not authorized.
   * - `conflict`: the number is on a document, and is also voided.
   * - `contingency`: the invoice was issued in contingency, and is rejected or overdue. It must be corrected and sent.
   */
  readonly kind: (typeof differenceKinds)[number]
  readonly scope: Scope
  readonly from: string
  readonly to: string
  readonly count: number
  /**
   * The id of the gap record that contains the numbers. It is present for the kind `inGap`, and for `rejected` and
   * `unanswered` numbers that are recorded as used.
   */
  readonly gap?: number
  /** The authority's protocol number for the kind `voided`, if the documents have it. */
  readonly protocol?: string
  readonly isRepaired: boolean
}

/**
 * A range of consecutive numbers whose rows are missing from a database's table `tranca_numbers`, and the result of
 * looking them up in the ERP's documents.
 */
export interface MissingRows {
  /**
   * The result of looking up numbers without a row in `tranca_numbers` in the ERP's documents:
   * - `onDocument`: the numbers are confirmed and on documents. The cluster stops reporting them as missing.
   * - `lost`: the numbers are confirmed, but on no document.
   * - `held`: the numbers were open when the database's server or table changed, and are on no document.
   * - `undecided`: any other case, such as documents read before the loss or too long ago.
   */
  readonly state: 'onDocument' | 'lost' | 'held' | 'undecided'
  readonly database: number
  readonly scope: Scope
  readonly from: string
  readonly to: string
  readonly count: number
}

/**
 * A number that has been in doubt (it is unknown whether a document has it) for a long time, by default an hour, or
 * that is kept in doubt because the ERP's database may have lost its commit.
 */
export interface OldDoubt {
  readonly id: number
  readonly scope: Scope
  readonly value: string
  /**
   * The document key that was recorded for the number in doubt, for example by the call `depart` before the document
   * was sent.
   */
  readonly document: string
  readonly isOnDocument: boolean
  /**
   * The action that the option `repair` takes for this number in doubt. It is absent if the documents alone are not
   * enough to decide.
   */
  readonly verdict?: 'confirm' | 'rollback'
  readonly isRepaired: boolean
}

export interface ComparedCounter {
  readonly scope: Scope
  /** `from` and `to` are the range of numbers that were compared. Both are absent if no number was compared. */
  readonly from?: string
  readonly to?: string
  /**
   * False if the counter's first number is unknown, because the counter's stored row does not have it. The
   * comparison then began at the smallest number that a document has or that the cluster still stores.
   */
  readonly knowsFirst: boolean
  readonly documents: number
  /** How many of the counter's numbers differ from the documents and were not repaired. */
  readonly differences: number
  /**
   * How many numbers are on no document but are not errors yet: they are reserved, in doubt, or were confirmed too
   * recently to be in the document list.
   */
  readonly inFlight: number
  /**
   * How many documents have a number that this counter did not issue, for an accepted reason. For example, the number
   * is from before the counter began, or a jump skipped it in a sequence whose gaps are not declared.
   */
  readonly foreign: number
}

export interface Reconciliation {
  readonly name: string
  /**
   * True if no difference between the sequence and the documents is left. Numbers that are reserved, in doubt or very
   * recently confirmed were not checked.
   */
  readonly isClean: boolean
  readonly counters: readonly ComparedCounter[]
  /**
   * The differences between the sequence and the documents, up to 10,000 of each kind. `counters` has the full counts.
   */
  readonly differences: readonly Difference[]
  /**
   * The ranges of numbers that the document list covers, and those that were not compared. It is present only if the
   * option `range` has limited the comparison.
   */
  readonly parts?: readonly ListPart[]
  readonly doubts: readonly OldDoubt[]
  readonly missingRows: readonly MissingRows[]
  /** How many documents were skipped because they have no number. */
  readonly drafts: number
  /**
   * How many documents were skipped as amendments, because they have a valid number plus a suffix, such as `00001-1`.
   */
  readonly amendments: number
  /** How many documents the options have left out, such as those of another branch or series. */
  readonly leftOut: number
  /** How many documents were not compared because their period is closed. It is absent if there are none. */
  readonly closed?: number
  /**
   * True if `tranca doctor` still reports the result of an earlier comparison, because some of its differences are
   * outside the numbers that were compared this time.
   */
  readonly hasEarlierDifferences: boolean
}
