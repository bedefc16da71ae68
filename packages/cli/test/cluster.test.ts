// Needs: cluster, python, time
import { spawnSync } from 'node:child_process'
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { constants } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import t from 'tap'
import { readSessions } from '../src/state-file.ts'
import { logsOf, start, startProcess, startTestCluster, tranca, trancaJson, until } from './kit.ts'

// A real cluster: three processes on loopback, one for all tests of this file.
const state = t.testdir()
// Real processes on a machine that may be busy: the deadlines within are what bounds a test.
t.setTimeout(800_000)
const cluster = await startTestCluster(join(state, 'cluster'))
t.teardown(async () => {
  await cluster.close()
  if (!t.passing()) t.comment(logsOf(cluster))
})
const here = { state, addresses: cluster.addresses }

interface Held {
  readonly token: number
  readonly session: number
  readonly untilMs: number
}

interface LockSeen {
  readonly name: string
  readonly holders: readonly {
    readonly client: string
    readonly owner: string
    readonly token: number
    readonly session: number
  }[]
}

/** A process: the command gets its streams. */
const lockRun = (...args: string[]) => start(['lock', 'run', ...args], here).ended
const holdersOf = async (name: string) => (await trancaJson<LockSeen>(['lock', 'get', name], here)).holders

await t.test('status names the members, the leader and how far each is', async (t) => {
  interface Status {
    leader: { name: string }
    term: number
    commit: number
    members: { name: string; role: string; vote: string; applied: number; drained: boolean }[]
  }
  // On a busy machine, a member may answer too late to be counted.
  const status = await until('all members answer', async () => {
    const said = await trancaJson<Status>(['status'], here)
    return said.members.every(({ applied }) => applied > 0) && said
  })
  const leader = await cluster.leader()
  t.equal(status.leader.name, leader.name)
  t.ok(status.term >= 1 && status.commit >= 1)
  t.same(
    status.members.map((member) => member.name),
    ['n1', 'n2', 'n3'],
  )
  t.equal(status.members.filter((member) => member.role === 'leader').length, 1)
  t.ok(status.members.every((member) => member.vote === 'voter' && !member.drained))
  const table = await tranca(['status', '--lang', 'pt-BR'], here)
  t.match(table.stdout, /NÓ +ID +PAPEL/)
  t.match(table.stdout, /líder/)
  t.equal(table.stderr, '')
  const watching = start(['status', '--watch', '--interval', '50ms', '-o', 'json'], here)
  await until('three looks', () => watching.stdout().split('\n').length > 3)
  watching.kill('SIGINT')
  t.equal((await watching.ended).code, 0)
})

await t.test('health answers by meaning, and its exit code says so', async (t) => {
  const leader = await cluster.leader()
  const follower = cluster.members.find((member) => member.name !== leader.name)!
  const probe = async (args: readonly string[], addresses: readonly string[]) =>
    (await tranca(['health', '--quiet', ...args], { state, addresses })).code
  t.equal(await probe([], cluster.addresses), 0)
  t.equal(await probe(['--leader'], cluster.addresses), 0)
  t.equal(await probe(['--leader'], [leader.client]), 0)
  t.equal(await probe([], [follower.client]), 0, 'a follower can do its work')
  t.equal(await probe(['--leader'], [follower.client]), 1, 'and is not what a balancer looks for')
  t.equal(await probe([], ['127.0.0.1:1']), 3)
})

