import type { RowState } from '../documents/row-state.ts'
import type { Sentence } from '../sentences.ts'

/** The roles that a person can give to a table's column. `item` is the position of an item in its document. */
export const ROLES = ['number', 'status', 'series', 'model', 'issuer', 'company', 'branch', 'item'] as const
export type Role = (typeof ROLES)[number]

/** The fields by which invoices are numbered separately. A counter has one series, one model and one issuer. */
export const NUMBERINGS = ['series', 'model', 'issuer'] as const satisfies Role[]
export type NumberingRole = (typeof NUMBERINGS)[number]

/** The roles whose value a report may print only in the first row of a group. */
export const GROUPED = ['company', 'branch', ...NUMBERINGS] as const satisfies Role[]
export type GroupedRole = (typeof GROUPED)[number]

/** The meanings that an empty cell of a company, branch or series can have: the value of the row above, or no value. */
export const EMPTY_CELLS = ['above', 'empty'] as const
export type EmptyCells = (typeof EMPTY_CELLS)[number]

/**
 * The position of the column for each role. The columns of period, sequence and protocol are only detected, never
 * chosen by a person.
 */
export type Places = Partial<Record<Role | 'period' | 'sequence' | 'protocol', number>> & { number: number }

/**
 * The title of the column to read for each role, such as the series. An empty title means that the table has no such
 * column.
 */
export type ColumnChoices = { readonly [Name in Role]?: string | undefined }

/** The states that a person can give to an unknown word of the status column. */
export const WORD_STATES = [
  'document',
  'voided',
  'rejected',
  'unanswered',
  'contingency',
] as const satisfies RowState[]
export type WordState = (typeof WORD_STATES)[number]

/** A column that is not read, although it may hold something that changes the result, such as the series or the status. */
export interface ColumnDoubt {
  readonly title: string
  /** Some of the column's values. */
  readonly values: readonly string[]
  /** True if some rows have no value in the column. */
  readonly hasEmpty?: boolean
  /** The role that the column's title or values suggest, if they suggest one. */
  readonly role?: Role | undefined
}

/** What a person has said about the columns of a table: which ones to read for a role, and which ones do not matter. */
export interface ColumnAnswer {
  readonly columns?: ColumnChoices
  readonly ignored?: readonly string[]
}

/** Describes which columns of a table are read, and for what. Files with the same column titles share one description. */
export interface TableColumns {
  /** The name of the first file that was read with this table's column titles. */
  readonly label: string
  /**
   * The table's column titles. A line that heads a group of rows in a report, such as `Filial: 0101`, counts as an
   * extra column with the title `Filial:`.
   */
  readonly titles: readonly string[]
  /** The first few different values under each title. */
  readonly examples: readonly (readonly string[])[]
  /** The title of the column that is read for each role, such as the series. A role without a column is absent. */
  readonly taken: ColumnChoices
  /** The roles that a column can have. A sequence that does not count by branch has no use for a column of branches. */
  readonly roles: readonly Role[]
  readonly doubts: readonly ColumnDoubt[]
  /** True if a column names the sequence of each row. */
  readonly namesSequences: boolean
  /**
   * True if the table has only one column, or if all its columns have the titles that the manual gives for a query. A
   * person then need not review the columns.
   */
  readonly isPlain: boolean
  /** A sentence for the user that says which column is read as the number, the series, and so on. */
  readonly summary: Sentence
}

/**
 * Patterns of the column titles that decide a column's role, whatever its values are. They match titles in lower case
 * and without accents.
 */
