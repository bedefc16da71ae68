// Needs: cluster
import t from 'tap'
import { addressesInLedger, moved, TestCluster, until } from './cluster-kit.ts'

/** A process is gone after 1.5 s. */
const timing = { heartbeatMs: 50, electionMs: 500 }

for (const [name, ids] of [
  ['all', [1, 2, 3]],
  ['two', [1, 3]],
  ['one', [2]],
] as const) {
  t.test(`${name} of three get new addresses while all are stopped`, async (t) => {
    const cluster = await TestCluster.start(t, 3, { timing })
    const lock = await (await cluster.session({ ttlMs: 120_000 })).owner('u').lock('A')
    t.ok(lock)
    for (const id of [1, 2, 3]) await cluster.stopNode(id)
    const all = await TestCluster.addresses(3)
    await cluster.restartAt(
      moved(
        cluster.members,
        all.filter(({ id }) => (ids as readonly number[]).includes(id)),
      ),
    )
    await until(
      'the ledger follows',
      async () =>
        JSON.stringify(await addressesInLedger(cluster)) ===
        JSON.stringify(cluster.members.map(({ id, peer }) => [id, peer])),
    )
    for (const id of [1, 2, 3]) await until(`${id} is ok`, async () => (await cluster.health(id)).ok)
  })
}

t.test('two members swap their addresses', async (t) => {
  const cluster = await TestCluster.start(t, 3, { timing })
  await cluster.whenEqual()
  for (const id of [2, 3]) await cluster.stopNode(id)
  const [, second, third] = cluster.members
  const swapped = [
    { ...second!, peer: third!.peer, client: third!.client },
    { ...third!, peer: second!.peer, client: second!.client },
  ]
  cluster.members.splice(1, 2, ...swapped)
  for (const id of [2, 3]) await cluster.startNode(id)
  await cluster.whenServing()
  await until(
    'the ledger follows',
    async () =>
      JSON.stringify(await addressesInLedger(cluster)) ===
      JSON.stringify(cluster.members.map(({ id, peer }) => [id, peer])),
  )
  for (const id of [1, 2, 3]) await until(`${id} is ok`, async () => (await cluster.health(id)).ok)
})

// A slip in a configuration was written into the ledger; when the leader died, nobody could reach anybody.
t.test('an address with a slip is not written, and a leader that dies is replaced', async (t) => {
  const cluster = await TestCluster.start(t, 3, { timing })
  const leader = await cluster.leader()
  const followers = [1, 2, 3].filter((id) => id !== leader)
  const before = await addressesInLedger(cluster)
  const nowhere = await TestCluster.addresses(3)
  for (const id of followers) {
    const { peer, client } = cluster.members[id - 1]!
    const slip = { ...cluster.members[id - 1]!, peer: nowhere[id - 1]!.peer }
    await cluster.stopNode(id)
    await cluster.startNode(id, { members: moved(cluster.members, [slip]), listen: { peer, client } })
    await until(`${id} is ok`, async () => (await cluster.health(id)).ok)
  }
  t.same(await addressesInLedger(cluster), before)
  await cluster.crashNode(leader)
  t.ok(followers.includes(await cluster.leader()))
  t.same(await addressesInLedger(cluster), before)
})
