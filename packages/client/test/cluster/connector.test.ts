// Needs: postgres, time
import { fileURLToPath } from 'node:url'
import { Connector } from '@tranca/client'
import { outageLines, runThroughOutage } from '@tranca/testbed/outage'
import { Postgres } from '@tranca/testbed/postgres'
import { freePorts } from '@tranca/tool/free-ports'
import t from 'tap'

t.setTimeout(300_000)

await t.test('an application starts without the cluster, and goes on after an outage', async (t) => {
  const postgres = await Postgres.open()
  t.teardown(() => postgres.close())
  const program = fileURLToPath(new URL('outage-program.js', import.meta.url))
  t.strictSame(
    await runThroughOutage(t.testdir(), [process.execPath, program], { env: postgres.env }),
    outageLines,
  )
})

await t.test('a call without a session names the cause of its end', async (t) => {
  const address = `127.0.0.1:${(await freePorts(1))[0]}`
  const options = {
    addresses: address,
    namespace: 'n',
    patienceMs: 50,
    failFast: false,
    limits: { outstandingMax: 1 },
  }
  const tranca = new Connector(options)
  t.teardown(() => tranca.close())
  const user = tranca.owner('u')
  await t.rejects(user.lock('a'), { code: 'unreachable', message: new RegExp(`50 ms \\(${address}: .+\\)`) })
  await t.rejects(user.lock('a', { deadlineMs: 5 }), { code: 'deadline' })
  await t.rejects(user.lock('a', { signal: AbortSignal.abort() }), { code: 'aborted' })
  const waiting = t.rejects(user.license(1), { code: 'closed' })
  await t.rejects(user.lock('b'), { code: 'outstandingExceeded' })
  await tranca.close()
  await waiting
  t.throws(() => new Connector({ ...options, patienceMs: -1 }), /patienceMs: -1 given/)
})
