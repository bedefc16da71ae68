// Needs: vendor, time
import { readFileSync } from 'node:fs'
import { addDays, dayOf } from '@tranca/license-key'
import { fieldCatalog, sampleCatalog } from '@tranca/vendor'
import t from 'tap'
import type { Case, HardlockRow } from '../src/api/index.ts'
import { TestCluster } from './kit/cluster.ts'
import { contractCases } from './kit/contract-cases.ts'
import { peopleCases } from './kit/people-cases.ts'
import { customer, DAY_MS, openHands } from './kit/service.ts'

const hands = await openHands()
t.teardown(() => hands.close())
const ana = await customer(hands, 'acme')
const bia = await customer(hands, 'beta')
const renata = await hands.person('renata@vendor.example', { desk: 'supervisor' })
const ivo = await hands.person('ivo@vendor.example', { desk: 'clerk' })
const rowsOf = async <Row>(list: string) =>
  ((await renata.fetch(`list/${list}`)) as { rows: readonly Row[] }).rows

const { id, code } = await ana.do('createInstallation', {
  contract: 'acme-1',
  alias: 'Matriz',
  type: 'production',
})
const cluster = new TestCluster(hands, 'srv-1', id)

t.test('a case goes away with its cause, or when somebody closes it', async (t) => {
  await new TestCluster(hands, 'typing', id).activate('4H7K-M2QZ').catch(() => undefined)
  const { code: wrong } = await bia.do('createInstallation', {
    contract: 'beta-1',
    alias: 'b',
    type: 'production',
  })
  await cluster.activate(wrong)
  await ana.do('sendRequest', { kind: 'units', text: 'Precisamos de mais 20 unidades em janeiro.' })
  const cases = await rowsOf<Case>('cases')
  t.match(
    cases.map(({ kind }) => kind),
    ['refusedActivation', 'request'],
  )
  const [refused, request] = cases as [Case, Case]
  await ivo.do('takeCase', { id: refused.id })
  t.match((await rowsOf<Case>('cases'))[0], { with: 'ivo@vendor.example', facts: { cause: 'codeInvalid' } })
  await cluster.activate(code)
  await ivo.do('closeCase', { id: request.id, answer: 'O vendedor liga amanhã.' })
  t.same(await rowsOf('cases'), [])
  t.match(await ana.ask('requests', {}), {
    requests: [{ state: /^done$/, answer: 'O vendedor liga amanhã.' }],
  })
  await t.rejects(ivo.do('closeCase', { id: request.id, answer: 'again' }), { code: 'unknown' })
})

t.test('a new catalog says what it changes, and never takes a product that somebody has', async (t) => {
  const text = readFileSync(sampleCatalog, 'utf8')
  t.match(await renata.do('publishCatalog', { text }), { changes: { length: 0 }, contracts: { length: 0 } })
  const renamed = text.replace('"Full user"', '"Usuário completo"')
  const changes = { changes: ['product 10 changed'], contracts: ['acme-1', 'beta-1'] }
  t.same(await renata.do('publishCatalog', { text: renamed, preview: true }), changes)
  t.equal((await renata.ask('catalog', {})).current, undefined, 'a preview changes nothing')
  t.same(await renata.do('publishCatalog', { text: renamed }), changes)
  t.match((await ana.ask('licenses', {})).rows[0], { name: 'Usuário completo' })
  const other = readFileSync(fieldCatalog, 'utf8')
  await t.rejects(renata.do('publishCatalog', { text: other }), {
    code: 'invalid',
    expected: /which contract/,
  })
  await t.rejects(renata.do('publishCatalog', { text: 'no JSON' }), { code: 'invalid' })
  await t.rejects(
    ivo.do('publishCatalog', { text }),
    { code: 'denied' },
    'a clerk works within the contracts',
  )
})

