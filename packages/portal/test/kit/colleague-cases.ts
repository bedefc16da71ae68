import { readFileSync } from 'node:fs'
import { sampleCatalog } from '@tranca/vendor'
import type { Test } from 'tap'
import type { Case } from '../../src/api/index.ts'
import { carryOver, formOf } from '../../src/pages/desk/contract-form.ts'
import { codeAt, stepAt } from '../../src/people/second-factor.ts'
import { TestCluster } from './cluster.ts'
import { customer, DAY_MS, type Hands, password } from './service.ts'

const refused = { code: 'changedMeanwhile', status: 409 }

/** Two people have the same form open. */
export async function colleagueCases(t: Test, hands: Hands): Promise<void> {
  const admin = await customer(hands, 'twice')
  const desk = await hands.person('vera@vendor.example', { desk: 'supervisor' })
  const contract = {
    contract: 'twice-1',
    customer: { id: 'twice', name: 'twice S.A.' },
    company: { taxId: 'twice-0001', name: 'twice' },
    validUntil: '2027-11-30',
    products: [{ id: 10, quantity: 9 }],
  }
  const open = () => desk.ask('contract', { contract: 'twice-1' })

  await t.test('a contract is saved only over the version of its form or preview', async (t) => {
    await desk.do('importContracts', { contracts: [contract] })
    const older = await open()
    const contracts = [{ ...contract, salesman: 'Rui' }]
    const { version } = await desk.do('importContracts', { contracts, preview: true })
    t.equal(version, older.version)
    const products = [
      { id: 10, quantity: 30 },
      { id: 11, quantity: 8 },
    ]
    await desk.do('importContracts', { contracts: [{ ...contract, products }], version })
    await t.rejects(desk.do('importContracts', { contracts, version }), refused)
    await t.rejects(desk.do('importContracts', { contracts, version, preview: true }), refused)
    const newer = await open()
    t.strictSame([newer.products, newer.salesman], [products, ''])
    const typed = { ...formOf(older), salesman: 'Rui' }
    t.strictSame(carryOver(typed, formOf(older), formOf(newer)), { ...formOf(newer), salesman: 'Rui' })
  })

  await t.test(
    'also if the colleague changed a name through another contract, or was first with a new one',
    async (t) => {
      const { version } = await open()
      const second = { ...contract, contract: 'twice-2', customer: { id: 'twice', name: 'Twice Ltda.' } }
      const preview = await desk.do('importContracts', { contracts: [second], preview: true })
      const saves = ['Rui', 'Eva'].map((salesman) =>
        desk.do('importContracts', { contracts: [{ ...second, salesman }], version: preview.version }),
      )
      const ends = (await Promise.allSettled(saves)).map((one) =>
        one.status === 'rejected' ? one.reason.code : 'saved',
      )
      t.strictSame(ends.sort(), ['changedMeanwhile', 'saved'])
      await t.rejects(desk.do('importContracts', { contracts: [contract], version }), refused)
    },
  )

  await t.test(
    'every other form: the first save is taken, the second refused, and one without a version taken',
    async (t) => {
      const { id: installation } = await admin.do('createInstallation', {
        contract: 'twice-1',
        alias: 'A',
        type: 'production',
      })
      const request = await admin.do('sendRequest', { kind: 'contact', text: 'Call us' })
      const texts = [{ language: 'en', text: 'Terms', mandatory: [], optional: [] }]
      const { eula } = await desk.do('publishEula', { version: 'twice', fromMs: hands.nowMs, texts })
      const { version } = await admin.ask('eula', {})
      const catalog = readFileSync(sampleCatalog, 'utf8').replace('"Full user"', '"Whole user"')
      const person = { email: 'leo@twice.example', name: 'Leo' }
      const { revision } = await desk.ask('deskInstallation', { installation })
      await admin.do('acceptEula', { eula, choices: {}, version: version! })
      const other = { eula, choices: { companySize: true } }
      await t.rejects(admin.do('acceptEula', { ...other, version: version! }), refused)
      await t.resolves(admin.do('acceptEula', other))
      const forms = [
        [admin, 'renameInstallation', { installation, alias: 'B' }, { seen: 'A' }],
        [admin, 'invite', { ...person, role: 'reader' }, { seen: 'none' }],
        [admin, 'changeRole', { email: person.email, role: 'technical' }, { seen: 'reader' }],
        [desk, 'setDeskPerson', { ...person, role: 'clerk' }, { seen: 'none' }],
        [desk, 'revoke', { installation, reason: 'not paid' }, { seen: revision }],
        [desk, 'takeCase', { id: `request ${request.id}` }, { seen: 'none' }],
        [
          desk,
          'publishCatalog',
          { text: catalog },
          { version: (await desk.ask('catalog', {})).current?.version ?? 0 },
        ],
      ] as const
      for (const [who, name, fields, seen] of forms) {
        const save = (body: object) => who.fetch(name, { method: 'POST', body: JSON.stringify(body) })
        await save({ ...fields, ...seen })
        await t.rejects(save({ ...fields, ...seen }), refused, name)
        await t.resolves(save(fields), name)
      }
      await t.rejects(desk.do('liftRevocation', { installation, reason: 'paid', seen: revision }), refused)
      await t.rejects(admin.do('removePerson', { email: person.email, seen: 'reader' }), refused)
      const removal = { customer: 'twice', email: person.email, proof: 'called', seen: 'reader' }
      await t.rejects(desk.do('removeCustomerPerson', removal), refused)
      await t.rejects(admin.do('declineEula', { eula, version: version! }), refused)
    },
  )

  const activated = async (alias: string) => {
    const made = await admin.do('createInstallation', { contract: 'twice-1', alias, type: 'production' })
    const { revision: seen } = await admin.ask('installation', { installation: made.id })
    const cluster = new TestCluster(hands, alias, made.id)
    await cluster.activate(made.code)
    return { installation: made.id, seenUnused: seen, cluster }
  }

  await t.test('an id that was shown as unused is not given up after its activation', async (t) => {
    const { eula } = await admin.ask('eula', {})
    await admin.do('acceptEula', { eula: eula!.id, choices: {} })
    const { installation, seenUnused } = await activated('srv-new')
    for (const name of ['releaseInstallation', 'moveInstallation'] as const) {
      const now = { state: /^active$/, cluster: 'srv-new' }
      await t.rejects(admin.do(name, { installation, seen: seenUnused }), { ...refused, now }, name)
    }
    const { revision } = await admin.ask('installation', { installation })
    const { version } = await admin.ask('licenses', { contract: 'twice-1' })
    const cells = [{ installation, use: 'production' as const, product: 10, units: 7 }]
    await admin.do('distribute', { contract: 'twice-1', version, cells })
    const more = { ...refused, now: { units: 7 } }
    await t.rejects(admin.do('releaseInstallation', { installation, seen: revision }), more)
    const { revision: seen } = await admin.ask('installation', { installation })
    await admin.do('renameInstallation', { installation, alias: 'Another name' })
    t.equal((await admin.do('releaseInstallation', { installation, seen })).state, 'released')
  })

  await t.test('the desk does not revoke or strike on an id that has moved', async (t) => {
    const { installation } = await activated('srv-old')
    const { version } = await desk.do('openHardlock', { installation })
    const programmedAt = new Date(hands.nowMs).toISOString()
    const devices = ['1', '2'].map((serial) => ({ kind: 'dongle', serial, use: 'member', programmedAt }))
    const kept = {
      installation,
      version,
      hardlock: { seed: 'ab'.repeat(32), devices, terms: [] },
      clones: [],
    }
    await desk.do('keepHardlock', kept)
    const { id } = await admin.do('moveInstallation', { installation })
    const moved = { code: 'wrongState', expected: `its new id ${id}` }
    await t.rejects(desk.do('revoke', { installation, reason: 'not paid' }), moved)
    await t.rejects(desk.do('strikeHardlock', { installation, serial: '2', reason: 'stolen' }), moved)
    await t.rejects(desk.do('keepHardlock', kept), moved)
    t.equal(
      (await desk.do('strikeHardlock', { installation: id, serial: '2', reason: 'stolen' })).state,
      'struck',
    )
  })

  await t.test('usage is deleted only in the amount that was shown', async (t) => {
    const { installation, cluster } = await activated('srv-used')
    const day = new Date(hands.nowMs - 2 * DAY_MS).toISOString().slice(0, 10)
    await cluster.refresh([{ day, product: 10, unitMs: 1, checkouts: 1, peak: 1, denied: 0 }])
    await t.rejects(admin.do('deleteUsage', { installation, seen: 0 }), { ...refused, now: { days: 1 } })
    await admin.do('deleteUsage', { installation, seen: 1 })
    t.equal((await admin.ask('installation', { installation })).usageDays, 0)
  })

  await t.test('a case is closed once, and only as it was shown', async (t) => {
    const id = `request ${(await admin.do('sendRequest', { kind: 'contact', text: 'Write to us' })).id}`
    const revision = async () => {
      const { rows } = (await desk.fetch('list/cases?kind=request')) as { rows: readonly Case[] }
      return rows.find((one) => one.id === id)!.revision
    }
    const seen = await revision()
    await desk.do('takeCase', { id })
    const now = { with: 'vera@vendor.example' }
    await t.rejects(desk.do('closeCase', { id, answer: 'Done.', seen }), { ...refused, now })
    const taken = await revision()
    const ends = await Promise.allSettled(
      ['Yes.', 'No.'].map((answer) => desk.do('closeCase', { id, answer, seen: taken })),
    )
    t.strictSame(ends.map(({ status }) => status).sort(), ['fulfilled', 'rejected'])
  })

  await t.test('a request that is sent twice is filed once', async (t) => {
    const request = { kind: 'units', text: 'Ten more.' } as const
    const [first, second] = await Promise.all([
      admin.do('sendRequest', request),
      admin.do('sendRequest', request),
    ])
    t.equal(second.id, first.id)
    t.not((await admin.do('sendRequest', { ...request, text: 'Five more.' })).id, first.id)
    hands.nowMs += 3_600_000
    t.not((await admin.do('sendRequest', request)).id, first.id, 'an hour later, it is another order')
  })

  await t.test('customers are merged only as they were shown', async (t) => {
    const other = await customer(hands, 'thrice')
    const shown = async () => ({
      from: (await desk.ask('customer', { customer: 'thrice' })).revision,
      into: (await desk.ask('customer', { customer: 'twice' })).revision,
    })
    const merge = { from: 'thrice', into: 'twice', seen: await shown() }
    await other.do('createInstallation', { contract: 'thrice-1', alias: 'New', type: 'production' })
    await t.rejects(desk.do('mergeCustomers', merge), { ...refused, now: { installations: 1 } })
    t.equal((await desk.do('mergeCustomers', { ...merge, seen: await shown() })).contracts, 3)
  })

  await t.test('a second factor that was set up meanwhile is not reset', async (t) => {
    const email = 'admin@twice.example'
    const { people } = await desk.ask('customer', { customer: 'twice' })
    const reset = { email, proof: 'called back', seen: people.find((one) => one.email === email)!.factor! }
    await desk.do('resetSecondFactor', reset)
    await admin.do('signIn', { email, password })
    const { secret } = await admin.do('beginSecondFactor', {})
    await admin.do('confirmSecondFactor', { code: codeAt(secret, stepAt(hands.nowMs)) })
    await t.rejects(desk.do('resetSecondFactor', reset), { ...refused, now: { secondFactor: 'replaced' } })
    t.equal((await admin.ask('me', {})).secondFactor, 'on')
  })

  await t.test('of two supervisors who remove each other, one stays', async (t) => {
    const colleague = await hands.person('yara@vendor.example', { desk: 'supervisor' })
    const ends = await Promise.allSettled([
      desk.do('setDeskPerson', { email: 'yara@vendor.example', name: 'Yara', role: 'none' }),
      colleague.do('setDeskPerson', { email: 'vera@vendor.example', name: 'Vera', role: 'none' }),
    ])
    t.strictSame(ends.map(({ status }) => status).sort(), ['fulfilled', 'rejected'])
  })
}
