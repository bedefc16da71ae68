import type { Change, EventKind } from '@tranca/protocol'

/**
 * A change in the ledger, which is sent to watches and to the affected session. In an event about a session, `name` is
 * the client's name. In an event about a reserved code, `name` is the code.
 */
export type LedgerEvent = Readonly<Omit<Change, 'kind'>> & {
  readonly kind: EventKind
  /**
   * The id of the revoked license grant, so that its holder can identify the grant. Only the event `license.revoked`
   * has it.
   */
  readonly grant?: number
}
