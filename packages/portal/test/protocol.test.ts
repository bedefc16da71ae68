// Needs: vendor, time
import { chmodSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { dayOf, type KeyFile } from '@tranca/license-key'
import { CODE_RANDOM_BYTES, newOneTimeCode, requestCodeOf } from '@tranca/license-key/activation'
import t from 'tap'
import type { Licenses } from '../src/api/index.ts'
import { casesOf } from '../src/desk/cases.ts'
import { importContracts } from '../src/desk/contracts.ts'
import { findUnknownKeys } from '../src/installations/unknown-keys.ts'
import { warnOfEnds, warnOfSilence } from '../src/rounds/warnings.ts'
import { restoreStore } from '../src/store/store.ts'
import { TestCluster } from './kit/cluster.ts'
import { type Browser, customer, DAY_MS, openHands } from './kit/service.ts'

// Many requests, one after the other, on a machine that may be busy.
t.setTimeout(800_000)
const hands = await openHands()
t.teardown(() => hands.close())
let [ana, desk]: Browser[] = []
/** Sign-ins last twelve hours. */
const signIn = async () => {
  ana = await hands.person('admin@acme.example')
  desk = await hands.person('renata@vendor.example', { desk: 'supervisor' })
}
ana = await customer(hands, 'acme')
await signIn()
const later = async (days: number) => {
  hands.nowMs += days * DAY_MS
  await signIn()
}

type Cells = readonly (readonly [installation: string, units: number])[]
const distribute = async (cells: Cells): Promise<Licenses> => {
  const { version } = await ana!.ask('licenses', {})
  const all = cells.map(([installation, units]) => ({
    installation,
    use: 'production' as const,
    product: 10,
    units,
  }))
  return ana!.do('distribute', { contract: 'acme-1', version, cells: all })
}
/** An installation with units, and its cluster. */
const activated = async (alias: string, units: number): Promise<TestCluster> => {
  const { id, code } = await ana!.do('createInstallation', { contract: 'acme-1', alias, type: 'production' })
  await distribute([[id, units]])
  const cluster = new TestCluster(hands, alias, id)
  const { refusal } = await cluster.activate(code)
  if (refusal !== undefined) throw new Error(refusal.cause)
  return cluster
}
const lettersOf = async (template: string) => {
  const { db } = hands.service.store
  return (await db.selectFrom('mails').selectAll().where('template', '=', template).execute()).map(
    ({ data }) => data,
  )
}

t.test('an id is bound to the cluster that shows its code', async (t) => {
  const { id, code } = await ana!.do('createInstallation', {
    contract: 'acme-1',
    alias: 'Matriz',
    type: 'production',
  })
  await distribute([[id, 30]])
  const cluster = new TestCluster(hands, 'srv-1', id)
  t.match(await cluster.activate('4H7K-M2QP').catch(() => 'typed wrong'), 'typed wrong')
  const { code: another } = await ana!.do('createInstallation', {
    contract: 'acme-1',
    alias: 'x',
    type: 'production',
  })
  t.match(await cluster.activate(another), { refusal: { cause: 'codeInvalid' } })
  t.match(await cluster.refresh().catch((error: Error) => error.message), /lastNonceHash/)
  await cluster.activate(code)
  t.equal(cluster.units(10), 30)
  t.equal(cluster.license.validUntil, '2026-12-31')
  t.match(await cluster.activate(code), { key: {} }, 'the same cluster may ask again')
  const stranger = new TestCluster(hands, 'srv-2', id)
  t.match(await stranger.activate(code), {
    refusal: { cause: 'blocked', cluster: 'srv-1', since: '2026-12-01' },
  })
  t.match(await new TestCluster(hands, 'x', 'TR-0000-0000-0000-0000').activate(code), {
    refusal: { cause: 'unknownId' },
  })
  t.match(await ana!.ask('installation', { installation: id }), { state: 'active', cluster: 'srv-1' })
  await cluster.release()
})

t.test('each refresh gives 30 days more; an answer counts once, for its own request', async (t) => {
  const cluster = await activated('daily', 10)
  const first = cluster.refreshRequest()
  const old = await cluster.send(first)
  cluster.take(first, old)
  await later(1)
  const byHour = (entries: Readonly<Record<number, number>>) =>
    Array.from({ length: 24 }, (_, hour) => entries[hour] ?? 0)
  await cluster.refresh([
    {
      ...{ day: '2026-12-01', product: 10, unitMs: 5 * DAY_MS, checkouts: 9, peak: 8, denied: 2 },
      causes: { exhausted: 2 },
      hours: { peaks: byHour({ 12: 8, 13: 5 }), denied: byHour({ 12: 2 }) },
    },
  ])
  t.equal(cluster.license.validUntil, '2027-01-01')
  t.throws(
    () => cluster.take(cluster.refreshRequest(), old),
    { code: 'otherRequest' },
    'an old answer is played again',
  )
  const usage = (await ana!.fetch('list/usage')) as { rows: unknown }
  t.match(usage.rows, [{ average: 5, peak: 8, denied: 2, installation: 'daily' }])
  t.match((await ana!.ask('demand', {})).products, [{ product: 10, neededFor99: 10 }])
  const { products } = await desk!.ask('customerDemand', { customer: 'acme' })
  t.match(products, [
    {
      ...{ product: 10, neededFor99: 10, causes: { exhausted: 2 } },
      days: [{ day: '2026-12-01', peak: 8, denied: 2 }],
      needs: [
        { units: 5, hours: 1 },
        { units: 10, hours: 1 },
      ],
    },
  ])
  await t.rejects(ana!.ask('customerDemand', { customer: 'acme' }), { code: 'denied' })
  await ana!.do('deleteUsage', { installation: cluster.installation })
  t.match(await ana!.fetch('list/usage'), { all: 0 })
  // The answer is lost; the same request is sent again.
  const request = cluster.refreshRequest()
  await cluster.send(request)
  t.match(cluster.take(request, await cluster.send(request)), { key: {} })
  t.match(await cluster.refresh(), { key: {} })
  await cluster.release()
})

t.test('a copied directory is found, and an administrator chooses', async (t) => {
  const original = await activated('original', 10)
  await original.refresh()
  const copy = original.copy(`vm-test${'-of-somebody'.repeat(12)}`)
  await later(1)
  await original.refresh()
  await copy.refresh()
  const { refusal } = await original.refresh()
  t.match(refusal, { cause: 'duplicate', cluster: 'original', other: /vm-test/ })
  t.match(await copy.refresh(), { refusal: { cause: 'duplicate' } }, 'neither is renewed')
  t.match(await copy.release(), { refusal: { cause: 'duplicate' } }, 'a copy does not end the id of both')
  const code = newOneTimeCode(new Uint8Array(CODE_RANDOM_BYTES))
  t.match(await copy.activate(code), { refusal: { cause: 'blocked' } }, 'nor begin again as if it were new')
  t.equal((await lettersOf('duplicate')).length, 1, 'one letter')
  const { rivals, state } = await ana!.ask('installation', { installation: original.installation })
  t.equal(state, 'duplicate')
  t.match(((await desk!.fetch('list/cases?kind=duplicate')) as { rows: unknown }).rows, [
    { kind: 'duplicate' },
  ])
  const { rival } = rivals!.find((one) => one.cluster.startsWith('original'))!
  const { installation } = original
  const reason = 'the customer called'
  await t.rejects(desk!.do('settleDuplicate', { installation, keep: 'nobody', reason }), { code: 'unknown' })
  t.match(await desk!.do('settleDuplicate', { installation, keep: rival, reason }), { state: 'active' })
  await t.rejects(ana!.do('resolveDuplicate', { installation, keep: rival }), { code: 'wrongState' })
  t.match(await copy.refresh(), { refusal: { cause: 'blocked' } })
  t.match(await copy.emergency('please'), { refusal: { cause: 'blocked' } })
  t.match(await copy.release(), { refusal: { cause: 'blocked' } }, 'it cannot end the id of the other one')
  t.match(await original.emergency('storm'), { key: {} })
  t.match(await original.refresh(), { key: {} })
  t.match(await copy.refresh(), { refusal: { cause: 'blocked' } }, 'for good')
  t.match(await original.refresh(), { key: {} })
  await original.release()
})

t.test('a lost cluster that is restored on new hardware goes on', async (t) => {
  const cluster = await activated('burnt', 10)
  const backup = cluster.copy('new-hardware')
  await later(1)
  await cluster.refresh()
  await cluster.refresh()
  t.match(await backup.refresh(), { key: {} })
  t.match(await backup.refresh(), { key: {} })
  await backup.release()
  t.match(await backup.refresh(), { refusal: { cause: 'retired' } })
})

t.test('no unit counts twice while it moves from one site to another', async (t) => {
  const [a, b] = [await activated('A', 60), await activated('B', 0)]
  t.equal(a.units(10), 60)
  await distribute([
    [a.installation, 20],
    [b.installation, 40],
  ])
  await b.refresh()
  t.equal(b.units(10), 0, 'A still has them')
  const { rows, columns } = await ana!.ask('licenses', {})
  const at = columns.findIndex(({ installation }) => installation === a.installation)
  t.same(rows[0]!.bound[at], { units: 60, until: a.license.validUntil })
  await a.refresh()
  t.equal(a.units(10), 20)
  const { serial } = a.license
  const claim = { installationId: a.installation, serial, cluster: 'A', nonce: '0123456789abcdef' }
  const validated = await fetch(`${hands.server.url}/validate`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(claim),
  })
  t.equal(validated.status, 200)
  await b.refresh()
  t.equal(b.units(10), 0, 'nobody else says it for A: A has not said that it installed the smaller share')
  await a.refresh()
  await b.refresh()
  t.equal(b.units(10), 40)

  // B is offline: its units are bound until its authorization has ended.
  await distribute([
    [b.installation, 0],
    [a.installation, 60],
  ])
  const lastDay = b.license.validUntil
  await later(29)
  await a.refresh()
  t.equal(a.units(10), 20, lastDay)
  await later(2)
  await a.refresh()
  t.equal(a.units(10), 60)
  await a.release()
  await b.release()
})

