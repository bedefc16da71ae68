import t from 'tap'
import { diagnose, type Facts, verdictOf } from '../src/index.ts'
import { verdictLine } from '../src/texts/index.ts'
import { cluster } from './kit.ts'

const lease = { site: 'curitiba', isOwn: true, product: 10, name: 'Full', endMs: 0, count: 1 }
const conflict = {
  site: 'curitiba',
  other: '',
  namespace: 'production',
  name: 'nf',
  company: '01',
  branch: '',
  from: '1',
  to: '2',
}

function found(sites: Partial<Facts['sites']>, shown = (facts: Facts) => facts): string[] {
  return diagnose(shown({ ...cluster(), sites: { leases: [], conflicts: [], ...sites } }))
    .filter(({ code }) => code.startsWith('site'))
    .map(({ severity, code, outage }) => `${outage ? 'outage' : severity} ${code}`)
}

await t.test('only an ended lease at the site is an outage', async (t) => {
  const leases = [
    ...['ended', 'late', 'loans', 'named', 'ofNewerRelease'].map((kind) => ({ ...lease, kind })),
    { ...lease, kind: 'ended', isOwn: false },
  ]
  t.strictSame(found({ leases }), [
    'outage siteLeaseEnded',
    'warn siteLeaseLate',
    'warn siteLoansOutlast',
    'warn siteNamedTooMany',
    'warn siteLeaseEndedThere',
  ])
})

await t.test('only a number that two places have issued is bad', async (t) => {
  const of = (...kinds: string[]) => ({ conflicts: kinds.map((kind) => ({ ...conflict, kind })) })
  t.strictSame(found(of('twice')), ['bad siteNumbersTwice'])
  t.strictSame(found(of('next')), ['bad siteNumbersNext'])
  const withRange = of('twice', 'outside').conflicts.map((one) => ({ ...one, hasRange: true }))
  t.strictSame(found({ conflicts: withRange }), ['bad siteNumbersWereTwice', 'warn siteNumbersWereOutside'])
  t.strictSame(found(of('outside', 'again', 'unknownRange', 'notFetched')), [
    'warn siteNumbersOutside',
    'warn siteNumbersAgain',
    'warn siteRangeUnknown',
    'warn siteRangeNotFetched',
  ])
})

await t.test('the verdict does not hide that two places issue the same numbers', async (t) => {
  const facts = cluster({ status: { 1: { service: { hasKey: true, stops: [], siteDuplicates: 1 } } } })
  t.match(
    verdictLine(verdictOf(facts), { language: 'en', moment: String }),
    /Numbers work: but two places issue the same/,
  )
})

await t.test('the verdict names a missed renewal, and an ended lease stops licenses', async (t) => {
  const said = (stops: object[]) =>
    verdictLine(verdictOf(cluster({ status: { 1: { service: { hasKey: true, stops, lateLeases: 1 } } } })), {
      language: 'en',
      moment: String,
    })
  t.equal(
    said([]),
    'Numbers and locks work. Licenses work: they may stop at a site, whose lease was not renewed in time.',
  )
  t.equal(
    said([{ service: 'licenses', cause: 'leaseEnded', isTotal: true }]),
    'Licenses are STOPPED: the lease of this site has ended. Numbers and locks work.',
  )
})
