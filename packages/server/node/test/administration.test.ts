// Needs: cluster
// What an administrator sees of a running node, and what it takes over while it runs.
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { get } from 'node:http'
import { connect, openAdmin } from '@tranca/client'
import { openNodeStorage } from '@tranca/storage'
import { freePorts } from '@tranca/tool/free-ports'
import { pino } from 'pino'
import t from 'tap'
import { NumbersInDoubt } from '../src/admin/numbers-in-doubt.ts'
import { WallClocks } from '../src/admin/wall-clocks.ts'
import { parseConfig } from '../src/config/load.ts'
import { planRestore, restoreNode } from '../src/index.ts'
import { limits } from '../src/limits.ts'
import type { NodeContext } from '../src/parts/context.ts'
import { Metrics } from '../src/parts/metrics.ts'
import { namedLog } from '../src/parts/named-log.ts'
import { FrameKind } from '../src/peers/frames.ts'
import { TestCluster } from './cluster-kit.ts'
import { VirtualClock } from './virtual-clock.ts'

const hourMs = 3_600_000

/** The clock part of one member of three, and what it tells the others. */
function clocksOf(id: number, aheadMs: number) {
  const clock = new VirtualClock()
  clock.wallOffsetMs += aheadMs
  const reported: { member: number; words: Buffer }[] = []
  const members = { all: () => [1, 2, 3].map((one) => ({ id: one, name: `n${one}` })) }
  const metrics = new Metrics({ process: false })
  const errors: object[] = []
  const replica = () => ({ confState: { voters: [1, 2, 3] } })
  const context = {
    config: { id },
    environment: { clock },
    members,
    metrics,
    replica,
    logger: { error: (fields: object) => void errors.push(fields) },
  } as unknown as NodeContext
  const part = new WallClocks(context, (member, words) =>
    reported.push({ member, words: Buffer.from(words) }),
  )
  const hear = (from: number, words: Buffer) => part.messages.get(FrameKind.clock)!(from, words)
  return { part, reported, clock, hear, metrics, errors }
}

t.test('clocks that are hours apart are noticed, and a message that took its time is not', async (t) => {
  const [one, late] = [clocksOf(1, 0), clocksOf(3, -3 * hourMs)]
  t.same(one.part.status(), { clocks: [] })
  t.same(one.part.warnings(), [])
  late.part.tick()
  t.same(
    late.reported.map(({ member }) => member),
    [1, 2],
  )
  one.hear(3, late.reported[0]!.words)
  const shown = (): number => (one.part.status() as { clocks: { aheadMs: number }[] }).clocks[0]!.aheadMs
  t.equal(shown(), -3 * hourMs)
  one.clock.stall(5_000)
  one.hear(3, late.reported[0]!.words)
  t.equal(shown(), -3 * hourMs, 'the quickest message counts')
  t.match(one.part.warnings().map(String), [
    /^the clock of 'n3' is 10800 s behind the clock of this node: correct the wrong one/,
  ])
  t.match(await one.metrics.registry.metrics(), /tranca_clock_offset_seconds\{member="n3"\} -10800/)
  for (const words of [Buffer.alloc(0), Buffer.alloc(8, 0xff), Buffer.from('c340000000000000', 'hex')]) {
    t.throws(() => one.hear(2, words), RangeError)
  }
})

t.test('a number that is in doubt for long is a warning', async (t) => {
  const clock = new VirtualClock()
  const metrics = new Metrics({ process: false })
  const oldest = { inDoubt: 0, sinceMs: undefined as number | undefined }
  const ledger = () => ({
    counts: () => ({ inDoubt: oldest.inDoubt }),
    numbers: { oldestDoubtMs: oldest.sinceMs, numbersSetAside: 0, numbersOfLostTransactions: 0 },
  })
  const part = new NumbersInDoubt({ environment: { clock }, ledger, metrics } as unknown as NodeContext)
  t.same(part.warnings(), [])
  Object.assign(oldest, { inDoubt: 2, sinceMs: clock.wallMs() })
  t.same(part.warnings(), [])
  clock.wallOffsetMs += 3 * hourMs
  t.match(part.warnings().map(String), [
    /^numbers in doubt: 2, the oldest for 3 h: .*sequence list --in-doubt/,
  ])
  const text = await metrics.registry.metrics()
  t.match(text, /tranca_numbers_in_doubt 2/)
  t.match(text, /tranca_numbers_in_doubt_oldest_seconds 10800/)
})

