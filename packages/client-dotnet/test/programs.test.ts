// Needs: kit, dotnet
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { openAdmin } from '@tranca/client'
import { kitKey, programCount, runPrograms } from '@tranca/client-kit'
import { startDevCluster } from '@tranca/dev-cluster'
import { openGateway } from '@tranca/gateway'
import { generateKeyPair } from '@tranca/license-key'
import { testSeed } from '@tranca/tool/random'
import t from 'tap'
import { compilers } from './compilers.ts'

t.setTimeout(3_600_000)

const vendor = generateKeyPair()
const directory = t.testdir({ 'vendor.pem': vendor.publicKeyPem })
const vendorPublicKey = join(directory, 'vendor.pem')
const cluster = await startDevCluster({ directory, members: 1, ports: 'free', vendorPublicKey })
t.teardown(() => cluster.close())
await cluster.whenReady()
const admin = openAdmin(cluster.addresses)
await admin.request({ op: 'key.install', file: kitKey(vendor.privateKeyPem) })
await admin.close()
const gateway = await openGateway({ listen: '127.0.0.1:0', cluster: { nodes: cluster.addresses } })
t.teardown(() => gateway.close())

function search(...command: string[]): Promise<string | undefined> {
  const options = { gateway: gateway.url, seed: testSeed(), runs: programCount(40) }
  return runPrograms(command.map((word) => `'${word}'`).join(' '), options)
}

t.test('generated programs are right over plain HTTP', async (t) => {
  t.equal(
    await search(process.execPath, fileURLToPath(new URL('http-programs.js', import.meta.url))),
    undefined,
  )
})

for (const { name, missing, compile } of compilers) {
  t.test(`generated programs are right with ${name}`, { skip: missing ?? false }, async (t) => {
    const sources = ['Entry.cs', 'Programs.cs'].map((file) =>
      fileURLToPath(new URL(`../../test/${file}`, import.meta.url)),
    )
    t.equal(await search(...(await compile(t.testdir(), sources)), 'Programs'), undefined)
  })
}