await t.test(
  'a lock outlives the call that took it, names its holder to others, and is given back by another call',
  async (t) => {
    // Processes here, so that these calls are over as a user's are.
    const call = (...args: string[]) => start(args, here).ended
    const taken = ['lock', 'acquire', 'month-end', 'stock.01', '--ttl', '5m', '--owner', 'ana', '-o', 'json']
    const held = JSON.parse((await call(...taken)).stdout) as Held
    t.ok(held.token > 0 && held.session > 0)
    t.ok(held.untilMs > Date.now() + 200_000)
    const refused = await call('lock', 'acquire', 'stock.01')
    t.equal(refused.code, 1)
    t.equal(refused.stdout, '')
    t.match(
      refused.stderr,
      new RegExp(
        `'stock.01' is held by 'ana' of tranca@\\S+ \\(session ${held.session}, .*token ${held.token}\\)`,
      ),
    )
    const inPortuguese = await tranca(['lock', 'acquire', 'stock.01'], {
      ...here,
      env: { LANG: 'pt_BR.UTF-8' },
    })
    t.match(inPortuguese.stderr, /'stock.01' está com 'ana'/)
    const asJson = await tranca(['lock', 'acquire', 'stock.01', '-o', 'json'], here)
    t.equal((JSON.parse(asJson.stderr) as { error: { code: string } }).error.code, 'held')
    const waited = await tranca(['lock', 'acquire', 'stock.01', '--wait', '200ms'], here)
    t.equal(waited.code, 4)
    t.match(waited.stderr, /did not become free in time/)
    const listed = await trancaJson<LockSeen[]>(['lock', 'list'], here)
    t.same(
      listed.map((lock) => lock.name),
      ['month-end', 'stock.01'],
    )
    const shared = await tranca(['lock', 'downgrade', 'month-end', 'stock.01'], here)
    t.match(shared, { code: 0, stderr: /Shared from now on: month-end stock\.01/ })
    t.match(await trancaJson(['lock', 'get', 'stock.01'], here), {
      holders: [{ owner: 'ana', mode: 'shared' }],
    })
    t.equal((await tranca(['lock', 'release', 'stock.01'], here)).code, 1, 'only what was taken together')
    t.equal((await call('lock', 'release', 'stock.01', 'month-end')).code, 0)
    t.same(await trancaJson(['lock', 'list'], here), [])
    t.equal((await tranca(['lock', 'release', 'stock.01', 'month-end'], here)).code, 1, 'once')
    t.notOk(
      existsSync(join(state, 'tranca', 'sessions.json')),
      'nothing is left behind, also not of refusals',
    )
    t.same(await trancaJson(['session', 'list'], here), [])
  },
)

await t.test('a lock that nobody gives back ends with its time, and a late release says so', async (t) => {
  await trancaJson<Held>(['lock', 'acquire', 'forgotten', '--ttl', '2s'], here)
  await until('the lock is free', async () => (await holdersOf('forgotten')).length === 0)
  const late = await tranca(['lock', 'release', 'forgotten'], here)
  t.equal(late.code, 1)
  t.match(late.stderr, /session does not exist/)
  t.notOk(existsSync(join(state, 'tranca', 'sessions.json')))
})

await t.test('namespaces keep the same name apart, in the cluster and in the session file', async (t) => {
  const one = await trancaJson<Held>(['lock', 'acquire', 'same'], here)
  const two = await trancaJson<Held>(['lock', 'acquire', 'same', '--namespace', 'homologation'], here)
  t.not(one.session, two.session)
  t.equal(readSessions(join(state, 'tranca', 'sessions.json')).length, 2)
  t.equal((await tranca(['lock', 'release', 'same', '-n', 'homologation'], here)).code, 0)
  t.equal((await holdersOf('same')).length, 1)
  t.equal((await tranca(['lock', 'release', 'same'], here)).code, 0)
})

