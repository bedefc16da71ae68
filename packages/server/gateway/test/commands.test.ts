// Needs: time
import { createHash, randomUUID } from 'node:crypto'
import { connect } from '@tranca/client'
import t, { type Test } from 'tap'
import { type GatewayAnswer, startPlace, type TestGateway } from './kit.ts'

t.setTimeout(800_000)

/** An ERP process as it speaks HTTP. */
class Erp {
  readonly #place: TestGateway
  session = ''

  constructor(place: TestGateway) {
    this.#place = place
  }

  async open(more: object = {}): Promise<this> {
    const { body } = await this.ask('POST', '/v1/sessions', { namespace: 'erp', client: 'app-1', ...more })
    this.session = body.session
    return this
  }

  ask(
    method: string,
    path: string,
    body?: object,
    headers: Record<string, string> = {},
  ): Promise<GatewayAnswer> {
    return this.#place.ask(path, {
      method,
      headers: {
        'idempotency-key': randomUUID(),
        ...(this.session && { 'tranca-session': this.session }),
        ...(body && { 'content-type': 'application/json' }),
        ...headers,
      },
      ...(body && { body: JSON.stringify(body) }),
    })
  }
}

async function tryUserLease(t: Test, place: TestGateway, erp: Erp): Promise<void> {
  const names = ['order/42']
  const ask = (verb: string, user: string, more = {}) =>
    new Erp(place).ask('POST', `/v1/user-leases/${verb}`, {
      namespace: 'erp',
      names,
      application: 'shop',
      user,
      ...more,
    })
  const time = { durationMs: 600_000 }
  const { token, sinceMs, untilMs } = (await ask('acquire', 'maria', time)).body
  const save = () =>
    erp.ask('POST', '/v1/locks', { names, lease: { application: 'shop', user: 'maria', token } })
  const detail = /'maria' of shop \(since .*, until .*\)/
  t.match(await ask('acquire', 'bia', time), {
    status: 423,
    body: { type: 'held', user: 'maria', sinceMs, untilMs, detail },
  })
  t.match((await erp.ask('GET', '/v1/locks/order%2F42')).body.holders, [{ owner: 'maria', sinceMs, untilMs }])
  const first = await save()
  t.match(
    [await save(), await ask('take-over', 'bia', time)],
    Array(2).fill({ body: { type: 'held', isSaving: true } }),
  )
  t.equal((await erp.ask('POST', '/v1/locks/release', { names, token: first.body.token })).status, 200)
  t.ok((await ask('take-over', 'bia', time)).body.token > first.body.token)
  t.match((await save()).body, { type: 'notHolder', user: 'bia', detail: /lost or taken over/ })
  t.strictSame(
    [(await ask('release', 'maria')).body, (await ask('release', 'bia')).body],
    [{ wasHeld: false }, { wasHeld: true }],
  )
}

async function tryKeyedLease(t: Test, place: TestGateway, erp: Erp): Promise<void> {
  const lease = { names: ['nightly', 'backup'], key: 'run-17' }
  const timed = { ...lease, durationMs: 3_600_000 }
  const ask = async (verb: string, body: object) =>
    (await new Erp(place).ask('POST', `/v1/leases/${verb}`, { namespace: 'erp', ...body })).body
  const { token } = await ask('acquire', timed)
  t.strictSame((await erp.ask('POST', '/v1/leases/renew', timed)).body, { token })
  t.match(await ask('acquire', { ...timed, key: 'run-18' }), { type: 'held', status: 423 })
  await using library = await connect({ addresses: [place.address], namespace: 'erp' })
  const same = library.lockLease(['backup', 'nightly'], { key: 'run-17' })
  await same.renew(3_600_000)
  t.equal(same.token, token)
  t.strictSame(
    [await ask('release', lease), await ask('release', lease)],
    [{ wasHeld: true }, { wasHeld: false }],
  )
  t.match(await ask('renew', timed), { type: 'notHolder' })
  const mistakes = { key: '', names: 'a', durationMs: null, namespace: null, user: 'maria' }
  for (const [field, value] of Object.entries(mistakes))
    t.match(await ask('acquire', { ...timed, [field]: value }), { status: 400, field }, field)
}

