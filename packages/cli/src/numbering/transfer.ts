import { ClosedError, type Session, SessionLostError } from '@tranca/client'
import { collect, type Reader } from '@tranca/client/internal'
import { findSequence } from '@tranca/settlement'
import { printable } from '@tranca/tool'
import { readText } from '@tranca/tool/saved-file'
import { TABLE_LIMITS } from '@tranca/tool/saved-text'
import type { Context } from '../context.ts'
import { CliError, sentenceOf, usage } from '../errors.ts'
import { refusedLine } from '../explain.ts'
import { inBatches } from './batches.ts'
import type { Column } from './columns.ts'
import { checkLookalikes, findCutZeros } from './lookalikes.ts'
import { type Defined, type Planned, planOf, withLibraryCounters } from './plan.ts'
import { type NumberingTable, readNumberingTable } from './table.ts'

// The steps that `sequence import` and `sequence set --file` share: read a table, compare it with the cluster, set counters.

/** How many lines of a table are processed between two progress messages. */
const PROGRESS_STEP = 5_000
const TOTAL = /^(?:(?:sub|grand )?tota(?:l|is)(?: geral)?|soma|sum):?$/i

export interface NumberingFile extends NumberingTable {
  /** The file's name in messages. */
  readonly label: string
}

export function readNumberingFile(
  { out }: Context,
  { file, label }: { readonly file: string; readonly label: string },
  needed?: readonly Column[],
): NumberingFile {
  const text = readText(file, TABLE_LIMITS)
  const table = about(label, () => readNumberingTable(text, needed))
  if (table.unused.length > 0) out.warn('say.columnsUnused', { titles: printable(table.unused.join(', ')) })
  return { ...table, label }
}

/** All counters of the namespace whose names begin with the prefix. */
export async function listCounters({ namespace }: Context, reader: Reader, prefix = '') {
  const { rows } = await collect(reader, { op: 'sequence.list', namespace, prefix }, 'sequences')
  return rows.map(({ name, scope, spec, last, heldFrom }) => ({ name, ...scope, spec, last, heldFrom }))
}

/**
 * Compares every line of a table with the cluster's counters, and returns the plan. It changes nothing.
 * @param width the width of new sequences whose lines do not show one
 */
export async function compare(
  context: Context,
  reader: Reader,
  file: NumberingFile,
  width: number,
): Promise<Planned[]> {
  const { out, namespace } = context
  if (file.lines.length >= PROGRESS_STEP) out.say('say.comparing', { count: file.lines.length })
  const counters = await listCounters(context, reader)
  const table = about(file.label, () => withLibraryCounters(file, counters))
  about(file.label, () => checkLookalikes(table, counters))
  const defined = new Map<string, Defined>()
  for (const { name, spec } of counters) if (spec.reset === 'never') defined.set(name, { spec, period: '' })
  // Ask for the remaining sequences one by one: the list lacks sequences without counters, and the current period.
  const unlisted = new Map(
    table.lines.filter(({ name }) => !defined.has(name)).map((line) => [line.name, line]),
  )
  await inBatches([...unlisted.values()], async ({ line, name, last }) => {
    const found = await findSequence(reader, namespace, name).catch((error) => {
      throw isSessionEnd(error) ? error : refusedLine(error, context.texts, { line, name, value: last })
    })
    if (found !== undefined) defined.set(name, { spec: found.spec, period: found.scope.period })
  })
  const total = table.lines.find(({ name }) => TOTAL.test(name) && !defined.has(name))
  if (total !== undefined)
    throw usage(
      `${file.label}: ${context.texts.get('import.total', { line: total.line, name: printable(total.name) })}`,
    )
  const plan = about(file.label, () => planOf(table.lines, counters, defined, width))
  const cut = findCutZeros(table.lines, counters)
  if (cut !== undefined) {
    out.warn('say.zerosCut', {
      line: cut.line,
      place: printable(`${cut.company || '-'}/${cut.branch || '-'}`),
    })
  }
  return plan
}

/** Sets the counters in the order of the table. A refusal names its line. */
export async function setCounters(
  { out, texts, owner, timeoutMs: deadlineMs }: Context,
  session: Session,
  lines: readonly Planned[],
  reason: string,
): Promise<void> {
  await inBatches(
    lines,
    ({ line, name, company, branch, period, value, spec }) => {
      const scope = period === '' ? { company, branch } : { company, branch, period }
      return session
        .request(
          { op: 'sequence.set', owner, name, scope, value, reason, ...(spec && { spec }) },
          { deadlineMs },
        )
        .catch((error) => {
          throw isSessionEnd(error)
            ? new CliError('importInterrupted', texts.get('import.interrupted'))
            : refusedLine(error, texts, { line, name, value })
        })
    },
    (done) => {
      if (done % PROGRESS_STEP === 0) out.say('say.setProgress', { done, count: lines.length })
    },
  )
}

/** Returns true if the session has ended, which is not the fault of any line of the file. */
const isSessionEnd = (error: unknown) => error instanceof SessionLostError || error instanceof ClosedError

/** Runs `work`, and turns its error into a usage error that names the file. */
function about<T>(label: string, work: () => T): T {
  try {
    return work()
  } catch (error) {
    throw usage(sentenceOf(error).map((reason) => `${label}: ${printable(reason)}`))
  }
}
