import type { ResultOf } from '@tranca/client'
import type { Service } from '@tranca/node/internal/service-state'
import type { Finding } from '../finding.ts'

export type { Service }
export type Stop = NonNullable<ResultOf<'node.examine'>['examination']['stops']>[number]

/** Why a service is stopped, and for whom; or why that is not known. Each list names at most ten. */
export interface Reason extends Omit<Stop, 'service' | 'cause' | 'isTotal'> {
  /** A newer leader may send codes that this release does not know. */
  readonly code: string
  readonly address?: string
}

export interface ServiceVerdict {
  /** `partly`: it is stopped for some. `unused`: no key is installed, and nobody asks for a license. */
  readonly state: 'stopped' | 'partly' | 'unknown' | 'works' | 'unused'
  /** It has been so at least since this wall clock. */
  readonly sinceMs?: number
  /** Those that stop it for everybody come first. With `works`: what will stop it unless somebody acts. */
  readonly reasons: readonly Reason[]
}

export type Verdict = Readonly<Record<Service, ServiceVerdict>>

/** It has no `values` if the caller may not see them, or if a newer leader has sent a code that this release does not know. */
export interface WorstFinding extends Partial<Pick<Finding, 'values' | 'problem' | 'platform'>> {
  readonly code: string
  readonly severity: string
  /** It is bad, or users are kept out. Otherwise it is a warning that can wait. */
  readonly needsPerson: boolean
}

/** What every command, page and alarm begins with. Programs walk through `verdict`, so the finding stands beside it. */
export interface Assessment {
  readonly verdict: Verdict
  /** Absent: no finding needs work. */
  readonly worstFinding?: WorstFinding | undefined
}
