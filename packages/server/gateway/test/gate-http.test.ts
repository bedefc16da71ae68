// Needs: cluster
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import { type AddressInfo, connect, type Socket } from 'node:net'
import { text } from 'node:stream/consumers'
import { ask, begin, makeCertificate } from '@tranca/http/testing'
import t, { type Test } from 'tap'
import type { Gate } from '../src/index.ts'
import { ONE, REST, startGate } from './gate-kit.ts'

// What the gate does with the bytes of HTTP. `real-clients.test.ts` has the same from the side of client libraries.

t.setTimeout(800_000)

const handshake =
  'GET /rest/live HTTP/1.1\r\nhost: a\r\nconnection: keep-alive, Upgrade\r\nupgrade: WebSocket\r\n\r\n'

function send(gate: Gate, bytes: string): Socket {
  const socket = connect(Number(new URL(gate.url).port), '127.0.0.1')
  socket.write(bytes)
  return socket
}

async function portOf(t: Test, server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => server.close().closeAllConnections())
  return (server.address() as AddressInfo).port
}

/** A gate before a service that the test drives itself. */
async function startWithService(
  t: Test,
  ...[more, settings]: Parameters<typeof startGate> extends [Test, ...infer Rest] ? Rest : never
) {
  const service = createServer()
  const target = `http://127.0.0.1:${await portOf(t, service)}`
  const next = () => once(service, 'request') as Promise<[IncomingMessage, ServerResponse]>
  return { ...(await startGate(t, { target, ...more }, settings)), service, next }
}

await t.test('messages pass as they were written', async (t) => {
  const { gate, next, until } = await startWithService(t)

  await t.test('an offer of another protocol is an ordinary request', async (t) => {
    const offer = 'connection: Upgrade, HTTP2-Settings, close\r\nupgrade: h2c\r\nhttp2-settings: AA'
    const caller = send(gate, `POST /rest HTTP/1.1\r\nhost: a\r\n${offer}\r\ncontent-length: 3\r\n\r\nnew`)
    const [request, response] = await next()
    t.strictSame(
      [request.headers.upgrade, request.headers['http2-settings'], await text(request)],
      [undefined, undefined, 'new'],
    )
    response.end('done')
    t.match(await text(caller), /^HTTP\/1.1 200 .*\r\n\r\ndone$/s)
  })

  await t.test('a caller with HTTP/1.0 gets no chunks', async (t) => {
    const caller = send(gate, 'GET /rest HTTP/1.0\r\n\r\n')
    const [, response] = await next()
    response.write('one ')
    response.end('two')
    const answer = await text(caller)
    t.match(answer, /\r\n\r\none two$/)
    t.notMatch(answer, /transfer-encoding/i)
  })

  await t.test('headers keep their spelling, their repetitions and their bytes', async (t) => {
    const caller = send(gate, 'GET /rest HTTP/1.1\r\nhost: a\r\ntenantId: 01,02\r\nconnection: close\r\n\r\n')
    const [request] = await next()
    t.ok(request.rawHeaders.includes('tenantId'))
    const own =
      'WWW-Authenticate: Basic\r\nWWW-Authenticate: Bearer\r\nContent-Disposition: inline; filename="ação"\r\n'
    request.socket.end(`HTTP/1.1 401 No\r\nContent-Length: 2\r\nConnection: close\r\n${own}\r\nno`)
    t.match(await text(caller), `HTTP/1.1 401 No\r\n${own}`)
  })

  await t.test('a body stays a body', async (t) => {
    for (const rest of [
      'connection: close, content-length\r\ncontent-length: 3\r\n\r\nabc',
      'connection: close, transfer-encoding\r\ntransfer-encoding: chunked\r\n\r\n3\r\nabc\r\n0\r\n\r\n',
    ]) {
      const caller = send(gate, `DELETE /rest HTTP/1.1\r\nhost: a\r\n${rest}`)
      const [request, response] = await next()
      t.equal(await text(request), 'abc')
      response.end()
      await text(caller)
    }
  })

  await t.test('the head of a stream comes before its first event', async (t) => {
    const begun = begin(`${gate.url}/rest`)
    const [, response] = await next()
    response.writeHead(200, { 'content-type': 'text/event-stream' }).flushHeaders()
    const answer = await begun
    response.end('data: 1\n\n')
    t.equal(await text(answer), 'data: 1\n\n')
  })

  await t.test('on a connection that the service has just closed, only a read is sent again', async (t) => {
    const read = ask(`${gate.url}/rest`)
    ;(await next())[0].socket.destroy()
    ;(await next())[1].end('again')
    t.equal((await read).body, 'again')
    const change = ask(`${gate.url}/rest`, { method: 'POST' })
    ;(await next())[0].socket.destroy()
    t.equal((await change).status, 502)
  })

  await t.test('a caller that is refused during its upload can finish it, and reads why', async (t) => {
    const size = 16_000_000
    const caller = send(gate, `POST /rest HTTP/1.1\r\nhost: a\r\ncontent-length: ${size + 1}\r\n\r\nx`)
    const [, response] = await next()
    response.writeHead(413).end('too large')
    await once(caller, 'readable')
    await new Promise((resolve) => caller.write(Buffer.alloc(size), resolve))
    t.match(String(caller.read()), /^HTTP\/1.1 413 /)
    caller.destroy()
  })
  await until(REST, 0)
})

