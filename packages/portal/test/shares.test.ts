// Needs: vendor
import {
  addDays,
  dayOf,
  distributionOf,
  generateKeyPair,
  type KeyFile,
  type LicenseKey,
} from '@tranca/license-key'
import { markOf } from '@tranca/license-key/activation'
import { extraUnitsOf } from '@tranca/license-key/internal'
import { addDevice, type Register } from '@tranca/vendor'
import { type Signer, Signing } from '@tranca/vendor/signing'
import t from 'tap'
import type { ImportedContract, InstallationType, NewInstallation } from '../src/api/index.ts'
import { casesOf } from '../src/desk/cases.ts'
import { findUnknownKeys } from '../src/installations/unknown-keys.ts'
import { compose, type Template } from '../src/mail/texts.ts'
import { warnOfEnds } from '../src/rounds/warnings.ts'
import { json } from '../src/store/store.ts'
import { TestCluster } from './kit/cluster.ts'
import { type Browser, customer, DAY_MS, openHands } from './kit/service.ts'

t.setTimeout(800_000)
const hands = await openHands()
t.teardown(() => hands.close())
const { service } = hands
const { db } = service.store
const signInDesk = () => hands.person('renata@vendor.example', { desk: 'supervisor' })

/** A customer with 20 units of Full user. */
class Customer {
  readonly id: string
  readonly contract: string
  readonly admin: Browser

  constructor(id: string, admin: Browser) {
    this.id = id
    this.contract = `${id}-1`
    this.admin = admin
  }

  static async open(id: string, desk: Browser): Promise<Customer> {
    const made = new Customer(id, await customer(hands, id))
    await desk.do('importContracts', { contracts: [made.terms(20)] })
    return made
  }

  terms(quantity: number) {
    const { id, contract } = this
    const company = { taxId: `${id}-0001`, name: id }
    const products = [{ id: 10, quantity }, { id: 70 }]
    return { contract, customer: { id, name: `${id} S.A.` }, company, validUntil: '2027-11-30', products }
  }

  async distribute(...shares: readonly (readonly [TestCluster, number])[]) {
    const { version } = await this.admin.ask('licenses', {})
    const cells = shares.map(([{ installation }, units]) => ({
      installation,
      use: 'production' as const,
      product: 10,
      units,
    }))
    return this.admin.do('distribute', { contract: this.contract, version, cells })
  }

  async activate(alias: string, units: number, { type = 'production', trusts }: ClusterOptions = {}) {
    const { id, code } = await this.admin.do('createInstallation', { contract: this.contract, alias, type })
    const cluster = Object.assign(new TestCluster(hands, alias, id), { trusts })
    if (units > 0) await this.distribute([cluster, units])
    await cluster.activate(code)
    return cluster
  }

  async row() {
    return (await this.admin.ask('licenses', {})).rows[0]!
  }
}

interface ClusterOptions {
  readonly type?: InstallationType
  readonly trusts?: string
}

async function renewed(cluster: TestCluster): Promise<number> {
  await cluster.refresh()
  await cluster.confirm()
  return cluster.units(10)
}

async function letters(template: Template, { id }: Customer): Promise<readonly string[]> {
  const own = db.selectFrom('mails').select('data').where('recipient', '=', `admin@${id}.example`)
  const rows = await own.where('template', '=', template).orderBy('id').execute()
  return rows.map(({ data }) => compose('en', template, data).text)
}

const desk = await signInDesk()

await t.test('extra units come with the next key, and no two clusters have the same one', async (t) => {
  const desk = await signInDesk()
  const acme = await Customer.open('closing', desk)
  const head = await acme.activate('head', 10)
  const today = dayOf(service.now(), -180)
  const extra = { quantity: 2, validFrom: addDays(today, 5), validUntil: addDays(today, 20) }
  const order = (extraUnits: readonly (typeof extra)[]) =>
    desk.do('importContracts', {
      contracts: [{ ...acme.terms(20), products: [{ id: 10, quantity: 20, extraUnits }, { id: 70 }] }],
    })
  const extrasOf = async (cluster: TestCluster) => {
    t.equal(await renewed(cluster), 10)
    return cluster.license.products.flatMap(extraUnitsOf)
  }
  await order([extra])
  await desk.do('importContracts', { contracts: [acme.terms(20)] })
  t.strictSame(await extrasOf(head), [extra], 'an import without the field keeps them')
  t.strictSame((await acme.admin.ask('licenses', {})).extraUnits, [
    { product: 10, name: 'Full user', ...extra },
  ])
  const branch = await acme.activate('branch', 10)
  t.strictSame(await extrasOf(branch), [], 'the head office still has both')
  t.strictSame(await extrasOf(head), [{ ...extra, quantity: 1 }])
  t.strictSame(await extrasOf(branch), [{ ...extra, quantity: 1 }])
  await order([])
  t.strictSame(await extrasOf(head), [])
})

