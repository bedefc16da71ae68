import { join, resolve } from 'node:path'
import { TrancaError } from '@tranca/client'
import { shellWord } from '@tranca/tool/sentences'
import type { Context } from '../context.ts'
import { CliError, usage } from '../errors.ts'
import { flagOf } from '../given-options.ts'
import { permitOf, readKeptAuthority } from './authority-folder.ts'
import { hasData, mustBeBare } from './checks.ts'
import { clientCommand, knownClients } from './client-folders.ts'
import { type ClusterFacts, comparisons } from './comparisons.ts'
import { ownMemberOf } from './configuration.ts'
import type { StartOptions } from './options.ts'
import { connectedTo } from './service.ts'
import type { AlarmChange } from './setup/alarm-change.ts'

/**
 * Checks a repeated set-up command, such as `tranca init`, on a machine that already is a member. The given options are
 * compared with the current configuration, so no record of the first run is needed. A setting that is configured but
 * was not given stays, with a warning, because someone may have added it since.
 *
 * @param form the kind of set-up command. With `folders` and `add`, the member is not started, so the cluster is not
 *   asked. `join` and `add` take few options, so settings that were not given cause no warning. With `declared`, the
 *   caller itself installs a first license key, adds clients and sets the backup command, so those are no differences.
 * @param alarmChange the change that the caller is going to write to alarm.yml
 * @throws CliError `setupDiffers`, which lists each option that differs, and how the user can apply it
 */
export async function mustBeAsGiven(
  context: Context,
  folder: string,
  options: StartOptions,
  form: 'start' | 'declared' | 'join' | 'folders' | 'add' = 'start',
  alarmChange?: AlarmChange,
): Promise<{ name: string; cluster: ClusterFacts | undefined }> {
  const { out, texts } = context
  const { loadConfig } = await import('@tranca/node')
  const config = loadConfig(join(folder, 'node.yml'))
  const { name } = ownMemberOf(config)
  const isStarted = form !== 'folders' && form !== 'add'
  if (isStarted && readKeptAuthority(folder) === undefined) throw usage(texts.get('setup.notKept', { name }))
  if (isStarted && !hasData(config.data)) mustBeBare(context, folder)
  const cluster = isStarted ? await clusterFacts(connectedTo(context, folder, config)) : undefined
  if (
    cluster?.members.every(
      ({ generation = 0, id }) => id !== config.id || generation > (config.generation ?? 0),
    )
  )
    throw usage(texts.get('setup.retired', { name }))
  const differences = new Map<string, string>()
  for (const { actual, isSecret, option, step, wanted } of await comparisons({
    alarms: alarmChange?.settings,
    cluster,
    config,
    folder,
    options,
  })) {
    if (form === 'declared' && option === 'license' && cluster?.serial === 0) continue
    if (form === 'declared' && option === 'client') continue
    if (form === 'declared' && option === 'backupCommand' && wanted.length > 0) continue
    const shown = (items: readonly string[]) =>
      items.length === 0 ? '-' : isSecret ? '***' : items.join(',')
    const missing = wanted.filter((item) => !actual.includes(item))
    const more = actual.filter((item) => !wanted.includes(item))
    const command = missing.length === 0 ? '' : commandsFor(step, folder, options, missing)
    const values = { flag: flagOf(option), step: texts.get(`setup.step.${step}`, { folder, command }) }
    const both = { ...values, wanted: shown(wanted), actual: shown(actual) }
    if (missing.length === 0) {
      if (more.length > 0 && form !== 'join' && form !== 'add')
        out.warn('setup.notGiven', { ...values, more: shown(more) })
    } else if (step === 'alarm' && alarmChange?.undecided.length === 0) out.warn('setup.editedByHand', both)
    else differences.set(values.flag, texts.get('setup.difference', both))
  }
  if (differences.size === 0) return { name, cluster }
  const detail = { name, options: [...differences.keys()], lines: [...differences.values()].join('\n') }
  throw new CliError('setupDiffers', 'the member has other options', detail)
}

/** Reads the cluster's members, users, clients and key serial. Warns and returns undefined if it does not answer. */
async function clusterFacts(connected: Context): Promise<ClusterFacts | undefined> {
  try {
    return await connected.withAdmin(async (admin) => ({
      members: (await admin.request({ op: 'member.list' })).members,
      users: (await admin.request({ op: 'user.list' })).users.map(({ name }) => name),
      serial: (await admin.request({ op: 'key.show' })).serial,
      clients: await knownClients(admin),
    }))
  } catch (error) {
    if (!(error instanceof TrancaError || error instanceof CliError)) throw error
    connected.out.warn('setup.notCompared', { reason: error.code })
    return undefined
  }
}

/**
 * Returns the commands with which the user can apply a set-up option to an existing member, such as `tranca key install
 * FILE` for `--license`. The commands contain the option's values, so that they work when pasted.
 */
function commandsFor(
  step: string,
  folder: string,
  options: StartOptions,
  missing: readonly string[],
): string {
  if (step === 'client') return missing.map((name) => clientCommand(folder, name)).join('\n  ')
  if (step === 'user') return `tranca user add ${shellWord(options.user!)} --role admin`
  if (step === 'license') return `tranca key install ${shellWord(resolve(options.license!))}`
  return step === 'permit'
    ? `tranca cert authority begin --permit ${shellWord(permitOf(options).join(','))}`
    : ''
}
