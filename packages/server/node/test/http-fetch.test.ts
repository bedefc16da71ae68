// Needs: cluster, openssl
// The way to the vendor, or to a webhook, through the proxy of a company.
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer as plainServer } from 'node:http'
import { createServer as secureServer } from 'node:https'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import { getCACertificates, setDefaultCACertificates } from 'node:tls'
import { inspect } from 'node:util'
import t, { type Test } from 'tap'
import type { FetchRequest } from '../src/environment/fetch.ts'
import { httpFetch } from '../src/environment/http-fetch.ts'

const hasOpenssl = (() => {
  try {
    return execFileSync('openssl', ['version']).length > 0
  } catch {
    return false
  }
})()

async function listen(t: Test, server: Server & { closeAllConnections?(): void }): Promise<number> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  t.teardown(() => {
    server.closeAllConnections?.()
    server.close()
  })
  return (server.address() as AddressInfo).port
}

function certificate(folder: string, names: string): { key: string; cert: string } {
  const [key, cert] = [`${folder}/key.pem`, `${folder}/cert.pem`]
  const name = ['-subj', `/CN=${names.replace(':', ' ')}`, '-addext', `subjectAltName=${names}`]
  const kind = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-days', '2']
  execFileSync('openssl', ['req', '-x509', ...kind, '-keyout', key, '-out', cert, ...name], {
    stdio: 'ignore',
  })
  return { key: readFileSync(key, 'utf8'), cert: readFileSync(cert, 'utf8') }
}

t.test(
  'one more authority leaves those of the machine trusted',
  { skip: !hasOpenssl && 'needs openssl' },
  async (t) => {
    const folder = t.testdir()
    const { cert: ca } = certificate(folder, 'DNS:proxy.test')
    const own = certificate(folder, 'DNS:localhost')
    const port = await listen(
      t,
      secureServer(own, (_, response) => response.end('vendor')),
    )
    const post = () =>
      httpFetch(`https://localhost:${port}/`, {
        body: '{}',
        sizeMax: 100,
        signal: AbortSignal.timeout(120_000),
        proxy: { ca },
      })
    await t.rejects(post(), { code: 'DEPTH_ZERO_SELF_SIGNED_CERT' })
    // NODE_EXTRA_CA_CERTS adds to the same list.
    const before = getCACertificates()
    setDefaultCACertificates([...before, own.cert])
    t.teardown(() => setDefaultCACertificates(before))
    t.match(await post(), { status: 200, body: 'vendor' })
  },
)

t.test('a vendor is reached through a proxy', { skip: !hasOpenssl && 'needs openssl' }, async (t) => {
  const { key, cert: ca } = certificate(t.testdir(), 'DNS:localhost')
  const vendor = secureServer({ key, cert: ca }, (incoming, response) => {
    let body = ''
    incoming.on('data', (chunk) => (body += chunk))
    incoming.on('end', () => response.writeHead(body === '{}' ? 200 : 400).end(`vendor: ${incoming.method}`))
  })
  const port = await listen(t, vendor)
  const asked: (string | undefined)[] = []
  let wanted: string | undefined
  const proxy = plainServer()
  proxy.on('connect', (request, socket) => {
    asked.push(request.url)
    const { 'proxy-authorization': login } = request.headers
    if (login !== wanted) return socket.end('HTTP/1.1 407 Proxy Authentication Required\r\n\r\n')
    const way = connect(port, '127.0.0.1', () => {
      socket.write('HTTP/1.1 200 Connection established\r\n\r\n')
      way.pipe(socket).pipe(way)
    })
    way.on('error', () => socket.destroy())
    socket.on('error', () => way.destroy())
  })
  const url = `http://127.0.0.1:${await listen(t, proxy)}`
  const get = (more: Partial<FetchRequest>) =>
    httpFetch(`https://localhost:${port}/validate`, {
      body: '{}',
      sizeMax: 100,
      signal: AbortSignal.timeout(120_000),
      ...more,
    })
  t.same(await get({ proxy: { url, ca } }), { status: 200, body: 'vendor: POST' })
  t.same(asked, [`localhost:${port}`], 'the proxy sees the name, and nothing else')
  t.same(await get({ proxy: { ca } }), { status: 200, body: 'vendor: POST' }, 'an authority without a proxy')
  t.equal(asked.length, 1)
  await t.rejects(
    get({ proxy: { url } }),
    { code: 'DEPTH_ZERO_SELF_SIGNED_CERT' },
    'nobody is believed by default',
  )
  await t.rejects(get({ proxy: { url, ca }, sizeMax: 3 }), { name: 'RangeError' })

  wanted = `Basic ${Buffer.from('EMPRESA\\joão:senha: 1').toString('base64')}`
  const login = (text: string) => get({ proxy: { url, ca, login: text } })
  await t.rejects(get({ proxy: { url, ca } }), { code: 'PROXY_407' }, 'nobody said who asks')
  const error = await login('EMPRESA\\joão:wrong').catch((cause: unknown) => cause)
  t.match(error, { code: 'PROXY_407' })
  t.notMatch(inspect(error, { depth: 5 }), /wrong|RU1QUkVTQ/, 'an error that is logged has no password')
  t.same(await login('EMPRESA\\joão:senha: 1'), { status: 200, body: 'vendor: POST' })
  wanted = undefined
  await t.rejects(get({ proxy: { url: 'http://127.0.0.1:1', ca } }), { code: 'ECONNREFUSED' })
})

