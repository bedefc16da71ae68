// Seeded incidents, wrong lists and interruptions. The judge is the log of all documents that were ever stored.

import { deepStrictEqual, equal, ok } from 'node:assert/strict'
import { planSettlement } from '@tranca/settlement'
import { Random } from '@tranca/tool'
import { testSeed } from '@tranca/tool/random'
import t from 'tap'
import { Company, type Document, type Draw, SURE } from './settlement-kit.ts'

const FIRST_SEED = testSeed()
const SEEDS = Number(process.env.TRANCA_SEEDS ?? 60)
const WITH_TABLES: readonly (readonly [string, Draw])[] = [
  ['nf', { database: 7 }],
  ['nf', { database: 8 }],
  ['nf', { database: 7, company: '02' }],
  ['yearly', { database: 7, period: '2025' }],
  ['yearly', { database: 7, period: '2026' }],
]
const ALL = [...WITH_TABLES, ['plain', {}], ['orders', { kind: 'fast' }]] as const

const keyOf = ({ sequence, company, period, number }: Omit<Document, 'database'>) =>
  [sequence, company, period, number].join()

async function play(random: Random): Promise<void> {
  const loss = random.pick(['cluster', 'cluster', 'database', 'both'])
  const erp = new Company()
  const draws = loss === 'cluster' ? ALL : WITH_TABLES
  const work = (some: typeof WITH_TABLES) => {
    const open = Array.from({ length: random.integer(1, 20) }, () => erp.reserve(...random.pick(some)))
    for (const number of open) {
      const isStored = random.chance(0.8)
      if (isStored) number.store()
      number.end(isStored ? 'sequence.confirm' : 'sequence.rollback')
    }
  }
  const postToAll = () => draws.map(([name, draw]) => erp.post(name, 1, draw))
  // The second company and the second year may begin in the lost time.
  const early = draws.filter((_, at) => (at !== 2 && at !== 4) || random.chance(0.5))
  for (const [name, draw] of early) erp.post(name, 1, draw)
  work(early)
  const restores = [loss !== 'database' && erp.backUpCluster(), loss !== 'cluster' && erp.backUpDatabases()]
  work(draws)
  const old = [...erp.documents]
  work(draws)
  for (const restore of restores) if (restore) restore()
  if (loss === 'both' || random.chance(0.5)) erp.reportCommitted()
  if (loss === 'database' || random.chance(0.7)) erp.checkTables()

  // Whatever list comes without a person's word, the ERP may go on at once.
  const wrongLists = [
    undefined,
    old,
    old.filter(({ database }) => database === 7),
    old.slice(0, random.integer(1, old.length)),
  ]
  await erp.settle(random.pick(wrongLists))
  postToAll()

  // Nothing but a person can tell that a counter never had a document.
  const answers = {
    ...SURE,
    ...(erp.commits.every(({ company }) => company !== '02') && { 'last:erp/nf/02': '0' }),
    ...(erp.commits.every(({ period }) => period !== '2026') && { 'last:erp/yearly/01/2026': '0' }),
  }
  const { facts, plan } = await erp.plan(erp.documents, answers)
  deepStrictEqual(planSettlement(structuredClone(facts), answers), plan)
  erp.changesLeft = random.integer(0, 12)
  await erp.settle(erp.documents, answers).catch((error: Error) => equal(error.message, 'interrupted'))
  erp.changesLeft = Number.POSITIVE_INFINITY
  postToAll()
  deepStrictEqual((await erp.settle(erp.documents, answers)).left, [])
  erp.changesLeft = 0
  deepStrictEqual(await erp.settle(erp.documents), { done: [], left: [], asks: [] })
  ok(postToAll().every(Number.isInteger), 'nothing is refused')
  work(draws)
  equal(new Set(erp.commits.map(keyOf)).size, erp.commits.length, 'no number comes twice')

  const stored = new Set(erp.documents.map(keyOf))
  for (const one of erp.commits) {
    const scope = { company: one.company, branch: '', period: one.period }
    const { gaps } = erp.send({ op: 'sequence.gaps', namespace: 'erp', name: one.sequence, scope })
    const isGap = gaps.some(({ from, to, filing }) => from <= one.number && one.number <= to && !filing)
    equal(isGap, !stored.has(keyOf(one)), `${keyOf(one)} is a gap exactly if its document is lost (${loss})`)
  }
}

t.test('after any incident no number comes twice, and a second run changes nothing', async (t) => {
  const failures: string[] = []
  for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed += 1)
    await play(new Random(seed)).catch((error: Error) =>
      failures.push(`TRANCA_SEED=${seed}: ${error.message}`),
    )
  t.strictSame(failures.slice(0, 5), [])
})
