// Needs: cluster
import { randomUUID } from 'node:crypto'
import { Connector } from '@tranca/client'
import t from 'tap'
import { startPlace } from './kit.ts'

await t.test('a cluster of level 8 refuses seats with levelTooLow, and still gives locks', async (t) => {
  const place = await startPlace(t, { featureLevel: 8 })
  const tranca = new Connector({ addresses: place.address, namespace: 'erp' })
  const seat = tranca.seat(4_000, { user: 'ana' })
  const refusal = { code: 'levelTooLow', detail: { needs: 9, level: 8 } }
  await t.rejects(seat.acquire(60_000), refusal)
  await t.rejects(seat.release(), refusal)
  t.ok((await tranca.owner('ana').lock('a')).isHeld)
  await tranca.close()
  const { body } = await place.ask('/v1/seats/acquire', {
    method: 'POST',
    headers: { 'content-type': 'application/json', 'idempotency-key': randomUUID() },
    body: JSON.stringify({ product: 4_000, user: 'ana', durationMs: 60_000 }),
  })
  t.match(body, { type: 'levelTooLow' })
})