t.test(
  'each certificate is checked against its own host',
  { skip: !hasOpenssl && 'needs openssl' },
  async (t) => {
    const folder = t.testdir()
    const named = certificate(folder, 'DNS:vendor.test')
    const numbered = certificate(folder, 'IP:127.0.0.1')
    const local = certificate(folder, 'DNS:localhost')
    const ca = named.cert + numbered.cert + local.cert
    const vendor = (pair: typeof named) =>
      listen(
        t,
        secureServer(pair, ({ headers }, response) => response.end(headers.host)),
      )
    /** It leads every connection to that port of this machine, whatever it is asked for. */
    const proxy = (port: number, pair?: typeof named) => {
      const server: Server = pair === undefined ? plainServer() : secureServer(pair)
      server.on('connect', (_, socket: Socket) => {
        const way = connect(port, '127.0.0.1', () => {
          socket.write('HTTP/1.1 200 Connection established\r\n\r\n')
          way.pipe(socket).pipe(way)
        })
        way.on('error', () => socket.destroy())
        socket.on('error', () => way.destroy())
      })
      return listen(t, server)
    }
    const post = (target: string, url: string) =>
      httpFetch(target, {
        body: '{}',
        sizeMax: 100,
        signal: AbortSignal.timeout(120_000),
        proxy: { url, ca },
      })
    const [byName, byNumber, byLocal] = [await vendor(named), await vendor(numbered), await vendor(local)]
    const answer = { status: 200, body: 'vendor.test' }
    const wrongName = { code: 'ERR_TLS_CERT_ALTNAME_INVALID' }
    t.strictSame(
      await post('https://vendor.test/', `http://127.0.0.1:${await proxy(byName)}`),
      answer,
      'Host has no port 80',
    )
    t.strictSame(
      await post('https://vendor.test/', `https://localhost:${await proxy(byName, local)}`),
      answer,
      'a proxy with TLS',
    )
    await t.rejects(
      post('https://vendor.test/', `https://localhost:${await proxy(byName, named)}`),
      wrongName,
      "a proxy with the vendor's certificate",
    )
    t.strictSame(
      await post('https://127.0.0.1/', `http://localhost:${await proxy(byNumber)}`),
      { status: 200, body: '127.0.0.1' },
      'a vendor at an IP address',
    )
    await t.rejects(
      post('https://127.0.0.1/', `http://localhost:${await proxy(byLocal)}`),
      wrongName,
      "a vendor with the proxy's name",
    )
  },
)

t.test('the connection to a proxy that says nothing ends with the request', async (t) => {
  const proxy = createServer()
  const url = `http://127.0.0.1:${await listen(t, proxy)}`
  const abort = new AbortController()
  const asked = httpFetch('https://vendor.test/', {
    body: '{}',
    sizeMax: 100,
    signal: abort.signal,
    proxy: { url },
  })
  const [socket] = (await once(proxy, 'connection')) as [Socket]
  await once(socket, 'data')
  abort.abort()
  await Promise.all([t.rejects(asked, { name: 'AbortError' }), once(socket.resume(), 'close')])
})
