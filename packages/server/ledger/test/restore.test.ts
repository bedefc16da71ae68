// Needs: time
import { PRODUCTS_MAX, REUSE_WINDOW_MS_MAX } from '@tranca/license-key'
import { counterKey } from '@tranca/protocol'
import * as fc from 'fast-check'
import t from 'tap'
import { Ledger, LedgerError, type RowEntry } from '../src/index.ts'
import { tables } from '../src/tables.ts'
import { GAPLESS, lockOperation, seeded, World } from './kit.ts'
import { checkout, emergencyBody, keyBody, LicenseWorld, rules, take } from './license-kit.ts'

const options = { sink: { answer: () => {}, event: () => {} } }

/** A ledger with rows in every table but one. */
function fullWorld(): LicenseWorld {
  const world = new LicenseWorld()
  world.ledger.applyDuty({ op: 'member.set', id: 1, name: 'n1', peer: 'n1:1', client: 'n1:2' })
  const reuse = { windowMs: 60_000, from: 'release' }
  world.ledger.applyDuty({ op: 'leader.planned', id: 1, atMs: 1_800_000_000_000, by: 'ana' })
  world.ledger.applyDuty({ op: 'member.declared', id: 1, place: 'a', witness: false, preferred: true })
  world.install(
    keyBody([
      { id: 1, quantity: 1 },
      { id: 2, nature: 'named', quantity: 3, reuse },
      { id: 3, quantity: 4, reuse },
    ]),
  )
  const a = world.open('a', { lockDelayMs: 5_000 })
  const b = world.open('b')
  world.ledger.applyDuty({ op: 'session.named', session: a.session, by: 'ana' })
  rules(a, 1, [{ kind: 'reserve', product: 3, subject: { type: 'group', value: 'g' }, amount: 1 }])
  a.lock('u', ['A', 'B'])
  b.lock('v', 'A', -1)
  a.permits('u', 'S', 2, 0, 2)
  b.permits('v', 'S', 1, 9_000)
  a.do({ op: 'code.reserve', owner: 'u', code: 'k' })
  for (let times = 0; times < 3; times++) a.reserve('u', 'nf', { spec: GAPLESS, ttlMs: 9_000 })
  a.rollBack('u', 'nf', '000001')
  a.rollBack('u', 'nf', '000002')
  a.do({
    op: 'sequence.gap',
    owner: 'u',
    name: 'nf',
    scope: { company: '01', branch: '0101' },
    from: '000001',
    to: '000001',
    reason: 'a form was torn apart at the counter',
  })
  a.reserve('u', 'nf')
  a.reserve('u', 'nf')
  a.rollBack('u', 'nf', '000002')
  const scope = { company: '01', branch: '0101' }
  a.do({ op: 'sequence.depart', owner: 'u', name: 'nf', scope, value: '000003', document: 'key' })
  a.reserve('lost', 'orders', { spec: GAPLESS })
  a.reserve('lost', 'orders', { database: 7 })
  a.reserve('u', 'orders', { database: 7 })
  a.do({ op: 'owner.release', owner: 'lost' })
  a.do({ op: 'sequence.bind', name: 'orders', database: 7 })
  a.do({
    op: 'sequence.emergencyUse',
    name: 'orders',
    scope,
    last: 'A',
    used: [],
    unused: [],
    isRecorded: false,
  })
  const ranges = [
    {
      prefix: 'A',
      from: '000001',
      to: '000009',
      validFrom: '2026-01-01',
      validUntil: '2027-12-31',
      attachment: '',
    },
  ]
  a.do({ op: 'sequence.authorize', owner: 'u', name: 'folio', scope, ranges, reason: 'CAF 7', spec: GAPLESS })
  a.reserve('u', 'folio')
  a.do({ op: 'sequence.attest', owner: 'u', name: 'folio', scope })
  const results = [{ ...scope, documents: 1, differences: 0, inFlight: 0 }]
  a.do({ op: 'sequence.reconciled', name: 'folio', results })
  a.reserve('u', 'nfe', { spec: GAPLESS, database: 7 })
  a.do({ op: 'sequence.confirm', owner: 'u', name: 'nfe', scope, value: '000001' })
  take(a, 1, { owner: 'u' })
  checkout(b, 1, { owner: 'v' })
  checkout(b, 1, { owner: 'v', waitMs: -1 })
  const rested = take(a, 3, { owner: 'u', user: 'ana' })
  a.do({ op: 'license.checkin', owner: 'u', grant: rested.grant })
  a.do({ op: 'license.assign', product: 2, user: 'eva' })
  a.do({ op: 'license.assign', product: 2, user: 'rui' })
  a.do({ op: 'license.unassign', product: 2, user: 'rui' })
  a.do({ op: 'license.borrow', owner: 'u', product: 3, user: 'leo', untilWallMs: world.wallMs + 86_400_000 })
  const forced = take(a, 3, { owner: 'w', user: 'w' })
  a.do({ op: 'license.forceRelease', grant: forced.grant, reason: 'gone home', coolDownMs: 60_000 })
  const shown = { name: 'erp', serial: 'a1', keyId: 'k', role: 'client', endMs: 0 }
  world.ledger.applyDuty({ op: 'credential.seen', ...shown, session: b.session })
  a.do({ op: 'credential.record', ...shown, name: 'old', force: false })
  a.do({ op: 'credential.revoke', name: 'old', reason: 'retired', force: false })
  a.do({ op: 'user.set', name: 'bia', role: 'admin', password: 'hash' })
  a.do({ op: 'policy.set', version: 1, holders: 'count', helpDesk: 'IT', telephone: '21', publicUrl: '' })
  const erp = world.openRemote('erp')
  erp.call('k1', lockOperation('ana', 'C'), 60_000)
  erp.call('k2', lockOperation('ana', 'A', 9_000))
  const dead = world.open('dead', { lockDelayMs: 5_000 })
  dead.lock('x', 'D')
  world.expire(dead)
  const escrow = { challenge: 'one', term: 2, members: [1], hashes: 'many' }
  world.ledger.applyDuty({ op: 'hardlock.escrow', ...escrow, spent: ['old'] })
  const begun = { installationId: 'TR-1', clusterUuid: 'uuid', seed: 'seed', wallMs: world.wallMs }
  world.ledger.applyDuty({ op: 'activation.begun', ...begun, nonce: 'first' })
  world.ledger.applyDuty({
    op: 'site.lent',
    units: [{ product: 3, unit: 1, issuedMs: world.wallMs, leftMs: 3_600_000 }],
  })
  a.do({ op: 'sequence.close', name: 'old-*', isTenant: false, reuse: false })
  a.do({ op: 'site.add', site: 'curitiba', replace: false })
  a.do({ op: 'site.delegate', site: 'curitiba', product: 3, min: 1, max: 2 })
  a.do({
    op: 'site.report',
    site: 'curitiba',
    cluster: '1-ab',
    returns: 1,
    used: [{ product: 3, units: 1 }],
    returned: [],
  })
  world.ledger.applyDuty({ op: 'activation.answered', nonce: 'first' })
  world.ledger.applyDuty({ op: 'activation.asked', nonce: 'second', wallMs: world.wallMs })
  world.ledger.applyDuty({ op: 'hardlock.verifier', challenge: 'one', publicKey: 'its' })
  world.ledger.applyDuty({ op: 'hardlock.struck', serial: '17', isStruck: true, by: 'ana' })
  world.ledger.applyDuty({ op: 'incident.changed', step: 'began', incident: 'member 2' })
  a.do({ op: 'history.export', target: 'tls://logs', format: 'syslog', ca: '', insecure: false })
  world.pass(1_000)
  return world
}

