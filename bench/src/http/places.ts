import { type ChildProcess, fork, spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, mkdirSync, openSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { choosePorts, type DevCluster } from '@tranca/dev-cluster'
import { BIN, GatewayProcesses, POLL_MS, START_MS } from '@tranca/testbed/http/gateways'
import { products } from '@tranca/testbed/license-key'
import { installPeer } from '@tranca/testbed/peers/install'
import { adminTls, type TlsFiles, tlsToEnv } from '@tranca/testbed/tls'
import { peers } from '../peers/peers.ts'

/** Addresses of what is measured over HTTP. */
export interface HttpPlaces {
  readonly gateway: string
  /** What clients show to the gateway and to etcd. The fixed service and the gate before it have no TLS. */
  readonly tls: TlsFiles | undefined
  /** A service that answers a fixed text. */
  readonly fixed: string
  /** `tranca gate` before this service. Needs a license key. */
  readonly gate?: string | undefined
  /** The leader of an etcd, with its JSON gateway. */
  readonly etcd?: string | undefined
}

interface PlacesOptions {
  readonly isLicensed: boolean
  readonly withEtcd: boolean
  readonly signal: AbortSignal
}

/** Starts them, each in processes of its own. */
export async function openHttpPlaces(
  cluster: DevCluster,
  { isLicensed, withEtcd, signal }: PlacesOptions,
): Promise<{ readonly places: HttpPlaces; readonly close: () => Promise<void> }> {
  const ends: (() => unknown)[] = []
  const close = async (): Promise<void> => void (await Promise.all(ends.map((end) => end())))
  try {
    const gateways = await GatewayProcesses.open(cluster, 1, signal)
    ends.push(() => gateways.close())
    const service = fork(fileURLToPath(new URL('./fixed-main.js', import.meta.url)))
    ends.push(() => service.kill('SIGKILL'))
    const [port] = await once(service, 'message', { signal })
    const fixed = `http://127.0.0.1:${port}`
    const gate = isLicensed ? await startGate(cluster, { target: fixed, signal, ends }) : undefined
    const etcd = withEtcd ? await startEtcd(cluster, signal, ends) : undefined
    return { places: { gateway: gateways.urls[0]!, tls: adminTls(cluster), fixed, gate, etcd }, close }
  } catch (error) {
    await close()
    throw error
  }
}

async function startGate(
  { directory, addresses, tls }: DevCluster,
  options: { readonly target: string; readonly signal: AbortSignal; readonly ends: (() => unknown)[] },
): Promise<string> {
  const { target, signal, ends } = options
  const [ports] = await choosePorts('free', 1)
  const port = ports!.client
  const config = join(directory, 'gate.json')
  const uris = [{ path: '/', target, product: products.requests }]
  writeFileSync(config, JSON.stringify({ listen: `127.0.0.1:${port}`, uris }))
  const log = openSync(join(directory, 'gate.log'), 'a')
  const command = [BIN, 'gate', '--config', config, '--addresses', addresses.join()]
  const gate: ChildProcess = spawn(process.execPath, command, {
    env: { ...process.env, ...tlsToEnv('TRANCA', adminTls({ tls })) },
    stdio: ['ignore', log, log],
  })
  closeSync(log)
  ends.push(() => gate.kill('SIGKILL'))
  for (const endMs = performance.now() + START_MS; performance.now() < endMs;) {
    if (await isOpen(port)) return `http://127.0.0.1:${port}`
    await delay(POLL_MS, undefined, { signal })
  }
  throw new Error(`the gate did not listen within ${START_MS} ms`)
}

async function isOpen(port: number): Promise<boolean> {
  const socket = connect(port, '127.0.0.1')
  try {
    await once(socket, 'connect')
    return true
  } catch {
    return false
  } finally {
    socket.destroy()
  }
}

async function startEtcd(
  { directory: parent, tls }: DevCluster,
  signal: AbortSignal,
  ends: (() => unknown)[],
): Promise<string> {
  await installPeer(peers.etcd, signal)
  const directory = join(parent, 'etcd')
  mkdirSync(directory)
  const servers = await peers.etcd.start(directory, signal, tls && { ca: tls.ca, ...tls.member('n1') })
  ends.push(() => servers.close())
  return servers.fastAddresses(signal)
}
