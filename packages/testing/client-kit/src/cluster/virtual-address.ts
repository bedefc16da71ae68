import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import type { KitCluster } from './kit-cluster.ts'

/** What arrived on a new connection: its end without a byte, or the first bytes of a greeting. */
type Arrival = 'knock' | 'greeting'

/** One address in front of the nodes, which passes each new connection to the node that has the address. */
export class VirtualAddress {
  /** The connections that have come since the last `freeze` or `moveTo`. */
  arrivals: Arrival[] = []
  readonly #cluster: KitCluster
  readonly #server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => this.#accept(socket))
  readonly #sockets = new Set<Socket>()
  /** The node that has the address, or undefined while it is at a frozen node. */
  #holder: number | undefined = 0

  private constructor(cluster: KitCluster) {
    this.#cluster = cluster
  }

  /** The first node has the address. The members' own addresses lead nowhere, as behind a firewall. */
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

  /** All connections fall silent permanently. New ones are accepted, and get no answer either. */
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
