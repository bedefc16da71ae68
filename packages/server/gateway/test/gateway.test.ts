// Needs: cluster
import { once } from 'node:events'
import { request } from 'node:http'
import { type AddressInfo, createServer, connect as dial } from 'node:net'
import { connect } from '@tranca/client'
import t from 'tap'
import { openGateway } from '../src/index.ts'
import { startPlace } from './kit.ts'

t.setTimeout(800_000)

await t.test('what an administrator reads is there as JSON, and mistakes are named', async (t) => {
  const { address, ask } = await startPlace(t)
  const session = await connect({ addresses: address, namespace: 'erp', client: 'app-1' })
  const lock = await session.owner('maria').lock('SA1/000001')

  t.equal((await ask('/v1/status')).body.status.role, 'leader')
  t.match((await ask('/v1/sessions')).body.sessions, [{ client: 'app-1', locks: 1 }])
  t.match((await ask('/v1/members')).body.members, [{ name: 'n1' }])
  t.match((await ask('/v1/nodes')).body.nodes, [{ ok: true, status: { name: 'n1' } }])
  const one = await ask('/v1/locks/SA1%2F000001?namespace=erp')
  t.match(one.body.holders, [{ owner: 'maria', token: lock.token }])
  t.match((await ask('/v1/ops/lock.list?namespace=erp&limit=1')).body.locks, [{ name: 'SA1/000001' }])
  for (const path of ['products', 'grants', 'denials', 'validity', 'explain?product=4000&user=ana']) {
    t.equal((await ask(`/v1/licenses/${path}`)).status, 200, path)
  }

  const cases = [
    ['/v1/locks?namespace=erp&limit=ten', 400, { field: 'limit', value: '"ten"' }],
    ['/v1/locks?namespace=erp&limit=100000', 400, { field: 'limit', value: '100000' }],
    ['/v1/locks?namespace=erp&limt=1', 400, { field: 'limt', expected: /namespace, prefix/ }],
    ['/v1/locks', 400, { field: 'namespace' }],
    ['/v1/locks/%ff?namespace=erp', 400, { value: '%ff' }],
    ['/v1/sequences/none?namespace=erp&scope.company=01&scope.branch=01', 404, { type: 'unknownSequence' }],
    ['/v1/nothing', 404, { type: 'notFound' }],
    ['/v1/sign-in', 405, { type: 'notAllowed', expected: 'POST' }],
  ] as const
  for (const [path, status, body] of cases) {
    const answer = await ask(path)
    t.equal(answer.status, status, path)
    t.match(answer.body, { status, ...body }, path)
    t.equal(answer.headers.get('content-type'), 'application/problem+json', path)
  }
  const { body } = await ask('/v1/locks?namespace=erp&limt=1', { headers: { 'accept-language': 'pt-BR' } })
  t.match(body.detail, /um dos campos namespace, prefix/)
  t.equal(body.expectation.code, 'field')
  await session.close()
})

await t.test('events come as a stream that continues where it stopped', async (t) => {
  const { address, ask, gateway } = await startPlace(t)
  const session = await connect({ addresses: address, namespace: 'erp', client: 'app-1' })
  const owner = session.owner('maria')
  const url = `${gateway.url}/v1/events?namespace=erp&kinds=lock.granted`
  const first = await stream(url)
  await owner.lock('A')
  const seen = await first.next()
  t.match(seen, { event: 'lock.granted', data: { name: 'A', owner: 'maria' } })
  first.stop()
  await owner.lock('B')
  const second = await stream(url, { 'last-event-id': seen.id })
  t.match(await second.next(), { data: { name: 'B' } }, 'what happened meanwhile comes first')
  second.stop()
  const poll = (from: number | string) =>
    ask(`/v1/events?namespace=erp&kinds=lock.granted&from=${from}`, {
      headers: { accept: 'application/json' },
    }).then(({ body }) => body)
  const both = await poll(seen.id)
  t.match(both, { events: [{ name: 'A' }, { name: 'B' }], next: Number })
  const waiting = poll(both.next)
  await owner.lock('C')
  t.match(await waiting, { events: [{ name: 'C' }] }, 'a long poll waits for the next event')

  const json = { 'content-type': 'application/json', accept: 'application/json' }
  const body = JSON.stringify({ namespace: 'erp', client: 'app-2' })
  const opened = await ask('/v1/sessions', { method: 'POST', headers: json, body })
  const headers = { ...json, 'tranca-session': opened.body.session }
  t.match(
    await ask(`/v1/events?kinds=lock.granted&from=${seen.id}`, { headers }),
    { status: 200, body: { events: [{ name: 'A' }, { name: 'B' }, { name: 'C' }] } },
    'a session has its namespace',
  )
  const gone = await ask('/v1/events?from=0', { headers })
  t.match(gone, { status: 409, body: { type: 'compacted' } }, 'only a session that has ended is 410')
  await session.close()
})

