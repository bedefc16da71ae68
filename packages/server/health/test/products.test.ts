import t from 'tap'
import { outlineOf } from '../src/key-outline.ts'
import { checkProducts } from '../src/rules/products.ts'

const features = [
  { name: 'Billing', products: [11, 10] },
  { name: 'Payroll', products: [40, 10] },
]

function product(id: number, used: number, total: number, more: object = {}) {
  const usual = { nature: 'concurrent', installation: 'production', overdraft: 0, queued: 0 }
  return { ...usual, product: id, name: `P${id}`, used, total, available: Math.max(0, total - used), ...more }
}

function findings(products: readonly object[], key: object = { features }): readonly string[] {
  const found = checkProducts({ products, key: outlineOf(JSON.stringify(key)) } as never)
  return found.map(({ code, values }) => [code, values.product, values.features].join(' ').trim())
}

t.test('a warning names the features whose next user is refused, and no others', async (t) => {
  const payroll = (used: number) => product(40, used, 5, { nature: 'onDemand' })
  t.strictSame(findings([product(10, 12, 12, { installation: 'homologation', queued: 8 })]), [
    'homologationFull 10',
  ])
  t.strictSame(findings([product(11, 2, 2), product(10, 3, 12)]), [], 'the second product has room')
  t.strictSame(findings([product(11, 2, 2), product(10, 12, 12), payroll(1)]), [
    'productFull 11 Billing',
    'productFull 10 Billing',
  ])
  t.strictSame(findings([payroll(5)]), ['productNearlyFull 40'], 'on demand serves at its limit')
  t.strictSame(findings([payroll(6), product(10, 0, 12)]), ['productOver 40'])
  t.strictSame(findings([product(10, 12, 12, { overdraft: 2, available: 2 })]), ['productNearlyFull 10'])
  const elsewhere = product(10, 0, 12, { installation: 'homologation' })
  t.strictSame(findings([product(11, 2, 2), elsewhere]), ['productFull 11 Billing'])
})

t.test('a product over its limit is reported, even if its features have another product', async (t) => {
  const spare = product(10, 0, 12)
  t.strictSame(findings([product(11, 5, 2), spare]), ['productOver 11'])
  t.strictSame(findings([product(11, 2, 0), spare]), ['productOver 11'], 'its units went to development')
  t.strictSame(findings([product(11, 5, 2, { queued: 1 }), spare]), ['productQueued 11', 'productOver 11'])
  t.strictSame(findings([product(11, 2, 0, { isDropped: true, inUse: 1 }), spare]), ['productDropped 11'])
  t.strictSame(findings([product(70, 1, 0, { nature: 'enabling', isDropped: true, inUse: 1 })]), [
    'productDropped 70',
  ])
  t.strictSame(findings([product(11, 3, 2, { overdraft: 1 }), spare]), [], 'an overdraft is within the limit')
  const assigned = product(30, 15, 0, { nature: 'named', isDropped: true, inUse: 0 })
  t.strictSame(findings([assigned, spare]), [], 'nobody uses the assignments that a dropped product keeps')
  t.strictSame(findings([product(70, 9, 0, { nature: 'enabling' }), spare]), [])
  t.strictSame(findings([product(11, 5, 2, { installation: 'homologation' })]), ['homologationFull 11'])
})

t.test('a long list of features is cut with a count, and has no internal ones', async (t) => {
  const many = ['product.sales', 'a', 'b', 'c', 'd', 'e'].map((id) => ({ id, name: id, products: [10] }))
  t.strictSame(findings([product(10, 2, 2)], { features: many }), ['productFull 10 a; b; c (+2)'])
})

t.test('a key without any unit needs attention, except at a site', async (t) => {
  t.strictSame(findings([product(11, 0, 0), product(10, 0, 0)]), ['noUnits'])
  t.strictSame(findings([product(11, 0, 0)], { features, delegation: {} }), [])
  t.strictSame(findings([product(70, 0, 0, { nature: 'enabling' })]), [])
})
