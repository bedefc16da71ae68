// Needs: cluster
// A command uses each option that it accepts. The examples of its help are run, and the test sees which options they read.
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import type { Command } from 'commander'
import t from 'tap'
import { examplesOf } from '../src/command-kit.ts'
import { pathOf } from '../src/misuse.ts'
import { createProgram } from '../src/program.ts'
import { memoryIo, startDev } from './kit.ts'
import type { Trace } from './option-reads.ts'

t.setTimeout(800_000)

const below = (command: Command): Command[] => command.commands.flatMap((each) => [each, ...below(each)])
const commands = below(createProgram(memoryIo())).filter((command) => examplesOf.has(command))

/** Its examples, for the cluster and the folder of this test. */
function linesOf(command: Command): string[] {
  const calls = examplesOf
    .get(command)!
    .join('\n')
    .matchAll(/tranca (.+?)(?= -- | \|\|? | && | > | #|[;)]|$)/gm)
  return [...calls].map(([, call]) =>
    call!
      .replace(/ (?:-a|--addresses|--ca|--cert|--token-file) \S+/g, '')
      .replace(/\/(?:etc|var\/lib)\/tranca/g, '.')
      .replace(/\S*\b(?:n\d|one-node)\.yml/, 'node.yml'),
  )
}

const state = t.testdir({
  work: {
    'node.yml':
      "{ cluster: erp, id: 1, data: data, members: [{ id: 1, name: n1, peer: '127.0.0.1:1', client: '127.0.0.1:2' }] }",
    'gate.yml': "{ listen: '127.0.0.1:3', uris: [{ path: /, target: 'http://127.0.0.1:1', product: 1 }] }",
    'alarm.yml': "{ targets: [{ webhook: 'http://127.0.0.1:1' }] }",
    'numbering.csv': 'name,company,branch,period,last\nimported,01,,,5\n',
    'new-addresses.txt': '127.0.0.1 127.0.0.2\n',
    'rules.json': '{ "rules": [] }',
    data: {},
  },
})
const work = join(state, 'work')
const { dev, said } = await startDev(
  join(state, 'dev'),
  { members: 1, args: ['--hardlock', 'soft'] },
  { state },
)
t.teardown(async () => {
  dev.kill('SIGINT')
  await dev.ended
})

async function trace(lines: readonly string[]): Promise<Trace[]> {
  const script = fileURLToPath(new URL('option-reads.js', import.meta.url))
  const permissions = ['--permission', '--allow-net', '--allow-fs-read=*', `--allow-fs-write=${work}/*`]
  const args = [...permissions, script, JSON.stringify(lines)]
  const env = { HOME: work, XDG_STATE_HOME: work, TRANCA_ADDRESSES: said.addresses[0]!, TRANCA_TIMEOUT: '2s' }
  const running = promisify(execFile)(process.execPath, args, {
    cwd: work,
    env,
    maxBuffer: 2 ** 24,
    timeout: 200_000,
  })
  running.child.stdin!.end()
  return JSON.parse((await running).stdout) as Trace[]
}

/** What the examples expect to be there. */
const preparations = [
  'cert init certs --cluster erp --members n1=127.0.0.1',
  'sequence reserve nf --kind gapless',
  'sequence reserve invoices --kind gapless',
]

/** Forms of commands that no example reaches here. */
const moreLines = [
  'alarm --config alarm.yml --node node.yml --state alarm.json',
  'address helper --config node.yml',
  'lock acquire own',
  'lock downgrade own',
  'license borrow 4000 ana --until 2999-01-01',
  'license rules --set rules.json',
  'sequence report nf --out report.json',
  'init --dir new --cluster erp --members n1=127.0.0.1',
  'init --start --dir started --cluster erp --members n1=127.0.0.1',
  'site run --once --center 127.0.0.1:1',
]

/** Options that are read only beyond what is here (a device, a vendor, a backup, a database, a terminal, Windows), or from a copy. */
const unreached: Readonly<Record<string, readonly string[]>> = {
  'hardlock probe': ['tpm', 'ownerPasswordFile', 'cloneFile', 'soft', 'license'],
  'hardlock enroll': ['config', 'tpm', 'ownerPasswordFile', 'cloneFile', 'soft'],
  'sequence rollback': ['evidence'],
  'sequence authorize': ['validFrom', 'validUntil', 'kind', 'digits', 'width', 'start', 'reset', 'seed'],
  'sequence declare': ['yes'],
  'sequence set': ['yes'],
  'sequence gaps': ['out'],
  'sequence copy': ['namespace', 'ca', 'cert', 'key', 'tokenFile', 'serverName'],
  'license borrow': ['out'],
  'license token': ['out'],
  'key release': ['yes'],
  drain: ['yes'],
  activate: ['code', 'out', 'ca', 'cert', 'key', 'tokenFile', 'serverName'],
  request: ['out'],
  'site join': ['config'],
  init: ['recoveryFile', 'tpm', 'user', 'client', 'mail', 'webhook', 'watcher'],
  join: ['tpm', 'interface', 'data'],
  'service install': ['config', 'logs'],
  'cert authority finish': ['yes', 'force'],
  'cert allow': ['force', 'ca', 'cert', 'key', 'tokenFile', 'serverName'],
  'user add': ['namespace'],
  'user passwd': ['passwordFile', 'namespace'],
  restore: ['index'],
  'key install': ['dryRun', 'yes', 'force', 'ca', 'cert', 'key', 'tokenFile', 'serverName'],
}

/** A form of a command may ignore these, because the result is the one that they ask for. */
const harmless: Readonly<Record<string, readonly string[]>> = {
  'sequence gaps': ['model', 'max'],
  'sequence import': ['yes', 'reason'],
  'sequence reconcile': ['repair'],
  'license rules': ['yes'],
  alarm: ['state'],
}

/** These never ask. They accept --yes like the other commands with a preview. */
const neverAsking = ['tranca site delegate', 'tranca site recall']

const traces = await trace([...preparations, ...commands.flatMap(linesOf), ...moreLines])

/** The options of a command that these runs have not read. */
function unread(
  command: Command,
  runs: readonly Trace[],
  ...excused: (readonly string[] | undefined)[]
): string[] {
  const known = new Set(['lang', ...excused.flat(), ...runs.flatMap(({ read }) => read)])
  if (neverAsking.includes(pathOf(command))) known.add('yes')
  return command.options.filter((option) => !known.has(option.attributeName())).map((option) => option.long!)
}

await t.test('each option of each command is read', async (t) => {
  t.ok(commands.length > 100)
  const found = commands.flatMap((command) => {
    const name = pathOf(command).replace('tranca ', '')
    const runs = traces.filter((run) => run.command === pathOf(command))
    const flags = unread(command, runs, unreached[name])
    const failures = new Set(runs.map(({ failure }) => failure))
    return flags.length === 0 ? [] : [`${name} ${flags.join(' ')} (${[...failures].join('; ')})`]
  })
  t.strictSame(found, [])
})

await t.test('a form of a command that does its work ignores no option', async (t) => {
  const found = traces.flatMap((run) => {
    if (run.failure !== undefined) return []
    const command = commands.find((each) => pathOf(each) === run.command)!
    const name = run.command.replace('tranca ', '')
    const flags = unread(command, [run], unreached[name], harmless[name])
    return flags.length === 0 ? [] : [`${run.line}: ${flags.join(' ')}`]
  })
  t.strictSame(found, [])
})
