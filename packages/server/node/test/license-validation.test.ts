// Needs: cluster
import { chmodSync } from 'node:fs'
import { createServer, type IncomingMessage } from 'node:http'
import { resolve } from 'node:path'
import { Ledger, type Result } from '@tranca/ledger'
import {
  canonicalize,
  checkValidationRequest,
  formatKeyFile,
  generateKeyPair,
  isProven,
  type LicenseKey,
  PRODUCTS_MAX,
  signKey,
  signValidation,
  USAGE_FEATURES_MAX,
  USAGE_ROWS_MAX,
  type Validation,
  type ValidationRequest,
} from '@tranca/license-key'
import { ACTIVATION_SIZE_MAX } from '@tranca/license-key/activation'
import { exampleLicense } from '@tranca/license-key/example'
import { followerNonce, signSuccession } from '@tranca/license-key/internal'
import type { CommandRequest, DutyRequest, ResultOf } from '@tranca/protocol'
import { pino } from 'pino'
import t, { type Test } from 'tap'
import { LicenseValidation, type ValidationConfig } from '../src/duties/license-validation.ts'
import type { FetchAnswer } from '../src/environment/fetch.ts'
import { parseConfig } from '../src/index.ts'
import { usageReport } from '../src/licenses/usage-report.ts'
import { readVendor } from '../src/licenses/vendor-key.ts'
import { TestCluster, until } from './cluster-kit.ts'
import { VirtualClock } from './virtual-clock.ts'

const MINUTE_MS = 60_000
const HOUR_MS = 3_600_000
const DAY_MS = 24 * HOUR_MS
const vendor = generateKeyPair()
const vendorPublicKey = `${t.testdir({ 'vendor.pem': vendor.publicKeyPem })}/vendor.pem`

function keyOf(serial: number, wallMs: number): LicenseKey {
  return exampleLicense({ serial, onlineValidation: { toleranceDays: 2 } }, wallMs)
}

/** The vendor's clock. */
let vendorMs = 0

function signed(
  request: ValidationRequest,
  change: Partial<Validation> = {},
  privateKeyPem = vendor.privateKeyPem,
): FetchAnswer {
  const { installationId, serial, nonce } = request
  const validatedAt = new Date(vendorMs).toISOString()
  const body: Validation = { format: 1, kind: 'validation', installationId, serial, nonce, validatedAt }
  return { status: 200, body: JSON.stringify(signValidation({ ...body, ...change }, privateKeyPem)) }
}

type Vendor = (request: ValidationRequest) => FetchAnswer | Promise<FetchAnswer>

/** A leader's duty over a ledger, with time and vendor of the test's own. */
class Fixture {
  readonly clock = new VirtualClock()
  readonly requests: ValidationRequest[] = []
  readonly results: string[] = []
  readonly lines: string[] = []
  readonly proposed: DutyRequest[] = []
  readonly #ledger = new Ledger({ sink: { answer: () => {}, event: () => {} } })
  isCalendarReported = true
  readonly replica = {
    isServing: true,
    ledger: this.#ledger,
    proposeDuty: (command: DutyRequest) => {
      this.proposed.push(command)
      this.apply(command)
      if (command.op === 'license.validated') for (const duty of this.duties) duty.applied()
      return true
    },
  }
  readonly duties: LicenseValidation[] = []
  #index = 0
  answer: Vendor

  readonly #sendUsage: boolean

  constructor(answer: Vendor, sendUsage = false) {
    this.answer = answer
    this.#sendUsage = sendUsage
    this.lead()
  }

