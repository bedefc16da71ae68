import t from 'tap'
import type { LicenseRule } from '../src/contract.ts'
import { outcome } from './kit.ts'
import { checkout, keyBody, LicenseWorld, rules, take } from './license-kit.ts'

type Subject = LicenseRule['subject']

function worldWith(list: readonly LicenseRule[]) {
  const world = new LicenseWorld()
  world.install(keyBody([{ id: 4000, quantity: 50 }]))
  const erp = world.open('erp')
  rules(erp, 1, list)
  return { world, erp }
}

const cases: readonly (readonly [Subject['type'], string, fitting: string[], others: string[]])[] = [
  [
    'network',
    '10.1.0.0/16',
    ['::ffff:10.1.2.3', '[::FFFF:10.1.2.3]', '::ffff:a01:203'],
    ['::ffff:10.2.0.1', '::1'],
  ],
  ['host', '10.1.2.3', ['0:0:0:0:0:ffff:10.1.2.3'], ['::ffff:10.1.2.30']],
  ['host', 'lab-*', ['lab-1', 'LAB-22', 'lab-'], ['lab', 'my-lab-1']],
  ['host', 'a*b*ba', ['abba', 'a-b-ba'], ['aba', 'abbab']],
  ['host', '*', ['x'], ['']],
  ['user', '*.trainee', ['ana.trainee'], ['ana-trainee']],
]

for (const [type, value, fitting, others] of cases) {
  await t.test(`${type} ${value} fits ${fitting.join(', ')}`, async (t) => {
    const { world, erp } = worldWith([{ kind: 'exclude', product: 4000, subject: { type, value } }])
    const excluded = () =>
      [...fitting, ...others].filter(
        (name) => outcome(checkout(erp, 4000, { [type === 'user' ? 'user' : 'host']: name })) === 'excluded',
      )
    t.strictSame(excluded(), fitting)
    world.failOver()
    t.strictSame(excluded(), fitting, 'after a restart')
  })
}

await t.test('units that were taken before a rule was set count for its pattern', async (t) => {
  const { erp } = worldWith([])
  take(erp, 4000, { user: 'ana', host: 'lab-1' })
  rules(erp, 2, [{ kind: 'max', product: 4000, subject: { type: 'host', value: 'lab-*' }, amount: 2 }])
  take(erp, 4000, { user: 'bia', host: 'lab-2' })
  t.equal(outcome(checkout(erp, 4000, { user: 'caio', host: 'lab-3' })), 'overMax')
})
