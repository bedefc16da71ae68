import t from 'tap'
import { companyUses, usageRows } from '../src/server/lists/usage.ts'
import { type Reports, type Sending, usageDaysOf } from '../src/server/lists/usage-days.ts'
import type { Grant, Usage } from '../src/server/readings.ts'

const dayMs = 24 * 3_600_000
const row = (key: string, more: Partial<Usage> = {}): Usage => {
  const none = { unitMs: 0, checkouts: 0, peak: 0, peakConnections: 0, denied: 0, denials: {} }
  return { key, name: '', ...none, ...more }
}

t.test('what each company uses of each product', async (t) => {
  const grant = (company: string, product: number, units: number, status = 'inUse') =>
    ({ company, product, units, status }) as Grant
  const grants = [
    grant('01', 4000, 1),
    grant('01', 4000, 2),
    grant('01', 4001, 4),
    grant('01', 4000, 8, 'waived'),
    grant('a/b', 4000, 16),
    grant('', 4000, 32),
  ]
  const keys = ['/4000', '01/4000', '01/4001', '02/4000', 'a/b/4000', '01/0']
  t.same(
    companyUses(
      keys.map((key) => row(key, { unitMs: 5_400_000 })),
      grants,
    ).map(({ company, product, inUse, unitHours }) => [company, product, inUse, unitHours]),
    [
      ['', 4000, 32, 1.5],
      ['01', 4000, 3, 1.5],
      ['01', 4001, 4, 1.5],
      ['02', 4000, 0, 1.5],
      ['a/b', 4000, 16, 1.5],
      ['01', 0, 0, 1.5],
    ],
  )
})

t.test('features of one product are shown apart', async (t) => {
  const rows = ['api/20', 'reports/20', 'reports/21'].map((key) =>
    row(key, { name: key.endsWith('20') ? 'Web service' : '' }),
  )
  const grants = [{ feature: 'reports', product: 20, status: 'inUse', units: 2 } as Grant]
  t.strictSame(
    usageRows(rows, 'feature', grants).map(({ name, inUse }) => [name, inUse]),
    [
      ['api (Web service)', 0],
      ['reports (Web service)', 2],
      ['reports (21)', 0],
    ],
  )
})

t.test('the hours of a day are summed', async (t) => {
  const hours = [
    row('2026-12-21T23:00:00.000Z', { unitMs: 3_600_000, peak: 4, checkouts: 1, denied: 2 }),
    row('2026-12-22T00:00:00.000Z', { unitMs: 3_600_000, peak: 3, checkouts: 1, denied: 0 }),
    row('2026-12-22T01:00:00.000Z', { unitMs: 1_800_000, peak: 2, checkouts: 2, denied: 5 }),
  ]
  const reports = { calendarMs: 0, validatedMs: 0, sendsUsage: false }
  t.same(usageDaysOf(hours, reports), [
    { day: '2026-12-21', unitHours: 1, peak: 4, checkouts: 1, denied: 2, state: 'off' },
    { day: '2026-12-22', unitHours: 1.5, peak: 3, checkouts: 3, denied: 5, state: 'off' },
  ])
})

t.test('whether the vendor has the use of a day', async (t) => {
  const today = Date.parse('2026-12-24') / dayMs
  const now = { calendarMs: (today + 0.5) * dayMs, validatedMs: (today - 2 + 0.1) * dayMs, sendsUsage: true }
  const failure = (cause: string) => ({ cause, reason: '', nextMs: 0, sinceMs: 0 })
  // The states of 40 days ago, of 3, 2 and 1 days ago, and of today.
  const cases: [string, Reports, Sending[]][] = [
    [
      'all is sent',
      { ...now, sentDay: today },
      ['transmitted', 'transmitted', 'transmitted', 'transmitted', 'today'],
    ],
    [
      'the vendor was out of reach for two days',
      { ...now, sentDay: today - 2, failure: failure('unreachable') },
      ['transmitted', 'transmitted', 'pending', 'pending', 'today'],
    ],
    [
      'the vendor refuses the key',
      { ...now, sentDay: today - 1, failure: failure('refused') },
      ['transmitted', 'transmitted', 'transmitted', 'refused', 'today'],
    ],
    [
      'nothing was sent before: it begins with the last validation',
      now,
      ['notSent', 'notSent', 'pending', 'pending', 'today'],
    ],
    [
      'more days wait than a report may have',
      { ...now, sentDay: today - 50 },
      ['notSent', 'pending', 'pending', 'pending', 'today'],
    ],
    [
      'sent until somebody turned it off',
      { ...now, sentDay: today - 2, sendsUsage: false },
      ['transmitted', 'transmitted', 'off', 'off', 'off'],
    ],
    ['never turned on', { ...now, sendsUsage: false }, ['off', 'off', 'off', 'off', 'off']],
    [
      'the terms require it',
      { ...now, sendsUsage: undefined, usageTerms: 'required' },
      ['notSent', 'notSent', 'pending', 'pending', 'today'],
    ],
    [
      'the terms do not',
      { ...now, sendsUsage: undefined, usageTerms: 'notRequired' },
      ['off', 'off', 'off', 'off', 'off'],
    ],
    [
      'the terms require it, and the administrator forbids it',
      { ...now, sendsUsage: false, usageTerms: 'withheld' },
      ['off', 'off', 'off', 'off', 'off'],
    ],
    [
      'no license key',
      { calendarMs: 0, validatedMs: 0, sendsUsage: true },
      ['notSent', 'notSent', 'notSent', 'notSent', 'notSent'],
    ],
  ]
  const hours = [40, 3, 2, 1, 0].map((ago) => row(new Date((today - ago) * dayMs).toISOString()))
  for (const [what, reports, expected] of cases) {
    t.same(
      usageDaysOf(hours, reports).map(({ state }) => state),
      expected,
      what,
    )
  }
})
