import { join } from 'node:path'
import { writeWhole } from '@tranca/certificates'
import { FileError, readText } from '@tranca/tool/saved-file'
import { z } from 'zod'
import { readSettings } from '../alarm/settings.ts'
import { digestOfTargets } from '../alarm/target-ids.ts'
import { membersOfList } from '../certified-members.ts'
import type { Context } from '../context.ts'
import { unknownMember, usage } from '../errors.ts'
import { widened } from './authority-folder.ts'
import { checkMachine, mustBeBare } from './checks.ts'
import {
  ALARM_FILE,
  readClusterSettings,
  type Secrets,
  secretsSchema,
  templateSchema,
} from './cluster-settings.ts'
import { type Member, movedTo } from './configuration.ts'
import { noteInHistory } from './history-note.ts'
import { listenFailure } from './network.ts'
import type { MachineOptions } from './options.ts'
import { clusterHosts, type Machine, planMachine } from './plan.ts'
import { digestOf } from './progress.ts'

// The marker of a recovery file, which has what a backup lacks: the configuration and the authority.
// A restore takes the members from the backup, so the file stays valid when they change.

const KIND = 'tranca recovery file'

const contentSchema = z.object({ template: templateSchema, secrets: secretsSchema })
const fileSchema = z.object({
  kind: z.literal(KIND),
  version: z.literal(1),
  sha256: z.string(),
  content: z.unknown(),
})

export interface RecoveryOptions extends MachineOptions {
  readonly recoveryFile?: string
  readonly members?: string
  readonly address?: string
  readonly balancer?: string
}

/** Writes a recovery file from the member's configuration in `folder`. */
export async function writeRecoveryFile(context: Context, file: string, folder: string): Promise<void> {
  const { template, secrets } = await readClusterSettings(context, folder)
  const content = { template, secrets }
  const whole = { kind: KIND, version: 1, sha256: digestOf(content), content }
  writeWhole(file, `${JSON.stringify(whole, null, 2)}\n`, 0o600)
}

/** Tells the cluster which settings the new recovery file has, so that `tranca doctor` notices when it is outdated. */
export async function recordRecoveryFile(context: Context, folder: string): Promise<void> {
  const { recoverySettings } = await import('@tranca/node/internal')
  const { config } = await readClusterSettings(context, folder)
  const settings = { ...recoverySettings(config), [ALARM_FILE]: alarmDigest(join(folder, ALARM_FILE)) }
  await noteInHistory(context, folder, {
    kind: 'recoveryFile.written',
    name: config.members.find(({ id }) => id === config.id)?.name ?? String(config.id),
    value: new URLSearchParams(settings).toString(),
  })
}

/** Returns a digest of the receivers in alarm.yml. A missing or invalid file counts as having none. */
function alarmDigest(file: string): string {
  try {
    return digestOfTargets(readSettings(file))
  } catch (error) {
    if (error instanceof FileError) return digestOfTargets({ targets: [] })
    throw error
  }
}

/**
 * Plans the member for a restore on a new machine. It writes nothing.
 * @returns undefined if no recovery file is given, so that the machine's own configuration is used
 */
export async function recoveredMachine(
  context: Context,
  options: RecoveryOptions,
  { folder, from }: { readonly folder: string; readonly from: readonly string[] },
): Promise<{ machine: Machine; secrets: Secrets; isWidened: boolean } | undefined> {
  const { texts } = context
  if (options.recoveryFile === undefined) {
    const flag = (['members', 'address', 'balancer', 'tpm', 'interface', 'data'] as const).find(
      (name) => name in options,
    )
    if (flag === undefined) return undefined
    throw usage(texts.get('say.onlyWith', { flag: `--${flag}`, other: '--recovery-file' }))
  }
  mustBeBare(context, folder, 'say.restoreOnMember')
  const { template, secrets } = readRecoveryFile(context, options.recoveryFile)
  const { furthestOf, readSource } = await import('@tranca/node')
  const sources = []
  for (const path of from) sources.push(await readSource(path))
  const members = withHosts(furthestOf(sources).members, options.members)
  for (const { id, peer } of members) {
    if ((await listenFailure(peer)) !== undefined) continue
    const machine = await planMachine(context, { ...options, folder, template, members, id })
    await checkMachine(context, machine)
    const authority = await widened(secrets.authority, clusterHosts(machine))
    return { machine, secrets: { ...secrets, authority }, isWidened: authority !== secrets.authority }
  }
  const list = members.map(({ name, peer }) => `${name} ${peer}`).join(', ')
  throw usage(texts.get('say.restoreNoPlace', { list }))
}

function readRecoveryFile({ texts }: Context, file: string): z.infer<typeof contentSchema> {
  const text = readText(file)
  try {
    const { content, sha256 } = fileSchema.parse(JSON.parse(text))
    if (digestOf(content) === sha256) return contentSchema.parse(content)
  } catch {
    // The parser's error is dropped, because it may quote the private key.
  }
  throw usage(texts.get('say.recoveryDamaged', { file }))
}

/** Moves members to the new hosts in a list such as `n1=10.1.0.1,n2=10.1.0.2`. */
function withHosts(members: readonly Member[], list: string | undefined): Member[] {
  const moved = list === undefined ? [] : membersOfList(list)
  const unknown = moved.find(({ name }) => !members.some((member) => member.name === name))
  if (unknown !== undefined) throw unknownMember(unknown.name, members)
  return members.map((member) => {
    const host = moved.find(({ name }) => name === member.name)?.hosts[0]
    return host === undefined ? member : movedTo(host, member)
  })
}
