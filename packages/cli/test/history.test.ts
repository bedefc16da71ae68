// Needs: cluster, openssl, rsyslog
// The audit trail of a cluster with TLS, as the real rsyslog gets it with the configuration of the manual.
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { request } from 'node:https'
import { join } from 'node:path'
import { type ConnectOptions, openAdmin, type RequestOf, withSession } from '@tranca/client'
import { tlsTransport } from '@tranca/client/internal'
import { choosePorts } from '@tranca/dev-cluster'
import { operations } from '@tranca/protocol'
import t from 'tap'
import { run } from '../src/run.ts'
import { memoryIo, type Started, start, startProcess, until } from './kit.ts'
import { SecureCluster } from './secure-kit.ts'

interface Line {
  readonly seq: number
  readonly code: string
  readonly who: string
  readonly from: string
  readonly via?: string
  readonly values: Readonly<Record<'name' | 'value' | 'reason', string>>
}

t.setTimeout(800_000)
const token = 'tranca-token-of-the-test'
const sha256 = createHash('sha256').update(token).digest('hex')
const cluster = await SecureCluster.start(t, 3, {
  access: { tokens: [{ name: 'bia', role: 'admin', sha256 }] },
})
const credentials = await cluster.credentials('admin', 'admin')
const admin = openAdmin(cluster.addresses, { ...credentials, deadlineMs: 60_000 })
t.teardown(() => admin.close())
const [{ client: port, peer: plainPort, admin: httpPort }] = (await choosePorts('free', 1)) as [
  Record<'client' | 'peer' | 'admin', number>,
]
const at = (file: string) => join(cluster.directory, file)
const manual = (page: string) => readFileSync(new URL(`../../../../docs/${page}`, import.meta.url), 'utf8')
const configurationIn = (page: string) => /```\n(global\(.*?)```/s.exec(manual(page))![1]!

async function tranca(...args: string[]) {
  const io = memoryIo({}, () => Date.now())
  const code = await run(
    [...args, '-a', cluster.addresses.join(), '--timeout', '60s', ...cluster.adminOptions],
    io,
  )
  return { code, out: io.out(), err: io.err() }
}

let rsyslog: Started | undefined
t.teardown(() => rsyslog?.kill('SIGKILL'))
function startRsyslog(configuration: string): void {
  writeFileSync(at('rsyslog.conf'), configuration.replace(/\/etc\/rsyslog\.d|\/var\/log/g, cluster.directory))
  rsyslog = startProcess(
    '/usr/sbin/rsyslogd',
    ['-n', '-f', at('rsyslog.conf'), '-i', at('rsyslog.pid')],
    cluster.surroundings,
  )
}
const withTls = configurationIn('watching.md').replace('port="6514"', `address="127.0.0.1" port="${port}"`)

function received(file = 'tranca.jsonl'): Line[] {
  const text = existsSync(at(file)) ? readFileSync(at(file), 'utf8') : ''
  return text
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line) as Line)
}

const lineOf = (code: string, is: (line: Line) => boolean = () => true, file?: string) =>
  until(`a line ${code}`, () => received(file).find((line) => line.code === code && is(line)))

async function findings(): Promise<string[]> {
  const found = JSON.parse((await tranca('doctor', '-o', 'json')).out) as {
    findings: Record<'severity' | 'code', string>[]
  }
  return found.findings
    .filter(({ code }) => code.startsWith('history'))
    .map(({ severity, code }) => `${severity} ${code}`)
}

await t.test('lines wait for a server that is down, and doctor says so', async (t) => {
  t.equal(configurationIn('pt-BR/observar.md'), configurationIn('watching.md'))
  const subject = ['-subj', '/CN=logs', '-addext', 'subjectAltName=IP:127.0.0.1']
  const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', at('logs.key')]
  execFileSync('openssl', ['req', '-x509', ...key, ...subject, '-out', at('logs.crt')], { stdio: 'ignore' })
  cpSync(join(cluster.certs, 'ca.crt'), at('ca.crt'))
  t.match(await tranca('history', '--send-to', 'udp://127.0.0.1'), { code: 2, err: 'tls://HOST:PORT' })
  const ran = await tranca('history', '--send-to', `tls://127.0.0.1:${port}`, '--send-ca', at('logs.crt'))
  t.match(ran, { code: 1, err: 'nothing listens there' })
  t.strictSame(await findings(), ['bad historyUndelivered'])
  startRsyslog(withTls)
  t.match(await lineOf('history.target'), { who: 'admin', from: /^127\.0\.0\.1:\d+$/ })
  t.equal((await lineOf('history.undelivered')).values.reason, 'ECONNREFUSED')
  await until('doctor is content', async () => (await findings()).join() === 'ok historySent')
})

