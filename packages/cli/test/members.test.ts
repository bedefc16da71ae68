// Needs: cluster, time
import { openSync, readdirSync, readFileSync, readSync, statSync, writeFileSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { startDevCluster } from '@tranca/dev-cluster'
import { isAlive } from '@tranca/tool'
import t from 'tap'
import { run } from '../src/run.ts'
import {
  calmTiming,
  logsOf,
  memoryIo,
  type Ran,
  start,
  startTestCluster,
  tranca,
  trancaJson,
  until,
} from './kit.ts'

const state = t.testdir()
// Real processes on a machine that may be busy: the deadlines within are what bounds a test.
t.setTimeout(800_000)
const directory = join(state, 'cluster')
let cluster = await startTestCluster(directory)
t.teardown(async () => {
  await cluster.close()
  if (!t.passing()) t.comment(logsOf(cluster))
})
const here = { state, addresses: cluster.addresses }

interface Status {
  readonly leader?: { readonly id: number; readonly name: string }
  readonly members: readonly {
    readonly id: number
    readonly name: string
    readonly role: string
    readonly vote: string
    readonly lag?: number
    readonly drained: boolean
  }[]
}

/** A member that a busy machine held up for a moment counts as silent: so this asks until all is well. */
const whenWell = (...args: string[]) =>
  until(`${args.join(' ')}: no trouble`, async () => {
    const said = await tranca(args, here)
    return troublesOf(said).length === 0 && said
  })
const statusOf = () => trancaJson<Status>(['status'], here)
const other = async () => {
  const leader = await cluster.leader()
  return cluster.members.find((member) => member.name !== leader.name)!
}

await t.test('promote moves leadership to the member that is named', async (t) => {
  const target = await other()
  const said = await tranca(['promote', target.name], here)
  t.equal(said.code, 0, said.stderr)
  t.match(said.stderr, new RegExp(`${target.name} is the leader now`))
  t.equal((await statusOf()).leader?.name, target.name)
  t.equal((await tranca(['promote', String((await other()).id)], here)).code, 0, 'also by number')
  const nobody = await tranca(['promote', 'n9'], here)
  t.equal(nobody.code, 1)
  t.match(nobody.stderr, /no member 'n9'/)
})

await t.test('a drained leader hands over, does not lead again, and does after undrain', async (t) => {
  const leader = await cluster.leader()
  const drained = await tranca(['drain', leader.name], here)
  t.equal(drained.code, 0, drained.stderr)
  const after = await statusOf()
  t.not(after.leader?.name, leader.name)
  t.equal(after.members.find((member) => member.name === leader.name)?.drained, true)
  const warned = await tranca(['status'], here)
  t.match(warned.stdout, /^3 of 3 voters are up: one machine may fail\n/m)
  t.match(warned.stdout, new RegExp(`\n${leader.name} is drained since [^\n]+ tranca undrain ${leader.name}`))
  for (const line of warned.stdout.split('\n')) t.ok(line.length <= 80, line)
  const refused = await tranca(['promote', leader.name], here)
  t.equal(refused.code, 1, 'at once, and by its name')
  t.match(refused.stderr, new RegExp(`${leader.name} is drained`))
  const portuguese = await tranca(['status', '--lang', 'pt-BR'], here)
  t.match(portuguese.stdout, /^3 de 3 membros com voto no ar: uma máquina pode falhar\n/m)
  for (const line of portuguese.stdout.split('\n')) t.ok(line.length <= 80, line)
  t.not((await cluster.leader()).name, leader.name)
  t.equal((await tranca(['undrain', leader.name], here)).code, 0)
  t.match((await tranca(['drain', leader.name, '--for', '2h'], here)).stderr, /is drained for 2h/)
  t.match((await tranca(['status'], here)).stdout, /is drained since .+, until /)
  t.equal((await tranca(['drain', leader.name, '--for', '0s'], here)).code, 2)
  t.equal((await tranca(['undrain', leader.name], here)).code, 0)
  const back = await tranca(['promote', leader.name], here)
  t.equal(back.code, 0, back.stderr)
})

await t.test('a hand-over is planned, shown and taken back', async (t) => {
  const { name } = await other()
  t.match((await tranca(['promote', '--planned'], here)).stderr, /Nothing is planned/)
  const planned = await tranca(['promote', name, '--at', '02:30'], here)
  t.equal(planned.code, 0, planned.stderr)
  t.match(planned.stderr, /is going to lead from \d{4}-\d\d-\d\d 02:30:00 on/)
  t.match((await tranca(['promote', '--planned'], here)).stdout, new RegExp(`${name} +\\d{4}-.+ 02:30:00`))
  t.equal((await tranca(['promote', name, '--cancel'], here)).code, 0)
  t.match((await tranca(['promote', '--planned'], here)).stderr, /Nothing is planned/)
  t.match((await tranca(['history'], here)).stdout, /planned to lead from \d{4}-/)
  for (const at of ['25:00', '2020-01-01T02:30', '2h'])
    t.match(await tranca(['promote', name, '--at', at], here), { code: 2, stderr: /a time to come/ })
})

await t.test('the check before an upgrade says whether to go on', async (t) => {
  t.match(
    (await whenWell('upgrade', 'check')).stdout,
    /To check an upgrade, run this command with the new version/,
  )
})

await t.test('the check before an upgrade names the files whose encoding it would refuse', async (t) => {
  const folder = t.testdir()
  const files = {
    'node.yml':
      'cluster: produção\ntls: { key: absent.key }\nhttp: { directory: { bindPasswordFile: ldap.txt } }\n',
    'ldap.txt': 'maçã\n',
    'alarm.yml': 'afterMinutes: 1\n# João\n',
  }
  const save = (name: keyof typeof files, encoding: BufferEncoding, mark = '') =>
    writeFileSync(join(folder, name), mark + files[name], encoding)
  const check = async (...args: string[]) => {
    const env: Record<string, string> =
      args.length > 0 ? {} : { TRANCA_CONNECTION: join(folder, 'connection.json') }
    const { code, stdout } = await tranca(['upgrade', 'check', ...args], { ...here, env })
    return {
      code,
      named: [...stdout.matchAll(/Line (\d) of \S*[/\\](\S+) is not UTF-8/g)].map(
        ([, line, file]) => `${file}:${line}`,
      ),
    }
  }
  const env = { TRANCA_CONNECTION: join(folder, 'connection.json') }
  const isUnread = async () =>
    (await tranca(['upgrade', 'check', '-o', 'json'], { ...here, env })).stdout.includes('"upgradeUnread"')
  t.ok(await isUnread(), 'the configuration may be elsewhere')
  save('node.yml', 'utf16le', '\ufeff')
  t.notOk(await isUnread())
  save('ldap.txt', 'utf8')
  save('alarm.yml', 'utf8', '\ufeff')
  t.strictSame(await check(), { code: 0, named: [] })
  save('ldap.txt', 'latin1')
  save('alarm.yml', 'latin1')
  t.strictSame(await check(), { code: 1, named: ['ldap.txt:1', 'alarm.yml:2'] })
  save('node.yml', 'utf16le')
  t.strictSame(await check('--config', join(folder, 'node.yml')), {
    code: 1,
    named: ['node.yml:1', 'alarm.yml:2'],
  })
  t.strictSame(await check('--config', join(folder, 'absent.yml')), { code: 2, named: [] })
})

await t.test('a killed leader is replaced, calls go on, and it comes back as a follower', async (t) => {
  const before = await trancaJson<{ token: number }>(['lock', 'acquire', 'kept', '--ttl', '5m'], here)
  const leader = await cluster.leader()
  await cluster.kill(leader.name)
  const held = await tranca(['lock', 'acquire', 'kept'], here)
  t.equal(held.code, 1, 'the lock is still held')
  t.match(held.stderr, new RegExp(`token ${before.token}`))
  t.equal((await tranca(['lock', 'release', 'kept'], here)).code, 0)
  await cluster.restart(leader.name)
  await cluster.whenReady()
  await until('all are there', async () =>
    (await statusOf()).members.every((member) => member.role !== 'unreachable'),
  )
})

/** Drains at a terminal, and ends the drain again. */
async function drainAtTerminal(name: string, answer: string, ...flags: string[]) {
  const io = memoryIo({ TRANCA_ADDRESSES: cluster.addresses.join() }, Date.now)
  let questions = 0
  const ask = async () => {
    questions += 1
    return answer
  }
  const code = await run(['drain', name, '--for', '2h', ...flags], { ...io, ask })
  const { drained } = (await statusOf()).members.find((member) => member.name === name)!
  await tranca(['undrain', name], here)
  return { code, questions, drained, said: io.err() }
}

await t.test('the doctor sees a member that is gone, and keeps others from going', async (t) => {
  t.match((await whenWell('doctor')).stdout, /ok +All 6 connections between members work/)
  const gone = await other()
  t.match(await drainAtTerminal(gone.name, 'n'), { code: 0, questions: 0, said: /may stop: 2 of 3/ })
  await cluster.kill(gone.name)
  await until(
    'it is missed',
    async () => (await tranca(['doctor', '--before-stop', gone.name], here)).code === 0,
  )
  const ill = await tranca(['doctor'], here)
  t.equal(ill.code, 1)
  t.match(ill.stdout, new RegExp(`BAD +${gone.name} does not answer`))
  const third = cluster.members.find(
    ({ name }) => name !== gone.name && !ill.stdout.includes(`and ${name} leads`),
  )!
  t.equal((await tranca(['doctor', '--before-stop', third.name], here)).code, 1)
  t.match(await drainAtTerminal(third.name, ''), {
    code: 2,
    questions: 1,
    drained: false,
    said: /Do not stop/,
  })
  t.match(await tranca(['drain', third.name], here), { code: 0, stderr: /Do not stop/ }, 'a script')
  t.match(await drainAtTerminal(third.name, '', '--yes'), { code: 0, questions: 0 })
  t.match(await drainAtTerminal(third.name, 'y'), { code: 0, questions: 1, drained: true })
  const refused = await tranca(['member', 'remove', third.name, '--yes'], here)
  t.equal(refused.code, 1, 'the cluster would have no majority')
  t.match(
    refused.stderr,
    new RegExp(`Do not stop ${third.name}: 1 of 2 voters would remain, and 2 are needed`),
  )
  t.equal((await statusOf()).members.length, 3)
  await cluster.restart(gone.name)
  await cluster.whenReady()
})

await t.test('the history tells who led, why that changed, and who asked for what', async (t) => {
  interface Line {
    readonly kind: string
    readonly name: string
    readonly by: string
    readonly value: string
    readonly reason: string
  }
  let lines: Line[] = []
  const of = (kind: string, reason = '') =>
    lines.filter((line) => line.kind === kind && line.reason === reason)
  // All three, and the two that were killed once more. The leader writes a start down soon after it.
  await until('five starts are in the history', async () => {
    ;({ lines } = await trancaJson<{ lines: Line[] }>(['history', '--limit', '1000'], here))
    return of('member.started').length >= 5
  })
  t.match(of('leader.changed', 'silent')[0], { name: (await cluster.leader()).name, value: /^\d+$/ })
  t.ok(of('leader.changed', 'handedOver').length > 0)
  t.match(of('leader.handedOver', 'asked')[0]?.by, /tranca@/)
  t.match(of('member.drained')[0], { value: String(2 * 3_600_000), by: /tranca@/ })
  t.equal(of('member.started').length, 5)
  const shown = await tranca(['history', '--from', '1h'], here)
  t.match(shown.stdout, /^WHEN +WHAT +WHO\n/)
  t.match(shown.stdout, /was drained for 2h/)
  t.match(shown.stdout, /leads; nobody led for .+: the leader before was silent/)
  t.notMatch(shown.stdout, /undefined|\{/)
})

await t.test(
  'a fourth member joins as a learner, gets its vote when it has caught up, and leaves',
  async (t) => {
    const fourth = await cluster.addMember()
    const added = await tranca(
      ['member', 'add', fourth.name, '--peer', fourth.peer, '--client', fourth.client],
      here,
    )
    t.equal(added.code, 0, added.stderr)
    t.match(added.stderr, /becomes a voter automatically/)
    t.equal(
      (await tranca(['member', 'add', fourth.name, '--peer', fourth.peer, '--client', fourth.client], here))
        .code,
      1,
    )
    await until(
      'it is promoted',
      async () => (await tranca(['member', 'promote', fourth.name], here)).code === 0,
    )
    await until('it votes', async () => {
      return (await statusOf()).members.find((each) => each.name === fourth.name)?.vote === 'voter'
    })
    const listed = await trancaJson<{ name: string; id: number }[]>(['member', 'list'], here)
    t.same(
      listed.map((member) => member.id),
      [1, 2, 3, 4],
    )
    t.equal((await tranca(['member', 'remove', fourth.name], here)).code, 2, 'asks for --yes')
    t.equal((await tranca(['member', 'remove', fourth.name, '--yes'], here)).code, 0)
    t.same(
      (await statusOf()).members.filter((member) => member.vote !== 'none').map((member) => member.id),
      [1, 2, 3],
    )
    await cluster.removeMember(fourth.name)
  },
)

await t.test(
  'verify and audit find nothing wrong in a stopped directory, and name the place of a damaged byte',
  async (t) => {
    const member = await other()
    const report = join(state, 'report.json')
    await tranca(['sequence', 'reserve', 'audited', '--kind', 'gapless', '--width', '3'], here)
    t.equal((await tranca(['sequence', 'report', 'audited', '--out', report], here)).code, 0)
    await cluster.stop(member.name)
    const confirmed = await tranca(['audit', member.data, '--report', report], { state })
    t.equal(confirmed.code, 0, confirmed.stderr)
    t.match(confirmed.stderr, /written by this cluster at .*: sequence audited/)
    writeFileSync(report, readFileSync(report, 'utf8').replace('"001"', '"002"'))
    t.equal((await tranca(['audit', member.data, '--report', report], { state })).code, 1, 'it was changed')
    const fine = await trancaJson<{ ok: boolean; summary: { nodeId: string; clean: boolean } }>(
      ['verify', member.data],
      { state },
    )
    t.match(fine, { ok: true, summary: { nodeId: String(member.id), clean: true } })
    const table = await tranca(['verify', member.data], { state })
    t.match(table.stderr, /no problems found/)
    const audited = await trancaJson<{
      ok: boolean
      checkpoint: { index: number }
      commit: number
      entries: number
    }>(['audit', member.data], { state })
    t.equal(audited.ok, true)
    t.equal(audited.entries, audited.commit - audited.checkpoint.index)
    const reported = await tranca(['audit', member.data, '--lang', 'pt-BR'], { state })
    t.match(reported.stderr, /todos os passos estão corretos/)
    flipOneByte(member.data)
    t.equal((await tranca(['audit', member.data], { state })).code, 5)
    const damaged = await tranca(['verify', member.data], { state })
    // A node with a whole directory would run for ever.
    if (!t.equal(damaged.code, 5)) return void (await cluster.restart(member.name))
    t.match(damaged.stdout, /error/)
    const refused = await start(['node', 'start', '--config', member.config], { state }).ended
    t.equal(refused.code, 5, 'and the node refuses to start with less')
    const repaired = await tranca(['node', 'repair', '--config', member.config], { state })
    t.equal(repaired.code, 0, repaired.stderr)
    await cluster.restart(member.name)
    await until('the repaired member has caught up', async () => {
      const seen = (await statusOf()).members.find((each) => each.id === member.id)
      return seen !== undefined && seen.role === 'follower' && seen.lag === 0
    })
  },
)

await t.test('a cluster that is started again is on the same ports and has its data', async (t) => {
  const taken = await trancaJson<{ last: string }>(
    ['sequence', 'next', 'kept', '--kind', 'fast', '--width', '5', '--count', '7'],
    here,
  )
  t.equal(taken.last, '00007')
  const { addresses } = cluster
  await cluster.close()
  cluster = await startDevCluster({ directory, timing: calmTiming })
  await cluster.whenReady()
  t.same(cluster.addresses, addresses)
  t.equal((await tranca(['sequence', 'next', 'kept'], here)).stdout, '00008\n')
  await t.rejects(startDevCluster({ directory }), { code: 'DEV_DIRECTORY_IN_USE' })
})

await t.test(
  'tranca dev serves commands that name no address, and Ctrl-C ends it with all its members',
  async (t) => {
    const home = join(state, 'dev-home')
    const dev = start(['dev', '--members', '1', '--dir', join(home, 'dev'), '--port', '0', '-o', 'json'], {
      state: home,
    })
    t.equal((await dev.ended).code, 2, 'port 0 is no port')
    const running = start(['dev', '--members', '1', '--dir', join(home, 'dev'), '-o', 'json'], {
      state: home,
    })
    await until('it is ready', () => running.stdout().endsWith('}\n'))
    const { members } = JSON.parse(running.stdout()) as { members: { pid: number }[] }
    t.equal((await tranca(['health', '--leader', '--quiet'], { state: home })).code, 0)
    running.kill('SIGINT')
    t.equal((await running.ended).code, 0)
    await until('no process is left', () => members.every((member) => !isAlive(member.pid)))

    const killed = start(['dev', '--dir', join(home, 'dev'), '-o', 'json'], { state: home })
    await until('it is ready again', () => killed.stdout().endsWith('}\n'))
    const again = JSON.parse(killed.stdout()) as { members: { pid: number }[] }
    killed.kill('SIGKILL')
    await until('members do not outlive a killed parent', () =>
      again.members.every((member) => !isAlive(member.pid)),
    )
  },
)

await t.test(
  'a second tranca dev needs ports of its own, and leaves the first one to be found',
  async (t) => {
    const home = join(state, 'two-homes')
    const dev = (name: string, ...more: string[]) =>
      start(['dev', '--members', '1', '--dir', join(home, name), '-o', 'json', ...more], { state: home })
    const first = dev('first')
    await until('the first is ready', () => first.stdout().endsWith('}\n'))
    const { addresses } = JSON.parse(first.stdout()) as { addresses: string[] }
    const port = addresses[0]!.split(':')[1]!
    const same = dev('same', '--port', port)
    t.equal((await same.ended).code, 2)
    t.match(same.stderr(), 'DEV_PORT_IN_USE')
    t.match(same.stderr(), `127.0.0.1:${port} is already in use, so n1 cannot listen there`)

    const second = dev('second')
    await until('the second is ready', () => second.stdout().endsWith('}\n'))
    second.kill('SIGINT')
    t.equal((await second.ended).code, 0)
    t.equal((await tranca(['health', '--leader', '--quiet'], { state: home })).code, 0, 'the first is found')
    first.kill('SIGINT')
    t.equal((await first.ended).code, 0)
    t.equal((await tranca(['health', '--quiet'], { state: home })).code, 3, 'nothing is left')
  },
)

/** What a check found to be bad. How fast the disks of this machine are is no matter of a test. */
function troublesOf({ code, stdout, stderr }: Ran): string[] {
  const troubles = stdout.match(/^BAD .*$/gm) ?? []
  if ((code === 0) !== (troubles.length === 0)) return [`exit code ${code}: ${stdout}${stderr}`]
  return troubles.filter((line) => !line.includes('A write to the disk'))
}

/** In the middle of the part of the log that holds entries. */
function flipOneByte(data: string): void {
  const folder = readdirSync(data, { recursive: true, encoding: 'utf8' })
  const segments = folder.filter((name) => /log.*\//.test(name) && statSync(join(data, name)).isFile()).sort()
  const file = openSync(join(data, segments[0]!), 'r+')
  const bytes = Buffer.alloc(statSync(join(data, segments[0]!)).size)
  readSync(file, bytes, 0, bytes.length, 0)
  let end = bytes.length
  while (end > 0 && bytes[end - 1] === 0) end--
  // The padding between two records holds no data and has no checksum, so this is the header of a record.
  const at = bytes.lastIndexOf('Tran', Math.floor(end / 2))
  writeSync(file, Buffer.from([bytes[at]! ^ 0x10]), 0, 1, at)
}
