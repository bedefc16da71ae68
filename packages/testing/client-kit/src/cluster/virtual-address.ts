import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import type { KitCluster } from './kit-cluster.ts'

/**
 * How a client used a new connection to the proxy: it closed the connection without sending a byte (`knock`), or it
 * began the protocol's handshake (`greeting`).
 */
type Arrival = 'knock' | 'greeting'

/** A proxy that simulates a virtual address. It forwards each new connection to the node that currently has the address. */
export class VirtualAddress {
  /** The connections that have come since the last `freeze` or `moveTo`. */
  arrivals: Arrival[] = []
  readonly #cluster: KitCluster
  readonly #server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => this.#accept(socket))
  readonly #sockets = new Set<Socket>()
  /** The index of the node to which the proxy forwards new connections, or undefined while it simulates a hung node. */
  #holder: number | undefined = 0

  private constructor(cluster: KitCluster) {
    this.#cluster = cluster
  }

  /**
   * Starts a proxy that simulates a virtual IP address, and at first forwards connections to the cluster's first node.
   * The nodes' own addresses are unreachable for the client, as behind a firewall.
   */
  static async start(cluster: KitCluster): Promise<VirtualAddress> {
    const virtual = new VirtualAddress(cluster)
    await new Promise<void>((resolve) => virtual.#server.listen(0, '127.0.0.1', resolve))
    cluster.virtualAddress = virtual.address
    cluster.name([])
    return virtual
  }

  get address(): string {
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`
  }

  /** Stops forwarding on all open connections permanently. New connections are accepted, but get no answer either. */
  freeze(): void {
    this.moveTo(undefined)
    for (const socket of this.#sockets) socket.unpipe()
  }

  moveTo(node: number | undefined): void {
    this.#holder = node
    this.arrivals = []
  }

  close(): void {
    this.#server.close()
    for (const socket of this.#sockets) socket.destroy()
  }

  #accept(socket: Socket): void {
    const { arrivals } = this
    this.#keep(socket)
    socket.once('data', () => arrivals.push('greeting'))
    socket.once('end', () => socket.bytesRead === 0 && arrivals.push('knock'))
    if (this.#holder === undefined) return
    const { port } = this.#cluster.nodes[this.#holder]!.server.address() as AddressInfo
    socket.pipe(this.#keep(connect({ host: '127.0.0.1', port, noDelay: true }))).pipe(socket)
  }

  #keep(socket: Socket): Socket {
    this.#sockets.add(socket)
    return socket.on('error', () => undefined)
  }
}