/** Only a cluster that was set back keeps what a client says of its committed numbers. That would end the sessions above. */
function claimRows(): RowEntry[] {
  const world = new LicenseWorld()
  world.ledger.applyDuty({ op: 'marks.begun', key: 'secret', nonce: 'aa' })
  world.open('before')
  const { epoch } = world.ledger.recovery.position!
  world.begin()
  world.ledger.applyDuty({ op: 'cluster.setBack', witness: 'a', members: [], aheadMs: world.wallMs, epoch })
  const counter = counterKey('erp', 'nf', { company: '01', branch: '0101', period: '' })
  world.open('a').do({ op: 'sequence.checkTable', database: 7, committed: [{ counter, value: '000040' }] })
  return [...world.ledger.rows()].filter(({ key }) => key[0] === 'M')
}

const job = { key: 'Y/1', value: { kind: 'accept', prefix: 'erp\0', after: '', index: 1, dueMs: 0 } }
const rows: readonly RowEntry[] = [...fullWorld().ledger.rows(), ...claimRows(), job].map(
  ({ key, value }) => ({
    key,
    value: JSON.parse(JSON.stringify(value)),
  }),
)

/** The complaint, or the ledger; anything else is an error of the restore. */
function restored(changed: readonly RowEntry[]): LedgerError | Ledger {
  try {
    return Ledger.restore(structuredClone(changed), options)
  } catch (error) {
    if (error instanceof LedgerError) return error
    throw error
  }
}

