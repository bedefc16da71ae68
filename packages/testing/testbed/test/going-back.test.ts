// The judge of the drill `going-back` finds what is planted.
import t from 'tap'
import type { Finding } from '../src/erp/going-back/reports.ts'
import { type Evidence, type Loss, uncured, unreported, verdictOn } from '../src/erp/going-back/verdict.ts'

const [first, second] = [
  { number: '01', act: 1 },
  { number: '02', act: 2 },
]
/** The database has lost the second COMMIT, and the cluster says so. */
const honest: Evidence = {
  commits: [first, second],
  invoices: [first],
  reported: ['02'],
  ...{ broken: [], declared: new Set(), isChecked: true, unsettled: [], held: [], unused: [] },
}
const violations = (planted: Partial<Evidence>) => {
  const { wrong, awaited } = verdictOn({ ...honest, ...planted }, 'commits')
  return [...wrong, ...awaited]
}

t.test('a gap record reports a loss only if the cluster has lost the number too', async (t) => {
  const awaited = (unused: string[], loss: Loss) =>
    verdictOn({ ...honest, reported: [], unused }, loss).awaited
  t.strictSame(awaited(['02'], 'history'), [])
  t.strictSame(awaited([], 'history'), ['lost, and not reported: 02'])
  t.strictSame(awaited(['02'], 'commits'), ['lost, and not reported: 02'])
})

t.test('a loss that is reported breaks no promise', async (t) => {
  t.strictSame(verdictOn(honest, 'commits'), { gone: 1, lost: 1, doubts: 0, wrong: [], awaited: [] })
  t.strictSame(verdictOn(honest, 'nothing').wrong, ['gone, although this fault loses no COMMIT: 02'])
})

t.test('a number that comes twice is found, although the database has it once', async (t) => {
  const again = { number: '02', act: 3 }
  t.strictSame(violations({ commits: [first, second, again], invoices: [first, again], reported: [] }), [
    'on two documents: 02',
    'lost, and not reported: 02',
  ])
})

t.test('a silent loss and a false report are found', async (t) => {
  t.strictSame(violations({ reported: [] }), ['lost, and not reported: 02'])
  t.strictSame(violations({ reported: ['02', '03'] }), ['reported as lost, but never committed: 03'])
  t.strictSame(violations({ held: ['03'] }), ['in doubt, although no act was broken for it: 03'])
})

t.test('doctor and the alarm must both name the loss, until it is cured', async (t) => {
  const values = { namespace: 'erp', database: '7', count: 1 }
  const lost: Finding = { severity: 'bad', code: 'numbersLost', values, text: 'lost 02' }
  const verdict = { lost: 1, doubts: 0 }
  t.strictSame(unreported('erp', verdict, [lost], ['lost 02']), [])
  t.strictSame(unreported('erp', verdict, [lost], []), ['numbersLost: no alarm was sent'])
  t.strictSame(unreported('erp', verdict, [], []), ['numbersLost: doctor names 0 numbers, expected 1'])
  t.strictSame(uncured([lost]), ['after the cure, doctor says: lost 02'])
})