t.test('a supervisor extends by hand, and gives an id back to a customer', async (t) => {
  const until = addDays(dayOf(hands.nowMs, -180), 60)
  const key = await renata.do('extend', {
    installation: id,
    validUntil: until,
    reason: 'no internet until March',
  })
  t.match(key, { validUntil: until, text: /"kind": "license"/ })
  t.match((await renata.ask('deskInstallation', { installation: id })).history[0], { action: 'extend' })
  const carried = await ana.ask('authorization', { installation: id })
  t.equal(carried.validUntil, until, 'a download takes no day away')
  const lost = new TestCluster(hands, 'new cluster, no backup', id)
  t.match(await lost.activate(code), { refusal: { cause: 'blocked' } })
  const again = await renata.do('unblock', { installation: id, reason: 'the directory is lost' })
  t.match(await lost.activate(again.code), { key: {} })
  t.match(await cluster.refresh(), { refusal: { cause: 'blocked' } }, 'the old one is out')
})

t.test('units that a cluster has lent to its sites are shown', async (t) => {
  const alias = 'Sede'
  const made = await ana.do('createInstallation', { contract: 'acme-1', alias, type: 'production' })
  const center = new TestCluster(hands, 'sede', made.id)
  await center.activate(made.code)
  center.lent = [{ site: 'curitiba', product: 10, units: 4 }]
  await center.refresh()
  const lent = [{ site: 'curitiba', product: 10, name: 'Usuário completo', units: 4 }]
  t.match(await ana.ask('installation', { installation: made.id }), { lent })
  center.lent = []
  await center.refresh()
  t.match(await renata.ask('deskInstallation', { installation: made.id }), { lent: { length: 0 } })
  await center.release()
})

t.test('a clone of the hardlock needs a signed term, which the customer sends', async (t) => {
  await t.rejects(ana.ask('term', { installation: id, serial: '123', use: 'spare' }), { code: 'noHardlock' })
  const { register, version } = await ivo.do('openHardlock', { installation: id })
  t.match(register, { installations: [{ id, license: { customer: { id: 'acme' } } }] })
  const programmedAt = new Date(hands.nowMs).toISOString()
  const device = { kind: 'dongle', serial: '77', use: 'member', programmedAt }
  const hardlock = { seed: 'ab'.repeat(32), devices: [device, { ...device, serial: '78' }], terms: [] }
  const kept = { installation: id, version, hardlock, clones: [] }
  await ivo.do('keepHardlock', kept)
  await t.rejects(ivo.do('keepHardlock', kept), { code: 'changedMeanwhile' })
  const { reference, text } = await ana.ask('term', { installation: id, serial: '123', use: 'spare' })
  t.match(text, /TERMO DE RESPONSABILIDADE T-1-.*Clone a ser liberado: {2}123/s)
  const again = await ana.ask('term', { installation: id, serial: '123', use: 'spare' })
  t.equal(again.reference, reference, 'a second click writes no second term')
  const made = await ana.do('createInstallation', { contract: 'acme-1', alias: 'Filial', type: 'production' })
  const { version: first } = await ivo.do('openHardlock', { installation: made.id })
  const another = { seed: 'cd'.repeat(32), devices: [{ ...device, serial: '90' }], terms: [] }
  await ivo.do('keepHardlock', { installation: made.id, version: first, hardlock: another, clones: [] })
  const second = await ana.ask('term', { installation: made.id, serial: '91', use: 'spare' })
  t.match(second.reference, /^T-2-/, 'people know a term by its number only')
  await ana.do('releaseInstallation', { installation: made.id })
  const scan = Buffer.alloc(2_000_000, 7).toString('base64')
  const signed = { reference, signedBy: 'Ana', document: '123', fileName: 'termo.pdf' }
  const sent = await ana.do('sendTerm', { ...signed, file: scan })
  t.match(sent, { kind: 'clone', state: 'open' })
  const request = String(sent.id)
  t.same(await ivo.ask('signedTerm', { request }), { ...signed, installation: id, file: scan })
  await t.rejects(ana.ask('signedTerm', { request }), { code: 'denied' })
  await t.rejects(ivo.ask('signedTerm', { request: '999' }), { code: 'unknown' })
  await t.rejects(ana.do('sendTerm', { ...signed, file: 'no base64!' }), { code: 'invalid' })
  await t.rejects(bia.do('sendTerm', { ...signed, file: scan }), { code: 'unknown' })
  t.match(await ivo.do('strikeHardlock', { installation: id, serial: '77', reason: 'stolen' }), {
    state: 'struck',
  })
  await t.rejects(ivo.do('strikeHardlock', { installation: id, serial: '78', reason: 'x' }), {
    code: 'lastDevice',
  })
  t.match(await rowsOf<HardlockRow>('hardlocks'), [
    { serial: '77', role: 'original' },
    { serial: '78', role: 'clone' },
  ])
})