await t.test('a contract that goes from 20 to 10 leaves 6 and 4, and says so', async (t) => {
  const acme = await Customer.open('smaller', desk)
  const [busy, idle] = [await acme.activate('Matriz', 12), await acme.activate('Filial', 8)]
  await desk.do('importContracts', { contracts: [acme.terms(10)], preview: true })
  t.strictSame(await letters('sharesChanged', acme), [], 'a preview writes to nobody')
  await desk.do('importContracts', { contracts: [acme.terms(10)] })
  const { units, installed, reducedFrom, free } = await acme.row()
  t.strictSame(
    { units, installed, reducedFrom, free },
    { units: [6, 4], installed: [12, 8], reducedFrom: 20, free: 0 },
  )
  t.strictSame(
    (await acme.admin.ask('installations', {})).installations.map(({ units }) => units),
    [6, 4],
  )
  const [letter, ...more] = await letters('sharesChanged', acme)
  t.match(letter, /Matriz, Full user: 12 → 6\n {2}Filial, Full user: 8 → 4\n/)
  t.equal(more.length, 0)
  t.strictSame([await renewed(busy), await renewed(idle)], [6, 4])
  await desk.do('importContracts', { contracts: [acme.terms(20)] })
  t.strictSame([await renewed(idle), await renewed(busy)], [8, 12], 'the right import undoes a wrong one')
  await desk.do('importContracts', { contracts: [acme.terms(10)] })
  await t.rejects(acme.distribute([busy, 7]), { code: 'contractExceeded', value: '11' })
  t.strictSame(
    (await acme.distribute([idle, 1])).rows[0]!.units,
    [6, 1],
    'other cells stay as they are shown',
  )
})

await t.test(
  'units move with one refresh of each cluster, and the grid says for whom they wait',
  async (t) => {
    const acme = await Customer.open('moving', desk)
    const [taker, giver] = [await acme.activate('Matriz', 12), await acme.activate('Filial', 8)]
    const { rows } = await acme.distribute([taker, 16], [giver, 4])
    const holders = [{ alias: 'Filial', until: giver.license.validUntil }]
    t.strictSame(rows[0]!.waiting, [{ units: 12, holders }, null])
    t.equal(await renewed(giver), 4)
    const { waiting, installed } = await acme.row()
    t.strictSame({ waiting, installed }, { waiting: [null, null], installed: [12, 4] })
    t.equal(await renewed(taker), 16)
  },
)

await t.test('homologation gets as much as production, and takes nothing from it', async (t) => {
  const acme = await Customer.open('testing', desk)
  await acme.activate('Matriz', 15)
  const test = await acme.activate('Homologação', 0, { type: 'homologation' })
  t.equal(test.units(10), 15)
  t.strictSame(test.license.namespaces?.[0], { namespace: '*', installation: 'homologation' })
  const { columns, homologations, rows } = await acme.admin.ask('licenses', {})
  t.strictSame(
    columns.map(({ alias }) => alias),
    ['Matriz'],
  )
  t.strictSame(homologations, [{ installation: test.installation, alias: 'Homologação' }])
  t.strictSame([rows[0]!.homologation, rows[0]!.free], [15, 5])
  await t.rejects(acme.distribute([test, 5]), { code: 'wrongState', expected: 'homologation' })
  t.equal((await acme.activate('Filial', 5)).units(10), 5)
  t.equal(await renewed(test), 20)
})

await t.test(
  'the first installation can take the whole contract; others hear that nothing is distributed',
  async (t) => {
    const acme = await Customer.open('first', desk)
    const wish = { contract: acme.contract, alias: 'Matriz', type: 'shared', takesFreeUnits: true } as const
    const { id, code, units } = await acme.admin.do('createInstallation', wish)
    const cluster = new TestCluster(hands, 'Matriz', id)
    await cluster.activate(code)
    t.strictSame([units, cluster.units(10)], [20, 20])
    t.equal((await acme.admin.do('createInstallation', wish)).units, 0)
    const listed = ({ license }: TestCluster) =>
      license.products.filter(({ id }) => id === 10).map(distributionOf)
    t.strictSame(listed(await acme.activate('Filial', 0)), [{ production: 0, development: 0 }])
  },
)

