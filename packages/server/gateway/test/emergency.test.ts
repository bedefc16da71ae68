// Needs: cluster
import { randomUUID } from 'node:crypto'
import { EventEmitter, on, once } from 'node:events'
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect, DeadlineError, openAdmin, QueueFullError, RefusedError } from '@tranca/client'
import { systemRandom } from '@tranca/client/internal'
import { HttpError } from '@tranca/http'
import { dayOf, formatKeyFile, generateKeyPair, type KeyBody, signKey } from '@tranca/license-key'
import { exampleLicense, fullProduct } from '@tranca/license-key/example'
import t from 'tap'
import { type CallerCommand, Emergency } from '../src/emergency/emergency.ts'
import { startPlace } from './kit.ts'

t.setTimeout(800_000)

const json = (body: object) => ({
  method: 'POST',
  headers: { 'content-type': 'application/json' },
  body: JSON.stringify(body),
})

await t.test('programs go on while no member answers, and the cluster takes it over', async (t) => {
  const vendor = generateKeyPair()
  const folder = t.testdir({ 'vendor.pem': vendor.publicKeyPem })
  const file = join(folder, 'today.key.json')
  const signed = (body: KeyBody) => formatKeyFile(signKey(body, vendor.privateKeyPem))
  const lines: string[] = []
  let notify = (): void => undefined
  const saying = async (text: string): Promise<void> => {
    while (!lines.some((line) => line.includes(text)))
      await new Promise<void>((resolve) => (notify = resolve))
  }
  const place = await startPlace(t, {
    config: { license: { vendorPublicKey: 'vendor.pem' } },
    emergency: {
      ...{ file, journal: folder, vendorPublicKey: vendor.publicKeyPem, afterMs: 0, lookMs: 1_000 },
      log: (line) => {
        lines.push(line)
        notify()
      },
    },
  })
  const admin = openAdmin([place.address], { deadlineMs: 60_000 })
  t.teardown(() => admin.close())
  const today = dayOf(Date.now(), 0)
  const common = { format: 1, installationId: 'example-1', utcOffsetMinutes: 0 } as const
  const products = [{ ...fullProduct(2), id: 10 }]
  await admin.request({ op: 'key.install', file: signed(exampleLicense({ products })) })

  let session = (await place.ask('/v1/sessions', json({ namespace: 'erp', client: 'app' }))).body.session
  const ask = (path: string, user: string, body: object, key: string = randomUUID()) =>
    place.ask(`/v1/licenses/${path}`, {
      ...json(body),
      headers: {
        'content-type': 'application/json',
        'idempotency-key': key,
        'tranca-session': session,
        'tranca-owner': user,
      },
    })
  const enter = (user: string, key?: string) => ask('checkout', user, { product: 10, user }, key)
  const ana = await enter('ana')
  t.match(ana.body, { status: 'inUse' })

  await place.stop()
  await saying('there is no emergency key')
  writeFileSync(file, signed({ ...common, kind: 'emergency', serial: 2, day: today, number: 1 }))
  await saying('licenses are granted without the cluster')
  const key = randomUUID()
  const bia = await enter('bia', key)
  t.match(bia, { status: 200, body: { status: 'emergency', product: 10 } })
  t.equal(bia.headers.get('tranca-safe-ms'), '0', 'locks are not safe')
  t.same((await enter('bia', key)).body, bia.body, 'the same request, the same grant')
  t.match((await ask('checkin', 'ana', { grant: ana.body.grant })).body, { status: 'released' })
  await enter('carla')
  const davi = await enter('davi')
  t.match((await ask('checkin', 'davi', { grant: davi.body.grant })).status, 200)
  t.equal((await place.ask(`/v1/sessions/${session}/alive`, { method: 'PUT' })).status, 204)
  const late = (await place.ask('/v1/sessions', json({ namespace: 'erp', client: 'late' }))).body.session

  rmSync(file)
  await place.start()
  await saying('2 licenses are taken anew')
  const users = async () => {
    const { grants } = (await place.ask('/v1/licenses/grants')).body
    return grants.map(({ user }: { readonly user: string }) => user).sort()
  }
  while ((await users()).join() !== 'bia,carla') await new Promise((resolve) => setTimeout(resolve, 50))
  t.match((await ask('checkin', 'bia', { grant: bia.body.grant })).body, { status: 'released' })
  t.same(await users(), ['carla'], 'the grant of the emergency is known by its number')
  await saying('the use of the emergency is in the usage log')
  const usage = { op: 'license.usage', fromMs: 0, toMs: Number.MAX_SAFE_INTEGER } as const
  const { rows } = await admin.request({ ...usage, by: 'user' })
  t.match(
    rows.filter(({ key }) => key.startsWith('emergency ')),
    [{ checkouts: 3, peak: 3 }],
    'bia, carla and davi',
  )
  t.match(
    (await admin.request({ ...usage, by: 'product' })).rows,
    [{ key: '10', peak: 3 }],
    'more than the contract has',
  )
  t.equal(
    readdirSync(folder).filter((name) => name.endsWith('.emergency')).length,
    0,
    'the journal is settled',
  )

  session = late
  t.match((await enter('elisa')).body, { type: 'sessionUnknown' }, 'this program begins another session')
})

