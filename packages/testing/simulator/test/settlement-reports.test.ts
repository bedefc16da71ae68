// Tests that no conclusion is drawn from a report that was not understood. Seeded scenarios make reports with random
// titles and status words, and with invoices of other series, models, issuers and companies. Each scenario is played
// with the report, and again with a plain list of the company's own invoices and their true states.
import { deepStrictEqual, equal, ok } from 'node:assert/strict'
import { Readable } from 'node:stream'
import { reconcile } from '@tranca/client'
import {
  applySettlement,
  gatherFacts,
  knownCounters,
  planSettlement,
  readDocuments,
} from '@tranca/settlement'
import { Random } from '@tranca/tool'
import { DocumentList, type DocumentListOptions } from '@tranca/tool/internal'
import { testSeed } from '@tranca/tool/random'
import { SentenceError } from '@tranca/tool/sentences'
import t from 'tap'
import { FATES, type Invoice, OTHER_COLUMNS, PLAIN_COLUMNS, Report, SPLITS, STATES } from './report-kit.ts'
import { Company, SURE } from './settlement-kit.ts'

const FIRST_SEED = testSeed()
const SEEDS = Number(process.env.TRANCA_SEEDS ?? 100)
const ABOUT = { namespace: 'erp', name: 'nf', scope: { company: '01', branch: '', period: '' } }
const SELECTION = { name: 'nf', company: '01' }
const ALL_COLUMNS = [...Object.keys(PLAIN_COLUMNS), ...Object.keys(OTHER_COLUMNS)]

type List = Parameters<typeof readDocuments>[1]

/** A company's invoices, of which the report may lack some, and what has happened to its cluster. */
function scenarioOf(random: Random) {
  const count = random.integer(6, 30)
  const own = Array.from({ length: count }, (_, at): Invoice => {
    const fate = at === 0 || random.chance(0.8) ? 'authorized' : random.pick(FATES)
    return { number: at + 1, fate }
  })
  const lost = random.sample(own.slice(1, -1), random.integer(0, 2))
  const foreign = random.sample(SPLITS, random.integer(0, 2)).flatMap((split) => {
    // The other numbering may fill exactly the holes of the company's own, repeat its numbers, go on after it, or be far away.
    const first = random.pick([undefined, 1, count + 1, 301])
    const numbers = first === undefined ? lost.map(({ number }) => number) : [first, first + 1, first + 2]
    return numbers.map((number): Invoice => ({ number, fate: 'authorized', foreign: split }))
  })
  const listed = own.filter((one) => !lost.includes(one))
  const rows = [...listed, ...foreign]
  if (random.chance(0.5)) rows.sort((a, b) => a.number - b.number)
  return { own, listed, rows, backupAfter: random.chance(0.5) ? random.integer(1, count - 1) : undefined }
}
type Scenario = ReturnType<typeof scenarioOf>

/** Issues the scenario's numbers. A rejected invoice is given up, and its number becomes a gap. */
function companyOf({ own, backupAfter }: Scenario): Company {
  const erp = new Company()
  let restore: (() => void) | undefined
  for (const { number, fate } of own) {
    erp.post('nf')
    const value = String(number).padStart(6, '0')
    const declaration = {
      ...ABOUT,
      owner: 'clerk',
      from: value,
      to: value,
      reason: 'it was never authorized',
    }
    if (fate === 'rejected') erp.send({ op: 'sequence.declareLost', ...declaration })
    if (number === backupAfter) restore = erp.backUpCluster()
  }
  restore?.()
  erp.pass(120_000)
  return erp
}

function numbersOf(erp: Company) {
  const { gaps } = erp.send({ op: 'sequence.gaps', ...ABOUT })
  return {
    last: Number(erp.send({ op: 'sequence.get', ...ABOUT }).last),
    gaps: gaps.map(({ from, to, filing }) => [Number(from), Number(to), filing?.state ?? 'open'] as const),
    proofs: erp
      .send({ op: 'sequence.reconciliations', namespace: 'erp' })
      .reconciliations.map((one) => one.differences),
  }
}

