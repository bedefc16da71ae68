import type { Command } from 'commander'
import type { Kit } from './command-kit.ts'
import { addActivation } from './commands/activation.ts'
import { addAddress } from './commands/address.ts'
import { addAlarm } from './commands/alarm.ts'
import { addAudit } from './commands/audit.ts'
import { addBackup } from './commands/backup.ts'
import { addCert } from './commands/cert.ts'
import { addCompletion } from './commands/completion.ts'
import { addDev } from './commands/dev.ts'
import { addDoctor } from './commands/doctor.ts'
import { addDrill } from './commands/drill.ts'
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
import { addNamespace } from './commands/sequence-remove.ts'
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
import { type ProgramOptions, programWith } from './program-frame.ts'
import { shortenHelp } from './short-help.ts'

/** Builds a new Commander program with all commands. It throws errors instead of exiting. */
export function createProgram(io: Io, options: ProgramOptions = {}): Command {
  return programWith(addCommands, io, options)
}

export function addCommands(kit: Kit, program: Command): void {
  const { texts } = kit
  program.commandsGroup(texts.get('group.cluster'))
  addStatus(kit, program)
  addHealth(kit, program)
  addDoctor(kit, program)
  addProbe(kit, program)
  addDrill(kit, program)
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
  addNamespace(kit, program)
  addSession(kit, program)
  addWatch(kit, program)
  program.commandsGroup(texts.get('group.licenses'))
  addLicense(kit, program)
  addHost(kit, program)
  addKey(kit, program)
  addActivation(kit, program)
  addUsage(kit, program)
  addSite(kit, program)
  program.commandsGroup(texts.get('group.nodes'))
  addDev(kit, program)
  addInit(kit, program)
  addJoin(kit, program)
  addNode(kit, program)
  addService(kit, program)
  addGateway(kit, program)
  addGate(kit, program)
  program.commandsGroup(texts.get('group.access'))
  addCert(kit, program)
  addToken(kit, program)
  addUser(kit, program)
  program.commandsGroup(texts.get('group.backups'))
  addBackup(kit, program)
  addRestore(kit, program)
  addVerify(kit, program)
  addAudit(kit, program)
  program.commandsGroup(texts.get('group.other'))
  addCompletion(kit, program)
  shortenHelp(program, texts, {
    commands: [
      'brief.dev',
      'brief.init',
      'brief.join',
      'brief.status',
      'brief.doctor',
      'brief.history',
      'brief.promote',
      'brief.drain',
      'brief.drill',
      'brief.sequence',
      'brief.lock',
      'brief.license',
      'brief.backup',
      'brief.restore',
    ],
  })
  shortenHelp(program.commands.find((command) => command.name() === 'sequence')!, texts, {
    commands: [
      'brief.sequence.list',
      'brief.sequence.lookup',
      'brief.sequence.reconcile',
      'brief.sequence.gaps',
      'brief.sequence.file',
      'brief.sequence.report',
      'brief.sequence.import',
      'brief.sequence.configure',
    ],
    examples: [
      'tranca sequence list',
      'tranca sequence lookup nf 000123',
      'tranca sequence reconcile --settle',
    ],
  })
}
