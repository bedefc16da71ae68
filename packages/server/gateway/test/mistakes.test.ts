// Needs: time
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { IncomingMessage, ServerResponse } from 'node:http'
import { connect, Socket } from 'node:net'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { AbortedError, DeadlineError, RefusedError } from '@tranca/client'
import { Exchange } from '@tranca/http'
import t, { type Test } from 'tap'
import { Renewals } from '../src/callers/renewals.ts'
import { Waits } from '../src/callers/waits.ts'
import { commandRoutes } from '../src/routes/commands.ts'
import { sendEvents } from '../src/routes/events.ts'
import { runCommand } from '../src/routes/run-command.ts'
import { startPlace } from './kit.ts'

// What beginners, old programs and careless proxies send. Each answer says what was wrong, or is what they meant.

t.setTimeout(800_000)

const place = await startPlace(t)
const { port } = new URL(place.gateway.url)

async function open(client: string, more: object = {}): Promise<string> {
  const body = JSON.stringify({ namespace: 'erp', client, ...more })
  const headers = { 'content-type': 'application/json' }
  return (await place.ask('/v1/sessions', { method: 'POST', headers, body })).body.session
}

const session = await open('app-1')
const sent = (): Record<string, string> => ({
  'tranca-session': session,
  'idempotency-key': randomUUID(),
  'content-type': 'application/json',
})
const latin1 = (text: string) => new Uint8Array(Buffer.from(text, 'latin1'))
const done = { status: 200 }
const wrong = (field: string, more: object = {}) => ({
  status: 400,
  body: { type: 'invalid', field, ...more },
})

await t.test('the body of a command', async (t) => {
  const cases: readonly (readonly [
    title: string,
    path: string,
    body: string | Uint8Array,
    answer: object,
  ])[] = [
    ['Latin-1: two names would become one', 'locks', latin1('{"names": ["João"]}'), wrong('(body)')],
    ['a byte order mark', 'locks', '\uFEFF{"names": ["A"]}', done],
    ['whole numbers in other forms', 'locks', '{"names": ["B"], "waitMs": 1e1, "leaseMs": 6000.0}', done],
    ['nothing, written as null', 'locks', '{"names": ["C"], "leaseMs": null, "waitMs": null}', done],
    [
      'too large for a number',
      'locks',
      '{"names": ["A"], "waitMs": 1e400}',
      wrong('waitMs', { value: 'Infinity' }),
    ],
    ['a company as a number', 'locks', '{"names": ["A"], "company": 1}', wrong('company', { value: '1' })],
    ['half a character', 'locks', '{"names": ["\\ud800"]}', wrong('names[0]')],
    ['a name that is a number', 'locks', '{"names": ["A", 1]}', wrong('names[1]')],
    ['no name', 'locks', '{"names": []}', wrong('names')],
    ['an unknown mode', 'locks', '{"names": ["A"], "mode": "write"}', wrong('mode')],
    ['fields of the protocol', 'locks', '{"locks": []}', wrong('locks', { expected: /names, mode/ })],
    ['the namespace of the session', 'locks', '{"names": ["A"], "namespace": "other"}', wrong('namespace')],
    ['a text for a switch', 'licenses/checkout', '{"product": 1, "stateless": "yes"}', wrong('stateless')],
    [
      'a nested scope: the number would come from another series',
      'sequences/nf/next',
      '{"scope": {"company": "01"}, "spec": {"kind": "fast", "width": 6}}',
      wrong('scope', { expected: /company, branch/ }),
    ],
    ['a field in the address', 'sequences/nf/next?company=01', '{}', wrong('company', { expected: /body/ })],
    [
      'a flood of levels',
      'bundles',
      `{"parts": ${'['.repeat(200_000)}${']'.repeat(200_000)}}`,
      wrong('(body)'),
    ],
    [
      'a period of a sequence that has none',
      'sequences/nf/next',
      '{"period": "2026", "spec": {"kind": "fast", "width": 6}}',
      wrong('period'),
    ],
    ['a second name', 'sequences/nf/next', '{"name": "other"}', wrong('name')],
    ['a long company', 'sequences/nf/next', JSON.stringify({ company: 'x'.repeat(600) }), wrong('company')],
  ]
  for (const [title, path, body, answer] of cases) {
    t.match(await place.ask(`/v1/${path}`, { method: 'POST', headers: sent(), body }), answer, title)
  }
  const script = { 'idempotency-key': randomUUID(), 'content-type': 'application/json' }
  const short = { method: 'POST', headers: script, body: '{"names": ["S"], "leaseMs": 1}' }
  t.match(
    await place.ask('/v1/locks', short),
    wrong('leaseMs', { expected: /2000/ }),
    'a lease without a session',
  )
})