await t.test('each operation of an administrator outside a session leaves a line', async (t) => {
  const leader = await cluster.leader()
  const other = (leader % 3) + 1
  const ask =
    (
      one: RequestOf<
        | 'member.add'
        | 'member.remove'
        | 'member.drain'
        | 'member.undrain'
        | 'member.declare'
        | 'leader.plan'
        | 'leader.transfer'
        | 'history.note'
      >,
    ) =>
    () =>
      admin.request(one as never)
  const backup = async () => {
    for await (const piece of admin.backup(cluster.members[other - 1]!.client)) t.ok(piece.length > 0)
  }
  const added = { id: 4, name: 'n4', peer: `127.0.0.1:${plainPort}`, client: `127.0.0.1:${httpPort}` }
  const cases: Record<string, readonly [() => Promise<unknown>, string]> = {
    'member.add': [ask({ op: 'member.add', ...added }), 'member.added'],
    'member.remove': [ask({ op: 'member.remove', id: 4 }), 'member.removed'],
    'member.drain': [ask({ op: 'member.drain', id: other }), 'member.drained'],
    'member.undrain': [ask({ op: 'member.undrain', id: other }), 'member.undrained'],
    'member.declare': [ask({ op: 'member.declare', id: other, place: 'room-a' }), 'member.declared'],
    'leader.plan': [ask({ op: 'leader.plan', id: other, atMs: Date.now() + 86_400_000 }), 'leader.planned'],
    'backup.read': [backup, 'backup.read'],
    'history.note': [ask({ op: 'history.note', kind: 'member.invited', name: 'n4\n"] ç' }), 'member.invited'],
    'leader.transfer': [ask({ op: 'leader.transfer', to: other }), 'leader.handedOver'],
  }
  // These need a vendor or a fourth member: ledger/test/trail.test.ts and node/test/history-export.test.ts have their lines.
  const elsewhere =
    /^(member\.promote|key\.install|hardlock\.strike|site\.lend|activation\.(activate|refresh|emergency|release|request))$/
  // The alarm jobs meet in memory, and change nothing. Of a password, the gateway records the sign-in.
  const all = Object.values(operations).filter(
    ({ kind, role, name }) =>
      (kind === 'admin' || kind === 'local') &&
      (role === 'admin' || role === 'keyUser') &&
      name !== 'node.alarms' &&
      name !== 'node.password',
  )
  t.strictSame(
    all.map(({ name }) => name).filter((name) => !(name in cases) && !elsewhere.test(name)),
    [],
  )
  for (const [change] of Object.values(cases)) await change()
  for (const [, code] of Object.values(cases)) await lineOf(code, ({ who }) => who === 'admin')
  t.equal((await lineOf('member.invited')).values.name, 'n4\n"] ç')
})