const present = (entries: Iterable<RowEntry>) =>
  JSON.stringify([...entries].map(({ key, value }) => [key, value]).sort())

await t.test('the rows of this test are of every table, and come back as they are', async (t) => {
  const prefixes = Object.keys(tables)
  const found = new Set(rows.map(({ key }) => key[0]))
  t.same(
    prefixes.filter((prefix) => !found.has(prefix)),
    [],
  )
  const ledger = restored(rows)
  t.ok(ledger instanceof Ledger && present(ledger.rows()) === present(rows))
})

/** Every place in a value, as a path. */
function placesIn(value: unknown, path: readonly string[] = []): (readonly string[])[] {
  if (typeof value !== 'object' || value === null) return [path]
  return [path, ...Object.entries(value).flatMap(([name, inner]) => placesIn(inner, [...path, name]))]
}

function changedAt(value: unknown, path: readonly string[], change: unknown): unknown {
  const [name, ...rest] = path
  if (name === undefined) return change
  const copy = structuredClone(value) as Record<string, unknown>
  if (rest.length === 0 && change === undefined) delete copy[name]
  else copy[name] = changedAt(copy[name], rest, change)
  return copy
}

await t.test('a field that is not what it must be is named, with its row and value', async (t) => {
  for (const [key, field, value, expected] of [
    ['s/1', 'ttlMs', '30s', /row "s\/1", ttlMs: "30s" is not a number/],
    [
      'l/erp\0A',
      'holds',
      [[1, 'u']],
      /holds: \[\[1,"u"\]\] is not a list, of \[a whole number from 0, a text/,
    ],
    [
      'l/erp\0A',
      'holds',
      [
        [1, 'u', false, 1, 0, 1, 1],
        [1, 'u', false, 1, 0, 1, -1],
      ],
      /holds: .*-1\]\] is not a list/,
    ],
    ['s/1', 'ttlMs', Number.NaN, /ttlMs: null is not a number/],
    ['a/1/1', 'result', { ok: false }, /cause: undefined is not a text/],
    ['n/1', 'id', 7, /row "n\/1", id: 7 is not the number in its key/],
    ['p/1/production', 'lastUnit', -1, /lastUnit: -1 is not a whole number from 0/],
    ['q/erp\0nf', 'width', 0, /spec.width: 0 is not 1 to/],
    ['x', 'token', undefined, /row "x", token: undefined is not a whole number/],
  ] as const) {
    const at = rows.findIndex((row) => row.key === key)
    const changed = rows.with(at, { key, value: changedAt(rows[at]!.value, [field], value) })
    const error = restored(changed)
    t.ok(error instanceof LedgerError, key)
    if (error instanceof LedgerError) {
      t.match(error.message, expected)
      t.match(error, { code: 'LEDGER_ROW_INVALID', detail: { key } })
    }
  }
})

await t.test('a row that leans on one that is not there is named', async (t) => {
  const without = (key: string) => restored(rows.filter((row) => row.key !== key))
  for (const [gone, complaint] of [
    ['s/1', /there is no session 1/],
    ['p/1/production', /there is no pool 1\/production|product/],
    ['q/erp\0nf', /there is no sequence nf/],
  ] as const) {
    const error = without(gone)
    t.ok(error instanceof LedgerError, gone)
    if (error instanceof LedgerError) t.match(error.message, complaint)
  }
})

