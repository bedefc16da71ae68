import type { LedgerEvent } from '@tranca/ledger'
import { expect, expecting } from '@tranca/messages'
import { eventContents, type RequestOf } from '@tranca/protocol'
import { ownershipOfEvent } from '@tranca/protocol/internal'
import { limits } from '../limits.ts'
import type { Connection } from './connection.ts'
import type { HubState } from './hub-state.ts'
import type { WatchHub } from './watch-hub.ts'
import { type QuietWatch, WatchProgress } from './watch-progress.ts'

/** Handles the client requests that start and stop watches (subscriptions to ledger events). */
export class WatchRequests {
  readonly #hub: HubState
  readonly #watches: WatchHub<LedgerEvent>
  readonly #progress: WatchProgress

  constructor(hub: HubState, watches: WatchHub<LedgerEvent>) {
    this.#hub = hub
    this.#watches = watches
    this.#progress = new WatchProgress(hub.clock)
  }

  /** Schedules progress reports for the watches. Called when the ledger has a new revision. */
  moved(): void {
    this.#progress.moved()
  }

  start(connection: Connection, id: number, request: RequestOf<'watch.start'>): void {
    const { fromRevision, kinds } = request
    // Refuse a watch that names only unknown event kinds, because it would never receive an event. An unknown kind
    // beside a known one is accepted, because a member of a newer version may support it.
    if (kinds.length > 0 && !kinds.some((kind) => Object.hasOwn(eventContents, kind))) {
      const expected = expect('anyOf', { options: Object.keys(eventContents) })
      return connection.refuse(id, 'invalid', { field: 'kinds', value: kinds[0], ...expecting(expected) })
    }
    const afterRevision = fromRevision === undefined ? undefined : fromRevision - 1
    if (afterRevision !== undefined && afterRevision > this.#watches.latest) {
      return this.#startAhead(connection, id, { ...request, afterRevision })
    }
    const watch = connection.nextWatch()
    if (watch === undefined) return connection.refuse(id, 'busy', { max: limits.watchesPerConnectionMax })
    const revision = afterRevision ?? this.#watches.latest
    const deliver = (event: LedgerEvent) => {
      const { restriction } = connection
      // The client's right to this namespace was removed after the watch started. Close the connection, so that the
      // client reconnects and gets a refusal that explains why.
      if (restriction?.mayUse(event.namespace) === false) return connection.close()
      if (restriction?.maySee(ownershipOfEvent(event)) === false) return true
      quiet.knownRevision = event.revision
      connection.event({ event: 'watch', watch, change: event })
      return connection.hasRoom()
    }
    // If the watch misses events on this member, close the connection. The client then reconnects with the last
    // revision that it has seen, and another member may still have the missed events.
    const started = this.#watches.start(request, afterRevision, deliver, () => connection.close())
    if (!started.ok) return connection.refuse(id, 'compacted', { oldest: started.oldest })
    const quiet: QuietWatch = {
      knownRevision: revision,
      reached: started.reached,
      send: (reached) => connection.event({ event: 'watchProgress', watch, revision: reached }),
    }
    if (request.progress) this.#progress.add(quiet)
    const goOn = () => {
      started.goOn()
      this.#progress.moved()
    }
    const stop = () => {
      started.stop()
      this.#progress.remove(quiet)
    }
    connection.watches(watch, { ...started, goOn, stop })
    // Send the response before any event, so that the client has the watch id that the events carry.
    connection.answer('watch.start', id, { watch, revision })
    goOn()
  }

  /**
   * Handles a watch that starts after a revision that this node has not reached. This node may simply be lagging, so it
   * refuses the revision only after confirming that it is the current leader.
   */
  #startAhead(
    connection: Connection,
    id: number,
    request: RequestOf<'watch.start'> & { readonly afterRevision: number },
  ): void {
    const replica = this.#hub.replica()
    if (replica?.leadership.role !== 'leader') return this.#hub.reception.notLeader(connection, id)
    replica.read((current) => {
      if (connection.isClosed) return
      const { latest } = this.#watches
      if (!current) this.#hub.reception.notLeader(connection, id)
      else if (request.afterRevision > latest) connection.refuse(id, 'futureRevision', { latest })
      else this.start(connection, id, request)
    })
  }

  stop(connection: Connection, id: number, request: RequestOf<'watch.stop'>): void {
    const { watch } = request
    if (connection.endWatch(watch)) connection.answer('watch.stop', id, {})
    else connection.refuse(id, 'unknownWatch', { watch })
  }
}
