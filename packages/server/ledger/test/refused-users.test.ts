import t from 'tap'
import { Ledger } from '../src/index.ts'
import { outcome, WALL } from './kit.ts'
import { checkout, keyBody, LicenseWorld, take } from './license-kit.ts'

const modules = [{ id: 3, name: 'Billing', group: 'backoffice', feature: 'erp' }]

function fullWorld(level?: number) {
  const world = new LicenseWorld({}, level)
  world.install(
    keyBody([{ id: 10, quantity: 1, consumerKey: ['user', 'group'] }], { erp: [10] }, { modules }),
  )
  const erp = world.open('erp')
  const { grant } = take(erp, '', { module: 3, user: 'ana' })
  return { world, erp, grant }
}

await t.test('usage counts each refused user once, and only a lack of units as demand', async (t) => {
  const { world, erp } = fullWorld()
  for (const user of ['bia', 'caio', ...Array<string>(7).fill('dora')]) checkout(erp, '', { module: 3, user })
  checkout(erp, '', { module: 3, user: 'DORA', company: '02' })
  checkout(erp, 10, { user: 'eva' })
  world.failOver()
  const { rows } = world.read({ op: 'license.usage', fromMs: 0, toMs: WALL + 1, by: 'product', limit: 10 })
  const [{ denied, refusedUsers, refusedUsersByCause }] = rows as [Record<string, unknown>]
  t.strictSame([denied, refusedUsers, refusedUsersByCause], [11, 4, { exhausted: 3, invalid: 1 }])
  t.equal(world.ledger.licenses.hourlyUse(WALL).get(10)?.denied[0], 3)
})

await t.test(
  'a refused machine lacks all of its cores, however often it tries, also in old rows',
  async (t) => {
    for (const level of [undefined, 4]) {
      const { world, erp } = fullWorld(level)
      const cores = { id: 50, quantity: 1, nature: 'processing', consumerKey: ['host'] } as const
      world.install(keyBody([cores], {}, { serial: 2 }))
      for (const [host, units] of [
        ['db-1', 4],
        ['db-1', 4],
        ['db-2', 2],
      ] as const) {
        t.equal(outcome(checkout(erp, 50, { user: '', owner: host, host, units })), 'exhausted')
      }
      t.equal(world.raise().ledger.licenses.hourlyUse(WALL).get(50)?.denied[0], 6)
    }
  },
)

await t.test(
  'the units of a refusal outlast its line in the log, and homologation stands apart',
  async (t) => {
    const { world, erp } = fullWorld()
    const cores = { id: 50, quantity: 3, nature: 'processing', consumerKey: ['host'] } as const
    world.install(keyBody([cores], {}, { serial: 2 }))
    const tests = world.open('tests', { installation: 'homologation' })
    const machine = (host: string, units: number) => ({ user: '', owner: host, host, units })
    take(erp, 50, machine('db-1', 1))
    take(tests, 50, machine('test-1', 3))
    t.equal(outcome(checkout(erp, 50, machine('db-2', 4))), 'exhausted')
    t.equal(outcome(checkout(tests, 50, machine('test-2', 16))), 'exhausted')
    t.equal(outcome(checkout(tests, 77, { user: 'bia' })), 'notInContract')
    world.failOver()
    const rows = [...world.ledger.rows()].filter(({ key }) => !key.startsWith('e/'))
    const ledger = Ledger.restore(rows, { sink: { answer: () => {}, event: () => {} } })
    const { peaks, denied } = ledger.licenses.hourlyUse(WALL).get(50)!
    t.strictSame([peaks[0], denied[0], ledger.licenses.hourlyUse(WALL).has(77)], [1, 4, false])
    const read = {
      op: 'license.usage',
      fromMs: 0,
      toMs: WALL + 1,
      by: 'product',
      limit: 10,
      after: '10',
    } as const
    const part = (name: 'counted' | 'homologation') =>
      ledger.licenses
        .usageOf(read, name)
        .rows.map(({ key, peak, checkouts, denied }) => [key, peak, checkouts, denied])
    t.strictSame(
      [part('counted'), part('homologation')],
      [
        [['50', 1, 1, 1]],
        [
          ['50', 3, 1, 1],
          ['77', 0, 0, 1],
        ],
      ],
    )
  },
)

await t.test('the whole request and the last renewal are stored', async (t) => {
  const { world, erp, grant } = fullWorld()
  checkout(erp, '', { module: 3, user: 'bia', group: '01', priority: -2 })
  world.checkpoint()
  world.pass(5_000)
  erp.do({ op: 'license.renew', owner: 'ana', grant })
  world.failOver()
  const [denial] = world.read({ op: 'license.denials', limit: 1 }).denials as [Record<string, unknown>]
  const [held] = world.read({ op: 'license.grants', limit: 1 }).grants as [Record<string, unknown>]
  t.strictSame(
    [denial.module, denial.callerGroup, denial.priority, held.renewedMs],
    [3, '01', -2, WALL + 5_000],
  )
})

await t.test('without a key, a request for a module names the missing key', async (t) => {
  t.equal(outcome(checkout(new LicenseWorld().open('erp'), '', { module: 3, user: 'ana' })), 'notLicensed')
})
