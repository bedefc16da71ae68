import type { Transport, Wire } from '@tranca/client'
import { tcpTransport } from '@tranca/client/internal'

/**
 * A TCP connection that can be cut like the connection of a killed process. The other side sees that it is closed, and
 * nothing more is sent or received.
 */
export class SeverableTransport implements Transport {
  readonly #wires = new Set<Wire>()
  #severed = false

  dial(address: string, handlers: Parameters<Transport['dial']>[1]): Wire {
    if (this.#severed) throw new Error('the process is dead')
    const wire: Wire = tcpTransport.dial(address, {
      onOpen: () => handlers.onOpen(),
      onData: (chunk) => handlers.onData(chunk),
      onDrain: () => handlers.onDrain(),
      onClose: (error) => {
        this.#wires.delete(wire)
        handlers.onClose(error)
      },
    })
    this.#wires.add(wire)
    return wire
  }

  sever(): void {
    this.#severed = true
    for (const wire of this.#wires) wire.close()
    this.#wires.clear()
  }
}
