// Cases in which a member that has restarted once differed from one that has not. twin.test.ts looks for more of them.
import type { CommandRequest } from '@tranca/protocol'
import t, { type Test } from 'tap'
import type { Limits } from '../src/index.ts'
import { GAPLESS, granted, outcome, SCOPE } from './kit.ts'
import { checkin, checkout, keyBody, LicenseWorld, take } from './license-kit.ts'

const DAY_MS = 86_400_000

/** Plays a story twice, and compares the ends. In the first run, `restart` only begins a new term. */
function assertEqual(
  t: Test,
  story: (world: LicenseWorld, restart: () => void) => unknown,
  limits: Partial<Limits> = {},
): void {
  const [running, restarted] = [false, true].map((restarts) => {
    const world = new LicenseWorld(limits)
    const restart = (): void => (restarts ? world.failOver() : world.newLeader())
    return JSON.parse(JSON.stringify([story(world, restart), world.events, world.answers, world.rows()]))
  })
  t.strictSame(restarted, running)
}

function lend(world: LicenseWorld, product: number, leftMs: number, issuedMs = world.wallMs): unknown {
  return granted(world.ledger.applyDuty({ op: 'site.lent', units: [{ product, unit: 1, issuedMs, leftMs }] }))
    .count
}

t.test('databases expire in the order of their ids', async (t) => {
  const story = (world: LicenseWorld, restart: () => void): void => {
    const erp = world.open('erp')
    const post = (database: number, branch: string): void => {
      const [name, scope] = [`receipt${database}`, { ...SCOPE, branch }]
      const { value } = granted(erp.reserve('u', name, { spec: GAPLESS, scope, database }))
      granted(erp.confirm('u', name, value as string, scope))
    }
    for (const database of [7, 3]) for (const branch of ['1', '2', '3']) post(database, branch)
    restart()
    world.pass(31 * DAY_MS)
    post(9, '1')
  }
  assertEqual(t, story, { stepMax: 2 })
})

t.test('a site that gives back nothing still refuses older units after a restart', async (t) => {
  const giveUp = (calendarMs: number): CommandRequest => ({
    op: 'site.giveBack',
    units: [],
    all: true,
    returns: 0,
    calendarMs,
  })
  const world = new LicenseWorld()
  granted(world.open('agent').do(giveUp(world.wallMs)))
  world.failOver()
  t.strictSame([lend(world, 1, DAY_MS, world.wallMs - 1), lend(world, 1, DAY_MS)], [0, 1])
})

t.test('lent units of several products end in the order of the products', async (t) => {
  assertEqual(t, (world, restart) => {
    const reuse = { windowMs: 60_000, from: 'release' }
    granted(world.install(keyBody([1, 2].map((id) => ({ id, reuse, consumerKey: [] })))))
    const erp = world.open('erp')
    for (const product of [2, 1]) {
      lend(world, product, 5_000)
      checkin(erp, take(erp, product))
    }
    restart()
    world.pass(5_000)
  })
})

t.test('a lent unit that ends when the key becomes valid again goes to no waiter', async (t) => {
  assertEqual(t, (world, restart) => {
    granted(world.install(keyBody([{ id: 1 }], {}, { validUntil: '2026-11-21' })))
    const next = { serial: 2, validFrom: '2026-11-22' }
    const midnightInMs = Date.parse('2026-11-22T00:00:00-03:00') - world.wallMs
    lend(world, 1, midnightInMs)
    granted(world.install(keyBody([{ id: 1, quantity: 1 }], {}, next)))
    const erp = world.open('erp')
    take(erp, 1, { user: 'ana' })
    t.equal(outcome(checkout(erp, 1, { user: 'bia', waitMs: -1 })), 'waits')
    restart()
    world.pass(midnightInMs)
    t.strictSame(world.answers, [])
  })
})

t.test('two namespaces for tests may have the same copy of a database', async (t) => {
  assertEqual(t, (world, restart) => {
    const [erp, second, first] = ['erp', 'tests-2', 'tests-1'].map((namespace) =>
      world.open('app', { namespace }),
    )
    granted(erp!.reserve('u', 'nf', { spec: GAPLESS, database: 1 }))
    for (const client of [second!, first!])
      granted(client.do({ op: 'sequence.copy', from: 'erp', database: 2 }))
    restart()
    const draws = (): string[] =>
      [erp!, first!, second!].map((one) => outcome(one.reserve('u', 'nf', { database: 2 })))
    t.strictSame(draws(), ['invalid', 'ok', 'ok'])
    granted(first!.do({ op: 'sequence.copy', from: 'erp', database: 3 }))
    t.strictSame(draws(), ['invalid', 'invalid', 'ok'])
  })
})
