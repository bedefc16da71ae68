import type { ResultOf } from '@tranca/client'
import type {
  CounterDocuments,
  CounterState,
  Database,
  Doubt,
  ListPart,
  onDocumentsOf,
  Range,
  ReconcileOptions,
  Scope,
  Span,
  Spec,
} from '@tranca/client/internal'

export type Evidence = ResultOf<'sequence.evidence'>
export type Floor = Evidence['floors'][number]

/**
 * The largest number on the ERP's documents for a counter that is unknown to the cluster. `absent` is how many numbers
 * up to that one are on no document.
 */
export type ListedFloor = Floor & { readonly absent: number }

/**
 * The filter that selects the counters to correct, by sequence name, company, branch and period. An absent field
 * matches all values.
 */
export interface Selection extends Pick<ReconcileOptions, 'company' | 'branch' | 'period'> {
  readonly name?: string | undefined
}

/** The numbers on the ERP's documents of one sequence, grouped by counter. */
export interface SequenceDocuments {
  /** The sorted document numbers of each counter, by `scopeKey` (company, branch and period). */
  readonly piles: ReadonlyMap<string, CounterDocuments>
  /** The first number to compare, if the user gave one. The documents with smaller numbers are archived. */
  readonly from: string | undefined
  /**
   * The last number to compare, if the user gave one. Larger numbers in the ERP's document list still count as used.
   */
  readonly to?: string | undefined
}

/** The list of the ERP's documents, grouped by sequence and counter. */
export interface SortedDocuments {
  readonly selection: Selection
  readonly sequences: ReadonlyMap<string, SequenceDocuments>
  /** The largest document number of each counter, for the sequences that the cluster does not have. */
  readonly unknown: readonly ListedFloor[]
  /** How many documents were skipped because their period is closed or their sequence was removed. */
  readonly removed?: number
  /** How many rows the options have left out, such as those of another branch or series. */
  readonly leftOut?: number
  /** The first period to compare, if the user gave one. The documents of earlier periods are archived. */
  readonly since: string | undefined
  readonly files: number
  readonly rows: number
  /** How many of the input's `rows` have only empty cells. It is unknown whether the query returned those rows. */
  readonly emptyRows?: number | undefined
  /** The label and line number of the last input row that looks like a row of totals instead of a document. */
  readonly totals?: { readonly label: string; readonly line: number } | undefined
  /**
   * True if the input files are known to be complete: each file ends with the count of its rows, or is a single
   * invoice.
   */
  readonly isCounted: boolean
  /**
   * True if the input consists of invoice files. Unlike the output of a query, such files say nothing about the
   * sequences that do not occur in them.
   */
  readonly isInvoices?: boolean | undefined
  /** True if the input consists of invoice files or reports, which often hold only one month. */
  readonly mayBePart?: boolean | undefined
  /**
   * The invoice files of the input, grouped by the issuer's CNPJ (tax id), model and series. `isRead` is true if the
   * group's numbers were read. If such a group has no `counter`, it belongs to the counter that the options select.
   */
  readonly groups?:
    | readonly {
        readonly label: string
        readonly isRead: boolean
        readonly counter?: Readonly<Record<'sequence' | 'company' | 'branch', string>> | undefined
      }[]
    | undefined
  /** The latest cluster time at which the document list can have been read. The list may be much older. */
  readonly readMs: number
  readonly graceMs: number
}