await t.test(
  'numbers: reserved, confirmed, given back and issued again, declared, set, and exported',
  async (t) => {
    const gapless = ['--kind', 'gapless', '--width', '6', '--number-prefix', 'A']
    const first = await trancaJson<{ text: string; value: string; reissued: boolean }>(
      ['sequence', 'reserve', 'nf', ...gapless],
      here,
    )
    t.same([first.text, first.value, first.reissued], ['A000001', '000001', false])
    const second = await trancaJson<{ text: string }>(['sequence', 'reserve', 'nf'], here)
    t.equal(second.text, 'A000002')
    t.equal((await tranca(['sequence', 'rollback', 'nf', '000001'], here)).code, 0)
    const again = await tranca(['sequence', 'reserve', 'nf'], here)
    t.equal(again.stdout, 'A000001\n', 'the number alone on stdout')
    t.match(again.stderr, /issued again/)
    t.equal((await tranca(['sequence', 'confirm', 'nf', 'A000001'], here)).code, 0)
    t.equal((await tranca(['sequence', 'confirm', 'nf', 'A000001'], here)).code, 1, 'once')
    t.equal((await tranca(['sequence', 'rollback', 'nf', 'A000002'], here)).code, 0)
    const short = await tranca(['sequence', 'declare', 'nf', '000002', '--reason', 'short'], here)
    t.equal(short.code, 2)
    t.match(short.stderr, /15 to 255/)
    t.equal(
      (await tranca(['sequence', 'declare', 'nf', '000002', '--reason', 'form spoiled by the printer'], here))
        .code,
      0,
    )
    t.equal((await tranca(['sequence', 'set', 'nf', '000009', '--reason', 'taken over'], here)).code, 0)
    t.equal((await tranca(['sequence', 'set', 'nf', '000003', '--reason', 'back again'], here)).code, 1)
    const seen = await trancaJson<{ next: string; free: number; reserved: unknown[]; gaps: number }>(
      ['sequence', 'get', 'nf'],
      here,
    )
    t.match(seen, { next: '000010', free: 0, reserved: { length: 0 }, gaps: 2 })
    const exported = await tranca(['sequence', 'gaps', 'nf', '--export', 'csv'], here)
    const lines = exported.stdout.split('\r\n')
    t.equal(
      lines[0],
      'name,company,branch,period,from,to,count,kind,at,owner,client,reason,id,declared,protocol',
    )
    t.match(
      lines[1],
      /^nf,,,,000002,000002,1,declared,\d{4}-.*,tester,tranca@.*,form spoiled by the printer,\d+,,$/,
    )
    t.match(lines[2], /^nf,,,,000003,000009,7,jump,/)
    const json = JSON.parse(
      (await tranca(['sequence', 'gaps', 'nf', '--export', 'json'], here)).stdout,
    ) as unknown[]
    t.equal(json.length, 2)
  },
)

await t.test('what is stuck is taken away, with a reason that the history keeps', async (t) => {
  const scope = ['--company', '01', '--branch', '0101']
  const why = ['--reason', 'the report hangs']
  await tranca(['lock', 'acquire', 'MATA410', '--ttl', '10m', ...scope], here)
  t.same(await holdersOf('MATA410'), [], 'another company has its own lock')
  const [holder] = await holdersOf('MATA410@01/0101')
  const without = await tranca(['lock', 'release', 'MATA410', '--force', ...scope], here)
  t.equal(without.code, 2)
  t.match(without.stderr, /--reason: missing/)
  const force = (token: number) =>
    tranca(['lock', 'release', 'MATA410', '--force', '--token', String(token), ...why, ...scope], here)
  t.match(await force(holder!.token + 1), { code: 1, stderr: `token ${holder!.token})` })
  const taken = await force(holder!.token)
  t.equal(taken.code, 0, taken.stderr)
  t.match(taken.stderr, /^Taken away: 'MATA410@01\/0101' \(holders: 1\)/)
  t.same(await holdersOf('MATA410@01/0101'), [])
  const code = await tranca(['code', 'release', 'SC5000123', ...why], here)
  t.equal(code.code, 1)
  t.match(code.stderr, /Nobody holds 'SC5000123'/)
  t.equal((await tranca(['semaphore', 'release', 'printers', ...why], here)).code, 1)
  const ended = await tranca(['session', 'end', String(holder!.session), ...why, '--lang', 'pt-BR'], here)
  t.equal(ended.code, 0, ended.stderr)
  t.match(ended.stderr, /foi encerrada/)
  t.match((await tranca(['history'], here)).stdout, /was ended: the report hangs/)
})

