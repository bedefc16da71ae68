// Needs: python, databases, frameworks, time
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { startDevCluster } from '@tranca/dev-cluster'
import { clientFolder, SYSTEM_PYTHON } from '@tranca/testbed/erp/tryton/installation'
import { MariaDb } from '@tranca/testbed/mariadb'
import { Postgres } from '@tranca/testbed/postgres'
import t from 'tap'

t.setTimeout(600_000)

const [postgres, mariadb] = await Promise.all([
  Postgres.open(),
  MariaDb.open({ 'transaction-isolation': 'READ-UNCOMMITTED' }),
])
t.teardown(() => Promise.all([postgres.close(), mariadb.close()]))
const cluster = await startDevCluster({ directory: t.testdir(), members: 1, ports: 'free' })
t.teardown(() => cluster.close())
await cluster.whenReady()

// They mostly wait for sessions to end.
t.jobs = 3
for (const database of ['SQLite', 'PostgreSQL', 'MariaDB']) {
  t.test(`the Python client draws numbers inside a transaction of ${database}`, async (t) => {
    const env = { ...postgres.env, ...mariadb.env, TRANCA_ADDRESSES: cluster.addresses.join() }
    const args = ['-B', join(clientFolder, 'test/database_test.py'), database]
    const { stderr } = await promisify(execFile)(SYSTEM_PYTHON, args, { env })
    t.match(stderr, /^Ran [1-9]\d+ tests.*\n\nOK$/m)
  })
}

t.test(
  "the Python client draws numbers in SQLAlchemy's AsyncSession, and does not block the loop",
  async (t) => {
    await postgres.query('CREATE DATABASE tasks')
    const url = 'postgresql+psycopg:///tasks'
    const env = { ...postgres.env, TRANCA_ADDRESSES: cluster.addresses.join(), TRANCA_DATABASE_URL: url }
    const python = join(process.env.TRANCA_FRAMEWORKS ?? '', 'python')
    const args = ['-B', join(clientFolder, 'test/async_session_test.py')]
    const { stderr } = await promisify(execFile)(python, args, { env })
    t.match(stderr, /^Ran [1-9]\d* tests.*\n\nOK$/m)
  },
)

for (const [age, python] of [
  ['oldest', SYSTEM_PYTHON],
  ['latest', join(process.env.TRANCA_FRAMEWORKS ?? '', 'python')],
] as const) {
  t.test(`locks and views work with the ${age} Django and SQLAlchemy`, async (t) => {
    const env = { TRANCA_ADDRESSES: cluster.addresses.join() }
    for (const file of ['framework_locks_test.py', 'django_site_test.py']) {
      const args = ['-B', join(clientFolder, 'test', file)]
      const { stderr } = await promisify(execFile)(python, args, { env, timeout: 300_000 })
      t.match(stderr, /^Ran [1-9]\d* tests.*\n\nOK$/m)
    }
  })
}

t.test('under gevent the Python client works, and warns of calls that block', async (t) => {
  const script = `
from gevent import monkey, joinall, spawn
monkey.patch_all()
import sys, tranca
def work(at):
    with client.owner("one").lock("a") as lock:
        return lock.token
with tranca.connect(sys.argv[1], "gevent") as client:
    print(len({task.value for task in joinall([spawn(work, at) for at in range(20)], raise_error=True)}))
`
  const args = ['-B', '-c', script, cluster.addresses.join()]
  const { stdout, stderr } = await promisify(execFile)(SYSTEM_PYTHON, args, { cwd: clientFolder })
  t.equal(stdout, '20\n')
  t.match(stderr, /^<string>:8: RuntimeWarning: gevent has replaced threads/)
})

t.test('under freezegun the Python client keeps real time', async (t) => {
  const env = { TRANCA_ADDRESSES: cluster.addresses.join() }
  const args = ['-B', join(clientFolder, 'test/frozen_time_test.py')]
  const { stderr } = await promisify(execFile)(SYSTEM_PYTHON, args, { env, timeout: 300_000 })
  t.match(stderr, /^Ran [1-9]\d* tests.*\n\nOK$/m)
})
