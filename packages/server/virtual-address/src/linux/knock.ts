import { createConnection, type Socket } from 'node:net'
import { limits } from '../limits.ts'
import { execute } from './command.ts'

/**
 * Connects to a member's port, sends nothing, and closes its own half of the connection. Calls `arrived` once, when the
 * member's machine is known to have the connection: the member's process has closed the other half, or, if that process
 * stalls, its kernel has acknowledged the close.
 *
 * A completed handshake is not enough. If its last packet is lost, the member never sees the connection.
 *
 * @param address an IP address with a port, as a socket reports it
 * @returns a function that cancels the knock
 */
export function knock(address: string, arrived: () => void): () => void {
  const colon = address.lastIndexOf(':')
  const host = address.slice(0, colon).replace(/^\[|\]$/g, '')
  const socket = createConnection({ host, port: Number(address.slice(colon + 1)) })
  const finish = (): void => {
    if (socket.destroyed) return
    socket.destroy()
    arrived()
  }
  const lookSoon = (): void => {
    setTimeout(async () => {
      if (socket.destroyed) return
      if (await isCloseAcknowledged(socket, address)) finish()
      else lookSoon()
    }, limits.knockLookMs)
  }
  // A refused or reset connection does not prove that the member has seen it, so errors are treated like no answer.
  socket.on('error', () => undefined)
  socket.once('connect', lookSoon).once('end', finish).resume().end()
  return () => void socket.destroy()
}

/**
 * Returns true if this machine has a working `ss` (iproute2). Without it, this process cannot tell whether the kernel
 * of a stalled member has acknowledged a knock (an empty TCP connection).
 */
export async function canKnock(): Promise<boolean> {
  return (await execute('ss', ['-V'])).error === null
}

/**
 * Asks `ss` whether the socket is in the TCP state FIN-WAIT-2, which means that the other side has acknowledged the
 * close. Node.js does not report that state.
 */
async function isCloseAcknowledged({ localPort }: Socket, address: string): Promise<boolean> {
  const withoutZone = address.replace(/%[^\]]*/, '')
  const filter = ['state', 'fin-wait-2', 'sport', '=', `:${localPort}`, 'dst', withoutZone]
  const { stdout } = await execute('ss', ['--tcp', '--numeric', ...filter])
  return stdout.includes(`:${localPort} `)
}
