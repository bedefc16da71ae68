// Needs: cluster
// Tests `tranca drill`, the failover test. The cases include a cluster with TLS and hardlocks (license dongles), and a
// proxy that falsifies an answer of the cluster.
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { connect as connectTcp, createServer } from 'node:net'
import { join } from 'node:path'
import { connect, openAdmin } from '@tranca/client'
import { parseAddress } from '@tranca/client/internal'
import type { DrillReport } from '@tranca/drill/internal'
import { freePorts } from '@tranca/tool/free-ports'
import t from 'tap'
import { exitCodes } from '../src/exit-codes.ts'
import { type DevSaid, type Ran, start, startDev, startTestCluster, tranca, until } from './kit.ts'

t.setTimeout(800_000)
// The subtests run in parallel, because each has its own cluster and spends most of its time waiting.
t.jobs = 3

type Pair = { readonly cert: string; readonly key: string }
interface Said extends DevSaid {
  readonly members: readonly { readonly name: string; readonly pid: number }[]
  readonly tls: { readonly ca: string; readonly client: Pair }
}

/**
 * Arguments that let a drill tolerate long silences. These tests do not measure speed, so a busy machine must not fail
 * them.
 */
const PATIENT = ['--max-silence', '5m']
const LOAD = ['drill', '--faults', 'none', ...PATIENT]
const JSON_FORM = ['-o', 'json']

function reportOf({ stdout, stderr }: Ran): DrillReport {
  if (stdout === '') throw new Error(stderr)
  return JSON.parse(stdout) as DrillReport
}
const outcomeOf = ({ verdict, reasons, lost, twice }: DrillReport) => ({ verdict, reasons, lost, twice })
const PASSED = { verdict: 'passed', reasons: [], lost: 0, twice: 0 }