await t.test('only licenses that are in use count for the limit', async (t) => {
  const vendor = generateKeyPair()
  const day = dayOf(Date.now(), 0)
  const body = { format: 1, installationId: 'example-1', utcOffsetMinutes: 0, serial: 2, number: 1 } as const
  const key = signKey({ ...body, kind: 'emergency', day }, vendor.privateKeyPem)
  const folder = t.testdir({ 'today.json': formatKeyFile(key) })
  let began = (): void => undefined
  const isActive = new Promise<void>((resolve) => (began = resolve))
  const emergency = new Emergency(
    {
      ...{ file: join(folder, 'today.json'), journal: folder, vendorPublicKey: vendor.publicKeyPem },
      ...{ afterMs: 0, grantsMax: 2, wallMs: () => Date.parse(`${day}T12:00:00Z`), log: () => began() },
    },
    {
      ask: () => Promise.reject(new DeadlineError('license.validity', 1)),
      withSession: async () => undefined,
    },
  )
  t.teardown(() => emergency.close())
  await isActive
  const answer = async (op: string, request: string, more: object) => {
    const command = { op, owner: 'u', ...more }
    const asked = { caller: { owed: 0 }, session: undefined, request: Buffer.from(request), command }
    const answered = await emergency.answer(asked as never as CallerCommand)
    return 'own' in answered ? answered.own : undefined
  }
  const checkOut = async (request: string) =>
    (await answer('license.checkout', request, { product: 1 }))?.grant
  const kept = await checkOut('kept')
  const seen = new Set([kept])
  for (let count = 0; count < 5; count++) {
    const grant = await checkOut(`out ${count}`)
    seen.add(grant)
    for (const time of ['once', 'again']) {
      t.same(await answer('license.checkin', `in ${count}`, { grant }), { status: 'released' }, time)
    }
  }
  t.equal(seen.size, 6, 'each has a number of its own')
  t.equal(await checkOut('kept'), kept)
  await checkOut('second')
  await t.rejects(checkOut('third'), { code: 'busy', detail: { max: 2 } })
})