await t.test('numbers of another system: compared, then taken over', async (t) => {
  const file = join(state, 'numbering.csv')
  writeFileSync(
    file,
    'Numera\u00e7\u00e3o;;\r\nnome;filial;ultimo\r\nimported;0101;42\r\nimported;0102;7\r\n',
    'latin1',
  )
  const dry = await tranca(['sequence', 'import', file, '--dry-run'], here)
  t.match(dry.stdout, /imported +- +0101 +- +- +000000042 +new/)
  t.equal((await tranca(['sequence', 'get', 'imported'], here)).code, 1, 'nothing was changed')
  const why = ['--reason', 'taken over from the old system']
  t.equal((await tranca(['sequence', 'import', file, ...why], here)).code, 2, 'nobody said yes')
  const done = await tranca(['sequence', 'import', file, '--yes', ...why], here)
  t.match(done.stderr, /Set: 2\. Left as they are: 0/)
  const at = ['imported', '--branch', '0101']
  t.equal((await tranca(['sequence', 'reserve', ...at], here)).stdout, '000000043\n')
  const again = await tranca(['sequence', 'import', file, '--yes', ...why, '-o', 'json'], here)
  t.match(JSON.parse(again.stdout), { set: 0, lines: [{ difference: 'behind' }, { difference: 'same' }] })
})

await t.test('gaps are exported for the tax authority, and keep its answer', async (t) => {
  const why = ['--reason', 'numbers of a series that was closed']
  await tranca(['sequence', 'set', 'fiscal', '000000010', '--kind', 'gapless', ...why], here)
  await tranca(['sequence', 'set', 'fiscal', '000001510', ...why], here)
  const issuer = ['--uf', '35', '--cnpj', '12.ABC.345/01DE-35', '--model', '55', '--series', '1']
  const folder = join(state, 'inut')
  const one = ['sequence', 'gaps', 'fiscal', '--export', 'inutnfe', '--lost', ...issuer]
  t.equal((await tranca(one, here)).code, 2, 'two declarations need a folder')
  const exported = await tranca([...one, '--out', folder], here)
  t.equal(exported.code, 0, exported.stderr)
  t.equal(readdirSync(folder).length, 2)
  t.match((await tranca([...one, '--out', folder], here)).stderr, /no gap that is still to be declared/)
  const gaps = () =>
    trancaJson<{ id: number; filing: { state: string } }[]>(['sequence', 'gaps', 'fiscal'], here)
  const [gap] = await gaps()
  const answer = ['--state', 'accepted', '--protocol', '135260000000001']
  t.equal((await tranca(['sequence', 'file', 'fiscal', String(gap!.id), ...answer], here)).code, 0)
  t.match(await gaps(), [{ filing: { state: 'accepted', protocol: '135260000000001' } }])
})