  /** Another leader, which has seen nothing yet but the log. */
  lead(): void {
    const config: ValidationConfig = {
      url: 'https://vendor.test/?token=secret',
      hour: 3,
      everyHours: 24,
      retryMinutes: 60,
      timeoutMs: 10_000,
      sendUsage: this.#sendUsage,
    }
    const duty = new LicenseValidation({
      config,
      cluster: 'test',
      publicKeyPem: vendor.publicKeyPem,
      replica: this.replica,
      validity: () => this.validity,
      usage: (since) => usageReport(this.#ledger, since),
      keySignature: () => 'signature of the key',
      isCalendarReported: () => this.isCalendarReported,
      clock: this.clock,
      fetch: async (_, { body }) => {
        const request = checkValidationRequest(JSON.parse(body), '')
        const { proof: _proof, ...plain } = request
        if (request.usage !== undefined && !isProven(request, 'signature of the key'))
          throw new Error('not proven')
        this.requests.push(plain)
        vendorMs = this.clock.wallMs()
        return await this.answer(request)
      },
      nonce: () => `nonce0000000000${String(this.requests.length).padStart(4, '0')}`,
      logger: pino({ level: 'trace' }, { write: (line: string) => void this.lines.push(line) }),
      ended: (result) => void this.results.push(result),
    })
    this.duties.push(duty)
  }

  apply(command: DutyRequest): void {
    this.#begin()
    this.#ledger.applyDuty(command)
  }

  /** A session's command. */
  do(session: number, id: number, operation: CommandRequest): Result | undefined {
    this.#begin()
    return this.#ledger.apply({
      session,
      generation: session === 0 ? 0 : 1,
      id,
      acks: [],
      body: 0,
      operation,
    })
  }

  install(serial: number): void {
    this.apply({
      op: 'key.installed',
      body: canonicalize(keyOf(serial, this.clock.wallMs())),
      signature: '',
      keyId: '',
    })
  }

  #begin(): void {
    const timeMs = this.clock.nowMs()
    this.#ledger.begin({ index: ++this.#index, term: 1, timeMs, wallMs: this.clock.wallMs() })
  }

  get validity(): ResultOf<'license.validity'> {
    const answer = this.#ledger.query({ op: 'license.validity' })
    if (!answer.ok) throw new Error(answer.cause)
    return answer.value as ResultOf<'license.validity'>
  }

  /** Time passes, with what a leader does in it. */
  async pass(ms: number): Promise<void> {
    for (let left = ms; left > 0; left -= MINUTE_MS) {
      this.clock.advance(Math.min(left, MINUTE_MS))
      this.#begin()
      this.duties.at(-1)!.tick()
      await new Promise((resolve) => setImmediate(resolve))
    }
  }
}

const offline: Vendor = () =>
  Promise.reject(Object.assign(new TypeError('no'), { cause: { code: 'ENOTFOUND' } }))

await t.test("a validation brings the successor of the vendor's key", async (t) => {
  const next = generateKeyPair()
  const successions = [signSuccession(vendor.privateKeyPem, next.privateKeyPem)]
  const fixture = new Fixture((request) => {
    if (request.nonce !== followerNonce(request.nonce)) return signed(request)
    const { status, body } = signed(request, {}, next.privateKeyPem)
    return { status, body: JSON.stringify({ ...JSON.parse(body), successions }) }
  })
  fixture.install(2)
  await fixture.pass(MINUTE_MS)
  t.strictSame([fixture.results, fixture.replica.ledger.licenses.successions], [['validated'], successions])
  fixture.answer = signed
  fixture.install(3)
  await fixture.pass(MINUTE_MS)
  t.equal(fixture.validity.failure?.reason, 'retiredVendorKey')
})