export interface CounterFacts extends CounterState {
  readonly name: string
  readonly scope: Scope
  readonly spec: Spec
  readonly mustFile: boolean | undefined
  readonly isHeld: boolean
  /**
   * True if the counter exists in the cluster, a program has requested a number from it, or a client has reported it.
   * If false, the counter occurs only in the ERP's documents.
   */
  readonly isKnown: boolean
  /**
   * True if the counter's period is earlier than the first period in which Tranca numbered this sequence for the same
   * company and branch (or for any, if those have no counter).
   */
  readonly isEarlier: boolean
  /**
   * True if the counter has free numbers that stay unused: they can no longer be issued, or the transactions that draw
   * them keep failing.
   */
  readonly hasIdleNumbers: boolean
  /**
   * The largest number of this counter that a client reports as committed, and that the cluster has lost in a restore.
   */
  readonly claim: { readonly value: string; readonly database?: number } | undefined
  readonly tables: Evidence['tables']
  /**
   * The counter's numbers in the exported files of the tables `tranca_numbers`. `emergency` is the part of `used` that
   * was issued in emergency mode.
   */
  readonly file?: { readonly used: readonly Range[]; readonly emergency: readonly Range[] }
  /**
   * The counter's numbers in doubt. `isAbandoned` is true if the session that reserved the number has ended, or if the
   * doubt began before the cluster's last restore.
   */
  readonly doubts: readonly (Doubt & { readonly isAbandoned: boolean })[]
}

/** All input, except the user's answers, for the plan that corrects the numbers of one namespace. */
export interface SettlementFacts {
  readonly namespace: string
  readonly selection: Selection
  readonly documents: SortedDocuments | undefined
  readonly evidence: Evidence
  /**
   * The counters that have an unresolved problem, or that the document list may cover. Counters outside `selection` are
   * included.
   */
  readonly counters: readonly CounterFacts[]
  /** The names of the sequences that have counters. */
  readonly names: readonly string[]
  readonly gaplessNames: readonly string[]
  /** The counter of the latest period, for each sequence, company and branch. */
  readonly latest: readonly OfCounter[]
  readonly databases: readonly Database[]
  /** The numbers that clients report as committed, in sequences that the cluster does not have. */
  readonly unknownClaims: readonly { readonly key: string; readonly name: string; readonly value: string }[]
  readonly reconciliations: ResultOf<'sequence.reconciliations'>['reconciliations']
  /**
   * True if the cluster has just stored the result of a comparison with a document list that covers only some numbers.
   * The correction plan then needs no step that stores this result again.
   */
  readonly isPartRecorded?: boolean
}

/**
 * One item of a plan that corrects numbers, such as a step, a question or a note. `settlementText` in
 * `@tranca/messages` turns it into text for the user.
 */
export interface Line<Code extends string = string> extends Partial<Range> {
  readonly code: Code
  readonly name?: string
  readonly scope?: Scope
  readonly count?: number
  readonly value?: string
  readonly database?: number
  readonly client?: string
  readonly document?: string
  readonly protocol?: string
  readonly atMs?: number
}

interface OfCounter {
  readonly name: string
  readonly scope: Scope
}

/**
 * One change that a correction plan makes in the cluster. No step lowers a counter, and only the step `free` lets a
 * number be issued again.
 */
export type Step = Line &
  (
    | (OfCounter & { readonly code: 'advance'; readonly value: string; readonly first?: string })
    | (OfCounter & { readonly code: 'release' | 'raise' | 'endClaim'; readonly value: string })
    | (OfCounter & { readonly code: 'dismiss'; readonly value: string; readonly database: number })
    | (OfCounter & Range & { readonly code: 'used' | 'usedFree' | 'found' | 'gap' | 'gapFree' })
    | (OfCounter & Range & { readonly code: 'voidedAccepted' | 'voidedFiled' })
    | (OfCounter & {
        readonly code: 'confirm' | 'free' | 'gapDoubt'
        readonly value: string
        readonly id: number
      })
    | (OfCounter & {
        readonly code: 'record'
        readonly count: number
        readonly documents: number
        readonly within?: Span
        readonly onDocuments?: ReturnType<typeof onDocumentsOf>['onDocuments']
      })
    | (OfCounter & { readonly code: 'expect'; readonly value: string })
    | { readonly code: 'acceptDatabase'; readonly database: number }
    | { readonly code: 'open' }
  )

/**
 * A reason why a plan that corrects numbers cannot be executed. Most reasons are defects of the list of the ERP's
 * documents.
 */
