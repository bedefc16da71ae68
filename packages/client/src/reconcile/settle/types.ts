import type { ResultOf } from '../../operations.ts'
import type { Spec } from '../cells.ts'
import type { CounterState, Range } from '../compare.ts'
import type { Doubt } from '../read-cluster.ts'
import type { Database } from '../read-databases.ts'
import type { Pile } from '../sorter.ts'
import type { ReconcileOptions, Scope } from '../types.ts'

export type Evidence = ResultOf<'sequence.evidence'>
export type Floor = Evidence['floors'][number]

/** `absent`: how many numbers below the largest one are on no document. */
export type ListedFloor = Floor & { readonly absent: number }

/** Which counters are settled. A part that is absent stands for all. */
export interface Selection extends Pick<ReconcileOptions, 'company' | 'branch' | 'period'> {
  readonly name?: string | undefined
}

/** The documents of one sequence. */
export interface SequenceDocuments {
  /** By `scopeKey`. The values are sorted. */
  readonly piles: ReadonlyMap<string, Pile>
  /** Smaller numbers are archived. */
  readonly from: string | undefined
}

/** The ERP's list, sorted by counters. */
export interface SortedDocuments {
  readonly selection: Selection
  readonly sequences: ReadonlyMap<string, SequenceDocuments>
  /** The largest numbers of the sequences that the cluster does not have. */
  readonly unknown: readonly ListedFloor[]
  /** Documents of closed periods and removed sequences. */
  readonly removed?: number
  /** Earlier periods are archived. */
  readonly since: string | undefined
  readonly files: number
  readonly rows: number
  /** Those among `rows` whose cells are all empty. The query may or may not have had them. */
  readonly emptyRows?: number | undefined
  /** The last row that looks like one of totals. */
  readonly totals?: { readonly label: string; readonly line: number } | undefined
  /** Each file ends with the count of its rows, or is an invoice. */
  readonly isCounted: boolean
  /** Unlike a query, invoice files say nothing about the sequences that they lack. */
  readonly isInvoices?: boolean | undefined
  /** The company's invoices by CNPJ, model and series. One that is read without a counter is that of the whole run. */
  readonly groups?:
    | readonly {
        readonly label: string
        readonly isRead: boolean
        readonly counter?: Readonly<Record<'sequence' | 'company' | 'branch', string>> | undefined
      }[]
    | undefined
  /** The list is not newer than this time of the cluster. It may be much older. */
  readonly readMs: number
  readonly graceMs: number
}

export interface CounterFacts extends CounterState {
  readonly name: string
  readonly scope: Scope
  readonly spec: Spec
  readonly mustFile: boolean
  readonly isHeld: boolean
  /** A program has asked for it, or a client knows it. Otherwise only documents name a counter without `last`. */
  readonly isKnown: boolean
  /** Its period is from before the sequence began. */
  readonly isEarlier: boolean
  /** It has free numbers that are stranded or keep failing. */
  readonly hasIdleNumbers: boolean
  /** The largest number that a client saw committed in the time that the cluster has lost. */
  readonly claim: { readonly value: string; readonly database?: number } | undefined
  readonly tables: Evidence['tables']
  /** Its rows in the files of the tables, and those of them that emergency mode has issued. */
  readonly file?: { readonly used: readonly Range[]; readonly emergency: readonly Range[] }
  /** `isAbandoned`: the session of its holder has ended. */
  readonly doubts: readonly (Doubt & { readonly isAbandoned: boolean })[]
}

/** All that a plan is made from, for one namespace. */
export interface SettlementFacts {
  readonly namespace: string
  readonly selection: Selection
  readonly documents: SortedDocuments | undefined
  readonly evidence: Evidence
  /** Those that have something open or that the list may cover, also outside of the selection. */
  readonly counters: readonly CounterFacts[]
  /** The names of the sequences that have counters. */
  readonly names: readonly string[]
  readonly gaplessNames: readonly string[]
  /** The counter of the latest period, for each sequence, company and branch. */
  readonly latest: readonly OfCounter[]
  readonly databases: readonly Database[]
  /** Reports of clients about sequences that the cluster does not have. */
  readonly unknownClaims: readonly { readonly key: string; readonly name: string; readonly value: string }[]
  readonly reconciliations: ResultOf<'sequence.reconciliations'>['reconciliations']
}