await t.test('a key is validated at once, and then once a day', async (t) => {
  const fixture = new Fixture(signed)
  await fixture.pass(HOUR_MS)
  t.equal(fixture.requests.length, 0, 'without a key there is nothing to ask')
  fixture.install(1)
  await fixture.pass(MINUTE_MS)
  t.match(fixture.requests, [{ installationId: 'example-1', serial: 1, cluster: 'test' }])
  t.match(fixture.proposed, [{ op: 'license.validated', wallMs: fixture.validity.calendarMs }])
  await fixture.pass(DAY_MS - 5 * MINUTE_MS)
  t.equal(fixture.requests.length, 1)
  await fixture.pass(10 * MINUTE_MS)
  t.equal(fixture.requests.length, 2)
  t.not(fixture.requests[0]!.nonce, fixture.requests[1]!.nonce)
  fixture.install(2)
  await fixture.pass(2 * MINUTE_MS)
  t.match(fixture.requests[2], { serial: 2 }, 'a new key is asked about at once')
  await fixture.pass(30 * DAY_MS)
  t.equal(fixture.requests.length, 33)
  t.equal(fixture.validity.state, 'valid')
  fixture.replica.isServing = false
  await fixture.pass(2 * DAY_MS)
  t.equal(fixture.requests.length, 33, 'only the leader asks')
})

await t.test(
  'sums of use go with the validation only if configured, each day once, and name nobody',
  async (t) => {
    for (const sendUsage of [false, true]) {
      const fixture = new Fixture(signed, sendUsage)
      fixture.install(1)
      await fixture.pass(MINUTE_MS)
      const opened = fixture.do(0, 1, {
        op: 'session.open',
        key: new Uint8Array(16),
        namespace: 'erp',
        client: 'appserver-1',
        installation: 'production',
        ttlMs: 600_000,
        lockDelayMs: 0,
        codesMax: 20,
      })
      if (opened?.ok !== true) throw new Error('no session')
      const session = opened.value.session as number
      let id = 0
      const checkout = (user: string) =>
        fixture.do(session, ++id, {
          op: 'license.checkout',
          owner: user,
          feature: '',
          product: 4_000,
          user,
          group: '01',
          company: 'secret company',
          host: '',
          units: 1,
          mode: 'use',
          waitMs: 0,
          priority: 0,
        })
      for (const user of ['ana', 'bia', 'carla']) checkout(user)
      await fixture.pass(2 * DAY_MS + HOUR_MS)
      fixture.answer = offline
      await fixture.pass(2 * DAY_MS)
      fixture.answer = signed
      fixture.requests.length = 0
      await fixture.pass(2 * HOUR_MS)
      const [request] = fixture.requests
      if (!sendUsage) {
        t.notOk('usage' in request!)
        continue
      }
      const days = request!.usage!.map(({ day }) => day)
      t.ok(days.length >= 2, `those of the outage: ${days}`)
      t.same(days, [...new Set(days)].sort(), 'each once, the oldest first')
      const whole = { product: 4_000, unitMs: 2 * DAY_MS, checkouts: 0, denied: 0 }
      t.match(request!.usage!.at(-1), whole, 'two units all day long, also while they are in use')
      t.notMatch(JSON.stringify(request), /ana|company/)
      await fixture.pass(DAY_MS)
      t.ok(fixture.requests.at(-1)!.usage![0]!.day > days.at(-1)!, 'and what was sent is not sent again')
    }
  },
)

