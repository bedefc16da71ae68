// Needs: vendor
import { readFileSync } from 'node:fs'
import { requestCodeOf } from '@tranca/license-key/activation'
import { type Catalog, sampleCatalog } from '@tranca/vendor'
import t from 'tap'
import type { Case, ImportedContract } from '../src/api/index.ts'
import { TestCluster } from './kit/cluster.ts'
import { customer, openHands } from './kit/service.ts'

const hands = await openHands()
t.teardown(() => hands.close())
const ana = await customer(hands, 'acme')
await customer(hands, 'beta')
const desk = await hands.person('renata@vendor.example', { desk: 'supervisor' })
const wish = { contract: 'acme-1', alias: 'Matriz', type: 'production', takesWholeContract: true } as const
const { id: installation, code } = await ana.do('createInstallation', wish)
const cluster = new TestCluster(hands, 'erp', installation)
await cluster.activate(code)

const sample = JSON.parse(readFileSync(sampleCatalog, 'utf8')) as Catalog
/** The sample catalog, with other natures for some products. */
function catalogWith(natures: Readonly<Record<number, string>>): string {
  const products = sample.products.map((product) => {
    const { id, name } = product
    return id in natures ? { id, name, nature: natures[id] } : product
  })
  return JSON.stringify({ ...sample, products })
}

const contractOf = (products: ImportedContract['products'], validUntil = '2027-11-30') => ({
  contracts: [
    { contract: 'beta-2', customer: { id: 'beta' }, company: { taxId: 'beta-0001' }, validUntil, products },
  ],
})
const casesNow = async () => ((await desk.fetch('list/cases')) as { rows: readonly Case[] }).rows

await t.test(
  'a catalog that would stop refreshes is refused, with the contracts that it would hit',
  async (t) => {
    for (const [product, nature] of [
      [10, 'enabling'],
      [70, 'concurrent'],
    ] as const) {
      for (const preview of [true, false]) {
        const refusal = await desk
          .do('publishCatalog', { text: catalogWith({ [product]: nature }), preview })
          .catch((error) => error)
        const contracts = ['acme-1', 'beta-1'].map((contract) => ({ contract, cause: 'nature', product }))
        t.strictSame([refusal.code, refusal.count, refusal.contracts], ['invalid', 2, contracts])
      }
    }
    t.match(await cluster.refresh(), { key: {} })
  },
)

await t.test('a nature may change if it fits the contracts in force', async (t) => {
  await desk.do('importContracts', contractOf([{ id: 11, quantity: 5 }], '2026-11-30'))
  const { changes } = await desk.do('publishCatalog', { text: catalogWith({ 10: 'named', 11: 'enabling' }) })
  t.strictSame(changes, ['product 10 changed', 'product 11 changed'])
  t.match(await cluster.refresh(), { key: {} })
})

await t.test('a contract that would get no keys is not saved', async (t) => {
  const field = 'contracts[0].products[0].quantity'
  await t.rejects(desk.do('importContracts', contractOf([{ id: 11, quantity: 5 }])), {
    code: 'invalid',
    field,
  })
  await t.resolves(desk.do('importContracts', contractOf([{ id: 70, overdraft: 0 }])))
})

await t.test(
  'a refresh that fails at the vendor is in its log and on Today, until one succeeds',
  async (t) => {
    // A store can have such a catalog from a release that accepted it.
    const broken = catalogWith({ 10: 'enabling' })
    await hands.service.store.db.updateTable('catalogs').set({ text: broken }).execute()
    const sinceMs = hands.nowMs
    t.match(JSON.parse(await cluster.send(cluster.refreshRequest())), { type: 'internal', status: 500 })
    hands.nowMs += 60_000
    const typed = { installation, code: requestCodeOf(cluster.refreshRequest()) }
    await t.rejects(ana.do('offlineRequest', typed), { code: 'internal' })
    t.equal(hands.log.filter((line) => line.includes(`refresh of ${installation} failed`)).length, 2)
    const facts = { contract: 'acme-1', error: /quantity is 60; expected 0 for a product of nature enabling/ }
    const cases = await casesNow()
    t.equal(cases.length, 1)
    t.match(cases[0], { kind: 'refreshFailed', installation, facts, sinceMs })
    const { lastRefusal } = await ana.ask('installation', { installation })
    t.strictSame(lastRefusal, { atMs: hands.nowMs, type: 'serviceFault' })
    await t.resolves(
      desk.do('publishCatalog', { text: broken.replace('Full user', 'User') }),
      'it stops nothing more',
    )
    await desk.do('publishCatalog', { text: catalogWith({}) })
    t.match(await cluster.refresh(), { key: {} })
    await t.rejects(ana.do('offlineRequest', { installation, code: 'a wrong code' }), { code: 'invalid' })
    t.strictSame(await casesNow(), [])
  },
)
