import type { Test } from 'tap'
import { checkAudit } from '../../src/audit.ts'
import { Browser, customer, DAY_MS, type Hands, password } from './service.ts'

/** What a customer and the desk do in the portal. The same on every store. */
export async function customerCases(t: Test, hands: Hands): Promise<void> {
  const ana = await customer(hands, 'acme')
  const other = await customer(hands, 'other')
  const desk = await hands.person('renata@vendor.example', { desk: 'supervisor' })

  await t.test('a sign-in needs password and code, and each code works once', async (t) => {
    const browser = new Browser(hands.server.url)
    const email = 'admin@acme.example'
    await t.rejects(browser.do('signIn', { email, password: 'wrong password' }), {
      code: 'unauthenticated',
      attemptsLeft: 4,
    })
    await t.rejects(browser.do('signIn', { email, password }), { code: 'codeNeeded' })
    await t.rejects(browser.do('signIn', { email, password, code: '000000' }), { code: 'wrongCode' })
    await t.rejects(browser.ask('installations', {}), { code: 'unauthenticated' })
    for (let attempt = 0; attempt < 3; attempt++) {
      await t.rejects(browser.do('signIn', { email, password, code: '000000' }), { code: 'wrongCode' })
      await t.rejects(browser.do('signIn', { email, password }), { code: /codeNeeded|tooManyAttempts/ })
    }
    await t.rejects(browser.do('signIn', { email, password, code: '000000' }), { code: 'tooManyAttempts' })
    t.match(await ana.ask('me', {}), { email, company: { customer: 'acme', hasContract: true } })
  })

  await t.test('links that a new password has ended keep nobody from a new one', async (t) => {
    const browser = new Browser(hands.server.url)
    const email = 'lia@vendor.example'
    await hands.person(email)
    const { db } = hands.service.store
    const links = async () => {
      for (let time = 0; time < 6; time++) await browser.do('forgotPassword', { email })
      const mails = await db.selectFrom('mails').selectAll().where('recipient', '=', email).execute()
      return mails.map(({ data }) => data.link!)
    }
    const first = await links()
    t.equal(first.length, 5)
    const token = new URL(first[4]!).searchParams.get('token')!
    await browser.do('setPassword', { token, password: 'outra senha comprida' })
    await t.rejects(browser.do('setPassword', { token, password }), { code: 'unknown' })
    t.equal((await links()).length, 10)
  })

  let [first, second] = ['', '']
  await t.test('ids are made with a code, and units are distributed within the contract', async (t) => {
    const main = await ana.do('createInstallation', { contract: 'acme-1', alias: 'Matriz', type: 'shared' })
    // Installations are listed by their age.
    hands.nowMs += 1
    const branch = await ana.do('createInstallation', {
      contract: 'acme-1',
      alias: 'Filial',
      type: 'production',
    })
    first = main.id
    second = branch.id
    t.match(main, { id: /^TR-/, code: /^[0-9A-Z]{4}-[0-9A-Z]{4}$/, command: /^tranca activate TR-/ })
    const { version, columns } = await ana.ask('licenses', {})
    t.same(
      columns.map(({ alias, use }) => `${alias} ${use}`),
      ['Matriz production', 'Matriz development', 'Filial production'],
    )
    const cell = (installation: string, units: number) => ({
      installation,
      use: 'production' as const,
      product: 10,
      units,
    })
    const contract = 'acme-1'
    const tooMany = { contract, version, cells: [cell(first, 40), cell(second, 21)] }
    await t.rejects(ana.do('distribute', tooMany), {
      code: 'contractExceeded',
      value: '61',
      expected: 'at most 60',
    })
    const cells = [cell(first, 40), cell(second, 20)]
    const preview = await ana.do('distribute', { contract, version, cells, preview: true })
    t.match(preview.rows[0], { units: [40, 0, 20], free: 0, homologation: 60 })
    t.equal((await ana.ask('licenses', {})).rows[0]?.distributed, 0, 'a preview changes nothing')
    await ana.do('distribute', { contract, version, cells })
    await t.rejects(ana.do('distribute', { contract, version, cells }), { code: 'changedMeanwhile' })
  })

  await t.test('nobody sees or changes what belongs to others', async (t) => {
    await t.rejects(other.ask('installation', { installation: first }), { code: 'unknown' })
    await t.rejects(other.do('renameInstallation', { installation: first, alias: 'mine' }), {
      code: 'unknown',
    })
    await t.rejects(other.do('moveInstallation', { installation: first }), { code: 'unknown' })
    await t.rejects(other.ask('licenses', { contract: 'acme-1' }), { code: 'unknown' })
    await t.rejects(ana.ask('customer', { customer: 'acme' }), { code: 'denied' })
    await t.rejects(desk.ask('installations', {}), { code: 'denied' })
  })

  await t.test('the last administrator stays', async (t) => {
    const email = 'admin@acme.example'
    await t.rejects(ana.do('removePerson', { email }), { code: 'lastAdministrator' })
    await t.rejects(ana.do('changeRole', { email, role: 'reader' }), { code: 'lastAdministrator' })
    await t.rejects(ana.do('invite', { email, name: 'me', role: 'reader' }), { code: 'lastAdministrator' })
    await ana.do('invite', { email: 'ivo@acme.example', name: 'Ivo', role: 'administrator' })
    t.match(await ana.do('changeRole', { email: 'ivo@acme.example', role: 'technical' }), {
      state: 'invited',
    })
    await ana.do('removePerson', { email: 'ivo@acme.example' })
    t.equal((await ana.ask('people', {})).people.length, 1)
  })

  await t.test('terms of use wait for an administrator of the contract', async (t) => {
    const line = { id: 'companySize', text: 'Enviar o porte da empresa' }
    const texts = [{ language: 'pt-BR', text: 'Termos', mandatory: ['Enviar o uso'], optional: [line] }]
    const { eula } = await desk.do('publishEula', { version: '2026-12', fromMs: hands.nowMs, texts })
    t.equal((await ana.ask('me', {})).eulaPending, true)
    await t.rejects(ana.do('acceptEula', { eula, choices: { other: true } }), { code: 'unknown' })
    const state = await ana.do('acceptEula', { eula, choices: { companySize: true } })
    t.match(state, {
      acceptance: { by: 'admin@acme.example', choices: { companySize: true } },
      mayAccept: true,
    })
    t.match((await desk.ask('eulas', {})).pending, [{ id: 'other' }])
    await t.rejects(desk.do('publishEula', { version: '2026-12', fromMs: 0, texts }), { code: 'invalid' })
  })

  await t.test('a contract that becomes smaller is reported, and nobody adds to it', async (t) => {
    const { contractList } = await desk.ask('customer', { customer: 'acme' })
    const contract = {
      contract: 'acme-1',
      customer: { id: 'acme', name: 'acme S.A.' },
      company: { taxId: 'acme-0001', name: 'acme' },
      validUntil: contractList[0]!.validUntil,
      products: [{ id: 10, quantity: 50 }, { id: 20, quantity: 10 }, { id: 70 }],
    }
    const preview = await desk.do('importContracts', { contracts: [contract], preview: true })
    const changes = [{ field: 'product 10', from: '60', to: '50' }]
    const product = { product: 10, name: 'Full user' }
    const shares = [
      { installation: first, alias: 'Matriz', ...product, from: 40, to: 33 },
      { installation: second, alias: 'Filial', ...product, from: 20, to: 17 },
    ]
    const { shares: found = [], ...change } = preview.changes[0]!
    const undistributed = [{ product: 20, name: 'Web service', units: 10 }]
    t.strictSame(change, { contract: 'acme-1', kind: 'changed', changes, over: [10], undistributed })
    t.strictSame(
      [...found].sort((one, other) => other.from - one.from),
      shares,
    )
    t.equal((await ana.ask('licenses', {})).rows[0]?.contracted, 60)
    const wrong = { ...contract, products: [{ id: 4, quantity: 1 }] }
    await t.rejects(desk.do('importContracts', { contracts: [wrong] }), {
      code: 'invalid',
      field: /products\[0\]\.id/,
    })
  })

  await t.test('somebody who lost the telephone starts with a new second factor', async (t) => {
    const email = 'ivo@acme.example'
    const ivo = await hands.person(email, { desk: 'clerk' })
    await t.rejects(ivo.do('resetSecondFactor', { email: 'renata@vendor.example', proof: 'x' }), {
      code: 'denied',
    })
    await desk.do('resetSecondFactor', { email, proof: 'in person' })
    t.match(await ivo.do('signIn', { email, password }), { secondFactor: 'needed' })
    await t.rejects(ivo.fetch('list/customers'), { code: 'secondFactorMissing' })
    await desk.do('setDeskPerson', { email, name: 'Ivo', role: 'none' })
    await t.rejects(ivo.fetch('list/customers'), { code: 'denied' })
  })

  await t.test('lists are filtered, sorted and exported', async (t) => {
    const found = (await desk.fetch('list/deskInstallations?find=matriz&sort=-units')) as { rows: unknown[] }
    t.match(found, { total: 1, all: 2, rows: [{ id: first, units: 40, state: 'created' }] })
    t.match(await desk.fetch('list/customers?format=csv'), /acme S\.A\./)
    await t.rejects(desk.fetch('list/customers?sort=nothing'), { code: 'invalid', field: 'sort' })
    await t.rejects(desk.fetch('list/constructor'), { code: 'unknown' })
  })

  await t.test('an id that nobody activates is void after 30 days', async (t) => {
    hands.nowMs += 31 * DAY_MS
    const late = await hands.person('admin@acme.example')
    t.match(await late.ask('installation', { installation: second }), { state: 'expired' })
    const again = await late.do('newCode', { installation: second })
    t.match(await late.ask('installation', { installation: again.id }), { state: 'created' })
  })

  await t.test('a changed line of the audit is found', async (t) => {
    const { store } = hands.service
    const whole = await checkAudit(store.db)
    t.ok(whole.isWhole && whole.lines > 5, JSON.stringify(whole))
    await store.db.updateTable('audit').set({ doneBy: 'nobody' }).where('seq', '=', 3).execute()
    t.match(await checkAudit(store.db), { isWhole: false, brokenAt: 3 })
  })
}