await t.test(
  'a session has more than 20 record codes, unless it was opened with a smaller limit',
  async (t) => {
    const place = await startPlace(t)
    const erp = await new Erp(place).open()
    for (let user = 1; user <= 21; user++)
      t.equal((await erp.ask('PUT', `/v1/codes/c${user}`, {}, { 'tranca-owner': `u${user}` })).status, 200)
    const limited = await new Erp(place).open({ codesMax: 0 })
    t.match((await limited.ask('PUT', '/v1/codes/d', {})).body, { type: 'codesExceeded', max: 0 })
  },
)

await t.test('locks, codes, permits and numbers over HTTP, each with its token', async (t) => {
  const place = await startPlace(t)
  const erp = await new Erp(place).open()
  const owner = (name: string) => ({ 'tranca-owner': name })
  await t.test("a user's lease", (t) => tryUserLease(t, place, erp))
  await t.test('a lease with a key', (t) => tryKeyedLease(t, place, erp))
  const lock = await erp.ask('POST', '/v1/locks', { names: ['SA1'], company: '01' }, owner('maria'))
  t.match(lock, { status: 200, body: { token: Number, counts: [1] } })
  t.equal(lock.headers.get('tranca-token'), String(lock.body.token))
  t.equal(lock.headers.get('tranca-safe-ms'), '54000')
  const held = await erp.ask('POST', '/v1/locks', { names: ['SA1'], company: '01' }, owner('ana'))
  t.match(held.body, { status: 423, type: 'held', name: 'SA1@01/', holders: [{ owner: 'maria' }] })
  t.match((await erp.ask('POST', '/v1/locks', { names: ['SA1'] }, owner('ana'))).status, 200, 'no company')
  for (const [sent, name] of [
    ['João', 'João'],
    [Buffer.from('João').toString('latin1'), 'João'],
    ['Jo%C3%A3o', 'João'],
    ['100%', '100%'],
  ] as const) {
    await erp.ask('POST', '/v1/locks', { names: [name] }, owner(sent))
    t.match((await erp.ask('POST', '/v1/locks', { names: [name] })).body.holders, [{ owner: name }])
    await erp.ask('DELETE', `/v1/owners/${encodeURIComponent(name)}`)
  }
  const release = { names: ['SA1'], company: '01' }
  t.match((await erp.ask('POST', '/v1/locks/release', release, owner('maria'))).body, { counts: [0] })

  t.match((await erp.ask('PUT', '/v1/codes/SC5%2F1')).body, { reserved: true })
  t.match((await erp.ask('PUT', '/v1/codes/SC5%2F1', undefined, owner('ana'))).status, 423)
  t.match((await erp.ask('DELETE', '/v1/codes/SC5%2F1')).body, { released: true })
  t.match((await erp.ask('DELETE', '/v1/codes')).body, { released: 0 })
  t.match((await erp.ask('POST', '/v1/semaphores/reports/acquire', { total: 2 })).body, { held: 1 })
  t.match((await erp.ask('POST', '/v1/semaphores/reports/release', {})).body, { held: 0 })

  // One byte more than allowed, and one that never ends.
  for (const size of [1_048_577, 50_000_000]) {
    const huge = await erp.ask('POST', '/v1/locks', { names: ['x'.repeat(size)] })
    t.match(huge, { status: 413, body: { type: 'invalid', field: '(body)' } }, `${size} bytes`)
  }

  const spec = { kind: 'gapless', digits: 'decimal', width: 6, start: '000001' }
  const short = { kind: 'fast', width: 4 }
  t.match((await erp.ask('POST', '/v1/sequences/orders/next', { spec: short })).body, { first: '0001' })
  const wide = await erp.ask('POST', '/v1/sequences/wide/next', { spec: { kind: 'fast', width: 99 } })
  t.match(wide, { status: 400, body: { field: /width/ } }, 'the error is about what was sent')
  const first = await erp.ask('POST', '/v1/sequences/nf/reserve', { company: '01', spec })
  t.match(first.body, { value: '000001', reservation: String })
  const confirm = `/v1/reservations/${first.body.reservation}/confirm`
  t.match((await erp.ask('PUT', confirm)).body, { value: '000001' })
  const state = { value: '000001', state: 'confirmed', scope: { company: '01' } }
  t.match(await erp.ask('GET', `/v1/reservations/${first.body.reservation}`), { body: state })
  t.match(await erp.ask('GET', '/v1/sequences/nf/values/000001?company=01'), { body: state })
  const other = await new Erp(place).open({ client: 'app-2' })
  t.match(await other.ask('PUT', confirm), { status: 200 }, 'once more, from a new session')
  const rolled = await erp.ask('POST', '/v1/sequences/nf/reserve', { company: '01' })
  await erp.ask('PUT', `/v1/reservations/${rolled.body.reservation}/rollback`)
  t.match((await erp.ask('POST', '/v1/sequences/nf/reserve', { company: '01' })).body, { reissued: true })

  const chain = (hash: string, number: { readonly body: { readonly reservation: string } }) =>
    erp.ask('PUT', `/v1/reservations/${number.body.reservation}/link`, { hash })
  const series = { company: '01', spec }
  await erp.ask(
    'PUT',
    `/v1/reservations/${(await erp.ask('POST', '/v1/sequences/ft/reserve', series)).body.reservation}/confirm`,
  )
  t.match(await erp.ask('POST', '/v1/ops/sequence.configure', { name: 'ft', chained: true }), { status: 200 })
  const document = await erp.ask('POST', '/v1/sequences/ft/reserve', series)
  t.match(document.body, { value: '000002', previous: '' })
  t.match((await erp.ask('POST', '/v1/sequences/ft/reserve', series)).body, { type: 'chainOpen' })
  t.match(await chain('abc', document), { status: 200 })
  t.match((await erp.ask('POST', '/v1/sequences/ft/reserve', series)).body, { previous: 'abc' })

  t.match((await erp.ask('PUT', '/v1/reservations/nonsense/confirm')).body, { field: 'reservation' })

  t.match((await erp.ask('POST', '/v1/locks', { names: ['A'], waitms: 1 })).body, { field: 'waitms' })
  t.match((await erp.ask('POST', '/v1/locks', { names: 'A' })).body, { status: 400, field: 'names' })
  t.match((await erp.ask('POST', '/v1/locks', {}, { 'idempotency-key': 'x' })).body, {
    field: 'Idempotency-Key',
  })
  t.match((await erp.ask('POST', '/v1/locks', { names: ['A'] }, { 'tranca-session': 'x' })).body, {
    field: 'Tranca-Session',
  })
  t.equal((await erp.ask('DELETE', `/v1/sessions/${erp.session}`)).status, 204)
  t.equal((await erp.ask('DELETE', `/v1/sessions/${erp.session}`)).status, 204, 'it is gone already')
  t.match((await erp.ask('POST', '/v1/locks', { names: ['A'] })).body, { status: 410 })
})