t.test('the time is the median of the voters, whatever one clock shows', async (t) => {
  const dayMs = 24 * hourMs
  const yearMs = 365 * dayMs
  const voters = [1, 2, 3]
  const real = new VirtualClock().wallMs()
  const cases: [what: string, ownMs: number, heard: Record<number, number>, wanted: number | undefined][] = [
    ['alone of three', 0, {}, undefined],
    ['the leader is a year ahead', yearMs, { 2: 0, 3: 1_000 }, 1_000],
    ['the leader is a year behind', -yearMs, { 2: 0, 3: 1_000 }, 0],
    ['another is a year ahead', 0, { 2: yearMs, 3: 1_000 }, 1_000],
    ['of two the earlier one', yearMs, { 3: 0 }, 0],
    ['a learner has no say', 0, { 2: 0, 9: yearMs }, 0],
  ]
  for (const [what, ownMs, heard, wanted] of cases) {
    const { part, hear } = clocksOf(1, ownMs)
    for (const [id, aheadMs] of Object.entries(heard)) {
      const other = clocksOf(Number(id), aheadMs)
      other.part.tick()
      hear(Number(id), other.reported[0]!.words)
    }
    t.equal(part.medianMs(voters), wanted === undefined ? undefined : real + wanted, what)
  }
  const { part, hear, clock, errors } = clocksOf(1, 0)
  for (const id of [2, 3]) {
    const other = clocksOf(id, 0)
    other.part.tick()
    hear(id, other.reported[0]!.words)
  }
  clock.wallOffsetMs += yearMs
  t.equal(part.medianMs(voters), real, 'also right after its own clock jumped')
  t.match(part.warnings().map(String), [
    /^the clock of this node is 31536000 s ahead of the clocks of the other members/,
  ])
  for (let tick = 0; tick < 10; tick++) part.tick()
  t.same(errors, [{ aheadMs: yearMs }], 'the log says so at once, and once')
  t.equal(part.dateMs(voters), real, 'so are the dates in the ledger: usage, periods of sequences')
  clock.advance(61_000)
  t.equal(part.medianMs(voters), undefined, 'what was heard long ago is no clock')
  t.equal(part.dateMs(voters), real + 61_000, 'but it still shows that this one is wrong')
  clock.wallOffsetMs -= yearMs
  clock.wallOffsetMs += 20_000
  t.equal(part.dateMs(voters), clock.wallMs(), 'clocks that are nearly right are not corrected')
  t.equal(clocksOf(1, yearMs).part.dateMs(voters), real + yearMs, 'one clock alone is believed')
})

t.test('a line of the log says the names of members beside their numbers', async (t) => {
  const lines: object[] = []
  const logger = pino({ base: null }, { write: (line) => void lines.push(JSON.parse(line)) })
  const named = namedLog(logger.child({ node: 'n1' }), (id) => (id < 4 ? `n${id}` : undefined))
  named.info({ peer: 2, leader: 3 }, 'a')
  named.warn({ member: 9, err: new Error('x') }, 'b')
  t.match(lines, [
    { node: 'n1', peer: 2, peerName: 'n2', leader: 3, leaderName: 'n3', msg: 'a' },
    { member: 9, memberName: undefined, err: { message: 'x' } },
  ])
})

