import type { Admin } from '@tranca/client'
import type { Caller } from '@tranca/gateway'
import { csvOf, Format, pageOf, readAsked } from '@tranca/web/server'
import t from 'tap'
import { listRoutes } from '../src/server/list-route.ts'
import { holdings, withQueues } from '../src/server/lists/holdings.ts'
import type { ProductUse } from '../src/server/lists/products.ts'
import { refusalsOf } from '../src/server/lists/refusals.ts'
import { siteRows, sites } from '../src/server/lists/sites.ts'
import type { Holding } from '../src/server/names.ts'
import type { Readings } from '../src/server/readings.ts'
import { monitorOptions } from '../src/server/routes.ts'
import { productSheet } from '../src/server/sheets.ts'
import { Tickets } from '../src/server/tickets.ts'
import { exportTitles } from '../src/texts/export-titles.ts'
import { textsOf } from '../src/texts/index.ts'
import { callerWith } from './callers.ts'

t.test('an exported list has the words and the numbers of its language', async (t) => {
  const row = {
    product: 11,
    name: '=Light;user',
    nature: 'concurrent',
    installation: 'production',
    used: 1,
    total: 3,
    fill: 'free',
    validUntil: '2027-03-31',
  }
  const csv = (language: 'en' | 'pt-BR') => {
    const columns = productSheet({
      texts: textsOf(language),
      titles: exportTitles[language],
      format: new Format(language),
    })
    const [titles = '', line = ''] = csvOf(
      [row as unknown as ProductUse],
      { columns },
      { language, zone: 'UTC' },
    ).split('\r\n')
    t.match(titles, language === 'en' ? /Product/ : /Produto/)
    return line
  }
  t.equal(csv('pt-BR'), `11;"'=Light;user";concorrente;1;3;;33%;;;;;;;;31/03/2027`)
  t.equal(csv('en'), `11,"'=Light;user",concurrent,1,3,,33%,,,,,,,,2027-03-31`)
})

t.test('a page cannot waive the last administrator, or add a name of the directory', async (t) => {
  const { routes } = monitorOptions()
  const answers: Readonly<Record<string, object>> = {
    'user.list': { users: [{ name: 'ana', role: 'admin' }] },
  }
  const sent: object[] = []
  const caller = {
    admin: { request: async ({ op }: { op: string }) => answers[op] },
    principal: async () => ({ role: 'admin' }),
    withSession: (work: (session: object) => unknown) =>
      work({ request: async (request: object) => sent.push(request) }),
  }
  const post = (name: string, body: object) =>
    routes
      .find(({ path }) => path === `/v1/monitor/${name}`)!
      .answer({ json: async () => body, send: () => undefined } as never, caller as never)
  const person = { name: 'ana', role: 'keyUser' }
  await t.rejects(post('people', { ...person, name: 'ldap:ana' }), { code: 'invalid' })
  const remove = { op: 'user.remove', name: 'ana', seen: 'admin' }
  await post('people', { ...person, seen: 'admin', keepsAdmin: false })
  await post('command', { ...remove, keepsAdmin: false })
  t.strictSame(sent, [
    { op: 'user.set', ...person, password: '', seen: 'admin', keepsAdmin: true },
    { ...remove, keepsAdmin: true },
  ])
})

t.test('an unknown time zone is refused before anything is sent', async (t) => {
  const { routes } = monitorOptions()
  const route = routes.find(({ path }) => path === '/v1/monitor/sites')!
  const visit = { query: new URLSearchParams('format=csv&zone=Mars/Olympus'), language: 'en' }
  await t.rejects(route.answer(visit as never, callerWith({})), {
    code: 'invalid',
    detail: { field: 'zone' },
  })
})

t.test('a page finds its rows again, whatever their names are', async (t) => {
  const rows = ['Curitiba, PR', 'Recife'].flatMap((site) =>
    siteRows({ site, products: [{ product: 11 }, { product: 12 }] } as never),
  )
  const first = pageOf(rows, sites, readAsked(new URLSearchParams(), sites))
  const keep = first.rows.map((row) => sites.key(row)).join(',')
  const again = pageOf(rows, sites, readAsked(new URLSearchParams({ keep, site: 'recife' }), sites))
  t.same([again.total, again.kept.length], [2, 4])
})

t.test('a site shows the units that it has, and when the first one ends', async (t) => {
  const unit = (leftMs: number, returned = false) => ({ product: 10, issuedMs: leftMs, leftMs, returned })
  const answers: Readonly<Record<string, object>> = {
    'site.units': { site: 'recife', units: [unit(9_000), unit(5_000), unit(0), unit(1_000, true)] },
    'license.list': { products: [{ product: 10, name: 'Full' }] },
  }
  t.intercept(Date, 'now', { value: () => 100_000 })
  const route = monitorOptions().routes.find(({ path }) => path === '/v1/monitor/site')!
  const sent: unknown[] = []
  const admin = { request: async ({ op }: { op: string }) => answers[op] }
  await route.answer({ send: (_: number, value: unknown) => sent.push(value) } as never, callerWith(admin))
  const products = [{ product: 10, name: 'Full', lent: 2, issuedMs: 9_000, untilMs: 105_000 }]
  t.strictSame(sent, [{ site: 'recife', products }])
})

