// Needs: cluster
// Callers that mean harm, or do not know better. The others must not notice them.
import { once } from 'node:events'
import { createServer } from 'node:http'
import { type AddressInfo, connect, type Socket } from 'node:net'
import { Exchange } from '@tranca/http'
import t, { type Test } from 'tap'
import { startPlace } from './kit.ts'

t.setTimeout(800_000)

/**
 * Somebody who works while the others attack must be answered after so much processor time of this process, in which the gateway
 * and the node are. Other programs on the machine do not count.
 */
const patienceMs = 5_000

const place = await startPlace(t)
const { port } = new URL(place.gateway.url)

async function dial(t: Test): Promise<Socket> {
  const socket = connect(Number(port), '127.0.0.1')
  socket.on('error', () => undefined)
  t.teardown(() => socket.destroy())
  await once(socket, 'connect')
  return socket
}

/** What the other side says until it closes the connection, or until the text has come. */
async function hear(socket: Socket, until?: string): Promise<string> {
  let text = ''
  for await (const chunk of socket) {
    text += chunk
    if (until !== undefined && text.includes(until)) break
  }
  return text
}

async function works(t: Test, what: string): Promise<void> {
  const before = process.cpuUsage()
  const { status } = await place.ask('/v1/locks', {
    method: 'POST',
    headers: { 'content-type': 'application/json', 'idempotency-key': crypto.randomUUID() },
    body: JSON.stringify({ names: [what], leaseMs: 60_000 }),
  })
  t.equal(status, 200, `${what}: others are served`)
  const { user, system } = process.cpuUsage(before)
  t.ok((user + system) / 1_000 < patienceMs, `${what}: in time`)
}

await t.test('headers that never end, and headers that are too long', async (t) => {
  const slow = await Promise.all(Array.from({ length: 200 }, () => dial(t)))
  for (const socket of slow) socket.write('GET /v1/status HTTP/1.1\r\nHost: localhost\r\nX-Slow: ')
  await works(t, 'slow headers')
  const long = await dial(t)
  long.write(`GET /v1/status HTTP/1.1\r\nHost: localhost\r\nX-Long: ${'x'.repeat(100_000)}\r\n\r\n`)
  t.match(await hear(long), /^HTTP\/1\.1 431 /)
})

await t.test('a caller that went away before its body was read is not waited for', async (t) => {
  const server = createServer()
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => server.close())
  const caller = connect((server.address() as AddressInfo).port, '127.0.0.1')
  caller.write('POST / HTTP/1.1\r\nHost: a\r\nContent-Type: application/json\r\nContent-Length: 2\r\n\r\n{}')
  const [request, response] = await once(server, 'request')
  caller.destroy()
  await once(request.socket, 'close')
  await t.rejects(new Exchange(request, response, String).json(), /has gone/)
})

await t.test('bodies that are too large, announced or not', async (t) => {
  const head = 'POST /v1/sessions HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n'
  const announced = await dial(t)
  announced.write(`${head}Content-Length: 5000000000\r\n\r\n${'x'.repeat(2_000_000)}`)
  t.match(await hear(announced), /^HTTP\/1\.1 413 /)
  const chunked = await dial(t)
  chunked.write(`${head}Transfer-Encoding: chunked\r\n\r\n`)
  const piece = `10000\r\n${'x'.repeat(0x10000)}\r\n`
  for (let sent = 0; sent < 20; sent++) chunked.write(piece)
  t.match(await hear(chunked), /^HTTP\/1\.1 413 /)
  await works(t, 'large bodies')
})

await t.test('bytes that are no HTTP, and two lengths for one body', async (t) => {
  for (const text of [
    '\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03',
    'GET / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n',
    'GET /v1/status HTTP/1.1\r\n\r\n',
  ]) {
    const socket = await dial(t)
    socket.write(text, 'latin1')
    t.match(await hear(socket, '\r\n\r\n'), /^HTTP\/1\.1 400 /, JSON.stringify(text.slice(0, 20)))
  }
  await works(t, 'no HTTP')
})

await t.test('a caller who opens sessions without end meets a limit with a name', async (t) => {
  const open = () =>
    place.ask('/v1/sessions', {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ namespace: 'flood', client: 'x', ttlMs: 5_000 }),
    })
  const answers = (await Promise.all(Array.from({ length: 300 }, open))).map(({ status }) => status)
  t.same(
    answers.filter((status) => ![200, 429, 503].includes(status)),
    [],
    'each is opened, or refused with a reason',
  )
  await works(t, 'many sessions')
})

await t.test('thousands of connections that say nothing', async (t) => {
  const silent: Socket[] = []
  for (let at = 0; at < 20; at++)
    silent.push(...(await Promise.all(Array.from({ length: 100 }, () => dial(t)))))
  t.equal(silent.filter(({ destroyed }) => !destroyed).length, 2_000)
  await works(t, 'silent connections')
})
