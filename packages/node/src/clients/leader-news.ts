import type { Cancel } from '../environment/clock.ts'
import { limits } from '../limits.ts'
import type { LeaderHint } from '../parts/address-book.ts'
import type { Connection } from './connection.ts'
import type { HubState } from './hub-state.ts'

/** Tells clients which member leads, which one will, and which members there are. */
export class LeaderNews {
  readonly #hub: HubState
  /** Connections that have not heard of the last change of the leader. */
  readonly #untold = new Set<Connection>()
  #cancelNews: Cancel | undefined
  /** The members' addresses as told last. */
  #membersTold = ''

  constructor(hub: HubState) {
    this.#hub = hub
  }

  stop(): void {
    this.#cancelNews?.()
  }

  forget(connection: Connection): void {
    this.#untold.delete(connection)
  }

  /**
   * A connection that only stands by hears a moment later about other members: the new leader tells its client first, and
   * until then the election needs the processor.
   *
   * @param isOwn this node has begun to serve, or has ceased to lead
   */
  leaderChanged(isOwn: boolean): void {
    const mayWait = (one: Connection) => one.standsBy && !this.#hub.services.isVirtual(one.stream.local)
    for (const connection of this.#hub.connections) {
      if (mayWait(connection)) this.#untold.add(connection)
      else if (connection.principal) this.#tellLeader(connection)
    }
    if (this.#untold.size === 0) return
    if (isOwn) return this.#tellStandbys()
    const crowdMs = Math.min(this.#untold.size * limits.standbyNewsEachMs, limits.standbyNewsMsMax)
    this.#cancelNews ??= this.#hub.clock.after(Math.max(limits.standbyNewsMs, crowdMs), () => {
      this.#cancelNews = undefined
      this.#tellStandbys()
    })
  }

  /** Some in each turn, so that the first clients are served while the last ones are told. */
  #tellStandbys(): void {
    let left = limits.standbyNewsPerTurn
    for (const connection of this.#untold) {
      if (left-- === 0) return this.#hub.clock.endOfTurn(() => this.#tellStandbys())
      this.#tellLeader(connection)
    }
  }

  #tellLeader(connection: Connection): void {
    this.#untold.delete(connection)
    this.#hub.reception.tellLeader(connection)
  }

  /**
   * This node hands leadership over in a moment. With TLS, a connection takes longer than that, so clients make it before.
   * Whoever came by the address that moves with the leader has no other one. Gives the number of those that were told.
   */
  announce(next: LeaderHint): number {
    let told = 0
    for (const connection of this.#hub.bySession.values()) {
      if (this.#hub.services.isVirtual(connection.stream.local)) continue
      connection.event({ event: 'handOver', ...next })
      told++
    }
    return told
  }

  /** To be called when the members may be others than before: those who know only the old ones would be lost with them. */
  membersChanged(): void {
    const members = [...this.#hub.services.memberAddresses()]
    const told = members.join()
    if (told === this.#membersTold) return
    this.#membersTold = told
    for (const connection of this.#hub.connections) {
      if (connection.principal) connection.event({ event: 'members', members })
    }
  }
}
