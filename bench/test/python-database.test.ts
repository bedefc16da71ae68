import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { startDevCluster } from '@tranca/dev-cluster'
import t from 'tap'
import { Postgres } from '../src/drill/erp/postgres.ts'
import { clientFolder, SYSTEM_PYTHON } from '../src/drill/erp/tryton/installation.ts'

t.setTimeout(600_000)

const postgres = await Postgres.open()
t.teardown(() => postgres.close())
const cluster = await startDevCluster({ directory: t.testdir(), members: 1, ports: 'free' })
t.teardown(() => cluster.close())
await cluster.whenReady()

// Both mostly wait for sessions to end.
t.jobs = 2
for (const database of ['SQLite', 'PostgreSQL']) {
  t.test(`the Python client draws numbers inside a transaction of ${database}`, async (t) => {
    const env = { ...postgres.env, TRANCA_ADDRESSES: cluster.addresses.join() }
    const args = ['-B', join(clientFolder, 'test/database_test.py'), database]
    const { stderr } = await promisify(execFile)(SYSTEM_PYTHON, args, { env })
    t.match(stderr, /^Ran [1-9]\d+ tests.*\n\nOK$/m)
  })
}
