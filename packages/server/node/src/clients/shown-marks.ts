import type { RequestOf } from '@tranca/protocol'
import { limits } from '../limits.ts'
import type { Connection } from './connection.ts'
import type { HubState } from './hub-state.ts'

/**
 * Checks the marks that clients present. A mark is a signed record of how far the cluster has come, and reveals whether
 * the cluster has lost data. Only a serving leader can check marks.
 */
export class ShownMarks {
  readonly #hub: HubState
  /**
   * The marks (signed records of the cluster's progress) that each connection presented while this node was not a
   * serving leader. They are checked when the node begins to serve.
   */
  readonly #unjudged = new Map<Connection, Uint8Array[]>()

  constructor(hub: HubState) {
    this.#hub = hub
  }

  forget(connection: Connection): void {
    this.#unjudged.delete(connection)
  }

  /**
   * Checks the marks (signed records of the cluster's progress) that clients presented before this node began to serve
   * as leader. Commands that arrived earlier are still queued, so a mark that proves a loss of data takes effect before
   * them.
   */
  judge(): void {
    for (const [connection, marks] of this.#unjudged) for (const mark of marks) this.#judge(connection, mark)
    this.#unjudged.clear()
  }

  show(connection: Connection, id: number, { mark }: RequestOf<'mark.show'>): void {
    if (this.#hub.replica()?.isServing) this.#judge(connection, mark)
    else {
      const marks = [...(this.#unjudged.get(connection) ?? []), Uint8Array.from(mark)]
      this.#unjudged.set(connection, marks.slice(-limits.unjudgedMarksMax))
    }
    connection.answer('mark.show', id, {})
  }

  #judge(connection: Connection, mark: Uint8Array): void {
    if (this.#hub.services.marks?.judge(mark, connection.who)) connection.isFromCopy = true
  }
}
