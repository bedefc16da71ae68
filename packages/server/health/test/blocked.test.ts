import { fill } from '@tranca/tool/sentences'
import t from 'tap'
import { checkBlocked } from '../src/rules/blocked.ts'
import { lineOf } from '../src/texts/index.ts'

const example = {
  feature: 'fiscal',
  module: 7,
  user: 'ana maria',
  group: '',
  company: '',
  host: '',
  units: 1,
}
const usual = {
  product: 4000,
  name: 'Full',
  installation: 'production',
  waiting: 0,
  waitedMs: 0,
  refused: 0,
  example,
}

t.test('a deliberate refusal is a note, and a wait is a warning', async (t) => {
  const cases = [
    [{ cause: 'excluded', refused: 2 }, 'info usersRefused'],
    [{ cause: 'reservedForOthers', refused: 1, waiting: 1 }, 'warn usersWaiting,warn usersRefused'],
    [{ cause: 'overMax', waiting: 1 }, 'info usersWaiting'],
    [{ cause: 'overMax', waiting: 1, waitedMs: 60_000 }, 'warn usersWaiting'],
    [{ cause: 'exhausted', waiting: 1, installation: 'homologation' }, 'info usersWaiting'],
    [{ cause: 'expired', refused: 9 }, ''],
  ] as const
  for (const [one, expected] of cases) {
    const found = checkBlocked({ blocked: [{ ...usual, ...one }] } as never)
    t.equal(found.map(({ severity, code }) => `${severity} ${code}`).join(), expected)
  }
})

t.test('the advice repeats the request', async (t) => {
  const [found] = checkBlocked({ blocked: [{ ...usual, cause: 'excluded', refused: 1 }] } as never)
  t.equal(
    fill('{wanted:arg}{request:options}', found!.values),
    "module:7 --user 'ana maria' --installation production",
  )
})

t.test('a product without a name shows its number once', async (t) => {
  const style = { language: 'en', number: String, said: String } as never
  const lineFor = (name: string) => {
    const one = { ...usual, name, cause: 'notInContract', refused: 4, example: { ...example, feature: '' } }
    return lineOf(checkBlocked({ blocked: [one] } as never)[0]!, style)
  }
  t.match(lineFor(''), /^4000: 4 users/)
  t.match(lineFor('Full'), /^Full \(4000\): 4 users/)
})
