import t from 'tap'
import { Ledger } from '../src/index.ts'

const sink = { answer() {}, event() {} }

await t.test('a program of the first release drives the ledger, and its rows can be restored', async (t) => {
  const ledger = new Ledger({ sink })
  ledger.begin({ index: 1, term: 1, timeMs: 0, wallMs: 5 })
  ledger.applyInternal({ op: 'leader.start', node: 1 })
  for (const id of [1, 2])
    ledger.applyInternal({ op: 'member.set', id, name: `n${id}`, peer: 'n:1', client: 'n:2' })
  ledger.applyInternal({ op: 'member.drain', id: 1, drained: true })
  ledger.applyInternal({ op: 'member.remove', id: 2 })
  t.strictSame(
    ledger.members().map(({ id, drained }) => [id, drained]),
    [[1, true]],
  )

  const limits = { ttlMs: 30_000, lockDelayMs: 0, codesMax: 20 }
  const open = {
    op: 'session.open',
    key: new Uint8Array(16),
    namespace: 'erp',
    client: 'a',
    installation: 'production',
    ...limits,
  } as const
  ledger.apply({ session: 0, generation: 0, id: 0, acks: [], operation: open })
  const from = { session: 1, generation: 1, acks: [] }
  const reserve = { ...from, id: 1, operation: { op: 'code.reserve', owner: 'u', code: 'A' } } as const
  const pool = { op: 'license.pool', owner: 'u', product: 1, max: 1, host: '' } as const
  t.strictSame(ledger.apply(reserve), { ok: true, value: { reserved: true } })
  t.strictSame(
    ledger.apply({ ...from, id: 2, operation: pool }),
    ledger.apply({ ...from, id: 3, body: 3, operation: { ...pool, op: 'license.lease' } }),
  )
  const again = Ledger.restore(ledger.rows(), { sink })
  t.strictSame(
    again.apply({ ...reserve, body: 7 }),
    { ok: true, value: { reserved: true } },
    'sent again with a hash',
  )
})
