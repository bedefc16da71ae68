import { DeadlineError, type NodeReport } from '@tranca/client'
import type { NodeHealth } from '@tranca/client/internal'
import { reports } from '@tranca/node/texts'
import { dataOf, type Sentence } from '@tranca/tool/sentences'
import t from 'tap'
import { diagnose, isServing } from '../src/diagnose.ts'
import type { Facts } from '../src/facts.ts'
import { factsOf } from '../src/facts.ts'
import type { Finding } from '../src/finding.ts'
import { checkBeforeStop } from '../src/rules/before-stop.ts'
import { checkCertificates } from '../src/rules/certificates.ts'
import * as ofCluster from '../src/rules/cluster.ts'
import { checkHealth } from '../src/rules/complaints.ts'
import { checkHardlocks } from '../src/rules/hardlocks.ts'
import { undelivered } from '../src/rules/history.ts'
import { checkLicense } from '../src/rules/licenses.ts'
import { checkPlaces } from '../src/rules/losses.ts'
import * as ofNodes from '../src/rules/machines.ts'
import { checkVirtualAddress } from '../src/rules/reach.ts'
import { checkBackupCommand, checkBackupDisks, checkRecoveryFile } from '../src/rules/recovery.ts'
import { checkUpgrade } from '../src/rules/upgrade.ts'
import { settledReports } from '../src/slow.ts'
import { catalogs, describe, type Language, lineOf, type Style } from '../src/texts/index.ts'
import { cluster, DAY_MS, nowMs } from './kit.ts'

function style(language: Language): Style {
  const iso = (wallMs: number) => new Date(wallMs).toISOString()
  return {
    language,
    moment: iso,
    date: iso,
    duration: String,
    number: String,
    day: String,
    said: (text) => text,
  }
}

t.test('a recovery file is outdated when no member has one of its settings', async (t) => {
  const member = (access: string, digest: string) => ({
    recoveryFile: { atMs: 5, settings: 'access=a&alarm.yml=d&later=x', current: { access, newer: 'y' } },
    alarms: { jobs: [{ digest }] },
  })
  const listOf = (one: object, other: object) =>
    checkRecoveryFile(cluster({ examination: { 1: one, 2: other } })).map(({ values }) => values.list)
  t.strictSame(listOf(member('a', 'd'), member('b', 'e')), [])
  t.strictSame(listOf(member('b', 'd'), member('b', 'd')), ['access'])
  t.strictSame(listOf(member('b', 'e'), {}), ['access, alarm.yml'])
  t.strictSame(listOf({}, {}), [])
})

t.test('backups beside the data get a note, unless one member has them elsewhere', async (t) => {
  const beside = { isBackupWithData: true }
  t.strictSame(checkBackupDisks(cluster({ examination: { 1: beside, 2: beside } })), [])
  t.strictSame(checkBackupDisks(cluster({ examination: { 1: beside, 2: beside, 3: beside } })), [
    { severity: 'info', code: 'backupsWithData', values: {} },
  ])
})

t.test('doctor says when a backup last left the machine, and why none does', async (t) => {
  const sending = (days?: number, failure?: object) => {
    const last = days === undefined ? {} : { last: { writtenMs: nowMs - days * DAY_MS, sentMs: nowMs - 5 } }
    const command = { minutes: 60, ...last, ...(failure && { failure }) }
    return { isBackupWithData: true, backup: { everyHours: 24, lastMs: nowMs, failures: 0, command } }
  }
  const found = (examination: Record<number, object>) =>
    checkBackupCommand(cluster({ examination })).map(
      ({ code, severity, values }) => `${severity} ${code} ${values.name ?? '-'}`,
    )
  const exit = { cause: 'exit', code: '1' }
  t.strictSame(found({}), [])
  t.strictSame(found({ 1: sending() }), ['info backupNotSent -'])
  t.strictSame(checkBackupCommand(cluster({ examination: { 1: sending(1), 2: sending(0) } })), [
    { severity: 'ok', code: 'backupSent', values: { ageMs: 5, name: 'n2' } },
  ])
  t.strictSame(found({ 1: sending(9, exit), 2: sending(1) }), [
    'warn backupCommandFailed n1',
    'ok backupSent n2',
  ])
  t.strictSame(found({ 1: sending(3, { cause: 'time' }), 2: sending(undefined, { cause: 'start' }) }), [
    'bad backupSentOld n1',
    'warn backupCommandSlow n1',
    'warn backupCommandMissing n2',
  ])
  t.strictSame(found({ 1: sending(9) }), ['ok backupSent n1'], 'the machines were off for the holidays')
  const beside = { isBackupWithData: true }
  t.strictSame(checkBackupDisks(cluster({ examination: { 1: beside, 2: beside, 3: sending(0) } })), [])
})

t.test('a follower that cannot reach the log server is named', async (t) => {
  const examination = {
    1: { historyDelivery: { target: 'tls://logs', waiting: 0 } },
    2: { historyUnreachable: { target: 'tls://logs', reason: 'ETIMEDOUT' } },
    3: { historyUnreachable: { target: 'tls://earlier', reason: 'ETIMEDOUT' } },
  }
  t.strictSame(troubles(cluster({ examination })), ['warn historyUnreachable'])
})