t.test('the portal is down for 1, 3, 20 and 40 days', async (t) => {
  const cluster = await activated('far', 10)
  const stateAfter = async (days: number) => {
    await later(days)
    await warnOfEnds(hands.service)
    return (await ana!.ask('installation', { installation: cluster.installation })).state
  }
  t.equal(await stateAfter(1), 'active')
  t.equal(await stateAfter(2.5), 'late')
  t.equal(await stateAfter(16.5), 'contingency')
  t.match(await lettersOf('ending'), [{ alias: 'far', days: '11' }])
  t.equal(await stateAfter(20), 'expired')
  t.equal((await lettersOf('ended')).filter(({ alias }) => alias === 'far').length, 1)
  t.match(await cluster.refresh(), { key: {} }, 'and it goes on')
  await cluster.confirm()
  t.equal(await stateAfter(0), 'active')
  await cluster.release()
})

t.test('a revoked contract ends with the last authorization', async (t) => {
  const cluster = await activated('bad', 10)
  const { installation } = cluster
  const reason = `not paid, ${'até hoje, '.repeat(40)}`.trim()
  await desk!.do('revoke', { installation, reason })
  t.match(await cluster.refresh(), { refusal: { cause: 'revoked', reason: /^not paid, até hoje.*…$/ } })
  t.match(await cluster.emergency('now'), { refusal: { cause: 'revoked' } })
  await t.rejects(ana!.do('emergency', { installation, reason: 'please' }), { code: 'revoked' })
  await t.rejects(ana!.ask('authorization', { installation }), { code: 'revoked' })
  await desk!.do('liftRevocation', { installation, reason: 'paid' })
  t.match(await cluster.refresh(), { key: {} })
  await cluster.release()
})

