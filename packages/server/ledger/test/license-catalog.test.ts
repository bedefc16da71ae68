// The vendor's catalogs, as a cluster counts by them.
import { readFileSync } from 'node:fs'
import type { Feature, Module } from '@tranca/license-key'
import t from 'tap'
import { type Client, outcome } from './kit.ts'
import { checkin, checkout, keyBody, LicenseWorld, type Product, take, twice } from './license-kit.ts'

const HOUR = 3_600_000

interface Catalog {
  readonly products: readonly Product[]
  readonly features: readonly Feature[]
  readonly modules?: readonly Module[]
}

const read = (name: string): Catalog =>
  JSON.parse(readFileSync(new URL(`../../../../vendor/${name}`, import.meta.url), 'utf8')) as Catalog
const field = read('catalog-field.json')
const sample = read('catalog.json')

function licensed(
  { products, features, modules }: Catalog,
  quantities: Readonly<Record<number, number>>,
): { readonly world: LicenseWorld; readonly erp: Client } {
  const world = new LicenseWorld()
  const bought = products.filter(({ id }) => id in quantities)
  const withUnits = bought.map((product) => ({ ...product, quantity: quantities[product.id]! }))
  t.equal(outcome(world.install(keyBody(withUnits, {}, { features, modules }))), 'ok')
  return { world, erp: world.open('erp', { ttlMs: 600_000 }) }
}

/** Product and status of a grant, or the cause of the refusal. */
function answer(...request: Parameters<typeof checkout>): string {
  const result = checkout(...request)
  return result?.ok === true ? `${result.value.product} ${result.value.status}` : outcome(result)
}

/** Unit hours, check-outs, peak and refusals. */
function usage(world: LicenseWorld, by: 'feature' | 'product' | 'user'): Record<string, number[]> {
  const { rows } = world.read({
    op: 'license.usage',
    fromMs: 0,
    toMs: Number.MAX_SAFE_INTEGER,
    by,
    limit: 100,
  })
  type Row = { key: string; unitMs: number; checkouts: number; peak: number; denied: number }
  return Object.fromEntries(
    (rows as Row[]).map(({ key, unitMs, checkouts, peak, denied }) => [
      key,
      [unitMs / HOUR, checkouts, peak, denied],
    ]),
  )
}

await t.test('the field catalog counts by modules and business groups', async (t) => {
  const { world, erp } = licensed(field, { 4000: 2, 4134: 1, 4161: 1, 4177: 100 })
  const ana = { user: 'ana', group: '01' }
  t.equal(answer(erp, '', { ...ana, module: 7 }), '4177 inUse', 'payroll')
  t.equal(answer(erp, 'fiscal', ana), '4134 inUse')
  t.equal(answer(erp, 'accounting', ana), '4134 waived', 'one unit for fiscal and accounting')
  t.equal(answer(erp, '', { user: 'ana', group: '02', module: 34 }), '4134 waived')
  t.equal(answer(erp, 'erp', ana), '4000 inUse')
  t.equal(answer(erp, 'development', ana), '4000 inUse', 'another business group, another unit')
  t.equal(world.used(4000), 2)
  t.equal(answer(erp, '', { user: 'bia', module: 9 }), '4161 inUse')
  t.equal(answer(erp, 'fiscal', { user: 'carla' }), 'exhausted', 'payroll on demand is no fiscal user')
})

await t.test('programs that were written for the field catalog without modules keep working', async (t) => {
  const features =
    `fiscal webservices rest rest.module7 hr backoffice accounting light erp development dbaccess.master
    dbaccess.slave dbaccess.connection corporate activation integration`.split(/\s+/)
  const products = [
    ...[4000, 4001, 4004, 4007, 4016, 4017, 4091, 4092, 4099, 4107, 4134, 4135, 4145, 4160, 4161, 4177],
    ...[4199, 3100, 3125, 3999, 4284],
  ]
  const enabling = [3100, 3125, 4284]
  const all = Object.fromEntries(products.map((id) => [id, enabling.includes(id) ? 0 : 50]))
  for (const group of ['', '01']) {
    const { erp } = licensed(field, all)
    for (const wanted of [...features, ...products]) {
      const { product } = take(erp, wanted, { user: `u ${wanted}`, group, host: 'ws-1' })
      if (typeof wanted === 'number') t.equal(product, wanted)
    }
  }
  const { world, erp } = licensed(field, { 4000: 3, 4004: 1 })
  t.equal(answer(erp, 'backoffice', { user: 'ana' }), '4004 inUse')
  t.equal(answer(erp, 4004, { user: 'ana', group: '01' }), '4004 waived', 'by product, she shares her unit')
  t.equal(answer(erp, 4000, { user: 'ana' }), '4000 inUse', 'and gets the product that she names')
  world.failOver()
  t.equal(answer(erp, 4000, { user: 'ana', group: '02' }), '4000 waived')
  t.equal(answer(erp, 'webservices', { user: 'shop' }), '4000 inUse', 'a web service still ends at Full')

  const issued = licensed({ products: field.products, features: field.features }, { 4000: 2 }).erp
  const groups = ['01', '01', '02'].map((group) => answer(issued, 4000, { user: 'ana', group }))
  t.strictSame(groups, ['4000 inUse', '4000 waived', '4000 inUse'], 'a key without modules counts as before')
  t.equal(
    answer(licensed(sample, { 10: 1 }).erp, 10, { user: 'ana' }),
    'invalid',
    'no group for this product',
  )
})