await t.test('an outage counts days and is tried again; contingency ends with a success', async (t) => {
  const fixture = new Fixture(offline)
  fixture.install(1)
  await fixture.pass(MINUTE_MS)
  t.same(fixture.results, ['unreachable'])
  t.match(JSON.parse(fixture.lines[0]!), {
    cause: 'unreachable',
    reason: 'ENOTFOUND',
    days: 0,
    state: /^valid$/,
  })
  await fixture.pass(59 * MINUTE_MS)
  t.equal(fixture.requests.length, 1)
  await fixture.pass(2 * MINUTE_MS)
  t.equal(fixture.requests.length, 2, 'tried again after retryMinutes')
  await fixture.pass(2 * DAY_MS)
  t.match(fixture.validity, { state: 'contingency', reason: 'notValidated' }, 'by the ledger alone')
  t.ok(fixture.requests.length <= 51, 'not more than once an hour')
  t.same([...new Set(fixture.proposed.map(({ op }) => op))], ['license.notValidated'])
  const { failure, onlineMs, calendarMs } = fixture.validity
  t.equal(onlineMs, undefined, 'none yet')
  t.match(failure, { cause: 'unreachable', reason: 'ENOTFOUND' })
  t.ok(failure!.sinceMs < calendarMs - 2 * DAY_MS + HOUR_MS, 'since the first failure')
  t.ok(failure!.nextMs > calendarMs && failure!.nextMs <= calendarMs + HOUR_MS, 'the next attempt')
  fixture.answer = signed
  await fixture.pass(HOUR_MS + MINUTE_MS)
  t.equal(fixture.validity.state, 'valid')
  t.equal(fixture.results.at(-1), 'validated')
  t.notOk(fixture.validity.failure, 'a success ends it')
  t.ok(fixture.validity.onlineMs! > calendarMs)
  t.notMatch(fixture.lines.join(''), /secret|nonce0|example-1|signature/, 'the log has no secret')
})

await t.test('only the answer to this very request counts', async (t) => {
  const other = generateKeyPair()
  const cases: [string, Vendor][] = [
    ['badSignature', (request) => signed(request, {}, other.privateKeyPem)],
    [
      'badSignature',
      (request) => {
        const { body, ...rest } = JSON.parse(signed(request).body)
        return { status: 200, body: JSON.stringify({ ...rest, body: { ...body, serial: 2 } }) }
      },
    ],
    ['otherRequest', (request) => signed(request, { nonce: 'anotherNonce00000' })],
    ['otherRequest', (request) => signed(request, { installationId: 'example-2' })],
    ['otherRequest', (request) => signed(request, { serial: 9 })],
    ['refused', () => ({ status: 403, body: '{"error":{"code":"revoked","message":"not paid"}}' })],
    ['badAnswer', () => ({ status: 200, body: '<html>' })],
    ['badAnswer', () => ({ status: 502, body: '{}' })],
    ['badAnswer', () => ({ status: 200, body: `{"body":${'['.repeat(7_500)}${']'.repeat(7_500)}}` })],
    [
      'badAnswer',
      () => ({
        status: 200,
        body: formatKeyFile(signKey(keyOf(1, 1_795_000_000_000), vendor.privateKeyPem)),
      }),
    ],
    ['timeout', () => new Promise(() => {})],
  ]
  for (const [cause, answer] of cases) {
    const fixture = new Fixture(answer)
    fixture.install(1)
    await fixture.pass(2 * MINUTE_MS)
    t.same(fixture.results, [cause], cause)
    t.match(fixture.proposed, [{ op: 'license.notValidated', cause }])
    t.equal(fixture.validity.onlineMs, undefined)
  }
})

await t.test('an answer that comes too late, or after the end, is not heard', async (t) => {
  let release: (answer: FetchAnswer) => void = () => {}
  const fixture = new Fixture(() => {
    return new Promise((resolve) => {
      release = resolve
    })
  })
  fixture.install(1)
  await fixture.pass(2 * MINUTE_MS)
  release(signed(fixture.requests[0]!))
  await fixture.pass(MINUTE_MS)
  t.same(fixture.results, ['timeout'])
  while (fixture.requests.length < 2) await fixture.pass(MINUTE_MS)
  fixture.duties[0]!.stop()
  release(signed(fixture.requests[1]!))
  await new Promise((resolve) => setImmediate(resolve))
  t.same(fixture.results, ['timeout'])
  t.match(fixture.proposed, [{ op: 'license.notValidated' }])
})

