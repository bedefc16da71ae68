import { hostname } from 'node:os'
import { resolve } from 'node:path'
import type { RestorePlan } from '@tranca/node'
import type { Command } from 'commander'
import { withoutParent } from '../at-rest.ts'
import { type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { formatMoment } from '../durations.ts'
import { usage } from '../errors.ts'
import { keepingOwner } from '../keep-owner.ts'
import { wholeNumber } from '../numbers.ts'
import { sourceData, tellNumbers, tellSources } from './restore-report.ts'

interface Options {
  readonly from?: readonly string[]
  readonly config: string
  readonly index?: string
  readonly asNewCluster?: string
  readonly ignore?: string
}

export function addRestore(kit: Kit, program: Command): void {
  const restore = leaf(
    kit,
    program,
    {
      name: 'restore',
      help: 'help.restore',
      options: [
        ['--from <paths...>', 'option.restoreFrom'],
        ['-c, --config <file>', 'option.config'],
        ['--index <number>', 'option.restoreIndex'],
        ['--as-new-cluster <name>', 'option.asNewCluster'],
        ['--ignore <addresses>', 'option.ignoreAddresses'],
      ],
      shared: 'output',
      examples: [
        'tranca restore --from /backup/erp.tranca --config n1.yml',
        'tranca restore --from /var/lib/tranca/data /mnt/n2/data --config n1.yml --index 84213',
        'tranca restore --from erp.tranca --config test-n1.yml --as-new-cluster rehearsal',
      ],
      exits: ['ok', 'refused', 'usage', 'damaged'],
    },
    run,
  )
  restore.options.find((option) => option.long === '--config')!.makeOptionMandatory()
}

async function run(context: Context, options: Options): Promise<void> {
  const { out } = context
  const { loadConfig, planRestore, restoreNode } = await import('@tranca/node')
  if (options.from === undefined) throw usage('--from: missing, a backup or directories of stopped nodes')
  const config = loadConfig(options.config)
  const plan = await planRestore({
    config,
    from: options.from.map((path) => withoutParent(resolve(path))),
    ...(options.asNewCluster !== undefined && { asNewCluster: options.asNewCluster }),
    ignored: options.ignore?.split(',').map((address) => address.trim()) ?? [],
  })
  if (out.form !== 'json') tellPlan(context, plan)
  if (plan.newer !== undefined) {
    const { index, path, wallMs } = plan.newer
    out.warn('say.restoreNewer', { path, index, at: formatMoment(wallMs) })
  }
  if (plan.isClockBehind) out.warn('say.restoreClock', { at: formatMoment(plan.chosen.wallMs) })
  await agree(context, plan, options.index)
  const by = `${context.owner}@${hostname()}`
  const report = await keepingOwner(config.data, () => restoreNode(plan, { config, by }))
  out.data({ ...report, sources: plan.sources.map(sourceData), from: plan.chosen.path }, () => {
    const { incarnation, index, held, sessions, setAside = '-' } = report
    out.say('say.restored', { incarnation, index, sessions, held, setAside })
    if (report.others.length > 0) out.say('say.restoredOthers', { others: report.others.join(', ') })
    if (report.others.length > 0 && options.asNewCluster === undefined) out.say('say.restoredKeepOff')
    if (held > 0) out.say('say.restoredHeld', { held })
  })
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
  const index = wholeNumber('--index', asked.trim(), 0, Number.MAX_SAFE_INTEGER)
  if (index !== chosen.index)
    throw usage(texts.get('say.restoreOtherIndex', { given: asked, index: chosen.index }))
}
