// Needs: cluster
import { cpSync, rmSync } from 'node:fs'
import { connect, type Session } from '@tranca/client'
import { lastMarkOf, systemClock } from '@tranca/client/internal'
import { limits as wireLimits } from '@tranca/protocol'
import t from 'tap'
import { readMark, signMark } from '../src/recovery/mark.ts'
import { gapless, TestCluster, until } from './cluster-kit.ts'

const ttlMs = 120_000

async function document(session: Session): Promise<{ value: string; token: number }> {
  const lock = await session.owner('u').lock('order')
  const number = await session.owner('u').sequence('nf', { spec: gapless }).reserve()
  await number.confirm()
  await lock.release()
  return { value: number.value, token: lock.token }
}

/** Copies the directories of these members. The result brings the copies back, and starts the members. */
async function snapshot(cluster: TestCluster, ids: readonly number[]): Promise<() => Promise<void>> {
  const startAll = async () => {
    await Promise.all(ids.map((id) => cluster.startNode(id)))
    await cluster.whenServing()
  }
  await cluster.whenEqual()
  for (const id of ids) await cluster.crashNode(id)
  for (const id of ids) cpSync(cluster.dataOf(id), `${cluster.dataOf(id)}-old`, { recursive: true })
  await startAll()
  return async () => {
    await cluster.whenEqual()
    for (const id of ids) await cluster.crashNode(id)
    // A leader that stays in office has lost nothing. One that was elected between the crashes does not serve yet.
    for (const id of cluster.nodes.keys()) {
      await until('nobody leads', async () => {
        const { role, leader } = await cluster.status(id)
        return role !== 'leader' && leader === undefined
      })
    }
    for (const id of ids) {
      rmSync(cluster.dataOf(id), { recursive: true })
      cpSync(`${cluster.dataOf(id)}-old`, cluster.dataOf(id), { recursive: true })
    }
    await startAll()
  }
}

async function setBackLines(cluster: TestCluster): Promise<string[]> {
  const { lines } = await cluster.admin.request({ op: 'history.list', limit: 1_000 })
  return lines.filter(({ kind }) => kind === 'cluster.setBack').map(({ reason }) => reason)
}

for (const [name, ids, proof] of [
  ['two members', [1, 3], 'less'],
  ['all members', [1, 2, 3], 'ahead'],
] as const) {
  await t.test(`snapshots of ${name} start: it is a restore`, async (t) => {
    const cluster = await TestCluster.start(t, 3)
    const old = await cluster.session({ ttlMs })
    await document(old)
    const bringBack = await snapshot(cluster, ids)
    await document(old)
    const last = await document(old)
    await bringBack()

    await t.rejects(document(old), { name: 'SessionLostError' })
    const session = await cluster.session({ ttlMs })
    const invoices = session.owner('u').sequence('nf')
    await t.rejects(invoices.reserve(), { code: 'sequenceHeld' })
    const leader = await cluster.leader()
    const witness = proof === 'less' ? 'n1, n3' : /app|127\.0\.0\.1/
    t.match(await cluster.status(leader), { held: 1, setBack: { proof, witness } })

    await invoices.set(last.value, 'largest in the ERP')
    const next = await document(session)
    t.equal(next.value, '000004')
    t.ok(next.token > last.token + 1_000_000)
    await until('the finding ends', async () => (await cluster.status(leader)).setBack === undefined)
    await cluster.crashNode(leader)
    await cluster.startNode(leader)
    t.equal((await document(session)).value, '000005', 'the next leader does not hold them again')
    t.strictSame(await setBackLines(cluster), [proof])
  })
}

await t.test('a damaged mark, and one of another cluster, change nothing', async (t) => {
  const directory = t.testdir()
  const [production, other] = await Promise.all([
    TestCluster.start(t, 1, {}, { directory: `${directory}/production` }),
    TestCluster.start(t, 1, {}, { directory: `${directory}/other` }),
  ])
  const session = await production.session({ ttlMs })
  await document(session)
  const ahead = await other.session({ ttlMs })
  for (let left = 10; left > 0; left--) await document(ahead)
  const [own, foreign] = [production, other].map(({ addresses }) => lastMarkOf(systemClock, addresses))
  const damaged = [...own!.bytes!.keys()].map((at) =>
    own!.bytes!.map((byte, i) => (i === at ? byte ^ 0x40 : byte)),
  )
  for (const mark of [foreign!.bytes!, Uint8Array.of(1), new Uint8Array(256), ...damaged]) {
    own!.bytes = mark
    await (await connect({ addresses: production.addresses, namespace: 'confused' })).close()
  }
  t.equal((await document(session)).value, '000002')
  t.strictSame(await setBackLines(production), [])
})

await t.test('a mark is read as it was signed', async (t) => {
  const mark = { incarnation: 1, epoch: 7, term: 2 ** 40, index: 9, wallMs: 5, nonce: '9f2c41d07be6a358' }
  const all = Array.from({ length: 100 }, (_, at) => ({ stopMs: at, startMs: 2 ** 48 - 1 - at }))
  for (const sum of [0, 2 ** 32 - 1, undefined]) {
    for (const interruptions of [[], all]) {
      const bytes = signMark({ ...mark, sum, interruptions }, 'key')
      t.strictSame(readMark(bytes, 'key'), { ...mark, sum, interruptions: interruptions.slice(-12) })
      t.ok(bytes.length <= wireLimits.markSizeMax)
    }
  }
})
