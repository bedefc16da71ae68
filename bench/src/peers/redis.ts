import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { choosePorts } from '@tranca/dev-cluster'
import { runCommand } from '@tranca/testbed/peers/command'
import { limits } from '@tranca/testbed/peers/limits'
import { isBuilt } from '@tranca/testbed/peers/load-source'
import { LOAD_TLS, type Peer } from '@tranca/testbed/peers/peer'
import { answersOn } from '@tranca/testbed/peers/probe'
import { PeerServer } from '@tranca/testbed/peers/server'
import { tlsToEnv } from '@tranca/testbed/tls'

/**
 * One server that writes to disk before it answers. A user might choose it instead of a cluster. The clients use
 * hiredis.
 */
export const redis: Peer = {
  name: 'redis',
  needsPackages: true,
  works: {
    lock: 'SET NX PX, and a script that compares and deletes',
    sequence: 'INCR',
  },
  build: async (directory, signal) => {
    const source = fileURLToPath(new URL('../../../peers/redis/load.c', import.meta.url))
    const program = join(directory, 'redis-load')
    if (!isBuilt(program, source)) {
      const command = ['cc', '-O2', '-Wall', '-o', program, source, '-lhiredis', '-lssl']
      await runCommand(command, { timeoutMs: limits.buildTimeoutMs, signal })
    }
    return [program]
  },
  start: async (directory, signal, tls) => {
    const [ports] = await choosePorts('free', 1)
    const port = ports!.client
    const options = {
      port: tls ? '0' : String(port),
      ...(tls && {
        'tls-port': String(port),
        'tls-cert-file': tls.cert,
        'tls-key-file': tls.key,
        'tls-ca-cert-file': tls.ca,
      }),
      bind: '127.0.0.1',
      dir: directory,
      appendonly: 'yes',
      appendfsync: 'always',
      save: '',
    }
    const args = Object.entries(options).flatMap(([option, value]) => [`--${option}`, value])
    const server = new PeerServer({
      name: 'redis',
      command: ['redis-server', ...args],
      directory,
      logFile: join(directory, 'redis.log'),
    })
    try {
      await server.whenReady(async () => (await answersOn(port, 'PING\r\n', tls)).startsWith('+PONG'), signal)
    } catch (error) {
      await server.kill()
      throw error
    }
    const printed = await answersOn(port, 'INFO server\r\n', tls)
    return {
      version: /redis_version:(\S+)/.exec(printed)?.[1] ?? 'unknown',
      settings: 'one server, appendfsync always',
      addresses: `127.0.0.1:${port}`,
      fastAddresses: async () => `127.0.0.1:${port}`,
      env: tlsToEnv(LOAD_TLS, tls),
      pids: () => [server.pid!],
      close: () => server.kill(),
    }
  },
}
