import { A, B, DAY_MS, type Provider, products } from './provider.ts'
import type { Fields, Wire } from './wire.ts'

export const spec = { kind: 'gapless', digits: 'decimal', width: 6, start: '000001' }
/** Only Linux has a second address of loopback without any setup. */
export const ADDRESS_OF_B = process.platform === 'linux' ? '127.0.0.77' : undefined

/** By the fields of the operations. */
export function namesOf(tenant: string) {
  const named = <Field extends string>(...fields: Field[]) =>
    Object.fromEntries(fields.map((field) => [field, `${tenant}-${field}`])) as Record<Field, string>
  const scope = { ...named('company', 'branch'), period: '' }
  return {
    namespace: tenant,
    scope,
    ...named(
      'name',
      'code',
      'owner',
      'user',
      'group',
      'company',
      'branch',
      'host',
      'holder',
      'site',
      'document',
      'journal',
    ),
    reason: `${tenant}-reason is long enough`,
  }
}

type Tenant = Awaited<ReturnType<typeof plantWork>>

/** Both tenants do their daily work, and B gets into every trouble. */
export async function plant(provider: Provider) {
  await plantRestore(provider)
  const b = await plantWork(provider, B, 7_700)
  await plantLostSessions(provider)
  await plantLocks(b)
  await plantNumbers(b)
  provider.calendar.behindMs = 0
  await b.send('lock.acquire', { owner: `${B}-late`, locks: [{ name: `${B}-nightly` }] }, true)
  await plantStops(b)
  await plantDatabases(b)
  await plantIgnoredSettings(b)
  await plantSites(b)
  await plantCredentials(provider, b)
  const a = await plantWork(provider, A, 1_100)
  await b.send('license.checkout', { product: products.full, user: `${B}holding` })
  void b.send('license.checkout', { product: products.full, owner: `${B}-queued`, waitMs: 600_000 }, true)
  await b.send('license.assign', { product: products.named, user: `/${B}-1` })
  await b.send('license.assign', { product: products.named, user: 'request-1' })
  const scene = { a: { ...a.ids, ...(await plantLicenses(a)) }, b: { ...b.ids, ...(await plantLicenses(b)) } }
  await plantMemory(b)
  return { ...scene, sendAsB: b.send }
}

/** Each request has all names of the tenant, and the operation takes those that it knows. */
async function sender(provider: Provider, who: string, tenant: string, namespace: string = tenant) {
  const wire = await provider.connect(who)
  const ids = await wire.open(namespace, `${tenant}-program`)
  const send = async (op: Parameters<Wire['ask']>[0], more: Fields = {}, mayBeRefused = false) => {
    const fields = { ...namesOf(tenant), spec, ...more }
    return mayBeRefused ? (await wire.ask(op, fields)).value : wire.must(op, fields)
  }
  const issue = async (more: Fields = {}) => {
    const { id, value, period } = await send('sequence.reserve', more)
    await send('sequence.confirm', { ...more, id, value, scope: { ...namesOf(tenant).scope, period } })
  }
  return { wire, ids, send, issue }
}

/** B has a second namespace, which nobody accepts after the restore. */
async function plantRestore(provider: Provider): Promise<void> {
  const open = () => sender(provider, `${B}-client`, B, `${B}-restored`)
  await (await open()).issue()
  await provider.restore()
  const { send } = await open()
  await send('sequence.reserve', {}, true)
  await send('sequence.checkTable', {
    database: 7_799,
    committed: [{ counter: `${B}-forgotten`, value: '000009' }],
  })
}

async function plantWork(provider: Provider, tenant: string, database: number) {
  const { send: asRoot } = await sender(provider, 'root', tenant)
  const { send, issue, wire, ids } = await sender(provider, `${tenant}-keyUser`, tenant)
  await asRoot('sequence.accept', { name: '' })
  await send('lock.acquire', { locks: [{ name: `${tenant}-name` }] })
  await send('code.reserve')
  await send('semaphore.acquire', { total: 4 })
  const { id, value } = await send('sequence.reserve')
  await send('sequence.depart', { id, value })
  await asRoot('sequence.configure', { mustFile: true })
  await send('sequence.rollback', await send('sequence.reserve'))
  await send('sequence.gap', { from: '000002', to: '000002' })
  const { gaps } = await send('sequence.gaps')
  const detached = await wire.open(tenant, `${tenant}-script`, 'session.begin')
  return { tenant, send, issue, asRoot, ids: { ...ids, detached, id, value, database, gaps: [gaps[0].id] } }
}