t.test('who changed the cluster is in the log, also who tried', async (t) => {
  const lines: object[] = []
  const logger = pino({ level: 'info' }, { write: (line) => void lines.push(JSON.parse(line)) })
  const cluster = await TestCluster.prepare(t, 1, t.testdir())
  await cluster.startNode(1, {}, logger)
  await cluster.whenServing()
  const admin = openAdmin(cluster.addresses, { client: 'tranca@desk7', deadlineMs: 60_000 })
  t.teardown(() => admin.close())
  await admin.request({ op: 'leader.transfer', to: 1 })
  await t.rejects(admin.request({ op: 'member.drain', id: 1 }), { code: 'lastVoter' })
  await admin.request({ op: 'member.add', id: 2, name: 'n2', peer: '127.0.0.1:1', client: '127.0.0.1:2' })
  const by = /^tranca@desk7, 127\.0\.0\.1:\d+$/
  const said = lines.filter((line) => 'by' in line)
  t.match(said, [
    { by, op: 'leader.transfer', member: 1, memberName: 'n1' },
    { by, op: 'member.drain', member: 1, refused: 'lastVoter' },
    { by, op: 'member.add', member: 2 },
  ])
  for await (const { kind, name, owner, value } of admin.watch({ namespace: '', fromRevision: 2 })) {
    if (kind !== 'member.changed' || name !== 'n2') continue
    t.match({ owner, value }, { owner: by, value: 'added' }, 'also in the events of the ledger')
    break
  }
})

/** What `promtool check metrics` asks of names. */
const rules: readonly (readonly [
  what: string,
  isWrong: (name: string, type: string, help: string) => boolean,
])[] = [
  ['no help', (_name, _type, help) => help === ''],
  ['a counter ends with _total', (name, type) => type === 'counter' && !name.endsWith('_total')],
  ['nothing else does', (name, type) => type !== 'counter' && name.endsWith('_total')],
  ['suffixes of histograms', (name, type) => type !== 'histogram' && /_(count|sum|bucket)$/.test(name)],
  [
    'base units',
    (name) => /_(ms|millis|milliseconds|minutes|hours|days|kilobytes|megabytes|percent)(_|$)/.test(name),
  ],
  ['snake case', (name) => !/^[a-z][a-z0-9_]*$/.test(name)],
  ['the type in its name', (name, type) => name.split('_').includes(type)],
]

function pageAt(address: string): Promise<string> {
  return new Promise((resolve, reject) => {
    get(`http://${address}/metrics`, (answer) => {
      let text = ''
      answer.on('data', (chunk: Buffer) => {
        text += chunk
      })
      answer.on('end', () => resolve(text))
    }).on('error', reject)
  })
}

