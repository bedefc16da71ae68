import t from 'tap'
import { restored } from '../src/recovery/restored.ts'
import { granted, outcome } from './kit.ts'
import { checkout, emergencyBody, keyBody, LicenseWorld, take, twice } from './license-kit.ts'

const HOUR_MS = 3_600_000
const midnight = (day: string): number => Date.parse(`${day}T00:00:00-03:00`)

function key(serial: number, validFrom: string, validUntil: string, quantity: number, more = {}): string {
  return keyBody([{ id: 1, quantity }], {}, { serial, validFrom, validUntil, ...more })
}

const THIS_YEAR = key(1, '2026-02-01', '2027-01-31', 3)
const NEXT_YEAR = key(2, '2027-02-01', '2028-01-31', 5)
const CORRECTION = key(3, '2026-12-20', '2027-01-31', 4, { issuedAt: '2026-12-20T03:00:00.000Z' })

/** A cluster on 20 December 2026. */
class December extends LicenseWorld {
  constructor(keys: readonly string[], level?: number) {
    super({}, level)
    this.goTo('2026-12-20')
    for (const body of keys) granted(this.install(body))
  }

  goTo(day: string, laterMs = 0): this {
    this.pass(midnight(day) + laterMs - this.wallMs)
    this.ledger.checkInvariants()
    return this
  }

  /** The serial, the state and the units. */
  get shown(): string {
    return `${this.read({ op: 'key.show' }).serial} ${this.validity()} ${this.view(1).total}`
  }
}

await t.test('a key waits for its day, and serves those who wait at midnight', async (t) => {
  twice((failOver) => {
    const world = new December([THIS_YEAR])
    const quantities = [{ product: 1, name: 'P1', from: 3, to: 5 }]
    t.hasStrict(granted(world.install(NEXT_YEAR)), { validity: 'valid', startsOn: '2027-02-01', quantities })
    failOver(world)
    t.equal(outcome(world.install(NEXT_YEAR)), 'keyReplayed')
    t.equal(outcome(world.install(THIS_YEAR)), 'keyReplayed')
    t.equal(world.goTo('2027-02-01', -1).shown, '1 valid 3', 'no contingency before a covered end')
    t.hasStrict(world.read({ op: 'license.validity' }), {
      validUntil: '2027-01-31',
      coveredUntil: '2028-01-31',
      endMs: midnight('2028-02-01'),
      upcoming: [{ serial: 2, validFrom: '2027-02-01', quantities }],
    })
    const erp = world.open('erp')
    for (const user of ['a', 'b', 'c']) take(erp, 1, { user })
    t.equal(checkout(erp, 1, { user: 'd', waitMs: 60_000 }), undefined)
    failOver(world)
    t.equal(world.goTo('2027-02-01').shown, '2 valid 5')
    t.equal(world.used(1), 4)
    failOver(world)
    t.equal(outcome(world.install(THIS_YEAR)), 'keyOlder')
  })
})

await t.test('a correction does not cancel the next key, in any order', async (t) => {
  for (const keys of [
    [THIS_YEAR, NEXT_YEAR, CORRECTION],
    [THIS_YEAR, CORRECTION, NEXT_YEAR],
    [NEXT_YEAR, THIS_YEAR, CORRECTION],
  ]) {
    const world = new December(keys)
    world.failOver()
    t.equal(world.shown, '3 valid 4')
    t.equal(outcome(world.install(THIS_YEAR)), 'keyOlder')
    world.goTo('2027-02-01').failOver()
    t.equal(world.shown, '2 valid 5')
  }
})