await t.test('the address is the one that a gateway or a member saw, also through a relay', async (t) => {
  const member = join(cluster.certs, 'members', 'n1')
  const config = readFileSync(cluster.configOf(1), 'utf8')
  writeFileSync(at('gateway.yml'), config.replace('listen:\n', `listen:\n  http: 127.0.0.1:${httpPort}\n`))
  const gateway = start(['gateway', '--config', at('gateway.yml')], cluster.surroundings)
  t.teardown(() => gateway.kill('SIGKILL'))
  const post = (secret: string, localAddress: string) =>
    new Promise<number>((resolve, reject) => {
      const headers = {
        authorization: `Bearer ${secret}`,
        'content-type': 'application/json',
        'x-forwarded-for': '10.9.9.9',
      }
      const options = { ...cluster.trust.tls, method: 'POST', headers, localAddress, agent: false }
      const sent = request(`https://127.0.0.1:${httpPort}/v1/ops/leader.plan`, options, (answer) =>
        resolve(answer.resume().statusCode!),
      )
      sent.on('error', reject).end('{"id":1,"atMs":0}')
    })
  await admin.request({ op: 'leader.plan', id: 1, atMs: Date.now() + 86_400_000 })
  t.equal(await until('the gateway listens', () => post(token, '127.0.0.7').catch(() => undefined)), 200)
  t.equal(await post('a-guess', '127.0.0.8'), 401)

  const leader = cluster.members[(await cluster.leader()) - 1]!.client
  const relayed = async (options: Pick<ConnectOptions, 'tls' | 'behalf' | 'from'>, name: string) => {
    const direct = tlsTransport(options.tls!)
    const transport: typeof direct = {
      dial: (address, events) => direct.dial(address === leader ? `127.0.0.1:${plainPort}` : address, events),
    }
    const one = openAdmin(
      cluster.addresses.filter((address) => address !== leader),
      { ...options, transport, deadlineMs: 60_000 },
    )
    await one.request({ op: 'history.note', kind: 'member.invited', name }).finally(() => one.close())
  }
  const behalf = { name: 'rui', role: 'admin' } as const
  await Promise.all([
    relayed({ ...cluster.credentialsIn(member), behalf, from: '10.0.0.7' }, 'member'),
    relayed({ ...credentials, behalf, from: '10.0.0.7' }, 'claimed'),
  ])
  t.hasStrict(await lineOf('leader.planned', ({ who }) => who === 'bia'), { from: '127.0.0.7' })
  t.equal((await lineOf('connection.refused', ({ from }) => from === '127.0.0.8')).values.reason, 'badToken')
  // The name of a gateway alone keeps nobody out of the history.
  const guess = openAdmin(cluster.addresses, { ...cluster.trust, auth: 'a-guess', client: 'gateway' })
  t.teardown(() => guess.close())
  guess.request({ op: 'status' }).catch(() => {})
  await lineOf(
    'connection.refused',
    ({ from, values }) => from === '127.0.0.1' && values.reason === 'badToken',
  )
  const vouched = await lineOf('member.invited', ({ values }) => values.name === 'member')
  t.strictSame([vouched.who, vouched.from, vouched.via], ['rui', '10.0.0.7', undefined])
  t.match(await lineOf('member.invited', ({ values }) => values.name === 'claimed'), {
    via: /^admin at 127\.0\.0\.1:/,
  })
  t.notMatch(readFileSync(at('tranca.jsonl'), 'utf8'), /a-guess|10\.9\.9\.9/)
})

await t.test('the next leader goes on, and the trail has no gap', async (t) => {
  await cluster.kill(await cluster.leader())
  const spec = { kind: 'fast', digits: 'decimal', width: 6, start: '000001' } as const
  const counter = { owner: 'u', name: 'nf', scope: { company: '01', branch: '' }, spec, reason: 'by hand' }
  await withSession(
    { addresses: cluster.addresses, namespace: 'erp', ...credentials, deadlineMs: 60_000 },
    (session) => session.request({ op: 'sequence.set', ...counter, value: '000020' }),
  )
  t.equal((await lineOf('sequence.set')).who, 'admin')
  await lineOf('leader.changed', ({ values }) => values.reason === 'silent')
  const printed = (await tranca('history', '--format', 'json')).out.split('\n').slice(0, -1)
  const sent = [...new Set(readFileSync(at('tranca.jsonl'), 'utf8').split('\n').slice(0, -1))]
  t.strictSame(sent, printed.slice(0, sent.length))
  t.strictSame(
    sent.map((line) => (JSON.parse(line) as Line).seq),
    sent.map((_, index) => index + 1),
  )
  t.equal((await tranca('history', '--after', '2', '--limit', '1')).out, `${printed[2]}\n`)
  const ofOther = await tranca('history', '--after', '0-lost:2', '--limit', '1')
  t.strictSame([ofOther.code, ofOther.out], [1, `${printed[0]}\n`])
  t.match(await tranca('history', '--after', '99999'), { code: 1, err: 'no such line' })
})

await t.test('plain TCP; the server hears who has stopped the trail', async (t) => {
  rsyslog!.kill('SIGTERM')
  await rsyslog!.ended
  const plain = withTls
    .replace(/^global.*?permittedPeer="erp"\)/s, 'module(load="imtcp")')
    .replace('tranca.jsonl', 'plain.jsonl')
  startRsyslog(plain.replace(`"${port}"`, `"${plainPort}"`))
  await until(
    'it takes lines',
    async () => (await tranca('history', '--send-to', `tcp://127.0.0.1:${plainPort}`)).code === 0,
  )
  t.equal((await tranca('history', '--send-to', 'off')).code, 0)
  t.equal((await lineOf('history.target', ({ values }) => values.name === '', 'plain.jsonl')).who, 'admin')
  t.equal(received('plain.jsonl')[0]!.seq, 1)
})