await t.test('the same request gets its first answer; another one with its key is refused', async (t) => {
  const place = await startPlace(t)
  const erp = await new Erp(place).open()
  const key = { 'idempotency-key': randomUUID() }
  const spec = { kind: 'fast', digits: 'decimal', width: 6, start: '000001' }
  const asked = { spec }
  const all = await Promise.all(
    Array.from({ length: 5 }, () => erp.ask('POST', '/v1/sequences/log/next', asked, key)),
  )
  for (const one of all) t.match(one, { status: 200, body: { first: '000001' } })
  t.equal(all.filter(({ headers }) => headers.get('tranca-replayed') === 'true').length, 4)
  const other = await erp.ask('POST', '/v1/sequences/log/next', { spec, count: 2 }, key)
  t.match(other.body, { status: 422, type: 'keyReused' })
  t.match((await erp.ask('POST', '/v1/sequences/log/next', {})).body, { first: '000002' })
})

await t.test('a request that waits keeps its place over broken connections', async (t) => {
  const place = await startPlace(t)
  const erp = await new Erp(place).open()
  const by = (owner: string, key = randomUUID()) => ({ 'tranca-owner': owner, 'idempotency-key': key })
  const lock = { names: ['A'], waitMs: 60_000 }
  await erp.ask('POST', '/v1/locks', lock, by('first'))
  const second = by('second')
  const queued = async () => (await place.ask('/v1/locks/A?namespace=erp')).body.queue
  const until = async (count: number) => {
    while ((await queued()).length !== count) await new Promise((resolve) => setTimeout(resolve, 10))
  }
  const cut = new AbortController()
  const broken = place.ask('/v1/locks', {
    method: 'POST',
    signal: cut.signal,
    headers: { 'content-type': 'application/json', 'tranca-session': erp.session, ...second },
    body: JSON.stringify(lock),
  })
  await until(1)
  const third = erp.ask('POST', '/v1/locks', lock, by('third'))
  await until(2)
  cut.abort()
  await t.rejects(broken)
  const again = erp.ask('POST', '/v1/locks', lock, second)
  const looked = await place.ask(`/v1/locks/A?namespace=erp`)
  t.same(
    looked.body.queue.map(({ owner }: { owner: string }) => owner),
    ['second', 'third'],
  )
  await erp.ask('POST', '/v1/locks/release', { names: ['A'] }, by('first'))
  t.match(await again, { status: 200, body: { counts: [1] } })
  const known = await erp.ask('GET', `/v1/requests/${second['idempotency-key']}`)
  t.match(known.body, { state: /^done$/, result: { counts: [1] } })
  await erp.ask('POST', '/v1/locks/release', { names: ['A'] }, by('second'))
  t.match(await third, { status: 200 })
})

