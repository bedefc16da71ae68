import { type Admin, TrancaError } from '@tranca/client'
import type { Rights } from '@tranca/gateway'
import t from 'tap'
import { Caches } from '../src/server/caches.ts'
import { NamedReading } from '../src/server/named-reading.ts'
import { Watch } from '../src/server/now.ts'
import { Reading } from '../src/server/reading.ts'
import { Readings } from '../src/server/readings.ts'
import { callerWith } from './callers.ts'

const shop: Rights = { isLimited: true, namespaces: ['shop'] }

/** Each look says which look has read the rows that it got. */
function looks(limits: object = {}) {
  const caches = new Caches((rights) => {
    const readings = new Readings(rights)
    return { readings, rows: () => readings.rows, changed: () => readings.changed() }
  }, limits)
  let count = 0
  return (name: string, rights?: Rights, rows = 1) => {
    const lines = Array(rows).fill(++count)
    const caller = callerWith({ request: async () => ({ lines }) }, name, rights)
    return caches.use(
      caller,
      async ({ readings: { history } }) => (history.last ?? (await history.get(caller.admin))).value[0],
    )
  }
}

await t.test('only callers without limits share a cache', async (t) => {
  const look = looks()
  t.strictSame([await look('ana', shop), await look('bia'), await look('caio')], [1, 2, 2])
  t.equal(await look('davi', shop), 4, 'the same namespaces, and perhaps other names')
  t.equal(await look('bia', { isLimited: true }), 5, 'a reload has limited her')
  t.equal(await look('ana', { ...shop, namespaces: ['mill'] }), 6, 'a reload has moved her')
  t.equal(await look('davi', shop), 4)
})

await t.test('the caches of limited callers are few and small', async (t) => {
  const look = looks({ cachesMax: 2, rowsMax: 10 })
  for (const name of ['ana', 'bia', 'ana', 'caio']) await look(name, shop)
  t.strictSame([await look('ana', shop), await look('bia', shop)], [1, 6], 'the least recently used one went')
  await look('davi', shop, 10)
  t.strictSame([await look('davi', shop), await look('bia', shop)], [7, 9], 'rows count too')
})

await t.test('limited callers read few rows at the same time', async (t) => {
  const inFlight = { rows: 0 }
  const admin = { request: async () => ({ sessions: Array(8) }) } as unknown as Admin
  const read = () =>
    new NamedReading((one) => one.request({ op: 'session.list' }), { rowsMax: 10, inFlight }).get(admin).then(
      () => 'read',
      ({ code }) => code,
    )
  t.strictSame(await Promise.all([read(), read(), read()]), ['read', 'read', 'busy'])
  t.equal(inFlight.rows, 0)
})

await t.test('a right that was taken away ends, and an outage takes nothing away', async (t) => {
  let [nowMs, asked, trouble] = [0, 0, '']
  const read = async () => {
    asked++
    if (trouble !== '') throw new TrancaError(trouble, 'no answer')
  }
  const reading = new Reading(read, { nowMs: () => nowMs })
  const [ana, bia] = [{} as Admin, {} as Admin]
  await reading.get(ana)
  nowMs += 2_000
  trouble = 'noLeader'
  await t.resolves(reading.get(ana), 'the last one is shown')
  trouble = 'denied'
  for (const _ of [1, 2]) await t.rejects(reading.get(ana), { code: 'denied' })
  t.equal(asked, 3, 'a refused request is not repeated at once')
  trouble = ''
  await t.resolves(reading.get(bia), 'others still read it')
  nowMs += 60_000
  await t.resolves(reading.get(ana), 'the right is back')
})

await t.test('the overview does not wait for a leader', async (t) => {
  const alive = setInterval(() => {}, 1_000)
  t.teardown(() => clearInterval(alive))
  const admin = { statusOfAll: async () => [], request: () => new Promise(() => {}) } as unknown as Admin
  const { numbering } = await new Watch(new Readings()).look(admin)
  t.strictSame(numbering, { counters: undefined, gapsDue: undefined })
})
