// Needs: postgres, webserver, time
// Builds the shop of docs/django.md from its code blocks and the wheel, and runs it as in production.
import assert from 'node:assert/strict'
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync, copyFileSync, cpSync, mkdirSync, writeFileSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { openAdmin } from '@tranca/client'
import { exampleKey, exampleOf } from '@tranca/client-kit'
import { startDevCluster } from '@tranca/dev-cluster'
import { generateKeyPair } from '@tranca/license-key'
import { Postgres } from '@tranca/testbed/postgres'
import { todaysManual } from '@tranca/tool/last-manual'
import { until } from '@tranca/tool/until'
import t, { type Test } from 'tap'

t.setTimeout(900_000)

const blocksOf = (page: string) =>
  [...todaysManual(page).matchAll(/^```\w+\n(.*?)^```/gms)].map(([, code]) => code!)
const blocks = blocksOf('docs/django.md')

const vendor = generateKeyPair()
const folder = t.testdir({ 'vendor.pem': vendor.publicKeyPem, site: {} })
const site = join(folder, 'site')
const postgres = await Postgres.open()
t.teardown(() => postgres.close())
await postgres.query('CREATE DATABASE shop')
const cluster = await startDevCluster({
  directory: join(folder, 'nodes'),
  members: 1,
  ports: 'free',
  tls: true,
  vendorPublicKey: join(folder, 'vendor.pem'),
})
t.teardown(() => cluster.close())
await cluster.whenReady()
const admin = openAdmin(cluster.addresses, { deadlineMs: 60_000, ...cluster.network })
t.teardown(() => admin.close())
await admin.request({ op: 'key.install', file: exampleKey(vendor.privateKeyPem) })

const programs = process.env.TRANCA_WEBSERVER
if (programs === undefined) throw new Error('no gunicorn, expected: npm run test:erp -- django-guide')
const env = {
  ...postgres.env,
  PATH: `${programs}${delimiter}${process.env.PATH}`,
  PYTHONPATH: join(folder, 'installed'),
  GUNICORN_CMD_ARGS: '--bind 127.0.0.1:0 --no-control-socket',
}
const run = async (command: string) =>
  (await promisify(execFile)('sh', ['-c', command], { cwd: site, env })).stdout
const sql = <Row extends object>(text: string) => postgres.query<Row>(text, 'shop')

// setuptools writes into the project's folder, so it gets a copy.
for (const name of ['pyproject.toml', 'README.md', 'tranca']) {
  const source = fileURLToPath(new URL(`../../${name}`, import.meta.url))
  cpSync(source, join(folder, 'source', name), { recursive: true })
}
await run('python -m pip wheel --no-index --no-build-isolation --no-cache-dir --wheel-dir .. ../source')
await run('python -m pip install --no-index --target ../installed ../tranca-*.whl')

