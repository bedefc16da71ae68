import type { ReaderOptions } from '../documents/file-reader.ts'
import type { Sentence } from '../sentences.ts'
import {
  type ColumnAnswer,
  type ColumnChoices,
  type EmptyCells,
  ROLES,
  type TableColumns,
  type WordState,
} from './roles.ts'
import { flagOf, say } from './texts.ts'

export type KnownCounter = Readonly<Record<'name' | 'company' | 'branch', string>>

export interface TableOptions extends ReaderOptions {
  /** True if a column titled `sequence` is known to hold the name of each row's sequence. */
  readonly hasSequences?: boolean
  /**
   * The column titles that a person has given in advance for each role. `columns.number` means the same as the option
   * `column`.
   */
  readonly columns?: ColumnChoices | undefined
  /** The meanings that a person has given to words of the status column. */
  readonly statuses?: Readonly<Record<string, WordState>> | undefined
  /** The titles of the columns that a person has called irrelevant. */
  readonly ignored?: readonly string[] | undefined
  /** What an empty cell means in a column of companies, branches, series, models or issuers. */
  readonly emptyCells?: EmptyCells | undefined
  /**
   * Shows a person the columns of a table before its rows are read, and is called again after each answer. Returns
   * undefined to leave the remaining questions to the callback `ask`.
   */
  readonly review?: ((table: TableColumns) => Promise<ColumnAnswer | undefined>) | undefined
  /**
   * Returns the cluster's counters. They tell whether a sequence counts by branch, and whether a cell such as `01 - SP`
   * is a whole code or a code with a name.
   */
  readonly counters?: (() => Promise<readonly KnownCounter[]>) | undefined
  /**
   * The name of the cluster's numbering sequence with which the files are compared. Rows of another sequence, company
   * or branch raise no questions or warnings.
   */
  readonly name?: string | undefined
  readonly company?: string | undefined
  readonly branch?: string | undefined
}

/** Returns a warning for each option that applies to none of the files. */
export function uselessOptions(
  options: TableOptions,
  { isInvoices, hasWorkbook }: { readonly isInvoices: boolean; readonly hasWorkbook: boolean },
): Sentence[] {
  const { sheet, column, statuses = {}, ignored = [], emptyCells } = options
  const columns = { ...options.columns, number: options.columns?.number ?? column }
  const ofTables = [
    ...ROLES.filter((role) => columns[role] !== undefined).map(flagOf),
    ...(Object.keys(statuses).length > 0 ? ['--status'] : []),
    ...(ignored.length > 0 ? ['--ignore-column'] : []),
    ...(emptyCells === undefined ? [] : ['--empty-cells']),
  ]
  return [
    ...(isInvoices ? ofTables.map((flag) => say('onlyTables', { flag })) : []),
    ...(!hasWorkbook && sheet !== undefined ? [say('onlyWorkbooks', { flag: '--sheet' })] : []),
  ]
}
