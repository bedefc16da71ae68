import t from 'tap'
import { CallWaits } from '../src/clients/call-waits.ts'
import type { Connection } from '../src/clients/connection.ts'
import { limits } from '../src/limits.ts'

const [one, other] = [{}, {}] as [Connection, Connection]
const asked = (id: number) => ({ id, operation: 'license.checkout' }) as const

t.test('everybody who asked for a call gets its answer, also twice over one connection', async (t) => {
  const waits = new CallWaits()
  const idsOf = (found: Iterable<readonly [Connection, { readonly id: number }]>) =>
    [...found].map(([connection, { id }]) => `${connection === one ? 'one' : 'other'} ${id}`)
  waits.add(1, 7, one, asked(10))
  waits.add(1, 7, other, asked(3))
  waits.add(1, 7, one, asked(11))
  waits.add(1, 8, one, asked(12))
  t.same(idsOf(waits.take(1, 7)), ['one 10', 'one 11', 'other 3'])
  t.same(idsOf(waits.take(1, 7)), [])
  waits.add(2, 1, other, asked(4))
  waits.forget(other)
  t.same(idsOf(waits.takeAll()), ['one 12'])
  for (let id = 1; id <= 2 * limits.callsPerWaitMax; id++) waits.add(1, 7, one, asked(id))
  t.equal(idsOf(waits.take(1, 7)).length, limits.callsPerWaitMax)
})
