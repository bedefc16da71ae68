// Needs: cluster, git
// Real members and libraries from before 0.6.0, built from the history of this checkout, meet this version.
import { execFile } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import * as Client from '@tranca/client'
import * as DevClusters from '@tranca/dev-cluster'
import { featureLevel, levelMin } from '@tranca/protocol'
import { releases as table } from '@tranca/tool/internal/releases'
import { until } from '@tranca/tool/until'
import t from 'tap'
import { binOf, buildRelease, clientOf, releases } from '../src/earlier-build.ts'
import { issueBenchKey, products } from '../src/license-key.ts'
import { SoftHardlocks } from '../src/soft-hardlocks.ts'

const load = (file: string) => import(pathToFileURL(file).href)
const patience = { timeoutMs: 120_000 }
const spec = { kind: 'gapless', digits: 'decimal', width: 6, start: '000001' } as const
const upgradeTheLibrary = {
  code: 'invalid',
  detail: { expected: /0\.6\.0 or newer: upgrade the Tranca library/ },
}

/** Runs this build's command line. */
function tranca(...args: string[]): Promise<{ code: unknown; stdout: string }> {
  const bin = binOf(join(import.meta.dirname, '../../../../..'))
  return new Promise((resolve) =>
    execFile(process.execPath, [bin, ...args], (error, stdout) =>
      resolve({ code: error?.code ?? 0, stdout }),
    ),
  )
}

await t.test(
  'a cluster of the first release, with TLS, is killed and starts with this version',
  async (t) => {
    const first = await buildRelease(releases.first)
    const oldClient = (await load(clientOf(first))) as typeof Client
    const oldClusters = (await load(
      join(first, 'packages/cli/dist/src/dev-cluster.js'),
    )) as typeof DevClusters
    const options = { directory: join(t.testdir(), 'cluster'), ports: 'free', tls: true } as const
    let cluster = await oldClusters.startDevCluster(options)
    t.teardown(() => cluster.close())
    await cluster.whenReady(patience)
    const erp = { addresses: cluster.addresses, ...cluster.network, namespace: 'erp', ttlMs: 600_000 }
    const session = await oldClient.connect(erp)
    await session.owner('ana').lock('SA1')
    const invoices = session.owner('ana').sequence('nf', { spec })
    await (await invoices.reserve()).confirm()
    await invoices.reserve()

    for (const { name } of cluster.members) await cluster.kill(name)
    await cluster.close()
    await session.close({ deadlineMs: 1 }).catch(() => {})
    cluster = await DevClusters.startDevCluster(options)
    await cluster.whenReady(patience)

    await t.rejects(oldClient.connect(erp), upgradeTheLibrary)
    const today = await Client.connect(erp)
    t.equal((await today.owner('bia').sequence('nf').reserve()).value, '000003')
    await t.rejects(today.owner('bia').lock('SA1', { waitMs: 0 }), { code: 'held' })
    await today.close()
  },
)

// TRANCA_RELEASE names another one.
const { version, commit } = table.findLast(({ version, level }) =>
  process.env.TRANCA_RELEASE ? version === process.env.TRANCA_RELEASE : level < levelMin,
)!

