import { IncomingMessage, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { limits } from '../limits.ts'

const upgrades = new WeakSet<IncomingMessage>()

/**
 * A request that is an upgrade only if it opens a WebSocket. A server may ignore other offers (RFC 9110, 7.8), such as the
 * `h2c` that Java's client makes with every request. Node 20 hands all of them to the `upgrade` listener, without their
 * bodies; it decides by this property.
 */
export class GateRequest extends IncomingMessage {
  get upgrade(): boolean {
    if (!upgrades.has(this)) return false
    const offers = /(?:^|,)\s*websocket\s*(?:,|$)/i.test(this.headers.upgrade ?? '')
    return this.method === 'CONNECT' || (this.method === 'GET' && offers)
  }

  set upgrade(isOffered: boolean) {
    if (isOffered) upgrades.add(this)
  }
}

/** An ordinary answer for a handshake, in case it is refused. It closes with the connection, also after a tunnel. */
export function handshakeResponse(request: IncomingMessage, head: Buffer): ServerResponse {
  const { socket } = request
  const response = new ServerResponse(request)
  response.shouldKeepAlive = false
  response.assignSocket(socket)
  response.on('finish', () => socket.destroySoon())
  socket.on('drain', () => response.emit('drain'))
  socket.on('error', () => socket.destroy())
  // The server leaves half-closed connections open, and this one would keep its unit. So would a machine that has died.
  socket.on('end', () => socket.destroySoon())
  socket.setKeepAlive(true, limits.webSocketProbeMs)
  socket.unshift(head)
  return response
}

/** Passes on the service's acceptance, and then all bytes in both directions until one side ends. */
export function joinTunnel(caller: Socket, { rawHeaders }: IncomingMessage, service: Socket): void {
  if (caller.destroyed) return void service.destroy()
  const lines = rawHeaders.map((text, at) => (at % 2 === 0 ? `${text}: ` : `${text}\r\n`))
  caller.write(`HTTP/1.1 101 Switching Protocols\r\n${lines.join('')}\r\n`, 'latin1')
  caller.on('close', () => service.destroy())
  service.on('close', () => caller.destroySoon())
  caller.pipe(service).pipe(caller)
}