/** One line of a plan. `settlementText` of `@tranca/messages` has its words. */
export interface Line<Code extends string = string> extends Partial<Range> {
  readonly code: Code
  readonly name?: string
  readonly scope?: Scope
  readonly count?: number
  readonly value?: string
  readonly database?: number
  readonly client?: string
  readonly document?: string
  readonly atMs?: number
}

interface OfCounter {
  readonly name: string
  readonly scope: Scope
}

/** A change of the cluster. None lowers a counter, and only `free` lets a number be issued again. */
export type Step = Line &
  (
    | (OfCounter & { readonly code: 'advance'; readonly value: string; readonly first?: string })
    | (OfCounter & { readonly code: 'release' | 'raise' | 'endClaim'; readonly value: string })
    | (OfCounter & { readonly code: 'dismiss'; readonly value: string; readonly database: number })
    | (OfCounter & Range & { readonly code: 'used' | 'usedFree' | 'found' | 'gap' | 'gapFree' })
    | (OfCounter & {
        readonly code: 'confirm' | 'free' | 'gapDoubt'
        readonly value: string
        readonly id: number
      })
    | (OfCounter & { readonly code: 'record'; readonly count: number; readonly documents: number })
    | (OfCounter & { readonly code: 'expect'; readonly value: string })
    | { readonly code: 'acceptDatabase'; readonly database: number }
    | { readonly code: 'open' }
  )

/** Why the list cannot be used. */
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
  | 'levelTooLow'
  | 'badAnswer'
>

/** What stays open after the steps. */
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
  | 'undefinedAt6'
  | 'reported'
  | 'holes'
  | 'unknownSequence'
  | 'closed'
  | 'notRead'
  | 'needsLevel'
>

/** It does not keep the numbers from being settled. */
export type Note = Line<
  | 'leftOut'
  | 'tooNew'
  | 'notCompared'
  | 'expected'
  | 'exportLost'
  | 'mayHaveLost'
  | 'noRows'
  | 'removed'
  | 'invoicesOnly'
>

/** What only a person can know. */
export interface Question
  extends Line<
    | 'absent'
    | 'complete'
    | 'latest'
    | 'archived'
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
  /** The key of its answer. */
  readonly id: string
  readonly takes: 'yesNo' | 'number'
  /** The plan has a safe way without the answer, or a list can take its place. */
  readonly isOptional: boolean
  /** The numbers that it is about. Show them before it. */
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
  >[]
}

/** By the id of the question: `yes`, `no`, a number, or numbers such as `7,9..12`. */
export type Answers = Readonly<Record<string, string>>

/** The largest number of a held counter that each party knows. */
export interface HeldCounter extends OfCounter {
  readonly cluster: string | undefined
  readonly tables: string | undefined
  readonly clients: string | undefined
  readonly documents: string | undefined
}

export interface SettlementPlan {
  readonly namespace: string
  /** If there is one, there are no steps. The answer to a question may lift it. */
  readonly refusals: readonly Refusal[]
  /** No yes or no lifts the refusals. The questions that are left take numbers, and are not to be urged on anybody. */
  readonly isListWrong: boolean
  /** Those without an answer. Ask the first one, and plan again. */
  readonly questions: readonly Question[]
  readonly steps: readonly Step[]
  readonly open: readonly OpenItem[]
  readonly notes: readonly Note[]
  readonly held: readonly HeldCounter[]
  /** The sequences whose documents would settle more, and a query for them. */
  readonly needs: { readonly names: readonly string[]; readonly query: string } | undefined
}