await t.test('a day on which all products of the largest key were in use is sent whole', (t) => {
  const report = (products: number) => {
    const all = Array.from({ length: products }, (_, at) => String(at))
    const usageOf = (asked: { after?: string; limit: number }) => {
      const begin = Number(asked.after ?? 0)
      const end = begin + asked.limit
      const rows = all.slice(begin, end).map((key) => ({
        ...{ key, name: '', unitMs: 3_600_000, checkouts: 1, peak: 1, peakConnections: 1, denied: 1 },
        ...{ denials: { exhausted: 1 }, refusedUsers: 1, refusedUsersByCause: { exhausted: 1 } },
      }))
      return { rows, usageDays: 30, ...(end < products && { next: String(end) }) }
    }
    const hours = { peaks: new Array<number>(24).fill(1), denied: new Array<number>(24).fill(0) }
    const hourlyUse = () => new Map(all.map((key) => [Number(key), hours]))
    const ledger = { licenses: { usageOf, hourlyUse } } as unknown as Parameters<typeof usageReport>[0]
    const { rows } = usageReport(ledger, { validatedMs: 0, calendarMs: DAY_MS }, { isDetailed: true })
    t.equal(rows.length, products - 1, 'without the refused features that no product stands for')
    t.ok(JSON.stringify(rows).length < ACTIVATION_SIZE_MAX * 0.9)
    t.ok(rows.length <= USAGE_ROWS_MAX)
    return rows[0]!
  }
  t.match(report(200), { causes: { exhausted: 1 }, hours: { peaks: [1] } })
  const { causes, hours } = report(PRODUCTS_MAX)
  t.same([causes, hours], [undefined, undefined], 'so many rows go without hours')
  t.end()
})

await t.test('features never make a request too long', (t) => {
  const amounts = { unitMs: 3_600_000, checkouts: 1, peak: 1 }
  const report = (products: number, features: readonly string[]) => {
    const all = Array.from({ length: products }, (_, at) => String(at + 1))
    const usageOf = ({ by }: { by: string }, part: string) => {
      if (part === 'homologation') return { rows: [] }
      const keys = by === 'product' ? all : all.flatMap((id) => features.map((name) => `${name}/${id}`))
      return { rows: keys.map((key) => ({ key, ...amounts, denied: 7, refusedUsers: 2 })) }
    }
    const ledger = { licenses: { usageOf, hourlyUse: () => new Map() } } as unknown as Parameters<
      typeof usageReport
    >[0]
    const since = { validatedMs: 0, calendarMs: 31 * DAY_MS }
    const { rows, nextDay } = usageReport(ledger, since, { isDetailed: true })
    t.ok(JSON.stringify(rows).length < ACTIVATION_SIZE_MAX * 0.9)
    return { features: rows[0]!.features, nextDay }
  }
  const use = { ...amounts, denied: 2 }
  t.strictSame(report(11, ['api', 'reports']), { features: { api: use, reports: use }, nextDay: 12 })
  const many = Array.from({ length: 50 }, (_, at) => String(at).padEnd(64, 'x'))
  t.equal(Object.keys(report(1, many).features!).length, USAGE_FEATURES_MAX)
  t.equal(report(20, many).features, undefined)
  t.end()
})

await t.test('usage of days on which the cluster was off reaches the vendor', async (t) => {
  const fixture = new Fixture(signed, true)
  fixture.install(1)
  await fixture.pass(HOUR_MS)
  const day = (ms: number): number => Math.floor(ms / DAY_MS)
  t.equal(fixture.validity.sentDay, day(fixture.clock.wallMs()), 'all days before today')
  // Off over two midnights: the wall clock has gone on, the time of the cluster has not.
  fixture.clock.wallOffsetMs += 2 * DAY_MS
  fixture.isCalendarReported = false
  fixture.lead()
  fixture.requests.length = 0
  await fixture.pass(5 * MINUTE_MS)
  t.equal(fixture.requests.length, 0, 'nothing is asked before the ledger knows what day it is')
  for (const look of [1, 2]) {
    fixture.apply({ op: 'license.calendar', wallMs: fixture.clock.wallMs() })
    if (look === 1) await fixture.pass(HOUR_MS)
  }
  fixture.isCalendarReported = true
  await fixture.pass(2 * MINUTE_MS)
  t.equal(fixture.requests.length, 1)
  t.equal(fixture.validity.sentDay, day(fixture.clock.wallMs()))
})

