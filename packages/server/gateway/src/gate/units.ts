import { type Grant, RefusedError, type Wanted } from '@tranca/client'
import { limits } from '../limits.ts'
import type { CheckOuts } from './check-outs.ts'

/** A license unit that the reverse proxy has checked out, and reuses for one request after another. */
export interface Unit {
  readonly wanted: Wanted
  readonly number: number
  readonly grant: Grant
  readonly takenMs: number
  /** The time at which the last request that used this license unit ended. */
  leftMs: number
}

/**
 * The license units for all requests through one reverse proxy. When a request ends, its unit is kept briefly, so that
 * the next request can reuse the unit without asking the cluster. Other programs may need the unit, so it is returned
 * after `limits.unitRestMs` without a request. Even under constant load, a unit is returned when a request ends more
 * than `limits.unitKeptMs` after the check-out.
 */
export class Units {
  readonly #checkOuts: CheckOuts
  /** The idle license units that are kept for reuse. The most recently used unit is last. */
  #idleUnits: Unit[] = []
  #timer: NodeJS.Timeout | undefined
  /**
   * The free numbers for owner names such as `request-1`. Numbers are reused, so that the cluster does not see a new
   * user with each request. The smallest number is at the end, and is used first.
   */
  readonly #freeNumbers: number[] = []
  #last = 0
  /** The check-ins of license units that are still in progress. `#returned` counts the check-ins that have finished. */
  readonly #returning = new Set<Promise<unknown>>()
  #returned = 0

  constructor(checkOuts: CheckOuts) {
    this.#checkOuts = checkOuts
  }

  /**
   * Returns a license unit for a request: an idle unit if there is one, or else a new unit from the cluster.
   *
   * @throws TrancaError if no unit is granted
   */
  async take(wanted: Wanted): Promise<Unit> {
    const at = this.#idleUnits.findLastIndex((unit) => unit.wanted === wanted)
    if (at >= 0) {
      const [unit] = this.#idleUnits.splice(at, 1)
      if (unit!.grant.isHeld) return unit!
      this.#giveBack(unit!)
    }
    const number = this.#freeNumbers.pop() ?? ++this.#last
    const takenMs = performance.now()
    try {
      return {
        wanted,
        number,
        grant: await this.checkOut(wanted, `request-${number}`),
        takenMs,
        leftMs: takenMs,
      }
    } catch (error) {
      this.#freeNumber(number)
      throw error
    }
  }

  /**
   * Takes back the license unit of a request that has ended. The unit is kept briefly for reuse, or returned to the
   * cluster if it was checked out too long ago.
   */
  leave(unit: Unit): void {
    unit.leftMs = performance.now()
    if (unit.leftMs - unit.takenMs >= limits.unitKeptMs) return this.#giveBack(unit)
    this.#idleUnits.push(unit)
    this.#timer ??= setTimeout(this.#returnExpiredUnits, limits.unitRestMs)
  }

  /** Forgets the idle license units without checking them in. Closing the session returns them to the cluster. */
  close(): void {
    clearTimeout(this.#timer)
    this.#idleUnits = []
  }

  /**
   * Checks out a new license unit from the cluster. After a refusal, checks in this proxy's idle units and tries once
   * more, so that an unused unit never causes a refusal.
   */
  async checkOut(wanted: Wanted, name: string): Promise<Grant> {
    const ask = () => this.#checkOuts.take(wanted, name)
    const before = this.#returned
    try {
      return await ask()
    } catch (error) {
      if (!(error instanceof RefusedError)) throw error
      // Return all idle license units to the cluster. The last available unit may be idle after a request to another
      // service behind this proxy.
      for (const unit of this.#idleUnits.splice(0)) this.#giveBack(unit)
      await Promise.all(this.#returning)
      if (this.#returned === before) throw error
      return ask()
    }
  }

  #giveBack({ grant, number }: Unit): void {
    // Free the number N of the owner name `request-N` for reuse, unless an administrator took that owner's license unit
    // away. The name may then be blocked for a while (a cool-down), and the block must not affect the next request.
    if (grant.lossReason !== 'forced') this.#freeNumber(number)
    if (grant.signal.aborted) return
    grant.releaseSoon()
    const returning = grant
      .release({ deadlineMs: limits.checkOutMs })
      .catch(() => undefined)
      .then(() => {
        this.#returning.delete(returning)
        this.#returned += 1
      })
    this.#returning.add(returning)
  }

  #freeNumber(number: number): void {
    this.#freeNumbers.splice(this.#freeNumbers.findLastIndex((other) => other > number) + 1, 0, number)
  }

  readonly #returnExpiredUnits = (): void => {
    const untilMs = performance.now() - limits.unitRestMs
    while (this.#idleUnits.length > 0 && this.#idleUnits[0]!.leftMs <= untilMs) {
      this.#giveBack(this.#idleUnits.shift()!)
    }
    const next = this.#idleUnits[0]
    this.#timer = next && setTimeout(this.#returnExpiredUnits, Math.ceil(next.leftMs - untilMs))
  }
}
