import type { Connection } from './connection.ts'
import { seenOf } from './credential-list.ts'
import type { HubState } from './hub-state.ts'

/** Ends the connections whose credentials count no more, and tells the ledger which credentials sessions use. */
export class CredentialChecks {
  readonly #hub: HubState

  constructor(hub: HubState) {
    this.#hub = hub
  }

  /** A connection that stands by begins anew, with what the new configuration says about its client. */
  accessChanged(): void {
    for (const connection of this.#hub.connections) if (connection.standsBy) connection.close()
    this.judgeAgain()
  }

  /**
   * The configuration or the cluster's list may refuse others than before: their connections end. When the cluster begins
   * to keep the list, it also learns who uses the sessions that are open already.
   */
  judgeAgain(): void {
    for (const connection of this.#hub.connections) {
      if (!this.shutOut(connection) && connection.session !== 0) this.note(connection, connection.session)
    }
    this.#hub.reception.certificates.forget(({ endMs, keyId = '', name, serial = '' }) => {
      return (
        this.#hub.access.whyWithdrawn({ name, role: 'monitor', credential: { serial, keyId, endMs } }) !==
        undefined
      )
    })
  }

  /** Ends a connection whose certificate or token counts no more. The client hears why when it comes back. */
  shutOut(connection: Connection): boolean {
    const { principal, session, stream } = connection
    const why =
      principal && this.#hub.access.whyWithdrawn(principal, 'via' in stream && stream.principal !== undefined)
    if (why === undefined || connection.isClosed) return false
    const isEnded = why === 'revoked' && session !== 0 && this.#hub.namespaceOf(session) === undefined
    if (isEnded) connection.event({ event: 'sessionLost', session, reason: 'revoked' })
    this.#hub.rarely.info(
      'shut out',
      { who: connection.who, why },
      'the credentials of a connection count no more',
    )
    connection.close()
    return true
  }

  /**
   * Tells the ledger with which certificate or token a session is used, so that a revocation finds it.
   *
   * @param sessionKey of a command that opens or resumes it, and that was proposed just now
   */
  note({ principal }: Connection, session: number, sessionKey?: Uint8Array): void {
    const replica = this.#hub.replica()
    if (
      principal?.credential === undefined ||
      replica?.ledger.serialOf(session) === principal.credential.serial
    )
      return
    const seen = seenOf(principal, this.#hub.access)
    if (seen) replica?.proposeDuty(sessionKey ? { ...seen, sessionKey } : { ...seen, session })
  }
}
