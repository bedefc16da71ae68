// Needs: cluster
import { once } from 'node:events'
import { connect as dial } from 'node:net'
import { until as untilTrue } from '@tranca/tool/until'
import t from 'tap'
import { type Gate, loadGateConfig } from '../src/index.ts'
import { DESKTOP, ONE, REST, startGate } from './gate-kit.ts'

t.setTimeout(800_000)

const ask = (gate: Gate, path: string, init: RequestInit = {}) => fetch(gate.url + path, init)

await t.test('each request has a unit; without one, the service is not called', async (t) => {
  const { gate, seen, held, until } = await startGate(t)
  const done = await ask(gate, '/rest/orders?id=1', { method: 'POST', body: 'new' })
  t.match([done.status, done.headers.get('x-own'), await done.text()], [201, 'yes', 'http new'])
  t.same(seen, ['POST /rest/orders?id=1 new'])
  await until(REST, 0)

  const slow = [ask(gate, '/rest/slow'), ask(gate, '/rest/slow', { method: 'POST', body: '' })]
  await until(REST, 2)
  while (held.length < 2) await new Promise((resolve) => setTimeout(resolve, 5))
  const refused = await ask(gate, '/rest/orders', { method: 'POST', body: 'too many' })
  t.equal(refused.status, 503)
  t.ok(refused.headers.get('retry-after'))
  const problem = await refused.text()
  t.match(JSON.parse(problem), { type: 'exhausted', ticket: String })
  t.notMatch(problem, /request-\d/, 'a caller without credentials learns no holder')
  t.equal((await ask(gate, '/rest/read')).status, 503)
  t.notOk(seen.some((one) => one.includes('too many')))
  for (const response of held) response.end('late')
  t.same(await Promise.all(slow.map(async (one) => (await one).text())), ['late', 'late'])
  await until(REST, 0)
  t.equal((await ask(gate, '/other')).status, 404)

  const socket = dial(Number(new URL(gate.url).port), '127.0.0.1')
  socket.write('GET /rest/slow HTTP/1.1\r\nhost: localhost\r\n\r\n'.repeat(2))
  await until(REST, 2)
  socket.destroy()
  await until(REST, 0)
})

await t.test(
  'a caller that goes away, and a service that hangs or is down, leave no unit behind',
  async (t) => {
    const { gate, held, until, service } = await startGate(t)
    const gone = new AbortController()
    const asked = ask(gate, '/rest/slow', { signal: gone.signal })
    await until(REST, 1)
    const closedAtService = once(await untilTrue('the request is at work', () => held[0]), 'close')
    gone.abort()
    await t.rejects(asked)
    await closedAtService
    await until(REST, 0)
    t.equal((await ask(gate, '/rest/hasty/slow', { method: 'POST', body: '' })).status, 504)
    await until(REST, 0)
    for (const response of held) response.destroy()
    service.close()
    service.closeAllConnections()
    t.equal((await ask(gate, '/rest/orders')).status, 502)
    await until(REST, 0)
  },
)

await t.test('requests that follow each other hand on the unit, but nobody has to wait for it', async (t) => {
  const { gate, asked, until } = await startGate(t)
  const get = async (path: string) => {
    const answer = await ask(gate, path)
    await answer.text()
    return answer.status
  }
  for (let count = 0; count < 20; count++) t.equal(await get('/rest/one'), 201)
  const { length } = asked.filter((name) => name.endsWith('license.checkout'))
  t.ok(length > 0 && length < 20, `${length} check-outs`)
  // Another service behind the gate needs the only unit at once.
  t.equal(await get('/rest/one-too'), 201)
  t.equal(await get('/rest/one'), 201)
  await until(ONE, 0)
})

await t.test('a service with threads keeps its units, and works on as many requests', async (t) => {
  const { gate, held, until, used } = await startGate(t)
  const slow = ask(gate, '/rest/desk/slow')
  await until(DESKTOP, 1)
  while (held.length < 1) await new Promise((resolve) => setTimeout(resolve, 5))
  t.match(await (await ask(gate, '/rest/desk')).json(), { type: 'busy', status: 503 })
  held[0]!.end()
  await (await slow).text()
  t.equal((await ask(gate, '/rest/desk')).status, 201)
  t.equal(await used(DESKTOP), 1)
})

