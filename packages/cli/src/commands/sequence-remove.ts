import { whenIdle } from '@tranca/settlement'
import type { Screen } from '@tranca/tool/internal/fold'
import type { Command } from 'commander'
import { group, type Kit, leaf } from '../command-kit.ts'
import { confirm } from '../confirm.ts'
import type { Context } from '../context.ts'
import { formatMoment } from '../durations.ts'
import { CliError, complaint } from '../errors.ts'
import { refuseGiven } from '../given-options.ts'
import { readerIn } from '../numbering/reader.ts'
import { freeRecordsPath } from '../numbering/records-file.ts'
import { applyRemoval, planRemoval, type Removal, type RemovalPlan } from '../numbering/removal.ts'
import { paragraphFor } from '../numbering/wrapped.ts'
import type { TextKey, TextValues } from '../texts/index.ts'

interface Options {
  readonly before?: string
  readonly company?: string
  readonly branch?: string
  readonly records?: string
  readonly reuse?: boolean
  readonly yes?: boolean
}

/** A removal's session has a short TTL, because that of a killed run blocks the next removal of the namespace. */
const SESSION = { ttlMs: 30_000 } as const

const sharedOptions = [
  ['--records <file>', 'option.removeRecords'],
  ['--yes', 'option.yes'],
] as const
const exits = ['ok', 'refused', 'usage', 'unreachable', 'timeout'] as const

/** Adds `sequence remove`, which removes sequences, some of their counters, or their old periods. */
export function addRemove(kit: Kit, sequence: Command): void {
  leaf(
    kit,
    sequence,
    {
      name: 'remove',
      help: 'help.sequence.remove',
      args: [['<name>', 'argument.removed']],
      options: [
        ['--before <period>', 'option.removeBefore'],
        ['--company <pattern>', 'option.removeCompany'],
        ['--branch <pattern>', 'option.removeBranch'],
        ['--reuse', 'option.removeReuse'],
        ...sharedOptions,
      ],
      shared: 'namespace',
      examples: [
        "tranca sequence remove nf --company 'order-*'",
        "tranca sequence remove 'item-of-order-*' --records items.jsonl",
        "tranca sequence remove '*' --before 2020 --records until-2019.jsonl --yes",
        'tranca sequence remove nf --reuse',
      ],
      exits,
    },
    (context, options: Options, name: string) => {
      const { before } = options
      if (before !== undefined) refuseGiven(options, ['company', 'branch'], 'notWith', '--before')
      const removal = { name, ...scopeOf(options), ...(before !== undefined && { before }), isTenant: false }
      return options.reuse ? reuse(context, options, removal) : remove(context, options, removal)
    },
  )
}

function scopeOf({ company, branch }: Options): Pick<Removal, 'scope'> {
  if (company === undefined && branch === undefined) return {}
  return { scope: { company: company?.trim() ?? '*', branch: branch?.trim() ?? '*' } }
}

/** Adds `namespace remove`, which removes all data of a tenant. */
export function addNamespace(kit: Kit, program: Command): void {
  leaf(
    kit,
    group(kit, program, 'namespace', 'help.namespace'),
    {
      name: 'remove',
      help: 'help.namespace.remove',
      args: [['<name>', 'argument.tenant']],
      options: sharedOptions,
      shared: 'nodes',
      examples: [
        'tranca namespace remove shop',
        'tranca namespace remove shop --records shop.jsonl',
        'tranca namespace remove shop --records shop.jsonl --yes -o json',
      ],
      exits,
    },
    (context, options: Options, name: string) => {
      if (name === '') throw complaint('missing', { flag: '<name>' })
      return remove(context.inNamespace(name), options, { name: '*', isTenant: true })
    },
  )
}