t.test('five emergency keys in three months, from portal, cluster and telephone together', async (t) => {
  const cluster = await activated('dark', 10)
  const { installation } = cluster
  const first = await ana!.do('emergency', { installation, reason: 'no power' })
  const again = await cluster.emergency('no power')
  t.equal(
    again.key!.body.serial,
    (JSON.parse(first.text) as { body: { serial: number } }).body.serial,
    'one key a day',
  )
  t.equal(again.emergencyLeft, 4)
  const phone = { installation, caller: 'Ana', proof: 'called back', reason: 'no internet' }
  for (let day = 0; day < 4; day++) {
    await later(1)
    await desk!.do('emergencyByPhone', phone)
  }
  await later(1)
  const { refusal } = await cluster.emergency('once more')
  t.match(refusal, { cause: 'emergencyExceeded', next: /^\d{4}-\d\d-\d\d$/ })
  await t.rejects(ana!.do('emergency', { installation, reason: 'x' }), {
    code: 'emergencyExceeded',
    next: refusal!.next!,
  })

  const clerk = await hands.person('clerk@vendor.example', { desk: 'clerk' })
  const raise = { installation, reason: 'the new building has no power yet' }
  await t.rejects(clerk.do('raiseEmergency', raise), { code: 'denied' })
  t.match(await desk!.do('raiseEmergency', raise), { emergency: { used: 5, left: 1 } })
  t.match((await desk!.ask('deskInstallation', { installation })).history[0], { action: 'raiseEmergency' })
  const sixth = await cluster.emergency('once more')
  t.match(sixth, { key: { body: { number: 6 } }, emergencyLeft: 0 })
  for (let more = 0; more < 4; more++) await desk!.do('raiseEmergency', raise)
  await t.rejects(desk!.do('raiseEmergency', raise), { code: 'raisedTooOften' })
  await cluster.release()
})

