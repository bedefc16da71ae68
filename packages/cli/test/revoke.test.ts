// Needs: cluster
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import { Agent, request } from 'node:https'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { type ConnectOptions, connect, openAdmin, type ResultOf, type TrancaError } from '@tranca/client'
import { loadConfig } from '@tranca/node'
import { encodeRequest, versions, Writer } from '@tranca/protocol'
import t from 'tap'
import { parse, stringify } from 'yaml'
import { GatewayThread } from '../src/gateway/gateway-thread.ts'
import { run } from '../src/run.ts'
import { memoryIo, until } from './kit.ts'
import { exchange, SecureCluster } from './secure-kit.ts'

const cluster = await SecureCluster.start(t, 3)
const { addresses, adminOptions, certs, directory } = cluster

/** In this process, as the administrator. */
async function command(...args: string[]) {
  const io = memoryIo({}, () => Date.now())
  const code = await run([...args, '--addresses', addresses.join(), ...adminOptions], io)
  return { code, out: io.out(), err: io.err() }
}

async function json<T>(...args: string[]): Promise<T> {
  const { code, err, out } = await command(...args, '-o', 'json')
  if (code !== 0) throw new Error(`${args.join(' ')}: ${err}${out}`)
  return JSON.parse(out) as T
}

const listed = (name: string) => json<ResultOf<'credential.list'>['clients']>('cert', 'list', name)
const states = async (name: string) => (await listed(name))[0]?.credentials.map(({ state }) => state)
const session = (options: Partial<ConnectOptions>) =>
  connect({ addresses, namespace: 'production', ttlMs: 600_000, deadlineMs: 60_000, ...options })
const failure = (promise: Promise<unknown>) =>
  promise.then(
    () => undefined,
    ({ code, detail }: TrancaError) => [code, detail.why ?? detail.reason],
  )

/** Changes `access` of running members. */
function configure(ids: readonly number[], access: object): void {
  for (const id of ids) {
    const config = parse(readFileSync(cluster.configOf(id), 'utf8')) as { access?: object }
    writeFileSync(cluster.configOf(id), stringify({ ...config, access: { ...config.access, ...access } }))
    cluster.reload(id)
  }
}

const own = loadConfig(cluster.configOf(1))
const gateway = new GatewayThread({
  ...own,
  log: { level: 'silent' },
  listen: { ...own.listen, http: '127.0.0.1:0' },
})
const url = await gateway.started
t.teardown(() => gateway.close())

/** An HTTP client that keeps its connections. */
function httpClient(
  { tls }: Pick<ConnectOptions, 'tls'>,
  headers: Record<string, string> = {},
  localAddress?: string,
) {
  const agent = new Agent({ ...(tls as object), keepAlive: true, localAddress })
  t.teardown(() => agent.destroy())
  const open = async (address: string, body?: object): Promise<IncomingMessage> => {
    const method = body ? 'POST' : 'GET'
    const asked = request(address, {
      agent,
      method,
      headers: { 'content-type': 'application/json', ...headers },
    })
    return (await once(asked.end(JSON.stringify(body)), 'response'))[0]
  }
  const ask = async (address: string, body?: object) => {
    const answer = await open(address, body)
    return { status: answer.statusCode, body: await text(answer) }
  }
  return { ask, open }
}

/** A connection that only says hello. Resolves when it is welcome; `closed` has the error, if a member does not end it. */
function greet(address: string, { tls }: Pick<ConnectOptions, 'tls'>, relay: boolean) {
  const hello = new Writer()
  encodeRequest(hello, 'hello', 0, [], { hi: { ...versions, client: 'silent', relay } })
  return new Promise<{ closed: Promise<string> }>((resolve) => {
    const closed = exchange(address, hello.take(), tls as object, () => {
      resolve({ closed })
      return false
    }).then(({ error }) => error)
  })
}

const backup = join(directory, 'before.tranca')
// Made without the cluster, as by an earlier release.
const stolen = await cluster.credentials('erp', 'client')
const honest = await cluster.credentials('honest', 'client')

