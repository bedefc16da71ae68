import { type Admin, ConnectionError, RefusedError, type Session } from '@tranca/client'
import { limits as wireLimits } from '@tranca/protocol'
import t from 'tap'
import { SiteAgent } from '../src/site/agent.ts'

const hourMs = 3_600_000
const leaseMs = 24 * hourMs
const calendarMs = 1_795_262_400_000

interface World {
  /** Units that each product always has, by its number. */
  readonly shares: Readonly<Record<number, number>>
  /** Units that the site has: of which product, for how long, and whether they were given back. */
  readonly units?: readonly { product: number; unit: number; leftMs: number; returned: boolean }[]
  readonly endMs?: number
  readonly demand?: readonly { products: number[]; units: number }[]
  readonly max?: number
  /** Throws what the center answers. */
  readonly borrow?: (product: number, count: number) => void
}

/** An agent between a center and a site that take no more in one request than the protocol allows. */
function agentIn({ shares, units = [], endMs = calendarMs + 365 * 24 * hourMs, borrow, demand, max }: World) {
  const done = { lent: [] as string[], until: [] as number[], returned: 0, givenUp: 0, sessions: 0 }
  const bounded = <T>(all: readonly T[]): readonly T[] => {
    if (all.length > wireLimits.siteUnitsMax) throw new Error(`${all.length} in one request`)
    return all
  }
  const answers = {
    'site.units': () => ({
      site: 'curitiba',
      cluster: '1-9f3c',
      returns: 0,
      demand,
      units: units.map((unit) => ({ ...unit, issuedMs: 1 })),
    }),
    'license.list': () => ({
      products: Object.keys(shares).map((product) => ({
        product: Number(product),
        total: units.filter((unit) => unit.product === Number(product) && unit.leftMs > 0).length,
        used: 0,
        queued: 0,
      })),
    }),
    'site.check': () => ({}),
    'site.terms': () => ({}),
    'license.validity': () => ({ calendarMs, endMs }),
    'site.lend': ({ tokens }: { tokens: string[] }) => done.lent.push(...bounded(tokens)),
    'site.giveBack': (asked: { units: object[] }) => {
      done.givenUp += bounded(asked.units).length
      return { count: asked.units.length }
    },
    'site.report': ({ returned }: { returned: object[] }) => {
      done.returned += bounded(returned).length
      const counted = (product: number) =>
        units.filter((unit) => unit.product === product && unit.leftMs > 0).map(({ unit }) => unit)
      const all = Object.entries(shares).map(([product, min]) => {
        return { product: Number(product), min, max: max ?? min, units: counted(Number(product)) }
      })
      return { shares: all, numbers: [] }
    },
  }
  const request = async ({ op, ...fields }: { op: keyof typeof answers }) => answers[op](fields as never)
  let count = 0
  const session = {
    request,
    owner: () => ({
      async borrow(product: number, { user, until }: { user: string; until: Date }) {
        borrow?.(product, ++count)
        done.until.push(until.getTime())
        return { token: `${product}/${user.split('/').at(-1)}` }
      },
    }),
    close: async () => {},
  } as unknown as Session
  const agent = new SiteAgent({
    site: { request } as unknown as Pick<Admin, 'request'>,
    local: async () => {
      done.sessions += 1
      return session
    },
    inNamespace: async () => session,
    center: async () => session,
    leaseMs,
    nowMs: () => 0,
  })
  return { agent, done }
}

await t.test('units are lent until the license of the center ends, and not beyond', async (t) => {
  const endMs = calendarMs + 3 * hourMs
  const { agent, done } = agentIn({ shares: { 4000: 2 }, endMs })
  t.match(await agent.look(), { lent: 2 })
  t.same(done.until, [endMs, endMs])
  const units = [{ product: 4000, unit: 1, leftMs: 2.9 * hourMs, returned: false }]
  t.match(await agentIn({ shares: { 4000: 1 }, endMs, units }).agent.look(), { lent: 0 }, 'no longer one')
})

