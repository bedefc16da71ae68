import type { SessionLostError, TrancaError } from '../errors.ts'
import type { LeaderHint } from '../transport/link.ts'

export interface SessionEvents {
  /**
   * Emitted when the connection to the leader breaks. The session is not lost yet: requests wait, and all its resources
   * stay held.
   */
  uncertain: [error: Error]
  /** Emitted when the session is connected again, and all outstanding requests have been sent again. */
  resumed: []
  /** Emitted each time the session is opened or resumed at a leader. The argument identifies that leader. */
  leader: [leader: LeaderHint]
  /**
   * Emitted when the cluster has not responded for a long time. Unless it responds within `remainingMs`, the session is
   * lost. `remainingMs` is 0 if the machine has just woken from sleep.
   */
  atRisk: [remainingMs: number]
  /**
   * Emitted when the background release of a license (`releaseSoon`) fails: the license was no longer held, or the
   * response cannot be decoded.
   */
  unreturned: [error: TrancaError, license: { readonly owner: string; readonly grant: number }]
  /**
   * Emitted when an administrator takes a lock, a record code or semaphore permits away from an owner. The event is not
   * emitted if the session had no connection at that moment. The `signal` of the lost resource fires in either case.
   */
  taken: [what: Taken]
  /**
   * Emitted when the session is lost. Treat everything that the session held as lost. The session cannot be used again.
   */
  lost: [error: SessionLostError]
  /** Emitted when this program has closed the session. The session cannot be used again. */
  closed: []
  /** @internal Emitted each time the credential's limit of sessions keeps the session from opening. */
  limitReached: []
}

export interface Taken {
  readonly kind: 'lock' | 'code' | 'semaphore'
  readonly name: string
  readonly owner: string
  /** The reason that the administrator gave for taking the resource away. */
  readonly reason: string
}

export type SessionStatus = 'opening' | 'live' | 'uncertain' | 'ended'
