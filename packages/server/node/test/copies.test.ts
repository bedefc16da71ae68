// Needs: cluster
import { cpSync } from 'node:fs'
import t from 'tap'
import type { Node } from '../src/index.ts'
import { addressesInLedger, gapless, moved, TestCluster, until } from './cluster-kit.ts'

/** A busy machine causes no election, so each would be the fault of a copy. */
const calm = { timing: { heartbeatMs: 50, electionMs: 4_000 } }

/** Stops a member for a moment, as for a backup; gives the directory of its copy. */
async function copyOf(cluster: TestCluster, id: number): Promise<string> {
  await cluster.stopNode(id)
  const copy = `${cluster.dataOf(id)}-copy`
  cpSync(cluster.dataOf(id), copy, { recursive: true })
  await cluster.startNode(id)
  await until(`member ${id} is ok`, async () => (await cluster.health(id)).ok)
  return copy
}

// Two copies had become the votes of production: its numbers were confirmed on them, and health was ok.
t.test('copies that are started elsewhere change nothing, and stop with a sentence (O38)', async (t) => {
  const cluster = await TestCluster.start(t, 3, calm)
  const session = await cluster.session({ ttlMs: 120_000 })
  const orders = session.owner('u').sequence('SC5')
  await orders.define(gapless)
  const copies = [await copyOf(cluster, 2), await copyOf(cluster, 3)]
  const leader = await cluster.leader()
  await until('all are ok', async () =>
    (await Promise.all([1, 2, 3].map((id) => cluster.health(id)))).every(({ ok }) => ok),
  )
  const { term } = await cluster.status(leader)
  const before = await addressesInLedger(cluster)

  const places = await TestCluster.addresses(2, 2)
  const started: Node[] = []
  for (const [at, data] of copies.entries())
    started.push(await cluster.startCopy(at + 2, { data, members: moved(cluster.members, places) }))
  for (const copy of started) {
    const error = await copy.whenStopped
    t.match(error, { code: 'ANOTHER_RUN', message: /is a copy of a member that runs/ })
  }

  t.same(await addressesInLedger(cluster), before)
  for (const id of [1, 2, 3]) {
    const status = await cluster.status(id)
    t.equal(status.term, term, 'no election')
    t.same(
      status.members.map(({ role }) => role),
      ['voter', 'voter', 'voter'],
    )
    t.same((await cluster.health(id)).reasons, [])
  }
  const number = await orders.reserve()
  await number.confirm()
  t.equal(number.value, '000001')
})

t.test(
  'a copy at the address of no member is refused while its original runs, again and again',
  async (t) => {
    const cluster = await TestCluster.start(t, 3, calm)
    const data = await copyOf(cluster, 3)
    const leader = await cluster.leader()
    const { term } = await cluster.status(leader)
    // The copy of a configuration names the addresses of the ledger; it only listens elsewhere.
    const [place] = await TestCluster.addresses(1, 3)
    const listen = { peer: place!.peer, client: place!.client }
    const copy = await cluster.startCopy(3, { data, listen })
    await until('the copy knows', async () => {
      const { health } = await cluster.admin.ask(place!.client, 'health')
      return (
        health.reasons.filter((reason) =>
          /refuses this process: another process runs as this member/.test(reason),
        ).length === 2
      )
    })
    t.equal((await cluster.status(leader)).term, term)
    t.ok((await cluster.health(3)).ok)
    await copy.close()
  },
)

t.test('the copy of a single member asks before it serves', async (t) => {
  const cluster = await TestCluster.start(t, 1)
  const data = await copyOf(cluster, 1)
  const copy = await cluster.startCopy(1, { data, members: await TestCluster.addresses(1) })
  t.match(await copy.whenStopped, { code: 'ANOTHER_RUN' })
  t.ok((await cluster.health(1)).ok)
})

t.test('a copy takes the place of its original only while that is gone, and then holds it', async (t) => {
  const cluster = await TestCluster.start(t, 3, { timing: { heartbeatMs: 50, electionMs: 500 } })
  const data = await copyOf(cluster, 3)
  await cluster.stopNode(3)
  const places = await TestCluster.addresses(1, 3)
  const members = moved(cluster.members, places)
  const copy = await cluster.startCopy(3, { data, members })
  await until('it is in the ledger', async () =>
    (await addressesInLedger(cluster)).some(([, peer]) => peer === places[0]!.peer),
  )
  const original = await cluster.startNode(3)
  await until('the original is refused, and says why', async () => {
    const { reasons } = await cluster.health(3)
    return reasons.filter((reason) => reason.includes(`answers at ${places[0]!.peer}`)).length === 2
  })
  await copy.close()
  // It had not decided yet how to take part, or starts again: either way it joins anew.
  void original.whenStopped.then(() => cluster.startNode(3))
  await until('the original is a member again', async () => {
    const health = await cluster.health(3).catch(() => ({ ok: false }))
    return health.ok
  })
  // The leader writes it after it has met the process there.
  await until('its own address is in the ledger again', async () =>
    (await addressesInLedger(cluster)).some(([, peer]) => peer === cluster.members[2]!.peer),
  )
})
