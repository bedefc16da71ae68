import type { Exchange } from '@tranca/http'
import { limits } from '../limits.ts'
import { type SessionRef, writeSession } from './session-ref.ts'

type Values = Readonly<Record<string, unknown>>

/**
 * A command that may wait in a queue of the ledger. It can outlive its HTTP request: after a 202, the repeated request
 * joins the same wait, and sends nothing to the cluster.
 */
export class Wait {
  readonly command: Values
  /** The cluster's response. Await it only after `attend` has returned true. */
  readonly result: Promise<Values>
  readonly #abandoned = new AbortController()
  /** For each HTTP request that attends this wait, the callback that ends its hold. */
  readonly #attendants = new Set<() => void>()
  #idleTimer: NodeJS.Timeout | undefined
  #hasEnded = false

  /** @param send sends the command. Its signal ends only the gateway's wait: the command keeps its place in the queue. */
  constructor(command: Values, send: (signal: AbortSignal) => Promise<Values>) {
    this.command = command
    this.result = send(this.#abandoned.signal)
    const end = () => {
      this.#hasEnded = true
      clearTimeout(this.#idleTimer)
      for (const wake of this.#attendants) wake()
    }
    this.result.then(end, end)
  }

  get isOpen(): boolean {
    return !this.#hasEnded && !this.#abandoned.signal.aborted
  }

  /** Holds an HTTP request for at most `holdMs`. Returns true if the cluster has responded in that time. */
  attend(exchange: Exchange, holdMs: number): Promise<boolean> {
    const { promise, resolve } = Promise.withResolvers<boolean>()
    const wake = () => resolve(this.#hasEnded)
    const timer = setTimeout(wake, holdMs)
    clearTimeout(this.#idleTimer)
    this.#attendants.add(wake)
    exchange.onEnd(() => {
      clearTimeout(timer)
      wake()
      this.#attendants.delete(wake)
      if (this.#hasEnded || this.#attendants.size > 0) return
      // Only a program that has got a 202 is expected to ask this gateway again.
      const abandon = () => this.#abandoned.abort()
      if (exchange.response.statusCode !== 202) abandon()
      else this.#idleTimer = setTimeout(abandon, limits.waitIdleMs).unref()
    })
    return promise
  }
}

/** The waits of one caller that have outlived an HTTP request, by session and idempotency key. */
export class Waits {
  readonly #kept = new Map<string, Wait>()

  find(session: SessionRef, request: Uint8Array): Wait | undefined {
    const wait = this.#kept.size === 0 ? undefined : this.#kept.get(nameOf(session, request))
    return wait?.isOpen ? wait : undefined
  }

  keep(session: SessionRef, request: Uint8Array, wait: Wait): void {
    const name = nameOf(session, request)
    if (this.#kept.get(name) === wait) return
    this.#kept.set(name, wait)
    const forget = () => {
      if (this.#kept.get(name) === wait) this.#kept.delete(name)
    }
    wait.result.then(forget, forget)
  }
}

/** The name includes the session's secret key, so that only the session's owner can join a wait. */
const nameOf = (session: SessionRef, request: Uint8Array): string =>
  `${writeSession(session)} ${request.toHex()}`