await t.test('the time that the vendor signs mends a calendar that ran ahead', async (t) => {
  const fixture = new Fixture(signed)
  fixture.install(1)
  const yearMs = 365 * DAY_MS
  const now = fixture.clock.wallMs()
  for (let look = 0; look < 2; look += 1) {
    fixture.apply({ op: 'license.calendar', wallMs: fixture.clock.wallMs() + yearMs })
    fixture.clock.advance(HOUR_MS)
  }
  t.match(fixture.validity, { state: 'expired' })
  await fixture.pass(2 * MINUTE_MS)
  t.match(fixture.validity, { state: /^valid$/ })
  t.ok(Math.abs(fixture.validity.calendarMs - now) < DAY_MS)
})

await t.test('a new leader goes on where the last one was', async (t) => {
  const fixture = new Fixture(signed)
  fixture.lead()
  fixture.install(1)
  await fixture.pass(MINUTE_MS)
  t.equal(fixture.requests.length, 1)
  fixture.duties.pop()
  await fixture.pass(DAY_MS - 5 * MINUTE_MS)
  t.equal(fixture.requests.length, 1, 'it has seen the validation in the log')
  await fixture.pass(10 * MINUTE_MS)
  t.equal(fixture.requests.length, 2)
})

await t.test('the address must be encrypted or local, and hold no credentials', async (t) => {
  const parse = (validation: object) => {
    const members = [{ id: 1, name: 'n1', peer: '127.0.0.1:5655', client: '127.0.0.1:5555' }]
    const license = { vendorPublicKey: 'vendor.pem', validation }
    return parseConfig(JSON.stringify({ cluster: 'erp', id: 1, data: 'd', members, license }), '/n1.yml')
  }
  const complaint = (url: string): string => {
    try {
      parse({ url })
      return ''
    } catch (error) {
      return (error as Error).message
    }
  }
  const full = {
    url: 'https://vendor.test/v',
    hour: 3,
    everyHours: 24,
    retryMinutes: 60,
    timeoutMs: 10_000,
  }
  t.same(parse({ url: full.url }).license?.validation, full)
  for (const url of ['http://127.0.0.1:8080/', 'http://localhost/', 'http://[::1]:80/'])
    t.equal(complaint(url), '')
  const plain = complaint('http://vendor.test/?token=hidden')
  t.match(plain, /license\.validation: url: http:\/\/\.\.\. to vendor\.test; expected https:/)
  const secret = complaint('https://ana:hidden@vendor.test/')
  t.match(secret, /license\.validation: url: has credentials/)
  t.match(complaint('http://127.vendor.test/'), /expected https:/)
  t.match(complaint('ftp://127.0.0.1/hidden'), /expected https:/)
  t.match(complaint('hidden'), /url: not an address/)
  t.notMatch(plain + secret + complaint('ftp://127.0.0.1/hidden') + complaint('hidden'), /hidden/)
  const proxied = { ...full, proxy: 'http://proxy.test:3128', proxyCa: 'company.pem' }
  t.same(parse(proxied).license?.validation, { ...proxied, proxyCa: resolve('/company.pem') })
  for (const proxy of [
    'proxy.test',
    'http://ana:hidden@proxy.test',
    'socks5://proxy.test',
    'http://proxy.test/hidden',
  ])
    t.throws(() => parse({ ...full, proxy }), {
      message: /license\.validation: proxy: (?!.*hidden).*expected http:/,
    })
  const withLogin = { ...proxied, proxyLoginFile: 'proxy-login' }
  t.match(parse(withLogin).license?.validation, { proxyLoginFile: resolve('/proxy-login') })
  t.throws(() => parse({ ...full, proxyLoginFile: 'proxy-login' }), {
    message: /proxyLoginFile: needs proxy/,
  })
  t.throws(() => parse({ ...full, proxy: 'http://ana:hidden@proxy.test' }), { message: /proxyLoginFile/ })
  const folder = t.testdir({
    'vendor.pem': generateKeyPair().publicKeyPem,
    login: 'ana:hidden\n',
    lost: 'hidden',
  })
  const read = (name: string, mode: number) => {
    const proxyLoginFile = `${folder}/${name}`
    chmodSync(proxyLoginFile, mode)
    const validation = {
      ...parse(full).license!.validation!,
      proxy: 'http://proxy.test:3128',
      proxyLoginFile,
    }
    return readVendor({ ...parse(full).license!, vendorPublicKey: `${folder}/vendor.pem`, validation })
  }
  t.match(read('login', 0o600)?.proxy, { url: 'http://proxy.test:3128', login: 'ana:hidden' })
  if (process.platform !== 'win32')
    t.throws(() => read('login', 0o644), { message: /proxyLoginFile: .*login: mode 0644; expected 0600/ })
  t.throws(() => read('lost', 0o600), { message: /proxyLoginFile: (?!.*hidden).*expected one line/ })
  t.throws(() => parse({ ...full, retryMinutes: 0 }), { message: /license\.validation\.retryMinutes/ })
})

