import t from 'tap'
import { connectionsMax, descriptorsOf } from '../src/environment/descriptors.ts'
import { limits } from '../src/limits.ts'

t.test('clients leave descriptors to the log and to members', async (t) => {
  const text =
    'Limit  Soft Limit  Hard Limit  Units\nMax open files            512                  1024   files\n'
  t.equal(descriptorsOf(text), 512)
  t.equal(connectionsMax(512), 512 - limits.descriptorsReserve)
  t.equal(connectionsMax(10_000_000), limits.connectionsMax)
  t.equal(connectionsMax(descriptorsOf('')), limits.connectionsMax, 'where the system does not tell')
  t.equal(connectionsMax(10), 1)
})
