import type { ReaderOptions } from '../documents/file-reader.ts'
import type { Sentence } from '../sentences.ts'
import { type ColumnChoices, ROLES, type TableColumns, type WordState } from './roles.ts'
import { flagOf, say } from './texts.ts'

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
  /**
   * True if the rows will be used to change the cluster's data. The reader then asks about an unclear column or status
   * word instead of only warning, and refuses the file if nobody answers.
   */
  readonly isChanging?: boolean | undefined
  /**
   * Shows a person the columns of a table before its rows are read. If the callback returns changed columns, it is
   * called again with the new choice. It returns undefined to accept the columns.
   */
  readonly review?: ((table: TableColumns) => Promise<ColumnChoices | undefined>) | undefined
  /**
   * Returns the company and branch codes that the cluster knows. The reader usually shortens a cell such as `01 - SP`
   * to `01`, but not if the whole cell is a known code.
   */
  readonly knownCodes?: (() => Promise<ReadonlySet<string>>) | undefined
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
  const { cnpj, sheet, column, statuses = {} } = options
  const columns = { ...options.columns, number: options.columns?.number ?? column }
  const ofTables = [
    ...ROLES.filter((role) => columns[role] !== undefined).map(flagOf),
    ...(Object.keys(statuses).length > 0 ? ['--status'] : []),
  ]
  return [
    ...(isInvoices ? ofTables.map((flag) => say('onlyTables', { flag })) : []),
    ...(!isInvoices && cnpj !== undefined ? [say('onlyInvoices', { flag: '--cnpj' })] : []),
    ...(!hasWorkbook && sheet !== undefined ? [say('onlyWorkbooks', { flag: '--sheet' })] : []),
  ]
}