async function vendorServer(t: Test): Promise<{ url: string; asked: ValidationRequest[] }> {
  const asked: ValidationRequest[] = []
  const textOf = async (incoming: IncomingMessage): Promise<string> => {
    let text = ''
    for await (const chunk of incoming) text += String(chunk)
    return text
  }
  const server = createServer((incoming, response) => {
    textOf(incoming)
      .then((text) => {
        const request = checkValidationRequest(JSON.parse(text), '')
        asked.push(request)
        vendorMs = Date.now()
        // The first time the vendor has a bad day.
        if (asked.length === 1) response.writeHead(503).end('{}')
        else response.end(signed(request).body)
      })
      .catch(() => response.writeHead(400).end())
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  t.teardown(() => {
    server.closeAllConnections()
    server.close()
  })
  return { url: `http://127.0.0.1:${(server.address() as { port: number }).port}/validate`, asked }
}

await t.test('a running node is validated over HTTP, and its metrics say so', async (t) => {
  const { url, asked } = await vendorServer(t)
  const cluster = await TestCluster.start(t, 1, {
    license: { vendorPublicKey, validation: { url } },
    listen: { admin: '127.0.0.1:0' },
  })
  const install = async (serial: number) => {
    const file = formatKeyFile(signKey(keyOf(serial, Date.now()), vendor.privateKeyPem))
    await cluster.admin.request({ op: 'key.install', file, dryRun: false })
  }
  const metric = async (pattern: RegExp): Promise<number> => {
    const page = await fetch(`http://${cluster.nodes.get(1)!.addresses.admin}/metrics`)
    return Number(pattern.exec(await page.text())?.[1])
  }
  const validations = (result: string) =>
    metric(new RegExp(`tranca_license_validations_total\\{result="${result}".*?\\} (\\d+)`))
  await install(1)
  await until('a failure', async () => (await validations('badAnswer')) === 1)
  const before = (await cluster.admin.request({ op: 'license.validity' })).validatedMs
  await install(2)
  await until('a validation', async () => (await validations('validated')) === 1)
  await until('the ledger has it', async () => {
    return (await cluster.admin.request({ op: 'license.validity' })).validatedMs > before
  })
  t.match(asked, [
    { installationId: 'example-1', serial: 1, cluster: 'test' },
    { installationId: 'example-1', serial: 2, cluster: 'test' },
  ])
  t.ok((await metric(/^tranca_license_validated_seconds\S* (\S+)/m)) > before / 1000)
})
