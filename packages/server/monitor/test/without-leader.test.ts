// Needs: cluster
import { openAdmin, withSession } from '@tranca/client'
import { startDevCluster } from '@tranca/dev-cluster'
import { openGateway } from '@tranca/gateway'
import { until } from '@tranca/tool/until'
import t from 'tap'
import { hashPassword, monitorOptions, people } from '../src/server/index.ts'

const password = 'uma senha comprida'

t.test('without a leader a local user may look, until a leader confirms or ends the sign-in', async (t) => {
  const cluster = await startDevCluster({
    directory: t.testdir(),
    fresh: true,
    ports: 'free',
    tls: true,
    checkpoint: { entries: 1 },
  })
  t.teardown(() => cluster.close())
  await cluster.whenReady()
  const { addresses, network } = cluster
  const options = { ...network, addresses, namespace: 'production' }
  const hash = await hashPassword(password)
  await withSession(options, async (session) => {
    for (const name of ['ana', 'rui', 'eva'])
      await session.request({ op: 'user.set', name, role: 'admin', password: hash })
  })
  // The member that leads now will miss the removal. After its restart, it knows the users of its last checkpoint.
  const { name: behind } = await cluster.leader()
  const others = ['n1', 'n2', 'n3'].filter((name) => name !== behind)
  await cluster.stop(behind)
  await withSession(options, (session) => session.request({ op: 'user.remove', name: 'rui' }))
  await Promise.all(others.map((name) => cluster.kill(name)))
  await cluster.restart(behind)
  const admin = openAdmin(addresses, network)
  t.teardown(() => admin.close())
  await until('the member', async () => (await admin.statusOfAll()).some(({ ok }) => ok))

  const gateway = await openGateway({
    listen: '127.0.0.1:0',
    cluster: { nodes: addresses, tls: network.tls },
    ...monitorOptions(),
    people,
  })
  t.teardown(() => gateway.close())
  const ask = async (path: string, headers: object, body?: object) => {
    const response = await fetch(gateway.url + path, {
      headers: { 'content-type': 'application/json', ...headers },
      ...(body && { method: 'POST', body: JSON.stringify(body) }),
    })
    const { role, isProvisional, page } = await response.json()
    const cookie = response.headers.get('set-cookie')?.split(';')[0]
    return { status: response.status, me: { role, isProvisional }, headers: { cookie, 'tranca-page': page } }
  }
  const signIn = (name: string, typed: string = password) => ask('/v1/sign-in', {}, { name, password: typed })
  const [ana, rui, ...wrong] = await Promise.all([
    signIn('ana'),
    signIn('rui'),
    signIn('nobody'),
    ...Array.from({ length: 5 }, () => signIn('eva', 'wrong')),
  ])
  t.strictSame(ana.me, { role: 'monitor', isProvisional: true })
  t.strictSame(rui.me, ana.me, 'this member cannot know of the removal')
  t.strictSame(
    wrong.map(({ status }) => status),
    Array(6).fill(401),
  )
  t.equal((await signIn('eva')).status, 429, 'the limit on attempts holds')
  t.equal((await ask('/v1/sign-ins', ana.headers)).status, 403, 'not an administrator yet')

  await cluster.restart(others[0]!)
  await cluster.leader()
  const remove = { op: 'user.remove', name: 'eva' }
  t.equal((await ask('/v1/monitor/command', rui.headers, remove)).status, 401, 'the removed user is out')
  await until('the role of ana', async () => (await ask('/v1/me', ana.headers)).me.isProvisional !== true)
  t.equal((await ask('/v1/monitor/command', ana.headers, remove)).status, 200)
})
