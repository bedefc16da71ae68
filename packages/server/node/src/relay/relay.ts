import type { Clock } from '../environment/clock.ts'
import type { Stream } from '../environment/transport.ts'
import { limits } from '../limits.ts'
import { FrameKind, peerFrames } from '../peers/frames.ts'

export interface RelayPorts {
  readonly clock: Pick<Clock, 'after'>
  /**
   * Called if the connection to the leader ends or times out before the leader has responded, and before any further
   * frame of the client was forwarded. This follower then responds to the client's `hello` itself.
   */
  failed(): void
  /**
   * Called when a connection to the leader that was already in use has closed. The client's connection must then be
   * closed too.
   */
  ended(): void
  /** Called for each frame of the client that is forwarded to the leader. */
  carried(): void
  /** Called when the send buffer to the leader has drained, so that the follower can read from the client again. */
  drained(): void
}

/**
 * Relays (proxies) one client's connection through this follower to the leader. The client's frames are forwarded
 * unchanged, and the leader's responses are passed back without being parsed.
 */
export class Relay {
  readonly leader: number
  readonly #client: Stream
  readonly #upstream: Stream
  readonly #ports: RelayPorts
  readonly #cancelDeadline: () => void
  #status: 'opening' | 'open' | 'closed' = 'opening'
  #hasCarried = false

  /** @param dialMs the timeout for the leader's first response to the relayed client */
  constructor(
    leader: number,
    {
      client,
      upstream,
      dialMs,
    }: { readonly client: Stream; readonly upstream: Stream; readonly dialMs: number },
    ports: RelayPorts,
  ) {
    this.leader = leader
    this.#client = client
    this.#upstream = upstream
    this.#ports = ports
    this.#cancelDeadline = ports.clock.after(dialMs, () => {
      if (this.#status === 'opening') this.close()
    })
    upstream.onData = (chunk) => {
      if (this.#status === 'closed') return
      this.#status = 'open'
      this.#cancelDeadline()
      client.write(chunk)
      if (client.backlog > limits.clientSocketSizeMax) upstream.pause()
    }
    upstream.onDrain = () => ports.drained()
    upstream.onClose = () => this.close()
  }

  /**
   * True while the send buffer to the leader is full. The relayed client must then wait until the leader has read more.
   */
  get isFull(): boolean {
    return this.#upstream.backlog > limits.clientSocketSizeMax
  }

  /**
   * Forwards one frame of the client to the leader.
   *
   * @param body the frame without its length prefix
   */
  carry(body: Uint8Array): void {
    const length = Buffer.allocUnsafe(4)
    length.writeUInt32BE(body.length)
    this.#hasCarried = true
    this.#ports.carried()
    this.#upstream.write(peerFrames(FrameKind.relayData, [[length, body]]))
  }

  /** Resumes reading the leader's responses once the client has read enough of its send buffer. */
  clientDrained(): void {
    if (this.#client.backlog <= limits.clientSocketSizeMax) this.#upstream.resume()
  }

  close(): void {
    if (this.#status === 'closed') return
    // If the client has already sent a frame through this relay, close the client's connection even if the leader never
    // responded. The client would otherwise wait for the response to a lost request.
    const isOpen = this.#status === 'open' || this.#hasCarried
    this.#status = 'closed'
    this.#cancelDeadline()
    this.#upstream.close()
    if (isOpen) this.#ports.ended()
    else this.#ports.failed()
  }
}