/** The findings that are not ok, after a check that each has a whole text in both languages. */
function troubles(facts: Facts): string[] {
  const findings = diagnose(facts)
  for (const language of ['en', 'pt-BR'] as const) {
    const lines = findings.map((finding) => lineOf(finding, style(language)))
    t.strictSame(
      lines.filter((line) => /\?|\{|undefined/.test(line)),
      [],
      'all fields are filled',
    )
  }
  return findings
    .filter(({ severity }) => severity !== 'ok')
    .map(({ code, outage, severity }) => `${outage ? 'outage' : severity} ${code}`)
}

const summaryOf = (findings: readonly Finding[]) =>
  findings.map(({ code, severity }) => `${severity} ${code}`)
const free = (bytes: number, files = 9e5) => ({
  disks: [{ use: 'data', path: '/d', freeBytes: bytes, totalBytes: 1e11, freeFiles: files, totalFiles: 1e6 }],
})

t.test('a healthy cluster has one line for each thing, and none that asks for work', async (t) => {
  t.strictSame(troubles(cluster()), [])
  t.equal(diagnose(cluster()).length, 12)
})

t.test('each trouble has its line', async (t) => {
  const { checkAddresses, checkBackups, checkClocks, checkConnections, checkDrains } = ofCluster
  const until = { validUntil: '2026-12-31' }
  const { checkMembers, checkSettings, checkVersions, checkVotes } = ofCluster
  const { checkDescriptors, checkDisks, checkFiles, checkSyncTimes } = ofNodes
  const unreached = { peers: [{ id: 2, isReached: false, troubles: ['n2:5655: no answer'] }] }
  const ends = (days: number) => ({ certificates: [{ use: 'peer', endMs: nowMs + days * DAY_MS }] })
  const hardlock = (...may: boolean[]) => ({
    hardlock: {
      devices: [],
      members: may.map((mayLead, at) => ({ id: at + 1, mayLead, serial: 's', agoMs: 1 })),
    },
  })
  const at = (state: string) => ({ virtualAddress: { address: '10.0.0.9/24', state } })
  const cases: [(facts: Facts) => Finding[], Parameters<typeof cluster>[0], string[]][] = [
    [checkVotes, { members: { 2: { role: 'learner' }, 3: { role: 'learner' } } }, ['warn votesInvited']],
    [checkVotes, { away: [3] }, ['bad votesNone']],
    [
      checkVotes,
      { away: [2, 3], status: { 1: { role: 'follower' } } },
      ['bad othersMayServe', 'bad noLeader', 'bad noMajority'],
    ],
    [checkMembers, { away: [2] }, ['bad memberSilent']],
    [checkConnections, { away: [2] }, []],
    [checkConnections, { examination: { 3: unreached } }, ['bad unreached']],
    [
      checkConnections,
      { members: { 2: { paths: [{ address: 'x:1', works: false, isUsed: false }] } } },
      ['warn pathBroken', 'warn pathBroken', 'warn pathBroken'],
    ],
    [
      checkAddresses,
      { examination: { 2: { configured: [{ id: 3, name: 'n3', peer: 'old:1', client: 'n3:5555' }] } } },
      ['ok configuredPart', 'warn configuredOther'],
    ],
    [
      checkAddresses,
      { examination: { 2: { configured: [{ id: 9, name: 'n9' }] } } },
      ['ok configuredPart', 'warn configuredStranger'],
    ],
    [
      checkAddresses,
      { examination: { 2: { configured: [{ id: 2, name: 'n2', peer: 'n2:5655', client: 'n2:5555' }] } } },
      ['warn configuredAlone'],
    ],
    [checkVersions, { status: { 2: { version: '1.1.0' } } }, ['warn versionsDiffer']],
    [checkSettings, { examination: { 2: { settings: { access: 'b' } } } }, ['warn settingDiffers']],
    [checkClocks, { status: { 1: { clocks: [{ member: 2, aheadMs: -5_000 }] } } }, ['warn clockBehind']],
    [checkClocks, { status: { 1: { clocks: [{ member: 2, aheadMs: 90_000 }] } } }, ['bad clockAhead']],
    [
      checkClocks,
      {
        status: {
          1: {
            clocks: [
              { member: 2, aheadMs: -90_000 },
              { member: 3, aheadMs: -90_100 },
            ],
          },
        },
      },
      ['bad clockTooFast'],
    ],
    [checkDrains, { members: { 2: { drained: true } } }, ['warn drained']],
    [checkVirtualAddress, { status: { 1: at('held'), 2: at('held'), 3: at('none') } }, ['bad addressTwice']],
    [checkVirtualAddress, { status: { 1: at('none'), 2: at('none') } }, ['bad addressNowhere']],
    [checkVirtualAddress, { status: { 1: at('none'), 2: at('held') } }, ['ok address']],
    [checkHardlocks, { status: { 1: hardlock(false, false) } }, ['bad noHardlock']],
    [checkHardlocks, { status: { 1: hardlock(true, false) } }, ['warn oneHardlock']],
    [checkHardlocks, { status: { 1: hardlock(true, true) } }, ['ok hardlocks']],
    [checkLicense, {}, []],
    [checkLicense, { license: { serial: 0, state: 'unlicensed' } }, ['info licenseMissing']],
    [checkLicense, { license: { state: 'valid', ...until } }, ['ok license']],
    [checkLicense, { license: { state: 'contingency', reason: 'endsSoon', ...until } }, ['warn licenseEnds']],
    [checkLicense, { license: { state: 'contingency', reason: 'x' } }, ['warn licenseNotValidated']],
    [checkLicense, { license: { state: 'expired', reason: 'ended', ...until } }, ['bad licenseEnded']],
    [checkLicense, { license: { state: 'emergency', reason: '2026-12-18' } }, ['bad licenseEmergency']],
    [checkLicense, { license: { state: 'restricted', reason: 'notYet' } }, ['bad licenseRestricted']],
    [
      checkCertificates,
      { examination: { 1: ends(20), 2: ends(3), 3: ends(-1) } },
      ['warn certificateEnds', 'bad certificateEnds', 'bad certificateEnded'],
    ],
    [checkFiles, { examination: { 2: { foreignFiles: ['/d/wal/1'] } } }, ['bad foreignFiles']],
    [
      checkDescriptors,
      { examination: { 2: { descriptors: { open: 900, max: 1_024 } } } },
      ['bad descriptorsFull'],
    ],
    [
      checkDescriptors,
      { examination: { 2: { descriptors: { open: 40, max: 1_024 } } } },
      ['warn descriptorsFew'],
    ],
    [
      checkDisks,
      { examination: { 1: free(1e9), 2: free(1e8), 3: free(5e10, 10) } },
      ['warn diskLow', 'bad diskFull', 'bad filesFull'],
    ],
    [
      checkDisks,
      { examination: { 2: { disks: [{ ...free(5e10).disks[0]!, inMemory: true }] } } },
      ['warn diskInMemory'],
    ],
    [
      checkSyncTimes,
      { status: { 1: { syncMs: 30 }, 2: { syncMs: 300 } } },
      ['warn diskSlow', 'bad diskSlow'],
    ],
    [checkBackups, { examination: { 1: { backup: undefined }, 2: { backup: undefined } } }, ['ok backup']],
  ]
  for (const [check, change, expected] of cases) {
    const findings = check(cluster(change))
    t.same(summaryOf(findings), expected, `${check.name} ${JSON.stringify(change)}`)
    for (const language of ['en', 'pt-BR'] as const) {
      for (const finding of findings) t.notMatch(lineOf(finding, style(language)), / \?|\{/, finding.code)
    }
  }
})

/** Returns the part of a member's health report that has these problems. */
const reporting = (bad: readonly Sentence[], warn: readonly Sentence[] = []) => ({
  problems: [...bad, ...warn].map((one) => ({
    ...dataOf(one),
    severity: bad.includes(one) ? 'bad' : 'warn',
  })) as NonNullable<NodeHealth['problems']>,
})

t.test('what the nodes say themselves is told, once for all that say the same', async (t) => {
  const doubt = reports.say('inDoubt', { inDoubt: 3, hours: 2 })
  const absent = reports.say('otherCustomer', { serial: 'TRS-1' })
  const findings = checkHealth(
    cluster({
      health: {
        1: reporting([], [doubt]),
        2: reporting([reports.say('diskFull')], [doubt, absent]),
        3: reporting([], [reports.say('clockAhead', { name: 'n2', seconds: 40 })]),
      },
    }),
  )
  t.same(summaryOf(findings), ['bad complaint', 'warn warning', 'warn warning', 'warn warning'])
  t.same(
    findings.map(({ values }) => values.name),
    ['n2', 'n1', 'n2', 'n2'],
    'each trouble of each member is one for the alarm',
  )
  const lines = (language: 'en' | 'pt-BR') => [
    ...new Set(findings.map((finding) => lineOf(finding, style(language)))),
  ]
  t.same(lines('en'), ['n2: the disk is full', `n1, n2: ${doubt}`, `n2: ${absent}`])
})

t.test('backups of all members count: the newest one decides', async (t) => {
  const backup = (hours: number) => ({
    backup: { everyHours: 24, lastMs: nowMs - hours * 3_600_000, failures: 0 },
  })
  const of = (...hours: number[]) =>
    summaryOf(
      ofCluster.checkBackups(
        cluster({ examination: Object.fromEntries(hours.map((each, at) => [at + 1, backup(each)])) }),
      ),
    )
  t.same(of(100, 90, 2), ['ok backup'])
  t.same(of(100, 90, 49), ['bad backupOld'])
})

const proofs = (...ids: number[]) => ({
  hardlock: { devices: [], members: ids.map((id) => ({ id, mayLead: true })) },
})
const onlyHardlock = { status: { 1: proofs(1) } }

t.test('a member whose disk hangs is no spare, but its hardlock is not blamed', async (t) => {
  const members = { 2: { hungMs: 20_000 } }
  t.strictSame(troubles(cluster({ members })), ['bad votesNone'])
  t.strictSame(ofNodes.checkSyncTimes(cluster({ members })), [], 'the disks are not called fast')
  t.strictSame(troubles(cluster({ members, away: [3] })), ['outage disksHang', 'bad memberSilent'])
  t.strictSame(summaryOf(checkHardlocks(cluster({ members, status: { 1: proofs(1, 2) } }))), ['ok hardlocks'])
})

t.test('each place is named whose loss would stop the service', async (t) => {
  const of = (places: readonly string[], more: Parameters<typeof cluster>[0] = {}) => {
    const members = Object.fromEntries(places.map((place, at) => [at + 1, { place }]))
    const facts = cluster({ members, ...more })
    troubles(facts)
    return checkPlaces(facts).map(
      ({ severity, code, values }) => `${severity} ${code} ${Object.values(values)}`,
    )
  }
  t.strictSame(of([]), [])
  t.strictSame(of(['a', 'b', 'c']), ['ok places a, b, c'])
  t.strictSame(of(['a', 'a', 'b']), ['info placeHasMajority a'])
  t.strictSame(of(['a', 'b']), ['info placeUnknown n3'])
  t.strictSame(of(['a', 'b', 'c'], { status: { 1: proofs(1, 2) } }), ['ok places a, b, c'])
  t.strictSame(of(['a', 'b', 'c'], onlyHardlock), ['warn placeHasHardlocks a'])
  t.strictSame(of(['a', 'b', 'c'], { away: [3] }), [], 'no machine is spare, which has its own line')
})

t.test('a member may stop only if a majority remains, and somebody in it may lead', async (t) => {
  const stop = (change: Parameters<typeof cluster>[0], id: number, isForever = false) =>
    summaryOf(checkBeforeStop(cluster(change), { id, name: `n${id}` }, { isForever }))
  t.same(stop({}, 1), ['ok stopFine'])
  t.same(stop({ away: [3] }, 1), ['bad stopNoMajority'])
  t.same(stop({ away: [3] }, 3), ['ok stopFine'], 'it is away already')
  t.same(stop({ away: [3] }, 3, true), ['ok stopFine'])
  t.same(stop({ away: [3] }, 2, true), ['bad stopNoMajority'], 'of the two that remain, one is away')
  t.same(stop({}, 2, true), ['ok stopFine'])
  t.same(stop({ members: { 2: { state: 'snapshot' } } }, 3), ['bad stopNoMajority'], 'it has no data yet')
  t.same(stop({ members: { 2: { drained: true }, 3: { drained: true } } }, 1), ['warn stopLastResort'])
  t.strictSame(stop({ members: { 2: { drained: true }, 3: { witness: true } } }, 1), ['warn stopLastResort'])
  t.strictSame(stop({ examination: { 1: { writeWaitMs: 2_000 } } }, 3), ['bad stopDiskHangs'])
  t.strictSame(stop({ examination: { 1: { writeWaitMs: 300 } } }, 3), ['ok stopFine'])
  t.strictSame(stop(onlyHardlock, 1), ['bad stopNoSuccessor'])
  const refused = { severity: 'warn', code: 'reloadRefused', values: { mistake: 'log' }, text: '' } as const
  const misconfigured = { health: { 3: { problems: [refused] } } }
  t.strictSame(stop(misconfigured, 3), ['ok stopFine', 'warn warning'], 'it would not start again')
  t.strictSame(stop(misconfigured, 2), ['ok stopFine'])
  t.strictSame(stop({ members: { 1: { hungMs: 20_000 } } }, 3), ['bad stopDiskHangs'])
  t.strictSame(stop({ members: { 1: { hungMs: 20_000 } } }, 1), ['ok stopFine'], 'it does not count anyway')
  t.same(stop({ members: { 3: { role: 'learner' } } }, 3), ['ok stopFine'], 'nobody counts its vote')
  t.same(stop({ members: { 3: { role: 'learner' } } }, 2), ['bad stopNoMajority'])
  t.same(stop({ status: { 1: { role: 'follower' } } }, 2), ['bad stopNoLeader'])
  const learners = { 2: { role: 'learner' }, 3: { role: 'learner' } } as const
  t.same(stop({ members: learners }, 1, true), ['bad stopAlone'])
})

t.test('an upgrade: what it does, in which order, and what forbids it', (t) => {
  const status = { 1: { featureLevel: 9 }, 2: { version: '1.1.0' } }
  const codes = (change: Parameters<typeof cluster>[0], release = { version: '1.1.0', featureLevel: 10 }) =>
    checkUpgrade(cluster({ status, ...change }), release).map(({ code, severity }) => `${severity} ${code}`)
  t.strictSame(codes({}), ['ok upgradeFrom', 'ok upgradeLevel', 'ok upgradeOrder'])
  const order = checkUpgrade(cluster({ status }), { version: '1.1.0', featureLevel: 9 })
  t.match(order, [
    { values: { list: '1.0.0' } },
    { code: 'upgradeReversible' },
    { values: { names: 'n3, n1' } },
  ])
  t.strictSame(codes({}, { version: '0.9.0', featureLevel: 2 }), ['bad upgradeOutdated'])
  t.strictSame(codes({ status: { 1: { featureLevel: 9 } } }, { version: '1.0.0', featureLevel: 9 }), [
    'warn upgradeSame',
  ])
  t.strictSame(codes({ status: { 1: { featureLevel: 8 } } }), ['bad upgradeStopAll'])
  const outdatedPrograms = ['appserver-1 (tranca-java/0.5.0)']
  t.match(
    checkUpgrade({ ...cluster({ status }), outdatedPrograms }, { version: '1.1.0', featureLevel: 10 })[2],
    {
      code: 'upgradeLibraries',
      severity: 'bad',
      values: { count: 1, names: outdatedPrograms[0] },
    },
  )
  t.ok(codes({ away: [3] }).includes('bad stopNoMajority'), 'one is away: no other may stop')
  t.ok(codes(onlyHardlock).includes('bad stopNoSuccessor'))
  t.end()
})

t.test('a minority does not say that the ERPs are not served', async (t) => {
  const failure = { step: 'connect', reason: 'timeout', forMs: 60_000 }
  const probes = [{ port: 'client', address: '10.0.0.9:5555', ageMs: 1, passed: [], failure }]
  const alone = { status: { 1: { role: 'follower' } }, examination: { 1: { probes } } }
  const lines = diagnose(cluster({ ...alone, away: [2, 3] })).map((finding) => lineOf(finding, style('en')))
  t.match(lines[0], /^n2, n3 cannot be reached from here, and may still be serving/)
  t.notMatch(lines.join(), /ERPs are not served|tranca restore/)
  const half = cluster({ ...alone, away: [2, 3], members: { 3: { role: 'learner' } } })
  t.strictSame(troubles(half).slice(0, 3), ['outage notServed', 'outage noLeader', 'outage noMajority'])
})

t.test('outages and repeated elections are reported afterwards, and planned work is not', async (t) => {
  type Line = [minutesAgo: number, kind: string, value?: string, reason?: string]
  const led = (ago: number, forMs: number | '', reason = 'silent'): Line => [
    ago,
    'leader.changed',
    String(forMs),
    reason,
  ]
  const start = (ago: number, version = '1'): Line => [ago, 'member.started', version]
  const began = (ago: number, mode = 'command'): Line => [ago, 'drill.began', mode]
  const ended = (ago: number, reason = 'passed'): Line => [ago, 'drill.ended', '', reason]
  const three = [led(9, 400), led(8, 400), led(7, 400)]
  const repeated = ['warn electionsRepeated']
  const founded = [led(900, '', 'started'), start(900)]
  const cases: [string, Line[], string[]][] = [
    ['a new cluster', [], []],
    ['two failovers', [led(9, 400), led(8, 400)], []],
    ['three', [led(9, 400), led(8, 400), led(7, 400)], ['warn electionsRepeated']],
    ['three in as many hours', [led(200, 400), led(100, 400), led(7, 400)], []],
    ['handovers', [9, 8, 7].map((ago) => led(ago, 5, 'handedOver')), []],
    ['a switch stood still', [led(3, 40_000)], ['warn outageOver']],
    ['the power failed', [led(3, '', 'started'), start(3)], ['warn clusterRestarted']],
    ['all were upgraded at once', [led(3, '', 'started'), start(3, '2')], []],
    ['a restore', [led(9, 40_000), [4, 'cluster.restored'], led(3, '', 'started')], []],
    ['a rehearsal on clones', [[5, 'cluster.copyUsed']], ['warn copyUsed']],
    ['a member crashes', [start(9), start(8), start(7)], ['warn startsRepeated']],
    ['maintenance', [[10, 'member.drained'], start(9), start(8), start(7)], []],
    ['a long drill', [began(90), ...three, ended(6)], []],
    ['a drill restarts a member', [began(10), start(9), start(8), start(7), ended(6)], []],
    ['a drill that still runs', [began(10), ...three], []],
    ['a drill whose first line was not read', [...three, ended(6)], []],
    ['three before a drill', [...three, began(6), ended(5)], repeated],
    ['three after a drill', [began(11), ended(10), ...three], repeated],
    ['three after a killed drill', [began(30), ...three], repeated],
    ['a killed drill is cleaned up later', [began(30), ...three, ended(6, 'cleaned')], repeated],
    ['a drill without faults', [began(10, 'load'), ...three, ended(6)], repeated],
    ['a long outage in a drill', [began(10), led(9, 40_000), ended(6)], ['warn outageOver']],
  ]
  const after = (lines: readonly Line[], laterMs = 0) => {
    const events = [...founded, ...lines].map(([ago, kind, value = '', reason = ''], id) => {
      return { id, atMs: nowMs - laterMs - ago * 60_000, kind, name: 'n1', value, reason }
    })
    return troubles({ ...cluster(), past: { events: events.toReversed(), isWhole: true } })
  }
  for (const [name, lines, expected] of cases) t.strictSame(after(lines), expected, name)
  t.strictSame(after([led(3, 40_000)], DAY_MS), [], 'a day later')
})

t.test('whenever an ERP is not served, a finding says so and names the cause', (t) => {
  const follower = { role: 'follower' }
  const leaderless = reporting([reports.say('noLeader')])
  const address = (state: string) => ({
    virtualAddress: { address: '10.0.0.9/24', interface: 'eth0', state },
  })
  const http = (trouble?: string) => ({ http: { address: '0.0.0.0:8443', trouble } })
  const proved = (...ids: number[]) => ({
    hardlock: { devices: [], members: ids.map((id) => ({ id, mayLead: true })) },
  })
  const vendor = { settings: { 'license.vendorPublicKey': 'f00' } }
  const cases: [string, Parameters<typeof cluster>[0], string[]][] = [
    [
      'no majority',
      { away: [2, 3], status: { 1: follower }, health: { 1: leaderless } },
      [
        'outage othersMayServe',
        'outage noLeader',
        'outage noMajority',
        'bad memberSilent',
        'bad memberSilent',
      ],
    ],
    ['a majority without a leader', { status: { 1: follower } }, ['outage noLeader']],
    ['one member is cut off', { health: { 3: leaderless } }, ['bad complaint']],
    [
      'a leader that cannot work',
      { health: { 1: { leader: false, ...reporting([reports.say('diskFull')]) } } },
      ['outage complaint'],
    ],
    ['no hardlock', { status: { 1: proved() } }, ['outage noHardlock']],
    [
      'the only member with a hardlock has just gone',
      { away: [2], status: { 1: proved(2) } },
      ['bad votesNone', 'bad memberSilent', 'outage noHardlock'],
    ],
    ['a witness needs none', { status: { 1: proved(1, 2), 3: proved(1, 2) } }, []],
    [
      'a device that proves nothing',
      { status: { 1: proved(1, 2), 3: { hardlock: { devices: [{ serial: '' }], members: [] } } } },
      ['warn cannotLead'],
    ],
    [
      'nobody has the address',
      { status: { 1: address('taken'), 2: address('interfaceDown') } },
      ['outage addressNowhere', 'bad addressTrouble', 'warn addressTrouble'],
    ],
    [
      'the address was not announced',
      {
        status: {
          1: { virtualAddress: { ...address('held').virtualAddress, announceFailure: 'exit code 255' } },
        },
      },
      ['outage addressNotAnnounced'],
    ],
    [
      'the HTTP port of the leader',
      { examination: { 1: http('ECONNREFUSED'), 2: http() } },
      ['outage httpSilent'],
    ],
    [
      'the HTTP port of another member',
      { examination: { 1: http(), 2: http('timeout') } },
      ['bad httpSilent'],
    ],
    [
      'held after a restore, said once',
      {
        status: { 1: { held: 4 } },
        health: { 1: reporting([], [reports.say('countersHeld', { held: 4 })]) },
      },
      ['outage sequencesHeld'],
    ],
    [
      'set back to older data',
      { status: { 1: { held: 4, setBack: { atMs: 1_795_262_400_000, proof: 'less', witness: 'n2, n3' } } } },
      ['bad setBackLess', 'outage sequencesHeld'],
    ],
    [
      'set back, without any counter',
      { status: { 1: { held: 0, setBack: { atMs: 1_795_262_400_000, proof: 'ahead', witness: 'app-1' } } } },
      ['bad setBackAhead', 'info setBackWithoutCounters'],
    ],
    [
      'after an emergency',
      { status: { 1: { unsettled: 1, issuedTwice: 2 } } },
      ['bad issuedTwice', 'outage unsettled'],
    ],
    [
      'no key, in a cluster that knows a vendor',
      { license: { state: 'unlicensed' }, examination: { 1: vendor, 2: vendor, 3: vendor } },
      ['outage licenseMissing'],
    ],
    ['an ended key', { license: { state: 'expired', validUntil: '2026-12-01' } }, ['outage licenseEnded']],
    ['a revoked key', { license: { state: 'restricted', reason: 'revoked' } }, ['outage licenseRestricted']],
  ]
  for (const [what, change, expected] of cases) t.strictSame(troubles(cluster(change)), expected, what)
  t.end()
})

t.test('what will stop an ERP later is a warning now', (t) => {
  const configured = [{ id: 1, name: 'n1', peer: 'n1:5655', client: 'n1:5555' }]
  const valid = { state: 'valid', validUntil: '2027-01-01', endMs: 0 }
  const failing = (days: number) => ({
    ...valid,
    failure: { cause: 'timeout', reason: '9 ms', sinceMs: nowMs - days * DAY_MS },
  })
  const cases: [string, Parameters<typeof cluster>[0], string[]][] = [
    ['a short list of members', { examination: { 2: { configured } } }, []],
    [
      'a unit that was only started',
      { examination: { 2: { disabledUnits: ['tranca.service'] } } },
      ['warn unitDisabled'],
    ],
    [
      'an emergency day without a hardlock',
      { status: { 1: { hardlockAfterEmergency: { devices: [{ serial: '' }], members: [] } } } },
      ['bad noHardlockTomorrow', 'warn cannotLead'],
    ],
    [
      'an emergency day with one',
      { status: { 1: { hardlockAfterEmergency: { devices: [], members: [{ id: 2, mayLead: true }] } } } },
      ['warn oneHardlock'],
    ],
    [
      'a clone of the older kind',
      { status: { 2: { hardlock: { devices: [{ outdatedClone: true }], members: [] } } } },
      ['warn hardlockOld'],
    ],
    ['a member far behind', { members: { 2: { lag: 10_001 } } }, ['warn lagging']],
    [
      'invited, and not joined',
      { away: [3], members: { 3: { role: 'learner', match: 0 } } },
      ['bad votesNone', 'bad memberNotJoined'],
    ],
    [
      'a gap before the next key',
      {
        license: {
          ...valid,
          endMs: nowMs + 90 * DAY_MS,
          upcoming: [{ startMs: nowMs + 92 * DAY_MS, validFrom: '2027-04-01' }],
        },
      },
      ['warn licenseGap'],
    ],
    ['two weeks of license', { license: { ...valid, endMs: nowMs + 14 * DAY_MS } }, ['warn licenseEnds']],
    ['three weeks of license', { license: { ...valid, endMs: nowMs + 21 * DAY_MS } }, []],
    ['the vendor is out of reach', { license: failing(2) }, ['warn validationFails']],
    ...(
      [
        ['refused', 'revoked', 'warn vendorRefuses'],
        ['badSignature', 'unknownVendorKey', 'warn vendorKeyUnknown'],
      ] as const
    ).map(([cause, reason, finding]): (typeof cases)[number] => [
      `${reason}, a moment ago`,
      { license: { ...valid, failure: { cause, reason, sinceMs: nowMs } } },
      [finding],
    ]),
    ['one bad night', { license: failing(0.5) }, []],
    ['an invoice on its way', { status: { 1: { inDoubt: 1 } } }, ['info inDoubt']],
  ]
  for (const [what, change, expected] of cases) t.strictSame(troubles(cluster(change)), expected, what)
  t.end()
})

t.test('certificates of clients, of the authority, and of members that renew their own', (t) => {
  const inDays = (days: number) => nowMs + days * DAY_MS
  const client = (days: number, seenMs: number, isConnected = false, name = 'erp-1') => ({
    name,
    role: name === 'admin' ? 'admin' : 'client',
    endMs: inDays(days),
    seenMs,
    isConnected,
  })
  const seen = (first: object[], second: object[] = []) =>
    troubles(cluster({ certificates: { 1: { clients: first }, 2: { clients: second } } }))
  t.strictSame(
    seen([client(20, 1, true)], [client(20, 2, true)]),
    ['warn clientCertificateEnds'],
    'once for all members',
  )
  t.strictSame(seen([client(3, 1, true)]), ['bad clientCertificateEnds'], 'connected, and the last one')
  t.strictSame(seen([client(3, 1)]), ['bad clientCertificateEnds'])
  t.strictSame(seen([client(-1, 1)]), ['outage clientCertificateEnded'])
  t.strictSame(seen([client(3, 1)], [client(300, 2)]), [], 'it has a new one')
  t.strictSame(
    seen([client(3, 1, true)], [client(300, 2)]),
    ['bad clientCertificateEnds'],
    'a process still uses the old one',
  )
  const ending = { certificates: [{ use: 'peer', endMs: inDays(20) }] }
  const renewing = { renewal: '', clients: [client(20, 1, true, 'admin')] }
  t.strictSame(troubles(cluster({ examination: { 1: ending, 2: ending }, certificates: { 1: renewing } })), [
    'warn certificateNotRenewed',
    'warn certificateEnds',
  ])
  const accepting = (...days: number[]) =>
    troubles(cluster({ certificates: { 1: { authorities: days.map((each) => ({ endMs: inDays(each) })) } } }))
  t.strictSame(
    [accepting(100), accepting(10), accepting(10, 3_000)],
    [['warn authorityEnds'], ['bad authorityEnds'], []],
  )
  t.end()
})

t.test('products, counters and gaps', (t) => {
  const using = (more: object) => troubles({ ...cluster(), ...more })
  const product = (used: number, queued = 0) => ({
    product: 10,
    name: 'Full',
    nature: 'concurrent',
    total: 20,
    used,
    queued,
  })
  t.strictSame(using({ products: [product(18), product(19), product(20), product(20, 2)] }), [
    'bad productQueued',
    'warn productFull',
    'info productNearlyFull',
  ])
  t.strictSame(using({ products: Array(30).fill(product(20)) }), [
    ...Array(10).fill('warn productFull'),
    'warn moreProducts',
  ])
  const counter = (left: number) => ({
    name: 'nf',
    scope: { company: '01', branch: '' },
    left,
    capacity: 100,
  })
  t.strictSame(using({ numbering: { counters: [counter(6), counter(4), counter(0)] } }), [
    'bad sequenceEnds',
    'warn sequenceEnds',
  ])
  t.strictSame(using({ numbering: { counters: [{ ...counter(50), stranded: 1 }] } }), [
    'warn numbersStranded',
  ])
  const unexpected = {
    scope: { company: '01', branch: '', period: '2027' },
    lateStart: { from: '01', to: '40' },
    ignoredSettings: [{ field: 'prefix', have: '', want: 'A', client: 'erp' }],
  }
  t.strictSame(using({ numbering: { counters: [{ ...counter(50), ...unexpected }] } }), [
    'warn periodBeganLate',
    'warn prefixIgnored',
  ])
  const passedOver = { count: 1, value: '07' }
  t.strictSame(using({ numbering: { counters: [{ ...counter(50), passedOver }] } }), [
    'warn numbersPassedOver',
  ])
  const reconciled = (differences: number, days: number, hasMoved: boolean) => {
    const result = { name: 'nf', company: '', branch: '', documents: 9, differences, hasMoved }
    return using({
      numbering: { counters: [], reconciliations: [{ ...result, wallMs: nowMs - days * DAY_MS }] },
    })
  }
  t.strictSame(
    [reconciled(0, 2, true), reconciled(0, 3, false), reconciled(0, 3, true), reconciled(1, 3, true)],
    [[], [], ['warn reconciledLongAgo'], ['bad documentsDiffer']],
  )
  const gaps = (overdue: number, days: number) =>
    using({ numbering: { counters: [], gapsDue: { count: 2, overdue, nextMs: nowMs + days * DAY_MS } } })
  t.strictSame(
    [gaps(0, 20), gaps(0, 5), gaps(1, 20)],
    [['info gapsDue'], ['warn gapsDue'], ['bad gapsOverdue']],
  )
  t.end()
})

t.test('both catalogs use the same values, and a value stays text', (t) => {
  const fields = (text: string) =>
    [...new Set([...text.matchAll(/\{(\w+(?::\w+(?=\}))?)/g)].map(([, field]) => field))].sort()
  for (const [code, text] of Object.entries(catalogs.en)) {
    t.strictSame(fields(catalogs['pt-BR'][code as Finding['code']]), fields(text), code)
  }
  const values = { product: 10, name: 'A. {used} $&', used: 2, total: 2, queued: 1 }
  t.strictSame(describe({ code: 'productQueued', values }, style('en')), {
    title: 'A. {used} $& (10): 2 of 2 in use',
    advice: '1 request waits for a unit.',
  })
  t.end()
})

t.test('an alarm job that fails, does not run or has no target is a finding', async (t) => {
  const job = (member: number, more = {}) => ({ member, ageMs: 60_000, targets: 1, failures: [], ...more })
  const found = (
    jobs: object[],
    { isConfigured = true as boolean | null, uptimeMs = DAY_MS, atN1 = jobs } = {},
  ) => {
    const alarms = (each: object[]) => ({ alarms: { jobs: each, isConfigured: isConfigured ?? undefined } })
    const examination = { 1: alarms(atN1), 2: alarms(jobs), 3: alarms(jobs) }
    const facts = cluster({ examination, status: { 1: { uptimeMs }, 2: { uptimeMs }, 3: { uptimeMs } } })
    troubles(facts)
    return diagnose(facts)
      .filter(({ code }) => /^(alarm|watcher)/.test(code))
      .map(({ code, severity, values }) => `${severity} ${code} ${values.name ?? values.names}`)
  }
  const two = [job(1), job(2)]
  const failures = ['target', 'watcher', 'settings'].map((kind) => ({ kind, address: 'a', reason: 'r' }))
  t.strictSame(found([...two, job(3)]), ['ok alarms n1, n2, n3'])
  t.strictSame(found([...two, job(3, { failures })]), [
    'bad alarmFailed n3',
    'bad watcherFailed n3',
    'bad alarmSettings n3',
  ])
  t.strictSame(
    found([...two, job(3)], { atN1: [job(3, { ageMs: DAY_MS, failures })] }),
    ['ok alarms n1, n2, n3'],
    'the newest report counts',
  )
  const alike = [job(1, { digest: 'a' }), job(2, { digest: 'a' })]
  t.strictSame(found([...alike, job(3, { digest: 'b' })]), ['warn alarmsDiffer n1'])
  t.strictSame(found([...two, job(3, { targets: 0 })]), ['warn alarmsNone n3'])
  t.strictSame(found([...two, job(3, { ageMs: 180_000 })], { isConfigured: null }), ['bad alarmJobIdle n3'])
  t.strictSame(found(two), ['bad alarmJobIdle n3'])
  t.strictSame(found(two, { uptimeMs: 60_000 }), ['ok alarms n1, n2'], 'its machine has just started')
  t.strictSame(found(two, { isConfigured: false }), ['warn alarmsNone n3'])
  t.strictSame(found(two, { isConfigured: null }), ['warn alarmsNone n3'])
  t.strictSame(found([], { isConfigured: null }), [], 'a cluster for development')
})

t.test('the outcome is judged by the members that do not lead', async (t) => {
  const served = { port: 'client', address: 'v:5555', ageMs: 900, passed: ['connect', 'login', 'write'] }
  const failing = (forMs: number) => ({
    ...served,
    passed: [],
    failure: { step: 'connect', reason: 'timeout', forMs },
  })
  const tried = (...probes: object[]) =>
    cluster({ examination: Object.fromEntries(probes.map((probe, at) => [at + 1, { probes: [probe] }])) })
  const long = failing(25_000)
  t.strictSame(troubles(tried(served, served, served)), [])
  t.strictSame(
    troubles(tried(long, served, served)),
    [],
    'a cloud may not let a machine reach its own address',
  )
  t.strictSame(troubles(tried(served, long, failing(0))), ['outage notServed'])
  t.strictSame(troubles(tried(served, failing(4_000), failing(4_000))), ['info serviceInterrupted'])
  t.strictSame(troubles(tried(served, served, long)), ['warn notServedFrom'])
  t.strictSame(troubles(tried(served)), ['info servedItself'], 'the others have not tried yet')
  t.strictSame(troubles(tried(served, { ...long, address: '' })), ['info servedItself'])
  t.strictSame(troubles(tried(long)), ['outage notServed'])
  t.strictSame(troubles(tried({ ...served, ageMs: 60_000 })), ['info serviceUnknown'])
  t.strictSame([isServing(tried(served, long, long)), isServing(tried(served, served, long))], [false, true])
  t.equal(
    isServing(tried(served, failing(4_000), failing(4_000))),
    false,
    'no sign of life without a success',
  )
  t.equal(isServing(tried(served)), true)

  const balanced = (probes: object[], uncertified: string[] = []) => {
    const each = { probes, balancer: { uncertified } }
    return cluster({ examination: { 1: each, 2: each, 3: each } })
  }
  const atSecond = (probe: object) => ({ ...probe, address: 'w:5555' })
  t.strictSame(troubles(balanced([served, atSecond(served)])), [])
  t.strictSame(troubles(balanced([long, atSecond(served)])), ['bad balancerSilent'])
  t.equal(isServing(balanced([long, atSecond(served)])), true)
  t.strictSame(troubles(balanced([long, atSecond(long)])), ['outage notServed'])
  t.strictSame(
    troubles(balanced([served], ['v'])),
    ['bad', 'warn', 'warn'].map((severity) => `${severity} balancerNotCertified`),
  )

  const asked = (...times: number[]) => {
    const each = times.map((unaskedMs, at) => [
      at + 1,
      { probes: [served], balancer: { uncertified: [], unaskedMs } },
    ])
    return cluster({ examination: Object.fromEntries(each) })
  }
  t.strictSame(troubles(asked(0, 30_000, 44_999)), [])
  t.strictSame(troubles(asked(0, 500, 45_000)), ['warn balancerSkips'])
  t.match(
    diagnose(asked(0, 500, 45_000)).find(({ code }) => code === 'balancerSkips'),
    { values: { name: 'n3' } },
  )
  t.strictSame(troubles(asked(45_000, 45_000, 45_000)), ['warn balancerAsksNobody'])

  // A firewall closes the client port of every member, so each one sees only itself.
  const alone = (facts: Facts, id: number): Facts => ({
    ...facts,
    isLed: id === 1,
    patients: facts.patients.filter(({ status }) => status.node === id),
    silent: [1, 2, 3]
      .filter((other) => other !== id)
      .map((other) => ({ address: `n${other}:5555`, reason: 'x', isLate: true })),
  })
  const closed = tried(served, failing(4_000), failing(4_000))
  t.equal(troubles(alone(closed, 1))[0], 'bad serviceUnconfirmed')
  t.strictSame(
    [1, 2, 3].map((id) => isServing(alone(closed, id))),
    [false, false, false],
  )
})

t.test('a member that has just lost its power does not pass for a slow one', async (t) => {
  const error = new DeadlineError('status', 2_000)
  const reportsOf = (alive: boolean): NodeReport[] => [
    ...cluster({ away: [3], members: { 3: { alive } } }).patients.map(
      ({ status }) => ({ address: `n${status.node}:5555`, ok: true, status }) as const,
    ),
    { address: 'n3:5555', ok: false, error },
  ]
  const seen = async (...heard: boolean[]) => {
    const reports = await settledReports({ statusOfAll: async () => reportsOf(heard.shift()!) })
    t.strictSame(heard, [], 'the members are asked again only if one seems slow')
    return troubles({ ...cluster(), ...factsOf(reports) }).filter((one) => one.includes('memberS'))
  }
  t.strictSame(await seen(true, false), ['bad memberSilent'])
  t.strictSame(await seen(true, true), ['warn memberSlow'])
  t.strictSame(await seen(false), ['bad memberSilent'])
})

t.test('a member that is late is slow, and nothing is ok for all members without it', async (t) => {
  const leader = { leader: { node: 1 }, role: 'follower' }
  const without = (id: number, silence: object, change = {}): Facts => ({
    ...cluster({
      away: [id],
      members: { [id]: { alive: true } },
      status: id === 1 ? { 2: leader, 3: leader } : {},
      ...change,
    }),
    silent: [{ address: `n${id}:5555`, reason: 'x', ...silence }],
  })
  const late = { isLate: true }
  t.strictSame(troubles(without(1, late)), ['bad memberSlow'])
  t.strictSame(troubles(without(3, late)), ['warn memberSlow'])
  t.equal(
    troubles(without(1, late, { status: { 2: leader, 3: { role: 'candidate' } } }))[0],
    'outage noLeader',
  )
  t.ok(troubles(without(3, late, { members: {} })).includes('bad memberSilent'))
  t.ok(troubles(without(3, { problem: { code: 'silence.diskFull' } })).includes('bad memberDiskFull'))
  const oks = diagnose(without(3, late)).filter(({ severity }) => severity === 'ok')
  t.strictSame(summaryOf(oks), ['ok votes', 'ok clocks', 'ok backup'])
  t.strictSame(troubles({ ...cluster(), unread: ['license', 'numbers'] }), [
    'warn licenseUnknown',
    'warn numbersUnknown',
  ])
})

t.test('clients that are refused or cut off, and numbers that were never compared', async (t) => {
  const refused = (reason: string, isLasting: boolean) => ({
    refusedClients: [{ name: 'erp', host: 'h', reason, count: 1, forMs: 0, ageMs: 0, isLasting }],
  })
  const lost = (count: number, silent: number, of: number) => ({
    lostSessions: { count, silent, of, names: ['erp'], ageMs: 0 },
  })
  const found = (one: object, other = {}) => troubles(cluster({ examination: { 1: one, 2: other } }))
  t.strictSame(found(refused('certificateEnded', true)), ['outage clientRefused'])
  t.strictSame(found(refused('badToken', false), refused('badToken', true)), ['bad clientRefused'])
  t.strictSame(found(refused('badToken', false)), ['info clientRefusedOnce'])
  const adminAt = (host: string) => ({
    configured: [{ id: 3, name: 'n3', peer: '[fd00::3]:5655', client: '[fd00::3]:5555' }],
    refusedClients: [{ ...refused('revoked', false).refusedClients[0], name: 'admin', host }],
  })
  t.ok(found(adminAt('fd00::3')).includes('bad memberAdminRevoked'))
  t.notOk(found(adminAt('fd00::9')).includes('bad memberAdminRevoked'))
  const renewed = { 2: { clients: [{ name: 'erp', endMs: nowMs + 99 * DAY_MS, seenMs: nowMs + 9_000 }] } }
  t.strictSame(
    troubles(cluster({ examination: { 1: refused('certificateEnded', true) }, certificates: renewed })),
    [],
  )
  t.strictSame(found(lost(2, 2, 3)), ['outage clientsCutOff'])
  const amongOthers = (silent: number, of: number, machines: number) => ({
    lostSessions: { ...lost(silent, silent, of).lostSessions, machines },
    hasProductionSessions: true,
  })
  const hasHeartbeat = (one: object) => isServing(cluster({ examination: { 1: one } }))
  for (const laptops of [amongOthers(1, 4, 1), amongOthers(9, 10, 1), amongOthers(3, 5, 3)])
    t.strictSame([found(laptops), hasHeartbeat(laptops)], [['warn clientsCutOff'], true])
  t.strictSame(found(amongOthers(9, 10, 3)), ['outage clientsCutOff'])
  for (const hasProductionSessions of [true, false])
    t.equal(
      hasHeartbeat({ ...refused('certificateEnded', true), hasProductionSessions }),
      hasProductionSessions,
    )
  t.strictSame(found(lost(2, 0, 2)), ['info sessionsExpired'])
  t.strictSame(found(lost(1, 1, 200)), [])
  t.strictSame(found({ isAddressCertified: false }, { isAddressCertified: true }), [
    'bad addressNotCertified',
  ])
  t.strictSame(found({ idleTimers: ['tranca-renew.timer'] }), ['warn timerIdle'])
  const container = (isSupervised: boolean, isRenewalIdle: boolean) =>
    found({ container: { isSupervised, isRenewalIdle } })
  t.strictSame(container(true, false), [])
  t.strictSame(container(true, true), ['warn containerRenewalIdle'])
  t.strictSame(container(false, true), ['bad containerUnsupervised'])
  t.strictSame(found({ newCountersHeld: { count: 1, namespace: 'p' } }), ['warn newCountersHeld'])
  t.strictSame(found({ neverReconciled: { count: 2, namespace: 'p', sequence: 'nf' } }), [
    'info neverReconciled',
  ])
})

t.test('a database that lacks numbers, has a twin or is a second one', async (t) => {
  const scope = { company: '01', branch: '', period: '' }
  const missing = [{ name: 'nf', scope, from: '000004', to: '000009', count: 6, inDoubt: false }]
  const whole = { namespace: 'p', database: 7, client: 'erp', sinceMs: nowMs, missing: [], moreRanges: 0 }
  const found = (more: object) => {
    const databases = [{ ...whole, isEmptied: false, isIncomplete: false, ...more }]
    return troubles(cluster({ examination: { 1: { wallMs: nowMs, databases } } })).toSorted()
  }
  t.strictSame(found({ missing, moreRanges: 2, isIncomplete: true }), [
    'bad lostNumbersUnknown',
    'bad moreNumbersLost',
    'bad numbersLost',
  ])
  t.strictSame(found({ missing, isEmptied: true }), ['warn tableEmptied'])
  const checkedBy = { client: 'worker', server: 'db1/5432 (erp/public)' }
  t.strictSame(found({ missing, emptied: { sinceMs: nowMs, checkedBy, numbers: missing } }), [
    'bad numbersLost',
    'warn tableEmptied',
  ])
  t.strictSame(found({ twinMs: nowMs, other: { checkedBy, numbers: [] } }), ['warn tableBehind'])
  t.strictSame(found({ twinMs: nowMs, other: { checkedBy, numbers: missing } }), ['bad databaseTwice'])
  t.strictSame(found({ twinMs: nowMs, missing }), ['bad databaseTwice'])
  t.strictSame(
    found({ unchecked: { client: 'erp', failure: 'denied' }, keepsMarks: true, foreignMarkMs: nowMs }),
    ['warn foreignMark', 'warn marksNotDeleted', 'warn tableUnchecked'],
  )
  t.strictSame(found({ twinMs: nowMs, aheadMs: nowMs }), ['bad databaseTwice', 'bad tableAhead'])
  const committed = [{ counter: 'nf/01//#5b0c7d1e92a4f368', value: '000040', client: 'erp' }]
  t.strictSame(found({ committed }), ['bad committedAhead'])
  t.strictSame(found({ second: { first: 6, drawn: missing, waiting: [] } }), ['warn secondDatabase'])
})

t.test('numbers that are only held in doubt are a warning, and not lost', async (t) => {
  const scope = { company: '01', branch: '', period: '' }
  const lost = { name: 'nf', scope, from: '000004', to: '000009', count: 6, inDoubt: false }
  const held = { name: 'nf', scope, from: '000010', to: '000011', count: 2, inDoubt: true }
  const whole = { namespace: 'p', database: 7, client: 'erp', sinceMs: nowMs, isIncomplete: false }
  const facts = (missing: object[], moreRanges = 0) => {
    const databases = [{ ...whole, isEmptied: false, missing, moreRanges }]
    return cluster({ examination: { 1: { wallMs: nowMs, databases } } })
  }
  t.strictSame(troubles(facts([held])), ['warn numbersHeld'])
  t.strictSame(troubles(facts([held], 3)).toSorted(), ['warn moreNumbersLost', 'warn numbersHeld'])
  const both = diagnose(facts([lost, held])).filter(({ values }) => values.database === '7')
  t.strictSame(
    both.map(({ severity, code, values }) => [severity, code, values.count, values.numbers]),
    [
      ['bad', 'numbersLost', 6, '000004..000009'],
      ['warn', 'numbersMaybeLost', 2, '000010..000011'],
    ],
  )
  for (const language of ['en', 'pt-BR'] as const) {
    const onlyHeld = diagnose(facts([held])).filter(({ code }) => code === 'numbersHeld')
    const [ofLost, ofMaybeLost, ofHeld] = [...both, ...onlyHeld].map(
      (finding) => describe(finding, style(language)).advice,
    )
    t.match(ofLost, 'tranca sequence reconcile --settle -n p')
    t.notMatch(`${ofLost} ${ofMaybeLost} ${ofHeld}`, 'declare')
    t.notMatch(ofMaybeLost, 'nothing-lost')
    t.match(ofHeld, 'tranca sequence reconcile --settle -n p')
  }
})

t.test('the audit trail: a target that fails, and a hole for a week', async (t) => {
  const working = { target: 'tls://logs', format: 'syslog', sent: 7, waiting: 3, uncounted: 0 }
  const found = (more: object) =>
    troubles(cluster({ examination: { 1: { wallMs: nowMs, historyDelivery: { ...working, ...more } } } }))
  const hole = (reason: string, days: number) => ({
    hole: { atMs: nowMs - days * DAY_MS, reason, lines: '2..4' },
  })
  t.strictSame(found({}), [])
  t.strictSame(found({ failure: { sinceMs: nowMs, reason: 'CLOSED_EARLY' }, ...hole('dropped', 0) }), [
    'bad historyUndelivered',
    'warn historyDropped',
  ])
  const advice = (reason: string) => undelivered('tls://logs', { reason, sinceMs: nowMs }, 1).values.cause
  t.strictSame(['DEPTH_ZERO_SELF_SIGNED_CERT', 'CERT_HAS_EXPIRED', 'CERT_REVOKED'].map(advice), [
    'targetUntrusted',
    'targetEnded',
    'TLS: CERT_REVOKED',
  ])
  t.strictSame(found(hole('restored', 6)), ['warn historyRestored'])
  t.strictSame(found(hole('restored', 8)), [])
})

await t.test('a cut line has the same findings on each machine, and is no outage', async (t) => {
  const places = { 1: { place: 'a' }, 2: { place: 'b' }, 3: { place: 'c', witness: true } }
  const all = cluster({ members: places }).best.members
  for (const [ends, expected] of [
    [
      [1, 2],
      ['lineCut n1 n2 n3', 'placeCutOff n1 n2 b'],
    ],
    [[1, 3], ['lineCut n1 n3 n2']],
    [
      [2, 3],
      ['lineCut n2 n3 n1', 'stopLineCut n1'],
    ],
  ] as [number[], string[]][]) {
    const isCut = (one: number, other: number) => one !== other && ends.includes(one) && ends.includes(other)
    const statusOf = (own: number) => ({
      role: own === 1 ? 'leader' : 'follower',
      leader: isCut(own, 1) ? undefined : { node: 1 },
      members: all.map((member) => ({ ...member, alive: !isCut(own, member.id) })),
      virtualAddress: { address: '10.0.0.10/24', state: own === 1 ? 'held' : 'none' },
    })
    for (const own of [1, 2, 3]) {
      const away = ends.filter((id) => isCut(own, id))
      const facts = cluster({ away, status: { 1: statusOf(1), 2: statusOf(2), 3: statusOf(3) } })
      if (!ends.includes(1)) {
        t.strictSame(checkPlaces(facts), [
          { severity: 'info', code: 'placeBridgesCut', values: { place: 'a' } },
        ])
      }
      t.strictSame(
        all.map((member) => checkBeforeStop(facts, member)[0]!.code),
        all.map(({ id }) => (ends.includes(id) ? 'stopFine' : 'stopLineCut')),
        `either end of line ${ends} may stop, asked on n${own}`,
      )
      const found = diagnose(facts)
        .filter(({ code, severity }) => severity === 'bad' && code !== 'votesNone')
        .map(({ code, values }) => [code, ...Object.values(values)].join(' '))
      t.strictSame(found, expected, `line ${ends}, on n${own}`)
    }
  }
  t.notOk(
    diagnose(cluster({ away: [2] })).some(({ code }) => code === 'lineCut'),
    'a member that is off',
  )
})

await t.test('round trips are shown once for each two members that have measured one', async (t) => {
  const peer = (id: number, roundTripUs: number) => ({ id, roundTripUs, isReached: true, troubles: [] })
  const examination = { 1: { peers: [peer(2, 300), peer(3, 45_000)] }, 3: { peers: [peer(1, 30_400)] } }
  const listOf = (facts: Facts) => diagnose(facts).find(({ code }) => code === 'roundTrips')?.values.list
  t.equal(listOf(cluster({ examination })), 'n1-n2 <1 ms, n1-n3 30 ms')
  t.equal(listOf(cluster()), undefined)
})