async function plantLicenses({ tenant, send }: Tenant) {
  const about = { userName: `${tenant}-person`, routine: `${tenant}-routine`, branch: `${tenant}-office` }
  const { grant } = await send('license.checkout', { product: products.concurrent, about })
  await send('license.message', { grant, text: `${tenant}-message` })
  // Both tenants have a user and a company of this name.
  const shared = await send('license.checkout', {
    product: products.concurrent,
    owner: `${tenant}-desk`,
    user: 'admin',
  })
  await send('license.metric', { product: products.metric, company: '01', value: tenant.length })
  await send('license.metric', { product: products.metric, value: 30 })
  await send('license.assign', { product: products.named })
  await send('license.leaseTake', await send('license.lease', { product: products.leased, max: 5 }))
  const { borrow } = await send('license.borrow', {
    product: products.concurrent,
    user: `${tenant}-traveler`,
    untilWallMs: Date.now() + DAY_MS,
  })
  const left = await send('license.checkout', {
    product: products.concurrent,
    owner: `${tenant}-gone`,
    user: `${tenant}-cooling`,
  })
  await send('license.forceRelease', { grant: left.grant, coolDownMs: DAY_MS })
  const { ticket } = await send(
    'license.checkout',
    { product: products.full, user: `${tenant}-refused` },
    true,
  )
  return { grant, sharedGrant: shared.grant, borrow, ticket }
}

async function plantLostSessions(provider: Provider): Promise<void> {
  for (const client of [`${B}-laptop`, `${B}-till`]) {
    const wire = await provider.connect(`${B}-client`, { localAddress: ADDRESS_OF_B })
    await wire.open(B, client, 'session.open', 2_000)
    // Close the connection now, and leave the session to expire. With an open connection, the health check could report
    // the client as cut off, depending on how many other sessions exist at that moment.
    wire.close()
  }
}

async function plantLocks({ send }: Tenant): Promise<void> {
  for (const count of [1, 2]) {
    const locks = Array.from({ length: count }, (_, at) => ({ name: `${B}-stuck-${count}-${at}` }))
    await send('lock.acquire', { owner: `${B}-sleeper-${count}`, locks })
    for (const lock of locks)
      void send('lock.acquire', { owner: `${lock.name}-waiter`, locks: [lock], waitMs: 600_000 }, true)
  }
  await send('lock.acquire', { owner: `${B}-job`, locks: [{ name: `${B}-nightly` }] })
}

async function plantNumbers({ send, issue }: Tenant): Promise<void> {
  const draw = (name: string, more: Fields = {}) => issue({ name: `${B}-${name}`, ...more })
  /** @returns its rollback */
  const reserve = async (name: string, more: Fields = {}) => {
    const { id, value, period } = await send('sequence.reserve', { name: `${B}-${name}`, ...more })
    return (why: Fields = {}) =>
      send('sequence.rollback', {
        ...why,
        name: `${B}-${name}`,
        id,
        value,
        scope: { ...namesOf(B).scope, period },
      })
  }
  const fail = async (name: string, why: Fields) => (await reserve(name))(why)
  await send('sequence.emergencyUse', { name: `${B}-unsettled`, last: `${B}-17`, used: [], unused: [] })
  await draw('twice')
  await send('sequence.emergencyUse', { name: `${B}-twice`, last: '000001', used: ['000001'], unused: [] })
  for (const [name, differences] of [
    ['differs', 1],
    ['compared', 0],
  ] as const) {
    await draw(name)
    await send('sequence.reconciled', {
      name: `${B}-${name}`,
      results: [{ ...namesOf(B).scope, documents: 1, differences, inFlight: 0 }],
    })
    await draw(name)
  }
  const rollBack = await reserve('passed')
  await draw('passed')
  await rollBack()
  for (let times = 0; times < 2; times++) await fail('passed', { evidence: 'duplicateKey' })
  const monthly = { spec: { ...spec, reset: 'month' }, scope: { ...namesOf(B).scope, period: undefined } }
  const strand = await reserve('monthly', monthly)
  await draw('monthly', monthly)
  await strand()
}

async function plantIgnoredSettings({ issue }: Tenant): Promise<void> {
  const draw = { name: `${B}-ignoring`, scope: { ...namesOf(B).scope, period: undefined } }
  for (const more of [{}, { prefix: B, start: '000005', utcOffsetMinutes: 60 }])
    await issue({ ...draw, spec: { ...spec, reset: 'year', ...more } })
}

