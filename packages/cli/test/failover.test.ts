// One failover in the shape of production: three processes with TLS and hardlocks, and a leader that is killed.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from '@tranca/client'
import t from 'tap'
import { type DevSaid, startDev, trancaJson, until } from './kit.ts'

t.setTimeout(800_000)

interface Said extends DevSaid {
  readonly members: readonly { readonly name: string; readonly pid: number }[]
  readonly tls: { readonly ca: string; readonly client: { readonly cert: string; readonly key: string } }
}

await t.test('a lock, a license and a reserved number outlive the leader', async (t) => {
  const state = t.testdir()
  const args = ['--tls', '--hardlock', 'soft']
  const { dev, said } = await startDev<Said>(join(state, 'dev'), { args }, { state })
  t.teardown(async () => {
    dev.kill('SIGINT')
    await dev.ended
  })
  const leader = async () =>
    (await trancaJson<{ leader?: { name: string } }>(['status'], { state })).leader?.name
  const { ca, client } = said.tls
  const session = await connect({
    addresses: said.addresses,
    tls: { ca: readFileSync(ca), cert: readFileSync(client.cert), key: readFileSync(client.key) },
    namespace: 'production',
    deadlineMs: 300_000,
  })
  t.teardown(() => session.close())
  const [ana, bia] = [session.owner('ana'), session.owner('bia')]
  const orders = ana.sequence('SC5')
  await orders.define({ kind: 'gapless', digits: 'decimal', width: 6, start: '000001' })
  const lock = await ana.lock('SA1000001')
  const grant = await ana.license(4000, { user: 'ana' })
  const number = await orders.reserve()

  const first = await until('a member leads', leader)
  process.kill(said.members.find(({ name }) => name === first)!.pid, 'SIGKILL')

  t.equal(await bia.tryLock('SA1000001'), undefined, 'the lock is still held')
  t.not(await until('a member leads again', leader), first)
  await number.confirm()
  t.strictSame([number.text, (await orders.reserve()).text], ['000001', '000002'])
  t.equal(await grant.release(), 'released', 'the license was still held')
  await lock.release()
  t.ok((await bia.lock('SA1000001')).token > lock.token, 'the next holder has a larger fencing token')
  t.equal(session.status, 'live')
})
