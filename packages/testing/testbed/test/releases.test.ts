// The generator of the drill `releases` varies what real programs vary, and its judge finds what is planted.
import t from 'tap'
import type { DriverAnswer } from '../src/erp/drivers/protocol.ts'
import { generate, SHORT_SEEDS } from '../src/erp/releases/generate.ts'
import { differences, newWaits } from '../src/erp/releases/judge.ts'
import type { Document, Outcome } from '../src/erp/releases/outcome.ts'
import { describe, type Program } from '../src/erp/releases/program.ts'

const program: Program = { ...generate(1), retriesAtOnce: false }
const stored: DriverAnswer = { ms: 5, settled: ['confirmed'] }
const duplicate: DriverAnswer = { ms: 5, error: 'driver', message: 'Duplicate entry', settled: ['returned'] }
const documentsOf = (tries: DriverAnswer[], kind: Document['kind'] = 'invoice'): Document[] =>
  [1, 2, 3].map((id) => ({ name: `invoice ${id}`, kind, tries }))
const calm: Outcome = {
  documents: documentsOf([stored]),
  hasStopped: false,
  processErrors: [],
  invoices: [1, 2, 3].map((id) => ({ id, number: `00000${id}` })),
  typedIn: [],
  last: 3,
  inDoubt: [],
  gaps: [],
  doctor: { 'the end': [] },
}
const doctor = (severity: 'warn' | 'bad', code = 'counterFailing'): Partial<Outcome> => ({
  doctor: { 'the end': [{ severity, code, values: { value: '000002' }, text: '' }] },
})
const found = (build: Partial<Outcome>, release: Partial<Outcome> = {}) =>
  differences(program, { ...calm, ...release }, { ...calm, ...build })
const rules = (...outcomes: Parameters<typeof found>) => found(...outcomes).map(({ rule }) => rule)

t.test('each harm is found, but not if the release has it too, or only the release', async (t) => {
  const harms: [string, Partial<Outcome>][] = [
    ['stored', { invoices: calm.invoices.slice(0, 2), hasStopped: true }],
    ['error', { processErrors: ['a process hangs'] }],
    ['wait', { documents: documentsOf([{ ...stored, ms: 105 }]) }],
    ['settle', { documents: documentsOf([{ ...stored, settled: ['pending'] }]) }],
    ['doubt', { inDoubt: ['000002'] }],
    ['hole', { last: 4 }],
    ['gap', { gaps: ['000002'] }],
    ['twice', { invoices: [...calm.invoices, { id: 3, number: '000003' }] }],
    ['doctor', doctor('warn')],
  ]
  for (const [rule, harm] of harms)
    t.strictSame([rules(harm), rules(harm, harm), rules({}, harm)], [[rule], [], []], rule)
  t.strictSame(rules(doctor('bad'), doctor('warn')), ['doctor'])
})

t.test('failed tries count, and the errors of faulty documents excuse no sound one', async (t) => {
  const often = { documents: documentsOf([duplicate, stored]) }
  const once = { documents: [often.documents[0]!, ...calm.documents.slice(1)] }
  t.strictSame(rules(often), ['error', 'tries'])
  t.strictSame(rules(often, once), [])
  t.strictSame(rules({ documents: documentsOf([duplicate, duplicate, stored]) }, once), ['tries'])
  const faulty = { name: 'a double click', kind: 'faulty', tries: [duplicate] } as const
  t.strictSame(rules(once, { documents: [...calm.documents, faulty] }), ['error'])
})

t.test('a duplicate is a new error unless its number was typed in', async (t) => {
  const [typedIn, numbers] = [['000002'], ['000002']]
  const withFirst = (tries: DriverAnswer[]) => [documentsOf(tries)[0]!, ...calm.documents.slice(1)]
  const build = { typedIn, documents: withFirst([{ ...duplicate, numbers }, stored]) }
  t.strictSame(rules(build, { typedIn }), [])
  t.strictSame(rules({ ...build, typedIn: ['000003'] }, { typedIn: ['000003'] }), ['error'])
})

t.test('failures after a typed-in number are counted over the same number of invoices', async (t) => {
  const typedIn = ['000002']
  const failure = { ...duplicate, numbers: typedIn }
  const [good, bad] = [calm.documents, documentsOf([failure, failure, failure, stored])]
  const always = { typedIn, documents: bad }
  t.strictSame(rules(always, { typedIn, documents: [good[0]!, good[1]!, bad[2]!] }), [])
  t.strictSame(rules(always, { typedIn, documents: [bad[0]!, good[1]!, good[2]!] }), ['tries'])
})

t.test('one fast try shows that there is no timer', async (t) => {
  const slow = { ...calm, documents: documentsOf([{ ...stored, ms: 900 }]) }
  t.strictSame(rules({ documents: [...slow.documents.slice(0, 2), calm.documents[2]!] }), [])
  t.equal(newWaits([calm, calm], [slow, calm]).length, 0)
  t.equal(newWaits([calm, calm], [slow, slow]).length, 1)
})

const textOf = (seed: number): string => describe(generate(seed)).join('\n')

t.test('a seed repeats its program, and a hundred seeds have every variation', async (t) => {
  t.strictSame(generate(7), generate(7))
  const all = Array.from({ length: 100 }, (_, seed) => textOf(seed)).join('\n')
  const words = `typescript python django psycopg2 postgresql mariadb hasConnector closesPoolFirst retriesAtOnce
    transaction borrowed draw hook skipsVerify settlesLast passesError drawsByCallback tenant year A&B INV- ordersAhead
    lines customers archive typedIn doubleClick missingValue canceled repeatedLine kept afterDraw undoesFirst undoesLast
    moved renamed copied stays starts`
  t.strictSame(
    words.split(/\s+/).filter((word) => !new RegExp(`\\b${word}\\W`).test(all)),
    [],
  )
})

t.test('the short form has the programs that a release has broken', async (t) => {
  const traits = {
    'a typed-in number with a prefix': /prefix "INV-".*typedIn/s,
    'settle while it holds the only connection': /pool 1\b.*form "draw"(?!.*settlesLast)/s,
    'a job without verify that closes its pool first': /closesPoolFirst.*form "hook", skipsVerify/s,
    'a double click on an order with the next number': /ordersAhead 1.*doubleClick/s,
    'many rollbacks without a cause': /"typescript".*form "hook"(?!.*passesError).*tries 40/s,
    'a move with an idle process': /how "moved", idle "stays"/,
  }
  for (const [name, trait] of Object.entries(traits))
    t.ok(
      SHORT_SEEDS.some((seed) => trait.test(textOf(seed))),
      name,
    )
})
