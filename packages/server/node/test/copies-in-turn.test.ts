// Needs: cluster
import { cpSync, rmSync } from 'node:fs'
import t from 'tap'
import { gapless, TestCluster, until } from './cluster-kit.ts'

// As the manual says: each member is stopped, copied and started again before the next one is. So each copy
// remembers a later start of those that were copied before it.
for (const order of [
  [3, 2, 1],
  [1, 2, 3],
  [2, 3, 1],
]) {
  t.test(`copies made one after the other serve, started in the order ${order} (O42)`, async (t) => {
    const cluster = await TestCluster.start(t, 3)
    const session = await cluster.session({ ttlMs: 120_000 })
    const orders = session.owner('u').sequence('SC5')
    await orders.define(gapless)
    const take = async (): Promise<string> => {
      const number = await orders.reserve()
      await number.confirm()
      return number.value
    }
    for (const id of [1, 2, 3]) {
      await cluster.whenEqual()
      await cluster.stopNode(id)
      cpSync(cluster.dataOf(id), `${cluster.dataOf(id)}-copy`, { recursive: true })
      await take()
      await cluster.startNode(id)
      await until('its start is on record', async () => {
        const { members } = await cluster.admin.request({ op: 'member.list' })
        return members.find((one) => one.id === id)?.starts === 2
      })
    }
    await session.close()
    await Promise.all([1, 2, 3].map((id) => cluster.stopNode(id)))
    cluster.forgetMark()
    for (const id of [1, 2, 3]) {
      rmSync(cluster.dataOf(id), { recursive: true })
      cpSync(`${cluster.dataOf(id)}-copy`, cluster.dataOf(id), { recursive: true })
    }
    for (const id of order) {
      await cluster.startNode(id)
      await until('it is heard of', async () => {
        const { health } = await cluster.admin.ask(cluster.addresses[id - 1]!, 'health')
        return health.reasons.length > 0 || health.ok
      })
    }
    const later = (await cluster.session()).owner('u').sequence('SC5')
    // The last copy had two numbers. The third was taken after it was made.
    await t.rejects(later.reserve(), { code: 'sequenceHeld', detail: { last: '000002' } })
    await until('all vote', async () => {
      const { members } = await cluster.status(await cluster.leader())
      return members.every(({ role }) => role === 'voter')
    })
    await until('all are well', async () => {
      const all = await Promise.all(cluster.addresses.map((one) => cluster.admin.ask(one, 'health')))
      return all.every(({ health }) => health.ok)
    })
    await cluster.whenEqual()
  })
}
