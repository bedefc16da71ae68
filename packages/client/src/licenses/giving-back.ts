import type { RequestOf, ResultOf } from '../operations.ts'

type Checkin = RequestOf<'license.checkin'>
type CheckedIn = ResultOf<'license.checkin'>

/**
 * Releases licenses in the background, for callers that do not wait for the response. Only a limited number of release
 * requests are in flight, and the rest wait in order. So the releases cannot fill the session's table of pending
 * requests, and a full table does not make them fail.
 */
export class LicenseReleaseQueue {
  readonly #atOnceMax: number
  readonly #send: (request: Checkin) => Promise<CheckedIn>
  readonly #onFailure: (error: unknown, request: Checkin) => void
  #inFlight = 0
  readonly #waiting: (() => void)[] = []

  constructor(options: {
    readonly atOnceMax: number
    readonly send: (request: Checkin) => Promise<CheckedIn>
    readonly onFailure: (error: unknown, request: Checkin) => void
  }) {
    this.#atOnceMax = options.atOnceMax
    this.#send = options.send
    this.#onFailure = options.onFailure
  }

  /**
   * Queues the release of a license. A failure is reported to `onFailure`, so a caller that ignores the returned
   * promise causes no unhandled rejection.
   */
  add(request: Checkin): Promise<CheckedIn> {
    const answer = this.#inTurn(request)
    answer.catch((error: unknown) => this.#onFailure(error, request))
    return answer
  }

  async #inTurn(request: Checkin): Promise<CheckedIn> {
    if (this.#inFlight < this.#atOnceMax) this.#inFlight++
    else await new Promise<void>((resolve) => this.#waiting.push(resolve))
    try {
      return await this.#send(request)
    } finally {
      // Pass the slot of the finished request to the next waiting license release, if there is one.
      const next = this.#waiting.shift()
      if (next === undefined) this.#inFlight--
      else next()
    }
  }
}
