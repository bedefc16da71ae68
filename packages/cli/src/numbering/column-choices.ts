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

/** The names of the options that name a column other than the number's. */
export const COLUMN_FLAGS = [
  'seriesColumn',
  'modelColumn',
  'companyColumn',
  'branchColumn',
  'statusColumn',
  'itemColumn',
] as const

/** The options of the command that say how its files are read. */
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

/** Turns the command's options into those of the reader. @throws CliError */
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

/** Returns the options that repeat what a person has answered about the files. */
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

/** Lets a person change the column of one role. Undefined means that the person keeps all columns. */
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
