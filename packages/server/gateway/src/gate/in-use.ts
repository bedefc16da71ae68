import type { Grant } from '@tranca/client'
import { limits } from '../limits.ts'

/**
 * Tracks the license units that running requests use. Renews these units, so that no idle rule takes them back, and
 * notifies the requests when their unit is lost.
 */
export class InUse {
  readonly #requests = new Map<Grant, Set<() => void>>()
  /**
   * The time of the last renewal of each license grant that a request has ever used. An entry also means that the grant
   * has its one `abort` listener, which stays for the grant's lifetime.
   */
  readonly #renewedMs = new WeakMap<Grant, number>()
  readonly #timer = setInterval(() => {
    for (const grant of this.#requests.keys()) this.#renewIfDue(grant)
  }, limits.unitRenewMs).unref()

  add(grant: Grant, onLost: () => void): void {
    this.#requests.getOrInsert(grant, new Set()).add(onLost)
    if (this.#renewedMs.has(grant)) return this.#renewIfDue(grant)
    this.#renewedMs.set(grant, performance.now())
    grant.signal.addEventListener('abort', () => {
      for (const tell of this.#requests.get(grant) ?? []) tell()
    })
  }

  remove(grant: Grant, onLost: () => void): void {
    const requests = this.#requests.get(grant)
    requests?.delete(onLost)
    if (requests?.size === 0) this.#requests.delete(grant)
  }

  close(): void {
    clearInterval(this.#timer)
  }

  #renewIfDue(grant: Grant): void {
    const nowMs = performance.now()
    if (nowMs - this.#renewedMs.get(grant)! < limits.unitRenewMs / 2) return
    this.#renewedMs.set(grant, nowMs)
    // Ignore a failed renewal. If the license unit is lost, the grant's abort signal reports the loss.
    grant.renew().catch(() => undefined)
  }
}