/** Runs the daily proof with its repairs, and then corrects the numbers. Returns what both have found and left. */
async function outcomeOf(erp: Company, listOf: () => List) {
  const { clerk } = erp
  async function* rows() {
    for await (const some of listOf().read()) yield* some
  }
  const { differences } = await reconcile(clerk, 'nf', rows, { company: '01', repair: true, graceMs: 0 })
  const facts = await gatherFacts(clerk, { documents: await readDocuments(clerk, listOf(), SELECTION) })
  const answers = { ...SURE, latest: 'yes', absent: 'yes', gone: 'yes', ours: 'yes', range: 'no' }
  await applySettlement(clerk, { facts, answers, plan: planSettlement(facts, answers) }, { owner: 'clerk' })
  return { differences: differences.map(({ kind, from, to }) => [kind, from, to]), ...numbersOf(erp) }
}

function reportList(erp: Company, { text }: Report, ask?: DocumentListOptions['ask']): DocumentList {
  const input = { label: 'report.csv', chunks: Readable.from([Buffer.from(text)]), isPipe: false }
  return new DocumentList([input], { ...SELECTION, ask, counters: () => knownCounters(erp.clerk) })
}

async function play(random: Random): Promise<'read' | 'refused'> {
  const scenario = scenarioOf(random)
  const report = new Report(random, scenario.rows, random.sample(ALL_COLUMNS, random.integer(0, 4)))
  const truth = scenario.listed.map(({ number, fate }) => ({
    number: String(number),
    taxState: STATES[fate],
  }))
  const right = await outcomeOf(companyOf(scenario), () => ({
    ...{ files: 1, rows: truth.length, isComplete: false, mayBePart: true },
    async *read() {
      yield truth
    },
  }))
  equal(right.last, scenario.own.length)
  for (const { number, fate } of scenario.listed) {
    const isGap = right.gaps.some(([from, to, state]) => from <= number && number <= to && state !== 'used')
    if (fate !== 'unsent') equal(isGap, STATES[fate] !== 'document', `${number} is ${fate}`)
  }

  const attended = companyOf(scenario)
  deepStrictEqual(
    await outcomeOf(attended, () => reportList(attended, report, report.ask)),
    right,
    report.text,
  )

  const scripted = companyOf(scenario)
  const before = numbersOf(scripted)
  const outcome = await outcomeOf(scripted, () => reportList(scripted, report)).catch((error: Error) => {
    ok(error instanceof SentenceError && /--[a-z-]+ /.test(error.message), error)
  })
  deepStrictEqual(outcome ?? numbersOf(scripted), outcome ? right : before, report.text)
  return outcome ? 'read' : 'refused'
}

await t.test('a report gives the right result, or a question', async (t) => {
  const failures: string[] = []
  const ends = new Set<string>()
  for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed += 1)
    await play(new Random(seed)).then(
      (end) => ends.add(end),
      (error: Error) => failures.push(`TRANCA_SEED=${seed}: ${error.message}`),
    )
  t.strictSame(failures.slice(0, 3), [], `${failures.length} of ${SEEDS} seeds fail`)
  if (SEEDS >= 100) t.strictSame([...ends].sort(), ['read', 'refused'])
})

await t.test(
  'an ordinary report needs one answer at most, and none for dates, names and amounts',
  async (t) => {
    const erp = new Company()
    erp.post('nf')
    const questionsOf = async (random: Random, extra: readonly string[]) => {
      const invoices = Array.from({ length: random.pick([8, 40, 400]) }, (_, at): Invoice => {
        return { number: at + 1, fate: at === 0 || random.chance(0.9) ? 'authorized' : random.pick(FATES) }
      })
      const report = new Report(random, invoices, extra, true)
      const rows = []
      for await (const some of reportList(erp, report, report.ask).read()) rows.push(...some)
      deepStrictEqual(
        rows.map(({ taxState = 'document' }) => taxState),
        invoices.map(({ fate }) => STATES[fate]),
      )
      return report.questions
    }
    for (let seed = FIRST_SEED; seed < FIRST_SEED + 20; seed += 1) {
      const random = new Random(seed)
      t.ok((await questionsOf(random, random.sample(ALL_COLUMNS, 24))) <= 1, `TRANCA_SEED=${seed}`)
      t.equal(await questionsOf(random, Object.keys(PLAIN_COLUMNS)), 0, `TRANCA_SEED=${seed}`)
    }
  },
)