await t.test('an administrator authorizes ranges, limits jumps and takes one back', async (t) => {
  const why = ['--reason', 'resolution 18764']
  const days = ['--valid-from', '2026-01-01', '--valid-until', '2099-12-31', '--utc-offset', '-03:00']
  const add = ['sequence', 'authorize', 'folio', ...days, ...why]
  const lapsed = [...add, '011', '011', '--valid-until', '2026-01-31']
  t.match(await tranca(lapsed, here), { code: 2, stderr: /'2026-01-31' is over/ })
  t.equal((await tranca([...add, '011', '011', '--valid-until', '2098-12-31'], here)).code, 0)
  t.match((await tranca([...add, '011', '011'], here)).stderr, /ranges: 1\. Numbers left: 1\./, 'corrected')
  t.match(
    (await tranca([...add, '021', '030', '--number-prefix', 'G'], here)).stderr,
    /ranges: 2\. Numbers left: 11\./,
  )
  t.equal((await tranca(['sequence', 'reserve', 'folio', '--ttl', '10m'], here)).stdout, '011\n')
  t.equal((await tranca(['sequence', 'reserve', 'folio', '--ttl', '10m'], here)).stdout, 'G021\n')
  const look = await trancaJson(['sequence', 'lookup', 'folio', 'G021'], here)
  t.match(look, { value: '021', state: 'reserved' }, 'as it is printed')
  t.match(await trancaJson(['sequence', 'lookup', 'folio', '21'], here), { value: '021' })
  t.match((await tranca(['sequence', 'lookup', 'folio', 'H021'], here)).stderr, /H021 is not valid/)
  const ranges = await trancaJson<{ state: string; left: number }[]>(['sequence', 'ranges', 'folio'], here)
  t.match(ranges, [{ state: /^used$/ }, { state: 'current', left: 9 }])
  t.equal(
    (await tranca(['sequence', 'configure', 'folio', '--jump-max', '5', '--declare-gaps', 'no'], here)).code,
    0,
  )
  const site = ['--site', 'curitiba', ...why]
  const given = await tranca(['sequence', 'authorize', 'folio', '500', '600', ...site], here)
  t.match(
    given.stderr,
    /does not issue them.*\n {2}tranca sequence authorize folio 500 600 --new-counter --valid-from/s,
  )
  t.match(await trancaJson(['sequence', 'ranges', 'folio'], here), [
    {},
    {},
    { state: 'atSite', site: 'curitiba' },
  ])
  await tranca(['sequence', 'set', 'folio', '999', ...why], here)
  t.match((await tranca(['sequence', 'undo', 'folio', ...why], here)).stderr, /back at 021/)
})

await t.test('a number in doubt is settled by whoever knows, also without its id', async (t) => {
  const number = (verb: string, ...more: string[]) => tranca(['sequence', verb, 'sent', '01', ...more], here)
  await tranca(['sequence', 'reserve', 'sent', '--width', '2', '--number-prefix', 'S'], here)
  const first = await number('depart')
  t.match(first.stderr, /is in doubt/)
  t.match((await number('depart')).stderr, /01 of 'sent' .* is in doubt/, 'once more')
  t.match(await number('rollback'), { code: 1, stderr: /was sent/ })
  const printed = ['sequence', 'rollback', 'sent', 'S01', '--evidence', 'rejected: 539']
  t.equal((await tranca(printed, here)).code, 0, 'as it is printed')
  t.match(await number('confirm'), { code: 1, stderr: /Nothing was changed: 01 of 'sent' is free/ })
})

await t.test('fast numbers come in blocks; companies and periods count apart', async (t) => {
  const fast = ['--kind', 'fast', '--width', '4']
  t.equal((await tranca(['sequence', 'next', 'tickets', ...fast], here)).stdout, '0001\n')
  t.equal((await tranca(['sequence', 'next', 'tickets', '--count', '10'], here)).stdout, '0002 0011\n')
  t.equal(
    (await tranca(['sequence', 'next', 'tickets', '--company', '02', '--new-counter'], here)).stdout,
    '0001\n',
  )
  const year = await trancaJson<{ period: string }>(
    ['sequence', 'next', 'yearly', ...fast, '--reset', 'year', '--utc-offset', '-03:00'],
    here,
  )
  t.match(year.period, /^\d{4}$/)
  const wrong = ['sequence', 'set', 'yearly', '50', '--reason', 'the largest number of the old system']
  const mistyped = await tranca([...wrong, '--period', '2026-13'], here)
  t.match(mistyped, { code: 2, stderr: /--period: '2026-13', expected a year, such as 2026/ })
  t.equal((await tranca(['sequence', 'next', 'nothing'], here)).code, 1)
  const listed = await trancaJson<{ name: string }[]>(['sequence', 'list', '--prefix', 'tickets'], here)
  t.equal(listed.length, 2)
})

