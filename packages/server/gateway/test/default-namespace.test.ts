// Needs: cluster
import { randomUUID } from 'node:crypto'
import t from 'tap'
import { startPlace } from './kit.ts'

await t.test('a script does not begin the namespace production beside that of the ERP', async (t) => {
  const { ask } = await startPlace(t)
  const post = (path: string, body: object) =>
    ask(`/v1/${path}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'idempotency-key': randomUUID() },
      body: JSON.stringify({ leaseMs: 60_000, ...body }),
    })
  const spec = { kind: 'fast', width: 6 }
  t.equal((await post('locks', { names: ['first-day'] })).status, 200)
  t.equal((await post('sequences/order/next', { spec, namespace: 'odoo' })).status, 200)
  for (const refused of [
    await post('locks', { names: ['month-end'] }),
    await post('sequences/order/next', { spec }),
  ]) {
    t.equal(refused.status, 400)
    t.match(JSON.stringify(refused.body), /namespace.*have counters: odoo/)
  }
  t.equal((await post('sequences/order/next', { spec, namespace: 'production' })).status, 200)
  t.equal((await post('locks', { names: ['month-end'] })).status, 200)
})
