import type { Limits } from '../limits.ts'
import type { Clock } from '../runtime/clock.ts'
import { Pacer } from '../runtime/pacer.ts'
import type { Random } from '../runtime/random.ts'
import { type Endpoint, pauseBefore } from './endpoint.ts'
import type { Link } from './link.ts'

/**
 * The interval between new standby connections in one process. They are spaced out because each TLS handshake blocks
 * the process for some milliseconds, which delays its requests.
 */
const dialIntervalMs = 12
const dials = new Pacer(dialIntervalMs)

/**
 * Manages the standby connections: idle connections to the followers, which stay open because one of these members may
 * become the next leader.
 */
export class Standbys {
  /** The addresses of the cluster's members, as the leader last reported them. */
  members: ReadonlySet<string> = new Set()
  readonly #endpoints: ReadonlyMap<string, Endpoint>
  /**
   * The endpoints that have already reserved a slot in the process-wide rate limit for standby connections. Their
   * `standbyMs` is the time of that slot.
   */
  readonly #paced = new WeakSet<Endpoint>()
  readonly #clock: Clock
  readonly #limits: Limits
  readonly #random: Random
  readonly #dial: (endpoint: Endpoint) => void
  readonly #drop: (endpoint: Endpoint) => void

  constructor(options: {
    readonly endpoints: ReadonlyMap<string, Endpoint>
    readonly clock: Clock
    readonly limits: Limits
    readonly random: Random
    readonly dial: (endpoint: Endpoint) => void
    readonly drop: (endpoint: Endpoint) => void
  }) {
    this.#endpoints = options.endpoints
    this.#clock = options.clock
    this.#limits = options.limits
    this.#random = options.random
    this.#dial = options.dial
    this.#drop = options.drop
  }

  /**
   * Resets the schedule and the failure counts of all standby connections. Called when the client has connected to a
   * new leader.
   */
  begin(): void {
    for (const endpoint of this.#endpoints.values()) {
      endpoint.standbyMs = undefined
      endpoint.standbyFailures = 0
    }
  }

  /**
   * Schedules the next attempt to open a standby connection, with backoff and jitter. No request waits for this
   * connection, so the delay can be long. The delay keeps all clients from dialing a restarted member at once.
   */
  postpone(endpoint: Endpoint, nowMs: number): void {
    const { standbyMinMs, standbyMaxMs } = this.#limits
    this.#paced.delete(endpoint)
    endpoint.standbyMs =
      nowMs + pauseBefore(endpoint.standbyFailures++ / 2, standbyMinMs, standbyMaxMs, this.#random)
  }

  /**
   * Keeps one standby connection to each follower: opens the missing connections and closes the surplus ones. Returns
   * the time of the next check.
   */
  keep(
    leader: Link,
    { nowMs, scoutsUntilMs }: { readonly nowMs: number; readonly scoutsUntilMs: number },
  ): number {
    const { dialTimeoutMaxMs, standbysMax } = this.#limits
    const nodes = new Set<number | undefined>([leader.node])
    let count = 0
    let dueMs = Number.POSITIVE_INFINITY
    for (const endpoint of this.#endpoints.values()) {
      const { link } = endpoint
      if (link === undefined) continue
      if (link.status !== 'ready') {
        const untilMs = link.dialedMs + dialTimeoutMaxMs
        if (nowMs < untilMs) dueMs = Math.min(dueMs, untilMs)
        else {
          this.#drop(endpoint)
          this.postpone(endpoint, nowMs)
        }
      } else if (!this.#isOfMember(endpoint)) this.#drop(endpoint)
      else if (nodes.has(link.node) || nodes.size > standbysMax) {
        // This connection is not needed as a standby for a failover, usually because its node is already connected
        // under another address. Close it only after a delay: a slow leader may soon stop responding again, and the
        // search for a new leader can then reuse the connection.
        if (nowMs < scoutsUntilMs) dueMs = Math.min(dueMs, scoutsUntilMs)
        else this.#drop(endpoint)
      } else {
        nodes.add(link.node)
        endpoint.standbyFailures = 0
      }
    }
    for (const { link } of this.#endpoints.values()) if (link !== undefined) count++
    for (const endpoint of this.#endpoints.values()) {
      const isWanted =
        endpoint.address !== leader.address && !nodes.has(endpoint.node) && this.#isOfMember(endpoint)
      if (endpoint.link !== undefined || count >= standbysMax || !isWanted) continue
      if (endpoint.standbyMs === undefined) this.postpone(endpoint, nowMs)
      if (nowMs >= endpoint.standbyMs! && !this.#paced.has(endpoint)) {
        this.#paced.add(endpoint)
        endpoint.standbyMs = nowMs + dials.reserve(this.#clock, this.#limits.standbyMaxMs)
      }
      if (nowMs >= endpoint.standbyMs!) {
        this.#dial(endpoint)
        count++
        dueMs = Math.min(dueMs, nowMs + dialTimeoutMaxMs)
      } else dueMs = Math.min(dueMs, endpoint.standbyMs!)
    }
    return dueMs
  }

  #isOfMember({ address, isLearnt }: Endpoint): boolean {
    return !isLearnt || this.members.has(address)
  }
}