await t.test(
  'with --reuse, a reservation that was not confirmed in time is refused, and its number goes to the next one',
  async (t) => {
    const reserved = await trancaJson<{ value: string }>(
      ['sequence', 'reserve', 'late', '--kind', 'gapless', '--width', '3', '--ttl', '2s', '--reuse'],
      here,
    )
    await until('the number is free again', async () => {
      return (await trancaJson<{ free: number }>(['sequence', 'get', 'late'], here)).free === 1
    })
    const late = await tranca(['sequence', 'confirm', 'late', reserved.value], here)
    t.equal(late.code, 1)
    t.match(late.stderr, /Too late/)
    const next = await trancaJson<{ value: string; reissued: boolean }>(['sequence', 'reserve', 'late'], here)
    t.same([next.value, next.reissued], [reserved.value, true])
    t.equal((await tranca(['sequence', 'rollback', 'late', next.value], here)).code, 0)
  },
)

await t.test("lock run gives the command's exit code and the fencing token in its environment", async (t) => {
  // Sessions of earlier tests may end meanwhile.
  const sessions = async () =>
    (await trancaJson<{ session: number }[]>(['session', 'list'], here)).map(({ session }) => session)
  const before = await sessions()
  const script = 'echo $TRANCA_LOCK $TRANCA_TOKEN $TRANCA_SESSION; exit 9'
  const first = await lockRun('job', 'job.2', '--', 'sh', '-c', script)
  t.equal(first.code, 9, first.stderr)
  const second = await lockRun('job', 'job.2', '--', 'sh', '-c', script)
  const [names, token] = second.stdout.trim().split(' ')
  t.equal(names, 'job,job.2')
  t.ok(Number(token) > Number(first.stdout.split(' ')[1]), 'tokens grow')
  t.equal(second.stderr, '')
  t.equal((await lockRun('job', '--', 'true')).code, 0)
  t.equal((await lockRun('job', '--', 'no-such-command-anywhere')).code, 127)
  t.equal((await lockRun('job', '--', state)).code, 126, 'a folder cannot be executed')
  t.equal((await lockRun('job', '--', 'sh', '-c', 'kill -9 $$')).code, 137)
  t.same(
    (await sessions()).filter((session) => !before.includes(session)),
    [],
    'no session is left',
  )
})

await t.test(
  'lock run waits its turn, or refuses when told not to wait, and passes signals on',
  async (t) => {
    const holder = start(
      [
        'lock',
        'run',
        'turn',
        '--',
        'sh',
        '-c',
        'echo in; trap "echo asked; exit 5" TERM; while :; do sleep 0.05; done',
      ],
      here,
    )
    await until('the first holds it', () => holder.stdout().includes('in'))
    const hasty = await lockRun('turn', '--wait', '0s', '--', 'true')
    t.equal(hasty.code, 1)
    t.match(hasty.stderr, /held by 'tester'/)
    const patient = start(['lock', 'run', 'turn', '--', 'echo', 'my turn'], here)
    const impatient = start(['lock', 'run', 'turn', '--', 'echo', 'never'], here)
    await until('both wait', async () => {
      const { queue } = await trancaJson<{ queue: unknown[] }>(['lock', 'get', 'turn'], here)
      return queue.length === 2
    })
    const sessions = await trancaJson<{ locks: number }[]>(['session', 'list'], here)
    t.equal(sessions.filter(({ locks }) => locks === 1).length, 1)
    impatient.kill('SIGTERM')
    t.equal((await impatient.ended).code, 143)
    holder.kill('SIGTERM')
    const ended = await holder.ended
    t.equal(ended.code, 5, 'the code of the command')
    t.match(ended.stdout, /asked/)
    const turn = await patient.ended
    t.match(turn, { code: 0, stdout: 'my turn\n' })
    t.notMatch(impatient.stdout(), /never/)
  },
)

/** A process that has ended may stay in the table until somebody takes note of it. */
function isRunning(pid: number): boolean {
  try {
    return !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'))
  } catch {
    return false
  }
}