await t.test('only proxies of the configuration may say how their caller came', async (t) => {
  const headers = {
    host: 'inner',
    'x-forwarded-proto': 'https',
    'x-forwarded-host': 'outer',
    'x-forwarded-for': '192.0.2.1',
  }
  for (const [proxy, expected] of [
    ['127.0.0.0/8', ['https', 'outer']],
    ['192.0.2.7', ['http', 'inner']],
  ] as const) {
    await t.test(proxy, async (t) => {
      const { gate, next } = await startWithService(t, {}, { proxies: [proxy] })
      const asked = ask(`${gate.url}/rest`, { headers })
      const [request, response] = await next()
      const seen = ['proto', 'host', 'for'].map((name) => request.headers[`x-forwarded-${name}`])
      t.strictSame(seen, [...expected, '192.0.2.1, 127.0.0.1'])
      response.end()
      await asked
    })
  }
})

await t.test('the time limit counts from the last byte, and also for a handshake', async (t) => {
  const timeoutMs = 1_500
  const { gate, next, until, service } = await startWithService(t, { timeoutMs })
  const head = 'POST /rest HTTP/1.1\r\nhost: a\r\nconnection: close\r\ntransfer-encoding: chunked\r\n\r\n'
  const piece = '1\r\nx\r\n'
  const steady = send(gate, head + piece)
  const [request, response] = await next()
  request.resume().on('end', () => response.end())
  const dripping = setInterval(() => steady.write(piece), 50)
  t.teardown(() => clearInterval(dripping))

  // These begin later than the upload, and end by the limit while it continues.
  const stalled = send(gate, head + piece)
  t.match(await text(stalled), /^HTTP\/1.1 408 .*"field":"\(body\)"/s)
  service.on('upgrade', (_request, socket) => t.teardown(() => socket.destroy()))
  t.match(await text(send(gate, handshake)), /^HTTP\/1.1 504 .*"type":"serviceDown"/s)

  clearInterval(dripping)
  steady.write('0\r\n\r\n')
  t.match(await text(steady), /^HTTP\/1.1 200 /)
  await until(REST, 0)
})

await t.test('a WebSocket that does not come about holds no unit', async (t) => {
  const { gate, service, until } = await startWithService(t, { timeoutMs: 3_600_000 })
  const next = async () => ((await once(service, 'upgrade')) as [IncomingMessage, Socket])[1]

  const refused = send(gate, handshake)
  const why = 'sign in. '.repeat(100_000)
  ;(await next()).end(
    `HTTP/1.1 401 Unauthorized\r\nWWW-Authenticate: Basic\r\nContent-Length: ${why.length}\r\n\r\n${why}`,
  )
  const [head, body] = (await text(refused)).split('\r\n\r\n')
  t.match(head, /^HTTP\/1.1 401 Unauthorized\r\nWWW-Authenticate: Basic\r\n/)
  t.ok(body === why, "the service's whole answer")
  await until(REST, 0)

  const waiting = []
  for (let count = 0; count < 2; count++) waiting.push({ caller: send(gate, handshake), hung: await next() })
  t.match(await text(send(gate, handshake)), /^HTTP\/1.1 503 .*retry-after.*"type":"exhausted"/s)
  for (const { caller, hung } of waiting) {
    caller.end()
    await once(hung.resume(), 'end')
    hung.destroy()
  }
  await until(REST, 0)
})

await t.test('an https service must have a certificate for the name in `target`', async (t) => {
  const { cert, key } = makeCertificate(t, 'DNS:localhost')
  const service = createSecureServer(
    { cert: readFileSync(cert), key: readFileSync(key) },
    (request, response) => response.end(request.headers.host),
  )
  service.on('upgrade', (_request, socket) =>
    socket.end('HTTP/1.1 101 OK\r\nupgrade: websocket\r\nconnection: upgrade\r\n\r\nhello'),
  )
  const port = await portOf(t, service)
  await t.test('right', async (t) => {
    const { gate } = await startGate(t, { target: `https://localhost:${port}`, ca: cert })
    t.equal((await ask(`${gate.url}/rest`, { headers: { host: 'erp.example' } })).body, 'erp.example')
    t.match(await text(send(gate, handshake)), /^HTTP\/1.1 101 .*\r\n\r\nhello$/s)
  })
  for (const [name, uri, reason] of [
    ['another name', { target: `https://127.0.0.1:${port}`, ca: cert }, /does not match/],
    ['unknown authority', { target: `https://localhost:${port}` }, /self-signed/],
  ] as const) {
    await t.test(name, async (t) => {
      const { gate } = await startGate(t, uri)
      const { status, body } = await ask(`${gate.url}/rest`, { headers: { host: 'localhost' } })
      t.equal(status, 502)
      t.match(body, reason)
    })
  }
})

await t.test('if the key knows no web services, a module takes a unit of its feature', async (t) => {
  const { gate, next, until } = await startWithService(t, { feature: undefined, module: 7 })
  const first = ask(`${gate.url}/rest`, { method: 'POST' })
  const [, response] = await next()
  await until(ONE, 1)
  t.equal(JSON.parse((await ask(`${gate.url}/rest`, { method: 'POST' })).body).type, 'exhausted')
  response.end()
  t.equal((await first).status, 200)
  await until(ONE, 0)
})
