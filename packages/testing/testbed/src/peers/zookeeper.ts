import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { choosePorts, type MemberPorts } from '@tranca/dev-cluster'
import { readTls, type TlsFiles } from '../tls.ts'
import { runCommand } from './command.ts'
import { limits } from './limits.ts'
import { isBuilt, sourceOf } from './load-source.ts'
import { openMembers } from './members.ts'
import type { Peer } from './peer.ts'
import { answersOn } from './probe.ts'
import { PeerServer } from './server.ts'

/** The manifest of this file lists its dependencies. */
const JAR = '/usr/share/java/zookeeper.jar'
/** The manifest lacks some of Netty's, which only TLS needs. */
const CLASSES = [
  JAR,
  ...['codec', 'resolver', 'transport-native-unix-common', 'transport-classes-epoll'].map(
    (name) => `/usr/share/java/netty-${name}.jar`,
  ),
].join(':')
const MEMBERS = 3

/** Three members with the settings of Debian's example (ticks of 2 s). The clients use ZooKeeper's own Java library. */
export const zookeeper: Peer = {
  name: 'zookeeper',
  needsPackages: true,
  works: {
    lock: 'create of an ephemeral node, and delete',
    sequence: 'setData of one node, the version is the number',
    'hand-over': 'the recipe of locks: ephemeral sequential nodes, each watches the one before it',
  },
  build: async (directory, signal) => {
    const source = sourceOf('zookeeper/Load.java')
    if (!isBuilt(join(directory, 'Load.class'), source)) {
      const command = ['javac', '-cp', JAR, '-d', directory, source]
      await runCommand(command, { timeoutMs: limits.buildTimeoutMs, signal })
    }
    return ['java', '-cp', `${directory}:${CLASSES}`, 'Load']
  },
  start: async (directory, signal, tls) => {
    const stores = tls && storesOf(directory, tls)
    const ports = await choosePorts('free', MEMBERS)
    for (const position of ports.keys()) writeConfig(directory, ports, position, stores)
    return openMembers({
      count: MEMBERS,
      startMember: (position) => startMember(directory, position),
      isReady: async (position) => /^Mode: /m.test(await report(ports[position]!, tls)),
      isLeader: async (position) => /^Mode: leader/m.test(await report(ports[position]!, tls)),
      about: async () => ({
        version: /^Zookeeper version: ([^-,\s]+)/m.exec(await report(ports[0]!, tls))?.[1] ?? 'unknown',
        settings: 'three members, ticks of 2 s',
        addresses: ports.map(({ client }) => `127.0.0.1:${client}`).join(','),
        ...(stores && { env: { JAVA_TOOL_OPTIONS: clientOptions(stores) } }),
      }),
      // This is faster than with all members, because followers pass writes on to the leader.
      leaderAddress: (position) => `127.0.0.1:${ports[position]!.client}`,
      signal,
    })
  },
}

/** The settings after `ssl.` and `ssl.quorum.`. ZooKeeper wants key and certificate in one file. */
function storesOf(directory: string, tls: TlsFiles): string[] {
  const { key, cert } = readTls(tls)!
  const both = join(directory, 'key-and-certificate.pem')
  writeFileSync(both, key + cert, { mode: 0o600 })
  return [
    `keyStore.location=${both}`,
    'keyStore.type=PEM',
    `trustStore.location=${tls.ca}`,
    'trustStore.type=PEM',
  ]
}

function clientOptions(stores: readonly string[]): string {
  const secure = ['client.secure=true', 'clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty']
  return [...secure, ...stores.map((line) => `ssl.${line}`)].map((line) => `"-Dzookeeper.${line}"`).join(' ')
}

function writeConfig(
  directory: string,
  ports: readonly MemberPorts[],
  position: number,
  stores: readonly string[] | undefined,
): void {
  const number = position + 1
  const data = join(directory, `zookeeper${number}`)
  mkdirSync(data)
  writeFileSync(join(data, 'myid'), `${number}\n`)
  const port = stores ? 'secureClientPort' : 'clientPort'
  const lines = [
    'tickTime=2000',
    'initLimit=10',
    'syncLimit=5',
    `dataDir=${data}`,
    `${port}=${ports[position]!.client}`,
    `${port}Address=127.0.0.1`,
    ...(stores
      ? ['serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory', 'sslQuorum=true']
      : []),
    ...(stores ?? []).flatMap((line) => [`ssl.${line}`, `ssl.quorum.${line}`]),
    // More than the default limit of clients for one address.
    'maxClientCnxns=0',
    'admin.enableServer=false',
    '4lw.commands.whitelist=srvr',
    ...ports.map(({ peer, admin }, other) => `server.${other + 1}=127.0.0.1:${peer}:${admin}`),
  ]
  writeFileSync(join(data, 'zoo.cfg'), `${lines.join('\n')}\n`)
}

function startMember(directory: string, position: number): PeerServer {
  const name = `zookeeper${position + 1}`
  const data = join(directory, name)
  const main = 'org.apache.zookeeper.server.quorum.QuorumPeerMain'
  return new PeerServer({
    name,
    command: ['java', '-cp', CLASSES, main, join(data, 'zoo.cfg')],
    directory: data,
    logFile: join(directory, `${name}.log`),
  })
}

/** The four-letter word `srvr`; empty until the member serves. */
function report({ client }: MemberPorts, tls: TlsFiles | undefined): Promise<string> {
  return answersOn(client, 'srvr', tls)
}
