import t from 'tap'
import { USERS_MAX } from '../src/limits.ts'
import { type Client, GAPLESS, World } from './kit.ts'
import { checkout } from './license-kit.ts'

const hash = '$argon2id$v=19$m=19456,t=2,p=1$c2FsdHNhbHQ$aGFzaA'

t.test('people who sign in: added, changed, found, removed, and the same after a failover', async (t) => {
  const world = new World()
  const admin = world.open('tranca')
  const set = (name: string, role: 'monitor' | 'keyUser' | 'admin', password: string) =>
    admin.do({ op: 'user.set', name, role, password })
  t.match(set('zoe', 'admin', hash), { ok: true, value: { added: true } })
  t.match(set('ana', 'monitor', hash), { ok: true, value: { added: true } })
  t.match(set('bia', 'monitor', ''), { ok: false, cause: 'invalid', detail: { field: 'password' } })
  const setMs = world.wallMs
  world.pass(60_000)
  t.match(set('ana', 'keyUser', ''), { ok: true, value: { added: false } }, 'another role, the same password')
  world.failOver()
  t.same(world.query({ op: 'user.list' }), {
    ok: true,
    value: {
      users: [
        { name: 'ana', role: 'keyUser', passwordMs: setMs },
        { name: 'zoe', role: 'admin', passwordMs: setMs },
      ],
    },
  })
  t.match(world.query({ op: 'user.password', name: 'ana' }), { value: { role: 'keyUser', password: hash } })
  t.match(world.query({ op: 'user.password', name: 'nobody' }), { value: { role: 'monitor', password: '' } })
  t.match(admin.do({ op: 'user.remove', name: 'ana' }), { value: { removed: true } })
  t.match(admin.do({ op: 'user.remove', name: 'ana' }), { value: { removed: false } })
  world.failOver()
  t.match(world.query({ op: 'user.password', name: 'ana' }), { value: { password: '' } })
  t.match(
    world.query({ op: 'history.list', limit: 9 }),
    {
      value: {
        lines: [
          { kind: 'user.removed', name: 'ana', by: 'tranca' },
          { kind: 'user.set', value: 'keyUser' },
        ],
      },
    },
    'who did it can be looked up',
  )
})

t.test("one's own new password undoes nothing that an administrator did meanwhile", async (t) => {
  const world = new World()
  const admin = world.open('tranca')
  const next = `${hash}2`
  const change = () =>
    admin.do({ op: 'user.set', name: 'ana', role: 'admin', password: next, replaces: hash })
  const refused = { ok: false, cause: 'invalid', detail: { field: 'replaces' } }
  t.match(change(), refused, 'she was removed')
  admin.do({ op: 'user.set', name: 'ana', role: 'monitor', password: hash })
  t.strictSame(change(), { ok: true, value: { added: false } })
  t.strictSame(world.query({ op: 'user.password', name: 'ana' }), {
    ok: true,
    value: { role: 'monitor', password: next },
  })
  t.match(change(), refused, 'she has another password')
})

t.test('there is a limit to people', async (t) => {
  const world = new World()
  const admin = world.open('tranca')
  for (let at = 0; at < USERS_MAX; at++) {
    admin.do({ op: 'user.set', name: `user-${at}`, role: 'monitor', password: hash })
  }
  const one = { op: 'user.set', name: 'one more', role: 'monitor', password: hash } as const
  t.match(admin.do(one), { ok: false, cause: 'invalid' })
  t.match(admin.do({ ...one, name: 'user-1' }), { ok: true }, 'who is there can be changed')
  admin.do({ op: 'user.remove', name: 'user-2' })
  t.match(admin.do(one), { ok: true })
})

t.test('the policy names the version that it replaces', async (t) => {
  const world = new World()
  const admin = world.open('tranca')
  const policy = { holders: 'count', helpDesk: 'IT', telephone: '21', publicUrl: '' } as const
  t.match(world.query({ op: 'policy.get' }), { value: { version: 0, holders: 'names' } })
  t.match(admin.do({ op: 'policy.set', ...policy, version: 1 }), { ok: true, value: { version: 1 } })
  t.match(admin.do({ op: 'policy.set', ...policy, version: 1 }), { ok: false, cause: 'versionDiffers' })
  world.failOver()
  t.same(world.query({ op: 'policy.get' }), { ok: true, value: { ...policy, version: 1 } })
})

t.test('a refusal has a ticket that only its client can know, and the address of the pages', async (t) => {
  const world = new World()
  const [one, other] = [world.open('app-01'), world.open('app-02')]
  const publicUrl = 'https://licenses.example.com'
  const ask = (client: Client) => {
    const result = checkout(client, 4000, { user: 'ana' })
    return result?.ok === false ? result.detail : {}
  }
  const first = ask(one).ticket
  t.match(first, /^[0-9A-HJKMNP-TV-Z]{4}-[0-9A-HJKMNP-TV-Z]{4}$/)
  one.do({ op: 'policy.set', version: 1, holders: 'names', helpDesk: '', telephone: '', publicUrl })
  const second = ask(other)
  t.not(second.ticket, first)
  t.equal(second.url, `${publicUrl}/t/${second.ticket}`)
  world.failOver()
  t.match(world.query({ op: 'license.denials', limit: 10 }), {
    value: { denials: [{ ticket: second.ticket }, { ticket: first, id: 1 }] },
  })
})

t.test('namespaces with anything in them can be listed, page by page', async (t) => {
  const world = new World()
  const [a, b] = [
    world.open('app-01', { namespace: 'producao' }),
    world.open('app-02', { namespace: 'homologacao' }),
  ]
  a.reserve('u', 'nf', { spec: GAPLESS })
  b.do({ op: 'session.close' })
  world.open('app-03', { namespace: 'teste' })
  const list = (more: object = {}) => world.query({ op: 'namespace.list', limit: 10, ...more })
  t.same(list(), { ok: true, value: { namespaces: ['producao', 'teste'] } })
  t.same(list({ limit: 1 }), { ok: true, value: { namespaces: ['producao'], next: 'producao' } })
  t.same(list({ after: 'producao' }), { ok: true, value: { namespaces: ['teste'] } })
  a.do({ op: 'session.close' })
  t.match(list(), { value: { namespaces: ['producao', 'teste'] } }, 'its sequence is still there')
})
