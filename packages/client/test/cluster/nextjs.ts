// This test (`npm run test:nextjs`) runs docs/nextjs.md as it is printed, in the real Next.js. Only the ports differ.
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { Connector } from '@tranca/client'
import { openPlan } from '@tranca/dev-cluster'
import { Postgres } from '@tranca/testbed/postgres'
import { freePorts } from '@tranca/tool/free-ports'
import { until } from '@tranca/tool/until'
import t, { type Test } from 'tap'
import { guideOf } from './nextjs-guide.ts'

const LIMIT = { timeout: 600_000 }
const PATIENCE = { timeoutMs: 120_000, pollMs: 100 }
t.setTimeout(1_800_000)

const home = fileURLToPath(new URL('../../../../../', import.meta.url))
const installed = process.env.TRANCA_STACKS!
const next = join(installed, 'node_modules/next/dist/bin/next')
const guide = guideOf()

// Next.js follows no link out of its project. So the application lies beside the installed packages, with a copy of the client.
const cwd = mkdtempSync(join(installed, 'application-'))
process.once('exit', () => rmSync(cwd, { recursive: true, force: true }))
for (const folder of ['client', 'shared/protocol', 'shared/license-key']) {
  for (const part of ['package.json', 'dist/src']) {
    const copy = join(cwd, 'node_modules/@tranca', folder.replace('shared/', ''), part)
    cpSync(join(home, 'packages', folder, part), copy, { recursive: true })
  }
}

function write(files: Record<string, string>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true })
    writeFileSync(join(cwd, name), text)
  }
}

// A new project has these files already.
write({
  ...guide.files,
  'package.json': '{ "private": true }',
  'tsconfig.json': '{ "compilerOptions": { "strict": true } }',
  'app/layout.tsx':
    'export default ({ children }: { children: React.ReactNode }) => <html><body>{children}</body></html>',
})

const postgres = await Postgres.open()
t.teardown(() => postgres.close())
await postgres.query(guide.tables)
const env = { ...process.env, ...postgres.env, NEXT_TELEMETRY_DISABLED: '1', NODE_OPTIONS: '' }
const run = (...args: string[]) =>
  promisify(execFile)(process.execPath, args, { cwd, env }).catch((error) => {
    throw new Error(`${error.message}${error.stdout}`)
  })

function start(t: Test, ...args: string[]) {
  const child = spawn(process.execPath, args, { cwd, env, stdio: ['ignore', 'pipe', 'pipe'] })
  const ended = once(child, 'close')
  const said = { stdout: '', stderr: '' }
  for (const name of ['stdout', 'stderr'] as const)
    child[name].on('data', (text) => {
      said[name] += text
    })
  const stop = () => {
    child.kill('SIGINT')
    return ended
  }
  t.teardown(stop)
  return { said, stop }
}

async function startServer(t: Test, command: 'start' | 'dev') {
  const [port] = await freePorts(1)
  const server = start(t, next, command, '--hostname', '127.0.0.1', '--port', String(port))
  await until('the server listens', async () => server.said.stdout.includes('Ready'), PATIENCE)
  return { ...server, url: `http://127.0.0.1:${port}` }
}

/** A user's browser. A call gives the status, and the text or the place to which it is sent. */
function browser(user: string) {
  let cookie = ''
  return {
    async post({ url }: { url: string }, action: string, fields = {}) {
      const body = new URLSearchParams({ user, id: '1', ...fields })
      const answer = await fetch(`${url}/api/${action}`, {
        method: 'POST',
        body,
        headers: { cookie },
        redirect: 'manual',
      })
      cookie = answer.headers.get('set-cookie')?.split(';')[0] ?? cookie
      return `${answer.status} ${answer.headers.get('location') ?? (await answer.text())}`
    },
    page: async ({ url }: { url: string }, path = '/') =>
      (await fetch(url + path, { headers: { cookie } })).text(),
  }
}

const unitTest = await run('--test', '--test-reporter=tap', 'shop.test.mjs')
const build = await run(next, 'build')

await openPlan({
  directory: join(cwd, '.tranca/dev'),
  members: 3,
  fresh: false,
  ports: 'free',
  hosts: undefined,
})
const devWords = /npx tranca (.*)/.exec(guide.commands)![1]!.split(' ')
const cluster = start(t, join(home, 'packages/cli/bin/tranca.js'), ...devWords, '-o', 'json')
await until('the cluster is ready', async () => cluster.said.stdout.endsWith('\n}\n'), PATIENCE)
const { addresses } = JSON.parse(cluster.said.stdout) as { addresses: string[] }
write({ '.env.local': guide.files['.env.local']!.replace(/127.*/, addresses.join()) })
const certificate = (name: string) => join(cwd, '.tranca/dev/certs', name)
const tls = {
  caFile: certificate('ca.crt'),
  certFile: certificate('clients/app.crt'),
  keyFile: certificate('clients/app.key'),
}
const judge = new Connector({ addresses, namespace: 'test', client: 'judge', tls })
t.teardown(() => judge.close())
const sessionCount = async () =>
  (await judge.request({ op: 'session.list' })).sessions.filter((one) => !one.holdsSeats && !one.holdsLeases)
    .length

