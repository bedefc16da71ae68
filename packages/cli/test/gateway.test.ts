// Needs: cluster

import { createHash, X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { type RequestOptions, request } from 'node:https'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { choosePorts } from '@tranca/dev-cluster'
import { freePorts } from '@tranca/tool/free-ports'
import t from 'tap'
import { start, until } from './kit.ts'
import { SecureCluster } from './secure-kit.ts'

t.setTimeout(800_000)

const token = 'tranca-token-of-the-test'
const sha256 = createHash('sha256').update(token).digest('hex')

await t.test('a node with listen.http serves HTTPS, and knows its callers as the cluster does', async (t) => {
  const [ports] = await choosePorts('free', 1)
  const http = `127.0.0.1:${ports!.client}`
  const cluster = await SecureCluster.start(t, 1, {
    listen: { http },
    access: { tokens: [{ name: 'erp-1', role: 'client', sha256 }] },
  })
  const { ca } = cluster.trust.tls
  const get = (path: string, options: RequestOptions = {}) =>
    new Promise<{ status: number; body: Record<string, unknown> }>((resolve, reject) => {
      const sent = request(`https://${http}${path}`, { ca, agent: false, ...options }, (answer) => {
        let text = ''
        answer.setEncoding('utf8').on('data', (more: string) => {
          text += more
        })
        answer.on('end', () => resolve({ status: answer.statusCode!, body: JSON.parse(text) }))
      })
      sent.on('error', reject).end()
    })
  await until('the gateway listens', () => get('/v1/me').then(Boolean, () => false))

  t.match(await get('/v1/status'), { status: 401, body: { type: 'unauthenticated' } })
  const authorization = `Bearer ${token}`
  t.match(await get('/v1/me', { headers: { authorization } }), { body: { name: 'erp-1', role: 'client' } })
  const { tls } = await cluster.credentials('zabbix', 'monitor')
  const own = { cert: tls!.cert, key: tls!.key } as RequestOptions
  t.match(await get('/v1/me', own), { body: { name: 'zabbix', role: 'monitor' } })
  t.match(await get('/v1/status', own), { body: { status: { role: 'leader' } } })
  t.match(await get('/v1/me', { ...own, maxVersion: 'TLSv1.2' }), { body: { name: 'zabbix' } }, 'TLS 1.2')
  const member = {
    cert: readFileSync(join(cluster.certs, 'members', 'n1.crt')),
    key: readFileSync(join(cluster.certs, 'members', 'n1.key')),
  }
  t.match(await get('/v1/me', member), { body: { role: /^monitor$/ } }, "a member's probe may only read")
  t.match(new X509Certificate(member.cert).subjectAltName, /127\.0\.0\.1/)
})

t.test('a gateway that cannot start says why in the log, and its member serves', async (t) => {
  const [peer, client, http] = (await freePorts(3)).map((port) => `127.0.0.1:${port}`)
  const members = [{ id: 1, name: 'n1', peer, client }]
  const config = { cluster: 'erp', id: 1, data: 'data', listen: { http }, members }
  const state = t.testdir({ 'node.yml': JSON.stringify(config) })
  const other = createServer((socket) => socket.destroy())
  await once(other.listen(Number(http!.split(':')[1]), '127.0.0.1'), 'listening')
  t.teardown(() => other.close())
  const member = start(['node', 'start', '-c', join(state, 'node.yml')], { state })
  try {
    await until('the member serves', () => member.stdout().includes('"msg":"serves"'))
    await until('the failure is logged', () => member.stdout().includes('the gateway cannot start'))
    t.match(member.stdout(), /EADDRINUSE.*the gateway cannot start/)
  } finally {
    member.kill('SIGTERM')
  }
  // On Windows, a signal kills a process at once.
  t.match(await member.ended, process.platform === 'win32' ? { signal: 'SIGTERM' } : { code: 0 })
})
