import type { LicenseRequest } from './asked.ts'
import type { LicenseWaiter } from './pool.ts'

/**
 * An index of the waiting check-outs by user and business group. When the user gets a unit for one module of the group,
 * these check-outs can share that unit, whichever queue they are in.
 */
export class Sharers {
  readonly #callers = new Map<string, Set<LicenseWaiter>>()

  add(caller: LicenseWaiter): void {
    if (caller.asked.groupPools.length === 0) return
    const key = keyOf(caller.asked)
    const known = this.#callers.get(key)
    if (known === undefined) this.#callers.set(key, new Set([caller]))
    else known.add(caller)
  }

  remove(caller: LicenseWaiter): void {
    const key = keyOf(caller.asked)
    const known = this.#callers.get(key)
    if (known?.delete(caller) && known.size === 0) this.#callers.delete(key)
  }

  of(asked: LicenseRequest): Iterable<LicenseWaiter> {
    if (this.#callers.size === 0 || asked.groupPools.length === 0) return []
    return this.#callers.get(keyOf(asked)) ?? []
  }
}

function keyOf({ subject: { user, group } }: LicenseRequest): string {
  return `${user}\0${group}`
}