t.test('metrics are what Prometheus asks of them, and all that the manual names are there', async (t) => {
  const [port] = await freePorts(1)
  const admin = `127.0.0.1:${port}`
  await TestCluster.start(t, 1, { listen: { admin } })
  const text = await pageAt(admin)
  const found = new Map<string, { type: string; help: string }>()
  for (const [, name, help] of text.matchAll(/^# HELP (\S+) ?(.*)$/gm))
    found.set(name!, { type: '', help: help! })
  for (const [, name, type] of text.matchAll(/^# TYPE (\S+) (\S+)$/gm)) found.get(name!)!.type = type!
  t.ok(found.size > 40, `${found.size} metrics`)
  for (const [name, { type, help }] of found) {
    for (const [what, isWrong] of rules) if (isWrong(name, type, help)) t.fail(`${name}: ${what}`)
  }
  const manual = readFileSync(new URL('../../../../../docs/watching.md', import.meta.url), 'utf8')
  const named = [...manual.matchAll(/`(tranca_[a-z_]+)`/g)].map(([, name]) => name!)
  // These exist only with a virtual address, a license key or TLS, or come from the clock of the machine.
  const others = /^tranca_(address|license|certificate|process|nodejs)_/
  const missing = named.filter((name) => !found.has(name) && !others.test(name))
  t.same(
    missing.filter((name) => !name.endsWith('_')),
    [],
  )
})

t.test(
  'tokens and the level of the log are taken over while a node runs; a mistake changes nothing',
  async (t) => {
    const hashOf = (text: string) => createHash('sha256').update(text).digest('hex')
    const access = (...names: string[]) => ({
      access: { tokens: names.map((name) => ({ name, role: 'monitor', sha256: hashOf(name) })) },
    })
    const lines: { msg: string; restart?: string[] }[] = []
    const logger = pino({ level: 'info' }, { write: (line) => void lines.push(JSON.parse(line)) })
    const cluster = await TestCluster.prepare(t, 1, t.testdir())
    const node = await cluster.startNode(1, access('old'), logger)
    const isKnown = async (auth: string): Promise<boolean> => {
      const admin = openAdmin(cluster.addresses, { auth, deadlineMs: 60_000 })
      const [report] = await admin.statusOfAll({ deadlineMs: 60_000 })
      await admin.close()
      return report!.ok
    }
    t.ok(await isKnown('old'))
    node.reload(() => cluster.configOf(1, { ...access('new'), reads: { mode: 'lease' } }))
    t.same([await isKnown('old'), await isKnown('new')], [false, true])
    const said = (msg: string) => lines.find((line) => line.msg === msg)
    t.match(said('configuration read again'), { restart: ['reads'] })
    const warnings = async (): Promise<string> => {
      const admin = openAdmin(cluster.addresses, { auth: 'new', deadlineMs: 60_000 })
      const { health } = await admin.ask(cluster.addresses[0]!, 'health').finally(() => admin.close())
      return health.warnings.join('\n')
    }
    for (const typo of ['namespace: [secret]', 'namespace:secret']) {
      node.reload(() => parseConfig(`access:\n  rights:\n    - { client: erp, ${typo} }`, 'node.yml'))
      t.match(await warnings(), /\(node.yml:3: access.rights.0.namespace\)\. The old .* start would fail/)
    }
    t.ok(said('the new configuration cannot be used; the old one stays in use'))
    t.ok(await isKnown('new'))
    node.reload(() => cluster.configOf(1, { ...access('new'), log: { level: 'error' } }))
    t.notMatch(await warnings(), /reload/)
    const count = lines.length
    await cluster.stopNode(1)
    t.equal(lines.length, count, 'it says less')
  },
)

t.test('a client keeps to its namespaces, and a change of its rights counts at once', async (t) => {
  const sha256 = createHash('sha256').update('secret').digest('hex')
  const access = (...namespaces: string[]) => ({
    access: {
      tokens: [{ name: 'test-1', role: 'client', sha256 }],
      rights: [{ client: 'test-*', namespaces }],
    },
  })
  const cluster = await TestCluster.prepare(t, 1, t.testdir())
  const node = await cluster.startNode(1, access('homologation'))
  const network = { auth: 'secret', deadlineMs: 60_000 }
  const open = (namespace: string) =>
    connect({ addresses: cluster.addresses, namespace, client: 'erp', ttlMs: 60_000, ...network })
  await t.rejects(open('production'), { code: 'denied', detail: { namespace: 'production' } })
  const session = await open('homologation')
  const admin = openAdmin(cluster.addresses, network)
  const denied = (namespace: string) => ({ code: 'denied', detail: { namespace } })
  await session.owner('u').lock('SF2')
  t.match(await admin.request({ op: 'lock.list', namespace: 'homologation' }), { locks: [{ name: 'SF2' }] })
  await t.rejects(admin.request({ op: 'lock.list', namespace: 'production' }), denied('production'))
  const sessions = async () => (await admin.request({ op: 'session.list' })).sessions.length
  t.equal(await sessions(), 1)
  node.reload(() => cluster.configOf(1, access('production')))
  t.equal(await sessions(), 0)
  await t.rejects(session.owner('u').lock('SA1'), denied('homologation'))
  await t.rejects(admin.request({ op: 'lock.list', namespace: 'homologation' }), denied('homologation'))
  t.match(await admin.request({ op: 'lock.list', namespace: 'production' }), { locks: { length: 0 } })
  await session.close()
  await admin.close()
})

t.test('a directory with a term of no election is explained, and mended by a restore', async (t) => {
  const cluster = await TestCluster.start(t, 1)
  await cluster.stopNode(1)
  const config = cluster.configOf(1)
  const storage = await openNodeStorage({
    directory: config.data,
    clusterId: config.cluster,
    nodeId: '1',
    directoryId: '00',
  })
  const { commit } = storage.log.hardState
  await storage.log.append({ entries: [], hardState: { term: 2 ** 47, vote: 0, commit } })
  await storage.close()
  await t.rejects(cluster.startNode(1), { code: 'TERM_IMPOSSIBLE', message: /tranca restore --from/ })
  const plan = await planRestore({ config, from: [config.data] })
  await restoreNode(plan, { config, by: 'maria' })
  await cluster.startNode(1)
  await cluster.whenServing()
  t.ok((await cluster.status(1)).term < limits.termMax)
})
