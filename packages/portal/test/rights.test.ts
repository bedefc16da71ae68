// Needs: time
// Who may ask what, through the real server. The store is a table of accounts, so this needs no PostgreSQL.
import t from 'tap'
import { hashOf } from '../src/people/tokens.ts'
import { actions, lists, reads } from '../src/server/all-routes.ts'
import { startServer } from '../src/server/server.ts'
import type { Access } from '../src/server/visit.ts'
import type { Service } from '../src/service.ts'

type Row = Readonly<Record<string, unknown>>

const roles = [
  'reader',
  'technical',
  'administrator',
  'desk.reader',
  'desk.clerk',
  'desk.supervisor',
] as const
const allowed: Readonly<Record<Access, readonly string[]>> = {
  person: roles,
  reader: ['reader', 'technical', 'administrator'],
  technical: ['technical', 'administrator'],
  administrator: ['administrator'],
  'desk.reader': ['desk.reader', 'desk.clerk', 'desk.supervisor'],
  'desk.clerk': ['desk.clerk', 'desk.supervisor'],
  'desk.supervisor': ['desk.supervisor'],
}

const tables: Readonly<Record<string, Row[]>> = { people: [], tokens: [], members: [] }

/** A person with a sign-in. Its name is also its address and its cookie. */
function add(
  name: string,
  role: string,
  { person = {}, token = {} }: { person?: Row; token?: Row } = {},
): void {
  const desk = role.startsWith('desk.') ? role.slice('desk.'.length) : null
  tables.people!.push({ email: name, name, language: 'en', totp: 'SECRET', desk, mark: 1, ...person })
  const signIn = { kind: 'signIn', page: 'page', taxId: 'A', mark: 1, endMs: 2_000 }
  tables.tokens!.push({ hash: hashOf(name), email: name, ...signIn, ...token })
  if (desk === null) join(name, 'A', role)
}

function join(email: string, taxId: string, role: string): void {
  tables.members!.push({ email, taxId, customer: taxId, role, contract: null, contractUntil: null })
}

/** Understands `where` with `=` and `>`. The rows have their joined columns already. */
function select(rows: readonly Row[]): object {
  const where = (column: string, operator: string, value: number) =>
    select(
      rows.filter((row) => {
        const found = row[column.split('.').at(-1)!]
        return operator === '>' ? Number(found) > value : found === value
      }),
    )
  const known: Row = { where, execute: async () => rows, executeTakeFirst: async () => rows[0] }
  return new Proxy(known, { get: (_, name: string) => known[name] ?? (() => select(rows)) })
}

for (const role of roles) add(role, role)
const db = { selectFrom: (table: string) => select(tables[table] ?? []) }
const service = {
  store: { db, change: (work: (tx: object) => Promise<unknown>) => work(db) },
  now: () => 1_000,
  settings: { url: 'http://localhost' },
  log: () => undefined,
} as unknown as Service
const server = await startServer(service, { listen: '127.0.0.1:0' })
t.teardown(() => server.close())

/** @returns the type of the refusal, or `done` */
async function ask(who: string, path: string, body?: object, headers: Row = {}): Promise<string> {
  const response = await fetch(`${server.url}/v1/portal/${path}`, {
    ...(body && { method: 'POST', body: JSON.stringify(body) }),
    headers: {
      cookie: `tranca-portal=${who}`,
      'tranca-page': 'page',
      'content-type': 'application/json',
      ...headers,
    },
  })
  const { type } = (await response.json()) as { type: string }
  return response.ok ? 'done' : type
}

const namesFor = (routes: Readonly<Record<string, { readonly for: Access }>>, access: Access) =>
  Object.keys(routes).filter((name) => routes[name]!.for === access)