t.test('a cluster without network is activated by a file, and refreshes by a file or a code', async (t) => {
  const made = await ana!.do('createInstallation', {
    ...{ contract: 'acme-1', alias: 'dark site', type: 'production' },
  })
  const cluster = new TestCluster(hands, 'dark site', made.id)
  const first = cluster.activateRequest(made.code)
  const given = await ana!.do('offlineRequest', { request: cluster.file(first) })
  t.match(cluster.take(first, given.text), { key: {} })
  const days = (Date.parse(cluster.license.validUntil) - Date.parse(cluster.license.validFrom)) / DAY_MS
  t.equal(days, 90, 'nobody carries files every month')
  const { installation } = cluster
  const request = cluster.refreshRequest()
  const { text, validUntil } = await ana!.do('offlineRequest', { request: cluster.file(request) })
  t.match(cluster.take(request, text), { key: { body: { validUntil: validUntil! } } })
  const byCode = cluster.refreshRequest()
  const answer = await ana!.do('offlineRequest', { installation, code: requestCodeOf(byCode) })
  t.match(cluster.take(byCode, answer.text), { key: {} })
  const stateLater = async () => {
    await later(5)
    return (await ana!.ask('installation', { installation })).state
  }
  t.equal(await stateLater(), 'active', 'nobody carries files every day')
  t.match(await cluster.refresh(), { key: {} }, 'and with network again')
  t.equal(await stateLater(), 'late')
  const changed = cluster.file(cluster.refreshRequest()).replace('"counter": 4', '"counter": 5')
  await t.rejects(ana!.do('offlineRequest', { request: changed }), { code: 'invalid' })
  await cluster.release()
})