t.test('two records of one customer become one', async (t) => {
  await t.rejects(ivo.do('mergeCustomers', { from: 'beta', into: 'acme' }), { code: 'denied' })
  const texts = [{ language: 'pt-BR' as const, text: 'Termos', mandatory: [], optional: [] }]
  const { eula } = await renata.do('publishEula', { version: '1', fromMs: hands.nowMs, texts })
  await bia.do('acceptEula', { eula, choices: {} })
  t.match(await renata.do('mergeCustomers', { from: 'beta', into: 'acme' }), {
    contracts: 2,
    taxIds: { length: 2 },
  })
  await t.rejects(renata.do('mergeCustomers', { from: 'beta', into: 'acme' }), { code: 'unknown' })
  t.match(await bia.ask('me', {}), { companies: { length: 2 }, eulaPending: false })
  // The tests after this one accept nothing.
  await hands.service.store.db
    .updateTable('eulas')
    .set({ fromMs: hands.nowMs + 999 * DAY_MS })
    .execute()
  const contract = {
    contract: 'beta-1',
    customer: { id: 'beta', name: 'beta S.A.' },
    company: { taxId: 'beta-0001', name: 'beta' },
    validUntil: '2028-11-30',
    products: [{ id: 10, quantity: 61 }],
  }
  const { changes } = await renata.do('importContracts', { contracts: [contract] })
  t.match(changes, [{ kind: 'changed' }], "the vendor's ERP still knows both")
  await bia.do('switchCompany', { taxId: 'acme-0001' })
  t.equal((await bia.ask('installations', {})).installations.length, 4)
  await t.rejects(bia.do('switchCompany', { taxId: 'nobody' }), { code: 'unknown' })
})

t.test('a company without a contract says which one has it', async (t) => {
  const companies = [{ taxId: 'g-1', name: 'Grupo' }]
  await ivo.do('createCustomer', { id: 'group', name: 'Grupo', companies })
  await t.rejects(ivo.do('createCustomer', { id: 'group-2', name: 'Grupo', companies }), { code: 'invalid' })
  const email = 'caio@group.example'
  await ivo.do('setFirstAdministrator', { customer: 'group', email, name: 'Caio', proof: 'called back' })
  const caio = await hands.person(email)
  await t.rejects(caio.ask('licenses', {}), { code: 'noContract' })
  t.match(await caio.ask('me', {}), { company: { hasContract: false, contractsAt: { length: 0 } } })
})

t.test('an old contract is shown, and not distributed', async (t) => {
  const legacy = {
    contract: 'old',
    customer: { id: 'group', name: 'Grupo' },
    company: { taxId: 'g-1', name: 'Grupo' },
    modality: 'legacy' as const,
    validUntil: '2027-01-31',
    products: [{ id: 10, quantity: 7 }],
  }
  await ivo.do('importContracts', { contracts: [legacy] })
  const caio = await hands.person('caio@group.example')
  const { version, mayDistribute } = await caio.ask('licenses', {})
  t.equal(mayDistribute, false)
  const made = await caio.do('createInstallation', { contract: 'old', alias: 'Única', type: 'production' })
  const cell = { installation: made.id, use: 'production' as const, product: 10, units: 1 }
  await t.rejects(caio.do('distribute', { contract: 'old', version, cells: [cell] }), {
    code: 'legacyContract',
  })
  const whole = new TestCluster(hands, 'old', made.id)
  await whole.activate(made.code)
  t.equal(whole.units(10), 7, 'all of it is in the one installation')
  hands.nowMs += 70 * DAY_MS
  t.match(await whole.refresh(), { refusal: { cause: 'ended', since: '2027-01-31' } })
})

t.test('contracts', (t) => contractCases(t, hands))
t.test('people', (t) => peopleCases(t, hands))
