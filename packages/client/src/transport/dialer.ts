import { ConnectionError } from '../errors.ts'
import type { Limits } from '../limits.ts'
import type { Clock } from '../runtime/clock.ts'
import type { Random } from '../runtime/random.ts'
import { type Endpoint, pauseBefore } from './endpoint.ts'
import { Knocker } from './knocker.ts'
import { Link, type LinkOptions, type LinkOwner } from './link.ts'
import type { Transport } from './transport.ts'

export interface DialOptions {
  readonly transport: Transport
  readonly clock: Clock
  readonly random: Random
  readonly limits: Limits
  readonly hello: LinkOptions['hello']
}

/**
 * A factor for the connect timeout. An attempt to reconnect to a lost leader's address may take this many times as long
 * as the last connection to that address took.
 */
const connectSlack = 3

/**
 * Opens connections to nodes, and decides the timeout of each attempt and the delay before the next attempt.
 *
 * The address of a lost leader may be a virtual IP that is moving to another machine. During the move, the first packet
 * of a connection is lost, and the operating system retransmits it only after a second. So for a while, that address is
 * dialed again at short intervals.
 */
export class Dialer {
  readonly #owner: LinkOwner
  readonly #options: DialOptions
  readonly #knocker: Knocker
  #moving:
    | {
        readonly address: string
        readonly isVirtual: boolean
        readonly stepMs: number
        readonly untilMs: number
      }
    | undefined

  constructor(owner: LinkOwner, options: DialOptions) {
    this.#owner = owner
    this.#options = options
    this.#knocker = new Knocker(options.clock)
  }

  /**
   * Starts a connection to the endpoint. Returns false if the attempt failed immediately; the endpoint's `lastError`
   * then has the reason.
   */
  dial(endpoint: Endpoint, relay: boolean): boolean {
    const { transport, clock, hello, limits } = this.#options
    const { address } = endpoint
    try {
      endpoint.link = new Link(this.#owner, {
        address,
        attempt: endpoint.dials++,
        transport,
        clock,
        hello,
        relay,
        limits,
      })
      return true
    } catch (error) {
      endpoint.lastError = new ConnectionError(
        address,
        `cannot be dialed: ${(error as Error).message}`,
        error,
      )
      this.postpone(endpoint)
      return false
    }
  }

  drop(endpoint: Endpoint): void {
    endpoint.link?.close()
    endpoint.link = undefined
  }

  /**
   * Records that the leader on this connection is unresponsive or disconnected. For a while, its address is then dialed
   * at short intervals, because the address may be moving to another machine.
   */
  expectMove({ address, isVirtual, connectMs = 0 }: Link): void {
    const { clock, limits } = this.#options
    const stepMs = Math.min(limits.dialTimeoutMs, Math.max(limits.connectMinMs, connectSlack * connectMs))
    this.#moving = { address, isVirtual, stepMs, untilMs: clock.now() + limits.addressMoveMs }
  }

  /**
   * Returns true if this connection goes to the cluster's virtual IP address, and was opened while that address may be
   * moving to the machine of a new leader.
   */
  isAtMovingAddress(link: Link): boolean {
    return this.#moving?.isVirtual === true && this.#stepMs(link) !== undefined
  }

  /**
   * Sends knocks (empty TCP connections) to the virtual IP address of an unresponsive leader, while that address may be
   * moving to another machine. Call `expectMove` first. When a running member answers a knock, the current connection
   * of `endpoint` (the dialer's record of that address) is closed, because it may still lead to the old leader's
   * machine. Then `onDue` is called, to tell the caller that the address may be dialed again at once.
   */
  knock(silent: Link, endpoint: Endpoint, onDue: () => void): void {
    this.#knocker.start(silent, this.#moving!, () => {
      this.drop(endpoint)
      endpoint.dueMs = 0
      onDue()
    })
  }

  stopKnocking(): void {
    this.#knocker.stop()
  }

  /**
   * Returns the time at which a connection attempt times out. An attempt whose TCP connection is not established
   * quickly is retried, with a growing timeout.
   *
   * A node that has accepted the TCP connection gets more time. After a failover, all clients connect at once, and TLS
   * handshakes are a node's most expensive work. If clients timed out early, the node would only work on handshakes of
   * closed connections, and no client could connect.
   */
  deadlineOf(endpoint: Endpoint, link: Link): number {
    return link.dialedMs + this.#limitMs(endpoint, link)
  }

  /** Closes a connection attempt that has timed out, and records the failure for the endpoint. */
  giveUp(endpoint: Endpoint, link: Link): void {
    this.drop(endpoint)
    endpoint.lastError = new ConnectionError(endpoint.address, 'no answer to hello')
    if (link.isReached) endpoint.slowAnswers++
    if (link.isReached || this.#stepMs(link) === undefined) this.postpone(endpoint)
  }

  postpone(endpoint: Endpoint): void {
    const { clock, limits, random } = this.#options
    endpoint.dueMs =
      clock.now() + pauseBefore(endpoint.failures++, limits.backoffMinMs, limits.backoffMaxMs, random)
  }

  #limitMs({ failures, slowAnswers }: Endpoint, link: Link): number {
    const { connectMinMs, dialTimeoutMs, dialTimeoutMaxMs } = this.#options.limits
    const patientMs = Math.min(dialTimeoutMaxMs, dialTimeoutMs * 2 ** Math.min(slowAnswers, 16))
    if (link.isReached) return Math.max(dialTimeoutMs, patientMs)
    const growingMs = Math.min(dialTimeoutMs, connectMinMs * 2 ** Math.min(Math.floor(failures / 2), 16))
    return this.#stepMs(link) ?? growingMs
  }

  #stepMs({ address, dialedMs }: Link): number | undefined {
    const moving = this.#moving
    return moving?.address === address && dialedMs < moving.untilMs ? moving.stepMs : undefined
  }
}
