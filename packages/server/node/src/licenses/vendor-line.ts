import type { Cancel, Clock } from '../environment/clock.ts'
import type { Fetch, FetchAnswer, HttpProxy } from '../environment/fetch.ts'

/**
 * The result of a request to the vendor that got no response. `reason` is a short error code, or the duration of the
 * timeout.
 */
export interface NoAnswer {
  readonly cause: 'unreachable' | 'timeout'
  readonly reason: string
}

/** Sends a member's HTTP requests to the vendor's service, each with a timeout. All connections are outbound. */
export class VendorClient {
  readonly #clock: Clock
  readonly #fetch: Fetch
  readonly #proxy: HttpProxy | undefined
  readonly #timeoutMs: number
  readonly #pendingRequests = new Set<Cancel>()

  constructor(options: {
    clock: Clock
    fetch: Fetch
    proxy: HttpProxy | undefined
    timeoutMs: number
  }) {
    this.#clock = options.clock
    this.#fetch = options.fetch
    this.#proxy = options.proxy
    this.#timeoutMs = options.timeoutMs
  }

  /**
   * Sends one request to the vendor, and resolves with the response or with the reason why none came. Resolves with
   * undefined if `stop` cancels the request. Never rejects.
   */
  ask(url: string, body: string, sizeMax: number): Promise<FetchAnswer | NoAnswer | undefined> {
    const abort = new AbortController()
    const { signal } = abort
    return new Promise((resolve) => {
      // Settles the request to the vendor with whichever comes first: the response, the timeout or a cancellation.
      // Later calls are ignored.
      const end = (result: FetchAnswer | NoAnswer | undefined): void => {
        if (!this.#pendingRequests.delete(stop)) return
        cancelTimer()
        abort.abort()
        resolve(result)
      }
      const stop = (): void => end(undefined)
      this.#pendingRequests.add(stop)
      const cancelTimer = this.#clock.after(this.#timeoutMs, () =>
        end({ cause: 'timeout', reason: `${this.#timeoutMs} ms` }),
      )
      this.#fetch(url, { body, sizeMax, signal, proxy: this.#proxy }).then(end, (error: unknown) =>
        end({ cause: 'unreachable', reason: codeOf(error) }),
      )
    })
  }

  /** Cancels all pending requests to the vendor. Their promises resolve with undefined. */
  stop(): void {
    for (const stop of this.#pendingRequests) stop()
  }
}

/** Returns a short code for a network error. The error's message is not used, because it may quote the address. */
export function codeOf(error: unknown): string {
  const { cause } = error as { cause?: unknown }
  for (const each of [cause, error]) {
    const code = (each as { code?: unknown } | undefined)?.code
    if (typeof code === 'string') return code
  }
  return error instanceof Error ? error.name : 'unknown'
}
