// Needs: cluster, time
import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { loadConfig } from '@tranca/node'
import t, { type Test } from 'tap'
import { rewriteAddresses } from '../src/machine/renumber/rewrite.ts'
import { newHostBy, parseRule, parseRules } from '../src/machine/renumber/rules.ts'
import { run } from '../src/run.ts'
import { memoryIo } from './kit.ts'

async function tranca(...args: readonly string[]) {
  const io = memoryIo()
  const code = await run(args, io)
  return { code, out: io.out(), err: io.err() }
}

/** The files that `tranca init` writes for a machine. */
async function machine(t: Pick<Test, 'equal' | 'testdir'>, members = 'n1=10.0.0.1,n2=10.0.0.2,n3=10.0.0.3') {
  const dir = t.testdir()
  const asked = ['--cluster', 'erp', '--members', members, '--id', '2', '--address', '10.0.0.10/24']
  const made = await tranca('init', ...asked, '--interface', 'eth0', '--dir', dir)
  t.equal(made.code, 0, made.err)
  return { dir, file: join(dir, 'node.yml') }
}

t.test('a rule gives addresses their new ones, and refuses what is none', (t) => {
  const cases: [rule: string, host: string, to: string | undefined][] = [
    ['10.0.0.0/24=10.1.0.0/24', '10.0.0.7', '10.1.0.7'],
    ['10.0.0.0/24=10.1.0.0/24', '10.0.1.7', undefined],
    ['10.0.0.0/24=10.1.0.0/24', 'erp.example.com', undefined],
    ['192.168.128.0/17 = 172.16.0.0/17', '192.168.255.254', '172.16.127.254'],
    ['10.0.0.1=10.0.0.2', '10.0.0.1', '10.0.0.2'],
    ['ERP1=erp1.example.com', 'erp1', 'erp1.example.com'],
    ['fd00::1 fd01::1', 'fd00::1', 'fd01::1'],
  ]
  for (const [rule, host, to] of cases) t.equal(newHostBy([parseRule(rule)])(host), to, `${rule}: ${host}`)
  const wrong = ['', '10.0.0.1', '10.0.0.1=', 'a=b=c', '10.0.0.0/24=10.1.0.0/16', '10.0.0.0/24=10.1.0.1']
  for (const rule of [...wrong, '10.0.0.1=10.0.0.1:5555', '10.0.0.1=10.0.0.256', '1.2.3.0/0=1.2.3.0/0'])
    t.throws(() => parseRule(rule), /expected/, rule)
  t.same(parseRules('# moved\n10.0.0.1 10.1.0.1 # n1\n\n'), [{ from: '10.0.0.1', to: '10.1.0.1' }])
  t.end()
})

t.test('only addresses change: comments, quotes and order stay', (t) => {
  const text = `# 10.0.0.1 is n1
cluster: "10.0.0.1-old"
members:
  - { peer: ["10.0.0.1:5655", 'fd00::1'], client: 10.0.0.1:5555 } # by cable
virtualAddress: { address: 10.0.0.10/24 }
proxy: http://10.0.0.5:3128/
listen: { peer: 0.0.0.0:5655, client: "[fd00::1]:5555" }
`
  const newHost = newHostBy(parseRules('10.0.0.0/24=10.1.0.0/24\nfd00::1=fd01::1'))
  const { text: after, replacements } = rewriteAddresses(text, newHost)
  t.equal(after, text.replaceAll(/10\.0\.0\.(\d+)(?=[:/])/g, '10.1.0.$1').replaceAll('fd00::1', 'fd01::1'))
  t.same(
    replacements.map(({ field }) => field),
    [
      'members.0.peer.0',
      'members.0.peer.1',
      'members.0.client',
      'virtualAddress.address',
      'proxy',
      'listen.client',
    ],
  )
  t.end()
})

t.test('a machine that is called like its member, cluster or folder: only its address changes', (t) => {
  const text = `cluster: n1
data: n1/data
members: [{ id: 1, name: n1, peer: 'n1:5655', client: 'n1:5555' }]
http: { hosts: [n1] }
`
  const { text: after } = rewriteAddresses(text, newHostBy([parseRule('n1=10.1.0.1')]))
  t.equal(after, text.replaceAll('n1:5', '10.1.0.1:5').replace('[n1]', '[10.1.0.1]'))
  t.end()
})

