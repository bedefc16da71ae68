import type { Session } from '@tranca/client'
import { collect } from '@tranca/client/internal'
import { printable } from '@tranca/tool'
import type { Command } from 'commander'
import { type Kit, leaf } from '../command-kit.ts'
import { confirm } from '../confirm.ts'
import type { Context } from '../context.ts'
import { usage } from '../errors.ts'
import { BATCH_SIZE, inBatches, LONG_WORK } from '../numbering/batches.ts'
import { refuseUnnamedNamespace } from '../numbering/other-namespaces.ts'
import type { Planned } from '../numbering/plan.ts'
import { counterKey } from '../numbering/table.ts'
import { compare, readNumberingFile, setCounters } from '../numbering/transfer.ts'
import { wholeNumber } from '../numbers.ts'
import { DEFAULT_WIDTH, offsetOf, utcOffsetOption } from './sequence-options.ts'
import { needReason } from './sequence-set.ts'

interface ImportOptions {
  readonly reason?: string
  readonly yes?: boolean
  readonly dryRun?: boolean
  readonly width?: string
  readonly utcOffset?: string
}

const NAMED_MAX = 5

/** Adds `sequence import`, which takes over the counters of another system after showing what would change. */
export function addImport(kit: Kit, sequence: Command): void {
  leaf(
    kit,
    sequence,
    {
      name: 'import',
      help: 'help.sequence.import',
      args: [['<file>', 'argument.numbersFile']],
      options: [
        ['--dry-run', 'option.dryRun'],
        ['--yes', 'option.yes'],
        ['--width <digits>', 'option.width', String(DEFAULT_WIDTH)],
        utcOffsetOption,
        ['--reason <text>', 'option.reason'],
      ],
      shared: 'namespace',
      examples: [
        'tranca sequence import numbering.csv --dry-run',
        "tranca sequence import numbering.csv --reason 'taken over from the old system'",
        "tranca sequence import SXE.csv --yes --width 6 --reason 'taken over from the old system'",
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
    },
    importNumbers,
  )
}

async function importNumbers(context: Context, options: ImportOptions, file: string): Promise<void> {
  const { out } = context
  const isDry = options.dryRun === true
  const reason = isDry ? '' : needReason(options.reason)
  const width = wholeNumber('--width', options.width, 1, 20) ?? DEFAULT_WIDTH
  const offset = offsetOf(context, options.utcOffset)
  const table = readNumberingFile(context, { file, label: file })
  await refuseUnnamedNamespace(context)
  // Compare without a session, which could expire while a large table is printed or a pager waits.
  const compared = await context.withAdmin((admin) => compare(context, admin, table, width))
  const plan = compared.map((one) => (one.spec ? { ...one, spec: { ...one.spec, ...offset } } : one))
  // Refuse a periodic sequence without a UTC offset now. The cluster would do so only after applying the earlier lines.
  const unstated = plan.find(({ spec }) => spec?.lacksOffset && spec.reset !== 'never')
  if (unstated !== undefined)
    throw usage(context.texts.get('import.noOffset', { line: unstated.line, name: printable(unstated.name) }))
  if (isDry) {
    return out.data({ set: 0, lines: plan }, () => {
      show(context, plan)
      out.say('say.importDry', { count: plan.filter(isChange).length })
    })
  }
  if (out.form !== 'json') show(context, plan)
  const changes = plan.filter(isChange)
  const set = changes.length
  if (set > 0) await confirm(context, context.texts.get('say.importQuestion', { count: set }), options.yes)
  await context.withSession(async (session) => {
    await setCounters(context, session, changes, reason)
    await noteUsed(context, session, plan, reason)
  }, LONG_WORK)
  out.data({ set, lines: plan }, () =>
    out.say('say.imported', { namespace: context.namespace, set, left: plan.length - set }),
  )
}

const isChange = ({ difference }: Planned) => difference === 'new' || difference === 'forward'

/**
 * Marks the gaps that an import has made as used, so that nobody declares the other system's numbers as unused.
 * It also finds the gaps of an interrupted import, by their reason.
 */
async function noteUsed(
  context: Context,
  session: Session,
  plan: readonly Planned[],
  reason: string,
): Promise<void> {
  const { namespace, owner, timeoutMs: deadlineMs } = context
  const known = plan.filter(({ difference }) => difference !== 'new')
  const lines = new Map(known.map((line) => [counterKey(line), line]))
  await inBatches([...new Set(known.map(({ name }) => name))], async (name) => {
    const { rows } = await collect(session, { op: 'sequence.gaps', namespace, name }, 'gaps')
    const ids = rows.flatMap((gap) => {
      const line = lines.get(counterKey({ name, ...gap.scope }))
      if (line?.value !== gap.to || gap.filing !== undefined) return []
      return line.difference === 'forward' || (gap.kind === 'jump' && gap.reason === reason) ? [gap.id] : []
    })
    for (let from = 0; from < ids.length; from += BATCH_SIZE) {
      const gaps = ids.slice(from, from + BATCH_SIZE)
      await session.request({ op: 'sequence.file', owner, name, gaps, state: 'used' }, { deadlineMs })
    }
  })
}

function show({ out }: Context, plan: readonly Planned[]): void {
  out.table(
    ['name', 'company', 'branch', 'period', 'now', 'inFile', 'difference'],
    plan.map((one) => [
      one.name,
      one.company,
      one.branch,
      one.period,
      one.now,
      one.value,
      out.word(`import.${one.difference}`),
    ]),
  )
  const created = [...new Set(plan.filter(({ spec }) => spec !== undefined).map(({ name }) => name))]
  if (created.length === 0) return
  const names = created.slice(0, NAMED_MAX).join(', ') + (created.length > NAMED_MAX ? ', ...' : '')
  out.say('sequence.importDefaults', { names: printable(names) })
}