void t.test('three members with TLS and hardlocks', async (t) => {
  const state = t.testdir()
  const args = ['--tls', '--hardlock', 'soft']
  const { dev, said } = await startDev<Said>(join(state, 'dev'), { args }, { state })
  const { ca, client } = said.tls
  const tls = { ca: readFileSync(ca), cert: readFileSync(client.cert), key: readFileSync(client.key) }
  const reader = openAdmin(said.addresses, { tls, deadlineMs: 300_000 })
  t.teardown(async () => {
    await reader.close()
    dev.kill('SIGINT')
    await dev.ended
  })
  const asClient = ['--ca', ca, '--cert', client.cert, '--key', client.key]
  const run = (...words: string[]) => tranca(words, { state })
  const namespaces = async () => (await reader.request({ op: 'namespace.list' })).namespaces
  const status = async () => (await reader.request({ op: 'status' })).status
  await until('all members have proved their hardlocks', async () => {
    const { hardlock } = await status()
    return hardlock?.members.filter(({ mayLead }) => mayLead).length === said.members.length
  })

  await t.test('planned trials pass, and leave the cluster as it was', async (t) => {
    const before = await status()
    const ran = await run('drill', '--faults', 'planned', '--product', '4000', ...PATIENT, ...JSON_FORM)
    const report = reportOf(ran)
    t.strictSame([ran.code, outcomeOf(report), report.leftBehind], [exitCodes.ok, PASSED, []])
    const membersOf = (wanted: string) =>
      report.faults.flatMap(({ kind, member }) => (kind === wanted ? [member] : [])).sort()
    const drained = membersOf('drain')
    t.strictSame(drained, ['n1', 'n2', 'n3'])
    t.strictSame([...new Set(membersOf('promote'))], drained)
    const changes = report.silences.filter(({ oldLeader, newLeader }) => oldLeader !== newLeader)
    t.ok(changes.length >= drained.length)
    t.strictSame([...new Set(changes.map(({ hardlock }) => hardlock))], ['proved'])
    t.ok(report.invoiceRate > 0 && report.invoiceRate <= report.rate / 4, 'an invoice takes four requests')
    const after = await status()
    t.strictSame([after.name, after.members.filter(({ drained }) => drained)], [before.name, []])
    t.strictSame([await namespaces(), (await reader.request({ op: 'license.grants' })).grants], [[], []])
    const { stdout: history } = await run('history')
    t.match(history, `the drill in the namespace ${report.namespace} passed`)
    for (const step of ['was closed for its removal', 'was removed, with 2 counters', 'may be used again'])
      t.match(history, `namespace ${report.namespace} ${step}`)
    t.notMatch(history, /tenant|\*/)
  })

  await t.test(
    'a client is told which right it lacks, and an administrator cleans up after it',
    async (t) => {
      const refused = await run('drill', '--faults', 'planned', ...asClient)
      t.equal(refused.code, exitCodes.undecided)
      t.match(refused.stderr, 'It needs the role admin, and this credential has the role client.')

      const lookalike = 'tranca-drill-0123456789ab'
      const session = await connect({ addresses: said.addresses, tls, namespace: lookalike })
      await session.request({
        op: 'sequence.define',
        name: 'nf',
        spec: { kind: 'fast', digits: 'decimal', width: 6, start: '000001' },
      })
      await session.close()
      const left = reportOf(await run(...LOAD, '--seconds', '1', ...asClient, ...JSON_FORM))
      t.strictSame(outcomeOf(left), PASSED)
      t.strictSame(left.leftBehind, [{ kind: 'namespace', name: left.namespace, cause: 'denied' }])

      const running = start(['drill', ...PATIENT, '--seconds', '600'], { state })
      t.teardown(() => running.kill('SIGKILL'))
      await until('the other drill runs', () => running.stderr().includes('You can kill its process'))
      const next = reportOf(await run(...LOAD, '--seconds', '1', ...JSON_FORM))
      t.strictSame(next.cleaned, [left.namespace], 'the running drill keeps its namespace')
      t.match((await run('history')).stdout, `the namespace ${left.namespace} of an earlier drill`)

      // On Windows, a signal from another process cannot be caught.
      if (process.platform === 'win32') return
      running.kill('SIGINT')
      const { code, stdout } = await running.ended
      t.equal(code, exitCodes.undecided)
      t.match(stdout, /interrupted before its end\.\n(.*\n)?Answers lost: 0\. Given twice: 0\.\n$/)
      t.strictSame(
        stdout.split('\n').filter((line) => line.length > 80),
        [],
      )
      t.strictSame(await namespaces(), [lookalike])
    },
  )

  await t.test('a license that is reserved for others is not asked for, and raises no alarm', async (t) => {
    const file = join(state, 'rules.json')
    const setRules = async (rules: readonly object[]) => {
      writeFileSync(file, JSON.stringify(rules))
      t.equal((await run('license', 'rules', '--set', file, '--yes')).code, exitCodes.ok)
    }
    const { products } = await reader.request({ op: 'license.list', installation: 'production' })
    const amount = products.find(({ product }) => product === 4_000)!.total
    await setRules([{ kind: 'reserve', product: 4_000, subject: { type: 'group', value: 'fiscal' }, amount }])
    const { code, stderr } = await run(...LOAD, '--seconds', '1', '--product', '4000')
    t.equal(code, exitCodes.undecided)
    t.match(stderr, 'reservedForOthers')
    t.notMatch((await run('doctor', ...JSON_FORM)).stdout, 'usersRefused')
    await setRules([])
  })

  await t.test('a command that fails or hangs leaves the drill undecided', async (t) => {
    const failed = await run('drill', '--run', 'exit 3', ...PATIENT, ...JSON_FORM)
    t.equal(failed.code, exitCodes.undecided)
    t.strictSame(reportOf(failed).reasons, [{ code: 'faultFailed', detail: 'exit 3' }])
    const hanging = `"${process.execPath}" -e "setInterval(() => {}, 1000)"`
    const late = await run('drill', '--run', hanging, '--run-timeout', '100ms', ...PATIENT, ...JSON_FORM)
    t.strictSame(reportOf(late).reasons, [{ code: 'faultFailed', detail: 'timeout' }])
  })

  await t.test('a killed leader that stays away fails the drill, and no further trial begins', async (t) => {
    const { name: leader } = await status()
    const env = Object.fromEntries(said.members.map(({ name, pid }) => [`PID_${name}`, String(pid)]))
    const kill = `"${process.execPath}" -e "process.kill(process.env['PID_' + process.env.TRANCA_LEADER], 'SIGKILL')"`
    const words = ['drill', '--run', kill, '--max-away', '1s', '--product', '4000', ...PATIENT, ...JSON_FORM]
    const report = reportOf(await tranca(words, { state, env }))
    const reasons = [{ code: 'notBack', detail: leader }]
    t.strictSame(outcomeOf(report), { ...PASSED, verdict: 'failed', reasons })
    const change = report.silences.find(({ oldLeader, newLeader }) => oldLeader !== newLeader)
    t.match(change, { oldLeader: leader, newLeader: (await status()).name, hardlock: /^proved$/ })

    await until('the leader misses the member', async () =>
      (await status()).members.some(({ alive }) => !alive),
    )
    const second = await tranca(words, { state, env })
    t.equal(second.code, exitCodes.undecided)
    t.match(JSON.parse(second.stderr), { error: { detail: { hindrance: 'wouldNotSurvive' } } })
  })
})

