import { type Admin, RefusedError } from '@tranca/client'
import { surveyNumbering } from '@tranca/health/internal'
import t from 'tap'
import { NamedReading } from '../src/server/named-reading.ts'
import { allDoubts } from '../src/server/names.ts'

const NOW_MS = Date.UTC(2026, 11, 18)

/** @param answers by namespace, for every operation */
function adminOf(answers: Readonly<Record<string, () => object>>) {
  const asked: string[] = []
  const request = async ({ op, namespace }: { readonly op: string; readonly namespace: string }) => {
    if (op === 'namespace.list') return { namespaces: Object.keys(answers) }
    asked.push(namespace)
    return { sequences: [], reconciliations: [], ...answers[namespace]!() }
  }
  return { admin: { request } as unknown as Admin, asked }
}
const rows = (length: number, row: object) => Array.from({ length }, () => row)
const results = (count: number, more: object) => () => ({
  reconciliations: rows(count, { documents: 2, differences: 0, wallMs: NOW_MS, hasMoved: true, ...more }),
})

await t.test('doctor keeps few rows, and no tenant hides the troubles of another', async (t) => {
  const { admin } = adminOf({
    clean: results(30_000, {}),
    busy: () => {
      throw new RefusedError('sequence.list', 'namespaceBusy', {})
    },
    flood: results(30_000, { differences: 1 }),
    shop: results(1, { differences: 1 }),
  })
  const { agreed, reconciliations, unread } = await surveyNumbering(admin, NOW_MS)
  t.strictSame(agreed, { documents: 60_000, wallMs: NOW_MS })
  t.strictSame([reconciliations.length, reconciliations.at(-1)?.namespace], [10_001, 'shop'])
  t.strictSame(unread, { count: 2, namespace: 'busy' })
})

await t.test('a list that is too long asks for a namespace, and is not read again and again', async (t) => {
  const doubts = (count: number) => () => ({ numbers: rows(count, {}) })
  const { admin, asked } = adminOf({ large: doubts(20), shop: doubts(3) })
  const reading = new NamedReading(allDoubts, { rowsMax: 10 })
  for (const _ of [1, 2]) await t.rejects(reading.get(admin), { message: 'tooManyRows' })
  t.equal((await reading.get(admin, 'shop')).value.length, 3)
  for (const _ of [1, 2]) await t.rejects(reading.get(admin, 'large'), { message: 'tooManyRowsIn' })
  t.strictSame(asked, ['large', 'shop', 'large'])
})

await t.test('the healthy counters of a leader without filters hide no trouble', async (t) => {
  const scope = { company: '', branch: '', period: '' }
  const healthy = { name: 'fine', scope, spec: { prefix: '' }, gaps: 0, left: 90, capacity: 99 }
  const sequences = [...rows(10_001, healthy), { ...healthy, name: 'used up', left: 0 }]
  const { counters, unread } = await surveyNumbering(adminOf({ erp: () => ({ sequences }) }).admin, NOW_MS)
  t.strictSame([counters.length, counters[0]?.name, unread], [1, 'used up', undefined])
})
