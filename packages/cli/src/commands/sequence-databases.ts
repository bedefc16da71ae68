import { readDatabases } from '@tranca/client/internal'
import { counterLabel } from '@tranca/protocol/internal'
import { printable } from '@tranca/tool'
import type { Command } from 'commander'
import { type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { formatMoment } from '../durations.ts'
import { complaint, usage } from '../errors.ts'
import { refuseGiven } from '../given-options.ts'
import { LONG_WORK } from '../numbering/batches.ts'
import {
  confirmMissing,
  countOf,
  isInScope,
  type Missing,
  missingOf,
  showMissing,
} from '../numbering/missing.ts'
import { returnHeld } from '../numbering/nothing-lost.ts'
import { namespacesWithDatabase } from '../numbering/other-namespaces.ts'
import { wholeNumber } from '../numbers.ts'
import { counterMeant } from './sequence-counter.ts'
import { type ScopeOptions, scopeOf, scopeOptions } from './sequence-options.ts'
import { needReason } from './sequence-set.ts'
import { valueMeant } from './sequence-value.ts'

type Options = ScopeOptions & {
  readonly accept?: string
  readonly reason?: string
  readonly yes?: boolean
  readonly nothingLost?: boolean
  readonly dismiss?: boolean
}
type Args = [name: string | undefined, first: string | undefined, last: string | undefined]

/** Adds `sequence databases`, which lists the databases that record numbers, and the numbers that their tables lack. */
export function addDatabases(kit: Kit, sequence: Command): void {
  leaf(
    kit,
    sequence,
    {
      name: 'databases',
      help: 'help.sequence.databases',
      args: [
        ['[name]', 'argument.acceptedSequence'],
        ['[from]', 'argument.from'],
        ['[to]', 'argument.to'],
      ],
      options: [
        ['--accept <id>', 'option.acceptDatabase'],
        ['--nothing-lost', 'option.nothingLost'],
        ['--dismiss', 'option.dismiss'],
        ['--reason <text>', 'option.reason'],
        ['--yes', 'option.yes'],
        ...scopeOptions,
      ],
      shared: 'namespace',
      examples: [
        'tranca sequence databases',
        'tranca sequence databases -n homologation -o json',
        "tranca sequence databases --accept 731004518226 --reason 'the database of the new branch'",
        "tranca sequence databases --accept 731004518226 nf 464 470 --reason 'entered again'",
        'tranca sequence databases --accept 7310 --nothing-lost --reason switchover',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
    },
    (context: Context, options: Options, ...args: Args) =>
      options.accept === undefined ? list(context, options, args[0]) : accept(context, options, ...args),
  )
}

async function accept(context: Context, options: Options, ...[name, first, last]: Args): Promise<void> {
  const { out, texts, namespace, timeoutMs: deadlineMs } = context
  const database = wholeNumber('--accept', options.accept, 0, Number.MAX_SAFE_INTEGER)!
  const request = { op: 'sequence.acceptDatabase', database, reason: needReason(options.reason) } as const
  if (name === undefined) refuseGiven(options, ['company', 'branch', 'period'], 'onlyWith', '[name]')
  const databases = await context.withAdmin((admin) => readDatabases(admin, namespace))
  const found = databases.find((one) => one.database === database)
  const id = String(database)
  if (found === undefined) {
    const elsewhere = await namespacesWithDatabase(context, database)
    const key = elsewhere.length === 0 ? 'databases.unknown' : 'databases.elsewhere'
    throw usage(
      texts.get(key, { database: id, here: namespace, elsewhere, namespace: elsewhere[0] ?? namespace }),
    )
  }
  if (options.nothingLost) {
    refuseGiven(options, ['dismiss'], 'notWith', '--nothing-lost')
    if (name !== undefined) throw complaint('notWith', { flag: '[name]', other: '--nothing-lost' })
    return returnHeld(context, found, request.reason, options.yes)
  }
  if (options.dismiss) return dismiss(context, options, request, name, first, last)
  const missing = [...found.missing, ...(name === undefined ? [] : (found.emptied?.numbers ?? []))]
  const all = missingOf([{ ...found, missing }], name, options).filter(({ inDoubt }) => !inDoubt)
  const named = name !== undefined && first !== undefined
  if (name !== undefined) await counterMeant(context, options, name, named ? 'issued' : 'filter')
  const ranges = named ? await within(context, options, all, [name, first, last ?? first]) : all
  if (name !== undefined && ranges.length === 0) {
    await context.ask({ op: 'sequence.get', namespace, name, scope: scopeOf({}) })
    throw usage(texts.get('databases.notMissing', { database: id }))
  }
  if (!named && ranges.length > 0) {
    const question = texts.get('databases.ask', { database: id, count: countOf(ranges) })
    await confirmMissing(context, ranges, question, options.yes)
  }
  const numbers = ranges.map(({ name, scope, from, to }) => ({ name, scope, from, to }))
  const count = await context.withSession(async (session) => {
    const results = []
    for (const one of name === undefined ? [undefined] : numbers)
      results.push(await session.request({ ...request, ...(one && { numbers: one }) }, { deadlineMs }))
    return countOf(results)
  }, LONG_WORK)
  out.data({ database, count, numbers }, () => {
    if (ranges.length > 0) showMissing(out, ranges)
    out.say(name === undefined ? 'say.databaseAccepted' : 'databases.numbersAccepted', {
      database: id,
      count,
    })
    if (name === undefined && found.second !== undefined)
      out.say('databases.shares', { first: String(found.second.first) })
  })
  for (const { counter, value, client } of found.committed ?? [])
    out.warn('databases.stillCommitted', {
      counter: printable(counterLabel(counter)),
      value: printable(value),
      client: printable(client),
    })
}

/**
 * Dismisses the warning about one number of a database.
 * The user names the counter as `doctor` prints it, such as `nf/01/0101`, or by its sequence and the options.
 */
async function dismiss(
  context: Context,
  { company, branch, period }: ScopeOptions,
  { database, reason }: { readonly database: number; readonly reason: string },
  ...[name, value, last]: Args
): Promise<void> {
  const { out, timeoutMs: deadlineMs } = context
  if (name === undefined || value === undefined) throw complaint('missing', { flag: '[name] [from]' })
  if (last !== undefined) throw complaint('notWith', { flag: '[to]', other: '--dismiss' })
  const number = { counter: [name, company, branch, period].join('/').replace(/\/+$/, ''), value }
  const { count } = await context.withSession((session) =>
    session.request({ op: 'sequence.acceptDatabase', database, reason, dismiss: number }, { deadlineMs }),
  )
  out.data({ database, ...number, count }, () => out.say('databases.dismissed', number))
}

/** Cuts the ranges of missing numbers to one counter's numbers from `first` to `last`. `count` is not adjusted. */
async function within(
  context: Context,
  options: ScopeOptions,
  ranges: readonly Missing[],
  [name, first, last]: readonly [string, string, string],
): Promise<Missing[]> {
  const { namespace } = context
  const { scope, spec } = await context.ask({ op: 'sequence.get', namespace, name, scope: scopeOf(options) })
  const from = await valueMeant(context, options, name, first)
  const to = await valueMeant(context, options, name, last)
  if (from.length !== spec.width || to.length !== spec.width) return []
  return ranges
    .filter((one) => isInScope(one, scope))
    .map((one) => ({ ...one, from: one.from > from ? one.from : from, to: one.to < to ? one.to : to }))
    .filter((one) => one.from <= one.to)
}

async function list(context: Context, options: Options, name: string | undefined): Promise<void> {
  refuseGiven(
    options,
    ['reason', 'yes', 'nothingLost', 'dismiss', 'company', 'branch', 'period'],
    'onlyWith',
    '--accept',
  )
  if (name !== undefined) throw complaint('onlyWith', { flag: '[name]', other: '--accept' })
  const { out, namespace } = context
  const databases = await context.withAdmin((admin) => readDatabases(admin, namespace))
  out.data(databases, () => {
    out.table(
      ['id', 'client', 'checked', 'missing'],
      databases.map(({ database, client, checkedMs, missing }) => [
        String(database),
        client,
        checkedMs === undefined ? '' : formatMoment(checkedMs),
        countOf(missing),
      ]),
    )
    const ranges = missingOf(databases)
    if (ranges.length > 0) showMissing(out, ranges)
  })
  const elsewhere = databases.length === 0 ? await namespacesWithDatabase(context) : []
  if (elsewhere.length > 0)
    out.say('databases.noneHere', { here: namespace, elsewhere, namespace: elsewhere[0] })
}
