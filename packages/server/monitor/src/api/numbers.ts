import type { ResultOf } from '@tranca/client'
import type { SettlementPlan } from '@tranca/settlement'
import type { Counter, Doubt, Gap, ShownCounter } from '../server/names.ts'
import type { LastNumber } from './settlement.ts'

/** issued = documented + declared + skipped + open. Only what the authority has accepted is declared. */
export type Balance = Readonly<Record<'issued' | 'documented' | 'declared' | 'skipped' | 'open', number>>

export interface CounterRow extends ShownCounter {
  readonly isHeld: boolean
  /** Of a held counter: the largest number that a database has or a client has reported. */
  readonly stored?: string | undefined
  /** Absent: a fast sequence does not follow its numbers, and a held counter does not know them all. */
  readonly balance: Balance | undefined
}

/** One row of the list of what is open. */
export type OpenRow = {
  readonly id: string
  readonly namespace: string
  readonly name: string
  readonly scope: Counter['scope']
  /** YYYY-MM; empty: it has no date. */
  readonly month: string
  /** The last day for the tax authority. */
  readonly dueMs?: number
} & (
  | {
      readonly kind: 'held'
      readonly held: SettlementPlan['held'][number]
    }
  | {
      readonly kind: 'planned'
      readonly code: string
      readonly text: Readonly<Record<'en' | 'pt-BR', string>>
    }
  | { readonly kind: 'doubt'; readonly doubt: Doubt }
  | { readonly kind: 'twice' | 'unused' | 'toDeclare' | 'sent' | 'closed'; readonly gap: Gap }
)

/** What a settlement would find in one namespace. */
export interface NamespaceSummary {
  readonly namespace: string
  /** Changes that need no list. */
  readonly steps: number
  readonly lastNumbers: readonly LastNumber[]
  readonly open: number
  readonly names: readonly string[]
  readonly needs: SettlementPlan['needs']
}

export type FoundNumber = ResultOf<'sequence.lookup'> &
  Pick<Counter, 'namespace' | 'prefix'> & {
    readonly isHeld: boolean
    /** Of the declaration of the number's gap. */
    readonly protocol?: string | undefined
  }

export interface LookedUp {
  readonly found: readonly FoundNumber[]
  /** Counters that have this number too, and were not asked. */
  readonly more: number
}

export interface DeclarationFile {
  readonly name: string
  readonly xml: string
}

export interface Declarations {
  readonly files: readonly DeclarationFile[]
  /** One sentence for each gap that was asked for, and must not be declared now. */
  readonly withheld: readonly Readonly<Record<'en' | 'pt-BR', string>>[]
}
