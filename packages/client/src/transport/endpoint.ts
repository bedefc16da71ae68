import type { Random } from '../runtime/random.ts'
import type { Link } from './link.ts'

/**
 * The state of one node address (endpoint) in the search for the leader. It includes the time of the next connection
 * attempt and at most one connection. The active connection to the leader is stored elsewhere.
 */
export interface Endpoint {
  readonly address: string
  /**
   * True if a node reported this address, and false if the address was configured. A reported address may be evicted
   * when the client has too many addresses.
   */
  readonly isLearnt: boolean
  link: Link | undefined
  /**
   * The number of connection attempts to this address. For a host name with several IP addresses, it selects a
   * different first IP address for each attempt.
   */
  dials: number
  failures: number
  /**
   * The number of times that the node accepted a connection but did not answer `hello` in time, since the client last
   * had a working leader.
   */
  slowAnswers: number
  dueMs: number
  lastError: Error | undefined
  /** The id of the node that last answered at this address. */
  node: number | undefined
  /**
   * The time at which a standby connection to this address will be opened. Undefined if none has been scheduled since
   * the client connected to the current leader.
   */
  standbyMs: number | undefined
  /** The number of consecutive failures to open a standby connection to this address. */
  standbyFailures: number
}

/**
 * Returns the backoff delay before the next attempt. The delay starts at `minMs` and doubles with each step, up to
 * `maxMs`. Jitter reduces it by up to half.
 */
export function pauseBefore(step: number, minMs: number, maxMs: number, random: Random): number {
  const fullMs = Math.min(maxMs, minMs * 2 ** Math.min(Math.floor(step), 16))
  return fullMs * (0.5 + random.fraction() / 2)
}
