// Cluster and database are restored to any two moments. A person answers truthfully from the documents that were sent.
import { deepStrictEqual, ok } from 'node:assert/strict'
import { reconcile } from '@tranca/client'
import {
  applySettlement,
  applyToCounter,
  countersIn,
  gatherFacts,
  type Line,
  planSettlement,
  planTables,
  type Question,
  withTables,
} from '@tranca/settlement'
import { Random } from '@tranca/tool'
import { testSeed } from '@tranca/tool/random'
import t from 'tap'
import { Company, type Document, type Draw } from './settlement-kit.ts'

const FIRST_SEED = testSeed()
const SEEDS = Number(process.env.TRANCA_SEEDS ?? 72)
const MOMENTS = 6
const DRAWS: readonly (readonly [string, Draw])[] = [
  ['nf', { database: 7 }],
  ['nf', { database: 7, company: '02' }],
  ['yearly', { period: '2025' }],
  ['yearly', { period: '2026' }],
  ['plain', {}],
  ['plain', { company: '02' }],
  ['orders', { kind: 'fast' }],
]

const AUTHOR = { owner: 'clerk', reason: 'restored from the backup' }

const counterOf = ({ sequence, company, period }: Document) => [sequence, company, period].join()
const keyOf = (one: Document) => `${counterOf(one)},${one.number}`
const isOf = ({ name, scope }: Line, one: Document) =>
  one.sequence === name && one.company === scope?.company && one.period === scope.period

const lastOf = (line: Line, sent: readonly Document[]) =>
  Math.max(0, ...sent.filter((one) => isOf(line, one)).map(({ number }) => Number(number)))

/** Undefined: the person does not know. */
function answerTo(question: Question, sent: readonly Document[], list: readonly Document[] = []) {
  const { code, name, about } = question
  const listed = new Set(list.map(counterOf))
  const areSent = (line: Line) =>
    sent.some((one) => isOf(line, one) && line.from! <= one.number && one.number <= line.to!)
  if (code === 'last') return String(lastOf(question, sent))
  const truths: Partial<Record<Question['code'], boolean>> = {
    latest: about.every((line) => lastOf(line, sent) <= Number(line.value ?? 0)),
    // Whoever has exported one company or one year speaks of that.
    complete: list.length === sent.filter((one) => listed.has(counterOf(one))).length,
    nothingNew: sent.every((one) => about.some((line) => isOf(line, one))),
    empty: sent.every(({ sequence }) => sequence !== name),
    gone: !about.some(areSent),
    skips: name === 'orders',
    archived: true,
    ours: true,
  }
  return truths[code] === undefined ? undefined : truths[code] ? 'yes' : 'no'
}

/** The person volunteers nothing, and gives a number only for a counter that would stay held. */
async function settle(erp: Company, list: readonly Document[] | undefined): Promise<void> {
  const answers: Record<string, string> = {}
  // As in the command, the facts are read once. Otherwise the counts of the tables would expire during the questions.
  const { facts } = await erp.plan(list)
  for (;;) {
    const { questions, open } = planSettlement(facts, answers)
    const isHeld = ({ name, scope }: Line) =>
      open.some((one) => one.code.startsWith('held') && one.name === name && one.scope === scope)
    const question = questions.find((one) => !one.isOptional || (one.code === 'last' && isHeld(one)))
    const answer = question && answerTo(question, erp.commits, list)
    if (answer === undefined) break
    ok(!(question!.id in answers), `${question!.id} is asked once`)
    answers[question!.id] = answer
  }
  await applySettlement(erp.clerk, { facts, answers, plan: planSettlement(facts, answers) }, AUTHOR)
}