async function remove(context: Context, { records, yes }: Options, removal: Removal): Promise<void> {
  const { namespace, out, texts } = context
  if (yes && records === undefined) throw complaint('missing', { flag: '--records' })
  const plan = await context.withAdmin(async (admin) => {
    const reader = readerIn(admin, namespace)
    await whenIdle(reader)
    return planRemoval(reader, removal)
  })
  const about = { namespace, ...removal }
  const hasRows = plan.names.length + plan.semaphores + plan.databases > 0
  if (plan.state === 'open' && !hasRows && (plan.sequences === 0 || removal.scope))
    throw new CliError('NOTHING_TO_REMOVE', `nothing fits ${removal.name} in ${namespace}`, about)
  if (plan.state === 'removed' && !hasRows) {
    out.data({ ...about, ...plan, isRemoved: true }, () => say(context, 'remove.already'))
    return
  }
  const path = records === undefined ? undefined : freeRecordsPath(records, plan.state === 'closed')
  const isAsked = path !== undefined && !yes && context.io.ask !== undefined
  // Before a question, the plan goes to stderr, so that the user sees it even if standard output is redirected.
  if (isAsked) context.io.stderr.write(planText(context, context.io.stderr, removal, plan))
  else if (out.form !== 'json') out.raw(planText(context, context.io.stdout, removal, plan))
  if (path === undefined || (!yes && !isAsked)) {
    if (out.form === 'json') out.data({ ...about, ...plan, isRemoved: false }, () => undefined)
    if (path === undefined) return say(context, 'remove.onlyShown')
  }
  await confirm(context, texts.get('remove.ask'), yes)
  let reached: 'closed' | 'recorded' | undefined
  const onStep = (step: typeof reached) => {
    reached = step
  }
  const done = await context
    .withSession((session) => applyRemoval(session, removal, { path, onStep }), SESSION)
    .catch((error: unknown) => {
      if (reached !== undefined) say(context, `remove.stopped.${reached}`, { file: path })
      throw error
    })
  out.data({ ...about, ...plan, ...done, state: 'removed', isRemoved: true, records: path }, () => {
    say(context, 'remove.done', { counters: done.counters, file: path })
    if (path !== records) say(context, 'remove.continued', { file: records })
  })
}

function planText(
  { namespace, texts }: Context,
  screen: Screen,
  { name, before, scope, isTenant }: Removal,
  plan: RemovalPlan,
): string {
  const { sequences, counters, gaps, semaphores, databases, names, drawnMs } = plan
  const kind = isTenant ? 'tenant' : scope ? 'counters' : before === undefined ? 'sequences' : 'periods'
  const values = { namespace, name, before, ...scope, sequences, counters, gaps, semaphores, databases }
  return [
    texts.get(`remove.plan.${kind}`, values),
    ...(names.length > 0 ? [texts.get('remove.names', { names })] : []),
    ...(drawnMs === undefined ? [] : [texts.get('remove.drawn', { at: formatMoment(drawnMs) })]),
    texts.get(before === undefined ? 'remove.staysRefused' : 'remove.staysClosed'),
  ]
    .map((paragraph) => paragraphFor(screen, paragraph))
    .join('')
}

async function reuse(context: Context, options: Options, removal: Removal): Promise<void> {
  const { namespace, out, texts, io } = context
  const { name } = removal
  refuseGiven(options, ['before', 'records'], 'notWith', '--reuse')
  if (out.form !== 'json' || (!options.yes && io.ask !== undefined))
    io.stderr.write(paragraphFor(io.stderr, texts.get('remove.reuseWarning', { name })))
  await confirm(context, texts.get('remove.reuseAsk'), options.yes)
  await context.withSession((session) => session.request({ op: 'sequence.close', ...removal, reuse: true }))
  out.data({ namespace, name, isReused: true }, () => say(context, 'remove.reused', { name }))
}

function say({ out, io, texts }: Context, key: TextKey, values?: TextValues): void {
  if (out.form !== 'json') io.stderr.write(paragraphFor(io.stderr, texts.get(key, values)))
}