export const TITLES = {
  number:
    /^(?:number|numero|num|nro?\.?|n[º°]|serial_no|(?:invoice|document|doc)[ _](?:number|no)|numero[ _](?:d[ao][ _])?(?:nota|nf|documento)|[a-z][a-z0-9]{1,2}_(?:num|doc))$/,
  company: /^(?:cod\.?[ _]?)?(?:company|empresa)(?:_id)?$/,
  branch: /^(?:cod\.?[ _]?|[a-z][a-z0-9]{1,2}_)?(?:branch|filial)(?:_id)?$/,
  period: /^(?:period|periodo|year|ano)$/,
  series:
    /^(?:(?:invoice|document|doc|[a-z][a-z0-9]{1,2})[ _])?series?(?:[ _](?:d[ao][ _])?(?:nota|nfe?|documento))?$/,
  sequence: /^(?:sequence|sequencia)$/,
  issuer: /^(?:cnpj[ _](?:d[oa][ _])?(?:emitente|emissor|emit\.?)|emit_?cnpj|issuer)$/,
} as const

/** Returns true for a title that an SQL query gives to a column that is read: one word, all in lower or in upper case. */
export function isQueryTitle(title: string): boolean {
  return (
    /^(?:[a-z\d_]*|[A-Z\d_]+)$/.test(title) &&
    Object.values(TITLES).some((one) => one.test(title.toLowerCase()))
  )
}

/**
 * Patterns of the column titles that only suggest a role. A column gets that role only with further evidence, such as
 * its values.
 */
export const HINTS = {
  series: /(?<![a-z])ser(?:ies?)?(?![a-z])|^serie/,
  model: /(?<![a-z])mod(?:el|elo)?(?![a-z])/,
  status: /status|situac|cstat|sefaz|retorno|(?<![a-z])sit(?![a-z])/,
  issuer: /emitente|emissor|issuer|fornecedor|supplier|(?<![a-z])emit(?![a-z])/,
  branch: /filia[il]|branch|estab|empresa|company|loja|store|unidade/,
  item: /(?<![a-z])n?item(?![a-z])/,
  protocol: /protocol|^nprot$/,
} as const

/** A report's title for the number: `Nota Fiscal`, `Nº NF`, `nNF`, `Núm. do Documento` and the like. */
export const REPORT_NUMBER =
  /^(?:(?:numero|num|nro?|n\.?[º°o]?)[. _]*(?:d[aeo][ _])?)?(?:(?:nota|doc|docto|documento)\.?(?:[ _]?fiscal)?|n\.?f|(?:nfc?|ct)(?:-?e)?|invoice|document)\.?(?:[ _](?:numero|number|n[º°o]\.?|#))?$|^(?:num\.|n\.[º°])$/

const MODEL_NAMES: ReadonlyMap<string, string> = new Map([
  ['nfe', '55'],
  ['sped', '55'],
  ['cte', '57'],
  ['mdfe', '58'],
  ['nfce', '65'],
])

/** Returns the code of the fiscal model that a cell such as `55`, `65 - NFC-e` or `CT-e` names, if it names one. */
export function modelOf(cell: string): string | undefined {
  return (
    /^0?(5[5789]|6[57])(?:$| ?- ?\p{L})/u.exec(cell)?.[1] ??
    MODEL_NAMES.get(cell.toLowerCase().replace('-', ''))
  )
}

/**
 * The start and end of each part of an invoice's access key. `numbering` is the issuer, the model and the series
 * together, and `kind` is `tpEmis`.
 */
const KEY_PARTS = {
  issuer: [6, 20],
  model: [20, 22],
  series: [22, 25],
  numbering: [6, 25],
  kind: [34, 35],
} as const
const KEY_LENGTH = 44

/** Returns a part of an invoice's access key (chave de acesso), or undefined if the cell holds no key. */
export function accessKeyPart(cell: string, part: keyof typeof KEY_PARTS): string | undefined {
  if (cell.length < KEY_LENGTH) return undefined
  const key = /^\D{0,4}(\d{6}[\dA-Z]{12}\d{26})$/.exec(cell.replace(/[ .]/g, ''))?.[1]
  return key?.slice(...KEY_PARTS[part])
}

/**
 * Normalizes a code by removing the differences that a spreadsheet may introduce: leading zeros, a trailing `.0`, and
 * case.
 */
export const loose = (code: string): string =>
  code
    .trim()
    .replace(/[.,]0+$/, '')
    .replace(/^0+(?=.)/, '')
    .toLowerCase()
