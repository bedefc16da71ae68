// Needs: cluster
import { execFileSync } from 'node:child_process'
import { chmodSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { run } from '../src/run.ts'
import { conceal, concealCommand } from '../src/support/conceal.ts'
import { memoryIo } from './kit.ts'

t.test('what could open a door is removed, and the rest stays', (t) => {
  const token = `tranca-${'aB3_'.repeat(10)}xyz`
  const cases: [string, string][] = [
    ['a\n-----BEGIN PRIVATE KEY-----\nMIG\n-----END PRIVATE KEY-----\nb', 'a\n(removed)\nb'],
    ['-----BEGIN EC PRIVATE KEY-----\nMIG', '(removed)'],
    [`token is ${token}.`, 'token is (removed).'],
    ['url: https://me:pw@example.org/x?key=1 y', 'url: https://(removed)@example.org/x?(removed) y'],
    ['Authorization: Bearer abc.def', 'Authorization: Bearer (removed)'],
    ['{"sha256":"00ff","name":"ana"}', '{"sha256":"(removed)","name":"ana"}'],
    ['- { name: as2, role: client, sha256: 00ff }', '- { name: as2, role: client, sha256: (removed) }'],
    ['smtpPassword: geheim', 'smtpPassword: (removed)'],
    ['  tokens:\n    - { name: a }', '  tokens:\n    - { name: a }'],
    ['"tokens":[{"name":"a"}]', '"tokens":[{"name":"a"}]'],
    ['password: -a b, c}d\nname: x', 'password: (removed)\nname: x'],
    ['"password": "a\\"b", "c": 1', '"password": "(removed)", "c": 1'],
    [' a:\n   - token: |\n       one\n\n       two\n   - b: c', ' a:\n   - token: (removed)\n   - b: c'],
    ['key: /etc/tranca/node.key', 'key: /etc/tranca/node.key'],
    ['10.0.0.1:5655 refused, term 7', '10.0.0.1:5655 refused, term 7'],
  ]
  for (const [text, expected] of cases) t.equal(conceal(text), expected)
  t.end()
})

t.test('the backup command is removed in each form of YAML', async (t) => {
  for (const value of ['put --key k3y %p', 'put %p\n\n    --key k3y', '>\n    put k3y\n    %p'])
    t.equal(
      concealCommand(`backup:\n  command: ${value}\n  keep: 3\n`),
      'backup:\n  command: (removed)\n  keep: 3\n',
    )
  t.equal(
    concealCommand('# command: put k3y %p\n{"command":"put k3y %p"}'),
    '# command: (removed)\n{"command": (removed)',
  )
})

t.test('a bundle is written although no node answers, for its owner only', async (t) => {
  const dir = t.testdir({
    'n1.yml':
      'cluster: erp\nbackup: { command: put k3y %p }\naccess: { tokens: [{ name: as2, sha256: 00ffee }] }\n',
  })
  const file = join(dir, 'bundle.tar.gz')
  const args = [
    'support-bundle',
    '--out',
    file,
    '--config',
    join(dir, 'n1.yml'),
    '--addresses',
    '127.0.0.1:1',
  ]
  const io = memoryIo({}, () => 0)
  t.equal(await run([...args, '--timeout', '1s'], io), 0, io.err())
  t.equal(statSync(file).mode & 0o777, 0o600)
  execFileSync('tar', ['-xzf', file, '-C', dir])
  const folder = join(dir, 'tranca-support')
  t.strictSame(readdirSync(folder).sort(), [
    'cluster.json',
    'doctor.txt',
    'history.json',
    'log.txt',
    'machine.json',
    'node.yml',
  ])
  t.match(readFileSync(join(folder, 'doctor.txt'), 'utf8'), /127\.0\.0\.1:1: /)
  t.match(readFileSync(join(folder, 'node.yml'), 'utf8'), /name: as2, sha256: \(removed\)/)
  t.notMatch(readFileSync(join(folder, 'node.yml'), 'utf8'), /k3y/)
  const { PATH } = process.env
  t.teardown(() => {
    process.env.PATH = PATH
  })
  const tools = {
    tar: '#!/bin/sh\necho half >"$2"\necho "tar: No space left on device" >&2\nexit 2\n',
    empty: {},
  }
  const bin = t.testdir({ ...tools, 'n1.yml': '' })
  chmodSync(join(bin, 'tar'), 0o755)
  for (const [path, complaint] of [
    [`${bin}:${PATH}`, /disk is full/],
    [join(bin, 'empty'), /program tar is not on this machine/],
  ] as const) {
    process.env.PATH = path
    const failed = memoryIo({}, () => 0)
    const more = ['--addresses', '127.0.0.1:1', '--timeout', '100ms', '-c', join(bin, 'n1.yml')]
    t.equal((await run(['support-bundle', '--out', join(bin, 'x.gz'), ...more], failed)) > 0, true)
    t.match(failed.err(), complaint)
    t.notOk(
      readdirSync(bin).some((name) => name.startsWith('x.gz')),
      'nobody sends half of a bundle',
    )
  }
  process.env.PATH = PATH
  writeFileSync(join(dir, 'there'), '')
  t.equal(
    await run(
      ['support-bundle', '--out', join(dir, 'there')],
      memoryIo({}, () => 0),
    ),
    2,
  )
})
