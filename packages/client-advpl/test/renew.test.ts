// Needs: kit
import { connect } from '@tranca/client'
import t from 'tap'
import { ApplicationServer } from './advpl/server.ts'
import { readProgram } from './advpl/tree.ts'
import { startCluster } from './kit.ts'
import { source } from './source.ts'

await t.test('U_TrRenew renews the units of a thread, and reports one that has ended', async (t) => {
  const { cluster, gateway, installKey } = await startCluster(t)
  await installKey()
  const admin = await connect({ namespace: 'erp', addresses: cluster.addresses })
  const ana = new ApplicationServer(readProgram(source), gateway.url, { namespace: 'erp' }).thread('Ana')
  const renew = async () => (await ana.run('U_TrRenew')) || ana.run('U_TrCode')
  const grant = async () => (await admin.request({ op: 'license.grants' })).grants[0]!
  t.equal(await renew(), 'notHolder')
  t.equal(await ana.run('U_TrLSEnable', 4000), true)
  t.equal((await grant()).renewedMs, undefined)
  t.equal(await renew(), true)
  t.type((await grant()).renewedMs, 'number')
  await admin.request({
    op: 'license.forceRelease',
    grant: (await grant()).grant,
    coolDownMs: 0,
    reason: 'test',
  })
  t.equal(await renew(), 'unknownGrant')
  await admin.close()
})

await t.test('a lease has the same key in every client', async (t) => {
  const { cluster, gateway } = await startCluster(t)
  await using other = await connect({ namespace: 'erp', addresses: cluster.addresses })
  const ana = new ApplicationServer(readProgram(source), gateway.url, { namespace: 'erp' }).thread('Ana')
  const call = async (name: string, ...given: (string | number)[]) =>
    (await ana.run(name, 'ação', ...given)) || ana.run('U_TrCode')
  t.equal(await call('U_TrLease', 7_200, 'chave'), true)
  t.equal(await call('U_TrLease', 7_200), 'held')
  t.equal(await call('U_TrLeaseEnd', 'outra'), 'notHolder')
  t.equal(await other.lockLease('ação', { key: 'chave' }).release(), true)
  t.equal(await call('U_TrLeaseRenew', 60, 'chave'), 'notHolder')
  const daily = async () => (await ana.run('U_TrLease', 'daily', 7_200)) || ana.run('U_TrCode')
  t.strictSame([await daily(), await daily()], [true, 'held'], 'without a key, each call is a new holder')
  await other.lockLease('ação', { key: 'outra' }).acquire(3_600_000)
  t.equal(await call('U_TrLeaseEnd', 'outra'), true)
  t.equal(await call('U_TrLease', 7_200, 'chave'), true)
  t.equal(await call('U_TrLeaseRenew', -5, 'chave'), true)
  t.equal(await other.lockLease('ação', { key: 'outra' }).tryAcquire(60_000, { waitMs: 60_000 }), true)
  t.equal(await call('U_TrLeaseRenew', 0, 'chave'), 'notHolder')
})