t.test('a revoked client is out at once, on every way in, and the others go on', async (t) => {
  const [erp, other] = [await session(stolen), await session(honest)]
  t.teardown(() => other.close())
  await erp.owner('u').lock('A')
  await other.owner('u').lock('B')
  const waiting = failure(erp.owner('v').lock('B', { waitMs: 600_000 }))
  const admin = openAdmin(addresses, stolen)
  t.teardown(() => admin.close())
  const watch = admin.watch({ namespace: 'production', kinds: ['code.reserved'] })
  await watch.started()
  const watching = failure(watch[Symbol.asyncIterator]().next())
  const http = httpClient(stolen)
  const begun = await http.ask(`${url}/v1/sessions`, {
    namespace: 'production',
    client: 'http',
    ttlMs: 600_000,
  })
  t.equal(begun.status, 200, begun.body)
  const stream = text(await http.open(`${url}/v1/events?namespace=production&kinds=code.reserved`))
  const follower = addresses[(await cluster.leader()) % 3]!
  const [standby, relayed] = [await greet(follower, stolen, false), await greet(follower, stolen, true)]
  const pages = cluster.members.map((member) => `https://${member.admin}/status`)
  for (const page of pages) t.equal((await http.ask(page)).status, 200)

  const { serial } = (await listed('erp'))[0]!.credentials[0]!
  const sessions = await json<ResultOf<'session.list'>['sessions']>('session', 'list')
  t.strictSame(
    sessions.filter(({ principal }) => principal === 'erp').map((each) => each.serial),
    [serial, serial],
  )
  await json('backup', '--out', backup)
  const mistyped = await command('cert', 'revoke', 'epr')
  t.strictSame([mistyped.code, mistyped.err.includes("knows no client 'epr'")], [1, true])
  t.strictSame(await json('cert', 'revoke', 'erp', '--reason', 'stolen'), { name: 'erp', sessions: 2 })

  t.strictSame(await waiting, ['sessionLost', 'revoked'])
  t.strictSame([await standby.closed, await relayed.closed], ['', ''])
  t.strictSame(await watching, ['denied', 'revoked'])
  t.match(await stream, /event: problem\ndata: .*"why":"revoked"/)
  const refused = await http.ask(`${url}/v1/me`)
  t.strictSame([refused.status, JSON.parse(refused.body).why], [401, 'revoked'])
  for (const page of pages) await until(`${page} refuses`, async () => (await http.ask(page)).status === 401)
  t.strictSame(await failure(session(stolen)), ['denied', 'revoked'])
  await other.owner('u').lock('A')
  const { findings } = JSON.parse((await command('doctor', '-o', 'json')).out) as {
    findings: { code: string; severity: string }[]
  }
  t.strictSame(
    [
      ...new Set(
        findings.filter(({ code }) => /^client/.test(code)).map((one) => `${one.code} ${one.severity}`),
      ),
    ],
    ['clientRevoked ok'],
  )
})

t.test('a new certificate of the name works once the cluster knows it', async (t) => {
  const make = ['cert', 'client', certs, 'erp', '--role', 'client', '--force']
  const file = join(certs, 'clients', 'erp')
  const io = memoryIo({}, () => Date.now())
  t.equal(await run(make, io), 0)
  t.match(io.err(), `tranca cert allow erp ${file}.crt`)
  t.strictSame(await failure(session(cluster.credentialsIn(file))), ['denied', 'revoked'])
  t.equal((await command('cert', 'allow', 'honest', `${file}.crt`)).code, 2)
  await json('cert', 'allow', 'erp', `${file}.crt`)
  await (await session(cluster.credentialsIn(file))).close()
  t.equal((await json<{ recorded: boolean }>(...make)).recorded, true)
  await cluster.command(['cert', 'renew', certs, `${file}.crt`])
  await (await session(cluster.credentialsIn(file))).close()
  t.strictSame(await states('erp'), ['revoked', 'valid', 'valid', 'valid'])
  const { out } = await command('cert', 'list')
  t.ok(
    out.split('\n').every((line) => line.length <= 80),
    out,
  )
  const shown = /erp +client +(\w{16}) .* valid/.exec(out)![1]!
  await json('cert', 'revoke', 'erp', '--serial', shown)
  t.strictSame(await states('erp'), ['revoked', 'revoked', 'valid', 'valid'])
})

t.test(
  'a token is revoked by its name; a reload ends the connections of what the configuration withdraws',
  async (t) => {
    const newToken = (name: string) =>
      json<{ token: string; entry: object }>('token', 'new', name, '--role', 'client')
    const [first, second] = [await newToken('shop'), await newToken('kiosk')]
    configure([1, 2, 3], { tokens: [first.entry, second.entry] })
    const shop = await session({ ...cluster.trust, auth: first.token })
    const lost = once(shop, 'lost')
    await json('cert', 'revoke', 'shop')
    t.equal((await lost)[0].detail.reason, 'revoked')

    const third = await newToken('shop')
    configure([1, 2, 3], { tokens: [first.entry, second.entry, third.entry] })
    await (await session({ ...cluster.trust, auth: third.token })).close()
    t.strictSame(await failure(session({ ...cluster.trust, auth: first.token })), ['denied', 'revoked'])

    const withdrawn = [await session({ ...cluster.trust, auth: second.token }), await session(honest)]
    const cut = withdrawn.map((each) => once(each, 'uncertain'))
    const http = httpClient(cluster.trust, { authorization: `Bearer ${second.token}` })
    const stream = text(await http.open(`${url}/v1/events?namespace=production`))
    const access = { tokens: [], revoked: [(await listed('honest'))[0]!.credentials[0]!.serial] }
    const differs = async () => /access differs/.test((await command('doctor')).out)
    configure([1], access)
    await until('doctor sees that two members were forgotten', differs)
    configure([2, 3], access)
    await Promise.all([...cut, stream])
    t.equal((await http.ask(`${url}/v1/me`)).status, 401)
    t.strictSame(
      [await states('kiosk'), await states('honest'), await differs()],
      [['notConfigured'], ['revoked'], false],
    )
    await Promise.all(withdrawn.map((each) => each.close({ deadlineMs: 0 })))
  },
)

