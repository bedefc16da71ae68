import { once } from 'node:events'
import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { type ConnectorOptions, openAdmin } from '@tranca/client'
import { formatKeyFile, generateKeyPair, signKey } from '@tranca/license-key'
import { exampleLicense } from '@tranca/license-key/example'
import type { Test } from 'tap'
import type { GateUri } from '../src/gate/config.ts'
import { type GateConfig, openGate } from '../src/index.ts'
import { startPlace } from './kit.ts'

export const REST = 4_199
export const DESKTOP = 4_001
export const ONE = 4_002
const product = (id: number, quantity: number) =>
  ({ id, name: `P${id}`, nature: 'concurrent', quantity, consumerKey: [] }) as const
const license = exampleLicense({
  products: [product(REST, 2), product(DESKTOP, 1), product(ONE, 1)],
  features: [
    { id: 'rest', name: 'REST', products: [REST] },
    { id: 'one', name: 'One', products: [ONE] },
  ],
  modules: [{ id: 7, name: 'Sales', group: 'backoffice', feature: 'one' }],
})

/** A REST service that knows nothing of licenses, with a gate before it. */
export async function startGate(
  t: Test,
  more: Partial<GateUri> = {},
  settings: Partial<GateConfig> = {},
  key = license,
) {
  const vendor = generateKeyPair()
  t.testdir({ 'vendor.pem': vendor.publicKeyPem })
  const place = await startPlace(t, { config: { license: { vendorPublicKey: 'vendor.pem' } } })
  const admin = openAdmin([place.address], { deadlineMs: 60_000 })
  t.teardown(() => admin.close())
  await admin.request({ op: 'key.install', file: formatKeyFile(signKey(key, vendor.privateKeyPem)) })

  const seen: string[] = []
  const held: ServerResponse[] = []
  const service = createServer(async (request, response) => {
    let body = ''
    for await (const chunk of request) body += chunk
    seen.push(`${request.method} ${request.url} ${body}`)
    if (request.url!.endsWith('/slow')) held.push(response)
    else response.writeHead(201, { 'x-own': 'yes' }).end(`${request.headers['x-forwarded-proto']} ${body}`)
  })
  service.on('upgrade', (_request, socket) => {
    socket.write('HTTP/1.1 101 Switching Protocols\r\nupgrade: websocket\r\nconnection: upgrade\r\n\r\n')
    socket.pipe(socket)
  })
  await once(service.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => {
    service.close()
    service.closeAllConnections()
  })
  const target = `http://127.0.0.1:${(service.address() as AddressInfo).port}`
  const common = { target, threads: 1, timeoutMs: 60_000 }
  const config: GateConfig = {
    listen: '127.0.0.1:0',
    insecure: false,
    ...settings,
    uris: [
      { ...common, path: '/rest', stateless: true, feature: 'rest', ...more },
      { ...common, path: '/rest/hasty', stateless: true, feature: 'rest', timeoutMs: 200 },
      { ...common, path: '/rest/desk', stateless: false, product: DESKTOP },
      { ...common, path: '/rest/one', stateless: true, product: ONE },
      { ...common, path: '/rest/one-too', stateless: true, feature: 'one' },
    ],
  }
  const asked: string[] = []
  const tracer: ConnectorOptions['tracer'] = {
    startSpan: (name) => {
      asked.push(name)
      return { setAttribute: () => undefined, setStatus: () => undefined, end: () => undefined }
    },
  }
  /** One more gate before the same service. */
  const open = async (options: Partial<ConnectorOptions> = {}) => {
    const gate = await openGate({
      config,
      cluster: { addresses: place.address, namespace: 'erp', client: 'gate', tracer, ...options },
      startMs: options.emergency === undefined ? 60_000 : 1_000,
      explain: (error) => (error as Error).message,
      log: () => undefined,
    })
    t.teardown(() => gate.close())
    return gate
  }
  const gate = await open()
  const used = async (id: number) => {
    const { products } = await admin.request({ op: 'license.list' })
    return products.find((one) => one.product === id)!.used
  }
  const until = async (id: number, count: number) => {
    while ((await used(id)) !== count) await new Promise((resolve) => setTimeout(resolve, 5))
  }
  return { gate, open, config, vendor, place, admin, seen, held, asked, used, until, service }
}