await t.test('nothing is taken twice or forgotten if the cluster goes away again', async (t) => {
  const vendor = generateKeyPair()
  const day = dayOf(Date.now(), 0)
  const body = { format: 1, installationId: 'example-1', utcOffsetMinutes: 0, serial: 2, number: 1 } as const
  const key = signKey({ ...body, kind: 'emergency', day }, vendor.privateKeyPem)
  const folder = t.testdir({ 'today.json': formatKeyFile(key) })
  const wallMs = () => Date.parse(`${day}T12:00:00Z`)

  /** The leader answers signs of life, and no command if it is slow. */
  let cluster: 'here' | 'slow' | 'away' = 'away'
  const done: string[] = []
  const troubles = [
    new DeadlineError('license.checkout', 1),
    new RefusedError('license.checkout', 'busy', {}),
    new QueueFullError('license.checkout', 1),
  ]
  let tries = 0
  let change = (): void => undefined
  const until = async (isSo: () => boolean) => {
    while (!isSo()) await new Promise<void>((resolve) => (change = resolve))
  }
  const admin = {
    call: async (_to: unknown, { op, owner, grant = '' }: Record<string, unknown>) => {
      if (cluster !== 'here') throw troubles[tries++ % troubles.length]!
      done.push(`${op} ${owner} ${grant}`.trim())
      return { grant: done.length }
    },
  }
  const lines: string[] = []
  const emergency = new Emergency(
    {
      ...{ file: join(folder, 'today.json'), journal: folder, vendorPublicKey: vendor.publicKeyPem },
      ...{ afterMs: 0, lookMs: 1, wallMs },
      log: (line) => {
        lines.push(line)
        change()
      },
    },
    {
      ask: async () => {
        change()
        if (cluster === 'away') throw new DeadlineError('license.validity', 1)
        return undefined
      },
      withSession: async () => undefined,
    },
  )
  t.teardown(() => emergency.close())
  const caller = { admin, owed: 0 }
  const answer = (op: string, owner: string, more: object) => {
    const request = Buffer.from(`${op} ${owner}`)
    const session = { session: 1, ttlMs: 60_000, key: request }
    return emergency.answer({
      caller,
      session,
      request,
      command: { op, owner, ...more },
    } as never as CallerCommand)
  }
  const checkOut = async (owner: string) => {
    const given = await answer('license.checkout', owner, { product: 10 })
    return 'own' in given ? given.own.grant : undefined
  }
  const count = (text: string) => lines.filter((line) => line.includes(text)).length

  await until(() => emergency.isActive)
  const [ana, bia] = [await checkOut('ana'), await checkOut('bia')]
  await answer('license.checkin', 'carla', { grant: 7 })
  cluster = 'slow'
  await until(() => count('2 licenses are taken anew') > 3)
  t.same(done, [])
  t.equal(caller.owed, 3, 'its connection stays')
  cluster = 'here'
  await until(() => done.length === 3)
  t.same(done, ['license.checkin carla 7', 'license.checkout ana', 'license.checkout bia'])
  const renewed = { command: { op: 'license.renew', owner: 'ana', grant: 2 } }
  t.same(await answer('license.renew', 'ana', { grant: ana }), renewed)

  cluster = 'away'
  await until(() => emergency.isActive)
  t.same(await answer('license.renew', 'ana', { grant: ana }), { own: {} })
  t.same(await answer('license.checkin', 'bia', { grant: bia }), { own: { status: 'released' } })
  cluster = 'here'
  await until(() => count('0 licenses are taken anew') > 0 && done.length > 3)
  t.same(done.slice(3), ['license.checkin bia 3'], 'the one that the cluster knows')
  await until(() => caller.owed === 0)
})

await t.test('a log-out is answered at once, and the user gets no unit afterwards', async (t) => {
  const vendor = generateKeyPair()
  const folder = t.testdir({ 'vendor.pem': vendor.publicKeyPem })
  const file = join(folder, 'today.key.json')
  const signed = (body: KeyBody) => formatKeyFile(signKey(body, vendor.privateKeyPem))
  const log = new EventEmitter<{ line: [string] }>()
  const saying = async (text: string): Promise<void> => {
    for await (const [line] of on(log, 'line')) if (line.includes(text)) return
  }
  const place = await startPlace(t, {
    config: { license: { vendorPublicKey: 'vendor.pem' } },
    emergency: {
      ...{ file, journal: folder, vendorPublicKey: vendor.publicKeyPem, afterMs: 0, lookMs: 1_000 },
      log: (line) => log.emit('line', line),
    },
  })
  const admin = openAdmin([place.address], { deadlineMs: 60_000 })
  t.teardown(() => admin.close())
  await admin.request({
    op: 'key.install',
    file: signed(exampleLicense({ products: [{ ...fullProduct(9), id: 10 }] })),
  })
  const open = async (): Promise<string> =>
    (await place.ask('/v1/sessions', json({ namespace: 'erp', client: 'app', ttlMs: 600_000 }))).body.session
  const [session, closing] = [await open(), await open()]
  const ask = (method: string, path: string, body: object, headers: object = {}) =>
    place.ask(`/v1/${path}`, {
      method,
      body: JSON.stringify(body),
      headers: {
        ...json({}).headers,
        'idempotency-key': randomUUID(),
        'tranca-session': session,
        ...headers,
      },
    })
  const enter = (user: string, wanted: object = { product: 10 }, of = session) =>
    ask('POST', 'licenses/checkout', { ...wanted, user }, { 'tranca-owner': user, 'tranca-session': of })
  for (const user of ['ana', 'bia']) await enter(user)
  await enter('caio', undefined, closing)
  // A connector's own session has the rest of the contract, and is lost in the outage.
  const random = { ...systemRandom, bytes: (size: number) => Buffer.alloc(size, 0x77) }
  const direct = await connect({ addresses: place.address, namespace: 'erp', ttlMs: 600_000, random })
  await direct.owner('hugo').license(10, { user: 'hugo', units: 6 })

  const began = saying('licenses are granted without the cluster')
  await place.stop()
  const today = { day: dayOf(Date.now(), 0), utcOffsetMinutes: 0 }
  writeFileSync(
    file,
    signed({ format: 1, installationId: 'example-1', kind: 'emergency', serial: 2, number: 1, ...today }),
  )
  await direct.close({ deadlineMs: 0 })
  await began
  const lost = `/v1/sessions/${direct.id}-600000-${'7'.repeat(32)}`
  t.equal((await place.ask(lost, { method: 'DELETE' })).status, 204)
  for (const user of ['davi', 'elisa', 'fabio']) await enter(user)
  await enter('davi', { module: 1 })
  await enter('gil', undefined, closing)
  t.strictSame((await ask('DELETE', 'owners/davi', {})).body, { released: 2 })
  await ask('DELETE', 'owners/ana', {})
  const keep = async () => (await ask('PUT', 'owners', { alive: ['ana', 'bia', 'fabio'] })).body
  t.strictSame(
    [await keep(), await keep()],
    [
      { released: 0, young: 1 },
      { released: 1, young: 0 },
    ],
  )
  t.equal((await place.ask(`/v1/sessions/${closing}`, { method: 'DELETE' })).status, 204)
  const journal = readFileSync(join(folder, `gateway-${process.pid}.emergency`), 'utf8')
    .trim()
    .split('\n')
  t.strictSame(
    journal
      .map((line) => JSON.parse(line))
      .filter(({ owner }) => owner === 'davi')
      .map(({ what, wanted }) => `${what} ${wanted}`),
    ['license 10', 'license {"module":1}', 'returned 10', 'returned {"module":1}'],
  )

  const settled = saying('the use of the emergency is in the usage log')
  await place.start()
  await settled
  const { grants } = await admin.request({ op: 'license.grants' })
  t.strictSame(
    grants.map(({ user }) => user),
    ['bia', 'fabio'],
  )
})

