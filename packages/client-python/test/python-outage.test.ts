// Needs: cluster, python, time
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { outageLines, runThroughOutage } from '@tranca/testbed/outage'
import t from 'tap'

const folder = fileURLToPath(new URL('../../', import.meta.url))

t.setTimeout(300_000)

t.test(
  'an application starts without the cluster, and gets licenses from the gateway in an outage',
  async (t) => {
    const directory = t.testdir()
    const command = ['python3', '-B', join(folder, 'test/outage.py'), join(directory, 'erp.db')]
    t.strictSame(
      await runThroughOutage(directory, command, { env: { PYTHONPATH: folder }, tls: true }),
      outageLines,
    )
  },
)
