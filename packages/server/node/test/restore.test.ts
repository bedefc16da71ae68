// Needs: cluster
import { cpSync, rmSync } from 'node:fs'
import { rename } from 'node:fs/promises'
import t, { type Test } from 'tap'
import { systemClock } from '../src/environment/clock.ts'
import { planRestore, repairNode, restoreNode } from '../src/index.ts'
import { furthestOf } from '../src/recovery/compare.ts'
import type { Source } from '../src/recovery/source.ts'
import { gapless, type MemberAddress, TestCluster, until } from './cluster-kit.ts'

const name = 'SC5'

// Clusters of three on a machine that may be busy: the deadlines within are what bounds a test.
t.setTimeout(800_000)

/** Three members, of which the sequence has issued some numbers; all are stopped. */
async function stopped(t: Test, confirmed = 3): Promise<TestCluster> {
  const cluster = await TestCluster.start(t, 3)
  const session = await cluster.session({ ttlMs: 120_000 })
  const numbers = session.owner('u').sequence(name)
  await numbers.define(gapless)
  for (let n = 0; n < confirmed; n++) await (await numbers.reserve()).confirm()
  await cluster.whenEqual()
  await session.close()
  for (const id of [1, 2, 3]) await cluster.stopNode(id)
  return cluster
}

async function restoreFirst(cluster: TestCluster, from = [cluster.dataOf(1)]) {
  const config = cluster.configOf(1)
  const plan = await planRestore({ config, from })
  return { plan, report: await restoreNode(plan, { config, by: 'maria' }) }
}

async function reserve(cluster: TestCluster): Promise<string> {
  const session = await cluster.session()
  const number = await session.owner('u').sequence(name).reserve()
  await number.confirm()
  await session.close()
  return number.value
}

async function setLast(cluster: TestCluster, value: string): Promise<void> {
  const session = await cluster.session()
  await session.owner('adm').sequence(name).set(value, 'largest number in the ERP')
  await session.close()
}

async function whenVoters(cluster: TestCluster, count: number): Promise<void> {
  await until(`${count} voters`, async () => {
    const { members } = await cluster.status(await cluster.leader())
    return members.filter(({ role, alive }) => role === 'voter' && alive).length === count
  })
}

await t.test('one directory of three is enough; the others join by themselves', async (t) => {
  const cluster = await stopped(t)
  const { plan, report } = await restoreFirst(cluster)
  t.match(plan.chosen.numbers, [{ name, last: '000003' }])
  t.equal(plan.chosen.kind, 'directory')
  t.match(report, { incarnation: /^\d{9}-/, held: 1, others: ['n2', 'n3'] })
  for (const id of [2, 3]) rmSync(cluster.dataOf(id), { recursive: true })

  await cluster.startNode(1)
  await cluster.whenServing()
  const { incarnation, term, held } = await cluster.status(1)
  t.match({ incarnation, held }, { incarnation: report.incarnation, held: 1 })
  t.ok(term > 1_000_000)
  await t.rejects(reserve(cluster), { code: 'sequenceHeld' })
  await setLast(cluster, '000005')
  t.equal(await reserve(cluster), '000006')

  await cluster.startNode(2)
  await cluster.startNode(3)
  await whenVoters(cluster, 3)
  await cluster.whenEqual()
  await cluster.stopNode(1)
  t.equal(await reserve(cluster), '000007', 'the two that joined go on without the first')
})

await t.test('O28: members of before a restore never count again', async (t) => {
  const cluster = await stopped(t)
  await restoreFirst(cluster)
  await cluster.startNode(1)
  await cluster.whenServing()

  const old = await cluster.startNode(2)
  const error = await old.whenStopped
  t.match(error, { code: 'SUPERSEDED', message: /incarnation \d{9}-\w+ of the cluster, this node to 1/ })
  cluster.nodes.delete(2)
  await t.rejects(cluster.startNode(2), { code: 'SUPERSEDED', message: /has met incarnation \d{9}-/ })
  const { members } = await cluster.status(1)
  t.equal(members.find(({ id }) => id === 2)?.role, 'learner', 'it has no vote here')

  // The other old one, with an empty directory in the place of its own, belongs to the new life.
  await rename(cluster.dataOf(3), `${cluster.dataOf(3)}.old`)
  await cluster.startNode(3)
  await whenVoters(cluster, 2)
})

