import type { Sentence } from '@tranca/tool/sentences'
import type { Stream } from '../environment/transport.ts'
import { limits } from '../limits.ts'
import { say } from '../texts/reports.ts'
import type { FrameKind } from './frames.ts'
import { type LinkPorts, PeerLink, type PeerMachine, type Trouble } from './peer-link.ts'
import { reasonWords } from './trouble-words.ts'

/** How one path to a member does. */
export interface PathState {
  readonly address: string
  readonly works: boolean
  /** What is sent goes over it. */
  readonly isUsed: boolean
  /** Why it does not work, in words. Empty: it works. */
  readonly reason: Sentence | string
}

/**
 * The connections to one member: one for each path between the two machines, and all stand all the time. What is sent
 * goes over one of them, until its answers are later than those of another: a cable that is pulled must cost less than an
 * election time-out. The first path is the one that the administrator prefers. It is used again after it was good for a
 * while.
 */
export class Paths {
  readonly id: number
  /** Not in the address book: it is called back while this connection from it stands. */
  guest: Stream | undefined
  readonly #links: readonly PeerLink[]
  #used: PeerLink
  /** What was sent last went over this one. */
  #sentOver: PeerLink | undefined

  constructor(options: {
    id: number
    /** For each path the addresses where the member may be, the likeliest first. */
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

  /** Where the member is reached, or is looked for. */
  get address(): string {
    return this.#choose().address
  }

  get isAccepted(): boolean {
    return this.#links.some((link) => link.isAccepted)
  }

  /** The member itself has answered within the last beats: a connection also stands for a while after a cable was pulled. */
  get answers(): boolean {
    return this.#links.some((link) => link.isAccepted && link.behind <= limits.lateBeats)
  }

  /** Why addresses are of no use. */
  get troubles(): ReadonlyMap<string, Trouble> {
    return new Map(this.#links.flatMap((link) => [...link.troubles]))
  }

  /** The slowest path decides how long probes wait. */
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

  /** @param places as many as before */
  setPlaces(places: readonly (readonly string[])[]): void {
    for (const [at, link] of this.#links.entries()) link.setAddresses(places[at]!)
  }

  /**
   * Sends frames in one write. False: the other end is not there or does not keep up; or the path is another one than
   * before, and what was sent last may be lost.
   */
  send(kind: FrameKind, bodies: readonly (readonly Uint8Array[])[]): boolean {
    const before = this.#sentOver ?? this.#used
    const link = this.#choose()
    this.#sentOver = link
    return link.send(kind, bodies) && link === before
  }

  /** A process has taken the last call. */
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
