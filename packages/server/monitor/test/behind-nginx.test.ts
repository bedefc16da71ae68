// Needs: cluster, nginx
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { connect } from '@tranca/client'
import { startDevCluster } from '@tranca/dev-cluster'
import { openGateway } from '@tranca/gateway'
import { certificateFiles } from '@tranca/http'
import { ask, begin, makeCertificate, nginxBlockOf, startNginx } from '@tranca/http/testing'
import { freePorts } from '@tranca/tool/free-ports'
import t from 'tap'
import { hashPassword, monitorOptions, monitorSites, people } from '../src/server/index.ts'

// Gateway and monitor behind the nginx block of docs/http.md, with the headers that a browser sends.

t.setTimeout(800_000)

const cluster = await startDevCluster({ directory: t.testdir(), members: 1, ports: 'free' })
t.teardown(() => cluster.close())
await cluster.whenReady()
const password = 'uma senha comprida'
const session = await connect({ addresses: cluster.addresses, namespace: 'erp', client: 'test' })
t.teardown(() => session.close())
await session.request({ op: 'user.set', name: 'ana', role: 'admin', password: await hashPassword(password) })
const gateway = await openGateway({
  listen: '127.0.0.1:0',
  cluster: { nodes: cluster.addresses },
  credentials: certificateFiles(makeCertificate(t), (line) => t.fail(line)),
  sites: monitorSites,
  people,
  ...monitorOptions(),
})
t.teardown(() => gateway.close())
const [port] = await freePorts(1)
const { url, ca } = await startNginx(t, nginxBlockOf('http.md'), port!, gateway.url)

function post(path: string, body: object, more: object = {}, localAddress = '127.0.0.1') {
  const headers = {
    origin: url,
    'sec-fetch-site': 'same-origin',
    'content-type': 'application/json',
    ...more,
  }
  return ask(url + path, { method: 'POST', ca, headers, localAddress, body: JSON.stringify(body) })
}

await t.test('a person opens the monitor, signs in, exports a list and signs out', async (t) => {
  t.match((await ask(`${url}/monitor/`, { ca })).body, /<script/)
  const { status, headers, body } = await post('/v1/sign-in', { name: 'ana', password })
  t.equal(status, 200)
  const [cookie] = headers['set-cookie']![0]!.split(';')
  t.match(headers['set-cookie']![0], /; Secure/)
  const list = await ask(`${url}/v1/monitor/products?format=csv`, { ca, headers: { cookie } })
  t.strictSame([list.status, list.headers['content-type']], [200, 'text/csv; charset=utf-8'])
  t.equal((await post('/v1/sign-out', {}, { cookie, 'tranca-page': JSON.parse(body).page })).status, 204)
  t.equal(
    (await post('/v1/sign-in', { name: 'ana', password }, { origin: 'https://other.example' })).status,
    403,
  )
})

await t.test('wrong passwords count for the address of the browser, whatever it claims', async (t) => {
  const left = async (from: string, claimed: string) => {
    const { body } = await post(
      '/v1/sign-in',
      { name: 'rui', password },
      { 'x-forwarded-for': claimed },
      from,
    )
    return JSON.parse(body).attemptsLeft
  }
  t.equal(await left('127.0.0.1', '192.0.2.1'), 4)
  t.equal(await left('127.0.0.1', '192.0.2.2'), 3)
  t.equal(await left('127.0.0.2', '192.0.2.1'), 4)
})

await t.test('a program takes a lock, and a stream that stays open is not held back', async (t) => {
  const events = await begin(`${url}/v1/events?namespace=erp`, { ca })
  t.teardown(() => events.destroy())
  const opened = await post('/v1/sessions', { namespace: 'erp', client: 'app' })
  const headers = {
    'tranca-session': JSON.parse(opened.body).session,
    'tranca-owner': 'ana',
    'idempotency-key': randomUUID(),
  }
  t.equal((await post('/v1/locks', { names: ['SA1/000001'] }, headers)).status, 200)
  t.match(String((await once(events, 'data'))[0]), /^retry: /)
})
