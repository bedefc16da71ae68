// Needs: cluster
import { duties, featureLevel, levelMin, operations } from '@tranca/protocol'
import t from 'tap'
import { FeatureLevels } from '../src/members/feature-levels.ts'
import type { NodeContext } from '../src/parts/context.ts'
import { TestCluster, until } from './cluster-kit.ts'
import { helloOf } from './hello-kit.ts'
import { needsNewestLevel } from './level-kit.ts'

// Members of two versions: the one before cannot read what came with the level of today.

t.test('the level is raised to what all members can do, and not before each has said so', async (t) => {
  const ledger = { level: 1 }
  const levels = new FeatureLevels({
    config: { id: 1 },
    environment: { featureLevel: 3 },
    ledger: () => ledger,
    members: { all: () => [{ id: 1 }, { id: 2 }, { id: 3 }] },
    metrics: { gauge: () => undefined },
  } as unknown as NodeContext)
  levels.heard({ id: 2, level: 3 })
  t.equal(levels.due(), undefined, 'one has not been heard')
  levels.heard({ id: 3, level: 1 })
  t.equal(levels.due(), undefined, 'it is of the version before')
  levels.heard({ id: 3, level: 2 })
  t.strictSame(levels.due(), { op: 'level.raised', level: 2 })
  ledger.level = 2
  t.equal(levels.due(), undefined, 'the cluster uses it')
  levels.heard({ id: 3, level: 4 })
  t.strictSame(levels.due(), { op: 'level.raised', level: 3 }, 'this member can do less')
  levels.memberRemoved(3)
  t.equal(levels.of(3), undefined)
})

t.test('only a member that was downgraded is told to exit', async (t) => {
  const levels = new FeatureLevels({
    name: 'n1',
    ledger: () => ({ level: featureLevel }),
    metrics: { gauge: () => undefined },
  } as unknown as NodeContext)
  const codeFor = (level: number) => levels.refusalOf(helloOf(2, { level }), false)?.code
  t.strictSame([1, levelMin - 1, levelMin, featureLevel].map(codeFor), [
    'unproved',
    'unproved',
    'outdated',
    undefined,
  ])
  t.match(
    levels.refusalOf(helloOf(2, { level: 8 }), false)?.words,
    /stop all members, install the new release, and start all/,
  )
  t.match(levels.refusalOf(helloOf(2), true), { code: 'unproved', words: /cannot found a cluster together/ })
  t.equal(levels.refusalOf(helloOf(2, { foundingLevel: levelMin }), true), undefined)
})

t.test('a new cluster can do everything from its first client on', async (t) => {
  const cluster = await TestCluster.start(t, 3)
  const session = await cluster.session()
  const lock = await session.owner('ana').lock('SA1')
  await lock.downgrade()
  const leader = (await Promise.all(cluster.members.map(({ id }) => cluster.status(id)))).find(
    ({ role }) => role === 'leader',
  )
  t.match(leader, { featureLevel, members: cluster.members.map(() => ({ featureLevel })) })
  const { lines } = await cluster.admin.request({ op: 'history.list', limit: 100 })
  t.ok(lines.length > 0 && lines.every(({ atMs }) => atMs > 0), 'the founding leaves no line without a time')
})

