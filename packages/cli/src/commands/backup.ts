import { existsSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import type { Admin, NodeReport } from '@tranca/client'
import type { Command } from 'commander'
import { type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { complaint } from '../errors.ts'
import { mustBeNew } from '../given-files.ts'
import { INSTALLED } from '../installed.ts'
import { sourceData, tellNumbers, tellSources } from './restore-report.ts'

export function addBackup(kit: Kit, program: Command): void {
  const backup = leaf(
    kit,
    program,
    {
      name: 'backup',
      help: 'help.backup',
      options: [
        ['--out <file>', 'option.out'],
        ['--member <name>', 'option.backupMember'],
        ['--recovery-file <file>', 'option.backupRecovery'],
        ['--dir <folder>', 'option.initDir', INSTALLED.config],
      ],
      shared: 'nodes',
      examples: [
        'tranca backup --out /backup/erp.tranca',
        'tranca backup --out erp-$(date +%F).tranca --member n2',
        'tranca backup --out erp.tranca -o json',
        'tranca backup --recovery-file erp.recovery',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'damaged'],
    },
    take,
  )
  backup.enablePositionalOptions()
  leaf(
    kit,
    backup,
    {
      name: 'show',
      help: 'help.backup.show',
      args: [['<file>', 'argument.backup']],
      shared: 'output',
      examples: [
        'tranca backup show /backup/erp.tranca',
        'tranca backup show erp.tranca -o json',
        'tranca backup show erp.tranca && echo fine',
      ],
      exits: ['ok', 'usage', 'damaged'],
    },
    show,
  )
}

interface Options {
  readonly out?: string
  readonly member?: string
  readonly recoveryFile?: string
  readonly dir?: string
}

async function take(context: Context, options: Options): Promise<void> {
  const { out, client, timeoutMs: deadlineMs } = context
  if (options.recoveryFile !== undefined) {
    const recoveryFile = resolve(options.recoveryFile)
    mustBeNew([recoveryFile])
    const { recordRecoveryFile, writeRecoveryFile } = await import('../machine/recovery-file.ts')
    const folder = resolve(options.dir ?? INSTALLED.config)
    await writeRecoveryFile(context, recoveryFile, folder)
    await recordRecoveryFile(context, folder)
    out.say('say.keepRecovery', { file: recoveryFile })
    if (options.out === undefined) return out.data({ recoveryFile }, () => undefined)
  }
  if (options.out === undefined) throw complaint('noOut')
  const { network } = context
  const file = resolve(options.out)
  if (!existsSync(dirname(file))) throw complaint('noDirectory', { directory: dirname(file) })
  const { openAdmin } = await import('@tranca/client')
  const { systemDisk, writeBackup } = await import('@tranca/storage')
  const admin = openAdmin(context.addresses, { ...network, client, deadlineMs })
  try {
    const { name, address } = await chooseMember(context, admin, options.member)
    const { head, size } = await writeBackup(systemDisk(), file, admin.backup(address, { deadlineMs }))
    const { clusterId: cluster, incarnation, index, term, checkpoint, takenMs } = head
    const summary = {
      file,
      size,
      member: name,
      cluster,
      incarnation,
      index,
      term,
      digest: checkpoint.digest,
      takenMs,
    }
    out.data(summary, () => out.say('say.backedUp', { file, size, member: name, index, incarnation }))
  } finally {
    await admin.close()
  }
}

/** Chooses the member from which to take the backup. An up-to-date follower is preferred, to spare the leader. */
async function chooseMember(
  context: Context,
  admin: Admin,
  wanted: string | undefined,
): Promise<{ name: string; address: string }> {
  const reports = await admin.statusOfAll({ deadlineMs: context.timeoutMs })
  const answered = reports.filter((report) => report.ok)
  if (answered.length === 0) throw context.nobodyAnswered(reports)
  const named = answered.find(({ status }) => status.name === wanted)
  if (wanted !== undefined && named === undefined) {
    const names = answered.map(({ status }) => status.name).join(', ')
    throw complaint('memberSilent', { wanted, names })
  }
  const { address, status } = named ?? [...answered].sort(byFitness)[0]!
  return { name: status.name, address }
}

type Answered = Extract<NodeReport, { ok: true }>

/** How many log entries a follower may be behind, and still be preferred for a backup. */
const lagMax = 1_000

function byFitness(a: Answered, b: Answered): number {
  const rank = ({ status }: Answered) => (status.role === 'follower' ? 1 : 0)
  const isLevel = Math.abs(a.status.applied - b.status.applied) <= lagMax
  return isLevel ? rank(b) - rank(a) : b.status.applied - a.status.applied
}

async function show(context: Context, _options: object, given: string): Promise<void> {
  const { out } = context
  const { readSource } = await import('@tranca/node')
  const source = await readSource(resolve(given))
  out.data(sourceData(source), () => {
    tellSources(context, [source])
    tellNumbers(context, source)
  })
}
