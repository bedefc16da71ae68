import type { ConsumerPart } from '@tranca/license-key'
import type { Scope, SequenceSpec } from '../record/operation.ts'

/** A record of the gap ledger. */
export interface GapRecord {
  readonly from: string
  readonly to: string
  readonly count: number
  readonly kind: 'jump' | 'declared' | 'lost' | 'expired' | 'unauthorized'
  readonly reason: string
  readonly session: number
  readonly client: string
  readonly owner: string
  readonly wallMs: number
}

/** One sequence in one scope, as the cluster describes it. */
export interface SequenceState {
  readonly name: string
  readonly scope: Scope
  readonly spec: SequenceSpec
  /** The largest value that was issued or skipped; absent if there is none yet. */
  readonly last?: string
  /** The numbers that came back and will be issued next. */
  readonly free: readonly string[]
  readonly reserved: readonly { readonly value: string; readonly session: number; readonly owner: string }[]
  /** Numbers in doubt: their documents were sent, and the result is not known yet. */
  readonly inDoubt: readonly string[]
  readonly gaps: readonly GapRecord[]
}

/** The state of the cluster before or after a run, from its own answers. */
export interface ClusterState {
  readonly sequences: readonly SequenceState[]
  readonly locks: readonly {
    readonly name: string
    readonly holders: readonly { readonly session: number; readonly owner: string; readonly token: number }[]
  }[]
  readonly codes: readonly { readonly code: string; readonly session: number; readonly owner: string }[]
  readonly sessions: readonly number[]
  /** Absent if no license key is installed. */
  readonly licenses?: LicenseState
}

export interface LicensedState {
  readonly product: number
  readonly name: string
  readonly nature: string
  /** Units for this type of installation. For `onDemand`: the limit of the metric. */
  readonly total: number
  readonly overdraft: number
  readonly used: number
  /** The part of `used` that nobody works with now: kept for a consumer, assigned, or borrowed. */
  readonly kept: number
  /** Empty: each request uses its own unit. */
  readonly consumerKey: readonly ConsumerPart[]
}

export interface UsageState {
  readonly product: number
  readonly checkouts: number
  readonly peak: number
  readonly denials: Readonly<Record<string, number>>
}

/** The licenses for the installation type of the sessions. */
export interface LicenseState {
  /** The serial number of the installed key. */
  readonly serial: number
  /** If false, `ANA` and `ana` are one user. */
  readonly caseSensitiveUsers?: boolean
  /** Business groups, as the key says them. Absent: applications say them. */
  readonly groups?: {
    readonly ofModule: ReadonlyMap<number, string>
    readonly ofFeature: ReadonlyMap<string, string>
  }
  readonly products: readonly LicensedState[]
  readonly grants: readonly {
    readonly grant: number
    readonly product: number
    readonly session: number
    readonly owner: string
  }[]
  /** Wall clock, epoch ms: the first hour in `usage`. */
  readonly usageFromMs: number
  readonly usage: readonly UsageState[]
}

/** One text for each sequence and scope. */
export function sequenceKey(name: string, scope: Scope): string {
  return [name, scope.company, scope.branch, scope.period ?? ''].join('|')
}