await t.test('takesFreeUnits leaves the units that are bought later to other installations', async (t) => {
  const acme = await Customer.open('once', desk)
  const wish = { contract: acme.contract, alias: 'Matriz', type: 'shared', takesFreeUnits: true } as const
  t.equal((await acme.admin.do('createInstallation', wish)).units, 20)
  await desk.do('importContracts', { contracts: [acme.terms(25)] })
  t.equal((await acme.admin.do('createInstallation', { ...wish, alias: 'Filial' })).units, 5)
  await desk.do('importContracts', { contracts: [acme.terms(30)] })
  t.equal((await acme.activate('Fábrica', 5)).units(10), 5)
})

await t.test('the whole contract follows each change, until somebody distributes by hand', async (t) => {
  const acme = await Customer.open('whole', desk)
  const wish = { contract: acme.contract, alias: 'Matriz', type: 'shared', takesWholeContract: true } as const
  const activated = async ({ id, code }: NewInstallation) => {
    const cluster = new TestCluster(hands, 'Matriz', id)
    await cluster.activate(code)
    return cluster
  }
  const change = async (contract: ImportedContract, preview = false) =>
    (await desk.do('importContracts', { contracts: [contract], preview })).changes[0]!
  const head = await activated(await acme.admin.do('createInstallation', wish))
  const { shares, undistributed } = await change(acme.terms(25), true)
  t.strictSame([shares?.map(({ from, to }) => [from, to]), undistributed], [[[20, 25]], undefined])
  t.equal(await renewed(head), 20, 'a preview changes nothing')
  await change(acme.terms(25))
  t.equal(await renewed(head), 25)
  t.strictSame((await change(acme.terms(10))).over, [])
  t.equal(await renewed(head), 10)

  const second = await acme.admin.do('createInstallation', { ...wish, alias: 'Filial' })
  t.equal(second.units, 0)
  const products = [
    { id: 10, quantity: 12 },
    { id: 20, quantity: 3 },
  ]
  await change({ ...acme.terms(12), validUntil: '2028-11-30', products })
  t.strictSame([await renewed(head), head.units(20)], [12, 3], 'a renewal with a new product')
  t.strictSame((await change(acme.terms(12))).over, [], 'the product leaves again')

  const moved = await activated(await acme.admin.do('moveInstallation', { installation: head.installation }))
  await change(acme.terms(30))
  t.equal(await renewed(moved), 30, 'the choice moves with the installation')
  t.equal((await letters('undistributed', acme)).length, 0)

  await acme.distribute([moved, 28])
  await change(acme.terms(35))
  t.equal(await renewed(moved), 28)
})

await t.test(
  'a whole contract that shrinks takes from production and development in proportion',
  async (t) => {
    const acme = await Customer.open('divided', desk)
    const { contract, admin } = acme
    const change = (units: number) => desk.do('importContracts', { contracts: [acme.terms(units)] })
    await change(25)
    const { id: installation } = await admin.do('createInstallation', {
      contract,
      alias: 'Matriz',
      type: 'shared',
    })
    const cells = [{ installation, use: 'development' as const, product: 10, units: 4 }]
    const { version } = await admin.ask('licenses', {})
    await admin.do('distribute', { contract, version, cells, wholeContractTo: installation })
    const shares = []
    for (const units of [25, 3, 12, 25, 30]) {
      await change(units)
      shares.push((await admin.ask('licenses', {})).rows[0]!.units.join(' and '))
    }
    t.strictSame(shares, ['21 and 4', '3 and 0', '10 and 2', '21 and 4', '26 and 4'])
  },
)