await t.test(
  `members of ${version} with hardlocks outlive an upgraded one, and are killed under load`,
  async (t) => {
    const old = await buildRelease(commit)
    const oldClient = (await load(clientOf(old))) as typeof Client
    const exits: string[] = []
    const hardlocks = new SoftHardlocks(['n1', 'n2', 'n3'], join(t.testdir(), 'hardlocks'))
    const key = issueBenchKey(Date.now(), hardlocks.consent)
    const vendorPublicKey = join(t.testdirName, 'vendor-public.pem')
    writeFileSync(vendorPublicKey, key.publicKeyPem)
    const cluster = await DevClusters.startDevCluster({
      directory: join(t.testdirName, 'cluster'),
      tls: true,
      vendorPublicKey,
      hardlockFolder: (member) => hardlocks.folderOf(member),
      ports: 'free',
      bin: binOf(old),
      onExit: ({ name }, _, isExpected) => void (isExpected || exits.push(name)),
    })
    t.teardown(() => cluster.close())
    await cluster.whenReady(patience)
    const { addresses, network } = cluster
    const { ca, admin: certificate } = cluster.tls!
    const access = [
      '--addresses',
      addresses.join(),
      '--ca',
      ca,
      '--cert',
      certificate.cert,
      '--key',
      certificate.key,
    ]
    const oldAdmin = oldClient.openAdmin(addresses, { ...network, deadlineMs: patience.timeoutMs })
    await oldAdmin
      .request({ op: 'key.install', file: key.keyFile, force: true })
      .finally(() => oldAdmin.close())
    const erp = { addresses, ...network, namespace: 'erp', ttlMs: 600_000 }
    const upgrade = async (name: string) => {
      await cluster.kill(name)
      cluster.use(name, undefined)
      await cluster.restart(name)
    }
    const logOf = (name: string) => readFileSync(cluster.member(name).log, 'utf8')

    const check = await tranca('upgrade', 'check', ...access, '-o', 'json')
    t.match(check, { code: 1, stdout: /"upgradeStopAll"/ })
    await t.rejects(Client.connect(erp), { code: 'levelTooLow' }, "today's library refuses these members")

    // Each clerk confirms two numbers of three, and gives the third back. Its last request is cut off.
    const session = await oldClient.connect(erp)
    t.teardown(() => session.close({ deadlineMs: 1 }).catch(() => {}))
    const confirmed: number[] = []
    const unsure = new Set<number>()
    const clerks = Array.from({ length: 8 }, async (_, clerk) => {
      const invoices = session.owner(`clerk ${clerk}`).sequence('nf', { spec })
      for (let turn = 0; ; turn++) {
        const number = await invoices.reserve()
        if (turn % 3 === 2) await number.rollback()
        else {
          unsure.add(Number(number.value))
          await number.confirm()
          unsure.delete(Number(number.value))
          confirmed.push(Number(number.value))
        }
      }
    })
    const ends = Promise.allSettled(clerks)
    const moreInvoices = (from = confirmed.length) =>
      until('more invoices', () => confirmed.length > from + 200)
    await moreInvoices()

    await upgrade('n1')
    await until('n2 has heard the refusal', () =>
      /stop all members, install the new release/.test(logOf('n2')),
    )
    await moreInvoices()
    t.strictSame(exits, [], 'the old majority goes on')

    await Promise.all(['n2', 'n3'].map((name) => cluster.kill(name)))
    await cluster.restart('n3')
    await upgrade('n2')
    t.match(await ends, Array(8).fill({ reason: { code: 'sessionLost' } }), 'the old program gets no answer')
    await t.rejects(oldClient.connect({ ...erp, addresses: addresses.slice(0, 2) }), upgradeTheLibrary)
    const doctor = await tranca('doctor', ...access)
    t.match(
      doctor.stdout.replace(/\s+/g, ' '),
      /'n3' runs a release before 0\.6\.0/,
      'a forgotten member is named',
    )
    t.strictSame(exits, [], 'and keeps running')

    await upgrade('n3')
    await cluster.whenReady(patience)
    const admin = Client.openAdmin(addresses, { ...network, deadlineMs: patience.timeoutMs })
    t.teardown(() => admin.close())
    const today = await Client.connect(erp)
    await today.request({ op: 'session.end', session: session.id, reason: 'upgrade' })
    const grant = await today.owner('bia').license(products.users, { user: 'bia' })
    t.equal(grant.status, 'inUse', 'the leader has proved its hardlock')
    const issued = [...confirmed]
    const last = Math.max(...confirmed, ...unsure) + 20
    while (issued.at(-1)! < last) {
      const number = await today.owner('bia').sequence('nf').reserve()
      await number.confirm()
      issued.push(Number(number.value))
    }
    await today.close()
    t.equal(new Set(issued).size, issued.length, `none of ${issued.length} numbers comes twice`)
    const missing = Array.from({ length: last }, (_, at) => at + 1).filter((one) => !issued.includes(one))
    t.strictSame(
      missing.filter((one) => !unsure.has(one)),
      [],
      'none is missing, unless its confirmation was cut off',
    )
    const hashes = await until('a checkpoint of all members at the new level', async () => {
      const all = await Promise.all(
        addresses.map(async (address) => (await admin.ask(address, 'status')).status),
      )
      const isEven = all.every(
        (one) => one.featureLevel === featureLevel && one.hash?.index === all[0]!.hash?.index,
      )
      return isEven && all.map(({ hash }) => hash?.digest)
    })
    t.equal(new Set(hashes).size, 1)
    t.strictSame(exits, [])
  },
)
