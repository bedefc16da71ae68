import type { ResultOf } from '@tranca/client'
import type { SettlementPlan } from '@tranca/settlement'
import type { Counter, Doubt, Gap, ShownCounter } from '../server/names.ts'
import type { LastNumber } from './settlement.ts'

/**
 * The sums of a counter: issued = documented + declared + skipped + open. A number counts as declared only after the
 * tax authority has accepted it.
 */
export type Balance = Readonly<Record<'issued' | 'documented' | 'declared' | 'skipped' | 'open', number>>

export interface CounterRow extends ShownCounter {
  readonly isHeld: boolean
  /** For a held counter, the largest number that a database has stored or a client has reported. */
  readonly stored?: string | undefined
  /**
   * The sums of the counter's numbers. A fast sequence does not track them, and a held counter does not know them all.
   */
  readonly balance: Balance | undefined
}

/** One row of the list of numbering tasks that somebody must still do. */
export type OpenRow = {
  readonly id: string
  readonly namespace: string
  readonly name: string
  readonly scope: Counter['scope']
  /** The row's month as YYYY-MM, or empty if the row has no date. */
  readonly month: string
  /** The deadline for declaring the row's numbers to the tax authority. */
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
  /** The count of corrections that can be made without a list of the ERP's documents. */
  readonly steps: number
  readonly lastNumbers: readonly LastNumber[]
  readonly open: number
  readonly names: readonly string[]
  readonly needs: SettlementPlan['needs']
}

export type FoundNumber = ResultOf<'sequence.lookup'> &
  Pick<Counter, 'namespace' | 'prefix'> & {
    readonly isHeld: boolean
    /** The tax authority's receipt for the declaration of the gap that contains this number. */
    readonly protocol?: string | undefined
  }

export interface LookedUp {
  readonly found: readonly FoundNumber[]
  /** The count of further counters that may have issued this number, and were not asked. */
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
