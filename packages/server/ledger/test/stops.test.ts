import { strict as assert } from 'node:assert'
import type { CommandRequest } from '@tranca/protocol'
import t from 'tap'
import { nextIncarnation, restored } from '../src/index.ts'
import { type Client, FAST, GAPLESS, granted, outcome, SCOPE, WALL, World } from './kit.ts'
import { keyBody, LicenseWorld } from './license-kit.ts'

const HOUR_MS = 3_600_000
const reason = 'compared with the ERP'

/** Sends a command, and notes its refusal as the leader does. */
function ask(client: Client, fields: object): string {
  const command = { owner: 'u', ...fields } as CommandRequest
  const result = client.do(command)
  if (result?.ok === false) client.world.ledger.noteRefusal(client.session, command, result)
  return outcome(result)
}

const draw = (client: Client, name: string, more: object = { spec: GAPLESS }) =>
  ask(client, { op: 'sequence.reserve', name, scope: SCOPE, ...more })

function checkOut(client: Client, user: string, product = 1): string {
  const who = { owner: user, user, group: '', company: '', host: '' }
  return ask(client, {
    op: 'license.checkout',
    ...who,
    feature: '',
    product,
    units: 1,
    mode: 'use',
    waitMs: 0,
    priority: 0,
  })
}

function stops(world: World): string[] {
  const before = JSON.stringify([world.rows(), world.events])
  world.checkpoint()
  const found = world.ledger.stops(world.wallMs)
  assert.equal(
    JSON.stringify([world.rows(), world.events]),
    before,
    'only the leader looks, so nothing may change',
  )
  assert.equal(world.ledger.changedRows, 0)
  return found.map(({ service, cause, isTotal, count = [], counters = [], products = [], clients = [] }) =>
    [service, cause, isTotal ? 'all' : 'some', count, counters.map(({ name }) => name), products, clients]
      .flat()
      .join(' '),
  )
}

function restore(world: World): Client {
  const { ledger, term, wallMs } = world
  const members = [{ id: 1, name: 'n1', peer: 'n1:5655', client: 'n1:5555' }]
  const incarnation = nextIncarnation(ledger.incarnation, 'beef')
  const state = restored([...ledger.rows()], {
    incarnation,
    index: ledger.index,
    term,
    wallMs,
    by: 'admin',
    members,
  })
  world.goOnWith(JSON.parse(JSON.stringify(state.rows)), state)
  return world.open('erp')
}

t.test('after a restore, held and missing counters are named until they work', async (t) => {
  const world = new World()
  for (const name of ['nf', 'po']) draw(world.open('old'), name)
  t.strictSame(stops(world), [])
  const erp = restore(world)
  t.strictSame(stops(world), ['numbers sequenceHeld all 2 nf po'])
  world.pass(1_000)
  draw(erp, 'po')
  t.strictSame(stops(world), ['numbers sequenceHeld all 2 po nf erp'])
  t.equal(world.ledger.stops(world.wallMs)[0]!.sinceMs, WALL)
  ask(erp, { op: 'sequence.accept', name: 'po', reason })
  t.strictSame(stops(world), ['numbers sequenceHeld some 1 nf'])
  ask(erp, { op: 'sequence.accept', name: 'nf', reason })
  t.strictSame(stops(world), [], 'nobody has asked for a new counter')
  t.equal(draw(erp, 'cte', { spec: { ...GAPLESS, reset: 'day' } }), 'sequenceHeld')
  t.equal(draw(erp, 'mdfe', {}), 'unknownSequence')
  t.strictSame(stops(world), ['numbers counterMissing some 2 mdfe cte erp'])
  world.pass(20 * HOUR_MS)
  t.strictSame(stops(world), ['numbers counterMissing some 1 cte erp'], 'also on the next day')
  t.equal(ask(erp, { op: 'sequence.accept', name: '', reason }), 'ok')
  t.strictSame(stops(world), [])
})

t.test(
  'a held counter of a past period or of a test copy stops nobody who does not ask for it',
  async (t) => {
    const world = new World()
    const past = { spec: { ...GAPLESS, reset: 'year' }, scope: { ...SCOPE, period: '2025' } }
    const old = world.open('old', { namespace: 'erp' })
    draw(old, 'nf')
    draw(old, 'yearly', past)
    granted(
      world.open('test', { namespace: 'staging' }).do({ op: 'sequence.copy', from: 'erp', database: 2 }),
    )
    restore(world)
    const erp = world.open('erp', { namespace: 'erp' })
    ask(erp, { op: 'sequence.accept', name: 'nf', reason })
    t.equal(draw(world.open('test', { namespace: 'staging' }), 'nf'), 'sequenceHeld')
    t.equal(draw(world.open('qa', { installation: 'homologation' }), 'new'), 'sequenceHeld')
    t.strictSame(stops(world), [])
    draw(erp, 'yearly', past)
    t.strictSame(stops(world), ['numbers sequenceHeld some 1 yearly erp'])
  },
)

t.test('a used-up counter is stopped while somebody wants a number of it', async (t) => {
  const world = new World()
  const erp = world.open('erp')
  const next = {
    op: 'sequence.next',
    name: 'po',
    scope: SCOPE,
    spec: { ...FAST, digits: 'decimal', width: 1, start: '8' },
  }
  t.equal(draw(erp, 'misspelled', {}), 'unknownSequence')
  t.equal(ask(erp, { ...next, count: 3 }), 'overflow')
  t.strictSame(stops(world), [], 'only the block was too large')
  t.equal(ask(erp, { ...next, count: 2 }), 'ok')
  t.strictSame(stops(world), [], 'the series may have ended as planned')
  ask(erp, { op: 'bundle', waitMs: 0, parts: [{ ...next, count: 1 }] })
  t.strictSame(stops(world), ['numbers overflow some 1 po erp'])
  world.pass(HOUR_MS + 1)
  t.strictSame(stops(world), [])
})

