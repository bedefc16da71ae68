// The judge of the drill `ordinary-days` finds what is planted.
import t from 'tap'
import type { Finding } from '../src/erp/going-back/reports.ts'
import { uncured } from '../src/erp/going-back/verdict.ts'
import { INTERRUPTED } from '../src/erp/ordinary-days/day.ts'
import { type Evidence, falseAlarms, harmTo, verdictOn } from '../src/erp/ordinary-days/verdict.ts'

const [first, second] = [
  { number: '0000001', act: 1 },
  { number: '0000002', act: 2 },
]
/** The third number was drawn after the day. */
const calm: Evidence = {
  commits: [first, second],
  invoices: [first, second],
  last: 2,
  open: ['0000003'],
  excused: new Set(),
  gaps: [],
  missing: [],
  isChecked: true,
}
const violations = (planted: Partial<Evidence>) => {
  const { wrong, awaited } = verdictOn({ ...calm, ...planted })
  return [...wrong, ...awaited]
}

t.test('each number of the day must be settled, and on one invoice', async (t) => {
  t.strictSame(violations({}), [])
  t.strictSame(violations({ last: 3 }), ['a hole: 0000003', 'somebody must settle: 0000003'])
  t.strictSame(violations({ invoices: [first, second, { ...second, act: 3 }] }), [
    'on two documents: 0000002',
  ])
  t.strictSame(violations({ missing: ['0000001'] }), ['reported as missing: 0000001'])
  t.strictSame(violations({ isChecked: false }), ['no client has checked the table'])
})

t.test('only a real loss before the day excuses a gap', async (t) => {
  const lost = { invoices: [second], gaps: ['0000001'] }
  t.strictSame(violations(lost), [
    'committed, but not in the database: 0000001',
    'made a gap: 0000001',
    'a hole: 0000001',
  ])
  t.strictSame(violations({ ...lost, excused: new Set(['0000001']) }), [])
})

t.test('an interruption excuses only the errors of the database', async (t) => {
  const refused = { error: 'driver', message: 'read-only' }
  t.strictSame(harmTo([refused, { error: 'failed' }], []), ['a program got driver: read-only'])
  t.strictSame(
    harmTo([refused, { error: 'sequenceHeld', message: 'nf' }, { ...refused, isLost: true }], INTERRUPTED),
    ['a program got sequenceHeld: nf', 'a healthy session has ended'],
  )
})

t.test('a day may leave a warning, but nothing BAD', async (t) => {
  const warning: Finding = {
    severity: 'warn',
    code: 'tableEmptied',
    values: { name: 'erp/7', database: '7' },
    text: 'emptied',
  }
  const bad: Finding = { ...warning, severity: 'bad' }
  t.strictSame(falseAlarms([warning, bad]), ['BAD tableEmptied: emptied'])
  t.strictSame(uncured([warning], [warning]), [])
  t.strictSame(uncured([warning]), ['after the cure, doctor says: emptied'])
  t.strictSame(uncured([bad], [warning]), ['after the cure, doctor says: emptied'])
})