await t.test('each route refuses every smaller role, and no other', async (t) => {
  const wrong: string[] = []
  // A route that lets somebody in refuses the unknown field, before it does anything.
  const all = [
    ...Object.entries(reads).map(([name, route]) => [`${name}?unknown=1`, route.for, undefined] as const),
    ...Object.entries(lists).map(
      ([name, route]) => [`list/${name}?unknown=1`, route.for, undefined] as const,
    ),
    ...Object.entries(actions).map(([name, route]) => [name, route.for, { unknown: 1 }] as const),
  ]
  for (const [path, access, body] of all) {
    for (const who of [...roles, 'nobody']) {
      const refusal = who === 'nobody' ? 'unauthenticated' : 'denied'
      const expected = allowed[access].includes(who) ? 'invalid' : refusal
      const found = await ask(who, path, body)
      if (found !== expected) wrong.push(`${path} by ${who}: ${found}`)
    }
  }
  t.strictSame(wrong, [])
})

await t.test('changes need the roles that the guide names', async (t) => {
  t.strictSame(namesFor(actions, 'reader'), [])
  t.strictSame(namesFor(actions, 'desk.reader'), ['makeToken'])
  t.strictSame(namesFor({ ...reads, ...lists, ...actions }, 'person').sort(), [
    'answerInvitation',
    'beginSecondFactor',
    'chooseLanguage',
  ])
  const needs = {
    administrator: 'acceptEula createInstallation distribute invite changeRole removePerson moveInstallation',
    'desk.clerk': 'createCustomer importContracts setFirstAdministrator removeCustomerPerson openHardlock',
    'desk.supervisor':
      'revoke extend unblock confirmLoss publishCatalog publishEula setDeskPerson mergeCustomers',
  }
  for (const [access, names] of Object.entries(needs)) {
    const found = namesFor(actions, access as Access)
    t.strictSame(
      names.split(' ').filter((name) => !found.includes(name)),
      [],
      access,
    )
  }
})

await t.test('administrators and staff need a second factor', async (t) => {
  for (const [role, path, expected] of [
    ['technical', 'people', 'done'],
    ['administrator', 'people', 'secondFactorMissing'],
    ['desk.reader', 'desk', 'secondFactorMissing'],
  ] as const) {
    add(`plain-${role}`, role, { person: { totp: '' } })
    t.equal(await ask(`plain-${role}`, path), expected, role)
  }
})

await t.test('only a current sign-in opens the pages', async (t) => {
  add('expired', 'reader', { token: { endMs: 1_000 } })
  add('new-password', 'reader', { person: { mark: 2 } })
  add('link', 'reader', { token: { kind: 'password' } })
  for (const who of ['expired', 'new-password', 'link'])
    t.equal(await ask(who, 'people'), 'unauthenticated', who)
})

await t.test('a change needs the proof of its page', async (t) => {
  t.equal(await ask('administrator', 'invite', {}, { 'tranca-page': 'else' }), 'denied')
  t.equal(await ask('administrator', 'invite', {}, { 'tranca-page': '' }), 'denied')
})

await t.test('the role is the one in the company that the request names', async (t) => {
  add('both', 'administrator')
  join('both', 'B', 'reader')
  join('somebody else', 'C', 'administrator')
  const invite = (taxId: string) => ask('both', 'invite', {}, { 'tranca-company': taxId })
  t.strictSame([await invite('A'), await invite('B'), await invite('C')], ['invalid', 'denied', 'denied'])
  t.equal(await ask('both', 'switchCompany', { taxId: 'C' }), 'unknown')
})

await t.test("a clerk does not reset a colleague's second factor", async (t) => {
  add('boss@vendor.example', 'desk.supervisor')
  t.equal(
    await ask('desk.clerk', 'resetSecondFactor', { email: 'boss@vendor.example', proof: 'none' }),
    'denied',
  )
})

await t.test('an administrator changes nobody of another customer, and the last one stays', async (t) => {
  join('other@b.example', 'B', 'technical')
  t.equal(await ask('administrator', 'removePerson', { email: 'other@b.example' }), 'unknown')
  add('only@d.example', 'reader', { token: { taxId: 'D' } })
  join('only@d.example', 'D', 'administrator')
  t.equal(await ask('only@d.example', 'removePerson', { email: 'only@d.example' }), 'lastAdministrator')
})
