import type { ResultOf } from '@tranca/client'
import { licenseFields, previewLines, Wording, whyNoPreview } from '@tranca/messages'
import t from 'tap'

type Preview = ResultOf<'license.preview'>

const effect: Preview['effects'][number] = {
  outcome: 'refused',
  cause: 'exhausted',
  product: 4_000,
  name: 'Full',
  installation: 'production',
  fromMs: 0,
  count: 2,
  among: 3,
  units: 2,
  holders: [{ kind: 'grant', user: 'ana', host: '', client: 'erp' }],
  already: false,
}

function said(more: Partial<Preview>): string[] {
  const empty = { effects: [], notes: [], omitted: 0, ended: 0, grants: [] }
  const preview = { nowMs: 0, utcOffsetMinutes: -180, checked: 3, complete: true, ...empty, ...more }
  return previewLines(preview, new Wording('en')).map(({ tone, text }) => `${tone}: ${text}`)
}

t.test('a later effect has its day in the zone of the key', async (t) => {
  t.strictSame(said({ effects: [{ ...effect, fromMs: Date.parse('2027-02-01T03:00Z') }] }), [
    'bad: From 2027-02-01 00:00: Any 2 of these 3 holders may be refused at the next sign-in; the order of sign-ins decides: ana and 2 more. Cause: Full (4000) has too few units.',
  ])
})

t.test('what happens without the change too is only counted', async (t) => {
  const idle = { ...effect, outcome: 'idle', already: true }
  t.strictSame(said({ effects: [idle, { ...idle, product: 4_001 }] }), [
    'ok: Nobody who holds a unit or waits now is shut out by this change (3 checked).',
    'info: With or without this change, 4 holders under an idle rule have shown no activity.',
  ])
})

t.test('waiting keys do not bury a mistake in a rule', async (t) => {
  const [first, second] = [Date.parse('2027-01-01T03:00Z'), Date.parse('2028-01-01T03:00Z')]
  const rule = { kind: 'idle', product: 0, subject: { type: 'all', value: '' }, ms: 30 } as const
  const reserved = { code: 'reserved', product: 4_000, units: 2, total: 3, left: 1, fromMs: 0 }
  const lines = said({
    effects: [
      { ...effect, count: 3, fromMs: first },
      { ...effect, untilMs: first },
      { ...effect, outcome: 'waits', fromMs: second },
      { ...effect, cause: 'expired', fromMs: second, already: true },
    ],
    notes: [{ ...reserved, total: 5, fromMs: first }, reserved, { code: 'shortIdle', rule, fromMs: 0 }],
  })
  t.equal(lines.length, 5)
  t.match(lines, [
    /milliseconds/,
    /Until 2027.*Any 2/,
    /From 2027.*3 of 3, for the same/,
    /if they sign in again/,
    /reserve 2 of 3/,
  ])
})

t.test('a refusal names products outside the key only if there are no others', async (t) => {
  const lacking = { product: 4_145, name: '', used: 0, total: 0, outcome: 'notInContract' }
  const full = { product: 4_000, name: 'Full', used: 3, total: 3, outcome: 'exhausted' }
  t.equal(licenseFields({ tried: [lacking, full] }, new Wording('en')).products, 'Full (4000) 3/3')
  t.equal(licenseFields({ tried: [lacking] }, new Wording('en')).products, '4145')
})

t.test('a preview that is incomplete or missing never says that all is well', async (t) => {
  t.match(said({ complete: false }).join('\n'), /^warn: The preview is incomplete.*$/)
  t.strictSame(['busy', 'denied'].map(whyNoPreview), ['unavailable', undefined])
})