await t.test('a product that the center refuses takes nothing from the others', async (t) => {
  const borrow = (product: number) => {
    if (product === 4001) throw new RefusedError('license.borrow', 'unknownProduct', { product })
  }
  const { agent, done } = agentIn({ shares: { 4000: 1, 4001: 3, 4002: 1 }, borrow })
  await t.rejects(agent.look(), { code: 'unknownProduct' }, 'somebody hears of it')
  t.same(done.lent, ['4000/1', '4002/1'])
})

await t.test('what has arrived before the line broke is used', async (t) => {
  const borrow = (_product: number, count: number) => {
    if (count === 3) throw new ConnectionError('10.0.0.1:5555', 'the line is down')
  }
  const { agent, done } = agentIn({ shares: { 4000: 9 }, borrow })
  await t.rejects(agent.look(), ConnectionError)
  t.same(done.lent, ['4000/1', '4000/2'])
})

await t.test('a site with several products has more units than one request takes', async (t) => {
  const { agent, done } = agentIn({ shares: { 4000: 150, 4001: 150 } })
  t.match(await agent.look(), { lent: 300 })
  t.equal(done.lent.length, 300)

  const units = [4000, 4001].flatMap((product) =>
    Array.from({ length: 150 }, (_, at) => ({ product, unit: at + 1, leftMs: 0, returned: true })),
  )
  const evening = agentIn({ shares: { 4000: 0, 4001: 0 }, units })
  await evening.agent.look()
  t.equal(evening.done.returned, 300)

  const alive = units.map((unit) => ({ ...unit, leftMs: 23 * hourMs, returned: false }))
  const recalled = agentIn({ shares: { 4000: 0, 4001: 0 }, units: alive })
  t.match(await recalled.agent.look(), { returned: 300 })
  t.equal(recalled.done.givenUp, 300)
})

await t.test('a unit that the center loses soon is lent until then', async (t) => {
  const max = calendarMs + hourMs
  const borrow = (_product: number, count: number) => {
    const expectation = { code: 'beforeLicenseEnd', values: { max } }
    if (count === 2) throw new RefusedError('license.borrow', 'invalid', { expectation })
  }
  const { agent, done } = agentIn({ shares: { 4000: 2 }, borrow })
  t.match(await agent.look(), { lent: 2 })
  t.same(done.until, [calendarMs + leaseMs, max])
})

await t.test('one look fetches a unit for each refused user, up to the maximum', async (t) => {
  const morning = (units: number) =>
    agentIn({ shares: { 4000: 0 }, max: 12, demand: [{ products: [4000], units }] })
  t.match(await morning(7).agent.look(), { lent: 8 })
  t.match(await morning(500).agent.look(), { lent: 12 })
})

await t.test('refused users get units of the products of their feature that can grow', async (t) => {
  const morning = async (units: number, more: Partial<World> = {}): Promise<number[]> => {
    const demand = [{ products: [4001, 4000], units }]
    const { agent, done } = agentIn({ shares: { 4000: 0, 4001: 0 }, max: 8, demand, ...more })
    await agent.look()
    return ['4001/', '4000/'].map((product) => done.lent.filter((token) => token.startsWith(product)).length)
  }
  t.strictSame(await morning(5), [6, 1], 'the first product is enough; each has one spare unit')
  t.strictSame(await morning(12), [8, 5], 'the first product reaches its maximum')
  t.strictSame(await morning(5, { shares: { 4000: 0 } }), [0, 6], 'the first product is not delegated')
  let free = 2
  const borrow = (product: number): void => {
    if (product === 4001 && free-- <= 0) throw new RefusedError('license.borrow', 'exhausted', {})
  }
  t.strictSame(await morning(7, { borrow }), [2, 6], 'the center runs out of the first product')
})