t.test('a rolling upgrade serves all the while, and a downgrade is refused before it can harm', async (t) => {
  needsNewestLevel(t, operations['lock.downgrade'])
  const [needs, before] = [featureLevel, featureLevel - 1]
  const cluster = await TestCluster.start(t, 3, {}, { featureLevel: before })
  const session = await cluster.session()
  const ana = session.owner('ana')
  await t.rejects(ana.lock('SA1'), {
    code: 'levelTooLow',
    message: /upgrade all members before the libraries/,
  })
  const atAnyLevel = { reentrant: true, within: null }
  const lock = await ana.lock('SA1', atAnyLevel)
  t.match(await lock.downgrade().catch((error) => error), {
    code: 'levelTooLow',
    detail: { needs, level: before },
  })

  cluster.featureLevel = featureLevel
  for (const { id } of cluster.members) {
    t.match(
      await lock.downgrade().catch((error) => error),
      { code: 'levelTooLow' },
      'one is of the version before',
    )
    await cluster.stopNode(id)
    await cluster.startNode(id)
    await ana.withLock(`during ${id}`, () => undefined, atAnyLevel)
  }
  await until('all members can do it', () =>
    lock.downgrade().then(
      () => true,
      () => false,
    ),
  )
  const shared = await session.owner('bia').lock('SA1', { mode: 'shared', waitMs: 0 })
  t.ok(shared.token > lock.token, 'the lock was held all the while, and is shared now')

  const [last] = cluster.members.slice(-1)
  await cluster.stopNode(last!.id)
  cluster.featureLevel = before
  const refused = await cluster.startNode(last!.id).then(
    (node) => node.whenStopped,
    (error: Error) => error,
  )
  t.match(
    refused?.message,
    new RegExp(`uses feature level ${featureLevel}, and .* knows levels up to ${before}`),
  )
  await ana.withLock('the others', () => undefined)
  cluster.featureLevel = featureLevel
  await cluster.startNode(last!.id)
  await until('it is back', async () => (await cluster.health(last!.id)).ok === true)
})

t.test('the smallest heap is in the log, and follows the members', async (t) => {
  const GIB = 2 ** 30
  const cluster = await TestCluster.prepare(t, 3, t.testdir())
  const heapIs = (heapBytes: number | undefined, members: string[]) =>
    until(`a heap of ${heapBytes}`, async () => {
      const { capacity } = (await cluster.admin.ask(cluster.addresses[0]!, 'node.examine')).examination
      return capacity?.heapBytes === heapBytes && String(capacity?.members) === String(members)
    })
  for (const { id } of cluster.members) cluster.heaps.set(id, (5 - id) * GIB)
  await Promise.all(cluster.members.map(({ id }) => cluster.startNode(id)))
  await cluster.whenServing()
  for (const [own, smallest, name] of [
    [2, 2, 'n3'],
    [8, 3, 'n2'],
  ] as const) {
    cluster.heaps.set(3, own * GIB)
    await cluster.stopNode(3)
    await cluster.startNode(3)
    await heapIs(smallest * GIB, [name])
  }
  t.pass('all members know it')
})

t.test('a leader does nothing by itself that a member of the version before cannot read', async (t) => {
  needsNewestLevel(t, duties['license.calendar'])
  const cluster = await TestCluster.start(t, 1, {}, { featureLevel: featureLevel - 1 })
  // It tells the ledger what day it is before it notes who has started.
  await until('other duties are done', async () => {
    const { members } = await cluster.admin.request({ op: 'member.list' })
    return members[0]!.starts > 0
  })
  t.match(await cluster.admin.request({ op: 'license.validity' }), { calendarMs: 0 })
})

t.test('a directory of a newer version is refused as it is, and stays free for others', async (t) => {
  const cluster = await TestCluster.start(t, 1, { checkpoint: { entries: 100 } })
  const ana = (await cluster.session()).owner('ana')
  const lock = await ana.lock('A', { reentrant: true, within: null })
  await until('the level is raised', () =>
    lock.downgrade().then(
      () => true,
      () => false,
    ),
  )
  const first = (await cluster.status(1)).hash?.index ?? 0
  await until('a checkpoint has it', async () => {
    await ana.withLock('B', () => undefined)
    return ((await cluster.status(1)).hash?.index ?? 0) > first
  })
  await cluster.stopNode(1)
  cluster.featureLevel = featureLevel - 1
  for (const time of ['first', 'second']) {
    await t.rejects(cluster.startNode(1), { code: 'LEDGER_LEVEL_UNKNOWN' }, time)
  }
  cluster.featureLevel = featureLevel
  await cluster.startNode(1)
})