await t.test('a page of another site can do nothing', async (t) => {
  const { gateway, ask } = await startPlace(t, { hosts: ['tranca.example.com'] })
  t.match((await ask('/v1/me', { headers: { origin: 'http://evil.example' } })).body, { type: 'wrongOrigin' })
  t.match((await ask('/v1/me', { headers: { origin: 'null' } })).body, { type: 'wrongOrigin' })
  t.equal((await ask('/v1/me', { headers: { origin: gateway.url } })).status, 200)
  const form = await ask('/v1/sign-in', {
    method: 'POST',
    body: 'token=x',
    headers: { 'content-type': 'text/plain' },
  })
  t.equal(form.status, 415, 'a form of another page is no JSON')
  const { port } = new URL(gateway.url)
  const statusFor = (host: string) =>
    new Promise<number | undefined>((resolve, reject) => {
      const sent = request({ port, path: '/v1/me', headers: { host } }, (answer) => {
        answer.resume()
        resolve(answer.statusCode)
      })
      sent.on('error', reject).end()
    })
  const hosts = {
    'evil.example': 403,
    'localhost:1': 200,
    '[::1]:80': 200,
    'Tranca.example.com': 200,
  }
  for (const [host, status] of Object.entries(hosts)) t.equal(await statusFor(host), status, `Host: ${host}`)
  const { headers } = await ask('/v1/me')
  t.match(headers.get('content-security-policy'), /default-src 'self'/)
  t.equal(headers.get('access-control-allow-origin'), null)
})

await t.test('people sign in with a cookie; only the page that signed in can change something', async (t) => {
  const directory = t.testdir({ 'index.html': '<p>monitor', 'app.js': 'let a', secret: 'no page' })
  let tries = 0
  let mark = 'first password'
  let isThere = true
  const place = await startPlace(t, {
    sites: [{ path: '/monitor/', directory }],
    people: {
      check: async (_admin, name, password) => {
        tries++
        return password === 'right' ? { who: { name, role: 'monitor' }, mark } : undefined
      },
      find: async (_admin, name) => (isThere ? { who: { name, role: 'monitor' }, mark } : undefined),
    },
  })
  const { gateway, ask } = place
  const page = async (path: string) => {
    const answer = await fetch(gateway.url + path)
    return `${answer.status} ${answer.headers.get('content-type')} ${(await answer.text()).slice(0, 10)}`
  }
  t.equal(await page('/monitor/'), '200 text/html; charset=utf-8 <p>monitor')
  t.equal(await page('/monitor'), '200 text/html; charset=utf-8 <p>monitor')
  t.equal(await page('/monitor/licenses'), '200 text/html; charset=utf-8 <p>monitor')
  t.equal(await page('/monitor/app.js'), '200 text/javascript; charset=utf-8 let a')
  for (const path of ['no.js', '..%2f..%2fpackage.json', 'secret.txt']) {
    t.match(await page(`/monitor/${path}`), /^404 /, path)
  }

  const post = (path: string, body: object, headers: object = {}) =>
    ask(path, {
      method: 'POST',
      body: JSON.stringify(body),
      headers: { 'content-type': 'application/json', ...headers },
    })
  const signed = await post('/v1/sign-in', { name: 'ana', password: 'right' })
  t.match(signed.body, { name: 'ana', role: 'monitor' })
  const said = signed.headers.get('set-cookie')!
  t.match(said, /HttpOnly; SameSite=Strict/)
  const cookie = said.split(';', 1)[0]!
  t.match((await ask('/v1/me', { headers: { cookie } })).body, { name: 'ana', page: signed.body.page })

  const drain = (headers: object) => post('/v1/ops/member.undrain', { id: 1 }, headers)
  t.match((await drain({ cookie })).body, { type: 'wrongPage' })
  const own = { cookie, 'tranca-page': signed.body.page }
  t.match((await drain(own)).body, { status: 403, type: 'denied', needs: 'admin' }, 'the role counts')
  await ask('/v1/sign-out', { method: 'POST', headers: { cookie } })
  t.equal((await ask('/v1/me', { headers: { cookie } })).body.page, undefined)

  const minute = 61_000
  let laterMs = 0
  const { now } = performance
  t.intercept(performance, 'now', { value: () => now.call(performance) + laterMs })
  const enter = async () => {
    const { headers } = await post('/v1/sign-in', { name: 'ana', password: 'right' })
    return { cookie: headers.get('set-cookie')!.split(';', 1)[0]! }
  }
  const isIn = async (headers: Record<string, string>) =>
    (await ask('/v1/me', { headers })).body.page !== undefined
  const before = await enter()
  laterMs += minute
  t.ok(await isIn(before), 'nothing has changed')
  mark = 'second password'
  t.ok(await isIn(before), 'not looked up with every request')
  laterMs += minute
  t.notOk(await isIn(before), 'a new password ends what began with the old one')
  const after = await enter()
  isThere = false
  laterMs += minute
  t.notOk(await isIn(after), 'somebody was removed')
  isThere = true

  tries = 0
  const wrong = await Promise.all(
    Array.from({ length: 9 }, () => post('/v1/sign-in', { name: 'ana', password: 'no' })),
  )
  t.same(wrong.map(({ status }) => status).sort(), [401, 401, 401, 401, 401, 429, 429, 429, 429])
  t.equal(tries, 5, 'the others were not even tried')
  t.equal((await post('/v1/sign-in', { name: 'bia', password: 'right' })).status, 200, 'others may sign in')
})