void t.test('three members that come back after each fault', async (t) => {
  const state = t.testdir()
  const cluster = await startTestCluster(join(state, 'cluster'))
  t.teardown(() => cluster.close())
  const { addresses } = cluster
  const reader = openAdmin(addresses, { deadlineMs: 300_000 })
  t.teardown(() => reader.close())

  await t.test('each trial waits for the lost member, and the trials leave no warning', async (t) => {
    // The fault command only prints the leader's name. The test itself kills the leader, because it must also restart
    // it.
    const announce = `"${process.execPath}" -p "'fault ' + process.env.TRANCA_TRIAL + ' ' + process.env.TRANCA_LEADER"`
    const running = start(['drill', '--run', announce, '--trials', '3', ...PATIENT], { state, addresses })
    t.teardown(() => running.kill('SIGKILL'))
    const leaderOf = (trial: number) => new RegExp(`fault ${trial} (n\\d)`).exec(running.stderr())?.[1]
    for (const trial of [1, 2, 3]) {
      await until(`trial ${trial} begins`, () => leaderOf(trial) !== undefined)
      await cluster.kill(leaderOf(trial)!)
      const sinceKill = running.stderr().length
      if (trial === 1) {
        await until('the drill waits', () =>
          running.stderr().includes('until the cluster is healthy', sinceKill),
        )
        t.equal(leaderOf(2), undefined)
      }
      // Wait for a new leader before the restart. The killed member could otherwise win the election, and the history
      // would not record a lost leader.
      await reader.request({ op: 'status' })
      if (trial === 3)
        await until('the drill waits', () => running.stderr().includes('is healthy', sinceKill))
      await cluster.restart(leaderOf(trial)!)
    }
    const { code, stdout } = await running.ended
    t.strictSame([code, stdout.match(/the drill ran the command/g)?.length], [exitCodes.ok, 3], stdout)
    t.match(stdout, new RegExp(`${leaderOf(3)} was away for [\\d.]+ s\\.\n\n`), 'also after the last trial')
    t.match(running.stderr(), /The leader n\d runs on this machine/)
    const { lines } = await reader.request({ op: 'history.list' })
    t.ok(lines.filter(({ kind, reason }) => kind === 'leader.changed' && reason === 'silent').length >= 3)
    const doctor = await tranca(['doctor', ...JSON_FORM], { state, addresses })
    t.match(doctor.stdout, '"findings"')
    t.notMatch(doctor.stdout, /electionsRepeated|startsRepeated/)
  })

  const skip = process.platform === 'win32' && 'Windows cannot freeze a process'
  await t.test('no fault is invited while the old leader is frozen', { skip }, async (t) => {
    const running = start(['drill', ...PATIENT, '--seconds', '600'], { state, addresses })
    t.teardown(() => running.kill('SIGKILL'))
    const invited = (from = 0) =>
      /(n\d) leads, and runs on this machine\. You can/.exec(running.stderr().slice(from))?.[1]
    await until('the drill invites a fault', () => invited() !== undefined)
    const { pid } = cluster.member((await reader.request({ op: 'status' })).status.name)
    process.kill(pid!, 'SIGSTOP')
    const frozenAt = running.stderr().length
    const warnedAt = () => running.stderr().indexOf('Cause no fault now.', frozenAt)
    try {
      await until('the drill warns', () => warnedAt() >= 0)
      await until('the drill knows that the member is away', () =>
        running.stderr().includes('Do not stop', frozenAt),
      )
      t.equal(invited(warnedAt()), undefined)
    } finally {
      process.kill(pid!, 'SIGCONT')
    }
    await until('the drill invites the next fault', () => invited(warnedAt()) !== undefined)
    const { sessions } = await reader.request({ op: 'session.list' })
    const own = sessions.filter(({ client }) => client.endsWith(' drill'))
    t.strictSame([...new Set(own.map(({ installation }) => installation))], ['development'])
  })
})