await t.test('a cluster that rejects the credentials of the gateway is not silent', async (t) => {
  const vendor = generateKeyPair()
  const day = dayOf(Date.now(), 0)
  const body = { format: 1, installationId: 'example-1', utcOffsetMinutes: 0, serial: 2, number: 1 } as const
  const key = signKey({ ...body, kind: 'emergency', day }, vendor.privateKeyPem)
  const folder = t.testdir({ 'today.json': formatKeyFile(key) })
  const probes = new EventEmitter()
  let failure: Error = new DeadlineError('license.validity', 1)
  const emergency = new Emergency(
    {
      ...{ file: join(folder, 'today.json'), journal: folder, vendorPublicKey: vendor.publicKeyPem },
      ...{ afterMs: 0, lookMs: 1, wallMs: () => Date.parse(`${day}T12:00:00Z`), log: () => undefined },
    },
    {
      ask: async () => {
        probes.emit('probe')
        throw failure
      },
      withSession: async () => undefined,
    },
  )
  t.teardown(() => emergency.close())
  while (!emergency.isActive) await once(probes, 'probe')
  failure = new HttpError(401, 'unauthenticated', 'the certificate or token is revoked', {})
  for (let count = 0; count < 30; count++) await once(probes, 'probe')
  t.equal(emergency.isActive, false, 'the emergency ends, and no other begins')
})

await t.test('the journal has the return of a seat at midnight', async (t) => {
  const vendor = generateKeyPair()
  const day = dayOf(Date.now(), 0)
  const body = { format: 1, installationId: 'example-1', utcOffsetMinutes: 0, serial: 2, number: 1 } as const
  const key = signKey({ ...body, kind: 'emergency', day }, vendor.privateKeyPem)
  const folder = t.testdir({ 'today.json': formatKeyFile(key) })
  const log = new EventEmitter()
  let wallMs = Date.parse(`${day}T23:00:00Z`)
  const emergency = new Emergency(
    {
      ...{ file: join(folder, 'today.json'), journal: folder, vendorPublicKey: vendor.publicKeyPem },
      ...{ afterMs: 0, lookMs: 1, wallMs: () => wallMs, log: () => log.emit('line') },
    },
    {
      ask: () => Promise.reject(new DeadlineError('license.validity', 1)),
      withSession: async () => undefined,
    },
  )
  t.teardown(() => emergency.close())
  await once(log, 'line')
  const command = { op: 'seat.acquire', product: 10, user: 'ana', durationMs: 60_000 }
  await emergency.answer({ caller: {}, command } as never as CallerCommand)
  wallMs += 3_600_000
  await once(log, 'line')
  const journal = readFileSync(join(folder, `gateway-${process.pid}.emergency`), 'utf8')
  t.strictSame(journal.match(/"what":"\w+"/g), ['"what":"license"', '"what":"returned"'])
})
