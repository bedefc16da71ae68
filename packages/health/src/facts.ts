import type { NodeHealth, NodeReport, NodeStatus, ResultOf } from '@tranca/client'
import type { SentenceData } from '@tranca/tool/sentences'
import type { NamedUnit } from './gate-units.ts'
import type { KeyOutline } from './key-outline.ts'
import { silenceProblem } from './silence.ts'

export type Examination = ResultOf<'node.examine'>['examination']

/** What one node says of itself. */
export interface Patient {
  readonly status: NodeStatus
  readonly health?: NodeHealth | undefined
  /** Absent: the node is of a version that does not know the question, or fell silent. */
  readonly examination?: Examination | undefined
  /** Absent for the same reasons. */
  readonly certificates?: ResultOf<'node.certificates'>['certificates'] | undefined
}

/** What members say beyond their status, by their ids. */
export type MemberFacts = ReadonlyMap<number, Omit<Patient, 'status'>>

/** Everything that the checks look at. */
export interface Facts {
  /** In the order of their numbers. */
  readonly patients: readonly Patient[]
  /** Addresses that did not answer, and why. */
  readonly silent: readonly {
    readonly address: string
    readonly reason: string
    readonly problem?: SentenceData
    /** Its answer did not come in time. It may be slow, or gone. */
    readonly isLate?: boolean
  }[]
  /** The report of the leader, else the newest one. */
  readonly best: NodeStatus
  readonly isLed: boolean
  /** Only one member could be asked, so its word about the others counts. */
  readonly isOneAsked?: boolean
  /** Of the license key. Absent: nobody leads, or could say it. */
  readonly license?: ResultOf<'license.validity'> | undefined
  readonly products?: ResultOf<'license.list'>['products'] | undefined
  /** The people who wait for a unit or are refused. Absent: the leader did not say it. */
  readonly blocked?: ResultOf<'license.denials'>['blocked'] | undefined
  /** The named units that users of an older gate have. Absent: they were not read. */
  readonly gateUnits?: readonly NamedUnit[] | undefined
  readonly key?: KeyOutline | undefined
  /** What is wrong between a center and its sites. Absent: the leader did not say it. */
  readonly sites?: ResultOf<'site.check'> | undefined
  /** Absent: nobody leads, or the caller may not see the names of sequences. */
  readonly numbering?: Numbering | undefined
  /** What was asked for and did not come. `members`: no member sent its examination in time. */
  readonly unread?: readonly ('members' | 'license' | 'numbers')[] | undefined
  /** From the history, the latest first. `isWhole`: it has no older lines. Absent: it was not read. */
  readonly past?: { readonly events: readonly PastEvent[]; readonly isWhole: boolean } | undefined
  readonly nowMs: number
}

/** A line of the history about the leader, a member or a restore. */
export type PastEvent = Pick<
  ResultOf<'history.list'>['lines'][number],
  'id' | 'atMs' | 'kind' | 'name' | 'value' | 'reason'
>

interface InNamespace {
  readonly namespace?: string
}

export interface Numbering {
  /** Counters for which none of `counterRules` has a finding may be left out. */
  readonly counters: readonly (ResultOf<'sequence.list'>['sequences'][number] & InNamespace)[]
  /** The last comparisons with the documents, without those in `agreed`. Absent: they could not be read. */
  readonly reconciliations?:
    | readonly (ResultOf<'sequence.reconciliations'>['reconciliations'][number] & InNamespace)[]
    | undefined
  /** The sum of comparisons that need no attention, and the time of the oldest. */
  readonly agreed?: { readonly documents: number; readonly wallMs: number } | undefined
  /** Namespaces that were not read to their end: how many, and the first. */
  readonly unread?: { readonly count: number; readonly namespace: string } | undefined
  /** Gaps that a tax authority must still hear of: all, those that are late, and the next last day. */
  readonly gapsDue?: { readonly count: number; readonly overdue: number; readonly nextMs: number } | undefined
}

/** What the members' reports tell, with what else is known of each member; undefined if none answered. */
export function factsOf(
  reports: readonly NodeReport[],
  more?: MemberFacts,
): Omit<Facts, 'nowMs'> | undefined {
  const answered = reports.flatMap((report) => (report.ok ? [report.status] : []))
  const newest = answered.toSorted((one, other) => other.term - one.term)
  const leader = newest.find(({ role }) => role === 'leader')
  const best = leader ?? newest.find((one) => one.leader && one.term === newest[0]!.term) ?? newest[0]
  if (best === undefined) return undefined
  return {
    patients: answered
      .toSorted((one, other) => one.node - other.node)
      .map((status) => ({ status, ...more?.get(status.node) })),
    silent: reports.flatMap((report) => {
      if (report.ok) return []
      const problem = silenceProblem(report.error)
      return [
        { address: report.address, reason: problem.text, problem, isLate: report.error.code === 'deadline' },
      ]
    }),
    best,
    isLed: leader !== undefined,
  }
}

/** The examinations of the members that gave one, each with the name of its member. */
export function examined({ patients }: Facts): (Examination & { readonly name: string })[] {
  return patients.flatMap(({ status, examination }) =>
    examination ? [{ name: status.name, ...examination }] : [],
  )
}

/** The namespace that a tenant must give a suggested command about licenses. Other callers need none. */
export function tenantNamespace({ rights }: Facts['best']): { readonly namespace?: string } {
  const namespace = rights?.namespaces.find((pattern) => !pattern.endsWith('*'))
  return namespace === undefined ? {} : { namespace }
}
