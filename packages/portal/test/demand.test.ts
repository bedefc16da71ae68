import t from 'tap'
import type { HourUse } from '../src/usage/demand.ts'
import { demandOf, lackingOf } from '../src/usage/demand.ts'
import { withIdleUnits } from '../src/usage/idle-units.ts'

const product = { product: 10, name: 'Full', contracted: 60, causes: { exhausted: 15 } }
/** 4 January 2027 is a Monday. */
const dayAfter = (days: number) => new Date(Date.UTC(2027, 0, 4 + days)).toISOString().slice(0, 10)

t.test('the hour of the week in which units are short, and since when', async (t) => {
  // Ten hours of use on each day of five weeks. From the second week on, Mondays at nine need seven more.
  const hours: HourUse[] = Array.from({ length: 35 }, (_, at) => at).flatMap((at) =>
    Array.from({ length: 24 }, (_, hour) => {
      const isShort = at % 7 === 0 && at >= 7 && hour === 9
      const peak = hour < 8 || hour > 17 ? 0 : isShort ? 60 : 40
      return { day: dayAfter(at), hour, peak, denied: isShort ? (at === 14 ? 7 : 4) : 0 }
    }),
  )
  // Once, and never again: no pattern.
  hours.push({ day: dayAfter(16), hour: 20, peak: 60, denied: 90 })
  const demand = demandOf(product, [], hours)
  t.same(demand.shortage, { weekday: 1, hour: 9, units: 7, since: '2027-01-11' })
  t.same(
    demand.needs.map(({ units, hours: count }) => `${units}: ${count}`),
    ['40: 346', '64: 3', '67: 1', '150: 1'],
    'nights say nothing',
  )
  t.equal(demand.neededFor99, 64, '348 of 351 hours')
})

t.test('clusters that send only days', async (t) => {
  const days = [0, 7].map((at) => ({ day: dayAfter(at), peak: 60, denied: 3 }))
  const demand = demandOf(product, days, days)
  t.same(demand.shortage, { weekday: 1, units: 3, since: '2027-01-04' })
  t.match(demand, { neededFor99: 63, denied: 6, peak: 60 })
})

t.test('only a lack of units is demand', async (t) => {
  t.equal(lackingOf({ denied: 4, causes: { exhausted: 3, invalid: 1 } }), 3)
  t.equal(lackingOf({ denied: 2, causes: { exhausted: 2, timeout: 1 } }), 2, 'one user with two causes')
  t.equal(lackingOf({ denied: 2, causes: {} }), 2)
})

t.test('idle units are offered before new ones, and each of them once', async (t) => {
  const names = { 10: 'Full', 11: 'Light', 12: 'Fiscal', 30: 'Named' }
  const catalog = {
    products: Object.entries(names).map(([id, name]) => ({
      id: Number(id),
      name,
      nature: id === '30' ? 'named' : 'concurrent',
    })),
    features: [{ products: [11, 30, 10] }, { products: [12, 11, 30, 10] }],
  }
  const contract = { 10: 20, 11: 2, 12: 5, 30: 9 }
  const contracted = Object.entries(contract).map(([id, quantity]) => ({ id: Number(id), quantity }))
  const used = (id: keyof typeof names, peak: number, denied: number) => {
    const days = [{ day: dayAfter(0), peak, denied }]
    return demandOf({ product: id, name: names[id], contracted: contract[id], causes: {} }, days, days)
  }
  const advice = (...demands: ReturnType<typeof used>[]) =>
    withIdleUnits(demands, contracted, catalog as never).map(({ idle = [] }) =>
      idle.map(({ units, name }) => `${units} ${name}`).join(),
    )
  t.strictSame(advice(used(11, 2, 3), used(10, 12, 0)), ['3 Full', ''], 'Fiscal and Named do not serve all')
  t.strictSame(advice(used(11, 2, 6), used(12, 5, 6), used(10, 12, 0)), ['6 Full', '2 Full', ''])
  t.strictSame(advice(used(10, 12, 3)), ['3 Full'], 'another installation has them')
  t.strictSame(advice(used(11, 2, 3), used(10, 20, 0)), ['', ''])
})

t.test('nothing was used', async (t) => {
  t.match(demandOf(product, [], []), { neededFor99: 0, needs: { length: 0 }, peak: 0, denied: 0 })
})
