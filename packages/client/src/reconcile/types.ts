import type { ResultOf } from '../operations.ts'
import type { Session } from '../session.ts'

export type Requester = Pick<Session, 'request' | 'namespace'>
export type Scope = ResultOf<'sequence.list'>['sequences'][number]['scope']

/** The owner that marks a gap as used because a document has its numbers. That document must stay. */
export const REPAIR_OWNER = 'reconcile'

/** The key with which the cluster holds a number in doubt, because its database went back in time. */
export const DATABASE_BEHIND = 'databaseBehind'

type Cell = string | number | bigint | null

/** One document. Its number may have the prefix, and may have lost its zeros; so may company and branch. */
export interface DocumentNumber {
  /** Null or empty: a draft, which is passed over. */
  readonly number: Cell
  readonly company?: Cell | undefined
  readonly branch?: Cell | undefined
  /**
   * The period, or a day or moment in it: `2026-11-21`, `20261121`. A moment with a time zone is converted to the offset of the
   * sequence, and so is a `Date`. A `Date` at midnight, local or in UTC, is that day: drivers give a DATE column so.
   */
  readonly period?: Cell | Date | undefined
  /** Each series has its own numbers, so the documents of one counter must have the same one. */
  readonly series?: Cell | undefined
  /** Where it is in the input, for errors. Default: its position. */
  readonly line?: number
}

type Document = DocumentNumber | string | number | bigint

export type Documents = Iterable<Document> | AsyncIterable<Document>

/** Runs the query. It must see committed documents only, in all databases that use the sequence. */
export type DocumentSource = () => Documents | Promise<Documents>

export interface ReconcileOptions {
  /** Only these counters are compared. They also stand for a field that the documents lack. A year includes its months. */
  readonly company?: string | undefined
  readonly branch?: string | undefined
  readonly period?: string | undefined
  /** Only the documents of this series are compared. */
  readonly series?: string | undefined
  /** Earlier periods are not compared: their documents were archived. */
  readonly since?: string | undefined
  /** Only these numbers of one counter are compared. */
  readonly from?: string | undefined
  readonly to?: string | undefined
  /** Also drops the recorded differences in periods and numbers that are not compared: their documents were archived. */
  readonly forget?: boolean | undefined
  /** Prefixes that the sequence had in the past. One may name its period, such as `INV/{year}/`. */
  readonly prefix?: string | readonly string[] | undefined
  /** How long before this call the documents were read. Default 0. */
  readonly ageMs?: number | undefined
  /**
   * A number that was confirmed this shortly before the documents were read may be in flight, unless a later document proves
   * otherwise. Default 5,000. Give 0 only while the application stands still: it also makes every doubt an old one.
   */
  readonly graceMs?: number | undefined
  /** Also makes the safe repairs. The documents must be complete. */
  readonly repair?: boolean | undefined
}

export const differenceKinds = ['twice', 'lost', 'free', 'inGap', 'neverIssued', 'missing'] as const

/** Neighboring numbers of one counter with the same fault. */
export interface Difference {
  /**
   * - `twice`: on more than one document.
   * - `lost`: confirmed, and on no document.
   * - `free`: on a document, and the sequence would issue it again.
   * - `inGap`: on a document, and recorded as unused.
   * - `neverIssued`: on a document, and not from this sequence.
   * - `missing`: on no document, in no gap record, and no document will get it.
   */
  readonly kind: (typeof differenceKinds)[number]
  readonly scope: Scope
  readonly from: string
  readonly to: string
  readonly count: number
  /** Of `inGap`: the id of the gap record. */
  readonly gap?: number
  readonly isRepaired: boolean
}

/** Neighboring numbers that the table `tranca_numbers` of a database lacks, and what the documents say of them. */
export interface MissingRows {
  /**
   * - `onDocument`: confirmed, and on documents. The cluster no longer reports them.
   * - `lost`: confirmed, and on no document.
   * - `held`: open when the database changed, and on no document.
   * - `undecided`: the documents were read too early or too long ago, or the cluster is below feature level 7.
   */
  readonly state: 'onDocument' | 'lost' | 'held' | 'undecided'
  readonly database: number
  readonly scope: Scope
  readonly from: string
  readonly to: string
  readonly count: number
}

/** A number that has been in doubt for more than an hour, or is held because its database went back. */
export interface OldDoubt {
  readonly id: number
  readonly scope: Scope
  readonly value: string
  /** The key that it departed with. */
  readonly document: string
  readonly isOnDocument: boolean
  /** What `repair` does with it. Absent: the documents alone cannot decide. */
  readonly verdict?: 'confirm' | 'rollback'
  readonly isRepaired: boolean
}

export interface ComparedCounter {
  readonly scope: Scope
  /** The numbers that were compared; absent: none. */
  readonly from?: string
  readonly to?: string
  /** False: the counter is older than feature level 5, so the comparison began at its smallest document or remembered number. */
  readonly knowsFirst: boolean
  readonly documents: number
  /** Numbers with a fault that is not repaired. */
  readonly differences: number
  /** Numbers without a document that are reserved, in doubt, or were confirmed too late for the documents. */
  readonly inFlight: number
  /** Documents whose numbers are from before the counter began, or from a jump. */
  readonly foreign: number
  /** Free numbers that members below feature level 5 could not name. A document may have one. */
  readonly unchecked: number
}

export interface Reconciliation {
  readonly name: string
  /** No fault is left. Numbers in flight were not checked. */
  readonly isClean: boolean
  readonly counters: readonly ComparedCounter[]
  /** Up to 10,000 of each kind. The counters have the full counts. */
  readonly differences: readonly Difference[]
  readonly doubts: readonly OldDoubt[]
  readonly missingRows: readonly MissingRows[]
  /** Documents without a number. */
  readonly drafts: number
  /** Documents whose number is that of another one with a suffix, such as `00001-1`. They are passed over. */
  readonly amendments: number
  /** Documents of closed periods. They are not compared. Absent: there is none. */
  readonly closed?: number
  /** False: the cluster is below feature level 5, and `doctor` does not know of this result. */
  readonly isRecorded: boolean
  /** `doctor` still reports an earlier result, because some of its differences are outside of what was compared. */
  readonly hasEarlierDifferences: boolean
}
