import { createSocket, type Socket } from 'node:dgram'
import { createServer } from 'node:net'

/**
 * The ports to choose from. They lie below the system's range for outgoing connections. In that range, a port may be
 * taken while its server restarts, and a dial of a closed port can connect to itself.
 */
const range = { from: 12_000, to: 31_000 }
const ATTEMPTS_MAX = 200
const CLAIMS_MAX = 256

/**
 * The UDP sockets that reserve the most recently chosen TCP ports, by binding the same numbers. They keep other
 * processes from choosing a port while its server is not running.
 */
const claims: Socket[] = []

/** Returns TCP ports of loopback that are unused, and that no other caller gets while this process lives. */
export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = []
  while (ports.length < count) ports.push(await freePort())
  return ports
}

async function freePort(): Promise<number> {
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const port = range.from + Math.floor(Math.random() * (range.to - range.from))
    if ((await claimPort(port)) && (await isPortFree(port))) return port
  }
  throw new Error(`no free port found between ${range.from} and ${range.to} in ${ATTEMPTS_MAX} attempts`)
}

/** Reserves a port, so that `freePorts` returns it in no process. Returns false if it is reserved already. */
export function claimPort(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createSocket('udp4').unref()
    socket.once('error', () => socket.close(() => resolve(false)))
    socket.bind({ port, address: '127.0.0.1', exclusive: true }, () => {
      if (claims.push(socket) > CLAIMS_MAX) claims.shift()!.close()
      resolve(true)
    })
  })
}

/** Returns true if a program could listen on this TCP port of loopback. */
export function isPortFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer()
    server.once('error', () => resolve(false))
    server.listen({ port, host: '127.0.0.1', exclusive: true }, () => server.close(() => resolve(true)))
  })
}
