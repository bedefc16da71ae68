import { createConnection } from 'node:net'

/**
 * Connects to a member's port, sends nothing, and closes its own half of the connection. A kernel never closes the other
 * half by itself, so `noted` means that the member's process has accepted the connection.
 *
 * @param address an IP address with a port, as a socket reports it
 * @returns a function that cancels the knock
 */
export function knock(address: string, noted: () => void): () => void {
  const colon = address.lastIndexOf(':')
  const host = address.slice(0, colon).replace(/^\[|\]$/g, '')
  const socket = createConnection({ host, port: Number(address.slice(colon + 1)) })
  // A refusal or a reset proves nothing, and counts like silence.
  socket.on('error', () => undefined)
  socket.once('end', noted).resume().end()
  return () => void socket.off('end', noted).destroy()
}
