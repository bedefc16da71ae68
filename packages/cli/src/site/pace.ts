import { setTimeout as delay } from 'node:timers/promises'
import { type Admin, TrancaError } from '@tranca/client'

const ROUND_MS = 30_000
/** How long a site waits before it asks the center, so that one request serves users who sign in together. */
const GATHER_MS = 250

type Sleep = (ms: number, signal: AbortSignal) => Promise<void>

const sleep: Sleep = (ms, signal) => delay(ms, undefined, { signal }).catch(() => undefined)

/** Decides when a site asks its center for units: every 30 seconds, and at once if a user finds no unit. */
export class Pace {
  readonly #sleep: Sleep
  #short = new AbortController()
  #restMs = GATHER_MS

  constructor(sleepFor = sleep) {
    this.#sleep = sleepFor
  }

  /** Watches the site's cluster for users who find no unit, until the signal fires. */
  async follow(site: Pick<Admin, 'watch'>, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        for await (const _ of site.watch({ namespace: '', kinds: ['site.short'], signal })) this.wake()
      } catch (error) {
        if (!(error instanceof TrancaError)) throw error
      }
      await this.#sleep(ROUND_MS, signal)
    }
  }

  /** Ends the wait early, because a user has found no license unit. */
  wake(): void {
    this.#short.abort()
  }

  /**
   * Waits until the site should ask its center again.
   * If refusals keep bringing no units, as at the site's maximum, the pause grows to 30 seconds.
   * @param hasFetched true if the last request has brought units
   */
  async next(hasFetched: boolean, signal: AbortSignal): Promise<void> {
    if (hasFetched) this.#restMs = GATHER_MS
    const restMs = this.#restMs
    await this.#sleep(restMs - GATHER_MS, signal)
    await this.#sleep(ROUND_MS - restMs, AbortSignal.any([signal, this.#short.signal]))
    await this.#sleep(GATHER_MS, signal)
    this.#restMs = this.#short.signal.aborted ? Math.min(ROUND_MS, 2 * restMs) : GATHER_MS
    this.#short = new AbortController()
  }
}
