import type { Refusal, Result } from '@tranca/ledger'
import type { OperationName } from '@tranca/protocol'
import type { Connection } from './connection.ts'
import type { CredentialChecks } from './credential-checks.ts'
import type { HubState } from './hub-state.ts'

/** Passes results to the connections that asked for them. */
export class Answers {
  readonly #hub: HubState
  readonly #credentials: CredentialChecks

  constructor(hub: HubState, credentials: CredentialChecks) {
    this.#hub = hub
    this.#credentials = credentials
  }

  /** The way of every answer: what it means for this node, then to the connection, which sends it with others of its turn. */
  send(connection: Connection, operation: OperationName, id: number, result: Result): void {
    if (result.ok) return connection.answer(operation, id, result.value)
    // A revoked client must not think that its session has merely expired.
    if (result.cause === 'sessionUnknown' && this.#credentials.shutOut(connection)) return
    if (!connection.isClosed) this.#countDenial(operation, result)
    connection.refuse(id, result.cause, result.detail)
  }

  /** The mark goes first, so a client that has seen the answer can prove it. */
  sendWithMark(connection: Connection, operation: OperationName, id: number, result: Result): void {
    if (connection.keepsMarks) connection.sendMark(this.#hub.services.marks?.mark())
    this.send(connection, operation, id, result)
  }

  #countDenial(operation: OperationName, { cause, detail }: Refusal): void {
    const isLicense = operation === 'license.checkout' || operation === 'license.lease'
    // A bundle may fail for other parts; only licenses say what was tried.
    if (isLicense || (operation === 'bundle' && 'tried' in detail))
      this.#hub.services.licenseDenied(cause, detail.installation === 'homologation')
  }
}