await t.test('a WebSocket has a unit for its life', async (t) => {
  const { gate, until } = await startGate(t)
  const { port } = new URL(gate.url)
  const socket = dial(Number(port), '127.0.0.1')
  socket.write(
    'GET /rest/live HTTP/1.1\r\nhost: localhost\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n',
  )
  t.match(String((await once(socket, 'data'))[0]), /^HTTP\/1.1 101 /)
  socket.write('hello')
  t.equal(String((await once(socket, 'data'))[0]), 'hello')
  await until(REST, 1)
  socket.destroy()
  await until(REST, 0)
  const open = dial(Number(port), '127.0.0.1')
  open.write(
    'GET /rest/live HTTP/1.1\r\nhost: localhost\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n',
  )
  await once(open, 'data')
  open.on('error', () => undefined)
  await Promise.all([gate.close(), once(open, 'close')])
})

await t.test('no caller chooses another target', async (t) => {
  const { gate, seen } = await startGate(t, { path: '/' })
  const socket = dial(Number(new URL(gate.url).port), '127.0.0.1')
  socket.write('GET //other.invalid/x HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n\r\n')
  t.match(String((await once(socket, 'data'))[0]), /^HTTP\/1.1 201 /)
  t.same(seen, ['GET //other.invalid/x '])
  socket.destroy()
})

await t.test('no caller gets past the paths of the gate', async (t) => {
  const { gate, seen } = await startGate(t)
  const port = Number(new URL(gate.url).port)
  const status = async (path: string) => {
    const socket = dial(port, '127.0.0.1')
    socket.write(`GET ${path} HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n\r\n`)
    const [answer] = await once(socket, 'data')
    socket.destroy()
    return Number(String(answer).split(' ')[1])
  }
  // A service that resolves the dots would answer for a path that has another license, or none.
  for (const way of ['..', '%2e%2E', '.%2e', '..;x', '..%2fdesk', '..%5c', 'x%2f..', '.']) {
    t.equal(await status(`/rest/one/${way}/desk`), 400, way)
  }
  t.same(seen, [])
  t.equal(await status('/rest/a..b/.well-known/...?next=/../x'), 201, 'other dots are names')
})

await t.test('the configuration names what is wrong with it', async (t) => {
  const load = (text: string) => loadGateConfig(`${t.testdir({ 'gate.yml': text })}/gate.yml`)
  const uri = '{ path: /rest, target: http://127.0.0.1:8080, feature: rest }'
  t.match(load(`listen: 127.0.0.1:8443\nuris: [${uri}]`), { uris: [{ stateless: true, timeoutMs: 60_000 }] })
  t.throws(() => load(`listen: 0.0.0.0:8443\nuris: [${uri}]`), /listen: .*expected tls, or insecure: true/)
  t.match(load(`listen: 0.0.0.0:8443\ninsecure: true\nuris: [${uri}]`), { insecure: true })
  t.throws(
    () => load('listen: 127.0.0.1:8443\nuris: [{ path: rest, target: x }]'),
    /uris\.0\.path: .*\n.*uris\.0\.target/,
  )
  t.throws(() => load(`listen: here\nuris: [${uri}]`), /listen: expected host:port/)
  t.throws(
    () => load('listen: 127.0.0.1:1\nuris: [{ path: /, target: http://a }]'),
    /one of feature, product and module/,
  )
  const gate =
    (fields: string, more = '') =>
    () =>
      load(`listen: 127.0.0.1:1\n${more}\nuris: [{ path: /, ${fields} }]`)
  t.equal(gate('target: https://a, module: 7', 'proxies: [10.0.0.0/24, "::1"]')().uris[0]!.module, 7)
  t.throws(gate('target: http://a, module: 7, product: 1'), /one of feature, product and module/)
  t.throws(gate('target: http://a, module: 7, ca: ca.pem'), /uris\.0\.ca: expected only with an https target/)
  t.throws(
    gate('target: https://a, module: 7, ca: gate.yml'),
    /uris\.0\.ca: gate.yml: expected a file with cert/,
  )
  t.throws(
    gate('target: http://a, module: 7', 'license: { vendorPublicKey: gate.yml }'),
    /license\.vendorPublicKey: gate.yml: expected a file with a public key/,
  )
  t.throws(
    gate('target: http://a, module: 7', 'proxies: [nginx, 10.0.0.0/33]'),
    /proxies\.0: .*\n.*proxies\.1: /,
  )
})
