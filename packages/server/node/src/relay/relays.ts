import { encodeRequest, type RequestOf, Writer } from '@tranca/protocol'
import type { Clock } from '../environment/clock.ts'
import type { Stream } from '../environment/transport.ts'
import { limits } from '../limits.ts'
import { FrameKind, peerFrame } from '../peers/frames.ts'
import type { PeerHub } from '../peers/peer-hub.ts'
import type { Principal } from '../security/access.ts'
import type { Vouched } from '../security/vouched.ts'
import { encodeIntroduction } from './introduction.ts'
import { Relay } from './relay.ts'

/**
 * A client that asks this follower to relay (proxy) it to the leader: its connection, its identity, its `hello`
 * request, and the callbacks for the outcome.
 */
export interface Applicant {
  readonly stream: Stream
  readonly principal: Principal
  readonly vouched?: Vouched | undefined
  readonly id: number
  readonly hi: RequestOf<'hello'>['hi']
  /** Called if the leader did not respond. This follower then responds to the client itself. */
  failed(): void
  /** Called when the connection to the leader has closed. The client's connection must then be closed too. */
  ended(): void
  /** Called when the send buffer to the leader has drained, so that the follower can read from the client again. */
  drained(): void
}

/**
 * The clients that this follower relays (proxies) to the leader, because they can reach this follower but not the
 * leader.
 *
 * The follower authenticates each client. The leader trusts that result if members authenticate each other by
 * certificates. Without certificates, the client's token is forwarded with the `hello` request, and the leader checks
 * the token again.
 */
export class Relays {
  readonly #peers: Pick<PeerHub, 'openStream'>
  readonly #clock: Clock
  readonly #isMutual: boolean
  readonly #relays = new Set<Relay>()
  /** The total number of client frames that this member has relayed to a leader. */
  requests = 0
  /**
   * The number of consecutive attempts to relay a client that the current leader has not answered. Each failure doubles
   * the timeout of the next attempt, because a handshake may be slow.
   */
  #failedAttempts = 0

  constructor(options: { peers: Pick<PeerHub, 'openStream'>; clock: Clock; isMutual: boolean }) {
    this.#peers = options.peers
    this.#clock = options.clock
    this.#isMutual = options.isMutual
  }

  get count(): number {
    return this.#relays.size
  }

  /**
   * Starts to relay (proxy) a client to the leader.
   *
   * @returns undefined if the limit on relayed clients is reached, or no stream to the leader can be opened
   */
  begin(leader: number, client: Applicant): Relay | undefined {
    if (this.#relays.size >= limits.relaysMax) return undefined
    const upstream = this.#peers.openStream(leader, FrameKind.relayHello, (stream) =>
      stream.write(this.#openingFrames(client)),
    )
    if (upstream === undefined) return undefined
    const dialMs = Math.min(
      limits.helloTimeoutMs,
      limits.relayDialMs * 2 ** Math.min(this.#failedAttempts, 16),
    )
    const relay: Relay = new Relay(
      leader,
      { client: client.stream, upstream, dialMs },
      {
        clock: this.#clock,
        carried: () => {
          this.requests++
          this.#failedAttempts = 0
        },
        drained: () => client.drained(),
        failed: () => {
          this.#failedAttempts++
          this.#relays.delete(relay)
          client.failed()
        },
        ended: () => {
          this.#relays.delete(relay)
          client.ended()
        },
      },
    )
    this.#relays.add(relay)
    return relay
  }

  /**
   * Handles a change of leader: closes all relayed connections to any other member, so that their clients search for
   * the new leader.
   */
  leaderIs(leader: number): void {
    this.#failedAttempts = 0
    for (const relay of [...this.#relays]) if (relay.leader !== leader) relay.close()
  }

  #openingFrames({ stream, principal, vouched, id, hi }: Applicant): Buffer {
    const { remote, local } = stream
    const { role, name, credential } = principal
    const introduction = encodeIntroduction({
      ...(this.#isMutual && { principal: { role, name, ...(credential && { credential }) } }),
      ...(vouched && { vouched }),
      remote: remote.slice(0, limits.relayAddressLengthMax),
      ...(local !== undefined && { local }),
    })
    const hello = new Writer()
    const { auth, relay: _, ...rest } = hi
    encodeRequest(hello, 'hello', id, [], { hi: { ...rest, ...(!this.#isMutual && { auth }) } })
    return Buffer.concat([
      peerFrame(FrameKind.relayBegin, introduction),
      peerFrame(FrameKind.relayData, hello.take()),
    ])
  }
}