export type Refusal = Line<
  | 'uncounted'
  | 'cut'
  | 'totals'
  | 'madeBefore'
  | 'lacksCommitted'
  | 'lostToo'
  | 'lacksNewest'
  | 'lacksNumbers'
  | 'lacksCounter'
  | 'lacksDatabase'
  | 'neverIssued'
  | 'farAhead'
  | 'swapped'
  | 'lostZeros'
  | 'unproven'
  | 'overlaps'
  | 'badAnswer'
>

/** A problem that remains unresolved after the steps of a correction plan are executed. */
export type OpenItem = Line<
  | 'held'
  | 'heldNew'
  | 'unsettled'
  | 'lost'
  | 'unknownUse'
  | 'noInvoice'
  | 'doubt'
  | 'sent'
  | 'claimed'
  | 'idle'
  | 'differs'
  | 'twice'
  | 'declared'
  | 'notOurs'
  | 'secondDatabase'
  | 'changedTable'
  | 'twoTables'
  | 'undefined'
  | 'reported'
  | 'holes'
  | 'unknownSequence'
  | 'closed'
  | 'notRead'
  | 'rejected'
  | 'unanswered'
  | 'contingency'
  | 'conflict'
>

/** A remark for the user in a correction plan. It does not prevent the numbers from counting as corrected. */
export type Note = Line<
  | 'leftOut'
  | 'tooNew'
  | 'notCompared'
  | 'expected'
  | 'mayHaveLost'
  | 'noRows'
  | 'removed'
  | 'unselected'
  | 'invoicesOnly'
  | 'onlyListed'
  | ListPart['code']
>

/** A question in a correction plan, about a fact that only a person can know. */
export interface Question
  extends Line<
    | 'absent'
    | 'complete'
    | 'latest'
    | 'archived'
    | 'range'
    | 'forget'
    | 'gone'
    | 'goneNumbers'
    | 'empty'
    | 'skips'
    | 'ours'
    | 'copied'
    | 'nothingLost'
    | 'nothingNew'
    | 'accepted'
    | 'claim'
    | 'last'
  > {
  /** The question's id, which is the key of its answer in `Answers`. */
  readonly id: string
  readonly takes: 'yesNo' | 'number'
  /**
   * True if the question may stay unanswered, because the plan has a safe default, or a document list can replace the
   * answer.
   */
  readonly isOptional: boolean
  /** The lines with the numbers that the question refers to. Show them to the user before the question. */
  readonly about: readonly Line<
    | 'numbers'
    | 'onDocument'
    | 'noDocument'
    | 'lastNumber'
    | 'lastInvoice'
    | 'noNumber'
    | 'noEvidence'
    | 'sequence'
    | 'reported'
    | 'holes'
    | 'differs'
    | ListPart['code']
  >[]
}

/**
 * The user's answers, by question id. An answer is `yes`, `no`, a number, or a list of numbers and ranges such as
 * `7,9..12`.
 */
export type Answers = Readonly<Record<string, string>>

/**
 * The largest known number of a counter that is held (stopped after a restore), according to each source: the cluster,
 * the tables `tranca_numbers`, the clients and the documents.
 */
export interface HeldCounter extends OfCounter {
  readonly cluster: string | undefined
  readonly tables: string | undefined
  readonly clients: string | undefined
  readonly documents: string | undefined
}

export interface SettlementPlan {
  readonly namespace: string
  /**
   * The reasons why this plan cannot be executed, such as an incomplete document list. If there is any, the plan has no
   * steps. The answer to a question may remove a refusal.
   */
  readonly refusals: readonly Refusal[]
  /**
   * True if the document list is rejected, and no yes-or-no answer can override that. The user can override it only by
   * typing the numbers whose documents no longer exist, and should not be urged to do so.
   */
  readonly isListWrong: boolean
  /** The questions that the user has not answered yet. Ask the first one, and then make the plan again. */
  readonly questions: readonly Question[]
  readonly steps: readonly Step[]
  readonly open: readonly OpenItem[]
  readonly notes: readonly Note[]
  readonly held: readonly HeldCounter[]
  /**
   * The sequences whose documents would resolve more of the open problems, and a sample SQL query for those documents.
   */
  readonly needs: { readonly names: readonly string[]; readonly query: string } | undefined
}
