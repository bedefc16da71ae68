import type { Socket } from 'node:net'

/**
 * Limits the number of open connections of a server. A new connection is always accepted; above the limit, the
 * connection that was idle for the longest time is closed. So clients that connect and send nothing cannot block the
 * health checks of a load balancer.
 */
export class ConnectionLimiter {
  readonly #max: number
  /**
   * The idle connections, with the longest idle first; they are closed before the busy ones. The key is the remote
   * address and port, because TLS wraps the accepted socket in another socket object.
   */
  readonly #idle = new Map<string, Socket>()
  readonly #busy = new Map<string, Socket>()

  constructor(max: number) {
    this.#max = max
  }

  get size(): number {
    return this.#idle.size + this.#busy.size
  }

  taken(socket: Socket): void {
    const end = endOf(socket)
    this.#idle.set(end, socket)
    socket.on('close', () => {
      this.#idle.delete(end)
      this.#busy.delete(end)
    })
    if (this.size <= this.#max) return
    const [longest] = [...this.#idle, ...this.#busy]
    if (longest === undefined) return
    const [name, victim] = longest
    this.#idle.delete(name)
    this.#busy.delete(name)
    victim.destroy()
  }

  busy(socket: Socket): void {
    move(endOf(socket), this.#idle, this.#busy)
  }

  idle(socket: Socket): void {
    move(endOf(socket), this.#busy, this.#idle)
  }
}

function move(end: string, from: Map<string, Socket>, to: Map<string, Socket>): void {
  const socket = from.get(end)
  if (socket === undefined) return
  from.delete(end)
  to.set(end, socket)
}

function endOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress}:${remotePort}`
}
