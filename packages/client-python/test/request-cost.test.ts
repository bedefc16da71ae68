// Needs: postgres, frameworks
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { openAdmin } from '@tranca/client'
import { exampleKey, exampleProduct } from '@tranca/client-kit'
import { startDevCluster } from '@tranca/dev-cluster'
import { generateKeyPair } from '@tranca/license-key'
import { Postgres } from '@tranca/testbed/postgres'
import t from 'tap'

t.setTimeout(300_000)

t.test("the guide's whole request makes at most four Raft entries in Python", async (t) => {
  const postgres = await Postgres.open()
  t.teardown(() => postgres.close())
  const vendor = generateKeyPair()
  const directory = t.testdir({ 'vendor.pem': vendor.publicKeyPem })
  const cluster = await startDevCluster({
    directory: join(directory, 'nodes'),
    members: 1,
    ports: 'free',
    vendorPublicKey: join(directory, 'vendor.pem'),
  })
  t.teardown(() => cluster.close())
  await cluster.whenReady()
  const admin = openAdmin(cluster.addresses, { deadlineMs: 60_000 })
  await admin.request({ op: 'key.install', file: exampleKey(vendor.privateKeyPem) })
  await admin.close()

  const env = {
    ...postgres.env,
    TRANCA_ADDRESSES: cluster.addresses.join(),
    TRANCA_PRODUCT: String(exampleProduct),
  }
  const python = join(process.env.TRANCA_FRAMEWORKS ?? '', 'python')
  const file = fileURLToPath(new URL('../../test/request_cost_test.py', import.meta.url))
  const { stderr } = await promisify(execFile)(python, ['-B', file], { env })
  t.match(stderr, /^Ran 2 tests.*\n\nOK$/m)
})