await t.test('a lock request without an owner is a holder of its own', async (t) => {
  const erp = await new Erp(await startPlace(t)).open()
  const names = ['A']
  const firstKey = { 'idempotency-key': randomUUID() }
  const { token } = (await erp.ask('POST', '/v1/locks', { names }, firstKey)).body
  const repeated = await erp.ask('POST', '/v1/locks', { names }, firstKey)
  t.strictSame([repeated.body, repeated.headers.get('tranca-replayed')], [{ token, counts: [1] }, 'true'])
  for (const _ of [1, 2])
    t.match((await erp.ask('PUT', '/v1/owners', { alive: ['maria'] })).body, { released: 0 })
  t.match(await erp.ask('POST', '/v1/locks', { names }), { status: 423, body: { type: 'held' } })
  t.match(await erp.ask('POST', '/v1/ops/lock.acquire', { locks: [{ name: 'A' }] }), { status: 423 })
  t.match(await erp.ask('POST', '/v1/locks/release', { names }), {
    status: 400,
    body: { type: 'invalid', field: 'token' },
  })

  const key = randomUUID()
  const wait = (prefer: string) =>
    erp.ask('POST', '/v1/locks', { names, waitMs: 60_000 }, { 'idempotency-key': key, prefer })
  t.equal((await wait('wait=1')).status, 202)
  const again = wait('wait=20')
  t.equal((await erp.ask('GET', '/v1/locks/A')).body.queue.length, 1)
  t.equal((await erp.ask('POST', '/v1/locks/release', { names, token })).status, 200)
  const second = (await again).body
  t.ok(second.token > token)
  t.match((await erp.ask('GET', `/v1/requests/${key}`)).body, { state: /^done$/, result: second })
  t.match((await erp.ask('POST', '/v1/locks/release', { names, token })).body, { type: 'notHolder' })
  t.equal((await erp.ask('POST', '/v1/locks/release', { names, token: second.token })).status, 200)
  t.strictSame((await erp.ask('GET', '/v1/locks/A')).body.holders, [], 'a repeated request has no grant')

  const parts = [{ op: 'lock.acquire', locks: [{ name: 'A' }] }]
  const bundle = (await erp.ask('POST', '/v1/bundles', { parts })).body
  t.match((await erp.ask('POST', '/v1/bundles', { parts })).body, { type: 'held' }, 'also in a bundle')
  t.equal((await erp.ask('POST', '/v1/locks/release', { names, token: bundle.token })).status, 200)
})

