import type { Stream } from '../environment/transport.ts'
import { FrameKind } from '../peers/frames.ts'
import type { Principal } from '../security/access.ts'
import type { Vouched } from '../security/vouched.ts'
import { decodeIntroduction, type Introduction } from './introduction.ts'

/** A client's connection to this member: either direct, or relayed (proxied) by a follower. */
export type ClientStream = Stream | RelayedStream

/**
 * The leader's end of a client connection that a follower relays (proxies). The bytes travel in both directions over a
 * stream from that follower, whose member id is `via`.
 */
export class RelayedStream implements Stream {
  onData: ((chunk: Buffer) => void) | undefined
  onClose: ((code: string) => void) | undefined
  readonly remote: string
  readonly local: string | undefined
  readonly via: number
  /**
   * The client's identity, as verified by the follower that relays the client. Undefined if the members have no
   * certificates.
   */
  readonly principal: Principal | undefined
  readonly vouched: Vouched | undefined
  /** A relayed client has no TLS identity on the leader, because the client's TLS connection ends at the follower. */
  readonly identity = undefined
  readonly refusal = undefined
  readonly distrust = undefined
  readonly #carrier: Stream

  constructor(via: number, carrier: Stream, { remote, local, principal, vouched }: Introduction) {
    this.remote = remote
    this.local = local
    this.via = via
    this.principal = principal
    this.vouched = vouched
    this.#carrier = carrier
    const closedBefore = carrier.onClose
    carrier.onClose = (code) => {
      closedBefore?.(code)
      this.onClose?.(code)
    }
  }

  get backlog(): number {
    return this.#carrier.backlog
  }

  get isFull(): boolean {
    return this.#carrier.isFull
  }

  get onDrain(): (() => void) | undefined {
    return this.#carrier.onDrain
  }

  set onDrain(drained: (() => void) | undefined) {
    this.#carrier.onDrain = drained
  }

  write(bytes: Uint8Array): void {
    this.#carrier.write(bytes)
  }

  pause(): void {
    this.#carrier.pause()
  }

  resume(): void {
    this.#carrier.resume()
  }

  close(): void {
    this.#carrier.close()
  }
}

/**
 * Accepts the stream over which a follower relays (proxies) one client. The stream carries one `relayBegin` frame, and
 * then any number of `relayData` frames. The bytes that the leader writes to the stream reach the client unchanged.
 *
 * @param isMutual true if members authenticate each other by certificates. Only then is the client identity that the
 *   follower reports trusted.
 * @returns the handler for the stream's frames, which throws on a frame that no correct member sends
 */
export function receiveRelay(
  from: number,
  carrier: Stream,
  isMutual: boolean,
  accept: (stream: RelayedStream) => void,
): (kind: FrameKind, body: Buffer) => void {
  let stream: RelayedStream | undefined
  return (kind, body) => {
    if (stream === undefined) {
      if (kind !== FrameKind.relayBegin)
        throw new Error(`frame of kind ${kind} before a client was introduced`)
      const { principal, ...ends } = decodeIntroduction(body)
      stream = new RelayedStream(from, carrier, { ...ends, ...(isMutual && { principal }) })
      return accept(stream)
    }
    if (kind !== FrameKind.relayData) throw new Error(`frame of kind ${kind} from a client that is relayed`)
    stream.onData?.(body)
  }
}
