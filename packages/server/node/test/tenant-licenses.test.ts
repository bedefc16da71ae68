// Needs: cluster

import { createHash } from 'node:crypto'
import { connect, openAdmin, type Session } from '@tranca/client'
import { formatKeyFile, generateKeyPair, signKey } from '@tranca/license-key'
import { exampleLicense } from '@tranca/license-key/example'
import { causeText, Wording } from '@tranca/messages'
import t from 'tap'
import { gapless, TestCluster } from './cluster-kit.ts'

const [FULL, NAMED, EMPLOYEES, SINGLE] = [4_000, 4_016, 4_177, 4_134]
const reason = 'the user has left for the day'
const vendor = generateKeyPair()
const directory = t.testdir({ 'vendor.pem': vendor.publicKeyPem })
const tokens = ['bakery', 'garage', 'root'].map((name) => ({
  name,
  role: name === 'root' ? 'admin' : 'keyUser',
  sha256: createHash('sha256').update(name).digest('hex'),
}))
const rights = ['bakery', 'garage'].map((client) => ({ client, namespaces: [`${client}*`] }))
const cluster = await TestCluster.prepare(t, 1, directory)
await cluster.startNode(1, {
  access: { tokens, rights },
  license: { vendorPublicKey: `${directory}/vendor.pem` },
})

async function open(auth: string, namespace = auth) {
  const session = await connect({
    addresses: cluster.addresses,
    auth,
    namespace,
    ttlMs: 60_000,
    deadlineMs: 60_000,
  })
  t.teardown(() => session.close())
  return session
}

const [bakery, bakeryTest, garage, root] = await Promise.all([
  open('bakery'),
  open('bakery', 'bakery-test'),
  open('garage'),
  open('root', 'garage'),
])
const admin = openAdmin(cluster.addresses, { auth: 'root', deadlineMs: 60_000 })
t.teardown(() => admin.close())
const key = exampleLicense({
  features: [],
  namespaces: ['bakery', 'garage'].map((namespace) => ({ namespace, installation: 'production' })),
  products: [
    { id: FULL, name: 'Full', nature: 'concurrent', quantity: 20, consumerKey: ['user'] },
    { id: SINGLE, name: 'Fiscal', nature: 'concurrent', quantity: 1, consumerKey: ['user'] },
    { id: NAMED, name: 'Named', nature: 'named', quantity: 5 },
    { id: EMPLOYEES, name: 'Payroll', nature: 'onDemand', quantity: 500, metric: 'employees' },
  ],
})
await admin.request({ op: 'key.install', file: formatKeyFile(signKey(key, vendor.privateKeyPem)) })

const signIn = (session: Session, user: string, product = FULL) =>
  session.request({ op: 'license.checkout', owner: user, product, user })
const hidden = { code: 'denied', detail: { namespace: /^$/, isHidden: true } }

t.test('a forced release and its cool-down reach only the namespaces of the credential', async (t) => {
  const [theirs, own] = [await signIn(garage, 'admin'), await signIn(bakery, 'admin')]
  await signIn(bakeryTest, 'admin')
  t.equal(own.unit, theirs.unit, 'one name has one unit')
  const page = await bakery.request({ op: 'license.grants', limit: 1 })
  t.strictSame([page.grants.map(({ grant }) => grant), page.next], [[own.grant], own.grant])
  const free = { op: 'license.forceRelease', coolDownMs: 86_400_000, reason } as const
  await t.rejects(bakery.request({ ...free, grant: theirs.grant }), hidden)
  await t.rejects(bakery.request({ op: 'license.message', grant: theirs.grant, text: 'Bye' }), hidden)
  t.strictSame(await bakery.request({ ...free, grant: own.grant }), { ended: 2, staysInUse: true })
  for (const session of [bakery, bakeryTest]) await t.rejects(signIn(session, 'admin'), { code: 'coolDown' })
  t.equal((await signIn(garage, 'admin')).status, 'waived')
  const forced = async (session: Session) =>
    (await session.request({ op: 'history.list' })).lines.filter(({ kind }) => kind === 'license.forced')
      .length
  t.strictSame([await forced(bakery), await forced(garage)], [1, 0])

  const { grant } = await signIn(garage, 'ana')
  await signIn(bakery, 'ana')
  t.strictSame(await root.request({ ...free, grant }), { ended: 2 }, 'an administrator frees the whole unit')
  await t.rejects(signIn(bakery, 'ana'), { code: 'coolDown' })
})

t.test('a refusal names only the holders of the own namespaces', async (t) => {
  await signIn(garage, 'mechanic', SINGLE)
  const holders = (session: Session) =>
    signIn(session, 'late', SINGLE).catch(({ detail }) =>
      detail.holders.map(({ user }: { user: string }) => user),
    )
  t.strictSame([await holders(bakery), await holders(garage)], [[], ['mechanic']])
  t.match(
    await signIn(bakery, 'late', SINGLE).catch((error) => causeText(error, new Wording('en'), 'http')),
    /Held by other users/,
  )
  const { denials } = await bakery.request({ op: 'license.denials', limit: 1 })
  t.strictSame(
    denials.map(({ namespace, holders }) => [namespace, holders]),
    [['bakery', undefined]],
  )
})

