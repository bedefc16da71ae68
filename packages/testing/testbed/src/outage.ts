import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as pause } from 'node:timers/promises'
import { openAdmin } from '@tranca/client'
import { exampleKey } from '@tranca/client-kit'
import { type DevCluster, startDevCluster } from '@tranca/dev-cluster'
import { type GatewayOptions, openGateway } from '@tranca/gateway'
import { dayOf, formatKeyFile, generateKeyPair, signKey } from '@tranca/license-key'

const PROGRAM_MS = 120_000
const LOOK_MS = 250

/** What a program with a connector prints in every language. */
export const outageLines: readonly string[] = [
  'before the start: unreachable',
  'first: 000001',
  'lost: sessionLost sessionLost',
  'without the cluster: unreachable',
  'signed out',
  'committed meanwhile: 000002 confirmed',
  'next: 000003 inUse true',
  'after close: closed',
]

/**
 * Runs a program whose cluster is down at its start, and gives the lines that it printed. It finds the member in TRANCA_ADDRESSES,
 * and a separate gateway in TRANCA_URL. With `tls`, its files are in TRANCA_CA, TRANCA_CERT and TRANCA_KEY.
 * It steers with these lines, and reads a line when the step is done:
 *
 * - `?start`: the member starts, and the emergency key is removed.
 * - `?stop N`: the member is killed, once it has N sessions.
 * - `?emergency`: the gateway gets today's emergency key.
 */
export async function runThroughOutage(
  folder: string,
  [command, ...args]: readonly string[],
  { env = {}, tls = false }: { readonly env?: Readonly<Record<string, string>>; readonly tls?: boolean } = {},
): Promise<string[]> {
  const vendor = generateKeyPair()
  const [vendorPublicKey, file] = [join(folder, 'vendor.pem'), join(folder, 'today.json')]
  writeFileSync(vendorPublicKey, vendor.publicKeyPem)
  const directory = join(folder, 'outage')
  const cluster = await startDevCluster({ directory, members: 1, ports: 'free', vendorPublicKey, tls })
  const { addresses } = cluster
  const { name } = cluster.members[0]!
  const admin = openAdmin(addresses, { ...cluster.network, deadlineMs: PROGRAM_MS })
  const emergency = {
    file,
    journal: folder,
    vendorPublicKey: vendor.publicKeyPem,
    afterMs: 0,
    lookMs: LOOK_MS,
  }
  const gateway = await openGateway({ listen: '127.0.0.1:0', ...reachOf(cluster), emergency })
  const steps: Readonly<Record<string, (count: number) => Promise<void>>> = {
    '?start': async () => {
      rmSync(file, { force: true })
      await cluster.restart(name)
    },
    '?stop': async (count) => {
      while ((await admin.request({ op: 'session.list' })).sessions.length < count) await pause(LOOK_MS / 5)
      await cluster.kill(name)
    },
    '?emergency': async () => {
      const body = {
        format: 1,
        installationId: 'example-1',
        utcOffsetMinutes: 0,
        serial: 2,
        number: 1,
      } as const
      const key = signKey({ ...body, kind: 'emergency', day: dayOf(Date.now(), 0) }, vendor.privateKeyPem)
      writeFileSync(file, formatKeyFile(key))
    },
  }
  try {
    await admin.request({ op: 'key.install', file: exampleKey(vendor.privateKeyPem) })
    await cluster.kill(name)
    const places = { TRANCA_ADDRESSES: addresses.join(), TRANCA_URL: gateway.url }
    const { ca, client } = cluster.tls ?? {}
    const files = client && { TRANCA_CA: ca, TRANCA_CERT: client.cert, TRANCA_KEY: client.key }
    const child = spawn(command!, args, {
      env: { ...process.env, ...env, ...places, ...files },
      stdio: ['pipe', 'pipe', 'inherit'],
      timeout: PROGRAM_MS,
    })
    const ended = once(child, 'close')
    const lines: string[] = []
    for await (const line of createInterface({ input: child.stdout })) {
      const [word = '', count] = line.split(' ')
      const step = steps[word]
      if (step === undefined) lines.push(line)
      else await step(Number(count)).then(() => child.stdin.write('\n'))
    }
    const [code, signal] = await ended
    return code === 0 ? lines : [...lines, `the program ended with ${signal ?? code}`]
  } finally {
    await Promise.all([admin.close(), gateway.close()])
    await cluster.close()
  }
}

/** With TLS, the gateway has the member's certificate, and knows programs by theirs. */
function reachOf({
  addresses: nodes,
  members,
  tls,
}: DevCluster): Pick<GatewayOptions, 'cluster' | 'credentials'> {
  if (tls === undefined) return { cluster: { nodes } }
  const { cert, key } = tls.member(members[0]!.name)
  const options = { ca: readFileSync(tls.ca), cert: readFileSync(cert), key: readFileSync(key) }
  const files = { version: 1, options }
  // A session's key works only under the name of the certificate that opened it.
  const identify = () => ({ name: 'app', role: 'client' }) as const
  return { cluster: { nodes, tls: options }, credentials: { ...files, refresh: () => files, identify } }
}