await t.test('who asks is learned also from nodes that answer late', async (t) => {
  const { address } = await startPlace(t)
  const slow = createServer((socket) => {
    const node = dial(Number(address.split(':')[1]), '127.0.0.1')
    socket.pipe(node)
    // Longer than a client waits that asks only for a look.
    node.on('data', (chunk) => setTimeout(() => socket.write(chunk), 2_500))
    for (const [one, other] of [
      [socket, node],
      [node, socket],
    ] as const) {
      one.on('error', () => undefined).on('close', () => other.destroy())
    }
  })
  await once(slow.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => slow.close())
  const { port } = slow.address() as AddressInfo
  const gateway = await openGateway({ listen: '127.0.0.1:0', cluster: { nodes: [`127.0.0.1:${port}`] } })
  t.teardown(() => gateway.close())
  t.equal((await fetch(`${gateway.url}/v1/me`)).status, 200)
})

await t.test('a caller needs what the cluster asks for', async (t) => {
  // SHA-256 of "good".
  const sha256 = '770e607624d689265ca6c44884d0807d9b054d23c473c106c72be9de08b7376c'
  const { ask } = await startPlace(t, {
    config: { access: { tokens: [{ name: 'zabbix', role: 'monitor', sha256 }] } },
  })
  const by = (authorization: string) => ask('/v1/me', { headers: { authorization } })
  const nobody = await ask('/v1/status')
  t.match(nobody.body, { status: 401, type: 'unauthenticated' })
  t.equal(nobody.headers.get('www-authenticate'), 'Bearer')
  t.same((await by('Bearer good')).body, { name: 'zabbix', role: 'monitor' })
  t.equal((await by('Bearer bad')).status, 401)
  t.equal((await by('Basic Z29vZA==')).status, 401)
  t.equal((await by('Bearer good')).status, 200, 'the wrong ones changed nothing')
})

interface StreamedEvent {
  readonly id: string
  readonly event: string
  readonly data: Record<string, unknown>
}

/** Reads server-sent events as a browser does. */
async function stream(url: string, headers: Record<string, string> = {}) {
  const stop = new AbortController()
  const answer = await fetch(url, { headers, signal: stop.signal })
  const reader = answer.body!.pipeThrough(new TextDecoderStream()).getReader()
  let text = ''
  return {
    async next(): Promise<StreamedEvent> {
      for (;;) {
        const end = text.indexOf('\n\n')
        if (end < 0) {
          const { value, done } = await reader.read()
          if (done) throw new Error('the stream has ended')
          text += value
          continue
        }
        const lines = text.slice(0, end).split('\n')
        text = text.slice(end + 2)
        const field = (name: string) =>
          lines.find((line) => line.startsWith(`${name}: `))?.slice(name.length + 2)
        const data = field('data')
        if (data !== undefined) return { id: field('id')!, event: field('event')!, data: JSON.parse(data) }
      }
    },
    stop: () => stop.abort(),
  }
}