await t.test(
  'old members that serve stop when they meet the restore, and its sequences are held',
  async (t) => {
    const cluster = await stopped(t)
    await restoreFirst(cluster)
    await cluster.startNode(1)
    await setLast(cluster, '000003')
    await cluster.stopNode(1)

    cluster.forgetMark()
    const old = [await cluster.startNode(2), await cluster.startNode(3)]
    t.equal(await reserve(cluster), '000004', 'they have never met the restored member')
    await t.rejects(planRestore({ config: cluster.configOf(1), from: [cluster.dataOf(1)] }), {
      code: 'MEMBER_ALIVE',
      message: new RegExp(cluster.members[1]!.peer),
    })
    await cluster.startNode(1)
    for (const node of old) t.match(await node.whenStopped, { code: 'SUPERSEDED' })
    for (const id of [2, 3]) cluster.nodes.delete(id)
    await until('the sequence is held', async () => (await cluster.status(1)).held === 1)
    await t.rejects(reserve(cluster), { code: 'sequenceHeld' })
    const { health } = await cluster.admin.ask(cluster.addresses[0]!, 'health')
    t.match(health.warnings.join(), /counters held since a restore: 1\./)
    await setLast(cluster, '000004')
    t.equal(await reserve(cluster), '000005')

    await cluster.stopNode(1)
    for (const id of [2, 3]) await t.rejects(cluster.startNode(id), { code: 'SUPERSEDED' })
    await cluster.startNode(1)
    for (const id of [2, 3]) {
      await repairNode(cluster.configOf(id))
      await cluster.startNode(id)
    }
    await whenVoters(cluster, 3)
    t.equal(await reserve(cluster), '000006')
  },
)

await t.test(
  'a second restore lies above the first, by the clock or by what the machine knows',
  async (t) => {
    const cluster = await stopped(t)
    const backup = `${cluster.dataOf(1)}-backup`
    cpSync(cluster.dataOf(1), backup, { recursive: true })
    const planAt = (id: number, wallMs: number) => {
      const environment = { clock: { ...systemClock, wallMs: () => wallMs }, random: () => 0 }
      return planRestore({ config: cluster.configOf(id), from: [backup], environment })
    }
    const firstMs = Date.now() + 86_400_000
    const first = await planAt(1, firstMs)
    await restoreNode(first, { config: cluster.configOf(1), by: 'maria' })
    t.equal((await planAt(2, firstMs + 60_000)).second, first.second! + 60, 'on another machine')
    const wrong = await planAt(1, 0)
    t.equal(wrong.isClockBehind, true)
    t.ok(wrong.second! > first.second!, 'above the directory that is set aside')

    await cluster.startNode(1)
    await (await cluster.startNode(2)).whenStopped
    cluster.nodes.delete(2)
    await cluster.stopNode(1)
    t.ok((await planAt(2, Date.now())).second! > first.second!, 'above the incarnation that has shut it out')
    await t.rejects(planAt(3, Date.UTC(9999, 0)), { code: 'CONFIG_INVALID', message: /shows the year 9999/ })
  },
)

await t.test('of several directories the furthest is taken, whatever its committed index says', async (t) => {
  const cluster = await stopped(t, 1)
  await cluster.startNode(1)
  await cluster.startNode(2)
  await reserve(cluster)
  for (const id of [1, 2]) await cluster.stopNode(id)
  const plan = await planRestore({
    config: cluster.configOf(1),
    from: [3, 1, 2].map((id) => cluster.dataOf(id)),
  })
  t.match(plan.chosen.numbers, [{ last: '000002' }])
  t.not(plan.chosen.path, cluster.dataOf(3))
  const [third] = plan.sources
  t.ok(third!.index < plan.chosen.index)
  t.match(third!.numbers, [{ last: '000001' }])
})

await t.test('what cannot be one history is refused', async (t) => {
  const cluster = await stopped(t)
  const before = await planRestore({ config: cluster.configOf(1), from: [cluster.dataOf(2)] })
  t.match(before.chosen.incarnation, /^1-/)
  await restoreFirst(cluster)
  const from = [cluster.dataOf(1), cluster.dataOf(2)]
  await t.rejects(planRestore({ config: cluster.configOf(1), from }), { code: 'SOURCES_DIFFER' })
  const config = { ...cluster.configOf(1), cluster: 'other' }
  await t.rejects(planRestore({ config, from: [from[0]!] }), { code: 'WRONG_CLUSTER' })
  await t.rejects(planRestore({ config, from: [] }), { code: 'NO_SOURCE' })
  await t.rejects(planRestore({ config, from: ['/nowhere'] }), { code: 'NO_SOURCE' })
})