t.test(
  'what is refused at the gateway is told with the address of the caller, and the true reason',
  async (t) => {
    const { token, entry } = await json<{ token: string; entry: object }>(
      'token',
      'new',
      'till',
      '--role',
      'client',
    )
    configure([1, 2, 3], { tokens: [entry] })
    const till = httpClient(cluster.trust, { authorization: `Bearer ${token}` }, '127.0.0.7')
    const scale = httpClient(await cluster.credentials('scale', 'client'), {}, '127.0.0.8')
    for (const each of [till, scale])
      await until('it is let in', async () => (await each.ask(`${url}/v1/me`)).status === 200)
    for (const name of ['till', 'scale']) await json('cert', 'revoke', name, '--force')
    for (const each of [till, scale])
      await until('it is refused', async () => (await each.ask(`${url}/v1/me`)).status === 401)
    await httpClient(cluster.trust, {}, '127.0.0.9').ask(`${url}/v1/sign-in`, { token })
    const reported = async () => {
      const { lines } = await json<ResultOf<'history.list'>>('history', '--limit', '1000')
      const refusals = lines.filter(
        ({ kind, name }) => kind.endsWith('.refused') && /^(till|scale)$/.test(name),
      )
      return [
        ...new Set(refusals.map(({ by, kind, name, reason }) => `${kind} ${name} ${reason} ${by}`)),
      ].sort()
    }
    await until('the sign-in is in the history', async () =>
      (await reported()).some((line) => /^signIn/.test(line)),
    )
    t.strictSame(await reported(), [
      'connection.refused scale revoked gateway, 127.0.0.8',
      'connection.refused till revoked gateway, 127.0.0.7',
      'signIn.refused till revoked gateway, 127.0.0.9',
    ])
    const { out } = await command('doctor')
    t.strictSame(out.match(/"(till|scale)" at \S+/g)?.sort(), ['"scale" at 127.0.0.8', '"till" at 127.0.0.7'])
  },
)

t.test('neither allow nor revoke reports a success that has no effect', async (t) => {
  const file = join(directory, 'desk.token')
  const { entry } = await json<{ entry: object }>('token', 'new', 'desk', '--role', 'client', '--out', file)
  t.match(await command('cert', 'allow', 'till', file), { code: 2, err: "is a token of 'desk'" })
  t.match(await command('cert', 'allow', 'desk', file), { code: 1, out: /^$/, err: 'access.tokens' })
  const blocked = join(certs, 'clients', 'honest.crt')
  t.match(await command('cert', 'allow', 'honest', blocked, '--force'), { code: 1, err: 'access.revoked' })
  configure([1, 2, 3], { tokens: [entry] })
  await until('it is accepted', async () => (await command('cert', 'allow', 'desk', file)).code === 0)

  const digits = (await listed('desk'))[0]!.credentials[0]!.serial.slice('token:'.length, 16)
  const revoke = (name: string) => command('cert', 'revoke', name, '--serial', digits, '--force')
  t.match(await revoke('till'), { code: 2, err: "belongs to 'desk'" })
  await revoke('desk')
  t.strictSame(await states('desk'), ['revoked'])
})

t.test('it stays out after a failover, and after a restore of an older backup on a member', async (t) => {
  await cluster.kill(await cluster.leader())
  t.strictSame(await failure(session(stolen)), ['denied', 'revoked'])
  const survivor = await cluster.leader()
  await cluster.close()
  const restore = ['restore', '--from', backup, '--config', cluster.configOf(survivor)]
  const asked = memoryIo({}, () => Date.now())
  await run(restore, asked)
  const io = memoryIo({}, () => Date.now())
  t.equal(await run([...restore, '--index', /--index (\d+)/.exec(asked.err())![1]!], io), 0, io.err())
  t.match(io.err(), /They stay in force: desk, erp, scale, shop, till\..*may be accepted again/s)
  const repaired = memoryIo({}, () => Date.now())
  await run(['node', 'repair', '--config', cluster.configOf((survivor % 3) + 1)], repaired)
  t.match(repaired.err(), 'knows revocations of: desk, erp, scale, shop, till.')
  cluster.startMember(survivor)
  t.strictSame(await failure(session(stolen)), ['denied', 'revoked'])
  await (await session(cluster.credentialsIn(join(certs, 'clients', 'erp')))).close()
})
