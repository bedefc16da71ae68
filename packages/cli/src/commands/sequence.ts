import type { collect, Reader } from '@tranca/client/internal'
import { prefixOf } from '@tranca/protocol/internal'
import { formatCsv } from '@tranca/tool'
import type { Command } from 'commander'
import { group, type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { formatDuration } from '../durations.ts'
import { complaint } from '../errors.ts'
import { collectFor, printList } from '../lists.ts'
import { wholeNumber } from '../numbers.ts'
import { rowLimit, warnOfCut, warnOfMore } from '../pages.ts'
import { addConfigure } from './sequence-configure.ts'
import { addCopy } from './sequence-copy.ts'
import { counterMeant, counterText } from './sequence-counter.ts'
import { addDatabases } from './sequence-databases.ts'
import { addDeclare } from './sequence-declare.ts'
import { addLookup, listInDoubt } from './sequence-doubt.ts'
import { addGaps } from './sequence-gaps.ts'
import { listHeld } from './sequence-held.ts'
import { addImport } from './sequence-import.ts'
import { addJumps } from './sequence-jump.ts'
import {
  type DefinitionOptions,
  definitionOf,
  definitionOptions,
  newCounterOption,
  omittedOf,
  type ScopeOptions,
  scopeOf,
  scopeOptions,
  warnOfDefinition,
} from './sequence-options.ts'
import { addRanges } from './sequence-ranges.ts'
import { addReconcile } from './sequence-reconcile.ts'
import { addRemove } from './sequence-remove.ts'
import { addReport } from './sequence-report.ts'
import { addReservations } from './sequence-reserve.ts'
import { setSequences } from './sequence-set.ts'

export function addSequence(kit: Kit, program: Command): void {
  const sequence = group(kit, program, 'sequence', 'help.sequence')
  leaf(
    kit,
    sequence,
    {
      name: 'list',
      help: 'help.sequence.list',
      options: [
        ['--prefix <text>', 'option.prefix'],
        ['--held', 'option.held'],
        ['--in-doubt', 'option.inDoubt'],
        ['--export <csv>', 'option.exportNumbers'],
        ['--limit <count>', 'option.limit', '1000'],
      ],
      shared: 'namespace',
      examples: [
        'tranca sequence list',
        'tranca sequence list --prefix nf -o json',
        'tranca sequence list --in-doubt',
        'tranca sequence list --held --export csv > numbers.csv',
        'tranca sequence list -n homologation',
      ],
      exits: ['ok', 'usage', 'unreachable'],
    },
    list,
  )
  leaf(
    kit,
    sequence,
    {
      name: 'get',
      help: 'help.sequence.get',
      args: [['<name>', 'argument.sequence']],
      options: scopeOptions,
      shared: 'namespace',
      examples: [
        'tranca sequence get invoices',
        'tranca sequence get nf --company 01 --branch 0101 --period 2026',
        'tranca sequence get invoices -o json',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable'],
    },
    get,
  )
  leaf(
    kit,
    sequence,
    {
      name: 'next',
      help: 'help.sequence.next',
      args: [['<name>', 'argument.sequence']],
      options: [
        ['--count <count>', 'option.count', '1'],
        ...scopeOptions,
        newCounterOption,
        ...definitionOptions,
      ],
      shared: 'namespace',
      examples: [
        'tranca sequence next tickets --kind fast --width 9',
        'tranca sequence next tickets --count 100',
        'tranca sequence next batches --company 01 --branch 0101 --kind fast --reset year --utc-offset -03:00',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
    },
    next,
  )
  addReservations(kit, sequence)
  addLookup(kit, sequence)
  leaf(
    kit,
    sequence,
    {
      name: 'set',
      help: 'help.sequence.set',
      args: [
        ['[name]', 'argument.sequence'],
        ['[value]', 'argument.value'],
      ],
      options: [
        ['--reason <text>', 'option.reason'],
        ['--file <csv>', 'option.numbersFile'],
        ['--tables <files...>', 'option.numberTables'],
        ['--all-databases', 'option.allDatabases'],
        ['--answer <id=value>', 'option.tablesAnswer'],
        ['--accept', 'option.accept'],
        ['--yes', 'option.yes'],
        ...scopeOptions,
        newCounterOption,
        ...definitionOptions,
      ],
      shared: 'namespace',
      examples: [
        "tranca sequence set nf 000001200 --company 01 --branch 0101 --reason 'largest number in the old system'",
        "tranca sequence set nf 000000100 --company 01 --branch 0102 --new-counter --reason 'numbers taken over'",
        "tranca sequence set --tables north.txt south.txt --reason 'restored from the backup'",
        "tranca sequence set --file numbers.csv --accept --reason 'compared with the ERP'",
        "tranca sequence set codes 00A --kind gapless --digits soma1 --width 3 --reason 'start after import'",
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
    },
    setSequences,
  )
  addJumps(kit, sequence)
  addConfigure(kit, sequence)
  addRanges(kit, sequence)
  addImport(kit, sequence)
  addReconcile(kit, sequence)
  addReport(kit, sequence)
  addRemove(kit, sequence)
  addDatabases(kit, sequence)
  addGaps(kit, sequence)
  addDeclare(kit, sequence)
  addCopy(kit, sequence)
}

type ListOptions = {
  readonly prefix?: string
  readonly limit?: string
  readonly held?: boolean
  readonly namespace?: string
  readonly inDoubt?: boolean
  readonly export?: string
}

async function list(context: Context, options: ListOptions): Promise<void> {
  const { out, namespace } = context
  if (options.inDoubt === true) {
    if (options.held === true || options.export !== undefined) throw complaint('inDoubtAlone')
    return listInDoubt(context, options.prefix ?? '', rowLimit(options.limit))
  }
  const isCsv = options.export !== undefined
  if (isCsv && options.export !== 'csv')
    throw complaint('notAmong', { flag: '--export', text: options.export, allowed: 'csv' })
  // Exports and lists of held counters have no default row limit, because a cut one would be taken for complete.
  const isWhole = options.limit === undefined && (isCsv || options.held === true)
  const limit = isWhole ? Number.MAX_SAFE_INTEGER : rowLimit(options.limit)
  const { prefix = '', held = false } = options
  if (held && !isCsv && out.form === 'table')
    return listHeld(context, { namespace: options.namespace, prefix, limit })
  const read = (collector: typeof collect, admin: Reader, namespace: string) =>
    collector(
      admin,
      { op: 'sequence.list', namespace, prefix, ...(held && { only: 'held' as const }) },
      'sequences',
      { limit },
    )
  if (isCsv) {
    const { rows, total } = await context.withAdmin((admin) => read(collectFor(context), admin, namespace))
    const lines = rows.map(({ name, scope, last = '' }) => [
      name,
      scope.company,
      scope.branch,
      scope.period,
      last,
    ])
    out.raw(formatCsv(['name', 'company', 'branch', 'period', 'value'], lines))
    if (rows.some(({ heldFrom }) => heldFrom !== undefined)) out.warn('held.exported')
    return warnOfMore(out, limit, total)
  }
  await printList(context, {
    limit,
    read,
    columns: [
      'name',
      'company',
      'branch',
      'period',
      'kind',
      'last',
      'next',
      'free',
      'reserved',
      'gaps',
      'held',
    ],
    cells: ({ name, scope, spec, last, next: coming, free, reserved, gaps: count, heldFrom }) => [
      name,
      scope.company,
      scope.branch,
      scope.period,
      spec.kind,
      last === undefined ? undefined : prefixOf(spec, scope) + last,
      coming === '' ? undefined : prefixOf(spec, scope) + coming,
      free,
      reserved,
      count,
      heldFrom,
    ],
  })
}

async function get(context: Context, options: ScopeOptions, name: string): Promise<void> {
  const { out, namespace } = context
  await counterMeant(context, options, name, 'known')
  const found = await context.ask({ op: 'sequence.get', namespace, name, scope: scopeOf(options) })
  out.data(found, () => {
    const { scope, spec, last, next: coming, free, reserved, gaps: count, heldFrom } = found
    out.table(
      ['name', 'company', 'branch', 'period', 'kind', 'last', 'next', 'free', 'reserved', 'gaps', 'held'],
      [
        [
          name,
          scope.company,
          scope.branch,
          scope.period,
          spec.kind,
          last,
          coming,
          free,
          found.reservedCount ?? reserved.length,
          count,
          heldFrom,
        ],
      ],
    )
    if (reserved.length === 0) return
    out.line('')
    out.table(
      ['value', 'owner', 'client', 'session', 'expires'],
      reserved.map((each) => [
        prefixOf(spec, scope) + each.value,
        each.owner,
        each.client,
        each.session,
        each.expiresInMs === undefined ? undefined : formatDuration(each.expiresInMs),
      ]),
    )
  })
  warnOfCut(out, found.reserved, found.reservedCount)
}

type NextOptions = ScopeOptions & DefinitionOptions & { readonly count?: string }

async function next(context: Context, options: NextOptions, name: string): Promise<void> {
  const { out, owner, timeoutMs } = context
  const count = wholeNumber('--count', options.count, 1, 10_000) ?? 1
  const definition = definitionOf(context, options, 'fast')
  warnOfDefinition(context, options)
  const meant = await counterMeant(context, options, name, 'creates')
  const result = await context.withSession((session) =>
    session.request(
      {
        op: 'sequence.next',
        owner,
        name,
        scope: scopeOf(options),
        omitted: omittedOf(options),
        count,
        ...definition,
      },
      { deadlineMs: timeoutMs },
    ),
  )
  const { prefix, first, last, period } = result
  const scope = { ...meant, period }
  out.data(
    { name, scope, first: prefix + first, last: prefix + last, count: result.count, period, prefix },
    () => {
      out.line(result.count === 1 ? prefix + first : `${prefix}${first} ${prefix}${last}`)
      // Name the counter only at a terminal, because cron sends a mail for any output on stderr.
      if (out.isForPerson) out.say('counter.named', { counter: counterText(context, name, scope) })
    },
  )
}
