import { chmodSync, existsSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { Authority, makeAuthority } from '@tranca/certificates/authority'
import t from 'tap'
import { type Memory, newsFor, type Trouble } from '../src/alarm/memory.ts'
import type { Target } from '../src/alarm/settings.ts'
import { run } from '../src/run.ts'
import { memoryIo } from './kit.ts'

const down: Trouble = { key: 'memberSilent n2', severity: 'bad', text: 'n2 does not answer' }
const drained: Trouble = { key: 'drained n1', severity: 'warn', text: 'n1 is drained' }

/** Minute after minute: what a target hears. `minute` 0 is midnight. */
function days(target: Partial<Target>, troubles: readonly (readonly Trouble[])[], first = 12 * 60) {
  let memory: Memory = []
  return troubles.map((each, at) => {
    const now = { nowMs: at * 60_000, minute: (first + at) % 1_440, afterMinutes: 2 }
    const news = newsFor({ from: 'warn', ...target } as Target, memory, each, now)
    memory = news.told
    return [...news.begun.map(({ key }) => `+${key}`), ...news.over.map(({ key }) => `-${key}`)].join(' ')
  })
}

t.test('each trouble is told once when it lasts, and once when it is over', async (t) => {
  const long = [[down], [down], [down], [down], [], []]
  t.strictSame(days({}, long), ['', '', '+memberSilent n2', '', '-memberSilent n2', ''])
  t.strictSame(days({}, [[down], [down], [], [down], [down], []]), ['', '', '', '', '', ''], 'a restart')
  t.strictSame(days({ from: 'bad' }, [[drained], [drained], [drained]]), ['', '', ''])
})

t.test('a clock that was a day ahead delays nothing', (t) => {
  const at = (minute: number) => ({ nowMs: minute * 60_000, minute: 0, afterMinutes: 2 })
  const target = { from: 'warn' } as Target
  let { told } = newsFor(target, [], [down], at(1_440))
  told = newsFor(target, told, [down], at(0)).told
  t.match(newsFor(target, told, [down], at(2)).begun, [down])
  t.end()
})

t.test('in quiet hours only what is bad is told; the rest waits', async (t) => {
  const both = [
    [down, drained],
    [down, drained],
    [down, drained],
    [down, drained],
    [down, drained],
  ]
  const quiet = { quiet: '22:00-07:00' }
  t.strictSame(days(quiet, both, 6 * 60 + 56), ['', '', '+memberSilent n2', '', '+drained n1'])
  t.strictSame(days(quiet, both, 21 * 60 + 57), ['', '', '+memberSilent n2 +drained n1', '', ''])
})

const config = `cluster: erp
id: 1
data: data
members: [{ id: 1, name: n1, peer: '127.0.0.1:2', client: '127.0.0.1:1' }]
`

t.test('by mail and webhook, and again while it does not arrive', async (t) => {
  const bodies: string[] = []
  let status = 500
  const server = createServer((request, response) => {
    let body = ''
    request.on('data', (chunk) => {
      body += chunk
    })
    request.on('end', () => {
      bodies.push(body)
      response.writeHead(status).end()
    })
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  t.teardown(() => server.close())
  const { port } = server.address() as AddressInfo
  const dir = t.testdir({ 'n1.yml': config })
  const mailbox = join(dir, 'mailbox')
  writeFileSync(join(dir, 'sendmail'), `#!/bin/sh\ncat >> ${mailbox}\n`)
  chmodSync(join(dir, 'sendmail'), 0o755)
  const settings = `language: pt-BR
afterMinutes: 0
sendmail: ${dir}/sendmail
targets: [{ mail: ti@example.com }, { webhook: 'http://127.0.0.1:${port}/geheim' }]
`
  writeFileSync(join(dir, 'alarm.yml'), settings)
  const state = join(dir, 'state.json')
  const files = ['--config', join(dir, 'alarm.yml'), '--node', join(dir, 'n1.yml'), '--state', state]
  const raise = async (...more: string[]) => {
    const io = memoryIo({}, () => 0)
    const code = await run(['alarm', ...files, '--addresses', '127.0.0.1:1', '--timeout', '1s', ...more], io)
    return { code, err: io.err() }
  }

  const failed = await raise()
  t.equal(failed.code, 1)
  t.match(failed.err, /127\.0\.0\.1:\d+: status 500/)
  t.notMatch(failed.err, /geheim/, 'the address of a webhook is a secret')
  status = 200
  t.equal((await raise()).code, 0)
  t.equal((await raise()).code, 0)
  t.equal(bodies.length, 2, 'again until it has arrived, and then no more')
  t.match(JSON.parse(bodies[1]!), {
    cluster: 'erp',
    begun: [{ key: 'silence', severity: 'bad' }],
    over: { length: 0 },
  })
  const mails = readFileSync(mailbox, 'utf8')
  t.equal(mails.match(/^To: ti@example\.com$/gm)?.length, 1)
  t.match(mails, /^- Nenhum membro responde: .*127\.0\.0\.1:1/m)
  const subject = /^Subject: =\?UTF-8\?B\?(.*)\?=$/m.exec(mails)![1]!
  t.equal(Buffer.from(subject, 'base64').toString(), '[Tranca erp] 1 novos, 0 resolvidos')
  t.equal(statSync(state).mode & 0o777, 0o600)

  t.equal((await raise('--test')).code, 0)
  t.equal(bodies.length, 3)

  // A disk that takes nothing: what is wrong is told all the same, and not every minute.
  for (const [minute, count] of [
    [0, 4],
    [2, 4],
    [59, 4],
    [60, 5],
  ] as const) {
    const io = memoryIo({}, () => minute * 60_000)
    const broken = [...files.slice(0, -1), join(dir, 'n1.yml', 'state.json')]
    t.equal(await run(['alarm', ...broken, '--addresses', '127.0.0.1:1', '--timeout', '100ms'], io), 2)
    t.match(io.err(), /n1\.yml/)
    t.equal(bodies.length, count, `minute ${minute}`)
  }
})

t.test('by https with an authority of your own, and by a command', async (t) => {
  const validity = { nowMs: Date.now(), days: 2 }
  const pair = await makeAuthority('erp', validity)
  const authority = await Authority.open(pair)
  const subject = { kind: 'member', name: 'chat', id: 1, hosts: ['127.0.0.1'] } as const
  const { cert, key } = await authority.issue(subject, validity)
  const bodies: string[] = []
  const server = createSecureServer({ cert, key }, async (request, response) => {
    bodies.push((await request.toArray()).join(''))
    response.end()
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  t.teardown(() => server.close())
  const { port } = server.address() as AddressInfo
  const dir = t.testdir({ 'n1.yml': config, 'ca.crt': pair.cert })
  const heard = join(dir, 'heard')
  const test = async (settings: string) => {
    writeFileSync(join(dir, 'alarm.yml'), settings)
    const io = memoryIo({}, () => 0)
    const files = ['--config', join(dir, 'alarm.yml'), '--node', join(dir, 'n1.yml')]
    return { code: await run(['alarm', '--test', ...files], io), err: io.err() }
  }
  const webhook = `targets: [{ webhook: 'https://127.0.0.1:${port}/geheim' }]`
  const stranger = await test(webhook)
  t.equal(stranger.code, 1)
  t.match(stranger.err, /127\.0\.0\.1:\d+: .*certificate/, 'nobody knows its authority')
  t.notMatch(stranger.err, /geheim/)
  t.match(await test(`ca: ca.crt\n${webhook}`), { code: 0 })
  t.match(JSON.parse(bodies[0]!), { text: /erp/ })
  t.match(await test(`ca: none.crt\n${webhook}`), { code: 2, err: /none\.crt/ })
  t.match(await test(`targets: [{ command: [sh, -c, 'cat > "$0"', '${heard}'] }]`), { code: 0 })
  t.match(readFileSync(heard, 'utf8'), /erp/)
  t.match(await test("targets: [{ command: [sh, -c, 'echo no money >&2; exit 3'] }]"), {
    code: 1,
    err: /no money/,
  })
  t.match(await test('targets: [{ command: [/none/such] }]'), { code: 1, err: /none\/such/ })
})

t.test('a slip in the settings is named', async (t) => {
  const cases: [string, RegExp][] = [
    ['targets: []', /targets: /],
    ['targets: [{ mail: "a@b.c\\nBcc: x@y.z" }]', /targets\.0\.mail/],
    ['targets: [{}]', /targets\.0: expected one of mail, webhook and command/],
    ['targets: [{ mail: a@example.com, quiet: 22-7 }]', /quiet: expected two times/],
    ['targets: [{ webhook: "file:///etc/passwd" }]', /webhook/],
    ['targetz: 1', /targetz/],
  ]
  const dir = t.testdir()
  for (const [text, complaint] of cases) {
    writeFileSync(join(dir, 'alarm.yml'), text)
    const io = memoryIo({}, () => 0)
    t.equal(await run(['alarm', '--config', join(dir, 'alarm.yml')], io), 2)
    t.match(io.err(), complaint)
  }
  t.notOk(existsSync(join(dir, 'state.json')))
})
