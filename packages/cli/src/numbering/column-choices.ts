import {
  type DocumentList,
  type DocumentListOptions,
  EMPTY_CELLS,
  ROLES,
  WORD_STATES,
} from '@tranca/tool/internal'
import type { Context } from '../context.ts'
import { usage } from '../errors.ts'

/** The command-line options that choose a column of a report. The column of the number has its own, `--column`. */
export const COLUMN_FLAGS = [
  'seriesColumn',
  'modelColumn',
  'issuerColumn',
  'companyColumn',
  'branchColumn',
  'statusColumn',
  'itemColumn',
] as const

/** The options of `sequence reconcile` that say how reports and invoice files are read. */
export type FileFlags = {
  readonly [Name in
    | (typeof COLUMN_FLAGS)[number]
    | 'column'
    | 'emptyCells'
    | 'sheet'
    | 'cnpj'
    | 'model'
    | 'series'
    | 'company'
    | 'branch']?: string
} & { readonly status?: readonly string[]; readonly ignoreColumn?: readonly string[] }

const NONE = /^(?:none|nenhuma)$/i

/** Converts the command-line options into the options of `DocumentList`, which reads the files. @throws CliError */
export function choicesOf({ texts }: Context, flags: FileFlags): DocumentListOptions {
  const { cnpj, model, series, column, sheet, company, branch, status = [], ignoreColumn: ignored } = flags
  const emptyCells = EMPTY_CELLS.find((one) => one === flags.emptyCells)
  if (emptyCells !== flags.emptyCells)
    throw usage(texts.get('reconcile.badEmptyCells', { text: flags.emptyCells! }))
  const columns = ROLES.flatMap((role) => {
    const title = role === 'number' ? undefined : flags[`${role}Column`]
    return title === undefined ? [] : [[role, NONE.test(title) ? '' : title]]
  })
  const statuses = status.map((text) => {
    const at = text.lastIndexOf('=')
    const state = WORD_STATES.find((one) => one === text.slice(at + 1))
    if (at === -1 || state === undefined)
      throw usage(texts.get('reconcile.badStatus', { text, states: WORD_STATES.join(', ') }))
    return [text.slice(0, at), state]
  })
  return {
    ...{ cnpj, model, series, column, sheet, company, branch, ignored, emptyCells },
    columns: Object.fromEntries(columns),
    statuses: Object.fromEntries(statuses),
  }
}

/**
 * Converts a person's answers about the files into command-line options, so that a suggested command need not ask
 * again.
 */
export function flagsFor(
  { columns, statuses, ignored, ...chosen }: DocumentList['answers'],
  given: FileFlags,
): FileFlags {
  const named = Object.entries(columns).map(([role, title]) =>
    role === 'number' ? ['column', title] : [`${role}Column`, title || 'none'],
  )
  const words = Object.entries(statuses).map(([word, state]) => `${word}=${state}`)
  return {
    ...Object.fromEntries([...Object.entries(chosen).filter(([, value]) => value !== undefined), ...named]),
    status: [...(given.status ?? []), ...words],
    ignoreColumn: [...(given.ignoreColumn ?? []), ...ignored],
  }
}
