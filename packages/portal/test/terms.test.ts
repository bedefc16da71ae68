// Needs: vendor
import t from 'tap'
import { employeesOf } from '../src/contracts/eula.ts'
import { TestCluster } from './kit/cluster.ts'
import { customer, DAY_MS, openHands } from './kit/service.ts'

const hands = await openHands()
t.teardown(() => hands.close())
const ana = await customer(hands, 'acme')
const desk = await hands.person('renata@vendor.example', { desk: 'supervisor' })
const { id, code } = await ana.do('createInstallation', {
  contract: 'acme-1',
  alias: 'Matriz',
  type: 'production',
})
const cluster = new TestCluster(hands, 'erp', id)

async function publish(version: string, needsUsage: boolean): Promise<string> {
  hands.nowMs += 1_000
  const texts = [{ language: 'pt-BR', text: 'Termos', mandatory: [], optional: [] }]
  return (await desk.do('publishEula', { version, fromMs: hands.nowMs, needsUsage, texts })).eula
}

/** What the answer to a refresh says. */
async function needsUsage(): Promise<boolean | undefined> {
  return (await cluster.refresh()).needsUsage
}

await t.test('a cluster learns whether the accepted terms require usage', async (t) => {
  const first = await publish('1', true)
  await ana.do('acceptEula', { eula: first, choices: {} })
  t.equal((await cluster.activate(code)).needsUsage, true, 'from its first day on')
  const second = await publish('2', false)
  t.equal(await needsUsage(), true, 'newer terms are not answered yet')
  await ana.do('acceptEula', { eula: second, choices: {} })
  t.equal(await needsUsage(), false)
  const third = await publish('3', true)
  t.equal(await needsUsage(), false, 'not before they are accepted')
  await ana.do('declineEula', { eula: third })
  t.equal(await needsUsage(), false)
  await ana.do('acceptEula', { eula: third, choices: {} })
  t.equal(await needsUsage(), true)
})

await t.test(
  'of several versions that begin on the same day, the last one published is in force',
  async (t) => {
    const fromMs = hands.nowMs + 1
    hands.nowMs += 1_000
    const texts = [{ language: 'pt-BR', text: 'Termos', mandatory: [], optional: [] }]
    for (const version of ['day-b', 'day-c', 'day-a']) {
      await desk.do('publishEula', { version, fromMs, texts })
      t.equal((await ana.ask('eula', {})).eula?.version, version)
    }
  },
)

await t.test('the size of the company is stored only with consent', async (t) => {
  const stored = () => employeesOf(hands.service.store.db, 'acme')
  const eula = await publish('4', true)
  for (const question of [
    { choices: {}, employees: 4_321 },
    { choices: { companySize: false }, employees: 4_321 },
    { choices: { companySize: true }, employees: 0 },
  ]) {
    await t.rejects(ana.do('acceptEula', { eula, ...question }), { code: 'invalid' })
  }
  t.equal(await stored(), undefined)
  const { acceptance } = await ana.do('acceptEula', {
    eula,
    choices: { companySize: true },
    employees: 4_321,
  })
  t.strictSame([acceptance?.employees, await stored()], [4_321, 4_321])
  await ana.do('acceptEula', { eula: await publish('5', true), choices: {} })
  t.equal(await stored(), undefined, 'the answer to newer terms withdraws it')
})

await t.test(
  'the copy has the text that was accepted, and a repeated answer gets no second copy',
  async (t) => {
    hands.nowMs += 1_000
    const texts = [
      { language: 'pt-BR', text: 'Os termos.', mandatory: ['Um dever.'], optional: [] },
      {
        language: 'en',
        text: 'The terms.',
        mandatory: ['A duty.'],
        optional: [{ id: 'news', text: 'Send news.' }],
      },
    ]
    const { eula } = await desk.do('publishEula', { version: 'both', fromMs: hands.nowMs, texts })
    const { db } = hands.service.store
    await db.deleteFrom('mails').execute()
    const { version } = await ana.ask('eula', { language: 'en' })
    const answer = { eula, version: version!, language: 'en', choices: { news: true } } as const
    await Promise.all([ana.do('acceptEula', answer), ana.do('acceptEula', answer)])
    await ana.do('acceptEula', { eula, choices: {} })
    const mails = await db.selectFrom('mails').selectAll().orderBy('id').execute()
    t.strictSame(
      mails.map(({ language, data }) => [language, data.text, data.choices]),
      [
        ['en', 'The terms.\n\nA duty.', 'Send news.'],
        ['pt-BR', 'Os termos.\n\nUm dever.', '-'],
      ],
    )
    await publish('newer', true)
    await t.rejects(ana.do('acceptEula', answer), { code: 'changedMeanwhile', now: { version: 'newer' } })
  },
)

await t.test('features of one product are shown apart', async (t) => {
  const use = (hours: number, peak: number) => ({ unitMs: hours * 3_600_000, checkouts: 10, peak, denied: 1 })
  const day = (back: number) => new Date(hands.nowMs - back * DAY_MS).toISOString().slice(0, 10)
  await cluster.refresh([
    { day: day(2), product: 20, ...use(5, 3), features: { api: use(1, 1), reports: use(4, 3) } },
    { day: day(1), product: 20, ...use(2, 2), features: { reports: use(2, 2) } },
  ])
  const features = [
    { feature: 'reports', name: 'Reports and BI', unitHours: 6, checkouts: 20, peak: 3, denied: 2 },
    { feature: 'api', name: 'APIs', unitHours: 1, checkouts: 10, peak: 1, denied: 1 },
  ]
  t.strictSame((await ana.ask('demand', {})).products[0]?.features, features)
  t.strictSame((await desk.ask('customerDemand', { customer: 'acme' })).products[0]?.features, features)
})
