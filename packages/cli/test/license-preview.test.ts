import type { ResultOf } from '@tranca/client'
import { previewLines, Wording, whyNoPreview } from '@tranca/messages'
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

t.test('a preview that is incomplete or missing never says that all is well', async (t) => {
  t.match(said({ complete: false }).join('\n'), /^warn: The preview is incomplete.*$/)
  t.strictSame(['unknownOperation', 'busy', 'denied'].map(whyNoPreview), ['older', 'unavailable', undefined])
})
