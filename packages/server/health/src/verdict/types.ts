import type { ResultOf } from '@tranca/client'
import type { Service } from '@tranca/node/internal/service-state'
import type { Finding } from '../finding.ts'

export type { Service }
export type Stop = NonNullable<ResultOf<'node.examine'>['examination']['stops']>[number]

/**
 * A reason why a service (numbers, locks or licenses) is stopped, or why its state is unknown. Each list of affected
 * counters, products or clients has at most ten names.
 */
export interface Reason extends Omit<Stop, 'service' | 'cause' | 'isTotal'> {
  /**
   * The code of the reason why a service is stopped or its state is unknown. A leader of a newer release may send codes
   * that this release does not know.
   */
  readonly code: string
  readonly address?: string
}

export interface ServiceVerdict {
  /**
   * The state of one service: numbers, locks or licenses. `partly` means that it is stopped for some users. `unused`
   * means that no license key is installed and no client asks for a license.
   */
  readonly state: 'stopped' | 'partly' | 'unknown' | 'works' | 'unused'
  /** The wall-clock time since which the service has been in its current state. The state may have begun earlier. */
  readonly sinceMs?: number
  /**
   * The reasons for the service's state. Reasons that stop the service for all users come first. If the state is
   * `works`, the reasons are risks that an administrator must act on.
   */
  readonly reasons: readonly Reason[]
}

export type ClusterVerdict = Readonly<Record<Service, ServiceVerdict>>

/**
 * The most urgent finding of a health check. It has no `values` if the caller may not see them, or if a newer leader
 * has sent a code that this release does not know.
 */
export interface WorstFinding extends Partial<Pick<Finding, 'values' | 'problem' | 'platform'>> {
  readonly code: string
  readonly severity: string
  /**
   * True if the finding needs immediate action, because it is `bad` or users get no license. False for a warning that
   * can wait.
   */
  readonly needsPerson: boolean
}

/**
 * The summary of the cluster's health with which commands, monitor pages and alarms begin. The worst finding is outside
 * `verdict`, because programs iterate over the services in `verdict`.
 */
export interface Assessment {
  readonly verdict: ClusterVerdict
  /** The most urgent finding. Undefined if no finding needs action. */
  readonly worstFinding?: WorstFinding | undefined
}