await t.test('each feature and module of a catalog can be granted', async (t) => {
  for (const catalog of [field, sample]) {
    const all = catalog.products.map(({ id, nature }) => [id, nature === 'enabling' ? 0 : 50])
    const { erp } = licensed(catalog, Object.fromEntries(all))
    const who = { user: 'ana', host: 'ws-1' }
    for (const { id } of catalog.features) t.equal(outcome(checkout(erp, id, who)), 'ok', id)
    for (const { id } of catalog.modules!) t.equal(outcome(checkout(erp, '', { ...who, module: id })), 'ok')
  }
})

await t.test('each kind of machine takes its own kind of processor license', async (t) => {
  for (const [catalog, single, x86, other] of [
    [field, 9001, 9002, 9003],
    [sample, 52, 53, 54],
  ] as const) {
    const { world, erp } = licensed(catalog, { [single]: 1, [x86]: 8, [other]: 16 })
    t.equal(answer(erp, 'processor.single', { host: 'a' }), `${single} inUse`)
    t.equal(answer(erp, 'processor.x86', { host: 'b', units: 8 }), `${x86} inUse`)
    t.equal(answer(erp, 'processor.x86', { host: 'b', units: 8 }), `${x86} waived`)
    t.equal(answer(erp, 'processor.x86', { host: 'c', units: 2 }), 'exhausted', 'not from another kind')
    t.equal(answer(erp, 'processor.other', { host: 'd', units: 4 }), `${other} inUse`)
    t.strictSame(
      [single, x86, other].map((product) => world.used(product)),
      [1, 8, 4],
    )
  }
})

await t.test(
  'reports, portals, web services and APIs draw on one product, and usage shows them apart',
  async (t) => {
    for (const [catalog, product] of [
      [field, 4001],
      [sample, 20],
    ] as const) {
      twice((failOver) => {
        const { world, erp } = licensed(catalog, { [product]: 3 })
        const first = take(erp, 'portals', { user: 'u1' })
        take(erp, 'reports', { user: 'u1' })
        take(erp, 'reports', { user: 'u1' })
        t.equal(answer(erp, 'api', { user: 'u1' }), 'exhausted')
        t.equal(checkin(erp, first), 'resting')
        const reused = take(erp, 'webservices', { user: 'u1' })
        t.equal(reused.unit, first.unit, 'a resting unit changes its feature')
        failOver(world)
        world.pass(2 * HOUR)
        checkin(erp, reused)
        failOver(world)
        world.pass(HOUR)
        t.strictSame(usage(world, 'feature'), {
          [`api/${product}`]: [0, 0, 0, 1],
          [`portals/${product}`]: [0, 1, 1, 0],
          [`reports/${product}`]: [6, 2, 2, 0],
          [`webservices/${product}`]: [2, 1, 1, 0],
        })
        t.strictSame(usage(world, 'product'), { [product]: [8, 4, 3, 1] }, 'nothing counts twice')
        t.strictSame(usage(world, 'user'), { u1: [8, 4, 3, 1] })
      })
    }
  },
)

await t.test('the time of a shared unit counts once, for the feature that took it', async (t) => {
  const { world, erp } = licensed(field, { 4000: 1 })
  const first = take(erp, 'fiscal', { user: 'u1' })
  take(erp, 'accounting', { user: 'u1' })
  checkin(erp, first)
  world.pass(HOUR)
  t.strictSame(usage(world, 'feature'), { 'accounting/4000': [0, 1, 0, 0], 'fiscal/4000': [1, 1, 1, 0] })
})