t.test('a service that was restored from yesterday repeats nothing', async (t) => {
  const cluster = await activated('steady', 10)
  const unchanged = await activated('new today', 10)
  const folder = mkdtempSync(join(tmpdir(), 'tranca-restored-'))
  // If root runs the tests, PostgreSQL runs as another user.
  chmodSync(folder, 0o711)
  const backup = join(folder, 'yesterday.dump')
  await hands.service.store.dump!(backup)
  await later(1)
  for (let time = 0; time < 3; time++) await cluster.refresh()
  const { key: emergency } = await cluster.emergency('storm')
  const { serial } = emergency!.body

  const young = await activated('activated after the backup', 0)

  const restored = await openHands(await restoreStore(join(folder, 'store'), backup), hands)
  t.teardown(async () => {
    await restored.close()
    rmSync(folder, { recursive: true, force: true })
  })
  cluster.hands = restored
  unchanged.hands = restored
  young.hands = restored
  const unknown = async () =>
    (await casesOf(restored.service)).filter(({ kind }) => kind === 'restored').map(({ facts }) => facts)
  t.equal(await findUnknownKeys(restored.service), 1)
  t.equal(await findUnknownKeys(restored.service), 0, 'once')
  t.same(await unknown(), [{ count: 1, names: 'steady (acme S.A.)' }])
  t.match(await young.refresh(), { refusal: { cause: 'unknownId' } })
  const id = young.installation
  t.match(await unknown(), [{ id, cluster: 'activated after the backup' }, { count: 1 }])
  t.match(await new TestCluster(restored, 'x', 'TR-0000-0000-0000-0000').refresh().catch(() => 'no'), 'no')
  t.same((await cluster.emergency('storm')).key, emergency, 'the key of today is the same')
  t.match(await cluster.refresh(), { key: { body: { serial: serial + 1 } } })
  t.match(await cluster.refresh(), { key: { body: { serial: serial + 2 } } })
  t.match(await unknown(), [{ id }], 'it has reported a key that the portal knows')
  t.match(await unchanged.refresh(), { key: {} })
  for (const { installation } of [cluster, unchanged, young])
    await ana!.do('releaseInstallation', { installation })
})

t.test('the clock of a cluster is two days off', async (t) => {
  const cluster = await activated('clock', 10)
  const sentAt = new Date(hands.nowMs - 2 * DAY_MS).toISOString()
  const request = { ...cluster.refreshRequest(), sentAt }
  const { key } = cluster.take(request, await cluster.send(request))
  t.match(key, { body: { validFrom: dayOf(hands.nowMs, -180) } }, 'the days are those of the service')
  await cluster.release()
})

t.test('an administrator leaves the company while being signed in', async (t) => {
  const email = 'bia@acme.example'
  await ana!.do('invite', { email, name: 'Bia', role: 'administrator' })
  const bia = await hands.person(email)
  const { id } = await bia.do('createInstallation', { contract: 'acme-1', alias: 'hers', type: 'production' })
  await ana!.do('removePerson', { email })
  await t.rejects(bia.ask('installations', {}), { code: 'unauthenticated' })
  await t.rejects(bia.do('releaseInstallation', { installation: id }), { code: 'unauthenticated' })
  await ana!.do('releaseInstallation', { installation: id })
})

t.test('two desks that work on one installation at the same time', async (t) => {
  const cluster = await activated('busy', 10)
  const { installation } = cluster
  const reason = 'both clerks answer the telephone'
  const phone = { installation, caller: 'Ana', proof: 'called back', reason }
  const all = await Promise.all([
    desk!.do('emergencyByPhone', phone),
    desk!.do('emergencyByPhone', phone),
    ana!.ask('authorization', { installation }),
    ana!.ask('authorization', { installation }),
    cluster.refresh(),
  ])
  const serials = all.map((one) => ('text' in one ? (JSON.parse(one.text) as KeyFile) : one.key!).body.serial)
  t.equal(serials[0], serials[1], 'one emergency key')
  t.equal(new Set(serials).size, 4)
  t.match((await ana!.ask('installation', { installation })).emergency, { used: 1, left: 4 })
  await cluster.release()
})

t.test('a burnt site is replaced by the customer', async (t) => {
  const burnt = await activated('Matriz', 50)
  const { id, code } = await ana!.do('moveInstallation', { installation: burnt.installation })
  const next = new TestCluster(hands, 'new', id)
  await next.activate(code)
  t.equal(next.units(10), 50, 'at once')
  const stillRunning = async () =>
    (await casesOf(hands.service)).filter(({ kind }) => kind === 'stillRunning').map(({ facts }) => facts)
  t.same(await stillRunning(), [])
  t.match(await burnt.refresh(), { refusal: { cause: 'retired' } })
  t.match(
    await stillRunning(),
    [{ cluster: 'Matriz' }],
    'it did not burn: the desk hears of units that count twice',
  )
  await next.release()
})

