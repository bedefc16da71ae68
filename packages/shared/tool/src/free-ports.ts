import { createSocket, type Socket } from 'node:dgram'
import { createServer } from 'node:net'

/**
 * The system takes the source ports of outgoing connections from a range above these. A port in that range may be taken
 * while the program that listened there starts again, and a dial of a closed one can end up connected to itself.
 */
const range = { from: 12_000, to: 31_000 }
const ATTEMPTS_MAX = 200
const CLAIMS_MAX = 256

/**
 * A port is unused before its program starts, and while that program is down. So that no other process chooses it then,
 * this one holds the UDP port of the same number. These are the newest claims; they end with the process.
 */
const claims: Socket[] = []

/** TCP ports of loopback that nobody uses just now, and that no other caller gets while this process lives. */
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

/** Keeps `freePorts` of all processes from this port. False if one of them has it already. */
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

/** Whether a program could listen there on loopback. */
export function isPortFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer()
    server.once('error', () => resolve(false))
    server.listen({ port, host: '127.0.0.1', exclusive: true }, () => server.close(() => resolve(true)))
  })
}
