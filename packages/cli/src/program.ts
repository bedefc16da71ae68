import { newProgram } from '@tranca/tool/program'
import { type Command, Option } from 'commander'
import { groupTail, type Kit } from './command-kit.ts'
import { addActivation } from './commands/activation.ts'
import { addAddress } from './commands/address.ts'
import { addAlarm } from './commands/alarm.ts'
import { addAudit } from './commands/audit.ts'
import { addBackup } from './commands/backup.ts'
import { addCert } from './commands/cert.ts'
import { addCompletion } from './commands/completion.ts'
import { addDev } from './commands/dev.ts'
import { addDoctor } from './commands/doctor.ts'
import { addCode } from './commands/force.ts'
import { addGate } from './commands/gate.ts'
import { addGateway } from './commands/gateway.ts'
import { addHardlock } from './commands/hardlock.ts'
import { addHealth } from './commands/health.ts'
import { addHistory } from './commands/history.ts'
import { addHost } from './commands/host.ts'
import { addInit } from './commands/init.ts'
import { addJoin } from './commands/join.ts'
import { addKey } from './commands/key.ts'
import { addLicense } from './commands/license.ts'
import { addLock } from './commands/lock.ts'
import { addLeadership, addMember } from './commands/member.ts'
import { addNode } from './commands/node.ts'
import { addProbe } from './commands/probe.ts'
import { addCluster } from './commands/renumber.ts'
import { addRestore } from './commands/restore.ts'
import { addSemaphore } from './commands/semaphore.ts'
import { addSequence } from './commands/sequence.ts'
import { addService } from './commands/service.ts'
import { addSession } from './commands/session.ts'
import { addSite } from './commands/site.ts'
import { addStatus } from './commands/status.ts'
import { addSupportBundle } from './commands/support-bundle.ts'
import { addToken } from './commands/token.ts'
import { addUpgrade } from './commands/upgrade.ts'
import { addUsage } from './commands/usage.ts'
import { addUser } from './commands/user.ts'
import { addVerify } from './commands/verify.ts'
import { addWatch } from './commands/watch.ts'
import type { Io } from './io.ts'
import { withWayOut } from './misuse.ts'
import { languages, type TextKey, Texts } from './texts/index.ts'
import { version } from './version.ts'

export interface ProgramOptions {
  /** What stood after `--`: the command of `lock run`. */
  readonly afterDashes?: readonly string[]
  readonly texts?: Texts
  /** The command line, if the program runs only this one. */
  readonly args?: readonly string[]
}

/** Builds a fresh program: nothing of it is shared with another one. It throws where others would exit. */
export function createProgram(io: Io, options: ProgramOptions = {}): Command {
  const texts = options.texts ?? new Texts('en')
  const kit: Kit = { io, texts, afterDashes: options.afterDashes ?? [] }
  const words = { version: texts.get('option.version'), help: texts.get('option.help') }
  const program = newProgram(io, { name: 'tranca', about: texts.get('program.about'), version, words })
  program
    .addOption(new Option('--lang <language>', texts.get('option.lang')).choices(languages))
    .configureHelp({ styleTitle: (title) => translated(texts, title), showGlobalOptions: false })

  program.exitOverride((error) => {
    throw withWayOut(error, texts, program)
  })
  // What stands after a command's name is that command's: `backup` and `backup show` both take -o.
  program.enablePositionalOptions()
  // Scripts ask for the status all the time, timers run two commands every minute, and clients wait for a member's start.
  // Building all commands would slow each of them.
  const [first, second] = options.args ?? []
  if (first === 'status') addStatus(kit, program)
  else if (first === 'node' && second === 'start') addNode(kit, program)
  else if (first === 'alarm') addAlarm(kit, program)
  else if (first === 'cert' && second === 'renew') addCert(kit, program)
  else addCommands(kit, program)
  for (const command of everyCommand(program)) acceptLanguage(command)
  program.addHelpText('after', () => groupTail(kit, program))
  return program
}

function addCommands(kit: Kit, program: Command): void {
  const { texts } = kit
  program.commandsGroup(texts.get('group.cluster'))
  addStatus(kit, program)
  addHealth(kit, program)
  addDoctor(kit, program)
  addProbe(kit, program)
  addHistory(kit, program)
  addAlarm(kit, program)
  addSupportBundle(kit, program)
  addUpgrade(kit, program)
  addLeadership(kit, program)
  addMember(kit, program)
  addCluster(kit, program)
  addAddress(kit, program)
  addHardlock(kit, program)
  program.commandsGroup(texts.get('group.coordination'))
  addLock(kit, program)
  addCode(kit, program)
  addSemaphore(kit, program)
  addSequence(kit, program)
  addLicense(kit, program)
  addHost(kit, program)
  addKey(kit, program)
  addActivation(kit, program)
  addUsage(kit, program)
  addSite(kit, program)
  addSession(kit, program)
  addWatch(kit, program)
  program.commandsGroup(texts.get('group.nodes'))
  addDev(kit, program)
  addInit(kit, program)
  addJoin(kit, program)
  addNode(kit, program)
  addService(kit, program)
  addGateway(kit, program)
  addGate(kit, program)
  addCert(kit, program)
  addToken(kit, program)
  addUser(kit, program)
  addBackup(kit, program)
  addRestore(kit, program)
  addVerify(kit, program)
  addAudit(kit, program)
  program.commandsGroup(texts.get('group.other'))
  addCompletion(kit, program)
}

/** The language was chosen before the program was built; the option may still stand anywhere. */
function acceptLanguage(command: Command): void {
  if (command.parent === null) return
  command.addOption(new Option('--lang <language>').choices(languages).hideHelp())
}

function everyCommand(command: Command): Command[] {
  return [command, ...command.commands.flatMap(everyCommand)]
}

const titles: Readonly<Record<string, TextKey>> = {
  'Usage:': 'heading.usage',
  'Arguments:': 'heading.arguments',
  'Options:': 'heading.options',
  'Commands:': 'heading.commands',
}

function translated(texts: Texts, title: string): string {
  const key = titles[title]
  return key === undefined ? title : texts.get(key)
}
