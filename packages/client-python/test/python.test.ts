// Needs: kit, python, openssl
import { execFile, spawn, spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { connect, openAdmin } from '@tranca/client'
import { exampleKey, exampleOf, exampleProduct, runClient } from '@tranca/client-kit'
import { startDevCluster } from '@tranca/dev-cluster'
import { generateKeyPair } from '@tranca/license-key'
import { type Manual, todaysManual, tryOldSample } from '@tranca/tool/last-manual'
import t from 'tap'
import { contractFile, contractText, dialectsFile, dialectsText } from './contract.ts'

const folder = fileURLToPath(new URL('../../test/', import.meta.url))
const hasPython = spawnSync('python3', ['--version']).status === 0
const skip = hasPython ? false : 'python3 is not installed here'

t.setTimeout(800_000)

t.test('the constants of the client are those of the protocol', async (t) => {
  t.ok(contractFile() === contractText(), 'npm run contract -w @tranca/client-python writes them anew')
  t.ok(dialectsFile() === dialectsText(), 'and the SQL of the dialects')
})

t.test('the client reads the golden vectors, and does what its README says', { skip }, async (t) => {
  const vendor = generateKeyPair()
  const directory = t.testdir({ 'vendor.pem': vendor.publicKeyPem })
  const cluster = await startDevCluster({
    directory: `${directory}/nodes`,
    members: 1,
    ports: 'free',
    vendorPublicKey: `${directory}/vendor.pem`,
  })
  t.teardown(() => cluster.close())
  await cluster.whenReady()
  const admin = openAdmin(cluster.addresses, { deadlineMs: 60_000 })
  await admin.request({ op: 'key.install', file: exampleKey(vendor.privateKeyPem) })
  await admin.close()
  // These names have another order by code points.
  const other = await connect({ addresses: cluster.addresses, namespace: 'leases' })
  await other.lockLease(['\uff21', '\u{1f512}'], { key: 'of TypeScript' }).acquire(3_600_000)
  await other.lockLease(['lost', 'rest'], { key: 'broken' }).acquire(3_600_000)
  await other.request({ op: 'holding.forceRelease', kind: 'lock', name: 'lost', reason: 'test' })
  await other.close()
  const env = {
    ...process.env,
    PYTHONDONTWRITEBYTECODE: '1',
    TRANCA_ADDRESSES: cluster.addresses.join(),
    TRANCA_PRODUCT: String(exampleProduct),
  }
  const child = spawn(
    'python3',
    [
      '-m',
      'unittest',
      'unit_test',
      'holder_test',
      'handles_test',
      'confirmations_test',
      'connector_test',
      'lock_rules_test',
      'number_rules_test',
      'memory_contract_test',
    ],
    {
      cwd: folder,
      env,
      stdio: ['ignore', 'pipe', 'pipe'],
    },
  )
  let said = ''
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk) => {
      said += chunk
    })
  }
  t.equal(await new Promise((resolve) => child.once('close', resolve)), 0, said)
  t.notMatch(said, /skipped/)
  const example = (manual: Manual, page = 'README.md') =>
    exampleOf(manual(`packages/client-python/${page}`), 'python', cluster.addresses)
  const options = { cwd: directory, env: { ...env, PYTHONPATH: `${folder}..` }, timeout: 600_000 }
  const run = async (code: string) => (await promisify(execFile)('python3', ['-c', code], options)).stdout
  for (const page of ['README.md', 'README.pt-BR.md']) {
    t.match(await run(example(todaysManual, page)), /^\S+ 000000001\n\D+ 000000001\n$/, page)
  }
  await tryOldSample(t, 'python-readme', example, async (t, code) => {
    t.match(await run(code), /^\S+ (\d{9})\n\D+ \1\n$/)
  })
})

t.test('TLS files are read for each connection, and an error says why', { skip }, async (t) => {
  const directory = t.testdir()
  const cluster = await startDevCluster({ directory, members: 1, ports: 'free', tls: true })
  t.teardown(() => cluster.close())
  await cluster.whenReady()
  const { ca, client } = cluster.tls!
  const script = `
import os, shutil, sys, tranca
address, ca, cert, key = sys.argv[1:]
shutil.copy(cert, "ca.pem")
files = tranca.tls("ca.pem", cert, key)
try:
    tranca.connect(address, "test", tls=files, patience_ms=2000)
except tranca.Unreachable as error:
    print("CERTIFICATE_VERIFY_FAILED" in error.detail["addresses"][address])
connector = tranca.Connector(address, "test", tls=files)
shutil.copy(ca, "ca.pem")
first = connector.client()
connector.close()
os.remove("ca.pem")
print(connector.client().session > first.session)
`
  const args = ['-B', '-c', script, cluster.addresses[0]!, ca, client.cert, client.key]
  const options = { cwd: directory, env: { ...process.env, PYTHONPATH: `${folder}..` } }
  t.equal((await promisify(execFile)('python3', args, options)).stdout, 'True\nTrue\n')
})

t.test('the client passes the client kit', { skip }, async (t) => {
  for (const { scenario, verdict, seen } of await runClient(`python3 -B ${folder}driver.py`)) {
    t.equal(verdict, 'passed', `${scenario.name}: ${scenario.expects}; seen: ${seen}`)
  }
})