await t.test('addresses, methods and headers', async (t) => {
  const known = (await fetch(`${place.gateway.url}/v1/openapi.json`)).headers.get('etag')!
  const cases: readonly (readonly [request: string, answer: RegExp, headers?: readonly string[]])[] = [
    ['GET /v1/locks/João?namespace=erp', /^HTTP\/1.1 400 .*problem\+json.*%C3%A3/s],
    ['GET /v1/locks?namespace=Jo%E3o', /400 .*URL-encoded/s],
    ['GET /v1/licenses/denials?limit=1&limit=2', /400 .*1 and 2/s],
    ['GET /v1/locks?namespace=erp&__proto__.x=1', /400 .*__proto__/s],
    ['GET /v1/locks?namespace=erp&namespace.x=1', /400 .*its parts/s],
    ['GET http://localhost/v1/me', /200 /],
    ['GET /v1/me', /400 .*"field":"Host"/s, ['Host;']],
    ['PUT /v1/codes/%2E', /200 .*true/s],
    ['PUT /v1/codes/B/../../codes/A', /404 /],
    ['OPTIONS /v1/locks', /405 .*allow: GET, POST, HEAD/s],
    ['HEAD /v1/events', /200 .*event-stream/s],
    ['GET /v1/events?kinds=lock.taken', /400 .*lock\.granted/s],
    ['GET /v1/events', /400 .*Last-Event-ID/s, ['Last-Event-ID: x']],
    ['POST /v1/locks', /415 .*"field":"Content-Encoding","value":"gzip"/s, ['Content-Encoding: gzip']],
    ['PUT /v1/codes/C', /400 .*only once/s, ['Tranca-Owner: a', 'Tranca-Owner: b']],
    ['PUT /v1/codes/C', /400 .*"field":"Tranca-Owner"/s, ['Tranca-Owner: ']],
    ['GET /v1/openapi.json', /304 /, [`If-None-Match: "x", W/${known}`]],
    ['GET /v1/me', /410 .*sessionUnknown/s, [`Tranca-Session: 999-60000-${'0'.repeat(32)}`]],
    ['GET /v1/me', /200 .*tranca-safe-ms: 54000/s],
  ]
  for (const [request, answer, headers = []] of cases)
    t.match(await say(t, request, headers), answer, request)
})

/** The whole answer to a request with exactly these bytes. */
async function say(t: Test, request: string, more: readonly string[]): Promise<string> {
  const socket = connect(Number(port), '127.0.0.1')
  t.teardown(() => socket.destroy())
  const own = more.some((line) => line.startsWith('Tranca-Session')) ? [] : [`Tranca-Session: ${session}`]
  const host = more.includes('Host;') ? [] : ['Host: localhost']
  const key = `Idempotency-Key: ${randomUUID()}`
  const headers = [...host, 'Connection: close', key, ...own, ...more.filter((line) => line !== 'Host;')]
  socket.write(`${request} HTTP/1.1\r\n${headers.join('\r\n')}\r\n\r\n`)
  let text = ''
  for await (const chunk of socket) text += chunk
  return text
}

const marks = { give: () => undefined }

await t.test('a session is safe only if the cluster has heard from it', async (t) => {
  const cases: readonly (readonly [error: Error, isSafe: boolean])[] = [
    [new RefusedError('lock.acquire', 'held', { name: 'A', holders: [] }), true],
    [new RefusedError('lock.acquire', 'sessionUnknown', {}), false],
    [new RefusedError('lock.acquire', 'busy', {}), false],
    [new RefusedError('lock.acquire', 'notLeader', {}), false],
    [new DeadlineError('lock.acquire', 10_000), false],
    // It waited, and meanwhile the leader was lost: nobody knows whether it still waits.
    [new AbortedError('lock.acquire', undefined), false],
  ]
  for (const [error, isSafe] of cases) {
    const request = new IncomingMessage(new Socket())
    request.headers = { 'tranca-session': session, ...sent() }
    request.push('{"names": ["A"]}')
    request.push(null)
    const response = new ServerResponse(request)
    const send = () => Promise.reject(error)
    const route = commandRoutes.find(({ op }) => op === 'lock.acquire')!
    const exchange = new Exchange(request, response, String)
    await t.rejects(
      runCommand(exchange, new Map(), { send, marks } as never, { route }),
      error,
      error.message,
    )
    t.equal(response.hasHeader('tranca-safe-ms'), isSafe, error.message)
  }
})