t.test('the word of a customer frees units three times a year, then the desk confirms it', async (t) => {
  const nina = await customer(hands, 'unlucky')
  const contract = 'unlucky-1'
  const made = await nina.do('createInstallation', { contract, alias: 'Matriz', type: 'production' })
  const cells = [{ installation: made.id, use: 'production' as const, product: 10, units: 60 }]
  await nina.do('distribute', { contract, version: 1, cells })
  let cluster = new TestCluster(hands, 'first', made.id)
  await cluster.activate(made.code)
  const move = async (name: string) => {
    const { id, code } = await nina.do('moveInstallation', { installation: cluster.installation })
    cluster = new TestCluster(hands, name, id)
    await cluster.activate(code)
    return cluster.units(10)
  }
  const loss = async () => (await nina.ask('installation', { installation: cluster.installation })).loss
  const until = cluster.license.validUntil
  for (const left of [3, 2, 1]) {
    t.same(await loss(), { left, held: { units: 60, until } })
    t.equal(await move(`moved with ${left}`), 60)
  }
  const { installation: lost } = cluster
  t.equal(await move('fourth'), 0, 'the old cluster may work until its authorization ends')
  t.match((await nina.ask('licenses', {})).gone, [{ installation: lost, units: 60, until }])
  const held = async () => (await casesOf(hands.service)).filter(({ kind }) => kind === 'heldUnits')
  t.match(await held(), [{ installation: lost, facts: { units: 60, until } }])
  const confirm = { installation: lost, reason: 'called back: the building burnt down' }
  const clerk = await hands.person('carlos@vendor.example', { desk: 'clerk' })
  await t.rejects(clerk.do('confirmLoss', confirm), { code: 'denied' })
  const renata = await hands.person('renata@vendor.example', { desk: 'supervisor' })
  await renata.do('confirmLoss', confirm)
  await t.rejects(renata.do('confirmLoss', confirm), { code: 'wrongState' })
  t.same(await held(), [])
  await cluster.refresh()
  t.equal(cluster.units(10), 60)

  // Nobody confirms: the units are free when the authorization has ended.
  t.equal(await move('fifth'), 0)
  hands.nowMs += 31 * DAY_MS
  await cluster.refresh()
  t.equal(cluster.units(10), 60)
  t.same(await held(), [])

  const { id, code } = await (await hands.person('admin@unlucky.example')).do('createInstallation', {
    ...{ contract, alias: 'Nova', type: 'production' },
  })
  const next = new TestCluster(hands, 'next', id)
  t.match(await next.activate(code), { key: {} })
  await cluster.release()
  t.equal(
    (
      await hands.service.store.db
        .selectFrom('installations')
        .select('freed')
        .where('id', '=', cluster.installation)
        .executeTakeFirstOrThrow()
    ).freed,
    'returned',
    'a cluster that gives its id back has no units',
  )
})

t.test('a cluster that works gets another id as often as its people like, and keeps its units', async (t) => {
  const nina = await customer(hands, 'restless')
  const contract = 'restless-1'
  const made = await nina.do('createInstallation', { contract, alias: 'Matriz', type: 'production' })
  const cells = [{ installation: made.id, use: 'production' as const, product: 10, units: 60 }]
  await nina.do('distribute', { contract, version: 1, cells })
  let cluster = new TestCluster(hands, 'same', made.id)
  await cluster.activate(made.code)
  for (let time = 0; time < 5; time++) {
    const { id, code } = await nina.do('moveInstallation', { installation: cluster.installation })
    t.match(
      await cluster.refresh(),
      { refusal: { cause: 'retired' } },
      'it asks by itself, before people go on',
    )
    const next = new TestCluster(hands, 'same', id)
    next.ledger = { ...cluster.ledger }
    await next.activate(code)
    t.equal(next.units(10), 60)
    cluster = next
  }
  t.match((await nina.ask('installation', { installation: cluster.installation })).loss, { left: 3 })
})