await run('django-admin startproject shop .')
for (const code of blocks) {
  const [, file] = /^(?:#|<!--) (shop\/\S+)/.exec(code) ?? []
  if (file === undefined) continue
  mkdirSync(dirname(join(site, file)), { recursive: true })
  if (file !== 'shop/settings.py') writeFileSync(join(site, file), code)
  else appendFileSync(join(site, file), code.replace(/10\.0\.0\.1[\d.:,]*/, cluster.addresses.join()))
}
appendFileSync(join(site, 'shop/settings.py'), 'DEBUG = False\nALLOWED_HOSTS = ["127.0.0.1"]\n')
const { ca, client } = cluster.tls!
for (const [name, file] of Object.entries({ 'ca.crt': ca, 'shop.crt': client.cert, 'shop.key': client.key }))
  copyFileSync(file, join(site, name))

const commands = blocks.at(-1)!.trim().split('\n')
const printed = await run(`(${commands.slice(0, -1).join(' && ')}) 2>&1`)
await run(`python manage.py shell -c '
from django.contrib.auth.models import User
from shop.models import Order
for name in ("maria", "ana", "caio"):
    User.objects.create_user(name, password="secret", is_superuser=name == "ana")
Order.objects.bulk_create(Order() for _ in range(20))'`)

// Each worker ends after five requests, so that new ones are forked all the time.
const gunicorn = spawn('sh', ['-c', `exec ${commands.at(-1)} --max-requests 5`], { cwd: site, env })
const ended = once(gunicorn, 'close')
let log = ''
gunicorn.stderr.on('data', (text) => {
  log += text
})
t.teardown(async () => {
  gunicorn.kill()
  await ended
})
await until('gunicorn listens', () => log.includes('Listening at') || gunicorn.exitCode !== null)
const [, address] = /Listening at: (\S+)/.exec(log) ?? []
assert(address, log)

class Browser {
  readonly #cookies = new Map<string, string>()

  /** A form makes it a POST. */
  async ask(path: string, form?: Record<string, string>, accept = 'application/json') {
    const cookie = [...this.#cookies].map((pair) => pair.join('=')).join('; ')
    const response = await fetch(`${address}${path}`, {
      redirect: 'manual',
      headers: { accept, cookie, 'x-csrftoken': this.#cookies.get('csrftoken') ?? '' },
      ...(form !== undefined && { method: 'POST', body: new URLSearchParams(form) }),
    })
    for (const line of response.headers.getSetCookie()) {
      const [, name, value] = /^(\w+)=([^;]*)/.exec(line)!
      this.#cookies.set(name!, value!)
    }
    const text = await response.text()
    const isJson = response.headers.get('content-type') === 'application/json'
    return { status: response.status, text, ...(isJson && JSON.parse(text)) }
  }

  static async signIn(username: string): Promise<Browser> {
    const browser = new Browser()
    await browser.ask('/accounts/login/')
    assert.equal((await browser.ask('/accounts/login/', { username, password: 'secret' })).status, 302, log)
    return browser
  }

  /** Opens the form of an order, and returns its token. */
  async open(order: number): Promise<string> {
    return /name="lease_token" value="(\d+)"/.exec((await this.ask(`/orders/${order}/`)).text)![1]!
  }
}

const [maria, ana, caio] = await Promise.all(['maria', 'ana', 'caio'].map((name) => Browser.signIn(name)))
const numbers = (count: number) =>
  Array.from({ length: count }, (_, at) => `INV/${`${at + 1}`.padStart(6, '0')}`)
const stored = async () =>
  (await sql<{ number: string }>('SELECT number FROM shop_invoice ORDER BY 1')).map(({ number }) => number)

await t.test('both languages have the same examples, and their unit tests pass', async (t) => {
  t.strictSame(blocksOf('docs/pt-BR/django.md'), blocks)
  t.match(printed, /^Ran 2 tests.*\n\nOK$/m)
})

await t.test('two users get seats, and a third one gets a ticket until one signs out', async (t) => {
  t.match(await maria!.ask('/'), { users: ['maria'], free: 1 })
  t.match(await caio!.ask('/'), { users: ['maria', 'caio'], free: 0 })
  t.match(await ana!.ask('/'), { status: 403, code: 'exhausted', ticket: /^\w{4}-\w{4}$/ })
  t.match(await ana!.ask('/', undefined, 'text/html'), {
    status: 403,
    text: /Ticket: \w{4}-\w{4}.*Sign out/s,
  })
  t.match(await caio!.ask('/accounts/logout/', {}), { status: 302 })
  t.match(await ana!.ask('/'), { users: ['maria', 'ana'] })
})

await t.test('a user who has lost an order to a take-over saves nothing', async (t) => {
  const lost = await maria!.open(1)
  const refused = await ana!.ask('/orders/1/', undefined, 'text/html')
  t.match(refused, { status: 409, text: /maria is editing.*Take over/s })
  t.match(await maria!.ask('/orders/1/take-over/', {}), { status: 403 })
  t.match(await ana!.ask('/orders/1/take-over/', {}), { status: 302 })
  const token = await ana!.open(1)
  t.match(await ana!.ask('/orders/1/', { note: '', lease_token: token }), { status: 200, text: token })
  t.match(await ana!.ask('/orders/1/', { note: 'of Ana', lease_token: token }), { status: 302 })
  const late = await maria!.ask('/orders/1/', { note: 'of Maria', lease_token: lost })
  t.match(late, { status: 409, code: 'notHolder' })
  t.strictSame(await sql('SELECT note FROM shop_order WHERE id = 1'), [{ note: 'of Ana' }])
})

async function clickTwice(t: Test, orders: readonly number[]): Promise<void> {
  for (const order of orders) {
    const clicks = await Promise.all([maria!, ana!].map((user) => user.ask(`/orders/${order}/invoice/`, {})))
    // On a slow machine, the wait of the second click may be over before the first one ends.
    const answers = clicks.filter(({ code }) => code !== 'timeout').map(({ number }) => number)
    t.strictSame([...new Set(answers)], [numbers(order).at(-1)], JSON.stringify(clicks))
  }
}

await t.test('double clicks make one invoice, also after a restart of the database', async (t) => {
  await clickTwice(t, [1, 2, 3, 4, 5, 6, 7, 8])
  await postgres.stop()
  // The middleware reaches the table of numbers only for a request without a session in the database.
  for (let count = 0; count < 25; count++) t.match(await new Browser().ask('/'), { status: 500 })
  t.match(log, 'Draws fail until the database answers')
  await postgres.start()
  await clickTwice(t, [9, 10, 11, 12, 13, 14, 15, 16])
  t.strictSame(await stored(), numbers(16))
  t.ok(log.match(/Booting worker/g)!.length > 10)
  t.notMatch(log, /Worker failed to boot|WORKER TIMEOUT|atexit/)
})

await t.test('the command invoices the rest, and only the four workers have sessions', async (t) => {
  t.equal(await run('python manage.py invoice_all'), `${numbers(20).slice(16).join('\n')}\n`)
  const ofWorkers = (await admin.request({ op: 'session.list', limit: 1_000 })).sessions.filter(
    ({ client }) => /:\d+$/.test(client),
  )
  t.ok(ofWorkers.length <= 4, JSON.stringify(ofWorkers))
})

await t.test('an outage gets 503 before gunicorn kills the worker', async (t) => {
  await cluster.close()
  t.match(await maria!.ask('/'), { status: 503, code: /^(unreachable|sessionLost)$/ })
  t.notMatch(log, 'WORKER TIMEOUT')
})

await t.test('mypy checks programs against the installed wheel', async (t) => {
  const readme = exampleOf(todaysManual('packages/client-python/README.md'), 'python', cluster.addresses)
  writeFileSync(join(site, 'example.py'), readme)
  writeFileSync(
    join(site, 'typed.py'),
    `from datetime import timedelta
from tranca import Connector, spec
from tranca.django import connector, draw, locked
from tranca.testing import MemoryConnector

@locked("order/{order}", wait_ms=timedelta(seconds=1))
def view(request: object, order: int) -> str:
    return draw(connector(), "invoice", spec=spec(width=6)).text

tranca: Connector = MemoryConnector()
tranca.seat(4000, user="maria").acquire(timedelta(minutes=1))
tranca.lock_lease("order", application="shop", user="maria").take_over(timedelta(minutes=1))
`,
  )
  writeFileSync(join(site, 'wrong.py'), 'import typed\ntyped.tranca.seat(4000, user="maria").acquire("1")\n')
  const mypy = `'${process.env.TRANCA_MYPY}/mypy' --python-executable '${programs}/python'`
  t.match(await run(`${mypy} --check-untyped-defs example.py && ${mypy} --strict typed.py`), /^Success/)
  t.match(await run(`${mypy} --strict wrong.py || true`), /^wrong\.py:2: .*\[arg-type\]\nFound 1 error/)
})