await t.test('the lease of a script is the life of its session, and it can renew it', async (t) => {
  const request = new IncomingMessage(new Socket())
  const { 'tranca-session': _, ...headers } = sent()
  request.headers = { ...headers, prefer: 'wait=1' }
  request.push('{"names": ["A"], "namespace": "erp", "leaseMs": 60000, "waitMs": 60000}')
  request.push(null)
  request.complete = true
  const response = new ServerResponse(request)
  const admin = {
    request: async () => ({ session: 7, ttlMs: 60_000 }),
    call: async ({ leaseMs = 0 }: { readonly leaseMs?: number }, { op }: { readonly op: string }) => {
      t.equal(leaseMs, 0, 'nothing else ends what it has')
      if (op === 'lock.acquire') await new Promise(() => undefined)
    },
  }
  const route = commandRoutes.find(({ op }) => op === 'lock.acquire')!
  t.teardown(() => response.emit('close'))
  const send = (_op: string, _exchange: Exchange, work: (one: typeof admin) => unknown) => work(admin)
  const caller = { admin, send, marks, waits: new Waits(), renewals: new Renewals(admin as never) }
  await runCommand(new Exchange(request, response, String), new Map(), caller as never, { route })
  t.equal(response.statusCode, 202)
  t.match(response.getHeader('tranca-session'), /^7-60000-/, 'also if it must ask again')
})

await t.test('whoever does not read its events is cut off', async (t) => {
  const request = new IncomingMessage(new Socket())
  request.url = '/v1/events'
  const response = new ServerResponse(request)
  let count = 0
  const watch = {
    async *[Symbol.asyncIterator]() {
      for (;;) yield { revision: ++count, kind: 'lock.granted', name: 'x'.repeat(65_536) }
    },
    started: async () => undefined,
    close: () => undefined,
  }
  const caller = { streams: 0, admin: { watch: () => watch } }
  await sendEvents(new Exchange(request, response, String), caller as never)
  t.ok(response.destroyed, 'nothing is kept for it')
  t.equal(caller.streams, 0)
  t.ok(count < 100, `after ${count} events of 64 KiB`)
})

await t.test('the end of a wait is no garbage', async (t) => {
  setFlagsFromString('--expose-gc')
  const collect: () => void = runInNewContext('gc')
  const response = new ServerResponse(new IncomingMessage(new Socket()))
  const exchange = new Exchange(response.req, response, String)
  // Nobody holds the signals, only their listeners are there.
  const ends = [1, 30].map((ms) => once(exchange.endOrAfter(ms), 'abort'))
  collect()
  await Promise.all(ends)
  const gone = once(exchange.endOrAfter(1_000_000), 'abort')
  response.emit('close')
  await gone
  t.pass('after its time, and with the exchange')
})

await t.test('a session lives for as long as its request waits', async (t) => {
  const signs: (() => void)[] = []
  const { setInterval: real } = globalThis
  const post = (path: string, body: object, more: object = {}) =>
    place.ask(path, { method: 'POST', headers: { ...sent(), ...more }, body: JSON.stringify(body) })
  const ttlMs = 66_000
  const waiter = await open('one-thread', { ttlMs })
  const held = await post('/v1/locks', { names: ['L'] })
  t.match(held, done)
  t.intercept(globalThis, 'setInterval', {
    value: (act: () => void, ms: number) => {
      if (ms === ttlMs / 3) signs.push(act)
      return real(act, ms)
    },
  })
  const waiting = post('/v1/locks', { names: ['L'], waitMs: 60_000 }, { 'tranca-session': waiter })
  const queued = async () => (await place.ask('/v1/locks/L?namespace=erp')).body.queue.length
  while ((await queued()) === 0) await new Promise((resolve) => setTimeout(resolve, 10))
  t.equal(signs.length, 1)
  signs[0]!()
  await post('/v1/locks/release', { names: ['L'], token: held.body.token })
  const granted = await waiting
  t.match(granted, done)
  const safeMs = Number(granted.headers.get('tranca-safe-ms'))
  t.ok(safeMs > ttlMs * 0.9, 'it counts from the moment when the request was sent')
})