await t.test('lock run gives the lock back only when the whole process group has ended', async (t) => {
  const script = '(trap "" TERM; while :; do sleep 0.05; done) & echo $!'
  const ran = await lockRun('group', '--grace', '100ms', '--', 'sh', '-c', script)
  t.match(ran, { code: 0, stderr: /Stopping what still runs/ })
  t.notOk(isRunning(Number(ran.stdout)))
})

await t.test('lock run says which processes have left its group and go on', async (t) => {
  const script = "x=$(setsid sh -c 'echo $$; exec sleep 60 <&- >&- 2>&-' &); echo $x"
  const ran = await lockRun('daemon', '--', 'sh', '-c', script)
  const daemon = Number(ran.stdout.trim())
  t.teardown(() => process.kill(daemon, 'SIGKILL'))
  t.equal(ran.code, 0)
  t.match(ran.stderr, new RegExp(`continue without the lock on daemon: ${daemon} \\(sleep 60\\)`))
})

for (const signal of ['SIGQUIT', 'SIGALRM', 'SIGUSR1'] as const) {
  await t.test(`${signal} of lock run does not strand its command`, async (t) => {
    const running = start(['lock', 'run', signal, '--', 'sh', '-c', 'echo $$; exec sleep 60'], here)
    const command = Number(await until('it holds the lock', () => running.stdout().trim() || undefined))
    running.kill(signal)
    t.equal((await running.ended).code, 128 + constants.signals[signal])
    t.notOk(isRunning(command))
    t.same(await holdersOf(signal), [])
  })
}

await t.test('who waits for a lock does not keep its holder from giving it back', async (t) => {
  t.equal((await tranca(['lock', 'acquire', 'handed.on'], here)).code, 0)
  const waiter = start(['lock', 'acquire', 'handed.on', '--wait', '60s'], here)
  await until('it waits', async () => {
    const { queue } = await trancaJson<{ queue: unknown[] }>(['lock', 'get', 'handed.on'], here)
    return queue.length === 1
  })
  t.match(await tranca(['lock', 'release', 'handed.on'], here), { code: 0 })
  t.equal((await waiter.ended).code, 0)
  t.match(await tranca(['lock', 'release', 'handed.on'], here), { code: 0 })
})

await t.test('kill -9 of lock run frees the lock when the time of its session is over', async (t) => {
  const victim = start(
    ['lock', 'run', 'fragile', '--ttl', '5s', '--', 'sh', '-c', 'echo $$; exec sleep 60'],
    here,
  )
  await until('it holds the lock', () => victim.stdout() !== '')
  const [holder] = await holdersOf('fragile')
  victim.kill('SIGKILL')
  const waiting = start(['lock', 'run', 'fragile', '--', 'sh', '-c', 'echo $TRANCA_TOKEN'], here)
  const { code, stdout } = await waiting.ended
  t.equal(code, 0)
  t.ok(Number(stdout) > holder!.token, 'the next holder has a larger token')
})

await t.test('a watch tells what happens, in order, as lines of JSON', async (t) => {
  const watching = start(['watch', '--prefix', 'seen.', '-o', 'json'], here)
  const events = () =>
    watching
      .stdout()
      .split('\n')
      .filter((line) => line !== '')
      .map((line) => JSON.parse(line) as { revision: number; kind: string; name: string })
  // Whether the watch has begun shows only in what it tells.
  await until('the watch has begun', async () => {
    await lockRun('seen.0', '--', 'true')
    return events().length > 0
  })
  t.equal((await lockRun('seen.1', 'seen.2', '--', 'true')).code, 0)
  t.equal((await lockRun('unseen', '--', 'true')).code, 0)
  await until(
    'both are released',
    () => events().filter((each) => each.kind === 'lock.released' && each.name !== 'seen.0').length === 2,
  )
  watching.kill('SIGINT')
  t.equal((await watching.ended).code, 0)
  const reported = events()
  t.ok(reported.every((event, at) => at === 0 || event.revision > reported[at - 1]!.revision))
  t.ok(reported.every((event) => event.name.startsWith('seen.')))
  t.equal(reported.filter((event) => event.kind === 'lock.granted' && event.name === 'seen.1').length, 1)
  t.match(await tranca(['watch', '--kinds', 'lock.granted,lock.taken'], here), {
    code: 2,
    stderr: /'lock.taken', expected .*lock.granted/s,
  })
  const gone = await tranca(['watch', '--from', '0'], here)
  t.equal(gone.code, 1)
  t.match(gone.stderr, /The oldest one available is \d+/)
})

