import { products } from '@tranca/testbed/license-key'
import type { HttpPlaces } from '../../http/places.ts'
import { limits } from '../limits.ts'
import { HttpProgram, type Json } from './http-program.ts'
import type { Work, WorkClient, WorkContext } from './work.ts'

function open({ index }: WorkClient, { http, namespace }: WorkContext): Promise<HttpProgram> {
  const client = `bench-http-${index}`
  return HttpProgram.open(http!.gateway, http!.tls, { namespace, client, ttlMs: limits.sessionTtlMs })
}

/** As `lock`. */
export const httpLock: Work = {
  steps: ['acquire', 'release'],
  client: async (client, context) => {
    const program = await open(client, context)
    const { meter } = context
    const names = { names: [`lock-${client.index}`] }
    return async () => {
      const sinceMs = meter.now()
      const { token } = await program.post('/v1/locks', names)
      meter.step(0, sinceMs)
      const heldMs = meter.now()
      await program.post('/v1/locks/release', { ...names, token })
      meter.step(1, heldMs)
      meter.operation(sinceMs)
    }
  },
}

/** As `sequence`. */
export const httpSequence: Work = {
  steps: [],
  client: async (client, context) => {
    const program = await open(client, context)
    const { meter } = context
    const spec = { kind: 'fast', digits: 'decimal', width: 12, start: '000000000001' }
    return async () => {
      const sinceMs = meter.now()
      await program.post('/v1/sequences/fast/next', { company: '01', branch: '0101', spec })
      meter.operation(sinceMs)
    }
  },
}

/** As `stateless`. */
export const httpStateless: Work = {
  steps: ['checkout', 'checkin'],
  client: async (client, context) => {
    const program = await open(client, context)
    const { meter } = context
    const product = { product: products.requests, stateless: true }
    return async () => {
      const sinceMs = meter.now()
      const { grant } = await program.post('/v1/licenses/checkout', product)
      meter.step(0, sinceMs)
      const grantedMs = meter.now()
      await program.post('/v1/licenses/checkin', { grant })
      meter.step(1, grantedMs)
      meter.operation(sinceMs)
    }
  },
}

/** One request after the other to a server without sessions. */
function posting(urlOf: (http: HttpPlaces) => string | undefined, path: string, fields: Json): Work {
  return {
    steps: [],
    client: (_client, { meter, http }) => {
      const url = urlOf(http!)
      if (url === undefined) throw new Error('this server was not started')
      const program = new HttpProgram(url, http!.tls)
      return async () => {
        const sinceMs = meter.now()
        await program.post(path, fields)
        meter.operation(sinceMs)
      }
    },
  }
}

const order = { customer: '000001', items: [{ product: 'A1', quantity: 2 }] }

/** A service that answers a fixed text, */
export const httpFixed = posting(({ fixed }) => fixed, '/orders', order)
/** and the same service behind the gate, which takes a unit for each request. */
export const httpGate = posting(({ gate }) => gate, '/orders', order)
/** One key of etcd, as `sequence` of the comparison: key and value are in Base64. */
export const httpEtcd = posting(({ etcd }) => etcd, '/v3/kv/put', { key: 'ZmFzdA==', value: 'MQ==' })
