import { type IncomingMessage, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { limits } from '../limits.ts'

/**
 * Returns true if a request that offers an upgrade is a WebSocket handshake. A server may ignore other upgrade offers
 * (RFC 9110, 7.8), such as the `h2c` that Java's client sends with every request.
 */
export function isHandshake({ method, headers }: IncomingMessage): boolean {
  return method === 'GET' && /(?:^|,)\s*websocket\s*(?:,|$)/i.test(headers.upgrade ?? '')
}

/**
 * Creates an ordinary HTTP response on the socket of a WebSocket handshake, for the case that the handshake is refused.
 * The response emits `close` when the connection closes, also if the connection became a WebSocket tunnel.
 */
export function handshakeResponse(request: IncomingMessage, head: Buffer): ServerResponse {
  const { socket } = request
  const response = new ServerResponse(request)
  response.shouldKeepAlive = false
  response.assignSocket(socket)
  response.on('finish', () => socket.destroySoon())
  socket.on('drain', () => response.emit('drain'))
  socket.on('error', () => socket.destroy())
  // Close the socket when the caller half-closes it. The HTTP server would leave the connection open, and the
  // connection would keep its license unit. TCP keep-alive is enabled for the same reason, in case the caller's machine
  // dies.
  socket.on('end', () => socket.destroySoon())
  socket.setKeepAlive(true, limits.webSocketProbeMs)
  socket.unshift(head)
  return response
}

/**
 * Sends the service's `101 Switching Protocols` response to the caller, and then pipes all bytes in both directions
 * until one side closes.
 */
export function joinTunnel(caller: Socket, { rawHeaders }: IncomingMessage, service: Socket): void {
  if (caller.destroyed) return void service.destroy()
  const lines = rawHeaders.map((text, at) => (at % 2 === 0 ? `${text}: ` : `${text}\r\n`))
  caller.write(`HTTP/1.1 101 Switching Protocols\r\n${lines.join('')}\r\n`, 'latin1')
  caller.on('close', () => service.destroy())
  service.on('close', () => caller.destroySoon())
  caller.pipe(service).pipe(caller)
}
