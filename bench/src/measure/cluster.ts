import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { openAdmin } from '@tranca/client'
import { type DevCluster, type DevClusterOptions, startDevCluster } from '@tranca/dev-cluster'
import { START_MS } from '@tranca/testbed/http/gateways'
import { issueBenchKey } from '@tranca/testbed/license-key'
import { SoftHardlocks } from '@tranca/testbed/soft-hardlocks'
import { adminTls, type TlsFiles, tlsFromEnv } from '@tranca/testbed/tls'
import { type HttpPlaces, openHttpPlaces } from '../http/places.ts'
import type { LocalNode } from './nodes.ts'

/** The deadline of all requests to a cluster while it is measured. */
export const NAMESPACE = 'bench'

/** What a cluster has in production. Each is on unless it is false. */
export interface Protection {
  readonly tls?: boolean | undefined
  readonly hardlocks?: boolean | undefined
}

/** The cluster that is measured. */
export interface Target {
  readonly addresses: readonly string[]
  readonly tls: TlsFiles | undefined
  /** Its nodes, if they run on this machine as children of this process. */
  readonly local: () => readonly LocalNode[]
  /** What is measured over HTTP. */
  readonly http?: HttpPlaces | undefined
  /** Why it cannot serve licenses; `undefined` if it can. */
  readonly unlicensed: string | undefined
  readonly close: () => Promise<void>
}

/** A cluster that was started here. */
export interface OwnTarget extends Target {
  readonly cluster: DevCluster
}

/** A cluster that already runs. It is not changed, except for the data that the sessions of the clients leave. */
export function pointedAt(addresses: readonly string[]): Target {
  return {
    addresses,
    tls: tlsFromEnv('TRANCA'),
    local: () => [],
    unlicensed: 'the key for these rows can only be installed in a cluster that the benchmark starts',
    close: async () => undefined,
  }
}

/**
 * Three processes (or `members`) on this machine with the default settings, in a new directory under `home`. The end
 * removes the processes and the directory.
 *
 * @param isLicensed also installs a license key of the benchmark
 */
export async function startTarget(
  options: Protection & {
    readonly home: string
    readonly isLicensed: boolean
    /** With what is measured over HTTP, each in a process of its own. */
    readonly http?: boolean
    /** Also an etcd, for its JSON gateway. */
    readonly withEtcd?: boolean
    readonly signal: AbortSignal
    /** Default 3. */
    readonly members?: number
    /** Default: as shipped. */
    readonly checkpoint?: DevClusterOptions['checkpoint']
    /** The command line of another build. */
    readonly bin?: string | undefined
  },
): Promise<OwnTarget> {
  const { home, isLicensed, signal, members: count = 3, checkpoint } = options
  mkdirSync(home, { recursive: true })
  const directory = mkdtempSync(join(home, 'bench-'))
  const names = Array.from({ length: count }, (_, at) => `n${at + 1}`)
  const soft =
    options.hardlocks === false ? undefined : new SoftHardlocks(names, join(directory, 'hardlocks'))
  // It is the key that asks for hardlocks.
  const key = isLicensed || soft ? issueBenchKey(Date.now(), soft?.consent) : undefined
  const vendorPublicKey = key === undefined ? undefined : join(directory, 'vendor-public.pem')
  let cluster: DevCluster | undefined
  let http: Awaited<ReturnType<typeof openHttpPlaces>> | undefined
  const close = async (): Promise<void> => {
    await http?.close()
    await cluster?.close()
    rmSync(directory, { recursive: true, force: true })
  }
  try {
    if (vendorPublicKey !== undefined) writeFileSync(vendorPublicKey, key!.publicKeyPem)
    cluster = await startDevCluster({
      directory: join(directory, 'cluster'),
      members: count,
      checkpoint,
      ports: 'free',
      logLevel: 'warn',
      vendorPublicKey,
      tls: options.tls !== false,
      hardlockFolder: soft && ((member) => soft.folderOf(member)),
      bin: options.bin,
    })
    await cluster.whenReady({ signal, timeoutMs: START_MS })
    const { members, addresses } = cluster
    const started = cluster
    const unlicensed = key === undefined ? 'no row needs a key' : await install(key.keyFile, cluster)
    if (soft && unlicensed !== undefined) throw new Error(unlicensed)
    const withEtcd = options.withEtcd ?? false
    if (options.http) http = await openHttpPlaces(cluster, { isLicensed, withEtcd, signal })
    return {
      cluster: started,
      addresses,
      tls: adminTls(cluster),
      http: http?.places,
      local: () => members.map(({ name, pid, admin }) => ({ name, pid, admin })),
      unlicensed,
      close,
    }
  } catch (error) {
    await close()
    throw error
  }
}

/** Returns the reason if this was not possible. */
async function install(file: string, { addresses, network }: DevCluster): Promise<string | undefined> {
  const admin = openAdmin(addresses, network)
  try {
    await admin.request({ op: 'key.install', file })
    return undefined
  } catch (error) {
    return `the key could not be installed: ${error instanceof Error ? error.message : error}`
  } finally {
    await admin.close()
  }
}
