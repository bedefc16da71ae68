import type { ResultOf } from '@tranca/client'
import type { Command } from 'commander'
import { type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { formatMoment } from '../durations.ts'
import { refuseGiven } from '../given-options.ts'
import { wholeNumber } from '../numbers.ts'
import { needReason } from './sequence-set.ts'

type Database = ResultOf<'sequence.databases'>['databases'][number]

interface Options {
  readonly accept?: string
  readonly reason?: string
}

/** `sequence databases`: the databases that record numbers, and the numbers that their tables lack. */
export function addDatabases(kit: Kit, sequence: Command): void {
  leaf(
    kit,
    sequence,
    {
      name: 'databases',
      help: 'help.sequence.databases',
      options: [
        ['--accept <id>', 'option.acceptDatabase'],
        ['--reason <text>', 'option.reason'],
      ],
      shared: 'namespace',
      examples: [
        'tranca sequence databases',
        'tranca sequence databases -n homologation -o json',
        "tranca sequence databases --accept 731004518226 --reason 'the database of the new branch'",
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
    },
    (context: Context, options: Options) =>
      options.accept === undefined ? list(context, options) : accept(context, options),
  )
}

async function accept(context: Context, options: Options): Promise<void> {
  const { out, timeoutMs: deadlineMs } = context
  const database = wholeNumber('--accept', options.accept, 0, Number.MAX_SAFE_INTEGER)!
  const reason = needReason(options.reason)
  const result = await context.withSession((session) =>
    session.request({ op: 'sequence.acceptDatabase', database, reason }, { deadlineMs }),
  )
  out.data(result, () => out.say('say.databaseAccepted', { database: String(database), count: result.count }))
}

async function list(context: Context, options: Options): Promise<void> {
  refuseGiven(options, ['reason'], 'onlyWith', '--accept')
  const { out, namespace } = context
  const databases = await context.withAdmin(async (admin) => {
    const read = (asked: { after?: number; database?: number; skip?: number }) =>
      admin.request({ op: 'sequence.databases', namespace, ...asked })
    const all: Database[] = []
    for (let after: number | undefined, isFirst = true; isFirst || after !== undefined; isFirst = false) {
      const page: ResultOf<'sequence.databases'> = await read(after === undefined ? {} : { after })
      for (const found of page.databases) {
        const missing = [...found.missing]
        for (let rest: Database | undefined = found; rest !== undefined && rest.moreRanges > 0; ) {
          rest = (await read({ database: found.database, skip: missing.length })).databases[0]
          missing.push(...(rest?.missing ?? []))
        }
        all.push({ ...found, missing, moreRanges: 0 })
      }
      after = page.next
    }
    return all
  })
  out.data(databases, () => {
    out.table(
      ['id', 'client', 'checked', 'missing'],
      databases.map(({ database, client, checkedMs, missing }) => [
        String(database),
        client,
        checkedMs === undefined ? '' : formatMoment(checkedMs),
        missing.reduce((sum, { count }) => sum + count, 0),
      ]),
    )
    const rows = databases.flatMap(({ database, missing }) =>
      missing.map(({ name, scope, from, to, inDoubt }) => [
        String(database),
        name,
        scope.company,
        scope.branch,
        scope.period,
        from,
        to,
        context.texts.get(inDoubt ? 'word.number.inDoubt' : 'word.number.confirmed'),
      ]),
    )
    if (rows.length > 0) out.table(['id', 'name', 'company', 'branch', 'period', 'from', 'to', 'state'], rows)
  })
}