await t.test('a replaced key never comes back', async (t) => {
  const long = key(1, '2026-06-01', '2030-12-31', 9)
  const backdated = key(2, '2026-01-01', '2027-02-28', 2, { issuedAt: '2026-12-19T00:00:00.000Z' })
  for (const short of [backdated, key(2, '2027-02-01', '2027-02-28', 2)]) {
    const world = new December([long, short])
    t.equal(world.goTo('2027-03-01').shown, '2 expired 2')
    world.calendar(midnight('2026-12-25'))
    t.equal(outcome(world.install(long)), 'keyOlder', 'also with clocks that are set back')
  }
  const world = new December([THIS_YEAR, NEXT_YEAR, key(3, '2027-02-01', '2027-06-30', 2)])
  t.equal(outcome(world.install(NEXT_YEAR)), 'keyOlder')
  t.equal(world.goTo('2027-07-01').shown, '3 expired 2')
})

await t.test('a gap is announced, and an emergency key opens a day of it', async (t) => {
  const world = new December([THIS_YEAR, key(2, '2027-02-03', '2028-01-31', 5)])
  t.equal(world.goTo('2027-01-31').shown, '1 contingency 3')
  t.equal(world.goTo('2027-02-02').shown, '1 expired 3')
  granted(world.install(emergencyBody(3, '2027-02-02')))
  world.failOver()
  t.equal(world.shown, '1 emergency 3')
  t.equal(world.goTo('2027-02-03').shown, '2 valid 5')
})

await t.test('a first key may begin later, and another time zone makes no gap', async (t) => {
  const world = new December([NEXT_YEAR, key(3, '2028-02-01', '2029-01-31', 6, { utcOffsetMinutes: -300 })])
  t.equal(world.shown, '2 restricted 5')
  t.equal(world.goTo('2027-02-01').shown, '2 valid 5')
  t.equal(world.goTo('2028-02-01', HOUR_MS).shown, '2 valid 5')
  t.equal(world.goTo('2028-02-01', 2 * HOUR_MS).shown, '3 valid 6')
})

await t.test('a take-over by wrong clocks is undone by the time that the vendor signs', async (t) => {
  const world = new December([THIS_YEAR, NEXT_YEAR])
  world.calendar(midnight('2027-06-01'))
  world.pass(HOUR_MS)
  world.calendar(midnight('2027-06-01') + HOUR_MS)
  world.failOver()
  t.equal(world.shown, '2 valid 5')
  world.ledger.applyDuty({ op: 'license.validated', wallMs: world.wallMs, signedMs: world.wallMs })
  t.equal(world.shown, '1 valid 3')
})

await t.test(
  'a cluster that level 5 left restricted accepts its last valid key, and no older one',
  async (t) => {
    const [older, later] = [key(1, '2026-01-01', '2030-01-01', 9), key(4, '2027-02-01', '2028-01-31', 5)]
    const world = new December([older, CORRECTION, later], 5)
    t.equal(world.shown, '4 restricted 5')
    world.raise()
    t.equal(outcome(world.install(older)), 'keyOlder')
    granted(world.install(CORRECTION))
    world.failOver()
    t.equal(world.shown, '3 valid 4')
    t.equal(world.goTo('2027-02-01').shown, '4 valid 5')
  },
)

await t.test('a waiting key lifts no restriction', async (t) => {
  const world = new December([THIS_YEAR])
  world.ledger.applyDuty({ op: 'license.restrict', reason: 'damaged' })
  granted(world.install(NEXT_YEAR))
  t.equal(world.shown, '1 restricted 3')
  granted(world.install(THIS_YEAR))
  t.equal(world.shown, '1 valid 3')
})

await t.test('the hardlocks are those of the newest key that has begun', async (t) => {
  const having = (body: string, original: string): string =>
    JSON.stringify({ ...JSON.parse(body), hardlock: { original, devices: [], family: [] } })
  const world = new December([having(THIS_YEAR, 'first'), having(NEXT_YEAR, 'second')])
  const original = (): string => {
    const file = world.ledger.licenses.licenseKey()
    return JSON.parse((file.hardlockFile ?? file).body).hardlock.original
  }
  t.equal(original(), 'first')
  granted(world.install(having(CORRECTION, 'third')))
  world.goTo('2027-02-01').failOver()
  t.strictSame([world.shown, original()], ['2 valid 5', 'third'])
})