await t.test('units that are not distributed are named in the preview, a mail and the answer', async (t) => {
  const acme = await Customer.open('byhand', desk)
  const head = await acme.activate('Matriz', 20)
  const earlier = (await letters('undistributed', acme)).length
  const five = [{ product: 10, name: 'Full user', units: 5 }]
  const preview = await desk.do('importContracts', { contracts: [acme.terms(25)], preview: true })
  t.strictSame(preview.changes[0]!.undistributed, five)
  await desk.do('importContracts', { contracts: [acme.terms(25)] })
  await desk.do('importContracts', { contracts: [{ ...acme.terms(25), validUntil: '2028-11-30' }] })
  const written = (await letters('undistributed', acme)).slice(earlier)
  t.strictSame(
    written.map((text) => text.includes('\n  Full user: 5\n')),
    [true],
    'one mail, and none for the renewal',
  )
  t.equal(await renewed(head), 20, 'a cluster that does not ask for them accepts the answer')
  head.readsUndistributed = true
  t.strictSame((await head.refresh()).undistributed, five)

  const branch = await acme.activate('Filial', 0)
  const choose = async ({ installation: wholeContractTo }: TestCluster) => {
    const { version } = await acme.admin.ask('licenses', {})
    return acme.admin.do('distribute', { contract: acme.contract, version, cells: [], wholeContractTo })
  }
  const offered = { installation: head.installation, alias: 'Matriz' }
  t.strictSame((await acme.admin.ask('licenses', {})).wholeContractFor, [offered])
  await t.rejects(choose(branch), { code: 'invalid', field: 'wholeContractTo' })
  t.strictSame((await choose(head)).wholeContract, offered)
  t.strictSame([(await head.refresh()).undistributed, head.units(10)], [undefined, 25])
})

await t.test(
  'a cluster learns whether a refresh would bring more units, and asking leaves no trace',
  async (t) => {
    const desk = await signInDesk()
    const acme = await Customer.open('growing', desk)
    const [head, branch] = [await acme.activate('Matriz', 12), await acme.activate('Filial', 8)]
    await head.confirm()
    const tables = ['authorizations', 'installations', 'audit', 'mails'] as const
    const stored = () => Promise.all(tables.map((table) => db.selectFrom(table).selectAll().execute()))
    const before = await stored()
    t.equal(await head.hasMoreUnits(), false)
    t.strictSame(await stored(), before)

    await acme.distribute([head, 15], [branch, 5])
    t.equal(await head.hasMoreUnits(), false, 'the branch still holds the units')
    t.equal(await branch.hasMoreUnits(), false, 'fewer units can wait for the night')
    await renewed(branch)
    t.equal(await head.hasMoreUnits(), true)
    t.equal(
      (await head.confirm()).hasMoreUnits,
      undefined,
      'a cluster that has not asked would refuse the field',
    )
    t.equal(await renewed(head), 15)
    t.equal(await head.hasMoreUnits(), false)
  },
)

await t.test('an original and its copy have different marks, and each its last attempt', async (t) => {
  const acme = await Customer.open('cloned', desk)
  const original = await acme.activate('Matriz', 20)
  const copy = original.copy('Matriz')
  for (const cluster of [original, copy, original, copy, original]) {
    hands.nowMs += 1_000
    await cluster.refresh()
  }
  const { rivals = [] } = await acme.admin.ask('installation', { installation: original.installation })
  t.strictSame(
    rivals.map(({ mark, lastContactMs }) => [mark, lastContactMs]),
    [
      [markOf(original.ledger.lastNonceHash), hands.nowMs],
      [markOf(copy.ledger.lastNonceHash), hands.nowMs - 1_000],
    ],
  )
})

await t.test('a renewal that only brings a hardlock keeps the end', async (t) => {
  const installation = 'locked'
  const order = {
    ...{ format: 1, customer: { id: 'C-9', name: 'Locked' }, installationId: installation },
    ...{ utcOffsetMinutes: -180, products: [{ id: 10, quantity: 5 }] },
  }
  t.equal((await desk.do('issueOrder', { order })).validUntil, '2027-03-31')
  const { register } = await desk.do('openHardlock', { installation })
  const device = { kind: 'dongle', serial: '123', use: 'member' } as const
  const begun = addDevice({
    register: register as Register,
    installationId: installation,
    nowMs: hands.nowMs,
    device,
  })
  const hardlock = json(begun.ok && begun.register.installations[0]!.hardlock)
  await db.updateTable('installations').set({ hardlock }).where('id', '=', installation).execute()
  const { text, validUntil } = await desk.do('renew', { installation })
  t.strictSame(
    [validUntil, ((JSON.parse(text) as KeyFile).body as LicenseKey).hardlockId],
    ['2027-03-31', '123'],
  )
  t.equal((await desk.do('renew', { installation })).validUntil, '2027-07-31', 'the next one adds time')
})

