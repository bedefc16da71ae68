// Needs: time
import { once } from 'node:events'
import type { ServerResponse } from 'node:http'
import { connect as dial } from 'node:net'
import { connect } from '@tranca/client'
import { exampleLicense } from '@tranca/license-key/example'
import t from 'tap'
import { startGate } from './gate-kit.ts'

t.setTimeout(800_000)

await t.test('a request that loses its unit is stopped, at the caller and at the service', async (t) => {
  const { gate, place, service } = await startGate(t)
  const admin = await connect({ addresses: place.address, namespace: 'erp', client: 'admin' })
  t.teardown(() => admin.close())
  const reason = 'somebody else needs it'
  const latest = async () => (await admin.request({ op: 'license.grants', latest: true })).grants[0]!
  const force = async () =>
    admin.request({ op: 'license.forceRelease', grant: (await latest()).grant, reason })
  const endSession = async () =>
    admin.request({ op: 'session.end', session: (await latest()).session, reason })
  const begin = async (path: string) => {
    const answer = fetch(gate.url + path, { method: 'POST' })
    const [, response] = (await once(service, 'request')) as [unknown, ServerResponse]
    return { answer, response, closed: once(response, 'close') }
  }
  const cases = [
    ['/rest/slow', force, 'forced'],
    ['/rest/desk/slow', force, 'forced'],
    ['/rest/desk/slow', endSession, 'sessionLost'],
  ] as const
  for (const [path, take, why] of cases) {
    const { answer, closed } = await begin(path)
    await take()
    t.has(await (await answer).json(), { status: 503, type: 'licenseLost', reason: why }, path)
    await closed
  }

  const { answer, response, closed } = await begin('/rest/slow')
  response.write('the first half')
  const begun = await answer
  await force()
  await t.rejects(begun.text(), 'an answer that has begun breaks off')
  await closed

  const socket = dial(Number(new URL(gate.url).port), '127.0.0.1').on('error', () => undefined)
  socket.write('GET /rest HTTP/1.1\r\nhost: a\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n')
  t.match(String(await once(socket, 'data')), /^HTTP\/1.1 101/)
  await Promise.all([new Promise((resolve) => socket.on('close', resolve)), force()])
  t.equal((await fetch(`${gate.url}/rest/desk`)).status, 201, 'the next request gets a new unit')
})

const [LIGHT, WEB, ON_DEMAND] = [4_004, 4_001, 4_177]
const seats = (id: number) =>
  ({ id, name: `P${id}`, nature: 'concurrent', quantity: 6, consumerKey: [] }) as const
const onDemand = {
  id: ON_DEMAND,
  name: 'HR',
  nature: 'onDemand',
  metric: 'employees',
  quantity: 100,
} as const
const feature = (id: string, ...products: number[]) => ({ id, name: id, products })
const hr = feature('hr', ON_DEMAND, LIGHT)

for (const [title, product, stateless, products, features] of [
  ['its own list', WEB, true, [], [hr, feature('rest.module7', ON_DEMAND, WEB)]],
  ['its on-demand product', ON_DEMAND, true, [onDemand], [hr, feature('webservices', WEB)]],
  ['the web-service product', WEB, false, [], [hr, feature('webservices', WEB)]],
] as const) {
  await t.test(`a web service of a module takes no seat of people: ${title}`, async (t) => {
    const modules = [{ id: 7, name: 'Payroll', group: 'people', feature: 'hr' }]
    const key = exampleLicense({ products: [seats(LIGHT), seats(WEB), ...products], features, modules })
    const { gate, admin, service } = await startGate(t, { feature: undefined, module: 7, stateless }, {}, key)
    const answer = fetch(`${gate.url}/rest/slow`, { method: 'POST' })
    const [, response] = (await once(service, 'request')) as [unknown, ServerResponse]
    const { grants } = await admin.request({ op: 'license.grants' })
    t.strictSame(
      grants.map((grant) => grant.product),
      [product],
    )
    response.end()
    t.equal((await answer).status, 200)
  })
}
