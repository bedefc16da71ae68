import { hasProduction } from '../recovery/interruptions.ts'
import type { State } from '../state.ts'
import { hexOf } from './open.ts'

/** What a member asks its ledger about sessions. No method changes a row. */
export class SessionQueries {
  readonly #state: State

  constructor(state: State) {
    this.#state = state
  }

  get hasProductionSessions(): boolean {
    return hasProduction(this.#state.sessions.table.values())
  }

  isProductionSession(session: number): boolean {
    return this.#state.sessions.table.get(session)?.installation === 'production'
  }

  /**
   * Returns whether `key` lets a caller use this session. That requires a session that is tied to no connection, as for
   * HTTP callers, and whose secret key is `key`. Returns undefined if the session does not exist.
   */
  opensSession(session: number, key: Uint8Array): boolean | undefined {
    const found = this.#state.sessions.table.get(session)
    return found === undefined ? undefined : found.detached && found.key === hexOf(key)
  }

  /** Returns true if an open session has this key. */
  hasSessionKey(key: Uint8Array): boolean {
    return this.#state.sessions.byKey.has(hexOf(key))
  }

  /** Returns whether the session was closed, and a background job is still releasing what it held. */
  isClosing(session: number): boolean {
    return this.#state.core.jobs.isClosing(session)
  }

  /**
   * Returns the id of the waiting request that has this idempotency key (see `Call` in `entry.ts`), or undefined if no
   * such request waits.
   */
  waitingIdOf(session: number, request: string): number | undefined {
    const found = this.#state.sessions.table.get(session)
    const id = found?.requests.get(request)
    return id !== undefined && found!.waiting.has(id) ? id : undefined
  }

  /** Returns the namespace of a session, or undefined if the session does not exist. */
  namespaceOf(session: number): string | undefined {
    return this.#state.sessions.table.get(session)?.namespace
  }

  /** Returns the serial number of the certificate or token that is recorded for a session, if any. */
  serialOf(session: number): string | undefined {
    return this.#state.sessions.table.get(session)?.credential?.serial
  }

  /** Yields the id, generation and TTL of each session that can expire. A new leader needs them to track expiries. */
  *liveSessions(): Generator<LiveSession> {
    for (const { id, isKeeper } of this.#state.sessions.table.values())
      if (!isKeeper) yield this.liveSession(id)!
  }

  /**
   * Returns the data that the leader needs to track the expiry of one session, or undefined if the session has ended.
   */
  liveSession(id: number): LiveSession | undefined {
    const session = this.#state.sessions.table.get(id)
    if (session === undefined) return undefined
    const { generation, ttlMs, detached, livesUntilMs } = session
    const minLifeMs = livesUntilMs - this.#state.core.timeMs
    return { session: id, generation, ttlMs, detached, ...(minLifeMs > 0 && { minLifeMs }) }
  }
}

interface LiveSession {
  session: number
  generation: number
  ttlMs: number
  detached: boolean
  minLifeMs?: number
}
