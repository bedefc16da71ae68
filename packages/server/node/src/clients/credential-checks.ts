import type { Connection } from './connection.ts'
import { seenOf } from './credential-list.ts'
import type { HubState } from './hub-state.ts'

/**
 * Closes the client connections whose certificate or token is no longer valid, and reports to the ledger which
 * credential each session uses.
 */
export class CredentialChecks {
  readonly #hub: HubState

  constructor(hub: HubState) {
    this.#hub = hub
  }

  /**
   * Applies reloaded access settings. Closes the standby (idle) connections, so that their clients authenticate again
   * under the new settings, and checks the credentials of all other connections again.
   */
  accessChanged(): void {
    for (const connection of this.#hub.connections) if (connection.standsBy) connection.close()
    this.judgeAgain()
  }

  /**
   * Checks the credentials of all connections again after the configuration or the cluster's credential list has
   * changed, and closes the connections that are refused now. Also reports each open session's credential to the
   * ledger, because the session may be older than the credential list.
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

  /**
   * Closes a connection if its certificate or token is no longer valid, and returns true in that case. The client
   * learns the reason when it reconnects.
   */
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
   * Reports to the ledger which certificate or token a session uses, so that a revocation of that credential finds the
   * session.
   *
   * @param sessionKey the key from the command that opens or resumes the session, if that command was just proposed
   */
  note({ principal }: Connection, session: number, sessionKey?: Uint8Array): void {
    const replica = this.#hub.replica()
    if (
      principal?.credential === undefined ||
      replica?.ledger.sessions.serialOf(session) === principal.credential.serial
    )
      return
    const seen = seenOf(principal, this.#hub.access)
    if (seen) replica?.proposeDuty(sessionKey ? { ...seen, sessionKey } : { ...seen, session })
  }
}
