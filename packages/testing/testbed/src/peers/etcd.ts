import { join } from 'node:path'
import { choosePorts, type DevHost } from '@tranca/dev-cluster'
import { request } from '../http/request.ts'
import { readTls, type TlsFiles, tlsToEnv } from '../tls.ts'
import { runCommand } from './command.ts'
import { limits } from './limits.ts'
import { isBuilt, sourceOf } from './load-source.ts'
import { openMembers } from './members.ts'
import { LOAD_TLS, type Peer, type PeerServers } from './peer.ts'
import { PeerServer } from './server.ts'

/** Three members with the default settings. The clients use etcd's own Go library. */
export const etcd: Peer = {
  name: 'etcd',
  needsPackages: true,
  works: {
    lock: 'Lock and Unlock of a concurrency.Mutex',
    sequence: 'Put of one key, the revision is the number',
    'hand-over': 'one concurrency.Mutex',
  },
  build: async (directory, signal) => {
    const source = sourceOf('etcd/load.go')
    const program = join(directory, 'etcd-load')
    if (!isBuilt(program, source)) {
      // Debian's packages are a GOPATH; nothing is downloaded.
      const env = {
        GO111MODULE: 'off',
        GOPATH: '/usr/share/gocode',
        GOCACHE: join(directory, 'go-cache'),
        GOFLAGS: '',
      }
      const timeoutMs = limits.buildTimeoutMs
      await runCommand(['go', 'build', '-o', program, source], { env, timeoutMs, signal })
    }
    return [program]
  },
  ...startWith([]),
}

/** Heartbeats and elections as short as on a good network. */
export const tunedEtcd: Peer = {
  ...etcd,
  ...startWith(['--heartbeat-interval', '20', '--election-timeout', '200']),
}

function startWith(extra: readonly string[]): Pick<Peer, 'start' | 'startOn'> {
  return {
    start: (directory, signal, tls) => startEtcd(directory, extra, signal, tls),
    startOn: (hosts, directory, signal, tls) => startEtcd(directory, extra, signal, tls, hosts),
  }
}

/** @param extra arguments of each member */
async function startEtcd(
  directory: string,
  extra: readonly string[],
  signal: AbortSignal,
  tls: TlsFiles | undefined,
  hosts: readonly DevHost[] = [],
): Promise<PeerServers> {
  const host = (position: number): string =>
    `${tls ? 'https' : 'http'}://${hosts[position]?.address ?? '127.0.0.1'}`
  const secure =
    tls === undefined
      ? []
      : ['--', '--peer-'].flatMap((to) => [
          `${to}cert-file=${tls.cert}`,
          `${to}key-file=${tls.key}`,
          `${to}trusted-ca-file=${tls.ca}`,
          `${to}client-cert-auth`,
        ])
  const ports = await choosePorts('free', 3)
  const names = ports.map((_, position) => `etcd${position + 1}`)
  const urls = ports.map(({ client }, position) => `${host(position)}:${client}`)
  const cluster = ports.map(({ peer }, position) => `${names[position]}=${host(position)}:${peer}`).join(',')
  const startMember = (position: number): PeerServer => {
    const name = names[position]!
    const url = urls[position]!
    const peerUrl = `${host(position)}:${ports[position]!.peer}`
    const options = {
      name,
      'data-dir': join(directory, name),
      'listen-client-urls': url,
      'advertise-client-urls': url,
      'listen-peer-urls': peerUrl,
      'initial-advertise-peer-urls': peerUrl,
      'initial-cluster': cluster,
      'initial-cluster-state': 'new',
      logger: 'zap',
      'log-level': 'error',
    }
    const args = Object.entries(options).flatMap(([option, value]) => [`--${option}`, value])
    const command = [...(hosts[position]?.command ?? []), 'etcd', ...args, ...secure, ...extra]
    return new PeerServer({ name, command, directory, logFile: join(directory, `${name}.log`) })
  }
  return openMembers({
    count: ports.length,
    startMember,
    isReady: async (position) => (await statusOf(urls[position]!, tls)).leader !== undefined,
    isLeader: async (position) => {
      const { leader, member } = await statusOf(urls[position]!, tls)
      return leader !== undefined && leader === member
    },
    about: async () => ({
      version: (await statusOf(urls[0]!, tls)).version ?? 'unknown',
      settings: ['three members', extra.length === 0 ? 'settings as shipped' : extra.join(' ')].join(', '),
      addresses: urls.join(','),
      env: tlsToEnv(LOAD_TLS, tls),
    }),
    // This is 1.5 times as fast as with all members, because followers pass writes on to the leader.
    leaderAddress: (position) => urls[position]!,
    signal,
  })
}

interface Status {
  readonly member?: string | undefined
  readonly leader?: string | undefined
  readonly version?: string | undefined
}

/** The status of a member (etcd's gRPC gateway, `/v3/maintenance/status`); empty until it knows a leader. */
async function statusOf(url: string, tls: TlsFiles | undefined): Promise<Status> {
  try {
    const response = await request(`${url}/v3/maintenance/status`, {
      ...readTls(tls),
      agent: false,
      method: 'POST',
      body: '{}',
      signal: AbortSignal.timeout(1_000),
    })
    const { leader, version, header } = JSON.parse(response.text) as {
      leader?: string
      version?: string
      header?: { member_id?: string }
    }
    return leader === undefined || leader === '0' ? {} : { leader, version, member: header?.member_id }
  } catch {
    return {}
  }
}
