import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { choosePorts } from '@tranca/dev-cluster'
import { limits } from '@tranca/testbed/peers/limits'
import { LOAD_TLS, type Peer } from '@tranca/testbed/peers/peer'
import { answersOn } from '@tranca/testbed/peers/probe'
import { PeerServer } from '@tranca/testbed/peers/server'
import { tlsToEnv } from '@tranca/testbed/tls'
import { frameOf, REQUEST_SIZE } from './frames.ts'

const programOf = (name: string): string => fileURLToPath(new URL(name, import.meta.url))

/**
 * The limit of this machine: three Node processes that only copy the bytes of a request, sync them at the leader and
 * both followers, and answer when one follower has them. They have no Raft, ledger, sessions or checks. As in Tranca,
 * there is one entry at a time, and the next one waits for nine tenths of the clients. No service with Node and this
 * way of writing can be faster.
 */
export const bare: Peer = {
  name: 'bare',
  needsPackages: false,
  works: {
    lock: 'two requests, one after the other, whose bytes are replicated and synced, and nothing else',
    sequence: 'one such request',
  },
  build: async () => [process.execPath, programOf('load-main.js')],
  start: async (directory, signal, tls) => {
    const env = tlsToEnv(LOAD_TLS, tls)
    const ports = (await choosePorts('free', 3)).map(({ client }) => client)
    const servers: PeerServer[] = []
    const close = async (): Promise<void> => {
      await Promise.all(servers.map((server) => server.kill()))
    }
    /** Starts a server and waits until it answers. */
    const begin = async (position: number, question: Buffer, followers: readonly number[]): Promise<void> => {
      const name = `bare${position + 1}`
      const args = [join(directory, name), ports[position]!, ...followers]
      const server = new PeerServer({
        name,
        command: [process.execPath, programOf('server-main.js'), ...args.map(String)],
        directory,
        env,
        logFile: join(directory, `${name}.log`),
      })
      servers.push(server)
      await server.whenReady(async () => (await answersOn(ports[position]!, question, tls)) !== '', signal)
    }
    try {
      for (const position of [1, 2]) await begin(position, frameOf([]), [])
      // The leader answers only after a follower.
      await begin(0, Buffer.alloc(REQUEST_SIZE), ports.slice(1))
    } catch (error) {
      await close()
      throw error
    }
    return {
      version: process.version,
      settings: `three processes, O_DSYNC, pauses of at most ${limits.barePauseMs} ms`,
      addresses: `127.0.0.1:${ports[0]}`,
      fastAddresses: async () => `127.0.0.1:${ports[0]}`,
      env,
      pids: () => servers.flatMap(({ pid }) => pid ?? []),
      close,
    }
  },
}
