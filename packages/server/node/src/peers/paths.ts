import type { Sentence } from '@tranca/tool/sentences'
import type { Stream } from '../environment/transport.ts'
import { limits } from '../limits.ts'
import { say } from '../texts/reports.ts'
import type { FrameKind } from './frames.ts'
import { type LinkPorts, PeerLink, type PeerMachine, type Trouble } from './peer-link.ts'
import { reasonWords } from './trouble-words.ts'

/** The state of one network path to another member. */
export interface PathState {
  readonly address: string
  readonly works: boolean
  /** True if messages to the member are currently sent over this network path. */
  readonly isUsed: boolean
  /** The reason why the network path does not work. Empty if the path works. */
  readonly reason: Sentence | string
}

/**
 * The outgoing connections to one member: one for each network path between the two machines, all kept open. Messages
 * use one path until its responses lag behind those of another path, so that a pulled cable costs less than an election
 * timeout. The first path is the one that the administrator prefers. It is used again after it has worked for a while.
 */
export class Paths {
  readonly id: number
  /**
   * The incoming connection from a process that is not in the list of members. The outgoing connections to that process
   * are kept only while this connection is open. Undefined for a listed member.
   */
  guest: Stream | undefined
  readonly #links: readonly PeerLink[]
  #used: PeerLink
  /** The connection over which the last message was sent. */
  #sentOver: PeerLink | undefined

  constructor(options: {
    id: number
    /** For each network path, the addresses at which the member may be reachable, with the most likely one first. */
    places: readonly (readonly string[])[]
    guest: Stream | undefined
    ports: LinkPorts
  }) {
    const { id, places, ports } = options
    this.id = id
    this.guest = options.guest
    const isOneOfSeveral = places.length > 1
    this.#links = places.map((addresses) => new PeerLink({ id, addresses, isOneOfSeveral, ports }))
    this.#used = this.#links[0]!
  }

  /** The member's address on the network path in use: either the connected address or the one that is being tried. */
  get address(): string {
    return this.#choose().address
  }

  get isAccepted(): boolean {
    return this.#links.some((link) => link.isAccepted)
  }

  /**
   * True if the member is connected on some network path that has at most `lateBeats` unanswered pings. An open
   * connection alone proves nothing, because it stays open for a while after a cable is pulled.
   */
  get answers(): boolean {
    return this.#links.some((link) => link.isAccepted && link.behind <= limits.lateBeats)
  }

  /** The reasons why the member cannot be reached, keyed by address. */
  get troubles(): ReadonlyMap<string, Trouble> {
    return new Map(this.#links.flatMap((link) => [...link.troubles]))
  }

  /**
   * The data needed to probe the member's machine with TCP connects, or undefined if it cannot be probed. The slowest
   * network path determines how long probes wait.
   */
  get machine(): PeerMachine | undefined {
    const all = this.#links.flatMap((link) => link.machine ?? [])
    if (all.length < 2) return all[0]
    const addresses = all.flatMap((one) => one.addresses)
    return { ...all[0]!, addresses, roundTripMs: Math.max(...all.map((one) => one.roundTripMs)) }
  }

  get states(): PathState[] {
    const used = this.#choose()
    return this.#links.map((link) => ({
      address: link.address,
      works: link.isAccepted,
      isUsed: link === used && link.isAccepted,
      reason: link.isAccepted
        ? ''
        : reasonWords(link.troubles.get(link.address)?.reason ?? say('noAnswerYet')),
    }))
  }

  /**
   * Updates the addresses at which the member may be reachable.
   *
   * @param places one list of addresses for each network path; the number of paths must not change
   */
  setPlaces(places: readonly (readonly string[])[]): void {
    for (const [at, link] of this.#links.entries()) link.setAddresses(places[at]!)
  }

  /**
   * Sends frames to the member in one write. Returns false if the member is not connected or reads too slowly. Also
   * returns false if the network path has just changed, because the previous messages may be lost.
   */
  send(kind: FrameKind, bodies: readonly (readonly Uint8Array[])[]): boolean {
    const before = this.#sentOver ?? this.#used
    const link = this.#choose()
    this.#sentOver = link
    return link.send(kind, bodies) && link === before
  }

  /**
   * True if a process accepted the latest connection attempt on some network path, so that the member may still
   * respond.
   */
  get mayAnswer(): boolean {
    return this.#links.some((link) => link.isTaken)
  }

  get isSending(): boolean {
    return this.#used.isSending
  }

  beatNow(): void {
    for (const link of this.#links) link.beatNow()
  }

  callAgain(): void {
    for (const link of this.#links) link.callAgain()
  }

  greetAgain(): void {
    for (const link of this.#links) link.greetAgain()
  }

  dialSoon(): void {
    for (const link of this.#links) link.dialSoon()
  }

  renew(run: string): void {
    for (const link of this.#links) link.renew(run)
  }

  close(): void {
    for (const link of this.#links) link.close()
  }

  #choose(): PeerLink {
    const mayReturn = this.#links.find((link) => {
      return link === this.#used || (link.isAccepted && link.goodMs >= limits.pathTrustMs)
    })
    this.#used = mayReturn ?? this.#used
    for (const link of this.#links) {
      if (!link.isAccepted) continue
      if (!this.#used.isAccepted || this.#used.behind - link.behind >= limits.lateBeats) this.#used = link
    }
    return this.#used
  }
}