await t.test('an owner gets its lock again, unless the request is a call', async (t) => {
  const erp = await new Erp(await startPlace(t)).open()
  const lock = async (name: string, more: object) =>
    (await erp.ask('POST', '/v1/locks', { names: [name], ...more }, { 'tranca-owner': 'maria' })).body
  const ofOldLibrary = { ofTask: true, within: [], scoped: true, inside: [], unsure: true }
  t.match([await lock('A', {}), await lock('A', ofOldLibrary)], [{ counts: [1] }, { counts: [2] }])
  const { token } = await lock('B', { call: 'block' })
  t.match(await lock('B', { call: 'block', hints: [token] }), { type: 'held', hinted: true })
  t.match(await lock('B', { call: 'block', proofs: [token], waitMs: -1 }), { type: 'deadlock' })
})

await t.test('a caller ends its wait by the key of its request', async (t) => {
  const place = await startPlace(t)
  const erp = await new Erp(place).open()
  const waiter = { 'tranca-owner': 'second', 'idempotency-key': crypto.randomUUID() }
  const cancel = async () => (await erp.ask('DELETE', `/v1/requests/${waiter['idempotency-key']}`)).body
  t.strictSame(await cancel(), { canceled: false }, 'it has not arrived')
  await erp.ask('POST', '/v1/locks', { names: ['A'] }, { 'tranca-owner': 'first' })
  const waiting = erp.ask('POST', '/v1/locks', { names: ['A'], waitMs: -1 }, waiter)
  while (!(await cancel()).canceled) await new Promise((resolve) => setTimeout(resolve, 10))
  t.equal((await waiting).body.type, 'canceled')
  t.strictSame(await cancel(), { canceled: false }, 'it has its answer')
})

await t.test(
  'a dead user loses its locks: by its lease, or because the keeper does not name it',
  async (t) => {
    const place = await startPlace(t)
    const erp = await new Erp(place).open()
    const take = (name: string, owner: string, more: object = {}) =>
      erp.ask('POST', '/v1/locks', { names: [name], ...more }, { 'tranca-owner': owner })
    await take('A', 'leased', { leaseMs: 300 })
    t.match(await take('A', 'next', { waitMs: 20_000 }), { status: 200 }, 'when the lease is over')

    await take('B', 'maria')
    await take('C', 'ana')
    const keep = (alive: unknown) => erp.ask('PUT', '/v1/owners', { alive })
    t.match((await keep(['maria', 'next'])).body, { released: 0, young: 1 }, 'the list may be older than ana')
    t.match((await keep(['maria', 'next'])).body, { released: 1, young: 0 })
    t.match(await take('C', 'bia'), { status: 200 })
    t.match(await take('B', 'bia'), { status: 423 })
    t.match((await keep('maria')).body, { field: 'alive' })
    const leased = await take('D', 'leased', { leaseMs: 10_000 })
    t.equal(leased.headers.get('tranca-safe-ms'), '9000', 'the lease is shorter than the session')

    const script = new Erp(place)
    t.match((await script.ask('POST', '/v1/locks', { names: ['J'] })).body, { field: 'Tranca-Session' })
    const once = await script.ask('POST', '/v1/locks', { names: ['J'], leaseMs: 30_000 })
    script.session = once.headers.get('tranca-session')!
    t.match((await script.ask('POST', '/v1/locks/release', { names: ['J'] })).body, { counts: [0] })
  },
)

