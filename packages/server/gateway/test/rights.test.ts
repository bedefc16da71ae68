// Needs: time
// Who somebody is for the gateway, and for how long. The mutants of this package plant their bugs here.
import { createHash } from 'node:crypto'
import type { Exchange } from '@tranca/http'
import type { Role } from '@tranca/protocol'
import t from 'tap'
import { Callers } from '../src/callers/callers.ts'
import type { SignIns } from '../src/callers/sign-ins.ts'
import type { ExtraRoute, People } from '../src/index.ts'
import { limits } from '../src/limits.ts'
import { startPlace, type TestGateway } from './kit.ts'

t.setTimeout(300_000)

let laterMs = 0
const { now } = performance
t.intercept(performance, 'now', { value: () => now.call(performance) + laterMs })

const post = ({ ask }: TestGateway, path: string, body: object, headers: object = {}) =>
  ask(path, {
    method: 'POST',
    body: JSON.stringify(body),
    headers: { 'content-type': 'application/json', ...headers },
  })

const routes: readonly ExtraRoute[] = [
  {
    method: 'GET',
    path: '/v1/extra',
    answer: async (exchange, caller) => exchange.send(200, await caller.principal()),
  },
]

await t.test('a sign-in has the rights of its person, and ends with them', async (t) => {
  const known = new Map<string, { role: Role; mark: string }>()
  const find: People['find'] = async (_admin, name) => {
    const person = known.get(name)
    return person && { who: { name, role: person.role }, mark: person.mark }
  }
  const place = await startPlace(t, { routes, people: { check: find, find } })
  const enter = async (name: string, role: Role) => {
    known.set(name, { role, mark: 'first' })
    const { headers, body } = await post(place, '/v1/sign-in', { name, password: 'right' })
    return { cookie: headers.get('set-cookie')!.split(';', 1)[0]!, 'tranca-page': body.page as string }
  }
  const isIn = async (headers: Record<string, string>) =>
    (await place.ask('/v1/me', { headers })).body.name === 'ana'
  const change = async (headers: object) =>
    (await post(place, '/v1/ops/member.undrain', { id: 1 }, headers)).body.type

  const ana = await enter('ana', 'admin')
  t.strictSame((await place.ask('/v1/extra', { headers: ana })).body, { name: 'ana', role: 'admin' })
  t.equal(await change(await enter('bia', 'monitor')), 'denied')
  t.equal(await change({ cookie: ana.cookie }), 'wrongPage')
  t.equal(await change({ ...ana, 'tranca-page': 'x'.repeat(ana['tranca-page'].length) }), 'wrongPage')
  t.equal(await change({ ...ana, origin: 'http://other.example' }), 'wrongOrigin')
  known.set('ana', { role: 'monitor', mark: 'first' })
  laterMs += limits.callerAgeMs
  t.equal(await change(ana), 'denied', 'the role was lowered')

  const endings: Readonly<Record<string, (headers: Record<string, string>) => unknown>> = {
    'a sign-out': (headers) => place.ask('/v1/sign-out', { method: 'POST', headers }),
    'a new password': () => known.set('ana', { role: 'monitor', mark: 'second' }),
    'a removal': () => known.delete('ana'),
    'a long pause': () => (laterMs += limits.signInIdleMs),
    'a long day': async (headers) => {
      for (const endMs = laterMs + limits.signInMs; laterMs < endMs; laterMs += limits.signInIdleMs / 2) {
        await isIn(headers)
      }
    },
  }
  for (const [what, end] of Object.entries(endings)) {
    const headers = await enter('ana', 'monitor')
    const before = await isIn(headers)
    await end(headers)
    laterMs += limits.callerAgeMs
    t.strictSame([before, await isIn(headers)], [true, false], what)
  }

  const callers = new Callers(
    { nodes: [place.address] },
    { identify: () => ({ name: 'ana', role: 'admin' }) },
    {} as SignIns,
    () => false,
  )
  t.teardown(() => callers.close())
  const nameWith = async (authorized: boolean) => {
    const socket = { authorized, getPeerX509Certificate: () => ({}) }
    const caller = await callers.of({ header: () => undefined, request: { socket } } as unknown as Exchange)
    return (await caller.principal()).name
  }
  t.equal(await nameWith(true), 'ana')
  t.not(await nameWith(false), 'ana', 'a certificate that TLS has refused names nobody')
})

await t.test('each token has its own rights, until the cluster forgets it', async (t) => {
  const token = (name: string, role: Role) => ({
    name,
    role,
    sha256: createHash('sha256').update(name).digest('hex'),
  })
  const access = { tokens: [token('root', 'admin'), token('zabbix', 'monitor')] }
  const find = async () => undefined
  const place = await startPlace(t, { routes, config: { access }, people: { check: find, find } })
  const roleOf = async (name: string) => {
    const { status, body } = await place.ask('/v1/extra', { headers: { authorization: `Bearer ${name}` } })
    return body.role ?? status
  }
  t.strictSame(
    [await roleOf('root'), await roleOf('zabbix'), await roleOf('other')],
    ['admin', 'monitor', 401],
  )
  t.equal((await place.ask('/v1/extra')).status, 401)
  const { status, body } = await post(place, '/v1/sign-in', { name: 'ana', password: 'right' })
  t.strictSame(
    [status, body.reason, body.attemptsLeft],
    [401, 'passwordsNeedTls', undefined],
    'it is not called wrong',
  )

  await place.stop()
  access.tokens.pop()
  await place.start()
  laterMs += limits.callerAgeMs
  t.equal(await roleOf('zabbix'), 401)
})
