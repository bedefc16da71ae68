import { type HeldLossReason, isRevocation, lossError, reasonOf } from '../holding/loss.ts'
import type { Grant, GrantStatus, LicenseOptions, Wanted } from '../licenses/license.ts'
import type { CallOptions } from '../session/caller.ts'
import type { Session } from '../session/session.ts'

/**
 * A license grant that stays held while the cluster is unreachable. If its session was lost, or the license was granted
 * without the cluster, the license is checked out again when the cluster returns.
 */
export class EmergencyAwareGrant {
  readonly owner: string
  /**
   * The `Grant` object that the application holds. Its fields are updated each time that
   * the license is checked out from the cluster again.
   */
  view: Grant | undefined
  readonly #wanted: Wanted
  readonly #options: LicenseOptions
  readonly #ended = new AbortController()
  readonly #returned: (() => void) | undefined
  #grant: Grant | undefined
  #lossReason: HeldLossReason | undefined

  /**
   * @param asked the license request and its result. `grant` is undefined if the license was granted without the
   *   cluster. `returned` is called if such a license is released before the cluster is back.
   */
  constructor(
    owner: string,
    asked: { wanted: Wanted; options: LicenseOptions; grant: Grant | undefined; returned?: () => void },
  ) {
    this.#returned = asked.returned
    this.owner = owner
    this.#wanted = asked.wanted
    // Drop the wait options from the stored request. The check-out after an outage must not wait for a free unit,
    // because the whole program would be blocked until another user releases one.
    const { deadlineMs: _, signal: __, waitMs: ___, ...options } = asked.options
    this.#options = options
    if (asked.grant !== undefined) this.#hold(asked.grant)
  }

  /** The status of the cluster's grant, or `emergency` if the license was granted without the cluster. */
  get status(): GrantStatus | 'emergency' {
    return this.#grant?.status ?? 'emergency'
  }

  /**
   * @internal The cluster's current grant for this license. It is undefined if the cluster has granted none yet, or if
   *   that grant or its session has ended.
   */
  get live(): Grant | undefined {
    return this.#grant?.signal.aborted ? undefined : this.#grant
  }

  /** True until the license is released or lost. It stays true during an outage of the cluster. */
  get isHeld(): boolean {
    return !this.#ended.signal.aborted
  }

  /**
   * The reason why the license was lost, or undefined if it was not lost. `expired` means that the day of the emergency
   * key is over, or that the cluster refused a new check-out because its license key has expired.
   */
  get lossReason(): HeldLossReason | undefined {
    return this.#lossReason
  }

  /** Fires when the license is no longer held. */
  get signal(): AbortSignal {
    return this.#ended.signal
  }

  /**
   * Releases the license. If the session was lost in an outage, no request is sent, because the cluster frees the units
   * of a lost session by itself.
   */
  async release(options: CallOptions = {}): Promise<void> {
    if (this.#ended.signal.aborted) return
    this.#ended.abort()
    if (this.#grant === undefined) this.#returned?.()
    await this.live?.release(options)
  }

  /**
   * @internal Ends this grant locally, because its owner is releasing all that it holds. Sends no request: the owner
   *   sends one for everything.
   */
  endWithOwner(): void {
    this.end(lossError('license', this.#grant?.grant ?? 0, 'ownerReleased'))
    if (this.#grant === undefined) this.#returned?.()
  }

  /**
   * Checks the license out again in `session`, after the previous session was lost or the license was granted without
   * the cluster. Does nothing if the cluster's grant is still valid.
   */
  async takeAnew(session: Session): Promise<void> {
    if (this.live !== undefined) return
    const grant = await session.owner(this.owner).license(this.#wanted, this.#options)
    if (this.#ended.signal.aborted) grant.releaseSoon()
    else this.#hold(grant)
  }

  /**
   * Stores the cluster's grant for this license. If the cluster later revokes that grant, the license ends and is not
   * checked out again.
   */
  #hold(grant: Grant): void {
    this.#grant = grant
    if (this.view !== undefined) Object.assign(this.view, grant)
    const { signal } = grant
    const onAbort = (): void => {
      if (isRevocation(signal.reason)) this.end(signal.reason)
    }
    if (signal.aborted) onAbort()
    else signal.addEventListener('abort', onAbort, { once: true })
  }

  end(reason: unknown): void {
    if (this.isHeld) this.#lossReason = reasonOf(reason)
    this.#ended.abort(reason)
  }
}
