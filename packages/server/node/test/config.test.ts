import { chmodSync, readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { generateKeyPair } from '@tranca/license-key'
import t from 'tap'
import { addressTimes, virtualAddressSchema } from '../src/config/virtual-address.ts'
import { windowsTrouble } from '../src/config/windows-path.ts'
import { listenAddresses, parseConfig, VERSION } from '../src/index.ts'
import { readBorrowKey } from '../src/licenses/borrow-key.ts'
import { readVendor } from '../src/licenses/vendor-key.ts'

const good = `
cluster: erp
id: 1
data: ./data
members:
  - { id: 1, name: n1, peer: 127.0.0.1:5655, client: 127.0.0.1:5555 }
  - { id: 2, name: n2, peer: 127.0.0.1:5656, client: 127.0.0.1:5556 }
`

function complaint(text: string): string {
  try {
    parseConfig(text, '/etc/tranca/n1.yml')
    return ''
  } catch (error) {
    return (error as Error).message
  }
}

t.test('a short configuration is enough: the rest has defaults', async (t) => {
  const config = parseConfig(good, '/etc/tranca/n1.yml')
  t.equal(config.data, resolve('/etc/tranca/data'), 'relative to the file')
  t.same(config.timing, { heartbeatMs: 50, electionMs: 500 })
  t.same(listenAddresses(config), {
    client: '127.0.0.1:5555',
    peer: ['127.0.0.1:5655'],
    admin: undefined,
    http: undefined,
  })
})

t.test('a member may be reached by several paths', async (t) => {
  const withPeer = (peer: string) => good.replace('127.0.0.1:5655', peer)
  const config = parseConfig(withPeer('[127.0.0.1:5655, 127.0.0.2:5655]'), '/etc/tranca/n1.yml')
  t.match(config.members[0], { peer: '127.0.0.1:5655', paths: ['127.0.0.1:5655', '127.0.0.2:5655'] })
  t.same(listenAddresses(config).peer, config.members[0]!.paths, 'it listens at all of them')
  t.match(
    complaint(withPeer('[127.0.0.1:5655, 127.0.0.2]')),
    /members\.0\.peer\.1: .*expected host:port.*127\.0\.0\.2/,
  )
  t.match(complaint(withPeer('[]')), /members\.0\.peer: .*>=1/)
  t.match(complaint(withPeer('[127.0.0.1:5655, 127.0.0.1:5656]')), /127\.0\.0\.1:5656.*also used/)
  t.match(complaint(withPeer('[127.0.0.1:5655, 127.0.0.1:5655]')), /127\.0\.0\.1:5655.*also used/)
  t.match(
    complaint(withPeer('[127.0.0.1:5655, 10.0.0.1:5655]')),
    /listen\.peer: '10\.0\.0\.1:5655'.*insecure/,
  )
})

t.test('each mistake is named with its line, field, value and what was expected', async (t) => {
  t.match(complaint(good.replace('cluster: erp', 'clutser: erp')), /clutser/)
  t.match(complaint(good.replace('id: 1\ndata', 'id: one\ndata')), /n1\.yml:3: id: .*number.*"one"/)
  t.match(complaint(good.replace('127.0.0.1:5655', '127.0.0.1')), /members\.0\.peer: .*expected host:port/)
  t.match(complaint(`${good}timing: { heartbeatMs: 100, electionMs: 200 }`), /electionMs: 200.*four times/)
  t.match(complaint(`${good}timing: { heartbeatMs: 1 }`), /timing\.heartbeatMs: .*5/)
  t.match(complaint(good.replace('name: n2', 'name: n1')), /"n1".*also used/)
  t.match(complaint(good.replace('id: 1\ndata', 'id: 7\ndata')), /id: 7 is not one of the members/)
  t.match(complaint(`${good}storage: { segmentSize: 65536 }`), /storage\.segmentSize: .*2097152/)
  t.match(complaint('cluster: [unclosed'), /n1\.yml:1:/)
  t.match(complaint(''), /whole file/)
})

t.test('nothing listens beyond loopback unless it is said in so many words', async (t) => {
  const open = good.replace('client: 127.0.0.1:5555', 'client: 10.0.0.1:5555')
  t.match(complaint(open), /listen\.client: '10\.0\.0\.1:5555'.*insecure: true/)
  t.equal(complaint(`${open}insecure: true\n`), '')
  t.match(complaint(`${good}listen: { admin: '0.0.0.0:9000' }`), /listen\.admin/)
})

t.test('addresses are those of one machine, but for what a node listens on', async (t) => {
  const withPeer = (address: string) => complaint(good.replace('127.0.0.1:5655', JSON.stringify(address)))
  for (const address of [
    '0.0.0.0:5655',
    '127.0.0.1:0',
    '127.0.0.1:70000',
    'http://n1:1',
    '1.2.3:4',
    '::1:5655',
  ]) {
    t.match(withPeer(address), /members\.0\.peer: expected/, address)
  }
  t.equal(complaint(`${good}listen: { client: 0.0.0.0:5555, peer: "[::]:5655" }\ninsecure: true\n`), '')
  t.match(complaint(`${good}listen: { client: n1 }`), /listen\.client: expected host:port/)
})

t.test(
  'the virtual address has a lease unless its lifetime is configured, or programs move it',
  async (t) => {
    const times = (fields: object, electionMs = 500) => {
      const config = virtualAddressSchema.parse({ address: '10.0.0.10/24', interface: 'eth0', ...fields })
      return addressTimes(config, { electionMs })
    }
    t.strictSame(times({}), { lifetimeMs: 3_000, leaseMs: 700 })
    t.strictSame(times({}, 100), { lifetimeMs: 3_000, leaseMs: 700 })
    t.strictSame(times({}, 1_000), { lifetimeMs: 3_000, leaseMs: 1_400 })
    t.strictSame(times({}, 5_000), { lifetimeMs: 3_000 })
    t.strictSame(times({ lifetimeSeconds: 3 }), { lifetimeMs: 3_000 })
    t.strictSame(times({ mode: 'command', onTake: ['take'] }), { lifetimeMs: 3_000 })
  },
)

t.test('the virtual address: each mistake is explained', async (t) => {
  const open = good.replaceAll('127.0.0.1', '10.0.0.1').replace('id: 1, name: n1', 'id: 1, name: n1')
  const at = (fields: string, listen = '') =>
    complaint(`${open}insecure: true\n${listen}virtualAddress: { ${fields} }\n`)
  t.equal(at('address: 10.0.0.10/24, interface: eth0'), '')
  t.equal(at("address: 'fd00::10/64', interface: eth0, lifetimeSeconds: 2"), '')
  t.match(
    at('address: 10.0.0.10, interface: eth0'),
    /virtualAddress\.address: .*10\.0\.0\.10\/24.*"10\.0\.0\.10"/,
  )
  t.match(at('address: 10.0.0.10/33, interface: eth0'), /prefix from 1 to 32/)
  t.match(at('address: 10.0.0.1/24, interface: eth0'), /10\.0\.0\.1 is already an address of 'n1'/)
  t.match(at('address: 10.0.0.10/24'), /virtualAddress\.interface: expected the interface/)
  t.match(at('address: 10.0.0.10/24, interface: eth0, lifetimeSeconds: 1'), /lifetimeSeconds.*2/)
  t.match(at('address: 10.0.0.10/24, mode: command'), /onTake: expected the program/)
  t.match(at('address: 10.0.0.10/24, interface: eth0, onTake: [take]'), /mode: expected 'command'/)
  const listen = "listen: { client: '10.0.0.1:5555' }\n"
  t.match(at('address: 10.0.0.10/24, interface: eth0', listen), /listen\.client: .*expected 0\.0\.0\.0:5555/)
  const config = parseConfig(
    `${open}insecure: true\nvirtualAddress: { address: 10.0.0.10/24, interface: eth0 }`,
    'n1.yml',
  )
  t.equal(listenAddresses(config).client, '0.0.0.0:5555', 'nothing binds when the address comes')
})

t.test('a path that only a shell would understand is refused', async (t) => {
  for (const path of ['~/data', '"~"', '$HOME/data']) {
    t.match(
      complaint(good.replace('./data', path)),
      /:4: data: expected a path that does not begin with ~ or \$/,
    )
  }
  t.equal(complaint(good.replace('./data', './~data/$x')), '')
  t.match(complaint(`${good}backup: { directory: ~/backups }`), /backup\.directory: expected a path/)
  const tls = 'tls: { ca: ~/ca.pem, cert: $C/n1.pem, key: ~k }'
  t.match(complaint(`${good}${tls}`), /tls\.ca: expected(.|\n)*tls\.cert: expected(.|\n)*tls\.key: expected/)
})

t.test('members and their numbers have the bounds of the wire', async (t) => {
  t.match(complaint(good.replace('id: 1,', 'id: 65536,')), /members\.0\.id: .*65535/)
  const many = Array.from({ length: 32 }, (_, at) => {
    return `  - { id: ${at + 1}, name: m${at}, peer: 127.0.0.1:${7000 + at}, client: 127.0.0.1:${8000 + at} }`
  })
  const crowd = `cluster: erp\nid: 1\ndata: d\nmembers:\n`
  t.equal(complaint(`${crowd}${many.slice(0, 31).join('\n')}`), '')
  t.match(complaint(`${crowd}${many.join('\n')}`), /members: .*31/)
})

t.test("the vendor's key is named relative to the file, and must be a public one", async (t) => {
  const config = parseConfig(`${good}license: { vendorPublicKey: vendor.pem }`, '/etc/tranca/n1.yml')
  t.same(config.license, { vendorPublicKey: resolve('/etc/tranca/vendor.pem') })
  t.match(complaint(`${good}license: {}`), /license\.vendorPublicKey/)
  t.match(complaint(`${good}license: { vendorPublicKey: v.pem, installationId: 'a b' }`), /installationId/)
  const { privateKeyPem, publicKeyPem, keyId } = generateKeyPair()
  const directory = t.testdir({ 'public.pem': publicKeyPem, 'private.pem': privateKeyPem })
  const vendor = readVendor({ vendorPublicKey: `${directory}/public.pem` })
  t.same(vendor, { publicKeyPem, keyId, installationId: undefined })
  t.throws(() => readVendor({ vendorPublicKey: `${directory}/private.pem` }), {
    code: 'CONFIG_INVALID',
    message: /private\.pem: the public key is not public: it is the private one$/,
  })
  t.throws(() => readVendor({ vendorPublicKey: `${directory}/absent.pem` }), { code: 'CONFIG_INVALID' })
  t.equal(readVendor(undefined), undefined)
})

t.test('the key that signs borrow tokens is for its owner only', async (t) => {
  const { privateKeyPem, publicKeyPem, keyId } = generateKeyPair()
  const directory = t.testdir({ 'private.pem': privateKeyPem, 'public.pem': publicKeyPem })
  const read = (name: string) =>
    readBorrowKey({ vendorPublicKey: 'v.pem', borrowKey: `${directory}/${name}` })
  chmodSync(`${directory}/private.pem`, 0o644)
  if (process.platform !== 'win32') {
    t.throws(() => read('private.pem'), {
      code: 'CONFIG_INVALID',
      message: /^license\.borrowKey: .*private\.pem: mode 0644; expected 0600/,
    })
  }
  for (const name of ['private.pem', 'public.pem']) chmodSync(`${directory}/${name}`, 0o600)
  t.same(read('private.pem'), { privateKeyPem, keyId })
  const error = t.throws(() => read('public.pem'), { code: 'CONFIG_INVALID' }) as unknown as Error
  t.notMatch(error.message, publicKeyPem.split('\n')[1], 'no part of the file is told')
  t.throws(() => read('absent.pem'), { code: 'CONFIG_INVALID' })
  t.equal(readBorrowKey({ vendorPublicKey: 'v.pem' }), undefined)
  const config = parseConfig(
    `${good}license: { vendorPublicKey: v.pem, borrowKey: keys/b.pem }`,
    '/etc/tranca/n1.yml',
  )
  t.equal(config.license?.borrowKey, resolve('/etc/tranca/keys/b.pem'))
})

t.test('the version that nodes tell is that of the package', async (t) => {
  const file = new URL('../../package.json', import.meta.url)
  t.equal(JSON.parse(readFileSync(file, 'utf8')).version, VERSION)
})

t.test('on Windows data stays on a disk of the machine, in a folder that can have its name', async (t) => {
  const good = [
    'C:\\ProgramData\\Tranca\\data',
    'D:/tranca',
    'd:\\',
    '\\\\?\\D:\\long\\data',
    'C:\\console\\auxiliary',
  ]
  for (const path of good) t.equal(windowsTrouble(path), undefined, path)
  const bad = {
    '\\\\server\\share\\tranca': /share/,
    '//server/share': /share/,
    '\\\\?\\UNC\\server\\share': /share/,
    'C:\\data\\nul': /device/,
    'C:\\COM1.d\\data': /device/,
    'C:\\a?b': /character/,
    'C:\\data\\n1.': /end of a name/,
  }
  for (const [path, why] of Object.entries(bad)) t.match(windowsTrouble(path), why, path)
})
