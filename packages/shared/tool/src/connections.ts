import type { Server, Socket } from 'node:net'

/**
 * Returns a function that ends all connections of a server. Node's `closeAllConnections` misses WebSockets and those that are in
 * their TLS handshake, and `close` then waits for them without a limit.
 */
export function trackConnections(server: Server): () => void {
  const open = new Set<Socket>()
  server.prependListener('connection', (socket: Socket) => {
    open.add(socket)
    socket.once('close', () => open.delete(socket))
  })
  return () => {
    for (const socket of open) socket.destroy()
  }
}
