import { limits } from '../limits.ts'
import type { Principal } from '../security/access.ts'

interface Opener {
  readonly principal: Principal | undefined
}

/**
 * Limits the number of sessions of each principal (authenticated client name). It counts the sessions that were opened
 * or resumed at this leader, and those that are being opened.
 * A new leader counts only the sessions of clients that connect to it. The other sessions expire after their time to
 * live.
 */
export class SessionQuota {
  readonly #bySession = new Map<number, string>()
  readonly #counts = new Map<string, number>()

  /**
   * Counts a session that is about to be opened. Returns false if the principal (authenticated client name) has reached
   * its session limit.
   */
  begin({ principal }: Opener): boolean {
    const name = principal?.name ?? ''
    const isFull = (this.#counts.get(name) ?? 0) >= limits.principalSessionsMax
    // The session limit does not apply to clients without a name, because all anonymous clients of a site share one
    // count. Only the ledger's overall session limit applies to them.
    if (name !== '' && isFull) return false
    this.#add(name, 1)
    return true
  }

  /** Stops counting a pending request to open a session, because the ledger has granted or refused the request. */
  end({ principal }: Opener): void {
    this.#add(principal?.name ?? '', -1)
  }

  opened({ principal }: Opener, session: number): void {
    if (this.#bySession.has(session)) return
    const name = principal?.name ?? ''
    this.#bySession.set(session, name)
    this.#add(name, 1)
  }

  closed(session: number): void {
    const name = this.#bySession.get(session)
    if (name === undefined) return
    this.#bySession.delete(session)
    this.#add(name, -1)
  }

  clear(): void {
    this.#bySession.clear()
    this.#counts.clear()
  }

  #add(name: string, count: number): void {
    const now = (this.#counts.get(name) ?? 0) + count
    if (now > 0) this.#counts.set(name, now)
    else this.#counts.delete(name)
  }
}