t.test('idle units at a site are offered with the address of the portal', async (t) => {
  const share = (product: number, min: number, used: number) => ({
    product,
    name: 'Full',
    min,
    max: 9,
    lent: 6,
    used,
  })
  const answers: Readonly<Record<string, object>> = {
    'site.list': {
      sites: [
        { site: 'recife', products: [share(10, 6, 2), share(11, 6, 0)] },
        { site: 'natal', products: [share(10, 2, 4)] },
      ],
    },
    'license.list': { products: [] },
    'license.grants': { grants: [] },
    'key.show': { body: '' },
    'activation.get': { state: 'active', service: { url: 'https://name:secret@vendor.example/v1/' } },
  }
  const route = monitorOptions().routes.find(({ path }) => path === '/v1/monitor/remedies')!
  const sent: unknown[] = []
  const visit = {
    query: new URLSearchParams('products=10'),
    send: (_: number, value: unknown) => sent.push(value),
  }
  await route.answer(visit as never, callerWith({ request: async ({ op }: { op: string }) => answers[op] }))
  const idle = { site: 'recife', product: 10, name: 'Full', min: 6, max: 9, used: 2, idle: 4 }
  t.strictSame(sent, [{ holders: [], sites: [idle], shares: [], portal: 'https://vendor.example/portal/' }])
})

t.test('who was refused asks somebody who can help', async (t) => {
  const ticket = 'K7Q2-M4PX'
  const denial = {
    ticket,
    atMs: Date.now(),
    product: 11,
    feature: '',
    owner: 't1',
    namespace: 'shop',
    installation: 'production',
  }
  const grant = (id: number, owner: string, more: object = {}) => {
    const usual = { product: 11, installation: 'production', status: 'inUse', user: '', sinceMs: id }
    return { ...usual, namespace: 'shop', grant: id, owner, ...more }
  }
  const grants = [
    grant(0, 't0', { namespace: 'mill' }),
    grant(1, 't1'),
    grant(2, 't2', { status: 'query' }),
    grant(3, 't3', { installation: 'homologation' }),
    grant(4, 't4'),
    grant(5, 't5'),
  ]
  const reading = (value: unknown) => ({ get: async () => ({ value, atMs: 0 }) })
  const readings = { denials: reading([denial]), grants: reading(grants) } as unknown as Readings
  const asked: number[] = []
  let isGone = true
  const session = {
    request: async (request: { grant: number }) => {
      asked.push(request.grant)
      if (isGone) throw new Error('unknownGrant')
    },
  }
  const caller = {
    admin: { request: async () => ({ tried: [{ product: 11 }] }) } as unknown as Admin,
    withSession: (work: (one: typeof session) => unknown) => work(session),
  } as unknown as Caller
  const tickets = new Tickets(readings)
  const ask = () => tickets.ask(caller, { ticket: 'k7q2m4px', text: '?', from: 'a' })
  await t.rejects(ask(), /unknownGrant/, 'they left in this moment')
  isGone = false
  t.equal(await ask(), true, 'nobody was asked: it need not wait')
  t.equal(await ask(), false, 'once in five minutes')
  t.same(asked, [4, 4])
})

t.test('queues that were read later replace those of a long list of locks', async (t) => {
  const lock = (id: string, queued: number) =>
    ({ id, kind: 'lock', queued, holders: [] }) as unknown as Holding
  const all = [lock('a', 3), lock('b', 0), { ...lock('s', 2), kind: 'semaphore' } as const]
  const rows = withQueues(all, [lock('b', 5), lock('c', 1)])
  t.strictSame(
    rows.map(({ id, queued }) => `${id}${queued}`),
    ['a0', 'b5', 's2', 'c1'],
  )
  t.equal(withQueues(all, [lock('b', 5), lock('c', 1)]), rows, 'they are not sorted again')
})

t.test('old rows say their age, and an export has new ones or fails', async (t) => {
  let atMs = Date.now() - 3_600_000
  let isServing = false
  const route = listRoutes(() => {
    if (isServing) atMs = Date.now()
  })({ name: 'holdings', scope: 'namespace', listing: holdings, read: async () => ({ value: [], atMs }) })
  const ask = async (query: string) => {
    let answer: { ageMs?: number } | string = {}
    const keep = (value: string) => (answer = value)
    const visit = {
      query: new URLSearchParams(query),
      language: 'en',
      send: (_: number, value: string) => keep(value),
      response: { writeHead() {}, end: keep },
    }
    await route.answer(visit as never, {} as never)
    return answer
  }
  t.ok((await ask('')).ageMs! >= 3_600_000)
  await t.rejects(ask('format=csv'), { code: 'deadline' })
  isServing = true
  t.type(await ask('format=csv'), 'string')
  t.equal((await ask('')).ageMs, undefined)
})

t.test('the list of refusals names a rule in words', async (t) => {
  const rule = { kind: 'max', product: 10, subject: { type: 'group', value: '01' }, amount: 3 }
  const denials = [{ id: 1, atMs: 0, product: 10, feature: '', user: 'ana', cause: 'overMax', rule }]
  const key = { features: new Map(), modules: new Map() }
  const textIn = (language: 'en' | 'pt-BR') =>
    refusalsOf(denials as never, [{ product: 10, name: 'Full' }] as never, key, language).map(
      ({ circumstances }) => circumstances,
    )
  t.strictSame(
    [...textIn('en'), ...textIn('pt-BR')],
    ['rule: limit 3 (group 01)', 'regra: limitar 3 (grupo 01)'],
  )
})