const capacity = { 'extra.2026-12-15.2027-01-15': 2, 'extra.2027-01-10.2027-01-20': 1 }
const CLOSING = keyBody([{ id: 1, quantity: 1, capacity }], {}, { validUntil: '2027-12-31' })

await t.test('extra units begin and end on their days', async (t) => {
  const world = new December([CLOSING])
  const totals = ['09', '10', '15', '16', '20', '21'].map((date) => {
    world.goTo(`2027-01-${date}`).failOver()
    return world.view(1).total
  })
  t.strictSame(totals, [3, 4, 4, 2, 2, 1])
})

await t.test('at most 24 keys wait', async (t) => {
  const ofYear = (year: number): string => key(year, `${year}-01-01`, `${year}-12-31`, 1)
  const world = new December(Array.from({ length: 24 }, (_, at) => ofYear(2027 + at)))
  t.hasStrict(world.install(ofYear(2060)), { cause: 'invalid', detail: { field: 'waitingKeys' } })
  t.equal(world.install(THIS_YEAR).ok, true)
})

await t.test('a loan lasts into the next key, but not beyond its unit', async (t) => {
  const world = new December([THIS_YEAR, key(2, '2027-02-01', '2028-01-31', 1)]).goTo('2027-01-30')
  const erp = world.open('erp')
  const borrow = (user: string, day: string): boolean | undefined =>
    erp.do({ op: 'license.borrow', owner: user, product: 1, user, untilWallMs: midnight(day) })?.ok
  t.strictSame(
    [borrow('a', '2027-02-05'), borrow('b', '2027-02-05'), borrow('b', '2027-02-01')],
    [true, false, true],
  )
  t.equal(world.goTo('2027-02-01').used(1), 1)
})

await t.test('after a long outage or a restore, the key of the day serves the first user', async (t) => {
  const wallMs = midnight('2027-02-03')
  for (const keys of [[THIS_YEAR, NEXT_YEAR], [NEXT_YEAR], [THIS_YEAR]]) {
    for (const isRestored of [false, true]) {
      const world = new December(keys)
      world.wallMs = wallMs
      if (isRestored) {
        const state = restored(world.ledger.rows(), {
          incarnation: '2-x',
          index: 900,
          term: 9,
          wallMs,
          by: '',
          members: [],
        })
        world.goOnWith(state.rows, state)
      }
      world.calendar(wallMs)
      if (!keys.includes(NEXT_YEAR)) granted(world.install(NEXT_YEAR))
      world.failOver()
      const erp = world.open('erp')
      for (const user of 'abcde') take(erp, 1, { user })
      t.equal(world.shown, '2 valid 5')
      world.pass(HOUR_MS)
      t.hasStrict(granted(world.calendar(world.wallMs)), { accepted: true })
      t.equal(world.shown, '2 valid 5')
    }
  }
})

await t.test('clocks that are ahead for a moment cost no day and no unit', async (t) => {
  const world = new December([THIS_YEAR, NEXT_YEAR, key(3, '2028-02-01', '2029-01-31', 1)])
  const shown = ['2027-06-01', '2028-06-01', '2035-01-01', '2027-06-01', '2026-12-20'].map((day) => {
    world.calendar(midnight(day))
    world.failOver()
    return world.shown
  })
  t.strictSame(shown, ['2 valid 5', '1 valid 3', '1 valid 3', '2 valid 5', '1 valid 3'])
})

await t.test('daily renewals do not cancel a waiting key: it follows the last of them', async (t) => {
  for (const [until, next] of [
    ['2027-01-31', '2027-02-01'],
    ['2027-02-10', '2027-02-11'],
  ] as const) {
    const world = new December([THIS_YEAR, NEXT_YEAR])
    for (let date = 10; date <= 31; date += 1) {
      const day = `2027-01-${date}`
      granted(world.goTo(day).install(key(date, day, until, 3, { issuedAt: `${day}T03:00:00.000Z` })))
    }
    world.failOver()
    t.equal(world.goTo(next, -1).shown, '31 valid 3')
    t.equal(world.goTo(next).shown, '2 valid 5')
  }
})
