// Needs: kit, java, databases, openssl, time
import { execFile, spawnSync } from 'node:child_process'
import { existsSync, readdirSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { connect, openAdmin } from '@tranca/client'
import { exampleKey, exampleOf, exampleProduct, runClient } from '@tranca/client-kit'
import { startDevCluster } from '@tranca/dev-cluster'
import { generateKeyPair } from '@tranca/license-key'
import { MariaDb } from '@tranca/testbed/mariadb'
import { outageLines, runThroughOutage } from '@tranca/testbed/outage'
import { Postgres } from '@tranca/testbed/postgres'
import { type Manual, todaysManual, tryOldSample } from '@tranca/tool/last-manual'
import t from 'tap'
import { staleResources } from './contract.ts'

const packageRoot = fileURLToPath(new URL('../../', import.meta.url))
const golden = fileURLToPath(new URL('../../../shared/protocol/testdata/golden.json', import.meta.url))
// As Debian installs them.
const driver = '/usr/share/java/postgresql.jar'
const spring = ['core', 'beans', 'jdbc', 'transaction'].map((name) => `spring3-${name}`)
const databases = ['mariadb-java-client', 'h2', 'HikariCP', 'slf4j-api', 'slf4j-nop', 'commons-logging']
const jars = ['gson', 'junit4', 'hamcrest', ...databases, ...spring]
const libraries = [...jars.map((name) => `/usr/share/java/${name}.jar`), driver]
const java21 = process.env.TRANCA_JAVA21
const hasJava = spawnSync('javac', ['-version']).status === 0 && libraries.every((path) => existsSync(path))
const skip = hasJava ? false : 'javac and the libraries of the tests are not installed here'
/** Short programs: the compiler for long runs costs more than it gives. */
const quick = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC']
const run = promisify(execFile)
/** Clusters may have these names, though they are no host names. */
const oddNames = ['erp_prod', 'erp-', 'erp.', 'e'.repeat(64)]

t.setTimeout(800_000)

const classes = hasJava ? await compile(t.testdir()) : ''
const classPath = ['-cp', [classes, ...libraries].join(':')]

t.test('the resources of the client are those of the protocol and the dialects', async (t) => {
  t.strictSame(staleResources(), [], 'npm run contract -w @tranca/client-java writes them anew')
})

t.test('the client reads the golden vectors, and does what its pages say', { skip }, async (t) => {
  const vendor = generateKeyPair()
  // Nobody listens at the first address.
  const hosts = '127.0.0.2 members.test\n127.0.0.1 members.test\n'
  const directory = t.testdir({ 'vendor.pem': vendor.publicKeyPem, hosts })
  const start = (name: string, tls: boolean) =>
    startDevCluster({
      directory: join(directory, name),
      members: 1,
      ports: 'free',
      vendorPublicKey: `${directory}/vendor.pem`,
      tls,
    })
  const cluster = await start('tls', true)
  t.teardown(() => cluster.close())
  await cluster.whenReady()
  const admin = openAdmin(cluster.addresses, { ...cluster.network, deadlineMs: 60_000 })
  await admin.request({ op: 'key.install', file: exampleKey(vendor.privateKeyPem) })
  await admin.close()
  const clerk = await connect({ addresses: cluster.addresses, namespace: 'java', ...cluster.network })
  const spec = { kind: 'gapless', digits: 'decimal', width: 6, start: '000001' } as const
  await (await clerk.owner('clerk').sequence('ft', { company: '01', spec }).reserve()).rollback()
  await clerk.request({ op: 'sequence.configure', name: 'ft', chained: true })
  const ranges = [
    { prefix: 'B', from: '000201', to: '000300', validFrom: '2020-01-01', validUntil: '2999-12-31' },
  ]
  const padded = { owner: 'clerk', name: 'padded', scope: { company: '01', branch: '01' }, spec }
  await clerk.request({ op: 'sequence.authorize', ...padded, ranges, reason: 'a permit' })
  await clerk.close()
  const { ca, client } = cluster.tls!
  const tls = { caFile: ca, certFile: client.cert, keyFile: client.key }
  const other = await connect({ addresses: cluster.addresses, namespace: 'leases', tls })
  // These names have another order by code points.
  await other.lockLease(['\uff21', '\u{1f512}'], { key: 'of TypeScript' }).acquire(3_600_000)
  await other.lockLease(['lost', 'rest'], { key: 'broken' }).acquire(3_600_000)
  const operator = await connect({ addresses: cluster.addresses, namespace: 'leases', ...cluster.network })
  await operator.request({ op: 'holding.forceRelease', kind: 'lock', name: 'lost', reason: 'test' })
  await operator.close()
  await other.close()
  const [postgres, mariadb] = await Promise.all([Postgres.open(), MariaDb.open()])
  t.teardown(() => Promise.all([postgres.close(), mariadb.close()]))
  const jdbc = urlOf('postgresql', postgres.address)
  for (const name of oddNames) await selfSign(directory, name)
  const properties = {
    jdbc,
    mariadb: urlOf('mariadb', mariadb.address),
    oddNames: oddNames.join(),
    oddFolder: directory,
    pid: cluster.members[0]!.pid,
    'jdk.net.hosts.file': join(directory, 'hosts'),
    // With fewer than two workers, CompletableFuture does not use the common pool.
    'java.util.concurrent.ForkJoinPool.common.parallelism': 3,
    golden,
    addresses: cluster.addresses.join(),
    product: exampleProduct,
    ca: cluster.tls?.ca,
    cert: cluster.tls?.client.cert,
    key: cluster.tls?.client.key,
    adminCert: cluster.tls?.admin.cert,
    adminKey: cluster.tls?.admin.key,
  }
  const defined = Object.entries(properties).map(([name, value]) => `-D${name}=${value}`)
  const tests = [
    'Golden',
    'Json',
    'Client',
    'Connection',
    'Mutex',
    'Handles',
    'Numbers',
    'NumberRules',
    'Confirmations',
    'Engines',
    'OwnTransactions',
    'WithLock',
    'CommonPool',
    'Connector',
    'Quota',
  ].map((name) => `tranca.${name}Test`)
  // EmptyNamespace runs the command `tranca` from the PATH.
  const PATH = `${join(packageRoot, '../../node_modules/.bin')}${delimiter}${process.env.PATH}`
  const junit = [...quick, ...defined, ...classPath, 'org.junit.runner.JUnitCore', ...tests]
  const junitRun = await run('java', junit, { env: { ...process.env, PATH } })
    .then(({ stdout }) => stdout)
    .catch((error: { stdout?: string }) => error.stdout ?? String(error))
  t.match(junitRun, /^OK \(\d+ tests\)$/m)

  const noJava21 = java21 === undefined && 'Java 21 is not installed here'
  await t.test('no call pins a virtual thread', { skip: noJava21 }, async (t) => {
    const oneCarrier = ['parallelism', 'maxPoolSize'].map((name) => `-Djdk.virtualThreadScheduler.${name}=1`)
    const args = [...quick, ...oneCarrier, ...defined, ...classPath, 'tranca.VirtualThreads']
    t.equal((await run(join(java21!, 'java'), args)).stdout, 'free\n'.repeat(7))
  })

  const plain = await start('plain', false)
  t.teardown(() => plain.close())
  await plain.whenReady()
  const installer = openAdmin(plain.addresses, { deadlineMs: 60_000 })
  await installer.request({ op: 'key.install', file: exampleKey(vendor.privateKeyPem) })
  await installer.close()
  const example = (manual: Manual, page = 'README.md') =>
    exampleOf(manual(`packages/client-java/${page}`), 'java', plain.addresses)
  const tryExample = async (test: typeof t, code: string) => {
    const source = join(directory, 'Example.java')
    writeFileSync(source, code.replace(/jdbc:postgresql:[^"]*/, jdbc))
    const { stdout } = await run('java', [...quick, '-cp', `${classes}:${driver}`, source], {
      timeout: 600_000,
    })
    test.match(stdout, /^\S+ \d{9}\n$/)
  }
  for (const page of ['README.md', 'README.pt-BR.md']) await tryExample(t, example(todaysManual, page))
  await tryOldSample(t, 'java-readme', example, tryExample)
})

t.test(
  'an application starts without the cluster, and gets licenses from the gateway in an outage',
  { skip },
  async (t) => {
    const postgres = await Postgres.open()
    t.teardown(() => postgres.close())
    const command = ['java', ...quick, ...classPath, 'tranca.Outage', urlOf('postgresql', postgres.address)]
    t.strictSame(await runThroughOutage(t.testdir(), command, { tls: true }), outageLines)
  },
)

t.test('the client passes the client kit', { skip }, async (t) => {
  const command = ['java', ...quick, '-Dfile.encoding=US-ASCII', ...classPath, 'tranca.Driver'].join(' ')
  for (const { scenario, verdict, seen } of await runClient(command, { jobs: 2 })) {
    t.equal(verdict, 'passed', `${scenario.name}: ${scenario.expects}; seen: ${seen}`)
  }
})

function urlOf(engine: string, { host, port, user, password, database }: Postgres['address']): string {
  return `jdbc:${engine}://${host}:${port}/${database}?user=${user}&password=${password}`
}

/** A certificate with the names that a member of this cluster has. */
async function selfSign(folder: string, cluster: string): Promise<void> {
  const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes']
  const names = `subjectAltName=IP:127.0.0.1,DNS:${cluster},URI:tranca://${cluster}/member/1`
  const files = ['-keyout', `${cluster}.key`, '-out', `${cluster}.crt`]
  await run('openssl', ['req', '-x509', ...key, '-subj', '/CN=n1', '-addext', names, ...files], {
    cwd: folder,
  })
}

/** Compiles the client and its tests for the oldest Java that it promises. Gives the folder of the classes. */
async function compile(folder: string): Promise<string> {
  const resources = join(packageRoot, 'src/main/resources')
  const sources = ['src/main/java/tranca', 'test/java/tranca'].flatMap((place) =>
    readdirSync(join(packageRoot, place)).map((name) => join(packageRoot, place, name)),
  )
  const strict = ['--release', '11', '-Xlint:all,-try,-path', '-Werror', '-encoding', 'UTF-8']
  await run('javac', [...strict, '-cp', libraries.join(':'), '-d', folder, ...sources])
  await run('cp', ['-r', `${resources}/.`, folder])
  return folder
}