async function plantStops({ send, issue, asRoot }: Tenant): Promise<void> {
  const stuck = {
    name: `${B}-stuck`,
    scope: { ...namesOf(B).scope, period: undefined },
    spec: { ...spec, reset: 'never' },
  }
  for (let times = 0; times < 5; times++) {
    const { id, value } = await send('sequence.reserve', stuck)
    await send('sequence.rollback', { ...stuck, id, value, cause: 'keyViolated' })
  }
  const small = { name: `${B}-small`, spec: { ...spec, width: 1, start: '9' } }
  const ranges = [{ from: '000001', to: '000001', validFrom: '0000-01-01', validUntil: '9999-12-31' }]
  await asRoot('sequence.authorize', { name: `${B}-ranged`, ranges })
  for (const last of [small, { name: `${B}-ranged` }]) await issue(last)
  const missing = { name: `${B}-missing`, spec: undefined }
  for (const draw of [small, { name: `${B}-ranged` }, missing])
    for (let times = 0; times < 4; times++) await send('sequence.reserve', draw, true)
  const old = { name: `${B}-removed`, scope: undefined }
  await issue({ name: old.name })
  await asRoot('sequence.close', old)
}

async function plantDatabases({ send, issue, ids: { database } }: Tenant): Promise<void> {
  const name = `${B}-recorded`
  for (const one of [database, database + 1]) await issue({ name, database: one })
  // The table has none of the rows that the cluster asks for.
  const server = { database, address: `${B}-server`, catalog: `${B}-catalog` }
  for (let { task } = await send('sequence.checkTable', { database }); task !== undefined;)
    ({ task } = await send('sequence.checkTable', { ...server, task, counts: task.spans.map(() => 0) }))
  for (let times = 0; times < 5; times++)
    await send('sequence.checkTable', { database: database + 1, failure: `${B}-failure` })
}

async function plantSites({ send, issue, asRoot }: Tenant): Promise<void> {
  const name = `${B}-divided`
  const valid = { validFrom: '0000-01-01', validUntil: '9999-12-31', attachment: `${B}-attachment` }
  await issue({ name })
  // The first site has not joined yet.
  const sites = [`${B}-site`, `${B}-north`]
  for (const site of sites) {
    await asRoot('site.add', { site })
    await asRoot('site.delegate', { site, product: products.concurrent, min: 1, max: 2 })
  }
  const ranges = sites.map((site, at) => ({ ...valid, from: `${at + 5}00001`, to: `${at + 5}00100`, site }))
  await asRoot('sequence.authorize', { name, ranges })
  const counter = { ...namesOf(B), name }
  const issued = {
    ranges: [{ ...counter, from: '900001', to: '900100' }],
    counters: [{ ...counter, last: '000005', spans: [{ from: '000001', to: '000005' }] }],
  }
  await send('site.report', {
    site: `${B}-north`,
    cluster: '1-bbbb',
    returns: 0,
    used: [],
    returned: [],
    issued,
  })
}

async function plantCredentials({ authority, dial }: Provider, { asRoot }: Tenant): Promise<void> {
  await asRoot('credential.revoke', { name: `${B}-revoked`, force: true })
  await asRoot('user.set', { name: `${B}-clerk`, role: 'keyUser', password: `$argon2id$${B}-hash` })
  const daysOf = { ending: 15, ended: 5, revoked: 100 }
  // All three certificates connect under one program name, and a member forgets a program's refused connections once it
  // accepts that program. So the only valid certificate (`ending`, which expires soon) connects first.
  for (const [state, days] of Object.entries(daysOf)) {
    const pair = await authority.issue(
      { kind: 'client', name: `${B}-${state}` },
      { nowMs: Date.now() - 10 * DAY_MS, days },
    )
    await dial({ ...pair, localAddress: ADDRESS_OF_B }).hello(`${B}-software`)
  }
  await dial().hello(`${B}-stranger`, 'a wrong token')
}

async function plantMemory({ send }: Tenant): Promise<void> {
  for (let batch = 0; (await send('node.examine')).examination.capacity.largest.length === 0; batch++) {
    const locks = Array.from({ length: 64 }, (_, at) => ({
      name: `${B}-runaway-${`${batch}${at + 100}`.padStart(450, '0')}`,
    }))
    await send('lock.acquire', { owner: `${B}-runaway-${batch}`, locks })
  }
}