void t.test('one member', async (t) => {
  const state = t.testdir()
  const cluster = await startTestCluster(join(state, 'cluster'), 1)
  t.teardown(() => cluster.close())
  const { addresses } = cluster
  const run = (...words: string[]) => tranca(words, { state, addresses })

  await t.test('it gets no trial, and a drill without a fault is undecided', async (t) => {
    const refused = await run('drill', '--run', 'exit 0')
    t.equal(refused.code, exitCodes.undecided)
    t.match(refused.stderr, 'no other member has a vote')
    const page = join(t.testdir(), 'drill.html')
    const waited = await run('drill', '--seconds', '1', '--html', page, ...PATIENT)
    t.equal(waited.code, exitCodes.undecided)
    t.match(waited.stderr, 'Cause no fault now.')
    t.match(waited.stderr, '\n  tranca member invite NAME=HOST\n')
    t.match(waited.stdout, 'No fault happened. The drill asked for none')
    t.match(readFileSync(page, 'utf8'), '<strong>The drill could not decide.</strong> No fault happened')
  })

  await t.test('the longest acceptable silence is 5 seconds by default', async (t) => {
    const ran = await run('drill', '--faults', 'none', '--seconds', '1', ...JSON_FORM)
    t.equal(reportOf(ran).maxSilenceMs, 5_000)
  })

  await t.test('a page that cannot be written is refused before the load', async (t) => {
    const folder = t.testdir()
    for (const file of [folder, join(folder, 'missing', 'drill.html'), '']) {
      const { code, stdout, stderr } = await run('drill', '--html', file)
      t.strictSame([code, stdout], [exitCodes.usage, ''])
      t.match(stderr, /^tranca: --html: "/)
    }
  })

  await t.test('wrong options are refused', async (t) => {
    for (const words of [
      '--faults all',
      '--seconds 0',
      '--trials 2',
      '--capacity --run x',
      '--max-silence 0',
      '--max-away 1m',
    ])
      t.equal((await run('drill', ...words.split(' '))).code, exitCodes.usage, words)
  })

  await t.test('a counter that goes back is reported as lost answers and a doubled number', async (t) => {
    let hasPassed = false
    const through = [`127.0.0.1:${await freePorts(1)}`]
    const proxy = createServer((outer) => {
      const inner = connectTcp(parseAddress(addresses[0]!))
      outer.pipe(inner)
      inner.on('data', (bytes: Buffer) => {
        // A client that learns the member's own address moves there whenever this proxy is slow.
        const text = bytes.toString('latin1').replaceAll(addresses[0]!, through[0]!)
        hasPassed ||= text.includes('0000000030')
        outer.write(Buffer.from(text.replaceAll('0000000020', '0000000001'), 'latin1'))
      })
      for (const socket of [inner, outer])
        socket.on('error', () => undefined).on('close', () => (socket === inner ? outer.end() : inner.end()))
    }).listen(parseAddress(through[0]!))
    t.teardown(() => void proxy.close())
    await once(proxy, 'listening')
    t.equal(through[0]!.length, addresses[0]!.length, 'the false address fits into the frames')
    const running = start([...LOAD, '--seconds', '600', ...JSON_FORM], { state, addresses: through })
    t.teardown(() => running.kill('SIGKILL'))
    await until('the counters have passed the false number', () => hasPassed)
    running.kill('SIGINT')
    const ran = await running.ended
    const { verdict, lost, twice, findings, namespace } = reportOf(ran)
    t.strictSame([ran.code, verdict, lost > 0, twice > 0], [exitCodes.refused, 'failed', true, true])
    const doubled = findings.find(({ kind, name }) => kind === 'twice' && name === `${namespace}.fast`)
    t.match(doubled, { thing: 'number', value: '0000000001' })
  })
})