t.test('an authorized range stops its counter until there is another', async (t) => {
  const world = new World()
  const erp = world.open('erp')
  const authorize = (value: string) => {
    const range = {
      from: value,
      to: value,
      prefix: '',
      validFrom: '2026-01-01',
      validUntil: '2026-12-31',
      attachment: 'CAF 7',
    }
    t.equal(
      ask(erp, {
        op: 'sequence.authorize',
        name: 'nf',
        scope: SCOPE,
        spec: GAPLESS,
        reason,
        ranges: [range],
      }),
      'ok',
    )
  }
  authorize('000001')
  t.strictSame([draw(erp, 'nf', {}), draw(erp, 'nf', {})], ['ok', 'rangeExhausted'])
  t.strictSame(stops(world), ['numbers rangeExhausted some 1 nf erp'])
  authorize('000002')
  t.strictSame(stops(world), [])
})

t.test('a chain is stopped only if one document keeps it open for minutes', async (t) => {
  const world = new World()
  const erp = world.open('erp')
  erp.do({ op: 'sequence.define', name: 'ft', spec: { ...GAPLESS, reservationTtlMs: 0 } })
  erp.do({ op: 'sequence.configure', name: 'ft', chained: true })
  for (let round = 0; round < 2; round += 1) {
    erp.rollBack('u', 'ft', '000001')
    t.strictSame([draw(erp, 'ft'), draw(erp, 'ft')], ['ok', 'chainOpen'])
    t.strictSame(stops(world), [])
    world.pass(HOUR_MS / 10)
  }
  draw(erp, 'ft')
  t.strictSame(stops(world), ['numbers chainOpen some 1 ft erp'])
})

t.test('limits stop newcomers, and the report of many refusals stays small', async (t) => {
  const world = new World({ sessionsMax: 1, namesMax: 1 })
  const erp = world.open('erp')
  erp.lock('u', 'a')
  for (let at = 0; at < 300; at += 1) draw(erp, `s${at}`)
  t.strictSame(stops(world), [
    'locks namesExceeded some',
    'numbers sessionsExceeded some',
    'locks sessionsExceeded some',
    'numbers namesExceeded some 256 s299 s298 s297 s296 s295 s294 s293 s292 s291 s290 erp',
  ])
})

t.test('licenses stop with the key or the hardlock, and not with a full pool', async (t) => {
  const world = new LicenseWorld()
  const erp = world.open('erp')
  t.strictSame(stops(world), [], 'nobody wants a license')
  t.equal(checkOut(erp, 'ana'), 'notLicensed')
  t.strictSame(stops(world), ['licenses notLicensed all erp'])
  const distribution = { production: 0, homologation: 1, development: 0 }
  granted(
    world.install(
      keyBody([
        { id: 1, quantity: 1 },
        { id: 2, quantity: 1, distribution },
      ]),
    ),
  )
  t.strictSame([checkOut(erp, 'ana'), checkOut(erp, 'bia')], ['ok', 'exhausted'])
  t.strictSame(stops(world), [])
  checkOut(erp, 'ana', 2)
  t.strictSame(stops(world), ['licenses notDistributed some P2 erp'])
  world.pass(60 * 24 * HOUR_MS)
  t.strictSame(stops(world), ['licenses expired all'])
  t.equal(world.ledger.stops(world.wallMs)[0]!.sinceMs, Date.UTC(2027, 0, 1, 3))
  world.ledger.applyDuty({ op: 'hardlock.led', isMissing: true, graceMs: HOUR_MS })
  t.strictSame(stops(world), ['licenses noHardlock all'])
  world.pass(HOUR_MS)
  t.strictSame(stops(world), ['numbers noHardlock all', 'locks noHardlock all', 'licenses noHardlock all'])
})

t.test('refused users are counted until somebody gets in, or they would get in themselves', async (t) => {
  const world = new LicenseWorld()
  const products = [{ id: 1, quantity: 2 }]
  granted(world.install(keyBody(products)))
  const [erp, test] = [world.open('erp'), world.open('test')]
  const counted = () => {
    stops(world)
    const { figures, programs } = world.ledger.refusedUsers(world.wallMs) ?? {}
    t.equal(world.ledger.changedRows, 0)
    const causes = figures?.causes.map(
      ({ cause, users, otherHolders }) => `${users} ${cause} beside ${otherHolders}`,
    )
    return figures && `${causes} of ${programs}; ${figures.holders} hold`
  }
  checkOut(erp, 'ana')
  for (const user of ['t1', 't2', 't2']) checkOut(test, user, 9)
  t.equal(counted(), '2 notInContract beside 1 of test; 1 hold')
  checkOut(erp, 'davi', -1)
  t.equal(counted(), '2 notInContract beside 1,1 invalid beside 0 of test,erp; 1 hold')
  t.equal(world.ledger.refusedUsers(world.wallMs + 5_000)?.figures.causes[0]?.otherGrantAgeMs, 5_000)
  t.strictSame([checkOut(erp, 'bia'), checkOut(erp, 'caio')], ['ok', 'exhausted'])
  t.equal(counted(), undefined, 'somebody got in, and a full product does not count')
  checkOut(erp, 'ana', 9)
  t.equal(counted(), '1 notInContract beside 0 of erp; 1 hold')
  granted(world.install(keyBody([...products, { id: 9, quantity: 1 }], {}, { serial: 2 })))
  t.equal(counted(), undefined, 'the cause has ended')
  checkOut(erp, 'ana', 8)
  t.equal(world.ledger.refusedUsers(world.wallMs + HOUR_MS), undefined, 'nobody has tried again')
})
