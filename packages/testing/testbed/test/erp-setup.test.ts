// Needs: postgres
import { readFileSync } from 'node:fs'
import { connect, DeadlineError } from '@tranca/client'
import t from 'tap'
import { Postgres } from '../src/postgres.ts'
import { Rig } from '../src/rig.ts'

t.setTimeout(600_000)

t.test('PostgreSQL keeps what was committed through a restart and a crash', async (t) => {
  const postgres = await Postgres.open()
  t.teardown(() => postgres.close())
  await postgres.query('CREATE TABLE invoice (id int); INSERT INTO invoice VALUES (1)')
  await postgres.restart()
  await postgres.query('INSERT INTO invoice VALUES (2)')
  await postgres.crash()
  await t.rejects(postgres.query('SELECT 1'), { code: 'ECONNREFUSED' })
  await postgres.start()
  t.strictSame(await postgres.query('SELECT id FROM invoice ORDER BY id'), [{ id: 1 }, { id: 2 }])
})

t.test('a process that is cut off gets no answer, while another process does', async (t) => {
  const cluster = await Rig.open(t.testdir(), new AbortController().signal)
  t.teardown(() => cluster.close())
  const { ca, cert, key } = cluster.credentials
  const tls = { ca: readFileSync(ca), cert: readFileSync(cert), key: readFileSync(key) }
  const session = await connect({ addresses: cluster.addresses, namespace: 'erp', tls, ttlMs: 600_000 })
  const owner = session.owner('ana')

  cluster.proxies.cut(process.pid)
  await t.rejects(owner.lock('a', { deadlineMs: 1_000 }), DeadlineError)
  // It resolves when the gateway reports a healthy cluster.
  const { urls } = await cluster.openGateways(1)
  t.match(urls[0], /^https:/)

  cluster.proxies.heal(process.pid)
  t.type((await owner.lock('b')).token, 'number')
  await session.close()
  t.strictSame(cluster.deaths, [])
})