await t.test('two histories among the sources are refused, and nothing is chosen', async (t) => {
  const cluster = await stopped(t)
  const old = `${cluster.dataOf(2)}-old`
  cpSync(cluster.dataOf(2), old, { recursive: true })
  for (const id of [1, 2]) await cluster.startNode(id)
  await reserve(cluster)
  await cluster.whenEqual()
  for (const id of [2, 1]) await cluster.stopNode(id)
  cluster.forgetMark()
  // The copy and the member that was away know nothing of it, and go on from where they were.
  rmSync(cluster.dataOf(2), { recursive: true })
  cpSync(old, cluster.dataOf(2), { recursive: true })
  for (const id of [2, 3]) await cluster.startNode(id)
  await reserve(cluster)
  await reserve(cluster)
  await cluster.whenEqual()
  for (const id of [2, 3]) await cluster.stopNode(id)
  const from = [1, 2, 3].map((id) => cluster.dataOf(id))
  await t.rejects(planRestore({ config: cluster.configOf(1), from }), {
    code: 'SOURCES_DIFFER',
    message: /n1 and .*n2 have two histories: they differ at index \d+, although both know/,
  })
  const { chosen } = await planRestore({ config: cluster.configOf(1), from: from.slice(1) })
  t.match(chosen.numbers, [{ name, last: '000005' }], 'one of them can be chosen')
})

t.test('histories are compared by what they hold, not by their terms alone', (t) => {
  const source = (path: string, committed: number, sums: readonly number[], from = 10, term = 3): Source => {
    const points = sums.map((sum, at) => ({ index: from + at, term, sum }))
    const { index } = points.at(-1)!
    return { path, cluster: 'erp', incarnation: '1-a', committed, index, term, points } as unknown as Source
  }
  const whole = source('whole', 12, [5, 6, 7])
  const cases: readonly (readonly [string, Source, string | RegExp])[] = [
    ['the same, shorter', source('short', 11, [5, 6]), 'whole'],
    ['the same, longer', source('long', 13, [5, 6, 7, 8]), 'long'],
    ['another entry at an equal term', source('fork', 12, [5, 6, 9]), /differ at index 12/],
    ['another entry, known to be committed by one only', source('tail', 11, [5, 6, 9, 10]), 'tail'],
    ['another term', source('old', 12, [5, 6, 7], 10, 2), /differ at index 10/],
    [
      'a trial under the same name',
      { ...source('trial', 31, [20, 21], 30), incarnation: '9-ab' },
      /only a trial/,
    ],
    ['a test system', { ...source('test', 31, [20, 21], 30), cluster: 'rehearsal' }, /the ERP used last/],
    ['logs that do not overlap', source('far', 31, [20, 21], 30), 'far'],
  ]
  for (const [what, other, expected] of cases) {
    for (const sources of [
      [whole, other],
      [other, whole],
    ]) {
      if (typeof expected === 'string') t.equal(furthestOf(sources).path, expected, what)
      else t.throws(() => furthestOf(sources), { code: 'SOURCES_DIFFER', message: expected }, what)
    }
  }
  t.end()
})

await t.test('a test system from production has a name and members of its own', async (t) => {
  const production = await TestCluster.start(t, 1, {}, { directory: t.testdir({}) })
  const session = await production.session()
  await session.owner('u').sequence(name).define(gapless)
  await session.close()
  await production.stopNode(1)
  const from = [production.dataOf(1)]

  const [member] = (await TestCluster.addresses(1)) as [MemberAddress]
  const given = { ...production.configOf(1), cluster: 'rehearsal', data: `${production.dataOf(1)}-rehearsal` }
  const shared = { config: given, from, asNewCluster: 'rehearsal' }
  await t.rejects(planRestore(shared), { code: 'WRONG_CLUSTER', message: /an address of cluster 'test'/ })
  const config = { ...given, members: [{ ...member, paths: [member.peer] }] }
  await t.rejects(planRestore({ config, from, asNewCluster: 'test' }), { code: 'WRONG_CLUSTER' })

  const plan = await planRestore({ config, from, asNewCluster: 'rehearsal' })
  await restoreNode(plan, { config, by: 'maria' })
  await production.startNode(1)
  await production.whenServing()
  t.match((await production.status(1)).incarnation, /^1-/, 'production goes on')
})
