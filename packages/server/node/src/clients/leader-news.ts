import type { Cancel } from '../environment/clock.ts'
import { limits } from '../limits.ts'
import type { LeaderHint } from '../parts/address-book.ts'
import type { Connection } from './connection.ts'
import type { HubState } from './hub-state.ts'

/** Notifies clients of the current leader, of an upcoming transfer of leadership, and of the members' addresses. */
export class LeaderNews {
  readonly #hub: HubState
  /** The connections that have not yet been notified of the latest leader change. */
  readonly #notYetNotified = new Set<Connection>()
  #cancelNews: Cancel | undefined
  /** The members' addresses as last sent to the clients, joined into one string. */
  #announcedMembers = ''

  constructor(hub: HubState) {
    this.#hub = hub
  }

  stop(): void {
    this.#cancelNews?.()
  }

  forget(connection: Connection): void {
    this.#notYetNotified.delete(connection)
  }

  /**
   * Notifies the clients of a leader change. If this node is neither the old nor the new leader, it notifies its
   * standby (idle) connections only after a delay. The new leader notifies the same clients sooner, and the delay
   * leaves the CPU free for the election.
   *
   * @param isOwn true if this node has begun to serve as leader, or has stopped being the leader
   */
  leaderChanged(isOwn: boolean): void {
    const mayWait = (one: Connection) => one.standsBy && !this.#hub.services.isVirtual(one.stream.local)
    for (const connection of this.#hub.connections) {
      if (mayWait(connection)) this.#notYetNotified.add(connection)
      else if (connection.principal) this.#tellLeader(connection)
    }
    if (this.#notYetNotified.size === 0) return
    if (isOwn) return this.#tellStandbys()
    const crowdMs = Math.min(this.#notYetNotified.size * limits.standbyNewsEachMs, limits.standbyNewsMsMax)
    this.#cancelNews ??= this.#hub.clock.after(Math.max(limits.standbyNewsMs, crowdMs), () => {
      this.#cancelNews = undefined
      this.#tellStandbys()
    })
  }

  /**
   * Notifies the standby (idle) connections of the leader, a limited number in each turn of the event loop. So the
   * first clients are already served while the last ones are notified.
   */
  #tellStandbys(): void {
    let left = limits.standbyNewsPerTurn
    for (const connection of this.#notYetNotified) {
      if (left-- === 0) return this.#hub.clock.endOfTurn(() => this.#tellStandbys())
      this.#tellLeader(connection)
    }
  }

  #tellLeader(connection: Connection): void {
    this.#notYetNotified.delete(connection)
    this.#hub.reception.tellLeader(connection)
  }

  /**
   * Notifies the clients with a session that this node is about to transfer leadership to `next`, and returns how many
   * were notified. A TLS handshake takes longer than the transfer, so the clients connect in advance.
   * Clients that use the virtual address (the IP address that moves with the leader) are skipped, because they have no
   * other address.
   */
  announce(next: LeaderHint): number {
    let notified = 0
    for (const connection of this.#hub.bySession.values()) {
      if (this.#hub.services.isVirtual(connection.stream.local)) continue
      connection.event({ event: 'handOver', ...next })
      notified++
    }
    return notified
  }

  /**
   * Sends the members' addresses to all clients if the list has changed. A client that has only the old addresses would
   * lose the cluster when the old members are gone. Call this method whenever the members may have changed.
   */
  membersChanged(): void {
    const members = [...this.#hub.services.memberAddresses()]
    const notified = members.join()
    if (notified === this.#announcedMembers) return
    this.#announcedMembers = notified
    for (const connection of this.#hub.connections) {
      if (connection.principal) connection.event({ event: 'members', members })
    }
  }
}