t.test('the overdraft of a contract goes along with its units', async (t) => {
  const nina = await customer(hands, 'generous')
  const contract = 'generous-1'
  const terms = {
    ...{ contract, validUntil: '2027-11-30', products: [{ id: 10, quantity: 60, overdraft: 7 }] },
    ...{
      customer: { id: 'generous', name: 'generous' },
      company: { taxId: 'generous-0001', name: 'generous' },
    },
  }
  await importContracts(hands.service, [terms], { by: 'test', isPreview: false })
  const overdrafts: (number | undefined)[] = []
  for (const [alias, units] of [
    ['A', 40],
    ['B', 20],
  ] as const) {
    const { id, code } = await nina.do('createInstallation', { contract, alias, type: 'production' })
    const { version } = await nina.ask('licenses', {})
    const cells = [{ installation: id, use: 'production' as const, product: 10, units }]
    await nina.do('distribute', { contract, version, cells })
    const cluster = new TestCluster(hands, alias, id)
    await cluster.activate(code)
    overdrafts.push(cluster.license.products[0]!.overdraft)
  }
  t.same(overdrafts, [4, 2], 'and never more than all of it')
})

t.test('an old id that is typed into a new cluster proves nothing', async (t) => {
  await signIn()
  const old = await activated('old', 10)
  await ana!.do('releaseInstallation', { installation: old.installation })
  const typist = new TestCluster(hands, 'typist', old.installation)
  const code = newOneTimeCode(new Uint8Array(CODE_RANDOM_BYTES))
  t.match(await typist.activate(code), { refusal: { cause: 'retired' } })
  const isAlive = async () =>
    (await ana!.ask('installation', { installation: old.installation })).heardMs !== undefined
  t.notOk(await isAlive())
  await old.refresh()
  t.ok(await isAlive())
})

t.test('an activation ends no installation that another cluster has', async (t) => {
  const first = await activated('first', 10)
  const { id, code } = await ana!.do('createInstallation', {
    contract: 'acme-1',
    alias: 'second',
    type: 'production',
  })
  const second = new TestCluster(hands, 'second', id)
  const { installation: installationId } = first
  t.match(await second.activate(code, { installationId, serial: first.license.serial }), { key: {} })
  t.match(await first.refresh(), { key: {} })
  t.equal(first.units(10), 10)
  await first.release()
  await second.release()
})

t.test('new terms of use: clusters go on for 30 days, and are told', async (t) => {
  const cluster = await activated('terms', 10)
  const texts = [{ language: 'pt-BR', text: 'Termos', mandatory: [], optional: [] }]
  const { eula } = await desk!.do('publishEula', {
    version: '2',
    fromMs: hands.nowMs,
    texts,
    needsUsage: true,
  })
  t.match(await cluster.refresh(), { key: {}, notice: 'eulaPending' })
  const made = await ana!.do('createInstallation', { contract: 'acme-1', alias: 'new', type: 'production' })
  const late = new TestCluster(hands, 'late', made.id)
  t.match(await late.activate(made.code), { refusal: { cause: 'eulaPending' } })
  await later(31)
  t.match(await cluster.refresh(), { refusal: { cause: 'eulaPending' } })
  await ana!.do('acceptEula', { eula, choices: {} })
  t.match(await cluster.refresh(), { key: {} })

  await later(29)
  await cluster.refresh()
  await warnOfSilence(hands.service)
  t.same(await lettersOf('silentUsage'), [])
  await later(2)
  await warnOfSilence(hands.service)
  await warnOfSilence(hands.service)
  t.match(await lettersOf('silentUsage'), [{ alias: 'terms' }], 'one letter, and nothing is blocked')
  t.match(await cluster.refresh(), { key: {} })
})