await t.test('whatever is changed in a row: a complaint that names one, or a ledger', async (t) => {
  const strange = fc.oneof(
    fc.constantFrom(
      undefined,
      null,
      true,
      '',
      'x',
      '\0',
      -1,
      0,
      1,
      1.5,
      2 ** 40,
      2 ** 53,
      Number.NaN,
      [],
      {},
    ),
    fc.jsonValue({ maxDepth: 2 }),
  )
  const places = rows.flatMap(({ value }, at) => placesIn(value).map((path) => ({ at, path })))
  let complaints = 0
  let ledgers = 0
  const property = fc.property(fc.constantFrom(...places), strange, ({ at, path }, change) => {
    const { key, value } = rows[at]!
    const result = restored(rows.with(at, { key, value: changedAt(value, path, change) }))
    if (result instanceof Ledger) ledgers++
    else if (result.detail.key === '') throw new Error(`no row is named: ${result.message}`)
    else complaints++
  })
  await t.resolves(fc.assert(property, { numRuns: 3_000, ...seeded() }))
  t.ok(complaints > 1_000 && ledgers > 50, `${complaints} complaints, ${ledgers} ledgers`)
})

await t.test('no rows give a new ledger, and rows below its level are refused with the cure', async (t) => {
  const sink = { answer() {}, event() {} }
  const empty = Ledger.restore([], { sink })
  t.strictSame([empty.level, [...empty.rows()]], [9, [...new Ledger({ sink }).rows()]])
  t.throws(() => Ledger.restore(new World({}, 8).ledger.rows(), { sink }), {
    message: /level.*8 is not at least 9 .raise older rows with @tranca\/converter/,
  })
})

await t.test('a rise to a level that is already reached changes nothing', async (t) => {
  const ledger = Ledger.restore(rows, { sink: { answer() {}, event() {} } })
  const answers = [1, 9, ledger.level].map((level) => ledger.applyDuty({ op: 'level.raised', level }))
  t.strictSame(answers, Array(3).fill({ ok: true, value: { level: ledger.level } }))
  t.strictSame(ledger.takeChanges(), [])
})

await t.test('whatever becomes of a key: a complaint, or a ledger', async (t) => {
  const property = fc.property(
    fc.nat(rows.length - 1),
    fc.nat(20),
    fc.constantFrom('', '\0', '/', 'x', '9', '-'),
    (at, place, letter) => {
      const { key, value } = rows[at]!
      restored(rows.with(at, { key: key.slice(0, place) + letter + key.slice(place + 1), value }))
    },
  )
  await t.resolves(fc.assert(property, { numRuns: 2_000, ...seeded() }))
})

await t.test('whatever body a key has: it is refused, or it is installed and comes back', async (t) => {
  const product = {
    id: 4000,
    quantity: 3,
    consumerKey: ['user'],
    reuse: { windowMs: 9_000, from: 'release' },
    limitPerHost: 2,
    distribution: { production: 2, development: 1 },
  }
  const bodies = [
    keyBody([product, { id: 2, nature: 'enabling' }], { erp: [4000, 2] }, { serial: 2 }),
    emergencyBody(3, '2026-11-22'),
  ].map((text) => JSON.parse(text) as unknown)
  const places = bodies.flatMap((body) => placesIn(body).map((path) => ({ body, path })))
  const strange = [undefined, null, '', '\0', -1, 0, 1.5, 2 ** 53 - 1, 2 ** 60, [], {}, '2999-12-31']
  let installed = 0
  for (const { body, path, change } of places.flatMap((place) =>
    strange.map((change) => ({ ...place, change })),
  )) {
    const world = new LicenseWorld()
    world.install(keyBody([{ id: 4000, quantity: 1 }]))
    const erp = world.open('erp')
    take(erp, 4000, { owner: 'ana' })
    if (world.install(JSON.stringify(changedAt(body, path, change)) ?? '').ok) installed++
    checkout(erp, 4000, { owner: 'eva' })
    world.pass(90_000_000)
    t.doesNotThrow(() => world.failOver(), `${path.join('.')}: ${JSON.stringify(change)}`)
  }
  t.ok(installed > 20, `${installed} installed`)
})

await t.test('what another version accepted is installed, and comes back', async (t) => {
  const products = Array.from({ length: PRODUCTS_MAX + 1 }, (_, at) => ({
    id: at + 1,
    quantity: 2,
    reuse: { windowMs: REUSE_WINDOW_MS_MAX + 1, from: 'release', grace: 5 },
    colour: 'green',
  }))
  const world = new LicenseWorld()
  t.match(world.install(keyBody(products, {}, { reseller: { id: 'R1' } })), { ok: true })
  world.failOver()
  t.equal(world.view(PRODUCTS_MAX + 1).total, 2)
})