await t.test('people who may not have installed a carried answer are reminded once', async (t) => {
  const acme = await Customer.open('carried', desk)
  const cluster = await acme.activate('Mina', 20)
  await acme.admin.do('offlineRequest', { request: cluster.file(cluster.refreshRequest()) })
  const counts: number[] = []
  for (const days of [23, 24, 25]) {
    await warnOfEnds({ ...service, now: () => hands.nowMs + days * DAY_MS })
    counts.push((await letters('unconfirmed', acme)).length)
  }
  t.strictSame(counts, [0, 1, 1])
  t.match(
    (await letters('unconfirmed', acme))[0],
    /valid until December 31, 2026\.\n.*valid until March 1, 2027/,
  )
})

await t.test('if a restore has lost the reported key, the reminder comes every 15 days', async (t) => {
  const acme = await Customer.open('lost', desk)
  const cluster = await acme.activate('Mina', 20)
  const id = cluster.installation
  const backup = db.selectFrom('installations').select(['serial', 'installed', 'inUse', 'validUntil'])
  const saved = await backup.where('id', '=', id).executeTakeFirstOrThrow()
  await cluster.refresh()
  await db.updateTable('installations').set(saved).where('id', '=', id).execute()
  await db
    .deleteFrom('authorizations')
    .where('installation', '=', id)
    .where('serial', '>', saved.serial)
    .execute()
  t.equal(await findUnknownKeys(service), 1)
  await acme.admin.do('offlineRequest', { request: cluster.file(cluster.refreshRequest()) })
  const counts: number[] = []
  for (const days of [0, 0, 14, 15, 29, 30, 80]) {
    await warnOfEnds({ ...service, now: () => hands.nowMs + days * DAY_MS })
    counts.push((await letters('unconfirmedUnknownEnd', acme)).length)
  }
  t.strictSame(counts, [1, 1, 1, 2, 2, 3, 3], 'until the newer key has its own warnings')
  t.match(
    (await letters('unconfirmedUnknownEnd', acme))[0],
    /does not know the end.*\n.*valid until March 1, 2027/,
  )
})

await t.test("the vendor's key changes, and some clusters lack the new one", async (t) => {
  const [old, next] = [generateKeyPair(), generateKeyPair()]
  const signWith = (...pairs: readonly (typeof old)[]) => {
    const privateKeys = pairs.map(({ privateKeyPem }) => privateKeyPem)
    const signing = new Signing({ privateKeys, marks: hands.marks, now: service.now })
    const ask: Signer['ask'] = (name, question) => signing.answer(name, question)
    service.signer.ask = ask
  }
  signWith(old)
  const acme = await Customer.open('rotated', desk)
  const ready = await acme.activate('ready', 5, { trusts: old.publicKeyPem + next.publicKeyPem })
  const lacking = await acme.activate('lacking', 5, { trusts: old.publicKeyPem })
  const listed = async (by: Browser) =>
    (await by.ask('keys', {})).lacking.flatMap(({ customer, alias, isCutOff }) =>
      customer === acme.id ? [[alias, isCutOff]] : [],
    )
  signWith(next, old)
  for (const cluster of [ready, lacking]) await renewed(cluster)
  t.strictSame(
    [ready, lacking].map(({ ledger }) => ledger.key?.keyId),
    [next.keyId, old.keyId],
  )
  t.equal((await lacking.emergency('storm')).key?.keyId, old.keyId)
  t.strictSame(await listed(desk), [['lacking', false]])

  signWith(next)
  const { validUntil } = lacking.license
  const request = lacking.refreshRequest()
  for (const days of [1, 1, 15, 15]) {
    hands.nowMs += days * DAY_MS
    await lacking.send(request)
    await renewed(ready)
    await warnOfEnds(service)
  }
  const { installations } = await (await hands.person('admin@rotated.example')).ask('installations', {})
  t.strictSame(
    installations.map((one) => [one.state, one.validUntil]),
    [
      ['active', ready.license.validUntil],
      ['expired', validUntil],
    ],
  )
  t.strictSame([(await letters('ending', acme)).length, (await letters('ended', acme)).length], [1, 1])
  const cases = (await casesOf(service)).filter(({ kind }) => kind === 'notInstalled')
  t.strictSame(
    cases.map(({ alias, facts }) => [alias, facts.days]),
    [['lacking', 31]],
  )
  const again = await signInDesk()
  t.strictSame(await listed(again), [['lacking', true]])

  service.signer.ask = () => Promise.reject(new Error('the signing process is down'))
  t.strictSame(new Set((await again.ask('keys', {})).keys.map(({ state }) => state)), new Set(['unknown']))
})
