import {
  type ColumnChoices,
  columnText,
  type DocumentList,
  type DocumentListOptions,
  ROLES,
  type TableColumns,
  WORD_STATES,
} from '@tranca/tool/internal'
import type { Sentence } from '@tranca/tool/sentences'
import type { Context } from '../context.ts'
import { usage } from '../errors.ts'

/** The command-line options that choose a column of a report. The column of the number has its own, `--column`. */
export const COLUMN_FLAGS = [
  'seriesColumn',
  'modelColumn',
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
    | 'sheet'
    | 'cnpj'
    | 'model'
    | 'series'
    | 'company'
    | 'branch']?: string
} & { readonly status?: readonly string[] }

const NONE = /^(?:none|nenhuma)$/i

/** Converts the command-line options into the options of `DocumentList`, which reads the files. @throws CliError */
export function choicesOf({ texts }: Context, flags: FileFlags): DocumentListOptions {
  const { cnpj, model, series, column, sheet, company, branch, status = [] } = flags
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
    ...{ cnpj, model, series, column, sheet, company, branch },
    columns: Object.fromEntries(columns),
    statuses: Object.fromEntries(statuses),
  }
}

/**
 * Converts a person's answers about the files into command-line options, so that a suggested command need not ask
 * again.
 */
export function flagsFor(
  { columns, statuses, ...chosen }: DocumentList['answers'],
  given: FileFlags,
): FileFlags {
  const named = Object.entries(columns).map(([role, title]) =>
    role === 'number' ? ['column', title] : [`${role}Column`, title || 'none'],
  )
  const words = Object.entries(statuses).map(([word, state]) => `${word}=${state}`)
  return { ...chosen, ...Object.fromEntries(named), status: [...(given.status ?? []), ...words] }
}

/**
 * Asks a person which column of a report has the number, the series or another field. Returns undefined if the person
 * accepts the columns as they are.
 */
export async function changeColumn(
  { titles, examples }: TableColumns,
  ask: NonNullable<DocumentListOptions['ask']>,
): Promise<ColumnChoices | undefined> {
  const roles = ROLES.map((one) => columnText(one))
  const picked = await ask(columnText('change'), roles)
  if (picked === undefined) return undefined
  const role = ROLES[picked]
  if (role === undefined) return {}
  const named = [...titles.keys()].filter((at) => titles[at] !== '')
  const offered: Sentence[] = named.map((at) =>
    columnText('offered', { title: titles[at], values: examples[at] }),
  )
  if (role !== 'number') offered.push(columnText('none'))
  const at = await ask(columnText('which', { role: columnText(role) }), offered)
  return at !== undefined && at in offered ? { [role]: titles[named[at] ?? -1] ?? '' } : {}
}