/** `sequence set --tables --all-databases`. */
async function setByTables({ clerk: session, tables, commits }: Company): Promise<void> {
  const rows = [...tables.get(7)!]
    .filter((row) => !row.startsWith('#'))
    .sort()
    .map((row) => row.split(' '))
  const usedOf = (key: string) => rows.filter(([one]) => one === key).map(([, value]) => value!)
  const counters = new Map(rows.map(([key]) => [key!, { used: usedOf(key!), emergency: [], aborted: [] }]))
  const files = { counters, databases: new Set([7]) }
  const { found: inFiles } = await countersIn(session, files, [session.namespace])
  const { facts } = withTables(await gatherFacts(session, { inFiles }), files, true)
  const isLast = planTables(facts, {}).every(
    ({ counter, last }) => lastOf({ code: '', ...counter }, commits) <= Number(last),
  )
  for (const { counter, steps } of planTables(facts, { latest: isLast ? 'yes' : 'no' }))
    await applyToCounter({ session, facts, counter, author: AUTHOR }, steps)
}

/** The nightly `sequence reconcile --repair`, which knows only the database. */
async function repair({ clerk, documents }: Company): Promise<void> {
  for (const name of ['nf', 'plain'])
    await reconcile(clerk, name, () => documents.filter(({ sequence }) => sequence === name), {
      repair: true,
      graceMs: 0,
    })
}

async function play(seed: number): Promise<void> {
  const random = new Random(seed)
  const erp = new Company()
  const postToAll = () => DRAWS.map(([name, draw]) => erp.post(name, 1, draw))
  const moments = Array.from({ length: MOMENTS }, () => {
    erp.post('nf', 1, { database: 7 })
    erp.post('plain')
    for (let left = random.integer(1, 6); left > 0; left -= 1) {
      const number = erp.reserve(...random.pick(DRAWS))
      const isSent = random.chance(0.9)
      if (isSent) number.store()
      number.end(isSent ? 'sequence.confirm' : 'sequence.rollback')
    }
    // The backups may have a number in doubt, whose document is sent after them.
    const doubt = random.chance(0.5) ? erp.reserve('plain') : undefined
    doubt?.end('sequence.depart', { document: 'transactionLost' })
    const backups = { restoreCluster: erp.backUpCluster(), restoreDatabase: erp.backUpDatabases() }
    doubt?.store()
    doubt?.end('sequence.confirm')
    return backups
  })
  erp.pass(1_000)
  // Consecutive seeds go through all pairs of moments.
  moments[seed % MOMENTS]!.restoreCluster()
  moments[Math.floor(seed / MOMENTS) % MOMENTS]!.restoreDatabase()
  if (random.chance(0.3)) erp.reportCommitted()
  if (random.chance(0.5)) postToAll()
  if (random.chance(0.8)) erp.checkTables()
  if (random.chance(0.3)) await repair(erp)
  if (random.chance(0.3)) await setByTables(erp)

  const source = random.pick([erp.documents, erp.commits])
  const parts = [
    undefined,
    [...source],
    source.slice(0, random.integer(0, source.length)),
    source.slice(random.integer(0, source.length)),
    source.filter(({ company, period }) => company === '01' && period !== '2025'),
    erp.commits.filter(({ company }) => company === '01'),
    erp.commits.filter(({ period }) => period !== '2025'),
    source.filter(() => random.chance(0.7)),
  ]
  await settle(erp, random.pick(parts))
  postToAll()
  await settle(erp, undefined)
  if (random.chance(0.5)) await repair(erp)
  const results = postToAll()
  const twice = erp.commits.map(keyOf).filter((key, at, all) => all.indexOf(key) < at)
  deepStrictEqual(twice, [], `sent twice: ${twice.join(' ')}`)
  const stopped = DRAWS.filter(
    ([name, { company = '01', period = '' }], at) =>
      !Number.isInteger(results[at]) &&
      erp.commits.some((one) => isOf({ code: '', name, scope: { company, branch: '', period } }, one)),
  )
  deepStrictEqual(stopped, [], `a counter with documents is still stopped: ${results}`)
}

t.test('after any two restores and any part of the list, no number leaves the company twice', async (t) => {
  const failures: string[] = []
  for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed += 1)
    await play(seed).catch((error: Error) => failures.push(`TRANCA_SEED=${seed}: ${error.message}`))
  t.strictSame(failures.slice(0, 5), [], `${failures.length} of ${SEEDS} seeds fail`)
})
