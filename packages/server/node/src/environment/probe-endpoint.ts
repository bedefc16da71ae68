import type { ConnectionOptions } from 'node:tls'
import type { Behalf } from '@tranca/protocol'

/**
 * The client name that members use when they probe the cluster's service. No certificate can have this name, because it
 * contains a space.
 */
export const PROBE_NAME = 'member probe'

export interface ProbeRequest {
  readonly address: string
  readonly timeoutMs: number
  readonly signal: AbortSignal
  readonly tls: ConnectionOptions | undefined
  readonly client: string
  readonly as: {
    readonly kind: 'member'
    readonly cluster: string
    readonly behalf: Behalf
    readonly canLogIn: boolean
  }
}

export interface ProbeOutcome {
  readonly passed: readonly string[]
  readonly failure?: { readonly step: string; readonly reason: string }
  /** The name of the member that answered the probe of a client port. */
  readonly member?: string
  /** The HTTP listen address of the member that answered the probe. */
  readonly http?: string
}

/**
 * The functions that run one probe against a client port or an HTTP port. `@tranca/health/internal/probe` implements
 * them.
 */
export type ProbeEndpoint = Readonly<
  Record<'client' | 'http', (request: ProbeRequest) => Promise<ProbeOutcome>>
>