await t.test('the unit test and the build have run before the cluster existed', async (t) => {
  t.match(unitTest.stdout, /^# pass 1$/m)
  t.notMatch(build.stderr, /warning/i)
})

await t.test('hot reload keeps one connector, and loads the changed code', LIMIT, async (t) => {
  const before = await sessionCount()
  const [server, ana] = [await startServer(t, 'dev'), browser('ana')]
  t.equal(await ana.post(server, 'sign-in'), '303 /?id=1')
  for (const free of ['1234', '5678']) {
    write({ 'lib/shop.ts': guide.files['lib/shop.ts']!.replace('await tranca.freeUnits(4000)', free) })
    await until(
      'the page has changed',
      async () => (await ana.page(server)).includes(`licenses: ${free}.`),
      PATIENCE,
    )
  }
  t.equal(await ana.post(server, 'sign-out'), '303 /?')
  t.equal(await sessionCount(), before + 1)
})

await t.test('two servers of the build', LIMIT, async (t) => {
  const before = await sessionCount()
  await postgres.stop()
  const [one, two] = [await startServer(t, 'start'), await startServer(t, 'start')]
  const [maria, boss] = [browser('maria'), browser('boss')]
  const tokenOf = (answer: string) => ({ token: /^303 .*token=(\d+)$/.exec(answer)![1]! })

  // On the first server the page's copy of the client makes the connector, and on the second the route's copy.
  t.match(await maria.page(one), 'Signed in: . Free licenses: 100.')
  t.equal(await boss.post(two, 'edit'), '401 Please sign in.')
  t.equal(await maria.post(one, 'sign-in'), '303 /?id=1', 'a sign-in while the database is down')
  t.equal(await boss.post(two, 'sign-in'), '303 /?id=1')
  t.equal(await maria.post(one, 'invoice'), '503 Please try again later.')
  t.match(one.said.stderr, /TrancaError: the database cannot be reached/)
  await postgres.start()
  t.match(await boss.page(two), 'Signed in: maria, boss. Free licenses: 98.')

  const ofMaria = tokenOf(await maria.post(two, 'edit'))
  t.match(await maria.page(one, `/?id=1&token=${ofMaria.token}`), `name="token" value="${ofMaria.token}"`)
  t.match(await boss.page(one), 'maria is editing this order.')
  for (const action of ['edit', 'invoice'])
    t.equal(await boss.post(one, action), '409 maria is editing this order.')
  t.match(await maria.post(one, 'take-over'), /^403 Only a supervisor/)
  const ofBoss = tokenOf(await boss.post(two, 'take-over'))
  t.equal(await maria.post(one, 'save', { ...ofMaria, note: 'lost' }), '409 boss is editing this order.')
  t.equal(await boss.post(one, 'save', { ...ofBoss, note: 'nine chairs' }), '303 /?id=1')
  t.equal(await maria.post(two, 'save', { ...ofMaria, note: 'lost' }), '409 Please open the order again.')
  t.strictSame(await postgres.query('SELECT note FROM orders WHERE id = 1'), [{ note: 'nine chairs' }])

  t.equal(await maria.post(one, 'invoice', { id: '3' }), '500 ', 'an order that does not exist')
  const doubleClick = await Promise.all([one, two].map((server) => maria.post(server, 'invoice')))
  t.strictSame(doubleClick, Array(2).fill('200 Invoice 000000001'))
  t.equal(await boss.post(two, 'invoice', { id: '2' }), '200 Invoice 000000002')
  t.ok((await sessionCount()) <= before + 2, 'pages and routes share a connector')

  const others = Array.from({ length: 98 }, (_, at) =>
    judge.seat(4000, { user: `user ${at}`, group: 'sales' }),
  )
  await Promise.all(others.map((seat) => seat.acquire(3_600_000)))
  t.match(await browser('late').post(one, 'sign-in'), /^403 No license. Your ticket is \w{4}-\w{4}\.$/)
  await boss.post(one, 'sign-out')
  t.equal(await browser('late').post(two, 'sign-in'), '303 /?id=1')

  await judge.close()
  await cluster.stop()
  const answers = await Promise.all([one, two].map((server) => maria.post(server, 'edit')))
  t.strictSame(answers, Array(2).fill('503 Please try again later.'))
})
