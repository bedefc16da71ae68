import type { RowState } from '../documents/row-state.ts'
import type { Sentence } from '../sentences.ts'

/** The roles that a person can give to a table's column. `item` is the position of an item in its document. */
export const ROLES = ['number', 'series', 'model', 'company', 'branch', 'status', 'item'] as const
export type Role = (typeof ROLES)[number]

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
export const WORD_STATES = ['document', 'voided', 'rejected', 'unanswered'] as const satisfies RowState[]
export type WordState = (typeof WORD_STATES)[number]

/**
 * A suspicion that an unused column holds, for example, the series or the status. Reading the column would then change
 * the result.
 */
export interface ColumnDoubt {
  readonly role: Role
  readonly title: string
  /**
   * True if a person must decide about the column before the cluster's data is changed. Otherwise the doubt is only a
   * warning.
   */
  readonly needsAnswer: boolean
  readonly text: Sentence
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
  readonly doubts: readonly ColumnDoubt[]
  /**
   * True if the table has only one column, or if all its columns are read and have the standard titles from the manual.
   * A person then need not review the columns.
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
} as const

/**
 * Patterns of the column titles that only suggest a role. A column gets that role only with further evidence, such as
 * its values.
 */
export const HINTS = {
  series: /(?<![a-z])ser(?:ies?)?(?![a-z])|^serie/,
  model: /(?<![a-z])mod(?:el|elo)?(?![a-z])/,
  status: /status|situac|cstat|sefaz|retorno|(?<![a-z])(?:sit|state)(?![a-z])/,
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