t.test('a named unit stays until each namespace has unassigned its user', async (t) => {
  const named = async (session: Session) =>
    (await session.request({ op: 'license.named' })).named
      .filter(({ assigned }) => assigned)
      .map(({ user }) => user)
  const [assign, unassign] = (['license.assign', 'license.unassign'] as const).map(
    (op) => (session: Session, user: string) => session.request({ op, product: NAMED, user }),
  )
  await assign!(garage, 'boss')
  await unassign!(bakery, 'boss')
  t.strictSame([await named(bakery), await named(garage)], [[], ['boss']])
  await signIn(bakery, 'boss', NAMED)
  t.strictSame(await named(bakery), ['boss'])
  t.equal(
    (await garage.request({ op: 'license.named' })).named[0]!.grants,
    0,
    'the sign-ins of others do not show',
  )
  await unassign!(bakery, 'boss')
  t.strictSame([await named(bakery), await named(garage)], [[], ['boss']])
  t.equal((await unassign!(garage, 'boss')).assigned, 0)

  await assign!(root, 'baker')
  await t.rejects(unassign!(bakery, 'baker'), { code: 'denied' }, 'nobody knows yet whose user this is')
  await signIn(bakery, 'baker', NAMED)
  t.equal((await unassign!(bakery, 'baker')).assigned, 0)
})

t.test('a loan belongs to its namespace', async (t) => {
  const untilWallMs = Date.now() + 3_600_000
  const { borrow } = await garage.request({
    op: 'license.borrow',
    owner: 'u',
    product: FULL,
    user: 'driver',
    untilWallMs,
  })
  t.strictSame((await bakery.request({ op: 'license.borrowed' })).borrows, [])
  await t.rejects(bakery.request({ op: 'license.returnBorrowed', borrow }), hidden)
  t.equal((await garage.request({ op: 'license.borrowed' })).borrows.length, 1)
  t.equal((await garage.request({ op: 'license.returnBorrowed', borrow })).user, 'driver')
})

t.test('the leader reports two namespaces with different values for one company', async (t) => {
  const report = (session: Session, company: string, value: number, ageDays = 0) =>
    session.request({
      op: 'license.metric',
      product: EMPLOYEES,
      company,
      value,
      atMs: Date.now() - ageDays * 86_400_000,
    })
  const conflicts = async () =>
    (await admin.request({ op: 'node.examine' })).examination.metricConflicts?.map(
      ({ company, counted, other }) =>
        `${company} ${counted.namespace} ${counted.value} ${other.namespace} ${other.value}`,
    )
  await report(garage, '01', 290)
  await report(garage, '01', 300)
  await report(bakeryTest, '02', 7, 40)
  await report(bakery, '02', 9)
  t.equal(await conflicts(), undefined, 'a new value, and the old one of a former namespace, are no conflict')
  t.equal((await report(bakery, '01', 20)).sum, 29)
  await report(bakery, '01', 21)
  t.strictSame(await conflicts(), ['01 bakery 21 garage 300'])
  const { metrics } = await garage.request({
    op: 'license.metrics',
    product: EMPLOYEES,
    installation: 'production',
  })
  t.strictSame(
    metrics.map(({ company, value }) => [company, value]),
    [['01', 300]],
  )
  await report(garage, '01', 21)
  t.equal(await conflicts(), undefined)
  await report(garage, '02', 5, 1)
  t.strictSame(await conflicts(), ['02 bakery 9 garage 5'], 'also if its report comes late')
})

t.test('only a credential with the right to its namespaces reports for a site', async (t) => {
  for (const site of ['north', 'south']) await root.request({ op: 'site.add', site })
  const ranges = [
    { from: '500001', to: '600000', site: 'north', validFrom: '0000-01-01', validUntil: '9999-12-31' },
  ]
  const counter = {
    name: 'nf',
    scope: { company: '01', branch: '' },
    spec: { ...gapless, width: 6, start: '000001' },
  }
  await root.request({ op: 'sequence.authorize', owner: 'root', ...counter, ranges, reason })
  const report = { op: 'site.report', cluster: '1-aaaa', returns: 0, used: [], returned: [] } as const
  await t.rejects(bakery.request({ ...report, site: 'North' }), hidden)
  t.equal((await garage.request({ ...report, site: 'north' })).numbers.length, 1)
  const own = await bakery.request({ ...report, site: 'south' })
  t.strictSame(own.sequences, [], 'a site without ranges belongs to the first that reports')
  await t.rejects(garage.request({ ...report, site: 'south' }), hidden)
  const counters = [{ namespace: 'garage', name: 'nf', company: '01', branch: '', last: '000001', spans: [] }]
  await t.rejects(bakery.request({ ...report, site: 'south', issued: { ranges: [], counters } }), {
    code: 'denied',
  })
  const sites = async (session: Session) =>
    (await session.request({ op: 'site.list' })).sites.map(({ site }) => site)
  t.strictSame([await sites(bakery), await sites(garage)], [['south'], ['north']])
  await root.request({ op: 'site.add', site: 'south' })
  await t.resolves(garage.request({ ...report, site: 'south' }), 'until an administrator adds it again')
})

t.test('the key and the list of namespaces have only the own ones', async (t) => {
  const inKey = async (session: Session) =>
    JSON.parse((await session.request({ op: 'key.show' })).body).namespaces
  t.strictSame([await inKey(bakery), await inKey(root)], [key.namespaces!.slice(0, 1), key.namespaces])
  t.strictSame(await garage.request({ op: 'namespace.list', limit: 1 }), { namespaces: ['garage'] })
})

t.test('the refusal of a namespace names those that are allowed', async (t) => {
  const error = await open('bakery', 'production').catch((refusal) => refusal)
  t.match(error.message, 'to the namespaces bakery*')
  t.match(causeText(error, new Wording('en'), 'http'), 'with -n: bakery*.')
})
