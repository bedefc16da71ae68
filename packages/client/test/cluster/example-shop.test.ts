// Needs: postgres, curl
// Tests the shop in the folder `example` with two web servers and a cluster of three members: first as its README
// shows it, then with 200 users.
import { execFile } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { Connector, openAdmin } from '@tranca/client'
import { startDevCluster } from '@tranca/dev-cluster'
import { formatKeyFile, generateKeyPair, signKey } from '@tranca/license-key'
import { exampleLicense, fullProduct } from '@tranca/license-key/example'
import { Postgres } from '@tranca/testbed/postgres'
import { until } from '@tranca/tool/until'
import t from 'tap'
import { ShopEditors, type StoredNote } from './shop-editors.ts'
import { type Reply, ShopServers } from './shop-servers.ts'

t.setTimeout(300_000)

const USERS = 200
/** The id and the stock of the product that sells out, as in schema.sql. Lower ids have enough stock. */
const SCARCE = { product: 21, units: 5 }
/** The number of purchases between one disturbance (a deploy, or the loss of the leader) and the next. */
const PURCHASES_BETWEEN = 50
/** True if all users edit the notes of orders, and not only every tenth. */
const DO_ALL_EDIT = process.env.TRANCA_SHOP_EDITORS === 'all'

const exampleFile = (name: string) =>
  readFileSync(new URL(`../../../example/${name}`, import.meta.url), 'utf8')

const directory = t.testdir()
const vendor = generateKeyPair()
const vendorPublicKey = join(directory, 'vendor.pem')
writeFileSync(vendorPublicKey, vendor.publicKeyPem)
const cluster = await startDevCluster({
  directory: join(directory, 'cluster'),
  ports: 'free',
  tls: true,
  vendorPublicKey,
})
t.teardown(() => cluster.close())
const postgres = await Postgres.open()
t.teardown(() => postgres.close())
await postgres.query(exampleFile('schema.sql'))
await cluster.whenReady()
const admin = openAdmin(cluster.addresses, cluster.network)
t.teardown(() => admin.close())
const products = [{ ...fullProduct(USERS), consumerKey: ['user', 'group'] as const }]
const file = formatKeyFile(signKey(exampleLicense({ products }), vendor.privateKeyPem))
await admin.request({ op: 'key.install', file })
const trancaProgram = fileURLToPath(new URL('../../../../cli/bin/tranca.js', import.meta.url))
const certs = dirname(cluster.tls!.ca)
await promisify(execFile)(process.execPath, [
  trancaProgram,
  'cert',
  'client',
  certs,
  'web-2',
  '--role',
  'client',
])
const serversWith = (LOCK_WAIT_MS: string) =>
  new ShopServers(
    ['app', 'web-2'].map((name) => ({
      ...postgres.env,
      LOCK_WAIT_MS,
      TRANCA_ADDRESSES: cluster.addresses.join(),
      TRANCA_CA: cluster.tls!.ca,
      TRANCA_CERT: join(certs, 'clients', `${name}.crt`),
      TRANCA_KEY: join(certs, 'clients', `${name}.key`),
    })),
  )
// All users ask for a few products at once, so the length of their waits depends on the machine.
const servers = serversWith('600000')
t.teardown(() => servers.kill())
await servers.start()

/** The invoice number that the shop has answered for each order. */
const answered = new Map<number, string>()
let purchases = 0

/** Returns the text of a successful reply, and throws for any other reply, such as a `deadlock`. */
function textOf({ status, text }: Reply): string {
  if (status !== 200) throw new Error(`the shop answered ${status} ${text}\n${servers.errors}`)
  return text
}

/** A simulated user, who signs in at one server and signs out at the other. */
class User {
  readonly id: number
  readonly name: string
  token: string | undefined
  #visits = 0

  constructor(id: number) {
    this.id = id
    this.name = `${id % 3 === 0 ? 'boss' : 'user'}${id}`
  }

  async signIn(): Promise<void> {
    this.token = textOf(await servers.post(this.id, `/sign-in?user=${this.name}`))
  }

