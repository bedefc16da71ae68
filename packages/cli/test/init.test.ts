// Needs: time
import { createPrivateKey, X509Certificate } from 'node:crypto'
import dns from 'node:dns/promises'
import { chmodSync, mkdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import type { NetworkInterfaceInfo } from 'node:os'
import { join } from 'node:path'
import { makeAuthority } from '@tranca/certificates/authority'
import { loadConfig } from '@tranca/node'
import t from 'tap'
import { interfaceFor, isOwn, networkThatReserves } from '../src/machine/network.ts'
import { run } from '../src/run.ts'
import { memoryIo } from './kit.ts'

const three = ['--cluster', 'erp', '--members', 'n1=10.0.0.1,n2=10.0.0.2,n3=10.0.0.3']

/** As Debian's installer writes /etc/hosts on n2. No other name is known. */
const hosts: Record<string, string> = { 'n1.erp.lan': '10.0.0.1', 'n2.erp.lan': '127.0.1.1' }
Object.assign(dns, {
  lookup: (name: string) =>
    name in hosts ? Promise.resolve([{ address: hosts[name] }]) : Promise.reject(new Error('ENOTFOUND')),
})

async function init(...args: readonly string[]) {
  const io = memoryIo({}, () => Date.now())
  const code = await run(['init', ...args], io)
  return { code, out: io.out(), err: io.err() }
}

t.test('each machine gets a folder that works as it is, and its next command', async (t) => {
  const dir = join(t.testdir(), 'etc')
  const { code, err } = await init(...three, '--id', '2', '--permit', 'erp5.example.com', '--dir', dir)
  t.equal(code, 0, err)
  const folders = [
    { id: 2, folder: dir },
    { id: 1, folder: join(dir, 'others/n1') },
    { id: 3, folder: join(dir, 'others/n3') },
  ]
  for (const { id, folder } of folders) {
    const config = loadConfig(join(folder, 'node.yml'))
    t.match(config, { cluster: 'erp', id, insecure: false, data: '/var/lib/tranca/data' })
    t.equal(config.members.length, 3)
    t.equal(config.tls?.key, join(folder, 'node.key'))
    for (const name of ['node.key', 'admin.key']) t.equal(statSync(join(folder, name)).mode & 0o777, 0o600)
    const connection = JSON.parse(readFileSync(join(folder, 'connection.json'), 'utf8'))
    t.match(connection, { addresses: ['10.0.0.1:5555', '10.0.0.2:5555', '10.0.0.3:5555'] })
    t.equal(connection.tls.key, join(dir, 'admin.key'), 'where the file lies after it was copied')
  }
  for (const host of ['10.0.0.1', '10.0.0.3']) t.match(err, new RegExp(`root@${host}`))
  const again = await init(...three, '--id', '2', '--permit', 'erp5.example.com', '--dir', dir)
  t.match(again, { code: 0, err: /^n2 is a member of cluster 'erp'. Nothing was changed.\n$/ })
  t.match(await init(...three, '--id', '1', '--dir', dir), { code: 2, err: /--id: given: 1; in force: 2\n/ })

  const added = await init('--add', '10.0.0.9', '--dir', dir)
  t.equal(added.code, 0, added.err)
  t.match(added.err, /tranca member add n4 --id 4 --peer 10\.0\.0\.9:5655 --client 10\.0\.0\.9:5555/)
  const fourth = loadConfig(join(dir, 'others/n4/node.yml'))
  t.match(fourth, { id: 4, listen: { peer: '10.0.0.9:5655', client: '10.0.0.9:5555' } })
  t.equal(fourth.members.length, 3, 'those that are there already')
  t.match((await init('--add', 'erp5.example.com', '--dir', dir)).err, /member add n5 /)
  for (const folder of [dir, join(dir, 'others/n5')]) {
    const { addresses } = JSON.parse(readFileSync(join(folder, 'connection.json'), 'utf8'))
    t.equal(addresses.length, 5, 'commands find the cluster wherever they run')
    // `scp -p` gives this mode to /etc/tranca of the other machine.
    t.equal(statSync(folder).mode & 0o777, 0o755)
  }
  t.equal(statSync(join(dir, 'others')).mode & 0o777, 0o700)

  for (const args of [
    ['10.0.0.9'],
    ['10.0.0.9', '--id', '4'],
    ['erp5.example.com', '--id', '5'],
    ['10.0.0.3'],
  ])
    t.match(
      await init('--add', ...args, '--dir', dir),
      { code: 0, err: /was prepared already/ },
      args.join(' '),
    )

  const slips: [string[], RegExp][] = [
    [['--add', '10.0.0.9', '--data', '/srv/other'], /--data: given: .srv.other/],
    [['--add', 'erp.example.org'], /authority cannot sign for erp\.example\.org/],
    [['--add', '10.0.0.10', '--cluster', 'other'], /--cluster: does not fit the cluster/],
    [['--add', '10.0.0.10', '--insecure'], /--insecure: does not fit the cluster/],
    [['--add', '10.0.0.10', '--id', '1'], /--id: 1 belongs to a member/],
    [['--add', '10.0.0.10', '--id', '4'], /n4.*already exists/],
    [['--add', '10.0.0.10', '--add', '10.0.0.11'], /expected one machine/],
    [['--add', '10.0.0.10', '--members', 'n6=10.0.0.10'], /expected only one of them/],
  ]
  for (const [args, complaint] of slips)
    t.match(await init(...args, '--dir', dir), { code: 2, err: complaint }, args.join(' '))
  t.equal(
    (await init('--add', '10.0.0.9', '--id', '9', '--dir', dir)).code,
    0,
    'a new member of that machine',
  )
})

t.test('a virtual address, and a cluster without TLS, only if they are asked for', async (t) => {
  const dir = t.testdir()
  const more = ['--insecure', '--address', '10.0.0.10/24', '--interface', 'eth7', '--id', '1']
  const { code, err } = await init(...three, ...more, '--dir', dir, '--data', '/srv/erp')
  t.equal(code, 0, err)
  t.match(err, /ReadWritePaths=\/srv\/erp\\n/, 'the service may not write there by itself')
  const config = loadConfig(join(dir, 'node.yml'))
  t.match(config, { insecure: true, virtualAddress: { address: '10.0.0.10/24', interface: 'eth7' } })
  t.equal((await init('--add', '10.0.0.4', '--dir', dir)).code, 0)
  t.match(loadConfig(join(dir, 'others/n4/node.yml')), {
    listen: { peer: '0.0.0.0:5655', client: '0.0.0.0:5555' },
    data: '/srv/erp/data',
  })
  const own = t.testdir({ one: {}, two: {} })
  t.equal((await init('--cluster', 'erp', '--members', 'n1=127.0.0.1', '--dir', join(own, 'one'))).code, 0)
  t.equal(loadConfig(join(own, 'one/node.yml')).tls, undefined, 'nobody else reaches it')
  const withTls = ['--cluster', 'erp', '--members', 'n1=127.0.0.1', '--tls', '--dir', join(own, 'two')]
  t.equal((await init(...withTls)).code, 0)
  t.ok(loadConfig(join(own, 'two/node.yml')).tls)
})

t.test('host names stay names, and a balancer is in each certificate', async (t) => {
  const dir = t.testdir()
  const named = ['--cluster', 'erp', '--balancer', 'tranca.erp.lan', '--dir', dir, '--members']
  t.match(await init(...named, 'n1=n1.erp.lan,n3=n3.erp.lan'), {
    code: 2,
    err: /n1\.erp\.lan is 10\.0\.0\.1 here.*does not know the name n3\.erp\.lan/s,
  })
  t.match(await init(...named, 'n1=n1.erp.lan,n2=n2.erp.lan'), { code: 0, err: /n2, this machine/ })
  t.equal((await init('--add', 'n3.erp.lan', '--dir', dir)).code, 0)
  for (const [name, folder] of Object.entries({ n1: 'others/n1', n2: '.', n3: 'others/n3' })) {
    const { listen, tls } = loadConfig(join(dir, folder, 'node.yml'))
    t.strictSame(listen, { admin: '0.0.0.0:5755', peer: '0.0.0.0:5655', client: '0.0.0.0:5555' })
    const certificate = new X509Certificate(readFileSync(tls!.cert))
    for (const host of [`${name}.erp.lan`, 'tranca.erp.lan']) t.equal(certificate.checkHost(host), host)
  }
})

t.test('behind a balancer, members take ERPs at all addresses, and other members at their own', async (t) => {
  const dir = t.testdir()
  const args = ['--cluster', 'erp', '--balancer', '10.0.0.10', '--dir', dir, '--id', '1']
  t.equal((await init(...args, '--members', 'n1=10.0.0.1,n2=10.0.0.2')).code, 0)
  for (const folder of ['.', 'others/n2'])
    t.strictSame(loadConfig(join(dir, folder, 'node.yml')).listen, {
      admin: '0.0.0.0:5755',
      client: '0.0.0.0:5555',
    })
})

t.test('a slip is named before anything is written', async (t) => {
  const dir = join(t.testdir(), 'etc')
  const cases: [string[], RegExp][] = [
    [['--cluster', 'erp'], /expected --cluster NAME and --members/],
    [[...three], /--id: absent, and this machine has none of the addresses/],
    [[...three, '--id', '4'], /--id/],
    [[...three, '--id', '1', '--tls', '--insecure'], /expected one of them/],
    [[...three, '--id', '1', '--address', '10.0.0.10'], /with its prefix/],
    [[...three, '--id', '1', '--address', '203.0.113.9/24'], /expected --interface NAME/],
    [['--cluster', 'e r p', '--members', 'n1=10.0.0.1'], /--cluster/],
    [['--add', '10.0.0.2'], /node\.yml/],
    [['--cluster', 'erp', '--id', '1', '--members', 'n1=10.0.0.1,n2=10.0.0.1'], /also used by 'n1'/],
    [['--cluster', 'erp', '--id', '1', '--members', 'n1=10.0.0.1,n1=10.0.0.2'], /also used by 'n1'/],
    [
      [...three, '--id', '1', '--address', '10.0.0.0/31', '--interface', 'eth0'],
      /n2 is not in the network.*cloud/,
    ],
    [[...three, '--id', '1', '--address', '10.0.0.2/24', '--interface', 'eth0'], /an address of 'n2'/],
    [[...three, '--id', '1', '--address', '10.0.0.10/99', '--interface', 'eth0'], /tranca: virtualAddress/],
  ]
  for (const [args, expected] of cases) {
    const { code, err } = await init(...args, '--dir', dir)
    t.equal(code, 2, args.join(' '))
    t.match(err, expected)
    t.throws(() => statSync(dir), { code: 'ENOENT' })
  }
})

t.test('an init that was interrupted is run again', async (t) => {
  const dir = t.testdir()
  const args = [...three, '--id', '1', '--dir', dir]
  t.equal((await init(...args)).code, 0)
  const authority = readFileSync(join(dir, 'certs/ca.crt'), 'utf8')
  // The last file of each machine's folder, and this machine is the last one.
  for (const folder of [dir, join(dir, 'others/n3')]) rmSync(join(folder, 'node.yml'))
  t.match(await init(...args.with(1, 'other')), { code: 2, err: /ca\.crt already exists/ })
  const again = await init(...args)
  t.equal(again.code, 0, again.err)
  t.equal(
    readFileSync(join(dir, 'ca.crt'), 'utf8'),
    authority,
    'machines that have their folder stay members',
  )
  t.equal(loadConfig(join(dir, 'others/n3/node.yml')).id, 3)
})

t.test('one command renews what init has made, and says how the other machines get it', async (t) => {
  const dir = t.testdir()
  t.equal((await init(...three, '--id', '2', '--dir', dir)).code, 0)
  const renew = async (days: number) => {
    const io = memoryIo({}, () => Date.now() + days * 86_400_000)
    return { code: await run(['cert', 'renew', '--dir', dir], io), out: io.out(), err: io.err() }
  }
  const read = (name: string) => readFileSync(join(dir, name), 'utf8')
  const key = read('node.key')
  chmodSync(join(dir, 'admin.crt'), 0o600)
  const { code, out, err } = await renew(700)
  t.equal(code, 0, err)
  for (const [file, copy] of [
    ['certs/members/n2.crt', 'node.crt'],
    ['certs/members/n3.crt', 'others/n3/node.crt'],
    ['certs/clients/admin.crt', 'admin.crt'],
    ['certs/clients/admin.crt', 'others/n1/admin.crt'],
  ] as const) {
    t.equal(read(copy), read(file), copy)
    t.match(out, join(dir, copy))
    const { validTo } = new X509Certificate(read(copy))
    t.ok(Date.parse(validTo) > Date.now() + 1_400 * 86_400_000)
  }
  t.ok(new X509Certificate(read('node.crt')).checkPrivateKey(createPrivateKey(key)))
  t.equal(statSync(join(dir, 'admin.crt')).mode & 0o777, 0o600, 'as it was')
  t.match(err, `scp ${dir}/certs/members/n3.crt root@10.0.0.3:${dir}/node.crt`)
  t.match(err, `scp ${dir}/certs/clients/admin.crt root@10.0.0.1:${dir}/admin.crt`)
  t.notMatch(err, /10\.0\.0\.2/, 'this machine has its own')

  const [ca, own] = [read('ca.crt'), read('node.crt')]
  writeFileSync(join(dir, 'ca.crt'), (await makeAuthority('erp', { nowMs: Date.now(), days: 3_650 })).cert)
  t.match(await renew(701), { code: 2, err: /ca\.crt does not accept the authority in .*certs/ })
  t.strictSame([read('node.crt'), read('certs/members/n2.crt')], [own, own], 'nothing was written')
  writeFileSync(join(dir, 'ca.crt'), ca)

  renameSync(join(dir, 'certs/offline'), join(dir, 'usb-stick'))
  t.match(await renew(701), { code: 2, err: /ca\.key: absent; expected the key of the authority/ })
})

t.test(
  'a machine that is added later gets a new number, although the folders of the others are gone',
  async (t) => {
    const dir = t.testdir()
    const one = ['--cluster', 'erp', '--members', 'n1=10.0.0.1', '--id', '1', '--data', join(dir, 'lib')]
    t.equal((await init(...one, '--dir', dir)).code, 0)
    const file = join(dir, 'node.yml')
    const names = () => loadConfig(file).members.map(({ name }) => name)
    t.match(await init('--add', '10.0.0.2', '--dir', dir), { code: 0 })
    t.same(names(), ['n1'], 'before it has begun, it would wait for the others')
    mkdirSync(join(dir, 'lib/data'), { recursive: true })
    writeFileSync(join(dir, 'lib/data/superblock'), '')
    t.match(await init('--add', '10.0.0.3', '--dir', dir), { code: 0 })
    t.same(names(), ['n1', 'n3'], 'with an empty disk, it asks the others before it founds a cluster')
    t.match(readFileSync(file, 'utf8'), /# Once a day/)
    // As the page of the first hour says.
    rmSync(join(dir, 'others'), { recursive: true })
    t.match(await init('--add', '10.0.0.4', '--dir', dir), { code: 0, err: /tranca member add n4 --id 4 / })
  },
)

t.test('names that YAML would read as numbers, and members one by one', async (t) => {
  const dir = t.testdir()
  const named = ['--cluster', '2026', '--members', '1=10.0.0.1', '--members', '2=10.0.0.2', '--id', '2']
  const { code, err } = await init(...named, '--dir', dir)
  t.equal(code, 0, err)
  const { cluster, members } = loadConfig(join(dir, 'node.yml'))
  t.match({ cluster, members }, { cluster: '2026', members: [{ name: '1' }, { name: '2' }] })
})

t.test('the interface is the one in whose network the address lies', (t) => {
  const of = (address: string, prefix: number, family = 'IPv4', internal = false) =>
    [{ address, cidr: `${address}/${prefix}`, family, internal }] as unknown as NetworkInterfaceInfo[]
  const interfaces = {
    lo: of('127.0.0.1', 8, 'IPv4', true),
    eth0: of('192.168.1.5', 24),
    eth1: of('10.0.0.1', 16),
    eth2: of('fd00::1', 64, 'IPv6'),
  }
  t.equal(interfaceFor(interfaces, '10.0.9.9'), 'eth1')
  t.equal(interfaceFor(interfaces, 'fd00::10'), 'eth2')
  t.equal(interfaceFor(interfaces, '10.1.0.1'), undefined)
  t.strictSame(
    ['192.168.1.255', '192.168.1.0', '10.0.255.255', '10.0.0.255', '10.0.1.0', 'fd00::'].map((address) =>
      networkThatReserves(interfaces, address),
    ),
    ['192.168.1.0/24', '192.168.1.0/24', '10.0.0.0/16', undefined, undefined, undefined],
  )
  t.equal(networkThatReserves({ eth0: of('10.0.0.0', 31) }, '10.0.0.1'), undefined)
  t.ok(isOwn(interfaces, '192.168.1.5'))
  t.notOk(isOwn(interfaces, '192.168.1.6'))
  t.end()
})
