import { existsSync } from 'node:fs'
import { hostname } from 'node:os'
import { basename, dirname, resolve } from 'node:path'
import { memberFiles } from '@tranca/certificates'
import type { RestorePlan } from '@tranca/node'
import { withoutParent } from '../at-rest.ts'
import { checkNewClusterName } from '../certified-members.ts'
import type { Context } from '../context.ts'
import { formatMoment } from '../durations.ts'
import { complaint, usage } from '../errors.ts'
import { INSTALLED } from '../installed.ts'
import { authorityOf } from '../machine/cluster-settings.ts'
import { foretellLicenses, tellHardlocks } from '../machine/hardlocks.ts'
import { type Invited, invite, showInvitations } from '../machine/join/invite.ts'
import { keepingOwner } from '../machine/keep-owner.ts'
import { type RecoveryOptions, recoveredMachine } from '../machine/recovery-file.ts'
import { startMember } from '../machine/service.ts'
import { SetupStore } from '../machine/setup/store.ts'
import { withStrandedMemberStopped } from '../machine/stranded-member.ts'
import { installMachine } from '../machine/writer.ts'
import { sourceData, tellNumbers, tellSources } from './restore-report.ts'

const CONFIG = INSTALLED.node

export interface RestoreOptions extends RecoveryOptions {
  readonly from?: readonly string[]
  readonly config?: string
  readonly start?: boolean
  readonly index?: string
  readonly asNewCluster?: string
  readonly ignore?: string
}

export async function restore(context: Context, options: RestoreOptions): Promise<void> {
  const work = () => planAndRestore(context, options)
  if (!options.start || options.from === undefined) return work()
  // Let `readSource` throw for a mistyped path now, before the member is stopped.
  const missing = options.from.find((path) => !existsSync(path))
  if (missing !== undefined) await (await import('@tranca/node')).readSource(resolve(missing))
  return withStrandedMemberStopped(context, dirname(resolve(options.config ?? CONFIG)), work)
}

async function planAndRestore(context: Context, options: RestoreOptions): Promise<void> {
  const { out } = context
  const { loadConfig, planRestore, restoreNode } = await import('@tranca/node')
  if (options.from === undefined) throw complaint('noSource')
  if (options.asNewCluster !== undefined) checkNewClusterName(options.asNewCluster, '--as-new-cluster')
  const file = resolve(options.config ?? CONFIG)
  const folder = dirname(file)
  const from = options.from.map((path) => withoutParent(resolve(path)))
  const isInstalled = options.start === true || options.recoveryFile !== undefined
  if (isInstalled && (basename(file) !== 'node.yml' || options.asNewCluster !== undefined))
    throw usage(context.texts.get('say.restoreInstalledOnly'))
  const recovered = await recoveredMachine(context, options, { folder, from })
  const config = recovered?.machine.config ?? loadConfig(options.config ?? CONFIG)
  const plan = await planRestore({
    config,
    from,
    ...(options.asNewCluster !== undefined && { asNewCluster: options.asNewCluster }),
    ignored: options.ignore?.split(',').map((address) => address.trim()) ?? [],
  })
  if (out.form !== 'json') tellPlan(context, plan)
  if (plan.newer !== undefined) {
    const { index, path, wallMs } = plan.newer
    out.warn('say.restoreNewer', { path, index, at: formatMoment(wallMs) })
  }
  if (plan.isClockBehind) out.warn('say.restoreClock', { at: formatMoment(plan.chosen.wallMs) })
  if (options.asNewCluster === undefined && plan.dropped?.length)
    out.warn('say.restoreDropped', { names: plan.dropped.join(', ') })
  if (plan.revocations?.size)
    out.warn('say.restoreRevocations', { names: [...plan.revocations.keys()].join(', ') })
  if (options.asNewCluster === undefined) {
    out.say('say.restoreLoses')
    if (recovered !== undefined) out.say('say.restoreSettings')
    await foretellLicenses(context, plan.chosen, config)
    // With a recovery file, this is a new machine. So the old machine of the same member may still be running too.
    const others = plan.chosen.members.filter(({ id }) => recovered !== undefined || id !== config.id)
    if (others.length > 0)
      out.warn('say.restoreOthersMayServe', { names: others.map(({ name }) => name).join(', ') })
  }
  await agree(context, plan, options.index)
  const by = `${context.owner}@${hostname()}`
  const write = () => restoreNode(plan, { config, by })
  const report = await (recovered
    ? installMachine(context, recovered.machine, recovered.secrets, write)
    : keepingOwner(config.data, write))
  const { incarnation, index, held, sessions, setAside, others } = report
  out.say('say.restored', { incarnation, index, sessions })
  if (setAside !== undefined) out.say('say.restoredAside', { setAside })
  if (others.length > 0 && !options.start) out.say('say.restoredOthers', { others: others.join(', ') })
  if (others.length > 0 && options.asNewCluster === undefined)
    out.say(options.start ? 'say.restoredKeepOffUntilReached' : 'say.restoredKeepOff')
  if (held > 0) out.say('say.restoredHeld', { held })
  const asksForCredentials = config.tls !== undefined || config.access.tokens.length > 0
  if (asksForCredentials && options.asNewCluster === undefined)
    out.warn('say.restoredRevoked', { at: formatMoment(plan.chosen.wallMs) })
  if (recovered?.isWidened) out.warn('say.authorityWidened', { ca: memberFiles(folder).ca })
  await tellHardlocks(context, plan.chosen, config)
  const invitations = options.start ? await start(context, folder, others) : undefined
  out.data({ ...report, sources: plan.sources.map(sourceData), from: plan.chosen.path, invitations }, () =>
    showInvitations(context, invitations ?? []),
  )
}

/**
 * Starts the restored member, and returns join tokens for the others. If the members do not keep the certificate
 * authority, there are no tokens, and the others come back with `node repair`.
 */
async function start(context: Context, folder: string, others: readonly string[]): Promise<Invited[]> {
  await startMember(context, folder)
  if (others.length === 0) return []
  // After `init --config`, the other machines fetch their own join tokens, so none are printed here.
  if (new SetupStore(folder).has('identity')) {
    context.out.say('setup.othersJoin', { others: others.join(', ') })
    return []
  }
  if (authorityOf(folder) !== undefined)
    return invite(
      context,
      folder,
      others.map((name) => ({ name })),
    )
  context.out.say('say.restoredRepair', { others: others.join(', ') })
  return []
}

function tellPlan(context: Context, { sources, chosen }: RestorePlan): void {
  const { out } = context
  tellSources(context, sources)
  tellNumbers(context, chosen)
  out.say('say.restoreFrom', { path: chosen.path, index: chosen.index })
  const { committed, index } = chosen
  const count = index - committed
  if (count === 1) out.say('say.restoreTailOne', { committed })
  if (count > 1) out.say('say.restoreTail', { count, committed })
}

/** The user must type the index, so that nobody restores without reading what will be lost. */
async function agree(context: Context, { chosen }: RestorePlan, given: string | undefined): Promise<void> {
  const { io, texts } = context
  const asked = given ?? (await io.ask?.(texts.get('say.restoreAsk', { index: chosen.index })))
  if (asked === undefined) throw usage(texts.get('say.restoreNeedIndex', { index: chosen.index }))
  if (!/^\d+$/.test(asked.trim()) || Number(asked) !== chosen.index)
    throw usage(texts.get('say.restoreOtherIndex', { given: asked, index: chosen.index }))
}
