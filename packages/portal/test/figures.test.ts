// Needs: vendor
// What the portal tells customer and desk about use and about the end of a contract, and what two colleagues cannot undo.
import { HOMOLOGATION_USE } from '@tranca/license-key/internal'
import t from 'tap'
import type { Case } from '../src/api/index.ts'
import { importContracts } from '../src/desk/contracts.ts'
import { compose, type Template } from '../src/mail/texts.ts'
import { warnOfEnds } from '../src/rounds/warnings.ts'
import { lists } from '../src/server/all-routes.ts'
import { TestCluster } from './kit/cluster.ts'
import { colleagueCases } from './kit/colleague-cases.ts'
import { customer, DAY_MS, openHands } from './kit/service.ts'

const hands = await openHands()
t.teardown(() => hands.close())
const { service } = hands
let ana = await customer(hands, 'acme')
const casesNow = async () => {
  const desk = await hands.person('renata@vendor.example', { desk: 'reader' })
  return ((await desk.fetch('list/cases')) as { rows: readonly Case[] }).rows
}
const setContract = (contract: string, validUntil: string, quantity: number) => {
  const of = { customer: { id: 'acme' }, company: { taxId: 'acme-0001' }, salesman: 'Rui' }
  const products = [
    { id: 10, quantity },
    { id: 11, quantity: 2 },
  ]
  return importContracts(service, [{ contract, validUntil, products, ...of }], {
    by: 'test',
    isPreview: false,
  })
}
async function activated(type: 'production' | 'homologation'): Promise<TestCluster> {
  const { id, code } = await ana.do('createInstallation', {
    contract: 'acme-1',
    alias: type,
    type,
    takesFreeUnits: true,
  })
  const cluster = new TestCluster(hands, type, id)
  await cluster.activate(code)
  return cluster
}
await setContract('acme-1', '2027-02-15', 23)
const [production, tests] = [await activated('production'), await activated('homologation')]

await t.test('a load test in homologation is no reason to buy', async (t) => {
  const use = (product: number, peak: number, denied: number) => {
    return {
      day: '2026-11-30',
      product,
      unitMs: 1,
      checkouts: 1,
      peak,
      denied,
      causes: { exhausted: denied },
    }
  }
  const report = async (cluster: TestCluster, usage: ReturnType<typeof use>[]) => {
    const request = { ...cluster.refreshRequest(), usage }
    cluster.take(request, await cluster.send(request))
  }
  await report(production, [use(10, 11, 0), use(11, 1, 3)])
  await report(tests, [use(10, 22, 8)])
  const demand = async (id: number) =>
    (await ana.ask('demand', {})).products.find(({ product }) => product === id)!
  const { contracted, peak, denied, neededFor99, homologation } = await demand(10)
  t.strictSame(
    [contracted, peak, denied, neededFor99, homologation],
    [23, 11, 0, 11, { peak: 22, denied: 8 }],
  )
  t.strictSame((await demand(11)).idle?.at(-1), { product: 10, name: 'Full user', units: 2 })
  t.strictSame(await casesNow(), [])
  const features = { [HOMOLOGATION_USE]: { unitMs: 1, checkouts: 1, peak: 23, denied: 4 } }
  await report(production, [{ ...use(10, 11, 0), features } as ReturnType<typeof use>])
  const mixed = await demand(10)
  t.strictSame(
    [mixed.neededFor99, mixed.features, mixed.homologation],
    [11, undefined, { peak: 45, denied: 12 }],
  )
  const lines = String(await ana.fetch('list/usage?format=csv&language=en&product=10')).split(/\r?\n/)
  t.equal(lines.filter((line) => line.includes('homologation, not counted')).length, 2)
  await setContract('acme-2', '2027-06-30', 5)
  t.equal((await demand(10)).contracted, 28, 'use is that of all contracts, and so are the units')
})

await t.test(
  'an export in a language has the words of the pages, and one for programs keeps its names',
  async (t) => {
    hands.nowMs += 60_000
    const desk = await hands.person('renata@vendor.example', { desk: 'reader' })
    const linesOf = async (list: string, query: string) =>
      String(
        await (['usage', 'demand'].includes(list) ? ana : desk).fetch(`list/${list}?format=csv${query}`),
      ).split(/\r?\n/)
    for (const [list, { listing }] of Object.entries(lists)) {
      const [head = '', ...lines] = await linesOf(list, '&language=en')
      const titles = head.replace('\uFEFF', '').split(',')
      t.strictSame(
        titles.filter((title) => title in listing.columns || title === 'undefined'),
        [],
        list,
      )
      t.notMatch(lines.join(), /[{}]/, list)
    }
    t.match(
      (await linesOf('deskInstallations', '&language=pt-BR')).join(),
      / \(TR-[\w-]+\);ativa;[^;]+;produção;/,
    )
    t.match((await linesOf('customers', ''))[0], /name;taxIds;salesman/)
  },
)

await t.test('the end of a contract is not blamed on the cluster', async (t) => {
  const letters: string[] = []
  for (const day of ['2026-12-17', '2026-12-18', '2026-12-19', '2027-02-10']) {
    hands.nowMs = Date.parse(`${day}T15:00:00Z`)
    for (const cluster of [production, tests]) await cluster.refresh().then(() => cluster.confirm())
    await service.store.db.deleteFrom('mails').execute()
    await warnOfEnds(service)
    for (const { template, data } of await service.store.db.selectFrom('mails').selectAll().execute()) {
      letters.push(`${day} ${compose('en', template as Template, data).text.split('\n')[0]}`)
    }
  }
  const letter =
    'The contract acme-1 ends on February 15, 2027. To renew it, call Example ERP: (11) 4003-0000.'
  t.strictSame(letters, [`2026-12-18 ${letter}`, `2027-02-10 ${letter}`])
  t.strictSame(
    (await casesNow()).map(({ kind, facts }) => [kind, facts]),
    [['contractEnding', { contract: 'acme-1', until: '2027-02-15', salesman: 'Rui', days: 6 }]],
  )
  ana = await hands.person('admin@acme.example')
  const { contractEnds } = await ana.ask('me', {})
  t.strictSame(contractEnds, [{ contract: 'acme-1', until: '2027-02-15', days: 6, phone: '(11) 4003-0000' }])
  await setContract('acme-1', '2028-02-15', 23)
  hands.nowMs += DAY_MS
  t.strictSame(
    (await casesNow()).map(({ kind }) => kind),
    ['expiring', 'expiring'],
    'now a refresh helps',
  )
})

await t.test('colleagues', (t) => colleagueCases(t, hands))
