import type { Refusal, Result } from '@tranca/ledger'
import type { OperationName } from '@tranca/protocol'
import type { Connection } from './connection.ts'
import type { CredentialChecks } from './credential-checks.ts'
import type { HubState } from './hub-state.ts'

/** Sends the result of each request to the client connection that made the request. */
export class Answers {
  readonly #hub: HubState
  readonly #credentials: CredentialChecks

  constructor(hub: HubState, credentials: CredentialChecks) {
    this.#hub = hub
    this.#credentials = credentials
  }

  /**
   * Sends a result to a client, and counts license refusals for the metrics. The connection buffers the response, and
   * writes all responses of one turn of the event loop together.
   */
  send(connection: Connection, operation: OperationName, id: number, result: Result): void {
    if (result.ok) return connection.answer(operation, id, result.value)
    // If the session is unknown and the client's credential was revoked, close the connection instead of answering. A
    // revoked client must not conclude that its session has merely expired.
    if (result.cause === 'sessionUnknown' && this.#credentials.shutOut(connection)) return
    if (!connection.isClosed) this.#countDenial(operation, result)
    connection.refuse(id, result.cause, result.detail)
  }

  /**
   * Sends the result. A client that stores marks (signed records of how far the cluster has come) first gets the
   * current mark, so that it can prove that the cluster got as far as that result.
   */
  sendWithMark(connection: Connection, operation: OperationName, id: number, result: Result): void {
    if (connection.keepsMarks) connection.sendMark(this.#hub.services.marks?.mark())
    this.send(connection, operation, id, result)
  }

  #countDenial(operation: OperationName, { cause, detail }: Refusal): void {
    const isLicense = ['license.checkout', 'license.lease', 'seat.acquire'].includes(operation)
    // Count the refusal only if a license was refused. A bundle (several operations in one request) can also fail
    // because of another operation; only a license refusal has `tried` in its detail.
    if (isLicense || (operation === 'bundle' && 'tried' in detail))
      this.#hub.services.licenseDenied(cause, detail.installation === 'homologation')
  }
}