await t.test('a command needs its role, and a session belongs to the name that opened it', async (t) => {
  const sha256 = (token: string) => createHash('sha256').update(token).digest('hex')
  const tokens = [
    { name: 'erp', role: 'client', sha256: sha256('of-erp') },
    { name: 'other', role: 'client', sha256: sha256('of-other') },
    { name: 'zabbix', role: 'monitor', sha256: sha256('of-zabbix') },
  ]
  const place = await startPlace(t, { config: { access: { tokens } } })
  const as = (token: string) => ({ authorization: `Bearer ${token}` })
  const erp = new Erp(place)
  const opened = await erp.ask('POST', '/v1/sessions', { namespace: 'erp', client: 'app-1' }, as('of-erp'))
  erp.session = opened.body.session
  const lock = (token: string) => erp.ask('POST', '/v1/locks', { names: ['A'] }, as(token))
  t.equal((await lock('of-erp')).status, 200)
  t.match(await lock('of-other'), { status: 410, body: { type: 'badKey' } }, 'the text alone is not enough')
  t.match(await lock('of-zabbix'), { status: 403, body: { type: 'denied', needs: 'client' } })
  const rules = { version: 1, rules: [] }
  const cases = [
    ['of-erp', erp, 'also inside of a call'],
    ['of-zabbix', erp, 'it may not even call'],
    ['of-zabbix', new Erp(place), 'nor have a session'],
  ] as const
  for (const [token, by, what] of cases) {
    const asked = await by.ask('POST', '/v1/ops/license.rules', rules, as(token))
    t.match(asked, { status: 403, body: { type: 'denied', needs: 'admin' } }, what)
  }
})

await t.test('a draw over HTTP has the safe defaults of the libraries', async (t) => {
  const place = await startPlace(t)
  const [erp, leaving] = [await new Erp(place).open(), await new Erp(place).open()]
  const spec = { kind: 'gapless', width: 3 }
  const reserve = async (body: object, program = erp, name = 'nf') =>
    (await program.ask('POST', `/v1/sequences/${name}/reserve`, { spec, ...body })).body
  await reserve({ company: '01' }, leaving)
  await reserve({ company: '01', reuse: true }, leaving)
  await erp.ask('DELETE', `/v1/sessions/${leaving.session}`)
  t.match(
    [await reserve({ company: '01' }), await reserve({ company: '01' })],
    [{ value: '002' }, { value: '003' }],
  )
  for (const body of [{}, { company: null }])
    t.match(await reserve(body), { type: 'invalid', field: 'company' })
  t.match(await reserve({ company: '' }), { value: '001' })
  const yearly = { ...spec, reset: 'year' }
  t.match(await reserve({ spec: yearly }, erp, 'yearly'), { type: 'invalid', field: 'spec.utcOffsetMinutes' })
  t.match(await reserve({ spec: { ...yearly, utcOffsetMinutes: -180 } }, erp, 'yearly'), { value: '001' })
})

await t.test(
  'a request that was first sent without those defaults gets its first answer again',
  async (t) => {
    const erp = await new Erp(await startPlace(t)).open()
    const key = { 'idempotency-key': randomUUID() }
    // With the default owner in its header, a lock request goes out as a gateway of the last release sends it.
    const first = await erp.ask('POST', '/v1/locks', { names: ['A'] }, { ...key, 'tranca-owner': 'main' })
    t.strictSame((await erp.ask('POST', '/v1/locks', { names: ['A'] }, key)).body, first.body)
    t.equal((await erp.ask('POST', '/v1/locks', { names: ['B'] }, key)).status, 422)
  },
)
