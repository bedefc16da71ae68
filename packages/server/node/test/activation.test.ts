// Needs: time
import { randomBytes } from 'node:crypto'
import { Ledger, type Result, type RowEntry, restored, type Value } from '@tranca/ledger'
import { formatKeyFile, generateKeyPair, type LicenseKey, signKey } from '@tranca/license-key'
import { markOfBranch, publicKeyOfPem, signAnswer } from '@tranca/license-key/activation'
import { exampleLicense, fullProduct } from '@tranca/license-key/example'
import { signSuccession, withSuccessions } from '@tranca/license-key/internal'
import { StandInService } from '@tranca/license-key/stand-in'
import type { AdminRequest, CommandRequest, DutyRequest, ReadRequest, ResultOf } from '@tranca/protocol'
import { pino } from 'pino'
import t, { type Test } from 'tap'
import { Activation } from '../src/activation/activation.ts'
import { LicenseIntegrity } from '../src/duties/license-integrity.ts'
import type { FetchAnswer } from '../src/environment/fetch.ts'
import type { Vendor } from '../src/licenses/vendor-key.ts'
import { ClusterAdmin } from '../src/members/cluster-admin.ts'
import { VirtualClock } from './virtual-clock.ts'

/** What a network does between the cluster and the service. */
class Network {
  readonly service: StandInService
  readonly urls: string[] = []
  /** The service is that of the release before confirmations. */
  /**
   * What the fake license service answers when the cluster asks whether a new license key would have more units. With
   * undefined, the service ignores that question.
   */
  hasMoreUnits: boolean | undefined
  unitQuestions = 0
  /** Changes an answer on its way; undefined: it is lost. */
  onTheWay: (answer: FetchAnswer) => FetchAnswer | undefined = (answer) => answer

  constructor(service: StandInService) {
    this.service = service
  }

  async fetch(url: string, body: string): Promise<FetchAnswer> {
    if (url.endsWith('/successions')) return { status: 200, body: JSON.stringify(this.service.successions) }
    if (url.endsWith('/confirm?moreUnits')) {
      this.unitQuestions += 1
      const { hasMoreUnits, service } = this
      const answer = {
        ...JSON.parse(service.answer(body).body).body,
        ...(hasMoreUnits !== undefined && { hasMoreUnits }),
      }
      return { status: 200, body: JSON.stringify(signAnswer(answer, service.vendor.privateKeyPem)) }
    }
    const isConfirmation = url.endsWith('/confirm')
    if (!isConfirmation) this.urls.push(url)
    const answer = this.onTheWay(this.service.answer(body))
    if (answer === undefined) throw Object.assign(new Error('cut'), { code: 'ECONNRESET' })
    return answer
  }
}

const MINUTE_MS = 60_000
const HOUR_MS = 60 * MINUTE_MS
const DAY_MS = 24 * HOUR_MS

/** The leader of a cluster with its ledger, without disk and network. */
class Cluster {
  readonly clock: VirtualClock
  readonly network: Network
  /** What the configuration names; a change counts from the next `lead`. */
  vendor: Vendor | undefined
  hasUrl = true
  sendUsage: boolean | undefined
  readonly lines: { msg: string; [field: string]: unknown }[] = []
  readonly name: string
  ledger: Ledger
  /** How far its clocks are from the vendor's. */
  offMs = 0
  activation!: Activation
  admin!: ClusterAdmin
  integrity!: LicenseIntegrity
  #index = 0
  #term = 0

  constructor(network: Network, clock: VirtualClock, options: { name?: string; rows?: RowEntry[] } = {}) {
    this.clock = clock
    this.network = network
    this.name = options.name ?? 'erp'
    const { publicKeyPem, keyId } = network.service.vendor
    this.vendor = { publicKeyPem, keyId, installationId: undefined }
    const sink = { answer: () => {}, event: () => {} }
    this.ledger = options.rows === undefined ? new Ledger({ sink }) : Ledger.restore(options.rows, { sink })
    this.#index = this.ledger.index
    this.lead()
  }

  /** The same data in another directory. */
  copy(name: string): Cluster {
    return new Cluster(this.network, this.clock, { name, rows: [...this.ledger.rows()] })
  }

  get wallMs(): number {
    return this.clock.wallMs() + this.offMs
  }