  async signOut(): Promise<void> {
    textOf(await servers.post(this.id + 1, '/sign-out', this.token))
    this.token = undefined
  }

  /** Orders a product, and asks for its invoice three times at once: twice at one server, and once at the other. */
  async buy(product = this.#nextProduct()): Promise<void> {
    const order = await this.#order(product)
    const replies = await Promise.all([0, 0, 1].map((other) => this.#invoice(order, other)))
    purchases += 1
    if (product === SCARCE.product && replies.every(({ status }) => status === 409)) return
    const numbers = new Set(replies.map(textOf))
    if (numbers.size > 1) throw new Error(`the order ${order} has the invoices ${[...numbers]}`)
    answered.set(order, replies[0]!.text)
  }

  /** Signs out in one tab while another tab asks for an invoice. The invoice is either made or refused with 401. */
  async signOutWhileBuying(): Promise<void> {
    const order = await this.#order(this.#nextProduct())
    const [reply] = await Promise.all([this.#invoice(order, 0), this.signOut()])
    if (reply.status !== 401) answered.set(order, textOf(reply))
  }

  #nextProduct(): number {
    return 1 + ((this.id + this.#visits++) % (SCARCE.product - 1))
  }

  async #order(product: number): Promise<number> {
    return Number(textOf(await servers.post(this.id, `/order?product=${product}`, this.token)))
  }

  #invoice(order: number, serverOffset: number): Promise<Reply> {
    return servers.post(this.id + serverOffset, `/invoice?order=${order}`, this.token)
  }
}

const users = Array.from({ length: USERS }, (_, id) => new User(id))
const signedIn = () => users.filter(({ token }) => token !== undefined)

/** Returns the number of license units in use, and the sorted names of their holders. */
async function seats(): Promise<{ used: number; names: string[] }> {
  const { products } = await admin.request({ op: 'license.list', installation: 'production' })
  const { grants } = await admin.request({ op: 'license.grants', limit: 1000 })
  return { used: products[0]!.used, names: grants.map(({ user }) => user).sort() }
}

const seatsOf = (holders: User[]) => ({ used: holders.length, names: holders.map(({ name }) => name).sort() })

/** Waits until each drawn number is confirmed or returned, and then returns the state of the invoice counter. */
function settledCounter() {
  const scope = { company: '', branch: '' }
  const read = async () => {
    const counter = await admin.request({
      op: 'sequence.get',
      namespace: 'production',
      name: 'invoice',
      scope,
    })
    return counter.reserved.length + counter.inDoubt === 0 && counter
  }
  return until('all numbers are settled', read, { timeoutMs: 60_000 })
}

await t.test('the calls of the README print what it says', async (t) => {
  const calls = exampleFile('README.md').match(/(?<=```sh\n)(?:AUTH|BOSS)=.*?(?=```)/gs)!
  const script = calls.join('').replace(/127\.0\.0\.1:300([12])/g, (_, digit) => servers.urls[digit - 1]!)
  const env = { ...process.env, no_proxy: '*' }
  const { stdout } = await promisify(execFile)('bash', ['-ec', script], { env })
  const shown = [...script.matchAll(/# (.*)$/gm)].map(([, line]) => line)
  t.strictSame(stdout.trimEnd().split('\n'), shown)
  answered.set(1, shown[0]!)
})

await t.test('a request that has waited too long for a lock gets 409', async (t) => {
  const impatient = serversWith('50')
  t.teardown(() => impatient.kill())
  await impatient.start()
  await using rival = new Connector({
    addresses: cluster.addresses,
    namespace: 'production',
    ...cluster.network,
  })
  const token = textOf(await impatient.post(0, '/sign-in?user=impatient'))
  const reply = await rival.withLock('order/1', () => impatient.post(0, '/invoice?order=1', token))
  t.match(reply, { status: 409, text: /busy/ })
  textOf(await impatient.post(0, '/sign-out', token))
})

await t.test('200 users take all units, and the next user gets a ticket', async (t) => {
  await Promise.all(users.map((user) => user.signIn()))
  t.strictSame(await seats(), seatsOf(users))
  t.match(await servers.post(0, '/sign-in?user=late'), { status: 403, text: /exhausted.* \w{4}-\w{4}\.$/ })
})

let editors: ShopEditors

await t.test('no request fails during a rolling deploy and the loss of the leader', async (t) => {
  const edited = await postgres.query<{ id: number }>(
    `INSERT INTO orders (customer, product) SELECT 'maria', 1 FROM generate_series(1, ${DO_ALL_EDIT ? 41 : 5}) RETURNING id`,
  )
  editors = new ShopEditors(
    servers,
    edited.map(({ id }) => id),
  )
  const end = new AbortController()
  const visit = async (user: User) => {
    await user.buy(user.id % 10 === 0 ? SCARCE.product : undefined)
    // A quarter of the users stay signed in and send no more requests. A request would acquire the user's license seat
    // again, so only idle users can show whether the cluster has lost a seat.
    if (user.id % 4 === 0) {
      while (DO_ALL_EDIT && !end.signal.aborted) await editors.edit(user)
      return
    }
    while (!end.signal.aborted) {
      if (DO_ALL_EDIT || user.id % 10 === 3) for (let count = 0; count < 3; count++) await editors.edit(user)
      await user.signOutWhileBuying()
      await user.signIn()
      await user.buy(user.id % 10 === 1 ? SCARCE.product : undefined)
    }
    if (user.id % 4 === 1) await user.signOutWhileBuying()
  }
  const morePurchases = (count: number) => {
    const goal = purchases + count
    return until(`${goal} purchases`, () => purchases >= goal, { signal: end.signal })
  }
  const disturb = async () => {
    await morePurchases(USERS)
    t.equal(await servers.deploy(0), 0, 'the first server ends cleanly')
    await morePurchases(PURCHASES_BETWEEN)
    await cluster.kill((await cluster.leader()).name)
    await morePurchases(PURCHASES_BETWEEN)
    t.equal(await servers.deploy(1), 0, 'the second server ends cleanly')
    end.abort()
  }
  await Promise.all([disturb(), ...users.map(visit)]).finally(() => end.abort())
  t.equal(servers.errors, '')
})

await t.test('no note is saved by a user who had lost the order', async (t) => {
  const notes = await postgres.query<StoredNote>('SELECT * FROM note WHERE order_id > 1 ORDER BY id')
  t.comment(JSON.stringify(editors.seen))
  t.strictSame(editors.wrongNotes(notes), [])
  t.equal(notes.length, editors.seen.saves)
  for (const [what, count] of Object.entries(editors.seen)) t.ok(count > 0, `there were ${what}`)
})

await t.test('the units in use equal the users who are signed in', async (t) => {
  t.equal(signedIn().length, USERS * 0.75)
  t.strictSame(await seats(), seatsOf(signedIn()))
})

await t.test('no order has two invoices, and no number is missing', async (t) => {
  // The last purchases may have been rolled back, which leaves their invoice numbers free. Make one more purchase for
  // each free number, so that the invoices have no gap.
  const { free } = await settledCounter()
  for (let count = 0; count < free; count += 1) await signedIn()[0]!.buy()
  const invoices = await postgres.query<{ number: string; order_id: number; product: number }>(
    'SELECT * FROM invoice ORDER BY number',
  )
  t.comment(`${invoices.length} invoices`)
  t.equal(new Set(invoices.map(({ order_id }) => order_id)).size, invoices.length)
  t.strictSame(
    invoices.filter(({ number, order_id }) => answered.get(order_id) !== number),
    [],
  )
  t.equal(invoices.length, answered.size)
  t.strictSame(
    invoices.filter(({ number }, index) => Number(number) !== index + 1),
    [],
  )
  t.equal(invoices.filter(({ product }) => product === SCARCE.product).length, SCARCE.units)
  const counter = await settledCounter()
  t.strictSame([Number(counter.next), counter.free, counter.gaps], [invoices.length + 1, 0, 0])
})

await t.test('no unit is in use after all users have signed out', async (t) => {
  await Promise.all(signedIn().map((user) => user.signOut()))
  t.strictSame(await seats(), seatsOf([]))
  t.equal(servers.errors, '')
})