// One owner, one number at a time, across whatever happens to the cluster.
const PYTHON_NUMBERS = 200
const pythonScript = `
import json, sys
from tranca import Refused, connect, spec
with connect(sys.argv[1], namespace='production', client='py') as tranca:
    user = tranca.owner('u1')
    with user.lock('python.job') as lock:
        print('started', flush=True)
        values = []
        for _ in range(${PYTHON_NUMBERS}):
            with user.reserve('python', spec=spec()) as number:
                values.append(number.value)
        with connect(sys.argv[1], namespace='production', client='py2') as other:
            try:
                other.owner('u2').lock('python.job', wait_ms=0)
                refused = None
            except Refused as refusal:
                refused = refusal.code
        print(json.dumps({'values': values, 'refused': refused, 'token': lock.token}))
`
const hasPython = spawnSync('python3', ['--version']).status === 0

await t.test(
  'the Python client works against the live cluster, across the death of the leader',
  { skip: hasPython ? false : 'python3 is not installed' },
  async (t) => {
    const folder = fileURLToPath(new URL('../../../client-python', import.meta.url))
    const env = { PYTHONPATH: folder, PYTHONDONTWRITEBYTECODE: '1' }
    const python = startProcess('python3', ['-c', pythonScript, cluster.addresses.join(',')], {
      ...here,
      env,
    })
    await until('it has its lock', () => python.stdout().includes('started'))
    await until('it has some numbers', async () => {
      const found = await tranca(['sequence', 'get', 'python', '-o', 'json'], here)
      return found.code === 0 && Number((JSON.parse(found.stdout) as { last?: string }).last ?? 0) >= 10
    })
    const leader = await cluster.leader()
    await cluster.kill(leader.name)
    const ended = await python.ended
    t.equal(ended.code, 0, ended.stderr)
    const said = JSON.parse(ended.stdout.split('\n')[1] ?? '') as {
      values: string[]
      refused: string
      token: number
    }
    t.same(
      said.values,
      Array.from({ length: PYTHON_NUMBERS }, (_, at) => String(at + 1).padStart(9, '0')),
      'every number once, in order, none missing',
    )
    t.equal(said.refused, 'held')
    t.ok(said.token > 0)
    await cluster.restart(leader.name)
    await cluster.whenReady()
  },
)

await t.test(
  'when the whole cluster hangs, lock run ends its command in time and says that the lock is lost',
  async (t) => {
    const script = 'trap "echo ending; exit 0" TERM; echo in; while :; do sleep 0.05; done'
    const run = start(['lock', 'run', 'cut', '--ttl', '6s', '--grace', '1s', '--', 'sh', '-c', script], here)
    await until('it holds the lock', () => run.stdout().includes('in'))
    const [first, ...others] = cluster.members
    for (const member of others) await cluster.kill(member.name, 'SIGSTOP')
    await until('one of three leads nobody', async () => {
      const alone = await tranca(['lock', 'list', '--timeout', '6s'], { state, addresses: [first!.client] })
      return alone.code === 3 && alone.stderr.includes('no leader at the moment')
    })
    await cluster.kill(first!.name, 'SIGSTOP')
    const ended = await run.ended
    for (const member of cluster.members) await cluster.kill(member.name, 'SIGCONT')
    t.equal(ended.code, 7, ended.stderr)
    t.match(ended.stdout, /ending/)
    t.match(ended.stderr, /can no longer be guaranteed/)
    await cluster.whenReady()
  },
)