t.test('a whole network gets new addresses: shown first, and written with --yes', async (t) => {
  const { dir, file } = await machine(t)
  const before = readFileSync(file, 'utf8')
  const rule = '10.0.0.0/24=10.1.0.0/24'
  const shown = await tranca('cluster', 'renumber', rule, '-c', file, '--force')
  t.equal(shown.code, 0, shown.err)
  t.match(shown.out, /members\.0\.peer: 10\.0\.0\.1:5655 -> 10\.1\.0\.1:5655/)
  t.match(shown.err, /Nothing was changed/)
  t.equal(readFileSync(file, 'utf8'), before)

  const elsewhere = await tranca('cluster', 'renumber', rule, '-c', file, '--yes')
  t.equal(elsewhere.code, 1)
  t.match(elsewhere.err, /does not have the address 10\.1\.0\.2/)
  t.equal(readFileSync(file, 'utf8'), before)

  const done = await tranca('cluster', 'renumber', rule, '-c', file, '--yes', '--force')
  t.equal(done.code, 0, done.err)
  t.match(done.err, /restart n2/)
  t.match(done.err, /does not name 10\.1\.0\.2/, 'clients would refuse the certificate')
  t.match(done.err, `tranca cert member ${dir}/certs n2 --id 2 --hosts 10.1.0.2,10.1.0.10 --force`)
  t.match(done.err, `copy ${dir}/certs/members/n2.crt over ${dir}/node.crt, and n2.key over ${dir}/node.key`)
  const config = loadConfig(file)
  t.same(
    config.members.map(({ peer }) => peer),
    ['10.1.0.1:5655', '10.1.0.2:5655', '10.1.0.3:5655'],
  )
  t.equal(config.virtualAddress?.address, '10.1.0.10/24')
  t.match(readFileSync(join(dir, 'connection.json'), 'utf8'), /10\.1\.0\.3:5555/)
  if (process.platform !== 'win32') t.equal(statSync(file).mode & 0o777, 0o644)
  t.match(await tranca('cluster', 'renumber', rule, '-c', file), { code: 1, err: /these rules fit none/ })
})

t.test('a member moves by one command, and not to nonsense', async (t) => {
  const { file } = await machine(t)
  const move = (...args: readonly string[]) => tranca('member', 'move', ...args, '-c', file)
  const before = readFileSync(file, 'utf8')
  const cases: [args: string[], code: number, complaint: RegExp][] = [
    [['n2'], 2, /--to/],
    [['n9', '--to', '10.0.0.9'], 1, /n9/],
    [['n2', '--to', '10.0.0.3'], 1, /already the address of n3/],
    [['n3', '--to', '10.0.0.10'], 2, /already an address of 'n3'/],
    [['n3', '--to', '10.0.0.9:5655'], 2, /without a port/],
    [['n3', '--to', '10.0.0.999'], 2, /expected an address/],
    [['n3', '--to', '0.0.0.0'], 2, /0\.0\.0\.0/],
    [['n2', '--to', '10.0.0.77'], 1, /does not have the address/],
    [['n2', '--to', '10.0.0.2'], 1, /No address in/],
  ]
  for (const [args, code, complaint] of cases) {
    const refused = await move(...args)
    t.equal(refused.code, code, `${args.join(' ')}: ${refused.err}`)
    t.match(refused.err, complaint)
    t.equal(readFileSync(file, 'utf8'), before)
  }
  const outside = ['n3', '--to', 'erp3.example.com']
  t.match(await move(...outside), { code: 2, err: /authority cannot sign for erp3\.example\.com/ })
  t.equal(readFileSync(file, 'utf8'), before)
  t.match(await move(...outside, '--ignore-authority'), { code: 0, err: /stays where it is/ })
  t.equal(loadConfig(file).members[2]!.client, 'erp3.example.com:5555')
  t.match(await move('n2', '--to', '127.0.0.1'), { code: 0 }, 'an address of this machine')
  writeFileSync(file, 'cluster: [')
  t.equal((await move('n2', '--to', '10.0.0.8')).code, 2)
})
