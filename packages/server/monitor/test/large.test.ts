import type { Admin } from '@tranca/client'
import t from 'tap'
import { Watch } from '../src/server/now.ts'
import { Readings } from '../src/server/readings.ts'
import { monitorOptions } from '../src/server/routes.ts'
import { callerWith } from './callers.ts'

const products = Array.from({ length: 2_000 }, (_, at) => ({
  product: 1_000 + at,
  name: `Product ${at}`,
  nature: 'concurrent',
  installation: 'production',
  total: 5,
  used: 5,
  reserved: 0,
  waived: 0,
  inUse: 5,
  query: 0,
  queued: at % 100 === 99 ? 1 : 0,
  available: 0,
  peak: 5,
  validUntil: '2027-03-31',
}))
const grants = Array.from({ length: 10_000 }, (_, at) => ({
  grant: at + 1,
  session: 1,
  client: 'app-01',
  owner: `t${at}`,
  user: `user.${at}`,
  group: '01',
  company: '01',
  host: `ws-${at}`,
  product: 1_000 + (at % products.length),
  productName: `Product ${at % products.length}`,
  feature: '',
  status: 'inUse',
  units: 1,
  unit: at,
  sinceMs: 1_795_262_400_000 + at,
}))

interface Asked {
  readonly op: string
  readonly after?: number
  readonly limit?: number
  readonly latest?: boolean
}
const asked: string[] = []

/** A cluster that answers as one with a large customer does. */
const admin = {
  async request({ op, after = 0, limit = 0, latest = false }: Asked) {
    asked.push(op)
    switch (op) {
      case 'license.list':
        return { products, validity: { state: 'valid' } }
      case 'license.grants': {
        if (latest) return { grants: grants.slice(-limit).reverse() }
        const end = after + limit
        return { grants: grants.slice(after, end), ...(end < grants.length && { next: end }) }
      }
      case 'license.usage':
        return { rows: [], installations: ['production'] }
      case 'license.denials':
        return { denials: [] }
      case 'key.show':
        return { body: '' }
      case 'sequence.list':
        return { sequences: [] }
      default:
        throw new Error(`not asked here: ${op}`)
    }
  },
  statusOfAll: async () => {
    const members = [{ id: 1, name: 'n1', role: 'voter', alive: true }]
    return [{ ok: true, address: 'n1', status: { node: 1, name: 'n1', role: 'leader', term: 1, members } }]
  },
  ask: async () => ({}),
} as unknown as Admin

await t.test('with 10,000 connections and 2,000 products, every answer stays small', async (t) => {
  const { routes } = monitorOptions()
  const ask = async (path: string) => {
    const url = new URL(`http://here/v1/monitor/${path}`)
    const route = routes.find((each) => each.path === url.pathname)!
    let answer: unknown
    const visit = {
      query: url.searchParams,
      language: 'en',
      send: (_status: number, value: unknown) => (answer = value),
    }
    await route.answer(visit as never, callerWith(admin))
    const size = JSON.stringify(answer).length
    t.ok(size < 64_000, `${path}: ${size} bytes`)
    return answer as { rows: readonly object[]; total: number }
  }
  const first = await ask('connections')
  t.match(first, { total: 10_000, counts: { status: { inUse: 10_000 } }, rows: { length: 50 } })
  t.match(first.rows[0], { grant: 10_000 })
  const times = asked.filter((op) => op === 'license.grants').length
  t.equal(times, 1, 'the first page needs one request, not all connections')
  const old = await ask('connections?keep=10000,3')
  t.match(old, { total: 10_000, kept: [{ grant: 3 }, { grant: 10_000 }] }, 'rows of the page, however old')
  t.match(await ask('connections?user=user.9876&sort=user'), { total: 1, rows: [{ host: 'ws-9876' }] })
  t.match(await ask('connections?page=200'), { rows: { length: 50 } })
  t.match(await ask('products?sort=-queued'), { total: 2_000, rows: { length: 50 } })

  // The header is sent every second to everybody who looks.
  const { attention: all, figures } = await new Watch(new Readings()).look(admin)
  const attention = all.filter(({ topic }) => topic === 'products')
  t.match(figures, { used: 10_000, queued: 20 })
  t.equal(attention.length, 11)
  t.match(attention[0], { level: 'bad', kind: 'full', queued: 1 }, 'the worst ones are named')
  t.match(attention.at(-1), { kind: 'moreProducts', count: 1_990 })
})