  apply(command: DutyRequest): Result {
    this.ledger.begin({ index: ++this.#index, term: 1, timeMs: this.clock.nowMs(), wallMs: this.wallMs })
    return this.ledger.applyDuty(command)
  }

  /** Each user takes a unit. */
  checkOut(...users: readonly string[]): void {
    const apply = (session: number, id: number, operation: CommandRequest): Value => {
      const generation = session === 0 ? 0 : 1
      const result = this.ledger.apply({ session, generation, id, acks: [], body: 0, operation })
      if (result?.ok !== true) throw new Error(JSON.stringify(result))
      return result.value
    }
    const { session } = apply(0, 0, {
      op: 'session.open',
      key: new Uint8Array(16),
      namespace: 'erp',
      client: 'app',
      installation: 'production',
      ttlMs: 600_000,
      lockDelayMs: 0,
      codesMax: 20,
    })
    const asked = {
      op: 'license.checkout',
      feature: '',
      product: 4_000,
      group: '',
      company: '',
      host: '',
    } as const
    const rest = { units: 1, mode: 'use', waitMs: 0, priority: 0 } as const
    for (const [at, user] of users.entries()) {
      apply(session as number, at + 1, { ...asked, ...rest, owner: user, user })
    }
  }

  /** A new leader: it knows only what is in the log. */
  lead(): void {
    this.#term += 1
    const { clock, network, vendor } = this
    const replica = {
      isServing: true,
      ledger: this.ledger,
      leadership: { term: this.#term, role: 'leader' as const, leader: 1 },
      read: (done: (isCurrent: boolean) => void) => done(true),
      proposeDuty: (command: DutyRequest) => {
        const result = this.apply(command)
        admin.applied(command, result)
        return true
      },
    }
    const ledger = () => this.ledger
    const logger = pino(
      { level: 'info' },
      { write: (line: string) => void this.lines.push(JSON.parse(line)) },
    )
    const admin: ClusterAdmin = new ClusterAdmin({
      replica: () => replica as never,
      members: () => [],
      clock: { ...bound(clock), wallMs: () => clock.wallMs() },
      timeoutMs: 1_000,
      startOf: () => ({ starts: 1, run: '' }),
      isConnected: () => true,
      hardlocks: { mayLead: () => true, provers: () => [] },
      vendor,
      borrowKey: undefined,
      activation: {
        handle: (request, by) => this.activation.handle(request, by),
        installAnswer: (file, options) => this.activation.installAnswer(file, options),
      },
    })
    const members = [{ name: `${this.name}-1`, client: `${this.name}-1.local:5555` }]
    const validation = {
      url: 'https://license.test/tranca/',
      alternativeUrl: 'https://other.test/',
      hour: 3,
      sendUsage: this.sendUsage,
      timeoutMs: 10_000,
    }
    const context = {
      config: { cluster: this.name, ...(vendor && { license: this.hasUrl ? { validation } : {} }) },
      environment: {
        clock: { ...bound(clock), wallMs: () => this.wallMs },
        random: (n: number) => randomBytes(1)[0]! % n,
        fetch: (url: string, { body }: { body: string }) => network.fetch(url, body),
      },
      ledger,
      logger,
      members: { all: () => members },
      replica: () => replica,
    }
    this.admin = admin
    this.activation = new Activation(context as never, vendor, {
      propose: (command) => admin.propose(command),
      installKey: (request, by) => admin.handle({ op: 'key.install', force: false, ...request }, by),
      isCalendarReported: () => true,
      ended: () => {},
    })
    this.integrity = new LicenseIntegrity({ replica, ledger, vendor, clock, logger })
  }

  ask(request: AdminRequest): Promise<Result> {
    return this.admin.handle(request, 'ana')
  }

  activate(): Promise<Result> {
    const { code, installationId } = this.network.service
    return this.ask({ op: 'activation.activate', installationId, code })
  }

  read<N extends ReadRequest['op']>(request: Extract<ReadRequest, { op: N }>): ResultOf<N> {
    const answer = this.ledger.query(request)
    if (!answer.ok) throw new Error(answer.cause)
    return answer.value as ResultOf<N>
  }

  get validity(): ResultOf<'license.validity'> {
    return this.read({ op: 'license.validity' })
  }

  /** What a leader does in a step of the clock. */
  async tick(): Promise<void> {
    this.apply({ op: 'license.calendar', wallMs: this.wallMs })
    this.integrity.tick()
    this.activation.tick()
    await new Promise((resolve) => setImmediate(resolve))
  }
}

function bound(clock: VirtualClock) {
  return {
    nowMs: () => clock.nowMs(),
    after: (ms: number, callback: () => void) => clock.after(ms, callback),
    endOfTurn: queueMicrotask,
  }
}

async function pass(ms: number, ...clusters: Cluster[]): Promise<void> {
  const clock = clusters[0]!.clock
  // A long time with fewer looks, which are what it costs.
  const stepMs = ms > 10 * DAY_MS ? 6 * HOUR_MS : 5 * MINUTE_MS
  for (const end = clock.nowMs() + ms; clock.nowMs() < end;) {
    clock.advance(stepMs)
    for (const cluster of clusters) await cluster.tick()
  }
}

function start(): { clock: VirtualClock; network: Network; service: StandInService; erp: Cluster } {
  const clock = new VirtualClock()
  const service = new StandInService({ wallMs: () => clock.wallMs(), products: [fullProduct(3)] })
  const network = new Network(service)
  return { clock, network, service, erp: new Cluster(network, clock) }
}

await t.test('a cluster activates, and its key renews itself once a day at its hour', async (t) => {
  const { clock, service, erp } = start()
  t.match(await erp.activate(), { ok: true, value: { installed: true, added: [4_000], validity: /^valid$/ } })
  t.match(erp.read({ op: 'activation.get' }), {
    state: 'active',
    installationId: service.installationId,
    counter: 0,
    isAsking: false,
  })
  await pass(10 * DAY_MS, erp)
  t.equal(service.requests.length, 11)
  t.same(new Set(service.verdicts), new Set(['next']))
  for (const { sentAt } of service.requests.slice(1))
    t.match(sentAt, /T0[34]:/, 'hour 3, and up to an hour more')
  t.ok(erp.validity.endMs > clock.wallMs() + 29 * DAY_MS, 'always the last refresh and thirty days')
  t.equal(erp.read({ op: 'activation.get' }).counter, 10)
  const { lines } = erp.read({ op: 'history.list', limit: 100 })
  t.ok(lines.some(({ kind, by }) => kind === 'license.activated' && by === 'ana'))
})

await t.test(
  'usage goes to the vendor when the accepted terms require it, unless the configuration decides',
  async (t) => {
    const cases = [
      [undefined, true, 'required', true],
      [undefined, false, 'notRequired', false],
      [undefined, undefined, undefined, false],
      [false, true, 'withheld', false],
      [true, false, 'notRequired', true],
    ] as const
    for (const [configured, needsUsage, usageTerms, isSent] of cases) {
      const { service, erp: first } = start()
      service.needsUsage = needsUsage
      first.sendUsage = configured
      first.lead()
      await first.activate()
      first.checkOut('ana')
      const day = new Date(first.wallMs).toISOString().slice(0, 10)
      // A restart: only the stored rows know the terms.
      const erp = first.copy('erp')
      erp.sendUsage = configured
      erp.lead()
      await pass(DAY_MS, erp)
      const about = `sendUsage ${configured}, terms ${needsUsage}`
      const sent = service.requests.flatMap((request) => (request.kind === 'refresh' && request.usage) || [])
      t.strictSame(
        sent.map((row) => [row.day, row.product, row.checkouts]),
        isSent ? [[day, 4_000, 1]] : [],
        about,
      )
      t.equal(erp.validity.usageTerms, usageTerms, about)
      t.equal(
        erp.lines.some(({ msg }) => msg.includes('sendUsage is false')),
        usageTerms === 'withheld',
      )
    }
  },
)

await t.test('undistributed units are stored until the next key comes', async (t) => {
  const undistributed = [{ product: 4_000, name: 'Full', units: 5 }]
  const { erp } = start()
  await erp.activate()
  erp.apply({ op: 'license.validated', wallMs: erp.wallMs, undistributed })
  const restarted = erp.copy('erp')
  t.strictSame(restarted.validity.undistributed, undistributed)
  restarted.lead()
  await pass(DAY_MS, restarted)
  t.equal(restarted.validity.undistributed, undefined, 'the service names none')
})

await t.test('usage begins after the terms are accepted, also with refreshes by hand', async (t) => {
  const { clock, service, erp } = start()
  service.needsUsage = false
  await erp.activate()
  erp.checkOut('ana')
  const daysSent = async (needsUsage: boolean): Promise<number | undefined> => {
    service.needsUsage = needsUsage
    clock.advance(DAY_MS)
    erp.apply({ op: 'license.calendar', wallMs: erp.wallMs })
    await erp.ask({ op: 'activation.refresh', dryRun: false, sendUsage: false })
    const last = service.requests.at(-1)!
    return last.kind === 'refresh' ? (last.usage?.length ?? 0) : undefined
  }
  const sent = []
  for (const needsUsage of [false, true, true, false, false]) sent.push(await daysSent(needsUsage))
  t.strictSame(sent, [0, 0, 1, 1, 0], 'each answer decides about the next request')
})

await t.test('an id or a code typed wrong is refused before anybody is asked', async (t) => {
  const { service, erp } = start()
  const { installationId, code } = service
  const wrong = `${installationId.slice(0, -1)}${installationId.endsWith('0') ? '1' : '0'}`
  for (const [given, field] of [
    [{ installationId: wrong, code }, 'installationId'],
    [{ installationId: 'acme-main', code }, 'installationId'],
    [{ installationId, code: '1234' }, 'code'],
  ] as const) {
    t.match(await erp.ask({ op: 'activation.activate', ...given }), {
      ok: false,
      cause: 'invalid',
      detail: { field },
    })
  }
  t.equal(service.requests.length, 0)
})

await t.test('a lost answer is asked for again by the next leader, and counts once', async (t) => {
  const { network, service, erp } = start()
  network.onTheWay = () => undefined
  t.match(await erp.activate(), { ok: false, cause: 'vendorUnreachable', detail: { reason: 'ECONNRESET' } })
  erp.lead()
  network.onTheWay = (answer) => answer
  t.match(await erp.activate(), { ok: true })
  const nonces = new Set(service.requests.map(({ nonce }) => nonce))
  t.equal(nonces.size, 1, 'the same activation')
  network.onTheWay = () => undefined
  await erp.ask({ op: 'activation.refresh', dryRun: false, sendUsage: false })
  erp.lead()
  network.onTheWay = (answer) => answer
  t.match(await erp.ask({ op: 'activation.refresh', dryRun: false, sendUsage: false }), { ok: true })
  t.same(service.verdicts, ['next', 'repeated', 'repeated'], 'both addresses, and the new leader')
  t.equal(erp.read({ op: 'activation.get' }).counter, 1)
})

await t.test('without the service the license works on, warns, ends, and comes back by itself', async (t) => {
  const { network, service, erp } = start()
  await erp.activate()
  network.onTheWay = () => undefined
  const seen: [number, string, number][] = []
  let passed = 0
  for (const day of [1, 4, 20, 40]) {
    await pass((day - passed) * DAY_MS, erp)
    passed = day
    seen.push([day, erp.validity.state, erp.activation.warnings().length])
  }
  t.same(seen, [
    [1, 'valid', 0],
    [4, 'valid', 1],
    [20, 'contingency', 1],
    [40, 'expired', 1],
  ])
  t.match(
    erp.activation.warnings().map(String)[0],
    /^license not refreshed for 40 days \(unreachable: ECONNRESET\)/,
  )
  t.equal(erp.read({ op: 'activation.get' }).state, 'late')
  const firstDay = network.urls.slice(1, 6).map((url) => new URL(url).host)
  t.same(firstDay, ['license.test', 'license.test', 'license.test', 'other.test', 'other.test'])
  t.equal(network.urls[1], 'https://license.test/tranca/v1/refresh?undistributed')
  const nonces = new Set(service.requests.slice(1).map(({ nonce }) => nonce))
  t.equal(nonces.size, 1, 'it has asked the same all the time')
  network.onTheWay = (answer) => answer
  await pass(2 * HOUR_MS, erp)
  t.match(erp.validity, { state: /^valid$/ })
  t.same(erp.activation.warnings(), [])
})

await t.test('an answer to another request changes nothing', async (t) => {
  const { network, erp } = start()
  await erp.activate()
  const old: { status: number; body: string }[] = []
  network.onTheWay = (answer) => old[old.push(answer) - 1]
  await erp.ask({ op: 'activation.refresh', dryRun: false, sendUsage: false })
  const { serial } = erp.validity
  network.onTheWay = () => old[0]
  t.match(await erp.ask({ op: 'activation.refresh', dryRun: false, sendUsage: false }), {
    ok: false,
    cause: 'vendorUnreachable',
    detail: { failure: 'otherRequest', reason: 'body.nonce' },
  })
  for (const answer of [
    { status: 502, body: '<html>' },
    { status: 200, body: '{"body":{}}' },
    { status: 403, body: '{"error":{"code":"revoked"}}' },
  ]) {
    network.onTheWay = () => answer
    t.match(await erp.ask({ op: 'activation.refresh', dryRun: false, sendUsage: false }), {
      ok: false,
      detail: { failure: 'badAnswer' },
    })
  }
  network.onTheWay = () => ({ status: 400, body: '{"type":"invalid","status":400}' })
  t.match(await erp.ask({ op: 'activation.refresh', dryRun: false, sendUsage: false }), {
    detail: { failure: 'unreachable', reason: 'serviceFault' },
  })
  t.equal(erp.validity.serial, serial)
})

await t.test('a copied directory is found within a day, and both are named', async (t) => {
  const { service, erp } = start()
  await erp.activate()
  await pass(2 * DAY_MS, erp)
  const copy = erp.copy('copy')
  await pass(2 * DAY_MS, erp, copy)
  t.ok(service.verdicts.includes('duplicate'))
  t.match(await copy.ask({ op: 'activation.refresh', dryRun: false, sendUsage: false }), {
    ok: false,
    cause: 'vendorRefused',
    detail: { refusal: 'duplicate', cluster: 'copy', other: /erp/ },
  })
  t.match(erp.validity, { state: /^valid$/, failure: { cause: 'refused', reason: 'duplicate' } })
  const ends = [erp.validity.endMs, copy.validity.endMs]
  await pass(DAY_MS, erp, copy)
  t.same([erp.validity.endMs, copy.validity.endMs], ends, 'neither is renewed')
})

await t.test('a cluster restored on new hardware goes on, also from an old backup', async (t) => {
  const { service, erp } = start()
  await erp.activate()
  await pass(2 * DAY_MS, erp)
  const restored = erp.copy('new hardware')
  await pass(3 * DAY_MS, erp)
  await pass(10 * DAY_MS, restored)
  t.match(restored.validity, { state: /^valid$/ })
  t.equal(restored.validity.failure, undefined)
  t.same(
    service.verdicts.filter((verdict) => verdict !== 'next'),
    ['restored'],
  )
})

await t.test('another cluster with a used id is blocked, and told by whom', async (t) => {
  const { clock, network, erp } = start()
  await erp.activate()
  const other = new Cluster(network, clock, { name: 'other' })
  t.match(await other.activate(), {
    ok: false,
    cause: 'vendorRefused',
    detail: { refusal: 'blocked', cluster: 'erp' },
  })
  t.equal(other.validity.state, 'unlicensed')
})

await t.test('clocks that are two days off do no harm', async (t) => {
  for (const offMs of [2 * DAY_MS, -2 * DAY_MS]) {
    const { clock, service, erp } = start()
    erp.offMs = offMs
    t.match(await erp.activate(), { ok: true, value: { validity: /^valid$/ } })
    await pass(3 * DAY_MS, erp)
    t.match(erp.validity, { state: /^valid$/ })
    t.ok(service.verdicts.length >= 2)
    t.ok(erp.validity.endMs > clock.wallMs() + 28 * DAY_MS)
  }
})

await t.test('fewer units than are in use are told, and nobody loses one', async (t) => {
  const { service, erp } = start()
  await erp.activate()
  erp.checkOut('ana', 'bia')
  service.products = [fullProduct(1)]
  const preview = await erp.ask({ op: 'activation.refresh', dryRun: true, sendUsage: false })
  t.match(preview, { ok: true, value: { installed: false, reducedBelowUse: [{ used: 2, total: 1 }] } })
  t.equal(erp.read({ op: 'license.list' }).products[0]!.total, 3, 'a dry run changes nothing')
  await pass(DAY_MS, erp)
  t.match(
    erp.lines.find(({ msg }) => msg === 'the new license has fewer units than are in use'),
    { reducedBelowUse: [{ product: 4_000, used: 2, total: 1 }] },
  )
})

/** Starts a cluster whose three license units are all in use, and which has refused a license to a fourth user. */
async function startShort(t: Test, sendUsage?: boolean) {
  const started = start()
  const { clock, erp } = started
  erp.sendUsage = sendUsage
  erp.lead()
  await erp.activate()
  const passSeconds = async (seconds: number) => {
    for (let passed = 0; passed < seconds; passed += 10) {
      clock.advance(10_000)
      await erp.tick()
    }
  }
  await passSeconds(20)
  t.equal(started.network.unitQuestions, 0, 'nobody is refused yet')
  t.throws(() => erp.checkOut('ana', 'bia', 'caio', 'davi'), /exhausted/)
  return { ...started, passSeconds }
}

await t.test('while users are refused, units that were bought arrive within a minute', async (t) => {
  const { network, service, erp, passSeconds } = await startShort(t)
  network.hasMoreUnits = false
  const { index } = erp.ledger
  await passSeconds(180)
  t.equal(network.unitQuestions, 3, 'once a minute')
  t.equal(erp.ledger.index, index + 18, 'the log has only the dates of the 18 steps')
  service.products = [fullProduct(5)]
  network.hasMoreUnits = true
  await passSeconds(60)
  t.equal(erp.read({ op: 'license.list' }).products[0]!.total, 5)
  await passSeconds(600)
  t.same([network.unitQuestions, service.verdicts], [4, ['next']], 'one refresh, and no more questions')
})

await t.test(
  'a service that does not say whether it has units is asked seldom, and that is no failure',
  async (t) => {
    const { network, service, erp, passSeconds } = await startShort(t)
    await passSeconds(600)
    t.same([network.unitQuestions, service.verdicts, erp.validity.failure], [1, [], undefined])
  },
)

await t.test('a refresh for more units that fails is repeated after the usual pause', async (t) => {
  const { network, service, erp, passSeconds } = await startShort(t)
  network.hasMoreUnits = true
  network.onTheWay = () => undefined
  await passSeconds(240)
  t.same([network.unitQuestions, service.verdicts.length], [1, 1])
  network.onTheWay = (answer) => answer
  service.products = [fullProduct(5)]
  await passSeconds(120)
  t.same([erp.read({ op: 'license.list' }).products[0]!.total, erp.validity.failure], [5, undefined])
})

await t.test('a cluster that withholds its usage does not ask for units', async (t) => {
  const { network, passSeconds } = await startShort(t, false)
  await passSeconds(120)
  t.equal(network.unitQuestions, 0)
})

await t.test('a contract that was revoked ends within its thirty days', async (t) => {
  const { service, erp } = start()
  await erp.activate()
  service.refusal = { cause: 'revoked', since: '2026-11-20', reason: 'not paid' }
  await pass(5 * DAY_MS, erp)
  t.match(erp.validity, { state: 'contingency', failure: { cause: 'refused', reason: 'revoked' } })
  await pass(27 * DAY_MS, erp)
  t.match(erp.validity, { state: 'expired' })
  t.match(await erp.ask({ op: 'activation.emergency', reason: 'Sunday' }), {
    cause: 'vendorRefused',
    detail: { refusal: 'revoked', reason: 'not paid' },
  })
  service.refusal = undefined
  t.match(await erp.ask({ op: 'activation.emergency', reason: 'Sunday' }), {
    ok: true,
    value: { kind: 'emergency', validity: 'emergency', emergencyLeft: 4 },
  })
})

await t.test('a hardlock installation is replaced, and never counted beside the new one', async (t) => {
  const { clock, service, erp } = start()
  const old = (serial: number): string => {
    const key: LicenseKey = exampleLicense({ serial, installationId: 'acme-main' }, clock.wallMs())
    return formatKeyFile(signKey(key, service.vendor.privateKeyPem))
  }
  t.match(await erp.ask({ op: 'key.install', file: old(7), dryRun: false, force: false }), { ok: true })
  t.match(await erp.activate(), { ok: true, value: { serial: 1 } })
  t.match(service.requests[0], { replaces: { installationId: 'acme-main', serial: 7 } })
  t.match(await erp.ask({ op: 'key.install', file: old(8), dryRun: false, force: false }), {
    cause: 'keyForOther',
    detail: { installationId: 'acme-main', expected: service.installationId },
  })
})

await t.test('a key works only on the cluster that has the id, and ends with its release', async (t) => {
  const { clock, network, erp } = start()
  const activated = await erp.activate()
  if (!activated.ok) return t.fail(activated.cause)
  const { file } = activated.value as { file: string }
  const install = { op: 'key.install', file, dryRun: false, force: false } as const
  const thief = new Cluster(network, clock, { name: 'thief' })
  t.match(await thief.ask(install), { cause: 'notActivated' })
  t.match(await erp.ask({ op: 'activation.release', seen: 'TR-OTHER' }), { cause: 'changedMeanwhile' })
  const seen = String(erp.read({ op: 'activation.get' }).installationId)
  t.match(await erp.ask({ op: 'activation.release', seen }), { ok: true })
  await pass(2 * DAY_MS, erp)
  t.match(erp.validity, { state: 'restricted', reason: 'released' })
  t.equal(erp.read({ op: 'activation.get' }).state, 'released')
  t.match(await erp.ask(install), { cause: 'notActivated' })
  t.match(await erp.ask({ op: 'activation.refresh', dryRun: false, sendUsage: false }), {
    cause: 'notActivated',
  })
  t.match(await erp.ask({ op: 'activation.release' }), { cause: 'notActivated' })
})

await t.test('people can carry the request and its answer, from the activation on', async (t) => {
  const { service, erp } = start()
  const { installationId, code: oneTime } = service
  const ask = { op: 'activation.request', sendUsage: false, installationId } as const
  t.match(await erp.ask(ask), { cause: 'invalid', detail: { field: 'code' } })
  const first = await erp.ask({ ...ask, code: oneTime })
  if (!first.ok) return t.fail(first.cause)
  const carried = service.answer((first.value as ResultOf<'activation.request'>).file).body
  const look = { op: 'key.install', file: carried, dryRun: true, force: false } as const
  t.match(await erp.ask(look), { ok: true, value: { installed: false, serial: 1 } })
  t.match(erp.read({ op: 'activation.get' }), { state: 'none', isAsking: true })
  t.match(await erp.ask({ ...look, dryRun: false }), { ok: true, value: { installed: true, serial: 1 } })
  t.match(erp.read({ op: 'activation.get' }), { state: 'active', installationId })
  for (const day of [1, 2]) {
    const made = await erp.ask({ op: 'activation.request', sendUsage: true })
    if (!made.ok) return t.fail(made.cause)
    const { file, code, page } = made.value as ResultOf<'activation.request'>
    t.match(code, /^(\w{4}-){4}\w{4}$/)
    t.equal(page, 'https://license.test/tranca/offline')
    const answer = service.answer(file).body
    const dry = await erp.ask({ op: 'key.install', file: answer, dryRun: true, force: false })
    t.match(dry, { ok: true, value: { installed: false, serial: day + 1 } })
    const install = { op: 'key.install', file: answer, dryRun: false, force: false } as const
    t.match(await erp.ask(install), { ok: true, value: { installed: true, serial: day + 1 } })
    t.match(await erp.ask(install), { ok: false, cause: 'keyReplayed' }, 'an answer counts once')
    t.equal(erp.read({ op: 'activation.get' }).counter, day)
  }
  t.same(service.verdicts, ['next', 'next'])
})

await t.test('no read shows the private key, and a test cluster from a backup does not speak', async (t) => {
  const { clock, network, service, erp } = start()
  await erp.activate()
  const { seed } = erp.ledger.licenses.identity!
  const reads: readonly ReadRequest[] = [
    { op: 'activation.get' },
    { op: 'key.show' },
    { op: 'license.validity' },
    { op: 'history.list', limit: 100 },
  ]
  for (const read of reads) t.notOk(JSON.stringify(erp.read(read)).includes(seed), read.op)
  t.notOk(JSON.stringify(erp.lines).includes(seed))
  const { rows } = restored(erp.ledger.rows(), {
    incarnation: 'test',
    index: 100,
    term: 3,
    wallMs: clock.wallMs(),
    isCopy: true,
    by: 'ana',
    members: [],
  })
  const rehearsal = new Cluster(network, clock, { name: 'rehearsal', rows: [...rows] })
  const count = service.requests.length
  await pass(2 * DAY_MS, rehearsal)
  t.equal(service.requests.length, count)
  t.match(rehearsal.validity, { state: /^valid$/ })
  t.equal(rehearsal.read({ op: 'activation.get' }).state, 'copied')
})

const REFRESH = { op: 'activation.refresh', dryRun: false, sendUsage: false } as const

function answerOf(result: Result): ResultOf<'activation.refresh'> {
  if (!result.ok) throw new Error(JSON.stringify(result))
  return result.value as ResultOf<'activation.refresh'>
}

const causeOf = (result: Result): string => (result.ok ? 'ok' : result.cause)

await t.test('a new key is confirmed at once, and says how the numbers change', async (t) => {
  const { service, erp } = start()
  await erp.activate()
  service.products = [{ ...fullProduct(3), distribution: { production: 1, development: 1 } }]
  const quantities = [{ product: 4_000, name: 'Full', from: 3, to: 2 }]
  t.strictSame(answerOf(await erp.ask({ ...REFRESH, dryRun: true })).quantities, quantities)
  t.strictSame(service.confirmed, [1], 'a dry run confirms nothing')
  const { serial } = answerOf(await erp.ask(REFRESH))
  t.strictSame(service.confirmed, [1, serial])
  await erp.ask(REFRESH)
  const { keys } = erp.copy('restarted').read({ op: 'key.history' })
  t.strictSame(
    keys.map((key) => key.quantities),
    [[{ product: 4_000, name: 'Full', from: 0, to: 3 }], quantities, undefined],
  )
})

await t.test('requests name the trusted keys', async (t) => {
  const { service, erp } = start()
  const next = generateKeyPair()
  erp.vendor = { ...erp.vendor!, publicKeyPem: service.vendor.publicKeyPem + next.publicKeyPem }
  erp.lead()
  t.equal(answerOf(await erp.activate()).installed, true)
  t.equal(answerOf(await erp.ask(REFRESH)).installed, true)
  t.equal(causeOf(await erp.ask({ op: 'activation.emergency', reason: 'Sunday' })), 'ok')
  await erp.ask(REFRESH)
  t.strictSame(
    service.requests.map(({ trustedKeys }) => trustedKeys),
    Array(4).fill([service.vendor.keyId, next.keyId]),
  )
  t.strictSame(service.verdicts, ['next', 'next'])
  const carried = await erp.ask({ op: 'activation.request', sendUsage: false })
  t.equal(!carried.ok || String(carried.value.file).includes('trustedKeys'), false, 'a file suits any portal')
})

await t.test('the refusal of a manual refresh stays, with its cause, until one succeeds', async (t) => {
  const { network, service, erp } = start()
  await erp.activate()
  const kept = () => erp.validity.failure && [erp.validity.failure.cause, erp.validity.failure.reason]
  service.refusal = { cause: 'revoked', since: '2026-11-20', reason: 'not paid' }
  await erp.ask({ ...REFRESH, dryRun: true })
  t.equal(kept(), undefined)
  await erp.ask(REFRESH)
  t.strictSame(kept(), ['refused', 'revoked'])
  service.refusal = undefined
  const keyId = generateKeyPair().keyId
  network.onTheWay = ({ status, body }) => ({ status, body: JSON.stringify({ ...JSON.parse(body), keyId }) })
  t.match(await erp.ask(REFRESH), { detail: { failure: 'badSignature', reason: 'unknownVendorKey', keyId } })
  t.strictSame(kept(), ['badSignature', 'unknownVendorKey'])
  network.onTheWay = () => ({ status: 503, body: '{"type":"signingUnavailable","status":503}' })
  t.match(await erp.ask(REFRESH), { detail: { failure: 'unreachable', reason: 'serviceFault' } })
  network.onTheWay = (answer) => answer
  await erp.ask(REFRESH)
  t.equal(kept(), undefined)
})

await t.test('a cluster and its copy show the marks that the service has for them', async (t) => {
  const { clock, network, service, erp } = start()
  await erp.activate()
  const copy = erp.copy('erp')
  await erp.ask(REFRESH)
  // The copy does not hear its answer, so it shows an older mark than the service has granted.
  network.onTheWay = () => undefined
  await copy.ask(REFRESH)
  network.onTheWay = (answer) => answer
  for (const cluster of [erp, copy]) {
    clock.advance(DAY_MS)
    t.equal(causeOf(await cluster.ask(REFRESH)), 'vendorRefused')
  }
  const marks = [erp, copy].map((cluster) => cluster.read({ op: 'activation.get' }).mark)
  t.not(marks[0], marks[1])
  const branches = [...service.chain!.left, service.chain!.head]
  t.strictSame(branches.map(markOfBranch), marks)
  const daysAgo = (days: number) => new Date(clock.wallMs() - days * DAY_MS).toISOString().slice(0, 10)
  t.strictSame(
    branches.map(({ attemptAt }) => attemptAt),
    [daysAgo(1), daysAgo(0)],
  )
})

/** A cluster whose configuration says nothing about a vendor, and the activation as the monitor sends it. */
function startBare() {
  const started = start()
  const { erp, service } = started
  const configured = erp.vendor
  erp.vendor = undefined
  erp.lead()
  const { code, installationId } = service
  const offered = { url: 'https://portal.test', publicKeys: [publicKeyOfPem(service.vendor.publicKeyPem)] }
  const activate = (change: Partial<typeof offered> = {}) =>
    erp.ask({ op: 'activation.activate', installationId, code, service: { ...offered, ...change } })
  return { ...started, configured, offered, activate }
}

await t.test(
  'a cluster learns its vendor from the activation, and every later leader knows it',
  async (t) => {
    const { network, service, erp, offered, activate } = startBare()
    t.equal(causeOf(await erp.activate()), 'noVendorKey')
    const wrongKey = publicKeyOfPem(generateKeyPair().publicKeyPem)
    for (const [change, cause] of [
      [{ url: 'http://portal.test' }, 'invalid'],
      [{ url: 'https://ana:secret@portal.test' }, 'invalid'],
      [{ publicKeys: [] }, 'invalid'],
      [{ publicKeys: [wrongKey.slice(0, -3)] }, 'invalid'],
      [{ publicKeys: [wrongKey] }, 'vendorUnreachable'],
    ] as [Partial<typeof offered>, string][]) {
      const refused = await activate(change)
      t.equal(causeOf(refused), cause, JSON.stringify(change))
      t.notMatch(JSON.stringify(refused), /secret/)
      t.equal(erp.read({ op: 'activation.get' }).service, undefined, 'a failed attempt leaves no vendor')
    }
    t.equal(answerOf(await activate()).validity, 'valid')
    const later = erp.copy('erp')
    later.vendor = undefined
    later.lead()
    await pass(2 * DAY_MS, later)
    t.strictSame(service.verdicts, ['next', 'next'])
    t.equal(network.urls.at(-1), 'https://portal.test/v1/refresh?undistributed')
    t.equal(later.validity.state, 'valid')
    await later.ask({ op: 'activation.release' })
    t.strictSame(later.read({ op: 'activation.get' }).service, offered, 'also without its id')
  },
)

await t.test('an administrator cannot bring a second vendor, and the configuration wins', async (t) => {
  const own = generateKeyPair()
  const ownKey = publicKeyOfPem(own.publicKeyPem)
  const { clock, service, erp, offered, activate } = startBare()
  const { installationId } = service
  const selfSigned = formatKeyFile(
    signKey(exampleLicense({ serial: 99, installationId }, clock.wallMs()), own.privateKeyPem),
  )
  const install = { op: 'key.install', file: selfSigned, dryRun: false, force: false } as const
  await activate()
  t.equal(causeOf(await activate({ publicKeys: [ownKey] })), 'keyOtherVendor')
  t.equal(causeOf(await activate({ publicKeys: [ownKey, ...offered.publicKeys] })), 'ok')
  t.strictSame(erp.read({ op: 'activation.get' }).service, offered)
  t.equal(causeOf(await erp.ask(install)), 'keyOtherVendor')
  erp.vendor = { publicKeyPem: own.publicKeyPem, keyId: own.keyId, installationId: undefined }
  erp.lead()
  await erp.tick()
  t.strictSame([erp.validity.state, erp.validity.reason], ['restricted', 'otherVendor'])

  const keyed = startBare()
  keyed.erp.vendor = keyed.configured
  keyed.erp.hasUrl = false
  keyed.erp.lead()
  t.equal(causeOf(await keyed.activate({ publicKeys: [ownKey] })), 'keyOtherVendor')
  t.equal(keyed.service.requests.length, 0, 'the code is not spent')
  t.equal(causeOf(await keyed.activate({ publicKeys: [ownKey, ...keyed.offered.publicKeys] })), 'ok')
  t.strictSame(keyed.erp.read({ op: 'activation.get' }).service, { url: offered.url, publicKeys: [] })
  t.equal(causeOf(await keyed.erp.ask(REFRESH)), 'ok')
  // A member whose configuration lacks the key becomes the leader.
  keyed.erp.vendor = undefined
  keyed.erp.lead()
  t.equal(causeOf(await keyed.activate({ publicKeys: [ownKey] })), 'noVendorKey')
})

await t.test('a configured vendor wins over the text of the portal', async (t) => {
  const { network, erp, configured, activate } = startBare()
  erp.vendor = configured
  erp.lead()
  t.equal(causeOf(await activate()), 'ok')
  t.strictSame(network.urls, ['https://license.test/tranca/v1/activate?undistributed'])
  t.equal(erp.read({ op: 'activation.get' }).service, undefined)
})

/** The vendor makes the successor of its key, and signs with it. */
function changeKey(service: StandInService): void {
  const next = generateKeyPair()
  service.successions = [
    ...service.successions,
    signSuccession(service.vendor.privateKeyPem, next.privateKeyPem),
  ]
  service.vendor = next
}

for (const way of ['configured', 'activated in the monitor']) {
  await t.test(`a cluster that was ${way} follows the vendor's successors`, async (t) => {
    const { clock, service, erp, configured, activate } = startBare()
    const vendor = way === 'configured' ? configured : undefined
    const restart = (from: Cluster) => {
      const cluster = Object.assign(from.copy('erp'), { vendor })
      cluster.lead()
      return cluster
    }
    erp.vendor = vendor
    erp.lead()
    await activate()
    const first = service.vendor
    changeKey(service)
    const second = service.vendor
    changeKey(service)
    t.equal(causeOf(await erp.ask({ ...REFRESH, dryRun: true })), 'ok')
    t.strictSame(erp.ledger.licenses.successions, [], 'a look changes nothing')
    t.equal(causeOf(await erp.ask(REFRESH)), 'ok', 'it has slept through one change')
    const { lines } = erp.read({ op: 'history.list', limit: 100 })
    t.strictSame(
      lines.flatMap(({ kind, name }) => (kind === 'license.vendorKey' ? [name] : [])).sort(),
      [second.keyId, service.vendor.keyId].sort(),
    )
    const later = restart(erp)
    await pass(DAY_MS, later)
    t.strictSame([later.validity.state, later.validity.failure], ['valid', undefined])
    t.strictSame(service.requests.at(-1)!.trustedKeys, [service.vendor.keyId])

    const license = exampleLicense({ serial: 99, installationId: service.installationId }, clock.wallMs())
    const thief = generateKeyPair()
    const rival = [signSuccession(first.privateKeyPem, thief.privateKeyPem)]
    for (const [key, succession] of [
      [signKey(license, first.privateKeyPem), 'retired'],
      [withSuccessions(signKey(license, thief.privateKeyPem), rival), 'rival'],
    ] as const) {
      const refused = await later.ask({
        op: 'key.install',
        file: formatKeyFile(key),
        dryRun: false,
        force: false,
      })
      t.match(refused, { cause: 'keyOtherVendor', detail: { succession } })
    }

    // An emergency key brings the next change, and the license of the retired key stays in force.
    changeKey(service)
    t.equal(causeOf(await later.ask({ op: 'activation.emergency', reason: 'storm' })), 'ok')
    const last = restart(later)
    await last.tick()
    t.strictSame([last.ledger.licenses.successions.length, last.validity.state], [3, 'valid'])
    changeKey(service)
    const { file } = answerOf(await last.ask({ op: 'activation.request', sendUsage: false })) as {
      file: string
    }
    const carried = {
      op: 'key.install',
      file: service.answer(file).body,
      dryRun: false,
      force: false,
    } as const
    t.strictSame([causeOf(await last.ask(carried)), last.ledger.licenses.successions.length], ['ok', 4])
    Object.assign(service, { vendor: first, successions: [] })
    t.match(await last.ask(REFRESH), { detail: { reason: 'retiredVendorKey', keyId: first.keyId } })
  })
}

await t.test('a succession needs a key that is installed', async (t) => {
  const { clock, service, erp } = start()
  changeKey(service)
  const install = async (serial: number) => {
    const key = signKey(exampleLicense({ serial }, clock.wallMs()), service.vendor.privateKeyPem)
    const file = formatKeyFile(withSuccessions(key, service.successions))
    return [
      causeOf(await erp.ask({ op: 'key.install', file, dryRun: false, force: false })),
      erp.ledger.licenses.successions.length,
    ]
  }
  t.strictSame(await install(5), ['ok', 1])
  const { vendor: second } = service
  changeKey(service)
  t.strictSame(await install(4), ['keyOlder', 1])
  t.strictSame(await install(6), ['ok', 2])
  const successions = [signSuccession(second.privateKeyPem, generateKeyPair().privateKeyPem)]
  t.equal(
    causeOf(erp.apply({ op: 'license.validated', wallMs: erp.wallMs, successions })),
    'invalid',
    'two at once',
  )
})

await t.test('an activation text may have only a successor of the configured key', async (t) => {
  const { service, erp, configured, activate } = startBare()
  erp.vendor = configured
  erp.lead()
  changeKey(service)
  t.equal(
    causeOf(await activate({ publicKeys: [publicKeyOfPem(generateKeyPair().publicKeyPem)] })),
    'keyOtherVendor',
  )
  t.equal(service.requests.length, 0)
  t.equal(causeOf(await activate({ publicKeys: [publicKeyOfPem(service.vendor.publicKeyPem)] })), 'ok')
})
